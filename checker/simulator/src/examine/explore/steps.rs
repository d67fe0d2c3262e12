//! Which steps are possible next, and what happens in each.

use super::progress::{Progress, STEP, Tell, TimedEvent};
use crate::NodeId;
use crate::basics::random::combine;
use crate::examine::Settings;
use crate::examine::scope::Scope;
use crate::world::{Kinds, Pending, Place, SyncPoint, World};

/// The next step of a run. The numbers identify events in the queue, and are the same whenever a path is taken again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    /// The nodes start.
    Start,
    /// A pending event happens.
    Happen(u64),
    /// A timer fires, and then the next ones of its node, until the node sends a message or answers a call.
    Ticks(u64),
    /// A message is lost.
    Lose(u64),
    /// The network duplicates a message.
    Double(u64),
    /// A node crashes, with or without losing its unsynced writes.
    Crash { node: NodeId, losing: bool },
    /// A pending event happens, and its node crashes in the middle of it.
    CrashAtSync {
        sequence: u64,
        sync: SyncPoint,
        losing: bool,
    },
    /// A crashed node restarts.
    Restart(NodeId),
}

impl Step {
    /// Returns the event that happens in this step, if it does so without a fault.
    pub fn event(self, world: &World) -> Option<(Place, Pending)> {
        match self {
            Step::Happen(sequence) | Step::Ticks(sequence) => world.waiting(sequence),
            _ => None,
        }
    }

    /// Returns the node that the step affects, if any, and the number of the message that reaches it, if any. A node's
    /// message to itself does not count: it comes before everything else, so it cannot stay in flight.
    pub fn reaches(self, event: Option<(Place, Pending)>) -> (Option<NodeId>, Option<u64>) {
        match self {
            Step::Start | Step::Lose(_) | Step::Double(_) => (None, None),
            Step::Crash { node, .. } | Step::Restart(node) => (Some(node), None),
            Step::CrashAtSync { sync, .. } => (Some(sync.node), None),
            Step::Happen(_) | Step::Ticks(_) => match event {
                Some((
                    _,
                    Pending::Message {
                        from, to, contents, ..
                    },
                )) if from != to => {
                    let link = (from.index() as u64) << 32 | to.index() as u64;
                    (Some(to), Some(combine(contents, link)))
                }
                Some((_, event)) => (event.node(), None),
                None => (None, None),
            },
        }
    }
}

/// The most timers that fire in one [`Step::Ticks`].
const TICKS: usize = 1_000;

/// Returns all possible next steps within the scope.
pub(super) fn steps(
    world: &World,
    progress: &Progress,
    scope: &Scope,
    settings: &Settings,
) -> Vec<Step> {
    let pending = world.pending();
    // A node's message to itself crosses no network, so nothing comes before it.
    if let Some((place, _)) = pending.iter().find(|(_, event)| is_loopback(*event)) {
        return vec![Step::Happen(place.sequence)];
    }
    let declared = settings.faults.declared();
    let may_fail = progress.faults < scope.faults;
    let mut steps = Vec::with_capacity(pending.len());
    let mut messages = Vec::with_capacity(pending.len());
    for (Place { sequence, .. }, event) in pending {
        match event {
            Pending::Message {
                from, to, contents, ..
            } => {
                // Equal messages on the same link are interchangeable, so one of them is enough.
                if messages.contains(&(from, to, contents)) {
                    continue;
                }
                messages.push((from, to, contents));
                steps.push(Step::Happen(sequence));
                if may_fail && world.nodes.is_up(to) && !progress.doubled.contains(&sequence) {
                    if declared.has(Kinds::LOSS) {
                        steps.push(Step::Lose(sequence));
                    }
                    if declared.has(Kinds::DUPLICATION) {
                        steps.push(Step::Double(sequence));
                    }
                }
            }
            Pending::Timer { node, id } => {
                if progress.timeouts < scope.timeouts && world.nodes[node].timers.may_fire(id) {
                    steps.push(Step::Happen(sequence));
                }
            }
            Pending::Call { .. } => steps.push(Step::Happen(sequence)),
            Pending::GivingUp => {}
        }
    }
    let nodes = || (0..world.nodes.count()).map(NodeId::new);
    let all_up = nodes().all(|node| world.nodes.is_up(node));
    for node in nodes() {
        if !world.nodes.is_up(node) {
            steps.push(Step::Restart(node));
        } else if may_fail && all_up && settings.faults.may_crash(node) {
            let losing = false;
            steps.push(Step::Crash { node, losing });
            if settings.faults.may_lose_unsynced() && world.nodes[node].has_unsynced() {
                let losing = true;
                steps.push(Step::Crash { node, losing });
            }
        }
    }
    steps
}

/// Returns whether the event is a node's message to itself.
pub(super) fn is_loopback(event: Pending) -> bool {
    matches!(event, Pending::Message { from, to, .. } if from == to)
}

