//! The place on a page where the reader plays the network. `book/theme/play/book.js` puts the board there.

use super::reference::{Reference, Run};
use crate::picture::escape::html;

/// The WebAssembly module with every design that can be played, relative to the folder of the pages.
pub const MODULE: &str = "designs.wasm";

/// The file with the plan of a run, beside its recording.
pub fn plan_file(run: &Reference) -> String {
    format!("{}.plan", run.file().trim_end_matches(".json"))
}

/// The functions of the module that run the scenario: on the wrong implementation, and on the solution. Their names leave
/// out the exercise, so that it can be renamed.
pub fn exports(run: &Reference) -> [String; 2] {
    let wrong = format!("{}--{}", run.scenario, run.slug().unwrap_or_default());
    [wrong.clone(), wrong + "--solution"].map(|name| name.replace('-', "_"))
}

/// Whether a run can be played: the reader needs a bug to look for.
pub fn is_playable(run: &Reference) -> bool {
    matches!(run.run, Run::Wrong { .. })
}

/// The HTML of the place. `plan` breaks the wrong implementation. `recording` shows that run until the board replaces it.
pub fn place(run: &Reference, task: Option<&str>, plan: &str, recording: &str) -> String {
    let [wrong, right] = exports(run);
    // Without a task, it follows a question, and must not give the answer away.
    let open = if task.is_some() { " open" } else { "" };
    format!(
        "<div class=\"play-place\" data-module=\"{MODULE}\" data-wrong=\"{wrong}\" data-right=\"{right}\" \
         data-recording=\"{}\" data-bug=\"{}\" data-task=\"{}\" data-plan=\"{}\">\n\
         <details{open}><summary>A recorded run with a bug</summary>\n{recording}</details></div>\n",
        run.file(),
        run.slug().unwrap_or_default().replace('-', " "),
        html(task.unwrap_or_default()),
        html(plan.trim()),
    )
}
