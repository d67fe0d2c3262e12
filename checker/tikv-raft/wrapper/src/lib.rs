//! A key-value store on the crate `raft`, as a node of the simulator. It keeps the contract of `replicated-kv`, which includes
//! those of `raft-log` and `raft-snapshot`.
//!
//! The crate does no I/O. Each callback gives it one input, and then does what it asks for: see [`Server::advance`].

#[path = "../../../../exercises/coordination/replicated-kv/src/api.rs"]
pub mod api;
mod explore;
mod machine;
mod packet;
mod storage;

use std::fmt;
use std::time::Duration;

use raft::eraftpb::{Entry, Message, MessageType};
use raft::{Config, INVALID_ID, RawNode, ReadOnlyOption, SnapshotStatus, StateRole};
use simulator::{Call, Context, Node, NodeId, ms};

use api::{MOST_KEPT, Request, Response, Role, Status};
use machine::Machine;
use packet::Packet;
use storage::Log;

/// The crate counts time in ticks. A leader sends a heartbeat at each.
const TICK: Duration = ms(20);
/// A follower runs for leader after at least so many ticks without one, and fewer than twice as many.
const ELECTION_TICKS: usize = 4;

/// The only timer.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick;

/// One node of the store.
pub struct Server {
    node: RawNode<Log>,
    machine: Machine,
    clients: Clients,
}

/// The calls that wait for an answer.
#[derive(Clone, Default, Hash)]
struct Clients {
    /// Each wants to know a leader of a later term than this.
    leaders: Vec<(Call, u64)>,
    /// Each has the index and the term of its entry.
    commands: Vec<(Call, u64, u64)>,
    /// Each has a key, and waits until the round with this number confirms that the node still leads.
    reads: Vec<(Call, String, u64)>,
    /// The number of the last round that has begun.
    round: u64,
}

/// The crate's ids begin at 1.
fn raft_id(node: NodeId) -> u64 {
    node.index() as u64 + 1
}

fn node_id(id: u64) -> NodeId {
    NodeId::new(id as usize - 1)
}

fn raw_node(id: u64, log: Log) -> RawNode<Log> {
    let config = Config {
        id,
        applied: log.hard_state.commit,
        heartbeat_tick: 1,
        election_tick: ELECTION_TICKS,
        max_size_per_msg: 1 << 20,
        pre_vote: true,
        check_quorum: true,
        read_only_option: match cfg!(feature = "lease-reads") {
            true => ReadOnlyOption::LeaseBased,
            false => ReadOnlyOption::Safe,
        },
        ..Config::default()
    };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    RawNode::new(&config, log, &logger).expect("the configuration is valid")
}

impl Server {
    /// A node that has not read its disk yet.
    pub fn new(id: NodeId) -> Server {
        Server {
            node: raw_node(raft_id(id), Log::default()),
            machine: Machine::default(),
            clients: Clients::default(),
        }
    }

    /// What the suites hold the node to.
    pub fn status(&self) -> Status {
        let role = match self.node.raft.state {
            // A pre-candidate only asks whether it could win. It has begun no term.
            StateRole::Follower | StateRole::PreCandidate => Role::Follower,
            StateRole::Candidate => Role::Candidate,
            StateRole::Leader => Role::Leader,
        };
        let term = self.node.raft.term;
        Status { role, term }
    }

    fn leads(&self) -> bool {
        self.node.raft.state == StateRole::Leader
    }

    /// Does all that the crate asks for, in the order that it prescribes. Every callback ends here.
    fn advance(&mut self, ctx: &mut Context<Self>) {
        if !self.leads() {
            // Commands keep waiting, because the next leader may still commit them.
            for (call, ..) in self.clients.reads.drain(..) {
                ctx.reply(call, Response::Refused);
            }
        }
        self.begin_round();
        while self.node.has_ready() {
            let mut ready = self.node.ready();
            let confirmed = ready.take_read_states();
            let mut sent_snapshots = send(ctx, ready.take_messages());
            if !ready.snapshot().is_empty() {
                self.machine = Machine::restore(ready.snapshot());
            }
            self.apply(ctx, ready.take_committed_entries());
            self.node.mut_store().save(ctx.disk(), &ready);
            send(ctx, ready.take_persisted_messages());

            let mut rest = self.node.advance(ready);
            sent_snapshots.extend(send(ctx, rest.take_messages()));
            self.apply(ctx, rest.take_committed_entries());
            self.node.advance_apply();

            for to in sent_snapshots {
                // The leader sends nothing more until it is told this. If the snapshot is lost, it will find out.
                self.node.report_snapshot(to, SnapshotStatus::Finish);
            }
            for read in confirmed {
                self.answer_reads(ctx, &read.request_ctx);
            }
        }
        self.compact(ctx);
        self.name_leader(ctx);
    }

