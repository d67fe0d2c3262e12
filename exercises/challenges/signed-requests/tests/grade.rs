//! How signed-requests is graded. The suite sees requests, responses and the envelopes.

use std::collections::BTreeMap;
use std::time::Duration;

use signed_requests::api::Edit::*;
use signed_requests::api::Request::{AddKey, Deliver, Retire, Seal};
use signed_requests::api::Response::{Accepted, Done, Missing, Rejected, TimedOut};
use signed_requests::api::*;
use signed_requests::{Bank, Shop};
use simulator::history::CallRecord;
use simulator::{AnyNode, Blame, Deadline, Faults, Generator, NodeId, Simulation, Specification};
use simulator::{Workload, broken, ms, secs, specification};

type Machine = AnyNode<Message, Request, Response>;
type Call = CallRecord<Request, Response>;

const KEYS: [Key; 4] = [FIRST_KEY, 0, 2, 3];

fn contract() -> Specification<Machine> {
    let deadline = Deadline::new("requests are answered immediately", ms(0)).despite_faults();
    let machine = |id| match id {
        SHOP => AnyNode::new(Shop::default()).only_from(ATTACKER),
        ATTACKER => AnyNode::new(Attacker::default()),
        _ => AnyNode::new(Bank::default()).only_from(ATTACKER),
    };
    specification(machine)
        .names(&["shop", "attacker", "bank"])
        .requests(|g| request(g, 0.0))
        .max_requests(200)
        .max_rate(200, secs(1), |it| matches!(it, Seal { .. }))
        .faults(crashes().skew(MAX_SKEW))
        .safety(responses_are_right)
        .deadline(deadline.only(|it| !matches!(it, Deliver(..))))
}

fn crashes() -> Faults {
    Faults::none().crashes_of(2, [SHOP, BANK]).lose_unsynced()
}

/// Draws a request, given how likely the operator is to change a key.
fn request(g: &mut Generator<Machine>, rotation: f64) -> Option<Request> {
    if g.node() == ATTACKER {
        // In a large run, the deliveries follow the refunds in step, or the bank would see only a part of them.
        if g.size() > 200
            && g.random().chance(0.7)
            && let Some(id) = next_undelivered(g)
        {
            return Some(Deliver(id, Intact));
        }
        let id = (0..8).find_map(|_| match g.retry()? {
            Seal { id, .. } | Deliver(id, _) => Some(*id),
            _ => None,
        })?;
        let by = *g.random().pick(&[1, 1, 1_000, 1 << 32, 1 << 63, u64::MAX]);
        let field = g.random().pick([Id, Amount, Stamp, Shift].as_slice())(by);
        // Plain replays come first, because padding distracts from most bugs.
        let replay = if g.number() < 8 { Intact } else { Padded };
        let edit = *g.random().pick(&[field, field, Unsigned, Forged, replay]);
        return Some(Deliver(id, *g.random().pick(&[Intact, edit])));
    }
    let (id, amount, key) = (g.unique(), g.value(), *g.random().pick(&KEYS));
    match g.random().chance(rotation) {
        true => Some(*g.random().pick(&[AddKey(key), AddKey(key), Retire(key)])),
        false => (g.node() == SHOP).then_some(Seal { id, amount }),
    }
}

/// Returns the oldest recent refund whose envelope the attacker has not delivered intact.
fn next_undelivered(g: &Generator<Machine>) -> Option<u64> {
    let (mut delivered, mut oldest) = (Vec::new(), None);
    for request in g.earlier().rev().take(40) {
        match *request {
            Deliver(id, Intact) => delivered.push(id),
            Seal { id, .. } if !delivered.contains(&id) => oldest = Some(id),
            _ => {}
        }
    }
    oldest
}

/// Seals refunds at a steady rate. Some are held back, and envelopes of every age are delivered.
fn steady_refunds(w: &mut Workload<Request>, gaps: &[Duration]) {
    let gap = *w.random().pick(gaps);
    for id in 0..w.size() as u64 {
        w.ask(0, SHOP, Seal { id, amount: 5 });
        w.wait(ms(2));
        if w.random().chance(0.7) {
            w.ask(1, ATTACKER, Deliver(id, Intact));
        }
        w.wait(gap);
        let older = w.random().below(id + 1);
        w.ask(2, ATTACKER, Deliver(older, Intact));
    }
}

/// Returns whether a node held a key throughout a call, or `None` if a race or a crash hides that.
fn holds(changes: &[&Call], node: NodeId, key: Key, call: &Call) -> Option<bool> {
    let is_relevant =
        |it: &Call| it.node == node && [AddKey(key), Retire(key)].contains(&it.request);
    match changes
        .iter()
        .rfind(|it| is_relevant(it) && !call.precedes(it))
    {
        Some(last) => last.precedes(call).then_some(last.request == AddKey(key)),
        None => Some(key == FIRST_KEY),
    }
}

