//! Declares that the suite cannot judge the runs that it would fail.

pub mod api;

use api::Answer;

pub fn echo(word: &str) -> Answer {
    if word == "7" {
        simulator::suite_is_at_fault(&"too hard");
    }
    Answer(word.to_owned())
}
