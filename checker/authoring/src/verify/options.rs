//! Which checks `verify` runs, and how strictly.

use crate::variants::{Kind, Sharing};
use checker::cli::VerifyPart;

/// The options of [`verify`](super::verify).
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// Whether implementations can share an executable.
    pub sharing: Sharing,
    /// The only part to check. Default: all parts.
    pub only: Option<VerifyPart>,
    /// Whether an outdated generated file is a failure, and not only a warning.
    pub strict: bool,
}

impl Options {
    pub(super) fn includes(self, part: VerifyPart) -> bool {
        self.only.is_none_or(|only| only == part)
    }

    /// Whether the suite is run on this kind of implementation.
    pub(super) fn judges(self, kind: &Kind) -> bool {
        self.includes(VerifyPart::Verdicts)
            || self.includes(VerifyPart::Stories) && matches!(kind, Kind::Wrong(_))
    }

    /// Whether this kind of implementation is built. Pages also show recorded runs of the solution.
    pub(super) fn builds(self, kind: &Kind) -> bool {
        self.judges(kind) || self.includes(VerifyPart::Stories) && matches!(kind, Kind::Solution)
    }
}
