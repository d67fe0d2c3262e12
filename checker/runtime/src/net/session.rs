//! The commands that are about a connection, and never reach the learner's node: handshakes and transactions.

use super::about::{About, LAST_SLOT, VERSION};
use super::budget::SMALL;
use super::deadline::Patience;
use super::decoder::Frame;
use super::{NO_PASSWORD, command_table, is_internal};
use crate::Reply;
use crate::dialog::{JsonDialog, Next, REQUEST};
use crate::membership::Reach;
use crate::resp::{array, bulk};

/// The settings of Redis that have a true value here. redis-benchmark warns without the first two.
const SETTINGS: [(&str, &str); 3] = [("save", ""), ("appendonly", "yes"), ("databases", "1")];

const LONGEST_NAME: usize = 1 << 10;

const NAME_TOO_LONG: &str = "ERR a client's name can have at most 1024 bytes";
const HELLO_USAGE: &str = "ERR use HELLO [2 | 3] [AUTH default secret] [SETNAME name]";
const NOT_ATOMIC: &str = "ERR the nodes cannot execute several commands atomically, so none of these \
    had any effect; use a pipeline without MULTI (in redis-py, transaction=False)";
const ABORTED: &str = "EXECABORT the transaction had no effect; \
    the nodes can execute only one valid command atomically, and only without WATCH";

/// What to do with a command.
pub enum Step {
    Answer(Vec<u8>),
    Quit,
    /// Have it carried out, and pass the answer to [`Session::resume`].
    Pass(Vec<String>),
}

#[derive(Default)]
enum Transaction {
    #[default]
    None,
    Empty,
    /// A single command is atomic anyway.
    Holds(Vec<Vec<u8>>),
    Refused,
    /// `EXEC` waits for the answer to the command.
    Running,
}

#[derive(Default)]
pub struct Session {
    /// Present if the client is a library, which shows by its `HELLO` or `CLIENT SETINFO`.
    library: Option<Patience>,
    id: u64,
    name: Option<String>,
    speaks_resp3: bool,
    transaction: Transaction,
    /// A client may send its transaction before it has read that `WATCH` was refused.
    wanted_to_watch: bool,
    dialog: Option<JsonDialog>,
    /// The name of the command for which the dialog awaits a response.
    dialog_command: Option<String>,
}

impl Session {
    pub fn new(id: u64, dialog: Option<JsonDialog>) -> Session {
        Session {
            id,
            dialog,
            ..Session::default()
        }
    }

    pub fn is_library(&self) -> bool {
        self.library.is_some()
    }

    pub fn patience(&self) -> Patience {
        self.library.unwrap_or(Patience::PerReply)
    }

    /// The bytes of its unfinished transaction.
    pub fn memory(&self) -> usize {
        let queued = match &self.transaction {
            Transaction::Holds(words) => words.iter().map(Vec::len).sum(),
            _ => 0,
        };
        queued + self.dialog.as_ref().map_or(0, |dialog| dialog.memory())
    }

    /// Frees a large queued command, which aborts its transaction.
    pub fn shed(&mut self) {
        if matches!(self.transaction, Transaction::Holds(_)) && self.memory() > SMALL {
            self.transaction = Transaction::Refused;
        }
    }

