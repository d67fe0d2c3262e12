//! Requests that nodes never get. With them, `verify` tests whether a suite notices missing work.

use std::cell::RefCell;
use std::rc::Rc;

use formats::record::AFTER_A_RESTART;

use crate::node::payload::Payload;

thread_local! {
    /// The variant of the requests that is ignored, or [`AFTER_A_RESTART`].
    static VARIANT: RefCell<Option<String>> = const { RefCell::new(None) };
    static REFUSAL: RefCell<Option<Rc<dyn Payload>>> = const { RefCell::new(None) };
}

pub(crate) fn set(variant: Option<String>) {
    VARIANT.set(variant);
    REFUSAL.set(None);
}

/// Returns whether any requests are ignored.
pub(crate) fn is_active() -> bool {
    VARIANT.with_borrow(Option::is_some)
}

/// Returns whether the request with this `Debug` text is ignored.
pub(crate) fn contains(debug: &dyn Fn() -> String) -> bool {
    VARIANT.with_borrow(|variant| {
        variant.is_some() && debug().split(['(', ' ']).next() == variant.as_deref()
    })
}

/// Remembers how the nodes reject a request, if that is needed and not known yet.
pub(crate) fn learn_refusal(find: &dyn Fn() -> Option<Rc<dyn Payload>>) {
    let is_needed = VARIANT.with_borrow(|variant| variant.as_deref() == Some(AFTER_A_RESTART));
    if is_needed && refusal().is_none() {
        REFUSAL.set(find());
    }
}

/// Returns the response that every call to a restarted node gets, if there is one.
pub(crate) fn refusal() -> Option<Rc<dyn Payload>> {
    REFUSAL.with_borrow(Clone::clone)
}
