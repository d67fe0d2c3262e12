//! The dependency cycle of an isolation anomaly, which the check of transactions stores in the evidence.

use formats::evidence::Evidence;
use formats::trace::{Trace, TraceEventKind};

use crate::escape::html;

/// Transactions that must each precede the next, while the last must precede the first.
pub struct Cycle(Vec<Dependency>);

/// A transaction, and why it must precede the next one.
struct Dependency {
    name: String,
    operations: String,
    /// When it ran, and who sent it where.
    call: String,
    next: String,
    reason: String,
}

impl Cycle {
    /// The cycle that the violation of a run reports, if any.
    pub fn of(trace: &Trace) -> Option<Cycle> {
        let cycle = Evidence::of(trace).map_or_else(Vec::new, |it| it.cycle);
        if cycle.is_empty() {
            return Cycle::of_released(trace);
        }

        let pairs = cycle.iter().zip(cycle.iter().cycle().skip(1));
        let all = pairs.map(|(one, next)| Dependency {
            name: one.name.clone(),
            operations: one.operations.clone(),
            call: one.call.clone(),
            next: next.name.clone(),
            reason: one.reason.clone(),
        });
        Some(Cycle(all.collect()))
    }

    /// Traces up to version 0.1.3 have the cycle only in their text. This reads the wording of those releases, and need not
    /// follow the check's.
    fn of_released(trace: &Trace) -> Option<Cycle> {
        let report = trace.events.iter().find_map(|event| match &event.what {
            TraceEventKind::Violation { text } => Some(text),
            _ => None,
        })?;
        let all = Vec::from_iter(
            report
                .lines()
                .filter_map(|line| dependency(trace, report, line)),
        );
        let mut pairs = all.iter().zip(all.iter().cycle().skip(1));
        (all.len() > 1 && pairs.all(|(one, other)| one.next == other.name)).then_some(Cycle(all))
    }

    /// A sentence for each transaction.
    pub fn sentences(&self) -> Vec<String> {
        let sentence = |it: &Dependency| {
            format!(
                "{} ({}) must precede {}: {}",
                it.name, it.operations, it.next, it.reason
            )
        };
        self.0.iter().map(sentence).collect()
    }

    /// A list, which the style sheet draws as boxes and arrows.
    pub fn html(&self) -> String {
        let items = String::from_iter(self.0.iter().map(|it| {
            let [name, operations, call, next, reason] =
                [&it.name, &it.operations, &it.call, &it.next, &it.reason].map(|text| html(text));
            format!(
                "<li><div><b>{name}</b>: {operations} <small>{call}</small></div>\
                 <p><b>{name} must precede {next}.</b> {reason}</p></li>\n"
            )
        }));
        format!("<div class=\"fl-cycle\"><b>The dependency cycle</b>\n<ol>\n{items}</ol></div>")
    }
}

/// Reads a line such as `T1 is before T2: …`, and the line of the report that introduces `T1`.
fn dependency(trace: &Trace, report: &str, line: &str) -> Option<Dependency> {
    let (name, rest) = line.split_once(" is before ")?;
    let (next, reason) = rest.split_once(": ")?;
    let introduction = format!("  {name}: ");
    let (call, operations) = report
        .lines()
        .find_map(|line| line.split_once(&introduction))?;
    Some(Dependency {
        name: name.to_owned(),
        operations: completed(trace, operations)
            .unwrap_or(operations)
            .to_owned(),
        call: call
            .trim_start_matches([' ', '✗'])
            .replace("–  ", "– ")
            .replace("s  ", "s, "),
        next: next.to_owned(),
        reason: reason.to_owned(),
    })
}

/// The only request that begins with operations that the report has cut off.
fn completed<'t>(trace: &'t Trace, operations: &str) -> Option<&'t str> {
    let start = operations.strip_suffix('…')?;
    let requests = trace
        .calls
        .iter()
        .map(|call| call.request.trim_matches(['[', ']']));
    let mut matching = requests.filter(|request| request.starts_with(start));
    matching.next().filter(|_| matching.next().is_none())
}
