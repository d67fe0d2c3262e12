//! How to explain a broken session guarantee.

use super::Guarantee;
use super::find::{Because, Demand, Finding};
use crate::causal;
use crate::{Description, Relation, Words};
use simulator::history::telling::caller;

pub(crate) fn describe(words: &Words<'_>, finding: &Finding, guarantee: Guarantee) -> Description {
    let name = guarantee.name();
    let (headline, marked, reasons) = match finding {
        Finding::Causality(finding) => return causal::describe(words, finding),
        Finding::Nothing {
            missed,
            read,
            because,
            causality,
        } => (
            format!(
                "{name} is broken: {} {}.",
                returned(words, *read),
                after(words, *missed, *because)
            ),
            *read,
            explain(words, *missed, *because, causality),
        ),
        Finding::Contradiction {
            demands,
            known,
            causality,
            ..
        } if demands.len() == 1 => alone(words, name, &demands[0], &known[0], causality),
        Finding::Contradiction {
            client,
            demands,
            known,
            causality,
        } => {
            let mut reasons = Vec::new();
            for (demand, way) in demands.iter().zip(known) {
                reasons.extend(several(words, demand, causality));
                reasons.extend(words.tell_way(way, &[]));
            }
            (
                format!(
                    "{name} is broken: no order of the writes explains what {} read.",
                    caller(*client)
                ),
                words.last_read(),
                reasons,
            )
        }
    };
    Description {
        headline,
        marked,
        reasons,
    }
}

/// Explains a single demand that contradicts what is known.
fn alone(
    words: &Words<'_>,
    name: &str,
    demand: &Demand,
    known: &[usize],
    causality: &Relation,
) -> (String, usize, Vec<String>) {
    let Demand {
        older,
        newer,
        read,
        because,
    } = *demand;
    let mut reasons = explain(words, older, because, causality);
    let prefix = format!("{} is older: ", words.version(newer));
    reasons.extend(prefixed(prefix, words.tell_way(known, &[])));
    let headline = format!(
        "{name} is broken: {} {}.",
        returned(words, read),
        after(words, older, because)
    );
    (headline, read, reasons)
}

/// Explains one of several demands that contradict each other.
fn several(words: &Words<'_>, demand: &Demand, causality: &Relation) -> Vec<String> {
    let newer = words.version(demand.newer);
    let mut reasons = explain(words, demand.older, demand.because, causality);
    reasons.push(format!(
        "{} {}, so it sees {newer} as newer.",
        returned(words, demand.read),
        knowing(words, demand.older, demand.because)
    ));
    reasons
}

fn returned(words: &Words<'_>, read: usize) -> String {
    format!(
        "{} read {} at {},",
        words.who(read),
        words.version(read),
        words.at(read)
    )
}

/// Says when the client already had to know the write, and what it means that it missed it.
fn after(words: &Words<'_>, missed: usize, because: Because) -> String {
    let knowing = knowing(words, missed, because);
    match because {
        Because::Written => format!("{knowing}: its own write is gone"),
        Because::Read { .. } => format!("{knowing}: it went back in time"),
        Because::Follows { .. } => knowing,
    }
}

fn knowing(words: &Words<'_>, missed: usize, because: Because) -> String {
    let missed_version = words.version(missed);
    match because {
        Because::Written => {
            format!(
                "after it had written {missed_version}, answered at {}",
                words.at(missed)
            )
        }
        Because::Read { earlier } => {
            format!(
                "after it had read {missed_version} at {}",
                words.at(earlier)
            )
        }
        Because::Follows { earlier, write } => format!(
            "although it had read {} at {}, which was written after {missed_version}",
            words.version(write),
            words.at(earlier),
        ),
    }
}

/// Explains how one write follows another, if the headline does not.
fn explain(
    words: &Words<'_>,
    missed: usize,
    because: Because,
    causality: &Relation,
) -> Vec<String> {
    match because {
        Because::Written | Because::Read { .. } => Vec::new(),
        Because::Follows { write, .. } => words.tell_way(&causality.way(missed, write), &[]),
    }
}

fn prefixed(prefix: String, mut sentences: Vec<String>) -> Vec<String> {
    if let Some(first) = sentences.first_mut() {
        first.insert_str(0, &prefix);
    }
    sentences
}
