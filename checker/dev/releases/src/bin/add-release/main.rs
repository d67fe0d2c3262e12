//! Records a commit as a release: has it write its fixtures, and adds it to every list of releases.

mod fixtures;
mod lists;
mod server;
mod update;

use std::path::{self, Path};
use std::process::{Command, ExitCode};
use std::{env, io};

use releases::{root, run};

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const USAGE: &str = "\
Usage: cargo xtask add-release COMMIT|CLONE [VERSION]

CLONE is a scratch clone at the commit; its progress and its new exercise files are deleted.
VERSION defaults to the version in the commit's Cargo.toml.";

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let result = match &arguments[..] {
        [flag] if flag == "--help" || flag == "-h" => {
            println!("{USAGE}");
            Ok(())
        }
        [source] => add(source, None),
        [source, version] => add(source, Some(version)),
        _ => Err(format!("name one commit\n{USAGE}").into()),
    };
    if let Err(error) = result {
        eprintln!("error: {error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn git(folder: &Path, arguments: &[&str]) -> io::Result<String> {
    let printed = run(Command::new("git").args(arguments).current_dir(folder), 0)?;
    Ok(printed.trim().to_owned())
}

fn commit(folder: &Path, name: &str) -> Result<String> {
    let found = git(
        folder,
        &[
            "rev-parse",
            "--verify",
            "--short=7",
            &format!("{name}^{{commit}}"),
        ],
    );
    found.map_err(|_| format!("`{}` has no commit `{name}`\n{USAGE}", folder.display()).into())
}

fn add(source: &str, version: Option<&str>) -> Result {
    let (root, scratch) = (root(), tempfile::tempdir()?);
    let mut clone = path::absolute(source)?;
    if !clone.join(".git").exists() {
        let commit = commit(&root, source)?;
        clone = scratch.path().to_owned();
        git(
            &clone,
            &[
                "clone",
                "--shared",
                "--no-checkout",
                &root.to_string_lossy(),
                ".",
            ],
        )?;
        git(&clone, &["checkout", "--detach", &commit])?;
    } else if clone.canonicalize()? == root.canonicalize()?
        || git(&clone, &["diff", "--quiet", "HEAD"]).is_err()
    {
        return Err(format!(
            "`{source}` is not an unchanged scratch clone\nName its commit instead."
        )
        .into());
    }
    let commit = commit(&root, &commit(&clone, "HEAD")?)?;
    // This can reject the version, so it comes before the slow steps.
    let lists = lists::extended(&clone, &commit, version)?;
    println!("Building {commit} and writing its fixtures.");
    fixtures::write_all(&clone, &commit)?;
    // `update` merges with these if a copy of this release has no git history.
    for name in ["course.toml", "book/book.toml", "book/src/SUMMARY.md"] {
        let file = name.rsplit('/').next().unwrap_or(name);
        let path = root.join(format!("checker/outlines/{commit}/{file}.txt"));
        releases::write(&path, &releases::show(&commit, name))?;
    }
    for (name, text) in lists {
        releases::write(&root.join(name), &text)?;
    }
    println!("Recorded {commit}. Run `cargo test -p releases`, then commit the changes.");
    println!("To publish it, push a tag: see \"Adding a release\" in docs/compatibility.md.");
    Ok(())
}
