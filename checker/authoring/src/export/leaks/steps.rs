//! Divides the code that students have to write into steps, and finds those in other texts.
//!
//! One line gives nothing away: every node calls `ctx.disk().sync();`. Three lines are a step of the answer.

use std::collections::BTreeSet;
use std::fs;
use std::ops::{Range, RangeInclusive};

use course::diagnostics::source::Source;
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use course::rust_source::markers::{self, Earlier};
use runner::stub::generated;

use super::words::{self, Word};

/// How many lines that students have to write make a step.
const STEP: usize = 3;
/// A step takes in more lines until it has this many words, because short lines agree by chance.
const WORDS: usize = 12;
/// By how many of its first words a step is looked up. No step has fewer.
const KEY_WORDS: usize = 6;
const BUCKETS: usize = 1 << 16;

/// The first words of lines that say nothing about an algorithm.
const IMPORTS: [&str; 3] = ["use ", "mod ", "#["];
/// Designs for one contract have many of these lines in common.
const DECLARATIONS: [&str; 6] = ["type ", "impl ", "impl<", "fn ", "struct ", "enum "];

const SAMPLE: &str = include_str!("../../../templates/node/solution/lib.rs");

/// A solution, or another right design.
pub struct Design<'c> {
    pub exercise: &'c Exercise,
    pub text: Inlined,
    /// Whether it is the solution or belongs to a milestone.
    pub is_primary: bool,
    words: Vec<Word>,
}

/// Consecutive words of a design.
pub struct Step {
    design: usize,
    words: Range<usize>,
    /// Whether students have to write all of its lines.
    pub is_unbroken: bool,
}

/// All steps of some exercises.
pub struct Steps<'c> {
    designs: Vec<Design<'c>>,
    steps: Vec<Step>,
    /// Indices of `steps`, by the hash of their first words.
    buckets: Vec<Vec<usize>>,
}

/// A step in another text.
pub struct Match {
    /// The index of the step.
    pub step: usize,
    /// The indices of the text's words.
    pub words: Range<usize>,
}

