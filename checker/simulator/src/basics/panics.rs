//! Suites and learners' code report failures by panicking. This module catches these panics and reads them.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::panic::{
    AssertUnwindSafe, PanicHookInfo, catch_unwind, panic_any, resume_unwind, set_hook, take_hook,
};
use std::sync::Once;

use crate::basics::{cut, stack};
use crate::record::Place;

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    static CAUGHT: RefCell<Option<Place>> = const { RefCell::new(None) };
}

/// A panic that was caught.
pub(crate) struct Caught {
    /// Where the panic occurred, and its message.
    pub place: Place,
    /// The value that the panic was raised with.
    pub payload: Box<dyn Any + Send>,
}

/// The panic payload of a check that cannot judge a run, through no fault of the learner.
pub(crate) struct SuiteAtFault(pub String);

/// The panic payload of a run that breaks a promise that must always hold.
pub(crate) struct AlwaysBroken {
    pub index: usize,
    pub title: String,
    pub text: String,
}

/// Ends a run that the check cannot judge, and says why. The scenario then cannot pass: unless
/// another run fails, it gives no verdict.
#[track_caller]
pub fn suite_is_at_fault(why: &dyn fmt::Display) -> ! {
    if CATCHING.get() {
        panic_any(SuiteAtFault(why.to_string()));
    }
    panic!("{why}");
}

/// Panics as if the code at `place` had, which ran in another process.
pub fn panic_at(place: Place) -> ! {
    if !CATCHING.get() {
        panic!("{}", place.text);
    }
    let place = Place {
        file: cut::text(&place.file),
        text: cut::text(&place.text),
        ..place
    };
    CAUGHT.set(Some(place));
    resume_unwind(Box::new(()));
}

/// Returns whether a panic would end in [`catch`].
pub(crate) fn is_catching() -> bool {
    CATCHING.get()
}

/// Calls `body`. If it panics, returns the panic and prints nothing.
pub(crate) fn catch<T>(body: impl FnOnce() -> T) -> Result<T, Caught> {
    install();
    let outer = CATCHING.replace(true);
    let result = catch_unwind(AssertUnwindSafe(body));
    CATCHING.set(outer);
    result.map_err(|payload| {
        let unknown = || Place {
            file: String::new(),
            line: 0,
            text: text(&*payload),
        };
        let place = CAUGHT.with_borrow_mut(Option::take).unwrap_or_else(unknown);
        Caught { place, payload }
    })
}

/// Installs our panic hook in front of the one that prints, once.
fn install() {
    static INSTALLED: Once = Once::new();
    INSTALLED.call_once(|| {
        let print = take_hook();
        set_hook(Box::new(move |panic| {
            if !CATCHING.get() {
                print(panic);
                return;
            }
            CAUGHT.set(Some(place(panic)));
            stack::note_panic();
        }));
    });
}

/// Returns where a panic occurred, and its message.
pub(crate) fn place(panic: &PanicHookInfo) -> Place {
    let (file, line) = match panic.location() {
        Some(location) => (tidy(location.file()), location.line()),
        None => (String::new(), 0),
    };
    let text = text(panic.payload());
    Place { file, line, text }
}

/// Removes detours through `..` from the path of a source file. The path of a suite that two crates share has them.
pub(crate) fn tidy(path: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split(['/', '\\']) {
        match (part, parts.last()) {
            (".", _) => {}
            ("..", Some(last)) if !matches!(*last, ".." | "") => {
                parts.pop();
            }
            _ => parts.push(part),
        }
    }
    parts.join("/")
}

fn text(payload: &(dyn Any + Send)) -> String {
    if let Some(text) = payload.downcast_ref::<&str>() {
        cut::text(text)
    } else if let Some(text) = payload.downcast_ref::<String>() {
        cut::text(text)
    } else {
        String::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_lose_their_detours() {
        assert_eq!(
            tidy("solutions/a/b/../../../exercises/a/b/tests/grade.rs"),
            "exercises/a/b/tests/grade.rs"
        );
        assert_eq!(tidy("../x.rs"), "../x.rs");
        assert_eq!(tidy("/a/../../x.rs"), "/../x.rs");
        assert_eq!(tidy(r"src\lib.rs"), "src/lib.rs");
    }

    #[test]
    fn a_panic_is_read_and_not_printed() {
        let Err(caught) = catch::<()>(|| panic!("seven {}", 7)) else {
            panic!("it did not panic")
        };
        assert_eq!(caught.place.text, "seven 7");
        assert!(caught.place.file.ends_with("panics.rs"));
        assert!(catch(|| 3).is_ok_and(|value| value == 3));
    }
}
