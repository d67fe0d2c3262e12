//! Grades students of this course in a temporary folder.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use assert_cmd::cargo::cargo_bin;
use course::inlined::Inlined;
use runner::stub::without_api_path;
use tempfile::TempDir;

pub fn root() -> PathBuf {
    fs::canonicalize(concat!(env!("CARGO_MANIFEST_DIR"), "/../..")).unwrap()
}

pub fn solved(id: &str) -> String {
    let course = course::read(&root()).unwrap();
    let exercise = course::select(&course, id).unwrap();
    without_api_path(&Inlined::solution(exercise).unwrap().source.text)
}

pub struct Office(TempDir);

impl Office {
    pub fn new() -> Office {
        let office = Office(tempfile::tempdir().unwrap());
        let secret = root().join("checker/dev/releases/tests/fixtures/secret");
        office.write("secret", fs::read(secret).unwrap());
        office
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), contents).unwrap();
    }

    pub fn read(&self, name: &str) -> String {
        let text = fs::read_to_string(self.path(name));
        text.unwrap_or_default().replace('\r', "")
    }

    /// `grade`, started by the program and arguments in `through`. An argument that begins with `@` is a path in this folder,
    /// and `~` stands for a space.
    pub fn command(&self, through: &[&str], arguments: &str) -> Command {
        let mut command = Command::new("env");
        command.args(through).arg(cargo_bin!("class")).arg("grade");
        for word in arguments.split(' ').chain(["--course-secret", "@secret"]) {
            let word = &*word.replace('~', " ");
            command.arg(
                word.strip_prefix('@')
                    .map_or(word.into(), |name| self.path(name)),
            );
        }
        command.current_dir(root()).stdin(Stdio::null());
        command
    }

    /// The exit code, and all that was printed, on one line.
    pub fn run(&self, through: &[&str], arguments: &str) -> (i32, String) {
        let output = self.command(through, arguments).output().unwrap();
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let said = said.split_whitespace().collect::<Vec<_>>().join(" ");
        (output.status.code().unwrap_or(-1), said)
    }

    /// What `grade` prints, if it ends with this exit code.
    #[track_caller]
    pub fn grade(&self, arguments: &str, code: i32) -> String {
        let (found, said) = self.run(&[], arguments);
        assert_eq!(found, code, "{said}");
        said
    }
}
