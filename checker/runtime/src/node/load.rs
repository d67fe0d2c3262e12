//! How much work a node's code gets at a time.
//!
//! A design sends a call's data again until it has a response, even after the client has given up.
//! Once that takes longer than its retry timer, it never catches up.

use std::collections::BTreeMap;
use std::time::Duration;

use simulator::{Time, ms, secs};

/// A node works on at most this many commands at a time, with at most this many bytes, or on a single larger one. A simple
/// leader sends all open commands again with each new one, and more would keep it from its heartbeats.
pub const MOST_OPEN: usize = 64;
const MOST_OPEN_BYTES: usize = 16 << 10;
/// The bytes that their responses may have, if each is as large as the largest recent one.
const MOST_RESPONSE_BYTES: usize = 256 << 10;
const RECENT: Duration = secs(1);
/// Without a recent response, any of them could be large. Only this many calls then begin per
/// step, and none while large messages show that the open ones are being worked on.
const SLOW_START_CALLS: usize = 4;
const SLOW_START_STEP: Duration = ms(250);

/// Without a majority, a node takes only stale reads once it has this many calls that have timed
/// out, or this many bytes of them, so that the retries leave time for the reads.
const MOST_TIMED_OUT: usize = 256;
const MOST_TIMED_OUT_BYTES: usize = 1 << 20;
/// A design can also drop a call without a response.
const FORGET_AFTER: Duration = secs(15);

#[derive(Default)]
pub struct Load {
    /// The bytes of each call that has timed out and had no response, and when it timed out.
    timed_out: BTreeMap<u32, (usize, Time)>,
    timed_out_bytes: usize,
    /// The size of the largest recent response, and its time.
    largest_response: Option<(usize, Time)>,
    step_began: Time,
    calls_in_step: usize,
    large_message_at: Option<Time>,
}

impl Load {
    pub fn on_call(&mut self, now: Time) {
        if now - self.step_began >= SLOW_START_STEP {
            (self.step_began, self.calls_in_step) = (now, 0);
        }
        self.calls_in_step += 1;
    }

    pub fn on_message(&mut self, bytes: usize, now: Time) {
        if bytes > MOST_RESPONSE_BYTES {
            self.large_message_at = Some(now);
        }
    }

    pub fn on_timeout(&mut self, call: u32, bytes: usize, now: Time) {
        self.timed_out.insert(call, (bytes, now));
        self.timed_out_bytes += bytes;
    }

    pub fn on_late_response(&mut self, call: u32) {
        if let Some((bytes, _)) = self.timed_out.remove(&call) {
            self.timed_out_bytes -= bytes;
        }
    }

    pub fn on_response(&mut self, bytes: usize, now: Time) {
        // Sizes that leave the window at its widest count as equal, so that any of them is recent.
        let bytes = bytes.max(MOST_RESPONSE_BYTES / MOST_OPEN);
        if Some(bytes) >= self.recent_response(now) {
            self.largest_response = Some((bytes, now));
        }
    }

    /// Call this only while a majority is reachable. Without one, no call could have had a response.
    pub fn forget_old_calls(&mut self, now: Time) {
        while let Some((&call, &(_, at))) = self.timed_out.first_key_value()
            && now - at > FORGET_AFTER
        {
            self.on_late_response(call);
        }
    }

    /// How many calls can be open, and how many stale reads can begin in one round.
    pub fn window(&self) -> usize {
        // Large responses can be so slow that none is recent, so only a small one widens it again.
        let largest = self.largest_response;
        largest.map_or(MOST_OPEN, |(bytes, _)| (MOST_RESPONSE_BYTES / bytes).max(1))
    }

    /// Whether a request is large, while the design is still working on others that have timed out.
    /// It would finish none of them if more kept coming.
    pub fn refuses(&self, bytes: usize) -> bool {
        bytes > MOST_OPEN_BYTES && self.timed_out_bytes > MOST_OPEN_BYTES
    }

    /// Whether a request of this size can join open calls of these sizes.
    pub fn has_room(&self, bytes: usize, open: impl Iterator<Item = usize>, now: Time) -> bool {
        let (count, open_bytes) = open.fold((0, 0), |(count, sum), size| (count + 1, sum + size));
        if count == 0 {
            return true;
        }
        count < self.window() && open_bytes + bytes <= MOST_OPEN_BYTES && !self.must_wait(now)
    }

    fn must_wait(&self, now: Time) -> bool {
        let is_step_full =
            self.calls_in_step >= SLOW_START_CALLS && now - self.step_began < SLOW_START_STEP;
        let is_working = self.large_message_at.is_some_and(|at| now - at < RECENT);
        self.recent_response(now).is_none() && (is_step_full || is_working)
    }

    pub fn has_backlog(&self) -> bool {
        self.timed_out.len() >= MOST_TIMED_OUT || self.timed_out_bytes >= MOST_TIMED_OUT_BYTES
    }

    fn recent_response(&self, now: Time) -> Option<usize> {
        let (bytes, at) = self.largest_response?;
        (now - at < RECENT).then_some(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn large_responses_narrow_the_window_for_a_while() {
        let mut load = Load::default();
        load.on_response(1 << 20, Time::ZERO);
        load.on_response(10, Time::ZERO);
        assert!(load.has_room(10, [].into_iter(), Time::ZERO));
        assert!(!load.has_room(10, [10].into_iter(), Time::ZERO));

        load.on_response(10, Time::ZERO + RECENT);
        assert_eq!(load.window(), MOST_OPEN);
    }

    #[test]
    fn a_burst_waits_for_its_first_response_or_the_next_step() {
        let mut load = Load::default();
        for _ in 0..SLOW_START_CALLS {
            assert!(load.has_room(10, [10].into_iter(), Time::ZERO));
            load.on_call(Time::ZERO);
        }
        assert!(!load.has_room(10, [10].into_iter(), Time::ZERO));
        assert!(load.has_room(10, [10].into_iter(), Time::ZERO + SLOW_START_STEP));

        load.on_message(1 << 20, Time::ZERO);
        assert!(!load.has_room(10, [10].into_iter(), Time::ZERO + SLOW_START_STEP));

        load.on_response(10, Time::ZERO);
        assert!(load.has_room(10, [10].into_iter(), Time::ZERO));
    }

    #[test]
    fn a_large_call_that_has_timed_out_holds_up_only_large_ones_until_its_response() {
        let mut load = Load::default();
        let has_room = |load: &Load, bytes| !load.refuses(bytes);

        load.on_timeout(7, 1 << 20, Time::ZERO);
        assert!(has_room(&load, 10) && !has_room(&load, 1 << 20));
        load.on_late_response(7);
        assert!(has_room(&load, 1 << 20));

        load.on_timeout(8, 1 << 20, Time::ZERO);
        load.forget_old_calls(Time::ZERO + 2 * FORGET_AFTER);
        assert!(has_room(&load, 1 << 20));
    }
}
