//! A copy of the course, in which a test can edit the reader's database.
//!
//! It links to the project's packages and shares their target folder, so cargo does not compile
//! the checker or the simulator again.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

const DATABASE: &str = "exercises/why-distribute/database";

pub fn root() -> &'static Path {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    package.ancestors().nth(2).unwrap()
}

/// Its methods name files relative to the database's folder.
pub struct ScratchCourse {
    folder: PathBuf,
}

impl ScratchCourse {
    pub fn create() -> ScratchCourse {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("tutorials");
        if folder.exists() {
            fs::remove_dir_all(&folder).unwrap();
        }
        fs::create_dir_all(&folder).unwrap();

        for name in ["book", "checker", "solutions"] {
            symlink(root().join(name), folder.join(name)).unwrap();
        }
        for name in ["Cargo.lock", "course.toml", "exercises", "releases.toml"] {
            copy(&root().join(name), &folder.join(name));
        }

        // These tests take much longer to optimize than to run.
        let manifest = fs::read_to_string(root().join("Cargo.toml")).unwrap();
        let profile = "\n[profile.dev.package.database]\nopt-level = 0\n";
        fs::write(folder.join("Cargo.toml"), manifest + profile).unwrap();

        // With its own version, the copy never overwrites a build of the real exercise.
        let course = ScratchCourse { folder };
        course.replace(
            "Cargo.toml",
            "\nversion.workspace = true",
            "\nversion = \"0.0.0\"",
        );
        course
    }

    /// Makes a milestone's solution the reader's program.
    pub fn adopt(&self, milestone: &str) {
        let command = format!("cargo checker solution {milestone} --adopt solution --reveal --yes");
        let output = self.run(&command);
        assert!(output.status.success(), "{output:?}");
    }

    /// Adds code after an empty line, or creates the file.
    pub fn append(&self, file: &str, code: &str) {
        let text = match fs::read_to_string(self.path(file)) {
            Ok(earlier) => format!("{earlier}\n{code}"),
            Err(_) => code.to_owned(),
        };
        fs::write(self.path(file), text).unwrap();
    }

    pub fn replace(&self, file: &str, old: &str, new: &str) {
        let text = fs::read_to_string(self.path(file)).unwrap();
        let text = text.replace("\r\n", "\n");
        let count = text.matches(old).count();
        assert_eq!(count, 1, "{file} must contain this exactly once:\n{old}");
        fs::write(self.path(file), text.replace(old, new)).unwrap();
    }

    pub fn run(&self, command: &str) -> Output {
        let mut cargo = Command::new(env!("CARGO"));
        match &Vec::from_iter(command.split_whitespace())[..] {
            ["cargo", "checker", arguments @ ..] => cargo
                .args(["run", "--package", "checker", "--manifest-path"])
                .arg(root().join("Cargo.toml"))
                .arg("--")
                .args(arguments),
            ["cargo", arguments @ ..] => cargo.args(arguments),
            _ => panic!("`{command}` is not a cargo command"),
        };

        let target = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap();
        cargo
            .current_dir(&self.folder)
            .env("CARGO_TARGET_DIR", target)
            .env_remove("CLICOLOR_FORCE")
            .env_remove("COLUMNS")
            .output()
            .unwrap()
    }

    fn path(&self, file: &str) -> PathBuf {
        self.folder.join(DATABASE).join(file)
    }
}

/// Copies get the current time, so that cargo never takes an earlier run's build for theirs.
fn copy(from: &Path, to: &Path) {
    if from.is_dir() {
        fs::create_dir_all(to).unwrap();
        for entry in fs::read_dir(from).unwrap() {
            let name = entry.unwrap().file_name();
            copy(&from.join(&name), &to.join(&name));
        }
    } else {
        fs::write(to, fs::read(from).unwrap()).unwrap();
    }
}
