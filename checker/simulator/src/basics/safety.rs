//! Tells a broken safety promise from other failures, for instructors who cap the points of such code.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use crate::evidence::FailureKind;

/// The kind of promise that a check of a specification is about.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Property {
    /// Nothing bad ever happens: `safety` and `always`.
    Safety,
    /// Something good happens in time: deadlines and `eventually`.
    Liveness,
}

thread_local! {
    /// What is being checked. A check fails by panicking, which leaves this set.
    static CHECKING: Cell<Option<Property>> = const { Cell::new(None) };
    /// The texts of the failures that broke a safety promise, if anybody listens.
    static BROKEN: RefCell<Option<BTreeSet<String>>> = const { RefCell::new(None) };
}

/// Runs a check of this kind of promise.
#[inline]
pub(crate) fn checking<T>(property: Property, check: impl FnOnce() -> T) -> T {
    let outer = CHECKING.replace(Some(property));
    let result = check();
    CHECKING.set(outer);
    result
}

/// Returns what was being checked when the run ended, and forgets it.
pub(crate) fn take_checked() -> Option<Property> {
    CHECKING.take()
}

/// Starts to remember failures.
pub(crate) fn listen() {
    BROKEN.set(Some(BTreeSet::new()));
}

/// Remembers the failure with this text if it breaks a safety promise. In doubt, it does not.
///
/// | the check | blames a late or missing answer, or no progress | blames a wrong answer or step | blames nothing |
/// |---|---|---|---|
/// | `safety`, `always` | no | yes | yes |
/// | a deadline, `eventually` | no | no | no |
/// | any other | no | yes | no |
pub(crate) fn note(
    text: &str,
    checked: Option<Property>,
    blamed: impl FnOnce() -> Option<FailureKind>,
) {
    BROKEN.with_borrow_mut(|broken| {
        let Some(broken) = broken else {
            return;
        };
        let breaks_safety = match (checked, blamed()) {
            (Some(Property::Liveness), _) | (None, None) => false,
            (Some(Property::Safety), None) => true,
            (_, Some(kind)) => matches!(kind, FailureKind::WrongAnswer | FailureKind::WrongStep),
        };
        if breaks_safety {
            broken.insert(text.to_owned());
        }
    });
}

/// Returns whether a failure with this text has broken a safety promise.
pub(crate) fn is_broken_by(text: &str) -> bool {
    BROKEN.with_borrow(|broken| broken.as_ref().is_some_and(|texts| texts.contains(text)))
}
