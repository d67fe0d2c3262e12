//! What a hint is about, which decides when it is given. In a manifest, a hint is only a text, so
//! its words must tell.

use std::collections::BTreeSet;

use formats::Family;

/// The words of hints that only make sense if one of these faults is in the story.
const MEANT: [(&[Family], &[&str]); 6] = [
    (
        &[Family::Clock],
        &["clocks can differ", "clocks differ", "skew"],
    ),
    (&[Family::Crash], &["crash", "restart"]),
    (&[Family::Partition], &["cut off", "partition"]),
    (&[Family::Pause], &["pause"]),
    // With its space, so that "familiar" does not count.
    (&[Family::Lie], &[" liar"]),
    (
        &[Family::Loss, Family::Partition, Family::Crash],
        &[
            "is lost",
            "was lost",
            "be lost",
            "got lost",
            "get lost",
            "lost message",
        ],
    ),
];

/// What a hint is about.
#[derive(Debug)]
pub struct HintTopics {
    /// The steps of a milestone that it helps with.
    pub steps: Vec<u64>,
    /// For each fault that it mentions, the families that can cause it.
    pub(crate) faults: Vec<&'static [Family]>,
}

impl HintTopics {
    /// The topics of a hint in a manifest.
    pub fn of(hint: &str) -> HintTopics {
        let lowercase = hint.to_lowercase();
        let mentioned = MEANT
            .iter()
            .filter(|(_, words)| words.iter().any(|word| lowercase.contains(word)));

        // A line begins like `Stage 3:`, `Stages 2 and 3:` or `Step 3:`.
        let labels = hint.lines().filter_map(|line| {
            let rest = line.strip_prefix("Stage").or(line.strip_prefix("Step"))?;
            rest.split_once(':')
        });
        let words = labels.flat_map(|(label, _)| label.split([' ', ',']));

        HintTopics {
            steps: words.filter_map(|word| word.parse().ok()).collect(),
            faults: mentioned.map(|(families, _)| *families).collect(),
        }
    }

    /// Whether the hint mentions only faults that are in a story with these families.
    pub(super) fn fit(&self, seen: &BTreeSet<Family>) -> bool {
        let mut faults = self.faults.iter();
        faults.all(|causes| causes.iter().any(|family| seen.contains(family)))
    }
}