    fn apply(&mut self, ctx: &mut Context<Self>, entries: Vec<Entry>) {
        for entry in entries {
            // A new leader appends an empty entry.
            let response = (!entry.data.is_empty()).then(|| self.machine.apply(&entry.data));
            let is_decided = |(_, index, term): &mut (Call, u64, u64)| {
                *index <= entry.index || *term < entry.term
            };
            for (call, index, term) in self.clients.commands.extract_if(.., is_decided) {
                match &response {
                    // A snapshot came instead of its entry, and does not say what became of it.
                    _ if index < entry.index => {}
                    Some(response) if term == entry.term => ctx.reply(call, response.clone()),
                    _ => ctx.reply(call, Response::Refused),
                }
            }
        }
    }

    fn compact(&mut self, ctx: &mut Context<Self>) {
        let applied = self.node.raft.raft_log.applied;
        let log = self.node.mut_store();
        if applied >= log.snapshot_index() + MOST_KEPT as u64 {
            log.compact(ctx.disk(), applied, self.machine.snapshot());
        }
    }

    /// Asks the crate to confirm new reads. It would drop them until the leader has committed an entry of its own term.
    fn begin_round(&mut self) {
        let Clients { reads, round, .. } = &mut self.clients;
        let is_wanted = reads.last().is_some_and(|(.., wanted)| wanted > round);
        if is_wanted && self.node.raft.commit_to_current_term() {
            *round += 1;
            self.node.read_index(round.to_be_bytes().to_vec());
        }
    }

    /// Everything that is committed has been applied, so the store is new enough.
    fn answer_reads(&mut self, ctx: &mut Context<Self>, round: &[u8]) {
        let round = u64::from_be_bytes(round.try_into().expect("`begin_round` wrote it"));
        let reads = &mut self.clients.reads;
        for (call, key, _) in reads.extract_if(.., |(.., wanted)| *wanted <= round) {
            let value = self.machine.store.values.get(&key).cloned();
            ctx.reply(call, Response::Value(value));
        }
    }

    fn name_leader(&mut self, ctx: &mut Context<Self>) {
        let (term, leader) = (self.node.raft.term, self.node.raft.leader_id);
        let is_known = |(_, after): &mut (Call, u64)| leader != INVALID_ID && term > *after;
        for (call, _) in self.clients.leaders.extract_if(.., is_known) {
            let leader = node_id(leader);
            ctx.reply(call, Response::Leader { term, leader });
        }
    }

    fn propose(&mut self, ctx: &mut Context<Self>, call: Call, data: Vec<u8>) {
        if self.node.propose(Vec::new(), data).is_err() {
            return ctx.reply(call, Response::Refused);
        }
        let (index, term) = (self.node.raft.raft_log.last_index(), self.node.raft.term);
        self.clients.commands.push((call, index, term));
    }
}

/// Returns the nodes to which it has sent a snapshot.
fn send(ctx: &mut Context<Server>, messages: Vec<Message>) -> Vec<u64> {
    let mut snapshots = Vec::new();
    for message in messages {
        if message.msg_type == MessageType::MsgSnapshot {
            snapshots.push(message.to);
        }
        ctx.send(node_id(message.to), Packet::encode(&message));
    }
    snapshots
}

impl Node for Server {
    type Message = Packet;
    type Timer = Tick;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        let voters = (1..=ctx.peers().len() as u64 + 1).collect();
        let log = Log::load(ctx.disk(), voters);
        self.machine = Machine::restore(&log.snapshot);
        self.node = raw_node(raft_id(ctx.id()), log);
        // Nodes that tick in step would often split the vote.
        let first = ctx.random().within(1..TICK.as_millis() as u64);
        ctx.set_timer(ms(first), Tick);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, packet: Packet) {
        // An error means that the crate has ignored the message.
        let _ = self.node.step(packet.decode());
        self.advance(ctx);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, Tick: Tick) {
        let raft = &mut self.node.raft;
        if raft.election_elapsed == 0 {
            // The crate draws its timeout from `thread_rng`, so no run would repeat.
            let extra = ctx.random().below(ELECTION_TICKS as u64) as usize;
            raft.set_randomized_election_timeout(ELECTION_TICKS + extra);
        }
        self.node.tick();
        self.advance(ctx);
        ctx.set_timer(TICK, Tick);
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Store => ctx.reply(call, Response::Store(self.machine.store.clone())),
            Request::Leader { after } => self.clients.leaders.push((call, after)),
            _ if !self.leads() => ctx.reply(call, Response::Refused),
            Request::Read(key) => self.clients.reads.push((call, key, self.clients.round + 1)),
            Request::Command(command) => self.propose(ctx, call, machine::entry(None, command)),
            Request::Once(id, command) => {
                self.propose(ctx, call, machine::entry(Some(id), command));
            }
        }
        self.advance(ctx);
    }
}

/// A story shows which of these fields a callback has changed.
impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let raft = &self.node.raft;
        f.debug_struct("Server")
            .field("role", &raft.state)
            .field("term", &raft.term)
            .field("last", &raft.raft_log.last_index())
            .field("commit", &raft.raft_log.committed)
            .field("values", &self.machine.store.values)
            .finish()
    }
}
