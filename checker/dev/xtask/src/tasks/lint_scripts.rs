//! Lints every script of the project, except those in `.ci/scripts/exempt`.

use crate::commands::forward_exit_code;
use crate::files;
use anyhow::Result;
use xshell::{Shell, cmd};

const SETTINGS: &str = ".ci/scripts";

#[derive(Debug, PartialEq)]
enum Language {
    Shell,
    JavaScript,
    Python,
}

pub fn run(shell: &Shell) -> Result<()> {
    let settings = shell.current_dir().join(SETTINGS);
    let exempt = shell.read_file(settings.join("exempt"))?;
    let mut names = files::unignored(shell)?;
    names.retain(|name| exempt.lines().all(|line| line != name));
    let (mut sh, mut javascript, mut python) = (Vec::new(), Vec::new(), Vec::new());
    for name in names {
        match language(&name, &shell.read_binary_file(&name)?) {
            Some(Language::Shell) => sh.push(name),
            Some(Language::JavaScript) => javascript.push(name),
            Some(Language::Python) => python.push(name),
            None => {}
        }
    }

    forward_exit_code(cmd!(shell, "shellcheck").args(&sh))?;
    let modified = |name| settings.join(name).metadata().ok()?.modified().ok();
    if modified("node_modules") <= modified("package-lock.json") {
        forward_exit_code(cmd!(
            shell,
            "npm ci --prefix {SETTINGS} --no-audit --no-fund --silent"
        ))?;
    }
    let eslint = cmd!(
        shell,
        "{settings}/node_modules/.bin/eslint --config {SETTINGS}/eslint.config.js --max-warnings 0"
    );
    forward_exit_code(eslint.args(&javascript))?;
    let typed = javascript.iter().filter(|name| {
        shell
            .read_file(name)
            .is_ok_and(|text| text.starts_with("// @ts-check"))
    });
    let tsc = cmd!(
        shell,
        "{settings}/node_modules/.bin/tsc --noEmit --strict --allowJs --skipLibCheck --target es2022 --module preserve"
    );
    forward_exit_code(tsc.args(typed))?;
    let ruff = cmd!(shell, "ruff check --quiet --cache-dir target/texts/ruff");
    forward_exit_code(ruff.args(&python))?;
    let mypy = cmd!(
        shell,
        "mypy --strict --scripts-are-modules --no-error-summary --cache-dir target/texts/mypy"
    );
    forward_exit_code(mypy.args(&python))?;

    let [sh, javascript, python] = [sh, javascript, python].map(|names| names.len());
    println!(
        "These scripts are clean: {sh} in shell, {javascript} in JavaScript, {python} in Python."
    );
    Ok(())
}

fn language(name: &str, contents: &[u8]) -> Option<Language> {
    match name.rsplit_once('.') {
        Some((_, "js" | "mjs" | "cjs")) => Some(Language::JavaScript),
        Some((_, "py")) => Some(Language::Python),
        Some((_, "sh")) => Some(Language::Shell),
        _ => {
            let script = String::from_utf8_lossy(contents.strip_prefix(b"#!")?);
            let mut words = script.lines().next()?.split(['/', ' ']);
            words.find_map(|word| match word {
                "sh" | "bash" => Some(Language::Shell),
                _ => word.contains("python").then_some(Language::Python),
            })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scripts_are_recognized_by_extension_or_first_line() {
        for (name, text, expected) in [
            ("a.mjs", "", Some(Language::JavaScript)),
            (".ci/run", "#!/usr/bin/env bash\n", Some(Language::Shell)),
            ("a.sbatch", "#!/bin/sh -e\n", Some(Language::Shell)),
            ("a", "#!/usr/bin/python3\n", Some(Language::Python)),
            ("a.rs", "#![no_std]\n// sh python", None),
        ] {
            assert_eq!(language(name, text.as_bytes()), expected, "{name}");
        }
    }
}
