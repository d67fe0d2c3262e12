//! Prints the messages of all commands.

use std::io::{self, Write};

use story::escape::visible;
use story::text::wrap;

/// Prints a text that may come from a student, on lines that fit a terminal.
pub fn say(out: &mut dyn Write, text: &str) -> io::Result<()> {
    for (index, line) in wrap(&visible(text), 78).iter().enumerate() {
        writeln!(out, "{}{line}", if index == 0 { "" } else { "  " })?;
    }
    Ok(())
}
