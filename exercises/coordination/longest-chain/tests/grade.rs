//! How longest-chain is graded. The suite sees only requests and responses.

#[path = "chain/double_spend.rs"]
mod double_spend;
#[path = "chain/knowledge.rs"]
mod knowledge;
#[path = "chain/limits.rs"]
mod limits;
#[path = "chain/promises.rs"]
mod promises;
#[path = "chain/requests.rs"]
mod requests;
#[path = "chain/tree.rs"]
mod tree;
#[path = "chain/workloads.rs"]
mod workloads;

use longest_chain::Miner;
use longest_chain::api::*;
use simulator::{Deadline, Faults, NodeId, Scenario, Specification};
use simulator::{ms, secs, specification};

use limits::{Fork, full_mempool, goes_to_the_limits, invalid_rival, is_variant, reorganization};
use promises::Sim;
use requests::{Planner, Step};
use workloads::{Order, branches, mining, mixture, second_chance, submissions};

const N0: NodeId = NodeId::new(0);
const N1: NodeId = NodeId::new(1);

fn nodes() -> Specification<Miner> {
    specification(|_| Miner::default())
        .nodes(simulator::or_five(3))
        .clients(32)
        .max_requests(100)
        .max_events_per_second(20_000)
        .long_calls_in_stories()
        .before_sending(requests::replace_reused_id)
        .shrink_inside(|request| match request {
            Request::Publish(block) => Some(&mut block.transfers),
            _ => None,
        })
        .assuming(|sim| requests::are_within_limits(sim.calls().map(|(_, request, _)| request)))
        .deadline(Deadline::new("requests are answered immediately", ms(0)).despite_faults())
        .eventually(SPREAD_WITHIN, read_until_all_agree)
}

/// The requests and promises of stage 1.
fn blocks() -> Specification<Miner> {
    nodes()
        .requests(|g| Some(Planner::after(g.earlier()).write(g.random(), Step::Blocks)))
        .reads(|_| Some(Request::Status))
        .safety(|sim| promises::check(sim, Step::Blocks))
}

/// Those of stages 1 and 2.
fn ledgers() -> Specification<Miner> {
    nodes()
        .requests(|g| Some(Planner::after(g.earlier()).write(g.random(), Step::Ledger)))
        .reads(|g| Some(Planner::after(g.earlier()).read(g.random(), Step::Ledger)))
        .safety(|sim| promises::check(sim, Step::Ledger))
}

fn contract() -> Specification<Miner> {
    nodes()
        .requests(|g| Some(Planner::after(g.earlier()).write(g.random(), Step::Mempool)))
        .reads(|g| Some(Planner::after(g.earlier()).read(g.random(), Step::Mempool)))
        .safety(|sim| promises::check(sim, Step::Mempool))
        .eventually(SPREAD_WITHIN, mine_everywhere)
}

fn unreliable_network() -> Faults {
    Faults::none()
        .loss(0.2)
        .duplication(0.1)
        .delay(ms(1)..ms(400))
}

fn network_faults() -> Faults {
    let faults = unreliable_network().partitions(2).one_way_partitions(1);
    faults.partition_for(ms(5)..secs(3))
}

fn ask(sim: &mut Sim, node: NodeId, request: Request) -> Option<Response> {
    let call = sim.request(node, request);
    sim.await_answers();
    sim.response(call)
}

fn planner(sim: &Sim) -> Planner {
    Planner::after(sim.calls().map(|(_, request, _)| request))
}

/// Returns the work of the node's chain.
fn read(sim: &mut Sim, node: NodeId) -> u64 {
    let response = ask(sim, node, Request::Status);
    sim.check_promises();
    match response {
        Some(Response::Status { chain, .. }) => chain.iter().map(|block| block.work).sum(),
        _ => 0,
    }
}

/// A chain that has just spread can connect an orphan, whose work then needs time to spread, too.
fn read_until_all_agree(sim: &mut Sim) {
    for _ in 0..MAX_BLOCKS {
        let work = Vec::from_iter(sim.nodes().into_iter().map(|node| read(sim, node)));
        if work.iter().min() == work.iter().max() {
            return;
        }
        sim.run_for(SPREAD_WITHIN);
    }
}

