//! What the package `faultline-boundary` needs to run a node in another process than its scenario.

use serde::{Deserialize, Serialize};

use super::driver::{Effect, effect_of};
pub use crate::basics::map_order::is_random as has_random_order;
use crate::basics::panics::catch;
pub use crate::basics::panics::panic_at;
pub use crate::basics::remote::{abandon, add_cost};
use crate::examine::classify;
use crate::node::context::Own;
pub use crate::node::disk::DiskCall;
use crate::node::store::Typed;
use crate::record::Place;
use crate::{Call, Context, Disk, File, Node, NodeId, Random, Time};

/// Makes this process confirm its scenario, instead of searching it. It has no effect once a graded
/// suite has its orders, and submitted code can run.
pub fn become_judge() {
    if !super::orders::is_untrusted() {
        crate::basics::remote::set_judge();
    }
}

/// Calls `body`. If it panics, returns where and why, and prints nothing.
///
/// It is not generic, because every student's node program would compile it again.
pub fn catch_panic(body: &mut dyn FnMut()) -> Option<Place> {
    let caught = catch(body).err()?;
    let place = caught.place.clone();
    let text = classify(caught, true, "").text;
    Some(Place { text, ..place })
}

/// Returns the call with the number that an [`Effect::Reply`] has.
pub fn numbered_call(number: u32) -> Call {
    Call::new(number as usize)
}

/// A [`File`], or a contract's type of that name that watches the syncs of one.
pub trait FileWrapper<'a> {
    /// Wraps a copy of the file.
    fn wrap(file: File<'a>) -> Self;

    /// Returns the file.
    fn inner(&mut self) -> &mut File<'a>;

    /// Does what a node's call of `sync` does.
    fn sync(&mut self);
}

impl<'a> FileWrapper<'a> for File<'a> {
    fn wrap(file: File<'a>) -> File<'a> {
        file
    }

    fn inner(&mut self) -> &mut File<'a> {
        self
    }

    fn sync(&mut self) {
        File::sync(self);
    }
}

/// What a [`Context`] tells a node, apart from its disk and its random numbers.
#[derive(Serialize, Deserialize)]
pub struct Situation {
    id: NodeId,
    incarnation: u32,
    peers: Vec<NodeId>,
    now: Time,
    actions_left: u32,
    /// Whether a story will show this callback.
    pub is_traced: bool,
}

impl Situation {
    /// Returns the situation of the running callback.
    pub fn of<N: Node>(context: &Context<N>) -> Situation {
        let own = context.own();
        Situation {
            id: own.id,
            incarnation: own.incarnation,
            peers: own.peers.to_vec(),
            now: own.now,
            actions_left: own.actions_left,
            is_traced: own.is_traced,
        }
    }
}

/// The surroundings of one callback that runs outside its simulation.
pub struct Detached<N: Node> {
    own: Own,
    store: Typed<N>,
}

impl<N: Node> Detached<N> {
    /// Prepares a callback.
    pub fn new(situation: Situation, disk: Disk, random: Random) -> Detached<N> {
        let mut own = Own::new(situation.id, 0, 0);
        own.incarnation = situation.incarnation;
        own.peers = situation.peers.into();
        own.now = situation.now;
        // The extra action exceeds the simulation's limit, so that it reports the storm itself.
        own.actions_left = situation.actions_left.saturating_add(1);
        own.disk = disk;
        own.random = random;
        let store = Typed::default();
        Detached { own, store }
    }

    /// Returns the context for the callback.
    pub fn context(&mut self) -> Context<'_, N> {
        Context::new(&mut self.own, &mut self.store)
    }

    /// Returns what the callback has done, and what it has left of its disk and its random numbers.
    pub fn finish(mut self) -> (Vec<Effect<N>>, Disk, Random) {
        let actions = std::mem::take(&mut self.own.actions).into_iter();
        let effects = actions.map(|action| effect_of(action, &mut self.own, &mut self.store));
        (effects.collect(), self.own.disk, self.own.random)
    }
}
