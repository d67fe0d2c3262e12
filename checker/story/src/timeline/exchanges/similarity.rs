//! Sorts exchanges into classes, in which one can stand for the others.

use std::collections::{BTreeSet, HashMap};

use formats::trace::Trace;

use super::super::loops::{behavior, input_and_output};
use super::super::narrator::Narrator;
use super::super::steps::Step;
use super::super::words::fate;
use super::grouping::Grouping;

/// Listing the changes of a step is slow. In a run with more steps than this, it is done only for
/// exchanges that may be equal.
const COMPARED: usize = 1_000;

/// How much two exchanges have in common, from the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// The same nodes get the same inputs, make the same changes, and have the same output.
    Equal,
    /// The same, apart from numbers.
    OtherNumbers,
    /// Their inputs and outputs are the same, apart from numbers.
    OtherChanges,
    /// Their inputs and outputs are the same variants.
    SameKinds,
}

/// For each likeness and each exchange, the first exchange that is this much like it.
pub struct Classes([Vec<usize>; 4]);

impl Classes {
    pub fn of(narrator: Narrator<'_>, grouping: &Grouping) -> Classes {
        let trace = &narrator.steps.trace;
        let active = grouping.exchanges.iter();
        let active = Vec::from_iter(active.map(|steps| active_steps(narrator, steps)));
        let traffic = Vec::from_iter(active.iter().map(|steps| traffic(trace, steps)));
        let mut occurrences: HashMap<&str, usize> = HashMap::new();
        for text in &traffic {
            *occurrences.entry(text).or_default() += 1;
        }

        let mut known: [HashMap<String, usize>; 4] = Default::default();
        let mut classes: [Vec<usize>; 4] = Default::default();
        for (exchange, (steps, traffic)) in active.iter().zip(&traffic).enumerate() {
            let is_compared = narrator.steps.len() <= COMPARED || occurrences[&**traffic] > 1;
            let exact = is_compared
                .then(|| String::from_iter(steps.iter().map(|step| behavior(trace, step))));
            let masked = exact.as_deref().map(without_numbers);
            let kinds = kinds(trace, steps) + &lost_messages(trace, grouping, steps[0]);

            let texts = [exact, masked, Some(without_numbers(traffic)), Some(kinds)];
            for (index, text) in texts.into_iter().enumerate() {
                let first = text.map(|text| *known[index].entry(text).or_insert(exchange));
                classes[index].push(first.unwrap_or(exchange));
            }
        }
        Classes(classes)
    }

    pub fn class(&self, exchange: usize, likeness: Likeness) -> usize {
        self.0[likeness as usize][exchange]
    }

    /// The most that two exchanges of the same kinds have in common.
    pub fn likeness(&self, one: usize, other: usize) -> Likeness {
        [
            Likeness::Equal,
            Likeness::OtherNumbers,
            Likeness::OtherChanges,
        ]
        .into_iter()
        .find(|likeness| self.class(one, *likeness) == self.class(other, *likeness))
        .unwrap_or(Likeness::SameKinds)
    }
}

/// The first step of an exchange, and the others that do something. A callback that ignores its
/// message may belong to another round.
fn active_steps<'t>(narrator: Narrator<'t>, steps: &[usize]) -> Vec<&'t Step> {
    let others = steps[1..].iter().map(|step| &narrator.steps[*step]);
    let active = others.filter(|step| step.has_spoken() || step.has_changed());
    Vec::from_iter([&narrator.steps[steps[0]]].into_iter().chain(active))
}

fn traffic(trace: &Trace, steps: &[&Step]) -> String {
    let speakers = steps[1..].iter().filter(|step| step.has_spoken());
    let visible = steps[..1].iter().chain(speakers);
    String::from_iter(visible.map(|step| input_and_output(trace, step)))
}

/// The kinds of messages that a step sends without any of them arriving. Such a step cannot stand
/// for one whose messages get through.
fn lost_messages(trace: &Trace, grouping: &Grouping, step: &Step) -> String {
    let names = |are_lost: bool| {
        let sent = step.sent.iter();
        let sent = sent.filter(|sent| (fate(&trace.messages[**sent]) == "lost") == are_lost);
        BTreeSet::from_iter(sent.map(|sent| &grouping.names[*sent]))
    };
    format!("{:?}", &names(true) - &names(false))
}

/// The names of types and variants in the inputs and outputs of these steps, at any depth, because
/// a design may wrap all its messages in one variant.
fn kinds(trace: &Trace, steps: &[&Step]) -> String {
    let mut texts = vec![steps[0].input_text(trace)];
    for step in steps {
        texts.extend(
            step.sent
                .iter()
                .map(|sent| &*trace.messages[*sent].contents),
        );
        texts.extend(
            step.answered
                .iter()
                .filter_map(|call| trace.calls[*call].response.as_deref()),
        );
    }

    let words = texts
        .iter()
        .flat_map(|text| text.split(|letter: char| !letter.is_alphabetic()));
    let names = BTreeSet::from_iter(words.filter(|word| word.starts_with(char::is_uppercase)));
    format!("{:?} {names:?}", std::mem::discriminant(&steps[0].input))
}

/// Removes numbers and the units of times, but keeps the digits in names such as `n1`.
fn without_numbers(text: &str) -> String {
    let (mut masked, mut is_name, mut is_number) = (String::new(), false, false);
    for letter in text.chars() {
        let was_number = is_number;
        is_name = letter.is_alphabetic() || is_name && letter.is_ascii_digit();
        is_number = !is_name && (letter.is_ascii_digit() || was_number && letter == '.');
        if !is_number {
            masked.push(letter);
        } else if !was_number {
            masked.push('#');
        }
    }
    masked.replace("# ms", "# s")
}
