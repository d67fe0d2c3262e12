//! What the search may do to a Raft cluster when it leaves a scenario, and what must hold afterward.

use std::collections::BTreeMap;

use simulator::{Detours, NodeId, Random, Simulation};

use super::{Record, SOON, all_faults, command, divide, put, statuses};
use crate::Server;
use crate::api::{Command, Request, Response, Role, Status};

/// Detours with every fault that the contract allows. `settles` is the suite's check of a whole run.
pub fn detours(
    request: fn(&mut Random, usize) -> Request,
    settles: fn(&mut Record, &mut Simulation<Server>),
) -> Detours<Server> {
    let faults = all_faults().partitions(1).crashes(5);
    Detours::new(faults, move |sim| last_check(sim, request, settles))
        // The numbers differ from those of workloads and scripts.
        .requests(move |random, _, number| Some(request(random, 100 + number)))
        .always("no term has two leaders", one_leader_a_term)
}

/// Many commands have a key of their own, so that later ones seldom hide what became of them.
pub fn any_command(random: &mut Random, number: usize) -> Request {
    Request::Command(match random.below(8) {
        0..3 => put(&number.to_string()),
        3 => Command::Delete((number - 1 - random.below(8) as usize).to_string()),
        _ => command(random, number),
    })
}

fn one_leader_a_term(
    leaders: &mut BTreeMap<u64, NodeId>,
    sim: &Simulation<Server>,
) -> Result<(), String> {
    for (node, Status { term, .. }) in statuses(sim).filter(|(_, it)| it.role == Role::Leader) {
        let leader = *leaders.entry(term).or_insert(node);
        if leader != node {
            return Err(format!(
                "Expected term {term} to have one leader, {leader}; now {node} leads in it, too."
            ));
        }
    }
    Ok(())
}

/// Checks what the nodes promise once the faults have ended: any majority makes progress, and then all nodes agree.
pub fn last_check(
    sim: &mut Simulation<Server>,
    request: fn(&mut Random, usize) -> Request,
    settles: fn(&mut Record, &mut Simulation<Server>),
) {
    let (record, random) = (&mut Record::default(), &mut sim.random());
    let mut nodes = sim.nodes();
    random.shuffle(&mut nodes);
    let newest = statuses(sim).map(|(_, status)| status.term).max();
    let after = newest.unwrap_or(0).saturating_sub(1);
    let asks = random.chance(0.1);
    let asked = asks.then(|| (nodes[0], sim.request(nodes[0], Request::Leader { after })));
    if random.chance(0.5) {
        // The other nodes must not be needed, and cannot hide what these have lost.
        let (majority, rest) = nodes.split_at_mut(sim.nodes().len() / 2 + 1);
        majority.sort();
        rest.sort();
        divide(sim, &[majority, rest]);
        if random.chance(0.3) {
            // A read must not need a later command to get its answer.
            record.ask(sim, majority, request(random, 9_000));
        }
        record.carry_out(sim, majority, put("next"));
    }
    settles(record, sim);
    if let Some((node, call)) = asked {
        record.watch_until(sim, SOON, |sim| sim.response(call).is_some());
        match sim.response(call) {
            Some(Response::Leader { term, leader }) if term > after => {
                record.names_leader(node, term, leader);
            }
            answer => panic!(
                "Expected {node} to name the leader of a term after {after}, because it follows one; its answer was {answer:?}."
            ),
        }
    }
}
