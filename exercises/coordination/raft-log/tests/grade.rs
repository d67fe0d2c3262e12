//! How raft-log is graded. The suite sees requests, responses, and the status that the contract demands, but never a message
//! between nodes, so any design that keeps the promises passes.

use raft_log::Server;
use raft_log::api::{self, Command, Request, Role};
use simulator::{Faults, NodeId, Scope, Simulation, ms, secs};

// The suites of the next exercises use more of it.
#[allow(dead_code)]
mod cluster;

use cluster::{
    Record, SOON, any_command, contract, detours, divide, put, send_many, servers,
    servers_with_clients, statuses, with_clients, without,
};

#[test]
fn the_leader_answers_commands() {
    servers_with_clients()
        .promise("without faults, the leader answers every command")
        .schedules(100)
        .seeds(100)
        .check(|sim| {
            for call in sim.history().calls() {
                assert!(
                    call.outcome.response().is_some(),
                    "Expected {} to answer the command of {} within 500 ms, or to refuse it; it did neither.",
                    call.node,
                    call.called,
                );
            }
        });
}

#[test]
fn every_node_carries_out_every_command() {
    servers_with_clients()
        .promise("every node carries out the same commands in the same order")
        .faults(Faults::none().delay(ms(1)..ms(20)))
        .schedules(200)
        .seeds(200)
        .check(|sim| Record::default().settles(sim));
}

#[test]
fn half_of_the_nodes_cannot_carry_out_a_command() {
    servers()
        .nodes(4)
        .promise("a command is not carried out if only two of four nodes can have it")
        .workload(|_| {})
        .faults(Faults::none().duplication(0.3))
        .schedules(50)
        .seeds(50)
        .check(|sim| {
            let mut record = Record::default();
            record.halve(sim);
            record.settles(sim);
        });
}

#[test]
fn an_answered_command_survives_its_leader() {
    servers()
        .promise("a node that missed a command cannot lead before it has caught up")
        .workload(|_| {})
        .faults(Faults::none().delay(ms(1)..ms(10)))
        .schedules(50)
        .seeds(50)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let leader = record.carry_out(sim, &nodes, put("a"));
            record.watch(sim, ms(100));
            let away = without(&nodes, leader)[0];
            let rest = without(&nodes, away);
            divide(sim, &[&rest, &[away]]);
            let leader = record.carry_out(sim, &rest, put("b"));
            record.hand_over(sim, away, &[&without(&nodes, leader), &[leader]]);
            record.settles(sim);
        });
}

#[test]
fn the_only_node_with_a_command_leads() {
    servers()
        .promise("if only one node of a majority has every answered command, it becomes the leader")
        .workload(|_| {})
        .faults(Faults::none().delay(ms(1)..ms(10)))
        .schedules(50)
        .seeds(50)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let leader = record.carry_out(sim, &nodes, put("a"));
            record.watch(sim, ms(100));
            let away = without(&nodes, leader)[0];
            let rest = without(&nodes, away);
            divide(sim, &[&rest, &[away]]);
            // Meanwhile, the node that misses this command moves to newer and newer terms.
            let leader = record.carry_out(sim, &rest, put("b"));
            record.watch(sim, ms(100));
            let last = without(&rest, leader);
            divide(sim, &[&[leader, away], &last]);
            record.carry_out(sim, &[leader, away], put("c"));
            record.settles(sim);
        });
}

#[test]
fn a_longer_log_is_not_a_newer_one() {
    servers()
        .promise("commands that only an old leader has do not make it the leader again")
        .workload(|_| {})
        .faults(Faults::none().delay(ms(1)..ms(10)))
        .schedules(50)
        .seeds(50)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.await_leader(sim, &nodes);
            let others = without(&nodes, old);
            divide(sim, &[&others, &[old]]);
            for key in ["a", "b", "c"] {
                sim.request(old, Request::Command(put(key)));
            }
            let new = record.carry_out(sim, &others, put("d"));
            record.hand_over(sim, old, &[&without(&nodes, new), &[new]]);
            record.settles(sim);
        });
}

#[test]
fn a_replaced_leader_cannot_answer() {
    servers()
        .promise("a leader that was cut off does not answer from its own store")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.carry_out(sim, &nodes, put("a"));
            let others = without(&nodes, old);
            divide(sim, &[&others, &[old]]);
            let new = record.carry_out(sim, &others, Command::Delete("a".to_owned()));
            record.cannot_carry_out(sim, old, Command::Get("a".to_owned()));
            // Now the third node hears both leaders.
            divide(sim, &[&[old], &[new]]);
            sim.request(old, Request::Command(Command::Get("a".to_owned())));
            sim.run_for(secs(2));
            record.settles(sim);
        });
}

