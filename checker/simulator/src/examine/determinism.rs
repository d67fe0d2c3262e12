//! Two runs of the same plan must be the same. If they are not, this module finds the first difference.

use super::experiment::{Input, Outcome, Watch};
use super::inquiry::{Inquiry, in_words};
use super::run::Run;
use crate::record::{Difference, Verdict};
use crate::story::events::{Line, lines};
use crate::trace::Trace;
use crate::world::Callback;
use formats::event::EventKind;
use formats::label::next_delimiter;
use formats::label::shorten;
use formats::order::OrderBy;
use formats::released::Side;

/// How many pairs of runs to try until a recorded pair differs.
const ATTEMPTS: usize = 50;

/// The characters that fit into about three lines behind a label.
const ROOM: usize = 190;
/// A longer text keeps at most this much of its start, and of what comes before the difference.
const HEAD: usize = 80;
const BEFORE: usize = 50;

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
    let parted = (1..ATTEMPTS).find_map(|_| parting(&earlier, &again()));
    let unseen = || "it did something else that no event shows".to_owned();
    let [first, second] = parted.unwrap_or_else(|| [unseen(), unseen()]);
    let run = in_words(run);
    Verdict::NotDeterministic(Difference { run, first, second })
}

/// Returns the place at which two runs first differ. The order in which a map prints its entries is a difference only
/// if the runs did differ, and nothing else shows it.
fn parting(one: &Outcome, other: &Outcome) -> Option<[String; 2]> {
    let traces = [one.trace.as_ref()?, other.trace.as_ref()?];
    let runs = traces.map(lines);
    let first = |compared: fn(&Line<'_>) -> String, shown: fn(&Line<'_>) -> String| {
        let at = |index: usize| runs.each_ref().map(|run| run.get(index));
        let mut pairs = (0..runs[0].len().max(runs[1].len())).map(at);
        let pair = pairs.find(|[one, other]| one.map(compared) != other.map(compared))?;

        let texts = pair.map(|line| line.map_or("nothing more".to_owned(), shown));
        let texts = excerpts(&texts);
        Some([0, 1].map(|run| {
            let event = pair[run].and_then(|line| origin(traces, line));
            let callback = event.and_then(|event| callback_at(traces[run], event));
            let callback = callback.as_ref().map(|(it, input)| (it.name(), &**input));
            Side::encode(&texts[run], callback)
        }))
    };
    let plain = |line: &Line<'_>| format!("{}{}", line.head, line.value);
    let sorted = |line: &Line<'_>| format!("{}{}", line.head, in_order(line.value, line.is_stored));
    let shown = |line: &Line<'_>| match line.is_stored {
        true => format!("{}{}", line.head, line.value),
        false => format!("{}{}", line.head, in_order(line.value, false)),
    };
    first(sorted, shown)
        .or_else(|| first(plain, plain).filter(|_| one.fingerprint != other.fingerprint))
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
        let (callback, input) = match event.kind() {
            EventKind::Start | EventKind::Restart => (Callback::Start, ""),
            EventKind::Request { call } => (Callback::Request, &*trace.calls[call].request),
            EventKind::Deliver { message } => {
                (Callback::Message, &*trace.messages[message].contents)
            }
            EventKind::Disconnect { .. } => (Callback::Disconnect, ""),
            EventKind::Timer { timer } => (Callback::Timer, timer),
            _ => return None,
        };
        Some((callback, shorten(input, ROOM)))
    })
}

/// Sorts the entries of maps and sets in a `Debug` text. In JSON, a set looks like a list, so lists are sorted too.
fn in_order(text: &str, is_json: bool) -> String {
    // For each open bracket: the text up to it, whether its parts are to be sorted, and the parts so far.
    let mut open: Vec<(String, bool, Vec<String>)> = Vec::new();
    let mut part = String::new();
    let mut at = 0;
    while let Some(end) = next_delimiter(text.as_bytes(), at)
        && let Some(letter) = text[end..].chars().next()
    {
        part += &text[at..end];
        at = end + 1;
        match (letter, open.last_mut()) {
            ('(' | '[' | '{', _) => {
                let is_struct = part.trim_end().ends_with(char::is_alphanumeric);
                let is_sorted = is_json || letter == '{' && !is_struct;
                part.push(letter);
                open.push((std::mem::take(&mut part), is_sorted, Vec::new()));
            }
            (',', Some((_, true, parts))) => parts.push(std::mem::take(&mut part)),
            (')' | ']' | '}', Some((before, is_sorted, parts))) => {
                parts.push(part);
                let mut parts = Vec::from_iter(parts.iter().map(String::as_str));
                if *is_sorted {
                    parts.iter_mut().for_each(|part| *part = part.trim());
                    parts.order_by(Ord::cmp);
                }
                part = format!("{before}{}{letter}", parts.join(", "));
                open.pop();
            }
            _ => part.push(letter),
        }
    }
    match open.is_empty() {
        true => part + &text[at..],
        false => text.to_owned(),
    }
}

/// Cuts two lines to the room, in the same way: they keep their first words and the place where they differ.
fn excerpts(texts: &[String; 2]) -> [String; 2] {
    let letters = texts.each_ref().map(|text| {
        let visible = |letter: char| if letter.is_control() { ' ' } else { letter };
        Vec::from_iter(text.chars().map(visible))
    });
    let pairs = letters[0].iter().zip(&letters[1]);
    let same = pairs.take_while(|(one, other)| one == other).count();
    let longest = letters[0].len().max(letters[1].len());

    let starts_word = |at: &usize| letters[0][at - 1] == ' ';
    let gap = (longest > ROOM && same > HEAD + BEFORE).then(|| {
        let start = (1..=HEAD).rfind(starts_word).unwrap_or(HEAD);
        let end = (same - BEFORE..=same).find(starts_word);
        start..end.unwrap_or(same - BEFORE)
    });

    letters.map(|mut letters| {
        if let Some(gap) = gap.clone() {
            letters.splice(gap, ['…', ' ']);
        }
        shorten(&String::from_iter(letters), ROOM)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_maps_and_sets_are_sorted() {
        let text = r#"Gossip { to: [2, 1], seen: {"b}\"": {9, 8}, "a,": (7, 6)}, by: 0 }"#;
        let sorted = r#"Gossip { to: [2, 1], seen: {"a,": (7, 6), "b}\"": {8, 9}}, by: 0 }"#;
        assert_eq!(in_order(text, false), sorted);
        assert_eq!(in_order("[[2,1],[0]]", true), "[[0], [1, 2]]");
        for odd in ["{2, 1", "2, 1}", "'{'", ""] {
            assert_eq!(in_order(odd, false), odd);
        }
    }

    #[test]
    fn only_whole_words_are_left_out_before_a_difference() {
        let line = |it| format!("{}{it}", "stub-a ".repeat(60));
        let [one, _] = excerpts(&[line("A"), line("B")]);
        assert_eq!(one.replace("stub-a ", ""), "… A");
    }

    #[test]
    fn a_difference_is_shown_wherever_it_is() {
        for (before, after) in (0..300).flat_map(|before| [0, 9, 300].map(|it| (before, it))) {
            let line = |it| format!("n0 sent {}{it}{}", "é".repeat(before), "x".repeat(after));
            let [one, other] = excerpts(&[line("A"), line("B")]);
            assert!(one.starts_with("n0 sent ") && one.contains('A'), "{one}");
            assert_eq!(one.replace('A', "B"), other);
            assert!(one.chars().count() <= ROOM, "{one}");
            assert_eq!(one == line("A"), 9 + before + after <= ROOM, "{one}");
        }
    }
}
