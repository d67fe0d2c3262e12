//! Messages that the nemesis holds back without knowing yet for how long. A plan lists each as delayed, or as lost.

use super::{Event, World};
use crate::NodeId;
use crate::plan::{Fault, MessageKey};

/// The messages that are held, and those that will be.
#[derive(Default)]
pub(crate) struct Held {
    /// The node whose incoming and outgoing messages are held when they are sent.
    pub around: Option<NodeId>,
    messages: Vec<Message>,
}

struct Message {
    key: MessageKey,
    /// When it would have arrived, in microseconds.
    due: u64,
    delivery: Event,
}

impl Held {
    #[inline]
    pub(super) fn applies_to(&self, key: MessageKey) -> bool {
        self.around.is_some_and(|it| it == key.from || it == key.to)
    }

    #[cold]
    pub(super) fn add(&mut self, key: MessageKey, due: u64, delivery: Event) {
        self.messages.push(Message { key, due, delivery });
    }

    /// Returns the messages, oldest first.
    pub fn keys(&self) -> Vec<MessageKey> {
        self.messages.iter().map(|message| message.key).collect()
    }
}

impl World {
    /// Lets a held message arrive now, or when it is due.
    pub fn release(&mut self, key: MessageKey) {
        let Some(index) = self.held.messages.iter().position(|it| it.key == key) else {
            return;
        };

        let Message { due, delivery, .. } = self.held.messages.remove(index);
        self.queue.push(due.max(self.now), delivery);
        if due < self.now {
            let (message, extra) = (key, self.now - due);
            self.standing.write_down(Fault::Delay { message, extra });
        }
    }

    /// Loses the messages that are still held.
    pub fn lose_held(&mut self) {
        for Message { key, .. } in std::mem::take(&mut self.held).messages {
            self.standing.write_down(Fault::Lose { message: key });
        }
    }
}
