//! A node that reports what it observes. It has the database's interface, so that `live` can run
//! it: the key of a `Get` names an experiment, and the value is the result.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use simulator::{Call, Context, Disk, Node, NodeId, Time, ms};

#[path = "../../../../exercises/why-distribute/database/src/api.rs"]
pub mod api;
use api::{Request, Response};

/// The node that plays the other part in an experiment.
const PEER: NodeId = NodeId::new(1);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The receiver replies to the call with this text.
    Finish(Call, String),
    /// The receiver tries to reply to a call that is not its own.
    Interfere(Call),
    /// The receiver stores the call, as a database does to recognize a repeated write.
    WriteOnce(Call),
    Describe(Call, Sample),
    Numbered {
        number: u32,
        sent: Time,
    },
    ReportEvents(Call),
    /// The node sends this to itself until two events have happened.
    Poll(Call),
    Ping,
    Pong,
    Padding(String),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    Named(&'static str),
    ReportEvents(Call),
    Measure { call: Call, set_at: Time },
}

/// Values that plain JSON rejects or changes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Sample {
    TupleKeys(BTreeMap<(NodeId, u8), u8>),
    Integers(u64, u128, i128),
    Options(Vec<Option<Option<()>>>),
    Floats(Vec<f64>, f32),
    Texts(BTreeMap<String, String>),
    Nested(Box<Sample>),
}

pub fn samples() -> BTreeMap<&'static str, Sample> {
    let integers = Sample::Integers(u64::MAX, u128::MAX, i128::MIN);
    let options = Sample::Options(vec![None, Some(None), Some(Some(()))]);
    let fractions = (1..200).map(|number| 1.0 / f64::from(number)).collect();
    let extremes = vec![f64::NAN, f64::NEG_INFINITY, f64::MAX, -0.0, 5e-324];
    let text = |key: &str, value: &str| Sample::Texts([(key.into(), value.into())].into());
    let nested =
        |inner: &Sample| (0..300).fold(inner.clone(), |sample, _| Sample::Nested(Box::new(sample)));

    BTreeMap::from([
        ("tuple-keys", Sample::TupleKeys([((PEER, 2), 3)].into())),
        ("nested-integers", nested(&integers)),
        ("nested-options", nested(&options)),
        ("integers", integers),
        ("options", options),
        // This `f32` changes if its digits are first read as an `f64`.
        ("fractions", Sample::Floats(fractions, 7.038_531e-26)),
        ("extremes", Sample::Floats(extremes, f32::INFINITY)),
        ("reserved-key", text("$number", "NaN")),
        ("escapes", text("", "\0\r\n\"\\é🦀")),
    ])
}

#[derive(Debug, Default)]
pub struct Database {
    started: Time,
    events: Vec<String>,
}

fn reply(ctx: &mut Context<Database>, call: Call, text: impl ToString) {
    ctx.reply(call, Response::Value(Some(text.to_string())));
}

impl Node for Database {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_start(&mut self, ctx: &mut Context<Self>) {
        self.started = ctx.now();
    }

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        let Request::Get(key) = request else { return };
        let (experiment, sample) = key.split_once(' ').unwrap_or((&key, ""));
        self.events.clear();

