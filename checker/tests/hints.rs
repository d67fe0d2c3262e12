//! What `h` says about a failure.

#![cfg(unix)]

mod first_course;

use std::path::Path;

use testkit::Tmux;

#[test]
#[ignore = "slow: builds a course, and needs tmux"]
fn a_wrong_answer_gets_no_hint_about_lost_messages() {
    let (course, exercise) = first_course::copy("hint-key");
    let solution = course.read("solutions/hint-key/ask-again/src/lib.rs");
    let code = runner::stub::without_api_path(&solution);
    let code = code.replace("Response::Price(price)", "Response::Price(price + 1)");
    course.write("exercises/hint-key/ask-again/src/lib.rs", code);

    let target = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap();
    let variable = format!("CARGO_TARGET_DIR={}", target.display());
    let tmux = Tmux::watch(&course.path(""), &[&variable]);
    tmux.shows(&[], &["0/3 points"]);

    let screen = tmux.shows(&["h"], &["Only the server knows the price", "hint 1 of"]);
    let screen = Vec::from_iter(screen.split_whitespace()).join(" ");
    for scenario in &exercise.scenarios {
        assert!(!screen.contains(scenario.hint.trim()), "{screen}");
    }
}
