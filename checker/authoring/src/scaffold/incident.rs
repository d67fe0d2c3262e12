//! Turns the template of a node into that of an incident, so that the example stands once.

use crate::variants::patch::{self, diff_of};
use course::diagnostics::source::Source;

/// A file of the node's template, as an incident has it. `solution` is the node's, with its markers.
pub fn from_node(name: &str, text: &str, solution: &str) -> String {
    match name {
        // The given service passes the two small scenarios.
        "exercise.toml" => text
            .replace("kind = \"node\"", "kind = \"incident\"")
            .replace("points = 1\n", "points = 0\n"),
        "src/lib.rs" => without_markers(text),
        _ if name.ends_with(".patch") => {
            let patch = patch::parse(&Source::new(name, text)).expect("a template is well formed");
            let wrong = patch.apply(&Source::new("", solution));
            let wrong = wrong.expect("the patches of a template apply");
            patch.header().to_owned()
                + &diff_of(&without_markers(solution), &without_markers(&wrong))
        }
        _ => text.to_owned(),
    }
}

/// A solution without the lines that mark its regions.
pub fn without_markers(code: &str) -> String {
    let is_marker = |line: &str| {
        let markers = [
            "// BEGIN SOLUTION",
            "// END SOLUTION",
            "// BEGIN EARLIER",
            "// END EARLIER",
            "// STUB:",
        ];
        markers.iter().any(|it| line.trim_start().starts_with(it))
    };
    let lines = code.split_inclusive('\n');
    lines.filter(|line| !is_marker(line)).collect()
}
