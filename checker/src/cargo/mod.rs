//! Runs cargo and reads the messages of cargo and the compiler.

mod call;
mod messages;
mod options;

pub use call::{Call, call, tool};
pub use messages::{Artifact, Diagnostic, Output, Package, Severity};
pub use options::{OPTIONS, QUICK};
