//! Tests the promises that depend on who the members are, in random order. The simulator's own faults cannot aim at a
//! majority of the members, because only the answers show who they are.

use simulator::{NodeId, Simulation, Time, ms, secs};

use crate::Server;
use crate::api::Request::{Add, Remove};
use crate::api::{FIRST_MEMBERS, MOST_KEPT, Request, Response};
use crate::cluster::list;
use crate::operator::{ALL, N0, Operator, after, except, is_change, reign};

/// Updates the members from the calls since this time, and returns the changes that may still take effect. Returns `None`
/// if the answers do not show who the members are.
fn open_changes(op: &mut Operator, since: Time) -> Option<Vec<Request>> {
    let (mut open, mut last_answer, mut is_known) = (Vec::new(), None, true);
    let history = op.sim.history();
    for call in history.calls().filter(|it| it.called >= since) {
        let is_open = is_change(&call.request) && call.outcome.response().is_none();
        if is_open && !open.contains(&call.request) {
            open.push(call.request.clone());
        }
    }
    for (call, response, at) in history.answered().filter(|it| it.0.called >= since) {
        if let Response::Members(members) = response {
            // Changes that overlap can take effect in either order.
            is_known = last_answer <= Some(call.called);
            last_answer = last_answer.max(Some(at));
            op.members = members.iter().copied().collect();
        }
    }
    is_known.then_some(open)
}

/// Tries some majorities, if the contract says which are enough.
pub fn majorities_decide(op: &mut Operator, since: Time, tries: u64) {
    for _ in 0..tries {
        match open_changes(op, since).as_deref() {
            Some([]) => op.a_majority_is_enough(),
            Some([change]) => op.a_joint_majority_is_enough(&after(&op.members, change)),
            _ => return,
        }
    }
}

/// A change and a command succeed. Only some runs wait for the cluster to settle, because that takes seconds.
pub fn last_check(op: &mut Operator) {
    let stays = |node: &NodeId| op.sim.calls().all(|(_, it, _)| *it != Remove(*node));
    let member = FIRST_MEMBERS.into_iter().find(stays).unwrap_or(N0);
    if op.random.chance(0.85) {
        return op.recovers(member);
    }
    op.rest();
    op.recovers(member);
    match op.random.chance(0.3) {
        true => op.settles(),
        false => op.a_majority_is_enough(),
    }
}

/// Takes a few random steps, each from where the last one ended. They are not shrunk, so a story cannot take many.
pub fn any_promises(op: &mut Operator) {
    op.sim.heal();
    // Paused nodes may have calls to read.
    op.sim.run_for(ms(0));
    if op.sim.had_message_fault(op.sim.now(), Time::MAX)
        || open_changes(op, Time::ZERO) != Some(Vec::new())
    {
        return op.sim.recover();
    }
    for node in &ALL[3..*op.random.pick(&[3, 3, 4, 4, 5])] {
        change_exactly(op, Add(*node));
    }
    for _ in 0..op.random.within(2..6) {
        let outsider = except(&ALL, &op.members).first().copied();
        match (op.random.below(128), outsider) {
            (0 | 1, _) => op.settles(),
            (2, Some(node)) => {
                op.keep(&op.members.clone());
                op.sim.run_for(secs(2));
                op.newcomer_stops_nothing(node);
                op.change(Add(op.members[0]));
                op.change_among_all(Add(node));
            }
            (3, Some(node)) => {
                op.keep(&ALL);
                op.change_under_load(Add(node));
            }
            (4, _) if op.members.len() > 2 => {
                op.keep(&ALL);
                op.clients_learn_of_the_next_leader();
            }
            (5..12, _) => {
                op.write();
                op.half_is_not_enough();
                op.keep(&ALL);
            }
            (12..44, _) => a_majority_makes_a_change(op),
            (44..76, _) => {
                op.write_some();
                op.reboot_some(&ALL);
                op.a_majority_is_enough();
            }
            _ => work_is_interrupted(op),
        }
    }
    op.a_majority_is_enough();
    change_exactly(op, Add(op.members[0]));
    op.recovers(op.members[0]);
}