    pub fn take(&mut self, frame: Frame, about: &About) -> Step {
        use Transaction::{Empty, Holds, None, Refused, Running};
        let name = frame.iter().flatten().next();
        let name = name.map(|name| name.to_ascii_uppercase());
        if let Some(step) = self.offer_to_dialog(name.as_deref(), &frame) {
            return step;
        }

        let state = std::mem::take(&mut self.transaction);
        let (state, reply) = match (state, &name.unwrap_or_default()[..], frame) {
            (_, b"QUIT", _) => return Step::Quit,
            (None, b"MULTI", _) => (Empty, Reply::Ok),
            (None, b"EXEC" | b"DISCARD", _) => (None, Reply::error("ERR there was no MULTI")),
            (None, _, Ok(words)) => return self.run(words, about),
            (None, _, Err(refusal)) => (None, Reply::error(refusal)),
            (state, end @ (b"EXEC" | b"DISCARD"), _) => {
                match (state, std::mem::take(&mut self.wanted_to_watch)) {
                    _ if end == b"DISCARD" => (None, Reply::Ok),
                    (Empty, false) => (None, Reply::List(Vec::new())),
                    (Holds(words), false) => {
                        self.transaction = Running;
                        return self.run(words, about);
                    }
                    _ => (None, Reply::error(ABORTED)),
                }
            }
            (state, b"MULTI", _) => (state, Reply::error("ERR MULTI calls can not be nested")),
            (state, b"WATCH", _) => (state, Reply::error("ERR WATCH inside MULTI is not allowed")),
            (_, _, Err(refusal)) => (Refused, Reply::error(refusal)),
            (Empty, _, Ok(words)) => {
                self.transaction = Holds(words);
                return Step::Answer(b"+QUEUED\r\n".into());
            }
            _ => (Refused, Reply::error(NOT_ATOMIC)),
        };
        self.transaction = state;
        Step::Answer(reply.encode())
    }

    fn offer_to_dialog(&mut self, name: Option<&[u8]>, frame: &Frame) -> Option<Step> {
        let dialog = self.dialog.as_mut()?;
        let is_reserved = name.is_some_and(|name| name == b"QUIT" || is_internal(name));
        if is_reserved || !matches!(self.transaction, Transaction::None) {
            return None;
        }

        let name = name.map(String::from_utf8_lossy);
        let words = frame.iter().flatten().map(|word| str::from_utf8(word));
        let (Some(name), Ok(mut words)) = (&name, words.collect::<Result<Vec<_>, _>>()) else {
            dialog.on_failure(name.as_deref());
            return None;
        };

        words[0] = name;
        let next = dialog.on_command(&words)?;
        Some(self.follow_dialog(name.to_string(), next))
    }

    fn follow_dialog(&mut self, command: String, next: Next<String>) -> Step {
        match next {
            Next::Reply(value) => Step::Answer(value.encode(self.speaks_resp3)),
            Next::Ask(json) => {
                self.dialog_command = Some(command);
                Step::Pass(vec![REQUEST.to_owned(), json])
            }
        }
    }

    /// Continues with the answer to a command that was passed on.
    pub fn resume(&mut self, reply: &Reply) -> Step {
        if let (Some(dialog), Some(command)) = (&mut self.dialog, self.dialog_command.take()) {
            if let Reply::Text(Some(json)) = reply {
                let next = dialog.on_response(json.clone());
                return self.follow_dialog(command, next);
            }
            dialog.on_failure(Some(&command));
        }
        Step::Answer(self.encode(reply))
    }

    fn encode(&mut self, reply: &Reply) -> Vec<u8> {
        let bytes = self.plain(reply);
        self.finish(bytes)
    }

    fn plain(&self, reply: &Reply) -> Vec<u8> {
        match reply {
            Reply::Text(None) if self.speaks_resp3 => b"_\r\n".into(),
            reply => reply.encode(),
        }
    }

    /// `EXEC` answers with a list. An error stands alone, so that clients see a `MOVED`.
    fn finish(&mut self, answer: Vec<u8>) -> Vec<u8> {
        match std::mem::take(&mut self.transaction) {
            Transaction::Running if !answer.starts_with(b"-") => array([answer]),
            _ => answer,
        }
    }

    fn run(&mut self, mut words: Vec<Vec<u8>>, about: &About) -> Step {
        if let Some(name) = words.first_mut() {
            name.make_ascii_uppercase();
        }
        let answer = match &words[..] {
            [] => Reply::error("ERR the command is empty").encode(),
            // `redis-cli --pipe` ends with an echo of random bytes.
            [name, bytes] if name == b"ECHO" || name == b"PING" => bulk(bytes),
            _ => match words.into_iter().map(String::from_utf8).collect() {
                Err(_) => Reply::error("ERR keys and values must be UTF-8").encode(),
                Ok::<Vec<String>, _>(words) => match self.answer(&words, about) {
                    Some(answer) => answer,
                    None => return Step::Pass(words),
                },
            },
        };
        Step::Answer(self.finish(answer))
    }

