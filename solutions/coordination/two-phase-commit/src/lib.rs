//! Two-phase commit: a trip is booked at every participant or at none, no matter which node crashes, or when.
//!
//! First phase: the coordinator asks all participants whether they can take the trip, and each of them votes. Second phase:
//! the coordinator decides, and tells them. In between, a participant that voted yes is *in doubt*.
//!
//! SOLUTION: This is the protocol from J. Gray, "Notes on data base operating systems", 1978, in the *presumed abort*
//! SOLUTION: variant from C. Mohan, B. Lindsay and R. Obermarck, "Transaction management in the R* distributed database
//! SOLUTION: management system", ACM Transactions on Database Systems 11(4), 1986: the coordinator logs commits and nothing
//! SOLUTION: else. If a trip is not in its log and is not being voted on, it is aborted, and the coordinator can say so to
//! SOLUTION: any node.

use std::collections::BTreeMap;
// BEGIN SOLUTION
use std::collections::BTreeSet;
// END SOLUTION
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Node, NodeId};

#[path = "../../../../exercises/coordination/two-phase-commit/src/api.rs"]
pub mod api;

// BEGIN SOLUTION
// STUB: use api::{COORDINATOR, PLACES, Request, Response, Trip};
use api::{COORDINATOR, PARTICIPANTS, PLACES, Request, Response, Trip};
// END SOLUTION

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
    // BEGIN SOLUTION
    /// The trips that were committed. They are on the disk as well, and synced.
    committed: BTreeSet<u64>,
    // END SOLUTION
}

/// A trip that is being voted on. Add what the coordinator has to know until it is decided.
#[derive(Clone, Debug, Hash)]
struct Voting {
    /// The call of the client that waits for the decision.
    call: Call,
    // BEGIN SOLUTION
    /// The participants that have voted yes. This is a set, so a duplicated vote counts once.
    yes: BTreeSet<NodeId>,
    // END SOLUTION
}

/// A participant: votes, and carries out the decision. Add what it has to remember.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    // BEGIN SOLUTION
    // STUB: /// The standing of each trip, by number.
    /// The standing of each trip, by number. This is on the disk as well, and synced.
    // END SOLUTION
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
        // BEGIN SOLUTION
        // STUB: let _ = ctx;
        // The trips that were being voted on before a crash are gone. That does no harm: nobody was told of a decision, and
        // from here on, the coordinator will never commit these trips.
        self.committed = ctx.disk().read("committed").unwrap_or_default();
        // END SOLUTION
    }

    /// The decision on this trip, if there is one. Clients ask for it, but only for booked trips, and you can use it, too.
    fn decision(&self, trip: u64) -> Option<Decision> {
        // BEGIN SOLUTION say what was decided about the trip
        // STUB: let _ = trip;
        if self.voting.contains_key(&trip) {
            // Do not say abort: the trip may still be committed.
            return None;
        }
        // No record means abort. This is safe because a commit is always recorded before anybody hears of it, and
        // because a trip that is not being voted on can no longer be committed.
        Some(match self.committed.contains(&trip) {
            true => Decision::Commit,
            false => Decision::Abort,
        })
        // END SOLUTION
    }

    /// A client books a trip. Answer it with `ctx.reply(call, response)`, now or later.
    fn on_book(&mut self, ctx: &mut Context<Site>, call: Call, trip: Trip) {
        // BEGIN SOLUTION
        // STUB: let voting = Voting { call };
        let voting = Voting {
            call,
            yes: BTreeSet::new(),
        };
        // END SOLUTION
        self.voting.insert(trip.number, voting);
        // BEGIN SOLUTION begin the first phase
        // STUB: let _ = ctx;
        for participant in PARTICIPANTS {
            ctx.send(participant, Message::Prepare { trip });
        }
        let trip = trip.number;
        ctx.set_timer(PATIENCE, Timer::VotesOverdue { trip });
        // END SOLUTION
    }

    /// A participant votes on a trip.
    fn on_vote(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64, yes: bool) {
        // BEGIN SOLUTION take the vote into account
        // STUB: let _ = (ctx, from, yes, Self::decide);
        // STUB: let waits = self.voting.get(&trip);
        // STUB: let _ = waits.map(|voting| voting.call);
        // Decisions are final: a late vote changes nothing.
        let Some(voting) = self.voting.get_mut(&trip) else {
            return;
        };
        if !yes {
            self.decide(ctx, trip, Decision::Abort);
            return;
        }
        voting.yes.insert(from);
        if voting.yes.len() == PARTICIPANTS.len() {
            self.decide(ctx, trip, Decision::Commit);
        }
        // END SOLUTION
    }

    /// Not every participant has voted in time.
    fn on_votes_overdue(&mut self, ctx: &mut Context<Site>, trip: u64) {
        // BEGIN SOLUTION make sure that the trip is decided in the end
        // STUB: let _ = (ctx, trip);
        // The coordinator is still free to abort. A participant that has voted yes, or still will, is told the decision or
        // asks for it.
        self.decide(ctx, trip, Decision::Abort);
        // END SOLUTION
    }

    /// Ends the vote on a trip.
    fn decide(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        // BEGIN SOLUTION make the decision final, and make it known
        // STUB: let _ = (ctx, trip, decision);
        let Some(voting) = self.voting.remove(&trip) else {
            return;
        };
        ctx.cancel_timer(Timer::VotesOverdue { trip });
        if decision == Decision::Commit {
            // This sync is the moment at which the trip is committed. A crash before it aborts the trip; a crash after it
            // changes nothing. Nobody may be told before that.
            self.committed.insert(trip);
            ctx.disk().write("committed", &self.committed);
            ctx.disk().sync();
        }
        ctx.reply(voting.call, decision.told());
        for participant in PARTICIPANTS {
            ctx.send(participant, Message::Decided { trip, decision });
        }
        // END SOLUTION
    }

    /// A participant is in doubt about a trip.
    fn on_ask(&mut self, ctx: &mut Context<Site>, from: NodeId, trip: u64) {
        // BEGIN SOLUTION help the participant, if you can
        // STUB: let _ = (ctx, from, self.decision(trip));
        if let Some(decision) = self.decision(trip) {
            ctx.send(from, Message::Decided { trip, decision });
        }
        // END SOLUTION
    }
}

