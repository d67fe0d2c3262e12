//! Sets [`Options`] for the released functions that a future calls. Those take only [`Settings`].

use std::time::Duration;

use formats::assertion::Mode;

use crate::grading::{Options, Settings};

#[derive(Clone)]
enum Change {
    LowPriority,
    IgnoredRequest(String),
    RunKind(String),
    NoExtendedSearch,
    ExtendedSearchLimit(Duration),
    CheckAssertions,
}

tokio::task_local! {
    /// The changes of the enclosing scopes, outermost first.
    static CHANGES: Vec<Change>;
}

/// The options that `settings` stand for in the current scope.
pub(super) fn in_scope(settings: &Settings) -> Options {
    let mut options = Options::new(settings.clone());
    for change in CHANGES.try_with(Vec::clone).unwrap_or_default() {
        match change {
            Change::LowPriority => options.has_low_priority = true,
            Change::IgnoredRequest(variant) => options.ignored_request = Some(variant),
            Change::RunKind(kind) => options.run_kind = Some(kind),
            Change::NoExtendedSearch => options.skips_extended_search = true,
            Change::ExtendedSearchLimit(limit) => options.extended_search_limit = Some(limit),
            Change::CheckAssertions => options.assertions = Mode::Check,
        }
    }
    options
}

async fn scope<T>(change: Change, future: impl Future<Output = T>) -> T {
    let mut changes = CHANGES.try_with(Vec::clone).unwrap_or_default();
    changes.push(change);
    // Nested scopes would otherwise hold several copies of a large future on the stack.
    CHANGES.scope(changes, Box::pin(future)).await
}

/// See [`Options::has_low_priority`].
pub async fn at_low_priority<T>(future: impl Future<Output = T>) -> T {
    scope(Change::LowPriority, future).await
}

/// See [`Options::ignored_request`].
pub async fn ignoring_request<T>(variant: &str, future: impl Future<Output = T>) -> T {
    scope(Change::IgnoredRequest(variant.to_owned()), future).await
}

/// See [`Options::run_kind`].
pub async fn with_only<T>(run_kind: &str, future: impl Future<Output = T>) -> T {
    scope(Change::RunKind(run_kind.to_owned()), future).await
}

/// See [`Options::skips_extended_search`].
pub async fn without_extended_search<T>(future: impl Future<Output = T>) -> T {
    scope(Change::NoExtendedSearch, future).await
}

/// See [`Options::extended_search_limit`].
pub async fn limiting_extended_search<T>(limit: Duration, future: impl Future<Output = T>) -> T {
    scope(Change::ExtendedSearchLimit(limit), future).await
}

/// See [`Options::checking_assertions`].
pub async fn checking<T>(future: impl Future<Output = T>) -> T {
    scope(Change::CheckAssertions, future).await
}
