//! A deterministic simulator of distributed systems, built for teaching.
//!
//! | to | start with |
//! |---|---|
//! | write a node | [`Node`], [`Context`], [`Disk`] |
//! | state its contract, and test it with standard runs | [`Specification`], [`Deadline`], [`Faults`] |
//! | test one idea in a scenario of your own | [`Specification::scenario`], [`Scenario`], [`Workload`] |
//! | script a run, or inspect it | [`Simulation`] |
//! | run nodes of several types together | [`AnyNode`] |
//! | model TCP, or a disk that tears writes | [`Specification::connections`], [`Faults::torn_writes`], [`File`] |
//! | check that responses are linearizable | [`history`] |
//! | measure costs, or break an assumption | [`Scenario::measure`], [`Scenario::what_if`] |
//! | test a protocol outside the course | [In your own crate](#in-your-own-crate) |
//! | run a node outside the simulator | [`driver`] |
//!
//! Everything runs on one thread, with one event queue and virtual time, and every choice comes from a seed: the same
//! code under the same [`plan`] always behaves the same. A suite begins with a [`Specification`]: the nodes, the requests
//! that clients may send, the faults that may occur, and the promises that must hold anyway. From that, the simulator
//! derives thousands of runs, and looks for one that breaks a promise. It shrinks the run that it finds until nothing more
//! can be removed.
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use simulator::{Call, Context, Deadline, Faults, Node, NodeId, Simulation, ms, specification};
//!
//! /// A counter on one node. It answers each request with its total.
//! #[derive(Debug, Default)]
//! struct Counter {
//!     total: u64,
//! }
//!
//! #[derive(Clone, Debug, Serialize, Deserialize)]
//! enum Request {
//!     Add(u64),
//! }
//!
//! impl Node for Counter {
//!     type Message = ();
//!     type Timer = ();
//!     type Request = Request;
//!     type Response = u64;
//!
//!     fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
//!         let Request::Add(amount) = request;
//!         self.total += amount;
//!         ctx.reply(call, self.total);
//!     }
//!
//!     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
//! }
//!
//! fn totals_grow(sim: &Simulation<Counter>) {
//!     let history = sim.history_by_arrival();
//!     let totals: Vec<u64> = history.answered().map(|(_, total, _)| *total).collect();
//!     assert!(totals.is_sorted(), "Expected the totals to grow; got {totals:?}.");
//! }
//!
//! specification(|_| Counter::default())
//!     .nodes(1)
//!     .requests(|g| Some(Request::Add(g.random().below(10))))
//!     // Try `crashes(1)` instead: the total is not on the disk.
//!     .faults(Faults::none().pauses(1))
//!     .safety(totals_grow)
//!     .deadline(Deadline::new("every call is answered in time", ms(100)))
//!     .standard()
//!     .check(Simulation::recover);
//! ```
//!
//! # In your own crate
//!
//! Add the simulator to your `Cargo.toml`, by the path of a copy of the course or by its git URL:
//!
//! ```toml
//! [dev-dependencies]
//! serde = { version = "1", features = ["derive"] }
//! simulator = { path = "../faultline/checker/simulator", features = ["picture"] }
//!
//! # Optional: searches are faster.
//! [profile.dev.package.simulator]
//! opt-level = 3
//! ```
//!
//! Implement [`Node`] for your protocol, put a specification like the one above into a `#[test]`, and run `cargo test`. A failure
//! prints its story, saves its plan and picture in your target folder, and ends with a command that replays it:
//!
//! ```text
//!   Found     by seed 3 of 500
//!   Plan      …/target/faultline/mine/faults/totals_grow.plan.json
//!   Picture   …/target/faultline/mine/faults/totals_grow.html
//!   Replay    FAULTLINE_PLAN=… cargo test -p mine --test faults -- --exact totals_grow
//! ```
//!
//! | feature | default | with it | without it |
//! |---|---|---|---|
//! | `picture` | off | You can step through the picture. | The picture is a plain page: the story, and every event and state. |
//! | `allocator` | on | A scenario may use 1 GiB, and [`Scenario::state_is_bounded_at`] weighs memory. | There is no limit, and state is measured by its `Debug` text. |
//!
//! If your crate has its own `#[global_allocator]`, add `default-features = false`.
//!
//! A node must do the same whenever a run is repeated. A `HashMap` or `HashSet` inside a message, a response or a stored value
//! is fine. Acting in its order is not, so sort what you take from it.

// Each folder is a layer. `tests/layers.rs` has their order, and keeps it.
mod basics;
mod examine;
mod faults;
mod harness;
pub mod history;
mod node;
mod story;
mod suite;
mod world;

pub use basics::blame::Blame;
pub use basics::panics::suite_is_at_fault;
#[doc(hidden)]
pub use basics::promise::break_promise;
pub use basics::random::Random;
pub use examine::scope::Scope;
pub use faults::Faults;
#[doc(hidden)]
pub use formats::gaps::times_over;
pub use formats::{
    Chart, FaultKind, NodeId, Time, chart, evidence, in_words, ms, plan, secs, trace,
};
pub use harness::driver;
pub use node::Node;
pub use node::any_node::{AnyNode, AnyTimer};
pub use node::call::Call;
pub use node::context::Context;
pub use node::disk::{Disk, File};
#[doc(hidden)]
pub use story::table::state_probe;
pub use story::table::{expected_state, row, table};
pub use suite::break_it::{BreakIt, break_it};
pub use suite::cases::{Cases, cases};
pub use suite::clients::deadline::Deadline;
pub use suite::clients::generator::Generator;
pub use suite::costs::Cost;
pub use suite::detours::Detours;
pub use suite::referee::{Design, Referee, Runs, referee};
pub use suite::scenario::{Scenario, scenario};
pub use suite::simulation::{Pending, Simulation, TimedOut};
pub use suite::specification::{Specification, specification};
pub use suite::task::{Miss, Task, task};
pub use suite::workload::Workload;
pub use world::{FaultState, WhatIf};

// For the checker, `grade`, `play` and `live`.
#[doc(hidden)]
pub use examine::run_kinds;
#[doc(hidden)]
pub use formats::{diagram, record};
#[doc(hidden)]
pub use harness::graded::graded;
#[doc(hidden)]
pub use harness::or_five;
#[doc(hidden)]
pub use harness::remote;
#[doc(hidden)]
pub use suite::replayer::Replayer;

// For the course's own suites.
#[doc(hidden)]
pub use world::Contents;
