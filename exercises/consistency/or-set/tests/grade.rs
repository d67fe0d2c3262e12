//! How or-set is graded. The type is compared with the simplest model of the contract: which adds a copy knows of, and which
//! of them were canceled. Of the nodes, the suite sees only requests and responses.

mod loads;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use or_set::api::{MESSAGES_PER_SECOND, NODES, Request, Response};
use or_set::{Member, OrSet};
use serde::{Deserialize, Serialize};
use simulator::history::CallRecord;
use simulator::{
    Blame, Deadline, Detours, Faults, Generator, NodeId, Random, Scenario, Simulation,
    Specification, Time, Workload, actual_state, assert_kept, broken, cases, expected_state, ms,
    row, secs, specification, table,
};

const EVERYONE: [NodeId; NODES] = [NodeId::new(0), NodeId::new(1), NodeId::new(2)];
/// Any string can be an element, even an empty one, or one with every character that could separate a name from a number.
const GOODS: [&str; 4] = ["milk", "eggs", "milk: 2 l, n0-1/2|3@4#5_6", ""];
/// More than a byte can count.
const OFTEN: usize = 300;

// The type, without a network.

/// What happens next to three copies. A step makes sense whichever other steps are left out.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum Step {
    /// The node adds this to its copy.
    Add { at: NodeId, what: Goods },
    /// The node removes it from its copy.
    Remove { at: NodeId, what: Goods },
    /// The node adds it and removes it again, [`OFTEN`] times.
    Often { at: NodeId, what: Goods },
    /// The node adds this many other elements, and removes each again.
    Many { at: NodeId, count: usize },
    /// One node merges the current copy of another.
    Merge { from: NodeId, into: NodeId },
    /// A node merges an old copy, from this many changes ago.
    MergeOld {
        from: NodeId,
        into: NodeId,
        changes_ago: usize,
    },
}

/// As it appears in stories.
impl fmt::Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Add { at, what } => write!(f, "{at} adds {what}"),
            Step::Remove { at, what } => write!(f, "{at} removes {what}"),
            Step::Often { at, what } => write!(f, "{at} adds and removes {what}, {OFTEN} times"),
            Step::Many { at, count } => write!(f, "{at} adds and removes {count} other elements"),
            Step::Merge { from, into } => write!(f, "{into} merges the copy of {from}"),
            Step::MergeOld {
                from,
                into,
                changes_ago,
            } => {
                let age = age(*changes_ago);
                write!(f, "{into} merges the copy of {from} from {age}")
            }
        }
    }
}

impl Step {
    /// As it appears in tables.
    fn briefly(self) -> String {
        match self {
            Step::Many { at, count } => format!("{at} adds, removes {count}"),
            Step::Merge { from, into } => format!("{into} merges {from}"),
            Step::MergeOld { from, into, .. } => format!("{into} merges old {from}"),
            Step::Add { .. } | Step::Remove { .. } | Step::Often { .. } => format!("{self:?}"),
        }
    }
}

/// The age of an old copy in words.
fn age(changes_ago: usize) -> String {
    match changes_ago {
        1 => "1 change ago".to_owned(),
        _ => format!("{changes_ago} changes ago"),
    }
}

/// One of [`GOODS`], by its index.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Goods(usize);

impl Goods {
    fn name(self) -> &'static str {
        GOODS[self.0]
    }
}

impl fmt::Display for Goods {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.name())
    }
}

/// A copy, with the truth about it: the adds that it knows of, by number, and those of them that were canceled.
#[derive(Clone)]
struct Copy {
    set: OrSet,
    adds: BTreeMap<usize, &'static str>,
    canceled: BTreeSet<usize>,
}

impl Copy {
    fn new(node: NodeId) -> Copy {
        Copy {
            set: OrSet::new(node),
            adds: BTreeMap::new(),
            canceled: BTreeSet::new(),
        }
    }

    fn merge(&mut self, other: &Copy) {
        self.set.merge(&other.set);
        self.adds.extend(&other.adds);
        self.canceled.extend(&other.canceled);
    }

