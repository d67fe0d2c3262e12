//! A call that the judge has sent.

use std::cell::RefCell;
use std::rc::Rc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use simulator::remote::{Situation, catch_panic};
use simulator::{Disk, Node};

use super::arguments::{Callback, Generator};
use super::held::Held;
use crate::protocol::{DiskUpdate, Ending};
use crate::wire::{Incoming, Outgoing};

/// Take its arguments in order, [run](Call::run) the function, and give back each `&mut` argument.
pub struct Call<'a> {
    request: Incoming,
    held: &'a mut Held,
    ending: Ending,
    changes: Outgoing,
    result: Outgoing,
}

/// Takes a function's result.
pub struct Returned<'a> {
    held: &'a mut Held,
    result: &'a mut Outgoing,
}

fn put<T: Serialize + ?Sized>(to: &mut Outgoing, value: &T) {
    if let Err(error) = to.put(value) {
        panic!("a message or a result cannot be serialized: {error}");
    }
}

impl<'a> Call<'a> {
    pub(super) fn new(request: Incoming, held: &'a mut Held) -> Call<'a> {
        Call {
            request,
            held,
            ending: Ending::Returned,
            changes: Outgoing::default(),
            result: Outgoing::default(),
        }
    }

    /// Drops what the judge has dropped, and returns the name of the function.
    pub(super) fn begin(&mut self) -> String {
        for number in self.value::<Vec<u64>>() {
            self.held.forget(number);
        }
        self.value()
    }

    pub(super) fn end(mut self) -> (Ending, Outgoing) {
        self.changes.append(self.result);
        (self.ending, self.changes)
    }

    /// Takes a copy of a value.
    pub fn value<T: DeserializeOwned>(&mut self) -> T {
        self.request.take().unwrap_or_else(|error| {
            panic!("a message or an argument cannot be deserialized: {error}")
        })
    }

    /// Takes a reference to a value of a student's type.
    pub fn object<T: 'static>(&mut self) -> Rc<RefCell<T>> {
        let number = self.value();
        self.held.object(number)
    }

    /// Takes a value of a student's type.
    pub fn owned_object<T: 'static>(&mut self) -> T {
        let number = self.value();
        let object = self.held.object(number);
        self.held.forget(number);
        let object = Rc::into_inner(object).expect("no other argument borrows what is moved");
        object.into_inner()
    }

    /// Takes a timer.
    pub fn timer<T: Clone + 'static>(&mut self) -> T {
        let number = self.value();
        self.held.timer(number)
    }

    /// Takes a generator.
    pub fn random(&mut self) -> Generator {
        let halves: Vec<u128> = self.value();
        let bytes = Vec::from_iter(halves.into_iter().flat_map(u128::to_le_bytes));
        Generator::new(bytes.try_into().expect("a state has two halves"))
    }

    /// Takes a disk.
    pub fn disk(&mut self) -> Disk {
        match self.value::<DiskUpdate>() {
            Some(contents) => Disk::copy_of(contents),
            None => self.held.disk.take().expect("the judge has sent the disk"),
        }
    }

    /// Takes the context of a callback.
    pub fn context<N: Node>(&mut self) -> Callback<N> {
        Callback::new(self.situation(), self.disk(), self.random())
    }

    /// Unlike its generic caller, this is not compiled again for every student.
    fn situation(&mut self) -> Situation {
        self.value()
    }

    /// Runs the function. If it panics, its arguments are still given back.
    pub fn run(&mut self, function: impl FnOnce(Returned)) {
        let mut function = Some(function);
        self.run_erased(&mut |returned| function.take().expect("it runs once")(returned));
    }

    fn run_erased(&mut self, function: &mut dyn FnMut(Returned)) {
        let panic = catch_panic(&mut || {
            function(Returned {
                held: self.held,
                result: &mut self.result,
            });
        });
        if let Some(place) = panic {
            self.ending = Ending::Panicked(place);
        }
    }

    /// Gives back a value.
    pub fn give_changed<T: Serialize>(&mut self, value: T) {
        put(&mut self.changes, &value);
    }

    /// Gives back a generator.
    pub fn give_random(&mut self, generator: Generator) {
        self.give_changed(generator.draws());
    }

    /// Gives back a disk.
    pub fn give_disk(&mut self, mut disk: Disk) {
        let calls = disk.take_calls().into_iter().map(|(_, call)| call);
        self.give_changed(Vec::from_iter(calls));
        self.held.disk = Some(disk);
    }

    /// Gives back a context.
    pub fn give_context<N: Node>(&mut self, callback: Callback<N>) {
        let (effects, generator) = callback.finish(self.held);
        self.give_changed(effects);
        self.give_random(generator);
    }
}

impl Returned<'_> {
    /// Sends a copy of the result.
    pub fn value<T: Serialize>(self, value: T) {
        put(self.result, &value);
    }

    /// Ignores the result, as the suite does.
    pub fn nothing<T>(self, _: T) {
        self.value(());
    }

    /// Keeps a value of a student's type.
    pub fn object<T: 'static>(self, object: T) {
        let number = self.held.put_object(object);
        self.value(number);
    }

    /// Keeps a value of a student's type, if there is one.
    pub fn optional_object<T: 'static>(self, object: Option<T>) {
        let number = object.map(|object| self.held.put_object(object));
        self.value(number);
    }
}
