//! Keeps its session, and reconciles against a fresh list, one operation at a time.

use simulator::{Call, Context, Node, NodeId};

pub mod api;

use api::{Client, ClientTimer, Event, Message, Outcome, Request, Response, sequence_of};

#[derive(Debug, Default)]
pub struct Candidate {
    zk: Client,
    token: Option<u64>,
    joined: bool,
    /// An operation is pending.
    busy: bool,
    /// The list must be read again.
    dirty: bool,
}

impl Candidate {
    pub fn token(&self) -> Option<u64> {
        self.token
    }

    fn join(&mut self, ctx: &mut Context<Self>) {
        if self.joined {
            return;
        }
        self.joined = true;
        self.dirty = true;
        self.zk.connect(ctx);
        self.refresh(ctx);
    }

    fn resign(&mut self, ctx: &mut Context<Self>) {
        self.joined = false;
        self.token = None;
        self.dirty = true;
        self.refresh(ctx);
    }

    fn refresh(&mut self, ctx: &mut Context<Self>) {
        if self.dirty && !self.busy && self.zk.is_connected() {
            self.dirty = false;
            self.busy = true;
            self.zk.get_children(ctx, false);
        }
    }

    fn reconcile(&mut self, ctx: &mut Context<Self>, mut names: Vec<String>) {
        let Some(session) = self.zk.session() else {
            return;
        };
        let prefix = format!("s{session}-");
        names.sort_by_key(|name| sequence_of(name));
        let place = names.iter().position(|name| name.starts_with(&prefix));
        match (self.joined, place) {
            (true, Some(0)) => self.token = Some(sequence_of(&names[0])),
            (true, Some(i)) => {
                self.busy = true;
                self.zk.exists(ctx, &names[i - 1], true);
            }
            (true, None) => {
                self.busy = true;
                self.zk.create(ctx, &prefix);
            }
            (false, Some(i)) => {
                self.busy = true;
                self.zk.delete(ctx, &names[i]);
            }
            (false, None) => {}
        }
    }

    fn on_event(&mut self, ctx: &mut Context<Self>, event: Event) {
        match event {
            Event::Connected => self.dirty = true,
            Event::Watch(_) => self.dirty = true,
            Event::Disconnected => self.token = None,
            Event::Expired => {
                self.token = None;
                if self.joined {
                    self.zk.connect(ctx);
                }
            }
            Event::Completed { outcome, .. } => {
                self.busy = false;
                match outcome {
                    Outcome::Children(names) => self.reconcile(ctx, names),
                    Outcome::Created(_) | Outcome::Deleted => self.dirty = true,
                    Outcome::NoNode => self.dirty = true,
                    Outcome::Exists { .. } => {}
                    // The next `Connected` starts over.
                    Outcome::ConnectionLoss | Outcome::SessionExpired => {}
                }
            }
        }
        self.refresh(ctx);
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
