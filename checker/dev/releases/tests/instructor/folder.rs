//! Real copies of the course, and the programs that run in them.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use course::model::Course;
use releases::{program, root, unpack};
use tempfile::TempDir;

use crate::updater::{CHECKER, Updater};

static AUTHORING: LazyLock<PathBuf> = LazyLock::new(|| program("authoring").get_program().into());

/// Today's checker loads the course, and grades nothing.
static CARGO_THAT_LISTS: LazyLock<Cargo> = LazyLock::new(|| {
    let script = format!("exec '{}' list >/dev/null", CHECKER.display());
    Cargo::script("cargo-that-lists", &script)
});

static PREPROCESSOR: LazyLock<PathBuf> = LazyLock::new(|| {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--manifest-path", "book/preprocessor/Cargo.toml"]);
    cargo.args(["--target-dir", "target/book"]);
    let (code, text) = told(cargo.current_dir(root()));
    assert_eq!(code, 0, "{text}");
    root().join("target/book/debug/book-preprocessor")
});

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Copy {
    Clone,
    Zip,
}

/// Stands in for the cargo with which `update` starts the new checker.
pub struct Cargo(PathBuf);

impl Cargo {
    pub fn script(name: &str, commands: &str) -> Cargo {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let draft = path.with_extension("draft");
        fs::write(&draft, format!("#!/bin/sh\n{commands}\n")).unwrap();
        fs::set_permissions(&draft, fs::Permissions::from_mode(0o755)).unwrap();
        // A file that this process has open for writing cannot be run by a sibling test's fork.
        succeeding(Command::new("cp").arg(draft).arg(&path));
        Cargo(path)
    }
}

pub struct Folder(pub PathBuf);

/// The published course, which is this project's last commit, and an instructor's copy of a release.
pub fn copies(release: &str, copy: Copy) -> (TempDir, Folder, Folder) {
    let scratch = tempfile::tempdir().unwrap();
    let top = Folder(scratch.path().to_owned());
    let (upstream, instructor) = (top.at("upstream"), top.at("instructor"));
    top.git(&[
        "clone",
        "-q",
        "--shared",
        root().to_str().unwrap(),
        "upstream",
    ]);
    upstream.git(&["checkout", "-q", "-B", "published"]);

    match copy {
        Copy::Clone => {
            top.git(&["clone", "-q", "--shared", "-n", "upstream", "instructor"]);
            instructor.git(&["reset", "-q", "--hard", release]);
        }
        Copy::Zip => unpack(release, &[], &instructor.0),
    }
    (scratch, upstream, instructor)
}

impl Folder {
    pub fn at(&self, name: &str) -> Folder {
        Folder(self.0.join(name))
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.join(name).exists()
    }

    #[track_caller]
    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    pub fn write(&self, name: &str, text: &str) {
        releases::write(&self.0.join(name), text).unwrap();
    }

    pub fn append(&self, name: &str, text: &str) {
        let before = fs::read_to_string(self.0.join(name)).unwrap_or_default();
        self.write(name, &(before + text));
    }

    #[track_caller]
    pub fn replace(&self, name: &str, old: &str, new: &str) {
        let text = self.read(name);
        assert!(text.contains(old), "{name} lacks {old:?}");
        self.write(name, &text.replacen(old, new, 1));
    }

    #[track_caller]
    pub fn course(&self) -> Course {
        course::read(&self.0).unwrap_or_else(|error| panic!("{error}"))
    }

    fn command(&self, program: impl AsRef<Path>, arguments: &[&str]) -> Command {
        let mut command = Command::new(program.as_ref());
        command.args(arguments).current_dir(&self.0);
        command.env("GIT_CONFIG_GLOBAL", "/dev/null");
        command.env("NO_COLOR", "1").stdin(Stdio::null());
        command
    }

    #[track_caller]
    pub fn git(&self, arguments: &[&str]) -> String {
        let identity = ["-c", "user.name=a", "-c", "user.email=a@example.org"];
        succeeding(&mut self.command("git", &[&identity, arguments].concat()))
    }

    pub fn commit(&self) {
        if self.has(".git") {
            self.git(&["add", "-A"]);
            self.git(&["commit", "-qm", "Work", "--allow-empty"]);
        }
    }

    /// Adds new packages to `Cargo.lock`, as any build would.
    pub fn update_lock_file(&self) {
        succeeding(&mut self.command(env!("CARGO"), &["update", "--workspace"]));
    }

    /// Runs one of today's commands for authors.
    #[track_caller]
    pub fn author(&self, command: &str) -> String {
        succeeding(&mut self.command(&*AUTHORING, &Vec::from_iter(command.split(' '))))
    }

    /// Updates from the published course: a clone by git, and a zip from a newer zip.
    pub fn update(&self, upstream: &Folder, updater: Updater) -> (i32, String) {
        self.update_with(upstream, updater, &CARGO_THAT_LISTS)
    }

    pub fn update_with(&self, upstream: &Folder, updater: Updater, cargo: &Cargo) -> (i32, String) {
        let mut from = upstream.0.clone();
        if !self.has(".git") {
            let commit = upstream.git(&["rev-parse", "HEAD"]);
            from = upstream.0.with_file_name(commit.trim());
            let script = format!(
                "mkdir -p '{0}' && git archive HEAD | tar x -C '{0}'",
                from.display()
            );
            succeeding(&mut upstream.command("sh", &["-c", &script]));
        }
        let arguments = ["update", "--from", from.to_str().unwrap()];
        told(
            self.command(updater.program(), &arguments)
                .env("CARGO", &cargo.0),
        )
    }

    #[track_caller]
    pub fn build_book(&self) {
        let mut mdbook = self.command("mdbook", &["build", "book"]);
        succeeding(mdbook.env("MDBOOK_PREPROCESSOR__FAULTLINE__COMMAND", &*PREPROCESSOR));
    }
}

/// The exit code, and both outputs.
fn told(command: &mut Command) -> (i32, String) {
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap_or(-1), text)
}

#[track_caller]
fn succeeding(command: &mut Command) -> String {
    let (code, text) = told(command);
    assert_eq!(code, 0, "{command:?}\n{text}");
    text
}