fn mine(sim: &mut Sim, node: NodeId, work: u64) {
    let id = planner(sim).next_id();
    ask(sim, node, Request::Mine { id, work });
}

/// Only a mined block shows what is in a mempool.
fn mine_everywhere(sim: &mut Sim) {
    for node in sim.nodes() {
        mine(sim, node, 1);
        sim.check_promises();
    }
}

/// Only a block on top of another branch shows whether a node still has that branch.
fn revive_a_branch(sim: &mut Sim, node: NodeId) {
    let planner = planner(sim);
    let id = planner.next_id();
    let parent = planner.any_parent(&mut sim.random(), id);
    let block = Block {
        id,
        parent,
        work: MAX_WORK,
        transfers: Vec::new(),
    };
    ask(sim, node, Request::Publish(block));
    read(sim, node);
}

/// Nodes respond first and share their blocks afterward, so faults must outlast the last request.
fn finish(sim: &mut Sim) {
    sim.check_promises();
    sim.run_for(ms(600));
    sim.recover();
}

/// Begins a script that makes different random choices in each of its runs.
fn script(contract: Specification<Miner>, runs: u64) -> Scenario<Miner> {
    let scenario = contract.scenario().workload(|_| ()).without_witnesses();
    scenario.schedules(0).seeds(runs).simplest_failure()
}

/// Begins a scenario about what n0 does by itself.
fn one_node(contract: Specification<Miner>, runs: u64) -> Scenario<Miner> {
    let scenario = contract.scenario().spacing(ms(0));
    scenario.operations(1, 10).schedules(0).seeds(runs)
}

/// Lets two hours pass, or less if the nodes are so busy that this would take too long.
fn wait_for_hours(sim: &mut Sim) {
    let mut events = 0..50_000;
    let _ = sim.run_until(|_| events.next().is_none(), secs(2 * 60 * 60));
}

/// A block waits for its parent for hours.
fn keep_an_orphan_waiting(sim: &mut Sim) {
    let BlockId(id) = planner(sim).next_id();
    let publish = |id, parent| {
        Request::Publish(Block {
            id: BlockId(id),
            parent,
            work: MAX_WORK,
            transfers: Vec::new(),
        })
    };
    ask(sim, N0, publish(id + 1, BlockId(id)));
    wait_for_hours(sim);
    ask(sim, N0, publish(id, GENESIS));
    read(sim, N0);
}

/// A transfer waits for the sender's previous one for hours.
fn keep_a_transfer_waiting(sim: &mut Sim) {
    let Some(Response::Status { ledger, .. }) = ask(sim, N0, Request::Status) else {
        return;
    };
    let submit = |later| {
        Request::Submit(Transfer {
            from: Account::Ana,
            nonce: ledger.nonces[Account::Ana as usize] + later,
            to: Account::Ben,
            amount: 0,
        })
    };
    ask(sim, N0, submit(1));
    wait_for_hours(sim);
    ask(sim, N0, submit(0));
    mine(sim, N0, 1);
    sim.check_promises();
}

/// A node that was cut off gets the rival of its chain from a peer, which may keep mining.
fn lose_a_long_fork(sim: &mut Sim) {
    let random = &mut sim.random();
    let mut nodes = sim.nodes();
    random.shuffle(&mut nodes);
    let (behind, ahead) = (nodes[0], nodes[1]);
    let fork = Fork::new(random, Step::Blocks);
    let room = MAX_BLOCKS.saturating_sub(fork.original.len() + fork.rival.len()) as u32;

    sim.isolate(behind);
    for (node, chain) in [(behind, fork.original), (ahead, fork.rival)] {
        for block in chain {
            ask(sim, node, Request::Publish(block));
        }
        read(sim, node);
    }
    sim.run_for(ms(random.below(2_000)));

    sim.mend();
    let end = sim.now() + SPREAD_WITHIN;
    let blocks = *random.pick(&[0, room]);
    for _ in 0..blocks {
        mine(sim, ahead, 1);
        sim.run_for(SPREAD_WITHIN / blocks);
    }
    sim.run_for(end.since(sim.now()));
    read(sim, behind);
}

