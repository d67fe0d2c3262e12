//! What an exercise has to say so that its nodes can run live.
//!
//! To let an exercise run live, write a `live.rs` in its folder, with a type `Live` that implements
//! `live::Contract`. The reader's code is `crate::exercise`. A command's key is its second word,
//! and each command of a storm must map to one request. A `console` block in the file's first
//! comment goes into the README of an exported project, and so does a list under `# New commands`.
//!
//! The file belongs to no package, so format it with `rustfmt --edition 2024`. Then add the
//! exercise to the test `the_solutions_weather_a_storm` of the package `live`.

use std::fmt::Debug;

use simulator::history::{CallRecord, History, LinearizabilityError};
use simulator::{Node, NodeId, Random};

use crate::dialog::{Dialog, REQUEST};
use crate::{Reply, node_ids, wire};

pub type Request<C> = <<C as Contract>::Node as Node>::Request;
pub type Response<C> = <<C as Contract>::Node as Node>::Response;

/// The calls of a run, live or simulated.
pub type Calls<C> = History<Request<C>, Response<C>>;

/// Gets a request, and all earlier ones with their responses so far. Returns the request to send instead, if any.
pub type BeforeSending<C> =
    fn(&Request<C>, &[(&Request<C>, Option<&Response<C>>)]) -> Option<Request<C>>;

/// Translates between Redis commands and an exercise's requests, and says what its nodes promise.
pub trait Contract: 'static {
    /// The learner's node.
    type Node: Node<Request: Send, Response: Send>;

    /// One example of each command. The first writes, and the second reads.
    const EXAMPLES: &[&str];
    /// One example of each command that there is, including rare ones. Cluster clients send no others. Default: the examples.
    const COMMANDS: &[&str] = Self::EXAMPLES;
    /// The names of further commands that change nothing, besides the example that reads. Default: none.
    const READS: &[&str] = &[];
    /// What [`Contract::judge`] and [`Contract::converged`] check.
    const PROMISE: &str;
    /// The [size](Contract::size) from which the reader is warned that the nodes slow down. Default: there is no warning.
    const WARNING_SIZE: usize = usize::MAX;
    /// The number of nodes, from 2 to 10. Default: three.
    const NODES: usize = 3;
    /// The sizes, from 1 to 10, of a cluster whose nodes are started one by one. Default: only
    /// [`Contract::NODES`].
    const SIZES: &[usize] = &[Self::NODES];
    /// Added to every `TIMEOUT` error, to say when the contract lets a call wait. Default: nothing.
    const TIMEOUT_NOTE: Option<&str> = None;
    /// How many nodes can be unavailable while the others still serve every command. With more,
    /// `CLUSTER INFO` reports a failure. Default: any minority.
    const TOLERATED_FAILURES: Option<usize> = None;
    /// Lets a storm's requests depend on earlier responses, even while a failure is shrunk. It works like
    /// [`simulator::Specification::before_sending`]. Default: requests are sent as they were drawn.
    const BEFORE_SENDING: Option<BeforeSending<Self>> = None;
    /// Whether a panic in [`Contract::judge`] means a broken promise, so that it can call a suite's checks. Default: no.
    const JUDGE_ASSERTS: bool = false;
    /// Whether a node that has lost its disk can be replaced in a cluster of three or more. Its
    /// replacement must [rebuild](Node::is_rebuilding). Default: no.
    const REPLACEABLE: bool = false;
    /// The name of an earlier program whose cluster this one can take over, node by node. Both
    /// then use that name in their data folders and toward their peers. Default: there is none.
    const CONTINUES: Option<&str> = None;

    /// Creates a node.
    fn node(id: NodeId) -> Self::Node;

    /// Whether the node may be killed. Nodes with the same answer must be interchangeable. Default: yes, and it restarts.
    fn kill(_id: NodeId) -> Kill {
        Kill::AndRestart
    }

    /// The term in which the node believes that it leads. Default: none.
    fn leads(_id: NodeId, _node: &Self::Node) -> Option<u64> {
        None
    }

    /// Creates the state of a new connection, which sees each of its commands first. Default: there is none.
    fn dialog() -> Option<Box<dyn Dialog<Request<Self>, Response<Self>>>> {
        None
    }

    /// What to do when node `at` gets a command, whose first word is in upper case. `None` if there is no such command.
    fn command(at: NodeId, words: &[&str]) -> Option<Then<Request<Self>>>;

    /// What to do with the node's response to the command with this name.
    fn response(command: &str, response: Response<Self>) -> Then<Request<Self>>;

    /// The same, for commands whose options change their answer. Default: [`Contract::response`].
    fn response_to(words: &[&str], response: Response<Self>) -> Then<Request<Self>> {
        Self::response(words.first().unwrap_or(&""), response)
    }

    /// A form of the request that takes effect once, however often it is sent with this session and number. With it, the proxy
    /// can go on after a node has failed to answer. Default: there is none.
    fn once(_session: u64, _number: u64, _request: &Request<Self>) -> Option<Request<Self>> {
        None
    }

    /// Whether the request is a read that needs no majority. It then never waits behind another
    /// client's command. Default: it is not.
    fn is_stale_read(_request: &Request<Self>) -> bool {
        false
    }

    /// If the request would add data to this node: the [size](Contract::size) from which it is refused, and a request that the
    /// node answers at once with all its data. Default: there is no limit.
    fn capacity(_node: &Self::Node, _request: &Request<Self>) -> Option<(usize, Request<Self>)> {
        None
    }

    /// How many bytes the data in that answer counts as.
    fn size(_contents: &Response<Self>) -> usize {
        0
    }

    /// Whether the request could make that data larger. If not, even a full node accepts it. Default: it could.
    fn grows(_contents: &Response<Self>, _request: &Request<Self>) -> bool {
        true
    }

    /// A command of the storm that writes. No other gets the same `number`, which counts from 1. Default: `SET x number`.
    fn write(_random: &mut Random, number: u64) -> String {
        format!("SET x {number}")
    }

    /// A command of the storm that reads, and that every node accepts. Default: the example.
    fn read(_random: &mut Random) -> String {
        Self::EXAMPLES[1].to_owned()
    }

    /// A request that the storm sends to any node in place of [`Contract::write`]'s command. Default: none.
    fn write_request(_random: &mut Random, _number: u64) -> Option<Request<Self>> {
        None
    }

    /// A request that the storm sends to any node in place of [`Contract::read`]'s command. Default: none.
    fn read_request(_random: &mut Random) -> Option<Request<Self>> {
        None
    }

    /// Judges what clients saw. It must not rely on deadlines, since a real machine keeps none.
    ///
    /// # Errors
    /// If the promise is broken, or if that cannot be decided.
    fn judge(calls: &Calls<Self>) -> Result<(), Objection>;

    /// Judges how the nodes answer a read, some time after the last fault and the last write. Default: anything goes.
    ///
    /// # Errors
    /// What is wrong, for now.
    fn converged(_answers: &[Response<Self>]) -> Result<(), String> {
        Ok(())
    }
}

