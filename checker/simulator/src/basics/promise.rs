//! Assertions that name the promise which they test. One check often tests several.

use std::panic::{Location, panic_any};

use super::panics::is_catching;

/// The panic payload of such an assertion.
pub(crate) struct Broken {
    pub promise: &'static str,
    pub text: String,
    pub place: &'static Location<'static>,
}

#[doc(hidden)]
#[track_caller]
pub fn break_promise(promise: &'static str, text: String) -> ! {
    break_promise_at(Location::caller(), promise, text)
}

/// Fails a check of the library. `place` is where the suite made the promise.
#[track_caller]
pub(crate) fn break_promise_at(
    place: &'static Location<'static>,
    promise: &'static str,
    text: String,
) -> ! {
    if is_catching() {
        panic_any(Broken {
            promise,
            text,
            place,
        });
    }
    panic!("{text}");
}

/// Like `panic!` in a check, but the story shows the promise in the first argument instead of the scenario's.
/// The text can follow a [`Blame`](crate::Blame) and `=>`.
#[macro_export]
macro_rules! broken {
    ($promise:expr, $blame:expr => $($text:tt)+) => {
        $crate::break_promise($promise, $crate::Blame::attach_to($blame, ::std::format!($($text)+)))
    };
    ($promise:expr, $($text:tt)+) => {
        $crate::break_promise($promise, ::std::format!($($text)+))
    };
}

/// Like `assert!` in a check, but the story shows the promise in the first argument instead of the scenario's.
/// The text can follow a [`Blame`](crate::Blame) and `=>`.
#[macro_export]
macro_rules! assert_kept {
    ($promise:expr, $is_kept:expr, $($text:tt)+) => {
        if !$is_kept {
            $crate::broken!($promise, $($text)+)
        }
    };
}
