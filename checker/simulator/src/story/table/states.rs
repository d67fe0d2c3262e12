//! Reads the learner's states before and after the rows that a table has kept.

use std::collections::BTreeMap;
use std::fmt::{self, Debug, Write};
use std::mem::take;
use std::ops::Range;

use formats::table::{StateChange, Unreadable};

use super::abridge::abridged;
use crate::basics::panics::catch;
use crate::basics::pulse;
use crate::basics::sorting::in_order;

/// The longest `Debug` text that is read, in bytes.
const LARGEST: usize = 512 * 1024;
/// The bytes of stack that a `Debug` may use. One that follows a cycle would otherwise overflow it.
const STACK: usize = 256 * 1024;

/// `Debug` texts by the names of their values.
type Texts = BTreeMap<Option<String>, String>;

#[derive(Default)]
pub(super) struct States {
    /// The numbers that each row of the table stands for.
    rows: Vec<Range<u64>>,
    /// The number of the latest row.
    number: u64,
    /// The states before that row, and after it.
    before: Texts,
    after: Texts,
    changes: Vec<Vec<StateChange>>,
    problem: Option<Unreadable>,
}

impl States {
    pub fn of_rows(rows: Vec<Range<u64>>) -> States {
        States {
            changes: vec![Vec::new(); rows.len()],
            rows,
            ..States::default()
        }
    }

    /// Returns the index of the table's row that stands for this number.
    fn index_of(&self, number: u64) -> Option<usize> {
        let index = self.rows.partition_point(|row| row.end <= number);
        self.rows.get(index)?.contains(&number).then_some(index)
    }

    /// Returns whether one of the table's rows ends here, or the next one begins.
    pub fn is_wanted(&self) -> bool {
        self.problem.is_none() && self.index_of(self.number) != self.index_of(self.number + 1)
    }

    pub fn note(&mut self, name: Option<String>, text: Result<String, Unreadable>) {
        match text {
            Ok(text) if self.before.contains_key(&name) => drop(self.after.insert(name, text)),
            Ok(text) => drop(self.before.insert(name, text)),
            Err(problem) => self.problem = Some(problem),
        }
    }

    pub fn restart(&mut self) {
        self.before.clear();
        self.after.clear();
    }

    pub fn next_row(&mut self) {
        self.close_row();
        self.number += 1;

        // What changes in an unrecorded row must not show in the next recorded one.
        if self.index_of(self.number).is_none() {
            self.restart();
        }
    }

    fn close_row(&mut self) {
        for (name, after) in take(&mut self.after) {
            let before = self.before.insert(name.clone(), after.clone());
            if let Some(before) = before.filter(|before| *before != after)
                && let Some(index) = self.index_of(self.number)
            {
                let [before, after] = abridged(&before, &after);
                self.changes[index].push(StateChange {
                    name,
                    before,
                    after,
                });
            }
        }
    }

    /// Returns the changes of each row.
    pub fn finish(mut self) -> Result<Vec<Vec<StateChange>>, Unreadable> {
        self.close_row();
        match self.problem {
            Some(problem) => Err(problem),
            None if self
                .rows
                .last()
                .is_some_and(|last| last.end != self.number + 1) =>
            {
                Err(Unreadable::ChangesTheRun)
            }
            None => Ok(self.changes),
        }
    }
}

/// Returns the `Debug` text of a value on one line. Its maps and sets are sorted, because a `HashMap` has a different order
/// in every run.
pub(super) fn read(value: &dyn Debug) -> Result<String, Unreadable> {
    pulse::now();
    let mut limited = Limited {
        text: String::new(),
        stack_start: stack_address(),
        is_full: false,
    };
    let result = catch(|| write!(limited, "{value:?}"));

    match result {
        _ if limited.is_full => Err(Unreadable::TooLarge),
        Ok(Ok(())) => Ok(in_order(
            &limited.text.replace(char::is_control, " "),
            false,
        )),
        // `format!` would panic on an error, too.
        Ok(Err(fmt::Error)) | Err(_) => Err(Unreadable::Panics),
    }
}

/// A text that refuses to grow beyond [`LARGEST`] and [`STACK`].
struct Limited {
    text: String,
    stack_start: usize,
    is_full: bool,
}

impl Write for Limited {
    fn write_str(&mut self, more: &str) -> fmt::Result {
        self.is_full |= self.text.len() + more.len() > LARGEST;
        self.is_full |= stack_address().abs_diff(self.stack_start) > STACK;
        if self.is_full {
            return Err(fmt::Error);
        }
        self.text.push_str(more);
        Ok(())
    }
}

fn stack_address() -> usize {
    let local = 0_u8;
    std::ptr::from_ref(std::hint::black_box(&local)).addr()
}
