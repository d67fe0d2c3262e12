//! The hunt of an exercise: stories of wrong implementations, as a quiz that asks which bug causes each.
//!
//! `cargo checker record` writes it into the exercise's folder. It has no code, so the students' edition includes it.

use std::collections::BTreeMap;
use std::path::Path;

use formats::diagram;
use formats::plan::Plan;
use formats::table::{Room, Table};
use formats::trace::Trace;
use serde::{Deserialize, Serialize};
use story::can_be_drawn;
use story::text::fit;
use story::words::capitalized;

use super::model::{Choice, Choices, Kind, Order, Recording, Right, Truth};
use super::width::CODE;
use super::{Question, Quiz};
use crate::diagnostics::problem::{Code, Problem};
use crate::diagnostics::source::Source;
use crate::model::Exercise;
use crate::recordings::migrations::{HUNT_FORMATS, format_of, migrate_hunt, migrated};
use crate::recordings::reference::{Reference, Run, TRACE_LIMIT};

/// The name of the file in the exercise's folder.
pub const FILE: &str = "hunt.json";

/// The format that this version writes.
pub const FORMAT: u32 = 3;

/// What rules out each wrong answer, by the slug of the culprit and then of the survivor. Plain text, with backticks.
pub type Reasons = BTreeMap<String, BTreeMap<String, String>>;

/// The file.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HuntFile {
    format: u32,
    cases: Vec<Case>,
    #[serde(default)]
    reasons: Reasons,
}

impl HuntFile {
    /// A file in the current format.
    pub fn new(cases: Vec<Case>, reasons: Reasons) -> HuntFile {
        HuntFile {
            format: FORMAT,
            cases,
            reasons,
        }
    }
}

/// A run that breaks one wrong implementation, and that some others survive.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Case {
    /// The right answer.
    pub culprit: Bug,
    /// The wrong answers.
    pub survivors: Vec<Bug>,
    /// How the story points to the culprit, in Markdown.
    pub explanation: String,
    /// The promise that was broken.
    pub promise: String,
    /// What the check found instead.
    pub broken: String,
    /// The faults, in words.
    pub faults: Vec<String>,
    /// A shorter list of them, if there are many.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folded_faults: Option<Vec<String>>,
    /// The calls of clients, or the inputs of a function, in words.
    pub operations: Vec<String>,
    /// The plan that replays the run.
    pub plan: Plan,
    /// The picture of the run.
    pub picture: Picture,
}

/// A wrong implementation, without its code.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bug {
    /// The name of its patch.
    pub slug: String,
    /// What is wrong, in Markdown.
    pub text: String,
}

/// The picture of a run.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
// A hunt has only a few of them.
#[allow(clippy::large_enum_variant)]
pub enum Picture {
    /// The whole run, which readers of the book can step through.
    Trace(Trace),
    /// The diagram of a run that is too large to keep.
    Text(Vec<String>),
    /// The table of a function.
    Rows(Table),
    /// The same as text, in an older file. It is empty if the suite builds no table.
    Table(Vec<String>),
}

/// The cases of an exercise; none if it has no hunt.
///
/// # Errors
/// If the file cannot be read, or is not a hunt in a known format.
pub fn read(root: &Path, exercise: &Exercise) -> Result<Vec<Case>, Problem> {
    Ok(read_file(root, exercise)?.map_or_else(Vec::new, |file| file.cases))
}

fn read_file(root: &Path, exercise: &Exercise) -> Result<Option<HuntFile>, Problem> {
    let path = exercise.folder.join(FILE);
    let name = exercise.relative(root, &path);
    let source = match Source::read(&path, &name, TRACE_LIMIT) {
        Err(problem) if problem.code == Code::FileMissing => return Ok(None),
        read => read?,
    };
    let problem = match parse(&source.text) {
        Ok(mut hunt) => {
            for Case { plan, .. } in &mut hunt.cases {
                plan.scenario = exercise.current_name(&plan.scenario);
            }
            return Ok(Some(hunt));
        }
        Err(problem) => problem,
    };
    let help = format!("restore it, or run `cargo checker record {}`", exercise.id);
    Err(problem.in_file(name).help(help))
}

fn parse(text: &str) -> Result<HuntFile, Problem> {
    let not_a_hunt = |error| Problem::new(Code::Json, format!("this is not a hunt: {error}"));
    match format_of(text) {
        Some(format) if HUNT_FORMATS.contains(&format) => {
            let text = migrated(text, migrate_hunt);
            serde_json::from_str(&text.unwrap_or_default()).map_err(not_a_hunt)
        }
        Some(format) if format != u64::from(FORMAT) => Err(Problem::new(
            Code::Format,
            format!(
                "format {format} of hunts is not supported; this checker reads formats 1 to {FORMAT}"
            ),
        )),
        _ => serde_json::from_str(text).map_err(not_a_hunt),
    }
}

