//! Sets a row in lines. Its effects stand in one column beside its input, or else below it. A row that has too few lines omits
//! whole effects, and says how many.

use formats::order::OrderBy;
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::Row;
use super::cells::{Cells, Effect, Priority, Style};
use crate::text::fit;

/// A line, as pieces of text with their styles.
pub type StyledLine = Vec<(Style, String)>;

/// The maximum width of the names of nodes.
const NAME: usize = 12;
/// The room for a cursor and a mark.
const MARGIN: usize = 3;
/// The space between columns, and the indentation of effects below their input.
const GAP: usize = 2;
const UNCHANGED: &str = "unchanged:";

/// The widths of the columns.
#[derive(Clone, Copy, Debug, Default)]
pub struct Columns {
    time: usize,
    node: usize,
    /// That of the input, with the gap after it.
    input: usize,
    /// That of the input and the effects together.
    body: usize,
}

/// Whether changes may share a line, and likewise timers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Packing {
    Separate,
    Joined,
}

impl Columns {
    /// The columns in which the most of these rows have their effects beside their input.
    pub fn new(width: usize, latest: &str, names: &[String], rows: &[Cells]) -> Columns {
        let time = latest.len().max("99.9".len());
        let node = names
            .iter()
            .map(|name| name.width())
            .max()
            .unwrap_or(0)
            .min(NAME);
        let body = width
            .saturating_sub(MARGIN + time + 1 + node + GAP)
            .max(NAME);
        let columns = |input| Columns {
            time,
            node,
            input,
            body,
        };

        let stacked = |input: &usize| {
            let fits = |row: &&Cells| {
                let shown = row
                    .effects
                    .iter()
                    .filter(|it| it.priority <= Priority::Leading);
                columns(*input).fits_beside(row, shown)
            };
            rows.len() - rows.iter().filter(fits).count()
        };
        columns((body / 4..body * 2 / 3).min_by_key(stacked).unwrap_or(GAP))
    }

    fn fits_beside<'e>(&self, row: &Cells, mut effects: impl Iterator<Item = &'e Effect>) -> bool {
        row.input.width() + GAP <= self.input
            && effects.all(|it| self.input + it.text.width() <= self.body)
    }

    pub fn heading(&self) -> StyledLine {
        let Columns {
            time, node, input, ..
        } = *self;
        let text = format!(
            "{:MARGIN$}{:>time$} {:node$}  {:input$}effects",
            "", "ms", "", "input"
        );
        vec![(Style::Faint, text)]
    }

    /// The lines that a row needs for its effects up to this priority.
    pub fn height(&self, row: &Cells, least: Priority) -> usize {
        let kept = row.effects.iter().filter(|it| it.priority <= least).count();
        self.body(row, kept.max(1), Packing::Joined).len()
    }

    /// A row with as many effects as fit into `height` lines. It takes more if its input and one effect need them.
    pub fn lines(&self, row: &Cells, mark: char, height: usize) -> Vec<StyledLine> {
        let all = row.effects.len();
        let forms = (1..=all).rev().map(|kept| (kept, Packing::Joined));
        let mut forms = [(all, Packing::Separate)]
            .into_iter()
            .chain(forms)
            .map(|(kept, packing)| self.body(row, kept, packing));
        let body = forms
            .find(|lines| lines.len() <= height)
            .unwrap_or_else(|| self.body(row, 1, Packing::Joined));

        let mark_style = match row.style {
            Style::Wrong | Style::Suspect => row.style,
            _ => Style::Faint,
        };
        let mut margin = vec![
            (mark_style, format!(" {mark} {:>1$} ", row.time, self.time)),
            (Style::Node, fit(&row.node, self.node) + "  "),
        ];
        let below = match mark {
            '┌' | '│' => self.margin('│'),
            _ => self.margin(' '),
        };
        let lines = body
            .into_iter()
            .map(|line| [std::mem::replace(&mut margin, below.clone()), line].concat());
        lines.collect()
    }

    /// The line that closes a loop.
    pub fn end_of_loop(&self, text: &str) -> StyledLine {
        let mut line = self.margin('└');
        line.push((Style::Faint, fit(text, self.body).trim_end().to_owned()));
        line
    }

    fn margin(&self, mark: char) -> StyledLine {
        let rest = self.time + 1 + self.node + GAP;
        vec![(Style::Faint, format!(" {mark} {:rest$}", ""))]
    }

    /// The input, and this many of the most important effects.
    fn body(&self, row: &Cells, kept: usize, packing: Packing) -> Vec<StyledLine> {
        let effects = most_important(&row.effects, kept);
        let count = match row.effects.len() - effects.len() {
            0 => String::new(),
            omitted => format!(" [+{omitted}]"),
        };
        let after_input = row.input.width() + GAP;
        let column = match effects[..] {
            _ if !row.unchanged.is_empty() => None,
            // A line is worth more than the alignment of a single effect.
            [only] if packing == Packing::Joined => {
                let columns = [self.input.max(after_input), after_input];
                columns
                    .into_iter()
                    .find(|it| it + only.text.width() + count.len() <= self.body)
            }
            _ if self.fits_beside(row, effects.iter().copied()) => Some(self.input),
            _ => None,
        };
        let indent = column.unwrap_or(GAP);
        let room = self.body.saturating_sub(indent);

        let input = hanging(&row.input, self.body).into_iter();
        let mut lines = Vec::from_iter(input.map(|text| vec![(row.style, text)]));
        let mut shared = lines.pop_if(|_| column.is_some() && !effects.is_empty());
        for piece in flow(&effects, packing, room).into_iter().chain(unchanged(
            &row.unchanged,
            packing,
            room,
        )) {
            let mut line = shared.take().unwrap_or_default();
            line.push((Style::Plain, " ".repeat(indent - width(&line))));
            line.push(piece);
            lines.push(line);
        }

        if !count.is_empty() {
            match lines
                .iter_mut()
                .rfind(|line| width(line) + count.len() <= self.body)
            {
                Some(line) => line.push((Style::Faint, count)),
                None => lines.push(vec![(Style::Faint, " ".repeat(indent - 1) + &count)]),
            }
        }
        lines
    }
}

