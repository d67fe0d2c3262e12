//! Packs the course into `OUT_DIR/course.pack`, which `src/pack.rs` reads.
//!
//! Only committed files are packed, so nothing else on this machine can reach a reader.

#[cfg(feature = "compressed")]
#[expect(dead_code, reason = "only examples/compress.rs compresses")]
mod compression;

use std::collections::BTreeMap;
use std::io::{BufRead, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::{env, fs, thread};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;
/// By path: whether the file is executable, and its contents.
type Files = BTreeMap<String, (bool, Vec<u8>)>;

const PACK: &str = "course.pack";
const COMPRESSED_PACK: &str = "course.pack.lz";
/// Cargo puts this file into its own checkouts.
const CARGO_OK: &str = ".cargo-ok";

const NO_COURSE: &str = "\
this package has no course in it
`cargo package` alone cannot pack the course. Run `cargo xtask package`.";

const NO_COMMIT: &str = "\
this copy of the course has no git commit, so its files cannot be told from yours
To work in this copy, run `cargo checker` in it. To get `faultline`, install it
from a git URL or from a package: see docs/installing.md.";

fn main() -> ExitCode {
    // A missing file makes cargo run this every time. No file's date shows a new commit, or a newly unpacked package.
    println!("cargo::rerun-if-changed=always");
    match write_pack() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn write_pack() -> Result<()> {
    let folder = |name| env::var(name).map(PathBuf::from);
    let package = folder("CARGO_MANIFEST_DIR")?;
    let pack = if package.join(COMPRESSED_PACK).exists() {
        decompress(&fs::read(package.join(COMPRESSED_PACK))?)?
    } else if package.join(PACK).exists() {
        fs::read(package.join(PACK))?
    } else {
        pack(package.ancestors().nth(2).ok_or(NO_COURSE)?)?
    };
    Ok(fs::write(folder("OUT_DIR")?.join(PACK), pack)?)
}

#[cfg(feature = "compressed")]
fn decompress(compressed: &[u8]) -> Result<Vec<u8>> {
    compression::decompress(compressed).map_err(|error| {
        let advice = "Download the package again, or use `cargo install --locked --git URL`.";
        format!("cannot unpack the course: {error}\n{advice}").into()
    })
}

#[cfg(not(feature = "compressed"))]
fn decompress(_: &[u8]) -> Result<Vec<u8>> {
    Err("this package is compressed\nInstall it without `--no-default-features`.".into())
}

fn pack(root: &Path) -> Result<Vec<u8>> {
    if !root.join("course.toml").is_file() {
        return Err(NO_COURSE.into());
    }
    let repository = root.ancestors().find(|it| it.join(".git").exists());
    let repository = repository.ok_or(NO_COMMIT)?;
    let (commit, files) = if repository.join(CARGO_OK).exists() {
        // `cargo install --git` works without a git program, and its checkout holds just the commit.
        let mut files = Files::new();
        walk(root, "", &mut files)?;
        (head(&repository.join(".git")), files)
    } else {
        let commit = git(root, &["rev-parse", "HEAD"], "")?;
        (Some(String::from_utf8(commit)?), committed(root)?)
    };
    if !files.contains_key("course.toml") {
        return Err(NO_COMMIT.into());
    }
    let commit = commit.as_deref().and_then(|id| id.get(..7));
    let mut pack = format!("{}\n", commit.unwrap_or("unknown")).into_bytes();
    for (name, (is_executable, contents)) in files {
        // Our workflows and issue forms do not belong in a reader's repository.
        if name.starts_with(".github/") {
            continue;
        }
        if name.contains(['\n', '\r']) {
            return Err(format!("{name:?} has a line break in its name\nRename it.").into());
        }
        let mode = if is_executable { 'x' } else { '-' };
        writeln!(pack, "{mode} {} {name}", contents.len())?;
        pack.extend_from_slice(&contents);
    }
    Ok(pack)
}

fn head(git: &Path) -> Option<String> {
    let head = fs::read_to_string(git.join("HEAD")).ok()?;
    match head.strip_prefix("ref: ") {
        Some(branch) => fs::read_to_string(git.join(branch.trim())).ok(),
        None => Some(head),
    }
}

fn walk(folder: &Path, prefix: &str, files: &mut Files) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let last = entry.file_name().to_string_lossy().into_owned();
        // A file manager or an editor may have been here.
        if [CARGO_OK, ".git", ".DS_Store", "target"].contains(&&*last) {
            continue;
        }
        let (name, metadata) = (format!("{prefix}{last}"), entry.metadata()?);
        if metadata.is_dir() {
            walk(&entry.path(), &format!("{name}/"), files)?;
        } else if metadata.is_file() {
            #[cfg(unix)]
            let is_executable = std::os::unix::fs::MetadataExt::mode(&metadata) & 0o100 != 0;
            #[cfg(not(unix))]
            let is_executable = false;
            files.insert(name, (is_executable, fs::read(entry.path())?));
        } else {
            return Err(not_a_file(&name).into());
        }
    }
    Ok(())
}

/// The files of the last commit, whatever has been edited or added since.
fn committed(root: &Path) -> Result<Files> {
    if !git(root, &["status", "--porcelain", "."], "")?.is_empty() {
        println!("cargo::warning=Changes that are not committed are left out of the course.");
    }
    let listed = String::from_utf8(git(root, &["ls-tree", "-rz", "HEAD"], "")?)?;
    let (mut names, mut ids) = (Vec::new(), String::new());
    for (entry, name) in listed.split('\0').filter_map(|it| it.split_once('\t')) {
        let [mode @ ("100644" | "100755"), _, id] = entry.split(' ').collect::<Vec<_>>()[..] else {
            return Err(not_a_file(name).into());
        };
        names.push((name, mode == "100755"));
        ids += &format!("{id}\n");
    }
    let blobs = git(root, &["cat-file", "--batch=%(objectsize)"], &ids)?;
    let (mut blobs, mut files) = (&blobs[..], Files::new());
    for (name, is_executable) in names {
        let mut size = String::new();
        blobs.read_line(&mut size)?;
        let mut contents = vec![0; size.trim().parse()?];
        blobs.read_exact(&mut contents)?;
        blobs.skip_until(b'\n')?;
        files.insert(name.to_owned(), (is_executable, contents));
    }
    Ok(files)
}

fn not_a_file(name: &str) -> String {
    format!("`{name}` is a link or a submodule\nReplace it with a copy, and commit that.")
}

fn git(root: &Path, arguments: &[&str], input: &str) -> Result<Vec<u8>> {
    let mut git = Command::new("git");
    git.current_dir(root).arg("--no-optional-locks");
    git.args(arguments).stdin(Stdio::piped());
    let mut git = git.stdout(Stdio::piped()).spawn().map_err(|error| {
        format!(
            "git does not start: {error}\nInstall git, or use `cargo install --locked --git URL`."
        )
    })?;
    let stdin = git.stdin.take();
    let output = thread::scope(|scope| {
        // Git answers while it reads, and stops reading when nobody takes the answers.
        scope.spawn(|| stdin.map(|mut stdin| stdin.write_all(input.as_bytes())));
        git.wait_with_output()
    })?;
    match output.status.success() {
        true => Ok(output.stdout),
        false => Err("git cannot read the last commit\nFix what it says above.".into()),
    }
}