impl<'c> Steps<'c> {
    /// Reads the designs of these exercises. Other checks report those that cannot be read.
    pub fn of(course: &Course, exercises: &[&'c Exercise]) -> Steps<'c> {
        let mut steps = Steps {
            designs: Vec::new(),
            steps: Vec::new(),
            buckets: vec![Vec::new(); BUCKETS],
        };
        for exercise in exercises {
            let Ok(solution) = Inlined::solution(exercise) else {
                continue;
            };
            let is_milestone = exercise.milestone.is_some();
            let given = given_code(course, exercise);
            let given = BTreeSet::from_iter(given.lines().map(str::trim));

            let hidden = if is_milestone || exercise.given_file().is_some() {
                not_given(&solution.source.text, &given)
            } else {
                marked(&solution.source.text)
            };
            steps.add(exercise, solution, true, &hidden);

            let others = exercise.other_designs().into_iter();
            for design in others.flat_map(|path| Inlined::read(exercise, &path)) {
                let hidden = not_given(&design.source.text, &given);
                steps.add(exercise, design, is_milestone, &hidden);
            }
        }
        steps
    }

    /// `hidden` says for each line whether students have to write it.
    fn add(&mut self, exercise: &'c Exercise, text: Inlined, is_primary: bool, hidden: &[bool]) {
        let words = words::of(&text.source.text).code;
        let mut lines = Vec::new();
        let mut start = 0;
        for line in words.chunk_by(|one, next| one.line == next.line) {
            if hidden[line[0].line - 1] {
                lines.push(start..start + line.len());
            }
            start += line.len();
        }

        for (span, is_unbroken) in divide(&lines) {
            self.buckets[bucket(&words, span.start)].push(self.steps.len());
            self.steps.push(Step {
                design: self.designs.len(),
                words: span,
                is_unbroken,
            });
        }
        self.designs.push(Design {
            exercise,
            text,
            is_primary,
            words,
        });
    }

    /// The steps among these words, in the order of their beginnings.
    pub fn find(&self, words: &[Word]) -> Vec<Match> {
        let mut found = Vec::new();
        for start in 0..(words.len() + 1).saturating_sub(KEY_WORDS) {
            for &index in &self.buckets[bucket(words, start)] {
                let (step, design) = self.get(index);
                let expected = &design.words[step.words.clone()];
                let span = start..start + expected.len();
                let is_same = |actual: &[Word]| {
                    let mut pairs = actual.iter().zip(expected);
                    pairs.all(|(actual, expected)| actual.hash == expected.hash)
                };
                if words.get(span.clone()).is_some_and(is_same) {
                    found.push(Match {
                        step: index,
                        words: span,
                    });
                }
            }
        }
        found
    }

    pub fn get(&self, index: usize) -> (&Step, &Design<'c>) {
        let step = &self.steps[index];
        (step, &self.designs[step.design])
    }
}

impl Design<'_> {
    /// The lines of the design's text that a step covers, counted from one.
    pub fn lines(&self, step: &Step) -> RangeInclusive<usize> {
        self.words[step.words.start].line..=self.words[step.words.end - 1].line
    }
}

/// The words of each step, from those of each hidden line, and whether no other line is among them.
fn divide(lines: &[Range<usize>]) -> Vec<(Range<usize>, bool)> {
    let mut steps = Vec::new();
    for (first, line) in lines.iter().enumerate() {
        let mut hidden_words = 0;
        for (index, last) in lines[first..].iter().enumerate() {
            hidden_words += last.len();
            if index + 1 >= STEP && hidden_words >= WORDS {
                let words = line.start..last.end;
                steps.push((words.clone(), words.len() == hidden_words));
                break;
            }
        }
    }

    // A very short answer is a single step.
    if let ([], Some(first), Some(last)) = (&steps[..], lines.first(), lines.last())
        && last.end - first.start >= KEY_WORDS
    {
        steps.push((first.start..last.end, false));
    }
    steps
}

fn bucket(words: &[Word], start: usize) -> usize {
    let (mut hash, mut at) = (0_u64, start);
    while at < start + KEY_WORDS {
        hash = (hash ^ words[at].hash).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        at += 1;
    }
    (hash >> 40) as usize % BUCKETS
}

/// The stub and the contract, which other designs may copy from.
fn given_code(course: &Course, exercise: &Exercise) -> String {
    let mut stub = generated(course, exercise, Earlier::Kept).unwrap_or_default();
    if exercise.given_file().is_some() {
        // `new` makes an incident's solution from the sample, so the stub of any other new exercise shows parts of it.
        stub += &markers::stub(&Source::new("", SAMPLE), None).unwrap_or_default();
    }
    let contract = course.code_owner(exercise).folder.join("src/api.rs");
    stub + &fs::read_to_string(contract).unwrap_or_default()
}

/// Whether each line of a solution is in a marked region.
fn marked(solution: &str) -> Vec<bool> {
    let mut is_inside = false;
    let is_hidden = |line: &str| {
        if line.starts_with("// BEGIN SOLUTION") {
            is_inside = true;
        } else if line == "// END SOLUTION" {
            is_inside = false;
        }
        is_inside && !begins_with(line, &IMPORTS)
    };
    solution.lines().map(str::trim).map(is_hidden).collect()
}

/// Whether each line of a design without markers is its own.
fn not_given(design: &str, given: &BTreeSet<&str>) -> Vec<bool> {
    let is_hidden = |line: &str| {
        !begins_with(line, &IMPORTS) && !begins_with(line, &DECLARATIONS) && !given.contains(line)
    };
    design.lines().map(str::trim).map(is_hidden).collect()
}

fn begins_with(line: &str, starts: &[&str]) -> bool {
    let line = line.strip_prefix("pub ").unwrap_or(line);
    starts.iter().any(|start| line.starts_with(start))
}
