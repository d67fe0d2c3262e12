//! Asks git about the files of a course.

use std::path::Path;

use runner::git;

/// The contents of a file in the last commit; `None` if it was not committed, or if the course is not in git.
pub fn committed(root: &Path, file: &str) -> Option<String> {
    in_commit(root, "HEAD", file)
}

/// The contents of a file in a commit; `None` if that has no such file.
pub fn in_commit(root: &Path, commit: &str, file: &str) -> Option<String> {
    ask(root, &["show", &format!("{commit}:./{file}")])
}

/// Whether the course is in a repository with a commit.
pub fn has_commits(root: &Path) -> bool {
    ask(root, &["rev-parse", "--verify", "--quiet", "HEAD"]).is_some()
}

/// The commits that changed one of these files, latest first.
pub fn commits(root: &Path, files: &[&str]) -> Vec<String> {
    let log = ask(root, &[&["rev-list", "HEAD", "--"], files].concat());
    log.unwrap_or_default().lines().map(str::to_owned).collect()
}

/// The files in these files and folders that differ from the last commit, new ones included; `None` if the course is not
/// in git.
pub fn uncommitted(root: &Path, paths: &[&str]) -> Option<Vec<String>> {
    let options = [
        "status",
        "--porcelain",
        "-z",
        "--no-renames",
        "--untracked-files=all",
        "--",
    ];
    let told = ask(root, &[&options, paths].concat())?;
    // Every entry is `XY path`.
    let files = told.split('\0').filter_map(|entry| entry.get(3..));
    Some(files.map(str::to_owned).collect())
}

/// The files that differ from a commit, new ones included; `None` if there is no such commit. Changes that only the other
/// side has made do not count. Default: the branch's upstream, or else the last commit.
pub fn changed(root: &Path, since: Option<&str>) -> Option<Vec<String>> {
    let base = |other| ask(root, &["merge-base", "--end-of-options", "HEAD", other]);
    let base = match since {
        Some(since) => base(since)?,
        None => base("@{upstream}").or_else(|| base("HEAD"))?,
    };
    let diff = [
        "diff",
        "--name-only",
        "-z",
        "--no-renames",
        "--relative",
        base.trim(),
        "--",
    ];
    let new = ["ls-files", "-z", "--others", "--exclude-standard"];
    let files = ask(root, &diff)? + &ask(root, &new)?;
    Some(files.split_terminator('\0').map(str::to_owned).collect())
}

fn ask(root: &Path, arguments: &[&str]) -> Option<String> {
    git::output(git::command_with_users_variables(root).args(arguments))
}
