//! A kind of request that nodes never get. With it, `verify` tests whether a suite notices missing work.

use std::cell::RefCell;

thread_local! {
    static VARIANT: RefCell<Option<String>> = const { RefCell::new(None) };
}

pub(crate) fn set(variant: Option<String>) {
    VARIANT.set(variant);
}

/// Returns whether the request with this `Debug` text is ignored.
pub(crate) fn contains(debug: &dyn Fn() -> String) -> bool {
    VARIANT.with_borrow(|variant| {
        variant.is_some() && debug().split(['(', ' ']).next() == variant.as_deref()
    })
}