    fn answer(&mut self, words: &[String], about: &About) -> Option<Vec<u8>> {
        let is = |word: &str, wanted: &str| word.eq_ignore_ascii_case(wanted);
        let reply = match (words[0].as_str(), &words[1..]) {
            ("HELLO", arguments) => return Some(self.hello(arguments)),
            ("COMMAND", []) => return Some(command_table::encode(about.service.commands)),
            ("CLUSTER", [what]) if is(what, "SLOTS") => return Some(slots(about)),
            ("CLUSTER", [what]) if is(what, "SHARDS") => return Some(self.shards(about)),
            ("CLUSTER", [what]) if is(what, "NODES") => Reply::text(about.cluster_nodes()),
            ("CLUSTER", [what]) if is(what, "MYID") => Reply::text(about.name_of(&about.own)),
            ("CLUSTER", [what]) if is(what, "INFO") => Reply::text(about.cluster_info()),
            ("CONFIG", [what, patterns @ ..]) if is(what, "GET") && !patterns.is_empty() => {
                return Some(self.settings(patterns));
            }
            ("INFO", sections) => Reply::text(about.info(sections)),
            ("PING", []) => return Some(b"+PONG\r\n".into()),
            ("CLIENT", [what, attribute, value]) if is(what, "SETINFO") => {
                if is(attribute, "LIB-NAME") {
                    self.library = Some(patience_of(value));
                }
                Reply::Ok
            }
            ("CLIENT", [what, name]) if is(what, "SETNAME") => self.set_name(name),
            ("CLIENT", [what]) if is(what, "GETNAME") => Reply::Text(self.name.clone()),
            ("CLIENT", [what]) if is(what, "ID") => Reply::Integer(self.id),
            ("SELECT", [database]) if database == "0" => Reply::Ok,
            ("SELECT", _) => Reply::error("ERR there is only database 0"),
            ("READONLY" | "READWRITE", []) => Reply::Ok,
            ("WATCH", _) => {
                self.wanted_to_watch = true;
                Reply::error("ERR the nodes cannot watch keys")
            }
            ("UNWATCH", []) => {
                self.wanted_to_watch = false;
                Reply::Ok
            }
            _ => return None,
        };
        Some(self.plain(&reply))
    }

    fn set_name(&mut self, name: &str) -> Reply {
        if name.len() > LONGEST_NAME {
            return Reply::error(NAME_TOO_LONG);
        }
        self.name = Some(name.to_owned());
        Reply::Ok
    }

    fn hello(&mut self, arguments: &[String]) -> Vec<u8> {
        let speaks_resp3 = match arguments.first().map(String::as_str) {
            None => self.speaks_resp3,
            Some("2") => false,
            Some("3") => true,
            Some(_) => return Reply::error("NOPROTO the protocol must be 2 or 3").encode(),
        };
        match arguments {
            [] | [_] => {}
            [_, option, name] if option.eq_ignore_ascii_case("SETNAME") => {
                if let error @ Reply::Error(_) = self.set_name(name) {
                    return error.encode();
                }
            }
            [_, option, _, _, ..] if option.eq_ignore_ascii_case("AUTH") => {
                return Reply::error(NO_PASSWORD).encode();
            }
            _ => return Reply::error(HELLO_USAGE).encode(),
        }
        self.speaks_resp3 = speaks_resp3;
        // A library that does not give its name could be go-redis.
        self.library.get_or_insert(Patience::PerPipeline);
        self.map([
            ("server", bulk("faultline")),
            ("version", bulk(VERSION)),
            ("proto", integer(2 + u16::from(speaks_resp3))),
            ("id", integer(self.id)),
            ("mode", bulk("standalone")),
            ("role", bulk("master")),
            ("modules", array([])),
        ])
    }

