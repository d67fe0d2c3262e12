//! Turns the paths on the command line into one submission per student.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::slice;

use super::claims::claims;
use super::collect::{Options, collect};
use super::ownership::sent;
use super::{Contents, Finder, Owners, Ownership, Submission, Work, attempts};
use crate::decisions::{Deadline, Decisions};
use crate::identity::{Enrolled, key};
use crate::line::Line;
use crate::register::{Claim, Register, Seat};
use course::error::Result;

/// How to read the paths, and what is known already.
#[derive(Clone, Copy, Default)]
pub struct Reading<'a> {
    /// Whether each path is one student's, whatever it looks like.
    pub one_each: bool,
    /// Attempts after this time are late.
    pub due: Option<&'a str>,
    /// The folder of results, which may lie among the submissions.
    pub out: Option<&'a Path>,
    /// The gradebook.
    pub lines: &'a [Line],
    /// The roster.
    pub enrolled: Option<&'a Enrolled>,
    /// The instructor's table.
    pub owners: Option<&'a Owners>,
    /// The instructor's deadlines and groups.
    pub decisions: Option<&'a Decisions>,
}

/// Who handed in.
pub struct Submissions {
    /// The submissions, sorted by student.
    pub submissions: Vec<Submission>,
    /// The hand-ins that they consist of, and those that are nobody's.
    pub entries: Vec<Ownership>,
    /// The decisions, each with its student.
    pub decisions: Decisions,
    /// What was skipped or guessed, in sentences.
    pub notes: Vec<String>,
    /// Whether the instructor has named a table.
    pub has_table: bool,
    /// The rows that the gradebook has.
    rows: BTreeSet<String>,
    /// The ids on the roster and in the gradebook.
    pub(super) known: BTreeSet<String>,
}

impl Submissions {
    /// The students at these paths.
    ///
    /// # Errors
    /// If a path does not exist, if Gradescope's list of students cannot be read, or if a row of the instructor's makes no
    /// sense.
    pub fn discover(
        paths: &[PathBuf],
        finder: &Finder<'_>,
        reading: Reading<'_>,
    ) -> Result<Submissions> {
        let (nobody, no_table, exercises) = (Enrolled::default(), Owners::default(), finder.ids());
        let owners = reading.owners.unwrap_or(&no_table);
        let mut register = Register::new(
            reading.lines,
            reading.enrolled.unwrap_or(&nobody),
            &exercises,
        );
        let known = register.keys();
        let options = Options {
            one_each: reading.one_each,
            out: reading.out,
        };
        let found = collect(paths, &finder.clues, options, &|id| {
            known.contains(&key(id))
        })?;
        let mut notes = found.notes;
        let (hand_ins, told): (Vec<_>, Vec<_>) =
            owners.tell(found.hand_ins, &mut notes)?.into_iter().unzip();
        let rows = reading
            .lines
            .iter()
            .map(|line| line.student.clone())
            .collect();
        let (claims, claimed) = claims(&hand_ins, found.is_listed, &rows);
        let seats = register.seat(&claims);
        let mut entries = Vec::new();
        for ((hand_in, told), own) in hand_ins.into_iter().zip(told).zip(claimed) {
            let own: Vec<(&Claim, &Seat)> = own
                .iter()
                .map(|index| (&claims[*index], &seats[*index]))
                .collect();
            let mut entry = Ownership::detected(hand_in, &own, &mut register);
            entry.is_guess &= !reading.one_each;
            match told {
                Some(told) => entry.follow(told, &own, &mut register)?,
                None if owners.table().is_some() => entry.is_unlisted = true,
                None => {}
            }
            for share in &mut entry.shares {
                let person = register
                    .enrolled
                    .sender(&share.member.identity, &exercises)
                    .only();
                share.listed = person.map(|person| register.labels(&[person]).concat());
            }
            entries.push(entry);
        }
        let mut decisions = reading.decisions.cloned().unwrap_or_default();
        notes.extend(decisions.resolve(&mut register)?);
        let graded: Vec<&Ownership> = entries.iter().filter(|entry| !entry.is_unlisted).collect();
        let mut submissions = submissions(&graded, entries.len() == 1, &decisions, &exercises);
        for submission in &mut submissions {
            for exercise in &exercises {
                let deadline = decisions.deadline(&submission.student, exercise, reading.due);
                submission
                    .deadlines
                    .insert((*exercise).to_owned(), deadline);
            }
        }
        Ok(Submissions {
            submissions,
            entries,
            decisions,
            notes,
            has_table: owners.table().is_some(),
            rows,
            known,
        })
    }

