//! Uses one session per attempt, and abandons it at any trouble. Lists once, then waits for the
//! znodes ahead of it from last to first. Never deletes.

use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Change, Client, ClientTimer, Event, Message, Outcome, Request, Response, sequence_of};

#[derive(Debug, Default)]
pub struct Candidate {
    zk: Client,
    token: Option<u64>,
    joined: bool,
    mine: Option<u64>,
    /// The earlier znodes that may still exist, in order.
    ahead: Vec<String>,
}

impl Candidate {
    pub fn token(&self) -> Option<u64> {
        self.token
    }

    fn join(&mut self, ctx: &mut Context<Self>) {
        if !self.joined {
            self.joined = true;
            self.start_over(ctx);
        }
    }

    fn resign(&mut self, ctx: &mut Context<Self>) {
        self.joined = false;
        self.start_over(ctx);
    }

    fn start_over(&mut self, ctx: &mut Context<Self>) {
        self.token = None;
        self.mine = None;
        self.ahead.clear();
        self.zk.close(ctx);
        if self.joined {
            self.zk.connect(ctx);
        }
    }

    fn advance(&mut self, ctx: &mut Context<Self>) {
        match self.ahead.last() {
            Some(name) => {
                self.zk.exists(ctx, name, true);
            }
            None => self.token = self.mine,
        }
    }

    fn on_event(&mut self, ctx: &mut Context<Self>, event: Event) {
        match event {
            Event::Connected => {
                self.zk.create(ctx, "latch-");
                self.zk.get_children(ctx, false);
            }
            Event::Disconnected | Event::Expired => self.start_over(ctx),
            Event::Watch(Change::NodeDeleted(name)) => {
                self.ahead.retain(|other| *other != name);
                self.advance(ctx);
            }
            Event::Watch(_) => {}
            Event::Completed { outcome, .. } => match outcome {
                Outcome::Created(name) => self.mine = Some(sequence_of(&name)),
                Outcome::Children(mut names) => {
                    let Some(mine) = self.mine else { return };
                    names.retain(|name| sequence_of(name) < mine);
                    names.sort();
                    self.ahead = names;
                    self.advance(ctx);
                }
                Outcome::NoNode => {
                    self.ahead.pop();
                    self.advance(ctx);
                }
                // Errors come with `Disconnected` or `Expired`.
                _ => {}
            },
        }
    }

    fn handle_events(&mut self, ctx: &mut Context<Self>) {
        while let Some(event) = self.zk.next_event() {
            self.on_event(ctx, event);
        }
    }
}

/// A candidate's timers. You can add your own.
#[derive(Clone, Debug, PartialEq)]
pub enum Timer {
    /// A timer of ZooKeeper's client.
    Client(ClientTimer),
}

impl From<ClientTimer> for Timer {
    fn from(timer: ClientTimer) -> Timer {
        Timer::Client(timer)
    }
}

impl Node for Candidate {
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Response = Response;

    fn on_request(&mut self, ctx: &mut Context<Self>, call: Call, request: Request) {
        match request {
            Request::Join => self.join(ctx),
            Request::Resign => self.resign(ctx),
        }
        ctx.reply(call, Response::Done);
    }

    fn on_message(&mut self, ctx: &mut Context<Self>, _: NodeId, message: Message) {
        self.zk.on_message(ctx, message);
        self.handle_events(ctx);
    }

    fn on_timer(&mut self, ctx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Client(timer) => self.zk.on_timer(ctx, timer),
        }
        self.handle_events(ctx);
    }

    fn on_disconnect(&mut self, ctx: &mut Context<Self>, _: NodeId) {
        self.zk.on_disconnect(ctx);
        self.handle_events(ctx);
    }
}
