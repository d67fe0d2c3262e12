//! The class, as the sections of the page use it.

use std::collections::BTreeMap;

use maud::{Html, html};

use super::name;
use crate::line::{Finding, Line};
use crate::points::Points;
use crate::report::about::{About, Asked};
use crate::report::verdict::{Row, Verdict, rows, whole};
use crate::report::{Unassigned, students};

/// A class, in order.
pub struct Class<'a> {
    pub about: &'a About,
    pub unassigned: Unassigned<'a>,
    pub students: Vec<Student<'a>>,
    /// The index of each student in `students`.
    places: BTreeMap<&'a str, usize>,
}

/// A student and their work, by exercise, in the order of [`About::exercises`]; `None` if there is no line.
pub struct Student<'a> {
    pub name: &'a str,
    pub works: Vec<Option<Work<'a>>>,
}

/// One student's work on one exercise.
pub struct Work<'a> {
    pub line: &'a Line,
    pub rows: Vec<Row<'a>>,
    pub grade: Grade,
    /// The points that the instructor has set, and why.
    pub set: Option<(Points, &'a str)>,
    /// The points to which a cap lowers it.
    pub capped: Option<Points>,
}

/// The overall result of one student's work on one exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    /// Every scenario passed.
    Full,
    /// Some scenarios earned points, and some did not.
    Part,
    /// The suite ran, but nothing earned points.
    Nothing,
    /// No suite ran, or it gave no verdict.
    Not(Verdict),
}

impl Grade {
    /// All grades, in the order in which they are shown.
    pub const ALL: [Grade; 7] = [
        Grade::Full,
        Grade::Part,
        Grade::Nothing,
        Grade::Not(Verdict::DoesNotCompile),
        Grade::Not(Verdict::Refused),
        Grade::Not(Verdict::Missing),
        Grade::Not(Verdict::Unjudged),
    ];

    fn of(line: &Line, rows: &[Row<'_>]) -> Grade {
        match whole(line) {
            Some(verdict) => Grade::Not(verdict),
            None if line.is_full() => Grade::Full,
            None if rows.iter().any(|row| row.verdict == Verdict::Unjudged) => {
                Grade::Not(Verdict::Unjudged)
            }
            None if line.points > 0 => Grade::Part,
            None => Grade::Nothing,
        }
    }

    pub fn words(self) -> &'static str {
        match self {
            Grade::Full => "solved",
            Grade::Part => "partly solved",
            Grade::Nothing => "not solved",
            Grade::Not(verdict) => verdict.words(),
        }
    }

    /// The name of its CSS class.
    pub fn class(self) -> &'static str {
        match self {
            Grade::Full => "full",
            Grade::Part => "part",
            Grade::Nothing => "nothing",
            Grade::Not(verdict) => verdict.id(),
        }
    }
}

impl<'a> Class<'a> {
    pub fn new(lines: &'a [Line], about: &'a About, unassigned: Unassigned<'a>) -> Class<'a> {
        let students: Vec<Student<'a>> = students(lines)
            .map(|(name, lines)| Student {
                name,
                works: about
                    .exercises
                    .iter()
                    .map(|asked| Work::of(asked, lines, about))
                    .collect(),
            })
            .collect();
        let places = students.iter().enumerate();
        let places = places
            .map(|(place, student)| (student.name, place))
            .collect();
        Class {
            about,
            unassigned,
            students,
            places,
        }
    }

    /// Everyone's work on an exercise, with the index of the student.
    pub fn works(&self, exercise: usize) -> impl Iterator<Item = (usize, &Work<'a>)> {
        self.students
            .iter()
            .enumerate()
            .filter_map(move |(place, student)| {
                Some((place, student.works.get(exercise)?.as_ref()?))
            })
    }

    /// Everyone's work on every exercise, with the indexes of student and exercise, by student.
    pub fn all(&self) -> impl Iterator<Item = (usize, usize, &Work<'a>)> {
        self.students
            .iter()
            .enumerate()
            .flat_map(|(place, student)| {
                let works = student.works.iter().enumerate();
                works.filter_map(move |(exercise, work)| Some((place, exercise, work.as_ref()?)))
            })
    }

    /// The number of cells without a line.
    pub fn gaps(&self) -> usize {
        self.students.len() * self.about.exercises.len() - self.all().count()
    }

    /// A student's name, as a link to their results, or to those for one exercise.
    pub fn link(&self, student: usize, exercise: Option<usize>) -> Html {
        let called = self
            .students
            .get(student)
            .map_or("", |student| student.name);
        html! { a href={ "#s" (student) @if let Some(exercise) = exercise { "-e" (exercise) } } { bdi { (name(called)) } } }
    }

    /// The index of a student.
    pub fn place(&self, student: &str) -> Option<usize> {
        self.places.get(student).copied()
    }
}

impl Student<'_> {
    /// The points for all exercises.
    pub fn points(&self) -> Points {
        let works = self.works.iter().flatten();
        works
            .map(|work| {
                let set = work.set.map(|(points, _)| points);
                set.or(work.capped).unwrap_or(work.line.points.into())
            })
            .sum()
    }

    /// Whether all their work has a verdict or an override.
    pub fn is_judged(&self) -> bool {
        let mut works = self.works.iter().flatten();
        works.all(|work| work.set.is_some() || work.grade != Grade::Not(Verdict::Unjudged))
    }

    /// Whether every scenario of every exercise passed.
    pub fn is_full(&self) -> bool {
        self.works
            .iter()
            .all(|work| work.as_ref().is_some_and(|work| work.grade == Grade::Full))
    }
}

impl<'a> Work<'a> {
    fn of(asked: &Asked, lines: &'a [Line], about: &'a About) -> Option<Work<'a>> {
        let line = lines.iter().find(|line| line.exercise == asked.id)?;
        let rows = rows(line, about);
        let grade = Grade::of(line, &rows);
        let set = about.decisions.overriding(line);
        Some(Work {
            line,
            rows,
            grade,
            set,
            capped: about.decisions.capped(line),
        })
    }

    /// Whether its suite ran.
    pub fn ran(&self) -> bool {
        matches!(self.line.finding, Finding::Ran { .. })
    }
}
