//! Converts between our own types and those of earlier releases, which cannot grow. Also keeps the
//! paths under which those releases offered their items.

pub mod flags;
mod origin_comment;
pub mod reports;

pub use course::recordings::plan;
pub use runner::{files, outdated, scratch};

#[doc(hidden)]
pub mod cargo {
    pub use runner::cargo::*;
    pub use runner::rustc::{BuildTarget, OPTIONS, QUICK};
}

#[doc(hidden)]
pub mod grading {
    pub use crate::http::publish_address as signpost;
    pub use runner::grading::*;

    /// Only titles count as stages here.
    pub fn failures(results: &[ScenarioResult]) -> Vec<&ScenarioResult> {
        rank_failures(&Default::default(), results)
    }

    pub fn told(results: &[ScenarioResult]) -> Option<&ScenarioResult> {
        failures(results).first().copied()
    }

    pub mod deep {
        pub use runner::grading::deep::{DeepFailure as Found, *};
    }

    pub mod mistakes {
        pub use runner::grading::mistakes::{FailureSignature as Signs, *};
    }
}

#[doc(hidden)]
pub mod processes {
    pub use crate::terminal::Keyboard;
    pub use runner::processes::*;
}

#[doc(hidden)]
pub mod rooms {
    pub use crate::subcommand::{Package as Room, exec as enter};
}

impl crate::sabotage::Prediction {
    #[doc(hidden)]
    pub fn told(self, results: &[grading::ScenarioResult]) -> Option<&grading::ScenarioResult> {
        self.named_failure(results)
            .or_else(|| grading::told(results))
    }
}
