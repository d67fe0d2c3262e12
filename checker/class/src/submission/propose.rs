//! Proposes rows for the instructor's table of owners, from what a dry run has discovered.

use std::slice;

use super::hand_in::HandIn;
use super::owners::{checksum, piece};
use super::shape::places;
use super::{Contents, Finder, Owners, Submissions};
use crate::file_names::last;
use crate::identity::key;
use course::error::Result;

impl Owners {
    /// Adds a row for each hand-in that has none, and returns how many that were; `None` if there is no table.
    ///
    /// # Errors
    /// I/O errors.
    pub fn complete(
        &mut self,
        discovered: &Submissions,
        finder: &Finder<'_>,
    ) -> Result<Option<usize>> {
        let is_new = self.table().is_none();
        let Some(table) = &mut self.table else {
            return Ok(None);
        };
        let (is_alone, mut added) = (discovered.entries.len() == 1, 0);
        for entry in discovered
            .entries
            .iter()
            .filter(|entry| is_new || entry.is_unlisted)
        {
            let (hand_in, told) = (&entry.hand_in, entry.told());
            let (attempt, time) = (told.attempt.map(|number| number.to_string()), told.time);
            let sender = hand_in.authors.iter().map(|author| author.sender.words());
            let sender = sender.collect::<Vec<_>>().join("; ");
            let mut push = |hand_in: &HandIn, student: &str, how: &str| {
                added += 1;
                table.push(&[
                    ("path", &hand_in.path),
                    ("student", student),
                    ("attempt", attempt.as_deref().unwrap_or_default()),
                    ("time", time.as_deref().unwrap_or_default()),
                    ("match", how),
                    ("sender", &sender),
                    ("checksum", &checksum(hand_in)),
                ]);
            };
            let places = entry.is_guess.then(|| {
                places(
                    &Contents::of(slice::from_ref(&hand_in.part)),
                    finder,
                    is_alone,
                )
            });
            let places = places
                .filter(|places| places.differ)
                .unwrap_or_default()
                .paths;
            let pieces: Option<Vec<HandIn>> =
                places.iter().map(|place| piece(hand_in, place)).collect();
            match pieces {
                None => push(
                    hand_in,
                    "",
                    "unknown layout: unpack it, or enter the student",
                ),
                Some(pieces) if pieces.is_empty() => {
                    push(hand_in, &told.students.join("; "), &entry.how)
                }
                Some(pieces) => pieces.iter().for_each(|piece| match last(&piece.path) {
                    name if discovered.known.contains(&key(name)) => {
                        push(piece, name, "unknown layout: its name is an id")
                    }
                    _ => push(piece, "", "unknown layout: enter the student"),
                }),
            }
        }
        if added > 0 {
            table.save()?;
        }
        Ok(Some(added))
    }
}