impl Participant {
    /// A participant starts, for the first time or after a crash. Its memory is empty. Its disk holds what was synced, which
    /// is nothing until you write something to it.
    fn on_start(&mut self, ctx: &mut Context<Site>) {
        // BEGIN SOLUTION
        // STUB: let _ = ctx;
        self.trips = ctx.disk().read("trips").unwrap_or_default();
        // A crash ends all timers. A trip that was in doubt before the crash still is, and no other node will ask about it.
        for (&trip, standing) in &self.trips {
            if let Standing::InDoubt { .. } = standing {
                ctx.set_timer(PATIENCE, Timer::DecisionOverdue { trip });
            }
        }
        // END SOLUTION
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
        // BEGIN SOLUTION vote on the trip
        // STUB: let places = trip.places_at(ctx.id());
        // STUB: let _ = (places, self.free());
        let (trip, places) = (trip.number, trip.places_at(ctx.id()));
        // A duplicate must neither reopen a decided trip nor hold the places twice.
        if self.trips.contains_key(&trip) {
            return;
        }
        let yes = places <= self.free();
        if yes {
            self.note(ctx, trip, Standing::InDoubt { places });
            ctx.set_timer(PATIENCE, Timer::DecisionOverdue { trip });
        } else {
            // After a no, there is nothing to wait for: without this yes, the trip cannot be committed.
            self.note(ctx, trip, Standing::Aborted);
        }
        ctx.send(COORDINATOR, Message::Vote { trip, yes });
        // END SOLUTION
    }

    /// The coordinator reports a decision.
    fn on_decided(&mut self, ctx: &mut Context<Site>, trip: u64, decision: Decision) {
        // BEGIN SOLUTION carry out the decision
        // STUB: let _ = (ctx, trip, decision);
        let Some(&Standing::InDoubt { places }) = self.trips.get(&trip) else {
            return;
        };
        let standing = match decision {
            Decision::Commit => Standing::Committed { places },
            Decision::Abort => Standing::Aborted,
        };
        self.note(ctx, trip, standing);
        ctx.cancel_timer(Timer::DecisionOverdue { trip });
        // END SOLUTION
    }

    /// This participant voted yes some time ago and has not heard the decision.
    fn on_decision_overdue(&mut self, ctx: &mut Context<Site>, trip: u64) {
        // BEGIN SOLUTION make sure that the doubt ends
        // STUB: let _ = (ctx, trip);
        // It cannot commit, because the other participant may have voted no. It cannot abort, because both may have voted
        // yes, and the other may already know of the commit. So it holds the places and asks, for as long as it takes.
        ctx.send(COORDINATOR, Message::Ask { trip });
        ctx.set_timer(PATIENCE, Timer::DecisionOverdue { trip });
        // END SOLUTION
    }
    // BEGIN SOLUTION

    /// Records the standing of a trip so that it survives a crash. A vote is synced before the coordinator hears of it, and
    /// a decision before a client does.
    fn note(&mut self, ctx: &mut Context<Site>, trip: u64, standing: Standing) {
        self.trips.insert(trip, standing);
        ctx.disk().write("trips", &self.trips);
        ctx.disk().sync();
    }
    // END SOLUTION
}
