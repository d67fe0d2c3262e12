//! What readers and instructors wrote against a release still compiles, or the checker says the exact edit.
//!
//! Each release stands in for their code with its own exercises and solutions. Many programs are modules of one crate, because
//! starting the compiler takes longer than checking most of them.

mod compiler;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use compiler::{assert_none, errors, with_edits};
use releases::source::{exercises, inlined, module};
use releases::{RELEASES, root, unpack};

/// The release and exercise whose programs need an edit for today's contract.
const EDITED_BY_READERS: &[(&str, &str)] = &[("4a2e31e", "raft_election")];
/// The release and exercise whose own contract or suite needs an edit for today's libraries.
const EDITED_BY_INSTRUCTORS: &[(&str, &str)] = &[("4a2e31e", "break_the_failover")];

/// An exercise in a copy of the project.
struct Exercise {
    /// The name of its crate.
    name: String,
    folder: PathBuf,
    solution: PathBuf,
}

impl Exercise {
    fn all(project: &Path) -> Vec<Exercise> {
        let exercise = |(name, folder): (String, PathBuf)| Exercise {
            name,
            folder: project.join("exercises").join(&folder),
            solution: project.join("solutions").join(&folder),
        };
        exercises(project).into_iter().map(exercise).collect()
    }

    /// The reader's file. That of a later milestone is in the first one's folder.
    fn stub(&self) -> PathBuf {
        let manifest = fs::read_to_string(self.folder.join("Cargo.toml")).unwrap();
        let manifest: toml_edit::DocumentMut = manifest.parse().unwrap();
        let library = manifest.get("lib");
        let path = library.and_then(|library| library.get("path")?.as_str());
        self.folder.join(path.unwrap_or("src/lib.rs"))
    }

    fn solution(&self) -> (String, String) {
        (
            "solution".to_owned(),
            inlined(&self.solution.join("src/lib.rs")),
        )
    }

    /// The solution, the stub and the right designs, each with a name.
    fn programs(&self) -> Vec<(String, String)> {
        let stub = ("stub".to_owned(), inlined(&self.stub()));
        let mut programs = vec![self.solution(), stub];
        for file in fs::read_dir(self.solution.join("right"))
            .into_iter()
            .flatten()
        {
            let file = file.unwrap().path();
            // A folder has the modules of a design.
            if file.is_dir() {
                continue;
            }
            let name = file
                .file_stem()
                .unwrap()
                .to_string_lossy()
                .replace('-', "_");
            programs.push((format!("right_{name}"), inlined(&file)));
        }
        programs
    }

    /// A module with this exercise's contract, and for each program a copy of the suite and of `live.rs`.
    fn with(&self, programs: &[(String, String)]) -> String {
        let exercise = format!("crate::{}::", self.name);
        let api = inlined(&self.stub().with_file_name("api.rs"));
        let mut text = module("api", &api.replace("crate::", &exercise));
        for (name, source) in programs {
            let (program, suite) = (format!("{exercise}{name}::"), format!("{name}_suite"));
            text += &module(name, &source.replace("crate::", &program));
            let grade = inlined(&self.folder.join("tests/grade.rs"))
                .replace(&format!("{}::", self.name), "PROGRAM::")
                .replace("crate::", &format!("{exercise}{suite}::"))
                .replace("PROGRAM::", &program);
            text += &module(&suite, &grade);
            if self.folder.join("live.rs").exists() {
                let live = inlined(&self.folder.join("live.rs"));
                text += &module(
                    &format!("{name}_live"),
                    &live.replace("crate::exercise::", &program),
                );
            }
        }
        module(&self.name, &text)
    }
}

/// Code that must not compile, after each edit that the checker names, in the line that the error marks.
fn edited(name: &str, source: &str) -> String {
    let errors = errors(name, source);
    assert!(!errors.is_empty(), "{name} compiles; remove the exception.");
    with_edits(source, &errors)
}

/// Checks what `module` makes of each released exercise and today's exercise of that name. It returns `None` for code that
/// is the same today, which `verify` compiles.
fn check(
    title: &str,
    exceptions: &[(&str, &str)],
    mut module: impl FnMut(&Exercise, &Exercise) -> Option<String>,
) {
    let today = Exercise::all(&root());
    for release in RELEASES {
        let project = tempfile::tempdir().unwrap();
        unpack(release, &["exercises", "solutions"], project.path());
        let mut source = String::new();
        for old in Exercise::all(project.path()) {
            let new = today.iter().find(|new| new.name == old.name);
            let new = new.unwrap_or_else(|| panic!("{release} had {}; bring it back.", old.name));
            let text = module(&old, new).unwrap_or_default();
            source += &match exceptions.contains(&(release, &old.name)) {
                true => edited(&format!("{title}_{release}_{}", old.name), &text),
                false => text,
            };
        }
        assert_none(&errors(&format!("{title}_{release}"), &source));
    }
}

#[test]
fn released_programs_compile_with_todays_contracts_and_suites() {
    let mut seen = BTreeSet::new();
    check("programs", EDITED_BY_READERS, |old, new| {
        let (mut programs, known) = (old.programs(), new.programs());
        programs.retain(|program| !known.contains(program) && seen.insert(program.clone()));
        (!programs.is_empty()).then(|| new.with(&programs))
    });
}

#[test]
fn released_exercises_compile_with_todays_libraries() {
    let mut seen = BTreeSet::new();
    check("exercises", EDITED_BY_INSTRUCTORS, |old, new| {
        let [old, new] = [old, new].map(|exercise| exercise.with(&[exercise.solution()]));
        (old != new && seen.insert(old.clone())).then_some(old)
    });
}

#[test]
fn the_edits_work_for_code_that_no_released_exercise_has() {
    let source = "
        use simulator::history::{Access, Causality};
        use simulator::{history::History, plan::Fault};

        fn check(history: History<u64, ()>) {
            let accesses = history.accesses(|&value, _| Some(Access::Write { key: (), value }));
            accesses.assert_causal(Causality::Plain);
        }

        fn look(fault: Fault) {
            if let Fault::Crash { node, at, down } = fault {}
            if let Fault::Pause { node, start, end } = fault {}
        }";
    // The compiler finds the missing variant only after the import works.
    let source = edited("imported", &edited("unreleased", source));
    assert_none(&errors("edited", &source));
}
