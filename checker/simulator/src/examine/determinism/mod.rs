//! Two runs of the same plan must be the same. If they are not, this module finds the first difference.

mod excerpts;

use super::experiment::{Input, Outcome, Watch};
use super::inquiry::Inquiry;
use crate::basics::sorting::in_order;
use crate::record::{Cause, Difference, Run, Verdict};
use crate::story::events::{Line, lines};
use crate::trace::{EventKind, Trace};
use crate::world::Callback;
use excerpts::{ROOM, excerpts};
use formats::label::shorten;

/// How many pairs of runs to try until a recorded pair differs.
const ATTEMPTS: usize = 50;

/// Repeats the run of `input` until two recorded runs differ, and reports where.
pub(crate) fn explain(inquiry: &mut Inquiry<'_>, run: Run, input: &Input) -> Verdict {
    let mut again = || {
        let watch = Watch {
            trace: true,
            verbatim: true,
            ..Watch::default()
        };
        inquiry.run(input, run, watch)
    };
    let earlier = again();

    let found = (1..ATTEMPTS).find_map(|_| difference(run, &earlier, &again()));
    let unseen = || "it did something else that no event shows".to_owned();
    Verdict::NotDeterministic(found.unwrap_or_else(|| Difference {
        run,
        first: unseen(),
        second: unseen(),
        cause: None,
    }))
}

/// Describes the place at which two runs first differ.
fn difference(run: Run, one: &Outcome, other: &Outcome) -> Option<Difference> {
    let traces = [one.trace.as_ref()?, other.trace.as_ref()?];
    let runs = traces.map(lines);

    // A hash map prints its entries in any order, even in runs that do the same.
    if let Some(pair) = first_unequal_lines(&runs, sorted_text) {
        return Some(describe(run, traces, pair, readable_text));
    }

    // That order is to blame only if the runs did differ, and nothing else shows it.
    if one.fingerprint == other.fingerprint {
        return None;
    }
    let pair = first_unequal_lines(&runs, verbatim_text)?;
    Some(describe(run, traces, pair, verbatim_text))
}

/// The lines at the same place in two runs. A run that has already ended has none.
type LinePair<'a> = [Option<&'a Line<'a>>; 2];

type LineText = fn(&Line<'_>) -> String;

fn verbatim_text(line: &Line<'_>) -> String {
    format!("{}{}", line.head, line.value)
}

fn sorted_text(line: &Line<'_>) -> String {
    format!("{}{}", line.head, in_order(line.value, line.is_stored))
}

/// A stored value is shown as it is, because sorting would also reorder its lists.
fn readable_text(line: &Line<'_>) -> String {
    if line.is_stored {
        verbatim_text(line)
    } else {
        sorted_text(line)
    }
}

fn first_unequal_lines<'a>(runs: &'a [Vec<Line<'a>>; 2], text: LineText) -> Option<LinePair<'a>> {
    let length = runs[0].len().max(runs[1].len());
    (0..length)
        .map(|index| runs.each_ref().map(|run| run.get(index)))
        .find(|[one, other]| one.map(text) != other.map(text))
}

/// Quotes each of the lines, and names the callback that caused it.
fn describe(run: Run, traces: [&Trace; 2], pair: LinePair<'_>, text: LineText) -> Difference {
    let [first, second] = excerpts(&pair.map(|line| line.map_or("nothing more".to_owned(), text)));
    let cause = pair.into_iter().zip(traces).find_map(|(line, trace)| {
        let (callback, with) = callback_at(trace, origin(traces, line?)?)?;
        let callback = callback.name().to_owned();
        Some(Cause { callback, with })
    });
    Difference {
        run,
        first,
        second,
        cause,
    }
}

/// Returns an event of the callback that made this line differ. An input differs only because a timer was set differently.
fn origin([one, other]: [&Trace; 2], line: &Line<'_>) -> Option<usize> {
    if line.is_effect {
        return line.event;
    }
    let mut earlier = one.events.iter().zip(&other.events).take(line.event?);
    earlier.position(|(one, other)| one.timers != other.timers)
}

/// Returns the callback that an event belongs to, and its input.
fn callback_at(trace: &Trace, event: usize) -> Option<(Callback, String)> {
    let node = trace.events[event].node;
    let earlier = trace.events[..=event].iter().rev();
    earlier.take_while(|it| it.node == node).find_map(|event| {
        let (callback, input) = match &event.what {
            EventKind::Start | EventKind::Restart => (Callback::Start, ""),
            EventKind::Request { call } => (Callback::Request, &*trace.calls[*call].request),
            EventKind::Deliver { message } => {
                (Callback::Message, &*trace.messages[*message].contents)
            }
            EventKind::Disconnect { .. } => (Callback::Disconnect, ""),
            EventKind::Timer { timer } => (Callback::Timer, timer.as_str()),
            _ => return None,
        };
        Some((callback, shorten(input, ROOM)))
    })
}