#[test]
fn a_node_follows_the_most_work() {
    one_node(blocks(), 300)
        .workload(|w| branches(w, Step::Blocks, Order::ParentsFirst, 0.0))
        .promise("a node follows the most work")
        .check(|sim| {
            sim.check_promises();
            mine(sim, N0, 2);
            read(sim, N0);
        });
}

#[test]
fn blocks_can_arrive_before_their_parents() {
    one_node(blocks(), 330)
        .workload(|w| {
            if goes_to_the_limits(w, 0.4) {
                return reorganization(w, Step::Blocks);
            }
            branches(w, Step::Blocks, Order::Any, 0.0);
        })
        .many_operations(MAX_BLOCKS)
        .promise("blocks can arrive before their parents")
        .check(|sim| {
            sim.check_promises();
            if is_variant(&sim.random(), 0.025) && sim.calls().count() < MAX_BLOCKS {
                keep_an_orphan_waiting(sim);
            }
        });
}

#[test]
fn blocks_reach_every_node() {
    let scenario = blocks().faults(Faults::none()).standard();
    let scenario = scenario.seeds(60).schedules(20).detour_runs(0);
    scenario.extended_search(30_000).check(Sim::recover);
}

#[test]
fn forks_end_once_the_network_heals() {
    let scenario = blocks().scenario().workload(mining).operations(1, 8);
    let scenario = scenario.faults(network_faults());
    scenario.seeds(400).schedules(150).check(finish);
}

#[test]
fn a_node_catches_up_from_far_behind() {
    script(blocks(), 64).check(|sim| {
        if is_variant(&sim.random(), 0.35) {
            return lose_a_long_fork(sim);
        }

        let mut random = sim.random();
        let mut nodes = sim.nodes();
        random.shuffle(&mut nodes);
        let (behind, miner, relay) = (nodes[0], nodes[1], nodes[2]);

        let lengths = [(0, 2), (2, 3), (8, 9), (0, 170), (120, 1), (85, 86)];
        let (abandoned, adopted) = *random.pick(&lengths);
        sim.isolate(behind);
        for _ in 0..abandoned {
            mine(sim, behind, 1);
        }
        for _ in 0..adopted {
            mine(sim, miner, 1 + abandoned / adopted);
        }
        sim.run_for(secs(*random.pick(&[3, 3, 20, 130])));
        read(sim, relay);

        // Either the miner keeps moving the tip, or the blocks must come from a node that relays them.
        sim.mend();
        if random.chance(0.5) {
            for _ in 0..20 {
                mine(sim, miner, 1);
                sim.run_for(SPREAD_WITHIN / 20);
            }
        } else {
            sim.isolate(miner);
            sim.run_for(SPREAD_WITHIN);
        }
        read(sim, behind);
        sim.recover();
    });
}

#[test]
fn balances_and_confirmations_follow_the_chain() {
    one_node(ledgers(), 640)
        .workload(|w| {
            if goes_to_the_limits(w, 0.3) {
                return reorganization(w, Step::Ledger);
            }
            branches(w, Step::Ledger, Order::ParentsFirst, 0.0);
        })
        .many_operations(MAX_BLOCKS / 2)
        .promise("balances and confirmations follow the chain")
        .check(|sim| {
            read(sim, N0);
        });
}

#[test]
fn an_invalid_branch_never_wins() {
    one_node(ledgers(), 820)
        .workload(|w| {
            if goes_to_the_limits(w, 0.12) {
                return invalid_rival(w);
            }
            let order = *w.random().pick(&[Order::ParentsFirst, Order::Any]);
            branches(w, Step::Ledger, order, 0.3);
        })
        .many_operations(MAX_BLOCKS / 2)
        .promise("an invalid branch never wins")
        .check(|sim| {
            read(sim, N0);
        });
}

#[test]
fn every_node_validates_for_itself() {
    let scenario = ledgers().faults(network_faults()).standard();
    let scenario = scenario.seeds(80).schedules(40).detour_runs(40);
    scenario.extended_search(60_000).check(finish);
}

