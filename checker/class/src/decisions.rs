//! What an instructor has decided: overrides, deadlines, extensions, groups, and caps for unsafe code.
//!
//! Decisions are the rows of a CSV file among the results, which every run reads. They never change a sealed line, so deleting
//! a row brings back what the checker found.

use std::collections::BTreeMap;
use std::path::Path;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization;

use crate::line::{Finding, Line};
use crate::points::Points;
use crate::register::{Member, Register};
use crate::sanitize::name;
use crate::sender::Sender;
use crate::table::{Cells, Table, damage, refusal};
use crate::time::{Moment, Round};
use checker::cli::Count;
use course::error::{Error, Result};
use course::model::Course;

/// The name of the file.
pub const DECISIONS: &str = "decisions.csv";

/// The columns of the file.
pub const COLUMNS: [&str; 7] = [
    "student", "exercise", "points", "due", "count", "group", "reason",
];

/// One more column, which a file has only if it is used.
const SAFETY_CAP: &str = "safety-cap";

/// The cap, in percent, that is the same as none.
pub(crate) const FULL_CAP: u8 = 100;

/// Where to read about the policies that no decision can express.
const OTHER_POLICIES: &str = "\
For other grading policies, see \"Late penalties and extra credit\" in
book/src/grading-a-class.md.";

/// All decisions; none by default.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Decisions {
    table: Table,
    all: Vec<Decision>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Decision {
    /// Its row, in words.
    place: String,
    /// As it is written; `None` for the whole class.
    student: Option<String>,
    /// Who that is, once it is known.
    member: Option<Member>,
    /// `None` for every exercise.
    exercise: Option<String>,
    points: Option<Points>,
    /// The points for a full solution of the exercise.
    possible: u32,
    due: Option<String>,
    count: Option<Count>,
    group: Option<String>,
    /// In percent of the exercise's points.
    safety_cap: Option<u8>,
    reason: String,
}

/// One student's deadline for one exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Deadline {
    /// The time, if there is one, as in `2026-10-01 23:59:59`. An offset or the name of a zone may follow.
    pub due: Option<String>,
    /// Whether it is the student's own.
    pub is_extended: bool,
    /// Whether late attempts do not count.
    pub is_strict: bool,
}

impl Deadline {
    /// Whether an attempt is late, if that is known. Canvas gives no time, so its word holds unless there is an extension.
    /// `utc_offset` is that of the sender's time. Unless both times have a zone, they are compared
    /// as they are written.
    pub fn is_late(&self, sender: &Sender, utc_offset: Option<&str>) -> Option<bool> {
        match sender.time().zip(self.moment()) {
            Some((time, due)) => Some(Moment::stamp(time, utc_offset).compare(&due).is_gt()),
            None => sender.late.filter(|_| !self.is_extended),
        }
    }

    /// Whether the attempt of a result is late, if that is known.
    pub(crate) fn is_result_late(&self, line: &Line) -> Option<bool> {
        self.is_late(line.sender.as_ref()?, line.utc_offset())
    }

    /// Whether both have a time, and this one is earlier.
    pub(crate) fn is_before(&self, other: &Deadline) -> bool {
        let times = self.moment().zip(other.moment());
        times.is_some_and(|(own, theirs)| own.compare(&theirs).is_lt())
    }

    /// Whether an attempt can count under this deadline that is too late under the other.
    pub(crate) fn admits_more_than(&self, other: &Deadline) -> bool {
        let is_later = self.due != other.due && !self.is_before(other);
        // Any extension overrules Canvas's word.
        let is_newly_extended = self.is_extended && !other.is_extended;
        other.is_strict && (!self.is_strict || is_later || is_newly_extended)
    }

    /// The time, if there is one.
    pub(crate) fn moment(&self) -> Option<Moment> {
        Moment::read(self.due.as_deref()?, Round::Up).ok()
    }
}

