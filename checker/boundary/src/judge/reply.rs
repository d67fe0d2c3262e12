//! Applies what a student's function has done.

use std::any::Any;
use std::rc::Rc;
use std::time::Duration;

use serde::de::DeserializeOwned;
use simulator::record::Place;
use simulator::remote::{DiskCall, FileWrapper, numbered_call, panic_at};
use simulator::{Context, Disk, Node, Random};

use super::object::{Object, Timer};
use super::process::{Process, unique_number};
use crate::Message;
use crate::protocol::{Effect, Ending, MOST_DRAWS};
use crate::wire::Incoming;

/// The response to a call. Pass it each `&mut` argument in order, and then take the result.
pub struct Reply {
    process: Rc<Process>,
    response: Incoming,
    ending: Ending,
}

/// Fails the run, as a panic in the student's code does.
pub(super) fn fail(text: String) -> ! {
    let (file, line) = (String::new(), 0);
    panic_at(Place { file, line, text })
}

impl Reply {
    pub(super) fn new(process: Rc<Process>, mut response: Incoming) -> Result<Reply, String> {
        let ending = response.take().map_err(|error| process.reject(&error))?;
        Ok(Reply {
            process,
            response,
            ending,
        })
    }

    fn take<T: DeserializeOwned>(&mut self) -> T {
        if let Ending::Failed(place) = &self.ending {
            panic_at(place.clone());
        }
        let value = self.response.take();
        value.unwrap_or_else(|error| fail(self.process.reject(&error)))
    }

    /// Replaces a value with its copy, which the function may have changed.
    pub fn changed<T: DeserializeOwned>(&mut self, value: &mut T) {
        *value = self.take();
    }

    /// Draws as many numbers as the function has.
    pub fn random(&mut self, random: &mut Random) {
        let draws: u32 = self.take();
        for _ in 0..draws.min(MOST_DRAWS) {
            random.below(1);
        }
    }

    /// Repeats the function's calls on a disk.
    pub fn disk(&mut self, disk: &mut Disk) {
        for call in self.take::<Vec<DiskCall>>() {
            disk.repeat(call);
        }
        self.note_copy_of(disk);
    }

    /// Repeats the function's calls on a file, which gives no access to the rest of its disk.
    pub fn file<'a>(&mut self, file: &mut impl FileWrapper<'a>) {
        for call in self.take::<Vec<DiskCall>>() {
            match call {
                DiskCall::WriteFile { offset, bytes, .. } => file.inner().write_at(offset, &bytes),
                DiskCall::TruncateFile { length, .. } => file.inner().truncate(length),
                DiskCall::Sync => file.sync(),
                _ => fail("the code wrote outside its file".to_owned()),
            }
        }
        self.note_copy_of(file.inner().parts().0);
    }

    fn note_copy_of(&self, disk: &mut Disk) {
        let version = unique_number();
        disk.set_version(version);
        self.process.disk_version.set(Some(version));
    }

    /// Repeats what a callback has done with its context.
    pub fn context<N: Node<Timer = Timer>>(&mut self, context: &mut Context<N>) {
        for effect in self.take::<Vec<Effect<N::Message, N::Response>>>() {
            match effect {
                Effect::Send(to, mut message, debug) => {
                    let any: &mut dyn Any = &mut message;
                    if let Some((message, text)) = any.downcast_mut::<Message>().zip(debug) {
                        message.set_debug(text);
                    }
                    context.send(to, message);
                }
                Effect::SetTimer(micros, held) => {
                    let timer = Timer::new(&self.process, held);
                    context.set_timer(Duration::from_micros(micros), timer);
                }
                Effect::CancelTimer(held) => context.cancel_timer(Timer::new(&self.process, held)),
                Effect::Reply(call, response) => context.reply(numbered_call(call), response),
                Effect::Note(text) => context.note(text),
                Effect::Disk(call) => context.disk().repeat(call),
            }
        }
        self.note_copy_of(context.disk());
        self.random(context.random());
    }

    /// Returns the function's result.
    ///
    /// # Panics
    /// If the function did, and with the same message and location.
    pub fn value<T: DeserializeOwned>(mut self) -> T {
        if let Ending::Panicked(place) = self.ending {
            panic_at(place);
        }
        self.take()
    }

    /// Like [`Reply::value`], for a student's type.
    pub fn object(self) -> Object {
        Object::new(Rc::clone(&self.process), self.value())
    }

    /// Like [`Reply::value`], for an `Option` of a student's type.
    pub fn optional_object(self) -> Option<Object> {
        let process = Rc::clone(&self.process);
        Some(Object::new(process, self.value::<Option<u64>>()?))
    }

    pub(super) fn text(mut self) -> Option<String> {
        match self.ending {
            Ending::Returned => self.response.take().ok(),
            Ending::Panicked(_) | Ending::Failed(_) => None,
        }
    }
}
