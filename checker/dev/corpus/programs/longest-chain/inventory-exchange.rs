//! A blockchain node that swaps inventories with its peers, and picks a chain only when asked.
//!
//! Now and then, the node sends the ids of all its blocks to its peers, and each answers with one
//! batch of the blocks that are not listed, even orphans and invalid ones. Nothing is pushed.
//!
//! Each block has its own key on the disk. Writes stay unsynced until the next response, because
//! only a response commits the node to anything. Before it reports a chain, the node searches the
//! whole tree from the genesis block if blocks have arrived. A tie goes to the larger tip id.
//!
//! The pool is one value on the disk. It holds exactly the transfers that were submitted here or
//! were in a reported chain. A mined block takes the largest applicable payment first.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

/// Two rounds fit into `SPREAD_WITHIN`, and one is enough to catch up.
const ROUND: Duration = ms(950);
const BLOCK_PREFIX: &str = "block/";
const POOL: &str = "pool";

/// The timer that starts an exchange.
#[derive(Clone, Debug, PartialEq)]
pub struct Round;

/// A message between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The sender has these blocks, and wants all others.
    Inventory(BTreeSet<BlockId>),
    /// The blocks that an inventory lacked.
    Batch(Vec<Block>),
}

/// The end of a valid chain.
#[derive(Clone, Copy, Debug, Default)]
struct Head {
    tip: BlockId,
    work: u64,
    ledger: Ledger,
}

/// Follows the valid chain with the most work.
#[derive(Debug, Default)]
pub struct Miner {
    blocks: BTreeMap<BlockId, Block>,
    pool: BTreeSet<Transfer>,
    /// The best chain, unless a block has arrived since the last search.
    head: Option<Head>,
    has_unsynced_writes: bool,
}

impl Node for Miner {
    type Message = Message;
    type Timer = Round;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        for key in ctx.disk().keys() {
            if key.starts_with(BLOCK_PREFIX) {
                let block: Block = ctx.disk().read(&key).expect("the key is listed");
                self.blocks.insert(block.id, block);
            }
        }
        self.pool = ctx.disk().read(POOL).unwrap_or_default();
        ctx.set_timer(ROUND, Round);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let response = match request {
            Request::Mine { id, work } => {
                let head = self.head_to_report(ctx);
                let block = Block {
                    id,
                    parent: head.tip,
                    work,
                    transfers: self.fill(head.ledger),
                };
                self.store(ctx, block.clone());
                Response::Mined(block)
            }
            Request::Publish(block) => {
                self.store(ctx, block);
                Response::Done
            }
            Request::Submit(transfer) => {
                self.add_to_pool(ctx, vec![transfer]);
                Response::Done
            }
            Request::Status => {
                let head = self.head_to_report(ctx);
                let chain = self
                    .back_from(head.tip)
                    .into_iter()
                    .rev()
                    .cloned()
                    .collect();
                Response::Status {
                    chain,
                    ledger: head.ledger,
                }
            }
            Request::Confirmations(transfer) => {
                let tip = self.head_to_report(ctx).tip;
                let blocks = self.back_from(tip);
                let depth = blocks.iter().position(|b| b.transfers.contains(&transfer));
                Response::Confirmations {
                    tip,
                    count: depth.map_or(0, |depth| depth + 1),
                }
            }
        };
        if std::mem::take(&mut self.has_unsynced_writes) {
            ctx.disk().sync();
        }
        ctx.reply(call, response);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Inventory(ids) => {
                let lacking = self.blocks.values().filter(|b| !ids.contains(&b.id));
                let batch = Vec::from_iter(lacking.cloned());
                if !batch.is_empty() {
                    ctx.send(from, Message::Batch(batch));
                }
            }
            Message::Batch(blocks) => {
                for block in blocks {
                    self.store(ctx, block);
                }
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Round) {
        ctx.set_timer(ROUND, Round);
        ctx.broadcast(Message::Inventory(self.blocks.keys().copied().collect()));
    }
}

impl Miner {
    fn store(&mut self, ctx: &mut Context<Self>, block: Block) {
        if !self.blocks.contains_key(&block.id) {
            let key = format!("{BLOCK_PREFIX}{}", block.id.0);
            ctx.disk().write(&key, &block);
            self.has_unsynced_writes = true;
            self.blocks.insert(block.id, block);
            self.head = None;
        }
    }

    fn add_to_pool(&mut self, ctx: &mut Context<Self>, transfers: Vec<Transfer>) {
        let before = self.pool.len();
        self.pool.extend(transfers);
        if self.pool.len() > before {
            ctx.disk().write(POOL, &self.pool);
            self.has_unsynced_writes = true;
        }
    }

    /// Returns the best chain, whose transfers stay in the pool from now on.
    fn head_to_report(&mut self, ctx: &mut Context<Self>) -> Head {
        if let Some(head) = self.head {
            return head;
        }
        let head = self.search();
        let blocks = self.back_from(head.tip);
        let transfers = Vec::from_iter(blocks.iter().flat_map(|b| &b.transfers).copied());
        self.add_to_pool(ctx, transfers);
        self.head = Some(head);
        head
    }

    /// Visits every valid chain, and returns the best.
    fn search(&self) -> Head {
        let mut children: BTreeMap<BlockId, Vec<&Block>> = BTreeMap::new();
        for block in self.blocks.values() {
            children.entry(block.parent).or_default().push(block);
        }

        let mut best = Head::default();
        let mut open = vec![best];
        while let Some(head) = open.pop() {
            if (head.work, head.tip) > (best.work, best.tip) {
                best = head;
            }
            for block in children.remove(&head.tip).unwrap_or_default() {
                let mut ledger = head.ledger;
                if block.transfers.iter().all(|t| ledger.apply(t)) {
                    open.push(Head {
                        tip: block.id,
                        work: head.work + block.work,
                        ledger,
                    });
                }
            }
        }
        best
    }

    /// The chain that ends at `id`, newest first.
    fn back_from(&self, mut id: BlockId) -> Vec<&Block> {
        let mut blocks = Vec::new();
        while let Some(block) = self.blocks.get(&id) {
            blocks.push(block);
            id = block.parent;
        }
        blocks
    }

    /// Picks transfers from the pool until none applies.
    fn fill(&self, mut ledger: Ledger) -> Vec<Transfer> {
        let mut candidates = Vec::from_iter(self.pool.iter().copied());
        candidates.retain(|t| t.nonce >= ledger.nonces[t.from as usize]);
        candidates.sort_by_key(|t| std::cmp::Reverse(t.amount));

        let mut transfers = Vec::new();
        while let Some(index) = candidates.iter().position(|t| ledger.apply(t)) {
            transfers.push(candidates.remove(index));
        }
        transfers
    }
}
