//! Sets a row in lines. Its effects stand in one column beside its input, or else below it. In a row that has too few lines, they
//! share lines. If that is not enough, it omits whole effects, and says how many.
//!
//! The first effects to be omitted are timers, handles of calls, and disk writes that no crash
//! follows.

use std::fmt;

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::narrator::{Cells, Effect, Priority, Style, by_priority};
use super::steps::Steps;
use super::words::milliseconds;
use crate::text::fit;

/// A line, as pieces of text with their styles.
pub type StyledLine = Vec<(Style, String)>;

/// The maximum width of the names of nodes.
const NAME: usize = 12;
/// The room for a cursor and a mark.
const MARGIN: usize = 3;
/// The space between columns, and the indentation of effects below their input.
const GAP: usize = 2;
/// No column of ordinary text takes more bytes than this.
const MOST_BYTES: usize = 8;
const UNCHANGED: &str = "unchanged:";
/// The most lines of unchanged fields.
const UNCHANGED_LINES: usize = 3;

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

/// Which effects may share a line.
#[derive(Clone, Copy)]
enum Packing {
    Separate,
    /// Changes with changes, and timers with timers.
    Alike,
    Any,
}

/// Where the effects of a row stand.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// In their column if all fit there, and otherwise below the input.
    Column,
    Below,
    /// They begin beside the input, in their column if it is free, and continue below.
    Beside,
    /// Right after the input if all fit there, because a line is worth more than their alignment. Otherwise below.
    OneLine,
}

type Form = (Packing, Place);

/// The forms of a row, from the easiest to read.
const FORMS: [Form; 7] = [
    (Packing::Separate, Place::Column),
    (Packing::Alike, Place::Column),
    (Packing::Alike, Place::Below),
    (Packing::Any, Place::Column),
    (Packing::Alike, Place::Beside),
    (Packing::Any, Place::OneLine),
    (Packing::Any, Place::Beside),
];

impl Columns {
    /// The columns in which the most of these rows have their effects beside their input.
    pub fn new(steps: &Steps<'_>, width: usize, rows: &[Cells]) -> Columns {
        let latest = steps.recorded().last().map(|step| milliseconds(step.at));
        let time = latest.unwrap_or_default().len().max("99.9".len());
        let node = steps
            .trace
            .nodes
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
        let count = row.effects.iter().filter(|it| it.priority <= least).count();
        let mut kept = by_priority(&row.effects);
        kept.truncate(count.max(1));
        self.least_height(row, &kept)
    }

    fn least_height(&self, row: &Cells, kept: &[usize]) -> usize {
        let height = |place| self.arrange(row, kept, (Packing::Any, place)).len();
        match height(Place::Beside) {
            2 => height(Place::OneLine).min(2),
            lines => lines,
        }
    }

    /// A row with as many effects as fit into `height` lines. It takes more if its input and one effect need them.
    pub fn lines(&self, row: &Cells, mark: Mark, height: usize) -> Vec<StyledLine> {
        // The first line of unchanged fields matters more than routine effects, and the others less.
        let spare = |least| height.saturating_sub(self.height(row, least));
        let fields = if row.unchanged.is_empty() || spare(Priority::Ordinary) == 0 {
            Vec::new()
        } else {
            self.unchanged(row, spare(Priority::Routine).clamp(1, UNCHANGED_LINES))
        };
        let body = [self.body(row, height - fields.len()), fields].concat();
        self.with_margin(row, mark, body)
    }

    /// The columns that are left beside the margin.
    pub fn body_width(&self) -> usize {
        self.body
    }

