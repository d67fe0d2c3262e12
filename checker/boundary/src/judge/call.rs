//! A call of a student's function, up to the moment when it is made.

use std::fmt;
use std::rc::Rc;

use serde::Serialize;
use simulator::remote::{FileWrapper, Situation, abandon};
use simulator::{Context, Disk, Node, Random};

use super::object::{Object, Timer};
use super::process::Process;
use super::reply::{Reply, fail};
use crate::protocol::DiskUpdate;
use crate::wire::Outgoing;

/// A call that is being prepared. Add its arguments in order, and then [make](Call::make) it.
pub struct Call {
    name: &'static str,
    process: Rc<Process>,
    request: Outgoing,
}

impl Call {
    /// Begins a call in a process of its own.
    pub fn in_new_process(name: &'static str) -> Call {
        Call::new(name, Process::start())
    }

    /// Begins a call in the process for all that is not a node.
    pub fn in_common_process(name: &'static str) -> Call {
        Call::new(name, Process::common())
    }

    /// Begins a call in the process of `object`.
    pub fn beside(object: &Object, name: &'static str) -> Call {
        Call::new(name, Rc::clone(&object.process))
    }

    fn new(name: &'static str, process: Rc<Process>) -> Call {
        let dropped = process.dropped.take();
        let mut call = Call {
            name,
            process,
            request: Outgoing::default(),
        };
        call.value(&dropped);
        call.value(name);
        call
    }

    /// Adds a copy of a value.
    pub fn value<T: Serialize + ?Sized>(&mut self, value: &T) {
        if let Err(error) = self.request.put(value) {
            abandon(&format!(
                "an argument of {} cannot be serialized: {error}",
                self.name
            ));
        }
    }

    /// Adds a value of a student's type.
    pub fn object(&mut self, object: &Object) {
        self.held(object.number_in(&self.process));
    }

    /// Adds a timer that the process has set.
    pub fn timer(&mut self, timer: &Timer) {
        self.held(timer.number_in(&self.process));
    }

    fn held(&mut self, number: Option<u64>) {
        match number {
            Some(number) => self.value(&number),
            None => abandon(&format!("{} gets a value from another node", self.name)),
        }
    }

    /// Adds a generator. The process learns its state, but cannot change it.
    pub fn random(&mut self, random: &mut Random) {
        let state = random.state();
        let halves = state.as_chunks().0.iter().copied();
        self.value(&Vec::from_iter(halves.map(u128::from_le_bytes)));
    }

    /// Adds a disk.
    pub fn disk(&mut self, disk: &mut Disk) {
        let is_known =
            disk.version().is_some() && disk.version() == self.process.disk_version.take();
        let update: DiskUpdate = (!is_known).then(|| disk.contents());
        self.value(&update);
    }

    /// Adds a file.
    pub fn file<'a>(&mut self, file: &mut impl FileWrapper<'a>) {
        let (disk, name) = file.inner().parts();
        self.disk(disk);
        self.value(name);
    }

    /// Adds the context of a callback.
    pub fn context<N: Node>(&mut self, context: &mut Context<N>) {
        self.value(&Situation::of(context));
        self.disk(context.disk());
        self.random(context.random());
    }

    /// Makes the call.
    ///
    /// # Panics
    /// If the process fails, which fails the run.
    pub fn make(self) -> Reply {
        self.try_make().unwrap_or_else(|reason| fail(reason))
    }

    fn try_make(self) -> Result<Reply, String> {
        let response = self.process.exchange(self.request)?;
        Reply::new(self.process, response)
    }

    /// Calls a node's method that has only `&self`. A promise that must always hold asks every node
    /// after every event, so the response is used again until the node gets another call.
    pub fn look(node: &Object, name: &'static str) -> Reply {
        let process = Rc::clone(&node.process);
        let look = (name, node.number());
        let known = process.last_look.take().filter(|(last, _)| *last == look);

        let response = known.map(|(_, response)| response).unwrap_or_else(|| {
            let mut call = Call::beside(node, name);
            call.object(node);
            let response = process.exchange(call.request);
            response.unwrap_or_else(|reason| fail(reason))
        });
        process.last_look.replace(Some((look, response.clone())));
        Reply::new(process, response).unwrap_or_else(|reason| fail(reason))
    }

    /// Writes the `Debug` text of `object`. A story needs it even if the process has failed.
    pub fn debug(object: &Object, name: &'static str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut call = Call::beside(object, name);
        call.object(object);
        call.value(&f.alternate());
        let text = call.try_make().ok().and_then(Reply::text);
        f.write_str(text.as_deref().unwrap_or("…"))
    }
}
