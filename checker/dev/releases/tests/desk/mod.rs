//! A small course in which tests run today's programs.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

use releases::{program, root};
use toml_edit::{Array, DocumentMut, value};

pub const ID: &str = "request-reply";

const COURSE: &str = r#"format = 1
title = "Released"

[[chapter]]
id = "released"
title = "Released"
exercises = ["request-reply"]
"#;

/// A course with one of today's exercises. It shares the project's target folder, and so the compiled simulator. Its
/// chapter has another name, because cargo would otherwise confuse the exercise with the project's own.
pub struct Desk {
    pub folder: PathBuf,
    _lock: File,
}

impl Desk {
    pub fn new() -> Desk {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("releases-desk");
        let lock = File::create(folder.with_extension("lock")).unwrap();
        lock.lock().unwrap();
        let _ = fs::remove_dir_all(&folder);
        let desk = Desk {
            folder,
            _lock: lock,
        };
        let mut manifest: DocumentMut = text(root().join("Cargo.toml")).parse().unwrap();
        for key in ["members", "default-members"] {
            manifest["workspace"][key] = value(Array::from_iter(["exercises/*/*"]));
        }
        desk.write("Cargo.toml", &manifest.to_string());
        desk.write("Cargo.lock", &text(root().join("Cargo.lock")));
        desk.write("course.toml", COURSE);
        symlink(root().join("checker"), desk.folder.join("checker")).unwrap();
        let exercise = root().join("exercises/why-distribute").join(ID);
        for file in [
            "Cargo.toml",
            "exercise.toml",
            "src/api.rs",
            "src/lib.rs",
            "tests/grade.rs",
        ] {
            let copy = format!("exercises/released/{ID}/{file}");
            desk.write(&copy, &text(exercise.join(file)));
        }
        desk
    }

    pub fn write(&self, name: &str, contents: &str) {
        let path = self.folder.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, contents).unwrap();
    }

    pub fn edit(&self, code: &str) {
        self.write(&format!("exercises/released/{ID}/src/lib.rs"), code);
    }

    /// The exit code, and all that the command prints.
    pub fn output(&self, mut command: Command, arguments: &str) -> (i32, String) {
        let target = Path::new(env!("CARGO_TARGET_TMPDIR")).parent().unwrap();
        command
            .current_dir(&self.folder)
            .env("CARGO_TARGET_DIR", target);
        let output = command.args(arguments.split(' ')).output().unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat());
        (output.status.code().unwrap(), printed.unwrap())
    }

    /// Runs `cargo checker` with these arguments, expects this exit code, and returns what it prints.
    pub fn run(&self, arguments: &str, expected: i32) -> String {
        let is_grading = arguments.starts_with("grade");
        let package = if is_grading { "class" } else { "checker" };
        let (code, printed) = self.output(program(package), arguments);
        assert_eq!(code, expected, "{arguments}\n{printed}");
        printed
    }
}

pub fn text(path: PathBuf) -> String {
    fs::read_to_string(path).unwrap()
}
