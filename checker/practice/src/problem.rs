//! What a kind of problem consists of.

use crate::answer::Answer;
use crate::phrases::Phrases;
use crate::random::Random;

/// A kind of problem: one question, asked with different values.
#[derive(Debug)]
pub struct Kind {
    /// Its name in commands and in the progress file. The values of its problems depend on it, too.
    pub id: &'static str,
    /// The heading of its problems.
    pub title: &'static str,
    /// The path of the page that teaches it, below `book/src`.
    pub lesson: &'static str,
    /// The heading of the section on that page.
    pub section: &'static str,
    /// How to begin, whatever the values are.
    pub hint: &'static str,
    /// Makes a problem. All problems of a kind have the same size.
    pub generate: fn(&mut Random) -> Problem,
}

/// A problem with its values. Its texts are Markdown, as in a quiz.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The rules, the values and the question.
    pub statement: String,
    /// The only right answer.
    pub answer: Answer,
    /// How to get that answer from these values.
    pub working: String,
    /// What a typed answer can contain besides its numbers.
    pub(crate) phrases: Phrases,
}
