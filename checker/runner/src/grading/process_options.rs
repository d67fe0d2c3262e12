//! Rare options for the processes of suites. They apply to a future, because the released `Settings` cannot get more fields.

use std::future::Future;
use std::path::{Path, PathBuf};
use std::time::Duration;

use formats::assertion::Mode;

tokio::task_local! {
    static CURRENT: ProcessOptions;
}

/// How the suites that a future starts differ from usual ones.
#[derive(Clone, Debug, Default)]
pub(super) struct ProcessOptions {
    pub has_low_priority: bool,
    pub lets_others_start: bool,
    pub ignored_request: Option<String>,
    pub analysis: Option<PathBuf>,
    pub costs: Option<PathBuf>,
    pub samples: bool,
    pub assertions: Mode,
    pub run_kind: Option<String>,
    pub skips_extended_search: bool,
    pub extended_search_limit: Option<Duration>,
}

impl ProcessOptions {
    pub fn current() -> ProcessOptions {
        CURRENT.try_with(Clone::clone).unwrap_or_default()
    }
}

/// Runs the suites of `future` at the lowest priority, where the system allows that.
pub async fn at_low_priority<T>(future: impl Future<Output = T>) -> T {
    CURRENT
        .scope(
            ProcessOptions {
                has_low_priority: true,
                ..ProcessOptions::current()
            },
            future,
        )
        .await
}

/// Runs the suites of `future` so that no scenario waits long for slow ones to finish.
pub(super) async fn letting_others_start<T>(future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        lets_others_start: true,
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that nodes never get this variant of the requests.
pub async fn ignoring_request<T>(variant: &str, future: impl Future<Output = T>) -> T {
    CURRENT
        .scope(
            ProcessOptions {
                ignored_request: Some(variant.to_owned()),
                ..ProcessOptions::current()
            },
            future,
        )
        .await
}

/// Runs the suites of `future` so that they make only one kind of run.
#[doc(hidden)]
pub async fn with_only<T>(run_kind: &str, future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        run_kind: Some(run_kind.to_owned()),
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that they analyze a failure instead of grading, and exchange their data in this file.
pub(super) async fn analyzing<T>(file: &Path, future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        analysis: Some(file.to_owned()),
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that they write the costs that they measure to this file.
pub(crate) async fn measuring<T>(file: &Path, future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        costs: Some(file.to_owned()),
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that they treat the assertions of nodes in this way.
pub(super) async fn with_assertions<T>(mode: Mode, future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        assertions: mode,
        ..ProcessOptions::current()
    };
    // Nested scopes would otherwise hold several copies of a large future on the stack.
    CURRENT.scope(options, Box::pin(future)).await
}

/// Runs the suites of `future` so that they add the run of their seed to their record.
pub(super) async fn sampling<T>(future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        samples: true,
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that scenarios make only their own runs, as under `cargo test`.
pub async fn without_extended_search<T>(future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        skips_extended_search: true,
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}

/// Runs the suites of `future` so that a scenario has no verdict if the parts of its extended search
/// together need more processor time than `limit`.
pub async fn limiting_extended_search<T>(limit: Duration, future: impl Future<Output = T>) -> T {
    let options = ProcessOptions {
        extended_search_limit: Some(limit),
        ..ProcessOptions::current()
    };
    CURRENT.scope(options, future).await
}
