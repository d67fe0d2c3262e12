//! Draws the faults of a detour: a few moves that begin at one callback, and mostly hit the nodes that took part in it.

use formats::order::OrderBy;

use super::Faults;
use crate::basics::random::Random;
use crate::plan::Fault;
use crate::world::{LATENCY, Sent, Sighting};
use crate::{FaultKind, NodeId, Time};

/// The length of a fault that nothing has ended yet, in microseconds.
const OPEN: u64 = 1 << 36;
/// Longer than the timeouts that most nodes have, in microseconds.
const TIMEOUT: u64 = 250_000;
/// The most old messages that arrive in one move.
const ECHOES: usize = 6;

/// The faults and calls of a detour. All times are in microseconds.
#[derive(Clone, Default)]
pub(crate) struct Episode {
    /// Each with the time at which it takes effect.
    pub faults: Vec<(u64, Fault)>,
    /// When the faults of the scenario's check end.
    pub mended: u64,
    /// When all faults end.
    pub until: u64,
}

/// Where an episode goes on.
pub(crate) struct Turn<'a> {
    /// The episode that led there, if any.
    pub earlier: Option<&'a Episode>,
    pub sighting: &'a Sighting,
    /// The messages of that run.
    pub sent: &'a [Sent],
    pub nodes: usize,
}

impl Faults {
    /// Returns an episode that keeps the past of this turn, and the times and nodes of its new calls.
    pub(crate) fn episode(
        &self,
        turn: &Turn,
        random: &mut Random,
    ) -> (Episode, Vec<(u64, NodeId)>) {
        let at = turn.sighting.at;
        let past = turn.earlier.iter().flat_map(|earlier| &earlier.faults);
        let reopened = |(born, fault): &(u64, Fault)| match end(fault) {
            Some(end) if end > at + TIMEOUT / 10 => (*born, fault.of_length(OPEN)),
            _ => (*born, fault.clone()),
        };
        let mut drawing = Drawing {
            declared: self,
            turn,
            sent: &turn.sent[..turn.sent.partition_point(|sent| sent.at <= at)],
            all: (0..turn.nodes).map(NodeId::new).collect(),
            faults: past.filter(|(born, _)| *born <= at).map(reopened).collect(),
            mended: turn.earlier.map(|it| it.mended).filter(|it| *it <= at),
            calls: Vec::new(),
            now: at + 1,
            random,
        };
        drawing.draw();
        drawing.mend();
        drawing.revive(|_| true);
        let episode = Episode {
            faults: drawing.faults,
            mended: drawing.mended.unwrap_or(drawing.now),
            until: drawing.now,
        };
        (episode, drawing.calls)
    }

    /// Returns the longest that this fault may last.
    pub(super) fn longest(&self, fault: &Fault) -> u64 {
        match fault.kind() {
            _ if !self.are_short => u64::MAX,
            Some(FaultKind::Crash) => self.down.end,
            Some(FaultKind::Pause) => self.pause_length.end,
            Some(_) => self.partition_length.end,
            None => self.extra().end,
        }
    }
}

/// Returns when a crash, a pause or a partition ends.
fn end(fault: &Fault) -> Option<u64> {
    Some(fault.begins()?.as_micros() + fault.length()?)
}

/// An episode that is being drawn. A move does nothing if its kind of fault is not declared.
struct Drawing<'a> {
    declared: &'a Faults,
    turn: &'a Turn<'a>,
    /// The messages up to the turn.
    sent: &'a [Sent],
    all: Vec<NodeId>,
    faults: Vec<(u64, Fault)>,
    mended: Option<u64>,
    calls: Vec<(u64, NodeId)>,
    now: u64,
    random: &'a mut Random,
}

