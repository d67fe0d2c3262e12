//! The story of a failure.

use std::borrow::Cow;
use std::io::{self, IsTerminal};

use formats::analysis::Analysis;
use formats::record::{Run, Story};
use formats::{chart, diagram};

use super::handlers::is_provided;
use super::layout::{LABELED, WIDTH, field, labeled, paragraph, verbatim};
use super::source::Sources;
use super::story_lists;
use super::story_parts::{INDENT, chart_lines};
use super::story_rows::{Rows, SHORT_TABLE, rows};
use super::{Brief, Next};
use crate::terminal::plain;
use course::model::{Exercise, Kind};
use runner::grading::Outcome;
use runner::grading::outcome::Crash;
use story::can_be_drawn;
use story::observation::readable;
use story::timeline::Timeline;
use story::words::lead_in;

pub use super::detail::Detail;

/// How much surrounds the rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    /// Everything that is known about the failure.
    Full,
    /// What the reader acts on, each thing once.
    Concise,
}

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
        Run::Plan => "saved plan".to_owned(),
        Run::Script | Run::Written | Run::Answer | Run::Example => String::new(),
        _ => run.to_string(),
    }
}

impl Told {
    /// The story of an outcome, and what it is about.
    pub fn of(outcome: &Outcome) -> Option<(&Story, Told)> {
        match outcome {
            Outcome::Broken(story) => Some((story, Told::Promise)),
            Outcome::Storm(story) => Some((story, Told::Storm)),
            Outcome::Crashed(Crash::Panicked(story)) => Some((story, Told::Panic)),
            _ => None,
        }
    }

    /// The labels of the promise, if it is shown, and of what went wrong.
    pub fn labels(self, run: Run) -> (Option<&'static str>, &'static str) {
        match self {
            // The learner wrote a plan or an answer, which has a task instead of a promise.
            Told::Promise if matches!(run, Run::Written | Run::Answer) => (Some("Task"), "Instead"),
            Told::Promise => (Some("Promise"), "Broken"),
            Told::Panic => (None, "Panic"),
            Told::Storm => (None, "Storm"),
        }
    }
}

/// The story, without its headline.
pub fn told(
    exercise: &Exercise,
    story: &Story,
    told: Told,
    next: Next,
    detail: Detail,
) -> Vec<String> {
    let analysis = Analysis::default();
    [
        opening(story, told),
        analyzed(exercise, story, told, next, detail, Form::Full, &analysis),
    ]
    .concat()
}

/// The promise, and what went wrong.
pub(super) fn opening(story: &Story, told: Told) -> Vec<String> {
    let (promise, broken) = told.labels(story.run);
    let mut lines = promise.map_or_else(Vec::new, |label| field(label, &story.promise));
    lines.extend(field(broken, &readable(&story.broken)));
    lines
}

