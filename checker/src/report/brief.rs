//! A failure in as many lines as a screen has.

use colored::Colorize;
use formats::check_message::{is_listed_call, is_marked_call};
use formats::table::Table;
use formats::trace::Trace;

use super::layout::{LABELED, labeled};
use super::story_parts::{chart_lines, paint};
use story::observation::readable;
use story::text::{count, wrap};
use story::timeline::{self, Timeline};

/// The parts of a failure. Any of them can be empty.
#[derive(Default)]
pub struct Brief<'a> {
    /// Lines that stand above it if there is room.
    pub header: Vec<String>,
    /// Its headline.
    pub title: Vec<String>,
    /// What the reader must know first.
    pub warnings: Vec<String>,
    /// The promise, with its label.
    pub promise: (&'a str, &'a str),
    /// What went wrong, with its label.
    pub broken: (&'a str, &'a str),
    /// The line of that text which only a full report shows.
    pub aside: Option<&'a str>,
    /// Where the reader's code panicked.
    pub place: String,
    /// The faults that it takes, with similar ones folded.
    pub faults: &'a [String],
    /// The inputs of a function.
    pub inputs: &'a [String],
    /// The run, if it has nodes.
    pub timeline: Option<&'a Timeline<'a>>,
    /// The run, if a chart tells it.
    pub charted: Option<&'a Trace>,
    /// The table of a function.
    pub function: Option<&'a Table>,
    /// The drawing of a run that has none of these.
    pub table: &'a [String],
    /// The sentence on its cause.
    pub cause: &'a str,
    /// The hint.
    pub hint: &'a str,
}

/// The parts, from top to bottom.
#[derive(Clone, Copy)]
enum Part {
    Header,
    Title,
    Warnings,
    Promise,
    Broken,
    Place,
    Faults,
    Inputs,
    AboveRows,
    Rows,
    BelowRows,
    Cause,
    Hint,
}

const PARTS: usize = Part::Hint as usize + 1;
const ALL: usize = usize::MAX;

/// The order in which the parts get their lines, and how many each may have by then.
const TURNS: [(Part, usize); 28] = {
    use Part::*;
    [
        (Broken, 2),
        (Faults, 1),
        (Rows, 2),
        (Title, 1),
        (Place, 2),
        (Warnings, 3),
        (Hint, 1),
        (Broken, 3),
        (Inputs, 2),
        (Rows, 6),
        (Cause, 2),
        (Faults, 3),
        (Hint, 2),
        (Promise, 4),
        (Rows, 9),
        (Header, 2),
        (Broken, 5),
        (Rows, 16),
        (Faults, 6),
        (Hint, ALL),
        (Promise, ALL),
        (Header, ALL),
        (Broken, 12),
        (AboveRows, 1),
        (BelowRows, 1),
        (Warnings, ALL),
        (Rows, ALL),
        (Inputs, ALL),
    ]
};

impl Brief<'_> {
    /// The failure in at most `height` lines of at most `width` columns.
    pub fn lines(&self, width: usize, height: usize) -> Vec<String> {
        let mut parts: [Vec<String>; PARTS] = Default::default();
        for (part, most) in TURNS {
            let used: usize = parts.iter().map(Vec::len).sum();
            let own = parts[part as usize].len();
            // So that a long promise costs no row, the header gives up its first line for it.
            let is_long = parts[Part::Promise as usize].len() > 1;
            let most = match (part, most) {
                (Part::Header, 2) if is_long => 1,
                // A chart says nothing until each series has a line, and little more once each has two.
                (Part::Rows, 2) if self.charted.is_some() => 4,
                (Part::Rows, 9 | 16) if self.charted.is_some() => 11,
                _ => most,
            };
            let room = most.min(height - used + own);
            if room > own {
                parts[part as usize] = self.part(part, width, room);
            }
        }
        parts.concat()
    }

    fn part(&self, part: Part, width: usize, room: usize) -> Vec<String> {
        let text = |label, text: &str| match text.is_empty() {
            true => Vec::new(),
            false => clipped(labeled(label, text, width), width, room),
        };
        match part {
            Part::Header => self.header.iter().rev().take(room).rev().cloned().collect(),
            Part::Title => self.title.iter().take(room).cloned().collect(),
            Part::Warnings => {
                let lines = text("Warning", &self.warnings.join("\n"));
                lines.iter().map(|line| line.yellow().to_string()).collect()
            }
            Part::Promise => text(self.promise.0, self.promise.1),
            Part::Broken => text(
                self.broken.0,
                &abridged(
                    self.broken.1,
                    self.aside,
                    width.saturating_sub(LABELED),
                    room,
                ),
            ),
            Part::Place => text("Where", &self.place),
            Part::Faults => {
                let label = if self.faults.len() == 1 {
                    "Fault"
                } else {
                    "Faults"
                };
                list(label, self.faults, width, room)
            }
            Part::Inputs => text("Input", &self.inputs.join("; ")),
            Part::AboveRows | Part::BelowRows => Vec::from_iter(
                (self.timeline.is_some()
                    || self.charted.is_some()
                    || self.function.is_some()
                    || !self.table.is_empty())
                .then(String::new),
            ),
            Part::Rows => self.rows(width, room),
            Part::Cause => text("Cause", self.cause),
            Part::Hint => text("Hint", self.hint),
        }
    }

    fn rows(&self, width: usize, room: usize) -> Vec<String> {
        if let Some(trace) = self.charted {
            return chart_lines(trace, width, room);
        }
        if let Some(table) = self.function {
            return super::table::on_screen(table, width, room);
        }
        let Some(timeline) = self.timeline else {
            return last_lines(self.table, width, room);
        };
        timeline::Table::glance(timeline, width, room)
            .iter()
            .map(|line| paint(line))
            .collect()
    }
}