    /// Does to the truth what a remove does.
    fn cancel_known_adds(&mut self, what: &str) {
        let seen = self.adds.iter().filter(|(_, other)| **other == what);
        self.canceled.extend(seen.map(|(add, _)| *add));
    }

    /// The adds that it knows of and that are not canceled, each with the number of its step.
    fn live(&self) -> impl Iterator<Item = (usize, &'static str)> {
        let live = self.adds.iter().filter(|it| !self.canceled.contains(it.0));
        live.map(|(add, what)| (add + 1, *what))
    }

    /// The steps of those adds, in words.
    fn live_adds(&self) -> String {
        let steps = Vec::from_iter(self.live().map(|(step, _)| step.to_string()));
        match steps.as_slice() {
            [] => "no live add".to_owned(),
            [step] => format!("live add: step {step}"),
            steps => format!("live adds: steps {}", steps.join(", ")),
        }
    }

    fn should_hold(&self) -> BTreeSet<String> {
        self.live().map(|(_, what)| what.to_owned()).collect()
    }
}

/// Three copies, each with all its earlier states, the oldest first.
struct Copies(Vec<Vec<Copy>>);

impl Copies {
    /// Empty copies. Also starts the table, in which each step shows the copy that it changed.
    fn new() -> Copies {
        table(["step", "expected", "actual"]);
        Copies(EVERYONE.map(|node| vec![Copy::new(node)]).to_vec())
    }

    fn latest(&self, node: NodeId) -> &Copy {
        self.before(node, 0)
    }

    fn before(&self, node: NodeId, changes_ago: usize) -> &Copy {
        let states = &self.0[node.index()];
        &states[states.len().saturating_sub(1 + changes_ago)]
    }

    /// Takes a step, and returns the node whose copy was changed.
    fn take(&mut self, number: usize, step: Step) -> NodeId {
        let node = match step {
            Step::Add { at, .. } | Step::Remove { at, .. } | Step::Often { at, .. } => at,
            Step::Many { at, .. } => at,
            Step::Merge { into, .. } | Step::MergeOld { into, .. } => into,
        };
        let mut copy = self.latest(node).clone();
        actual_state!(node, copy.set);
        match step {
            Step::Add { what, .. } => {
                copy.set.add(what.name());
                copy.adds.insert(number, what.name());
            }
            Step::Remove { what, .. } => {
                copy.set.remove(what.name());
                copy.cancel_known_adds(what.name());
            }
            Step::Often { what, .. } => {
                for _ in 0..OFTEN {
                    copy.set.add(what.name());
                    copy.set.remove(what.name());
                }
                copy.cancel_known_adds(what.name());
            }
            Step::Many { count, .. } => {
                for item in (0..count).map(|item| format!("item {item}")) {
                    copy.set.add(&item);
                    copy.set.remove(&item);
                }
            }
            Step::Merge { from, .. } => copy.merge(self.latest(from)),
            Step::MergeOld {
                from, changes_ago, ..
            } => copy.merge(self.before(from, changes_ago)),
        }
        row(|| {
            [
                format!("{}. {}", number + 1, step.briefly()),
                format!("{:?}", copy.should_hold()),
                format!("{:?}", copy.set.elements()),
            ]
        });
        expected_state(|| copy.live_adds());
        actual_state!(node, copy.set);

        self.0[node.index()].push(copy);
        node
    }
}

/// Steps for the copies of these nodes. They are about one or two elements: with more, few steps would affect each other.
fn steps(random: &mut Random, size: usize, nodes: &[NodeId]) -> Vec<Step> {
    let mut goods: Vec<Goods> = (0..GOODS.len()).map(Goods).collect();
    random.shuffle(&mut goods);
    goods.truncate(*random.pick(&[1, 1, 2]));
    let is_long = size < 15 && random.below(100) == 0;
    let step = |random: &mut Random| {
        let (at, what) = (*random.pick(nodes), *random.pick(&goods));
        let other = *random.pick(nodes);
        match random.below(9) {
            0..3 => Step::Add { at, what },
            3..5 => Step::Remove { at, what },
            5..7 if at != other => Step::Merge {
                from: other,
                into: at,
            },
            7 if is_long => Step::Often { at, what },
            _ => Step::MergeOld {
                from: other,
                into: at,
                changes_ago: 1 + random.below(3) as usize,
            },
        }
    };
    (0..size).map(|_| step(random)).collect()
}

