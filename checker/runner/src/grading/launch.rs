//! How a suite is started: as a test, or confined.

use std::fmt;
use std::io;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

/// How a suite is started.
#[derive(Clone, Debug)]
pub enum Launch {
    /// As the test that cargo built, with its orders in environment variables.
    Test,
    /// As a confined program whose code is not trusted. It gets its orders on standard input and its record already open.
    /// See `simulator::graded`.
    Confined(Arc<dyn Confine>),
}

/// Isolates a program whose code is not trusted.
pub trait Confine: fmt::Debug + Send + Sync {
    /// The command that runs `program` confined. The program can append lines to `record`; its first argument is the number
    /// of the file descriptor for this.
    ///
    /// # Errors
    /// If it cannot be confined.
    fn command(&self, program: &Path, record: &Path) -> io::Result<Command>;
}
