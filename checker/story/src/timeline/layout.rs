//! Fits the words of a row into columns. Changes and output share their room, because few rows need much of both.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::Row;
use super::cells::{Brevity, Cells, Piece, Style, milliseconds};
use crate::text::fit;

/// A line, as pieces of text with their styles.
pub type StyledLine = Vec<(Style, String)>;

/// The maximum width of the names of nodes.
const NAME: usize = 12;
/// The room for a cursor and a mark.
const MARGIN: usize = 2;
const RULE: &str = " │ ";

/// The widths of the columns.
#[derive(Clone, Copy, Debug, Default)]
pub struct Columns {
    time: usize,
    node: usize,
    input: usize,
    effects: usize,
}

/// A row with its cells, from the longest to the briefest.
#[derive(Clone)]
pub struct Entry {
    pub row: Row,
    pub cells: Vec<Cells>,
}

impl Entry {
    /// Whether it is a sentence across all columns.
    fn is_sentence(&self) -> bool {
        self.row.is_fault && self.cells[0].changes.is_empty() && self.cells[0].output.is_empty()
    }
}

impl Columns {
    /// The input gets this percentage of what the time and the node leave.
    pub fn new<'n>(
        width: usize,
        latest: &str,
        names: impl Iterator<Item = &'n String>,
        percent: usize,
    ) -> Columns {
        let time = latest.len().max("99.9".len());
        let node = names
            .map(|name| name.width())
            .max()
            .unwrap_or(0)
            .clamp("node".len(), NAME);
        let room = width
            .saturating_sub(MARGIN + time + 1 + node + 1 + RULE.width())
            .max(NAME);
        let input = room * percent / 100;
        Columns {
            time,
            node,
            input,
            effects: room - input,
        }
    }

    pub fn heading(&self) -> StyledLine {
        let Columns {
            time,
            node,
            input,
            effects,
        } = *self;
        let changes = effects / 2;
        let effects = fit(&format!("{:changes$}output", "changes "), effects);
        let text = format!(
            "{:MARGIN$}{:>time$} {:node$} {}{RULE}{}",
            "",
            "ms",
            "node",
            fit("input", input),
            effects.trim_end()
        );
        vec![(Style::Faint, text)]
    }

    /// The lines that a row needs at these levels for its input, and for this many changes with its output.
    pub fn height(&self, entry: &Entry, input: Brevity, effects: Brevity, changes: usize) -> usize {
        let effects = self
            .effects(&entry.cells[effects as usize].with_changes(changes))
            .len();
        self.input(entry, &entry.cells[input as usize])
            .len()
            .max(effects)
    }

    /// A row in at most `height` lines with as many words as fit, and then its prints in at most as many.
    pub fn lines(&self, entry: &Entry, height: usize) -> Vec<StyledLine> {
        let (Entry { row, cells }, briefest) = (entry, &entry.cells[entry.cells.len() - 1]);
        let input = cells
            .iter()
            .map(|it| self.input(entry, it))
            .find(|it| it.len() <= height);
        let input = input.unwrap_or_else(|| self.cut_input(entry, briefest, height));
        let effects = cells
            .iter()
            .map(|it| self.effects(it))
            .find(|it| it.len() <= height);
        let effects = effects.unwrap_or_else(|| self.cut_effects(briefest, height));
        let (mark, style) = match (row.is_wrong, row.follows_gap, row.is_fault) {
            (true, ..) => ('✗', Style::Wrong),
            (_, is_gap, is_fault) => (
                if is_gap { '⋮' } else { ' ' },
                if is_fault { Style::Fault } else { Style::Plain },
            ),
        };
        // The check may look long after the deadline that it reports.
        let time = if row.is_wrong && entry.is_sentence() {
            "end".to_owned()
        } else {
            milliseconds(row.at)
        };
        let blank = vec![(Style::Plain, " ".repeat(MARGIN + self.time + self.node + 2))];
        let mut margin = vec![
            (
                if row.is_wrong { style } else { Style::Faint },
                format!(" {mark}{time:>0$} ", self.time),
            ),
            (Style::Node, fit(&row.node, self.node) + " "),
        ];
        let mut lines = Vec::new();
        for index in 0..input.len().max(effects.len()) {
            let mut line = std::mem::replace(&mut margin, blank.clone());
            let text = input.get(index).cloned().unwrap_or_default();
            match entry.is_sentence() {
                true => line.push((style, text)),
                false => line.extend([
                    (style, fit(&text, self.input)),
                    (Style::Faint, RULE.to_owned()),
                ]),
            }
            line.extend(effects.get(index).cloned().unwrap_or_default());
            lines.push(line);
        }
        let printed = row
            .printed
            .iter()
            .flat_map(|text| hanging(text, self.across()));
        lines.extend(
            printed
                .take(height)
                .map(|text| vec![blank[0].clone(), (Style::Printed, text)]),
        );
        lines
    }

    fn across(&self) -> usize {
        self.input + RULE.width() + self.effects
    }

    fn input_width(&self, entry: &Entry) -> usize {
        if entry.is_sentence() {
            self.across()
        } else {
            self.input
        }
    }

    fn input(&self, entry: &Entry, cells: &Cells) -> Vec<String> {
        hanging(
            &format!("{}{}", cells.input, cells.origin),
            self.input_width(entry),
        )
    }

    fn cut_input(&self, entry: &Entry, cells: &Cells, height: usize) -> Vec<String> {
        let width = self.input_width(entry);
        let mut lines = hanging(&cells.input, width);
        let rest = lines.split_off((height - 1).min(lines.len())).concat();
        let rest = fit(
            &rest,
            width.saturating_sub(cells.origin.width()).max(width / 4),
        );
        lines.push(fit(&format!("{}{}", rest.trim_end(), cells.origin), width));
        lines
    }

    fn effects(&self, cells: &Cells) -> Vec<StyledLine> {
        self.side_by_side(
            flow(&cells.changes, self.effects),
            flow(&cells.output, self.effects.saturating_sub(2)),
        )
    }

    /// Leaves out changes from the last. If one alone is too much, the output gets part of the last line, and it all the rest.
    fn cut_effects(&self, cells: &Cells, height: usize) -> Vec<StyledLine> {
        let fewer = (1..cells.changes.len())
            .rev()
            .map(|count| self.effects(&cells.with_changes(count)));
        if let Some(lines) = fewer.into_iter().find(|lines| lines.len() <= height) {
            return lines;
        }
        let mut changes = flow(&cells.with_changes(1).changes, self.effects);
        let rest = changes.split_off((height - 1).min(changes.len())).concat();
        let output = flow(&cells.output, usize::MAX).concat();
        let room = self.effects.saturating_sub(2);
        let output = cut(output, room.saturating_sub(width(&rest)).max(room / 2));
        changes.push(cut(rest, room.saturating_sub(width(&output))));
        self.side_by_side(changes, vec![output])
    }

    /// The output begins in its column if it can, and otherwise as close to that as it fits.
    fn side_by_side(&self, mut lines: Vec<StyledLine>, output: Vec<StyledLine>) -> Vec<StyledLine> {
        let widest = output.iter().map(|line| width(line)).max().unwrap_or(0);
        let column = (self.effects / 2).min(self.effects.saturating_sub(widest));
        let is_short = output.len() == 1;
        for output in output {
            let shared =
                lines.pop_if(|last| is_short && width(last) + 2 + width(&output) <= self.effects);
            let mut line = shared.unwrap_or_default();
            line.push((
                Style::Plain,
                " ".repeat(column.saturating_sub(width(&line)).max(2)),
            ));
            line.extend(output);
            lines.push(line);
        }
        lines
    }
}

