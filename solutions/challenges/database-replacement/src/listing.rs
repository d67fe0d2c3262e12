//! What a replica tells a replacement about its keys.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use simulator::{Context, Disk, NodeId};

use super::placement::replicas;
use super::register::Register;
use super::{Ballot, Database, Message, Start, acceptor, copies};

/// About how much one page may read from the disk, and put on a link.
const BYTES_PER_PAGE: usize = 128 * 1024;
/// About what a key's ballots and call ids take. This also limits a page of tiny values.
const BYTES_PER_KEY: usize = 200;

/// A replica's report that it has nothing unfinished for a key.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Settled {
    /// The ballot that it accepted last.
    pub ballot: Ballot,
    /// Only one replica sends this, and only for a key that the replacement stores.
    pub register: Option<Register>,
}

/// Responds to `Message::List`.
pub fn answer(
    ctx: &mut Context<Database>,
    replacement: NodeId,
    start: Start,
    after: Option<String>,
) -> Message {
    let (mut page, mut settled) = (Vec::new(), BTreeMap::new());
    for (key, ballot, register) in page_after(ctx.disk(), after.as_deref()) {
        if is_settled(ctx.disk(), &key, ballot, &register) {
            let register = sends_register(ctx, replacement, &key).then_some(register);
            settled.insert(key.clone(), Settled { ballot, register });
        }
        page.push(key);
    }

    Message::Listed {
        start,
        after,
        page,
        settled,
    }
}

/// Returns this replica's next keys, in order, with what it has accepted for each.
pub fn page_after(disk: &Disk, after: Option<&str>) -> Vec<(String, Ballot, Register)> {
    let keys = acceptor::keys_from(disk, after.unwrap_or_default());
    let (mut page, mut bytes) = (Vec::new(), 0);
    for key in keys.skip_while(|key| Some(*key) == after) {
        let (ballot, register) = acceptor::accepted(disk, key);
        bytes += BYTES_PER_KEY + key.len() + register.entry.value.as_ref().map_or(0, String::len);
        page.push((key.to_owned(), ballot, register));
        if bytes >= BYTES_PER_PAGE {
            break;
        }
    }
    page
}

/// A higher promise belongs to a round whose `Accept` may still arrive. The lost machine may have
/// made that promise, too, so only a refresh can rule the round out. An older copy may be waiting
/// for one of the lost machine's hints.
pub fn is_settled(disk: &Disk, key: &str, accepted: Ballot, register: &Register) -> bool {
    let has_copy = copies::load(disk, key).version == register.entry.version;
    acceptor::promised(disk, key) == accepted && has_copy
}

/// The first of a key's other replicas sends its register.
fn sends_register(ctx: &Context<Database>, replacement: NodeId, key: &str) -> bool {
    let replicas = replicas(ctx, key);
    let first_other = replicas.iter().find(|replica| **replica != replacement);
    replicas.contains(&replacement) && first_other == Some(&ctx.id())
}
