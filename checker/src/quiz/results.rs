//! How the reader's last answers turned out.

use std::collections::BTreeMap;

use course::model::Course;
use course::quiz::{Question, load, model::file};
use runner::cache::{Entry, Key};

use crate::progress::Progress;

/// Whether the last answer to a question was right. `None` if this version of it has no answer.
pub fn was_right(question: &Question, progress: &Progress) -> Option<bool> {
    let card = progress
        .quiz
        .get(&question.id)
        .filter(|card| question.accepts(&card.question))?;
    Some(card.leitner_box > 1 || progress.corrected.contains(&question.id))
}

/// For each chapter with an answer, a text such as `5 of 15 right, 2 missed`. It is cached, because quizzes are slow to read.
pub fn by_chapter(course: &Course, progress: &Progress) -> BTreeMap<String, String> {
    if progress.quiz.is_empty() {
        return BTreeMap::new();
    }
    let mut key = Key::default();
    key.text(&format!("{:?} {:?}", progress.quiz, progress.corrected));
    for chapter in &course.chapters {
        key.file(&course.root.join(file(&chapter.id)));
    }
    let text = Entry::new(&course.root, "quiz-results").read_or_write(&key, &|| {
        let mut text = String::new();
        for quiz in load(course).quizzes {
            let count = |wanted| {
                quiz.questions
                    .iter()
                    .filter(|it| was_right(it, progress) == Some(wanted))
                    .count()
            };
            let (chapter, all) = (&quiz.chapter, quiz.questions.len());
            text += &match (count(true), count(false)) {
                (0, 0) => continue,
                (right, 0) => format!("{chapter} {right} of {all} right\n"),
                (right, missed) => format!("{chapter} {right} of {all} right, {missed} missed\n"),
            };
        }
        text
    });
    let pairs = text.lines().filter_map(|line| line.split_once(' '));
    pairs
        .map(|(chapter, result)| (chapter.to_owned(), result.to_owned()))
        .collect()
}
