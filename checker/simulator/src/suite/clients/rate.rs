//! A contract's limit on how fast clients send some kind of request.

use super::deadline::Predicate;
use crate::node::payload::Payload;
use crate::world::{CallState, World};

/// At most `most` such requests in any `period` microseconds.
pub(crate) struct Rate {
    pub most: usize,
    pub period: u64,
    pub applies_to: Predicate,
}

impl Rate {
    /// Returns whether this request may be sent now. The calls so far must be in the order of their times.
    pub fn allows(&self, world: &World, request: &dyn Payload) -> bool {
        let is_recent = |call: &&CallState| call.earliest + self.period > world.now();
        let recent = world.calls().iter().rev().take_while(is_recent);
        !(self.applies_to)(request)
            || recent.filter(|it| (self.applies_to)(&*it.request)).count() < self.most
    }

    /// Returns whether a run has kept to the limit. Shrinking moves calls, so it may not have.
    pub fn is_kept(&self, world: &World) -> bool {
        let calls = world.calls().iter();
        let limited = calls.filter(|call| (self.applies_to)(&*call.request));
        let mut times = Vec::from_iter(limited.filter_map(|it| Some(it.called?.as_micros())));
        times.sort_unstable();
        let mut windows = times.windows(self.most + 1);
        windows.all(|window| window[self.most] - window[0] >= self.period)
    }
}