impl Decision {
    fn read(row: Cells<'_>, course: &Course) -> Result<Decision> {
        let exercise = row.get("exercise").map(|id| course::select(course, id));
        let exercise = exercise
            .transpose()
            .map_err(|error| row.error(error.into_reason().trim_end()))?;
        let possible = exercise.map_or(0, |exercise| exercise.points());
        let [student, group, reason] = ["student", "group", "reason"].map(|name| row.get(name));
        let points = row.get("points").map(|text| match Points::read(text) {
            _ if student.is_none() || exercise.is_none() || reason.is_none() => Err(
                "points need a student, an exercise and a reason\nAdd what is missing.".to_owned(),
            ),
            Some(points) if points <= possible.into() => Ok(points),
            _ => Err(format!(
                "`{text}` is not a number from 0 to {possible}, with at most two decimals\n\
                 Give the exercise's points. The import scales them to the platform's.\n\
                 {OTHER_POLICIES}"
            )),
        });
        let due = row.get("due").map(|text| Moment::read(text, Round::Up));
        let safety_cap = row.get(SAFETY_CAP).map(read_percent);
        let count = row.get("count").map(|text| {
            let count = Count::from_str(text, true);
            count.map_err(|_| {
                format!("`{text}` is not an attempt to count\nWrite `on-time` or `latest`.\n{OTHER_POLICIES}")
            })
        });
        if group.is_some() && student.is_none() {
            return Err(row.error("a group needs a student\nGive each member a row."));
        }
        if points.is_none()
            && due.is_none()
            && count.is_none()
            && group.is_none()
            && safety_cap.is_none()
        {
            return Err(row.error(
                "it has nothing in the columns `points`, `due`, `count`, `group` and `safety-cap`\nRestore these headers, or delete the row.",
            ));
        }
        let refused = |problem: String| row.error(&problem);
        Ok(Decision {
            place: row.place(),
            student: student.map(str::to_owned),
            member: None,
            exercise: exercise.map(|exercise| exercise.id.clone()),
            points: points.transpose().map_err(refused)?,
            possible,
            due: due.transpose().map_err(refused)?.map(|due| due.to_string()),
            safety_cap: safety_cap.transpose().map_err(refused)?,
            count: count.transpose().map_err(refused)?,
            group: group.map(|name| name.nfkc().collect::<String>().to_lowercase()),
            reason: reason.unwrap_or_default().to_owned(),
        })
    }

    fn is_on(&self, exercise: &str) -> bool {
        self.exercise.as_ref().is_none_or(|own| own == exercise)
    }

    fn row(&self) -> Option<&str> {
        Some(&self.member.as_ref()?.row)
    }
}

impl Decisions {
    /// The decisions in a file; none if it does not exist. They apply to nobody until [`Decisions::resolve`].
    ///
    /// # Errors
    /// If the file cannot be read, or a row makes no sense.
    pub fn read(path: &Path, course: &Course) -> Result<Decisions> {
        let table = Table::open(path, &COLUMNS[..2])?;
        let all = table.rows().map(|row| Decision::read(row, course));
        let all = all.collect::<Result<_>>()?;
        Ok(Decisions { table, all })
    }

    /// Adds a row with these cells, in the order of [`COLUMNS`].
    ///
    /// # Errors
    /// If it makes no sense.
    pub fn add(&mut self, cells: [&str; 7], course: &Course) -> Result<()> {
        let cells: Vec<(&str, &str)> = COLUMNS.into_iter().zip(cells).collect();
        self.add_cells(&cells, course)
    }

    /// Adds a row with a cap. An empty `student` or `exercise` stands for all.
    pub(crate) fn add_safety_cap(
        &mut self,
        student: &str,
        exercise: &str,
        percent: u8,
        reason: &str,
        course: &Course,
    ) -> Result<()> {
        let percent = percent.to_string();
        let cells = COLUMNS
            .into_iter()
            .zip([student, exercise, "", "", "", "", reason]);
        self.add_cells(
            &Vec::from_iter(cells.chain([(SAFETY_CAP, &*percent)])),
            course,
        )
    }

