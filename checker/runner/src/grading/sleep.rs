//! Adds up the time that a process spends asleep, which no limit on processor time sees.

use std::fs;
use std::time::{Duration, Instant};

/// The time between two looks at the process.
const SAMPLE: Duration = Duration::from_millis(50);

/// Parts of the names of the kernel's functions in which a thread waits by choice. Waiting for a processor, a disk or a
/// full pipe is not among them, so a busy machine adds nothing.
const BY_CHOICE: [&str; 3] = ["nanosleep", "futex", "poll"];

/// The sleep of one process.
pub struct Sleep {
    looked: Instant,
    total: Duration,
}

impl Sleep {
    /// Starts counting.
    pub fn start() -> Sleep {
        Sleep {
            looked: Instant::now(),
            total: Duration::ZERO,
        }
    }

    /// How long the process `id` was seen asleep so far. Call this often.
    pub fn total(&mut self, id: Option<u32>) -> Duration {
        if self.looked.elapsed() >= SAMPLE {
            self.looked = Instant::now();
            if id.is_some_and(is_asleep) {
                self.total += SAMPLE;
            }
        }
        self.total
    }
}

fn is_asleep(id: u32) -> bool {
    let sleeps = |thread: fs::DirEntry| {
        let place = fs::read_to_string(thread.path().join("wchan")).unwrap_or_default();
        BY_CHOICE.iter().any(|name| place.contains(name))
    };
    fs::read_dir(format!("/proc/{id}/task")).is_ok_and(|threads| threads.flatten().all(sleeps))
}
