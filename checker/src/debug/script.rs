//! The commands that bring gdb or lldb to a row.
//!
//! Breakpoints are on lines, because the two debuggers name the methods of traits differently.

use std::path::{Path, PathBuf};

use course::paths::forward_slashes;
use formats::breakpoint::FUNCTION;

/// What to run, and where to stop.
pub struct Script<'a> {
    pub suite: PathBuf,
    pub folder: &'a Path,
    pub test: &'a str,
    pub variables: Vec<(&'static str, String)>,
    /// Whether the lines count only once the simulator has called [`FUNCTION`].
    pub waits: bool,
    /// The debugger stops at the first of these that is reached.
    pub lines: Vec<(String, usize)>,
}

impl Script<'_> {
    /// The name and the text of each file. An editor creates lldb's target, and configures it, at different times.
    pub fn files(&self) -> [(&'static str, String); 3] {
        let target = format!("target create \"{}\"\n", path(&self.suite));
        [
            ("run.gdb", self.gdb()),
            ("run.lldb", self.lldb()),
            ("target.lldb", target),
        ]
    }

    fn gdb(&self) -> String {
        let mut text = format!(
            "set confirm off\nset pagination off\nset print thread-events off\n\
             file \"{}\"\ncd {}\nset args --exact {} --nocapture\n",
            path(&self.suite),
            path(self.folder),
            self.test
        );
        for (name, value) in &self.variables {
            text += &format!("set environment {name}={value}\n");
        }
        // A line that was not compiled, such as one of a unit test, must not end the script.
        text += "set breakpoint pending on\n";
        if self.waits {
            text += &format!("rbreak {FUNCTION}\ncommands\nsilent\nend\nrun\n");
        }
        for (file, line) in &self.lines {
            text += &format!("break -source \"{file}\" -line {line}\n");
        }
        text + if self.waits { "continue\n" } else { "run\n" }
            + "delete\nset breakpoint pending auto\nlist\n"
    }

    fn lldb(&self) -> String {
        let mut text = format!(
            "settings set target.disable-aslr false\nplatform settings -w \"{}\"\n\
             settings set -- target.run-args --exact {} --nocapture\n",
            path(self.folder),
            self.test
        );
        for (name, value) in &self.variables {
            text += &format!("settings append target.env-vars \"{name}={value}\"\n");
        }
        let disabled = if self.waits { "-d" } else { "" };
        let row = format!("breakpoint set -N row -C \"breakpoint disable row\" {disabled}");
        for (file, line) in &self.lines {
            text += &format!("{row} -m false -f \"{file}\" -l {line}\n");
        }
        if self.waits {
            text += &format!(
                "breakpoint set -o true -G true -C \"breakpoint enable row\" -r {FUNCTION}\n"
            );
        }
        text
    }
}

/// In quotes, both debuggers take a backslash for an escape.
pub fn path(path: &Path) -> String {
    forward_slashes(path)
}
