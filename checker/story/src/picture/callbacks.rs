//! The rows of a run's timeline, as a table below its diagram.

use std::fmt::Write;

use formats::Time;

use super::label::one_line;
use crate::escape::{html, marked};
use crate::timeline::{ROWS, Style, Timeline, elide};

/// Any further faults are only counted.
const FAULTS: usize = 6;
/// The maximum length of an input or an effect, in characters.
const LONGEST: usize = 1_000;

/// How much a figure gives away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disclosure {
    /// The rows are folded away, and no cause is named: the figure is part of a question.
    Question,
    /// The rows and the cause are folded away.
    Folded,
    /// Both are shown.
    Open,
    /// Both are shown, and a panic or a broken assertion is marked.
    Pointing,
}

impl Disclosure {
    /// Removes the suspect of a timeline unless it is to be marked.
    pub fn apply(self, timeline: Timeline<'_>) -> Timeline<'_> {
        match self {
            Disclosure::Pointing => timeline,
            _ => timeline.without_suspect(),
        }
    }
}

/// The steps that have a row, from the most important.
pub fn listed<'t>(timeline: &'t Timeline<'_>) -> &'t [usize] {
    let shown = timeline.shown();
    &shown[..shown.len().min(ROWS)]
}

/// Appends the table, without an empty line.
pub fn callbacks(text: &mut String, timeline: &Timeline<'_>, disclosure: Disclosure) {
    let open = match disclosure {
        Disclosure::Open | Disclosure::Pointing => " open",
        Disclosure::Question | Disclosure::Folded => "",
    };
    // Writing to a string cannot fail, here and below.
    let _ = writeln!(
        text,
        "<details class=\"fl-callbacks\"{open}><summary>What the nodes did, and what changed</summary>"
    );
    faults(text, timeline);
    table(text, timeline);

    if let Some(observation) = timeline
        .observation()
        .filter(|_| disclosure != Disclosure::Question)
    {
        let _ = writeln!(
            text,
            "<p><strong>Observed:</strong> {}</p>",
            marked(&html(&one_line(observation)))
        );
    }
    text.push_str("</details>\n");
}

fn faults(text: &mut String, timeline: &Timeline<'_>) {
    let all = timeline.faults();
    if all.is_empty() {
        return;
    }

    let mut named = Vec::from_iter(all.iter().take(FAULTS).map(|fault| escaped(fault)));
    if all.len() > FAULTS {
        named.push(format!("and {} more", all.len() - FAULTS));
    }
    let _ = writeln!(
        text,
        "<p class=\"fl-faults\"><strong>Faults:</strong> {}</p>",
        named.join(" · ")
    );
}

fn table(text: &mut String, timeline: &Timeline<'_>) {
    let mut steps = listed(timeline).to_vec();
    steps.sort_unstable();
    let loops = timeline.loops(&steps);

    text.push_str(
        "<div class=\"fl-scroll\" tabindex=\"0\"><table><thead><tr><th scope=\"col\">ms</th><th scope=\"col\">node</th>\
         <th scope=\"col\">input</th><th scope=\"col\">effects</th></tr></thead>\n<tbody>\n",
    );
    for &step in &steps {
        let own_loop = loops.iter().find(|it| it.steps.contains(&step));
        let position = match own_loop {
            Some(_) => Position::InLoop,
            None if follows_gap(timeline, &steps, step) => Position::AfterGap,
            None => Position::Ordinary,
        };
        let _ = writeln!(text, "{}", row(timeline, step, position));

        if let Some(ended) = own_loop.filter(|it| it.steps.last() == Some(&step)) {
            let _ = writeln!(
                text,
                "<tr class=\"fl-loop-end\"><td></td><td></td><td colspan=\"2\">↻ {}</td></tr>",
                escaped(&ended.words)
            );
        }
    }
    text.push_str("</tbody></table></div>\n");
}

/// Whether the previous step has no row. Nobody misses the start of a node.
fn follows_gap(timeline: &Timeline<'_>, steps: &[usize], step: usize) -> bool {
    let hidden = step.checked_sub(1).filter(|it| !steps.contains(it));
    hidden
        .map(|it| timeline.details(it))
        .is_some_and(|it| it.at > Time::ZERO || !matches!(it.handler, Some(("on_start", _))))
}

/// How a row relates to its neighbors.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Position {
    Ordinary,
    AfterGap,
    InLoop,
}

/// The `tr` element of a step.
pub fn row(timeline: &Timeline<'_>, step: usize, position: Position) -> String {
    let cells = timeline.cells(step);
    let mark = match (cells.style, position) {
        (Style::Wrong, _) => "✗ ",
        (Style::Suspect, _) => "! ",
        (_, Position::AfterGap) => "⋮ ",
        _ => "",
    };
    let in_loop = if position == Position::InLoop {
        " fl-in-loop"
    } else {
        ""
    };

    let line = |class: &str, text: &str| format!("<div class=\"{class}\">{}</div>", escaped(text));
    let mut input = escaped(&cells.input);
    if let Some(suspect) = timeline.suspect().filter(|it| it.step == step) {
        input += &line("fl-reason", &format!("! {}", suspect.reason));
    }
    let effects = String::from_iter(
        cells
            .effects
            .iter()
            .map(|it| line(class(it.style), &it.text)),
    );

    format!(
        "<tr class=\"{}{in_loop}\" data-step=\"{step}\"><td>{mark}{}</td><td>{}</td><td>{input}</td><td>{effects}</td></tr>",
        class(cells.style),
        cells.time,
        html(&one_line(&cells.node)),
    )
}

fn class(style: Style) -> &'static str {
    match style {
        Style::Plain | Style::Node => "",
        Style::Faint => "fl-is-faint",
        Style::Change => "fl-is-change",
        Style::Output => "fl-is-output",
        Style::Fault => "fl-is-fault",
        Style::Wrong => "fl-is-wrong",
        Style::Printed => "fl-is-printed",
        Style::Suspect => "fl-is-suspect",
    }
}

fn escaped(text: &str) -> String {
    marked(&html(&elide(text, LONGEST).replace('\n', " ")))
}