#[test]
fn a_node_that_was_away_catches_up() {
    servers()
        .promise("a node that missed 300 commands has carried them out one second later")
        .workload(|_| {})
        .schedules(0)
        .seeds(3)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.await_leader(sim, &nodes);
            let others = without(&nodes, old);
            divide(sim, &[&others, &[old]]);
            // These commands will all be replaced.
            send_many(sim, old, "old");
            let leader = record.await_leader(sim, &others);
            let calls = send_many(sim, leader, "new");
            let answered = record.watch_until(sim, SOON, |sim| {
                calls.iter().all(|call| sim.response(*call).is_some())
            });
            assert!(
                answered,
                "Expected {leader} to answer 300 commands within 500 ms; it did not."
            );
            // The next leader does not know what `old` has missed.
            sim.crash(leader);
            sim.restart(leader);
            record.await_leader(sim, &others);
            record.settles(sim);
        });
}

#[test]
fn late_messages_remove_nothing() {
    servers_with_clients()
        .promise("however late a message arrives, it removes no answered command")
        .faults(Faults::none().duplication(0.2).delay(ms(20)..ms(300)))
        .schedules(500)
        .seeds(300)
        .check(|sim| Record::default().settles(sim));
}

#[test]
fn the_log_survives_crashes() {
    servers_with_clients()
        .promise("no crash removes an answered command")
        .faults(
            Faults::none()
                .crashes(3)
                .down_for(ms(1)..ms(50))
                .lose_unsynced()
                .partitions(1),
        )
        .schedules(500)
        .seeds(300)
        .check(|sim| Record::default().settles(sim));
}

#[test]
fn a_majority_remembers() {
    servers()
        .promise("an answered command survives the crash of its leader, even if only one other node has it")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let leader = record.await_leader(sim, &nodes);
            let away = without(&nodes, leader)[0];
            let rest = without(&nodes, away);
            divide(sim, &[&rest, &[away]]);
            let leader = record.carry_out(sim, &rest, put("a"));
            sim.reboot(leader);
            // The leader must be able to bring the command to the third node.
            divide(sim, &[&[leader, away], &without(&rest, leader)]);
            record.carry_out(sim, &[leader, away], put("b"));
            record.settles(sim);
        });
}

#[test]
fn replaced_commands_do_not_return() {
    servers()
        .promise("a restarted node does not bring back commands that were replaced")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.await_leader(sim, &nodes);
            let others = without(&nodes, old);
            divide(sim, &[&others, &[old]]);
            sim.request(old, Request::Command(put("a")));
            sim.request(old, Request::Command(put("b")));
            record.carry_out(sim, &others, put("c"));
            sim.mend();
            record.watch(sim, ms(100));
            sim.crash(old);
            sim.restart(old);
            let new = record.await_leader(sim, &nodes);
            record.hand_over(sim, old, &[&without(&nodes, new), &[new]]);
            record.settles(sim);
        });
}

#[test]
fn a_repaired_log_survives_a_crash() {
    servers()
        .promise("an entry that has replaced others is on the disk before it is confirmed")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| Record::default().crash_after_a_repair(sim));
}

#[test]
fn a_term_has_one_leader() {
    servers()
        .promise("a term has one leader, even if a node that has voted crashes")
        .workload(|_| {})
        .faults(
            Faults::none()
                .crashes_of(1, [0, 1].map(NodeId::new))
                .down_for(ms(1)..ms(20))
                .lose_unsynced()
                .never_longer(),
        )
        .schedules(300)
        .seeds(100)
        .check(|sim| {
            let mut record = Record::default();
            record.restart_a_voter(sim);
            record.settles(sim);
        });
}