/// Takes these steps. After each, `check` gets its number, and the node and the copy that it changed.
fn take_all(steps: &[Step], check: impl Fn(usize, NodeId, &Copy)) -> Copies {
    let mut copies = Copies::new();
    for (number, step) in steps.iter().enumerate() {
        let node = copies.take(number, *step);
        check(number + 1, node, copies.latest(node));
    }
    copies
}

fn nothing_is_missing(steps: &[Step]) {
    take_all(steps, |number, node, copy| {
        let held = copy.set.elements();
        if let Some((add, what)) = copy.live().find(|(_, what)| !held.contains(*what)) {
            panic!(
                "Expected the copy of {node} to hold {what:?} after step {number}, because it knows of the add in step {add} \
                 and of no remove that has seen this add; it holds {held:?}."
            )
        }
    });
}

fn nothing_is_too_much(steps: &[Step]) {
    take_all(steps, |number, node, copy| {
        let held = copy.set.elements();
        if let Some(what) = held.difference(&copy.should_hold()).next() {
            assert!(
                copy.adds.values().any(|other| other == what),
                "Expected the copy of {node} not to hold {what:?} after step {number}, because it knows of no add of \
                 {what:?}; it holds {held:?}."
            );
            panic!(
                "Expected the copy of {node} not to hold {what:?} after step {number}, because removes that it knows of \
                 have canceled every add of {what:?} that it knows of; it holds {held:?}."
            )
        }
    });
}

/// A type that does nothing obeys every law, and never holds too much. So this checks that an add has an effect.
fn something_is_there() {
    let (mut one, other) = (OrSet::new(EVERYONE[0]), OrSet::new(EVERYONE[1]));
    one.add("milk");
    let elements = merged(&other, &one).elements();
    assert!(
        elements.contains("milk"),
        "Expected the copy of n1 to hold \"milk\" after merging the copy of n0, to which it was added; it holds {elements:?}."
    );
}

