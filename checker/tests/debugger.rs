//! The failure screen in tmux, with the real simulator and the first exercise.

#![cfg(unix)]

mod first_course;

use std::path::Path;

use testkit::Tmux;

#[test]
#[ignore = "needs tmux"]
fn a_row_leads_to_its_line_in_the_editor_in_both_modes() {
    let (course, exercise) = first_course::copy("debugger");
    course.run(&["reset", "--yes", &exercise.id]);
    let stub = course.read(&format!("exercises/debugger/{}/src/lib.rs", exercise.id));
    let line = 1 + stub
        .lines()
        .position(|line| line.trim().starts_with("ctx.send("))
        .unwrap();
    course.write(
        "editor",
        "echo \"at $1\"; read -r typed; echo \"$typed\" > typed",
    );
    let target = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap();
    let target = format!("CARGO_TARGET_DIR={}", target.display());
    // Each server has its socket in its own folder.
    for (mode, is_plain, folder) in [
        ("FAULTLINE_PLAIN=0", false, "exercises"),
        ("LC_ALL=C", true, "solutions"),
    ] {
        let tmux = Tmux::watch(
            &course.path(folder),
            &[&target, "VISUAL=sh ../editor", mode],
        );
        let first = tmux.shows(&[], &["Observed", "(lost)", "points"]);
        assert_eq!(first.is_ascii(), is_plain, "{first}");
        let row = tmux.shows(&["k"], &[&format!("lib.rs:{line} ctx.send(")]);
        assert_eq!(
            row.contains("Checking"),
            is_plain,
            "only plain mode keeps what it has printed:\n{row}"
        );
        tmux.shows(&["e"], &[&format!("at +{line}")]);
        tmux.shows(&["q", "Enter"], &["kiosk at 0 ms"]);
        tmux.shows(&["?", "?"], &["go back one step"]);
        assert_eq!(course.read(&format!("{folder}/typed")), "q\n");
    }
}
