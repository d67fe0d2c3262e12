//! Keeps faults on their messages and timers while a run shrinks.
//!
//! A plan names a message by its contents. Removing an earlier call changes the ids and versions in
//! later messages, so their faults miss them, and the call seems necessary. But such a message is
//! usually still sent on the same link at the same time, and can be found there.
//!
//! This works for up to 16 faults. A call stays if removing it changes when those messages are
//! sent.

use crate::plan::Fault;
use crate::world::{Position, Target, TargetKey};

/// The targets of a run's faults, from which those of a smaller run are found.
#[derive(Default)]
pub(super) struct Anchors(Vec<Target>);

impl Anchors {
    /// `hit` has the targets that faults have hit in a run.
    pub fn new(hit: Vec<Target>) -> Anchors {
        Anchors(hit)
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn positions(&self) -> Vec<Position> {
        self.0.iter().map(|anchor| anchor.position).collect()
    }

    /// Returns some faults of the anchored run, each aimed at the target in `seen` that has taken
    /// the place of its own. A fault without one is unchanged.
    pub fn aim(&self, faults: &[Fault], seen: &[Target]) -> Vec<Fault> {
        let aimed = faults.iter().map(|fault| {
            let anchor = self.0.iter().find(|it| Some(it.key) == target_of(fault));
            match anchor.and_then(|anchor| successor(anchor, seen)) {
                Some(target) => with_target(fault, target.key),
                None => fault.clone(),
            }
        });
        aimed.collect()
    }
}

/// Returns the key of the message or timer that a fault hits, if it is such a fault.
pub(super) fn target_of(fault: &Fault) -> Option<TargetKey> {
    match *fault {
        Fault::Lose { message }
        | Fault::Duplicate { message, .. }
        | Fault::Delay { message, .. } => Some(TargetKey::Message(message)),
        Fault::Late { timer, .. } => Some(TargetKey::Timer(timer)),
        _ => None,
    }
}

fn with_target(fault: &Fault, key: TargetKey) -> Fault {
    let mut fault = fault.clone();
    match (&mut fault, key) {
        (
            Fault::Lose { message }
            | Fault::Duplicate { message, .. }
            | Fault::Delay { message, .. },
            TargetKey::Message(key),
        ) => *message = key,
        (Fault::Late { timer, .. }, TargetKey::Timer(key)) => *timer = key,
        _ => {}
    }
    fault
}

/// Of the targets in the anchor's position, returns the one that resembles it most.
fn successor<'s>(anchor: &Target, seen: &'s [Target]) -> Option<&'s Target> {
    let in_position = seen.iter().filter(|it| it.position == anchor.position);
    // Of equally good targets, `max_by_key` takes the last.
    in_position
        .rev()
        .max_by_key(|it| (it.key == anchor.key, likeness(&anchor.text, &it.text)))
}

/// Counts the names that two texts have in the same places, and then the numbers. Names, such as
/// variants and keys, are less likely than numbers to change when a call is removed.
fn likeness(one: &str, other: &str) -> (usize, usize) {
    let shared = words(one).zip(words(other)).filter(|(a, b)| a == b);
    let (numbers, names): (Vec<_>, Vec<_>) =
        shared.partition(|(word, _)| word.starts_with(|it: char| it.is_ascii_digit()));
    (names.len(), numbers.len())
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::likeness;

    #[test]
    fn the_same_key_counts_for_more_than_the_same_numbers() {
        let original = r#"Store { id: 5, version: 3, key: "x" }"#;
        let renumbered = likeness(original, r#"Store { id: 4, version: 2, key: "x" }"#);

        assert!(renumbered > likeness(original, r#"Store { id: 5, version: 3, key: "y" }"#));
        assert!(renumbered > likeness(original, r#"Query { id: 5, version: 3, key: "x" }"#));
    }
}
