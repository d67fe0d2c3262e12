//! The text that explains a violation: a headline, the calls, and one sentence for each reason.

use simulator::evidence::Dependency;
use simulator::history::telling::shortened;

use super::lists::Misread;
use super::numbered::{Numbered, Outcome, Read};
use super::order::{Edge, Finding, Reason};
use super::{Anomaly, Violation};

/// The columns that a report leaves beside its label `Broken`.
const WIDTH: usize = 68;
/// The maximum number of edges to show.
const MOST_EDGES: usize = 5;
/// A longer list is shown with gaps.
const MOST_VALUES: usize = 4;

/// Turns numbers back into words.
pub(super) struct Words<'a> {
    pub(super) history: &'a Numbered,
    pub(super) key: &'a dyn Fn(usize) -> String,
    pub(super) value: &'a dyn Fn(usize) -> String,
    /// Describes each step of the call at this place.
    pub(super) steps: &'a dyn Fn(usize) -> Vec<String>,
    /// Says when the call at this place ran, and who sent it where.
    pub(super) circumstances: &'a dyn Fn(usize) -> String,
    /// Returns how the simulator's rows begin for the calls at these places, with a mark on one of them.
    pub(super) beginnings: &'a dyn Fn(&[usize], usize) -> Vec<String>,
}

/// The transactions that a text mentions, in the order in which they began. They are called T1, T2, and so on.
struct Cast(Vec<usize>);

impl Cast {
    fn new(transactions: impl IntoIterator<Item = usize>) -> Cast {
        let mut transactions = Vec::from_iter(transactions);
        transactions.sort_unstable();
        transactions.dedup();
        Cast(transactions)
    }

    fn of(edges: &[&Edge<'_>]) -> Cast {
        Cast::new(edges.iter().flat_map(|edge| match edge.reason {
            Reason::AppendedFirst(read) => vec![edge.from, edge.to, read.reader],
            _ => vec![edge.from, edge.to],
        }))
    }

    fn name(&self, transaction: usize) -> String {
        format!("T{}", self.0.partition_point(|&other| other <= transaction))
    }
}

impl Words<'_> {
    pub(super) fn tell(&self, finding: &Finding<'_>) -> Violation {
        match finding {
            Finding::Misread(read, misread) => self.tell_misread(read, misread),
            Finding::Cycle(anomaly, edges) => self.tell_cycle(*anomaly, edges),
        }
    }

