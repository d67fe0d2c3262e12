//! Finds the runs that the pages of the book and the questions of the quizzes show.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use course::book::directive::Directive;
use course::book::play::recorded;
use course::book::shelf::{Missing, Shelf};
use course::book::uses::uses;
use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;
use course::error::Result;
use course::model::{Course, Exercise, Kind};
use course::recordings::reference::Reference;

/// The runs that are shown, each with the first place that shows it.
pub type Runs = BTreeMap<Reference, Wanted>;

/// A run that is shown somewhere.
#[derive(Clone, Debug)]
pub struct Wanted {
    /// The file that shows it; if there are several, the first.
    pub source: Source,
    /// The position in that file, in bytes.
    pub span: Range<usize>,
    /// Whether any page lets the reader play it.
    pub is_played: bool,
    /// Whether anything shows its recording.
    pub is_recorded: bool,
    /// Whether any board needs its plan.
    pub needs_plan: bool,
    /// Whether any board has its recording to fall back on.
    pub is_on_board: bool,
}

impl Wanted {
    /// A place that needs nothing yet.
    fn at(source: Source, span: Range<usize>) -> Wanted {
        Wanted {
            source,
            span,
            is_played: false,
            is_recorded: false,
            needs_plan: false,
            is_on_board: false,
        }
    }

    /// Creates a problem at this place.
    pub fn problem(&self, code: Code, message: impl Into<String>) -> Problem {
        Problem::new(code, message).at(&self.source, self.span.clone(), "")
    }
}

/// The runs of these exercises that are shown.
///
/// # Errors
/// All problems with directives on pages and with quizzes; references to things that do not exist.
pub fn wanted(course: &Course, exercises: &[&Exercise]) -> Result<Runs> {
    let (uses, mut problems) = uses(course);
    let mut wanted = Runs::new();
    let shelf = Shelf::new(&course.root);
    for used in uses {
        let Directive::Trace { run, board, .. } = used.directive else {
            continue;
        };
        let recorded = recorded(&run, board.as_ref());
        for reference in BTreeSet::from([&run, &recorded]) {
            let is_played = board.is_some() && *reference == run;
            let is_recorded = *reference == recorded;
            let place = Wanted {
                is_played,
                is_recorded,
                ..Wanted::at(used.source.clone(), used.span.clone())
            };
            problems.extend(check(course, &shelf, reference, &place));
            let first = wanted.entry(reference.clone()).or_insert(place);
            first.is_played |= is_played;
            first.is_recorded |= is_recorded;
            first.needs_plan |= is_played && is_recorded;
            first.is_on_board |= board.is_some() && is_recorded;
        }
    }

    if problems.is_empty() {
        wanted.retain(|run, _| exercises.iter().any(|it| it.id == run.exercise));
        return Ok(wanted);
    }
    problems.sort_by_key(Problem::key);
    Err(problems.into())
}

fn check(course: &Course, shelf: &Shelf, reference: &Reference, place: &Wanted) -> Vec<Problem> {
    match shelf.check(reference) {
        Err(Missing::Here(problem)) => vec![problem.at(&place.source, place.span.clone(), "")],
        Err(Missing::There(problems)) => problems,
        Ok(()) => match exercise(course, reference) {
            Some(exercise) if matches!(exercise.kind, Kind::Function | Kind::History) => {
                let message = format!("`{}` has no nodes, so there is no run to show", exercise.id);
                let problem = place.problem(Code::DanglingId, message);
                vec![problem.help("show a run of another exercise, or an example as text")]
            }
            Some(exercise)
                if place.is_played
                    && !exercise.kind.has_nodes()
                    && exercise.kind != Kind::BreakIt =>
            {
                let message = format!(
                    "`{}` has no nodes of its own, so it cannot be played",
                    exercise.id
                );
                vec![
                    place
                        .problem(Code::DanglingId, message)
                        .help("write `trace` instead of `play`"),
                ]
            }
            _ => Vec::new(),
        },
    }
}

/// The exercise that a reference names.
fn exercise<'c>(course: &'c Course, reference: &Reference) -> Option<&'c Exercise> {
    course
        .exercises()
        .find(|exercise| exercise.id == reference.exercise)
}
