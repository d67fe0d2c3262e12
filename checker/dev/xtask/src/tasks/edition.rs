//! Exports the students' edition, and uses it: in a terminal, to hand in, and in a browser.

use super::share_build;
use crate::commands::expect;
use crate::files::matching;
use anyhow::{Result, ensure};
use xshell::{Shell, cmd};

pub fn run(shell: &Shell, only: Option<&str>) -> Result<()> {
    let root = shell.current_dir();
    let scratch = tempfile::tempdir()?;
    let edition = scratch.path().join("course");
    cmd!(shell, "cargo checker export --students {edition}").run()?;
    // The export adds `test = false` to our libraries. Cargo would build them all again for that line alone.
    for manifest in matching(&edition, "checker/**/Cargo.toml")? {
        let text = shell.read_file(&manifest)?;
        let tables = text
            .split("\n[")
            .map(|table| match table.starts_with("lib]") {
                true => table.replace("\ntest = false", ""),
                false => table.to_owned(),
            });
        shell.write_file(manifest, Vec::from_iter(tables).join("\n["))?;
    }
    share_build::run(shell, &edition)?;

    let _folder = shell.push_dir(&edition);
    for file in [".cargo/config.toml", "Cargo.toml", "Cargo.lock"] {
        ensure!(
            !shell.read_file(file)?.contains("xtask"),
            "the exported `{file}` names xtask, which students do not get"
        );
    }
    for manifest in ["Cargo.toml", "book/preprocessor/Cargo.toml"] {
        let metadata = cmd!(
            shell,
            "cargo metadata --locked --format-version 1 --manifest-path {manifest}"
        );
        metadata.ignore_stdout().run()?;
    }
    check_cargo_commands(shell)?;

    // In a shared folder, the edition and the course would keep overwriting each other's builds.
    let student = |program| shell.cmd(program).env_remove("CARGO_TARGET_DIR");
    let checker = |line: &str| student("cargo".into()).arg("checker").args(line.split(' '));
    expect(1, "not implemented yet", checker("run request-reply"))?;
    let follow_book = student(root.join("checker/dev/book/browser/run-edition")).arg(&edition);
    if let Some(pattern) = only {
        let options = ["--test-reporter=tap", "--test-name-pattern", pattern];
        return Ok(follow_book.args(options).run()?);
    }
    expect(
        1,
        "not implemented yet",
        checker("live quorum-register --storm"),
    )?;
    let hand_in = student(root.join("checker/class/tests/hand-in"));
    hand_in.arg(&edition).run()?;
    Ok(follow_book.run()?)
}

/// The edition has fewer packages and files than the course, which matters to these commands.
fn check_cargo_commands(shell: &Shell) -> Result<()> {
    cmd!(shell, "cargo fmt --package checker --check").run()?;

    let before = shell.read_file("Cargo.toml")?;
    cmd!(shell, "cargo add --package request-reply serde_json").run()?;
    cmd!(shell, "cargo remove --package request-reply serde_json").run()?;
    ensure!(
        shell.read_file("Cargo.toml")? == before,
        "`cargo remove` deletes build settings: list their packages in checker/profiles/Cargo.toml"
    );
    Ok(())
}
