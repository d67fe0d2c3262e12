//! The student's side: a program that makes the calls that a judge sends it.
//!
//! Nothing here protects anything, because the student's code can replace all of it.

mod arguments;
mod call;
mod held;
mod probe;

use std::fs::File;
use std::io::{self, BufReader};
use std::os::fd::AsFd;

use simulator::remote::catch_panic;

pub use self::arguments::{Callback, Generator};
pub use self::call::{Call, Returned};
use self::held::Held;
pub use self::probe::{DebugProbe, WithoutDebug};
use crate::protocol::Ending;
use crate::wire::{Incoming, Outgoing};

/// Answers the calls on standard input, which is a socket, until the judge closes it. `dispatch`
/// gets the name of each function.
///
/// # Errors
/// Always, when the judge is gone.
pub fn serve(dispatch: fn(&str, &mut Call)) -> io::Result<()> {
    let socket = File::from(io::stdin().as_fd().try_clone_to_owned()?);
    let mut channel = BufReader::new(socket);
    let mut held = Held::default();

    loop {
        let request = Incoming::receive(&mut channel, usize::MAX)?;
        let mut call = Call::new(request, &mut held);
        let failure = catch_panic(&mut || {
            let name = call.begin();
            dispatch(&name, &mut call);
        });

        let (ending, rest) = match failure {
            Some(place) => (Ending::Failed(place), Outgoing::default()),
            None => call.end(),
        };
        let mut response = Outgoing::default();
        response.put(&ending).map_err(io::Error::other)?;
        response.append(rest);
        response.send(channel.get_mut())?;
    }
}
