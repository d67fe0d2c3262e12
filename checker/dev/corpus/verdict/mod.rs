//! Grades a program on an exercise of the real course.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::time::Duration;

use course::inlined::Inlined;
use course::model::{Course, Exercise};
use formats::cost_note::CostNote;
use runner::grading::cancellable::build_with;
use runner::grading::grader::run_all;
use runner::grading::{self, Build, Event, Options, ScenarioResult};
use runner::processes::block_on;
use runner::scratch::{Package, Workspace};
use runner::stub::without_api_path;
use story::text::count;
use testkit::{root, with_lf};
use tokio::sync::mpsc::unbounded_channel;
use walkdir::WalkDir;

pub static COURSE: LazyLock<Course> = LazyLock::new(|| course::read(&root()).unwrap());

/// The note on a pass, or else the first failure.
pub type Verdict = Result<Option<CostNote>, Box<ScenarioResult>>;

pub fn exercise(id: &str) -> &'static Exercise {
    course::select(&COURSE, id).unwrap()
}

pub fn read(file: &Path) -> String {
    let text = fs::read_to_string(file);
    with_lf(&text.unwrap_or_else(|error| panic!("{}: {error}", file.display())))
}

/// The name of the folder that contains `path`.
pub fn folder_name(path: &Path) -> &str {
    let folder = path.parent().unwrap();
    folder.file_name().unwrap().to_str().unwrap()
}

/// The files with this extension in the subfolders of `folder`, sorted.
pub fn files_below(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = WalkDir::new(folder).min_depth(2).sort_by_file_name();
    entries
        .into_iter()
        .map(|entry| entry.unwrap().into_path())
        .filter(|file| file.extension() == Some(extension.as_ref()))
        .collect()
}

/// The code of `program` with `patch` applied.
pub fn patched(exercise: &Exercise, program: &Path, patch: &Path) -> String {
    let code = Inlined::read(exercise, program).unwrap().source.text;
    let (name, text) = (patch.display(), read(patch));
    let diff = diffy::Patch::from_str(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
    let changed = diffy::apply(&code, &diff).unwrap_or_else(|error| panic!("{name}: {error}"));
    assert!(changed != *code, "{name} changes nothing");
    changed
}

/// Builds the suite for `code`, and passes it to `run` with the course's options.
pub fn with_suite<T>(exercise: &Exercise, code: &str, run: impl FnOnce(&Path, Options) -> T) -> T {
    let course = &*COURSE;

    // An exercise's programs take turns in one package, so that it builds incrementally.
    let name = &format!("program-{}", exercise.id);
    let workspace = Workspace::shared(course, name);
    let _lock = workspace.lock().unwrap();
    let package = Package {
        exercise,
        name,
        code: &without_api_path(code),
        is_optimized: true,
    };
    workspace.write(course, &[package]).unwrap();
    let flags = workspace.options();
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let built = block_on(build_with(&course.root, name, &flags, false, &|_| {}));
    let Ok(Ok(Build::Ready { suite })) = built else {
        panic!("{name} does not build: {built:?}");
    };
    run(&suite, Options::new(&course.grading))
}

/// Grades `code` until its first failure. `patience` overrides that of the course.
pub fn grade(exercise: &Exercise, code: &str, patience: Option<Duration>) -> Verdict {
    with_suite(exercise, code, |suite, mut options| {
        options.patience = patience.unwrap_or(options.patience);
        first_failure(exercise, suite, &options)
    })
}

fn first_failure(exercise: &Exercise, suite: &Path, options: &Options) -> Verdict {
    let (failed, mut failures) = unbounded_channel();
    let on_event = |event| {
        if let Event::Failed(result) = event {
            failed.send(result).unwrap();
        }
    };

    let all = run_all(
        suite,
        &exercise.folder,
        &exercise.scenarios,
        options,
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
        .filter_map(|run| run.notes.cost.clone())
        .reduce(CostNote::merge))
}

/// Prints the verdict on the program `name`. Returns the same line as an error unless it starts as
/// `expected`: with "passes", or with "fails" for a failure that has a story.
pub fn check(name: &str, verdict: &Verdict, expected: &str) -> Result<(), String> {
    let words = describe(verdict);
    let line = format!("{name}: {words}");
    println!("{line}");
    if words.starts_with(expected) {
        Ok(())
    } else {
        Err(line)
    }
}

fn describe(verdict: &Verdict) -> String {
    match verdict {
        Ok(None) => "passes".to_owned(),
        Ok(Some(note)) => format!("passes: {note}"),
        Err(failure) => match grading::story(&failure.outcome) {
            Some(story) => {
                let faults = count(story.faults.len() as u64, "fault");
                format!("fails {} with {faults}: {}", failure.test, story.broken)
            }
            None => format!("no story in {}: {:?}", failure.test, failure.outcome),
        },
    }
}