/// The end of a drawing, which decides. Its first line stays if there is room, and another counts those between.
fn last_lines(drawing: &[String], width: usize, room: usize) -> Vec<String> {
    let mut lines = drawing.to_vec();
    if lines.len() > room {
        let start = usize::from(room > 2);
        let end = lines.len() - (room - start - 1).max(1);
        let sign = format!("⋮ {}", count((end - start) as u64, "earlier line"));
        lines.splice(start..end, (room > 1).then_some(sign));
    }

    let indented = |line| formats::label::shorten(&format!("  {line}"), width);
    lines.iter().map(indented).collect()
}

/// The first lines. The last one says if there are more.
pub fn clipped(mut lines: Vec<String>, width: usize, room: usize) -> Vec<String> {
    if let Some(next) = lines.get(room).cloned() {
        lines.truncate(room);
        if let Some(last) = lines.last_mut() {
            let longer = format!("{last} {}", next.trim_start());
            *last = longer
                .chars()
                .take(width.saturating_sub(1))
                .collect::<String>()
                .trim_end()
                .to_owned()
                + "…";
        }
    }
    lines
}

/// One line for each item, or more if there is room. The last line counts the items that have none.
fn list(label: &str, items: &[String], width: usize, room: usize) -> Vec<String> {
    let whole = labeled(label, &items.join("\n"), width);
    if items.is_empty() || whole.len() <= room {
        return whole.into_iter().filter(|_| !items.is_empty()).collect();
    }
    let line = |(index, item): (usize, &String)| {
        let more = match items.len().saturating_sub(room) {
            more @ 1.. if index + 1 == room => format!(" (+{more} more)"),
            _ => String::new(),
        };
        let width = width.saturating_sub(more.len());
        clipped(
            labeled(if index == 0 { label } else { "" }, item, width),
            width,
            1,
        )
        .concat()
            + &more
    };
    items.iter().take(room).enumerate().map(line).collect()
}

/// A text without as many calls of its history as it takes to fit. The call that is marked as wrong stays. The `aside`
/// is only for a full report.
pub fn abridged(text: &str, aside: Option<&str>, width: usize, room: usize) -> String {
    let text = readable(text);
    let mut lines = Vec::from_iter(text.lines().filter(|line| Some(*line) != aside));
    let is_other_call = |line: &&str| is_listed_call(line) && !is_marked_call(line);
    let mut gap = None;
    while lines.len() > room || wrap(&lines.join("\n"), width).len() > room {
        let Some(call) = lines.iter().position(is_other_call) else {
            break;
        };
        lines.remove(call);
        gap.get_or_insert(call);
    }

    let mut lines = Vec::from_iter(lines.into_iter().map(str::to_owned));
    if let Some(next) = gap.and_then(|gap| lines.get_mut(gap)) {
        *next = format!("⋮{}", next.strip_prefix(' ').unwrap_or(next));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_of_the_proof_outlasts_the_remark_on_other_calls() {
        let proof = "No order fits:\n    Add\n  ✗ Get";
        let aside = "The other calls do not explain it.";
        let text = format!("{proof}\n{aside}");
        assert_eq!(abridged(&text, Some(aside), 80, 3), proof);
        assert_eq!(
            abridged(&text, Some(aside), 80, 2),
            "No order fits:\n⋮ ✗ Get"
        );
    }

    #[test]
    fn a_drawing_counts_the_lines_that_it_loses() {
        let drawing = ["head", "a", "b", "c", "d"].map(str::to_owned);
        let shown = |room| last_lines(&drawing, 80, room).concat();
        assert_eq!(shown(5), "  head  a  b  c  d");
        assert_eq!(shown(4), "  head  ⋮ 2 earlier lines  c  d");
        assert_eq!(shown(2), "  ⋮ 4 earlier lines  d");
        assert_eq!(shown(1), "  d");
    }

    #[test]
    fn a_long_promise_is_whole_and_costs_the_header_a_line() {
        let table: Vec<String> = (1..=30).map(|row| format!("row {row}")).collect();
        let screen = |promise: &str, height| {
            let brief = Brief {
                header: vec!["title".to_owned(), "file".to_owned()],
                promise: ("Promise", promise),
                broken: ("Broken", "It is."),
                table: &table,
                ..Brief::default()
            };
            brief.lines(30, height)
        };
        let (short, long) = ("one line", "a promise that takes two lines");
        assert_eq!(
            screen(short, 15)[..3],
            ["title", "file", "  Promise   one line"]
        );
        assert_eq!(
            screen(long, 15)[..3],
            [
                "file",
                "  Promise   a promise that",
                "            takes two lines"
            ]
        );
        assert_eq!(screen(long, 15)[3..], screen(short, 15)[3..]);
        assert_eq!(screen(long, 25)[..2], ["title", "file"]);
    }
}
