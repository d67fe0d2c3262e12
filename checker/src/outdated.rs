//! Recognizes compile errors in code that was written for an earlier release, and says what to edit.
//!
//! This is the last resort. Old code should compile as it is, with a deprecated item if necessary.

use crate::update::conflicts;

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
        signs: &["missing field `sync` in initializer", "Crash {"],
        what: "`Fault::Crash` has a new field.",
        edit: Some(("Crash {", "Crash { sync: None,")),
    },
    Change {
        signs: &["pattern does not mention field `sync`", "Crash {"],
        what: "`Fault::Crash` has a new field.",
        edit: Some(("Crash {", "Crash { sync: _,")),
    },
    Change {
        signs: &["missing field `messages_last` in initializer", "Pause {"],
        what: "`Fault::Pause` has a new field.",
        edit: Some(("Pause {", "Pause { messages_last: false,")),
    },
    Change {
        signs: &["pattern does not mention field `messages_last`", "Pause {"],
        what: "`Fault::Pause` has a new field.",
        edit: Some(("Pause {", "Pause { messages_last: _,")),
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
        what: "`Accesses` has no parameters any more. Remove the `<...>` after it.",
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

/// How each piece of advice begins.
pub const HEADING: &str = "This looks like code for an earlier version of the course.";

/// The compiler's messages, followed by the advice for each change that they show, and for conflict markers.
pub fn with_advice(mut messages: String) -> String {
    let is_there = |sign: &&str| sign.split('|').any(|words| messages.contains(words));
    let is_shown = |change: &&Change| change.signs.iter().all(is_there);
    let shown: Vec<&Change> = CHANGES.iter().filter(is_shown).collect();
    for Change { what, edit, .. } in shown {
        messages = format!("{}\n\n{HEADING}\n{what}\n", messages.trim_end());
        if let Some((old, new)) = edit {
            messages += &format!("  Replace  {old}\n  with     {new}\n");
        }
        messages.push('\n');
    }
    conflicts::with_advice(messages)
}
