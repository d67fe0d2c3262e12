//! The state of one client's connection.

use std::collections::BTreeSet;
use std::mem;

use live::{Dialog, Value};

use super::command::{CANNOT_INCREMENT, Command, Format, NO_ID, OK, PONG, increment_error};
use super::measurement::{Measurement, Progress};
use super::milestone::{STALE_READS, TRANSACTIONS, require};
use super::transaction::{CONFLICT, Transaction, aborted, check_length};
use super::{parse, unsupported};
use crate::exercise::api::{Request, Response, Step};

type Next = live::Next<Request>;

const WITHOUT_ARGUMENTS: [&str; 6] = [
    "MULTI",
    "EXEC",
    "DISCARD",
    "UNWATCH",
    "READONLY",
    "READWRITE",
];

const NESTED_MULTI: &str = "ERR MULTI calls can not be nested";
const WATCH_IN_MULTI: &str = "ERR WATCH inside MULTI is not allowed";
const SEVERAL_COMMANDS: &str = "MULTI with several commands (until then, use a pipeline without MULTI; in redis-py, transaction=False)";

#[derive(Default)]
pub struct Connection {
    milestone: u8,
    /// Whether `READONLY` has turned `GET` into a stale read.
    reads_stale: bool,
    /// redis-rs 1.0.5 to 1.7.0 sends `READONLY` on every cluster connection, because a Redis
    /// primary ignores it. Its user has not asked for stale reads.
    is_redis_rs: bool,
    is_in_multi: bool,
    transaction: Transaction,
    pending: Option<Pending>,
}

/// What the last request was for.
enum Pending {
    /// It reads a key of the transaction that is to follow.
    Size(Measurement, Box<Pending>),
    Command(Command, Origin),
    Watch(BTreeSet<String>),
    Exec(Transaction),
    /// It reads the keys of this transaction, to see why it was rejected.
    Explanation(Transaction),
    /// It reads the key of a rejected increment, for the same reason.
    RejectedIncrement {
        amount: i64,
        origin: Origin,
    },
}

impl Pending {
    fn is_for_watch(&self) -> bool {
        match self {
            Pending::Size(_, next) => next.is_for_watch(),
            other => matches!(other, Pending::Watch(_)),
        }
    }
}

enum Origin {
    Alone,
    /// A single command is atomic anyway, so any milestone can execute it in `MULTI`.
    Multi,
}

impl Origin {
    fn reply(self, reply: Value) -> Next {
        Next::Reply(match self {
            Origin::Alone => reply,
            Origin::Multi => Value::Array(Some(vec![reply])),
        })
    }
}

impl Dialog<Request, Response> for Connection {
    fn on_command(&mut self, words: &[&str]) -> Option<Next> {
        if let ["CLIENT", _, attribute, library] = *words
            && attribute.eq_ignore_ascii_case("LIB-NAME")
        {
            self.is_redis_rs = library.starts_with("redis-rs");
        }

        let name = words[0];
        if !self.is_in_multi && parse::usage(name).is_none() && !WITHOUT_ARGUMENTS.contains(&name) {
            return unsupported::error(name).map(Value::Error).map(Next::Reply);
        }

        Some(self.begin(words).unwrap_or_else(|error| {
            self.note_error(name, &error);
            Next::Reply(Value::Error(error))
        }))
    }

    fn on_response(&mut self, response: Response) -> Next {
        self.resume(&response).unwrap_or_else(|| {
            Next::Reply(Value::Error(format!(
                "ERR the node's response {response:?} does not fit the request; the test suite can help you find the bug"
            )))
        })
    }

    fn on_failure(&mut self, name: Option<&str>) {
        self.pending = None;
        match name {
            Some(name) => self.note_error(name, &format!("an earlier {name} failed")),
            // It may have been a `WATCH`.
            None => self
                .transaction
                .fail("an earlier command was empty or too large"),
        }
    }

    fn memory(&self) -> usize {
        self.transaction.bytes
    }
}

impl Connection {
    pub fn new(milestone: u8) -> Connection {
        Connection {
            milestone,
            ..Connection::default()
        }
    }

