//! Standard input that the reader can interrupt.

use std::io::{self, Read};
use std::thread;

use tokio::sync::oneshot;

use runner::processes::block_on;

/// Standard input. Once this process has run a suite, Ctrl-C no longer ends it by itself, so a plain read would go on
/// waiting. This one fails, with the error of [`block_on`] inside.
#[derive(Debug)]
pub struct Keyboard;

impl Read for Keyboard {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let (sender, receiver) = oneshot::channel();
        let mut bytes = vec![0; buffer.len()];
        thread::spawn(move || sender.send((io::stdin().read(&mut bytes), bytes)));
        let received = block_on(receiver).map_err(io::Error::other)?;
        let (count, bytes) = received.map_err(io::Error::other)?;
        buffer.copy_from_slice(&bytes);
        count
    }
}
