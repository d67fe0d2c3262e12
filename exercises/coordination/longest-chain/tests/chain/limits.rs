//! Requests that reach the contract's limits on blocks and transfers.

use longest_chain::api::*;
use simulator::{NodeId, Random, Workload};

use super::requests::{Step, valid_transfer};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

/// Leaves room for the blocks that reveal what a node knows at the end of a run.
const MOST_BLOCKS: usize = MAX_BLOCKS - 11;
/// Leaves room for the transfers that do the same, or that spoil a branch.
const MOST_TRANSFERS: usize = MAX_TRANSFERS - 2;
/// More than all accounts have together.
const TOO_MUCH: u64 = ACCOUNTS.len() as u64 * INITIAL_BALANCE + 1;

/// Chooses a variant of a run, without using up any of the run's own random numbers.
pub fn is_variant(random: &Random, share: f64) -> bool {
    Random::from_seed(random.clone().below(u64::MAX)).chance(share)
}

/// Chooses this share of the largest workloads. The small ones come first, and keep stories short.
pub fn goes_to_the_limits(w: &mut Workload<Request>, share: f64) -> bool {
    (9..=12).contains(&w.size()) && is_variant(w.random(), share)
}

/// Draws a number from 2 to `limit`. Half of the time, it is the limit.
fn amount(random: &mut Random, limit: usize) -> usize {
    if random.chance(0.5) {
        return limit;
    }
    let most = limit / *random.pick(&[1, 4, 16]);
    random.within(2..most as u64 + 1) as usize
}

/// Draws transfers that can be applied in this order, starting from the empty chain.
fn payments(random: &mut Random, count: usize) -> Vec<Transfer> {
    let mut accounts = ACCOUNTS;
    random.shuffle(&mut accounts);
    // If one account pays itself, only the nonces order the transfers.
    let circle = &accounts[..*random.pick(&[1, 2, 2, 3])];
    let is_relay = random.chance(0.8);

    let mut ledger = Ledger::default();
    let mut transfers = Vec::new();
    for turn in 0..count {
        let transfer = if is_relay {
            // The sender passes on all that it has, so it needs the previous transfer.
            let from = circle[turn % circle.len()];
            Transfer {
                from,
                nonce: ledger.nonces[from as usize],
                to: circle[(turn + 1) % circle.len()],
                amount: ledger.balances[from as usize],
            }
        } else {
            valid_transfer(random, &ledger)
        };
        assert!(ledger.apply(&transfer));
        transfers.push(transfer);
    }
    transfers
}

/// Leaves the order as it is, reverses it, or shuffles it.
fn arrange<T>(random: &mut Random, items: &mut [T]) {
    match random.below(4) {
        0 => items.reverse(),
        1 => random.shuffle(items),
        _ => {}
    }
}

fn mine(id: u64) -> Request {
    let id = BlockId(id);
    Request::Mine { id, work: 1 }
}

/// Submits many transfers that depend on each other. No block is mined after the last one.
pub fn full_mempool(w: &mut Workload<Request>) {
    let random = w.random();
    let count = amount(random, MOST_TRANSFERS);
    let payable = *random.pick(&[count, count, count, count / 2, 1]);
    let mut transfers = payments(random, payable);

    // The others compete with the first one, but can never be applied.
    let first = transfers[0];
    let amounts = (TOO_MUCH..).take(count - payable);
    transfers.extend(amounts.map(|amount| Transfer { amount, ..first }));
    arrange(random, &mut transfers);

    let mut requests = Vec::from_iter(transfers.into_iter().map(Request::Submit));
    if random.chance(0.25) {
        // The transfers wait in the mempool for many blocks, until the first one arrives.
        requests.retain(|request| *request != Request::Submit(first));
        requests.extend((1..=amount(random, MOST_BLOCKS) as u64).map(mine));
        requests.push(Request::Submit(first));
    }
    for request in requests {
        w.ask(0, N0, request);
    }
}

/// Two valid chains, oldest block first. The rival has exactly 1 more work.
pub struct Fork {
    pub original: Vec<Block>,
    pub rival: Vec<Block>,
    /// The transfers of the original chain. The rival may have the first few of them.
    transfers: Vec<Transfer>,
    /// No block has this id or a larger one.
    unused_id: u64,
}

