//! Asks git what has changed. A renamed file counts under both of its names.

use super::patterns::Files;
use anyhow::{Context, Result};
use xshell::{Cmd, Shell, cmd};

/// How many commits count as recent. One merge can bring dozens.
const RECENT: usize = 50;

fn paths(command: Cmd) -> Result<Files> {
    Ok(command
        .read()?
        .split_terminator('\0')
        .map(Into::into)
        .collect())
}

pub fn tracked(shell: &Shell) -> Result<Files> {
    paths(cmd!(shell, "git ls-files -z")).context("the checks need a git clone of the project")
}

/// The files that have changed since this branch left `commit`, including uncommitted and new ones.
pub fn changed_since(shell: &Shell, commit: Option<&str>) -> Result<Files> {
    let base = |other| {
        cmd!(shell, "git merge-base HEAD {other}")
            .ignore_stderr()
            .read()
    };
    let since = match commit {
        Some(commit) => base(commit).ok().with_context(|| {
            format!(
                "git does not know `{commit}`; name a commit or a branch, as in `--changed=main`"
            )
        })?,
        None => base("@{upstream}").unwrap_or_else(|_| "HEAD".to_owned()),
    };
    let edited = paths(cmd!(
        shell,
        "git diff -z --name-only --no-renames {since} --"
    ))?;
    let new = paths(cmd!(shell, "git ls-files -z --others --exclude-standard"))?;
    Ok(&edited | &new)
}

/// The uncommitted changes, and then those of each recent commit, newest first.
pub fn recent_changes(shell: &Shell) -> Result<Vec<Files>> {
    let mut changes = vec![changed_since(shell, Some("HEAD"))?];
    let count = RECENT.to_string();
    for commit in cmd!(shell, "git rev-list --max-count={count} HEAD --")
        .read()?
        .lines()
    {
        let diff = cmd!(
            shell,
            "git diff-tree -r -c -z --name-only --no-commit-id {commit}"
        );
        changes.push(paths(diff)?);
    }
    Ok(changes)
}

/// A number that differs from commit to commit, even in a shallow clone.
pub fn commit_number(shell: &Shell) -> Result<usize> {
    if cmd!(shell, "git rev-parse --is-shallow-repository").read()? == "true" {
        return Ok(cmd!(shell, "git show --no-patch --format=%ct")
            .read()?
            .parse()?);
    }
    Ok(cmd!(shell, "git rev-list --count HEAD --")
        .read()?
        .parse()?)
}
