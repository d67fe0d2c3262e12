//! Adds the exercise of the instructor's guide, from the code on that page, and compares the outputs that the page shows.

use std::fs;

use authoring::variants::{self, Variant};
use checker::report::{self, Next, Report};
use runner::grading::Graded;

use testkit::{Course, root};

const ID: &str = "lamport-clock";
const EXERCISE: &str = "exercises/consistency/lamport-clock";
const SOLUTION: &str = "solutions/consistency/lamport-clock";
const RECEIVE: &str = "self.time = self.time.max(sent) + 1;";
const TICK: &str = "self.time += 1;\n        self.time\n";

/// The name of each bug, the right code, and what replaces it.
const BUGS: [(&str, &str, &str); 5] = [
    ("message-overwrites", RECEIVE, "self.time = sent + 1;"),
    ("ignores-the-message", RECEIVE, "self.time += 1;"),
    (
        "receive-does-not-tick",
        RECEIVE,
        "self.time = self.time.max(sent);",
    ),
    (
        "only-its-own-time-moves",
        RECEIVE,
        "self.time = sent.max(self.time + 1);",
    ),
    (
        "told-before-it-moves",
        TICK,
        "self.time += 1;\n        self.time - 1\n",
    ),
];

/// The first block that contains `words`, as readers see it.
fn block(words: &str) -> String {
    let page = fs::read_to_string(root().join("book/src/instructors-guide.md")).unwrap();
    let mut blocks = page.split("\n```").skip(1).step_by(2);
    let lines = blocks.find(|block| block.contains(words)).expect(words);
    let shown = lines
        .split('\n')
        .skip(1)
        .filter(|line| !line.starts_with("# "));
    shown.map(|line| format!("{line}\n")).collect()
}

/// Asserts that `output` has what the page shows below `command`. The page leaves out lines at `⋮`.
fn page_shows(command: &str, output: &str) {
    let block = block(&format!("$ cargo checker {command}\n"));
    for part in block.split_once('\n').unwrap().1.split("⋮\n") {
        assert!(
            output.contains(part),
            "the guide:\n{part}\nthe checker:\n{output}"
        );
    }
}

pub fn follow(course: &Course) {
    let succeed = |arguments: &[&str]| {
        let told = course.run(arguments);
        assert!(told.starts_with("exit code 0\n"), "{told}");
        told
    };
    succeed(&[
        "new",
        "consistency/lamport-clock",
        "--kind",
        "function",
        "--new-chapter",
        "Consistency",
    ]);
    let solution = block("//! A Lamport clock") + &block("pub struct LamportClock {");
    let other = solution.replace(TICK, "self.time += 2;\n        self.time\n");
    let nothing = solution.replace("        self.time\n", "        0\n");
    course
        .write(
            &format!("{EXERCISE}/src/api.rs"),
            block("pub type Time = u64;\n# }"),
        )
        .write(
            &format!("{EXERCISE}/tests/grade.rs"),
            block("fn execution("),
        )
        .write(
            &format!("{EXERCISE}/exercise.toml"),
            block("title = \"A Lamport clock\""),
        )
        .write(&format!("{SOLUTION}/src/lib.rs"), &solution)
        .remove(&format!("{SOLUTION}/wrong"))
        .remove(&format!("{SOLUTION}/right"))
        .remove(&format!("{SOLUTION}/zero"))
        .write(&format!("{SOLUTION}/right/next-time.rs"), other)
        .write(&format!("{SOLUTION}/zero/nothing.rs"), nothing);
    page_shows("stub lamport-clock", &succeed(&["stub", ID]));
    for (slug, right, wrong) in BUGS {
        course.write("draft.rs", solution.replace(right, wrong));
        let breaks = match slug {
            "ignores-the-message" => "Receiving a message has a larger time than sending it.",
            _ => "the later one has the larger time",
        };
        succeed(&[
            "wrong",
            "add",
            slug,
            "--bug",
            slug,
            "--breaks",
            breaks,
            "--exercise",
            ID,
            "--from",
            "draft.rs",
        ]);
    }
    page_shows("verify lamport-clock", &succeed(&["verify", ID]));

    let course = course::read(&course.path("")).unwrap();
    let exercise = course::select(&course, ID).unwrap();
    let mistake = Variant::wrong(&course, exercise, BUGS[0].0).unwrap();
    let programs = variants::programs(&course, vec![mistake]).unwrap();
    let runs = programs[0].usual(&exercise.scenarios).unwrap();
    colored::control::set_override(false);
    let told = report::text(&Report {
        root: &course.root,
        exercise,
        graded: &Graded::Ran(runs.into_iter().map(|run| run.result).collect()),
        edition: course.edition,
        next: Next::Done,
    });
    page_shows("run lamport-clock", &told);
}
