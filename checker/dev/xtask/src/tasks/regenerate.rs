//! Writes the generated files again.

use crate::ci;
use crate::commands::forward_exit_code;
use anyhow::Result;
use xshell::{Shell, cmd};

pub fn run(shell: &Shell, exercises: &[String]) -> Result<()> {
    forward_exit_code(cmd!(shell, "cargo checker stub {exercises...}"))?;
    forward_exit_code(cmd!(shell, "cargo checker record {exercises...}"))?;
    if !exercises.is_empty() {
        return Ok(());
    }
    forward_exit_code(cmd!(shell, "cargo checker schema"))?;
    shell.set_var("INSTA_UPDATE", "always");
    // The stages with snapshots, or with screens that the book shows. A job that has passed has nothing to rewrite.
    let names = ["test", "tools", "live", "edition"].map(Into::into).into();
    ci::run(
        shell,
        &ci::Options {
            names,
            ..ci::Options::default()
        },
    )
}
