//! The *quick build*: a suite with an unoptimized simulator, which compiles five times faster.
//!
//! It runs several times slower, so it only bridges the wait for the optimized simulator. Cargo
//! keeps the two builds side by side.

use std::fs;
use std::io::{self, IsTerminal};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use course::error::Result;
use tokio::sync::mpsc::unbounded_channel;
use tokio::time::{sleep, timeout};
use toml_edit::DocumentMut;

use super::last_build::{LastBuild, lock_build_folder};
use super::{Build, build, cargo, result};
use crate::cargo::tool;
use crate::grading::event::Event;
use crate::processes::spawn_detached;

/// Cargo's options for a build with an unoptimized simulator.
pub const UNOPTIMIZED_SIMULATOR: [&str; 2] = [
    "--config=profile.dev.package.simulator.opt-level=0",
    "--config=profile.dev.package.simulator.codegen-units=16",
];

/// How long a verdict waits for the background build to start.
const BACKGROUND_START_LIMIT: Duration = Duration::from_secs(5);

/// The build that was ready first.
pub enum FirstBuild {
    Optimized(Build),
    Quick(Build),
}

/// Why the optimized build would take long.
enum Delay {
    CompilesSimulator,
    WaitsForAnotherCargo,
}

/// Like [`build`], but makes a quick build if the optimized one would have to wait for the simulator.
pub async fn first_build(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<FirstBuild> {
    // Only cargo knows what is up to date, so let it begin, and cancel it if necessary.
    let (sender, mut delays) = unbounded_channel();
    let watch_for_delay = |event: Event| {
        if let Some(delay) = delay_of(&event, root) {
            let _ = sender.send(delay);
        }
        on_event(event);
    };
    let delay = tokio::select! {
        built = build(root, package, color, &watch_for_delay) => return built.map(FirstBuild::Optimized),
        Some(delay) = delays.recv() => delay,
    };

    let quick = match delay {
        Delay::CompilesSimulator => build_once(root, package, color, on_event).await?,
        Delay::WaitsForAnotherCargo => rebuild(root, package, color, on_event).await,
    };
    Ok(match quick {
        Some(quick) => FirstBuild::Quick(quick),
        None => FirstBuild::Optimized(build(root, package, color, on_event).await?),
    })
}

fn delay_of(event: &Event, root: &Path) -> Option<Delay> {
    if event.starts_the_simulator_build() {
        return optimizes_simulator(root).then_some(Delay::CompilesSimulator);
    }
    event
        .waits_for_another_build()
        .then_some(Delay::WaitsForAnotherCargo)
}

fn optimizes_simulator(root: &Path) -> bool {
    let level = || {
        let text = fs::read_to_string(root.join("Cargo.toml")).ok()?;
        let manifest: DocumentMut = text.parse().ok()?;
        let packages = manifest.get("profile")?.get("dev")?.get("package")?;
        packages.get("simulator")?.get("opt-level")?.as_integer()
    };
    level().is_some_and(|level| level > 0)
}

/// Makes a quick build with cargo, unless this simulator has had one before. Otherwise, a course
/// whose background build never finishes would stay slow forever.
async fn build_once(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Option<Build>> {
    let Some(last) = LastBuild::lock_quick(root, package) else {
        return Ok(None);
    };
    let options = [&["--verbose"], &UNOPTIMIZED_SIMULATOR[..]].concat();
    let full = cargo(root, package, &options, color, on_event).await?;
    let built = result(&full.output, package);
    if !full.compiled.contains("simulator") || matches!(built, Build::Broken { .. }) {
        return Ok(None);
    }

    if let Build::Ready { suite } = &built {
        last.record(&full.output, suite);
    }
    // A script may delete the course or archive its target folder as soon as the checker exits.
    if io::stderr().is_terminal() {
        optimize_in_background(root, &built).await;
    }
    Ok(Some(built))
}

/// Brings an earlier quick build up to date, without cargo.
async fn rebuild(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Option<Build> {
    LastBuild::lock_quick(root, package)?
        .update(color, on_event)
        .await
}

async fn optimize_in_background(root: &Path, quick: &Build) {
    let mut command = Command::new(tool("cargo"));
    command
        .current_dir(root)
        .args(["build", "--profile=test", "--package=simulator"]);
    // If this fails, the next build does the work, and reports any error.
    let (Ok(()), Build::Ready { suite }) = (spawn_detached(command), quick) else {
        return;
    };

    // It must get cargo's lock before the next grading does, or that grading would wait for the simulator.
    let until_locked = async {
        while lock_build_folder(suite).is_some() {
            sleep(Duration::from_millis(10)).await;
        }
    };
    let _ = timeout(BACKGROUND_START_LIMIT, until_locked).await;
}