#[test]
fn submitted_transfers_are_mined() {
    one_node(contract(), 430)
        .workload(|w| {
            if goes_to_the_limits(w, 0.35) {
                return full_mempool(w);
            }
            submissions(w);
        })
        .many_operations(MAX_TRANSFERS - 100)
        .promise("submitted transfers are mined")
        .check(|sim| {
            mine(sim, N0, 1);
            sim.check_promises();
            if is_variant(&sim.random(), 0.015) {
                keep_a_transfer_waiting(sim);
            }
        });
}

#[test]
fn a_double_spend_pays_only_once() {
    contract()
        .scenario()
        .without_witnesses()
        .promise("a double spend pays only once")
        .check(|sim| {
            double_spend::during_a_partition(sim, N0, N1);
            read(sim, N0);
            mine(sim, N0, 1);
            sim.check_promises();
        });
}

#[test]
fn a_secret_branch_undoes_six_confirmations() {
    contract()
        .scenario()
        .without_witnesses()
        .promise("a secret branch undoes six confirmations")
        .check(|sim| {
            double_spend::with_a_secret_branch(sim, N0);
            read(sim, N0);
        });
}

#[test]
fn abandoned_transfers_are_mined_again() {
    one_node(contract(), 1_260)
        .workload(|w| match w.random().below(10) {
            _ if goes_to_the_limits(w, 0.25) => reorganization(w, Step::Mempool),
            0 if w.size() > 5 => second_chance(w),
            0..5 => branches(w, Step::Mempool, Order::ParentsFirst, 0.0),
            _ => mixture(w, 1),
        })
        .many_operations(MAX_BLOCKS / 2)
        .promise("abandoned transfers are mined again")
        .check(|sim| {
            mine(sim, N0, 1);
            sim.check_promises();
        });
}

#[test]
fn a_restarted_node_forgets_nothing() {
    let crashes = Faults::none().crashes(3).down_for(ms(1)..ms(20));
    contract()
        .scenario()
        .workload(|w| match w.random().below(10) {
            0..5 if goes_to_the_limits(w, 0.14) => full_mempool(w),
            5.. if goes_to_the_limits(w, 0.12) => reorganization(w, Step::Mempool),
            0 if w.size() > 5 => second_chance(w),
            0..3 => branches(w, Step::Mempool, Order::Any, 0.1),
            3..7 => mixture(w, 1),
            _ => mixture(w, 2),
        })
        .faults(crashes.lose_unsynced().never_longer())
        .seeds(600)
        .schedules(200)
        .check(|sim| {
            sim.check_promises();
            sim.heal();

            // No peer may make up for what a node has lost, or for what its recovery erases.
            sim.isolate(N0);
            sim.isolate(N1);
            for node in [N0, N1] {
                for _ in 0..=sim.random().below(2) {
                    sim.reboot(node);
                }
                read(sim, node);
                mine(sim, node, 1);
                sim.check_promises();
                revive_a_branch(sim, node);
            }
            sim.recover();
        });
}

/// A node may already have a block or transfer from a peer, unsynced, when a client brings it again.
#[test]
fn a_repeated_request_survives_a_crash() {
    script(contract(), 200)
        .promise("a repeated request survives a crash")
        .check(|sim| {
            let random = &mut sim.random();
            let first = planner(sim).write(random, Step::Mempool);
            let second = match ask(sim, N0, first.clone()) {
                Some(Response::Mined(block)) => Request::Publish(block),
                _ => first,
            };

            let wait = *random.pick(&[ms(10), ms(300), SPREAD_WITHIN]);
            sim.run_for(wait);
            ask(sim, N1, second);
            sim.isolate(N1);
            sim.reboot(N1);

            read(sim, N1);
            mine(sim, N1, 1);
            sim.check_promises();
        });
}

#[test]
fn the_chain_survives_every_fault() {
    let crashes = network_faults().crashes(5).down_for(ms(1)..secs(3));
    let scenario = contract().max_nodes(5).faults(crashes.lose_unsynced());
    let scenario = scenario.standard().spacing(ms(60));
    let scenario = scenario.seeds(240).schedules(100).detour_runs(150);
    scenario.extended_search(350_000).check(finish);
}