        match experiment {
            "ids" => reply(ctx, call, format!("{:?}", (ctx.id(), ctx.peers()))),
            "call" => reply(ctx, call, format!("{call:?}")),
            "now" => reply(ctx, call, ctx.now().as_micros()),
            "started" => reply(ctx, call, self.started.as_micros()),
            "random" => {
                let number = ctx.random().below(u64::MAX);
                reply(ctx, call, number);
            }
            "write-once" => ctx.send(PEER, Message::WriteOnce(call)),
            "reply-elsewhere" => ctx.send(PEER, Message::Interfere(call)),
            "reply-to-all" => reply_to_all_calls(ctx, call),
            "timers" => set_timers(ctx, call),
            "measure-timer" => {
                let set_at = ctx.now();
                ctx.set_timer(ms(20), Timer::Measure { call, set_at });
            }
            "send-to-itself" => {
                let sent = ctx.now();
                for number in 0..3 {
                    ctx.send(ctx.id(), Message::Numbered { number, sent });
                }
                ctx.send(ctx.id(), Message::ReportEvents(call));
            }
            "poll" => {
                ctx.send(PEER, Message::Ping);
                ctx.set_timer(ms(3), Timer::Named("timer"));
                ctx.send(ctx.id(), Message::Poll(call));
            }
            "send" => ctx.send(PEER, Message::Describe(call, samples()[sample].clone())),
            "send-large" => {
                ctx.send(PEER, Message::Padding("x".repeat(2 << 20)));
                ctx.send(PEER, Message::Interfere(call));
            }
            "send-many" => {
                for _ in 0..9_000 {
                    ctx.send(PEER, Message::Padding(String::new()));
                }
                ctx.send(PEER, Message::Interfere(call));
            }
            "store" => {
                ctx.disk().write(sample, &samples()[sample]);
                ctx.disk().sync();
                reply(ctx, call, "stored");
            }
            "load" => {
                let stored: Option<Sample> = ctx.disk().read(sample);
                reply(ctx, call, format!("{stored:?}"));
            }
            "change-disk" => {
                change_disk(ctx.disk());
                reply(ctx, call, "changed");
            }
            "disk" => {
                let contents = describe_disk(ctx.disk());
                reply(ctx, call, contents);
            }
            _ => reply(ctx, call, "unknown experiment"),
        }
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Finish(call, text) => reply(ctx, call, text),
            Message::Interfere(call) => {
                reply(ctx, call, "from the peer");
                ctx.send(from, Message::Finish(call, "done".to_owned()));
            }
            Message::WriteOnce(call) => {
                let key = format!("seen/{call:?}");
                let is_repeated = ctx.disk().read(&key) == Some(call);
                ctx.disk().write(&key, &call);
                ctx.disk().sync();

                let outcome = if is_repeated { "dropped" } else { "written" };
                ctx.send(from, Message::Finish(call, outcome.to_owned()));
            }
            Message::Describe(call, sample) => {
                ctx.send(from, Message::Finish(call, format!("{sample:?}")));
            }
            Message::Numbered { number, sent } => {
                let when = if ctx.now() > sent { "later" } else { "early" };
                self.events.push(format!("{number} from {from} {when}"));
            }
            Message::ReportEvents(call) => reply(ctx, call, self.events.join(", ")),
            Message::Poll(call) if self.events.len() >= 2 => reply(ctx, call, "done"),
            Message::Poll(call) => ctx.send(ctx.id(), Message::Poll(call)),
            Message::Ping => ctx.send(from, Message::Pong),
            Message::Pong => self.events.push("pong".to_owned()),
            Message::Padding(_) => {}
        }
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Named(name) => self.events.push(name.to_owned()),
            Timer::ReportEvents(call) => reply(ctx, call, self.events.join(", ")),
            Timer::Measure { call, set_at } => reply(ctx, call, (ctx.now() - set_at).as_micros()),
        }
    }
}

/// Replies to the stored calls of earlier requests, and then twice to this one.
fn reply_to_all_calls(ctx: &mut Context<Database>, call: Call) {
    for earlier in ctx.disk().read_from("calls", 0) {
        reply(ctx, earlier, "stale");
    }
    ctx.disk().append("calls", &call);
    ctx.disk().sync();

    reply(ctx, call, "first");
    reply(ctx, call, "second");
}

fn set_timers(ctx: &mut Context<Database>, call: Call) {
    for (after, name) in [
        (ms(1), "restarted"),
        (ms(2), "canceled"),
        (ms(3), "a"),
        (ms(3), "b"),
        (ms(4), "restarted"),
        (Duration::ZERO, "zero"),
        (Duration::MAX, "never"),
    ] {
        ctx.set_timer(after, Timer::Named(name));
    }
    ctx.cancel_timer(Timer::Named("canceled"));
    ctx.set_timer(ms(20), Timer::ReportEvents(call));
}

/// Makes every kind of change, and does not sync the last ones.
fn change_disk(disk: &mut Disk) {
    disk.write("removed", &0);
    disk.write("list", &[1, 2, 3]);
    disk.file("file")
        .write_at(0, b"hello, more than one sector");
    disk.sync();

    disk.remove("removed");
    disk.truncate("list", 1);
    disk.append("list", &4);
    disk.file("file").write_at(0, b"j");
    disk.file("file").truncate(5);
    disk.sync();

    disk.write("unsynced", &0);
    disk.append("list", &5);
    disk.file("file").append(b"!");
}

fn describe_disk(disk: &mut Disk) -> String {
    let mut keys = disk.keys();
    keys.retain(|key| !key.starts_with("file@"));
    let list: Vec<u8> = disk.read_from("list", 0);
    let file = disk.file("file").read();
    format!("{} {list:?} {}", keys.join(","), file.escape_ascii())
}
