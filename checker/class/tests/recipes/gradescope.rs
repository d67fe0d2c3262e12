//! `pack`, and the autograder in a folder with Gradescope's layout.

use std::fs::{self, File};

use serde_json::{Value, json};

use crate::image::{PRIVATE, assert_nothing_private};
use crate::lab::{Lab, solved};

/// A lab with a small course in `course`, in which private files were committed.
fn course() -> Lab {
    let lab = Lab::new();
    for file in PRIVATE.iter().chain(&["solutions/a/b/src/lib.rs"]) {
        lab.write(&format!("course/{file}"), "");
    }
    lab.succeeds(
        "cd course; cp -R \"$ENGINES\" checker; git init -q; git add -f .; git commit -qm course",
    );
    lab
}

fn pack(lab: &Lab, arguments: &str) -> i32 {
    lab.run(&format!(
        "umask 022; cd course; checker/engines/gradescope/pack {arguments}"
    ))
}

/// Packs an autograder, and unpacks it as Gradescope does.
fn upload(lab: &Lab, options: &str, exercise: &str) {
    let arguments = format!("{options} ../secret autograder.zip {exercise}");
    assert_eq!(pack(lab, &arguments), 0);
    lab.succeeds("rm -rf source; mkdir -p source/course/target");
    let file = File::open(lab.path("course/autograder.zip")).unwrap();
    let mut archive = zip::ZipArchive::new(file).unwrap();
    archive.extract(lab.path("source")).unwrap();
}

fn autograder(options: &str) -> Lab {
    let lab = course();
    upload(&lab, options, "ask-again");
    lab
}

/// Hands in these files, and returns the results. `before` is a command that prepares the machine.
fn submit_after(before: &str, lab: &Lab, files: &[(&str, &str)]) -> Option<Value> {
    lab.succeeds("rm -rf submission; mkdir submission");
    for (name, text) in files {
        lab.write(&format!("submission/{name}"), text);
    }

    let script = format!("{before}\nAUTOGRADER=$LAB bash source/run_autograder");
    let code = lab.run(&script);
    let results = serde_json::from_str(&lab.read("results/results.json")).ok();
    assert_eq!(code == 0, results.is_some());
    results
}

fn submit(lab: &Lab, files: &[(&str, &str)]) -> Option<Value> {
    submit_after("", lab, files)
}

/// The limit that the checker was given, in minutes, rounded up.
fn time_limit(lab: &Lab) -> u32 {
    let arguments = lab.read("arguments");
    let rest = arguments.split_once("--time-limit ").unwrap().1;
    let seconds: u32 = rest.split_once(' ').unwrap().0.parse().unwrap();
    seconds.div_ceil(60)
}

#[test]
fn one_submission_is_graded_within_the_default_timeout() {
    let lab = autograder("");
    assert_nothing_private(&lab.path("source/course"));
    let results = submit(&lab, &[("lib.rs", &solved("ask-again"))]).unwrap();

    assert_eq!(results["score"], 3);
    assert_eq!(time_limit(&lab), 9);
    assert!(lab.read("arguments").contains(" --isolation sandbox "));
    assert!(lab.is_private("source/secret") && lab.is_private("source/course/solutions"));
}

#[test]
fn the_options_of_pack_reach_the_checker() {
    let lab = autograder("--timeout 40 --isolation unprivileged");
    lab.write("fault-whole", "machine");
    submit(&lab, &[]);
    assert_eq!(time_limit(&lab), 39);
    assert!(lab.read("arguments").contains(" --isolation unprivileged "));
}

#[test]
fn second_assignment() {
    let lab = autograder("");
    upload(&lab, "", "request-reply");
    let results = submit(&lab, &[("lib.rs", &solved("request-reply"))]).unwrap();
    assert_eq!(results["score"], 11);
}

