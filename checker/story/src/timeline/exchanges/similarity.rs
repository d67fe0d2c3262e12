//! Sorts exchanges into classes, in which one can stand for the others.

use std::collections::{BTreeSet, HashMap};

use formats::trace::Trace;

use super::super::Timeline;
use super::super::loops::{behavior, input_and_output};
use super::super::steps::Step;
use super::grouping::Grouping;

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
    pub fn of(timeline: &Timeline<'_>, grouping: &Grouping) -> Classes {
        let mut known: [HashMap<String, usize>; 4] = Default::default();
        let mut classes: [Vec<usize>; 4] = Default::default();
        for (exchange, steps) in grouping.exchanges.iter().enumerate() {
            // A callback that ignores its message may belong to another round.
            let others = steps[1..].iter().map(|step| &timeline.steps[*step]);
            let active = others.filter(|step| step.has_changed() || step.has_spoken());
            let steps = Vec::from_iter([&timeline.steps[steps[0]]].into_iter().chain(active));

            let exact = String::from_iter(steps.iter().map(|step| behavior(&timeline.trace, step)));
            let kinds = kinds(&timeline.trace, &steps);
            let speakers = steps[1..].iter().filter(|step| step.has_spoken());
            let visible = steps[..1].iter().chain(speakers);
            let traffic =
                String::from_iter(visible.map(|step| input_and_output(&timeline.trace, step)));

            let [masked, traffic] = [&exact, &traffic].map(|text| without_numbers(text));
            for (index, text) in [exact, masked, traffic, kinds].into_iter().enumerate() {
                classes[index].push(*known[index].entry(text).or_insert(exchange));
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
