//! Recognizes compile errors in code that was written for an earlier release, and says what to edit.
//!
//! This is the last resort. Old code should compile as it is, with a deprecated item if necessary.

use story::words::uncolored;

use crate::conflict_markers;
#[doc(hidden)]
pub use crate::released::compile_errors::outdated_file as file;

/// A change that no deprecated item can hide.
struct Change {
    /// The compiler's message contains all of these. `|` separates alternatives.
    signs: &'static [&'static str],
    /// What is different now.
    what: &'static str,
    /// The old text in the marked line, and its replacement. `None` if `what` says what to do.
    edit: Option<(&'static str, &'static str)>,
}

const CHANGES: &[Change] = &[
    Change {
        signs: &["E0574", "Response`", "term", "leader"],
        what: "In raft-election, `Response` is now an enum with the variant `Leader`.",
        edit: Some(("Response {", "Response::Leader {")),
    },
    Change {
        signs: &[
            "no field `term` on type|no field `leader` on type",
            "Response`",
        ],
        what: "In raft-election, `Response` is now an enum. Read its fields with\n  \
               let Response::Leader { term, leader } = response;",
        edit: None,
    },
    Change {
        signs: &[
            "`Access`|`Accesses`|`Causality`|`ConsistencyError`|`Guarantee`|`Inconsistency`|`Unsuited`",
            "in `history`|in module `simulator::history`|in module `history`",
        ],
        what: "The checks of causal consistency and session guarantees are now a package.\n\
               Add `consistency.workspace = true` to [dependencies] in the Cargo.toml of the\n\
               exercise and of its solution. Then, for the names in this error:",
        edit: Some(("simulator::history::", "consistency::")),
    },
    Change {
        signs: &["named `accesses` found", "History<"],
        what: "`History::accesses` is now `Accesses::of`, in the package `consistency`.",
        edit: Some(("history.accesses(", "consistency::Accesses::of(&history, ")),
    },
    Change {
        signs: &["struct takes 0", "Accesses<"],
        what: "`Accesses` no longer has type parameters. Remove the `<...>` after it.",
        edit: None,
    },
    Change {
        signs: &["named `Plain` found", "Causality`"],
        what: "Plain causal consistency is gone. `Memory` and `Convergence` are both stricter.",
        edit: Some(("Causality::Plain", "Causality::Memory")),
    },
    Change {
        signs: &[
            "named `PossibleWrite` found|named `FailedWrite` found",
            "Access<",
        ],
        what: "Return `None` instead of a `FailedWrite`. Instead of a `PossibleWrite`, return a\n\
               `Write`, and give that call the outcome `CallOutcome::Unknown` in the history.",
        edit: None,
    },
    Change {
        signs: &[
            "named `newer_by` found|named `newer_in_real_time` found",
            "Accesses`",
        ],
        what: "Versions are now always ordered by causality. Remove this call.",
        edit: None,
    },
    Change {
        signs: &[
            "`BadPattern`|named `pattern` found",
            "history`|consistency`|Inconsistency`",
        ],
        what: "An `Inconsistency` no longer names its pattern. Use its text, or its methods\n\
               `marked` and `enough`.",
        edit: None,
    },
];

/// The fields that released structs and variants have gained, each with the value that keeps the earlier meaning.
const NEW_FIELDS: &[(&str, &[(&str, &str)])] = &[
    ("Crash", &[("sync", "None")]),
    ("Effort", &[("detours", "0"), ("unmatched", "0")]),
    ("Pause", &[("messages_last", "false")]),
    (
        "Plan",
        &[
            ("random_text", "None"),
            ("check_at", "None"),
            ("five_nodes", "false"),
            ("detour", "None"),
        ],
    ),
    ("Trace", &[("chart", "None")]),
    ("TraceEvent", &[("timers", "Vec::new()"), ("gap", "None")]),
    (
        "TraceSpan",
        &[("events_before", "0"), ("events_until", "0")],
    ),
];

/// The variants that released enums have gained.
const NEW_VARIANTS: &[&str] = &[
    "Extent::Inconclusive",
    "Fault::Lie",
    "FaultKind::Lie",
    "Line::Running",
    "Run::Answer",
    "Run::Detour",
    "Run::Example",
    "TraceSpanKind::Lying",
];

/// How each piece of advice begins.
pub const HEADING: &str = "This looks like code for an earlier version of the course.";

/// The compiler's messages, followed by the advice for each change that they show, and for conflict markers.
pub fn with_advice(mut messages: String) -> String {
    let plain = uncolored(&messages);
    let is_there = |sign: &&str| sign.split('|').any(|words| plain.contains(words));
    let shown = CHANGES.iter().filter(|it| it.signs.iter().all(is_there));
    let changes = shown.map(|Change { what, edit, .. }| {
        let edit = edit.map(|(old, new)| replacement(old, new));
        format!("{what}\n{}", edit.unwrap_or_default())
    });
    let errors = plain.split("error[");
    let additions = errors.filter_map(|error| new_fields(error).or_else(|| new_variants(error)));
    for advice in changes.chain(additions) {
        if !messages.contains(&advice) {
            messages = format!("{}\n\n{HEADING}\n{advice}\n", messages.trim_end());
        }
    }
    conflict_markers::with_advice(messages)
}

fn replacement(old: &str, new: &str) -> String {
    format!("  Replace  {old}\n  with     {new}\n")
}

/// The parts of a text that are in backticks.
fn quoted(text: &str) -> Vec<&str> {
    text.split('`').skip(1).step_by(2).collect()
}

/// The advice for a literal or a pattern that lacks only new fields.
fn new_fields(error: &str) -> Option<String> {
    let is_pattern = error.starts_with("E0027");
    if !is_pattern && !error.starts_with("E0063") {
        return None;
    }
    let title = error.lines().next()?.split(" in initializer").next()?;
    let missing = quoted(title);
    let (name, fields) = NEW_FIELDS.iter().find(|(name, fields)| {
        let is_new = |missing: &&str| fields.iter().any(|(field, _)| field == missing);
        error.contains(&format!("{name} {{")) && missing.iter().all(is_new)
    })?;
    let old = format!("{name} {{");
    let mut new = old.clone();
    for (field, value) in *fields {
        // The compiler names three fields, and only counts the others.
        if missing.contains(field) || title.contains(" other field") {
            new += &format!(" {field}: {},", if is_pattern { "_" } else { value });
        }
    }
    Some(format!(
        "`{name}` has more fields now.\n{}",
        replacement(&old, &new)
    ))
}

/// The advice for a `match` that lacks only new variants.
fn new_variants(error: &str) -> Option<String> {
    let title = error.strip_prefix("E0004")?.lines().next()?;
    let variant = |pattern: &str| {
        let mut paths = pattern.split(|it: char| !it.is_alphanumeric() && it != ':');
        paths.find_map(|path| {
            let is_meant = |new: &&&str| path == **new || path.ends_with(&format!("::{new}"));
            NEW_VARIANTS.iter().find(is_meant).copied()
        })
    };
    let new: Option<Vec<&str>> = quoted(title).into_iter().map(variant).collect();
    let new = new.filter(|new| !new.is_empty())?.join("`, `");
    Some(format!(
        "This `match` does not cover what has been added: `{new}`.\n  \
         Add the last arm  _ => unimplemented!(),\n\
         If that case can occur in your code, handle it in the new arm.\n"
    ))
}
