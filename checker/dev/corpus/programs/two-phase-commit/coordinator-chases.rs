//! Two-phase commit in which the coordinator does all the chasing, and participants have no timers.
//!
//! The coordinator records a trip before it asks for votes, and repeats its decision until both participants have
//! confirmed it. After a crash, it aborts the open trips and resumes the deliveries. A participant syncs before every
//! answer. It records an abort even for an unknown trip, because nobody would release the places of a late `Prepare`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{COORDINATOR, PARTICIPANTS, PLACES, Request, Response, Trip};

/// How long the coordinator waits for votes.
pub const PATIENCE: Duration = Duration::from_millis(40);

/// How often the coordinator repeats a decision.
const REPEAT: Duration = Duration::from_millis(100);

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// From the coordinator: can you take this trip?
    Prepare {
        /// The trip.
        trip: Trip,
    },
    /// From a participant: its vote.
    Vote {
        /// The number of the trip.
        trip: u64,
        /// Whether it can take the trip, and has promised to.
        yes: bool,
    },
    /// From a participant that has carried out the decision.
    Done {
        /// The number of the trip.
        trip: u64,
    },
    /// From the coordinator: this was decided.
    Decided {
        /// The number of the trip.
        trip: u64,
        /// What was decided.
        decision: Decision,
    },
}

/// The timers of nodes.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// The coordinator may still be missing votes on this trip.
    VotesOverdue {
        /// The number of the trip.
        trip: u64,
    },
    /// A participant may still be in doubt about this trip.
    DecisionOverdue {
        /// The number of the trip.
        trip: u64,
    },
}

/// What is decided about a trip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Decision {
    /// It takes place.
    Commit,
    /// It does not.
    Abort,
}

impl Decision {
    /// The answer to clients.
    pub fn told(self) -> Response {
        match self {
            Decision::Commit => Response::Committed,
            Decision::Abort => Response::Aborted,
        }
    }
}

/// A node.
#[derive(Clone, Debug, Hash)]
pub enum Site {
    /// Node 0.
    Coordinator(Coordinator),
    /// Every other node.
    Participant(Participant),
}

/// The coordinator: asks for votes and decides.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    /// The trips that are being voted on, by number.
    voting: BTreeMap<u64, Voting>,
    /// How far each trip is. This is also on the disk.
    stages: BTreeMap<u64, Stage>,
    /// Who has confirmed each decision that is being delivered.
    confirmed: BTreeMap<u64, BTreeSet<NodeId>>,
}

/// How far the coordinator is with a trip.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
enum Stage {
    Open,
    Delivering(Decision),
    Closed(Decision),
}

/// A trip that is being voted on.
#[derive(Clone, Debug, Hash)]
struct Voting {
    /// The call of the client that waits for the decision.
    call: Call,
    /// The participants that have voted yes.
    agreed: BTreeSet<NodeId>,
}

/// A participant: votes, and carries out the decision.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    /// The standing of each trip, by number.
    trips: BTreeMap<u64, Standing>,
    /// The places that each trip holds or has taken. Rebuilt from `trips` at the start.
    claims: BTreeMap<u64, u64>,
}

/// The standing of a trip at a participant. A trip that the participant has never heard of has none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Standing {
    /// The participant has voted yes, holds places for the trip, and does not know the decision.
    InDoubt {
        /// How many places it holds.
        places: u64,
    },
    /// The trip takes place.
    Committed {
        /// How many places it takes.
        places: u64,
    },
    /// The trip does not take place.
    Aborted,
}

impl Site {
    /// The node with this id, before it has read its disk.
    pub fn new(id: NodeId) -> Site {
        if id == COORDINATOR {
            Site::Coordinator(Coordinator::default())
        } else {
            Site::Participant(Participant::default())
        }
    }
}

/// Passes each event to the coordinator or the participant.
impl Node for Site {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        match self {
            Site::Coordinator(coordinator) => coordinator.on_start(ctx),
            Site::Participant(participant) => participant.on_start(ctx),
        }
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match (self, request) {
            (Site::Coordinator(coordinator), Request::Book(trip)) => {
                coordinator.on_book(ctx, call, trip);
            }
            (Site::Coordinator(coordinator), Request::Outcome { trip }) => {
                let decision = coordinator.decision(trip);
                ctx.reply(call, decision.map_or(Response::Undecided, Decision::told));
            }
            (Site::Participant(participant), Request::Outcome { trip }) => {
                ctx.reply(call, participant.outcome(trip));
            }
            (Site::Participant(participant), Request::Free) => {
                ctx.reply(call, Response::Free(participant.free()));
            }
            // Clients never send these.
            (Site::Coordinator(_), Request::Free) | (Site::Participant(_), Request::Book(_)) => {}
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Site::Coordinator(coordinator), Message::Vote { trip, yes }) => {
                coordinator.on_vote(ctx, from, trip, yes);
            }
            (Site::Coordinator(coordinator), Message::Done { trip }) => {
                coordinator.on_done(ctx, from, trip);
            }
            (Site::Participant(participant), Message::Prepare { trip }) => {
                participant.on_prepare(ctx, trip);
            }
            (Site::Participant(participant), Message::Decided { trip, decision }) => {
                participant.on_decided(ctx, trip, decision);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Site::Coordinator(coordinator), Timer::VotesOverdue { trip }) => {
                coordinator.on_votes_overdue(ctx, trip);
            }
            (Site::Coordinator(coordinator), Timer::DecisionOverdue { trip }) => {
                coordinator.deliver(ctx, trip);
            }
            _ => {}
        }
    }
}

