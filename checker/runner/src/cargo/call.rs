//! Runs cargo. The process is killed with all its descendants if the call is dropped.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::io::BufRead;
use std::path::Path;
use std::process::Command;

use tokio::io::AsyncRead;

use super::activity::Activity;
use super::clock::BuildStart;
use super::config::{remove_wrappers, tool};
use super::freshness::{self, Freshness};
use super::lock::BuildLock;
use super::messages::Output;
use super::{compiler_crash, manifest_errors};
use crate::processes::{Group, drain, failed};
use course::error::{Error, Result};

/// How often one build may call cargo: to replace outdated artifacts, after a crash of the compiler,
/// or because a source has changed in the meantime. If it keeps changing, no verdict can keep up.
const MOST_CALLS: u32 = 4;

/// A call of cargo.
pub struct Call<'a> {
    /// The folder of the workspace.
    pub root: &'a Path,
    /// The arguments, without the message format.
    pub arguments: Vec<&'a OsStr>,
    /// Whether to color the compiler's messages.
    pub color: bool,
}

impl<'a> Call<'a> {
    /// A call in this workspace, without color.
    pub fn new(root: &'a Path, arguments: &'a [&str]) -> Call<'a> {
        Call {
            root,
            arguments: arguments.iter().map(OsStr::new).collect(),
            color: false,
        }
    }

    /// The same call with more options.
    pub fn with(mut self, options: &'a [String]) -> Call<'a> {
        self.arguments.extend(options.iter().map(OsStr::new));
        self
    }

    /// The folder of the workspace that is built. For a scratch workspace, cargo still runs in the course.
    fn workspace(&self) -> &Path {
        let mut words = self.arguments.iter().filter_map(|word| word.to_str());
        let manifest = words.find_map(|word| word.strip_prefix("--manifest-path="));
        let folder = manifest.and_then(|manifest| Path::new(manifest).parent());
        folder.unwrap_or(self.root)
    }
}

/// The result of a build. No other checker touches its files until it is dropped.
pub(crate) struct LockedBuild {
    pub output: Output,
    /// When the last call of cargo began.
    pub began: BuildStart,
    pub lock: BuildLock,
}

/// Runs cargo and collects its output. Every artifact in it was made from the current contents of its sources.
///
/// Calls `on_progress` with what cargo is doing.
///
/// # Errors
/// If cargo cannot be started, or an outdated file cannot be removed. A failed build is not an error.
pub async fn call(call: Call<'_>, on_progress: &dyn Fn(Activity)) -> Result<Output> {
    Ok(call_locked(call, on_progress).await?.output)
}

/// Like [`call`], and keeps the lock.
pub(crate) async fn call_locked(
    call: Call<'_>,
    on_progress: &dyn Fn(Activity),
) -> Result<LockedBuild> {
    let lock = BuildLock::take(BuildLock::path_for(call.root), on_progress).await;
    let freshness = Freshness::new(call.root, call.workspace());

    let mut calls = 0;
    let mut compiled = BTreeSet::new();
    let mut has_crashed_before = false;
    loop {
        calls += 1;
        let began = BuildStart::at_next_tick(call.root).await;
        let mut output = call_once(&call, &lock, on_progress).await?;
        compiled.append(&mut output.compiled);

        let doubtful = freshness.doubtful_files(&output, began);
        let may_recover = !has_crashed_before && compiler_crash::discard_caches(&output);
        has_crashed_before |= may_recover;
        let is_final = doubtful.is_empty() && !may_recover;
        if is_final || calls == MOST_CALLS {
            output.compiled = compiled;
            return Ok(LockedBuild {
                output,
                began,
                lock,
            });
        }

        for file in doubtful {
            freshness::discard(&file).map_err(|error| {
                let action = format!("remove the outdated `{}`", file.display());
                Error::system(
                    action,
                    error,
                    "End any program that uses it, and try again.",
                )
            })?;
        }
    }
}

async fn call_once(
    call: &Call<'_>,
    lock: &BuildLock,
    on_progress: &dyn Fn(Activity),
) -> Result<Output> {
    let mut command = Command::new(tool("cargo"));
    remove_wrappers(&mut command, call.root);
    let format = if call.color {
        "json-diagnostic-rendered-ansi"
    } else {
        "json"
    };
    let (subcommand, rest) = call.arguments.split_at(1);
    command
        .current_dir(call.root)
        .args(subcommand)
        .arg(format!("--message-format={format}"))
        .args(rest)
        // These affect only the progress lines: the message format decides the color of the messages.
        .env("CARGO_TERM_COLOR", "never")
        .env("CARGO_TERM_PROGRESS_WHEN", "never")
        .env("CARGO_TERM_QUIET", "false");
    let cannot_start = |error| failed("start cargo", error);
    let mut group =
        Group::spawn_with_stdin(command.into(), lock.as_stdin()).map_err(cannot_start)?;
    let (stdout, stderr) = group.outputs();
    let mut output = Output::default();
    let mut said = String::new();
    let (_, _, status) = tokio::join!(
        each_line(stdout, |line| output.take_in(line)),
        each_line(stderr, |line| {
            if let Some(doing) = Activity::parse(line) {
                on_progress(doing);
            }
            said.push_str(line);
            said.push('\n');
        }),
        group.wait_for_build(),
    );

    output.succeeded = status.map_err(cannot_start)?.success();
    if !output.succeeded && output.packages.is_empty() {
        output.rejected_manifests = manifest_errors::rejected_manifests(call.root, &said);
    }
    output.said = said;
    Ok(output)
}

async fn each_line(mut from: Option<impl AsyncRead + Unpin>, mut take_in: impl FnMut(&str)) {
    let mut line = Vec::new();
    drain(&mut from, |mut bytes| {
        while let Ok(1..) = bytes.read_until(b'\n', &mut line)
            && line.ends_with(b"\n")
        {
            take_in(String::from_utf8_lossy(&line).trim_end());
            line.clear();
        }
    })
    .await;
    if !line.is_empty() {
        take_in(String::from_utf8_lossy(&line).trim_end());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_arrive_whole_even_if_they_are_long_or_have_no_end() {
        let text = format!("ab\r\n\n{}\nlast", "ö".repeat(crate::processes::PIECE));
        let mut lines = Vec::new();
        let read = each_line(Some(text.as_bytes()), |line| lines.push(line.to_owned()));
        crate::processes::block_on(read).unwrap();
        assert!(text.lines().eq(&lines));
    }
}
