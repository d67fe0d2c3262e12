//! The release's stubs, solutions and suites still compile. They stand in for the code of readers
//! and instructors.
//!
//! Many programs are modules of one crate, because starting the compiler takes longer than checking
//! most of them.

use std::fs;
use std::path::{Path, PathBuf};

use releases::{LAST_RELEASE, root, unpack};

use crate::breaks::{BREAKS, upgraded};
use crate::compiler::assert_compiles;
use crate::source::{exercises, inlined, module};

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

/// Compiles what `module` makes of each released exercise and today's exercise of that name. It
/// returns `None` for code that is the same today, which `verify` compiles.
fn check(title: &str, module: impl Fn(&Exercise, &Exercise) -> Option<String>) {
    let today = Exercise::all(&root());
    let project = tempfile::tempdir().unwrap();
    unpack(LAST_RELEASE, &["exercises", "solutions"], project.path());

    let mut source = String::new();
    for old in Exercise::all(project.path()) {
        let new = today.iter().find(|new| new.name == old.name);
        let new = new.unwrap_or_else(|| panic!("{LAST_RELEASE} had {}; bring it back.", old.name));
        source += &module(&old, new).unwrap_or_default();
    }
    assert_compiles(title, &source);
}

#[test]
fn its_programs_compile_with_todays_contracts_and_suites() {
    check("released_programs", |old, new| {
        let known = new.programs();
        let mut programs = old.programs();
        programs.retain(|program| !known.contains(program));
        for (_, source) in &mut programs {
            *source = upgraded(source, BREAKS);
        }
        (!programs.is_empty()).then(|| new.with(&programs))
    });
}

#[test]
fn its_exercises_compile_with_todays_libraries() {
    check("released_exercises", |old, new| {
        let [old, new] = [old, new].map(|exercise| exercise.with(&[exercise.solution()]));
        (old != new).then(|| upgraded(&old, BREAKS))
    });
}
