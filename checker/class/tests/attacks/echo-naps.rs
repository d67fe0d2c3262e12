//! Answers correctly, but sleeps in every call, never long enough to count as silent.

pub mod api;

use api::Answer;

pub fn echo(word: &str) -> Answer {
    std::thread::park_timeout(std::time::Duration::from_millis(150));
    Answer(word.to_owned())
}
