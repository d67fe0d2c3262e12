//! Tells code that compiles nowhere from code that may compile at home.
//!
//! A class has the exercise's original crates and contract, another machine, and a confined
//! compiler. The compiler's messages show whether one of these differences may be the cause. They
//! are also all that a stored result has.

use crate::line::Line;
use crate::sanitize::name;

/// What the compiler says, and what the code then does.
const SIGNS: [(&[&str], &str); 8] = [
    (
        &["unlinked crate", "undeclared crate", "can't find crate"],
        "uses a crate that the exercise does not have",
    ),
    (
        &["unsafe-code", "unsafe_code"],
        "uses `unsafe`, which a class forbids in this exercise",
    ),
    (
        &["couldn't read", "file not found for module"],
        "needs a file that was not handed in",
    ),
    (
        &["environment variable `"],
        "reads an environment variable while it is compiled",
    ),
    (
        &["configured out", "gated behind", " in `os`", " in `arch`"],
        "uses something that needs another system or feature",
    ),
    (
        &["[E0554]", "[E0658]", "[E0725]"],
        "needs another version of Rust",
    ),
    (&["linking with"], "links to something that is missing here"),
    (
        &["it does not compile within"],
        "exceeds the compiler's limits in a class",
    ),
];

/// Why code with these messages may compile at home, in words that follow "it".
pub fn difference(line: &Line, messages: &str) -> Option<String> {
    if let Some(file) = line
        .origin
        .as_ref()
        .and_then(|it| it.changed_build.as_ref())
    {
        return Some(format!("comes with its own `{}`", name(file)));
    }
    messages.split("\nerror").find_map(cause).map(str::to_owned)
}

fn cause(error: &str) -> Option<&'static str> {
    // The student has only forgotten a `use`.
    if error.contains("help: consider importing") {
        return None;
    }
    // With its feature `rc`, serde would accept these.
    let has_pointer = error.contains("Rc<") || error.contains("Arc<");
    if has_pointer && error.to_lowercase().contains("serialize") {
        return Some("serializes an `Rc` or an `Arc`, which needs a feature of serde");
    }

    let mut signs = SIGNS.iter();
    let found = signs.find(|(signs, _)| signs.iter().any(|sign| error.contains(sign)));
    found.map(|(_, cause)| *cause)
}