#[test]
fn a_later_vote_survives_a_crash() {
    servers()
        .nodes(5)
        .promise(
            "a term has one leader, even if nodes crash that knew the term before they voted in it",
        )
        .workload(|_| {})
        .schedules(0)
        .seeds(10)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.carry_out(sim, &nodes, put("a"));
            record.watch(sim, ms(50));
            let [behind, first, second, other] = without(&nodes, old)[..] else {
                return;
            };
            sim.crash(behind);
            record.carry_out(sim, &without(&nodes, behind), put("b"));
            record.watch(sim, ms(50));
            nodes.iter().for_each(|node| sim.crash(*node));
            // Three candidates run in the next term, one after the other. The first lacks a command, and gets no vote.
            for candidate in [behind, first, second] {
                for voter in [old, other] {
                    if candidate != first {
                        sim.crash_losing_unsynced(voter);
                        sim.drift(voter, -900_000);
                        sim.restart(voter);
                    }
                }
                sim.restart(candidate);
                let has_role = |role| {
                    move |sim: &Simulation<Server>| {
                        statuses(sim).any(|(node, it)| (node, it.role) == (candidate, role))
                    }
                };
                let _ = sim.run_until(has_role(Role::Candidate), ms(400));
                let _ = sim.run_until(has_role(Role::Leader), ms(10));
                record.watch(sim, ms(0));
                // Its first entries are still on their way.
                sim.partition(&[candidate], &without(&nodes, candidate));
                sim.crash(candidate);
            }
            for voter in [old, other] {
                sim.crash(voter);
                sim.drift(voter, 0);
            }
            record.settles(sim);
        });
}

#[test]
fn a_command_survives_every_order_of_events() {
    servers()
        .promise("in every order of events, a crash removes no answered command")
        .workload(|w| {
            // In an exploration, any node can win the election. In random runs, the check sends more commands.
            w.ask(0, NodeId::new(0), Request::Leader { after: 0 });
            w.ask(0, NodeId::new(0), Request::Command(put("a")));
        })
        .operations(1, 1)
        .faults(
            Faults::none()
                .crashes(1)
                .down_for(ms(1)..ms(20))
                .lose_unsynced()
                .never_longer(),
        )
        .schedules(0)
        .seeds(50)
        .explore(Scope::new().faults(1).timeouts(1).states(60_000))
        .check(|sim| {
            // The other two nodes must know everything that n0 has answered.
            let (first, others) = ([NodeId::new(0)], [NodeId::new(1), NodeId::new(2)]);
            sim.heal();
            divide(sim, &[&first, &others]);
            Record::default().carry_out(sim, &others, Command::Get("a".to_owned()));
        });
}

#[test]
fn a_new_leader_counts_anew() {
    servers()
        .nodes(5)
        .promise("a leader does not count what other nodes had stored when it led before")
        .workload(|_| {})
        .faults(cluster::old_duplicates())
        .schedules(0)
        .seeds(60)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let a = record.await_leader(sim, &nodes);
            let [b, c, d, e] = without(&nodes, a)[..] else {
                return;
            };
            // Only b gets these commands of a, and they will be replaced.
            divide(sim, &[&[c, d, e], &[a, b]]);
            sim.request(a, Request::Command(put("1")));
            record.cannot_carry_out(sim, a, put("2"));
            let next = record.carry_out(sim, &[c, d, e], put("3"));
            sim.mend();
            record.watch(sim, ms(200));
            // Now a leads again, and then it can reach only one node.
            let rest = without(&nodes, next);
            if record.hand_over(sim, a, &[&rest, &[next]]) == a {
                let [one, other] = without(&without(&rest, a), b)[..] else {
                    return;
                };
                // Old confirmations from b can still arrive.
                sim.cut(&[a, one], &[b, other]);
                record.cannot_carry_out(sim, a, put("4"));
            }
            record.settles(sim);
        });
}

#[test]
fn a_refused_command_is_never_carried_out() {
    servers()
        .nodes(5)
        .promise("a refused command is never carried out, even if another node still has it")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let a = record.await_leader(sim, &nodes);
            let [b, c, d, e] = without(&nodes, a)[..] else {
                return;
            };
            // Only a and b have the first command.
            divide(sim, &[&[c, d, e], &[a, b]]);
            record.cannot_carry_out(sim, a, put("1"));
            let other = record.await_leader(sim, &[c, d, e]);
            // Now a follows a leader that has another command instead. The rest can elect only b.
            let rest = without(&without(&nodes, a), other);
            divide(sim, &[&rest, &[a, other]]);
            sim.request(other, Request::Command(put("2")));
            record.carry_out(sim, &rest, put("3"));
            record.settles(sim);
        });
}

