//! How long a command may wait.
//!
//! A library that gets no reply in time sends its commands again, and a copy has no request id by
//! which a node could recognize it. go-redis does so after three seconds. So every command has a
//! reply well before that, if only an error, and the time counts from when the client sent it.

use std::time::{Duration, Instant};

use simulator::{ms, secs};

use crate::Reply;

/// A command that has not begun after this long gets [`BUSY`]. An event loop notices it within 100 ms.
pub const START_DEADLINE: Duration = secs(2);
/// One that has begun gets a [`timeout`] after this long.
pub const REPLY_DEADLINE: Duration = ms(2_150);
/// What it takes to refuse one command of a pipeline, and for a client to read that.
const REFUSAL_TIME: Duration = Duration::from_micros(10);

/// Libraries do not retry on this word, unlike on `CLUSTERDOWN`, `TRYAGAIN` or `LOADING`. Some
/// would send a whole pipeline again.
pub const BUSY: &str =
    "BUSY too many commands are waiting, or the nodes have stalled; this one had no effect";

/// The reply to a command whose outcome is still unknown.
pub fn timeout(note: Option<&str>) -> Reply {
    let note = note.map(|note| format!(" ({note})")).unwrap_or_default();
    Reply::Error(format!(
        "TIMEOUT no response in {} seconds; the command may still take effect{note}",
        REPLY_DEADLINE.as_secs()
    ))
}

/// What a client's timeout covers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Patience {
    /// The wait for the next reply, so a pipeline can take any time while it makes progress.
    PerReply,
    /// The wait for all replies to a pipeline.
    PerPipeline,
}

/// Whether a connection's pipeline is making progress.
pub struct Pace {
    progressed: Instant,
    has_failed: bool,
    /// The most commands that have waited since the last time that none did.
    longest_queue: u32,
}

impl Pace {
    pub fn new(opened: Instant) -> Pace {
        Pace {
            progressed: opened,
            has_failed: false,
            longest_queue: 0,
        }
    }

    /// Takes a command whose bytes had arrived at this time, with about `queued` more behind it.
    /// Returns the time from which its deadlines count.
    pub fn on_command(&mut self, arrived: Instant, queued: u32, patience: Patience) -> Instant {
        let longest = self.longest_queue.max(queued);
        self.longest_queue = if queued == 0 { 0 } else { longest };
        match patience {
            Patience::PerReply => arrived.max(self.progressed),
            // The last refusal must be in time, too.
            Patience::PerPipeline => {
                let reserve = (REFUSAL_TIME * longest).min(START_DEADLINE);
                arrived.checked_sub(reserve).unwrap_or(arrived)
            }
        }
    }

    /// Takes the reply to a command that needed the nodes.
    pub fn on_reply(&mut self, reply: &Reply) {
        self.has_failed = matches!(reply, Reply::Error(_));
        self.on_client_ready();
    }

    /// Notes that the next command no longer waits for the client to read. That wait is not a stall.
    pub fn on_client_ready(&mut self) {
        if !self.has_failed {
            self.progressed = Instant::now();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pipeline_that_takes_long_to_refuse_is_refused_early_and_to_its_end() {
        let arrived = Instant::now();
        let mut pace = Pace::new(arrived);
        let mut head_start =
            |queued| arrived - pace.on_command(arrived, queued, Patience::PerPipeline);

        let expected = [secs(1), secs(1), secs(1), Duration::ZERO];
        assert_eq!([100_000, 1, 0, 0].map(&mut head_start), expected);
    }

    #[test]
    fn only_a_success_gives_the_rest_of_a_pipeline_more_time() {
        let arrived = Instant::now() - secs(1);
        let mut pace = Pace::new(arrived);

        pace.on_reply(&timeout(None));
        pace.on_client_ready();
        assert_eq!(pace.on_command(arrived, 0, Patience::PerReply), arrived);

        pace.on_reply(&Reply::Ok);
        assert!(pace.on_command(arrived, 0, Patience::PerReply) > arrived);
        assert_eq!(pace.on_command(arrived, 0, Patience::PerPipeline), arrived);
    }
}
