//! The keys of the progress file that the released type `Progress` has no fields for.

use std::collections::{BTreeMap, BTreeSet};

use course::diagnostics::problem::Problem;
use course::diagnostics::source::Source;
use course::manifest::table::{Keys, Reader};
use toml_edit::{Array, DocumentMut, Item, TomlError, value};

use super::document::{set, set_or_remove};
use super::parse::names;

/// More of a reader's progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Extras {
    /// The exercise that was current until a route led away from it.
    pub before_route: Option<String>,
    /// The questions that were missed, and then answered right before they were due. They stay in the first box.
    pub corrected: BTreeSet<String>,
    /// More about each exercise, by its id.
    pub exercises: BTreeMap<String, RecordExtras>,
}

/// More keys of an exercise's record. Only milestones have them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RecordExtras {
    /// The design that the code started from, in words, unless the reader's own design has passed, too.
    pub passed_from: Option<String>,
    /// The earliest step that failed when it was last graded.
    pub step: Option<u64>,
}

impl Extras {
    pub(super) fn parse(source: &Source) -> Result<Extras, Vec<Problem>> {
        if source.text.is_empty() {
            return Ok(Extras::default());
        }
        Reader::parse(source, Keys::Any, |top| {
            let mut exercises = BTreeMap::new();
            top.table("exercise", "[exercise]", Keys::Any, |records| {
                records.each_table("[exercise.<id>]", Keys::Any, |id, table| {
                    let record = RecordExtras {
                        passed_from: table.optional_text("passed-from").map(|(text, _)| text),
                        step: table
                            .optional_number("step", 1..=1_000)
                            .map(|(step, _)| step),
                    };
                    exercises.insert(id.to_owned(), record);
                });
                Some(())
            });

            Some(Extras {
                exercises,
                before_route: top.optional_text("before-route").map(|(id, _)| id),
                corrected: names(top, "corrected"),
            })
        })
    }

    /// Writes them into the text of a progress file.
    pub(super) fn edit(&self, text: &str) -> Result<String, TomlError> {
        let mut document: DocumentMut = text.parse()?;
        let top = document.as_table_mut();
        set_or_remove(top, "before-route", self.before_route.as_deref());
        match self.corrected.is_empty() {
            true => drop(top.remove("corrected")),
            false => set(top, "corrected", value(Array::from_iter(&self.corrected))),
        }

        for (id, record) in &self.exercises {
            let records = top.get_mut("exercise").and_then(Item::as_table_like_mut);
            let Some(table) = records.and_then(|it| it.get_mut(id)?.as_table_like_mut()) else {
                continue;
            };
            set_or_remove(table, "passed-from", record.passed_from.as_deref());
            match record.step {
                Some(step) => set(table, "step", value(step as i64)),
                None => drop(table.remove("step")),
            }
        }
        Ok(document.to_string())
    }
}