/// A copy, and how it was merged, in words that follow "with".
type Merged = (&'static str, OrSet);

/// How two copies that should be the same differ, if that can be seen now, or after one more change to both.
fn difference(
    (one_way, one): &Merged,
    (other_way, other): &Merged,
    copies: &Copies,
) -> Option<String> {
    let seen = |then: &dyn Fn() -> String, one: &OrSet, other: &OrSet| {
        let (one, other) = (one.elements(), other.elements());
        (one != other).then(|| {
            format!(
                "Expected the same elements either way{}: with {one_way}, the copy holds {one:?}; with {other_way}, it \
                 holds {other:?}.",
                then()
            )
        })
    };
    let now = seen(&String::new, one, other);
    let with_more = EVERYONE.iter().find_map(|node| {
        let states = &copies.0[node.index()];
        states.iter().enumerate().find_map(|(index, state)| {
            let then = || match states.len() - 1 - index {
                0 => format!(" after both also merge the copy of {node}"),
                ago => format!(
                    " after both also merge the copy of {node} from {}",
                    age(ago)
                ),
            };
            seen(&then, &merged(one, &state.set), &merged(other, &state.set))
        })
    });
    let emptied = || {
        GOODS.iter().find_map(|what| {
            let (mut one, mut other) = (one.clone(), other.clone());
            one.remove(what);
            other.remove(what);
            let then = || format!(" after {what:?} is removed from both");
            seen(&then, &one, &other)
        })
    };
    now.or(with_more).or_else(emptied)
}

fn merged(one: &OrSet, other: &OrSet) -> OrSet {
    let mut merged = one.clone();
    merged.merge(other);
    merged
}

#[test]
fn a_single_copy_behaves_like_an_ordinary_set() {
    cases(|random, size| {
        let all = steps(random, 3 * size, &EVERYONE[..1]);
        let is_local = |step: &Step| !matches!(step, Step::Merge { .. } | Step::MergeOld { .. });
        all.into_iter().filter(is_local).take(size).collect()
    })
    .promise("a copy holds what was added and not removed since, and a removed element can be added again")
    .steps(1, 8)
    .seeds(300)
    .check(|steps| {
        nothing_is_missing(steps);
        nothing_is_too_much(steps);
    });
}

#[test]
fn a_remove_cancels_only_the_adds_it_has_seen() {
    cases(|random, size| steps(random, size, &EVERYONE))
        .promise(
            "an add survives every remove that has not seen it, wherever and whenever the two meet",
        )
        .steps(1, 30)
        .seeds(2_000)
        .check(nothing_is_missing);
}

#[test]
fn canceled_adds_stay_canceled() {
    let draw = |random: &mut Random, size| {
        let usual = steps(random, size, &EVERYONE);
        if random.chance(0.008) {
            loads::steps_around_many_removes(random, size)
        } else {
            usual
        }
    };
    cases(draw)
        .promise(
            "an add that a remove has seen does not come back, even if another copy still has it",
        )
        // Some mistakes show only after eight steps, in one particular order.
        .steps(1, 30)
        .seeds(5_000)
        .check(|steps| {
            something_is_there();
            nothing_is_too_much(steps);
        });
}

#[test]
fn merging_is_commutative_associative_and_idempotent() {
    cases(|random, size| steps(random, size, &EVERYONE))
        .promise("copies can be merged in any order and any number of times, with the same result")
        .steps(1, 10)
        .seeds(500)
        .check(|steps| {
            something_is_there();
            let copies = take_all(steps, |_, _, _| ());
            let [a, b, c] = EVERYONE.map(|node| &copies.latest(node).set);
            let laws = [
                (
                    ("n1 merged into n0", merged(a, b)),
                    ("n0 merged into n1", merged(b, a)),
                ),
                (
                    (
                        "n2 merged into n1, and the result into n0",
                        merged(a, &merged(b, c)),
                    ),
                    ("n1 merged into n0, and then n2", merged(&merged(a, b), c)),
                ),
                (
                    ("n1 merged into n0 twice", merged(&merged(a, b), b)),
                    ("n1 merged into n0 once", merged(a, b)),
                ),
                (
                    ("n0 merged into itself", merged(a, a)),
                    ("n0 left alone", a.clone()),
                ),
            ];
            for (one, other) in &laws {
                if let Some(difference) = difference(one, other, &copies) {
                    panic!("{difference}")
                }
            }
        });
}

// The nodes.

const AT_ONCE: &str = "a node answers every request at once";
const LIMIT: &str = "nodes stay within the message limit";
const CONVERGENCE: &str = "without faults, every node knows of every change within a second";
const WITH_CRASHES: bool = true;
const NO_CRASHES: bool = false;

fn contract() -> Specification<Member> {
    specification(Member::new)
        .nodes(NODES)
        .requests(change)
        .reads(|_| Some(Request::List))
        .clients(32)
        // Most designs save the whole copy after each change, so the cost of a run grows with the square of this.
        .max_requests(260)
        .faults(all_faults())
        .safety(|sim| drop(check_lists(sim)))
        .deadline(Deadline::new(AT_ONCE, Duration::ZERO).despite_faults())
        // No node has had the time to hear again what it lost in a crash.
        .eventually(Duration::ZERO, |sim| drop(look(sim)))
        .eventually(Duration::ZERO, sometimes_add_after_a_crash)
        .eventually(Duration::ZERO, all_hold_the_same)
        .eventually(secs(1), |sim| the_list_can_be_cleared(sim, NO_CRASHES))
        .eventually(secs(1), |sim| {
            if sim.random().chance(0.03) {
                load_causes_no_flood(sim);
            }
        })
}

fn all_faults() -> Faults {
    Faults::none()
        .loss(0.1)
        .duplication(0.1)
        .delay(ms(1)..ms(60))
        .partitions(1)
        .one_way_partitions(1)
        .crashes(3)
        .lose_unsynced()
}

/// An Add, or a Remove that is mostly of an element that was added.
fn change(g: &mut Generator<Member>) -> Option<Request> {
    let what = match g.key() {
        key @ 1..=4 => GOODS[key as usize - 1].to_owned(),
        key => format!("item {key}"),
    };
    let what = g.text(&what);
    Some(match g.retry() {
        _ if g.random().chance(0.65) => Request::Add(what),
        Some(Request::Add(added)) => Request::Remove(added.clone()),
        _ => Request::Remove(what),
    })
}

fn members() -> Scenario<Member> {
    let title = "a node listed an element that was added at another node";
    contract().scenario().witness(title, |sim| {
        sim.calls().any(|(node, _, response)| match response {
            Some(Response::List(list)) => sim.calls().any(|(adder, request, _)| {
                adder != node && matches!(request, Request::Add(what) if list.contains(what))
            }),
            _ => false,
        })
    })
}

/// A client at each node. Clients remove only what a client has added.
fn shopping(w: &mut Workload<Request>) {
    let goods = [*w.random().pick(&GOODS), *w.random().pick(&GOODS)];
    let mut added: Vec<String> = Vec::new();
    // The first change can come at any time between two rounds of gossip.
    let gap = w.random().below(80);
    w.wait(ms(gap));
    for number in 0..w.size() {
        let node = *w.random().pick(&EVERYONE);
        let what = w.random().pick(&goods).to_string();
        let request = match w.random().below(10) {
            _ if number == 0 => Request::Add(what),
            0..5 => Request::Add(what),
            5..8 => Request::Remove(w.random().pick(&added).clone()),
            _ => Request::List,
        };
        if let Request::Add(what) = &request {
            added.push(what.clone());
        }
        w.ask(node.index(), node, request);
    }
}

/// What the history shows of the Adds of one element at one node.
#[derive(Clone, Copy, Default)]
struct Adds {
    /// Whether there was one.
    exist: bool,
    /// The time of the last answered one, if no Remove can have seen it.
    certain: Option<Time>,
    /// Whether there is one that no Remove at this node has certainly seen.
    may_be_left: bool,
    /// Whether one was not answered. It may be known only at other nodes, so no Remove has certainly seen it.
    is_doubtful: bool,
}

/// The Adds of each element, by node.
type Elements = BTreeMap<String, [Adds; NODES]>;

/// Checks every list against the changes before it, and returns what is known in the end.
fn check_lists(sim: &Simulation<Member>) -> Elements {
    let (mut elements, periods) = (Elements::new(), sim.stable_periods());
    for call in sim.history().calls() {
        let (node, at, response) = (call.node, call.called, call.outcome.response());
        // The deadline reports a late answer.
        let response = response.filter(|_| call.outcome.answered_at() == Some(at));
        match (&call.request, response) {
            (Request::Add(what), Some(Response::Done) | None) => {
                let adds = &mut elements.entry(what.clone()).or_default()[node.index()];
                (adds.exist, adds.may_be_left) = (true, true);
                adds.certain = response.map(|_| at).or(adds.certain);
                adds.is_doubtful |= response.is_none();
            }
            (Request::Remove(what), Some(Response::Done) | None) => {
                let all = elements.get_mut(what).into_iter().flatten();
                for (adder, adds) in EVERYONE.into_iter().zip(all) {
                    // A message takes some time to get to another node.
                    adds.certain.take_if(|added| adder == node || *added < at);
                    if adder == node && response.is_some() {
                        adds.may_be_left = adds.is_doubtful;
                    }
                }
            }
            (Request::List, Some(Response::List(list))) => {
                let has_spread = |added: Time| {
                    periods.iter().any(|(start, end, faults)| {
                        added.max(*start) + secs(1) < at && at < *end && faults.is_healthy()
                    })
                };
                check_list(&elements, call, list, has_spread);
            }
            (Request::List, None) => {}
            (Request::List, _) => panic!("Expected {node} to answer List with a list, not Done."),
            (change, _) => panic!("Expected {node} to answer {change:?} with Done, not a list."),
        }
    }
    elements
}

/// A list must hold every element whose Add was answered there or has had the time to spread, unless a Remove might have seen
/// that Add. It must hold nothing that no client had added, and nothing that was certainly removed there.
fn check_list(
    elements: &Elements,
    call: &CallRecord<Request, Response>,
    list: &BTreeSet<String>,
    has_spread: impl Fn(Time) -> bool,
) {
    let (node, at, blame) = (call.node, call.called, || Blame::wrong_answer(call));
    for (what, all) in elements.iter().filter(|(what, _)| !list.contains(*what)) {
        if let Some(added) = all[node.index()].certain {
            broken!(
                "an element stays on the list until a remove has seen its add",
                blame() => "Expected {what:?} on the list of {node} at {at}, because it was added there at {added} and no \
                 remove can have seen that; the list is {list:?}."
            );
        }
        for (adder, adds) in EVERYONE.iter().zip(all) {
            if let Some(added) = adds.certain.filter(|added| has_spread(*added)) {
                broken!(
                    CONVERGENCE,
                    blame() => "Expected {what:?} on the list of {node} at {at}, because it was added at {adder} at {added} \
                     and no remove can have seen that; it is missing."
                );
            }
        }
    }
    for what in list {
        let mut all = elements.get(what).into_iter().flatten().zip(EVERYONE);
        assert_kept!(
            "an element is on the list only if one of its adds is not canceled",
            all.any(|(adds, adder)| adds.may_be_left || adds.exist && adder != node),
            blame() => "Expected {what:?} not to be on the list of {node} at {at}, because {}; the list is {list:?}.",
            match elements.contains_key(what) {
                true => "it was removed at every node that had added it",
                false => "no client had added it",
            }
        );
    }
}

/// Sends a request that must be answered at once.
fn ask(sim: &mut Simulation<Member>, node: NodeId, request: Request) -> Response {
    let now = sim.now();
    let Ok(response) = sim.ask(node, request.clone(), Duration::ZERO) else {
        broken!(AT_ONCE, Blame::no_progress(&[node]) => "Expected {node} to answer {request:?}, sent at {now}, at once; it did not.")
    };
    response
}

/// Gets the list of every node.
fn look(sim: &mut Simulation<Member>) -> Vec<BTreeSet<String>> {
    let list = |node| match ask(sim, node, Request::List) {
        Response::List(list) => list,
        Response::Done => panic!("Expected {node} to answer List with a list, not Done."),
    };
    EVERYONE.map(list).to_vec()
}

/// Ends all faults. A second later, all copies must hold the same elements, and the right ones.
fn all_hold_the_same(sim: &mut Simulation<Member>) {
    sim.heal();
    let before = sim.messages();
    sim.run_for(secs(1));
    let sent = sim.messages() - before;
    let lists = look(sim);
    let elements = check_lists(sim);
    for (node, list) in EVERYONE.iter().zip(&lists) {
        assert_kept!(
            CONVERGENCE,
            *list == lists[0],
            Blame::no_progress(&[*node, EVERYONE[0]]) => "Expected the same list at every node a second after all faults \
             ended; n0 holds {:?}, and {node} holds {list:?}.",
            lists[0]
        );
    }
    assert_kept!(
        LIMIT,
        sent <= MESSAGES_PER_SECOND,
        "Expected at most {MESSAGES_PER_SECOND} messages per second once all faults ended; the nodes sent {sent}."
    );
    for what in &lists[0] {
        assert!(
            elements[what].iter().any(|adds| adds.may_be_left),
            "Expected {what:?} on no list a second after all faults ended, because it was removed at every node that had \
             added it; every list is {:?}.",
            lists[0]
        );
    }
}

/// Removes everything at one node, and adds it again at another. Every node knows of every change by then, so it is clear
/// what must be left.
fn the_list_can_be_cleared(sim: &mut Simulation<Member>, crashes: bool) {
    let (adder, what) = most_doubtful(sim);
    let remover = EVERYONE[(adder.index() + 1) % NODES];
    let mut goods = GOODS.map(str::to_owned).to_vec();
    for call in sim.history().calls() {
        if let Request::Add(what) = &call.request
            && !goods.contains(what)
        {
            goods.push(what.clone());
        }
    }
    goods.sort_by_key(|other| *other != what);
    let crashing = if crashes { " (which then crashed)" } else { "" };
    let removed = format!("every element was removed at {remover}{crashing}");
    let added = format!("{removed}, and then added again at {adder}{crashing}");
    for (node, is_adding, what_happened) in [(remover, false, removed), (adder, true, added)] {
        let change = [Request::Remove, Request::Add][usize::from(is_adding)];
        for what in &goods {
            ask(sim, node, change(what.clone()));
        }
        if crashes {
            crash(sim, node);
        }
        sim.run_for(secs(1));
        let (now, lists) = (sim.now(), look(sim));
        let left = BTreeSet::from_iter(goods.iter().filter(|_| is_adding).cloned());
        for (node, list) in EVERYONE.iter().zip(&lists) {
            assert!(
                *list == left,
                "Expected {node} to hold {left:?} at {now}, after {what_happened}; it holds {list:?}."
            );
        }
    }
}

/// The node and element of a change that was not answered, or else of the first request. If a node has forgotten a change
/// that other nodes have heard of, that shows when it makes the same change again.
fn most_doubtful(sim: &Simulation<Member>) -> (NodeId, String) {
    match sim.calls().min_by_key(|(.., response)| response.is_some()) {
        Some((node, Request::Add(what) | Request::Remove(what), _)) => (node, what.clone()),
        _ => (EVERYONE[0], GOODS[0].to_owned()),
    }
}

/// A node that crashed during an Add may use its tag again, before it hears of that Add from other nodes. Most runs do without
/// this new Add, because it can repair other mistakes.
fn sometimes_add_after_a_crash(sim: &mut Simulation<Member>) {
    let crashed = sim.calls().rfind(|it| it.2.is_none()).map(|it| it.0);
    // Systematic runs share their random numbers.
    let mut random = Random::from_seed(sim.random().below(u64::MAX) ^ sim.messages());
    if let Some(node) = crashed.filter(|_| random.chance(0.4)) {
        sim.heal();
        ask(sim, node, Request::Add("bread".to_owned()));
    }
}

/// Crashes and restarts a node. It must answer before it can have heard from another node.
fn crash(sim: &mut Simulation<Member>, node: NodeId) {
    sim.reboot(node);
    ask(sim, node, Request::List);
}

#[test]
fn every_change_reaches_every_node() {
    members()
        .promise("every node answers at once, and in the end all nodes hold the same list, even if messages are lost")
        .workload(shopping)
        .faults(
            Faults::none()
                .loss(0.2)
                .duplication(0.1)
                .delay(ms(1)..ms(80))
                .partitions(1)
                .partition_for(ms(50)..secs(2)),
        )
        .operations(1, 8)
        .spacing(ms(30))
        .seeds(600)
        .schedules(400)
        .check(|sim| {
            all_hold_the_same(sim);
            the_list_can_be_cleared(sim, NO_CRASHES);
        });
}

#[test]
fn an_add_survives_a_concurrent_remove_across_a_partition() {
    let [n0, n1, n2] = EVERYONE;
    members()
        .promise("an add on one side of a partition survives a remove on the other side, which has not seen it")
        .check(move |sim| {
            let milk = || GOODS[0].to_owned();
            ask(sim, n0, Request::Add(milk()));
            sim.run_for(secs(1));
            sim.partition(&[n0, n1], &[n2]);
            // n2 has seen the first Add of milk but not the second, which is made although milk is already on the list.
            ask(sim, n2, Request::Remove(milk()));
            ask(sim, n0, Request::Add(milk()));
            sim.run_for(secs(1));
            sim.heal();
            sim.run_for(secs(1));
            for node in [n2, n0, n1] {
                let list = ask(sim, node, Request::List);
                assert!(
                    list == Response::List(BTreeSet::from([milk()])),
                    "Expected {node} to list {:?} a second after the partition healed, because n2 removed it without \
                     having seen that n0 had added it again; {node} answered {list:?}.",
                    milk()
                );
            }
        });
}

/// The specification requires an add on every list from just after a second without faults.
fn changes_have_spread(sim: &mut Simulation<Member>) {
    sim.run_for(Duration::from_micros(1));
    look(sim);
    // A list is judged once it is certain that no fault began at the same moment.
    sim.run_for(Duration::from_micros(1));
    sim.check_promises();
}

fn load_causes_no_flood(sim: &mut Simulation<Member>) {
    let before = sim.messages();
    for number in 0..OFTEN {
        let change = [Request::Add, Request::Remove][number / NODES % 2];
        ask(sim, EVERYONE[number % NODES], change(GOODS[0].to_owned()));
        sim.run_for(secs(1) / OFTEN as u32);
    }
    let sent = sim.messages() - before;
    assert_kept!(
        LIMIT,
        sent <= MESSAGES_PER_SECOND,
        "Expected at most {MESSAGES_PER_SECOND} messages in a second in which clients requested {OFTEN} changes; the nodes \
         sent {sent}."
    );
}

/// Every node gets requests more often than it may send messages. That must not put off its messages.
fn changes_spread_under_load(sim: &mut Simulation<Member>) {
    // These differ only in case or length.
    let elements = ["Milk", "milk ", "mil"].map(str::to_owned);
    for (node, what) in EVERYONE.into_iter().zip(&elements) {
        ask(sim, node, Request::Add(what.clone()));
    }
    for number in 0..125 {
        let change = [Request::Add, Request::Remove][number % 2];
        ask(sim, EVERYONE[1], change("tea".to_owned()));
        look(sim);
        sim.run_for(ms(8));
    }
    changes_have_spread(sim);
}

#[test]
fn nodes_stay_within_the_message_limit_under_load() {
    members()
        .promise("however many requests clients send, nodes stay within the message limit, and changes reach every node in time")
        .check(|sim| {
            let random = &mut sim.random();
            loads::a_partition_causes_no_flood(sim, random);
            // Thousands of requests are cheap only while the copies are small.
            loads::idle_requests_cause_no_flood(sim, random);

            all_hold_the_same(sim);
            the_list_can_be_cleared(sim, WITH_CRASHES);
            changes_spread_under_load(sim);
            loads::many_changes_outlast_a_partition(sim, random);
        });
}

#[test]
fn acknowledged_changes_survive_a_crash() {
    members()
        .promise("a change that was answered with Done is not lost, even if the node crashes")
        .workload(shopping)
        .faults(
            Faults::none()
                .crashes(2)
                .down_for(ms(5)..ms(120))
                .lose_unsynced()
                .loss(0.1),
        )
        .operations(1, 8)
        .spacing(ms(30))
        .seeds(300)
        .schedules(400)
        .detours(detours())
        .check(|sim| {
            sometimes_add_after_a_crash(sim);
            all_hold_the_same(sim);
            // The crashed node has forgotten what it had only heard from other nodes. That must reach it again.
            let (asked, _) = most_doubtful(sim);
            crash(sim, EVERYONE[(asked.index() + 1) % NODES]);
            all_hold_the_same(sim);
            the_list_can_be_cleared(sim, WITH_CRASHES);
        });
}

#[test]
fn every_promise_holds_whatever_goes_wrong() {
    contract()
        .safe_with_requests(3_000)
        .standard()
        .extended_search(4_000_000)
        .workload(shopping)
        .spacing(ms(30))
        .seeds(192)
        // The scenarios before this one place faults systematically, and take more detours.
        .schedules(0)
        .detours(Detours::new(all_faults(), Simulation::recover).runs(60))
        .check(Simulation::recover);
}

/// Detours after which a node may crash once more.
fn detours() -> Detours<Member> {
    Detours::new(all_faults(), last_check)
        .promise("whatever goes wrong, no change that was answered with Done is lost, and all nodes know of it a second later")
        .requests(|random, _, number| {
            let what = random.pick(&GOODS[..2]).to_string();
            Some(match random.below(6) {
                // No other change hides what became of an element of its own.
                0 => Request::Add(format!("item {number}")),
                1 | 2 => Request::Add(what),
                3 | 4 => Request::Remove(what),
                _ => Request::List,
            })
        })
        .runs(150).many_operations(140)
}

fn last_check(sim: &mut Simulation<Member>) {
    let random = &mut sim.random();
    // No node has had the time to hear again what it lost in a crash.
    look(sim);
    sometimes_add_after_a_crash(sim);
    all_hold_the_same(sim);
    match random.below(3) {
        0 => {
            crash(sim, *random.pick(&EVERYONE));
            all_hold_the_same(sim);
        }
        other => the_list_can_be_cleared(sim, other == 1),
    }
}
