//! Runs cargo and reads the messages of cargo and the compiler.

mod call;
mod compiler_crash;
mod folders;
mod manifest_errors;
mod messages;
mod paths;
mod resolve;

pub(crate) use call::call_in_full;
pub use call::{Call, call, tool};
pub use folders::Folders;
pub use messages::{Artifact, Diagnostic, Output, Package, Severity, Warning};
pub(crate) use messages::{FullOutput, compiler_errors};
#[doc(hidden)]
pub use resolve::resolve;

/// The files that cargo locks in a build folder. Which of them exist depends on its version.
pub(crate) const CARGO_LOCKS: [&str; 2] = [".cargo-lock", ".cargo-build-lock"];
