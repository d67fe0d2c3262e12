//! How two nodes prove to each other that they have the secret, without sending it.
//!
//! 1. The caller asks for a challenge, and gets a random number.
//! 2. It sends a random number of its own, says who it is and whom it wants, and adds an HMAC of
//!    all that.
//! 3. The listener checks it, and replies with its own HMAC of the same.
//!
//! The caller goes first, so that a stranger who connects gets nothing to test guesses against.

use std::io::{self, ErrorKind};
use std::time::Duration;

use ctutils::CtEq;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use simulator::NodeId;

use crate::Reply;
use crate::members::{Members, node_ids};
use crate::resp::Client;

pub const CHALLENGE: &str = "FAULTLINE.CHALLENGE";
pub const PROOF: &str = "FAULTLINE.PROOF";
/// The kind of the error with which a listener explains why it rejects a caller.
pub const REJECTED: &str = "REJECTED ";

/// Until a listener has proved itself, it can be any program.
const LONGEST_REPLY: u64 = 1 << 10;

const NOT_A_NODE: &str = "the server there is not a node, or runs release 0.1.7 or earlier";
const WRONG_SECRET: &str = "the secrets differ; give every node the same `--secret-file`";
const NO_PROOF: &str = "the server there cannot prove that it has the secret";

/// Why a process of the cluster has opened a connection.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Caller {
    /// This node sends its messages on it.
    Link(NodeId),
    /// It asks for the node's status.
    Probe,
    /// It passes on the commands of clients.
    Relay,
}

/// What both proofs cover.
struct Transcript<'a> {
    listener_nonce: &'a [u8],
    caller_nonce: &'a [u8],
    caller: &'a [u8],
    listener: &'a [u8],
}

/// The two proofs differ, so that neither can be sent back as the other.
#[derive(Clone, Copy)]
enum Side {
    Caller,
    Listener,
}

/// Connects to a node. Each step can take up to `patience`.
pub fn connect(
    members: &Members,
    caller: Caller,
    node: NodeId,
    patience: Duration,
) -> io::Result<Client> {
    // A timeout here does not show that a process is listening.
    let stream = members.addresses[node.index()].connect(patience);
    let mut client = Client::over(stream.map_err(io::Error::other)?);
    let mut ask = |words: &[&str]| match client.exchange(words, patience, LONGEST_REPLY)? {
        Reply::Text(Some(text)) => Ok(text),
        Reply::Error(error) => Err(io::Error::other(
            error.strip_prefix(REJECTED).unwrap_or(NOT_A_NODE),
        )),
        _ => Err(io::Error::new(ErrorKind::InvalidData, NOT_A_NODE)),
    };

    let (listener_nonce, caller_nonce) = (ask(&[CHALLENGE])?, nonce()?);
    let (caller, listener) = (caller.name(), describe(members, node));
    let transcript = Transcript {
        listener_nonce: listener_nonce.as_bytes(),
        caller_nonce: caller_nonce.as_bytes(),
        caller: caller.as_bytes(),
        listener: listener.as_bytes(),
    };
    let own_proof = transcript.proof(members, Side::Caller);
    let their_proof = ask(&[PROOF, &caller_nonce, &caller, &listener, &own_proof])?;

    if !transcript.is_proved(members, Side::Listener, their_proof.as_bytes()) {
        return Err(io::Error::other(NO_PROOF));
    }
    Ok(client)
}

/// Checks the arguments of a caller's [`PROOF`] at node `own`. Returns the listener's proof.
pub fn verify(
    members: &Members,
    own: NodeId,
    challenge: &str,
    arguments: &[Vec<u8>],
) -> Result<(Caller, String), String> {
    let [caller_nonce, caller, listener, proof] = arguments else {
        return Err("this is not a handshake between two nodes".to_owned());
    };
    let transcript = Transcript {
        listener_nonce: challenge.as_bytes(),
        caller_nonce,
        caller,
        listener,
    };
    if !transcript.is_proved(members, Side::Caller, proof) {
        return Err(WRONG_SECRET.to_owned());
    }

    let mut peers = node_ids(members.addresses.len());
    peers.retain(|node| *node != own);
    let links = peers.into_iter().map(Caller::Link);
    let mut callers = links.chain([Caller::Probe, Caller::Relay]);
    let actual = describe(members, own);
    match callers.find(|known| known.name().as_bytes() == caller) {
        Some(caller) if actual.as_bytes() == listener => {
            Ok((caller, transcript.proof(members, Side::Listener)))
        }
        _ => Err(format!(
            "the node there is {actual}; give every node the same `--peers`"
        )),
    }
}