    /// Each student's deadline for each exercise.
    pub(crate) fn deadlines(&self) -> impl Iterator<Item = &Deadline> {
        let submissions = self.submissions.iter();
        submissions.flat_map(|submission| submission.deadlines.values())
    }

    /// The hand-ins that are not graded, although the instructor has not said so.
    pub fn unowned(&self) -> impl Iterator<Item = &Ownership> {
        let attempts = self
            .submissions
            .iter()
            .flat_map(|submission| &submission.attempts);
        let graded: BTreeSet<&String> =
            attempts.flat_map(|attempt| &attempt.origin.paths).collect();
        let entries = self.entries.iter();
        entries.filter(move |entry| !entry.is_skipped && !graded.contains(&entry.hand_in.path))
    }

    /// The paths of the hand-ins about which the instructor's table overrules the download.
    pub(crate) fn corrected_paths(&self) -> BTreeSet<&str> {
        let corrected = self.entries.iter().filter(|entry| entry.is_changed);
        corrected.map(Ownership::path).collect()
    }

    /// Whether a line of the gradebook is for a hand-in that is now someone else's, or nobody's. `work` is what was graded.
    pub fn is_misplaced(&self, line: &Line, work: impl Fn() -> Option<Work>) -> bool {
        let Some(origin) = &line.origin else {
            return false;
        };
        let place = self
            .submissions
            .binary_search_by(|one| one.student.cmp(&line.student));
        let own = place.ok().map(|place| &self.submissions[place]);
        let is_moved = |entry: &&Ownership| {
            let path = entry.path();
            let is_inside = |start: &String| {
                path.strip_prefix(start)
                    .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
            };
            // Without the worksheet that named its members, a group's folder looks like a new student's.
            let is_group = origin.shared
                && entry.place.is_none()
                && entry.students().all(|row| !self.rows.contains(row));
            origin.paths.iter().any(is_inside)
                && !is_group
                && entry.is_settled()
                && origin.uploader == entry.uploader()
                && !own.is_some_and(|own| own.has(path, &line.exercise))
        };
        // Another download can have other work at the same path.
        let has_it = |entry: &Ownership| {
            let has_all = |work: Work| {
                let contents = Contents::of(slice::from_ref(&entry.hand_in.part));
                contents.has(&work.root) && work.others.values().all(|text| contents.has(text))
            };
            line.basis.file.is_none() || work().is_some_and(has_all)
        };
        self.entries.iter().filter(is_moved).any(has_it)
    }
}

/// Each student's attempts, including those of the other members of their groups.
fn submissions(
    entries: &[&Ownership],
    is_alone: bool,
    decisions: &Decisions,
    exercises: &[&str],
) -> Vec<Submission> {
    let new = |student: &str, called: &str| Submission {
        student: student.to_owned(),
        called: called.to_owned(),
        attempts: Vec::new(),
        deadlines: BTreeMap::new(),
    };
    let mut all = BTreeMap::<&str, Submission>::new();
    for entry in entries {
        for share in &entry.shares {
            let row = share.member.row.as_str();
            let own = all.entry(row).or_insert_with(|| new(row, &share.called));
            own.attempts.push(entry.attempt(share, is_alone));
        }
    }
    for own in all.values_mut() {
        own.attempts = attempts::joined(std::mem::take(&mut own.attempts));
    }
    let mut shared = Vec::new();
    for exercise in exercises {
        for group in decisions.groups(exercise) {
            for (member, other) in group
                .iter()
                .flat_map(|member| group.iter().map(move |other| (*member, *other)))
            {
                let theirs = all.get_mut(&*other.row).filter(|_| member != other);
                for attempt in theirs.into_iter().flat_map(|theirs| &mut theirs.attempts) {
                    attempt.origin.shared = true;
                    let mut copy = attempt.clone();
                    let (number, late) = copy
                        .sender
                        .take()
                        .map_or((None, None), |sender| (sender.attempt, sender.late));
                    copy.sender = sent(&member.row, member.sender.as_ref(), number, late);
                    (copy.origin.identity, copy.origin.feedback) = (member.identity.clone(), None);
                    copy.exercise = Some((*exercise).to_owned());
                    shared.push((member.row.as_str(), copy));
                }
            }
        }
    }
    for (row, attempt) in shared {
        all.entry(row)
            .or_insert_with(|| new(row, decisions.called(row).unwrap_or(row)))
            .attempts
            .push(attempt);
    }
    all.values_mut()
        .for_each(|own| attempts::sort(&mut own.attempts));
    all.into_values().collect()
}
