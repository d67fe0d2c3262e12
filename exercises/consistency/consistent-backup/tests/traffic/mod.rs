//! Transfers and backups that keep coming for longer than any deadline.

use std::time::Duration;

use consistent_backup::Branch;
use consistent_backup::api::Request::{Backup, Transfer};
use consistent_backup::api::{COORDINATOR, FINISH_WITHIN, OPENING_BALANCE, Request};
use simulator::{NodeId, Random, Simulation, ms};

/// With one transfer, at most eight requests are pending.
const MOST_BACKUPS: usize = 7;

/// Moves money in a circle of two or three branches, so that it never runs out.
struct Circle {
    branches: Vec<usize>,
    /// These include the money in flight.
    balances: [i64; 3],
    largest_amount: i64,
    turn: usize,
}

impl Circle {
    fn new(random: &mut Random, balances: [i64; 3]) -> Circle {
        let mut branches = vec![0, 1, 2];
        random.shuffle(&mut branches);
        // The first branch must have money to pass on.
        let first = branches
            .iter()
            .position(|branch| balances[*branch] >= OPENING_BALANCE);
        branches.rotate_left(first.unwrap_or(0));
        branches.truncate(*random.pick(&[2, 3]));
        Circle {
            branches,
            balances,
            largest_amount: *random.pick(&[1, 1, 3, 3 * OPENING_BALANCE]),
            turn: 0,
        }
    }

    /// Returns the next transfer, with the branch that sends it.
    fn next_transfer(&mut self) -> (NodeId, Request) {
        let branch = |turn: usize| self.branches[turn % self.branches.len()];
        let (from, to) = (branch(self.turn), branch(self.turn + 1));
        self.turn += 1;

        let amount = self.largest_amount.min(self.balances[from]);
        self.balances[from] -= amount;
        self.balances[to] += amount;
        let to = NodeId::new(to);
        (NodeId::new(from), Transfer { to, amount })
    }
}

/// Draws the time between two requests. Half of the gaps are no longer than a message takes.
fn any_gap(random: &mut Random) -> Duration {
    let longest = *random.pick(&[1_000, 1_000, 8_000, 60_000]);
    Duration::from_micros(random.within(longest / 2..longest + 1))
}

/// Returns the times of the transfers and the backups, in order. Each backup is marked `true`.
fn schedule(random: &mut Random) -> Vec<(Duration, bool)> {
    let every = |gap: Duration| {
        let times = (0..).map(move |number| gap * number);
        times.take_while(|time| *time < 2 * FINISH_WITHIN)
    };
    let mut schedule = Vec::from_iter(every(any_gap(random)).map(|time| (time, false)));

    if random.chance(0.6) {
        schedule.push((ms(random.below(20)), true));
    } else {
        schedule.extend(every(2 * any_gap(random)).map(|time| (time, true)));
    }
    schedule.sort();
    schedule
}

/// Sends transfers at an even pace, with either one backup or a steady stream of those, too. A slow
/// link lasts only briefly, so the bank must catch up while it is busy.
pub fn stay_busy(
    sim: &mut Simulation<Branch>,
    random: &mut Random,
    balances: [i64; 3],
    has_a_slow_link: bool,
) {
    // The money of earlier transfers may still be in flight.
    sim.run_for(FINISH_WITHIN);
    let mut circle = Circle::new(random, balances);
    let [from, to] = [0, 1].map(|index| NodeId::new(circle.branches[index]));
    if has_a_slow_link {
        sim.delay(from, to, ms(random.within(1..80)));
    }

    let start = sim.now();
    let mut slow_until = has_a_slow_link.then(|| ms(random.within(1..40)));
    let mut backups = Vec::new();
    for (time, is_backup) in schedule(random) {
        sim.run_for((start + time).since(sim.now()));
        if slow_until.take_if(|end| time >= *end).is_some() {
            sim.heal();
        }

        backups.retain(|backup| sim.response(*backup).is_none());
        if !is_backup {
            let (branch, transfer) = circle.next_transfer();
            sim.request(branch, transfer);
        } else if backups.len() < MOST_BACKUPS {
            backups.push(sim.request(COORDINATOR, Backup));
        }
    }
}
