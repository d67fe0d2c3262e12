//! Type-checks Rust code against today's libraries, and reports errors as the checker shows them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use checker::cargo::{Output, Severity, tool};
use serde_json::{Value, json};

/// What exercises can use.
const LIBRARIES: [&str; 5] = ["consistency", "live", "serde", "serde_json", "simulator"];

/// An error of the compiler.
pub struct Error {
    /// The line that it marks, counted from 0.
    pub line: usize,
    /// The message, with the checker's advice.
    pub text: String,
}

/// The options that let rustc find the libraries.
static OPTIONS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let built = Command::new(tool("cargo"))
        .args(["build", "--message-format=json"])
        .args(["--package=live", "--package=consistency"])
        .current_dir(releases::root())
        .output()
        .unwrap();
    let mut output = Output::default();
    for line in String::from_utf8_lossy(&built.stdout).lines() {
        output.take_in(line);
    }
    output.said = String::from_utf8_lossy(&built.stderr).into_owned();
    assert!(built.status.success(), "{}", output.complaints());
    let options = |name: &str| {
        let artifacts = output.packages[name].artifacts.iter();
        let mut files = artifacts.flat_map(|artifact| &artifact.files);
        let file = files
            .find(|file| file.extension().is_some_and(|it| it == "rlib"))
            .unwrap();
        [
            format!("--extern={name}={}", file.display()),
            format!("-Ldependency={}", file.parent().unwrap().display()),
        ]
    };
    LIBRARIES.into_iter().flat_map(options).collect()
});

/// The errors in a crate, including its tests. The source stays in `target/tmp`, where the messages point.
pub fn errors(name: &str, source: &str) -> Vec<Error> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join(format!("{name}.rs"));
    fs::write(&file, source).unwrap();
    let checked = Command::new(tool("rustc"))
        .args(["--edition=2024", "--test", "--emit=metadata"])
        .args(["--cap-lints=allow", "--error-format=json"])
        .args(&*OPTIONS)
        .arg(&file)
        .current_dir(folder)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&checked.stderr);
    let errors: Vec<Error> = said.lines().filter_map(error).collect();
    assert_eq!(errors.is_empty(), checked.status.success(), "{said}");
    errors
}

/// Passes a message of rustc through the checker, as cargo would.
fn error(message: &str) -> Option<Error> {
    let message: Value = serde_json::from_str(message).ok()?;
    let mut spans = message["spans"].as_array()?.iter();
    let line = spans.find(|span| span["is_primary"] == true)?["line_start"].as_u64()?;
    let target = json!({ "kind": ["lib"], "name": "old", "src_path": "" });
    let mut output = Output::default();
    output.take_in(
        &json!({ "package_id": "#old", "target": target, "message": message }).to_string(),
    );
    let text = output.packages["old"].texts(Severity::Error).next()?;
    Some(Error {
        line: line as usize - 1,
        text: text.to_owned(),
    })
}

/// Fails with all messages if there are any.
pub fn assert_none(errors: &[Error]) {
    let texts: Vec<&str> = errors.iter().map(|error| &*error.text).collect();
    assert!(
        texts.is_empty(),
        "{}\nReleased code does not compile. Bring back what it uses, with #[deprecated] if it has a successor.\n\
         If that is impossible, add advice to checker/src/outdated.rs, and the exception to this test.",
        texts.concat()
    );
}

/// The text of a file with its modules written out, so that it can be a module of any crate. The module `api` is left to
/// the enclosing module: many programs share it.
pub fn inlined(file: &Path) -> String {
    let source =
        fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let (mut text, mut path) = (String::new(), None);
    for line in source.lines() {
        let declared = line.trim_start_matches("pub ").strip_prefix("mod ");
        if let Some(attribute) = line.strip_prefix("#[path = ") {
            path = attribute.split('"').nth(1).map(str::to_owned);
        } else if let Some(name) = declared.and_then(|rest| rest.strip_suffix(';')) {
            let places = [format!("{name}.rs"), format!("{name}/mod.rs")];
            let mut places = path
                .take()
                .into_iter()
                .chain(places)
                .map(|place| file.with_file_name(place));
            text += &match name {
                "api" => "pub use super::api;\n".to_owned(),
                _ => module(
                    name,
                    &inlined(&places.find(|place| place.exists()).unwrap()),
                ),
            };
        } else {
            text = text + line + "\n";
        }
    }
    text
}

/// A public module with this text.
pub fn module(name: &str, text: &str) -> String {
    format!("pub mod {name} {{\n{text}}}\n")
}

/// The exercises of a project, each with the name of its crate and its folder below `exercises`.
pub fn exercises(root: &Path) -> Vec<(String, PathBuf)> {
    let top = root.join("exercises");
    let entries = |folder: PathBuf| {
        fs::read_dir(folder)
            .into_iter()
            .flatten()
            .map(|entry| entry.unwrap().path())
    };
    let folders = entries(top.clone())
        .flat_map(entries)
        .filter(|folder| folder.is_dir());
    let named = |folder: PathBuf| {
        let name = folder
            .file_name()
            .unwrap()
            .to_string_lossy()
            .replace('-', "_");
        (name, folder.strip_prefix(&top).unwrap().to_owned())
    };
    let mut all: Vec<_> = folders.map(named).collect();
    all.sort();
    all
}
