//! Errors that stop a command, with messages for the reader.

use std::fmt;
use std::io;

use crate::diagnostics::problem::Problem;
use crate::exit::Exit;

/// A result whose error stops a command.
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// An error that stops a command.
#[derive(Debug)]
pub enum Error {
    /// The command line asks for something that cannot be done. The text says what to do instead.
    Usage(String),
    /// A name on the command line matches nothing.
    NotFound(NotFound),
    /// Files are malformed: all problems in all files.
    Problems(Vec<Problem>),
    /// The system failed, for example a disk or a process. No verdict was reached.
    System {
        /// The action that failed, such as `write exercises/…/src/lib.rs`.
        doing: String,
        /// The system's error.
        source: io::Error,
        /// What to do next.
        advice: String,
    },
    /// Something other than the learner's code does not build.
    DoesNotBuild(BuildErrors),
    /// The reader pressed Ctrl-C.
    Interrupted,
    /// The output could not be written.
    Output(io::Error),
}

/// A name that matches nothing.
#[derive(Debug)]
pub struct NotFound {
    /// What it should have named, such as `exercise`.
    pub what: String,
    /// The name, as it was typed.
    pub name: String,
    /// What may be meant, in the words that follow "did you mean".
    pub suggestion: Option<String>,
    /// Where to find the names that exist.
    pub advice: String,
}

impl fmt::Display for NotFound {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "there is no {} `{}`",
            self.what,
            self.name.escape_debug()
        )?;
        if let Some(suggestion) = &self.suggestion {
            write!(f, "; did you mean {suggestion}?")?;
        }
        write!(f, "\n{}", self.advice)
    }
}

/// Why something other than the learner's code does not build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BuildErrors {
    /// The messages of cargo or the compiler.
    pub messages: String,
    /// The manifests of exercises at which cargo has stopped, relative to the course.
    pub manifests: Vec<String>,
}

impl From<String> for BuildErrors {
    fn from(messages: String) -> BuildErrors {
        BuildErrors {
            messages,
            manifests: Vec::new(),
        }
    }
}

/// The messages, followed by the advice to check the manifests.
impl fmt::Display for BuildErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.manifests.is_empty() {
            return f.write_str(&self.messages);
        }

        writeln!(f, "{}\n", self.messages.trim_end())?;
        writeln!(f, "Cargo cannot load the crates that are listed in")?;
        for manifest in &self.manifests {
            writeln!(f, "  {manifest}")?;
        }
        writeln!(f, "{MANIFEST_ADVICE}")
    }
}

impl Error {
    /// A failure of the system during the action `doing`; `advice` says what to do next.
    pub fn system(doing: impl Into<String>, source: io::Error, advice: impl Into<String>) -> Error {
        Error::System {
            doing: doing.into(),
            source,
            advice: advice.into(),
        }
    }

    /// The exit code for this error.
    pub fn exit(&self) -> Exit {
        match self {
            Error::Usage(_) | Error::NotFound(_) => Exit::Usage,
            Error::Problems(_) | Error::DoesNotBuild(_) => Exit::CourseBroken,
            Error::System { .. } | Error::Interrupted | Error::Output(_) => Exit::NoVerdict,
        }
    }

    /// Whether the reader of the output has closed the pipe.
    pub fn is_broken_pipe(&self) -> bool {
        matches!(self, Error::Output(error) if error.kind() == io::ErrorKind::BrokenPipe)
    }

    /// The text to quote in another message. A usage error does not begin with `error:` here.
    pub fn into_reason(self) -> String {
        match self {
            Error::Usage(text) => text,
            Error::NotFound(not_found) => not_found.to_string(),
            other => other.to_string(),
        }
    }

    /// The error as the reader sees it, without a trailing line break.
    pub fn render(&self, color: bool) -> String {
        match self {
            Error::Usage(text) => format!("error: {text}"),
            Error::NotFound(not_found) => format!("error: {not_found}"),
            Error::Problems(problems) => render_all(problems, color),
            Error::System {
                doing,
                source,
                advice,
            } => {
                format!("error: could not {doing}: {source}\n{advice}")
            }
            // Readers may add crates to an exercise, so they need not undo changes to its manifest.
            Error::DoesNotBuild(errors) if !errors.manifests.is_empty() => {
                errors.to_string().trim_end().to_owned()
            }
            Error::DoesNotBuild(errors) => {
                // The compiler's messages already begin with `error`.
                format!("{}\n\n{DOES_NOT_BUILD}", errors.messages.trim_end())
            }
            Error::Interrupted => format!("error: {INTERRUPTED}"),
            Error::Output(error) => format!(
                "error: could not write the output: {error}\nCheck the disk, or the program that reads the output."
            ),
        }
    }
}

/// All problems, followed by their number.
pub fn render_all(problems: &[Problem], color: bool) -> String {
    let mut text: String = problems
        .iter()
        .map(|problem| format!("{}\n\n", problem.render(color)))
        .collect();
    let files = problems
        .iter()
        .map(|problem| problem.key().0)
        .collect::<std::collections::BTreeSet<_>>()
        .len();
    let (problems_word, files_word) = (
        if problems.len() == 1 {
            "problem"
        } else {
            "problems"
        },
        if files == 1 { "file" } else { "files" },
    );
    text.push_str(&format!(
        "{} {problems_word} in {files} {files_word}. Fix {}, then run the command again.",
        problems.len(),
        if problems.len() == 1 { "it" } else { "them" }
    ));
    text
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(false))
    }
}

impl std::error::Error for Error {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Error::System { source, .. } | Error::Output(source) => Some(source),
            Error::Usage(_)
            | Error::NotFound(_)
            | Error::Problems(_)
            | Error::DoesNotBuild(_)
            | Error::Interrupted => None,
        }
    }
}

impl From<Problem> for Error {
    fn from(problem: Problem) -> Error {
        Error::Problems(vec![problem])
    }
}

impl From<Vec<Problem>> for Error {
    fn from(problems: Vec<Problem>) -> Error {
        Error::Problems(problems)
    }
}

/// Only errors of writing to standard output are converted. All other I/O errors say what failed.
impl From<io::Error> for Error {
    fn from(error: io::Error) -> Error {
        Error::Output(error)
    }
}

const DOES_NOT_BUILD: &str = "\
This is not your code's fault: the course or one of its dependencies does not
build. If something has to be downloaded, check the network. Otherwise, undo
your changes outside `exercises/*/*/src/lib.rs`.";

const MANIFEST_ADVICE: &str = "\
Check the syntax there, and each crate's name, version, features and path.
If a crate has to be downloaded, check the network, too.";

const INTERRUPTED: &str = "\
interrupted; all processes were stopped
To continue, run the same command again.";
