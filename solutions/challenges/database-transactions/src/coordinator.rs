//! Takes transactions through their three stages. It saves nothing, because any node can start them
//! over.

use std::collections::BTreeMap;

use simulator::{Call, Context};

use super::Database;
use super::api::{RequestId, Response};
use super::register::Command;
use super::steps::{Transaction, Values};

/// What to propose next, and for which keys.
pub type Commands = Vec<(String, Command)>;

/// This node's progress with one transaction.
#[derive(Debug)]
struct Run {
    transaction: Transaction,
    /// Empty if this node only wants the transaction out of its way.
    calls: Vec<Call>,
    /// The keys that are locked so far. Their values cannot change before the commit.
    locked: Values,
    response: Option<Response>,
    pending_releases: usize,
}

#[derive(Debug, Default)]
pub struct Coordinator {
    runs: BTreeMap<RequestId, Run>,
}

impl Coordinator {
    /// Starts a transaction that has at least one step, or joins it if this node is already
    /// running it.
    pub fn run(&mut self, transaction: Transaction, call: Option<Call>) -> Commands {
        if let Some(run) = self.runs.get_mut(&transaction.id) {
            run.calls.extend(call);
            return Commands::new();
        }

        let run = Run {
            transaction,
            calls: Vec::from_iter(call),
            locked: Values::new(),
            response: None,
            pending_releases: 0,
        };
        let commands = run.lock_or_commit();
        self.runs.insert(run.transaction.id, run);
        commands
    }

    pub fn on_locked(&mut self, id: RequestId, key: &str, value: Option<String>) -> Commands {
        let Some(run) = self.runs.get_mut(&id) else {
            return Commands::new();
        };

        run.locked.insert(key.to_owned(), value);
        run.lock_or_commit()
    }

    pub fn on_decided(
        &mut self,
        ctx: &mut Context<Database>,
        id: RequestId,
        response: Response,
    ) -> Commands {
        let Some(run) = self.runs.get_mut(&id) else {
            return Commands::new();
        };

        // Another node may have locked more keys than this one has, so release all but the
        // primary.
        let mut keys = run.transaction.keys();
        keys.pop();
        let release = |key| {
            let response = response.clone();
            (key, Command::Release { id, response })
        };
        let commands = Commands::from_iter(keys.into_iter().map(release));

        run.pending_releases = commands.len();
        run.response = Some(response);
        self.answer_if_released(ctx, id);
        commands
    }

    pub fn on_released(&mut self, ctx: &mut Context<Database>, id: RequestId) {
        if let Some(run) = self.runs.get_mut(&id) {
            run.pending_releases -= 1;
            self.answer_if_released(ctx, id);
        }
    }

    /// The client's next request may replace the commit record, so the client waits until no
    /// intent needs that record.
    fn answer_if_released(&mut self, ctx: &mut Context<Database>, id: RequestId) {
        if let Some(run) = self.runs.get(&id)
            && let Some(response) = &run.response
            && run.pending_releases == 0
        {
            for call in &run.calls {
                ctx.reply(*call, response.clone());
            }
            self.runs.remove(&id);
        }
    }
}

impl Run {
    fn lock_or_commit(&self) -> Commands {
        let (keys, next) = (self.transaction.keys(), self.locked.len());
        let command = if next + 1 < keys.len() {
            Command::Lock(self.transaction.clone())
        } else {
            Command::Commit {
                transaction: self.transaction.clone(),
                others: self.locked.clone(),
            }
        };
        vec![(keys[next].clone(), command)]
    }
}
