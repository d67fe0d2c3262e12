//! Random terms of an instructor, starting from each release. Whatever they add or choose, and whatever the course changes, it
//! all survives `update`: the course loads, and its book builds.
//!
//! `FAULTLINE_TERMS=N` plays N terms from each release, by turns in a zip and in a clone.

#![cfg(unix)]

mod added_exercises;
mod cases;
mod folder;
mod questions;
mod template;
mod term;

use std::env;

use folder::{Copy, Updater};
use releases::{RELEASES, since};
use term::Term;

/// The first release with `update`.
const UPDATES_SINCE: &str = "b1a9991";

fn play(release: &str, first_updater: Updater) {
    let terms = env::var("FAULTLINE_TERMS").map_or(1, |it| it.parse().unwrap());
    let number = RELEASES.iter().position(|it| *it == release).unwrap();
    for seed in 0..terms {
        let copy = [Copy::Zip, Copy::Clone][(number + seed) % 2];
        let mut term = Term::new(release, copy, first_updater, seed);
        for updater in [first_updater, Updater::Today] {
            term.teach();
            term.publish();
            term.update(updater);
            term.export();
        }
        term.assert_up_to_date();
        term.instructor.build_book();
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook"]
fn from_the_last_release() {
    play(RELEASES.last().unwrap(), Updater::Today);
}

#[test]
#[ignore = "needs git, the project's history and mdBook"]
fn from_earlier_releases() {
    for release in RELEASES.split_last().unwrap().1 {
        play(release, Updater::Today);
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook; builds the released checkers"]
fn with_the_checker_of_their_release() {
    for release in since(UPDATES_SINCE) {
        play(release, Updater::Of(release));
    }
}
