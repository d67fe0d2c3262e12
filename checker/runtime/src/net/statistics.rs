//! The counts, errors and latencies of clients' commands, since the process started.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

/// How many of the latest requests the percentiles cover.
const LATENCY_SAMPLES: usize = 1_000;
/// A contract could begin each error with another word.
const MOST_ERROR_KINDS: usize = 64;

#[derive(Default)]
pub struct Statistics {
    commands: u64,
    /// The commands that were passed on to the node, unlike `PING` or `INFO`.
    requests: u64,
    errors: u64,
    /// By the first word of the error.
    error_kinds: BTreeMap<String, u64>,
    latencies: VecDeque<Duration>,
}

impl Statistics {
    /// Counts a command that has got this encoded reply.
    pub fn count_reply(&mut self, reply: &[u8]) {
        self.commands += 1;
        let Some(error) = reply.strip_prefix(b"-") else {
            return;
        };

        self.errors += 1;
        let kind = error.iter().take_while(|byte| byte.is_ascii_alphanumeric());
        let kind = String::from_iter(kind.map(|byte| char::from(*byte)));
        if self.error_kinds.len() < MOST_ERROR_KINDS || self.error_kinds.contains_key(&kind) {
            *self.error_kinds.entry(kind).or_default() += 1;
        }
    }

    /// Failed requests count, too, because they are usually the slowest.
    pub fn count_request(&mut self, latency: Duration) {
        self.requests += 1;
        if self.latencies.len() == LATENCY_SAMPLES {
            self.latencies.pop_front();
        }
        self.latencies.push_back(latency);
    }

    pub fn totals(&self) -> Vec<String> {
        vec![
            format!("total_commands_processed:{}", self.commands),
            format!("total_requests:{}", self.requests),
            format!("total_error_replies:{}", self.errors),
        ]
    }

    pub fn errors(&self) -> Vec<String> {
        let kinds = self.error_kinds.iter();
        kinds
            .map(|(kind, count)| format!("errorstat_{kind}:count={count}"))
            .collect()
    }

    pub fn latencies(&self) -> Vec<String> {
        let mut sorted = Vec::from_iter(self.latencies.iter().map(Duration::as_micros));
        if sorted.is_empty() {
            return Vec::new();
        }

        sorted.sort_unstable();
        let [p50, p99, p100] =
            [50, 99, 100].map(|percent| sorted[(sorted.len() * percent).div_ceil(100) - 1]);
        vec![format!(
            "latency_percentiles_usec_requests:p50={p50},p99={p99},p100={p100}"
        )]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_cover_only_the_latest_requests() {
        let mut statistics = Statistics::default();
        for micros in (1..=5_000).rev() {
            statistics.count_request(Duration::from_micros(micros));
        }
        assert_eq!(
            statistics.latencies(),
            ["latency_percentiles_usec_requests:p50=500,p99=990,p100=1000"]
        );
    }
}
