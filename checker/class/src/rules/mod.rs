//! What a submission must not do, even if it is correct: bypass the contract, the suite or the network.
//!
//! The rules judge what the compiler reports: the code after macros and `cfg`, the files that it read, and the statics
//! that it made. Each returns the reason to refuse the file. They close the easy ways to cheat, not all: see
//! `SECURITY.md`.

mod code;

use std::collections::{BTreeSet, HashSet};

pub use code::Code;

/// The result of a rule: fine, or the reason to refuse the file.
type Ruling<T = ()> = Result<T, String>;

/// With these, two values can refer to the same memory.
const POINTERS: &[&str] = &["Arc", "Rc", "leak", "mpsc"];

/// The functions that begin a scenario.
const SCENARIOS: &[&str] = &["break_it", "cases", "referee", "scenario", "task"];

/// Words to refuse; words without one of which they do no harm; and why.
const FORBIDDEN: [(&[&str], &[&str], &str); 8] = [
    (&["set_hook", "take_hook"], &[], SHARED),
    (&["set_current_dir"], &[], SHARED),
    (&["strong_count", "weak_count"], &[], SHARED),
    (&["try_reserve", "try_reserve_exact"], &[], SHARED),
    // Serde accepts a `Cow` that borrows, and a `HashMap` whose hasher holds anything.
    (&["leak"], &["Cow"], CARRIES),
    (&["BuildHasher"], POINTERS, CARRIES),
    (&["track_caller"], SCENARIOS, AS_THE_SUITE),
    (&["suite_is_at_fault"], &[], AS_THE_SUITE),
];
const SHARED: &str = "which reaches state outside the node: nodes must share nothing but messages";
const CARRIES: &str = "with which a message could carry memory from node to node: do without it";
const AS_THE_SUITE: &str = "with which it could pass itself off as the suite: remove it";

/// Serde's attributes that let a field have a type that serde cannot copy.
const SERDE_ESCAPES: &[&str] = &[
    "bound",
    "crate",
    "deserialize_with",
    "from",
    "remote",
    "skip",
    "skip_deserializing",
    "try_from",
    "with",
];

/// What could change inside a `LazyLock`, or in a static beside it.
const CHANGING: &[&str] = &[
    "Arc",
    "Barrier",
    "Condvar",
    "LocalKey",
    "Mutex",
    "OnceLock",
    "RwLock",
    "atomic",
    "call_once",
    "call_once_force",
    "mpsc",
];

const OWN_CONTRACT: &str = "it replaces or changes the contract: keep `pub mod api;` as in the original file, and define \
    macros only after it";

/// Removes a byte order mark and a shebang, on whose end two readers could disagree. Lines keep their numbers.
pub fn without_preamble(source: &str) -> &str {
    let source = source.trim_start_matches('\u{feff}');
    match source.strip_prefix("#!") {
        Some(rest) if !rest.trim_start_matches(' ').starts_with('[') => {
            &rest[rest.find('\n').unwrap_or(rest.len())..]
        }
        _ => source,
    }
}

/// Splits an expanded crate into the contents of its module `api`, and the rest.
pub fn split(mut code: Code) -> Ruling<(Code, Code)> {
    let head = ["pub", "mod", "api", "{"].map(str::to_owned);
    let found = code.top_level().find(|(_, rest)| rest.starts_with(&head));
    let inside = found.ok_or(OWN_CONTRACT)?.0 + head.len();
    let end = code.after(inside - 1) - 1;
    Ok((Code(code.0.drain(inside..end).collect()), code))
}

/// The contract is the course's. With another, a file could answer with types that equal everything.
pub fn same_contract(found: &Code, contract: &Code) -> Ruling {
    match found == contract {
        true => Ok(()),
        false => Err(OWN_CONTRACT.to_owned()),
    }
}

