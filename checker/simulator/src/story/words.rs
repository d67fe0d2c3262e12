//! Describes faults and operations in words.

use std::collections::HashMap;
use std::mem::discriminant;

use super::fault_list::Likeness;
use crate::basics::fingerprint::{fingerprint, rounded};
use crate::plan::{Fault, MessageKey, TimerKey};
use crate::trace::{EventKind, Fate, Note, Trace, TraceMessage, TraceSpan, TraceSpanKind};
use crate::world::LATENCY;
use crate::{FaultKind, NodeId, Time};
use formats::label::label;
use formats::micros::micros_in_words;

/// Everything that is needed to name things: the nodes' names, and the messages by their keys.
pub(crate) struct Names<'a> {
    pub nodes: &'a [String],
    pub trace: Option<&'a Trace>,
    /// The places of messages in the trace. A flood leaves too many faults and keys to search a list for each.
    pub keys: HashMap<MessageKey, u32>,
}

impl Names<'_> {
    fn node(&self, node: NodeId) -> &str {
        self.nodes.get(node.index()).map_or("?", String::as_str)
    }

    fn nodes(&self, nodes: &[NodeId]) -> String {
        and(&nodes
            .iter()
            .map(|node| self.node(*node))
            .collect::<Vec<_>>())
    }

    fn message(&self, key: MessageKey) -> Option<&TraceMessage> {
        self.trace?.messages.get(*self.keys.get(&key)? as usize)
    }

    /// Returns when a timer with this key first fired, and its label.
    fn timer(&self, key: TimerKey) -> Option<(Time, String)> {
        let events = &self.trace?.events;
        events.iter().find_map(|event| match &event.what {
            EventKind::Timer { timer }
                if event.node == Some(key.node.index())
                    && rounded(fingerprint(timer.as_str())) == rounded(key.timer) =>
            {
                Some((event.at, label(timer)))
            }
            _ => None,
        })
    }

    /// Returns when the fault begins, so that faults can be listed in time order.
    pub fn begins(&self, fault: &Fault) -> Time {
        match fault {
            Fault::SlowLink { .. } => Time::ZERO,
            Fault::Lose { message }
            | Fault::Duplicate { message, .. }
            | Fault::Delay { message, .. } => self
                .message(*message)
                .map_or(Time::MAX, |message| message.sent),
            Fault::Late { timer, .. } => self.timer(*timer).map_or(Time::MAX, |(at, _)| at),
            _ => fault.begins().unwrap_or(Time::MAX),
        }
    }

    /// Returns what the fault shares with those whose sentences differ only in their numbers.
    pub fn likeness(&self, fault: &Fault) -> Likeness {
        let mut fate = None;
        let label = match fault {
            Fault::Lose { message } | Fault::Duplicate { message, .. } => {
                self.message(*message).map(|sent| sent.label.clone())
            }
            Fault::Delay { message, .. } => self.message(*message).map(|sent| {
                if matches!(sent.fate, Fate::Cut(_) | Fate::NodeDown(_)) {
                    fate = Some(discriminant(&sent.fate));
                }
                sent.label.clone()
            }),
            Fault::Late { timer, .. } => self.timer(*timer).map(|(_, label)| label),
            _ => None,
        };
        let variant = |label: String| {
            let name = label.split([' ', '(']).next().unwrap_or_default();
            name.starts_with(char::is_alphabetic)
                .then(|| name.to_owned())
        };

        Likeness {
            variant: discriminant(fault),
            nodes: fault.nodes(),
            subject: label.and_then(variant),
            fate,
            is_special: matches!(
                fault,
                Fault::Partition { one_way: true, .. }
                    | Fault::Crash { sync: Some(_), .. }
                    | Fault::Pause {
                        messages_last: true,
                        ..
                    }
            ),
            has_length: fault.length().is_some(),
        }
    }

    /// Describes the fault in a sentence without its period.
    pub fn fault(&self, fault: &Fault) -> String {
        match self.broken_assumption(fault).and_then(Note::on_fault) {
            Some(words) => format!("{} ({words})", self.ordinary_fault(fault)),
            None => self.ordinary_fault(fault),
        }
    }

    fn broken_assumption(&self, fault: &Fault) -> Option<&Note> {
        let (what, begins) = match *fault {
            Fault::Crash { node, at, .. } => (TraceSpanKind::Down { node: node.index() }, at),
            Fault::Pause { node, start, .. } => {
                (TraceSpanKind::Paused { node: node.index() }, start)
            }
            Fault::Skew {
                node,
                offset,
                drift,
            } => (
                TraceSpanKind::Skewed {
                    node: node.index(),
                    offset,
                    drift,
                },
                Time::ZERO,
            ),
            _ => return None,
        };
        let spans = self
            .trace?
            .spans
            .iter()
            .filter(|span| span.what == what && span.from >= begins);
        self.trace?.note_on(spans.min_by_key(|span| span.from)?)
    }

    fn ordinary_fault(&self, fault: &Fault) -> String {
        match fault {
            Fault::Lose { message } => {
                format!("{} is lost{}", self.named(*message), which(*message))
            }
            Fault::Duplicate { message, extra } => format!(
                "{} arrives twice, the second time at {} ({} later){}",
                self.named(*message),
                self.arrival(*message, *extra),
                micros_in_words(*extra),
                which(*message)
            ),
            Fault::SlowLink { from, to, extra } => format!(
                "{} → {}: every message takes {}",
                self.node(*from),
                self.node(*to),
                micros_in_words(extra.saturating_add(LATENCY))
            ),
            Fault::Delay { message, extra } => {
                let (named, late, which) = (
                    self.named(*message),
                    micros_in_words(*extra),
                    which(*message),
                );
                match self.message(*message).map(|message| message.fate) {
                    Some(Fate::Cut(_)) => {
                        format!("{named} is {late} late and lost in the partition{which}")
                    }
                    Some(Fate::NodeDown(_)) => {
                        format!("{named} is {late} late and finds the node down{which}")
                    }
                    _ => format!("{named} arrives {late} late{which}"),
                }
            }
            Fault::Late { timer, extra } => {
                let (node, late) = (self.node(timer.node), micros_in_words(*extra));
                let which = times(timer.copy, "set");
                match self.timer(*timer) {
                    Some((_, name)) => {
                        format!("the timer `{name}` of {node} fires {late} late{which}")
                    }
                    None => {
                        format!("a timer of {node} has still not fired {late} after it was due")
                    }
                }
            }
            Fault::Partition {
                from,
                to,
                one_way,
                start,
                end,
            } => {
                let sides = (from.len(), to.len());
                let is_it = |what: &TraceSpanKind| {
                    let indices = |nodes: &[NodeId]| {
                        nodes.iter().map(|node| node.index()).collect::<Vec<_>>()
                    };
                    matches!(what, TraceSpanKind::Cut { from: one, to: other, .. }
                        if (one, other) == (&indices(from), &indices(to)))
                };
                let until = self.until(is_it, *start, *end);
                let (from, to) = (self.nodes(from), self.nodes(to));
                // With several nodes on a side, "and" would not show where one side ends.
                let cut = match sides {
                    _ if *one_way => format!("messages from {from} do not reach {to}"),
                    (1, 1) => format!("{from} and {to} are cut off from each other"),
                    (1, _) => format!("{from} is cut off from {to}"),
                    _ => format!("{from} are cut off from {to}"),
                };
                format!("{cut} from {start} to {until}")
            }
            Fault::Crash {
                node: crashed,
                at,
                down,
                sync,
            } => {
                let node = self.node(*crashed);
                let sync = match sync {
                    None => String::new(),
                    Some(1) => ", during a callback's sync,".to_owned(),
                    Some(sync) => {
                        let sync = ordinal(*sync);
                        format!(", during a callback's {sync} sync,")
                    }
                };
                // A crash that waits for a sync comes later than planned, and so does its end.
                let seen = self.outage(*crashed, *at);
                let planned = down.map(|down| at.as_micros().saturating_add(down));
                let at = seen.map_or(*at, |(from, _)| from);
                let back = seen.map_or(planned.map(Time::from_micros), |(_, until)| until);
                match back {
                    Some(back) => format!("{node} crashes at {at}{sync} and restarts at {back}"),
                    None => format!("{node} crashes at {at}{sync} and stays down"),
                }
            }
            Fault::LoseUnsynced { node, at } => {
                let at = self.outage(*node, *at).map_or(*at, |(from, _)| from);
                let node = self.node(*node);
                format!("the crash of {node} at {at} loses its unsynced writes")
            }
            Fault::LoseMachine { node, at, .. } => {
                let lost = format!("{} loses its machine at {at}", self.node(*node));
                match self.rebuild(*node, *at) {
                    (Some(start), Some(end)) => {
                        format!("{lost}; a replacement rebuilds from {start} to {end}")
                    }
                    (Some(start), None) => format!("{lost}; a replacement starts at {start}"),
                    (None, _) => lost,
                }
            }
            Fault::Pause {
                node,
                start,
                end,
                messages_last,
            } => {
                let is_it = |what: &TraceSpanKind| matches!(what, TraceSpanKind::Paused { node: paused } if *paused == node.index());
                let until = self.until(is_it, *start, *end);
                let then = match messages_last {
                    true => ", and then handles waiting messages last",
                    false => "",
                };
                let node = self.node(*node);
                format!("{node} is paused from {start} to {until}{then}")
            }
            Fault::Skew {
                node,
                offset,
                drift,
            } => {
                let node = self.node(*node);
                let ahead = match offset {
                    0 => None,
                    1.. => Some(format!(
                        "is {} ahead",
                        micros_in_words(offset.unsigned_abs())
                    )),
                    ..0 => Some(format!(
                        "is {} behind",
                        micros_in_words(offset.unsigned_abs())
                    )),
                };
                let fast = match drift {
                    0 => None,
                    1.. => Some(format!("runs {} too fast", percent(*drift))),
                    ..0 => Some(format!("runs {} too slow", percent(*drift))),
                };
                let parts: Vec<String> = ahead.into_iter().chain(fast).collect();
                let parts: Vec<&str> = parts.iter().map(String::as_str).collect();
                format!("the clock of {node} {}", and(&parts))
            }
            Fault::Lie {
                node,
                at,
                first,
                second,
            } => {
                let (node, one, other) = (self.node(*node), self.nodes(first), self.nodes(second));
                let since = match *at {
                    Time::ZERO => String::new(),
                    _ => format!(" from {at} on"),
                };
                match (first.len(), second.len()) {
                    (0, 0) => format!("{node} lies{since}: it is silent"),
                    (_, 0) => format!("{node} lies{since}: it speaks only to {one}"),
                    (0, _) => {
                        format!("{node} lies{since}: only its copy {node}′ speaks, to {other}")
                    }
                    _ => format!(
                        "{node} lies{since}: it speaks to {one}, its copy {node}′ to {other}"
                    ),
                }
            }
            Fault::ClusterSize { last } => format!("the cluster has {} nodes", last.index() + 1),
        }
    }

    /// Describes the clocks whose speed a check has changed, in one sentence: a check that steers an election changes many.
    pub fn changed_clocks(&self, planned: &[Fault]) -> Option<String> {
        let spans = &self.trace?.spans;
        let is_changed = |id: &NodeId| {
            let is_skewed = |span: &TraceSpan| matches!(span.what, TraceSpanKind::Skewed { node, .. } if node == id.index());
            let is_planned =
                |fault: &Fault| fault.kind() == Some(FaultKind::Skew) && fault.nodes() == [*id];
            spans.iter().any(is_skewed) && !planned.iter().any(is_planned)
        };
        let changed: Vec<NodeId> = (0..self.nodes.len())
            .map(NodeId::new)
            .filter(is_changed)
            .collect();
        let nodes = self.nodes(&changed);
        match changed.len() {
            0 => None,
            1 => Some(format!(
                "the clock of {nodes} {}",
                drifted(spans, changed[0])
            )),
            _ => Some(format!("the clocks of {nodes} run at the wrong speed")),
        }
    }

    fn named(&self, key: MessageKey) -> String {
        match self.message(key) {
            Some(message) => {
                let (from, to) = (&self.nodes[message.from], &self.nodes[message.to]);
                format!("{from} → {to}: `{}`", message.label)
            }
            None => format!("{} → {}: a message", self.node(key.from), self.node(key.to)),
        }
    }

    /// Returns whether the fault had any effect. For example, a crash that could lose unsynced writes may find none.
    pub fn is_felt(&self, fault: &Fault) -> bool {
        let Fault::LoseUnsynced { node, at } = fault else {
            return !matches!(
                fault,
                Fault::ClusterSize { .. }
                    | Fault::Skew {
                        offset: 0,
                        drift: 0,
                        ..
                    }
            );
        };
        let Some(trace) = self.trace else { return true };
        // The crash's own sentence says which writes it tore.
        let crash = Fault::Crash {
            node: *node,
            at: *at,
            down: None,
            sync: None,
        };
        if let Some(Note::TornWrite(_)) = self.broken_assumption(&crash) {
            return false;
        }
        let crashes = trace.events.iter().find_map(|event| match &event.what {
            EventKind::Crash { lost } if event.node == Some(node.index()) && event.at >= *at => {
                Some(lost)
            }
            _ => None,
        });
        crashes.is_none_or(|lost| !lost.is_empty())
    }

    /// Returns when something ended that was planned to last until `end`. A check may end all faults earlier.
    fn until(&self, is_it: impl Fn(&TraceSpanKind) -> bool, start: Time, end: Time) -> String {
        let seen = self.span(is_it, start).and_then(|(_, until)| until);
        let is_over =
            |end: &Time| *end < Time::MAX && self.trace.is_none_or(|trace| *end <= trace.end);
        match seen.or(Some(end).filter(is_over)) {
            Some(until) => until.to_string(),
            None => "the end".to_owned(),
        }
    }

    /// Returns when the node next went down, and when it restarted, if it did.
    fn outage(&self, node: NodeId, at: Time) -> Option<(Time, Option<Time>)> {
        let is_it = |what: &TraceSpanKind| matches!(what, TraceSpanKind::Down { node: down } if *down == node.index());
        let (from, until) = self.span(is_it, at)?;
        // The node may have restarted at the very end of the run.
        let last = self.trace?.events.iter().rev().find(|event| {
            event.node == Some(node.index())
                && (event.what == EventKind::Restart || event.what.takes_down())
        });
        let back = last.filter(|event| event.what == EventKind::Restart);
        Some((from, until.or(back.map(|event| event.at))))
    }

    /// Returns when the replacement of a machine that was lost at this time started, and when it had
    /// rebuilt.
    fn rebuild(&self, node: NodeId, lost: Time) -> (Option<Time>, Option<Time>) {
        let events = self.trace.iter().flat_map(|trace| &trace.events);
        let mut later = events
            .filter(|event| event.node == Some(node.index()))
            .skip_while(|event| event.at != lost || event.what != EventKind::MachineLoss)
            .skip(1)
            .take_while(|event| event.what != EventKind::MachineLoss);
        let mut next = |kind| Some(later.find(|event| event.what == kind)?.at);
        (
            next(EventKind::Restart),
            next(EventKind::Note(Note::Rebuilt)),
        )
    }

    /// Returns the beginning of the first such span from `at` on, and its end if that came before the end of the run.
    fn span(
        &self,
        is_it: impl Fn(&TraceSpanKind) -> bool,
        at: Time,
    ) -> Option<(Time, Option<Time>)> {
        let trace = self.trace?;
        let first = trace
            .spans
            .iter()
            .filter(|span| is_it(&span.what) && span.from >= at)
            .min_by_key(|span| span.from)?;
        Some((first.from, (first.until < trace.end).then_some(first.until)))
    }

    fn arrival(&self, key: MessageKey, extra: u64) -> Time {
        let sent = self
            .message(key)
            .map_or(0, |message| message.sent.as_micros());
        Time::from_micros(sent + LATENCY + extra)
    }
}

