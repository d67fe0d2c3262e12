//! The list of faults in a story.

use std::mem::Discriminant;

use formats::folding::fold;

use crate::NodeId;
use crate::plan::Fault;
use crate::trace::Fate;

/// What a fault shares with those that differ from it only in their numbers.
#[derive(Clone, PartialEq)]
pub(crate) struct Likeness {
    pub variant: Discriminant<Fault>,
    pub nodes: Vec<NodeId>,
    /// The variant of its message or timer.
    pub subject: Option<String>,
    /// What became of a late message.
    pub fate: Option<Discriminant<Fate>>,
    /// Whether it has the option of its variant, such as a crash at a sync.
    pub is_special: bool,
    /// Whether it ever ends.
    pub has_length: bool,
}

/// What a line can be folded with.
#[derive(Clone, PartialEq)]
enum Group {
    Alike(Likeness),
    /// Only itself, at this place in the list.
    Alone(usize),
}

/// Faults in words. A line can sum up several.
#[derive(Default)]
pub(crate) struct FaultList {
    lines: Vec<(Group, String)>,
    count: usize,
}

impl FaultList {
    /// Returns a list with one fault per line.
    pub fn of_lines(lines: Vec<String>) -> FaultList {
        let mut list = FaultList::default();
        list.push_unique(lines);
        list
    }

    pub fn push(&mut self, likeness: Likeness, line: String) {
        self.lines.push((Group::Alike(likeness), line));
        self.count += 1;
    }

    /// Adds faults that are like no other.
    pub fn push_unique(&mut self, lines: impl IntoIterator<Item = String>) {
        for line in lines {
            self.lines.push((Group::Alone(self.lines.len()), line));
            self.count += 1;
        }
    }

    /// Replaces the first faults with one line, so that at most `most` lines remain.
    pub fn sum_up_first(&mut self, most: usize) {
        if self.lines.len() <= most {
            return;
        }

        let first = self.lines.len() - most + 1;
        let line = format!("the scenario prepares this with {first} earlier faults");
        self.lines.splice(..first, [(Group::Alone(0), line)]);
    }

    /// Adds one line for this many faults that a script has caused.
    pub fn add_scripted(&mut self, count: usize) {
        let line = match count {
            0 => return,
            1 => "the scenario adds 1 scripted fault".to_owned(),
            _ => format!("the scenario adds {count} scripted faults"),
        };
        self.lines.push((Group::Alone(self.lines.len()), line));
        self.count += count;
    }

    /// Returns the number of faults that the lines stand for.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Returns a shorter list, if this one is too long to read.
    pub fn folded(&self) -> Option<Vec<String>> {
        fold(&self.lines)
    }

    pub fn into_lines(self) -> Vec<String> {
        self.lines.into_iter().map(|(_, line)| line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn size_of_cluster(last: usize) -> Likeness {
        let last = NodeId::new(last);
        Likeness {
            variant: std::mem::discriminant(&Fault::ClusterSize { last }),
            nodes: vec![last],
            subject: None,
            fate: None,
            is_special: false,
            has_length: false,
        }
    }

    #[test]
    fn faults_that_are_summed_up_still_count() {
        let mut list = FaultList::of_lines(["a", "b", "c", "d"].map(str::to_owned).into());
        list.sum_up_first(2);
        list.add_scripted(5);

        assert_eq!(list.count(), 9);
        assert_eq!(
            list.into_lines(),
            [
                "the scenario prepares this with 3 earlier faults",
                "d",
                "the scenario adds 5 scripted faults"
            ]
        );
    }

    #[test]
    fn only_a_long_list_is_folded() {
        let mut list = FaultList::default();
        for number in 0..6 {
            list.push(size_of_cluster(number % 2), format!("fault {number}"));
        }
        assert_eq!(list.folded(), None);

        list.push_unique(["another".to_owned()]);
        assert_eq!(
            list.folded().unwrap(),
            [
                "fault 0 (and 2 more like it)",
                "fault 1 (and 2 more like it)",
                "another"
            ]
        );
    }
}
