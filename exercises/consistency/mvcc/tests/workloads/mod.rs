//! Random transactions.

use mvcc::api::client::{ALL, Ending, Step};
use mvcc::api::*;
use simulator::{Generator, Random, Workload, ms};

use crate::promises::Machine;

/// A transaction that ends normally.
pub fn run(steps: impl IntoIterator<Item = Step>) -> Request {
    Request::Run(Vec::from_iter(steps), Ending::Commit)
}

/// What the transactions of one run have in common.
pub struct Mix {
    keys: Vec<Key>,
    /// The longest wait of a transaction, in milliseconds.
    patience: u64,
    values_repeat: bool,
    last_value: Value,
}

impl Mix {
    pub fn new(random: &mut Random, patience: u64) -> Mix {
        let key_sets: [&[Key]; 6] = [&[0], &[0], &[0, 1], &[0, 1], &[0, 2], &[0, 1, 2, 3]];
        Mix {
            keys: random.pick(&key_sets).to_vec(),
            patience,
            values_repeat: random.chance(0.15),
            last_value: 100,
        }
    }

    fn delay(&self, random: &mut Random) -> u64 {
        self.patience / *random.pick(&[1, 1, 3, 10])
    }

    fn some_keys(&self, random: &mut Random) -> Vec<Key> {
        let mut keys = self.keys.clone();
        random.shuffle(&mut keys);
        keys.truncate(*random.pick(&[1, 1, 2, MAX_WRITES]));
        keys
    }

    pub fn writes(&mut self, random: &mut Random) -> Vec<Step> {
        let mut steps = Vec::new();
        for key in self.some_keys(random) {
            self.last_value += 1;
            steps.push(if random.chance(0.25) {
                Step::Delete(key)
            } else if self.values_repeat {
                Step::Put(key, *random.pick(&[0, 0, Value::MAX]))
            } else {
                Step::Put(key, self.last_value)
            });
        }
        steps
    }

    /// Reads some keys, and may take its time before each.
    pub fn reader(&self, random: &mut Random) -> Request {
        let mut steps = Vec::new();
        for _ in 0..*random.pick(&[1, 1, 2, 3]) {
            if random.chance(0.6) {
                steps.push(Step::Wait(self.delay(random)));
            }
            steps.push(Step::Get(*random.pick(&self.keys)));
        }
        run(steps)
    }

    /// Writes some keys, and may be slow at any point.
    pub fn writer(&mut self, random: &mut Random) -> Request {
        let mut steps = Vec::new();
        if random.chance(0.2) {
            steps.push(Step::Get(*random.pick(&self.keys)));
        }
        if random.chance(0.3) {
            steps.push(Step::Wait(self.delay(random)));
        }
        steps.extend(self.writes(random));

        let ending = match random.below(10) {
            0 => Ending::SlowDecision(self.delay(random)),
            1 | 2 => Ending::SlowCommit(self.delay(random)),
            3 => Ending::Rollback(self.delay(random)),
            4 => Ending::Cancel,
            _ => Ending::Commit,
        };
        Request::Run(steps, ending)
    }

    fn transaction(&mut self, random: &mut Random) -> Request {
        if random.chance(0.35) {
            self.reader(random)
        } else {
            self.writer(random)
        }
    }
}

/// Readers overlap with anything, but each writer finishes before the next transaction starts,
/// even if the shards are slow.
pub fn one_writer_at_a_time(w: &mut Workload<Request>, endings: &[Ending]) {
    let mut mix = Mix::new(w.random(), 6_000);
    for _ in 0..w.size() {
        if w.random().chance(0.4) {
            let reader = mix.reader(w.random());
            w.ask(0, GATEWAY, reader);
            w.wait(ms(10));
        } else {
            let writer = Request::Run(mix.writes(w.random()), *w.random().pick(endings));
            w.ask(0, GATEWAY, writer);
            w.wait(2 * RESPOND_WITHIN);
        }
    }
}

/// Overlapping transactions. With a list in `overtaking`, collections come in between, and each
/// overtakes one of those numbers of transactions.
pub fn overlapping(w: &mut Workload<Request>, patience: u64, overtaking: &[usize]) {
    let mut mix = Mix::new(w.random(), patience);
    for _ in 0..w.size() {
        let request = if !overtaking.is_empty() && w.random().chance(0.3) {
            let overtaking = *w.random().pick(overtaking);
            Request::Collect { overtaking }
        } else {
            mix.transaction(w.random())
        };
        w.ask(0, GATEWAY, request);

        let gap = *w.random().pick(&[0, 5, 5, patience / 5]);
        w.wait(ms(gap));
    }
}

/// Several slow writers are prepared at one shard, and a reader follows each. A few of the writers
/// are as large as the contract allows.
pub fn writers_of_many_keys(w: &mut Workload<Request>) {
    let keys = Vec::from_iter((0..MAX_WRITES as Key).map(|index| 2 * index));
    for value in 101..=100 + w.size() as Value {
        let key = *w.random().pick(&keys);
        let steps = if w.random().chance(0.15) {
            keys.iter().map(|key| Step::Put(*key, value)).collect()
        } else {
            vec![Step::Put(key, value)]
        };
        let delay = *w.random().pick(&[5, 50]);
        let endings = [Ending::SlowCommit(delay), Ending::SlowDecision(delay)];
        let ending = *w.random().pick(&endings);
        w.ask(0, GATEWAY, Request::Run(steps, ending));
        w.wait(ms(3));
        w.ask(0, GATEWAY, run([Step::Get(key)]));
    }
}

/// Up to `w.size()` writers of other keys commit between a writer's rival and its own `Prepare`.
pub fn a_conflict_with_an_old_commit(w: &mut Workload<Request>) {
    // Requests are at most 15 ms apart.
    let count = w.size() as u64 / *w.random().pick(&[1, 1, 3, 6, 12]);
    let wait = count * 15 + 2 * RESPOND_WITHIN.as_millis() as u64;
    let rival = *w.random().pick(&[Step::Put(0, 101), Step::Delete(0)]);
    w.ask(0, GATEWAY, run([Step::Wait(wait), Step::Put(0, 102)]));
    w.ask(0, GATEWAY, run([rival]));

    for number in 0..count {
        let key = 2 + 2 * (number % MAX_WRITES as Key);
        w.ask(0, GATEWAY, run([Step::Put(key, number)]));
    }
}

/// Draws a request for the standard runs.
pub fn any_request(g: &mut Generator<Machine>) -> Option<Request> {
    if g.node() != GATEWAY {
        return None;
    }
    let keys = match g.size() % 7 {
        0 | 1 => vec![0],
        2 | 3 => vec![0, 1],
        4 => vec![0, 1, 2, 3],
        5 => vec![0, 1 << 32, Key::MAX - 1, Key::MAX],
        _ => (0..MAX_WRITES as Key).map(|index| 2 * index).collect(),
    };
    let mut mix = Mix {
        keys,
        patience: 300,
        values_repeat: g.size() % 5 == 4,
        last_value: (100 + MAX_WRITES * g.number()) as Value,
    };

    let random = g.random();
    Some(match random.below(30) {
        0 => Request::SkipTo(*random.pick(&[(1 << 32) - 3, (1 << 63) - 3])),
        1..=6 => Request::Collect {
            overtaking: *random.pick(&[0, 1, ALL]),
        },
        _ => mix.transaction(random),
    })
}
