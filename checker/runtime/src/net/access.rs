//! Who may use a connection: clients present the secret with `AUTH`, and peers in their greeting.

use ctutils::CtEq;
use simulator::NodeId;

use super::{GREETING, MESSAGE};
use crate::Reply;
use crate::members::{Members, node_ids};

/// Libraries recognize the first word of each.
pub const NO_AUTH: &str = "NOAUTH send AUTH with the cluster's secret first";
const WRONG_SECRET: &str = "WRONGPASS the secret is wrong, or the user is not `default`";

/// What to do with a command.
#[derive(Debug, PartialEq)]
pub enum Admission {
    Execute,
    Reply(Reply),
    /// Reply, and close the connection.
    Reject(Reply),
}

pub struct Access {
    pub is_authenticated: bool,
    /// The node that has opened this connection.
    pub peer: Option<NodeId>,
}

/// The first command on a link. It also reveals nodes that were given different lists of peers.
pub fn greeting(members: &Members, from: NodeId, to: NodeId) -> [String; 4] {
    let secret = members.secret.as_deref().unwrap_or_default();
    [GREETING, secret, &from.to_string(), &describe(members, to)].map(str::to_owned)
}

fn describe(members: &Members, node: NodeId) -> String {
    format!(
        "{node} of {} in `{}`",
        members.addresses.len(),
        members.program
    )
}

impl Access {
    pub fn new(members: &Members) -> Access {
        Access {
            is_authenticated: members.secret.is_none(),
            peer: None,
        }
    }

    /// Checks a command that node `own`, or else the proxy, has received. Removes the credentials
    /// from a `HELLO`.
    pub fn admit(
        &mut self,
        words: &mut Vec<Vec<u8>>,
        members: &Members,
        own: Option<NodeId>,
    ) -> Admission {
        if is_at(words, 0, GREETING) {
            return match check_greeting(words, members, own) {
                Ok(peer) => {
                    (self.is_authenticated, self.peer) = (true, Some(peer));
                    Admission::Reply(Reply::Ok)
                }
                Err(problem) => Admission::Reject(Reply::Error(format!("REJECTED {problem}"))),
            };
        }
        if is_at(words, 0, MESSAGE) && self.peer.is_none() {
            return Admission::Reject(Reply::error("ERR only a peer can send messages"));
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

/// Returns the sender.
fn check_greeting(
    words: &[Vec<u8>],
    members: &Members,
    own: Option<NodeId>,
) -> Result<NodeId, String> {
    let ([_, secret, from, to], Some(own)) = (words, own) else {
        return Err("this is not a greeting between two nodes".to_owned());
    };
    if !is_secret(secret, members.secret.as_deref().unwrap_or_default()) {
        return Err("the secrets differ; give every node the same `--secret-file`".to_owned());
    }

    let actual = describe(members, own);
    let mut nodes = node_ids(members.addresses.len()).into_iter();
    let sender = nodes.find(|node| *node != own && node.to_string().as_bytes() == from);
    sender
        .filter(|_| actual.as_bytes() == to)
        .ok_or_else(|| format!("the node there is {actual}; give every node the same `--peers`"))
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

    /// Sends a command to n0, whose secret is `key`. Returns the access that it has gained.
    fn after(line: &str) -> (bool, Option<usize>) {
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
        let (may_read, may_send) = (admit("GET|x"), admit("faultline.message|1"));
        assert_eq!(may_send, access.peer.is_some());
        (may_read, access.peer.map(NodeId::index))
    }

    #[test]
    fn only_the_whole_secret_admits_a_client() {
        for line in [
            "auth|key",
            "AUTH|default|key",
            "HELLO|3|AUTH|default|key",
            "HELLO|2|SETNAME|auth|auth|default|key",
        ] {
            assert_eq!(after(line), (true, None), "{line}");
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
        ] {
            assert_eq!(after(line), (false, None), "{line}");
        }
    }

    #[test]
    fn a_peer_needs_the_secret_and_the_same_view_of_the_cluster() {
        let right = "FAULTLINE.PEER|key|n2|n0 of 3 in `db`";
        assert_eq!(after(right), (true, Some(2)));
        for (part, wrong) in [
            ("key", ""),
            ("n2", "n3"),
            ("n2", "n0"),
            ("n0", "n1"),
            ("3", "9"),
            ("db", "x"),
        ] {
            assert_eq!(after(&right.replace(part, wrong)), (false, None), "{wrong}");
        }
    }
}
