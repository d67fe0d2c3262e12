//! Records hunts: one case per wrong implementation that has `Hunt:` in its header.
//!
//! A new case needs a search, and every wrong implementation of the exercise, to see which survive its plan. After that,
//! the case keeps its plan and its survivors for as long as the plan breaks the culprit. So the author's explanation stays
//! true, and recording builds only the culprit. `verify` builds the survivors anyway, and checks that they still survive.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use simulator::record::Story;

use super::lines::lines;
use super::replay::{failure, survives};
use super::run::{code, patch_file, suites};
use crate::patch::{self, WrongPatch};
use crate::verify::runs::settings;
use crate::verify::variant::variant;
use checker::grading;
use course::book::shelf::patches;
use course::error::Result;
use course::hunt::{self, Bug, Case, FILE, FORMAT, Hunt, Picture};
use course::model::{Course, Exercise};
use course::problem::{Code, Problem};

/// The number of wrong answers to a question.
const SURVIVORS: usize = 3;

/// The largest trace that is kept, in bytes. Of a larger one, only the diagram is.
const LARGEST: usize = 12_000;

/// A wrong implementation.
struct Suspect<'c> {
    exercise: &'c Exercise,
    slug: String,
    patch: WrongPatch,
}

/// The name of an exercise's file, relative to the course's folder.
pub fn file(course: &Course, exercise: &Exercise) -> String {
    exercise.relative(&course.root, &exercise.folder.join(FILE))
}

/// The files of those of the exercises that have a hunt, by name.
///
/// # Errors
/// If a patch is malformed or does not build, or if it makes no question.
pub fn files(course: &Course, exercises: &[&Exercise]) -> Result<BTreeMap<String, String>> {
    let mut suspects = Vec::new();
    for &exercise in exercises {
        for slug in patches(&exercise.solution.join("wrong")) {
            let patch = patch::parse(&patch_file(course, exercise, &slug)?)?;
            suspects.push(Suspect {
                exercise,
                slug,
                patch,
            });
        }
    }
    let culprits: Vec<&Suspect> = suspects
        .iter()
        .filter(|it| it.patch.hunt.is_some())
        .collect();
    let mut hunts: BTreeMap<String, Vec<Case>> = BTreeMap::new();
    for (culprit, suite) in culprits.iter().zip(build(course, &culprits)?) {
        let is_other =
            |it: &&Suspect| it.exercise.id == culprit.exercise.id && it.slug != culprit.slug;
        let others: Vec<&Suspect> = suspects.iter().filter(is_other).collect();
        let case = match kept_case(course, culprit, &suite, &others)? {
            Some(case) => case,
            None => new_case(course, culprit, &suite, others)?,
        };
        hunts
            .entry(file(course, culprit.exercise))
            .or_default()
            .push(case);
    }
    let text = |(name, mut cases): (String, Vec<Case>)| {
        cases.sort_by_key(|case| case.steps.len());
        let hunt = Hunt {
            format: FORMAT,
            cases,
        };
        let json = serde_json::to_string(&hunt).map_err(io::Error::from)?;
        Ok((name, lines(&json)))
    };
    hunts.into_iter().map(text).collect()
}

/// The suites of these wrong implementations, in the same order.
fn build(course: &Course, suspects: &[&Suspect]) -> Result<Vec<PathBuf>> {
    let mut variants = Vec::new();
    for Suspect { exercise, slug, .. } in suspects {
        variants.extend(variant(exercise, code(course, exercise, Some(slug))?));
    }
    suites(course, &variants)
}

/// The case with the plan and the survivors that it has now. `None` if there is no such case, or if it no longer works.
fn kept_case(
    course: &Course,
    culprit: &Suspect,
    suite: &Path,
    others: &[&Suspect],
) -> Result<Option<Case>> {
    let cases = hunt::read(&course.root, culprit.exercise).unwrap_or_default();
    let Some(case) = cases.iter().find(|case| case.culprit.slug == culprit.slug) else {
        return Ok(None);
    };
    let named = |bug: &Bug| others.iter().copied().find(|other| other.slug == bug.slug);
    let survivors: Option<Vec<&Suspect>> = case.survivors.iter().map(named).collect();
    let story = failure(course, culprit.exercise, suite, &case.plan)?;
    Ok(story
        .zip(survivors)
        .map(|(story, survivors)| culprit.case(story, &survivors)))
}