    fn tell_cycle(&self, anomaly: Anomaly, edges: &[Edge<'_>]) -> Violation {
        let mut edges = Vec::from_iter(edges);
        let earliest = (0..edges.len()).min_by_key(|&index| edges[index].from);
        edges.rotate_left(earliest.unwrap_or(0));
        let shown = &edges[..edges.len().min(MOST_EDGES)];
        let cast = Cast::of(shown);
        let headline = match edges.len() {
            2 => "each transaction must precede the other".to_owned(),
            count => format!("no order fits these {count} transactions"),
        };
        let mut lines = vec![format!("{anomaly}: {headline}.")];
        // The answer that completes the proof: the last one that has a read.
        let last = cast.0.iter().copied().max_by_key(|&transaction| {
            let has_reads = !self.history.reads_of(transaction).is_empty();
            (has_reads, self.history.transactions[transaction].ended)
        });
        lines.extend(self.rows(&cast, last.unwrap_or(0)));
        lines.extend(shown.iter().map(|edge| self.edge(&cast, edge)));
        if let more @ 1.. = edges.len() - shown.len() {
            let first = cast.name(edges[0].from);
            lines.push(format!("… and {more} more, back to {first}."));
        }

        let mut violation = self.violation(anomaly, &Cast::of(&edges), last.unwrap_or(0), &lines);
        if shown.len() == edges.len() {
            violation.cycle = Vec::from_iter(shown.iter().map(|edge| self.dependency(&cast, edge)));
        }
        violation
    }

    fn dependency(&self, cast: &Cast, edge: &Edge<'_>) -> Dependency {
        let place = self.history.transactions[edge.from].place;
        Dependency {
            name: cast.name(edge.from),
            operations: (self.steps)(place).join(", "),
            call: (self.circumstances)(place),
            reason: self.reason(cast, edge),
        }
    }

    fn edge(&self, cast: &Cast, edge: &Edge<'_>) -> String {
        let (first, second) = (cast.name(edge.from), cast.name(edge.to));
        format!("{first} is before {second}: {}", self.reason(cast, edge))
    }

    fn reason(&self, cast: &Cast, edge: &Edge<'_>) -> String {
        let (first, second) = (cast.name(edge.from), cast.name(edge.to));
        let value = |writer, read: &Read| self.history.appends(writer, read.key)[0];
        let named = |writer, value| format!("{}'s {}", cast.name(writer), (self.value)(value));
        let reason = match edge.reason {
            Reason::Saw(read) => {
                let seen = value(edge.from, read);
                let read = self.read(cast, read, &[seen]);
                format!("{read}, which has {}", named(edge.from, seen))
            }
            Reason::Missed(read) => {
                let missed = named(edge.to, value(edge.to, read));
                format!("{}, which lacks {missed}", self.read(cast, read, &[]))
            }
            Reason::AppendedFirst(read) => {
                let (early, late) = (value(edge.from, read), value(edge.to, read));
                let link = if read.list.contains(&late) {
                    "before"
                } else {
                    "but not"
                };
                let read = self.read(cast, read, &[early, late]);
                let (early, late) = (named(edge.from, early), named(edge.to, late));
                format!("{read}, with {early} {link} {late}")
            }
            Reason::EndedFirst => format!("{first} was answered before {second} began"),
        };
        reason + "."
    }

    fn tell_misread(&self, read: &Read, misread: &Misread<'_>) -> Violation {
        let other = match *misread {
            Misread::Aborted { writer, .. }
            | Misread::Partial { writer }
            | Misread::Scrambled { writer } => Some(writer),
            Misread::Twice { value } => self.history.writers[value],
            Misread::Disagrees { other, .. } => Some(other.reader),
            Misread::FromNowhere { .. } | Misread::OwnAppends => None,
        };
        let cast = Cast::new(other.into_iter().chain([read.reader]));
        let (reader, key) = (cast.name(read.reader), (self.key)(read.key));
        let appended = |writer, values: &[usize]| {
            let values = self.list(values, &values[..1]);
            format!("{} appended {values} to {key}", cast.name(writer))
        };
        let (anomaly, focus, why) = match *misread {
            Misread::FromNowhere { value } => {
                let why = format!("No transaction appended {} to {key}", (self.value)(value));
                (Anomaly::ValueFromNowhere, vec![value], why)
            }
            Misread::Aborted { value, writer } => {
                let (writer, shown) = (cast.name(writer), (self.value)(value));
                let why = format!("{writer} appended {shown}, but was aborted");
                (Anomaly::AbortedRead, vec![value], why)
            }
            Misread::Twice { value } => {
                let why = format!("Expected {} at most once", (self.value)(value));
                (Anomaly::Duplicate, vec![value], why)
            }
            Misread::OwnAppends => {
                let own = self.history.appends(read.reader, read.key);
                let (earlier, later) = own.split_at(read.own);
                let why = match later.iter().find(|value| read.list.contains(value)) {
                    Some(&value) => {
                        let value = (self.value)(value);
                        format!("{reader} appended {value} only after that read")
                    }
                    None => {
                        appended(read.reader, earlier) + " first, so the list must end that way"
                    }
                };
                (Anomaly::OwnAppends, own.to_vec(), why)
            }
            Misread::Partial { writer } => {
                let values = self.history.appends(writer, read.key);
                let why = appended(writer, values) + ", so a read must find all or none";
                (Anomaly::IntermediateRead, values.to_vec(), why)
            }
            Misread::Scrambled { writer } => {
                let values = self.history.appends(writer, read.key);
                let why = appended(writer, values) + ", together and in that order";
                (Anomaly::IncompatibleOrders, values.to_vec(), why)
            }
            Misread::Disagrees { other, index } => {
                let focus = vec![other.list[index], read.list[index]];
                let other = self.read(&cast, other, &focus);
                let why = format!("{other}, and a list only grows at its end");
                (Anomaly::IncompatibleOrders, focus, why)
            }
        };
        let mut lines = vec![format!("{anomaly}: {}.", self.read(&cast, read, &focus))];
        lines.extend(self.rows(&cast, read.reader));
        lines.push(format!("{why}."));
        self.violation(anomaly, &cast, read.reader, &lines)
    }

    fn violation(
        &self,
        anomaly: Anomaly,
        cast: &Cast,
        marked: usize,
        lines: &[String],
    ) -> Violation {
        Violation {
            anomaly,
            calls: self.places(cast),
            marked: self.history.transactions[marked].place,
            text: lines.join("\n"),
            cycle: Vec::new(),
        }
    }

    fn places(&self, cast: &Cast) -> Vec<usize> {
        let place = |&transaction: &usize| self.history.transactions[transaction].place;
        cast.0.iter().map(place).collect()
    }

    /// Returns one row for each transaction. It begins as the simulator's rows do, because a story recognizes the calls
    /// that a failure cites by their times and nodes.
    fn rows(&self, cast: &Cast, marked: usize) -> Vec<String> {
        let rows = (self.beginnings)(&self.places(cast), self.history.transactions[marked].place);
        let row = |(row, &transaction): (&String, &usize)| {
            let start = format!("{row}{}", cast.name(transaction));
            let whole = format!("{start}{}", self.summary(transaction));
            shortened(&whole, WIDTH.max(start.chars().count() + 1))
        };
        rows.iter().zip(&cast.0).map(row).collect()
    }

    /// Returns `: read x, append 1 to y`.
    fn summary(&self, transaction: usize) -> String {
        let record = &self.history.transactions[transaction];
        let outcome = match record.outcome {
            Outcome::Committed => "",
            Outcome::Aborted => " (aborted)",
            Outcome::Unknown => " (unknown)",
        };
        let steps = (self.steps)(record.place);
        format!("{outcome}: {}", steps.join(", "))
    }

    /// Returns `T1 read x = [1, 2]`.
    fn read(&self, cast: &Cast, read: &Read, focus: &[usize]) -> String {
        let (reader, key) = (cast.name(read.reader), (self.key)(read.key));
        format!("{reader} read {key} = {}", self.list(&read.list, focus))
    }

    /// Of a long list, shows only the last value and the first few that are in focus.
    fn list(&self, list: &[usize], focus: &[usize]) -> String {
        let in_focus = (0..list.len()).filter(|&index| focus.contains(&list[index]));
        let in_focus = Vec::from_iter(in_focus.take(MOST_VALUES));
        let mut parts = Vec::new();
        for (index, &value) in list.iter().enumerate() {
            if list.len() <= MOST_VALUES || in_focus.contains(&index) || index + 1 == list.len() {
                parts.push((self.value)(value));
            } else if parts.last().is_none_or(|last| last != "…") {
                parts.push("…".to_owned());
            }
        }
        format!("[{}]", parts.join(", "))
    }
}
