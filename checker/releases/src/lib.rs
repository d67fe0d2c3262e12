//! What the tests of releases share: the released commits, their files, and today's programs.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use course::model::Course;
use serde_json::Value;
use tempfile::TempDir;

/// The released commits, oldest first.
pub const RELEASES: [&str; 3] = ["4a2e31e", "ede3515", "b1a9991"];

/// The first release whose points and hidden seeds must stay.
pub const GRADING_SINCE: &str = "ede3515";

/// The folder of this project.
pub fn root() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let is_root = |folder: &&Path| folder.join("course.toml").exists();
    package.ancestors().find(is_root).unwrap().to_owned()
}

/// A file that a release wrote when `add-release` ran it.
pub fn fixture(release: &str, name: &str) -> PathBuf {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    fixtures.join(release).join(name)
}

/// The course of a release, as today's code reads it. The folder holds its files.
pub fn released(release: &str) -> (TempDir, Course) {
    let folder = tempfile::tempdir().unwrap();
    let paths = ["course.toml", "exercises", "book/src", "book/traces"];
    unpack(release, &paths, folder.path());
    let course = course::read(folder.path()).unwrap_or_else(|error| panic!("{release}: {error}"));
    (folder, course)
}

/// Today's course.
pub fn today() -> Course {
    course::read(&root()).unwrap()
}

/// Whether `now` has every value of `then`, in the same place.
pub fn keeps(now: &Value, then: &Value) -> bool {
    match (now, then) {
        (Value::Object(now), Value::Object(then)) => then
            .iter()
            .all(|(key, then)| now.get(key).is_some_and(|now| keeps(now, then))),
        (Value::Array(now), Value::Array(then)) => {
            now.len() == then.len() && now.iter().zip(then).all(|(now, then)| keeps(now, then))
        }
        _ => now == then,
    }
}

/// What git prints in this project.
fn git(arguments: &[&str]) -> Vec<u8> {
    let mut git = Command::new("git");
    let output = git.args(arguments).current_dir(root()).output().unwrap();
    assert!(
        output.status.success(),
        "git {arguments:?} failed. In a shallow clone, run `git fetch --unshallow` first.\n{}",
        String::from_utf8_lossy(&output.stderr)
    );
    output.stdout
}

/// The text of a file in a release.
pub fn show(release: &str, path: &str) -> String {
    String::from_utf8(git(&["show", &format!("{release}:{path}")])).unwrap()
}

/// The files of a release below `folder`, relative to the project.
pub fn files(release: &str, folder: &str) -> Vec<String> {
    let names = git(&["ls-tree", "-r", "--name-only", release, "--", folder]);
    let names = String::from_utf8(names).unwrap();
    names.lines().map(str::to_owned).collect()
}

/// Writes these files and folders of a release into `folder`.
pub fn unpack(release: &str, paths: &[&str], folder: &Path) {
    fs::create_dir_all(folder).unwrap();
    let archive = tempfile::NamedTempFile::new().unwrap();
    fs::write(&archive, git(&[&["archive", release], paths].concat())).unwrap();
    let mut tar = Command::new("tar");
    tar.arg("-xf").arg(archive.path()).current_dir(folder);
    assert!(tar.status().unwrap().success());
}

/// Today's program of `package`, such as `checker`, to be run in this project. Cargo builds it if necessary.
pub fn program(package: &str) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--message-format=json", "--package", package]);
    let built = cargo.current_dir(root()).output().unwrap();
    let complaints = String::from_utf8_lossy(&built.stderr);
    assert!(built.status.success(), "{complaints}");
    let messages = serde_json::Deserializer::from_slice(&built.stdout).into_iter();
    let path = messages.flatten().find_map(|message: serde_json::Value| {
        let path = message["executable"].as_str()?;
        (message["target"]["name"] == package).then(|| path.to_owned())
    });
    let mut program = Command::new(path.unwrap());
    program.current_dir(root()).stdin(Stdio::null());
    program.env("NO_COLOR", "1");
    program
}
