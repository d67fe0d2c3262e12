//! Checks that the oldest Rust that Cargo.toml allows compiles the project. It links and runs nothing.

use crate::commands::{path_with, succeeds};
use crate::files::{matching, name, parent};
use crate::skip::Skipped;
use anyhow::{Context, Result, ensure};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::env::consts::EXE_EXTENSION;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;
use std::thread;
use xshell::{Cmd, Shell, cmd};

const TARGET: &str = "target/oldest-rust";
const LIBRARY: &str = "--crate-type=lib";
const PROGRAM: &str = "--crate-type=bin";
const FOR_SOLUTIONS: &[&str] = &["simulator", "consistency"];
const LIVE_MAIN: &str = "\
mod contract;
use ::exercise;
fn main() -> std::process::ExitCode { live::main::<contract::Live>() }
";

pub fn run(shell: &Shell, all: bool, toolchain: Option<PathBuf>) -> Result<()> {
    let root = &shell.current_dir();
    let manifest: Value = toml::from_str(&shell.read_file("Cargo.toml")?)?;
    let setting = |key| {
        let value = manifest["workspace"]["package"][key].as_str();
        value.with_context(|| format!("add `workspace.package.{key}` to Cargo.toml"))
    };
    let version = setting("rust-version")?;
    let toolchain = toolchain.map_or_else(|| install(shell, version), Ok)?;
    let rustc = toolchain.join("bin/rustc").with_extension(EXE_EXTENSION);
    let found = cmd!(shell, "{rustc} --version").read().unwrap_or_default();
    ensure!(
        found.starts_with(&format!("rustc {version}")),
        "`{}` does not have Rust {version} in its folder `bin`",
        toolchain.display()
    );
    let _variables = [
        shell.push_env("PATH", path_with([toolchain.join("bin")])?),
        shell.push_env("RUSTC", rustc),
        shell.push_env("CARGO_TARGET_DIR", root.join(TARGET)),
        shell.push_env("CARGO_INCREMENTAL", "0"),
    ];
    let count = check(shell, setting("edition")?, all)
        .with_context(|| format!("the check with Rust {version} failed"))?;
    println!("Rust {version} compiles the workspace, and {count} crates outside it.");
    Ok(())
}

/// Returns the folder of this version's toolchain.
fn install(shell: &Shell, version: &str) -> Result<PathBuf> {
    let prefix = shell.current_dir().join(format!("{TARGET}/rust-{version}"));
    if prefix.join("bin/rustc").exists() {
        return Ok(prefix);
    }
    // Without a network this fails, even if rustup already has the toolchain.
    succeeds(cmd!(
        shell,
        "rustup toolchain install {version} --profile minimal --no-self-update"
    ));
    let sysroot = cmd!(shell, "rustup run {version} rustc --print sysroot");
    if let Ok(sysroot) = sysroot.ignore_stderr().read() {
        return Ok(sysroot.into());
    }
    let install = cmd!(
        shell,
        "micromamba create --yes --prefix {prefix} --channel conda-forge rust={version}"
    );
    let reason = format!("neither rustup nor micromamba can install Rust {version} here");
    ensure!(
        succeeds(install) && prefix.join("bin/rustc").exists(),
        Skipped(reason)
    );
    Ok(prefix)
}

