//! An instructor's folder, in which commands find the stand-ins for cargo and the services.

use std::env;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use assert_cmd::cargo::cargo_bin;
use course::inlined::Inlined;
use runner::stub::without_api_path;
use tempfile::TempDir;
use testkit::root;

/// The exit code with which the stand-in for cargo says that it would have run until it was stopped.
pub const STOPPED: i32 = 143;

pub fn recipe(file: &str) -> String {
    fs::read_to_string(root().join("checker/engines").join(file)).unwrap()
}

pub fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

pub fn solved(id: &str) -> String {
    let course = course::read(&root()).unwrap();
    let exercise = course::select(&course, id).unwrap();
    without_api_path(&Inlined::solution(exercise).unwrap().source.text)
}

/// Runs a command, prints its output for a test that fails, and returns its exit code.
pub fn exit_code(command: &mut Command) -> i32 {
    let output = command.output().unwrap();
    let printed = [output.stdout, output.stderr].concat();
    println!("{}", String::from_utf8_lossy(&printed));
    output.status.code().unwrap()
}

pub struct Lab(TempDir);

impl Lab {
    pub fn new() -> Lab {
        // A recipe that expands or splits a path fails on this name.
        let lab = Lab(TempDir::with_prefix("it's $(false) 100% ").unwrap());
        lab.write("secret", &"0123456789abcdef".repeat(4));
        fs::set_permissions(lab.path("secret"), fs::Permissions::from_mode(0o600)).unwrap();
        lab
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    pub fn write(&self, name: &str, text: &str) {
        write(&self.path(name), text);
    }

    /// The text of a file, or nothing if it does not exist.
    pub fn read(&self, name: &str) -> String {
        let text = fs::read_to_string(self.path(name));
        text.unwrap_or_default().replace('\r', "")
    }

    pub fn is_private(&self, name: &str) -> bool {
        fs::metadata(self.path(name)).unwrap().permissions().mode() & 0o077 == 0
    }

    /// Bash in this folder. `$LAB` is the folder, and `$ENGINES` has the recipes.
    pub fn shell(&self, script: &str) -> Command {
        let stand_ins = root().join("checker/class/tests/recipes/stand-ins");
        let path = env::var("PATH").unwrap();
        let toolchain = env::var("RUSTUP_TOOLCHAIN").unwrap_or_default();

        let mut command = Command::new("bash");
        command.args(["-eo", "pipefail", "-c", script]);
        command.current_dir(self.0.path()).stdin(Stdio::null());
        command
            .env("LAB", self.0.path())
            .env("COURSE", root())
            .env("ENGINES", root().join("checker/engines"))
            .env("CLASS_PROGRAM", cargo_bin!("class"))
            .env("PATH", format!("{}:{path}", stand_ins.display()))
            .env("REAL_PATH", path)
            .env("REAL_TOOLCHAIN", toolchain);
        for role in ["AUTHOR", "COMMITTER"] {
            command.env(format!("GIT_{role}_NAME"), "test");
            command.env(format!("GIT_{role}_EMAIL"), "test@example.com");
        }
        // Inside a git hook, the first three would name the real repository.
        for variable in ["GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE", "NAMESPACE"] {
            command.env_remove(variable);
        }
        command
    }

    pub fn run(&self, script: &str) -> i32 {
        exit_code(&mut self.shell(script))
    }

    #[track_caller]
    pub fn succeeds(&self, script: &str) {
        assert_eq!(self.run(script), 0, "{script}");
    }
}
