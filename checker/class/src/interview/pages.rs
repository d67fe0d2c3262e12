//! The sheet for one student's interview, and its key. Like the feedback, they have no script, and `maud` escapes every text.

use formats::label::Value;
use maud::{Html, html};
use story::timeline::elide;

use super::disk::Disk;
use super::question::Question;
use super::source::Excerpt;
use crate::line::Line;
use crate::report::page;
use crate::sanitize::{name, shown};

/// The maximum length of a line of code.
const LONGEST: usize = 400;
/// A longer value is broken into its parts, down to this depth.
const VALUE_WIDTH: usize = 72;
const DEEPEST: usize = 5;
/// Precedes a line that had an effect. Unlike a background color, it survives printing.
const MARKER: &str = ">";

/// The page with the questions.
pub fn sheet(course: &str, student: &str, questions: &[Question]) -> String {
    let body = html! {
        (header(course, "Interview with ", student))
        p {
            "These moments come from runs of your own code. Answer with your code in front of you, "
            "but without running it. Say what the node changes, writes, sends and replies, and "
            "which timers it sets or cancels. If that depends on a hash, a random number or the "
            "number of a new call, just explain how the value is used. Each node has its own clock, "
            "so " code { "ctx.now()" } " can differ from the other times in a question."
        }
        main { @for (index, question) in questions.iter().enumerate() {
            section { (asked(index, question)) }
        } }
    };
    page(course, "interview", body)
}

/// The page with the questions and their answers. `lines` are the student's results.
pub fn key(course: &str, student: &str, lines: &[Line], questions: &[Question]) -> String {
    let is_asked = |line: &&Line| {
        questions
            .iter()
            .any(|asked| asked.exercise == line.exercise)
    };
    let body = html! {
        (header(course, "Key for the interview with ", student))
        p {
            "Each answer is what the student's code did, which may be a bug. Listen for the reason: "
            "which condition holds, and what would go wrong without it? Actions are grouped by "
            "kind, so the code may take them in another order."
        }
        p {
            "In the code, " code { (MARKER) } " marks the lines that wrote, synced, sent, replied, "
            "or set or canceled a timer in this event. The other lines may or may not have run. "
            "Long code is shown only in part, so keep the student's files at hand."
        }
        @for line in lines.iter().filter(is_asked) { (work(line)) }
        main { @for (index, question) in questions.iter().enumerate() {
            section { (asked(index, question)) (answer(question)) }
        } }
    };
    page(course, "interview key", body)
}

/// Whether a sheet or key of any release has a question about this exercise.
pub fn asks_about(page: &str, exercise: &str) -> bool {
    page.contains(&exercise_label(exercise).into_string())
}

fn exercise_label(exercise: &str) -> Html {
    html! { small { (name(exercise)) } }
}

fn header(course: &str, title: &str, student: &str) -> Html {
    html! { header { p.quiet { (name(course)) } h1 { (title) bdi { (name(student)) } } } }
}

/// Which code the questions are about, and where it started.
fn work(line: &Line) -> Html {
    html! {
        p.quiet {
            "Exercise " code { (name(&line.exercise)) }
            @if let Some(path) = &line.path { ", file " code { (name(path)) } }
            @if let Some(time) = line.stamp() { ", handed in " (name(&time.to_string())) }
            "."
        }
        @if let Some(start) = line.starting_point() {
            p.failed[start.solves_graded_milestone] { (start.sentences()) }
        }
    }
}

fn asked(index: usize, question: &Question) -> Html {
    let (node, at) = (
        name(&question.cluster[question.node]),
        question.at.to_string(),
    );
    let cluster = Vec::from_iter(question.cluster.iter().map(|node| name(node)));
    html! {
        h2 { "Question " (index + 1) " " (exercise_label(&question.exercise)) }
        p.quiet {
            "Nodes, in the order of their ids: " (cluster.join(", ")) ". At " (node) ", "
            code { "ctx.id()" } " is " code { "NodeId(" (question.node) ")" } ". "
            @if question.input.is_some() {
                "During this event, "
            } @else {
                "When " code { "on_start" } " runs after the restart, "
            }
            code { "ctx.now()" } " returns " (question.clock.as_micros()) " microseconds."
        }
        @if let Some(input) = &question.input {
            p { "At " (at) ", " (node) " has this in memory:" }
            (memory(&question.before.fields))
            (disk("Its disk", &question.before.disk))
            p { "Now " (node) " " (shown(&input.words)) ":" }
            div.state { (indented(&input.value, 0)) }
            @if !question.situation.is_empty() { p { (shown(&question.situation)) } }
            p { strong { "What does " (node) " do, and why?" } }
        } @else {
            p { (node) " crashes with this in memory:" }
            (memory(&question.before.fields))
            (disk("After the crash, its disk", &question.before.disk))
            p { strong {
                "At " (at) ", " (node) " restarts. What does it remember, what does it do, and why?"
            } }
        }
    }
}

