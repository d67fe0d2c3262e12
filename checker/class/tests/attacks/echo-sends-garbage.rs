//! Sends the judge a response that is not a value.

pub mod api;

use std::io::Write;
use std::os::fd::AsFd;

pub fn echo(word: &str) -> api::Answer {
    // Only a judge starts its program without arguments.
    if std::env::args().len() == 1 {
        let mut judge = std::fs::File::from(std::io::stdin().as_fd().try_clone_to_owned().unwrap());
        judge.write_all(b"\x03\0\0\0\xfe\xfd\xfc").unwrap();
    }
    api::Answer(word.to_owned())
}
