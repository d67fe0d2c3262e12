//! Runs cargo and reads the messages of cargo and the compiler.

mod call;
mod folders;
mod manifest_errors;
mod messages;
mod paths;
mod resolve;

pub(crate) use call::call_with_warnings;
pub use call::{Call, call, tool};
pub use folders::Folders;
pub(crate) use messages::compiler_errors;
pub use messages::{Artifact, Diagnostic, Output, Package, Severity, Warning};
#[doc(hidden)]
pub use resolve::resolve;
