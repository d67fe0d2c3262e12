//! Small nodes to try the simulator on. Released code may use them.
//!
//! Functions are `#[inline]`, so that readers do not wait for machine code that no exercise needs.

#![deprecated(note = "define the nodes that you need in your own code")]
#![allow(deprecated)]

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;

use serde::{Deserialize, Serialize};

use crate::history::History;
use crate::plan::Fault;
use crate::{
    BreakIt, Call, Context, Faults, Node, NodeId, Simulation, Time, break_it, ms, scenario,
};

/// A careless register with a copy on every node. The node that gets a write syncs its disk, answers, and tells the
/// others once. It never repeats a lost message.
#[derive(Debug, Default)]
pub struct Register {
    value: u64,
}

/// A request to a [`Register`]. The answer is the value that the node holds afterward.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Stores this value.
    Write(u64),
    /// Reads the value.
    Read,
}

impl Register {
    /// A node that holds zero, unless its disk says otherwise.
    #[inline]
    pub fn new(_: NodeId) -> Register {
        Register::default()
    }

    /// The value that this node holds.
    #[inline]
    pub fn value(&self) -> u64 {
        self.value
    }

    #[inline]
    fn hold(&mut self, ctx: &mut Context<Self>, value: u64) {
        self.value = value;
        ctx.disk().write("value", &value);
    }
}

impl Node for Register {
    type Message = u64;
    type Timer = ();
    type Request = Request;
    type Response = u64;

    #[inline]
    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.value = ctx.disk().read("value").unwrap_or(0);
    }

    #[inline]
    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        if let Request::Write(value) = request {
            self.hold(ctx, value);
            ctx.disk().sync();
            ctx.broadcast(value);
        }
        ctx.reply(call, self.value);
    }

    #[inline]
    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, value: u64) {
        self.hold(ctx, value);
    }
}

/// Returns what `look` sees at the end of a few hundred runs with these faults. In every run, a client writes 1 to 5 at
/// the first of three nodes, about 10 ms apart.
///
/// # Panics
/// If a kind of fault is declared that never happens.
pub fn seen<T: 'static>(
    faults: Faults,
    look: impl Fn(&mut Simulation<Register>) -> T + 'static,
) -> Vec<T> {
    const N0: NodeId = NodeId::new(0);
    let seen = Rc::new(RefCell::new(Vec::new()));
    let sights = Rc::clone(&seen);
    scenario(Register::new)
        .faults(faults)
        .workload(|w| {
            for value in 1..=5 {
                w.ask(0, N0, Request::Write(value));
                w.wait(ms(5));
            }
        })
        .seeds(300)
        .schedules(0)
        .check(move |sim| sights.borrow_mut().push(look(sim)));
    seen.take()
}

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

/// A register that is never stale, because only n0 has a copy. Other nodes do not answer.
#[derive(Debug, Default)]
pub struct OneCopy {
    value: u64,
}

impl OneCopy {
    /// A node that holds zero.
    #[inline]
    pub fn new(_: NodeId) -> OneCopy {
        OneCopy::default()
    }
}

impl Node for OneCopy {
    type Message = ();
    type Timer = ();
    type Request = Request;
    type Response = u64;

    #[inline]
    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        if ctx.id() == N0 {
            if let Request::Write(value) = request {
                self.value = value;
            }
            ctx.reply(call, self.value);
        }
    }

    #[inline]
    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

/// A scenario for a fault plan that must make a [`Register`] return a stale value. A client writes 7 at n0 at 5 ms, and
/// reads at n1 at 20 ms.
#[track_caller]
#[inline]
pub fn stale_read() -> BreakIt<Register, OneCopy> {
    break_it(Register::new, OneCopy::new)
        .nodes(2)
        .ask(Time::ZERO + ms(5), N0, Request::Write(7))
        .ask(Time::ZERO + ms(20), N1, Request::Read)
        .holds(fresh)
}

/// Every answer is 7, for a history in which 7 is written first and then only read.
#[inline]
fn fresh(history: &History<Request, u64>) -> Result<String, String> {
    let mut answers = history.answered().map(|(_, value, _)| *value);
    match answers.find(|value| *value != 7) {
        Some(old) => Err(format!("after 7 was written, {old} was read")),
        None => Ok("every answer was 7".to_owned()),
    }
}

/// For these milliseconds, n0 and n1 do not hear each other.
#[inline]
pub fn cut(millis: Range<u64>) -> Fault {
    Fault::Partition {
        from: vec![N0],
        to: vec![N1],
        one_way: false,
        start: Time::ZERO + ms(millis.start),
        end: Time::ZERO + ms(millis.end),
    }
}