/// Checks the workspace and then all other crates, and returns the number of those.
fn check(shell: &Shell, edition: &str, all: bool) -> Result<usize> {
    let (root, scratch) = (&shell.current_dir(), tempfile::tempdir()?);
    let scratch = scratch.path();
    let compiler = Compiler::check_workspace(shell, edition, scratch)?;
    let mut implementations = matching(root, "solutions/*/*/right/*.rs")?;
    if all {
        implementations.extend(matching(root, "solutions/*/*/zero/*.rs")?);
        implementations.extend(wrong_implementations(shell, scratch)?);
    }
    let mut checks = Vec::new();
    for file in implementations {
        checks.push(compiler.command(&file, LIBRARY, FOR_SOLUTIONS)?);
    }
    for contract in matching(root, "exercises/*/*/live.rs")? {
        checks.push(compiler.live_program(&contract)?);
    }
    for solution in matching(root, "checker/authoring/templates/*/solution/lib.rs")? {
        checks.extend(compiler.template(parent(parent(&solution)))?);
    }
    // Cargo would check `course` again for the book's preprocessor, which only tells more if the lock files differ.
    let book = root.join("book/preprocessor");
    if locked(shell, &book)?.is_subset(&locked(shell, root)?) {
        checks.push(compiler.command(&book.join("src/main.rs"), PROGRAM, &["course"])?);
    } else {
        cmd!(
            shell,
            "cargo check --quiet --locked --manifest-path {book}/Cargo.toml"
        )
        .run()?;
    }
    let count = checks.len();
    let commands = checks.into_iter().enumerate().map(|(number, check)| {
        let metadata = scratch.join(format!("{number}.rmeta"));
        Command::from(check.arg("-o").arg(metadata))
    });
    let errors = errors_in_parallel(commands.collect());
    ensure!(errors.is_empty(), "\n{}", errors.join("\n"));
    Ok(count)
}

/// Applies each patch to a copy of its solution, and returns the resulting files.
fn wrong_implementations(shell: &Shell, scratch: &Path) -> Result<Vec<PathBuf>> {
    let folder = scratch.join("wrong");
    cmd!(
        shell,
        "cargo run --quiet --package authoring --example wrong_implementations {folder}"
    )
    .run()?;
    matching(&folder, "*.rs")
}

/// The names and versions of the registry's packages in a folder's lock file.
fn locked(shell: &Shell, folder: &Path) -> Result<BTreeSet<String>> {
    let lock: Value = toml::from_str(&shell.read_file(folder.join("Cargo.lock"))?)?;
    let packages = lock["package"].as_array().into_iter().flatten();
    let downloaded = packages.filter(|it| it["source"].is_string());
    Ok(downloaded
        .map(|it| format!("{} {}", it["name"], it["version"]))
        .collect())
}

/// Runs the compiler's commands on all processors, and returns the output of those that fail.
fn errors_in_parallel(commands: Vec<Command>) -> Vec<String> {
    let queue = Mutex::new(commands);
    let next = || queue.lock().ok()?.pop();
    let error = |mut rustc: Command| {
        let error = match rustc.output() {
            Ok(output) if output.status.success() => return None,
            Ok(output) => String::from_utf8_lossy(&output.stderr).into_owned(),
            Err(error) => error.to_string(),
        };
        let file = rustc.get_args().next().unwrap_or_default();
        Some(format!("In {}:\n{error}", file.display()))
    };
    let work = || Vec::from_iter(std::iter::from_fn(next).filter_map(error));
    let processors = thread::available_parallelism().map_or(1, usize::from);
    thread::scope(|scope| {
        let workers = Vec::from_iter((0..processors).map(|_| scope.spawn(work)));
        workers
            .into_iter()
            .flat_map(|it| it.join().expect("no worker panics"))
            .collect()
    })
}

/// Makes the commands that check code outside the workspace against its libraries.
struct Compiler<'a> {
    shell: &'a Shell,
    scratch: &'a Path,
    /// The metadata file of each library, by the folder of its package.
    libraries: BTreeMap<PathBuf, PathBuf>,
}

