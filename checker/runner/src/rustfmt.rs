//! Formats code that was changed by a program.

use std::io::Write;
use std::process::{Command, Stdio};

use crate::cargo::tool;

/// The text as rustfmt formats it. `None` if rustfmt cannot be used, or cannot read the text.
pub fn formatted(text: &str) -> Option<String> {
    let mut rustfmt = Command::new(tool("rustfmt"))
        .args(["--edition", "2024"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .ok()?;
    // It prints nothing before it has read everything. Dropping the pipe closes it, so rustfmt sees the end.
    rustfmt.stdin.take()?.write_all(text.as_bytes()).ok()?;
    let output = rustfmt.wait_with_output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then_some(text)
}