/// What follows the [`opening`], with the lines of code of an analysis.
pub(super) fn analyzed(
    exercise: &Exercise,
    story: &Story,
    told: Told,
    next: Next,
    detail: Detail,
    form: Form,
    analysis: &Analysis,
) -> Vec<String> {
    // The reader of a class report cannot use `replay` for the rest.
    let is_short = detail == Detail::Rows && next != Next::Elsewhere && story.trace.is_some();
    let mut lines = Vec::new();
    if let Some(place) = &story.place
        && (form == Form::Full || told != Told::Promise)
    {
        let label = if told == Told::Promise {
            "Checked"
        } else if is_provided(exercise, &place.file) {
            "Raised at"
        } else {
            "Where"
        };
        lines.extend(verbatim(label, &format!("{}:{}", place.file, place.line)));
    }
    if let (Run::Seed { .. }, Form::Full) = (story.run, form) {
        lines.extend(field("Found by", &run(story.run)));
    }
    if story.run == Run::Answer && story.diagram.is_empty() {
        return lines;
    }
    let lead_in = paragraph(&lead_in(story, exercise.kind != Kind::Function));
    let above_lists = lines.len();
    lines.push(String::new());
    lines.extend_from_slice(&lead_in);
    lines.extend(story_lists::numbered(story, detail));
    let width = width(next);
    let wide = width.map_or(WIDTH, |width| width.max(WIDTH));
    if let Some((trace, chart)) = story.trace.as_ref().zip(story.chart()) {
        lines.push(String::new());
        lines.extend(chart_lines(trace, wide.min(WIDEST), chart::HEIGHT));
        if detail == Detail::All {
            lines.push(String::new());
            lines.extend(chart::table(chart, u64::MAX));
        }
        return lines;
    }
    let timeline = story
        .trace
        .as_ref()
        .and_then(|trace| Timeline::new(Cow::Borrowed(trace), analysis));
    if let Some(table) = &story.table {
        lines.push(String::new());
        lines.extend(super::table::in_report(table, detail));
    } else if !story.diagram.is_empty()
        && (timeline.is_none() || detail == Detail::Diagram && !plain::is_on())
    {
        lines.push(String::new());
        let diagram = diagram(story, width);
        lines.extend(
            diagram
                .iter()
                .map(|line| format!("{INDENT}{line}").trim_end().to_owned()),
        );
    }
    if let Some(timeline) = timeline {
        let mut timeline = pointing(exercise, timeline);
        if detail == Detail::All {
            timeline = timeline.unabridged();
        }
        let Rows {
            lines: rows,
            omissions,
            steps,
        } = rows(&timeline, wide, detail, is_short);
        let mut below = Vec::new();
        if !omissions.is_empty() {
            below.extend(labeled("Not shown", &omissions.join("; "), wide));
        }
        if timeline.has_timed_out() {
            let states = timeline.states();
            below.extend(labeled("End state", &states.join("\n"), wide));
        }
        below.extend(
            story
                .trace
                .iter()
                .flat_map(|trace| super::panic_site::panic_site(trace, wide)),
        );
        // By now, a terminal has scrolled past the beginning.
        if rows.len() > SHORT_TABLE + 1 && next != Next::Elsewhere && form == Form::Full {
            let brief = Brief {
                broken: (told.labels(story.run).1, &story.broken),
                aside: story.aside(),
                ..Brief::default()
            };
            below.extend(brief.lines(WIDTH, RECAP));
        }
        // The list of a plan that the reader wrote confirms how it was understood.
        if form == Form::Concise && !matches!(story.run, Run::Written | Run::Answer) {
            lines.truncate(above_lists);
            lines.extend(story_lists::beyond_rows(story, &timeline, &steps));
            lines.push(String::new());
            lines.extend(lead_in);
        } else {
            lines.push(String::new());
        }
        lines.extend(rows);

        if let Some(text) = timeline.observation() {
            below.extend(field("Observed", text));
        }
        // A submission or a sabotaged copy is not the code in the exercise's folder.
        if next != Next::Elsewhere {
            let mut sources = Sources::of_story(exercise, story, told == Told::Panic);
            sources.learn(analysis);
            let code = sources.excerpt(&timeline, wide - LABELED);
            let labels = ["Code"].into_iter().chain(std::iter::repeat(""));
            below.extend(
                labels
                    .zip(&code)
                    .flat_map(|(label, line)| verbatim(label, line)),
            );
        }
        lines.extend(below.first().map(|_| String::new()));
        lines.extend(below);
    }
    lines
}

/// A timeline has a suspect only if its nodes are the reader's work.
pub(crate) fn pointing<'t>(exercise: &Exercise, timeline: Timeline<'t>) -> Timeline<'t> {
    match exercise.kind {
        Kind::Node | Kind::Incident => timeline,
        _ => timeline.without_suspect(),
    }
}

/// The lines that repeat the failure below a long story.
const RECAP: usize = 6;
/// The maximum width of a diagram or a chart in a wide terminal, in columns.
pub const WIDEST: usize = 120;

/// The diagram as the suite drew it, or drawn again if the terminal has more room.
fn diagram(story: &Story, width: Option<usize>) -> Vec<String> {
    let room = width.map_or(0, |width| width.min(WIDEST) - INDENT.len());
    match &story.trace {
        Some(trace) if room > diagram::WIDTH && can_be_drawn(trace) => {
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
    use crate::report::tests::recorded;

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
