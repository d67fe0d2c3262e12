//! What the nodes and the proxy know about the cluster that they serve.

use crate::Contract;
use crate::dialog::{AsJson, JsonDialog};

#[derive(Clone, Copy)]
pub struct Service {
    pub first_port: u16,
    pub node_count: usize,
    pub commands: &'static [&'static str],
    pub timeout_note: Option<&'static str>,
    pub new_dialog: fn() -> Option<JsonDialog>,
}

impl Service {
    pub fn of<C: Contract>(first_port: u16) -> Service {
        Service {
            first_port,
            node_count: C::NODES,
            commands: C::COMMANDS,
            timeout_note: C::TIMEOUT_NOTE,
            new_dialog: || Some(Box::new(AsJson(C::dialog()?))),
        }
    }
}