impl Drawing<'_> {
    fn draw(&mut self) {
        let Sighting { node, from, .. } = *self.turn.sighting;
        if self.random.chance(0.15) {
            let stranded = *self.random.pick(&[node, from]);
            return self.strand(stranded);
        }
        let is_hit = self.hit_the_callback();
        let moves = self.random.below(4) + u64::from(!is_hit);
        for _ in 0..moves {
            let target = match self.random.below(6) {
                0..3 => node,
                3 => from,
                _ => *self.random.pick(&self.all),
            };
            self.make_a_move(target);
            let longest = *self.random.pick(&[1, 1, 1, 4_000, 4_000, 40_000, TIMEOUT]);
            self.wait(longest);
        }
        match self.random.below(20) {
            0..6 => {
                self.gather(node);
                self.now += TIMEOUT;
            }
            6..14 => self.probe(),
            14 | 15 => self.linger(),
            _ => self.wait(TIMEOUT),
        }
    }

    /// Crashes the node at a sync of the callback or before its next sync, or loses or delays what the callback has sent.
    /// Returns whether it did.
    fn hit_the_callback(&mut self) -> bool {
        let Sighting { at, node, .. } = *self.turn.sighting;
        if self.turn.sighting.is_dirty && self.declared.lose_unsynced && self.random.chance(0.5) {
            if self.random.chance(0.7) {
                // It may tell others of what it is about to lose.
                self.calls.extend([(self.now, node)].repeat(3));
                self.echo(node);
                self.now += 1;
            }
            let down = *self.random.pick(&[LATENCY, OPEN]);
            return self.crash_at(node, self.now, down, None);
        }
        let syncs = self.turn.sighting.syncs.clone();
        let odds = [0.0, 0.25, 0.6][syncs.len().min(2)];
        if self.random.chance(odds) {
            let sync = self.random.within(syncs.start.into()..syncs.end.into());
            let down = *self.random.pick(&[LATENCY, LATENCY, LATENCY, OPEN]);
            return self.crash_at(node, at, down, Some(sync as u32));
        }
        let (loses, delays) = (self.declared.loss > 0.0, self.declared.delay.is_some());
        if !(loses || delays) || !self.random.chance(0.2) {
            return false;
        }
        let is_lost = loses && (!delays || self.random.chance(0.5));
        let longest = *self.random.pick(&[10_000, TIMEOUT, 2 * TIMEOUT]);
        let extra = 1 + self.random.below(longest);
        let before = self.faults.len();
        for sent in self.sent.iter().rev().take_while(|sent| sent.at == at) {
            let message = sent.key;
            if message.from == node && self.random.chance(0.75) {
                let late = Fault::Delay { message, extra };
                self.add(
                    at,
                    if is_lost {
                        Fault::Lose { message }
                    } else {
                        late
                    },
                );
            }
        }
        self.faults.len() > before
    }

    fn make_a_move(&mut self, node: NodeId) {
        let mut others = self.others(node);
        match self.random.below(20) {
            0..3 => self.crash(node, LATENCY),
            3 => self.crash(node, OPEN),
            4 => self.revive(|_| true),
            5 | 6 => {
                self.mend();
                self.cut(vec![node], others, false);
            }
            7 if self.random.chance(0.5) => self.cut(vec![node], others, true),
            7 => self.cut(others, vec![node], true),
            8 => self.mend(),
            9 | 10 => self.gather(node),
            11 => {
                let count = *self.random.pick(&[1, 1, 2, 4, 12]);
                self.calls.extend([(self.now, node)].repeat(count));
            }
            12 => self.ask_everybody(),
            13 => {
                self.calls.push((self.now, node));
                self.echo(node);
            }
            14 => self.echo(node),
            15 => {
                let spared = self.random.chance(0.5).then_some(node);
                for other in self.all.clone() {
                    if Some(other) != spared {
                        self.crash(other, LATENCY);
                    }
                }
            }
            16 => self.pause(node),
            18 => {
                self.mend();
                self.random.shuffle(&mut others);
                let mut half = others.split_off(others.len() - others.len() / 2);
                half.push(node);
                self.cut(half, others, false);
            }
            19 => {
                // Alone, all nodes time out at about the same time.
                for (index, node) in self.all.clone().into_iter().enumerate() {
                    self.cut(vec![node], self.all[index + 1..].to_vec(), false);
                }
            }
            _ => {
                let other = *self.random.pick(&self.all);
                self.cut(
                    vec![node],
                    others.into_iter().filter(|it| *it == other).collect(),
                    false,
                );
            }
        }
    }

    /// Lets the situation play out, asks every node twice, and lets old messages arrive while the second calls wait.
    fn probe(&mut self) {
        let longest = *self.random.pick(&[4_000, TIMEOUT, TIMEOUT]);
        self.wait(longest);
        self.ask_everybody();
        self.now += 5 * LATENCY;
        self.ask_everybody();
        for node in self.all.clone() {
            self.echo(node);
        }
        self.now += 3 * LATENCY;
    }

    /// Cuts the node off while the others move on. Then it gets a request, and old messages that look like answers.
    fn strand(&mut self, node: NodeId) {
        let others = self.others(node);
        self.mend();
        self.cut(vec![node], others.clone(), false);
        self.now += *self.random.pick(&[1, TIMEOUT]);
        for _ in 0..2 {
            let now = self.now;
            self.calls.extend(others.iter().map(|other| (now, *other)));
            self.now += 5 * LATENCY;
        }
        if self.random.chance(0.4) {
            self.crash(node, LATENCY);
            self.now += 2 * LATENCY;
        }
        for _ in 0..2 {
            self.calls.push((self.now, node));
            self.echo(node);
            self.now += LATENCY;
        }
    }

    /// Lets the faults go on for up to eight seconds, often under load. Nodes that back off, forget or give up need that.
    fn linger(&mut self) {
        let length = self.random.within(TIMEOUT..2 * TIMEOUT) << self.random.below(5);
        let calls = *self.random.pick(&[0, 6, 40]);
        for _ in 0..calls {
            self.now += length / calls;
            self.calls.push((self.now, *self.random.pick(&self.all)));
        }
        self.now += if calls == 0 { length } else { LATENCY };
    }

    fn wait(&mut self, longest: u64) {
        self.now += 1 + self.random.below(longest);
    }

    fn ask_everybody(&mut self) {
        let now = self.now;
        self.calls.extend(self.all.iter().map(|node| (now, *node)));
    }

    /// Puts the node into a bare majority, all of which is up.
    fn gather(&mut self, node: NodeId) {
        let mut rest = self.others(node);
        self.random.shuffle(&mut rest);
        let mut group = rest.split_off(rest.len() - self.all.len() / 2);
        group.push(node);
        self.mend();
        self.revive(|node| group.contains(&node));
        self.cut(group, rest, false);
    }

    /// Lets old messages reach the node again. Rare shapes are as likely as heartbeats.
    fn echo(&mut self, node: NodeId) {
        if self.declared.duplication == 0.0 {
            return;
        }
        self.now += 1;
        let is_old = |sent: &&Sent| sent.key.to == node && sent.at + LATENCY < self.now;
        let mut old: Vec<&Sent> = self.sent.iter().filter(is_old).collect();
        old.order_by_key(|sent| (sent.shape, sent.key.from));
        let kinds =
            old.chunk_by(|one, other| (one.shape, one.key.from) == (other.shape, other.key.from));
        let mut kinds: Vec<&[&Sent]> = kinds.collect();
        self.random.shuffle(&mut kinds);
        for kind in kinds.into_iter().take(ECHOES) {
            // The latest may answer what the node still waits for, and the first may have a number that it uses again.
            let any = *self.random.pick(kind);
            let sent = *self.random.pick(&[kind[0], kind[kind.len() - 1], any]);
            let (message, extra) = (sent.key, self.now - sent.at - LATENCY);
            let again = Fault::Duplicate { message, extra };
            // A message has one duplicate, so another one would change the past.
            let is_taken =
                |(_, fault): &(u64, Fault)| *fault == again.of_length(fault.length().unwrap_or(0));
            if extra <= self.declared.longest(&again) && !self.faults.iter().any(is_taken) {
                self.faults.push((self.now, again));
            }
        }
    }

    fn crash(&mut self, node: NodeId, down: u64) {
        self.crash_at(node, self.now, down, None);
    }

    /// Returns whether the node may crash.
    fn crash_at(&mut self, node: NodeId, born: u64, down: u64, sync: Option<u32>) -> bool {
        let lasts =
            |fault: &&Fault| fault.kind() == Some(FaultKind::Crash) && end(fault) >= Some(born);
        let faults = self.faults.iter().map(|(_, fault)| fault);
        let crashed: Vec<NodeId> = faults.filter(lasts).flat_map(Fault::nodes).collect();
        let has_room = crashed.len() < self.declared.crashes as usize && !crashed.contains(&node);
        if !has_room || !self.declared.may_crash(node) {
            return false;
        }
        let (at, down) = (Time::from_micros(born), Some(down));
        self.add(
            born,
            Fault::Crash {
                node,
                at,
                down,
                sync,
            },
        );
        if self.declared.lose_unsynced && self.random.chance(if sync.is_some() { 0.5 } else { 0.9 })
        {
            self.add(born, Fault::LoseUnsynced { node, at });
        }
        true
    }

    fn pause(&mut self, node: NodeId) {
        if self.declared.may_pause(node) {
            let (start, end) = (
                Time::from_micros(self.now),
                Time::from_micros(self.now + OPEN),
            );
            let messages_last = self.random.chance(0.5);
            self.add(
                self.now,
                Fault::Pause {
                    node,
                    start,
                    end,
                    messages_last,
                },
            );
        }
    }

    fn cut(&mut self, mut from: Vec<NodeId>, mut to: Vec<NodeId>, one_way: bool) {
        let declared = match one_way {
            true => self.declared.one_way_partitions,
            false => self.declared.partitions,
        };
        if declared > 0 && !to.is_empty() && !from.is_empty() {
            from.order_by(Ord::cmp);
            to.order_by(Ord::cmp);
            let (start, end) = (
                Time::from_micros(self.now),
                Time::from_micros(self.now + OPEN),
            );
            self.add(
                self.now,
                Fault::Partition {
                    from,
                    to,
                    one_way,
                    start,
                    end,
                },
            );
        }
    }

    fn add(&mut self, born: u64, fault: Fault) {
        self.faults.push((born, fault));
        self.close(|_| false);
    }

    /// Ends all partitions, and the faults of the scenario's check.
    fn mend(&mut self) {
        self.mended.get_or_insert(self.now);
        self.close(|fault| matches!(fault, Fault::Partition { .. }));
    }

    /// Restarts and resumes these nodes.
    fn revive(&mut self, is_meant: impl Fn(NodeId) -> bool) {
        self.close(|fault| matches!(fault, Fault::Crash { node, .. } | Fault::Pause { node, .. } if is_meant(*node)));
    }

    /// Ends these open faults now, and keeps all faults within their declared lengths.
    fn close(&mut self, is_meant: impl Fn(&Fault) -> bool) {
        for (born, fault) in &mut self.faults {
            let Some(length) = fault.length() else {
                continue;
            };
            let ended = match length == OPEN && is_meant(fault) {
                true => (self.now - *born).max(1),
                false => length,
            };
            let ended = ended.min(self.declared.longest(fault));
            if ended != length {
                *fault = fault.of_length(ended);
            }
        }
    }

    fn others(&self, node: NodeId) -> Vec<NodeId> {
        self.all.iter().copied().filter(|it| *it != node).collect()
    }
}
