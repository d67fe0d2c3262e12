//! Gives a copy of the course the libraries that are already built here, which saves it minutes.
//!
//! Cargo still builds whatever has other sources, features or options there, and fails if a file is missing.

use crate::files::{self, matching, parent};
use anyhow::{Context, Result, ensure};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use xshell::Shell;

pub fn run(shell: &Shell, copy: &Path) -> Result<()> {
    let (built, shared) = (
        files::target(shell)?.join("debug"),
        copy.join("target/debug"),
    );
    let shown = copy.display();
    ensure!(
        copy.join("checker").is_dir(),
        "`{shown}` has no folder `checker`; name a copy of the course"
    );
    // While we hold cargo's lock, no build changes these files.
    let lock = File::create(built.join(".cargo-lock")).context("run `cargo build` first")?;
    lock.lock()?;
    // Copying a file onto itself would empty it.
    ensure!(
        shared.canonicalize().ok() != Some(built.canonicalize()?),
        "`{shown}` already builds into the same folder; name a copy of the course"
    );

    // Cargo compares times. Only a file that is the same in both places gets the time that it has here.
    for file in matching(copy, "checker/**/*")? {
        let original = shell.current_dir().join(file.strip_prefix(copy)?);
        if fs::read(&original).ok() == Some(fs::read(&file)?) {
            set_modified(&file, original.metadata()?.modified()?)?;
        } else {
            set_modified(&file, SystemTime::now())?;
        }
    }
    for original in without_programs(&built)? {
        let file = shared.join(original.strip_prefix(&built)?);
        files::copy(&original, &file)?;
        set_modified(&file, original.metadata()?.modified()?)?;
    }
    Ok(())
}

/// The files of libraries and build scripts. Programs and tests can have this checkout's path in them.
fn without_programs(built: &Path) -> Result<Vec<PathBuf>> {
    let mut found = matching(built, "build/**/*")?;
    // Each folder `build/PACKAGE/HASH` has one target, and the name of its fingerprint tells which.
    for fingerprint in matching(built, "build/*/*/fingerprint/*.json")? {
        let is = |kind| files::name(&fingerprint).starts_with(kind);
        if !(is("lib-") || is("build-script-") || is("run-build-script-")) {
            found.retain(|file| !file.starts_with(parent(parent(&fingerprint))));
        }
    }
    Ok(found)
}

fn set_modified(file: &Path, time: SystemTime) -> Result<()> {
    // Only Windows needs write access for this, and a source file may be read-only.
    let opened = File::options().read(true).write(cfg!(windows)).open(file);
    let result = opened.and_then(|file| file.set_modified(time));
    result.with_context(|| format!("cannot set the time of `{}`", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use xshell::cmd;

    const MANIFEST: &str = "[workspace]\n[package]\nname = 'sample'\nedition = '2024'\nbuild = 'checker/build.rs'\n\
        [lib]\npath = 'checker/lib.rs'\n";
    const BUILD: &str = r#"fn main() { println!("cargo::rerun-if-changed=checker/build.rs") }"#;

    /// Builds a package, and returns the kinds of targets that cargo had to compile.
    fn compiled(shell: &Shell, folder: &str) -> Result<Vec<serde_json::Value>> {
        let build = cmd!(
            shell,
            "cargo build --quiet --message-format=json --manifest-path ../{folder}/Cargo.toml --target-dir ../{folder}/target"
        );
        let mut kinds = Vec::new();
        for line in build.read()?.lines() {
            let message: serde_json::Value = serde_json::from_str(line)?;
            if message["fresh"] == false {
                kinds.push(message["target"]["kind"][0].clone());
            }
        }
        Ok(kinds)
    }

    #[test]
    fn a_copy_compiles_only_programs_and_changed_libraries() -> Result<()> {
        let (shell, scratch) = (Shell::new()?, tempfile::tempdir()?);
        let at = |name: &str| scratch.path().join(name);
        shell.set_var("CARGO_TARGET_DIR", at("original/target"));
        for (folder, library) in [("same", ""), ("edited", "// Edited."), ("original", "")] {
            shell.change_dir(at(folder));
            shell.write_file("Cargo.toml", MANIFEST)?;
            shell.write_file("checker/build.rs", BUILD)?;
            shell.write_file("checker/lib.rs", library)?;
            shell.write_file("src/main.rs", "fn main() {}")?;
        }
        compiled(&shell, "original")?;
        set_modified(&at("same/checker/lib.rs"), SystemTime::now())?;
        assert!(run(&shell, &at("original")).is_err());
        run(&shell, &at("same"))?;
        assert_eq!(compiled(&shell, "same")?, ["bin"]);
        run(&shell, &at("edited"))?;
        assert_eq!(compiled(&shell, "edited")?, ["lib", "bin"]);
        Ok(())
    }
}
