//! Who may use a connection: clients present the secret with `AUTH`, and peers prove it in a
//! [handshake](super::handshake).

use ctutils::CtEq;
use simulator::NodeId;

use super::handshake::{self, CHALLENGE, Caller, PROOF, REJECTED};
use super::{MESSAGE, RELAY, STATUS};
use crate::Reply;
use crate::dialog::REQUEST;
use crate::members::Members;

/// Libraries recognize the first word of each.
pub const NO_AUTH: &str = "NOAUTH send AUTH with the cluster's secret first";
const WRONG_SECRET: &str = "WRONGPASS the secret is wrong, or the user is not `default`";

/// What to do with a command.
#[derive(Debug, PartialEq)]
pub enum Admission {
    Execute,
    Reply(Reply),
    /// Reply to a step of a handshake, which does not count as a command.
    Handshake(Reply),
    /// Reply, and close the connection.
    Reject(Reply),
}

pub struct Access {
    pub is_authenticated: bool,
    /// Present once a handshake has succeeded.
    pub caller: Option<Caller>,
    /// Present during a handshake.
    challenge: Option<String>,
}

impl Access {
    pub fn new(members: &Members) -> Access {
        Access {
            is_authenticated: members.secret.is_none(),
            caller: None,
            challenge: None,
        }
    }

    pub fn is_client(&self) -> bool {
        self.is_authenticated && self.caller.is_none() && self.challenge.is_none()
    }

    /// Checks a command that node `own`, or else the proxy, has received. Removes the credentials
    /// from a `HELLO`.
    pub fn admit(
        &mut self,
        words: &mut Vec<Vec<u8>>,
        members: &Members,
        own: Option<NodeId>,
    ) -> Admission {
        let challenge = self.challenge.take();
        if is_at(words, 0, CHALLENGE) || is_at(words, 0, PROOF) {
            return match self.shake_hands(challenge, words, members, own) {
                Ok(text) => Admission::Handshake(Reply::text(text)),
                Err(problem) => Admission::Reject(Reply::Error(format!("{REJECTED}{problem}"))),
            };
        }
        if self.is_forbidden(words) {
            return Admission::Reject(Reply::error("ERR only a node can send this command"));
        }

        let Some(secret) = &members.secret else {
            return Admission::Execute;
        };
        if is_at(words, 0, "AUTH") {
            return Admission::Reply(self.log_in(&words[1..], secret));
        }
        if let Some(credentials) = take_from_hello(words)
            && let error @ Reply::Error(_) = self.log_in(&credentials, secret)
        {
            return Admission::Reply(error);
        }

        if self.is_authenticated || is_at(words, 0, "QUIT") {
            Admission::Execute
        } else {
            Admission::Reply(Reply::error(NO_AUTH))
        }
    }

    /// Returns the challenge, or else this node's proof. A challenge is good for one attempt.
    fn shake_hands(
        &mut self,
        challenge: Option<String>,
        words: &[Vec<u8>],
        members: &Members,
        own: Option<NodeId>,
    ) -> Result<String, String> {
        let own = own.ok_or("this is the proxy, and not a node")?;
        if is_at(words, 0, CHALLENGE) {
            let nonce = handshake::nonce().map_err(|error| error.to_string())?;
            return Ok(self.challenge.insert(nonce).clone());
        }

        let challenge = challenge.ok_or("a proof needs a challenge")?;
        let (caller, proof) = handshake::verify(members, own, &challenge, &words[1..])?;
        (self.is_authenticated, self.caller) = (true, Some(caller));
        Ok(proof)
    }

    /// These commands would get past the limits on clients.
    fn is_forbidden(&self, words: &[Vec<u8>]) -> bool {
        let allowed = self.caller.map(|caller| match caller {
            Caller::Link(_) => MESSAGE,
            Caller::Probe => STATUS,
            Caller::Relay => RELAY,
        });
        let mut internal = [MESSAGE, STATUS, RELAY, REQUEST].into_iter();
        internal.any(|name| is_at(words, 0, name) && allowed != Some(name))
    }

    fn log_in(&mut self, credentials: &[Vec<u8>], secret: &str) -> Reply {
        let is_right = match credentials {
            [given] => is_secret(given, secret),
            [user, given] => user == b"default" && is_secret(given, secret),
            _ => return Reply::error("ERR wrong number of arguments; use AUTH secret"),
        };
        if !is_right {
            return Reply::error(WRONG_SECRET);
        }

        self.is_authenticated = true;
        Reply::Ok
    }
}

/// In `HELLO 3 AUTH user secret SETNAME name`, the two options can come in either order.
fn take_from_hello(words: &mut Vec<Vec<u8>>) -> Option<Vec<Vec<u8>>> {
    let start = if is_at(words, 2, "SETNAME") { 4 } else { 2 };
    let has_them =
        is_at(words, 0, "HELLO") && is_at(words, start, "AUTH") && words.len() >= start + 3;
    has_them.then(|| words.drain(start..start + 3).skip(1).collect())
}

fn is_at(words: &[Vec<u8>], index: usize, name: &str) -> bool {
    let word = words.get(index);
    word.is_some_and(|word| word.eq_ignore_ascii_case(name.as_bytes()))
}

/// Does not stop at the first difference, whose position the response time would give away.
fn is_secret(given: &[u8], secret: &str) -> bool {
    given.ct_eq(secret.as_bytes()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends a command to n0, whose secret is `key`. Returns whether that has admitted a client.
    fn admits(line: &str) -> bool {
        let members = Members {
            program: "db".to_owned(),
            addresses: vec!["a".parse().unwrap(); 3],
            secret: Some("key".to_owned()),
        };
        let mut access = Access::new(&members);
        let mut admit = |line: &str| {
            let mut words = line.split('|').map(Vec::from).collect();
            access.admit(&mut words, &members, Some(NodeId::new(0))) == Admission::Execute
        };

        admit(line);
        for name in [MESSAGE, STATUS, RELAY, REQUEST] {
            assert!(!admit(&format!("{}|1", name.to_lowercase())));
        }
        admit("GET|x")
    }

    #[test]
    fn only_the_whole_secret_admits_a_client() {
        for line in [
            "auth|key",
            "AUTH|default|key",
            "HELLO|3|AUTH|default|key",
            "HELLO|2|SETNAME|auth|auth|default|key",
        ] {
            assert!(admits(line), "{line}");
        }
        for line in [
            "AUTH",
            "AUTH|",
            "AUTH|ke",
            "AUTH|keys",
            "AUTH|kex",
            "AUTH|root|key",
            "HELLO|3",
            "HELLO|3|AUTH|key",
            "FAULTLINE.RELAY|1|1|GET|x",
            "FAULTLINE.CHALLENGE",
            "FAULTLINE.PROOF|1|n2|n0 of 3 in `db`|key",
            "FAULTLINE.PEER|key|n2|n0 of 3 in `db`",
        ] {
            assert!(!admits(line), "{line}");
        }
    }
}