impl Fork {
    pub fn new(random: &mut Random, step: Step) -> Fork {
        let count = amount(random, MOST_BLOCKS);
        let shared = if random.chance(0.2) {
            random.below(count as u64 - 1) as usize
        } else {
            0
        };
        let rest = count - shared;
        let any = random.within(1..rest as u64) as usize;
        let abandoned = *random.pick(&[rest - 1, rest - 1, rest - 1, 1, 1, rest / 2, any]);
        let adopted = rest - abandoned;

        // Large ids and amounts of work are hard to read, so short forks have none.
        let is_extreme = count > MOST_BLOCKS / 2 && random.chance(0.25);
        let (stride, unit) = if is_extreme {
            (1 << 32, (MAX_WORK - 1) / abandoned.max(adopted) as u64)
        } else {
            (1, 1)
        };
        let mut ids = Vec::from_iter((1..=count as u64).map(|number| BlockId(number * stride)));
        arrange(random, &mut ids);

        let (mut original, mut rival) = (Vec::new(), Vec::new());
        let (original_ids, rival_ids) = ids.split_at(shared + abandoned);
        extend(&mut original, original_ids, adopted as u64 * unit);
        rival.extend_from_slice(&original[..shared]);
        extend(&mut rival, rival_ids, abandoned as u64 * unit);
        rival[shared + adopted - 1].work += 1;

        let mut transfers = Vec::new();
        if step > Step::Blocks {
            let limit = *random.pick(&[MOST_TRANSFERS, MOST_TRANSFERS / 10]);
            let count = amount(random, limit);
            transfers = payments(random, count);
            fill(random, &mut original[shared..], &transfers);
            let repeated = *random.pick(&[0, 0, 0, count / 2, count]);
            fill(random, &mut rival[shared..], &transfers[..repeated]);
        }

        Fork {
            original,
            rival,
            transfers,
            unused_id: count as u64 * stride + 1,
        }
    }

    /// Makes the rival invalid, at the end of one of the blocks that only it has.
    fn spoil(&mut self, random: &mut Random) {
        let pairs = self.original.iter().zip(&self.rival);
        let shared = pairs.take_while(|(one, other)| one == other).count();
        let last = self.rival.len() - 1;
        let any = random.within(shared as u64..last as u64 + 1) as usize;

        let block = &mut self.rival[*random.pick(&[shared, any, last])];
        block.transfers.push(Transfer {
            amount: TOO_MUCH,
            ..self.transfers[0]
        });
    }

    /// Gives n0 one chain after the other. In some runs, the original one then wins again.
    fn publish(&self, w: &mut Workload<Request>, step: Step) {
        publish_chain(w, N0, &self.original);
        self.read(w);

        if step == Step::Mempool && w.random().chance(0.2) {
            // A node may treat a branch from a peer differently.
            publish_chain(w, N1, &self.rival);
            w.wait(SPREAD_WITHIN);
        } else {
            publish_chain(w, N0, &self.rival);
        }
        self.read(w);

        if w.random().chance(0.3) {
            if step == Step::Mempool {
                w.ask(0, N0, mine(self.unused_id));
            }
            let comeback = Block {
                id: BlockId(self.unused_id + 1),
                parent: self.original[self.original.len() - 1].id,
                work: 3,
                transfers: Vec::new(),
            };
            w.ask(0, N0, Request::Publish(comeback));
            self.read(w);
        }
    }

    fn read(&self, w: &mut Workload<Request>) {
        w.ask(0, N0, Request::Status);
        if let Some(deepest) = self.transfers.first() {
            for transfer in [*deepest, *w.random().pick(&self.transfers)] {
                w.ask(0, N0, Request::Confirmations(transfer));
            }
        }
    }
}

/// Makes n0 switch between two long branches.
pub fn reorganization(w: &mut Workload<Request>, step: Step) {
    Fork::new(w.random(), step).publish(w, step);
}

/// Offers n0 a long branch that has the most work, but is invalid.
pub fn invalid_rival(w: &mut Workload<Request>) {
    let mut fork = Fork::new(w.random(), Step::Ledger);
    fork.spoil(w.random());
    fork.publish(w, Step::Ledger);
}

fn publish_chain(w: &mut Workload<Request>, node: NodeId, chain: &[Block]) {
    let mut blocks = chain.to_vec();
    arrange(w.random(), &mut blocks);
    for block in blocks {
        w.ask(0, node, Request::Publish(block));
    }
}

/// Adds empty blocks to a chain, each with this work.
fn extend(chain: &mut Vec<Block>, ids: &[BlockId], work: u64) {
    for &id in ids {
        let parent = chain.last().map_or(GENESIS, |block| block.id);
        chain.push(Block {
            id,
            parent,
            work,
            transfers: Vec::new(),
        });
    }
}

/// Puts the transfers into the first of these blocks, or spreads them over all of them.
fn fill(random: &mut Random, blocks: &mut [Block], transfers: &[Transfer]) {
    let used = *random.pick(&[1, blocks.len(), blocks.len()]);
    for (index, transfer) in transfers.iter().enumerate() {
        let block = &mut blocks[index * used / transfers.len()];
        block.transfers.push(*transfer);
    }
}
