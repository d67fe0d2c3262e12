//! The arguments whose use must be reported to the judge.

use simulator::driver;
use simulator::remote::{Detached, Situation};
use simulator::{Context, Disk, Node, Random};

use super::held::Held;
use crate::protocol::{Effect, MOST_DRAWS};

/// A copy of the judge's generator.
pub struct Generator {
    start: [u8; 32],
    /// What the function gets.
    pub random: Random,
}

impl Generator {
    pub(super) fn new(start: [u8; 32]) -> Generator {
        let random = Random::from_state(start);
        Generator { start, random }
    }

    /// Returns how many numbers the function has drawn.
    pub(super) fn draws(&self) -> u32 {
        let (mut again, end) = (Random::from_state(self.start), self.random.state());
        for draws in 0..=MOST_DRAWS {
            if again.state() == end {
                return draws;
            }
            again.below(1);
        }
        panic!("the generator was replaced, or one call drew more than {MOST_DRAWS} numbers")
    }
}

/// The surroundings of a callback.
pub struct Callback<N: Node> {
    detached: Detached<N>,
    random_start: [u8; 32],
    is_traced: bool,
}

type Effects<N> = Vec<Effect<<N as Node>::Message, <N as Node>::Response>>;

impl<N: Node> Callback<N> {
    pub(super) fn new(situation: Situation, disk: Disk, generator: Generator) -> Callback<N> {
        Callback {
            is_traced: situation.is_traced,
            random_start: generator.start,
            detached: Detached::new(situation, disk, generator.random),
        }
    }

    /// Returns what the function gets.
    pub fn context(&mut self) -> Context<'_, N> {
        self.detached.context()
    }

    /// Returns all that the callback has done, in order.
    pub(super) fn finish(self, held: &mut Held) -> (Effects<N>, Generator) {
        let (actions, mut disk, random) = self.detached.finish();
        let mut disk_calls = disk.take_calls().into_iter().peekable();
        held.disk = Some(disk);

        let mut effects = Vec::new();
        for (done, action) in actions.into_iter().enumerate() {
            while let Some((_, call)) = disk_calls.next_if(|(after, _)| *after <= done) {
                effects.push(Effect::Disk(call));
            }
            effects.push(match action {
                driver::Effect::Send(to, message, _) => {
                    let debug = self.is_traced.then(|| format!("{message:?}"));
                    Effect::Send(to, message, debug)
                }
                driver::Effect::SetTimer(after, timer) => {
                    Effect::SetTimer(after.as_micros() as u64, held.put_timer(timer))
                }
                driver::Effect::CancelTimer(timer) => Effect::CancelTimer(held.put_timer(timer)),
                driver::Effect::Reply(call, response) => Effect::Reply(call, response),
                driver::Effect::Note(text) => Effect::Note(text),
                driver::Effect::Sync(_) => unreachable!("syncs are among the disk's calls"),
            });
        }
        effects.extend(disk_calls.map(|(_, call)| Effect::Disk(call)));

        let start = self.random_start;
        (effects, Generator { start, random })
    }
}