fn width(line: &[Piece]) -> usize {
    line.iter().map(|(_, text)| text.width()).sum()
}

fn cut(mut line: StyledLine, room: usize) -> StyledLine {
    while width(&line) > room
        && let Some((style, text)) = line.pop()
    {
        match room.saturating_sub(width(&line)) {
            0 => line
                .iter_mut()
                .rev()
                .take(1)
                .for_each(|(_, text)| text.push('…')),
            left => line.push((style, fit(&text, left))),
        }
    }
    line
}

/// Fills lines with pieces. A piece is split only if it is longer than a line.
fn flow(pieces: &[Piece], room: usize) -> Vec<StyledLine> {
    let mut lines: Vec<StyledLine> = Vec::new();
    for (style, text) in pieces {
        match lines
            .last_mut()
            .filter(|last| width(last) + 2 + text.width() <= room)
        {
            Some(last) => last.extend([(Style::Faint, "; ".to_owned()), (*style, text.clone())]),
            None => lines.extend(
                hanging(text, room)
                    .into_iter()
                    .map(|text| vec![(*style, text)]),
            ),
        }
    }
    lines
}

/// Wraps a text, and indents all lines but the first. It breaks outside brackets if that fills half the line.
pub fn hanging(mut text: &str, room: usize) -> Vec<String> {
    let (mut lines, mut indent) = (Vec::new(), "");
    while indent.len() + text.width() > room.max(3) {
        let (mut used, mut depth, mut best) = (indent.len(), 0, (i32::MIN, 0));
        for (at, letter) in text.char_indices() {
            let is_tied = ["from", " to", "→"]
                .iter()
                .any(|word| text[..at].ends_with(word))
                || text[at..].starts_with(" ms");
            let quality = match letter == ' ' && !is_tied {
                true if used * 2 >= room => -depth,
                is_space if used > 1 && (is_space || text[..at].ends_with([',', '→'])) => -100,
                _ => -200,
            };
            best = best.max((quality, at));
            depth += i32::from("([{".contains(letter)) - i32::from(")]}".contains(letter));
            used += letter.width().unwrap_or(0);
            if used > room.max(3) {
                break;
            }
        }
        let end = if best.1 == 0 { text.len() } else { best.1 };
        lines.push(format!("{indent}{}", &text[..end]));
        (text, indent) = (text[end..].trim_start(), " ");
    }
    lines.push(format!("{indent}{text}"));
    lines
}

