//! The contract of raft-log, which raft-snapshot inherits.

use simulator::{Deadline, Faults, Generator, Simulation, Specification, ms, specification};

use super::{ELECTION, Record, SOON, any_command, assert_one_store, command, last_check, statuses};
use crate::Server;
use crate::api::{Command, Request, Response, Role};

#[track_caller]
pub fn contract() -> Specification<Server> {
    specification(Server::new)
        .requests(|g| Some(Request::Command(generate_command(g))))
        .reads(|_| Some(Request::Command(Command::Get("x".to_owned()))))
        // A node may repair its log by one entry per round trip, while the leader needs it for an answer.
        .max_requests(200)
        .faults(all_faults())
        .safety(assert_one_store)
        .deadline(every_node_responds().only(|request| matches!(request, Request::Command(_))))
        .eventually(ms(0), |sim| last_check(sim, any_command, Record::settles))
}

pub fn all_faults() -> Faults {
    Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(2)
        .one_way_partitions(1)
        .crashes(2)
        .lose_unsynced()
        .pauses(1)
}

/// Draws a command. The keys are few, because a node may save its whole store after every command.
pub fn generate_command(g: &mut Generator<Server>) -> Command {
    let number = g.number();
    match g.random().chance(0.3) {
        true => Command::Put((g.key() % 40).to_string(), number.to_string()),
        false => command(g.random(), number),
    }
}

/// A call may stay unanswered if it arrives before all nodes follow one leader.
pub fn every_node_responds() -> Deadline<Server> {
    Deadline::new("without faults, every node responds within 500 ms", SOON)
        .after_recovery(ELECTION)
}

/// Whether a client can stay with the node that gave this response.
pub fn is_accepted(response: &Response) -> bool {
    !matches!(response, Response::Refused)
}

/// Compares the current leaders. A [`Record`] also remembers earlier ones.
pub fn leaders_differ_in_term(sim: &Simulation<Server>) -> Result<(), String> {
    let mut leaders = statuses(sim).filter(|(_, status)| status.role == Role::Leader);
    let Some((leader, status)) = leaders.next() else {
        return Ok(());
    };
    match leaders.find(|(_, other)| other.term == status.term) {
        Some((node, _)) => Err(format!(
            "Expected term {} to have one leader; both {leader} and {node} lead in it.",
            status.term
        )),
        None => Ok(()),
    }
}
