//! Compiles a submission. Calls the compiler directly, confined, on a tree that has nothing of the student's but code.
//!
//! Without cargo, a submission cannot bring a manifest, a build script or a configuration. There is also no target
//! folder in which packages with the same name could be confused with each other.
//!
//! The contract is compiled once, as a crate of its own, which a submission cannot change. But Rust lets only a type's
//! own crate add methods or standard traits to it, as learners may. A file that does is compiled with the contract
//! inside, as at home. The contract must then expand to the same code as on its own, and no method may be shadowed.

mod confirmation;
mod rustc;
mod shadow;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use self::rustc::Rustc;
use crate::confine::{Level, lock_down};
use crate::machine;
use crate::rules::{self, Code};
use crate::time_limit::TimeLimit;
use crate::toolchain::{Material, Toolchain};
use checker::submission::code_path;
use course::error::Error;
use course::model::Exercise;
use course::rust_source::lexer::without_preamble;
use course::rust_source::modules::joined;

/// Why there is no program.
pub enum Stop {
    /// The file does not compile. These are the compiler's messages.
    Failed(String),
    /// It drove the compiler into a limit, as this message says.
    Exhausted(String),
    /// It breaks a rule, for this reason.
    Refused(String),
    /// It is not clear whose fault it is.
    Unknown(String),
    /// Files cannot be written, or the compiler cannot be started.
    System(Error),
}

impl Stop {
    /// The messages or the reason.
    pub fn words(&self) -> &str {
        match self {
            Stop::Failed(words)
            | Stop::Exhausted(words)
            | Stop::Refused(words)
            | Stop::Unknown(words) => words,
            Stop::System(_) => "the system failed",
        }
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Stop {
        Stop::System(error)
    }
}

/// The error if the course's own code gives no program.
pub fn course_fault(stop: Stop) -> Error {
    match stop {
        Stop::System(error) => error,
        Stop::Failed(messages) if machine::is_cleared(&messages) => {
            let messages = runner::conflict_markers::with_advice(messages);
            Error::DoesNotBuild(messages.into())
        }
        Stop::Refused(messages) => Error::DoesNotBuild(messages.into()),
        stop => machine::fault("build the course's own code", stop.words()),
    }
}

/// A student's code.
#[derive(Clone, Copy)]
pub struct Sources<'a> {
    /// The contents of `src/lib.rs`.
    pub root: &'a str,
    /// Its modules and the files that it includes, by their paths relative to `src`.
    pub others: &'a BTreeMap<String, String>,
}

impl<'a> Sources<'a> {
    /// Code that has only one file.
    pub fn single(root: &'a str) -> Sources<'a> {
        const NONE: &BTreeMap<String, String> = &BTreeMap::new();
        Sources { root, others: NONE }
    }
}

/// A program that was built.
pub struct Program {
    /// Its file.
    pub executable: PathBuf,
    /// The exercise's folder in the tree.
    pub folder: PathBuf,
}

/// An exercise's contract, compiled on its own.
pub struct Contract {
    /// Its code, with all macros expanded.
    code: Code,
    /// Its library; `None` if the contract needs something from the learner's file.
    library: Option<Vec<u8>>,
}

/// The name of the contract's crate, its file, and the module `api` of a submission that uses it.
const CONTRACT: &str = "course_contract";
const CONTRACT_FILE: &str = "libcourse_contract.rlib";
const CONTRACT_IMPORT: &str = "pub use ::course_contract::api::*;";

/// The student's file with calls that show whether it shadows a method. No module can have this name.
const PROBE: &str = "src/with-methods.rs";

/// The maximum size of a file with its macros expanded, in bytes.
const EXPANDED: u64 = 8 << 20;

const SHADOWS: &str = "it gives a type of the contract a method with the name of a trait's method, such as `clone`, which the \
     suite would call by mistake; give it another name";

/// One build for an exercise.
#[derive(Clone)]
pub struct Build<'a> {
    rustc: Rustc<'a>,
    exercise: &'a Exercise,
    material: &'a Material,
    /// The name of the student's crate.
    name: String,
    /// The folder in the tree that has `src`. For a later milestone, it is not the one with the suite.
    code_folder: String,
    /// The paths in the tree of the student's files, other than `src/lib.rs`.
    own: Vec<String>,
    allows_unsafe: bool,
}