/// This many effects, in their own order.
fn most_important(effects: &[Effect], count: usize) -> Vec<&Effect> {
    let mut places = Vec::from_iter(0..effects.len());
    places.order_by_key(|place| effects[*place].priority);
    places.truncate(count);
    places.sort_unstable();
    places.into_iter().map(|place| &effects[place]).collect()
}

fn width(line: &[(Style, String)]) -> usize {
    line.iter().map(|(_, text)| text.width()).sum()
}

/// The lines of these effects.
fn flow(effects: &[&Effect], packing: Packing, room: usize) -> Vec<(Style, String)> {
    let mut lines: Vec<(Style, String)> = Vec::new();
    for Effect { style, text, .. } in effects {
        let may_join = packing == Packing::Joined && matches!(style, Style::Change | Style::Faint);
        match lines.last_mut() {
            Some((other, last))
                if may_join && other == style && last.width() + 2 + text.width() <= room =>
            {
                *last += &format!("; {text}");
            }
            _ => lines.extend(hanging(text, room).into_iter().map(|line| (*style, line))),
        }
    }
    lines
}

/// As many whole fields as fit. The longest are the first to go.
fn unchanged(fields: &[String], packing: Packing, room: usize) -> Vec<(Style, String)> {
    let height = match packing {
        Packing::Separate => 3,
        Packing::Joined => 1,
    };
    let mut kept = Vec::from_iter(
        fields
            .iter()
            .map(String::as_str)
            .filter(|it| it.len() < room * height),
    );
    while let Some(longest) = (0..kept.len()).max_by_key(|place| kept[*place].len()) {
        let more = if kept.len() < fields.len() {
            " …"
        } else {
            ""
        };
        let lines = hanging(&format!("{UNCHANGED} {}{more}", kept.join(" ")), room);
        if lines.len() <= height {
            return lines.into_iter().map(|line| (Style::Faint, line)).collect();
        }
        kept.remove(longest);
    }
    Vec::new()
}

/// The sign in the margin of a row that is not part of a loop.
pub fn mark(style: Style, follows_gap: bool) -> char {
    match style {
        Style::Wrong => '✗',
        Style::Suspect => '?',
        _ if follows_gap => '⋮',
        _ => ' ',
    }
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

/// The rows in lines of at most `width` columns. A [`Table`](super::Table) sets them better, because it knows their run.
pub fn lines(rows: &[Row], width: usize, density: Density) -> Vec<Line> {
    let cells = Vec::from_iter(rows.iter().map(Cells::of_row));
    let names = Vec::from_iter(rows.iter().map(|row| row.node.clone()));
    let latest = cells.last().map_or("", |row| &row.time);
    let columns = Columns::new(width, latest, &names, &cells);
    let height = match density {
        Density::Roomy => usize::MAX,
        Density::Tight => 2,
    };
    let lines = rows
        .iter()
        .zip(&cells)
        .flat_map(|(row, cells)| columns.lines(cells, mark(cells.style, row.follows_gap), height));
    lines.map(Line::from).collect()
}
