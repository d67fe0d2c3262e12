//! Records hunts: one case per wrong implementation that has `Hunt:` in its header.
//!
//! A new case needs a search, and every wrong implementation of the exercise, to see which survive its plan. After that,
//! the case keeps its plan and its survivors for as long as the plan breaks the culprit, so the author's explanation stays
//! true. `verify` checks that the survivors still survive.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io;

use simulator::record::Story;

use super::files::Texts;
use super::lines::lines;
use super::reason::reason;
use crate::variants::patch::WrongPatch;
use crate::variants::replay::{failure, replay, survives};
use crate::variants::{Program, all_patches};
use course::diagnostics::problem::{Code, Problem};
use course::error::Result;
use course::model::{Course, Exercise};
use course::quiz::hunt::{self, Bug, Case, FILE, HuntFile, Picture, Reasons};
use runner::grading::{self, Outcome};

/// The number of wrong answers to a question.
const SURVIVORS: usize = 3;

/// The largest trace that is kept, in bytes. Of a larger one, only the diagram is.
const LARGEST: usize = 12_100;

/// A wrong implementation.
struct Suspect<'p> {
    program: &'p Program<'p>,
    slug: &'p str,
    patch: &'p WrongPatch,
}

/// The story of a culprit, and the wrong implementations that survive its plan.
type StoryAndSurvivors<'p> = (Story, Vec<&'p Suspect<'p>>);

/// The name of an exercise's file, relative to the course's folder.
pub fn file(course: &Course, exercise: &Exercise) -> String {
    exercise.relative(&course.root, &exercise.folder.join(FILE))
}

/// Whether a patch of the exercise asks to be hunted.
///
/// # Errors
/// If a patch is malformed.
pub fn is_wanted(course: &Course, exercise: &Exercise) -> Result<bool> {
    Ok(all_patches(course, exercise)?
        .iter()
        .any(|patch| patch.hunt.is_some()))
}

/// The files of those of the exercises that have a hunt.
///
/// # Errors
/// If a patch makes no question.
pub fn texts(course: &Course, exercises: &[&Exercise], programs: &[&Program]) -> Result<Texts> {
    let mut texts = Texts::new();
    for exercise in exercises {
        let mine = programs
            .iter()
            .filter(|it| it.variant.exercise.id == exercise.id);
        let mut suspects: Vec<Suspect> = mine.filter_map(|it| Suspect::of(it)).collect();
        suspects.sort_by_key(|suspect| suspect.slug);
        let known = hunt::read(&course.root, exercise).unwrap_or_default();
        let (mut cases, mut reasons) = (Vec::new(), Reasons::new());
        for culprit in suspects.iter().filter(|it| it.patch.hunt.is_some()) {
            let others: Vec<&Suspect> = suspects
                .iter()
                .filter(|it| it.slug != culprit.slug)
                .collect();
            let (story, survivors) = match kept_case(&known, culprit, &others)? {
                Some(case) => case,
                None => new_case(culprit, others)?,
            };
            reasons.insert(culprit.slug.to_owned(), rule_out(&story, &survivors)?);
            cases.push(culprit.case(story, &survivors));
        }
        if !cases.is_empty() {
            cases.sort_by_key(|case| case.faults.len() + case.operations.len());
            let json =
                serde_json::to_string(&HuntFile::new(cases, reasons)).map_err(io::Error::from)?;
            texts.insert(file(course, exercise), lines(&json));
        }
    }
    Ok(texts)
}

/// The reason against each survivor, by its slug. One that no longer passes gets none, and `verify` reports it.
fn rule_out(story: &Story, survivors: &[&Suspect]) -> Result<BTreeMap<String, String>> {
    let mut reasons = BTreeMap::new();
    for survivor in survivors {
        if let Some((Outcome::Passed, trace)) = replay(survivor.program, &story.plan)? {
            let reason = reason(&story.broken, story.trace.as_ref(), trace.as_ref());
            reasons.insert(survivor.slug.to_owned(), reason);
        }
    }
    Ok(reasons)
}

/// The case with the plan and the survivors that it has now. `None` if there is no such case, or if it no longer works.
fn kept_case<'p>(
    cases: &[Case],
    culprit: &Suspect,
    others: &[&'p Suspect<'p>],
) -> Result<Option<StoryAndSurvivors<'p>>> {
    let Some(case) = cases.iter().find(|case| case.culprit.slug == culprit.slug) else {
        return Ok(None);
    };
    let named = |bug: &Bug| others.iter().copied().find(|other| other.slug == bug.slug);
    let survivors: Option<Vec<&Suspect>> = case.survivors.iter().map(named).collect();
    let story = failure(culprit.program, &case.plan)?;
    Ok(story.zip(survivors))
}

fn new_case<'p>(
    culprit: &Suspect,
    mut others: Vec<&'p Suspect<'p>>,
) -> Result<StoryAndSurvivors<'p>> {
    let Some(story) = smallest_story(culprit.program)? else {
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
    for other in others {
        if survives(other.program, &story)? {
            survivors.push(other);
        }
        if survivors.len() == SURVIVORS {
            return Ok((story, survivors));
        }
    }
    let why = format!("fewer than {SURVIVORS} other bugs survive its plan");
    Err(culprit.unfit(&why).into())
}

/// The story that a learner with this bug would see, as its plan replays it.
fn smallest_story(program: &Program) -> Result<Option<Story>> {
    let results = program.results()?;
    match grading::primary_failure(program.variant.exercise, &results)
        .and_then(|told| grading::story(&told.outcome))
    {
        Some(story) => failure(program, &story.plan),
        None => Ok(None),
    }
}

impl<'p> Suspect<'p> {
    fn of(program: &'p Program) -> Option<Suspect<'p>> {
        let (slug, patch) = (&program.variant.slug, program.variant.patch()?);
        Some(Suspect {
            program,
            slug,
            patch,
        })
    }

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
        let picture = match story.trace.map(super::traces::lean) {
            Some(trace) if is_small(&trace) => Picture::Trace(trace),
            Some(_) => Picture::Text(story.diagram),
            None => story
                .table
                .map_or(Picture::Table(story.diagram), Picture::Rows),
        };
        Case {
            culprit: self.bug(),
            survivors: survivors.iter().map(|other| other.bug()).collect(),
            explanation: self.patch.hunt.clone().unwrap_or_default(),
            promise: story.promise,
            broken: story.broken,
            faults: story.faults,
            folded_faults: story.folded_faults,
            operations: story.operations,
            plan: story.plan,
            picture,
        }
    }

    fn bug(&self) -> Bug {
        Bug {
            slug: self.slug.to_owned(),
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
