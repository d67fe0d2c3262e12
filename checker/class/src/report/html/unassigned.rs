//! The parts of the page about work that counts for no student.

use maud::{Html, html};

use super::class::Class;
use super::list::list;
use super::{commas, name};
use crate::unmatched::{Unmatched, perhaps_of, remedies};

const NOT_GRADED: &str = "The latest run found no student for these. Enter one in the table of \
    `--owners`, or `-` to leave the work out. A dry run adds the rows that the table lacks.";

/// The lists for "Needs attention".
pub fn lists(class: &Class<'_>) -> Html {
    let unmatched = class.unassigned.unmatched;
    let rows: Vec<Html> = unmatched.iter().map(|work| item(class, work)).collect();
    let remedies = remedies(unmatched, false).join(" ").replace('\n', " ");

    let ungraded = class.unassigned.ungraded.iter();
    let ungraded: Vec<Html> = ungraded
        .map(|path| html! { code { (name(path)) } })
        .collect();
    html! {
        (list("Unmatched", &rows, with_code(&remedies)))
        (list("Not graded", &ungraded, with_code(NOT_GRADED)))
    }
}

/// Points from a student without a result to the unmatched work that might be theirs, if there is any.
pub fn hint<'a>(
    class: &Class<'_>,
    student: &'a str,
    among: impl IntoIterator<Item = &'a Unmatched>,
) -> Html {
    let rows: Vec<&Unmatched> = perhaps_of(student, among).collect();
    html! { @if !rows.is_empty() {
        ": perhaps the unmatched " (commas(rows.iter().map(|work| link(class, work))))
    } }
}

fn item(class: &Class<'_>, work: &Unmatched) -> Html {
    html! {
        (link(class, work))
        @for exercise in &work.exercises { ", " (name(exercise)) }
        @for path in work.telling_paths() { ", from " code { (name(path)) } }
        ": " (work.explanation())
    }
}

fn link(class: &Class<'_>, work: &Unmatched) -> Html {
    html! { @if let Some(place) = class.place(&work.row) { (class.link(place, None)) } }
}

/// A message for the terminal, with what it has in backticks as code.
fn with_code(text: &str) -> Html {
    html! { @for (index, part) in text.split('`').enumerate() {
        @if index % 2 == 1 { code { (part) } } @else { (part) }
    } }
}
