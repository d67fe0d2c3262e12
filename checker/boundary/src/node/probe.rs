//! Shows a value whose type may lack `Debug`. Stories use it if it is there, so a suite can ask a
//! stand-in for a text that the student's type does not have.

use std::fmt::Debug;

/// Its inherent method takes precedence over that of [`WithoutDebug`], if `T` is `Debug`.
pub struct DebugProbe<'a, T>(pub &'a T);

impl<T: Debug> DebugProbe<'_, T> {
    /// Returns the `Debug` text, on several lines if `is_alternate`.
    pub fn text(&self, is_alternate: bool) -> String {
        if is_alternate {
            format!("{:#?}", self.0)
        } else {
            format!("{:?}", self.0)
        }
    }
}

/// What a [`DebugProbe`] does for other types.
pub trait WithoutDebug {
    /// Returns an empty text.
    fn text(&self, _is_alternate: bool) -> String {
        String::new()
    }
}

impl<T> WithoutDebug for DebugProbe<'_, T> {}