/// The rules on words. `own` is the expanded code without the contract; `written` is the file itself.
pub fn words(own: &Code, written: &Code) -> Ruling {
    let all: HashSet<&str> = own.0.iter().map(String::as_str).collect();
    let any = |words: &[&'static str]| words.iter().copied().find(|word| all.contains(word));
    if own.has(&["extern", "crate", "self"]) {
        return Err("it uses `extern crate self`, with which it could pass itself off as a library: use `crate::`".to_owned());
    }
    for (words, company, why) in FORBIDDEN {
        if let Some(word) = any(words)
            && (company.is_empty() || any(company).is_some())
        {
            return Err(format!("it uses `{word}`, {why}"));
        }
    }
    // A message must be `Deserialize`, which serde derives for nothing else that holds a shared pointer. After expansion,
    // derived implementations look like written ones, but a macro cannot invent the name of their method.
    if let Some(pointer) = any(POINTERS)
        && (written.has(&["deserialize"]) || escapes_serde(own))
    {
        return Err(format!(
            "it uses `{pointer}` and changes how serde reads a type, so a message could carry memory from node to node: \
             do without one of the two"
        ));
    }
    Ok(())
}

/// All words that the rules look for, and that a student could also choose as names.
pub fn watched() -> BTreeSet<&'static str> {
    let forbidden = FORBIDDEN
        .iter()
        .flat_map(|(words, company, _)| [*words, *company]);
    let others = [POINTERS, CHANGING, &["deserialize"]];
    forbidden.chain(others).flatten().copied().collect()
}

fn escapes_serde(code: &Code) -> bool {
    let mut end = 0;
    for (at, row) in code.0.windows(3).enumerate() {
        if at >= end && row == ["#", "[", "serde"] {
            end = code.after(at + 1);
        }
        // Serde compiles the text of some attributes, and a block in there can hold any code.
        let hides_code = || row[0].contains('"') && row[0].contains(['{', '\\']);
        if at < end && (SERDE_ESCAPES.contains(&row[0].as_str()) || hides_code()) {
            return true;
        }
    }
    false
}

/// Only one file is graded. `read` is the compiler's list of dependencies, in which each file has a line `PATH:`.
pub fn files(read: &str, given: &[String]) -> Ruling {
    let mut files = read.lines().filter_map(|line| line.strip_suffix(':'));
    match files.all(|file| given.iter().any(|given| given == file)) {
        true => Ok(()),
        false => Err("it includes another file, but only this file is graded: write everything you need in it".to_owned()),
    }
}

/// Whether the code declares a static. The lifetime `'static` is a sign and a word.
pub fn has_statics(own: &Code) -> bool {
    own.0
        .windows(2)
        .any(|row| row[1] == "static" && row[0] != "'")
}

/// No static can change, except a table that is filled on first use. In `llvm`, the compiler declares each static as a
/// `constant` or a `global`, whatever its type is called.
pub fn statics(own: &Code, llvm: &str) -> Ruling {
    let can_change = |line: &str| {
        let kind = line
            .split(' ')
            .find(|word| ["external", "constant", "global"].contains(word));
        line.starts_with('@') && !line.starts_with("@llvm.") && kind == Some("global")
    };
    let changes = |word: &String| CHANGING.contains(&word.as_str());
    let only_tables = own.has(&["LazyLock"]) && !own.0.iter().any(changes);
    match only_tables || !llvm.lines().any(can_change) {
        true => Ok(()),
        false => Err("it has a `static` that can change: nodes must share nothing but messages, so keep state in the node".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(text: &str) -> Code {
        Code::read(text).unwrap()
    }

    #[test]
    fn what_cannot_be_read_is_refused() {
        assert!(Code::read("fn f( {").is_err());
        assert_eq!(without_preamble("\u{feff}#!/* \"\ncode"), "\ncode");
        assert_eq!(without_preamble("#![allow(unused)]"), "#![allow(unused)]");
    }

    #[test]
    fn the_contract_is_the_module_at_the_top_level() {
        let decoy = "mod inner { pub mod api { struct Decoy; } }";
        assert!(split(code(decoy)).is_err());
        let (api, own) = split(code(&format!("{decoy} pub mod api {{ fn f() {{}} }}"))).unwrap();
        assert_eq!(api, code("fn f() {}"));
        assert_eq!(own, code(&format!("{decoy} pub mod api {{}}")));
    }

    #[test]
    fn a_pointer_is_refused_only_if_a_message_could_hold_it() {
        for (text, accepted) in [
            (
                "struct A(Rc<Cell<u8>>); #[serde(tag = \"t\")] enum B {} fn skip() {}",
                true,
            ),
            ("struct A(#[serde(skip)] u8);", true),
            ("struct A(#[serde(skip)] r#Rc<u8>);", false),
            (
                "struct A(Arc<u8>); impl D for A { fn deserialize() {} }",
                false,
            ),
            (
                "struct A(Rc<u8>, #[serde(default = \"f::<{ 1 }>\")] u8);",
                false,
            ),
        ] {
            assert_eq!(words(&code(text), &code(text)).is_ok(), accepted, "{text}");
        }
    }
}
