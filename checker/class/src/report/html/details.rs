//! The findings, student by student.

use maud::{Html, html};

use super::class::{Class, Work};
use super::{name, paths, unassigned};
use crate::report::monospace::aligned;
use crate::report::verdict::{Row, Verdict, is_late, whole};
use crate::sanitize::shown;

/// The maximum size of all findings on the page, in bytes; a browser could not open a larger page. The rest is only in
/// the students' own files.
const ROOM: usize = 24 << 20;

pub fn section(class: &Class<'_>) -> Html {
    let mut room = ROOM;
    let about = class.about;
    html! {
        section #students {
            h2 { "Students" }
            @for (place, student) in class.students.iter().enumerate() {
                details.cl-student id={ "s" (place) } {
                    summary {
                        bdi { (name(student.name)) } " "
                        small { (student.points()) " of " (about.possible()) " points" }
                    }
                    @for (exercise, (asked, own)) in about.exercises.iter().zip(&student.works).enumerate() {
                        section id={ "s" (place) "-e" (exercise) } {
                            @match own {
                                Some(own) => (work(own, &mut room)),
                                None => (no_result(class, student.name, &asked.id)),
                            }
                        }
                    }
                }
            }
        }
    }
}

fn no_result(class: &Class<'_>, student: &str, exercise: &str) -> Html {
    let unmatched = class.unassigned.unmatched.iter();
    let unmatched = unmatched.filter(|work| work.exercises.contains(exercise));
    html! { h3 { (name(exercise)) " " small { "no result" (unassigned::hint(class, student, unmatched)) } } }
}

fn work(work: &Work<'_>, room: &mut usize) -> Html {
    let line = work.line;
    html! {
        h3 {
            (name(&line.exercise)) " "
            small {
                @if line.is_judged() { (line.points) " of " (line.possible) " points · " }
                (work.grade.words())
                @if is_late(line) { " · late" }
            }
        }
        @if let Some((points, reason)) = work.set { p.cl-note { "Override: " (points) " of " (line.possible) " points. " (shown(reason)) } }
        @if let Some(points) = work.capped { p.cl-note {
            "Capped at " (points) " of " (line.possible) " points. It breaks a safety promise in: " (name(&line.unsafe_scenarios().join(", ")))
        } }
        @if let Some(start) = line.starting_point() {
            p.cl-note[start.solves_graded_milestone] { (start.sentences()) }
        }
        @if let Some(path) = &line.path { p.cl-quiet { "File: " code { (name(path)) } } }
        @match (whole(line), work.rows.first()) {
            (Some(Verdict::Missing), _) => {},
            (Some(_), Some(first)) => (pre(&first.shown(), room)),
            _ => @for each in &work.rows { (row(each, room)) },
        }
        @if !line.ignored.is_empty() { p.cl-quiet { "Ignored: " (paths(&line.ignored)) } }
    }
}

fn row(row: &Row<'_>, room: &mut usize) -> Html {
    let title = html! { (name(&row.title)) " " small { (row.points) " of " (row.possible) } };
    if row.verdict == Verdict::Passed {
        return html! {
            p.cl-passed { "✓ " (title) }
            @if row.is_told() { p.cl-quiet { (row.shown()) } }
        };
    }
    let failure = html! {
        @if row.verdict.is_judged() { "✗ " } @else { "? " }
        (title) " "
        span.cl-how { (row.verdict.words()) @if let Some(words) = row.counterexample { " · " (name(words)) } }
    };
    html! {
        @if row.is_told() {
            details.cl-failed { summary { (failure) } (pre(&row.shown(), room)) }
        } @else {
            p.cl-failed { (failure) }
        }
    }
}

/// A text as it was written, if there is still room for it.
fn pre(told: &str, room: &mut usize) -> Html {
    let pre = html! { pre tabindex="0" { (aligned(told)) } };
    *room = room.saturating_sub(pre.clone().into_string().len());
    match room {
        0 => {
            html! { p.cl-quiet { "Omitted because the page is full. See the student's page in the feedback folder." } }
        }
        _ => pre,
    }
}
