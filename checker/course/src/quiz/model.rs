//! A quiz, after its file has been read and validated.

use formats::trace::Trace;

use super::shuffle;
use crate::recordings::reference::Reference;

/// The quiz of a chapter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quiz {
    /// The id of its chapter.
    pub chapter: String,
    /// The title of its chapter.
    pub title: String,
    /// The questions, in order.
    pub questions: Vec<Question>,
}

/// One question. Its texts are Markdown unless the comment says otherwise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// Its id, in kebab-case, unique in the course. The reader's progress is stored under it.
    pub id: String,
    /// The stamps of earlier wordings that meant the same.
    pub formerly: Vec<String>,
    /// The introduction that it shares with other questions of the quiz.
    pub setting: Option<String>,
    /// The question itself.
    pub prompt: String,
    /// The recorded run that it is about.
    pub recording: Option<Recording>,
    /// The type of answer, with the right answer.
    pub kind: Kind,
    /// The explanation that is shown after the answer.
    pub explanation: String,
    /// A nudge for readers who ask for a hint.
    pub hint: Option<String>,
    /// Its topics, in kebab-case.
    pub tags: Vec<String>,
    /// The page that asks it, relative to `book/src`.
    pub lesson: Option<String>,
    /// Whether it is a case of an exercise's hunt, and not from a quiz file.
    pub is_hunt: bool,
}

/// The type of answer, with the right answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// One or more of these choices.
    Choice(Choices),
    /// A few words.
    Short(Short),
    /// What this program does.
    Program(Program),
}

/// The choices of a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choices {
    /// What the reader is told about the number of right choices.
    pub right: Right,
    /// The order in which they are shown.
    pub order: Order,
    /// The choices, in their order if it is fixed.
    pub all: Vec<Choice>,
}

/// What the reader is told about the number of right choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    /// Exactly one is right.
    One,
    /// Any number can be right, and the reader must choose all of them.
    AllThatApply,
}

/// The order of choices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// A random order.
    Shuffled,
    /// The order of the list.
    Fixed,
}

/// One choice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// Its text.
    pub text: String,
    /// Whether it is right.
    pub truth: Truth,
}

/// Whether a choice is right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Truth {
    /// It is right.
    Right,
    /// It is wrong.
    Wrong {
        /// The feedback for readers who chose it.
        why: String,
    },
}

/// An answer of a few words. Comparison ignores case and spaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Short {
    /// The right answer, as it is shown. Plain text.
    pub answer: String,
    /// Other right answers. Plain text.
    pub alternatives: Vec<String>,
    /// Expected wrong answers, each with the feedback for readers who give it.
    pub expected: Vec<(String, String)>,
}

/// A Rust program, for a question about what it does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    /// The program. Plain text.
    pub source: String,
    /// What it does.
    pub result: ProgramResult,
}

/// What a program does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProgramResult {
    /// It prints this. Plain text.
    Prints(String),
    /// It does not compile.
    DoesNotCompile,
}

/// A recorded run and its diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recording {
    /// Its name, as written in the quiz: `exercise/scenario wrong=slug`.
    pub name: String,
    /// Its file, relative to the course's folder.
    pub file: String,
    /// The parsed name.
    pub reference: Reference,
    /// The lines of the diagram; empty until [`load()`](super::load()) has read the file.
    pub diagram: Vec<String>,
    /// The run itself; `None` until then.
    pub trace: Option<Trace>,
}

impl Quiz {
    /// Its file, relative to the course's folder.
    pub fn file(&self) -> String {
        file(&self.chapter)
    }
}

/// The quiz file of the chapter with this id, relative to the course's folder.
pub fn file(chapter: &str) -> String {
    format!("exercises/{chapter}/quiz.toml")
}

impl Choices {
    /// The choices in the order in which they are shown. `seed` determines the order if it is not fixed.
    pub fn shown(&self, seed: u64) -> Vec<&Choice> {
        let mut shown: Vec<&Choice> = self.all.iter().collect();
        if self.order == Order::Shuffled {
            shuffle::shuffle(&mut shown, seed);
        }
        shown
    }
}

impl Choice {
    /// Whether it is right.
    pub fn is_right(&self) -> bool {
        self.truth == Truth::Right
    }
}
