//! The compiler's errors in the reader's code, and our advice on them.

use std::fmt;

use story::text::wrap;

const SUITE_HEADING: &str = "Your code compiles, but the suite does not compile against it.";

const RESTORE_CONTRACT: &str = "\
Restore the public names, types and signatures that the errors are about. If you
have edited a file that came with the exercise, such as api.rs, undo that.";

/// The width of an edit's text, after its bullet.
const WIDTH: usize = 76;

/// Why the reader's code does not compile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompileErrors {
    /// The compiler's messages.
    pub errors: String,
    /// What the reader should do about them, if we know more than the compiler.
    pub advice: Option<Advice>,
}

/// How to make the code fit its suite.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Only the suite does not compile, so a public item has changed.
    RestoreContract,
    /// Like [`Advice::RestoreContract`], for a copy of the code, which `reset` would not replace.
    RestoreContractInCopy,
    /// These edits restore the contract.
    Edit(Vec<String>),
    /// The crate lacks the module `api`.
    IncludeApi,
    /// The reader's file is missing from the exercise with this id.
    ResetExercise(String),
    /// Supplied files have changed. The text names them, and says how to restore them.
    RestoreFiles(String),
    /// The code needs a crate for random numbers.
    ReplaceRandomCrate {
        /// The name of that crate.
        name: &'static str,
        /// What to use instead, in a sentence.
        alternative: &'static str,
    },
}

impl CompileErrors {
    /// Errors about which we know no more than the compiler.
    pub fn without_advice(errors: String) -> CompileErrors {
        CompileErrors {
            errors,
            advice: None,
        }
    }

    /// Whether the advice is to restore a file, not to edit the reader's code.
    pub fn advises_reset(&self) -> bool {
        matches!(
            self.advice,
            Some(Advice::RestoreFiles(_) | Advice::ResetExercise(_))
        )
    }

    /// The advice and then the errors, for a screen that shows only their beginning.
    pub fn with_advice_first(&self) -> String {
        match &self.advice {
            Some(advice) => format!("{advice}\n{}", self.errors),
            None => self.errors.clone(),
        }
    }
}

/// The errors, followed by the advice.
impl fmt::Display for CompileErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.errors)?;
        match &self.advice {
            Some(advice) => advice.fmt(f),
            None => Ok(()),
        }
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Advice::RestoreContract => writeln!(f, "{SUITE_HEADING}\n{RESTORE_CONTRACT}"),
            Advice::RestoreContractInCopy => writeln!(
                f,
                "The suite needs the original public names, types and signatures."
            ),
            Advice::Edit(edits) => write_edits(f, SUITE_HEADING, edits),
            Advice::IncludeApi => write_edits(
                f,
                "Your crate does not include the file `api.rs`.",
                &["Add `pub mod api;` to lib.rs."],
            ),
            Advice::ResetExercise(id) => write_edits(
                f,
                "The file with your code is missing.",
                &[format!("To start over, run `cargo checker reset {id}`.")],
            ),
            Advice::RestoreFiles(advice) => f.write_str(advice),
            Advice::ReplaceRandomCrate { name, alternative } => write_edits(
                f,
                "Every run must be repeatable, so its random numbers must be, too.",
                &[&*format!("Do not use the crate `{name}`."), alternative],
            ),
        }
    }
}

fn write_edits(
    f: &mut fmt::Formatter<'_>,
    heading: &str,
    edits: &[impl AsRef<str>],
) -> fmt::Result {
    writeln!(f, "{heading}")?;
    for edit in edits {
        writeln!(f, "  - {}", wrap(edit.as_ref(), WIDTH).join("\n    "))?;
    }
    Ok(())
}