    fn note_error(&mut self, name: &str, error: &str) {
        // The commands after a rejected `MULTI` may already be on their way, and must not run one by one.
        self.is_in_multi |= name == "MULTI";
        if self.is_in_multi || name == "WATCH" {
            self.transaction.fail(error);
        }
    }

    fn begin(&mut self, words: &[&str]) -> Result<Next, String> {
        parse::check_milestone(words, self.milestone)?;

        match *words {
            [name @ ("EXEC" | "DISCARD")] if !self.is_in_multi => {
                return Err(format!("ERR {name} without MULTI"));
            }
            ["EXEC"] => return Ok(self.exec()),
            ["DISCARD"] => drop(self.end_transaction()),
            // As in Redis, these two errors do not abort the transaction.
            ["MULTI"] if self.is_in_multi => {
                return Ok(Next::Reply(Value::Error(NESTED_MULTI.into())));
            }
            ["WATCH", _, ..] if self.is_in_multi => {
                return Ok(Next::Reply(Value::Error(WATCH_IN_MULTI.into())));
            }
            _ if self.is_in_multi => return self.queue(words),

            ["MULTI"] => self.is_in_multi = true,
            ["WATCH", _, ..] => return self.watch(&words[1..]),
            ["UNWATCH"] => drop(self.end_transaction()),

            ["READONLY"] => self.reads_stale = self.milestone >= STALE_READS && !self.is_redis_rs,
            ["READWRITE"] => self.reads_stale = false,
            ["GET", key] if self.reads_stale => return self.begin(&["GETSTALE", key]),

            // Only `DEL` tells whether a key existed, so it must work for a value of any size.
            ["DEL", _] => return Ok(self.send(parse::command(words)?, Origin::Alone)),
            _ => return Ok(self.send_within_limit(parse::command(words)?)),
        }
        Ok(Next::Reply(OK))
    }

    fn send(&mut self, command: Command, origin: Origin) -> Next {
        let request = command.request.clone();
        self.pending = Some(Pending::Command(command, origin));
        Next::Ask(request)
    }

    fn send_within_limit(&mut self, command: Command) -> Next {
        match &command.request {
            Request::Transaction(_, steps) => {
                self.send_steps(steps.clone(), Pending::Command(command, Origin::Alone))
            }
            _ => self.send(command, Origin::Alone),
        }
    }

    fn send_steps(&mut self, steps: Vec<Step>, pending: Pending) -> Next {
        self.follow(Measurement::begin(steps), pending)
    }

    fn follow(&mut self, progress: Progress, pending: Pending) -> Next {
        match progress {
            Progress::Read(measurement, request) => {
                self.pending = Some(Pending::Size(measurement, Box::new(pending)));
                Next::Ask(request)
            }
            Progress::Fits(steps) => {
                self.pending = Some(pending);
                Next::Ask(Request::Transaction(NO_ID, steps))
            }
            Progress::TooLarge(error) => self.refuse(&pending, error),
        }
    }

    fn refuse(&mut self, pending: &Pending, error: String) -> Next {
        Next::Reply(match pending {
            Pending::Exec(_) => aborted(&error),
            // The values have changed since `EXEC` was measured.
            Pending::Explanation(_) => CONFLICT,
            Pending::Watch(_) => {
                self.transaction.fail(&error);
                Value::Error(error)
            }
            _ => Value::Error(error),
        })
    }

    fn watch(&mut self, keys: &[&str]) -> Result<Next, String> {
        let watched = &self.transaction.watched;
        let mut keys = BTreeSet::from_iter(keys.iter().map(|&key| key.to_owned()));
        keys.retain(|key| !watched.contains_key(key));
        check_length(watched.len() + keys.len())?;

        let reads = keys.iter().cloned().map(Step::Get).collect();
        Ok(self.send_steps(reads, Pending::Watch(keys)))
    }