/// Makes a change while no other can take effect.
fn change_exactly(op: &mut Operator, change: Request) {
    let expected = after(&op.members, &change);
    op.change_among_all(change);
    op.has_members(&expected);
}

fn a_majority_makes_a_change(op: &mut Operator) {
    let (old, change) = (op.members.clone(), op.any_change());
    let new = after(&old, &change);
    let group = [op.majority_of(&old, &new), except(&new, &old)].concat();
    op.keep(&group);
    op.change(change);
    op.has_members(&new);
    if let Some((_, replaced)) = reign(op.sim, &except(&ALL, &group))
        && op.random.chance(0.1)
    {
        op.sim.run_for(ms(1));
        let _ = op.sim.ask(replaced, Add(new[0]), ms(5));
    }
}

/// One leader after another gets requests, and loses some of its followers a few steps later.
fn work_is_interrupted(op: &mut Operator) {
    op.keep(&ALL);
    let mut leader = op.write();
    op.sim.run_for(ms(*op.random.pick(&[1, 20])));
    let (since, changes) = (op.sim.now(), *op.random.pick(&[0.0, 0.5, 1.0, 1.0]));
    // The members if this leader's changes take effect, and those that stay in any case.
    let (mut wanted, mut staying) = (op.members.clone(), op.members.clone());
    let rounds = *op.random.pick(&[1, 1, 2, 2, 3]) + u64::from(changes == 0.0);
    for round in 1..=rounds {
        for _ in 0..*op.random.pick(&[0, 1, 1, 1, MOST_KEPT]) {
            op.send_write(leader);
        }
        for _ in 0..*op.random.pick(&[1, 1, 1, 2]) {
            let choices = [op.any_change(), op.any_change(), Remove(leader)];
            let change = op.pick(&choices);
            if op.random.chance(changes) && (staying.len() > 2 || matches!(change, Add(_))) {
                wanted = after(&wanted, &change);
                staying.retain(|node| change != Remove(*node));
                op.sim.request(leader, change);
            }
        }
        let steps = *op.random.pick(&[0, 0, 0, 0, 0, 1, 2, 2, 3, 3, 4]);
        op.wait_steps(steps);
        let side = match op.random.below(6) {
            0 | 1 if wanted != op.members => {
                [op.majority_of(&wanted, &wanted), vec![leader]].concat()
            }
            2 => vec![leader, op.others(leader)[0]],
            _ => vec![leader],
        };
        op.keep(&side);
        op.sim.run_for(ms(*op.random.pick(&[2, 5, 10])));
        if except(&op.members, &side).len() > op.members.len() / 2 && side.len() > 1 {
            let write = op.next_write();
            if let Ok(Response::Value(_)) = op.sim.ask(leader, write, ms(5)) {
                // Then the changes have taken effect, and the old majority must be powerless.
                op.only_one_side_works(&format!("{} at {since}", list(&op.members)));
            }
        }
        op.reboot_some(&side);
        let newest = reign(op.sim, &ALL);
        let is_replaced = |sim: &Simulation<Server>| reign(sim, &ALL) > newest;
        match op.random.below(16) {
            0 => op.sim.run_for(ms(600)),
            1..5 => {}
            5..12 if round == rounds => {}
            _ => _ = op.sim.run_until(is_replaced, ms(300)),
        }
        if let Some((_, next)) = reign(op.sim, &ALL).filter(|it| it.1 != leader) {
            (leader, wanted) = (next, op.members.clone());
        }
    }
    if op.random.chance(0.5) {
        for node in ALL {
            if reign(op.sim, &[node]).is_some() {
                op.send_write(node);
            }
        }
        op.sim.run_for(ms(10));
    }
    let tries = op.random.within(1..4);
    majorities_decide(op, since, tries);
    match open_changes(op, since).as_deref() {
        Some([]) => {}
        Some([change]) if op.random.chance(0.8) => op.change_among_all(change.clone()),
        _ => {
            op.rest();
            op.recovers(staying[0]);
        }
    }
}
