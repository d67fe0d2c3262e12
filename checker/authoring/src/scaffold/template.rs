//! The files of a complete example exercise.

use super::incident;
use super::names::Names;
use super::package::{self, Inherited};

/// The kinds of exercise that have a template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An actor under faults.
    Node,
    /// Functions and types, tested with generated inputs.
    Function,
    /// A service to repair.
    Incident,
}

/// The path of a file, relative to the course's folder, and its contents.
pub type File = (String, String);

/// The path of a file, relative to the folder of the exercise or the solution, and its template.
type Template = (&'static str, &'static str);

/// The templates for one kind of exercise.
struct Templates {
    exercise: &'static [Template],
    solution: &'static [Template],
}

macro_rules! template {
    ($path:literal) => {
        include_str!(concat!("../../templates/", $path))
    };
}

const NODE: Templates = Templates {
    exercise: &[
        ("exercise.toml", template!("node/exercise/exercise.toml")),
        ("src/api.rs", template!("node/exercise/src/api.rs")),
        ("tests/grade.rs", template!("node/exercise/tests/grade.rs")),
    ],
    solution: &[
        ("src/lib.rs", template!("node/solution/lib.rs")),
        (
            "right/all-numbers.rs",
            template!("node/solution/right/all-numbers.rs"),
        ),
        (
            "wrong/any-answer-counts.patch",
            template!("node/solution/wrong/any-answer-counts.patch"),
        ),
        (
            "wrong/forgets-for-a-moment.patch",
            template!("node/solution/wrong/forgets-for-a-moment.patch"),
        ),
        (
            "wrong/keeps-32-bits.patch",
            template!("node/solution/wrong/keeps-32-bits.patch"),
        ),
        (
            "wrong/never-tells-again.patch",
            template!("node/solution/wrong/never-tells-again.patch"),
        ),
        (
            "wrong/one-is-enough.patch",
            template!("node/solution/wrong/one-is-enough.patch"),
        ),
        (
            "wrong/takes-the-last.patch",
            template!("node/solution/wrong/takes-the-last.patch"),
        ),
        (
            "wrong/tells-again-once.patch",
            template!("node/solution/wrong/tells-again-once.patch"),
        ),
        (
            "zero/nothing.rs",
            template!("node/solution/zero/nothing.rs"),
        ),
        (
            "zero/refusal.rs",
            template!("node/solution/zero/refusal.rs"),
        ),
    ],
};

const FUNCTION: Templates = Templates {
    exercise: &[
        (
            "exercise.toml",
            template!("function/exercise/exercise.toml"),
        ),
        ("src/api.rs", template!("function/exercise/src/api.rs")),
        (
            "tests/grade.rs",
            template!("function/exercise/tests/grade.rs"),
        ),
    ],
    solution: &[
        ("src/lib.rs", template!("function/solution/lib.rs")),
        (
            "right/sorted-list.rs",
            template!("function/solution/right/sorted-list.rs"),
        ),
        (
            "wrong/acknowledges-the-largest.patch",
            template!("function/solution/wrong/acknowledges-the-largest.patch"),
        ),
        (
            "wrong/counts-arrivals.patch",
            template!("function/solution/wrong/counts-arrivals.patch"),
        ),
        (
            "wrong/drops-what-is-early.patch",
            template!("function/solution/wrong/drops-what-is-early.patch"),
        ),
        (
            "wrong/frees-one-at-a-time.patch",
            template!("function/solution/wrong/frees-one-at-a-time.patch"),
        ),
        (
            "wrong/starts-at-zero.patch",
            template!("function/solution/wrong/starts-at-zero.patch"),
        ),
        (
            "zero/everything.rs",
            template!("function/solution/zero/everything.rs"),
        ),
        (
            "zero/nothing.rs",
            template!("function/solution/zero/nothing.rs"),
        ),
    ],
};

/// What an incident has in the folder of its solution, besides the files of a node.
const GIVEN: [Template; 2] = [
    ("given.rs", template!("incident/given.rs")),
    ("wrong/as-given.patch", template!("incident/as-given.patch")),
];

/// All files of the exercise and its solution, except the stub, which is generated from the solution.
pub fn files(kind: Kind, names: &Names, inherited: &Inherited) -> Vec<File> {
    let templates = match kind {
        Kind::Node | Kind::Incident => NODE,
        Kind::Function => FUNCTION,
    };
    let mut files = Vec::new();
    for (parent, templates) in [
        ("exercises", templates.exercise),
        ("solutions", templates.solution),
    ] {
        let folder = format!("{parent}/{}/{}", names.chapter, names.exercise);
        let named = |name: &str, text: &str| (format!("{folder}/{name}"), filled(text, names));
        files.extend(templates.iter().map(|(name, text)| match kind {
            Kind::Incident => named(
                name,
                &incident::from_node(name, text, template!("node/solution/lib.rs")),
            ),
            _ => named(name, text),
        }));
        if kind == Kind::Incident && parent == "solutions" {
            files.extend(GIVEN.map(|(name, text)| named(name, text)));
        }
    }
    for (parent, manifest) in [
        ("exercises", package::exercise(names, inherited)),
        ("solutions", package::solution(names, inherited)),
    ] {
        let name = format!("{parent}/{}/{}/Cargo.toml", names.chapter, names.exercise);
        files.push((name, manifest));
    }
    files
}

/// The exercise's page in the book, for the author to complete.
pub fn page(kind: Kind, names: &Names) -> String {
    match kind {
        Kind::Incident => filled(template!("incident/page.md"), names),
        _ => filled(template!("page.md"), names),
    }
}

/// What `new` writes into this file of an exercise's folder, for each kind.
pub fn of_all_kinds(file: &str, names: &Names) -> String {
    let templates = NODE.exercise.iter().chain(FUNCTION.exercise);
    let texts = templates.filter(|(name, _)| *name == file);
    texts.map(|(_, text)| filled(text, names)).collect()
}

fn filled(text: &str, names: &Names) -> String {
    // Remove characters with a special meaning in TOML, also on the page, so that the titles on the page and in the
    // manifest match.
    let title = names.title.replace(['"', '\\'], "");
    text.replace("__CHAPTER__", names.chapter)
        .replace("__EXERCISE__", names.exercise)
        .replace("__CRATE__", &names.exercise.replace('-', "_"))
        .replace("__TITLE__", &title)
}
