//! Tells whether a file has changed during a build.

use std::fs::Metadata;
use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

use tokio::time::sleep;

use crate::cache::{Entry, changed};

/// How many milliseconds to wait for the next tick. The usual file systems need at most 16.
const MOST_WAITS: u32 = 20;

/// The coarsest file systems round dates down to this.
const LONGEST_TICK: Duration = Duration::from_secs(2);

/// The moment at which a build began.
#[derive(Clone, Copy)]
pub struct BuildStart {
    /// By the clock that dates the course's files, which may be that of a file server.
    date: SystemTime,
    instant: Instant,
}

impl BuildStart {
    pub fn now(root: &Path) -> BuildStart {
        let instant = Instant::now();
        let written = Entry::new(root, "clock").try_lock();
        let date = written.map_or_else(SystemTime::now, |(_, date)| date);
        BuildStart { date, instant }
    }

    /// Waits for the clock to tick, so that a file that was just written counts as older.
    pub async fn at_next_tick(root: &Path) -> BuildStart {
        let first = BuildStart::now(root);
        for _ in 0..MOST_WAITS {
            let next = BuildStart::now(root);
            if next.date > first.date {
                return next;
            }
            sleep(Duration::from_millis(1)).await;
        }
        first
    }

    /// Whether the file has changed since then. A date in the future does not count, because it
    /// would keep every build in doubt.
    pub fn precedes_change(self, file: &Metadata) -> bool {
        let now = self.date + self.instant.elapsed() + LONGEST_TICK;
        (self.date..=now).contains(&changed(file))
    }
}
