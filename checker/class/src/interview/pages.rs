//! The sheet for one student's interview, and its key. Like the feedback, they have no script, and `maud` escapes every text.

use maud::{Markup, html};
use story::timeline::{Details, Field, elide};

use super::moments::Question;
use super::source::Excerpt;
use crate::report::page;
use crate::sanitize::{name, shown};

/// The maximum length of a value or a line of code.
const LONGEST: usize = 400;
/// The maximum number of fields, changes or outputs in a list.
const MOST: usize = 16;

/// The page with the questions.
pub fn sheet(course: &str, student: &str, questions: &[Question]) -> String {
    let body = html! {
        (header(course, "Interview with ", student))
        p { "These moments come from runs of your own code. Answer with your code in front of you, but without running it." }
        main { @for (index, question) in questions.iter().enumerate() { section { (asked(index, question)) } } }
    };
    page(course, "interview", body)
}

/// The page with the questions and their answers.
pub fn key(course: &str, student: &str, questions: &[Question]) -> String {
    let body = html! {
        (header(course, "Key for the interview with ", student))
        p {
            "Each answer is what the student's code did, which may be a bug. Listen for the reason: "
            "which condition holds, and what would go wrong without it?"
        }
        main { @for (index, question) in questions.iter().enumerate() {
            section { (asked(index, question)) (answer(question)) }
        } }
    };
    page(course, "interview key", body)
}

fn header(course: &str, title: &str, student: &str) -> Markup {
    html! { header { p.quiet { (name(course)) } h1 { (title) bdi { (name(student)) } } } }
}

fn asked(index: usize, question: &Question) -> Markup {
    let Details {
        at, node, input, ..
    } = &question.step;
    let node = text(node);
    html! {
        h2 { "Question " (index + 1) " " small { (name(&question.exercise)) } }
        @if !question.situation.is_empty() { p { (with_code(&question.situation)) } }
        @if question.restored.is_some() {
            p { "Before the crash, " (node) " has this state:" }
            (state(&question.state))
            p { strong { "At " (at.to_string()) ", " (node) " restarts. What does it remember, what does it do, and why?" } }
        } @else {
            p { "At " (at.to_string()) ", " (node) " has this state:" }
            (state(&question.state))
            p { "Its next input is " code { (text(input)) } "." }
            p { strong { "What does " (node) " do, and why?" } }
        }
    }
}

fn state(fields: &[Field]) -> Markup {
    html! { table.state { tbody {
        @for field in fields.iter().take(2 * MOST) {
            tr { th scope="row" { code { (text(&field.name)) } } td { code { (text(&field.value)) } } }
        }
        @if fields.is_empty() { tr { td { "It has no fields." } } }
    } } }
}

fn answer(question: &Question) -> Markup {
    let Question {
        exercise,
        scenario,
        seed,
        ..
    } = question;
    html! {
        h3 { "Answer" }
        table.rows {
            thead { tr { @for title in ["time", "node", "input", "changes", "output"] { th scope="col" { (title) } } } }
            tbody {
                @for step in &question.earlier { tr.quiet { (row(step)) } }
                tr.answer { (row(&question.step)) }
            }
        }
        @if let Some(fields) = &question.restored {
            p { "After the restart, it has this state:" }
            (state(fields))
        }
        @for excerpt in &question.source { (source(excerpt)) }
        p.quiet {
            "To replay it: "
            code { "cargo checker replay " (exercise) " --scenario " (scenario) " --seed " (seed) " --open" }
        }
    }
}

fn row(step: &Details) -> Markup {
    let list = |items: &[String]| {
        html! {
            @for item in items.iter().take(MOST) { div { code { (text(item)) } } }
            @if items.len() > MOST { div { "and " (items.len() - MOST) " more" } }
            @if items.is_empty() { "none" }
        }
    };
    html! {
        td.time { (step.at.to_string()) }
        td.time { (text(&step.node)) }
        td { code { (text(&step.input)) } }
        td { (list(&step.changes)) }
        td { (list(&step.output)) }
    }
}

fn source(excerpt: &Excerpt) -> Markup {
    let numbers = excerpt.lines.iter().map(|line| line.number);
    let previous = [None].into_iter().chain(numbers.map(Some));
    html! {
        p.quiet { code { "src/" (name(&excerpt.file)) } }
        pre.source tabindex="0" { @for (line, previous) in excerpt.lines.iter().zip(previous) {
            @if previous.is_some_and(|previous| previous + 1 < line.number) { "    …\n" }
            @let code = format!("{:>5}  {}", line.number, text(&line.text));
            @if line.calls.is_empty() { (code) } @else { mark title=(name(&line.calls.join(", "))) { (code) } }
            "\n"
        } }
    }
}

/// Sentences in which code is between backticks.
fn with_code(sentences: &str) -> Markup {
    html! { @for (index, part) in sentences.split('`').enumerate() {
        @if index % 2 == 0 { (text(part)) } @else { code { (text(part)) } }
    } }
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