    fn add_cells(&mut self, cells: &[(&str, &str)], course: &Course) -> Result<()> {
        self.table.push(cells);
        let row = self.table.rows().last();
        let decision = row.map(|row| Decision::read(row, course)).transpose();
        // The row is not in the file yet, so its number would mislead.
        self.all.extend(decision.map_err(|error| {
            let text = error.render(false);
            Error::Usage(
                text.split_once('\n')
                    .map_or(&*text, |(_, why)| why)
                    .trim_end()
                    .to_owned(),
            )
        })?);
        Ok(())
    }

    /// Adds the decisions of another folder that hold for the whole class. Returns whether that changes anything, and whether
    /// there are others.
    ///
    /// # Errors
    /// As for [`Decisions::add`].
    pub fn adopt(&mut self, other: &Decisions, course: &Course) -> Result<(bool, bool)> {
        let (before, mut has_others) = (self.all.len(), false);
        for row in other.table.rows() {
            let cells = |row: Cells<'_>| -> Vec<(&str, String)> {
                let names = COLUMNS
                    .into_iter()
                    .chain(row.get(SAFETY_CAP).map(|_| SAFETY_CAP));
                names
                    .map(|name| (name, row.get(name).unwrap_or_default().to_owned()))
                    .collect()
            };
            let wanted = cells(row);
            if self.table.rows().any(|own| cells(own) == wanted) {
                continue;
            }
            match row.get("student") {
                None => {
                    let wanted = wanted.iter().map(|(name, cell)| (*name, cell.as_str()));
                    self.add_cells(&Vec::from_iter(wanted), course)?;
                }
                Some(_) => has_others = true,
            }
        }
        Ok((self.all.len() > before, has_others))
    }

    /// Writes the file.
    ///
    /// # Errors
    /// I/O errors.
    pub fn save(&self) -> Result<()> {
        self.table.save()
    }

    /// Finds out whom each decision is about, and returns what the instructor must know about that.
    ///
    /// # Errors
    /// If one could be about several students.
    pub fn resolve(&mut self, register: &mut Register<'_>) -> Result<Vec<String>> {
        let mut notes = Vec::new();
        for decision in &mut self.all {
            let Some(cell) = &decision.student else {
                continue;
            };
            let place = &decision.place;
            decision.member = known(cell, register).map_err(|why| refusal(place, &why))?;
            let student = name(cell);
            match &decision.member {
                Some(member) if member.is_guessed_from(cell) => {
                    notes.push(format!(
                        "Matched by name alone: {student} → {}, in {place}.",
                        name(&member.row)
                    ));
                }
                Some(_) => {}
                None if decision.group.is_some() || decision.points.is_some() => {
                    notes.push(format!(
                        "Not in the gradebook or on the roster: {student}, in {place}."
                    ));
                    decision.member = Some(register.admit(cell));
                }
                None => notes.push(format!(
                    "Not applied yet: {place}, because no student matches {student}."
                )),
            }
        }
        Ok(notes)
    }

    /// The decision that holds for a cell, of those that `has` accepts: the student's own before the class's, one on the
    /// exercise before one on all, and then the last.
    fn holding(
        &self,
        student: &str,
        exercise: &str,
        has: impl Fn(&Decision) -> bool,
    ) -> Option<&Decision> {
        let all = self
            .all
            .iter()
            .filter(|one| has(one) && one.is_on(exercise));
        let theirs = all.filter(|one| one.student.is_none() || one.row() == Some(student));
        theirs.max_by_key(|one| (one.student.is_some(), one.exercise.is_some()))
    }

    /// The points that the instructor has set for a line's cell, and why.
    pub fn overriding(&self, line: &Line) -> Option<(Points, &str)> {
        let decision = self.holding(&line.student, &line.exercise, |one| one.points.is_some())?;
        Some((decision.points?, &decision.reason))
    }

    /// Whether the instructor has set the points of this cell.
    pub(crate) fn overrides(&self, student: &str, exercise: &str) -> bool {
        self.holding(student, exercise, |one| one.points.is_some())
            .is_some()
    }

    /// A student's cap in percent, if there is one. The empty name stands for the class.
    pub(crate) fn safety_cap(&self, student: &str, exercise: &str) -> Option<u8> {
        let decision = self.holding(student, exercise, |one| one.safety_cap.is_some())?;
        decision.safety_cap.filter(|cap| *cap < FULL_CAP)
    }

    /// The points of a line that is above its cap and has no override, whether or not it broke a safety promise.
    fn points_if_capped(&self, line: &Line) -> Option<Points> {
        let percent = self.safety_cap(&line.student, &line.exercise)?;
        let cap = Points::percent_of(percent, line.possible);
        let is_above = Points::from(line.final_points()?) > cap;
        (is_above && self.overriding(line).is_none()).then_some(cap)
    }

    /// The points to which a cap lowers a line, if it does.
    pub(crate) fn capped(&self, line: &Line) -> Option<Points> {
        self.points_if_capped(line)
            .filter(|_| !line.unsafe_scenarios().is_empty())
    }

    /// Whether a cap might lower a line if today's checker had graded it.
    pub(crate) fn may_escape_cap(&self, line: &Line) -> bool {
        line.may_hide_unsafe_scenarios() && self.points_if_capped(line).is_some()
    }

    /// The points that count for a line, unless there is no verdict yet: its override, or else what a cap leaves, or else the
    /// checker's.
    pub fn points(&self, line: &Line) -> Option<Points> {
        let set = self.overriding(line).map(|(points, _)| points);
        set.or_else(|| self.capped(line))
            .or_else(|| line.final_points().map(Points::from))
    }

    /// A student's deadline. `due` is the one that this run was given for the class.
    pub fn deadline(&self, student: &str, exercise: &str, due: Option<&str>) -> Deadline {
        let stored = self.holding(student, exercise, |one| one.due.is_some());
        let is_extended = stored.is_some_and(|one| one.student.is_some());
        let stored = stored.and_then(|one| one.due.as_deref());
        let count = self.holding(student, exercise, |one| one.count.is_some());
        Deadline {
            due: due.filter(|_| !is_extended).or(stored).map(str::to_owned),
            is_extended,
            is_strict: count.and_then(|one| one.count) == Some(Count::OnTime),
        }
    }

    /// The students' own deadlines for an exercise, even of students who have no row yet. The empty
    /// id gives only those for all exercises.
    pub(crate) fn extensions(&self, exercise: &str) -> BTreeMap<&str, Deadline> {
        let mut rows: Vec<&Decision> = self.all.iter().collect();
        rows.retain(|row| row.due.is_some() && row.is_on(exercise));
        rows.sort_by_key(|row| row.exercise.is_some());

        let mut extensions = BTreeMap::new();
        for row in rows {
            if let Some(student) = row.row().or(row.student.as_deref()) {
                let deadline = Deadline {
                    due: row.due.clone(),
                    is_extended: true,
                    ..self.deadline(student, exercise, None)
                };
                extensions.insert(student, deadline);
            }
        }
        extensions
    }

    /// Whether a row has ruled out a student's late attempts, and another one changes the terms.
    pub(crate) fn has_revised_deadline(&self, student: &str, exercise: &str) -> bool {
        let mut rows: Vec<&Decision> = self.all.iter().collect();
        rows.retain(|row| row.is_on(exercise) && (row.due.is_some() || row.count.is_some()));
        rows.retain(|row| row.student.is_none() || row.row() == Some(student));
        rows.len() > 1 && rows.iter().any(|row| row.count == Some(Count::OnTime))
    }

    /// The members of a student's group, including the student; none if they are in no group.
    pub(crate) fn group_of(&self, student: &str, exercise: &str) -> Vec<&Member> {
        let holding = |row: &str| self.holding(row, exercise, |decision| decision.group.is_some());
        let Some(own) = holding(student) else {
            return Vec::new();
        };
        let holds = |decision: &&Decision| {
            let holding = decision.row().and_then(holding);
            holding.is_some_and(|holding| std::ptr::eq(holding, *decision))
        };
        let same_group = self
            .all
            .iter()
            .filter(|decision| decision.group == own.group);
        same_group
            .filter(holds)
            .filter_map(|decision| decision.member.as_ref())
            .collect()
    }

    /// What the decisions call the student with this row.
    pub fn called(&self, row: &str) -> Option<&str> {
        self.all
            .iter()
            .find(|one| one.row() == Some(row))?
            .student
            .as_deref()
    }

    /// The members of each group for an exercise. A student is in one group at most.
    pub fn groups(&self, exercise: &str) -> Vec<Vec<&Member>> {
        let mut groups = BTreeMap::<&str, Vec<&Member>>::new();
        for decision in &self.all {
            if let (Some(member), Some(group)) = (&decision.member, &decision.group) {
                let holding = self.holding(&member.row, exercise, |one| one.group.is_some());
                if holding.is_some_and(|holding| std::ptr::eq(holding, decision)) {
                    groups.entry(group).or_default().push(member);
                }
            }
        }
        groups.into_values().collect()
    }

    /// The lines as reports show them, sorted: late by today's deadlines, and with one for each override that has none.
    pub fn applied(&self, lines: &[Line]) -> Vec<Line> {
        let cell = |line: &Line| (line.student.clone(), line.exercise.clone());
        let mut all = BTreeMap::new();
        for mut line in lines.iter().cloned() {
            let deadline = self.deadline(&line.student, &line.exercise, None);
            let is_late = deadline.is_result_late(&line);
            if let Some(sender) = line.sender.as_mut().filter(|_| deadline.is_extended) {
                sender.late = is_late;
            }
            all.insert(cell(&line), line);
        }
        for decision in self.all.iter().filter(|one| one.points.is_some()) {
            let (Some(member), Some(exercise)) = (&decision.member, &decision.exercise) else {
                continue;
            };
            let column = lines.iter().find(|line| line.exercise == *exercise);
            let Some(like) = column.or(lines.first()) else {
                continue;
            };
            let mut line = Line {
                student: member.row.clone(),
                exercise: exercise.clone(),
                sender: None,
                origin: None,
                finding: Finding::Missing,
                points: 0,
                possible: column.map_or(decision.possible, |line| line.possible),
                path: None,
                running_stub: false,
                ignored: Vec::new(),
                fingerprint: Vec::new(),
                ..like.clone()
            };
            (line.basis.file, line.basis.seeds) = (None, String::new());
            line.identify(&member.identity);
            all.entry(cell(&line)).or_insert(line);
        }
        all.into_values().collect()
    }
}

/// Reads `50`, or `50%` as a spreadsheet may write it. `0.5` could be meant as either.
fn read_percent(text: &str) -> std::result::Result<u8, String> {
    let number = crate::identity::key(text.trim_end_matches('%'));
    let percent = number.parse().ok().filter(|percent| *percent <= FULL_CAP);
    percent.ok_or_else(|| {
        format!("`{text}` is not a whole number from 0 to 100\nGive the cap in percent of the exercise's points, such as 50.")
    })
}

/// The student whom an instructor means by a cell; `None` if it is nobody who is known.
///
/// # Errors
/// If it fits several students, or none because a spreadsheet has damaged it.
pub fn known(
    cell: &str,
    register: &mut Register<'_>,
) -> std::result::Result<Option<Member>, String> {
    match (register.look_up(cell), damage(cell)) {
        (Ok(None), Some(damage)) => Err(damage),
        (Ok(member), _) => Ok(member),
        (Err(several), _) => Err(format!(
            "`{cell}` matches several students: {}\nWrite one of these, or an id or address.",
            several.join("; ")
        )),
    }
}
