//! Windows can take a program for an installer because of its name, and refuse to start it without elevation (error 740).

use std::fs;
use std::path::Path;

use anyhow::Result;
use serde_json::Value;
use xshell::{Shell, cmd};

const WORDS: [&str; 4] = ["install", "patch", "setup", "update"];

#[test]
fn no_program_is_named_like_an_installer() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let shell = Shell::new()?;
    shell.change_dir(&root);
    let mut names = Vec::new();
    let files = cmd!(shell, "git ls-files *Cargo.toml checker/*src/*.rs").read()?;
    for file in files.lines() {
        // A tracked file may have been deleted.
        let text = fs::read_to_string(root.join(file)).unwrap_or_default();
        if file.ends_with(".rs") {
            // These are the names in manifests that our programs write.
            let literals = text.split(r#"name = \""#).skip(1);
            let literals = literals.filter_map(|rest| rest.split('\\').next());
            names.extend(literals.map(|name| (name.to_owned(), file)));
        } else if text.lines().any(|line| line == "[workspace]") {
            names.extend(targets(&shell, file)?.into_iter().map(|name| (name, file)));
        }
    }
    for known in ["faultline", "move-files", "program_names"] {
        assert!(
            names.iter().any(|(name, _)| name == known),
            "missed {known}"
        );
    }
    names.retain(|(name, _)| WORDS.iter().any(|it| name.to_lowercase().contains(it)));
    assert!(
        names.is_empty(),
        "rename these without {WORDS:?}: {names:#?}"
    );
    Ok(())
}

/// The names of a workspace's targets. Libraries count, because their unit tests are programs.
fn targets(shell: &Shell, manifest: &str) -> Result<Vec<String>> {
    let metadata = cmd!(
        shell,
        "cargo metadata --no-deps --format-version 1 --manifest-path {manifest}"
    );
    let metadata: Value = serde_json::from_str(&metadata.read()?)?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let targets = packages.filter_map(|it| it["targets"].as_array()).flatten();
    let names = targets.filter_map(|it| it["name"].as_str());
    Ok(names.map(str::to_owned).collect())
}
