//! The scripts of the checks: clients that write, read, and choose their moments by the answers.

use std::collections::VecDeque;
use std::time::Duration;

use commit_wait::Shard;
use commit_wait::api::{DEADLINE, MOST_CALLS, Request, Response, SKEW, TOLERANCE};
use simulator::{Pending, Random, Simulation, Time, ms};

use super::{KEYS, MORE_KEYS, TICK, shard_of};

/// The clients of a check.
pub struct Clients<'a> {
    pub sim: &'a mut Simulation<Shard>,
    pub random: Random,
    /// Chooses the rare variants of a run, so that they leave the other runs as the book shows them.
    pub variants: Random,
    puts: Vec<Pending>,
    values_repeat: bool,
}

/// Returns a check that runs this script, and gives its last calls their time.
pub fn script(run: fn(&mut Clients<'_>)) -> impl Fn(&mut Simulation<Shard>) {
    move |sim| {
        let mut variants = Random::from_seed(sim.random().below(u64::MAX));
        run(&mut Clients {
            random: sim.random(),
            values_repeat: variants.chance(0.1),
            puts: Vec::new(),
            variants,
            sim,
        });
        sim.run_for(DEADLINE * 2);
    }
}

impl Clients<'_> {
    pub fn put(&mut self, key: char) -> Pending {
        let value = if self.values_repeat {
            self.variants.within(1..3)
        } else {
            1 + self.puts.len() as u64
        };
        let put = self.sim.request(shard_of(key), Request::Put(key, value));
        self.puts.push(put);
        put
    }

    pub fn read(&mut self, key: char, at: Time) -> Pending {
        self.sim.request(shard_of(key), Request::ReadAt(key, at))
    }

    /// Waits for the answer to a call, and returns its timestamp if it has one. The deadline reports a missing answer.
    pub fn finish(&mut self, call: Pending) -> Option<Time> {
        let is_answered = |sim: &Simulation<Shard>| sim.response(call).is_some();
        let _ = self.sim.run_until(is_answered, DEADLINE);
        self.sim.response(call).and_then(timestamp)
    }

    /// Reads any of these keys, as of any timestamp of the run so far.
    pub fn look_back(&mut self, keys: &[char], reads: usize) {
        let history = self.sim.history();
        let known = Vec::from_iter(history.answered().filter_map(|(_, it, _)| timestamp(*it)));
        for _ in 0..reads.min(known.len()) {
            let (key, at) = (*self.random.pick(keys), *self.random.pick(&known));
            let read = self.read(key, at);
            self.finish(read);
        }
    }

    /// Returns a key of each of two shards.
    pub fn two_keys(&mut self) -> [char; 2] {
        let mut keys = KEYS;
        self.random.shuffle(&mut keys);
        [keys[0], keys[1]]
    }

    /// Writes and reads while other writes are in progress, often at the very moment of an answer. Calls `between` before
    /// each call.
    pub fn race(&mut self, keys: &[char], calls: u64, between: fn(&mut Self)) {
        let mut awaited = self.puts.len();
        let mut newest = None;
        for _ in 0..calls {
            between(self);
            let key = *self.random.pick(keys);
            match newest {
                Some(at) if self.random.chance(0.6) => self.read(key, at),
                _ => self.put(key),
            };
            match self.puts.get(awaited) {
                Some(&put) if self.random.chance(0.5) => {
                    newest = self.finish(put);
                    awaited += 1;
                }
                _ => {}
            }
            let gap = ms(self.random.below(10));
            let gap = *self.random.pick(&[Duration::ZERO, TICK, ms(1), gap]);
            self.sim.run_for(gap);
        }
    }

    /// Writes the first key several times at once. As soon as one of these writes is answered, writes the second key, and
    /// perhaps reads it first.
    pub fn burst(&mut self, [first, second]: [char; 2], writes: u32) {
        let puts = Vec::from_iter((0..writes).map(|_| self.put(first)));
        let any = *self.random.pick(&puts);
        let awaited = *self.random.pick(&[any, puts[puts.len() - 1]]);
        match self.finish(awaited) {
            Some(at) if self.random.chance(0.5) => {
                let read = self.read(second, at);
                self.finish(read);
            }
            _ => self.sim.run_for(TICK),
        }
        self.put(second);
    }

    /// Writes the first key, and then the second key several times. Reads the second key as of the first write, while the
    /// other writes may all be in progress.
    pub fn overtake(&mut self, keys: [char; 2]) {
        self.overtake_with_reads(keys, 1);
    }

    /// Like `overtake`, but with this many reads at once.
    pub fn overtake_with_reads(&mut self, [first, second]: [char; 2], reads: u32) {
        let put = self.put(first);
        for _ in 0..self.random.within(2..5) {
            self.sim.run_for(ms(self.random.below(3)));
            self.put(second);
        }
        if let Some(at) = self.finish(put) {
            for _ in 0..reads {
                self.read(second, at);
            }
        }
    }

    /// Writes thousands of versions, of `x` or of as many keys of its shard, with the most calls in
    /// progress. It stops early if the shards are so busy that the run would get too long.
    pub fn write_thousands(&mut self) {
        let has_many_keys = self.random.chance(0.25);
        let mut other_keys = ('\u{F0000}'..).filter(|key| shard_of(*key) == shard_of('x'));
        let mut events = 0;
        while self.puts.len() < 5_000 && events < 25_000 {
            let mut waiting = Vec::new();
            for _ in 0..MOST_CALLS {
                let key = other_keys.next().filter(|_| has_many_keys);
                waiting.push(self.put(key.unwrap_or('x')));
            }

            let all_are_answered = |sim: &Simulation<Shard>| {
                events += 1;
                waiting.iter().rev().all(|put| sim.response(*put).is_some())
            };
            if self.sim.run_until(all_are_answered, DEADLINE).is_err() {
                return;
            }
        }
    }

    /// Plans writes of both keys, alone and in bursts. Many begin just before or just after the answer to an earlier one.
    fn plan_a_crowd(&mut self, keys: [char; 2], takes: Duration) -> Vec<(Time, char)> {
        let begun = self.sim.now();
        let burst = *self.random.pick(&[1, 1, 5, 50]);
        let mut plan = vec![(begun, keys[0]); burst];
        for _ in 0..self.random.within(1..8) {
            let (earlier, _) = *self.random.pick(&plan[burst - 1..]);
            let ticks = TICK * self.random.below(4) as u32;
            let at = match self.random.below(6) {
                0 => earlier,
                1 => earlier + takes.saturating_sub(ticks),
                2 => earlier + Duration::from_micros(self.random.below(12_000)),
                _ => begun + ms(self.random.below(12)) + ticks,
            };
            let writes = *self.random.pick(&[1, 1, 1, 4]);
            plan.extend(vec![(at, *self.random.pick(&keys)); writes]);
        }
        plan.sort_by_key(|(at, _)| *at);
        plan
    }

    /// Makes planned writes, and meets their answers at once with several reads and another write.
    pub fn crowd(&mut self, keys: [char; 2]) {
        // A first write shows how long this design takes.
        let (begun, first) = (self.sim.now(), self.put(keys[0]));
        self.finish(first);
        let takes = self.sim.now() - begun;
        self.rest();

        let mut plan = VecDeque::from(self.plan_a_crowd(keys, takes));
        let (mut waiting, mut returned) = (Vec::new(), Vec::new());
        // At most 78 planned calls and 20 others are in progress.
        let mut reactions = 0..5;
        while !(plan.is_empty() && waiting.is_empty()) {
            let next = plan
                .front()
                .map_or(DEADLINE, |it| it.0.since(self.sim.now()));
            let any_is_answered = |sim: &Simulation<Shard>| {
                waiting.iter().any(|(put, _)| sim.response(*put).is_some())
            };
            if !next.is_zero() {
                let _ = self.sim.run_until(any_is_answered, next);
            }
            let answered = waiting.extract_if(.., |(put, _)| self.sim.response(*put).is_some());
            let answered = Vec::from_iter(answered);
            for &(put, _) in &answered {
                returned.extend(self.sim.response(put).and_then(timestamp));
            }
            match answered.last() {
                Some(&(_, key)) if self.random.chance(0.6) && reactions.next().is_some() => {
                    self.react(keys[usize::from(key == keys[0])], key, &returned);
                }
                Some(_) => {}
                None => match plan.pop_front() {
                    Some((_, key)) => waiting.push((self.put(key), key)),
                    None => return,
                },
            }
        }
    }

    /// Reads the other key as of the latest timestamps, and then writes either key.
    fn react(&mut self, other: char, same: char, returned: &[Time]) {
        let latest = &returned[returned.len().saturating_sub(3)..];
        for _ in 0..self.random.below(4).min(3 * latest.len() as u64) {
            let at = *self.random.pick(latest);
            self.read(other, at);
        }
        if self.random.chance(0.7) {
            self.sim.run_for(TICK);
            let key = *self.random.pick(&[other, other, same]);
            self.put(key);
        }
    }

    /// Times a write of the second key so that it can get the timestamp of a write of the first, whose clock is `ahead`. Reads
    /// the second key as of that timestamp, at once or just as its own clock shows it.
    pub fn tie(&mut self, [first, second]: [char; 2], ahead: Duration) {
        let writes = self.random.within(1..4);
        let puts = Vec::from_iter((0..writes).map(|_| self.put(first)));
        let ticks = self.random.below(writes + 1) as u32;
        self.sim.run_for(ahead + TICK * ticks);
        self.put(second);
        let awaited = *self.random.pick(&puts);
        let Some(at) = self.finish(awaited) else {
            return;
        };
        // The judge reports a timestamp that is far off.
        let now = self.sim.now();
        let when = *self.random.pick(&[now, at.min(now + TOLERANCE)]);
        self.sim
            .request_at(when, shard_of(second), Request::ReadAt(second, at));
        if self.random.chance(0.5) {
            self.sim.run_for(TICK);
            self.put(second);
        }
    }

    /// Writes keys of the first key's shard at once, and the second key just after an answer. Repeats that after gaps of any
    /// size, up to hours.
    pub fn live_on(&mut self, [first, second]: [char; 2]) {
        let mut neighbors = MORE_KEYS.to_vec();
        neighbors.retain(|key| shard_of(*key) == shard_of(first));
        for _ in 0..*self.random.pick(&[1, 2, 2, 3, 8]) {
            let mut puts = Vec::new();
            for _ in 0..self.random.within(1..4) {
                let key = *self.random.pick(&neighbors);
                puts.push(self.put(key));
            }
            let awaited = *self.random.pick(&puts);
            self.finish(awaited);
            self.sim.run_for(TICK);
            self.put(second);
            let longest = 10_u64.pow(self.random.within(1..8) as u32);
            let gap = ms(self.random.below(longest));
            self.idle(gap);
        }
        self.rest();
        self.look_back(&[first, second], 3);
    }

    /// Makes calls at a steady pace, most of them about the first key, and waits for none of them.
    pub fn stream(&mut self, [first, second]: [char; 2]) {
        let pace = *self.random.pick(&[TICK * 300, ms(1), ms(3), ms(8)]);
        for _ in 0..*self.random.pick(&[4, 12, 90]) {
            let key = *self.random.pick(&[first, first, first, second]);
            let mut puts = self.puts.iter().rev();
            match puts.find_map(|put| self.sim.response(*put).and_then(timestamp)) {
                Some(at) if self.random.chance(0.3) => self.read(key, at),
                _ => self.put(key),
            };
            self.sim.run_for(pace);
            if self.random.chance(0.05) {
                self.change_the_network();
            }
        }
    }

    /// Starts a partition, in one direction or both, or ends all partitions.
    pub fn change_the_network(&mut self) {
        let mut shards = self.sim.nodes();
        self.random.shuffle(&mut shards);
        let (one, rest) = shards.split_at(1);
        match self.random.below(6) {
            0 => self.sim.mend(),
            1 => self.sim.cut(one, rest),
            2 => self.sim.cut(rest, one),
            3 => self.sim.partition(one, &rest[..1]),
            _ => self.sim.partition(one, rest),
        }
    }

    pub fn sometimes_change_the_network(&mut self) {
        if self.random.chance(0.2) {
            self.change_the_network();
        }
    }

    /// Lets clocks gain or lose one tick less than the whole skew. Only slow clocks get calls meanwhile: on a fast one,
    /// the simulator rounds a timer of one tick down to nothing.
    pub fn drift(&mut self, gaining: &[char], losing: &[char]) {
        const TWO_PERCENT: i32 = 20_000;
        for (keys, drift) in [(gaining, TWO_PERCENT), (losing, -TWO_PERCENT)] {
            keys.iter()
                .for_each(|&key| self.sim.drift(shard_of(key), drift));
        }
        let end = self.sim.now() + (SKEW - TICK) * 50;
        for &key in losing {
            let put = self.put(key);
            if let Some(at) = self.finish(put) {
                self.read(key, at);
            }
        }
        self.sim.run_for(end - self.sim.now());
        KEYS.iter()
            .for_each(|&key| self.sim.drift(shard_of(key), 0));
        self.sim.run_for(TICK * 50);
    }

    /// Lets this much time pass, or less if the shards are so busy that this would take too long.
    pub fn idle(&mut self, duration: Duration) {
        let mut events = 0..10_000;
        let _ = self.sim.run_until(|_| events.next().is_none(), duration);
    }

    /// Lets time pass until a multiple of 100 ms. All calls end, and later times are easy to read.
    pub fn rest(&mut self) {
        let now = self.sim.now();
        let round = Time::from_micros((now + DEADLINE).as_micros().next_multiple_of(100_000));
        self.sim.run_for(round - now);
    }
}

pub fn timestamp(response: Response) -> Option<Time> {
    match response {
        Response::Written(timestamp) => Some(timestamp),
        Response::Value(_) => None,
    }
}