/// Whether the contract lets a node crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kill {
    /// It never crashes.
    Never,
    /// It can crash, but does not come back.
    ForGood,
    /// It can crash and restart.
    AndRestart,
}

/// The next step for a client's command.
#[derive(Debug)]
pub enum Then<Q> {
    /// Give the node this request.
    Ask(Q),
    /// Answer the client.
    Reply(Reply),
    /// Send the client to this node.
    Redirect(NodeId),
}

/// Why a history does not pass.
#[derive(Debug)]
pub enum Objection {
    /// It breaks the promise, for this reason.
    Broken(String),
    /// It is too hard to judge.
    Undecided,
}

impl From<LinearizabilityError> for Objection {
    fn from(error: LinearizabilityError) -> Objection {
        match error {
            LinearizabilityError::Violated(violation) => Objection::Broken(violation.to_string()),
            LinearizabilityError::Undecided(_) => Objection::Undecided,
        }
    }
}

/// Asks for `request` if `word` is a number, and otherwise tells the client that it is not.
pub fn number<Q>(word: &str, request: impl FnOnce(u64) -> Q) -> Then<Q> {
    match word.parse() {
        Ok(number) => Then::Ask(request(number)),
        Err(_) => Then::Reply(Reply::error(
            "ERR the value must be a whole number, 0 or more",
        )),
    }
}

/// Whether `first` was answered before `second` was made.
pub fn is_before<Q, R>(first: &CallRecord<Q, R>, second: &CallRecord<Q, R>) -> bool {
    first
        .outcome
        .answered_at()
        .is_some_and(|at| at < second.called)
}

/// The usual [`Contract::converged`].
///
/// # Errors
/// If the answers differ.
pub fn all_equal<R: Debug + PartialEq>(answers: &[R]) -> Result<(), String> {
    match answers.windows(2).all(|pair| pair[0] == pair[1]) {
        true => Ok(()),
        false => Err(format!(
            "Expected the nodes to agree eventually; they returned {answers:?}."
        )),
    }
}

pub(crate) fn strs(words: &[String]) -> Vec<&str> {
    words.iter().map(String::as_str).collect()
}

/// The names of the commands that change nothing.
pub(crate) fn read_names<C: Contract>() -> impl Iterator<Item = &'static str> {
    let example = C::EXAMPLES[1].split(' ').take(1);
    example.chain(C::READS.iter().copied())
}

pub(crate) fn is_read<C: Contract>(words: &[String]) -> bool {
    read_names::<C>().any(|name| words.first().is_some_and(|first| first == name))
}

/// The request that a dialog has sent as this command, if it is one.
pub(crate) fn dialog_request<C: Contract>(words: &[String]) -> Option<Request<C>> {
    match words {
        [name, json] if name == REQUEST && C::dialog().is_some() => wire::decode(json).ok(),
        _ => None,
    }
}

/// Whether a command asks for a [stale read](Contract::is_stale_read).
pub(crate) fn is_stale_read<C: Contract>(words: &[String]) -> bool {
    let then = dialog_request::<C>(words)
        .map(Then::Ask)
        .or_else(|| C::command(NodeId::new(0), &strs(words)));
    matches!(then, Some(Then::Ask(request)) if C::is_stale_read(&request))
}

/// Whether a command can be relayed again if its answer is lost.
pub fn is_repeatable<C: Contract>(words: &[String]) -> bool {
    if let Some(request) = dialog_request::<C>(words) {
        return C::once(0, 0, &request).is_some();
    }

    let has_id = |node| match C::command(node, &strs(words)) {
        Some(Then::Ask(request)) => C::once(0, 0, &request).is_some(),
        _ => true,
    };
    is_read::<C>(words) || node_ids(C::NODES).into_iter().all(has_id)
}
