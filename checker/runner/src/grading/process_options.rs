//! Rare options for the processes of suites. They apply to a future, because the released `Settings` cannot get more fields.

use std::future::Future;

tokio::task_local! {
    static CURRENT: ProcessOptions;
}

/// How the suites that a future starts differ from usual ones.
#[derive(Clone, Debug, Default)]
pub(super) struct ProcessOptions {
    pub has_low_priority: bool,
    pub ignored_request: Option<String>,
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