/// How much room each row has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Density {
    /// As many lines as it needs.
    Roomy,
    /// Two lines.
    Tight,
}

/// A line of a timeline, in one color.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// Its text.
    pub text: String,
    /// What it is part of.
    pub tone: Tone,
}

/// What a line is part of, for its color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// An ordinary callback.
    Plain,
    /// A fault.
    Fault,
    /// The callback in which the promise broke.
    Wrong,
    /// What the reader's code printed.
    Printed,
}

impl From<StyledLine> for Line {
    fn from(line: StyledLine) -> Line {
        let tone = line.iter().find_map(|(style, _)| match style {
            Style::Wrong => Some(Tone::Wrong),
            Style::Fault => Some(Tone::Fault),
            Style::Printed => Some(Tone::Printed),
            _ => None,
        });
        let text = String::from_iter(line.into_iter().map(|(_, text)| text));
        Line {
            text: text.trim_end().to_owned(),
            tone: tone.unwrap_or(Tone::Plain),
        }
    }
}

/// The rows in lines of at most `width` columns. A [`Table`](super::Table) shortens them better, because it knows their run.
pub fn lines(rows: &[Row], width: usize, density: Density) -> Vec<Line> {
    let latest = rows
        .last()
        .map(|row| milliseconds(row.at))
        .unwrap_or_default();
    let columns = Columns::new(width, &latest, rows.iter().map(|row| &row.node), 40);
    let height = if density == Density::Tight {
        2
    } else {
        usize::MAX
    };
    let entries = rows.iter().map(|row| Entry {
        row: row.clone(),
        cells: vec![Cells::of_row(row)],
    });
    entries
        .flat_map(|entry| columns.lines(&entry, height))
        .map(Line::from)
        .collect()
}