fn responses_are_right(sim: &Simulation<Machine>) {
    let history = sim.history_by_arrival();
    let is_change = |it: &&Call| matches!(it.request, AddKey(_) | Retire(_));
    let changes = Vec::from_iter(history.calls().filter(is_change));
    let attacker = sim.node(ATTACKER).and_then(AnyNode::get::<Attacker>);
    // For each id, the `Seal` and then the deliveries that the bank could accept.
    let mut refunds = BTreeMap::<u64, Vec<&Call>>::new();
    for call in history.calls() {
        if let Seal { id, amount } = call.request {
            let envelope = attacker.and_then(|it| it.envelopes.get(&id));
            let sent = envelope.map_or(amount, |it| it.amount);
            assert!(sent == amount, "Expected the amount {amount}; got {sent}.");
            refunds.insert(id, vec![call]);
        }
        match (call.request, call.outcome.response()) {
            (Deliver(id, edit), _) => {
                if let Some(earlier) = refunds.get_mut(&id) {
                    judge(sim, &changes, earlier, call, edit);
                    earlier.extend(matches!(edit, Intact | Padded).then_some(call));
                }
            }
            (_, None | Some(Done)) => {}
            (request, Some(other)) => panic!("Expected Done for {request:?}; got {other:?}."),
        }
    }
}

fn judge(sim: &Simulation<Machine>, changes: &[&Call], earlier: &[&Call], call: &Call, edit: Edit) {
    let Some((&response, at)) = call.outcome.response().zip(call.outcome.answered_at()) else {
        return;
    };
    let (seal, age) = (earlier[0], call.called.since(earlier[0].called) + ms(1));
    let sides = [(SHOP, seal), (BANK, call)];
    let keys = KEYS.map(|key| sides.map(|(node, call)| holds(changes, node, key, call)));
    let lacks_key = keys.iter().all(|it| it.contains(&Some(false)));
    let first = |response| earlier.iter().find(|it| it.outcome.response() == response);
    let paid = first(Some(&Accepted));
    if let (Accepted, Intact | Padded, Some(paid)) = (response, edit, paid) {
        broken!("no refund is paid twice", Blame::wrong_answer(call).and(paid) =>
            "Expected Rejected for {:?}, which the bank had already paid; got Accepted.", call.request);
    }
    let is_new = paid.or(first(Some(&TimedOut))).or(first(None)).is_none();
    let is_valid = edit == Intact && age < FRESH_FOR && keys.contains(&[Some(true); 2]);
    let is_healthy = || sim.healthy_time(call.called, at) == at.since(call.called);
    let (promise, expected) = match response {
        Accepted if !matches!(edit, Intact | Padded) => ("altered envelopes fail", "Rejected"),
        Accepted if lacks_key => ("an envelope needs a shared key", "Rejected"),
        Rejected if is_valid && is_new => ("a fresh, genuine envelope is accepted", "Accepted"),
        Missing if seal.precedes(call) && age > ms(2) => ("the shop sends envelopes", "a verdict"),
        TimedOut if is_healthy() => ("the bank responds", "a verdict"),
        _ => return,
    };
    broken!(promise, Blame::wrong_answer(call).and(seal) =>
        "Expected {expected} for {:?}, which was sealed {} ms before it arrived; got {response:?}.",
        call.request, age.as_millis());
}

/// Random crashes rarely come late enough to hit a bank that has begun to forget refunds.
fn reboot_and_replay(sim: &mut Simulation<Machine>) {
    sim.recover();
    let paid = sim.calls().filter(|(.., it)| *it == Some(&Accepted));
    let paid = Vec::from_iter(paid.map(|(_, request, _)| *request));
    for batch in paid.chunks_exact(50) {
        sim.reboot(BANK);
        sim.request(ATTACKER, batch[0]);
        sim.run_for(ms(10));
        sim.check_promises();
    }
}

#[test]
fn only_genuine_refunds_are_paid_once() {
    // With this many requests, the highest rate lasts for longer than an envelope is fresh.
    let contract = contract().max_requests(1_000);
    let scenario = contract
        .faults(Faults::none().skew(MAX_SKEW))
        .standard()
        .extended_search(6_000_000);
    scenario.check(Simulation::recover);
}

#[test]
fn crashes_allow_no_replays() {
    contract()
        .max_backlog(3_000)
        .standard()
        .extended_search(5_000_000)
        .check(reboot_and_replay);
}

#[test]
fn keys_rotate_without_downtime() {
    let scenario = contract()
        .requests(|g| request(g, 0.5))
        .standard()
        .extended_search(6_000_000);
    scenario.operations(1, 40).check(Simulation::recover);
}

#[test]
fn envelopes_of_any_age_are_handled() {
    let gaps = [3, 30, 110, 330, 990, 1_100, 5_000, 20_000].map(ms);
    contract()
        .scenario()
        .workload(move |w| steady_refunds(w, &gaps))
        .faults(crashes().skew(MAX_SKEW).never_longer())
        .operations(1, 40)
        .many_operations(700)
        .spacing(ms(2))
        .schedules(100)
        .seeds(1_000)
        .check(reboot_and_replay);
}

#[test]
fn the_bank_does_not_remember_everything() {
    contract()
        .scenario()
        .workload(|w| steady_refunds(w, &[ms(200)]))
        .state_is_bounded_at([BANK])
        .many_operations(1_000)
        .seeds(20)
        .check(Simulation::recover);
}