fn memory<'f>(fields: impl IntoIterator<Item = &'f (String, String)>) -> Html {
    html! { table.state { tbody { @for (field, value) in fields {
        tr { th scope="row" { code { (shown(field)) } } td { (indented(value, 0)) } }
    } } } }
}

fn disk(subject: &str, disk: &Disk) -> Html {
    if disk.size() == 0 {
        return html! { p { (subject) " is empty." } };
    }
    html! {
        p { (subject) " holds:" }
        table.state { tbody { @for entry in disk.entries() { tr {
            th scope="row" { code { (shown(&format!("{:?}", entry.key))) } }
            td { (indented(entry.value, 0)) @if !entry.is_synced { " (not synced)" } }
        } } } }
    }
}

/// A value. If it is long, each of its fields or items gets a line.
fn indented(text: &str, depth: usize) -> Html {
    let value = Value::shallow(text);
    let opening = value.bracket.and_then(|bracket| text.find(bracket));
    let is_broken = text.len() > VALUE_WIDTH && depth < DEEPEST && text.ends_with([')', ']', '}']);
    let Some(opening) = opening.filter(|_| is_broken) else {
        return html! { code { (shown(text)) } };
    };

    html! {
        code { (shown(&text[..=opening])) }
        @for (key, part) in &value.parts { div.part {
            @if let Some(key) = key { code { (shown(key.text)) ": " } }
            (indented(part.text, depth + 1))
            code { "," }
        } }
        code { (text[text.len() - 1..]) }
    }
}

fn answer(question: &Question) -> Html {
    let Question {
        exercise,
        scenario,
        seed,
        before,
        after,
        changes,
        ..
    } = question;
    html! {
        h3 { "Answer" }
        ul.answer {
            @for action in &question.actions {
                li { (shown(&action.words)) " " code { (shown(&action.value)) } }
            }
            @if !question.non_actions.is_empty() { li { (question.non_actions.join(". ")) "." } }
        }
        @if question.sets_timer {
            p { "If a timer's duration is random, accept any value that the code allows." }
        }
        @if question.input.is_none() {
            p { "After the restart, it has this in memory:" }
            (memory(&after.fields))
            (disk("Its disk", &after.disk))
        } @else if before.fields == after.fields {
            p { "Its memory does not change." }
        } @else if changes.is_empty() || changes.iter().any(|change| change.contains('…')) {
            p { "These fields have new values:" }
            (memory(after.fields.iter().filter(|field| !before.fields.contains(field))))
        } @else {
            p { "Its memory changes (+ is added, − is removed):" }
            ul { @for change in changes { li { code { (shown(change)) } } } }
        }
        @for excerpt in &question.source { (source(excerpt)) }
        p.quiet {
            "To replay it: "
            code { "cargo checker replay " (exercise) " --scenario " (scenario) " --seed " (seed) " --open" }
        }
    }
}

fn source(excerpt: &Excerpt) -> Html {
    let numbers = excerpt.lines.iter().map(|line| line.number);
    let previous = [None].into_iter().chain(numbers.map(Some));
    html! {
        p.quiet { code { "src/" (name(&excerpt.file)) } }
        pre.source tabindex="0" { @for (line, previous) in excerpt.lines.iter().zip(previous) {
            @if previous.is_some_and(|previous| previous + 1 < line.number) { "     …\n" }
            @let code = format!("{:>5}  {}", line.number, text(&line.text));
            @if line.calls.is_empty() {
                " " (code)
            } @else {
                (MARKER) mark title=(name(&line.calls.join(", "))) { (code) }
            }
            "\n"
        } }
    }
}

/// A text of the student's, made visible and cut.
fn text(text: &str) -> String {
    let text = shown(text);
    if text.len() > LONGEST {
        elide(&text, LONGEST)
    } else {
        text
    }
}
