//! Builds a suite without cargo, which reads the whole workspace before it compiles anything.
//!
//! If nothing has changed since the last build, its suite is ready. If only the exercise's own code has changed, cargo's two
//! calls of the compiler are repeated. In every other case, and in any doubt, the caller asks cargo.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use serde::{Deserialize, Serialize};

use super::inputs::{DepInfo, configuration, dep_info_file, manifests};
use super::{Build, command, warnings};
use crate::cache::{Entry, Key};
use crate::cargo::{CARGO_LOCKS, Output, Warning, compiler_errors};
use crate::grading::event::Event;

/// The last build of a package, locked against other checkers.
pub struct LastBuild<'a> {
    root: &'a Path,
    package: &'a str,
    entry: Entry,
    key: Key,
    /// The compiler may or may not have seen a change after this time, so such a build is not recorded.
    began: SystemTime,
    /// Only the holder of `_lock` makes a quick build, so it does not need cargo's lock.
    is_quick: bool,
    _lock: fs::File,
}

#[derive(Serialize, Deserialize)]
struct BuildRecord {
    /// Manifests, configuration, and the sources and libraries of other packages.
    dependencies: Snapshot,
    /// The package's own sources, and the suite.
    own: Snapshot,
    suite: PathBuf,
    /// The files of the package's library.
    library: Vec<PathBuf>,
    /// The dep-info file and the command of the library, then of the suite, as far as cargo has shown them.
    commands: Vec<(PathBuf, Vec<String>)>,
}

impl BuildRecord {
    fn remove_library(&self) {
        for file in &self.library {
            let _ = fs::remove_file(file);
        }
    }
}

/// Files, and their state at the end of a build.
#[derive(Default, Serialize, Deserialize)]
pub struct Snapshot(Vec<PathBuf>, u64);

impl Snapshot {
    /// `None` if one of the `inputs` has changed since the build `began`.
    pub fn take(
        inputs: Vec<PathBuf>,
        outputs: Vec<PathBuf>,
        began: SystemTime,
    ) -> Option<Snapshot> {
        let key = Some(with_files(Key::default(), &inputs)).filter(|key| key.predates(began))?;
        let value = with_files(key, &outputs).value();
        Some(Snapshot([inputs, outputs].concat(), value))
    }

    pub fn is_current(&self) -> bool {
        with_files(Key::default(), &self.0).value() == self.1
    }
}

fn with_files(mut key: Key, files: &[PathBuf]) -> Key {
    for file in files {
        key.file(file);
    }
    key
}

