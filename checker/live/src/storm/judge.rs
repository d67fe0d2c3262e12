//! Judges the calls of a round outside the simulator, which would otherwise catch a failed assertion.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;

use simulator::history::History;

use super::clients::Call;
use crate::{Contract, Objection};

pub fn judge<C: Contract>(calls: Vec<Call<C>>) -> Result<(), Objection> {
    let history = History::new(calls);
    if C::JUDGE_ASSERTS {
        catch_quietly(|| C::judge(&history)).map_err(Objection::Broken)?
    } else {
        C::judge(&history)
    }
}

thread_local! {
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
}

/// Calls `body`. If it panics, returns the message instead of printing it.
fn catch_quietly<T>(body: impl FnOnce() -> T) -> Result<T, String> {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if !IS_CATCHING.get() {
                print(info);
            }
        }));
    });

    IS_CATCHING.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(body));
    IS_CATCHING.set(false);

    result.map_err(|payload| {
        let formatted = payload.downcast_ref::<String>().map(String::as_str);
        let literal = payload.downcast_ref::<&str>().copied();
        formatted.or(literal).unwrap_or_default().to_owned()
    })
}
