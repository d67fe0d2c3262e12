//! The crate's messages are protocol buffers. The simulator needs `Serialize`, and a short `Debug` text for stories.

use std::fmt;

use protobuf::Message as _;
use raft::eraftpb::{Message, MessageType};
use serde::{Deserialize, Serialize};

/// A message of the crate, as it would travel over a real network.
#[derive(Clone, Serialize, Deserialize)]
pub struct Packet {
    bytes: Vec<u8>,
    // These repeat what is in `bytes`. The search looks for rare messages, and tells them apart by variants and booleans.
    kind: Kind,
    reject: bool,
    has_entries: bool,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Kind {
    PreVote,
    PreVoted,
    Vote,
    Voted,
    Append,
    Appended,
    Heartbeat,
    Heard,
    Snapshot,
    Other,
}

impl Packet {
    pub(crate) fn encode(message: &Message) -> Packet {
        Packet {
            bytes: message.write_to_bytes().expect("no field is required"),
            kind: match message.msg_type {
                MessageType::MsgRequestPreVote => Kind::PreVote,
                MessageType::MsgRequestPreVoteResponse => Kind::PreVoted,
                MessageType::MsgRequestVote => Kind::Vote,
                MessageType::MsgRequestVoteResponse => Kind::Voted,
                MessageType::MsgAppend => Kind::Append,
                MessageType::MsgAppendResponse => Kind::Appended,
                MessageType::MsgHeartbeat => Kind::Heartbeat,
                MessageType::MsgHeartbeatResponse => Kind::Heard,
                MessageType::MsgSnapshot => Kind::Snapshot,
                _ => Kind::Other,
            },
            reject: message.reject,
            has_entries: !message.entries.is_empty(),
        }
    }

    pub(crate) fn decode(&self) -> Message {
        Message::parse_from_bytes(&self.bytes).expect("`encode` wrote it")
    }
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = self.decode();
        let mut fields = f.debug_struct(&format!("{:?}", self.kind));
        fields.field("term", &message.term);
        match self.kind {
            _ if self.reject => fields.field("reject", &true),
            Kind::Append => fields.field("entries", &message.entries.len()),
            Kind::Appended => fields.field("index", &message.index),
            _ => &mut fields,
        };
        fields.finish()
    }
}
