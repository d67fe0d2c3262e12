//! Finds the exercises, quizzes and recorded runs that pages show, and the runs that questions show.

use std::ops::Range;

use super::directive::Directive;
use super::links::{PAGES, read_pages};
use super::pages::directives;
use super::shelf::rename_scenarios;
use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::{Source, TEXT_LIMIT};
use crate::model::Course;
use crate::quiz;

/// A place that shows something.
#[derive(Clone, Debug)]
pub struct Use {
    /// What it shows. For a question, this is its run.
    pub directive: Directive,
    /// The page or the quiz.
    pub source: Source,
    /// The position in that file, in bytes.
    pub span: Range<usize>,
}

/// All such places, and all problems with pages and quizzes that may hide others.
pub fn uses(course: &Course) -> (Vec<Use>, Vec<Problem>) {
    let (mut uses, mut problems) = (Vec::new(), Vec::new());
    let has_book = course.root.join(PAGES).exists();
    let pages = has_book.then(|| read_pages(&course.root, &mut problems));
    for source in pages.into_iter().flat_map(|pages| pages.into_values()) {
        let (placed, found) = directives(&source);
        problems.extend(found);
        uses.extend(placed.into_iter().map(|placed| Use {
            directive: placed.directive,
            source: source.clone(),
            span: placed.span,
        }));
    }
    for chapter in &course.chapters {
        let name = quiz::model::file(&chapter.id);
        let read = Source::read(&course.root.join(&name), &name, TEXT_LIMIT);
        let drafted = match read.map_err(|problem| vec![problem]) {
            Err(found) if found[0].code == Code::FileMissing => continue,
            read => read.and_then(|source| Ok((quiz::parse(&source)?, source))),
        };
        match drafted {
            Ok((draft, source)) => uses.extend(draft.questions.into_iter().filter_map(|drafted| {
                Some(Use {
                    directive: Directive::Trace {
                        run: drafted.question.recording?.reference,
                        caption: None,
                        board: None,
                    },
                    source: source.clone(),
                    span: drafted.trace?,
                })
            })),
            Err(found) => problems.extend(found),
        }
    }
    let current_name = |id: &str, scenario: &str| match course.exercises().find(|it| it.id == id) {
        Some(exercise) => exercise.current_name(scenario),
        None => scenario.to_owned(),
    };
    for used in &mut uses {
        rename_scenarios(&mut used.directive, &current_name);
    }
    (uses, problems)
}
