//! The words above and below the table.

use colored::Colorize;
use course::book::rules::Rule;
use formats::micros::micros_in_words;
use formats::plan::Fault;
use formats::record::{Run, Story};
use runner::grading::{self, ScenarioResult};
use unicode_width::UnicodeWidthStr;

use super::Debugger;
use crate::report::layout::hanging;
use crate::report::rule;
use crate::report::story::Told;
use crate::report::{self, Observation, abridged, clipped};

/// What the table does not know about a failure. Any part can be empty.
#[derive(Default)]
pub struct Summary {
    /// Lines that stand above it if there is room.
    pub header: Vec<String>,
    /// An assertion that broke before the failure.
    pub assertion: Option<Observation>,
    pub observation: Observation,
    /// The line of the observation that only a full report shows.
    pub aside: Option<String>,
    pub promise: String,
    pub scenario: String,
    /// The faults that a trace does not record.
    pub faults: Vec<String>,
    pub warnings: String,
    pub rule: Option<Rule>,
    pub hint: String,
}

impl Summary {
    /// The summary of a failure that stands for all of `alike`. `None` if it has no story.
    pub fn of(failure: &ScenarioResult, alike: &[&ScenarioResult]) -> Option<Summary> {
        let (story, told) = Told::of(&failure.outcome)?;
        // If one symptom breaks several promises, their titles describe their scenarios.
        let mut stories = alike.iter().filter_map(|it| grading::story(&it.outcome));
        let has_promise = told == Told::Promise
            && story.run != Run::Written
            && !grading::assertions::is_story(failure)
            && stories.all(|it| it.promise == story.promise);
        Some(Summary {
            assertion: Observation::of_earlier_assertion(story),
            observation: Observation::of(story, told),
            aside: story.aside().map(str::to_owned),
            promise: if has_promise {
                story.promise.clone()
            } else {
                String::new()
            },
            scenario: match alike.len() {
                ..2 => failure.title.clone(),
                all => format!("{} (and {} more with this symptom)", failure.title, all - 1),
            },
            faults: late_timers(story),
            hint: report::hint(failure).to_owned(),
            ..Summary::default()
        })
    }
}

fn late_timers(story: &Story) -> Vec<String> {
    let timers = story.plan.faults.iter().filter_map(|fault| {
        let Fault::Late { timer, extra } = fault else {
            return None;
        };
        let node = story.trace.as_ref()?.nodes.get(timer.node.index())?;
        Some(format!(
            "a timer of {node} {} late",
            micros_in_words(*extra)
        ))
    });
    timers.collect()
}

/// How much the words may take from the table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Space {
    Cramped,
    Usual,
    Ample,
}

impl Debugger {
    /// What was observed, and under which faults.
    pub(super) fn above(&self, summary: &Summary, width: usize, space: Space) -> Vec<String> {
        let (most, fault_lines) = match space {
            Space::Cramped => (2, 1),
            Space::Usual => (5, 2),
            Space::Ample => (12, 4),
        };
        let mut lines = Vec::new();
        if let Some(Observation { headline, rest }) = &summary.assertion {
            let text = format!("{headline}\n{rest}");
            let text = clipped(hanging("! ", "  ", text.trim_end(), width), width, most);
            lines.extend(text.iter().map(|line| line.yellow().bold().to_string()));
        }

        let Observation { headline, rest } = &summary.observation;
        let headline = clipped(hanging("✗ ", "  ", headline, width), width, most);
        lines.extend(headline.iter().map(|line| line.red().bold().to_string()));
        let below_headline = lines.len();
        if !rest.is_empty() {
            let rest = abridged(
                rest,
                summary.aside.as_deref(),
                width.saturating_sub(2),
                most,
            );
            lines.extend(clipped(hanging("  ", "  ", &rest, width), width, most));
        }
        if !summary.warnings.is_empty() {
            let warnings = clipped(
                hanging("  Warning: ", "  ", &summary.warnings, width),
                width,
                most,
            );
            lines.extend(warnings.iter().map(|line| line.yellow().to_string()));
        }

        if space == Space::Ample {
            lines.push(String::new());
            lines.extend(field("Promise", &summary.promise, width));
            lines.extend(field("Scenario", &summary.scenario, width));
        }
        // A reader who scrolls through the exchanges needs the lines, and sees the faults there.
        if self.is_in_use && self.has_exchanges() {
            return lines;
        }

        let faults = [self.timeline.faults(), summary.faults.clone()].concat();
        let faults = field(
            "Faults",
            &latest(
                &faults,
                width.saturating_sub("  Faults: ".len()),
                fault_lines,
            ),
            width,
        );
        if space == Space::Cramped {
            // A screen that is still too small loses its end.
            lines.splice(below_headline..below_headline, faults);
        } else {
            lines.extend(faults);
            lines.push(String::new());
        }
        lines
    }

    /// The code of the marked rows, and the rule and the hint, which are never cut.
    pub(super) fn below(&self, summary: &Summary, width: usize, space: Space) -> Vec<String> {
        let mut hint = summary.rule.as_ref().map_or_else(Vec::new, |broken| {
            let text = format!("{} ({}; press p.)", broken.text, rule::origin(broken));
            field(rule::label(broken), &text, width)
        });
        hint.extend(field("Hint", &summary.hint, width));
        if space == Space::Cramped {
            return hint;
        }

        let mut lines = vec![String::new()];
        lines.extend(self.sources.excerpt(&self.timeline, width));
        let observation = self.timeline.observation();
        lines.extend(field("Observed", observation.unwrap_or_default(), width));
        [lines, hint].concat()
    }
}

fn field(label: &str, text: &str, width: usize) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    let mut lines = hanging("", "  ", &format!("{label}: {text}"), width);
    lines[0] = lines[0].replacen(label, &label.bold().to_string(), 1);
    lines
}

/// The latest faults that fit into `height` lines, and the number of the others.
fn latest(faults: &[String], width: usize, height: usize) -> String {
    const SEPARATOR: &str = " · ";

    let mut lines: Vec<String> = Vec::new();
    for omitted in faults.len().saturating_sub(width * height)..faults.len() {
        let count = (omitted > 0).then(|| format!("{omitted} earlier"));
        lines.clear();
        for fault in count.iter().chain(&faults[omitted..]) {
            match lines.last_mut() {
                Some(line) if line.width() + SEPARATOR.width() + fault.width() <= width => {
                    line.extend([SEPARATOR, fault])
                }
                _ => lines.push(fault.clone()),
            }
        }
        if lines.len() <= height {
            break;
        }
    }
    lines.join("\n      ")
}
