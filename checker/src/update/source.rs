//! Finds the newer course, and copies it to where the update is prepared.

use std::fs;
use std::io;
use std::path::{self, Path, PathBuf};

use course::COURSE_FILE;
use course::error::{Error, Result};

use super::finish::{FOLDER, NEW};
use super::git::Git;
use super::tree::{Links, names};
use super::unchanged;

/// The course that was fetched.
pub struct Fetched {
    /// Where it came from, in a form that works from any folder. `None` for the installed program.
    pub from: Option<String>,
    /// Its commit, if it has one, and the repository that holds it now.
    pub commit: Option<(Git, String)>,
}

/// The remote to take the course from. A reader who has forked the course calls the original `upstream`.
pub fn remote(git: &Git) -> Option<String> {
    let remotes = git.ask(&["remote"])?;
    let tracked = tracked(git, "remote").unwrap_or_default();
    let wanted = ["upstream", &tracked, "origin"].into_iter();
    let mut found = wanted.filter(|wanted| remotes.lines().any(|remote| remote == *wanted));
    found.next().or(remotes.lines().next()).map(str::to_owned)
}

/// A setting of the current branch.
fn tracked(git: &Git, key: &str) -> Option<String> {
    let branch = git.ask(&["symbolic-ref", "--short", "HEAD"])?;
    git.ask(&["config", &format!("branch.{branch}.{key}")])
}

/// Copies the course from a remote, a URL or a folder. `git` is the reader's repository.
pub fn fetch(root: &Path, git: Option<&Git>, from: &str) -> Result<Fetched> {
    let new = root.join(FOLDER).join(NEW);
    let remotes = git.and_then(|git| git.ask(&["remote"])).unwrap_or_default();
    let is_remote = remotes.lines().any(|remote| remote == from);
    let fetched = if is_remote || !Path::new(from).exists() && is_url(from) {
        from_git(root, git, from, &new)?
    } else {
        let folder = folder(root, from)?;
        let from = folder.to_string_lossy().into_owned();
        if is_committed(&folder) {
            from_git(root, git, &from, &new)?
        } else {
            copy(&folder, &new).map_err(unchanged(&format!("copy `{from}`")))?;
            Fetched {
                from: Some(from),
                commit: None,
            }
        }
    };
    match new.join(COURSE_FILE).is_file() {
        true => Ok(fetched),
        false => Err(no_course(from)),
    }
}

/// Whether this looks like `https://host/path` or `host:path`, and not like `C:\path`.
fn is_url(from: &str) -> bool {
    let before = from.split_once(':').map(|(before, _)| before);
    before.is_some_and(|before| before.len() > 1 && !before.contains(['/', '\\']))
}

fn folder(root: &Path, from: &str) -> Result<PathBuf> {
    let refuse = |what: &str| Err(Error::Usage(format!("`{from}` {what}")));
    let folder = path::absolute(from).unwrap_or_default();
    if folder.is_file() {
        return refuse("is not a folder\nIf it is a zip, unpack it, and name the new folder.");
    }
    if !folder.is_dir() {
        return refuse("does not exist\nName the folder of the newer course, or its git URL.");
    }
    if fs::canonicalize(&folder).ok() == fs::canonicalize(root).ok() {
        return refuse("is the course that you are updating\nName the newer course instead.");
    }
    if folder.join(COURSE_FILE).is_file() || is_bare(&folder) {
        return Ok(folder);
    }
    // Unpacking a zip often adds a folder around the course.
    let entries = fs::read_dir(&folder).into_iter().flatten().flatten();
    let mut inner: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    inner.retain(|inner| inner.join(COURSE_FILE).is_file());
    match &inner[..] {
        [inner] => self::folder(root, &inner.to_string_lossy()),
        _ => Err(no_course(from)),
    }
}

fn no_course(from: &str) -> Error {
    Error::Usage(format!(
        "`{from}` is not a course: it has no `{COURSE_FILE}`\n\
         Nothing was changed. Name the newer course with `--from URL` or `--from FOLDER`."
    ))
}

