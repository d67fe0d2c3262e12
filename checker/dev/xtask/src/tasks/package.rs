//! Builds the package of `faultline`, with the last commit's course in it.
//!
//! Cargo cannot do this alone, because it omits every subfolder with a `Cargo.toml`.

use crate::commands::forward_exit_code;
use crate::files;
use anyhow::{Context, Result, ensure};
use std::env::consts::EXE_EXTENSION;
use std::path::{Path, PathBuf};
use xshell::{Shell, cmd};

/// The largest package that Rust's registry accepts, in bytes.
const LIMIT: u64 = 10 * 1024 * 1024;

/// Returns the package's path. The options go to `cargo package`.
pub fn build(shell: &Shell, options: &[String]) -> Result<PathBuf> {
    let packages = shell.current_dir().join("target/package");
    let _folder = shell.push_dir("checker/installer");
    let scratch = tempfile::tempdir()?;
    let work = scratch.path();
    let copy = shell.create_dir(work.join("copy"))?;
    forward_exit_code(cmd!(shell, "git archive HEAD --output {work}/copy.tar"))?;
    forward_exit_code(cmd!(shell, "tar -xf {work}/copy.tar -C {copy}"))?;

    // Cargo leaves every folder with a Cargo.toml out of a package, so the course goes in as the one file that build.rs writes.
    let pack = work.join("pack").with_extension(EXE_EXTENSION);
    forward_exit_code(cmd!(
        shell,
        "rustc --edition 2024 {copy}/build.rs -o {pack}"
    ))?;
    let pack = shell.cmd(pack).env("OUT_DIR", &copy);
    let printed = pack.env("CARGO_MANIFEST_DIR", shell.current_dir()).read()?;
    for line in printed.lines() {
        if let Some(warning) = line.strip_prefix("cargo::warning=") {
            eprintln!("warning: {warning}");
        }
    }
    compress(shell, &copy, &work.join("target"))?;
    forward_exit_code(cmd!(
        shell,
        "cargo package --manifest-path {copy}/Cargo.toml --target-dir {work}/target {options...}"
    ))?;

    let built = files::matching(work, "target/package/*.crate")?.pop();
    let built = built.context("cargo writes no package with these options")?;
    let size = built.metadata()?.len();
    let percent = 100 * size / LIMIT;
    eprintln!("The package has {size} bytes: {percent}% of what Rust's registry accepts.");
    ensure!(
        size <= LIMIT,
        "the package is too large; shrink or remove files, and commit"
    );
    let package = packages.join(files::name(&built));
    files::copy(&built, &package)?;
    Ok(package)
}

/// Compresses the pack in a copy of the installer, and turns on the feature that reads the result.
fn compress(shell: &Shell, copy: &Path, target: &Path) -> Result<()> {
    let manifest = copy.join("Cargo.toml");
    forward_exit_code(cmd!(
        shell,
        "cargo run --quiet --release --example compress --manifest-path {manifest} --target-dir {target}"
    ))?;

    let text = shell.read_file(&manifest)?;
    let edited = text.replace("default = []", r#"default = ["compressed"]"#);
    ensure!(
        edited != text,
        "add `default = []` to the installer's features"
    );
    Ok(shell.write_file(&manifest, edited)?)
}
