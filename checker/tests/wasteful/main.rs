//! Slow and wasteful programs get the right verdicts, even from an impatient checker.
//!
//! Each program in `programs/EXERCISE` is correct, and the patch beside it plants one bug. They are
//! model-written, without sight of the suites or the solutions.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use formats::cost_note::CostNote;
use runner::grading::cancellable::{build_with, run_recorded};
use runner::grading::{self, Build, Event, ScenarioResult, ScenarioRun, Settings};
use runner::processes::block_on;
use runner::scratch::{Package, Workspace};
use testkit::{root, with_lf};
use tokio::sync::mpsc::unbounded_channel;
use walkdir::WalkDir;

const TEXTBOOK_RAFT: &str = "database-replicated/raft-figure-2.rs";

fn programs() -> PathBuf {
    root().join("checker/tests/wasteful/programs")
}

fn read(file: &Path) -> String {
    with_lf(&fs::read_to_string(file).unwrap())
}

/// Grades `code` on the exercise in whose folder `file` is. Returns the note on a pass, or else the
/// first failure.
fn grade(file: &Path, code: &str) -> Result<Option<CostNote>, Box<ScenarioResult>> {
    let course = course::read(&root()).unwrap();
    let id = file.parent().unwrap().file_name().unwrap();
    let exercise = course::select(&course, id.to_str().unwrap()).unwrap();

    let name = &format!("wasteful-{}", file.file_stem().unwrap().display());
    let workspace = Workspace::shared(&course, name);
    let package = Package {
        exercise,
        name,
        code,
        is_optimized: true,
    };
    workspace.write(&course, &[package]).unwrap();
    let options = workspace.options();
    let options: Vec<&str> = options.iter().map(String::as_str).collect();
    let built = block_on(build_with(&course.root, name, &options, false, &|_| {}));
    let Ok(Ok(Build::Ready { suite })) = built else {
        panic!("{name} does not build: {built:?}");
    };

    let settings = Settings {
        patience: Duration::from_secs(1),
        ..Settings::new(&course.grading)
    };
    let (failed, mut failures) = unbounded_channel();
    let on_event = |event| {
        if let Event::Failed(result) = event {
            failed.send(result).unwrap();
        }
    };

    let all = run_recorded(
        &suite,
        &exercise.folder,
        &exercise.scenarios,
        &settings,
        &on_event,
    );
    let until_failure = async {
        tokio::select! {
            runs = all => failures.try_recv().map_or(Ok(runs), Err),
            Some(failure) = failures.recv() => Err(failure),
        }
    };
    let runs = block_on(until_failure).unwrap()?;
    Ok(runs
        .iter()
        .filter_map(ScenarioRun::cost_note)
        .reduce(CostNote::merge))
}

/// The verdict in words.
fn verdict(file: &Path, code: &str) -> String {
    match grade(file, code) {
        Ok(None) => "passes".to_owned(),
        Ok(Some(note)) => format!("passes: {note}"),
        Err(failure) => match grading::story(&failure.outcome) {
            Some(story) => format!("fails {}: {}", failure.test, story.broken),
            None => format!("no story in {}: {:?}", failure.test, failure.outcome),
        },
    }
}

fn with_bug(file: &Path) -> String {
    let patch = read(&file.with_extension("patch"));
    diffy::apply(&read(file), &diffy::Patch::from_str(&patch).unwrap()).unwrap()
}

#[test]
#[ignore = "slow: grades two databases"]
fn textbook_raft_passes_with_a_note_and_fails_with_a_bug() {
    let file = programs().join(TEXTBOOK_RAFT);
    let note = grade(&file, &read(&file)).unwrap().unwrap();
    assert!(note.shortened_runs > 0 && note.skipped_runs == 0, "{note}");
    assert_eq!(note.message.unwrap().name, "Raft Append");

    let verdict = verdict(&file, &with_bug(&file));
    assert!(verdict.starts_with("fails"), "{verdict}");
}

#[test]
#[ignore = "slow: grades twenty wasteful programs"]
fn naive_programs_pass_and_their_bugs_are_found() {
    let entries = WalkDir::new(programs()).sort_by_file_name().into_iter();
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.unwrap().into_path()).collect();
    files.retain(|file| file.extension() == Some("rs".as_ref()) && !file.ends_with(TEXTBOOK_RAFT));
    assert_eq!(files.len(), 10);

    let mut misjudged = Vec::new();
    for file in files {
        let name = file.file_stem().unwrap().display();
        for (code, expected) in [(read(&file), "passes"), (with_bug(&file), "fails")] {
            let verdict = verdict(&file, &code);
            println!("{name}: {verdict}");
            if !verdict.starts_with(expected) {
                misjudged.push(format!("{name}: {verdict}"));
            }
        }
    }
    assert!(misjudged.is_empty(), "{misjudged:#?}");
}
