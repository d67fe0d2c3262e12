//! What the tests of releases share: the released commits, their files, and today's programs.

pub mod decisions;
pub mod term;

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{fs, io};

// Only the tests use this. It is not a dev-dependency, so that `add-release` shares the checker's
// build.
use checker as _;
use course::model::Course;
use serde_json::Value;
use tempfile::TempDir;

/// The released commits, oldest first. `add-release` extends the list.
pub const RELEASES: [&str; 8] = [
    "4a2e31e", // 0.1.0
    "ede3515", // 0.1.1
    "b1a9991", // 0.1.2
    "9b7d623", // 0.1.3
    "4ebeeb5", // 0.1.4
    "88bfe04", // 0.1.5
    "db54e46", // 0.1.6
    "3d876aa", // 0.1.7
];

/// The release whose documented programs must still work.
pub const LAST_RELEASE: &str = RELEASES[RELEASES.len() - 1];

/// The first release whose points and hidden seeds must stay.
pub const GRADING_SINCE: &str = "ede3515";

/// The first release with fixtures of a term's gradebook, an export and an update.
pub const ALL_FIXTURES_SINCE: &str = "b1a9991";

/// The first release whose gradebooks have an `attempts.json`.
pub const ATTEMPTS_SINCE: &str = "88bfe04";

/// The first release with fixtures of a server's folders, a submission, a backup, a remembered
/// selection, and the originals of supplied files.
pub const WORK_FILES_SINCE: &str = "3d876aa";

/// This release and all later ones.
pub fn since(first: &str) -> &'static [&'static str] {
    &RELEASES[RELEASES.iter().position(|it| *it == first).unwrap()..]
}

/// The folder of this project.
pub fn root() -> PathBuf {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let is_root = |folder: &&Path| folder.join("course.toml").exists();
    package.ancestors().find(is_root).unwrap().to_owned()
}

/// Lists the fixtures that a release shares with another one, each as `RELEASE/NAME` of the stored file.
pub const SHARED_FIXTURES: &str = "shared.txt";

/// A file that a release wrote when `add-release` ran it. Identical files are stored only once.
pub fn fixture(release: &str, name: &str) -> PathBuf {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    let own = fixtures.join(release);
    let shared = fs::read_to_string(own.join(SHARED_FIXTURES)).unwrap_or_default();
    let mut shared = shared.lines().filter_map(|line| line.split_once('/'));
    match shared.find(|(_, file)| *file == name) {
        Some((other, _)) => fixtures.join(other).join(name),
        None => own.join(name),
    }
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
    program_in(&root(), package)
}

/// Like [`program`], for the project in `root`.
pub fn program_in(root: &Path, package: &str) -> Command {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--message-format=json", "--package", package]);
    let built = cargo.current_dir(root).output().unwrap();
    let complaints = String::from_utf8_lossy(&built.stderr);
    assert!(built.status.success(), "{complaints}");
    let messages = serde_json::Deserializer::from_slice(&built.stdout).into_iter();
    let path = messages.flatten().find_map(|message: serde_json::Value| {
        let path = message["executable"].as_str()?;
        (message["target"]["name"] == package).then(|| path.to_owned())
    });
    let mut program = Command::new(path.unwrap());
    program.current_dir(root).stdin(Stdio::null());
    program.env("NO_COLOR", "1");
    program
}

/// What a command prints on standard output. Any other exit code than `expected` is an error.
pub fn run(command: &mut Command, expected: i32) -> io::Result<String> {
    let output = command.output();
    let output =
        output.map_err(|error| io::Error::other(format!("cannot start {command:?}: {error}")))?;
    let [printed, errors] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    if output.status.code() != Some(expected) {
        let status = output.status;
        return Err(io::Error::other(format!(
            "{command:?} ended with {status}\n{printed}{errors}"
        )));
    }
    Ok(printed.into_owned())
}

/// Writes a file, and creates its folder.
pub fn write(path: &Path, text: &str) -> io::Result<()> {
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    fs::write(path, text)
}
