//! The commands that arrive before a node's code may take them.

use std::mem;

use crate::net::{Command, START_DEADLINE, Ticket};

#[derive(Default)]
pub struct Held {
    stale_reads: Vec<Command>,
    others: Vec<Command>,
}

impl Held {
    pub fn add(&mut self, command: Command, is_stale_read: bool) {
        if is_stale_read {
            self.stale_reads.push(command);
        } else {
            self.others.push(command);
        }
    }

    pub fn has_stale_read(&self) -> bool {
        !self.stale_reads.is_empty()
    }

    pub fn take_stale_reads(&mut self) -> Vec<Command> {
        mem::take(&mut self.stale_reads)
    }

    pub fn take_all(&mut self) -> Vec<Command> {
        let mut all = self.take_stale_reads();
        all.append(&mut self.others);
        all
    }

    /// Drops the commands that can no longer begin in time, and returns their clients.
    pub fn expire(&mut self) -> Vec<Ticket> {
        let is_late = |command: &mut Command| command.since.elapsed() > START_DEADLINE;
        let stale_reads = self.stale_reads.extract_if(.., is_late);
        let late = stale_reads.chain(self.others.extract_if(.., is_late));
        late.map(|command| command.client).collect()
    }
}
