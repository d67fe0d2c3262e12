//! No limit of a release is lower today, and no default has changed.
//!
//! Most limits are private, so this compares the numbers in the sources: constants, fields that are set to a number, and the
//! ranges of flags. Every such number is pinned unless its file is listed here, so a new limit needs no new test.

use std::fs;
use std::path::Path;

use course::rust_source::test_code::without_test_module;
use releases::{ALL_FIXTURES_SINCE, assert_accepted, root, since, unpack};
use walkdir::WalkDir;

const FOLDERS: [&str; 2] = ["checker", "exercises"];

/// Files and folders that users do not run, or whose numbers only lay out text and pictures.
const SKIPPED: &[&str] = &[
    "benches",
    "diagram",
    "examples",
    "picture",
    "releases",
    "report",
    "story",
    "target",
    "tests",
    "tikv-raft",
    "watch",
    "xtask",
];

/// A number with one of these words in its name is an upper limit, which may be raised.
const LIMITS: &[&str] = &[
    "BACKLOG", "CAPACITY", "LARGEST", "LIMIT", "LONGEST", "MEMORY", "MOST",
];

#[derive(Debug, PartialEq)]
struct Number {
    file: String,
    name: String,
    /// Its expression, as in `16 << 10`.
    value: String,
}

/// The name and the expression of the number that a line defines.
fn definition(line: &str) -> Option<(&str, &str)> {
    if line.starts_with("//") {
        None
    } else if let Some((_, constant)) = line.split_once("const ") {
        let (name, rest) = constant.split_once(": ")?;
        let (kind, value) = rest.split_once(';')?.0.split_once(" = ")?;
        (kind.starts_with(['u', 'i', 'f']) || kind == "Duration").then_some((name, value))
    } else if let Some((_, parser)) = line.split_once("value_parser!") {
        Some(("range", parser.split_once(".range(")?.1.split_once(')')?.0))
    } else {
        let (name, value) = line.strip_suffix(',')?.split_once(": ")?;
        // Counters start at 0 or 1.
        (evaluate(value)? > 1).then_some((name, value))
    }
}

/// The value of a simple expression. Durations are in milliseconds.
fn evaluate(text: &str) -> Option<u128> {
    if let Some((left, right)) = text.split_once(" << ") {
        Some(evaluate(left)? << evaluate(right)?)
    } else if let Some((function, argument)) =
        text.strip_suffix(')').and_then(|it| it.split_once('('))
    {
        match function {
            "secs" | "Duration::from_secs" => Some(1_000 * evaluate(argument)?),
            "ms" | "Duration::from_millis" | "Some" => evaluate(argument),
            _ => None,
        }
    } else {
        text.split(" * ")
            .map(|it| it.replace('_', "").parse::<u128>().ok())
            .product()
    }
}

fn numbers(project: &Path) -> Vec<Number> {
    let is_skipped = |path: &Path| {
        SKIPPED
            .iter()
            .any(|it| path.file_stem() == Some(it.as_ref()))
    };
    let walk = |folder| {
        WalkDir::new(project.join(folder))
            .sort_by_file_name()
            .into_iter()
            .filter_entry(|it| !is_skipped(it.path()))
    };
    let mut numbers = Vec::new();
    for entry in FOLDERS.into_iter().flat_map(walk) {
        let path = entry.unwrap().into_path();
        let file = path
            .strip_prefix(project)
            .unwrap()
            .to_string_lossy()
            .replace('\\', "/");
        // `api.rs` pins the constants of contracts, and a stub belongs to the reader.
        let ending = if file.starts_with("exercises") {
            "/live.rs"
        } else {
            ".rs"
        };
        if file.ends_with(ending) {
            let text = without_test_module(&fs::read_to_string(path).unwrap());
            let lines = text.lines().map(str::trim);
            numbers.extend(lines.filter_map(definition).map(|(name, value)| Number {
                file: file.clone(),
                name: name.to_owned(),
                value: value.to_owned(),
            }));
        }
    }
    numbers
}

impl Number {
    fn keeps(&self, then: &Number) -> bool {
        let is_limit = then.name.split('_').any(|word| LIMITS.contains(&word));
        let values = evaluate(&self.value).zip(evaluate(&then.value));
        self.value == then.value
            || values.is_some_and(|(now, then)| now == then || is_limit && now > then)
    }
}

/// The numbers of `then` that `now` does not keep. A number may move to another file, or get another name.
fn changes(mut now: Vec<Number>, mut then: Vec<Number>) -> Vec<String> {
    let rules: [fn(&Number, &Number) -> bool; 5] = [
        |now, then| now == then,
        |now, then| now.file == then.file && now.name == then.name,
        |now, then| now.name == then.name && now.value == then.value,
        |now, then| now.file == then.file && now.value == then.value,
        |now, then| now.name == then.name,
    ];
    let line = |then: &Number, now: &str| {
        format!("{}: {} was {}, is {now}", then.file, then.name, then.value)
    };
    let mut changes = Vec::new();
    for is_same in rules {
        then.retain(|then| {
            let Some(index) = now.iter().position(|now| is_same(now, then)) else {
                return true;
            };
            let now = now.remove(index);
            if !now.keeps(then) {
                changes.push(line(then, &now.value));
            }
            false
        });
    }
    changes.extend(then.iter().map(|then| line(then, "gone")));
    changes
}

#[test]
fn no_limit_is_lower_and_no_default_has_changed() {
    for release in since(ALL_FIXTURES_SINCE) {
        let project = tempfile::tempdir().unwrap();
        unpack(release, &FOLDERS, project.path());
        let then = numbers(project.path());
        assert!(then.len() > 100, "{then:?}");
        assert_accepted(release, changes(numbers(&root()), then));
    }
}