/// Takes a step. First calls `tell` with each event and its time.
///
/// Clients that have waited long enough give up first. If this ends all calls, the run has ended too, and the step is
/// not taken.
pub(super) fn take(world: &mut World, progress: &mut Progress, step: Step, tell: Tell<'_>) {
    match step {
        Step::Start => {}
        Step::Happen(sequence) => {
            if let Some(at) = due(world, progress, sequence, tell) {
                world.happen(sequence, at);
            }
        }
        Step::Ticks(sequence) => ticks(world, progress, sequence, tell),
        Step::CrashAtSync {
            sequence,
            sync,
            losing,
        } => {
            let Some(at) = due(world, progress, sequence, tell) else {
                return;
            };
            progress.faults += 1;
            tell(
                world,
                TimedEvent::Crash {
                    node: sync.node,
                    losing,
                    at,
                    sync: Some(sync.sync),
                },
            );
            world.nodes[sync.node].crash_in(sync, losing);
            world.happen(sequence, at);
        }
        Step::Lose(sequence) => {
            if let Some((_, event)) = world.waiting(sequence) {
                progress.faults += 1;
                tell(world, TimedEvent::Lost { event });
                world.scheduler.lose(sequence);
            }
        }
        Step::Double(sequence) => {
            if let Some((_, event)) = world.waiting(sequence) {
                progress.faults += 1;
                tell(world, TimedEvent::Doubled { event });
                progress.doubled.push(sequence);
                progress.doubled.extend(world.scheduler.double(sequence));
            }
        }
        Step::Crash { node, losing } => {
            let at = world.now() + STEP;
            if !give_up(world, progress, at) {
                return;
            }
            progress.faults += 1;
            // The crash comes before everything else at this time.
            progress.last = Place { at, sequence: 0 };
            let sync = None;
            tell(
                world,
                TimedEvent::Crash {
                    node,
                    losing,
                    at,
                    sync,
                },
            );
            world.scheduler.advance_to(at);
            world.crash(node, losing);
        }
        Step::Restart(node) => {
            let at = world.now() + STEP;
            if !give_up(world, progress, at) {
                return;
            }
            // The restart comes after everything else at this time.
            let sequence = u64::MAX;
            progress.last = Place { at, sequence };
            tell(world, TimedEvent::Restart { node, at });
            world.scheduler.advance_to(at);
            world.restart(node);
        }
    }
}

/// Takes a [`Step::Ticks`], which counts as one timeout.
fn ticks(world: &mut World, progress: &mut Progress, first: u64, tell: Tell<'_>) {
    let node = world.waiting(first).and_then(|(_, event)| event.node());
    let said = |world: &World| (world.network.messages(), world.clients.digest());
    let (before, timeouts) = (said(world), progress.timeouts);
    let mut sequence = first;
    for _ in 0..TICKS {
        take(world, progress, Step::Happen(sequence), tell);
        let is_next = |(_, event): &(Place, Pending)| match *event {
            Pending::Timer { node: own, id } => {
                Some(own) == node && world.nodes[own].timers.may_fire(id)
            }
            _ => false,
        };
        let pending = world.pending();
        let is_silent = said(world) == before && !pending.iter().any(|(_, e)| is_loopback(*e));
        match pending.into_iter().find(is_next) {
            Some((place, _)) if is_silent => sequence = place.sequence,
            _ => break,
        }
    }
    progress.timeouts = timeouts + 1;
}

/// Returns the time at which a pending event now happens, unless the run has ended before, and reports the event.
fn due(world: &mut World, progress: &mut Progress, sequence: u64, tell: Tell<'_>) -> Option<u64> {
    let (place, event) = world.waiting(sequence)?;
    let on_time = place > progress.last && !progress.doubled.contains(&sequence);
    let is_call = matches!(event, Pending::Call { .. });
    let at = if is_call && place.at <= world.now() && world.clients.has_answer_at(world.now()) {
        // A call at the same time as an answer would be concurrent with it, which would hide mistakes.
        world.now() + 1
    } else if on_time || place.at > world.now() {
        place.at
    } else {
        world.now() + STEP
    };
    if !give_up(world, progress, at) {
        return None;
    }
    if matches!(event, Pending::Timer { .. }) {
        progress.timeouts += 1;
    }
    progress.last = Place { at, sequence };
    tell(world, TimedEvent::Event { place, event, at });
    Some(at)
}

/// Returns the crashes that can happen during the step that was just taken, within the scope.
pub(super) fn crashes_within(
    world: &World,
    before: &Progress,
    step: Step,
    scope: &Scope,
    settings: &Settings,
) -> Vec<Step> {
    let Step::Happen(sequence) = step else {
        return Vec::new();
    };
    let faults = &settings.faults;
    let may_crash = |node| before.faults < scope.faults && faults.may_crash(node);
    let others_up = |node| {
        let mut others = (0..world.nodes.count()).map(NodeId::new);
        others.all(|other| other == node || world.nodes.is_up(other))
    };
    let syncs = world.nodes.latest_syncs().iter().copied();
    syncs
        .filter(|sync| may_crash(sync.node) && others_up(sync.node))
        .flat_map(|sync| {
            let kinds = sync.crashes();
            kinds
                .filter(|losing| !losing || faults.may_lose_unsynced())
                .map(move |losing| Step::CrashAtSync {
                    sequence,
                    sync,
                    losing,
                })
        })
        .collect()
}

/// Lets clients give up whose time is over at `until`. Returns whether any calls are left.
fn give_up(world: &mut World, progress: &mut Progress, until: u64) -> bool {
    while let Some(place) = world.next_giving_up(until) {
        progress.last = place;
        world.happen(place.sequence, place.at);
        if !world.clients.have_unfinished_calls() {
            return false;
        }
    }
    true
}