impl<'a> Build<'a> {
    /// Prepares a build in the empty folder `tree`. Without a `level`, the compiler runs as it does for a learner.
    pub fn new(
        toolchain: &'a Toolchain,
        exercise: &'a Exercise,
        material: &'a Material,
        tree: &'a Path,
        level: Option<Level>,
    ) -> Build<'a> {
        let externs = material.externs.clone();
        Build {
            rustc: Rustc {
                toolchain,
                externs,
                package: &exercise.id,
                tree,
                level,
                is_optimized: false,
                time_limit: TimeLimit::default(),
            },
            exercise,
            material,
            name: exercise.id.replace('-', "_"),
            code_folder: code_path(exercise),
            own: Vec::new(),
            allows_unsafe: false,
        }
    }

    /// Optimizes as much as a learner's build does.
    pub fn optimized(mut self) -> Self {
        self.rustc.is_optimized = true;
        self
    }

    /// Allows `unsafe` if the exercise has a confirmation. Without one, it would make forging a
    /// verdict easy.
    pub fn confirmed(mut self, is_confirmed: bool) -> Self {
        self.allows_unsafe = is_confirmed;
        self
    }

    pub(crate) fn level(&self) -> Option<Level> {
        self.rustc.level
    }

    /// Kills the compiler when the run reaches this limit.
    pub fn within(mut self, time_limit: TimeLimit) -> Self {
        self.rustc.time_limit = time_limit;
        self
    }

    /// Compiles the contract. If it uses something from the learner's file, it finds that in `stub`.
    ///
    /// # Errors
    /// If it does not compile even then.
    pub fn contract(self, stub: &str) -> Result<Contract, Stop> {
        self.write_contract(&self.material.contract)?;
        let root = self.path("src/lib.rs");
        self.rustc.write(&root, "pub mod api;")?;
        // The library must not remember this tree, whose name would show up in messages and differs from run to run.
        let nameless = format!("--remap-path-prefix={}=", self.rustc.tree.display());
        let library = match self
            .rustc
            .run(&root, CONTRACT, &["--crate-type=lib", &nameless])
        {
            Ok(_) => fs::read(self.rustc.tree.join(CONTRACT_FILE)).ok(),
            Err(Stop::Failed(_)) => self.rustc.write(&root, stub).map(|()| None)?,
            Err(stop) => return Err(stop),
        };
        let (code, _) = self.expand()?;
        Ok(Contract { code, library })
    }

    /// Checks `code`, and compiles it and then the suite.
    ///
    /// # Errors
    /// If there is no program.
    pub fn submission(mut self, contract: &Contract, code: Sources<'_>) -> Result<Program, Stop> {
        self.write_code(code)?;
        match contract.library.as_ref().map(|library| self.apart(library)) {
            None | Some(Err(Stop::Failed(_))) => {
                self.together(contract, without_preamble(code.root))?
            }
            Some(result) => result?,
        }

        let level = self.rustc.level.unwrap_or(Level::Process);
        let lock_down = lock_down(level).map_err(Stop::Unknown)?;
        self.suite(&self.main("", &lock_down))
    }

    /// Where a student's file goes, unless the exercise needs that place. `file` is relative to `src`.
    fn own_path(&self, file: &str) -> Option<String> {
        let path = joined(&self.path("src"), file)?;
        let contract = self
            .material
            .contract
            .iter()
            .map(|(file, _)| self.path(file));
        let suite = self.material.modules.iter().map(|(file, _)| file.clone());
        let others = ["src/lib.rs", PROBE, "tests/grade.rs"].map(|file| self.path(file));
        let clashes = |other: &String| {
            Path::new(&path).starts_with(other) || Path::new(other).starts_with(&path)
        };
        let mut given = contract.chain(suite).chain(others);
        let is_free = !given.any(|other| clashes(&other))
            && self
                .own
                .iter()
                .all(|other| *other == path || !clashes(other));
        (path.starts_with("exercises/") && is_free).then_some(path)
    }

    fn write_code(&mut self, code: Sources<'_>) -> Result<(), Error> {
        self.own = code
            .others
            .keys()
            .filter_map(|file| self.own_path(file))
            .collect();
        for (file, text) in code.others {
            if let Some(path) = self.own_path(file) {
                self.rustc.write(&path, text)?;
            }
        }
        self.rustc
            .write(&self.path("src/lib.rs"), without_preamble(code.root))
    }

    fn apart(&mut self, library: &[u8]) -> Result<(), Stop> {
        self.rustc.write(CONTRACT_FILE, library)?;
        self.rustc
            .write(&self.path("src/api.rs"), CONTRACT_IMPORT)?;
        self.rustc
            .externs
            .push((CONTRACT.to_owned(), CONTRACT_FILE.into()));
        let built = Code::read(CONTRACT_IMPORT)
            .map_err(Stop::Unknown)
            .and_then(|import| self.library(&import));
        self.rustc.externs.pop();
        built.map(drop)
    }

    fn together(&self, contract: &Contract, source: &str) -> Result<(), Stop> {
        self.write_contract(&self.material.contract)?;
        let own = self.library(&contract.code)?;
        let suite = Code::read(&self.material.suite_text()).map_err(Stop::Unknown)?;
        let Some(methods) = shadow::methods(&contract.code, &suite, &own) else {
            return Ok(());
        };
        let probe = self.path(PROBE);
        self.rustc.write(&probe, format!("{source}\n{methods}"))?;
        let options = ["--crate-type=lib", "--emit=metadata=methods"];
        match self.rustc.run(&probe, &self.name, &options) {
            // Whatever the error is: a file could hide the telling one behind others.
            Err(Stop::Failed(_)) => Err(Stop::Refused(SHADOWS.to_owned())),
            result => result.map(drop),
        }
    }

    /// Compiles the student's crate, if its module `api` is `contract` and it keeps the rules. Returns its own code.
    fn library(&self, contract: &Code) -> Result<Code, Stop> {
        let (api, own) = self.expand()?;
        rules::same_contract(&api, contract).map_err(Stop::Refused)?;
        rules::stays_in_rust(&own).map_err(Stop::Refused)?;

        let build = |lint| self.student(&["--emit=link,dep-info=files", lint]);
        // No attribute can silence a forced warning. Forbidding at once would reject a harmless `allow(unsafe_code)`.
        let has_unsafe = !build("--force-warn=unsafe_code")?.is_empty();
        if has_unsafe && !self.allows_unsafe {
            build("--forbid=unsafe_code")?;
        }

        let given = self.material.contract.iter().map(|(file, _)| file.as_str());
        let given: Vec<String> = given
            .chain(["src/lib.rs"])
            .map(|file| self.path(file))
            .collect();
        rules::files(&self.rustc.read("files", EXPANDED)?, &given, &self.own)
            .map_err(Stop::Refused)?;
        Ok(own)
    }

    /// The crate as the compiler reads it, after macros and `cfg`: its module `api`, and the rest.
    fn expand(&self) -> Result<(Code, Code), Stop> {
        self.student(&["-Zunpretty=expanded", "-o", "expanded"])?;
        let expanded = self.rustc.read("expanded", EXPANDED)?;
        Code::read(&expanded)
            .and_then(rules::split)
            .map_err(Stop::Refused)
    }

    fn student(&self, options: &[&str]) -> Result<String, Stop> {
        let options = [&["--crate-type=lib"], options].concat();
        self.rustc
            .run(&self.path("src/lib.rs"), &self.name, &options)
    }

    /// Writes and compiles the suite. The student's crate is finished by now, so it cannot have read it.
    fn suite(&self, main: &str) -> Result<Program, Stop> {
        for (file, text) in &self.material.modules {
            self.rustc.write(file, text)?;
        }
        let root = self.path("tests/grade.rs");
        self.rustc
            .write(&root, format!("{}\n{main}", self.material.suite))?;
        self.link(&root, "suite", &self.name)
    }

    /// Compiles the program `name`, in which the student's crate is called `library`.
    fn link(&self, root: &str, name: &str, library: &str) -> Result<Program, Stop> {
        let library = format!("--extern={library}=lib{}.rlib", self.name);
        let options = ["--emit=link", "-Cstrip=symbols", "-Ldependency=.", &library];
        self.rustc.run(root, name, &options)?;

        let tree = self.rustc.tree;
        let folder = tree.join(self.path(""));
        fs::create_dir_all(&folder).map_err(|error| Stop::Unknown(error.to_string()))?;
        Ok(Program {
            executable: tree.join(name),
            folder,
        })
    }

    /// The `main` function that makes a program of the suite: see `simulator::graded`. It begins with
    /// the statements `at_start`, and runs `before_scenario` on the scenario's thread.
    fn main(&self, at_start: &str, before_scenario: &str) -> String {
        let tests: String = self
            .exercise
            .scenarios
            .iter()
            .map(|scenario| {
                format!(
                    "(\"{0}\", || {{ prepare(); self::{0}() }}), ",
                    scenario.test
                )
            })
            .collect();
        format!(
            "fn main() -> std::process::ExitCode {{\n{at_start}\nfn prepare() {{ {before_scenario} }}\nsimulator::graded(&[{tests}])\n}}\n"
        )
    }

    fn write_contract(&self, files: &[(String, Vec<u8>)]) -> Result<(), Error> {
        let mut files = files.iter();
        files.try_for_each(|(file, bytes)| self.rustc.write(&self.path(file), bytes))
    }

    /// The path in the tree of a file of the exercise. It is the same as in the course, and so are the messages.
    fn path(&self, file: &str) -> String {
        if Path::new(file).starts_with("src") {
            return format!("{}/{file}", self.code_folder);
        }
        format!(
            "exercises/{}/{}/{file}",
            self.exercise.chapter, self.exercise.id
        )
    }
}
