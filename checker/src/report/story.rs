//! The story of a failure.

use std::io::{self, IsTerminal};

use formats::diagram;
use formats::record::{Run, Story};

use super::Next;
use super::layout::{field, item, paragraph, verbatim};
use course::model::{Exercise, Kind};
use course::picture;
use course::words::lead_in;

/// What the story is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Told {
    /// A broken promise.
    Promise,
    /// A panic.
    Panic,
    /// An endless stream of messages or timers.
    Storm,
}

/// The run in a few words; empty if there is only one run.
pub fn run(run: Run) -> String {
    match run {
        Run::Seed { seed, of } => format!("seed {seed} of {of}"),
        Run::Schedule { schedule } => format!("schedule {schedule}"),
        Run::Explored { state } => format!("explored state {state}"),
        Run::Plan => "saved plan".to_owned(),
        Run::Script | Run::Written | Run::Answer | Run::Example => String::new(),
    }
}

/// The story, without its headline.
pub fn told(exercise: &Exercise, story: &Story, told: Told, next: Next) -> Vec<String> {
    let mut lines = match told {
        // The learner wrote a plan or an answer, which has a task instead of a promise.
        Told::Promise if matches!(story.run, Run::Written | Run::Answer) => [
            field("Task", &story.promise),
            field("Instead", &story.broken),
        ]
        .concat(),
        Told::Promise => [
            field("Promise", &story.promise),
            field("Broken", &story.broken),
        ]
        .concat(),
        Told::Panic => field("Panic", &story.broken),
        Told::Storm => field("Storm", &story.broken),
    };
    if let Some(place) = &story.place {
        let label = if told == Told::Promise {
            "Checked"
        } else {
            "Where"
        };
        lines.extend(verbatim(label, &format!("{}:{}", place.file, place.line)));
    }
    if story.run == Run::Answer && story.diagram.is_empty() {
        return lines;
    }
    lines.push(String::new());
    let (faults, operations) = (story.faults.len(), story.operations.len());
    lines.extend(paragraph(&lead_in(story, exercise.kind != Kind::Function)));
    lines.extend(list(&story.faults, 1, faults + operations));
    lines.extend(list(&story.operations, faults + 1, faults + operations));
    if !story.diagram.is_empty() {
        lines.push(String::new());
        lines.extend(
            diagram(story, width(next))
                .iter()
                .map(|line| format!("{INDENT}{line}").trim_end().to_owned()),
        );
    }
    lines
}

/// Numbers `texts` from `first` on, in a list that ends with `last`. A flood can leave thousands, which nobody reads.
fn list(texts: &[String], first: usize, last: usize) -> Vec<String> {
    const MOST: usize = 30;
    let shown = texts.iter().take(MOST).zip(first..);
    let items = shown.flat_map(|(text, number)| item(number, last, text));
    let more = (texts.len() > MOST).then(|| format!("    … and {} more", texts.len() - MOST));
    items.chain(more).collect()
}

/// The indentation of a diagram.
const INDENT: &str = "  ";
/// The maximum width of a report in a wide terminal, in columns.
const WIDEST: usize = 120;

/// The diagram as the suite drew it, or drawn again if the terminal has more room.
fn diagram(story: &Story, width: Option<usize>) -> Vec<String> {
    let room = width.map_or(0, |width| width.min(WIDEST) - INDENT.len());
    match &story.trace {
        Some(trace) if room > diagram::WIDTH && picture::can_be_drawn(trace) => {
            diagram::draw_within(trace, room)
        }
        _ => story.diagram.clone(),
    }
}

/// The width of the terminal that the report is written to, if there is one.
fn width(next: Next) -> Option<usize> {
    if next == Next::Elsewhere || !io::stdout().is_terminal() {
        return None;
    }
    let (columns, _) = crossterm::terminal::size().ok()?;
    Some(usize::from(columns).max(INDENT.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(name: &str) -> Story {
        let file = format!(
            "{}/tests/fixtures/traces/{name}.json",
            env!("CARGO_MANIFEST_DIR")
        );
        let text = std::fs::read_to_string(file).unwrap();
        let value: serde_json::Value = serde_json::from_str(&text).unwrap();
        serde_json::from_value(value["story"].clone()).unwrap()
    }

    #[test]
    fn a_long_list_is_cut_short() {
        let lines = list(&vec!["a fault".to_owned(); 100], 1, 102);
        assert_eq!(lines[29..], ["     30. a fault", "    … and 70 more"]);
    }

    #[test]
    fn a_wide_terminal_gets_a_wide_diagram_up_to_a_point() {
        let mut story = recorded("five-nodes");
        let widest = |lines: &[String]| lines.iter().map(|line| line.chars().count()).max();
        assert_eq!(diagram(&story, None), story.diagram);
        assert_eq!(diagram(&story, Some(60)), story.diagram);
        let wide = diagram(&story, Some(120));
        assert!(widest(&wide) > widest(&story.diagram) && widest(&wide) <= Some(118));
        assert_eq!(diagram(&story, Some(500)), wide);
        let whole = |lines: &[String]| lines.join("\n").matches("number=").count();
        assert!(whole(&wide) > whole(&story.diagram));

        // A damaged trace draws nothing.
        story.trace.as_mut().unwrap().nodes.clear();
        assert_eq!(diagram(&story, Some(120)), story.diagram);
    }
}
