//! Which checks `verify` runs, and how strictly.

use crate::variants::{Kind, Sharing, Variant};
use checker::cli::VerifyPart;
use course::book::directive::Directive;
use course::book::uses::Use;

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

    /// Whether this implementation is built. Pages also show recorded runs of the solution, and of
    /// the designs in `shown`.
    pub(super) fn builds(self, variant: &Variant, shown: &[Use]) -> bool {
        let is_recorded = match variant.kind {
            Kind::Solution => true,
            Kind::Right => shown.iter().any(|used| match &used.directive {
                Directive::Trace { run, .. } => {
                    run.exercise == variant.exercise.id && run.design() == Some(&variant.slug)
                }
                _ => false,
            }),
            _ => false,
        };
        self.judges(&variant.kind) || self.includes(VerifyPart::Stories) && is_recorded
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checking_stories_builds_only_the_designs_that_pages_show() {
        let folder = testkit::Course::new();
        folder.write(
            "book/src/a.md",
            "{{#trace doubling/small_numbers design=repeated-addition}}",
        );
        let course = course::read(&folder.path("")).unwrap();
        let (shown, _) = course::book::uses::uses(&course);
        let options = Options {
            sharing: Sharing::Batched,
            only: Some(VerifyPart::Stories),
            strict: true,
        };

        for exercise in course.exercises() {
            let design = Variant::right(exercise, "repeated-addition").unwrap();
            assert_eq!(options.builds(&design, &shown), exercise.id == "doubling");
        }
    }
}
