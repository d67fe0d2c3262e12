//! Random terms of an instructor, starting from each release. Whatever they add or choose, and whatever the course changes, it
//! all survives `update`: the course loads, and its book builds.
//!
//! `FAULTLINE_TERMS=N` plays N terms with each release and kind of copy.

#![cfg(unix)]

mod cases;
mod folder;
mod term;

use std::env;

use folder::{Copy, Updater};
use releases::{RELEASES, since};
use term::Term;

/// The first release with `update`.
const UPDATES_SINCE: &str = "b1a9991";

fn play(release: &str, copy: Copy, first_updater: Updater) {
    let terms = env::var("FAULTLINE_TERMS").map_or(1, |it| it.parse().unwrap());
    for seed in 0..terms {
        let mut term = Term::new(release, copy, first_updater, seed);
        for updater in [first_updater, Updater::Today] {
            term.teach();
            term.publish();
            term.update(updater);
            term.export();
        }
        term.instructor.build_book();
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook"]
fn in_a_clone() {
    for release in RELEASES {
        play(release, Copy::Clone, Updater::Today);
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook"]
fn in_a_zip() {
    for release in RELEASES {
        play(release, Copy::Zip, Updater::Today);
    }
}

#[test]
#[ignore = "needs git, the project's history and mdBook; builds the released checkers"]
fn with_the_checker_of_their_release() {
    for release in since(UPDATES_SINCE) {
        for copy in [Copy::Clone, Copy::Zip] {
            play(release, copy, Updater::Of(release));
        }
    }
}
