//! Two-phase commit: a trip is booked at every participant or at none, no matter which node crashes, or when.
//!
//! First phase: the coordinator asks all participants whether they can take the trip, and each of them votes. Second phase:
//! the coordinator decides, and tells them. In between, a participant that voted yes is *in doubt*.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{COORDINATOR, PLACES, Request, Response, Trip};

/// How long the coordinator waits for votes, and a participant in doubt for the decision.
pub const PATIENCE: Duration = Duration::from_millis(40);

/// What nodes send each other. Change it as you like.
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
    /// From a participant in doubt: what was decided?
    Ask {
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

/// The timers of nodes. Change them as you like.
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

/// A node. The grader copies and compares nodes to try every order of events, so derive `Clone` and `Hash` for your own
/// types, too.
#[derive(Clone, Debug, Hash)]
pub enum Site {
    /// Node 0.
    Coordinator(Coordinator),
    /// Every other node.
    Participant(Participant),
}

/// The coordinator: asks for votes and decides. Add what it has to remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    /// The trips that are being voted on, by number.
    voting: BTreeMap<u64, Voting>,
}

/// A trip that is being voted on. Add what the coordinator has to know until it is decided.
#[derive(Clone, Debug, Hash)]
struct Voting {
    /// The call of the client that waits for the decision.
    call: Call,
}

/// A participant: votes, and carries out the decision. Add what it has to remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    /// The standing of each trip, by number.
    trips: BTreeMap<u64, Standing>,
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

/// Passes each event to the coordinator or the participant. There is nothing to do here.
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
            (Site::Coordinator(coordinator), Message::Ask { trip }) => {
                coordinator.on_ask(ctx, from, trip);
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
            (Site::Participant(participant), Timer::DecisionOverdue { trip }) => {
                participant.on_decision_overdue(ctx, trip);
            }
            _ => {}
        }
    }
}

impl Coordinator {
    /// The coordinator starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced,
    /// which is nothing until you write something to it.
    fn on_start(&mut self, ctx: &mut Context<Site>) {
        let _ = ctx;
    }

    /// The decision on this trip, if there is one. Clients ask for it, but only for booked trips, and you can use it, too.
    fn decision(&self, trip: u64) -> Option<Decision> {
        let _ = trip;
        todo!("say what was decided about the trip")
    }

    /// A client books a trip. Answer it with `ctx.reply(call, response)`, now or later.
    fn on_book(&mut self, ctx: &mut Context<Site>, call: Call, trip: Trip) {
        let voting = Voting { call };
        self.voting.insert(trip.number, voting);
        let _ = ctx;
        todo!("begin the first phase")
    }

    /// A participant votes on a trip.
    fn on_vote(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64, yes: bool) {
        let _ = (ctx, from, yes, Self::decide);
        let waits = self.voting.get(&trip);
        let _ = waits.map(|voting| voting.call);
        todo!("take the vote into account")
    }

    /// Not every participant has voted in time.
    fn on_votes_overdue(&mut self, ctx: &mut Context<Site>, trip: u64) {
        let _ = (ctx, trip);
        todo!("make sure that the trip is decided in the end")
    }

    /// Ends the vote on a trip.
    fn decide(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        let _ = (ctx, trip, decision);
        todo!("make the decision final, and make it known")
    }

    /// A participant is in doubt about a trip.
    fn on_ask(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64) {
        let _ = (ctx, from, self.decision(trip));
        todo!("help the participant, if you can")
    }
}

impl Participant {
    /// A participant starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which
    /// is nothing until you write something to it.
    fn on_start(&mut self, ctx: &mut Context<Site>) {
        let _ = ctx;
    }

    /// How many places are neither held nor taken.
    fn free(&self) -> u64 {
        let taken = self.trips.values().map(|standing| match standing {
            Standing::InDoubt { places } | Standing::Committed { places } => *places,
            Standing::Aborted => 0,
        });
        PLACES.saturating_sub(taken.sum())
    }

    /// The answer to a client that asks about the outcome of a trip.
    fn outcome(&self, trip: u64) -> Response {
        match self.trips.get(&trip) {
            None | Some(Standing::InDoubt { .. }) => Response::Undecided,
            Some(Standing::Committed { .. }) => Response::Committed,
            Some(Standing::Aborted) => Response::Aborted,
        }
    }

    /// The coordinator asks for a vote.
    fn on_prepare(&mut self, ctx: &mut Context<Site>, trip: Trip) {
        let places = trip.places_at(ctx.id());
        let _ = (places, self.free());
        todo!("vote on the trip")
    }

    /// The coordinator reports a decision.
    fn on_decided(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        let _ = (ctx, trip, decision);
        todo!("carry out the decision")
    }

    /// This participant voted yes some time ago and has not heard the decision.
    fn on_decision_overdue(&mut self, ctx: &mut Context<Site>, trip: u64) {
        let _ = (ctx, trip);
        todo!("make sure that the doubt ends")
    }
}