impl Coordinator {
    fn on_start(&mut self, ctx: &mut Context<Site>) {
        self.stages = ctx.disk().read("stages").unwrap_or_default();
        for (trip, stage) in self.stages.clone() {
            match stage {
                Stage::Open => self.decide(ctx, trip, Decision::Abort),
                Stage::Delivering(_) => self.deliver(ctx, trip),
                Stage::Closed(_) => {}
            }
        }
    }

    fn record(&mut self, ctx: &mut Context<Site>, trip: u64, stage: Stage) {
        self.stages.insert(trip, stage);
        ctx.disk().write("stages", &self.stages);
        ctx.disk().sync();
    }

    /// The decision on a booked trip. One without a record was lost in a crash before anyone was asked.
    fn decision(&self, trip: u64) -> Option<Decision> {
        match self.stages.get(&trip) {
            None => Some(Decision::Abort),
            Some(Stage::Open) => None,
            Some(Stage::Delivering(decision) | Stage::Closed(decision)) => Some(*decision),
        }
    }

    fn on_book(&mut self, ctx: &mut Context<Site>, call: Call, trip: Trip) {
        self.record(ctx, trip.number, Stage::Open);
        let agreed = BTreeSet::new();
        self.voting.insert(trip.number, Voting { call, agreed });
        ctx.broadcast(Message::Prepare { trip });
        ctx.set_timer(PATIENCE, Timer::VotesOverdue { trip: trip.number });
    }

    fn on_vote(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64, yes: bool) {
        let Some(voting) = self.voting.get_mut(&trip) else {
            return;
        };
        if !yes {
            return self.decide(ctx, trip, Decision::Abort);
        }
        voting.agreed.insert(from);
        if voting.agreed.len() == PARTICIPANTS.len() {
            self.decide(ctx, trip, Decision::Commit);
        }
    }

    fn on_votes_overdue(&mut self, ctx: &mut Context<Site>, trip: u64) {
        if self.voting.contains_key(&trip) {
            self.decide(ctx, trip, Decision::Abort);
        }
    }

    fn decide(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        self.record(ctx, trip, Stage::Delivering(decision));
        self.deliver(ctx, trip);
        if let Some(voting) = self.voting.remove(&trip) {
            ctx.cancel_timer(Timer::VotesOverdue { trip });
            ctx.reply(voting.call, decision.told());
        }
    }

    /// Sends the decision to the participants that have not confirmed it.
    fn deliver(&mut self, ctx: &mut Context<Site>, trip: u64) {
        let Some(&Stage::Delivering(decision)) = self.stages.get(&trip) else {
            return;
        };
        let confirmed = self.confirmed.entry(trip).or_default();
        for node in PARTICIPANTS {
            if !confirmed.contains(&node) {
                ctx.send(node, Message::Decided { trip, decision });
            }
        }
        ctx.set_timer(REPEAT, Timer::DecisionOverdue { trip });
    }

    fn on_done(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64) {
        let Some(&Stage::Delivering(decision)) = self.stages.get(&trip) else {
            return;
        };
        let confirmed = self.confirmed.entry(trip).or_default();
        confirmed.insert(from);
        if confirmed.len() == PARTICIPANTS.len() {
            self.confirmed.remove(&trip);
            self.record(ctx, trip, Stage::Closed(decision));
            ctx.cancel_timer(Timer::DecisionOverdue { trip });
        }
    }
}

impl Participant {
    fn on_start(&mut self, ctx: &mut Context<Site>) {
        self.trips = ctx.disk().read("trips").unwrap_or_default();
        for (trip, standing) in &self.trips {
            if let Standing::InDoubt { places } | Standing::Committed { places } = standing {
                self.claims.insert(*trip, *places);
            }
        }
    }

    fn record(&mut self, ctx: &mut Context<Site>, trip: u64, standing: Standing) {
        match standing {
            Standing::InDoubt { places } | Standing::Committed { places } => {
                self.claims.insert(trip, places)
            }
            Standing::Aborted => self.claims.remove(&trip),
        };
        self.trips.insert(trip, standing);
        ctx.disk().write("trips", &self.trips);
        ctx.disk().sync();
    }

    /// How many places are neither held nor taken.
    fn free(&self) -> u64 {
        PLACES.saturating_sub(self.claims.values().sum())
    }

    /// The answer to a client that asks about the outcome of a trip.
    fn outcome(&self, trip: u64) -> Response {
        match self.trips.get(&trip) {
            None | Some(Standing::InDoubt { .. }) => Response::Undecided,
            Some(Standing::Committed { .. }) => Response::Committed,
            Some(Standing::Aborted) => Response::Aborted,
        }
    }

    fn on_prepare(&mut self, ctx: &mut Context<Site>, trip: Trip) {
        let places = trip.places_at(ctx.id());
        let trip = trip.number;
        if !self.trips.contains_key(&trip) {
            let standing = if places <= self.free() {
                Standing::InDoubt { places }
            } else {
                Standing::Aborted
            };
            self.record(ctx, trip, standing);
        }
        let yes = self.trips[&trip] != Standing::Aborted;
        ctx.send(COORDINATOR, Message::Vote { trip, yes });
    }

    fn on_decided(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        match (self.trips.get(&trip).copied(), decision) {
            (Some(Standing::InDoubt { places }), Decision::Commit) => {
                self.record(ctx, trip, Standing::Committed { places });
            }
            (None | Some(Standing::InDoubt { .. }), Decision::Abort) => {
                self.record(ctx, trip, Standing::Aborted);
            }
            _ => {}
        }
        ctx.send(COORDINATOR, Message::Done { trip });
    }
}
