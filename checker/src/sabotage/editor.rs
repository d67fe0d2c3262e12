//! The reader's editor.

use std::path::Path;
use std::process::Command;
use std::{env, io};

use course::error::{Error, Result};

/// A command that edits a file, such as `vim` or `code --wait`.
#[derive(Debug)]
pub struct Editor(String);

impl Editor {
    /// The editor that `VISUAL` or `EDITOR` names, if any.
    pub fn from_environment() -> Option<Editor> {
        let mut named = ["VISUAL", "EDITOR"].into_iter().flat_map(env::var);
        named.find(|command| !command.trim().is_empty()).map(Editor)
    }

    /// Opens the file, and waits until the command ends.
    ///
    /// # Errors
    /// If it cannot be started, or if it fails.
    pub fn edit(&self, file: &Path) -> Result<()> {
        let error = match self.in_shell().arg(file).status() {
            Ok(status) if status.success() => return Ok(()),
            Ok(status) => io::Error::other(status.to_string()),
            Err(error) => error,
        };
        let advice = "Edit the file in another window, then press Enter here.";
        Err(Error::system(format!("run `{}`", self.0), error, advice))
    }

    /// By convention, these variables hold a shell command, which can have arguments and quotes.
    fn in_shell(&self) -> Command {
        let mut shell = Command::new(if cfg!(windows) { "cmd" } else { "sh" });
        match cfg!(windows) {
            true => shell.arg("/C").args(self.0.split_whitespace()),
            false => shell.args(["-c", &format!("{} \"$1\"", self.0), "sh"]),
        };
        shell
    }
}