    /// A pattern is a name, or has one `*` in it.
    fn settings(&self, patterns: &[String]) -> Vec<u8> {
        let matches = |name: &str, pattern: &str| match pattern.split_once('*') {
            Some((start, end)) => name
                .strip_prefix(start)
                .is_some_and(|rest| rest.ends_with(end)),
            None => name == pattern,
        };
        let found = SETTINGS.into_iter().filter(|(name, _)| {
            patterns
                .iter()
                .any(|pattern| matches(name, &pattern.to_lowercase()))
        });
        self.map(found.map(|(name, value)| (name, bulk(value))))
    }

    /// The same as [`slots`], in the form of Redis 7.
    fn shards(&self, about: &About) -> Vec<u8> {
        let nodes = about
            .addresses()
            .into_iter()
            .enumerate()
            .map(|(index, address)| {
                let health = match about.missing_at(address) {
                    None => "online",
                    Some(peer) if peer.reach == Reach::Connecting => "loading",
                    Some(_) => "failed",
                };
                self.map([
                    ("id", bulk(about.name_of(address))),
                    ("port", integer(address.port)),
                    ("ip", bulk(&address.host)),
                    ("endpoint", bulk(&address.host)),
                    ("role", bulk(if index == 0 { "master" } else { "replica" })),
                    ("replication-offset", integer(0_u16)),
                    ("health", bulk(health)),
                ])
            });
        let range = array([0, LAST_SLOT].map(integer));
        array([self.map([("slots", range), ("nodes", array(nodes))])])
    }

    fn map<'a>(&self, pairs: impl IntoIterator<Item = (&'a str, Vec<u8>)>) -> Vec<u8> {
        let pairs = Vec::from_iter(pairs);
        let head = if self.speaks_resp3 {
            format!("%{}\r\n", pairs.len())
        } else {
            format!("*{}\r\n", 2 * pairs.len())
        };
        let items = pairs
            .into_iter()
            .flat_map(|(key, value)| [bulk(key), value]);
        head.bytes().chain(items.flatten()).collect()
    }
}

/// go-redis sends a whole pipeline again unless it has all the replies in time.
fn patience_of(library: &str) -> Patience {
    if library.starts_with("go-redis") {
        Patience::PerPipeline
    } else {
        Patience::PerReply
    }
}

fn integer(number: impl Into<u64>) -> Vec<u8> {
    Reply::Integer(number.into()).encode()
}

/// One shard has all keys.
fn slots(about: &About) -> Vec<u8> {
    let nodes = about.addresses().into_iter().map(|address| {
        array([
            bulk(&address.host),
            integer(address.port),
            bulk(about.name_of(address)),
        ])
    });
    let range = [0, LAST_SLOT].map(integer);
    array([array(range.into_iter().chain(nodes))])
}

#[cfg(test)]
mod tests {
    use simulator::NodeId;

    use super::*;
    use crate::net::Service;

    fn follower() -> About {
        let service = Service::at(&[7, 8]);
        let own = service.members.addresses[0].clone();
        let mut about = About::new(service, Some(NodeId::new(0)), own);
        about.leader = Some(NodeId::new(1));
        about.health.set(NodeId::new(1), Reach::Connected);
        about
    }