/// Returns which of several equal messages this was.
fn which(key: MessageKey) -> String {
    times(key.copy, "sent")
}

/// Returns which repetition of an action this was.
fn times(copy: u32, done: &str) -> String {
    match copy {
        0 => String::new(),
        copy => format!(", the {} time it is {done}", ordinal(copy + 1)),
    }
}

/// What a clock gains or loses, if its speed is wrong during only one period.
fn drifted(spans: &[TraceSpan], clock: NodeId) -> String {
    let periods = spans.iter().filter_map(|span| match span.what {
        TraceSpanKind::Skewed { node, drift, .. } if node == clock.index() => Some((span, drift)),
        _ => None,
    });
    let [(span, drift)] = Vec::from_iter(periods)[..] else {
        return "runs at the wrong speed".to_owned();
    };
    let error =
        span.until.since(span.from).as_micros() * u128::from(drift.unsigned_abs()) / 1_000_000;
    let verb = if drift > 0 { "gains" } else { "loses" };
    format!("{verb} {} by {}", micros_in_words(error as u64), span.until)
}

/// Formats parts per million as a percentage, with enough digits to show that it is not zero.
fn percent(parts_per_million: i32) -> String {
    let percent = f64::from(parts_per_million.unsigned_abs()) / 10_000.0;
    let digits = match percent {
        0.1.. => 1,
        0.001.. => 3,
        _ => 4,
    };
    format!("{percent:.digits$}%")
}

/// Returns `1st`, `2nd`, `3rd`, `4th`, `11th`, `21st`.
fn ordinal(number: u32) -> String {
    let ending = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{ending}")
}

/// Returns `a`, `a and b`, `a, b and c`.
fn and(words: &[&str]) -> String {
    match words {
        [] => "no node".to_owned(),
        [one] => (*one).to_owned(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drift_is_never_rounded_to_nothing() {
        let drifts = [190_176, -200, 1_000, 1].map(percent);
        assert_eq!(drifts, ["19.0%", "0.020%", "0.1%", "0.0001%"]);
    }

    #[test]
    fn lists_and_ordinals_are_english() {
        assert_eq!(and(&["a"]), "a");
        assert_eq!(and(&["a", "b", "c"]), "a, b and c");
        let ordinals = [1, 2, 3, 4, 11, 12, 13, 21, 102, 111].map(ordinal);
        assert_eq!(
            ordinals,
            [
                "1st", "2nd", "3rd", "4th", "11th", "12th", "13th", "21st", "102nd", "111th"
            ]
        );
    }
}
