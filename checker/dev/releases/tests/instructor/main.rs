//! Random terms of an instructor, starting from each release. Whatever they add or choose, and whatever the course changes, it
//! all survives `update`: the course loads, and its book builds.
//!
//! `FAULTLINE_TERMS=N` plays N terms from each release, by turns in a zip and in a clone.

#![cfg(unix)]

mod added_exercises;
mod cases;
mod every_release;
mod folder;
mod questions;
mod template;
mod term;
mod updater;

use std::env;

use folder::Copy;
use releases::{LAST_RELEASE, RELEASES};
use term::Term;
use updater::Updater;

fn play(release: &'static str) {
    let first_updater = Updater::for_users_of(release);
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
#[ignore = "needs git, the project's history and mdBook; builds a released checker"]
fn terms_from_the_last_release() {
    play(LAST_RELEASE);
}

#[test]
#[ignore = "needs git, the project's history and mdBook; builds the released checkers"]
fn terms_from_earlier_releases() {
    for release in RELEASES.split_last().unwrap().1 {
        play(release);
    }
}
