//! The limit on the wall-clock time of a whole run, which `--time-limit` sets.

use std::future::Future;
use std::io;
use std::time::{Duration, Instant};

use course::error::{Error, Result};
use runner::processes::{block_on, block_on_within};

/// When a run must stop grading. The default sets no limit.
#[derive(Clone, Copy, Debug, Default)]
pub struct TimeLimit {
    seconds: u32,
    end: Option<Instant>,
}

impl TimeLimit {
    /// A limit that starts now.
    pub fn starting_now(seconds: Option<u32>) -> TimeLimit {
        TimeLimit {
            seconds: seconds.unwrap_or_default(),
            end: seconds.map(|seconds| Instant::now() + Duration::from_secs(seconds.into())),
        }
    }

    /// The time that is left, if there is a limit.
    pub fn remaining(self) -> Option<Duration> {
        self.end
            .map(|end| end.saturating_duration_since(Instant::now()))
    }

    /// Whether the limit has been reached.
    pub fn has_passed(self) -> bool {
        self.remaining() == Some(Duration::ZERO)
    }

    /// Why unfinished work has no verdict.
    pub fn reason(self) -> String {
        format!(
            "grading reached its time limit of {} s before this finished\n\
             Make the code faster, or ask for a higher limit.",
            self.seconds
        )
    }

    /// Runs `future` to completion. At the limit, drops it, which kills its processes, and fails.
    pub fn block_on<T>(self, future: impl Future<Output = T>) -> Result<T> {
        let Some(remaining) = self.remaining() else {
            return block_on(future);
        };
        block_on_within(remaining, future)?.ok_or_else(|| {
            let cause = io::ErrorKind::TimedOut.into();
            Error::system("finish a scenario", cause, "Raise `--time-limit`.")
        })
    }
}