fn is_bare(folder: &Path) -> bool {
    folder.join("HEAD").is_file() && folder.join("objects").is_dir()
}

/// Whether the folder is a repository with a whole history, and shows just what its last commit holds.
fn is_committed(folder: &Path) -> bool {
    let is_clean = |git: Git| {
        let answers = |question: &[&str], answer| git.ask(question).is_some_and(|it| it == answer);
        answers(&["status", "--porcelain"], "")
            && answers(&["rev-parse", "--is-shallow-repository"], "false")
    };
    is_bare(folder) || Git::of(folder).is_some_and(is_clean)
}

fn copy(folder: &Path, new: &Path) -> io::Result<()> {
    let ignored = ["ls-files", "-z", "--others", "-i", "--exclude-standard"];
    let ignored =
        Git::of(folder).and_then(|git| git.ask(&[&ignored[..], &["--directory"]].concat()));
    let ignored: Vec<&str> = ignored.iter().flat_map(|it| it.split('\0')).collect();
    for name in names(folder, Links::Follow)? {
        let covers = |it: &&str| name == *it || it.ends_with('/') && name.starts_with(it);
        if ignored.iter().any(covers) {
            continue;
        }
        // Someone may have tried the exercises in a students' edition.
        let stub = name.strip_suffix("/src/lib.rs");
        let stub = stub.map(|exercise| folder.join(exercise).join("stub.rs"));
        let from = stub.filter(|stub| stub.is_file());
        let (from, to) = (from.unwrap_or(folder.join(&name)), new.join(&name));
        fs::create_dir_all(to.parent().unwrap_or(new))?;
        // Not `fs::copy`: a course on a shared drive is often read-only.
        fs::write(&to, fs::read(&from)?)?;
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            let mode = |path: &Path| fs::metadata(path).map(|it| it.permissions().mode());
            let mode = mode(&to)? | mode(&from)? & 0o111;
            fs::set_permissions(&to, fs::Permissions::from_mode(mode))?;
        }
    }
    Ok(())
}

fn from_git(root: &Path, git: Option<&Git>, from: &str, new: &Path) -> Result<Fetched> {
    let fetch = || {
        let git = match git {
            Some(git) => git.clone(),
            None => {
                let folder = root.join(FOLDER);
                Git::at(&folder).run(&["init", "--quiet", "git"])?;
                Git::at(&folder.join("git"))
            }
        };
        let branch = branch(&git, from)?;
        git.run(&["fetch", "--quiet", "--no-tags", "--", from, &branch])?;
        let commit = git.run(&["rev-parse", "--verify", "FETCH_HEAD^{commit}"])?;
        git.unpack(&commit, new)?;
        Ok(Fetched {
            from: Some(from.to_owned()),
            commit: Some((git, commit)),
        })
    };
    fetch().map_err(|error| Error::system(format!("fetch `{from}`"), error, UNREACHABLE))
}

const UNREACHABLE: &str = "\
Nothing was changed. Check the address and your network. Or download the newer
course, and run `cargo checker update --from FOLDER`.";

/// The branch that the reader follows there, or else the default branch.
fn branch(git: &Git, from: &str) -> io::Result<String> {
    let listed = git.run(&["ls-remote", "--symref", "--", from, "HEAD", "refs/heads/*"])?;
    let default = listed.strip_prefix("ref: ");
    let default = default.and_then(|rest| rest.split('\t').next());
    let names = listed.lines().filter_map(|line| line.split('\t').nth(1));
    let names: Vec<&str> = names.collect();
    let followed =
        tracked(git, "merge").filter(|_| tracked(git, "remote").is_some_and(|it| it == from));
    // By its name, so that git also updates the remote-tracking branch. A server's `HEAD` may name no branch at all.
    let wanted = [
        followed.as_deref(),
        default,
        Some("HEAD"),
        Some("refs/heads/main"),
    ];
    let found = wanted.into_iter().flatten().find(|it| names.contains(it));
    let found = found.or(names.first().copied()).map(str::to_owned);
    found.ok_or_else(|| io::Error::other("the repository is empty"))
}
