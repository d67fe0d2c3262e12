//! The socket of a connection, with the output that the kernel has not taken yet.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::time::Instant;

use mio::event::Event;
use mio::net::TcpStream;

use super::{release_if_idle, unless_blocked};
use crate::system::SHORT_READ_DRAINS;

pub struct Stream {
    socket: TcpStream,
    pub output: Vec<u8>,
    /// If the socket may hold more bytes: the earliest time at which they can have arrived.
    readable_since: Option<Instant>,
    /// Whether the other side has closed it. No further event will say so.
    is_ending: bool,
    /// Whether all that it sent has been read.
    pub has_ended: bool,
}

impl Stream {
    pub fn new(socket: TcpStream, opened: Instant) -> Stream {
        Stream {
            socket,
            output: Vec::new(),
            readable_since: Some(opened),
            is_ending: false,
            has_ended: false,
        }
    }

    /// Takes an event that has happened at `earliest` or later.
    pub fn notice(&mut self, event: &Event, earliest: Instant) {
        // On Windows, a read that would block causes another event for writing, so that alone must
        // not cause a read.
        if !self.has_ended && (event.is_readable() || event.is_read_closed() || event.is_error()) {
            self.readable_since.get_or_insert(earliest);
        }
        self.is_ending |= event.is_read_closed();
    }

    pub fn is_readable(&self) -> bool {
        self.readable_since.is_some()
    }

    /// Reads once. Returns how many bytes there were, if any, and when they arrived.
    pub fn read(&mut self, buffer: &mut [u8]) -> io::Result<Option<(usize, Instant)>> {
        let Some(arrived) = self.readable_since.take() else {
            return Ok(None);
        };
        let Some(count) = unless_blocked(self.socket.read(buffer))? else {
            return Ok(None);
        };
        if count == 0 {
            self.has_ended = true;
            return Ok(None);
        }

        if count == buffer.len() || self.is_ending || !SHORT_READ_DRAINS {
            self.readable_since = Some(arrived);
        }
        Ok(Some((count, arrived)))
    }

    /// Hands as much output as possible to the kernel. Returns whether that has taken any.
    pub fn write(&mut self) -> io::Result<bool> {
        let before = self.output.len();
        // On Windows, only a write that would block causes an event when there is room again.
        while !self.output.is_empty()
            && let Some(count @ 1..) = unless_blocked(self.socket.write(&self.output))?
        {
            self.output.drain(..count);
        }
        release_if_idle(&mut self.output);
        Ok(self.output.len() < before)
    }

    pub fn end_output(&mut self) -> io::Result<()> {
        self.socket.shutdown(Shutdown::Write)
    }

    /// Gives up on a socket that has failed.
    pub fn abandon(&mut self) {
        (self.output, self.readable_since, self.has_ended) = (Vec::new(), None, true);
    }
}
