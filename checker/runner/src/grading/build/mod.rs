//! Builds a suite, normally with at most one call of cargo.

mod command;
mod inputs;
mod last_build;
mod optimizer;
mod quick;
pub mod suite_copy;
mod warnings;
mod wrapper;

pub use last_build::forget;
pub use optimizer::Optimizer;
pub use quick::{FirstBuild, UNOPTIMIZED_SIMULATOR, builds, first_build};
pub use warnings::compiler_warnings;
pub use wrapper::wrap_compiler_if_asked;

use std::path::{Path, PathBuf};

use tokio::sync::Notify;

use self::last_build::LastBuild;
use super::event::Event;
use crate::cargo::{Activity, Call, LockedBuild, Severity, call_locked};
use crate::interface::{Advice, CompileErrors};
use course::error::{BuildErrors, Result};

/// The result of a build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Build {
    /// The suite is ready to run.
    Ready {
        /// Its program.
        suite: PathBuf,
    },
    /// The learner's crate does not compile, or the suite does not compile against it.
    DoesNotCompile(CompileErrors),
    /// Something else does not build: a dependency, a manifest, cargo itself.
    Broken(BuildErrors),
}

/// Builds the suite of `package`. See [`super::build`].
///
/// # Errors
/// If cargo cannot be started.
pub async fn build(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Build> {
    match build_unless_simulator_is_due(root, package, color, on_event).await? {
        Some(built) => Ok(built),
        None => optimize_and_build(root, package, color, on_event).await,
    }
}

/// `None` if the simulator must be optimized first. Cargo would hold its lock all that time.
async fn build_unless_simulator_is_due(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Option<Build>> {
    if optimizer::is_running(root) {
        return Ok(None);
    }

    // Only cargo knows what is up to date, so let it begin, and cancel it if necessary.
    let is_due = Notify::new();
    let watch_for_simulator = |event: Event| {
        if event == Event::Cargo(Activity::CompilingSimulator) && optimizer::is_configured(root) {
            is_due.notify_one();
        }
        on_event(event);
    };
    tokio::select! {
        built = Box::pin(build_now(root, package, color, &watch_for_simulator)) => built.map(Some),
        () = is_due.notified() => Ok(None),
    }
}

async fn optimize_and_build(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Build> {
    Box::pin(optimizer::optimize(root, on_event)).await;
    Box::pin(build_now(root, package, color, on_event)).await
}

async fn build_now(
    root: &Path,
    package: &str,
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Build> {
    let last = LastBuild::optimized(root, package);
    if let Some(build) = last.update(color, on_event).await {
        return Ok(build);
    }

    let locked = cargo(root, package, &["--verbose"], color, on_event).await?;
    let build = result(root, &locked, package);
    last.record(&locked, &build);
    Ok(build)
}

/// Like [`build`], but always with cargo, which gets more options.
///
/// # Errors
/// If cargo cannot be started.
pub async fn build_with(
    root: &Path,
    package: &str,
    options: &[&str],
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<Build> {
    // Cargo would optimize the simulator a second time.
    if !options.contains(&UNOPTIMIZED_SIMULATOR[0]) {
        optimizer::wait(root, on_event).await;
    }
    let locked = cargo(root, package, options, color, on_event).await?;
    Ok(result(root, &locked, package))
}

async fn cargo(
    root: &Path,
    package: &str,
    options: &[&str],
    color: bool,
    on_event: &dyn Fn(Event),
) -> Result<LockedBuild> {
    let arguments = [
        &["test", "--no-run", "-p", package, "--test", "grade"],
        options,
    ]
    .concat();
    let wanted = Call {
        color,
        ..Call::new(root, &arguments)
    };
    let locked = call_locked(wanted, &|doing| on_event(Event::Cargo(doing))).await?;
    warnings::store(root, package, &locked.output.warnings);
    Ok(locked)
}

fn result(root: &Path, locked: &LockedBuild, package: &str) -> Build {
    let output = &locked.output;
    let built = output.packages.get(package).cloned().unwrap_or_default();
    if let Some(suite) = built.program("test", "grade")
        && output.succeeded
    {
        let suite = suite_copy::copy(root, &suite);
        return Build::Ready { suite };
    }
    // If there are errors, leave out the warnings.
    let errors = built.diagnostics.iter();
    let (suites, own): (Vec<_>, Vec<_>) = errors
        .filter(|diagnostic| diagnostic.severity == Severity::Error)
        .partition(|diagnostic| diagnostic.is_about("test"));
    let texts = |errors: &[&crate::cargo::Diagnostic]| -> String {
        errors.iter().map(|error| error.text.as_str()).collect()
    };
    if !own.is_empty() {
        Build::DoesNotCompile(CompileErrors::without_advice(texts(&own)))
    } else if !suites.is_empty() {
        Build::DoesNotCompile(CompileErrors {
            errors: texts(&suites),
            advice: Some(Advice::RestoreContract),
        })
    } else {
        Build::Broken(output.complaints())
    }
}