/// The cases as questions, in the same order, with the [`Reasons`] in the exercise's file.
pub fn quiz(exercise: &Exercise, cases: &[Case]) -> Quiz {
    // `read` has already reported any problem with the file.
    let file = read_file(&exercise.folder, exercise).unwrap_or_default();
    let reasons = file.map(|file| file.reasons).unwrap_or_default();
    let questions = cases.iter().zip(1..);
    Quiz {
        chapter: exercise.chapter.clone(),
        title: exercise.title.clone(),
        questions: questions
            .map(|(case, number)| case.question(exercise, number, &reasons))
            .collect(),
    }
}

const PROMPT: &str = "Which bug causes this?";

const HINT: &str = "\
Find the first event at which your own code would act differently. Then ask of each bug: does this run give it a chance \
to show?";

/// For a wrong answer without a recorded reason.
const SURVIVES: &str =
    "Code with that bug keeps the promise in this run. It fails only in other runs.";

impl Case {
    fn question(&self, exercise: &Exercise, number: usize, reasons: &Reasons) -> Question {
        let reasons = reasons.get(&self.culprit.slug);
        let wrong = |bug: &Bug| {
            let reason = reasons.and_then(|reasons| reasons.get(&bug.slug));
            let why = literal(reason.map_or(SURVIVES, String::as_str));
            bug.choice(Truth::Wrong { why })
        };
        let mut all = vec![self.culprit.choice(Truth::Right)];
        all.extend(self.survivors.iter().map(wrong));
        Question {
            // No id in a quiz file has an underscore.
            id: format!("hunt_{}-{number}", exercise.id),
            formerly: Vec::new(),
            setting: Some(self.story()),
            prompt: match &self.picture {
                Picture::Text(lines) | Picture::Table(lines) if !lines.is_empty() => {
                    format!("{PROMPT}\n\n{}", fenced(lines))
                }
                Picture::Rows(table) => {
                    let room = Room {
                        width: CODE,
                        ..Room::REPORT
                    };
                    format!("{PROMPT}\n\n{}", fenced(&story::table::lines(table, room)))
                }
                _ => PROMPT.to_owned(),
            },
            recording: self.recording(exercise),
            kind: Kind::Choice(Choices {
                right: Right::One,
                order: Order::Shuffled,
                all,
            }),
            explanation: self.explanation.clone(),
            hint: Some(HINT.to_owned()),
            tags: Vec::new(),
            lesson: None,
            is_hunt: true,
        }
    }

    /// The story in Markdown.
    fn story(&self) -> String {
        let broken = paragraphs(&self.broken);
        let steps = self.faults.iter().chain(&self.operations);
        let steps: String = steps
            .map(|step| format!("1. {}\n", literal(step)))
            .collect();
        let promise = literal(&self.promise);
        format!("**Promise:** {promise}\n\n**Broken:** {broken}\n\n{steps}")
    }

    fn recording(&self, exercise: &Exercise) -> Option<Recording> {
        let Picture::Trace(trace) = &self.picture else {
            return None;
        };
        let (id, scenario, slug) = (&exercise.id, &self.plan.scenario, &self.culprit.slug);
        can_be_drawn(trace).then(|| Recording {
            name: format!("{id}/{scenario} wrong={slug}"),
            file: format!("exercises/{}/{id}/{FILE}", exercise.chapter),
            reference: Reference {
                exercise: id.clone(),
                scenario: scenario.clone(),
                run: Run::Wrong {
                    slug: slug.clone(),
                    seed: None,
                },
            },
            diagram: diagram::draw(trace),
            trace: Some(trace.clone()),
        })
    }
}

impl Bug {
    fn choice(&self, truth: Truth) -> Choice {
        Choice {
            text: capitalized(&self.text),
            truth,
        }
    }
}

fn fenced(lines: &[impl AsRef<str>]) -> String {
    let fitted = lines.iter().map(|line| fit(line.as_ref(), CODE));
    let text: String = fitted
        .map(|line| line.trim_end().to_owned() + "\n")
        .collect();
    format!("```\n{text}```")
}

/// One paragraph per line. Indented lines are the rows of a table, and stay aligned.
fn paragraphs(text: &str) -> String {
    let is_row = |line: &str| line.starts_with([' ', '✗']);
    let lines: Vec<&str> = text.lines().collect();
    let blocks = lines.chunk_by(|one, next| is_row(one) && is_row(next));
    let blocks = blocks.map(|block| match block {
        [line] if !is_row(line) => literal(line),
        rows => fenced(rows),
    });
    blocks.collect::<Vec<_>>().join("\n\n")
}

/// Markdown that shows a story's text as it is. Only backticks keep their meaning.
fn literal(text: &str) -> String {
    let (mut markdown, mut is_code) = (String::new(), false);
    for char in text.chars() {
        if char == '`' {
            is_code = !is_code;
        } else if !is_code && char.is_ascii_punctuation() {
            markdown.push('\\');
        }
        markdown.push(char);
    }
    markdown
}