    /// Puts the mark, the time and the node of a row before these lines.
    pub fn with_margin(&self, row: &Cells, mark: Mark, body: Vec<StyledLine>) -> Vec<StyledLine> {
        let mark_style = match row.style {
            Style::Wrong | Style::Suspect => row.style,
            _ => Style::Faint,
        };
        let mut margin = vec![
            (mark_style, format!("{mark} {:>1$} ", row.time, self.time)),
            (Style::Node, fit(&row.node, self.node) + "  "),
        ];
        let below = match mark.sign {
            Some('┌' | '│') => self.margin('│'),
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

    /// The input and every effect for which there is room, in the most readable form that holds them.
    fn body(&self, row: &Cells, height: usize) -> Vec<StyledLine> {
        let mut kept = by_priority(&row.effects);
        let roomy = self.arrange(row, &kept, FORMS[0]);
        if roomy.len() <= height {
            return roomy;
        }

        let fitting = |kept: &[usize], forms: &[Form], height| {
            let mut forms = forms.iter().copied();
            forms.find(|form| self.arrange(row, kept, *form).len() <= height)
        };
        let others = kept.split_off(kept.len().min(1));
        let height = height.max(self.least_height(row, &kept));
        let mut form = fitting(&kept, &FORMS[1..], height).unwrap_or(FORMS[0]);
        let important = row
            .effects
            .iter()
            .filter(|it| it.priority < Priority::Routine)
            .count();
        for index in others {
            let is_routine = row.effects[index].priority == Priority::Routine;
            if is_routine && kept.len() < important {
                break;
            }

            // Timers and the like are not worth a denser form, except at the suspect.
            let forms = if is_routine && row.style != Style::Suspect {
                &[form]
            } else {
                &FORMS[1..]
            };
            if let Some(next) = fitting(&[&kept[..], &[index]].concat(), forms, height) {
                kept.push(index);
                form = next;
            }
        }
        self.arrange(row, &kept, form)
    }

    /// The input, the effects with these indices, and the number of the others.
    fn arrange(&self, row: &Cells, kept: &[usize], (packing, place): Form) -> Vec<StyledLine> {
        let indices = (0..row.effects.len()).filter(|index| kept.contains(index));
        let effects = indices.map(|index| &row.effects[index]);
        let input = hanging(&row.input, self.body).into_iter();
        let mut lines = Vec::from_iter(input.map(|text| vec![(row.style, text)]));

        let after_input = width(&lines[lines.len() - 1]) + GAP;
        let has_fields = !row.unchanged.is_empty();
        let is_block = has_fields && row.style == Style::Suspect && row.effects.len() > 1;
        let (start, indent) = match place {
            _ if is_block || lines.len() > 1 => (self.body, GAP),
            Place::Column if !has_fields && self.fits_beside(row, effects.clone()) => {
                (self.input, self.input)
            }
            Place::Column | Place::Below => (self.body, GAP),
            Place::Beside => (self.input.max(after_input), GAP),
            Place::OneLine => (after_input, GAP),
        };

        // The lines that do not end in the middle of a value.
        let mut ends = vec![lines.len() - 1];
        let mut previous = None;
        for Effect { style, text, .. } in effects {
            let separator = match previous.replace(*style) {
                None => Some(" ".repeat((start + GAP).saturating_sub(after_input))),
                Some(other) => packing.joins(other, *style).then(|| "; ".to_owned()),
            };
            let last = lines.len() - 1;
            match separator.filter(|it| width(&lines[last]) + it.len() + text.width() <= self.body)
            {
                Some(it) => lines[last].extend([(Style::Plain, it), (*style, text.clone())]),
                None => lines.extend(self.indented(*style, text, indent)),
            }
            ends.push(lines.len() - 1);
        }

        if kept.len() < row.effects.len() {
            let count = format!(" [+{}]", row.effects.len() - kept.len());
            let has_room = |line: &usize| width(&lines[*line]) + count.len() <= self.body;
            match ends.into_iter().rfind(has_room) {
                Some(line) => lines[line].push((Style::Faint, count)),
                None => lines.push(vec![(Style::Faint, " ".repeat(indent - 1) + &count)]),
            }
        }
        if place == Place::OneLine && lines.len() > 1 {
            return self.arrange(row, kept, (packing, Place::Below));
        }
        lines
    }

    fn indented(&self, style: Style, text: &str, indent: usize) -> Vec<StyledLine> {
        let lines = hanging(text, self.body.saturating_sub(indent)).into_iter();
        Vec::from_iter(lines.map(|line| vec![(Style::Plain, " ".repeat(indent)), (style, line)]))
    }

    /// The first of a row's unchanged fields that fit whole into `height` lines.
    pub fn unchanged(&self, row: &Cells, height: usize) -> Vec<StyledLine> {
        let (mut kept, mut lines) = (vec![UNCHANGED], Vec::new());
        for field in row
            .unchanged
            .iter()
            .filter(|it| it.len() < self.body * height)
        {
            let more = if kept.len() < row.unchanged.len() {
                " …"
            } else {
                ""
            };
            let text = format!("{} {field}{more}", kept.join(" "));
            let longer = self.indented(Style::Faint, &text, GAP);
            if longer.len() <= height {
                kept.push(field);
                lines = longer;
            }
        }
        lines
    }
}

impl Packing {
    fn joins(self, one: Style, next: Style) -> bool {
        match self {
            Packing::Separate => false,
            Packing::Alike => one == next && matches!(one, Style::Change | Style::Faint),
            Packing::Any => one != Style::Printed && next != Style::Printed,
        }
    }
}

pub fn width(line: &[(Style, String)]) -> usize {
    line.iter().map(|(_, text)| text.width()).sum()
}

/// The first two columns of a row. The sign for a gap takes the first if the second is in use.
#[derive(Clone, Copy, Default)]
pub struct Mark {
    pub sign: Option<char>,
    pub follows_gap: bool,
}

impl Mark {
    /// The mark of a row in this style. An ordinary row gets the sign `otherwise`.
    pub fn of(style: Style, otherwise: Option<char>, follows_gap: bool) -> Mark {
        let sign = match style {
            Style::Wrong => Some('✗'),
            Style::Suspect => Some('!'),
            _ => otherwise,
        };
        Mark { sign, follows_gap }
    }
}

impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gap = if self.follows_gap { '⋮' } else { ' ' };
        match self.sign {
            Some(sign) => write!(f, "{gap}{sign}"),
            None => write!(f, " {gap}"),
        }
    }
}

/// Wraps a text, and indents all lines but the first. It breaks outside brackets if that fills half the line.
pub fn hanging(mut text: &str, room: usize) -> Vec<String> {
    let (mut lines, mut indent) = (Vec::new(), "");
    // Measuring all the rest for each line would take minutes for a value of some megabytes.
    while text.len() > MOST_BYTES * room.max(3) || indent.len() + text.width() > room.max(3) {
        let (mut used, mut depth, mut best) = (indent.len(), 0, (i32::MIN, 0));
        for (at, letter) in text.char_indices() {
            let is_tied = ["from", " to", "→", " ="]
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