    fn queue(&mut self, words: &[&str]) -> Result<Next, String> {
        if !self.transaction.commands.is_empty() {
            require(TRANSACTIONS, self.milestone, SEVERAL_COMMANDS)?;
        }

        let command = match *words {
            ["PING"] => Command::PING,
            [name, ..] if parse::usage(name).is_none() => return Err(not_in_multi(name)),
            _ => parse::command(words)?,
        };
        let steps = command.steps().ok_or_else(|| not_in_multi(words[0]))?;
        self.transaction.queue(command, steps)?;
        Ok(Next::Reply(Value::Status("QUEUED")))
    }

    fn end_transaction(&mut self) -> Transaction {
        self.is_in_multi = false;
        mem::take(&mut self.transaction)
    }

    fn exec(&mut self) -> Next {
        let mut transaction = self.end_transaction();
        if let Some(error) = &transaction.error {
            return Next::Reply(aborted(error));
        }
        if transaction.has_conflict {
            return Next::Reply(CONFLICT);
        }

        if self.milestone >= TRANSACTIONS {
            return self.send_steps(transaction.steps(), Pending::Exec(transaction));
        }
        match transaction.commands.pop() {
            Some(only) if only.format == Format::Pong => Origin::Multi.reply(PONG),
            Some(only) => self.send(only, Origin::Multi),
            None => Next::Reply(Value::Array(Some(Vec::new()))),
        }
    }

    /// Returns `None` if the response does not fit the request.
    fn resume(&mut self, response: &Response) -> Option<Next> {
        match (self.pending.take()?, response) {
            (Pending::Size(measurement, pending), Response::Value(value)) => {
                Some(self.follow(measurement.resume(value.as_deref()), *pending))
            }
            (Pending::Command(command, origin), _) => {
                self.resume_command(&command, origin, response)
            }

            (Pending::Watch(keys), Response::Values(values)) if keys.len() == values.len() => {
                let pairs = keys.iter().cloned().zip(values.clone());
                Some(match self.transaction.watch(pairs) {
                    Ok(()) => Next::Reply(OK),
                    Err(error) => self.refuse(&Pending::Watch(keys), error),
                })
            }
            (pending, _) if pending.is_for_watch() => {
                self.on_failure(Some("WATCH"));
                None
            }

            (Pending::Exec(transaction), Response::Values(values)) => {
                transaction.replies(values).map(Next::Reply)
            }
            (Pending::Exec(transaction), Response::Rejected) => self.on_rejection(transaction),
            (Pending::Explanation(transaction), Response::Values(values)) => {
                Some(Next::Reply(transaction.explain_rejection(values)))
            }
            (Pending::RejectedIncrement { amount, origin }, Response::Value(value)) => {
                let error = increment_error(value.as_deref(), amount);
                Some(origin.reply(Value::Error(error.into())))
            }
            _ => None,
        }
    }

    fn resume_command(
        &mut self,
        command: &Command,
        origin: Origin,
        response: &Response,
    ) -> Option<Next> {
        self.transaction.observe(&command.request, response);

        if let (Request::Increment(_, key, amount), Response::Rejected) =
            (&command.request, response)
        {
            let amount = *amount;
            self.pending = Some(Pending::RejectedIncrement { amount, origin });
            return Some(Next::Ask(Request::Get(key.clone())));
        }
        Some(origin.reply(command.reply(response)?))
    }

    /// `Rejected` does not say which step has failed. But clients retry after a conflict, so a key that holds no number must
    /// not look like one.
    fn on_rejection(&mut self, transaction: Transaction) -> Option<Next> {
        let has_watch = !transaction.watched.is_empty();
        match (has_watch, transaction.has_increment()) {
            (true, true) => {
                let reads = transaction.keys().into_iter().map(Step::Get).collect();
                Some(self.send_steps(reads, Pending::Explanation(transaction)))
            }
            (true, false) => Some(Next::Reply(CONFLICT)),
            (false, true) => Some(Next::Reply(aborted(CANNOT_INCREMENT))),
            (false, false) => None,
        }
    }
}

fn not_in_multi(name: &str) -> String {
    unsupported::error(name).unwrap_or_else(|| {
        format!(
            "ERR cannot queue '{name:.40}'; MULTI takes only GET, plain SET, DEL, DELETE, EXISTS, \
             MGET, MSET, plain PING and increments; for a condition, use WATCH before MULTI"
        )
    })
}
