//! The reader's editor.

use std::ffi::OsString;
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
        self.run(
            &[file.into()],
            "Edit the file in another window, then press Enter here.",
        )
    }

    /// Like [`Editor::edit`], at this line if it is known how to tell this editor.
    ///
    /// # Errors
    /// If it cannot be started, or if it fails.
    pub fn edit_at(&self, file: &Path, line: u32) -> Result<()> {
        self.run(
            &self.arguments(file, line),
            "Set `VISUAL` or `EDITOR` to the command that starts your editor.",
        )
    }

    /// Most editors in terminals take `+LINE`.
    fn arguments(&self, file: &Path, line: u32) -> Vec<OsString> {
        let is_one_of = |names: &[&str]| {
            let mut programs = self
                .0
                .split([' ', '"', '\''])
                .filter_map(|word| Path::new(word).file_stem());
            programs.any(|program| names.iter().any(|name| program.eq_ignore_ascii_case(name)))
        };
        let mut place = OsString::from(file);
        place.push(format!(":{line}"));
        if is_one_of(&["code", "code-insiders", "codium", "cursor"]) {
            vec!["--goto".into(), place]
        } else if is_one_of(&["zed", "subl", "hx"]) {
            vec![place]
        } else if is_one_of(&["idea", "rustrover", "clion", "kate", "mate"]) {
            vec!["--line".into(), line.to_string().into(), file.into()]
        } else if is_one_of(&["notepad", "notepad++", "open", "xdg-open", "ed"]) {
            vec![file.into()]
        } else {
            vec![format!("+{line}").into(), file.into()]
        }
    }

    fn run(&self, arguments: &[OsString], advice: &str) -> Result<()> {
        let error = match self.in_shell(arguments).status() {
            Ok(status) if status.success() => return Ok(()),
            Ok(status) => io::Error::other(status.to_string()),
            Err(error) => error,
        };
        Err(Error::system(format!("run `{}`", self.0), error, advice))
    }

    /// By convention, these variables hold a shell command, which can have arguments and quotes.
    #[cfg(not(windows))]
    fn in_shell(&self, arguments: &[OsString]) -> Command {
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("{} \"$@\"", self.0), "sh"]);
        shell.args(arguments);
        shell
    }

    /// cmd does not understand the way in which Rust escapes quotes, so it gets the line as a user would type it. With `/S`,
    /// it removes only the outermost quotes.
    #[cfg(windows)]
    fn in_shell(&self, arguments: &[OsString]) -> Command {
        use std::os::windows::process::CommandExt;

        // PowerShell's quotes are not part of the value, so a path with spaces often has none.
        let mut line = if Path::new(&self.0).is_file() {
            OsString::from(format!("\"\"{}\"", self.0))
        } else {
            OsString::from(format!("\"{}", self.0))
        };
        for argument in arguments {
            line.extend([" \"".as_ref(), argument.as_os_str(), "\"".as_ref()]);
        }
        line.push("\"");

        let mut shell = Command::new("cmd");
        shell.args(["/S", "/C"]).raw_arg(line);
        shell
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_editor_gets_the_line_in_its_own_way() {
        for (command, expected) in [
            ("/home/code/bin/nvim", "+7 a.rs"),
            ("'/My Apps/Code.cmd' --wait", "--goto a.rs:7"),
            ("hx", "a.rs:7"),
            ("notepad.exe", "a.rs"),
        ] {
            let arguments = Editor(command.to_owned()).arguments(Path::new("a.rs"), 7);
            assert_eq!(arguments.join(" ".as_ref()), expected);
        }
    }
}
