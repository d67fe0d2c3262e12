//! How a replacement makes up for all that its lost machine knew. Until then, it is not a replica.
//!
//! 1. Fence: every node abandons its rounds, which may have counted the lost machine.
//! 2. List: every node names its keys, one page at a time.
//! 3. Refresh: a round for each key puts its register on a majority without this node. This
//!    includes the keys of other nodes, because the lost machine may have had hints for them.
//!
//! Most keys are already as a refresh would leave them: all other replicas have *settled* on one
//! ballot. Such a key needs no round, so its value crosses the network once, and no peer writes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use simulator::{Context, NodeId, ms, secs};

use super::coordinator::Commands;
use super::listing::Settled;
use super::placement::replicas;
use super::register::Command;
use super::{Database, Entry, Message, Start, Timer, acceptor, copies};

const FIRST_TIMEOUT: Duration = ms(500);
const LONGEST_TIMEOUT: Duration = secs(4);
/// About how much all running refreshes together may put on a link.
const BYTES_IN_FLIGHT: usize = 128 * 1024;
const MAX_REFRESHES: usize = 32;

#[derive(Debug, Default)]
enum Stage {
    Fence {
        unheard: BTreeSet<NodeId>,
    },
    List {
        /// The peers that have more keys, each with the last one that it has named.
        unfinished: BTreeMap<NodeId, Option<String>>,
    },
    Refresh {
        running: usize,
    },
    #[default]
    Done,
}

#[derive(Debug, Default)]
pub struct Rebuild {
    stage: Stage,
    /// Replies repeat this, to tell them from those to an earlier start or an earlier machine.
    start: Start,
    timeout: Duration,
    /// The keys that may need a refresh, until it begins. Each has the reports of the replicas at
    /// which it is settled.
    keys: BTreeMap<String, Vec<Settled>>,
}

impl Rebuild {
    /// A crash starts the rebuild over, so only its end is saved.
    pub fn start(&mut self, ctx: &mut Context<Database>, start: Start) {
        self.start = start;
        self.timeout = FIRST_TIMEOUT;
        if ctx.incarnation() > 0 && ctx.disk().read("rebuilt") != Some(true) {
            let unheard = ctx.peers().iter().copied().collect();
            self.stage = Stage::Fence { unheard };
            self.ask(ctx);
        }
    }

    pub fn is_running(&self) -> bool {
        !matches!(self.stage, Stage::Done)
    }

    /// Handles `Timer::Rebuild`. The peer may only be slow, and then each repeated request slows it
    /// further. So the timeout grows, and stays that long.
    pub fn on_timeout(&mut self, ctx: &mut Context<Database>) {
        self.timeout = (2 * self.timeout).min(LONGEST_TIMEOUT);
        self.ask(ctx);
    }

    /// Asks the peers that this stage still waits for.
    fn ask(&self, ctx: &mut Context<Database>) {
        let start = self.start;
        match &self.stage {
            Stage::Fence { unheard } => {
                for peer in unheard {
                    ctx.send(*peer, Message::Fence { start });
                }
            }
            Stage::List { unfinished } => {
                for (peer, after) in unfinished {
                    let after = after.clone();
                    ctx.send(*peer, Message::List { start, after });
                }
            }
            Stage::Refresh { .. } | Stage::Done => return,
        }
        ctx.set_timer(self.timeout, Timer::Rebuild);
    }

    pub fn on_fenced(&mut self, ctx: &mut Context<Database>, from: NodeId) {
        let Stage::Fence { unheard } = &mut self.stage else {
            return;
        };

        // Any node can propose, so a majority of fences is not enough.
        unheard.remove(&from);
        if unheard.is_empty() {
            let unfinished = ctx.peers().iter().map(|peer| (*peer, None)).collect();
            self.stage = Stage::List { unfinished };
            self.ask(ctx);
        }
    }

    /// Takes the keys that follow `after` at a peer. An empty page is its last.
    pub fn on_listed(
        &mut self,
        ctx: &mut Context<Database>,
        from: NodeId,
        after: Option<String>,
        page: Vec<String>,
        mut settled: BTreeMap<String, Settled>,
    ) -> Commands {
        let Stage::List { unfinished } = &mut self.stage else {
            return Commands::new();
        };
        // Responding to a repeated page would put two transfers on the link.
        if unfinished.get(&from) != Some(&after) {
            return Commands::new();
        }

        if let Some(last) = page.last() {
            let (start, after) = (self.start, Some(last.clone()));
            unfinished.insert(from, after.clone());
            ctx.send(from, Message::List { start, after });
            ctx.set_timer(self.timeout, Timer::Rebuild);
        } else {
            unfinished.remove(&from);
        }
        let is_complete = unfinished.is_empty();

        for key in page {
            let report = settled.remove(&key);
            self.add_key(ctx, key, report);
        }

        if !is_complete {
            return Commands::new();
        }
        self.refresh_more(ctx, 0, 1)
    }

    /// Remembers a key for a refresh, unless this report shows that it needs none.
    fn add_key(&mut self, ctx: &mut Context<Database>, key: String, report: Option<Settled>) {
        let mut reports = self.keys.remove(&key).unwrap_or_default();
        reports.extend(report);

        let mut others = replicas(ctx, &key);
        others.retain(|replica| *replica != ctx.id());
        let have_one_ballot = reports.windows(2).all(|two| two[0].ballot == two[1].ballot);
        if reports.len() < others.len() || !have_one_ballot {
            self.keys.insert(key, reports);
            return;
        }

        // A majority has accepted this register, so it is chosen. Accepting it here, too, lets the
        // next rebuild find the key settled.
        for Settled { ballot, register } in reports {
            if let Some(register) = register {
                copies::save_if_newer(ctx.disk(), &key, &register.entry);
                acceptor::accept(ctx.disk(), key.clone(), ballot, register);
            }
        }
    }

    pub fn on_refreshed(
        &mut self,
        ctx: &mut Context<Database>,
        key: &str,
        entry: &Entry,
    ) -> Commands {
        let Stage::Refresh { running } = self.stage else {
            return Commands::new();
        };

        // The round's hint would bring this copy, too, but possibly after the rebuild has ended.
        if replicas(ctx, key).contains(&ctx.id()) {
            copies::save_if_newer(ctx.disk(), key, entry);
        }

        // The next values are probably about as large as this one.
        let bytes = entry.value.as_ref().map_or(0, String::len);
        let limit = (BYTES_IN_FLIGHT / bytes.max(1)).clamp(1, MAX_REFRESHES);
        self.refresh_more(ctx, running - 1, limit)
    }

    /// Starts refreshes until `limit` are running, or ends the rebuild if none is left.
    fn refresh_more(
        &mut self,
        ctx: &mut Context<Database>,
        mut running: usize,
        limit: usize,
    ) -> Commands {
        let mut commands = Commands::new();
        while running < limit
            && let Some((key, _)) = self.keys.pop_first()
        {
            running += 1;
            commands.push((key, Command::Refresh));
        }

        if running > 0 {
            self.stage = Stage::Refresh { running };
        } else {
            ctx.disk().write("rebuilt", &true);
            ctx.disk().sync();
            self.stage = Stage::Done;
        }
        commands
    }
}
