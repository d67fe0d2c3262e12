//! Keeps the deadlines of clients while a node's own thread is busy.
//!
//! A slow sync, a snapshot or the rewrite of a large log can take seconds. A client that heard
//! nothing in that time would send its write again.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;
use std::{io, thread};

use simulator::ms;

use super::Sockets;

const CHECK_EVERY: Duration = ms(100);
/// Lets the owner take the lock back.
const BREATHER: Duration = ms(1);

/// Sockets that another thread tends whenever their owner has neglected them.
pub struct WatchedSockets(Arc<Mutex<Sockets>>);

impl WatchedSockets {
    pub fn new(sockets: Sockets) -> io::Result<WatchedSockets> {
        let shared = Arc::new(Mutex::new(sockets));
        let watched = Arc::downgrade(&shared);
        thread::Builder::new().spawn(move || watch(&watched))?;
        Ok(WatchedSockets(shared))
    }

    /// The watchdog does nothing while the result exists.
    pub fn lock(&self) -> MutexGuard<'_, Sockets> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn watch(sockets: &Weak<Mutex<Sockets>>) {
    while let Some(sockets) = sockets.upgrade() {
        let tend = |mut sockets: MutexGuard<Sockets>| sockets.tend_if_neglected();
        let has_more_work = sockets.try_lock().is_ok_and(tend);
        drop(sockets);
        thread::sleep(if has_more_work { BREATHER } else { CHECK_EVERY });
    }
}