    /// The first word of each answer, and in brackets each command that is carried out. `!` is a command that is too large.
    fn talk(lines: &str) -> String {
        let about = follower();
        let mut session = Session::new(1, None);
        let answers = lines.split(", ").map(|line| {
            let words = line.split(' ').map(Vec::from).collect();
            let frame = (line != "!").then_some(words).ok_or("LARGE");
            let (done, bytes) = match session.take(frame, &about) {
                Step::Answer(bytes) => (String::new(), bytes),
                Step::Quit => (String::new(), "quit".into()),
                Step::Pass(words) => (
                    format!("[{}]", words.join(" ")),
                    session.encode(&Reply::Text(None)),
                ),
            };
            let text = String::from_utf8(bytes).unwrap();
            done + text.split_whitespace().next().unwrap()
        });
        answers.collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_transaction_is_carried_out_only_if_it_is_one_command() {
        for (lines, expected) in [
            (
                "multi, del x, exec, get x",
                "+OK +QUEUED [DEL x]*1 [GET x]$-1",
            ),
            (
                "MULTI, DEL x, DEL y, DEL z, EXEC, GET x",
                "+OK +QUEUED -ERR -ERR -EXECABORT [GET x]$-1",
            ),
            ("MULTI, !, DEL x, EXEC", "+OK -LARGE -ERR -EXECABORT"),
            ("MULTI, DEL x, !, EXEC", "+OK +QUEUED -LARGE -EXECABORT"),
            (
                "MULTI, MULTI, WATCH x, DEL x, EXEC",
                "+OK -ERR -ERR +QUEUED [DEL x]*1",
            ),
            ("MULTI, DEL x, DISCARD, EXEC", "+OK +QUEUED +OK -ERR"),
            ("MULTI, DEL x, QUIT", "+OK +QUEUED quit"),
            (
                "MULTI, EXEC, MULTI, PING, EXEC, PING",
                "+OK *0 +OK +QUEUED *1 +PONG",
            ),
            ("WATCH x, MULTI, DEL x, EXEC", "-ERR +OK +QUEUED -EXECABORT"),
            (
                "WATCH x, UNWATCH, MULTI, DEL x, EXEC",
                "-ERR +OK +OK +QUEUED [DEL x]*1",
            ),
        ] {
            assert_eq!(talk(lines), expected, "{lines}");
        }
    }

    #[test]
    fn the_cluster_is_one_shard_whose_master_is_the_leader() {
        let about = follower();
        let ask = |what: &str| {
            let answer = Session::new(1, None).answer(&["CLUSTER".into(), what.into()], &about);
            let text = String::from_utf8(answer.unwrap())
                .unwrap()
                .replace(&"0".repeat(39), "#");
            Vec::from_iter(
                text.split_terminator("\r\n")
                    .filter(|it| !it.starts_with('$')),
            )
            .join(" ")
        };
        assert_eq!(ask("myid"), "#7");
        assert_eq!(
            ask("nodes"),
            "#8 127.0.0.1:8@8 master - 0 0 1 connected 0-16383\n\
             #7 127.0.0.1:7@7 myself,slave #8 0 0 1 connected\n"
        );
        assert_eq!(
            ask("shards"),
            "*1 *4 slots *2 :0 :16383 nodes *2 \
             *14 id #8 port :8 ip 127.0.0.1 endpoint 127.0.0.1 role master replication-offset :0 health online \
             *14 id #7 port :7 ip 127.0.0.1 endpoint 127.0.0.1 role replica replication-offset :0 health online"
        );
    }

    #[test]
    fn a_library_shows_by_its_hello_or_its_name() {
        use Patience::{PerPipeline, PerReply};
        for (lines, expected) in [
            ("PING", None),
            ("HELLO 3", Some(PerPipeline)),
            ("client setinfo lib-name redis-py", Some(PerReply)),
            ("CLIENT SETINFO LIB-NAME ioredis, HELLO 3", Some(PerReply)),
            ("HELLO 3, CLIENT SETINFO LIB-NAME redis-py", Some(PerReply)),
            ("CLIENT SETINFO LIB-NAME go-redis(,go1)", Some(PerPipeline)),
        ] {
            let mut session = Session::new(1, None);
            for line in lines.split(", ") {
                session.take(Ok(line.split(' ').map(Vec::from).collect()), &follower());
            }
            assert_eq!(session.library, expected, "{lines}");
        }
    }

    #[test]
    fn only_a_successful_hello_changes_the_protocol() {
        assert_eq!(
            talk("HELLO 4, HELLO 3 AUTH a b, GET x, hello 3, GET x, HELLO 2, GET x"),
            "-NOPROTO -ERR [GET x]$-1 %7 [GET x]_ *14 [GET x]$-1"
        );
    }
}
