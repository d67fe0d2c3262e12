//! Tells the faults of the machine from those of a program.

use std::io;

use course::error::Error;

/// What the compiler, the linker and cargo print when the machine fails them. A submission can print the same, but gains
/// nothing by it: it gets no verdict.
const SIGNS: [&str; 11] = [
    "No space left on device",
    "Disk quota exceeded",
    "Input/output error",
    "Stale file handle",
    "Read-only file system",
    "Cannot allocate memory",
    "Resource temporarily unavailable",
    "signal: 9 (SIGKILL)",
    "could not exec the linker",
    "error: linker `",
    "error: extern location",
];

/// Whether the messages of a failed build blame the machine.
pub fn is_blamed(messages: &str) -> bool {
    SIGNS.iter().any(|sign| messages.contains(sign))
}

/// Whether the messages of a failed build are about the code and nothing else.
pub fn is_cleared(messages: &str) -> bool {
    let signs = ["os error", "can't find crate", "internal compiler error"];
    messages.contains(" --> ") && !signs.iter().any(|sign| messages.contains(sign))
}

/// The error if the machine cannot do something that must work.
pub fn fault(doing: impl Into<String>, messages: &str) -> Error {
    Error::system(
        doing,
        io::Error::other(format!("\n{}\n", messages.trim_end())),
        "This is no student's fault, and nobody got a zero for it. Check the disk, the\n\
         memory and the linker `cc`, then run the command again.",
    )
}
