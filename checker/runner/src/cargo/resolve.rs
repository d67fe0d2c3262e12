//! Asks cargo whether it accepts all manifests of a workspace, without compiling anything.

use std::path::Path;

use course::error::{Error, Result};
use tokio::process::Command;

use super::{Output, manifest_errors, tool};
use crate::processes::{Group, drain, failed};

/// Resolves the workspace's dependencies, and downloads those of `package`. Can be canceled.
///
/// # Errors
/// If cargo cannot be started, or rejects a manifest or a dependency.
pub async fn resolve(root: &Path, package: &str) -> Result<()> {
    // `cargo metadata` would download the crates of every member, for every platform.
    let mut command = Command::new(tool("cargo"));
    command
        .current_dir(root)
        .args(["tree", "--color=never", "--depth=0", "--package", package]);

    let cannot_start = |error| failed("start cargo", error);
    let mut group = Group::spawn(command, None).await.map_err(cannot_start)?;
    let (mut stdout, mut stderr) = group.outputs();
    let mut said = Vec::new();
    let (_, _, status) = tokio::join!(
        drain(&mut stdout, |_| {}),
        drain(&mut stderr, |bytes| said.extend_from_slice(bytes)),
        group.wait_for_build(),
    );
    if status.map_err(cannot_start)?.success() {
        return Ok(());
    }

    let said = String::from_utf8_lossy(&said).into_owned();
    let output = Output {
        rejected_manifests: manifest_errors::rejected_manifests(root, &said),
        said,
        ..Output::default()
    };
    Err(Error::DoesNotBuild(output.complaints()))
}
