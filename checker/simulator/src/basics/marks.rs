//! Marks in the output of a suite, by which the checker finds what the run of a story printed: [`crate::record::MARK`].

use std::cell::Cell;
use std::fmt::Display;

type Writer = fn(&dyn Display);

thread_local! {
    static WRITER: Cell<Option<Writer>> = const { Cell::new(None) };
    static IS_MARKING: Cell<bool> = const { Cell::new(false) };
}

/// Sets the function that writes the marks of this thread.
pub(crate) fn listen(writer: Writer) {
    WRITER.set(Some(writer));
}

/// Makes a run between two marks.
pub(crate) fn around<T>(run: impl FnOnce() -> T, signature: impl FnOnce(&T) -> String) -> T {
    IS_MARKING.set(true);
    mark(&"begin");
    let outcome = run();
    mark(&format_args!("end {}", signature(&outcome)));
    IS_MARKING.set(false);
    outcome
}

/// Writes a mark, if this run has marks.
pub(crate) fn mark(word: &dyn Display) {
    if let Some(write) = WRITER.get().filter(|_| IS_MARKING.get()) {
        write(word);
    }
}