impl<'a> LastBuild<'a> {
    /// `None` if another checker is building the package.
    pub fn lock(root: &'a Path, package: &'a str) -> Option<LastBuild<'a>> {
        LastBuild::lock_entry(root, package, "build")
    }

    /// The same for the package's quick build.
    pub fn lock_quick(root: &'a Path, package: &'a str) -> Option<LastBuild<'a>> {
        Some(LastBuild {
            is_quick: true,
            ..LastBuild::lock_entry(root, package, "quick-build")?
        })
    }

    fn lock_entry(root: &'a Path, package: &'a str, kind: &str) -> Option<LastBuild<'a>> {
        let entry = Entry::new(root, &format!("{package}.{kind}"));
        let (_lock, began) = entry.try_lock()?;
        let mut key = Key::default();
        // In a copy of the course, the record would still describe the original.
        key.environment().text(root.canonicalize().ok()?.to_str()?);
        Some(LastBuild {
            root,
            package,
            entry,
            key,
            began,
            is_quick: false,
            _lock,
        })
    }

    /// Records a successful build by `cargo --verbose`, if all its inputs are known.
    pub fn record(&self, output: &Output, suite: &Path) -> Option<()> {
        let (mut inputs, mut libraries) = (configuration(self.root)?, Vec::new());
        let (mut sources, mut commands, mut library) = (Vec::new(), Vec::new(), Vec::new());
        let mut has_other_macros = false;
        for (name, package) in &output.packages {
            for artifact in &package.artifacts {
                has_other_macros |= artifact.kinds == ["proc-macro"] && name != "serde_derive";
                if name != self.package {
                    libraries.extend_from_slice(&artifact.files);
                } else if artifact.program.is_none() {
                    library.extend_from_slice(&artifact.files);
                }
                if !package.is_local {
                    continue;
                }
                inputs.append(&mut manifests(artifact));
                let file = dep_info_file(artifact)?;
                let mut info = DepInfo::read(self.root, &file)?;
                if name == self.package {
                    sources.append(&mut info.files);
                    if let Some(words) =
                        command::find(&output.said, &file).filter(|_| !info.reads_environment)
                    {
                        commands.push((file, words));
                    }
                } else {
                    inputs.append(&mut info.files);
                }
            }
        }
        // A macro can read cargo's variables without a trace in the dep-info file. Serde's does not.
        if has_other_macros {
            commands.clear();
        }
        let dependencies = Snapshot::take(inputs, libraries, self.began)?;
        let mut record = BuildRecord {
            library,
            suite: suite.to_owned(),
            dependencies,
            commands,
            own: Snapshot::default(),
        };
        self.write(&mut record, sources);
        Some(())
    }

    /// Brings the suite up to date, or returns `None` if that needs cargo.
    pub async fn update(&self, color: bool, on_event: &dyn Fn(Event)) -> Option<Build> {
        let mut record: BuildRecord = serde_json::from_str(&self.entry.read(&self.key)?).ok()?;
        let has_same_dependencies = record.dependencies.is_current();
        if record.own.is_current() {
            return has_same_dependencies.then_some(Build::Ready {
                suite: record.suite,
            });
        }
        let _cargo_lock = if self.is_quick {
            None
        } else {
            Some(lock_build_folder(&record.suite)?)
        };
        // Without the library, cargo builds the package again: after a canceled build, and for a changed file with an old date.
        record.remove_library();
        if !has_same_dependencies || record.commands.len() != 2 {
            return None;
        }
        on_event(Event::Cargo(format!("Compiling {}", self.package)));
        let build = self.compile(&mut record, color).await;
        if build.is_none() {
            record.remove_library();
        }
        build
    }

    async fn compile(&self, record: &mut BuildRecord, color: bool) -> Option<Build> {
        let mut sources = Vec::new();
        for (index, (dep_info, words)) in record.commands.iter().enumerate() {
            // An old one must not pass for that of this build.
            fs::write(dep_info, "").ok()?;
            let (succeeded, stderr) = command::run(words, self.root, color).await?;
            // Cargo gives the compiler variables that it does not print.
            let mut info =
                DepInfo::read(self.root, dep_info).filter(|info| !info.reads_environment)?;
            let is_library = index == 0;
            if is_library {
                warnings::store(
                    self.root,
                    self.package,
                    &Vec::from_iter(stderr.lines().filter_map(Warning::parse)),
                );
            }
            if !succeeded {
                let messages = compiler_errors(&stderr).filter(|_| is_library)?;
                return Some(Build::DoesNotCompile { messages });
            }
            sources.append(&mut info.files);
        }
        self.write(record, sources);
        Some(Build::Ready {
            suite: record.suite.clone(),
        })
    }

    fn write(&self, record: &mut BuildRecord, sources: Vec<PathBuf>) {
        // An empty snapshot is never current, so the next build repeats the commands.
        record.own =
            Snapshot::take(sources, vec![record.suite.clone()], self.began).unwrap_or_default();
        if let Ok(text) = serde_json::to_string(record) {
            self.entry.write(&self.key, &text);
        }
    }
}

/// Takes the locks that cargo holds while it builds. `None` if cargo has one, or uses none, as on NFS.
fn lock_build_folder(suite: &Path) -> Option<Vec<fs::File>> {
    let locks_in = |folder: &Path| {
        let files = CARGO_LOCKS
            .iter()
            .map(|name| fs::File::open(folder.join(name)));
        Some(Vec::from_iter(files.flatten())).filter(|files| !files.is_empty())
    };
    let files = suite.ancestors().find_map(locks_in)?;
    let are_free = files.iter().all(|file| file.try_lock().is_ok());
    are_free.then_some(files)
}

#[test]
fn cargos_lock_is_respected_under_either_name() {
    for name in CARGO_LOCKS {
        let folder = tempfile::tempdir().unwrap();
        let suite = folder.path().join("deps/grade");
        assert!(lock_build_folder(&suite).is_none());

        let cargos = fs::File::create(folder.path().join(name)).unwrap();
        cargos.lock().unwrap();
        assert!(lock_build_folder(&suite).is_none());
        // Wine releases the lock, but returns an error.
        let _ = cargos.unlock();
        assert!(lock_build_folder(&suite).is_some());
    }
}
