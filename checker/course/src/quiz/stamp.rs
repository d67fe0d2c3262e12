//! Hashes a question, to distinguish it from earlier versions.

use std::hash::Hasher;

use formats::hash::Fnv;

use super::model::{Kind, ProgramResult, Question};

impl Question {
    /// A hash of the question and its right answers, in hexadecimal digits. It does not change when only spaces, line breaks
    /// or the texts after the answer change.
    pub fn stamp(&self) -> String {
        of(self)
    }

    /// Whether an answer that was saved with this stamp is an answer to this question.
    pub fn accepts(&self, stamp: &str) -> bool {
        self.formerly.iter().any(|former| former == stamp) || self.stamp() == stamp
    }
}

/// See [`Question::stamp`].
pub fn of(question: &Question) -> String {
    let mut hash = Fnv::default();
    write_words(&mut hash, question.setting.as_deref().unwrap_or(""));
    write_words(&mut hash, &question.prompt);
    match &question.kind {
        Kind::Choice(choices) => {
            for choice in &choices.all {
                write_words(&mut hash, if choice.is_right() { "right" } else { "wrong" });
                write_words(&mut hash, &choice.text);
            }
        }
        Kind::Short(short) => {
            write_words(&mut hash, &short.answer);
            short
                .alternatives
                .iter()
                .for_each(|text| write_words(&mut hash, text));
        }
        Kind::Program(program) => {
            write_words(&mut hash, &program.source);
            match &program.result {
                ProgramResult::Prints(output) => write_words(&mut hash, output),
                ProgramResult::DoesNotCompile => hash.write(&[1]),
            }
        }
    }
    if let Some(recording) = &question.recording {
        write_words(&mut hash, &recording.name);
    }
    format!("{:016x}", hash.finish())
}

/// A hash of an id, for use as a seed that differs from question to question.
pub fn number(id: &str) -> u64 {
    let mut hash = Fnv::default();
    write_words(&mut hash, id);
    hash.finish()
}

/// Hashes the words of `text`. Each word and the end are marked by a byte that no text contains.
fn write_words(hash: &mut Fnv, text: &str) {
    for word in text.split_whitespace() {
        hash.write(word.as_bytes());
        hash.write(&[0xff]);
    }
    hash.write(&[0xfe]);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spaces_do_not_count_and_the_places_of_words_do() {
        assert_eq!(number("a  b\n"), number("a b"));
        assert_ne!(number("a b"), number("ab"));
    }
}