#[test]
fn an_old_command_can_still_be_replaced() {
    servers()
        .nodes(5)
        .promise("a command from an older term is not safe only because a majority has it")
        .workload(|_| {})
        .seeds(20)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let a = record.await_leader(sim, &nodes);
            let [b, c, d, e] = without(&nodes, a)[..] else {
                return;
            };
            // Figure 8 of the Raft paper. First, only a and b have the first command.
            divide(sim, &[&[c, d, e], &[a, b]]);
            record.cannot_carry_out(sim, a, put("1"));
            let other = record.await_leader(sim, &[c, d, e]);
            // The next leader gives it to a majority. Only the leader of the term in between has the second command.
            let rest = without(&nodes, other);
            let next = record.hand_over(sim, a, &[&rest, &[other]]);
            record.cannot_carry_out(sim, other, put("2"));
            // Then the second command replaces the first.
            let rest = without(&nodes, next);
            record.hand_over(sim, other, &[&rest, &[next]]);
            record.carry_out(sim, &rest, put("3"));
            record.settles(sim);
        });
}

#[test]
fn a_new_entry_must_reach_a_majority() {
    servers()
        .promise("a command from an older term is not safe only because the leader has added a newer one")
        .workload(|_| {})
        .schedules(0)
        .seeds(150)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            // Figure 8 with three nodes: two leaders in a row get a command that no other node has.
            let mut rest = nodes.clone();
            for key in ["1", "2"] {
                let leader = record.await_election(sim, &rest);
                rest = without(&nodes, leader);
                divide(sim, &[&rest, &[leader]]);
                sim.request(leader, Request::Command(put(key)));
            }
            // The next one adds a command while a reply is on its way, and is cut off before it can copy this command.
            let leader = record.await_election(sim, &rest);
            sim.run_for(ms(2 * sim.random().within(1..4)) - ms(1) / 2);
            sim.request(leader, Request::Command(put("3")));
            sim.run_for(ms(1) / 2);
            let rest = without(&nodes, leader);
            divide(sim, &[&rest, &[leader]]);
            record.carry_out(sim, &rest, put("4"));
            record.settles(sim);
        });
}

#[test]
fn a_long_repair_commits_no_old_entry() {
    servers()
        .promise("while a long log is repaired, its node carries out no command that is about to be replaced")
        .workload(|_| {})
        .schedules(0)
        .seeds(5)
        .check(|sim| {
            let mut record = Record::default();
            let nodes = sim.nodes();
            let old = record.await_leader(sim, &nodes);
            let others = without(&nodes, old);
            // The others get more entries than most designs put into one message. The leader never learns that they have them.
            sim.cut(&others, &[old]);
            for _ in 0..100 {
                sim.request(old, Request::Command(put("a")));
            }
            record.watch(sim, ms(20));
            divide(sim, &[&others, &[old]]);
            sim.request(old, Request::Command(put("b")));
            let leader = record.carry_out(sim, &others, put("c"));
            // The next leader has to find out where the logs differ.
            sim.crash(leader);
            sim.restart(leader);
            record.carry_out(sim, &others, put("d"));
            record.settles(sim);
        });
}

#[test]
fn leaders_fall_in_quick_succession() {
    servers()
        .promise("however quickly one leader follows another, the nodes answer like one store")
        .workload(|_| {})
        .schedules(0)
        .seeds(1_200)
        .detours(detours(any_command, Record::settles).runs(1_600))
        .check(|sim| {
            let mut record = Record::default();
            record.topple_leaders(sim, cluster::write);
            record.settles(sim);
        });
}

#[test]
fn leaders_of_five_nodes_fall_in_quick_succession() {
    servers()
        .nodes(5)
        .promise("however quickly one leader follows another, the nodes answer like one store")
        .workload(|_| {})
        .schedules(0)
        .seeds(100)
        .detours(detours(any_command, Record::settles).runs(600))
        .check(|sim| {
            let mut record = Record::default();
            record.topple_leaders(sim, cluster::write);
            record.settles(sim);
        });
}

#[test]
fn nothing_is_lost_whatever_goes_wrong() {
    let contract = contract()
        .success(cluster::is_accepted)
        .always("no term has two leaders", cluster::leaders_differ_in_term);
    with_clients(contract.standard())
        .promise("whatever goes wrong, the nodes answer like one store")
        .schedules(600)
        .seeds(1_000)
        .detours(
            detours(any_command, Record::settles)
                .runs(200)
                .many_operations(140),
        )
        .check(Simulation::recover);
}