impl<'a> Compiler<'a> {
    fn check_workspace(shell: &'a Shell, edition: &str, scratch: &'a Path) -> Result<Self> {
        // `--all-targets` would check every library once more as a benchmark.
        let cargo = cmd!(
            shell,
            "cargo check --quiet --locked --workspace --lib --bins --tests --examples --features=simulator/play"
        );
        let messages = cargo
            .arg("--message-format=json-render-diagnostics")
            .read()?;
        let mut libraries = BTreeMap::new();
        let mut options = BTreeSet::from([format!("--edition={edition}\n")]);
        for line in messages.lines() {
            let message: Value = serde_json::from_str(line)?;
            let paths = [&message["manifest_path"], &message["filenames"][0]];
            let [Some(manifest), Some(file)] = paths.map(|it| it.as_str().map(Path::new)) else {
                continue;
            };
            // In cargo's new layout, each library has a folder of its own.
            options.insert(format!("-Ldependency={}\n", parent(file).display()));
            if message["target"]["kind"][0] == "lib" && message["profile"]["test"] == false {
                libraries.insert(parent(manifest).to_owned(), file.to_owned());
            }
        }
        let serde = libraries
            .values()
            .find(|it| name(it).starts_with("libserde-"));
        let serde = serde.context("cargo did not check serde")?;
        options.insert(format!("--extern=serde={}\n", serde.display()));
        // They can be too long for a command line on Windows.
        shell.write_file(scratch.join("options"), String::from_iter(options))?;
        Ok(Compiler {
            shell,
            scratch,
            libraries,
        })
    }

    /// The option that provides the library in `folder` as `name`.
    fn link(&self, name: &str, folder: &Path) -> Result<String> {
        let file = self.libraries.get(folder);
        let file = file.with_context(|| format!("`{}` has no library", folder.display()))?;
        Ok(format!("--extern={name}={}", file.display()))
    }

    /// Checks a crate that uses serde and these packages of `checker/`.
    fn command(&self, file: &Path, kind: &str, packages: &[&str]) -> Result<Cmd<'a>> {
        let Compiler { shell, scratch, .. } = *self;
        let link = |name: &&str| self.link(name, &shell.current_dir().join("checker").join(name));
        let links = packages.iter().map(link).collect::<Result<Vec<_>>>()?;
        Ok(cmd!(
            shell,
            "rustc {file} {kind} --emit=metadata --crate-name=checked --cap-lints=allow @{scratch}/options {links...}"
        ))
    }

    /// Checks a `live.rs` in a program like the one that `cargo checker live` writes.
    fn live_program(&self, contract: &Path) -> Result<Cmd<'a>> {
        let exercise = parent(contract);
        let main = self.scratch.join(format!("{}.rs", name(exercise)));
        let text = format!("#[path = {contract:?}]\n{LIVE_MAIN}");
        self.shell.write_file(&main, text)?;
        let command = self.command(&main, PROGRAM, &["simulator", "live"])?;
        Ok(command.arg(self.link("exercise", exercise)?))
    }

    /// Checks what `cargo checker new` writes from a template.
    fn template(&self, template: &Path) -> Result<Vec<Cmd<'a>>> {
        let folder = |part| self.scratch.join(format!("{part}s/new/{}", name(template)));
        for part in ["exercise", "solution"] {
            for file in matching(&template.join(part), "**/*.rs")? {
                let text = self
                    .shell
                    .read_file(&file)?
                    .replace("__CHAPTER__", "new")
                    .replace("__EXERCISE__", name(template))
                    .replace("__CRATE__", "solution");
                let mut below = file.strip_prefix(template.join(part))?;
                if below == Path::new("lib.rs") {
                    below = Path::new("src/lib.rs");
                }
                self.shell.write_file(folder(part).join(below), text)?;
            }
        }
        let command = |file: PathBuf, kind| self.command(&file, kind, &["simulator"]);
        // The suite needs the solution's metadata, so this one cannot wait.
        let metadata = folder("solution").join("libsolution.rmeta");
        let solution = command(folder("solution").join("src/lib.rs"), LIBRARY)?;
        solution.arg("-o").arg(&metadata).quiet().run()?;
        let suite = command(folder("exercise").join("tests/grade.rs"), "--test")?;
        let mut checks = vec![suite.arg(format!("--extern=solution={}", metadata.display()))];
        for file in matching(&folder("solution"), "[rz]*/*.rs")? {
            checks.push(command(file, LIBRARY)?);
        }
        Ok(checks)
    }
}
