//! Checks that the project compiles for another system. It links nothing, so it only needs that system's standard library.

use super::commands::succeeds;
use super::files;
use crate::skip::Skipped;
use anyhow::{Context, Result, ensure};
use xshell::{Shell, cmd};

const PROGRAMS: [&str; 6] = ["checker", "live", "play", "authoring", "class", "xtask"];

pub fn run(shell: &Shell, target: &str) -> Result<()> {
    let mut options = Vec::from_iter(install_std(shell, target)?);
    if !target.starts_with("wasm") {
        options.extend(PROGRAMS.map(|name| format!("--package={name}")));
    }
    let check = cmd!(
        shell,
        "cargo check --target {target} --package=simulator --features=simulator/play"
    );
    Ok(check.args(options).run()?)
}

/// Gets the standard library. If that is outside the toolchain, returns the option with which cargo finds it.
fn install_std(shell: &Shell, target: &str) -> Result<Option<String>> {
    // This fails on a misspelled target, which must not count as skipped.
    let folder = cmd!(shell, "rustc --print target-libdir --target {target}").read()?;
    if shell.path_exists(folder) || succeeds(cmd!(shell, "rustup target add {target}")) {
        return Ok(None);
    }
    let rustc = cmd!(shell, "rustc --version").read()?;
    let version = rustc.split(' ').nth(1).context("rustc has no version")?;
    let sysroot = files::target(shell)?.join(format!("rust-std/{target}-{version}"));
    let install = cmd!(
        shell,
        "micromamba create --yes --no-deps --prefix {sysroot} --channel conda-forge rust-std-{target}={version}"
    );
    ensure!(
        sysroot.join("lib/rustlib").join(target).exists() || succeeds(install),
        Skipped(format!(
            "neither rustup nor micromamba can install the standard library of {target} here"
        ))
    );
    let flags = serde_json::to_string(&("--sysroot", sysroot))?;
    Ok(Some(format!("--config=target.{target}.rustflags={flags}")))
}