#[test]
fn a_fault_of_the_machine_leaves_no_results_until_a_rerun() {
    let (lab, code) = (autograder(""), solved("ask-again"));
    lab.write("results/results.json", r#"{"score": 1}"#);
    lab.write("fault-whole", "machine");
    assert_eq!(submit(&lab, &[("lib.rs", &code)]), None);

    fs::remove_file(lab.path("fault-whole")).unwrap();
    assert_eq!(submit(&lab, &[("lib.rs", &code)]).unwrap()["score"], 3);
}

#[test]
fn held_submission() {
    let (lab, code) = (autograder(""), solved("ask-again"));
    let other = code.replace("(20)", "(25)");
    let results = submit(&lab, &[("a.rs", &code), ("b.rs", &other)]).unwrap();

    assert_eq!(results["score"], 0);
    assert!(results["output"].as_str().unwrap().contains("not graded"));
    assert!(results.to_string().contains("b.rs"));
}

#[test]
fn no_upload_leaves_a_student_without_results() {
    let lab = autograder("");
    for files in [&[][..], &[("work.zip", "damaged")], &[("lib.rs", "")]] {
        assert_eq!(submit(&lab, files).unwrap()["score"], 0, "{files:?}");
    }
}

#[test]
fn a_checker_that_is_killed_before_the_timeout_leaves_an_explanation() {
    let lab = autograder("");
    let results = submit_after("timeout() { return 124; }; export -f timeout", &lab, &[]);
    let output = "This submission is not graded: grading did not finish within 10 minutes. \
                  Submit it again, or ask your instructor.";
    assert_eq!(results, Some(json!({"score": 0, "output": output})));
}

#[test]
fn pack_rejects_bad_arguments() {
    let lab = course();
    for arguments in [
        "--isolation none ../secret a.zip raft",
        "../secret a.zip raft --isolation limits",
        "--timeout 41 ../secret a.zip raft",
        "--timeout 1 ../secret a.zip raft",
        "--timeout '$(false)' ../secret a.zip raft",
        "missing a.zip raft",
        "../secret ../secret raft",
        "../secret checker raft",
    ] {
        assert_eq!(pack(&lab, arguments), 2, "{arguments}");
    }
}

#[test]
fn git_never_adds_an_autograder_and_only_its_owner_can_read_it() {
    let lab = course();
    lab.succeeds(
        "git init -q other; mkdir 'course/week [1]'; ln -s 'course/week [1]' link
         install -m 644 /dev/null course/old.zip; ln -s course/target.zip pointer.zip",
    );
    for archive in [
        "course/autograder.zip",
        "course/old.zip",
        "course/week [1]/#fall *? ",
        "course/!a\\b",
        "other/hw",
        "link/a.zip",
        "pointer.zip",
    ] {
        assert_eq!(pack(&lab, &format!("../secret '../{archive}' raft")), 0);
        assert!(lab.is_private(archive), "{archive}");
    }
    lab.succeeds(
        "! { git -C course status --porcelain; git -C other status --porcelain; } | grep .",
    );
}

#[test]
fn pack_writes_nothing_where_git_cannot_ignore_it() {
    let lab = course();
    lab.write("course/.gitignore", "!*.zip\n");
    for archive in ["key.txt", "autograder.zip"] {
        assert_eq!(pack(&lab, &format!("../secret {archive} raft")), 2);
        assert!(fs::read(lab.path("course").join(archive)).unwrap_or_default() == b"");
    }
}

/// Correct code that would take hours to get through the outage in the second scenario.
fn slow_in_an_outage() -> String {
    let dawdle = "self.retries += 1;
        for step in 0..if self.retries > 1_000 { 20_000_000 } else { 0 } {
            std::hint::black_box(step);
        }";
    let signature = "fn on_silence(&mut self, ctx: &mut Context<Peer>) {";
    solved("ask-again")
        .replace("pub struct Kiosk {", "pub struct Kiosk { retries: u64,")
        .replace(signature, &format!("{signature}{dawdle}"))
}

#[test]
fn time_limit_keeps_the_scenarios_that_finished() {
    let (lab, code) = (autograder("--timeout 2"), slow_in_an_outage());

    // The autograder starts with little of its minute left. A slow machine needs more to finish the first scenario.
    for seconds_left in [3, 8, 20, 60] {
        let before = format!("export SECONDS={}", 60 - seconds_left);
        let results = submit_after(&before, &lab, &[("lib.rs", &code)]).unwrap();
        assert!(results["output"].as_str().unwrap().contains("not graded"));
        if results["tests"][0]["status"] != "passed" {
            continue;
        }

        let tests = results["tests"].as_array().unwrap();
        let outcomes = Vec::from_iter(tests.iter().map(|test| &test["extra_data"]["outcome"]));
        assert_eq!(outcomes, ["passed", "no-verdict", "no-verdict"]);
        assert_eq!(results["score"], 1);
        assert!(tests[1].to_string().contains("reached its time limit of "));
        return;
    }
    panic!("the first scenario never finished");
}
