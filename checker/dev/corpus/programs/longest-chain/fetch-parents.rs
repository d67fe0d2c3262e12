//! A blockchain node that announces its tip and fetches missing blocks one parent at a time.
//!
//! Every block is appended to the disk and synced when it first arrives, and so is every submitted
//! transfer. A restart replays both lists. A block is validated once its parent is known to be
//! valid, and its total work and ledger are cached, so a reorganization only moves the tip. In a
//! tie, the node stays where it is.
//!
//! The mempool never shrinks. It holds the submitted transfers and those of all valid blocks, and
//! the nonces keep a transfer from being mined twice in one chain.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId, ms};

pub mod api;

use api::*;

/// How often the node announces its tip.
const TICK: Duration = ms(250);

/// The node's periodic timer.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

/// A message between nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The sender's chain ends at this block.
    Tip(BlockId),
    /// The sender needs this block.
    Get(BlockId),
    /// Here is a block.
    Block(Block),
}

/// The result of a valid chain.
#[derive(Clone, Copy, Debug, Default)]
struct Outcome {
    work: u64,
    ledger: Ledger,
}

/// Follows the valid chain with the most work.
#[derive(Debug, Default)]
pub struct Miner {
    /// All blocks, including orphans and invalid ones.
    blocks: BTreeMap<BlockId, Block>,
    /// The blocks at which a valid chain ends.
    valid: BTreeMap<BlockId, Outcome>,
    tip: BlockId,
    mempool: BTreeSet<Transfer>,
    /// What each peer was asked for since the last tick.
    asked: BTreeSet<(NodeId, BlockId)>,
}

impl Node for Miner {
    type Message = Message;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        ctx.set_timer(TICK, Tick);
        self.valid.insert(GENESIS, Outcome::default());
        self.mempool
            .extend(ctx.disk().read_from::<Transfer>("submitted", 0));
        for block in ctx.disk().read_from::<Block>("blocks", 0) {
            self.insert(block);
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let response = match request {
            Request::Mine { id, work } => Response::Mined(self.mine(ctx, id, work)),
            Request::Publish(block) => {
                self.add_block(ctx, block);
                Response::Done
            }
            Request::Submit(transfer) => {
                self.submit(ctx, transfer);
                Response::Done
            }
            Request::Status => Response::Status {
                chain: self.chain(),
                ledger: self.valid[&self.tip].ledger,
            },
            Request::Confirmations(transfer) => Response::Confirmations {
                tip: self.tip,
                count: self.confirmations(transfer),
            },
        };
        ctx.reply(call, response);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Tip(id) => self.fetch(ctx, from, id),
            Message::Get(id) => {
                if let Some(block) = self.blocks.get(&id) {
                    ctx.send(from, Message::Block(block.clone()));
                }
            }
            Message::Block(block) => {
                let parent = block.parent;
                self.add_block(ctx, block);
                self.fetch(ctx, from, parent);
            }
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, _: Tick) {
        ctx.set_timer(TICK, Tick);
        self.asked.clear();
        ctx.broadcast(Message::Tip(self.tip));
    }
}

impl Miner {
    /// Asks `peer` for the newest block that is missing from the chain that ends at `id`.
    fn fetch(&mut self, ctx: &mut Context<Self>, peer: NodeId, mut id: BlockId) {
        while !self.valid.contains_key(&id) {
            let Some(block) = self.blocks.get(&id) else {
                if self.asked.insert((peer, id)) {
                    ctx.send(peer, Message::Get(id));
                }
                return;
            };
            id = block.parent;
        }
    }

    fn mine(&mut self, ctx: &mut Context<Self>, id: BlockId, work: u64) -> Block {
        let mut ledger = self.valid[&self.tip].ledger;
        let mut transfers = Vec::new();
        // One transfer can pay for another, so repeat until a pass adds nothing.
        loop {
            let before = transfers.len();
            for transfer in &self.mempool {
                if ledger.apply(transfer) {
                    transfers.push(*transfer);
                }
            }
            if transfers.len() == before {
                break;
            }
        }

        let block = Block {
            id,
            parent: self.tip,
            work,
            transfers,
        };
        self.add_block(ctx, block.clone());
        block
    }

    /// Stores a block durably, and announces the tip if it has moved.
    fn add_block(&mut self, ctx: &mut Context<Self>, block: Block) {
        if self.blocks.contains_key(&block.id) {
            return;
        }
        ctx.disk().append("blocks", &block);
        ctx.disk().sync();

        let old_tip = self.tip;
        self.insert(block);
        if self.tip != old_tip {
            ctx.broadcast(Message::Tip(self.tip));
        }
    }

    /// Adds a block to the tree, and validates it and the orphans that were waiting for it.
    fn insert(&mut self, block: Block) {
        let mut pending = vec![block.id];
        self.blocks.insert(block.id, block);
        while let Some(id) = pending.pop() {
            let block = &self.blocks[&id];
            let Some(mut outcome) = self.valid.get(&block.parent).copied() else {
                continue;
            };
            if !block.transfers.iter().all(|t| outcome.ledger.apply(t)) {
                continue;
            }
            outcome.work += block.work;
            self.valid.insert(id, outcome);
            self.mempool.extend(&block.transfers);
            if outcome.work > self.valid[&self.tip].work {
                self.tip = id;
            }
            let children = self.blocks.values().filter(|child| child.parent == id);
            pending.extend(children.map(|child| child.id));
        }
    }

    /// The blocks of this node's chain, newest first.
    fn ancestry(&self) -> impl Iterator<Item = &Block> {
        std::iter::successors(self.blocks.get(&self.tip), |block| {
            self.blocks.get(&block.parent)
        })
    }

    fn chain(&self) -> Vec<Block> {
        let mut chain = Vec::from_iter(self.ancestry().cloned());
        chain.reverse();
        chain
    }

    fn confirmations(&self, transfer: Transfer) -> usize {
        self.ancestry()
            .position(|block| block.transfers.contains(&transfer))
            .map_or(0, |depth| depth + 1)
    }

    fn submit(&mut self, ctx: &mut Context<Self>, transfer: Transfer) {
        // A transfer that is already in the mempool is in one of the two lists on the disk.
        if self.mempool.insert(transfer) {
            ctx.disk().append("submitted", &transfer);
            ctx.disk().sync();
        }
    }
}
