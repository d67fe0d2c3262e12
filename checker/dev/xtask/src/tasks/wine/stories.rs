//! Compares what the checker writes on Windows with what it writes on Linux, byte for byte.

use super::prefix::Prefix;
use crate::files;
use crate::reader::as_answer;
use crate::tasks::share_build;
use anyhow::{Result, ensure};
use std::collections::BTreeMap;
use xshell::{Cmd, Shell, cmd};

/// Exercises, each with a planted bug or else with its stub.
const CASES: [(&str, &str, Option<&str>); 3] = [
    ("why-distribute", "ask-again", None),
    ("replication", "quorum-register", Some("no-write-back")),
    ("coordination", "raft-log", Some("votes-for-outdated-logs")),
];

/// `windows` is in the copy of the course that Wine uses.
pub fn compare(checkout: &Shell, windows: &Shell, prefix: &Prefix) -> Result<()> {
    cmd!(
        checkout,
        "cargo build --package checker --package simulator"
    )
    .run()?;
    let checker = files::target(checkout)?.join("debug/checker");
    let scratch = tempfile::tempdir()?;
    files::mirror(checkout, scratch.path())?;
    share_build::run(checkout, scratch.path())?;
    let linux = &Shell::new()?;
    linux.change_dir(&scratch);

    for (chapter, id, bug) in CASES {
        if let Some(bug) = bug {
            let solution = format!("solutions/{chapter}/{id}");
            let patch = cmd!(
                linux,
                "patch --silent --output - {solution}/src/lib.rs {solution}/wrong/{bug}.patch"
            );
            let code = as_answer(&patch.read()?);
            for shell in [linux, windows] {
                shell.write_file(format!("exercises/{chapter}/{id}/src/lib.rs"), &code)?;
            }
        }

        let expected = outputs(linux, id, || {
            linux.cmd(&checker).env_remove("CARGO_TARGET_DIR")
        })?;
        let found = outputs(windows, id, || prefix.command("target/debug/checker.exe"))?;
        ensure!(expected.len() > 2, "`run {id}` wrote no plan");
        for (name, text) in &expected {
            let other = found.get(name).map_or("", String::as_str);
            ensure!(
                other == text,
                "{name} differs. On Linux, it is:\n{text}\nOn Windows, it is:\n{other}"
            );
        }
    }
    Ok(())
}

/// The reports of a failing exercise, and its plans, traces and pictures, by their names.
fn outputs<'a>(
    shell: &Shell,
    id: &str,
    checker: impl Fn() -> Cmd<'a>,
) -> Result<BTreeMap<String, String>> {
    let folder = shell.current_dir().join("target/faultline");
    let written = || files::matching(&folder, &format!("{id}-*"));
    // Earlier attempts would change the hints, and which failure is shown.
    shell.remove_path(".faultline")?;
    written()?.into_iter().try_for_each(std::fs::remove_file)?;

    let mut outputs = BTreeMap::new();
    for format in ["text", "json"] {
        let run = checker().args(["run", id, "--format", format]);
        let output = run.ignore_status().output()?;
        ensure!(
            output.status.code() == Some(1),
            "expected `run {id}` to exit with code 1, got {}:\n{}",
            output.status,
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat())
        );
        let name = format!("the {format} report of {id}");
        outputs.insert(name, String::from_utf8(output.stdout)?);
    }
    for file in written()? {
        outputs.insert(files::name(&file).to_owned(), shell.read_file(&file)?);
    }
    Ok(outputs)
}