fn new_case(
    course: &Course,
    culprit: &Suspect,
    suite: &Path,
    mut others: Vec<&Suspect>,
) -> Result<Case> {
    let exercise = culprit.exercise;
    let Some(story) = smallest_story(course, culprit, suite)? else {
        return Err(culprit
            .unfit("no single run shows how it breaks a promise")
            .into());
    };
    others.sort_by_cached_key(|other| {
        // Bugs that share a hint often have the same cause, and a story can hardly tell them apart. They come last.
        let is_akin = other.patch.hint() == culprit.patch.hint();
        (is_akin, Reverse(other.plausibility(culprit, &story)))
    });
    let mut survivors = Vec::new();
    for (other, suite) in others.iter().zip(build(course, &others)?) {
        if survives(course, exercise, &suite, &story)? {
            survivors.push(*other);
        }
        if survivors.len() == SURVIVORS {
            return Ok(culprit.case(story, &survivors));
        }
    }
    let why = format!("fewer than {SURVIVORS} other bugs survive its plan");
    Err(culprit.unfit(&why).into())
}

/// The story that a learner with this bug would see, as its plan replays it.
fn smallest_story(course: &Course, culprit: &Suspect, suite: &Path) -> Result<Option<Story>> {
    let (exercise, settings) = (culprit.exercise, settings(course));
    let scenarios = culprit.patch.scenarios(exercise);
    let results = grading::run_suite(suite, &exercise.folder, &scenarios, &settings, &|_| {})?;
    match grading::told(&results).and_then(|told| grading::story(&told.outcome)) {
        Some(story) => failure(course, exercise, suite, &story.plan),
        None => Ok(None),
    }
}

impl Suspect<'_> {
    /// How tempting it is as a wrong answer: first whether the same scenario catches it, then how many words it shares
    /// with the story and the right answer. Otherwise, the only answer that mentions a crash would be the right one.
    fn plausibility(&self, culprit: &Suspect, story: &Story) -> (bool, usize) {
        let faults = story.faults.join(" ");
        let told = [&*culprit.patch.bug, &story.promise, &story.broken, &faults].join(" ");
        let shared = stems(&self.patch.bug).intersection(&stems(&told)).count();
        let mut tests = self.patch.caught_by.iter();
        (tests.any(|(test, _)| *test == story.plan.scenario), shared)
    }

    fn case(&self, story: Story, survivors: &[&Suspect]) -> Case {
        let is_small =
            |trace: &_| serde_json::to_vec(trace).is_ok_and(|json| json.len() <= LARGEST);
        let trace = story.trace.filter(is_small);
        Case {
            culprit: self.bug(),
            survivors: survivors.iter().map(|other| other.bug()).collect(),
            explanation: self.patch.hunt.clone().unwrap_or_default(),
            promise: story.promise,
            broken: story.broken,
            steps: [story.faults, story.operations].concat(),
            plan: story.plan,
            picture: trace.map_or(Picture::Text(story.diagram), Picture::Trace),
        }
    }

    fn bug(&self) -> Bug {
        Bug {
            slug: self.slug.clone(),
            text: self.patch.bug.clone(),
        }
    }

    fn unfit(&self, why: &str) -> Problem {
        Problem::new(
            Code::PatchHeader,
            format!("this bug cannot be hunted: {why}"),
        )
        .in_file(&*self.patch.source.name)
        .help("remove `Hunt:` from its header, and choose another bug")
    }
}

/// The beginnings of the longer words, so that "crash" matches "crashes".
fn stems(text: &str) -> BTreeSet<&str> {
    let words = text.split(|char: char| !char.is_alphabetic());
    words.filter_map(|word| word.get(..5)).collect()
}
