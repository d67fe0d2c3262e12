//! What a connection has received and not executed yet, and when it arrived.

use std::collections::VecDeque;
use std::mem;
use std::time::{Duration, Instant};

use simulator::ms;

use super::budget::COMMAND_ROOM;
use super::decoder::{Decoder, Frame};

/// Bytes that arrive this close together share the earlier time.
const RESOLUTION: Duration = ms(10);

#[derive(Default)]
pub struct Input {
    bytes: Vec<u8>,
    /// How much of `bytes` has been decoded.
    used: usize,
    decoder: Decoder,
    /// How many bytes have arrived in all.
    pub received: u64,
    /// About how many commands are waiting, by the lines that begin an array.
    pub queued: u32,
    arrivals: VecDeque<Arrival>,
    /// If not, the next command is incomplete.
    pub may_hold_command: bool,
    /// Whether the budget has room for all of that incomplete command.
    pub has_reservation: bool,
}

struct Arrival {
    /// How many bytes had arrived by then.
    received: u64,
    at: Instant,
}

impl Input {
    pub fn push(&mut self, bytes: &[u8], at: Instant) {
        self.bytes.extend_from_slice(bytes);
        self.received += bytes.len() as u64;
        self.may_hold_command = true;
        if !self.decoder.is_trusted {
            let starts = bytes.windows(2).filter(|pair| pair == b"\n*");
            self.queued = self.queued.saturating_add(starts.count() as u32);
        }

        let received = self.received;
        match self.arrivals.back_mut() {
            Some(last) if at < last.at + RESOLUTION => last.received = received,
            _ => self.arrivals.push_back(Arrival { received, at }),
        }
    }

    /// Takes the next command, with the time of its last byte. After an error, the connection is
    /// useless.
    pub fn next(&mut self) -> Result<Option<(Frame, Instant)>, &'static str> {
        let mut rest = &self.bytes[self.used..];
        let frame = self.decoder.next(&mut rest)?;
        self.may_hold_command = frame.is_some() && !rest.is_empty();
        self.has_reservation &= frame.is_none();
        self.queued = if self.may_hold_command {
            self.queued.saturating_sub(1).max(1)
        } else {
            0
        };

        let decoded = self.received - rest.len() as u64;
        self.used = self.bytes.len() - rest.len();
        if self.used > self.bytes.len() / 2 {
            self.bytes = self.bytes.split_off(mem::take(&mut self.used));
        }

        while self.arrivals.len() > 1 && self.arrivals[0].received < decoded {
            self.arrivals.pop_front();
        }
        Ok(frame.map(|frame| (frame, self.arrivals[0].at)))
    }

    /// Lets the commands that follow be as large as a message between nodes.
    pub fn trust(&mut self) {
        self.decoder.is_trusted = true;
    }

    /// Frees an incomplete command, and skips its rest. Returns whether it still needs a reply.
    pub fn discard_command(&mut self) -> bool {
        let rest = &self.bytes[self.used..];
        let Some(skipped) = self.decoder.skip_command(rest) else {
            return false;
        };
        self.bytes = rest[skipped..].to_vec();
        (self.used, self.may_hold_command, self.has_reservation) = (0, true, false);
        true
    }

    /// The bytes of the commands that have not been taken.
    pub fn waiting(&self) -> usize {
        self.bytes.len() - self.used + self.decoder.size()
    }

    pub fn memory(&self) -> usize {
        let arrivals = self.arrivals.capacity() * size_of::<Arrival>();
        let actual = self.bytes.capacity() + self.decoder.size() + arrivals;
        if self.has_reservation {
            actual.max(COMMAND_ROOM)
        } else {
            actual
        }
    }
}

#[cfg(test)]
mod tests {
    use simulator::secs;

    use super::*;

    /// The first word and the time of each command that is complete.
    fn take_all(input: &mut Input) -> Vec<(String, Instant)> {
        let commands = std::iter::from_fn(|| input.next().unwrap());
        let name = |frame: Frame| String::from_utf8(frame.unwrap().remove(0)).unwrap();
        commands.map(|(frame, at)| (name(frame), at)).collect()
    }

    #[test]
    fn a_command_has_arrived_when_its_last_byte_has() {
        let [first, second, third] = [0, 1, 2].map(|seconds| Instant::now() + secs(seconds));
        let mut input = Input::default();
        input.push(b"A\nB\n", first);
        input.push(b"C\nD", second);
        input.push(b"\nE", third);

        let expected = [("A", first), ("B", first), ("C", second), ("D", third)];
        assert_eq!(
            take_all(&mut input),
            expected.map(|(name, at)| (name.to_owned(), at))
        );
    }

    #[test]
    fn a_discarded_command_leaves_the_next_one_intact_wherever_it_was_cut() {
        let now = Instant::now();
        for command in ["*2\r\n$3\r\nSET\r\n$7\r\nDEL x\r\n\r\n", "SET x y\r\n"] {
            for cut in 4..command.len() {
                let mut input = Input::default();
                input.push(&command.as_bytes()[..cut], now);
                assert_eq!(take_all(&mut input), []);

                assert!(input.discard_command());
                assert_eq!(take_all(&mut input), []);
                assert!(!input.discard_command());
                input.push(format!("{}GET x\n", &command[cut..]).as_bytes(), now);
                assert_eq!(take_all(&mut input), [("GET".to_owned(), now)], "{cut}");
            }
        }
    }
}
