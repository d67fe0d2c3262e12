//! What the commands read from a folder of results before they change it, and what they write when they end.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;

use super::print::say;
use crate::confine::Level;
use crate::decisions::{DECISIONS, Decisions};
use crate::gradebook;
use crate::gradebook::{Archive, Cell, Gradebook};
use crate::grades_file::GRADES;
use crate::identity::Enrolled;
use crate::interview;
use crate::ledger::Ledger;
use crate::line::Line;
use crate::register::Register;
use crate::report::{About, Unassigned};
use crate::roster::{self, Doubts, Results, Roster};
use crate::sanitize::name;
use crate::seal::Secret;
use crate::unmatched::Unmatched;
use crate::unmatched_search::{Entry, Search};
use crate::write;
use crate::written::Written;
use course::error::{Error, Result};
use course::model::{Course, Exercise};

/// What is known about a class.
pub struct Term<'a> {
    pub folder: &'a Path,
    pub lines: Vec<Line>,
    pub decisions: Decisions,
    /// The roster that this run was given.
    pub roster: Option<Roster>,
    /// Its students, or else those of the last one.
    pub enrolled: Enrolled,
    /// The results to leave out of the import.
    pub doubts: Doubts,
    /// Whether the folder is a shard's. It has only some of the roster's students, so it is for
    /// the merge to fill in the roster.
    pub is_shard: bool,
    /// The cells for which this run has brought a submission.
    pub new_cells: BTreeSet<Cell>,
    /// The paths of this run's hand-ins that have no owner.
    pub ungraded: Vec<String>,
}

/// A gradebook as a command has left it.
pub struct Finished {
    pub lines: Vec<Line>,
    pub unmatched: Vec<Unmatched>,
}

/// The lines in a folder of results; none if it has no gradebook.
pub fn lines(folder: &Path) -> Result<Vec<Line>> {
    let path = folder.join(GRADES);
    match path.exists() {
        true => gradebook::read_lines(&path),
        false => Ok(Vec::new()),
    }
}

impl<'a> Term<'a> {
    pub fn read(
        course: &Course,
        folder: &'a Path,
        lines: Vec<Line>,
        roster: Option<Roster>,
    ) -> Result<Term<'a>> {
        let enrolled = roster.as_ref().map(Roster::enrolled);
        Ok(Term {
            folder,
            lines,
            decisions: Decisions::read(&folder.join(DECISIONS), course)?,
            enrolled: enrolled.map_or_else(|| roster::remembered(folder), Ok)?,
            roster,
            doubts: Doubts::new(),
            is_shard: false,
            new_cells: BTreeSet::new(),
            ungraded: Vec::new(),
        })
    }

    /// Locks the folder for as long as the ledger lives.
    pub fn open(&self, secret: &Secret) -> Result<(Ledger, Gradebook)> {
        let ledger = Ledger::open(self.folder, secret)?;
        let book = Gradebook::open(self.folder, secret)?;
        if self.lines != lines(self.folder)? {
            return Err(Error::Usage(format!(
                "another run has just changed the results in `{}`\nRun the command again.",
                self.folder.display()
            )));
        }
        Ok((ledger, book))
    }

    /// The attempts that were kept. `decisions` are those from before this command.
    pub fn archive(&self, book: &Gradebook, decisions: &Decisions) -> Result<Archive> {
        let mut decisions = decisions.clone();
        // The command itself reports what is wrong with a decision.
        let _ = decisions.resolve(&mut Register::new(&self.lines, &self.enrolled, &[]));
        Archive::open(book, &decisions)
    }

    /// The unmatched work among these cells, which are those of the whole gradebook.
    pub fn unmatched(&self, entries: &[Entry], decisions: &Decisions) -> Result<Vec<Unmatched>> {
        let search = Search {
            enrolled: &self.enrolled,
            roster: self.roster.as_ref(),
            decisions,
            written: &Written::load(self.folder)?,
        };
        let mut unmatched = search.run(entries);

        // A shard's earlier results are settled in the merged gradebook, which it cannot see.
        unmatched.retain(|work| work.is_new || !self.is_shard);
        Ok(unmatched)
    }

    /// Writes the gradebook and all reports. `students` are those whose cells in the roster may change;
    /// `None` for all.
    pub fn finish(
        &mut self,
        course: &Course,
        book: Gradebook,
        graded: &[&Exercise],
        level: Level,
        students: Option<&BTreeSet<&str>>,
        out: &mut dyn Write,
    ) -> Result<Finished> {
        let lines = book.close()?;
        // Rows may have come and gone. What is wrong with a decision has been said before.
        let _ = self
            .decisions
            .resolve(&mut Register::new(&lines, &self.enrolled, &[]));
        let applied = self.decisions.applied(&lines);
        let rows: BTreeSet<&str> = applied.iter().map(|line| line.student.as_str()).collect();
        let columns = course.exercises().filter(|exercise| {
            graded.contains(exercise) || applied.iter().any(|line| line.exercise == exercise.id)
        });
        let mut about = About::new(course, columns, level, rows.len()).as_graded(&lines);
        about.decisions = self.decisions.clone();

        let entry = |line: &Line| {
            let cell = (line.student.clone(), line.exercise.clone());
            Entry::graded(line, self.new_cells.contains(&cell))
        };
        let entries: Vec<Entry> = applied.iter().map(entry).collect();
        let unmatched = self.unmatched(&entries, &self.decisions)?;

        if let Some(roster) = self.roster.as_ref().filter(|_| !self.is_shard) {
            let results = Results {
                lines: &applied,
                decisions: &self.decisions,
                students,
            };
            roster.fill(&self.doubts, &unmatched, results, self.folder, out)?;
        }
        let is_meant = |line: &&Line| {
            students.is_none_or(|all| all.contains(&*line.student))
                && (graded.is_empty() || graded.iter().any(|it| it.id == line.exercise))
        };
        tell_caps(lines.iter().filter(is_meant), &self.decisions, out)?;
        if let Some(moved) = interview::move_outdated(self.folder, &self.lines, &lines)? {
            say(out, &moved)?;
        }
        let unassigned = Unassigned {
            unmatched: &unmatched,
            ungraded: &self.ungraded,
        };
        if let Some(copy) = write::write(&lines, &about, unassigned, self.folder)? {
            let edited = format!(
                "grades.csv had been edited, and has been regenerated. Your version is `{}`. To change points permanently, use `grade decide`.",
                copy.display()
            );
            say(out, &edited)?;
        }
        Ok(Finished { lines, unmatched })
    }
}

/// Names the results that a cap lowers, and those that are too old to tell.
fn tell_caps<'l>(
    lines: impl Iterator<Item = &'l Line>,
    decisions: &Decisions,
    out: &mut dyn Write,
) -> Result<()> {
    let mut unknown = BTreeSet::new();
    for line in lines {
        if let Some(cap) = decisions.capped(line) {
            let (student, exercise, points) = (name(&line.student), &line.exercise, line.points);
            say(
                out,
                &format!(
                    "Capped: {student}, {exercise}: {cap} points instead of {points}, for breaking a safety promise"
                ),
            )?;
        } else if decisions.may_escape_cap(line) {
            unknown.insert(name(&line.student));
        }
    }

    if !unknown.is_empty() {
        let students = Vec::from_iter(unknown).join("; ");
        say(
            out,
            &format!(
                "Not capped, because an earlier version has graded them: {students}. Run `grade --regrade`."
            ),
        )?;
    }
    Ok(())
}