/// A random number that is used once.
pub fn nonce() -> io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    Ok(hex(&bytes))
}

/// This also reveals nodes that were given different lists of peers.
fn describe(members: &Members, node: NodeId) -> String {
    let count = members.addresses.len();
    format!("{node} of {count} in `{}`", members.program)
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

impl Caller {
    fn name(self) -> String {
        match self {
            Caller::Link(node) => node.to_string(),
            Caller::Probe => "probe".to_owned(),
            Caller::Relay => "relay".to_owned(),
        }
    }
}

impl Transcript<'_> {
    fn proof(&self, members: &Members, side: Side) -> String {
        let secret = members.secret.as_deref().unwrap_or_default();
        let mut mac = Hmac::<Sha256>::new_from_slice(secret.as_bytes())
            .expect("an HMAC takes a key of any length");

        mac.update(&[side as u8]);
        for part in [
            self.listener_nonce,
            self.caller_nonce,
            self.caller,
            self.listener,
        ] {
            // With the lengths, no two transcripts give the same bytes.
            mac.update(&(part.len() as u64).to_le_bytes());
            mac.update(part);
        }
        hex(&mac.finalize().into_bytes())
    }

    fn is_proved(&self, members: &Members, side: Side, proof: &[u8]) -> bool {
        proof.ct_eq(self.proof(members, side).as_bytes()).into()
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use std::thread;

    use simulator::secs;

    use super::*;

    const SECRET: &str = "0123456789abcdef";

    fn members(secret: &str) -> Members {
        Members {
            program: "db".to_owned(),
            addresses: vec!["a".parse().unwrap(); 3],
            secret: Some(secret.to_owned()),
        }
    }

    /// What n0 makes of a proof for the challenge `1`, after it has sent `challenge`.
    fn verdict(secret: &str, side: Side, challenge: &str, names: [&str; 2]) -> Option<Caller> {
        let [caller, listener] = names.map(str::as_bytes);
        let transcript = Transcript {
            listener_nonce: b"1",
            caller_nonce: b"2",
            caller,
            listener,
        };
        let proof = transcript.proof(&members(secret), side);
        let arguments = [b"2", caller, listener, proof.as_bytes()].map(Vec::from);
        let verified = verify(&members(SECRET), NodeId::new(0), challenge, &arguments);
        verified.ok().map(|(caller, _)| caller)
    }

    #[test]
    fn a_caller_needs_the_secret_this_challenge_and_the_same_view_of_the_cluster() {
        let right = ["n2", "n0 of 3 in `db`"];
        assert_eq!(
            verdict(SECRET, Side::Caller, "1", right),
            Some(Caller::Link(NodeId::new(2)))
        );

        assert_eq!(verdict("", Side::Caller, "1", right), None);
        assert_eq!(verdict(SECRET, Side::Listener, "1", right), None);
        assert_eq!(verdict(SECRET, Side::Caller, "3", right), None);
        for (part, wrong) in [
            ("n2", "n3"),
            ("n2", "n0"),
            ("n0", "n1"),
            ("3", "9"),
            ("db", "x"),
        ] {
            let names = right.map(|name| name.replace(part, wrong));
            let names = names.each_ref().map(String::as_str);
            assert_eq!(verdict(SECRET, Side::Caller, "1", names), None, "{wrong}");
        }
    }

    #[test]
    fn a_listener_cannot_pass_by_sending_the_callers_proof_back() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let mut members = members(SECRET);
        members.addresses[0] = listener.local_addr().unwrap().into();
        let impostor = thread::spawn(move || {
            let (mut stream, mut heard) = (listener.accept().unwrap().0, String::new());
            for _ in 0..2 {
                let mut bytes = [0; 1_000];
                let count = stream.read(&mut bytes).unwrap();
                heard += str::from_utf8(&bytes[..count]).unwrap();
                let last_word = heard.lines().last().unwrap();
                stream.write_all(&Reply::text(last_word).encode()).unwrap();
            }
            heard
        });

        let error = connect(&members, Caller::Probe, NodeId::new(0), secs(600)).unwrap_err();
        assert_eq!(error.to_string(), NO_PROOF);
        assert!(!impostor.join().unwrap().contains(SECRET));
    }
}
