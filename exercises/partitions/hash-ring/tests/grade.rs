//! How hash-ring is graded. The suite asks which machines hold which keys, and compares the answers. It knows nothing
//! about places on a circle, so any code that keeps the promises passes, with a ring or without.

mod uneven;

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::catch_unwind;

use hash_ring::Ring;
use hash_ring::api::{MachineId, hash};
use serde::{Deserialize, Serialize};
use simulator::{Random, actual_state, cases, row, table};

/// The machines that can be members. Some names are deliberately prefixes of others, and some share their lowest bits.
const MACHINES: [u64; 12] = [
    0,
    1,
    2,
    3,
    10,
    11,
    12,
    21,
    112,
    257,
    (1 << 32) + 1,
    u64::MAX,
];
/// The most members at a time.
const MOST: usize = 6;
/// How many keys are checked after every step.
const KEYS: u64 = 160;
/// Any text can be a key, even one that a ring might hash for a machine.
const ODD_KEYS: [&str; 6] = ["", " ", "m1", "m1/0", "user-", "clé-17"];
/// How many keys with the smallest and with the largest hashes are checked, too: they lie where a circle closes.
const EDGE: usize = 24;
/// How many keys those are chosen from.
const CANDIDATES: u64 = 40_000;
/// How many keys are counted for the shares.
const COUNTED: u64 = 4_000;

/// What happens next. An impossible step does nothing, so a list of steps still makes sense if some of them are left out.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Step {
    /// The machine joins with this capacity, unless it is a member or there are already enough.
    Join(MachineId, u64),
    /// The machine leaves, if it is a member.
    Leave(MachineId),
}

/// How the members have changed.
enum Change {
    Joined(MachineId),
    Left(MachineId),
    Nothing,
}

/// A ring and its members.
struct Fleet {
    ring: Ring,
    members: BTreeMap<MachineId, u64>,
    /// The steps so far.
    steps: Vec<Step>,
}

impl Fleet {
    fn new() -> Fleet {
        Fleet {
            ring: Ring::new(),
            members: BTreeMap::new(),
            steps: Vec::new(),
        }
    }

    fn take(&mut self, step: Step) -> Change {
        self.steps.push(step);
        match step {
            Step::Join(machine, capacity) => {
                if self.members.contains_key(&machine) || self.members.len() == MOST {
                    return Change::Nothing;
                }
                self.members.insert(machine, capacity);
                self.ring.join(machine, capacity);
                Change::Joined(machine)
            }
            Step::Leave(machine) => {
                if self.members.remove(&machine).is_none() {
                    return Change::Nothing;
                }
                self.ring.leave(machine);
                Change::Left(machine)
            }
        }
    }

    /// A new ring with the same members. They join in descending order, which is probably not the order of the steps.
    fn anew(&self) -> Fleet {
        let mut anew = Fleet::new();
        for (machine, capacity) in self.members.iter().rev() {
            anew.take(Step::Join(*machine, *capacity));
        }
        anew
    }

    /// How many of the counted keys the machine would own if the shares were exact.
    fn fair_share(&self, machine: MachineId) -> u64 {
        let total: u64 = self.members.values().sum();
        self.members
            .get(&machine)
            .map_or(0, |capacity| COUNTED * capacity / total)
    }

    /// The fewest and the most of the counted keys that a member may own.
    fn bounds(&self, machine: MachineId) -> (u64, u64) {
        let total: u64 = self.members.values().sum();
        let share = COUNTED * self.members[&machine];
        (share.div_ceil(2 * total), 2 * share / total)
    }

    /// Makes the table for a failure, and returns the members in words. Only now is it known which of the many keys matters,
    /// so the steps are taken again.
    fn explain(&self, question: Question) -> String {
        table(["step", "expected", question.title()]);
        let (mut before, mut after) = (Fleet::new(), Fleet::new());
        actual_state!(after.ring);
        for step in &self.steps {
            let (changed, how) = match after.take(*step) {
                Change::Joined(machine) => (
                    machine,
                    format!("joins, capacity {}", after.members[&machine]),
                ),
                Change::Left(machine) => (machine, "leaves".to_owned()),
                Change::Nothing => continue,
            };
            // The last row shows the ring that failed: its answer may depend on what it was asked before.
            let is_last = after.steps.len() == self.steps.len();
            let shown = if is_last { self } else { &after };
            // Not in the closure of `row`: if the ring panics here, it must do so in every run with these steps.
            let cells = [
                format!("{changed} {how}"),
                question.expected(&before, changed, &after),
                question.answer(shown),
            ];
            row(|| cells);
            actual_state!(shown.ring);
            before.take(*step);
        }
        self.to_string()
    }

    /// All members in the order in which they hold the key.
    fn order(&self, key: &str) -> Vec<MachineId> {
        self.ring.holders(key, self.members.len())
    }

    /// The owner of the key, which must be a member if there are any.
    fn owner(&self, key: &str) -> Option<MachineId> {
        let owner = self.ring.owner(key);
        match owner {
            Some(owner) => assert!(
                self.members.contains_key(&owner),
                "Expected a member to own {key:?}; {owner} owns it and is not a member.\n{}",
                self.explain(Question::Owner(key))
            ),
            None => assert!(
                self.members.is_empty(),
                "Expected a member to own {key:?}; no machine owns it.\n{}",
                self.explain(Question::Owner(key))
            ),
        }
        owner
    }

    /// How many of the counted keys each member owns.
    fn owned(&self) -> BTreeMap<MachineId, u64> {
        let mut owned: BTreeMap<MachineId, u64> =
            self.members.keys().map(|machine| (*machine, 0)).collect();
        for key in (0..COUNTED).map(name) {
            if let Some(count) = self.owner(&key).and_then(|owner| owned.get_mut(&owner)) {
                *count += 1;
            }
        }
        owned
    }

    /// If one machine owns everything, the other promises mean nothing.
    fn assert_not_all_in_one_place(&self) {
        let mut owners = (0..COUNTED).map(|number| self.owner(&name(number)));
        let Some(first) = owners.next().flatten() else {
            return;
        };
        assert!(
            self.members.len() < 2 || owners.any(|owner| owner != Some(first)),
            "Expected several machines to own keys; {first} owns all {COUNTED}.\n{}",
            self.explain(Question::Share(first))
        );
    }
}

impl fmt::Display for Fleet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Members:")?;
        for (index, (machine, capacity)) in self.members.iter().enumerate() {
            let comma = if index == 0 { "" } else { "," };
            write!(f, "{comma} {machine} with capacity {capacity}")?;
        }
        if self.members.is_empty() {
            write!(f, " none")?;
        }
        Ok(())
    }
}

/// What the table of a failure follows from step to step.
#[derive(Clone, Copy)]
enum Question<'k> {
    /// Does a member own the key?
    Owner(&'k str),
    /// Does the key move only to a machine that joins, or from one that leaves?
    Move(&'k str),
    /// Do enough different members hold this many copies of the key?
    Holders(&'k str, usize),
    /// Do the holders of this many copies begin with the holders of fewer?
    Prefix(&'k str, usize),
    /// Do the other holders keep their order?
    Order(&'k str),
    /// Are the holders the same as in a new ring?
    Anew(&'k str),
    /// Does the machine own its share of the keys?
    Share(MachineId),
}

impl Question<'_> {
    /// The title of the column with the ring's answers.
    fn title(self) -> &'static str {
        match self {
            Question::Owner(_) | Question::Move(_) => "actual owner",
            Question::Share(_) => "actual keys",
            _ => "actual holders",
        }
    }

    /// What the contract allows after the machine `changed` has joined or left.
    fn expected(self, before: &Fleet, changed: MachineId, after: &Fleet) -> String {
        let has_joined = after.members.contains_key(&changed);
        match self {
            Question::Share(machine) => match after.fair_share(machine) {
                fair @ (0 | COUNTED) => fair.to_string(),
                // The other members must get half of their shares, too.
                fair => {
                    let (fewest, most) = after.bounds(machine);
                    format!("{fewest} to {}", most.min(fair.midpoint(COUNTED)))
                }
            },
            Question::Holders(_, 0) => cell([]),
            _ if after.members.len() < 2 => cell(after.members.keys().copied()),
            Question::Owner(_) => "a member".to_owned(),
            Question::Move(key) => match before.ring.owner(key) {
                was if has_joined => format!("{} or {}", cell(was), cell([changed])),
                was if was == Some(changed) => "a member".to_owned(),
                was => cell(was),
            },
            Question::Holders(_, copies) => format!("{} members", copies.min(after.members.len())),
            Question::Prefix(key, 1) => cell(after.ring.owner(key)),
            Question::Prefix(key, copies) => {
                let fewer = after.members.len().min(copies - 1);
                format!("{} first", cell(after.ring.holders(key, fewer)))
            }
            Question::Order(key) => {
                let mut others = before.order(key);
                others.retain(|machine| *machine != changed);
                match has_joined {
                    true => format!("{}; {} anywhere", cell(others), cell([changed])),
                    false => cell(others),
                }
            }
            Question::Anew(key) => cell(after.anew().order(key)),
        }
    }

    /// What the ring says.
    fn answer(self, fleet: &Fleet) -> String {
        match self {
            Question::Owner(key) | Question::Move(key) => cell(fleet.ring.owner(key)),
            Question::Holders(key, copies) | Question::Prefix(key, copies) => {
                cell(fleet.ring.holders(key, copies))
            }
            Question::Order(key) | Question::Anew(key) => cell(fleet.order(key)),
            Question::Share(machine) => {
                let owners = (0..COUNTED).map(|number| fleet.ring.owner(&name(number)));
                owners
                    .filter(|owner| *owner == Some(machine))
                    .count()
                    .to_string()
            }
        }
    }
}

/// Machines in a table.
fn cell(machines: impl IntoIterator<Item = MachineId>) -> String {
    let names = Vec::from_iter(machines.into_iter().map(|machine| machine.to_string()));
    match names.is_empty() {
        true => "none".to_owned(),
        false => names.join(" "),
    }
}

fn name(number: u64) -> String {
    format!("user-{number}")
}

/// Some keys, and those where a circle closes.
fn keys() -> Vec<String> {
    let mut keys: Vec<String> = (0..CANDIDATES).map(name).collect();
    keys.sort_by_cached_key(|key| hash(key));
    let smallest = keys[..EDGE].to_vec();
    let largest = keys[keys.len() - EDGE..].to_vec();
    let usual = (0..KEYS).map(name);
    let odd = ODD_KEYS.map(str::to_owned);
    // Keys that differ from a usual one only in case or length, and long ones that cannot be cut at every byte.
    let similar = [
        "USER-17",
        "user-17 ",
        "user-17\0",
        &"é".repeat(150),
        &format!("-{}", "é".repeat(150)),
    ]
    .map(str::to_owned);
    largest
        .into_iter()
        .chain(smallest)
        .chain(odd)
        .chain(usual)
        .chain(similar)
        .collect()
}

/// A list of machines, as readers would write it.
fn list(machines: &[MachineId]) -> String {
    match machines {
        [] => "no machine".to_owned(),
        machines => machines
            .iter()
            .map(MachineId::to_string)
            .collect::<Vec<_>>()
            .join(", "),
    }
}

/// Checks that the two lists differ only in the machine that has joined or left.
fn assert_others_keep_their_order(
    key: &str,
    before: &[MachineId],
    after: &[MachineId],
    changed: MachineId,
    how: &str,
    fleet: &Fleet,
) {
    let others = |list: &[MachineId]| -> Vec<MachineId> {
        list.iter()
            .copied()
            .filter(|machine| *machine != changed)
            .collect()
    };
    let (old, new) = (others(before), others(after));
    assert!(
        old == new,
        "Expected the other holders of {key:?} to stay the same, in the same order, after {changed} {how}; the holders \
         were {} and are now {}.\n{}",
        list(before),
        list(after),
        fleet.explain(Question::Order(key))
    );
}

/// Steps, of which about `leaves` percent are leaves and the rest are joins. The first is a join.
fn steps(random: &mut Random, length: usize, leaves: u64) -> Vec<Step> {
    (0..length)
        .map(|number| {
            let machine = MachineId(*random.pick(&MACHINES));
            let capacity = random.within(1..4);
            match number > 0 && random.below(100) < leaves {
                true => Step::Leave(machine),
                false => Step::Join(machine, capacity),
            }
        })
        .collect()
}

#[test]
fn every_key_has_one_owner() {
    let keys = keys();
    cases(|random, size| steps(random, size, 20))
        .promise("while there are members, each key has one owner, and the members share the keys")
        .steps(1, 8)
        .seeds(100)
        .check(move |steps| {
            let mut fleet = Fleet::new();
            for step in steps {
                fleet.take(*step);
                for key in &keys {
                    assert!(
                        fleet.owner(key) == fleet.owner(key),
                        "Expected the ring to name the same owner for {key:?} twice; the second answer was \
                         different.\n{}",
                        fleet.explain(Question::Owner(key))
                    );
                }
            }
            fleet.assert_not_all_in_one_place();
        });
}

#[test]
fn copies_are_on_different_machines() {
    let keys = keys();
    cases(|random, size| steps(random, size, 20))
        .promise("`holders` lists different machines, the owner first: as many as requested, or all members if there are fewer")
        .steps(1, 14)
        .seeds(100)
        .check(move |steps| {
            let mut fleet = Fleet::new();
            for step in steps {
                fleet.take(*step);
            }
            // More copies than there are machines send a walk all the way around the ring.
            for key in &keys[..3 * EDGE] {
                assert_holders(&fleet, key, 0, &fleet.ring.holders(key, 0));
                let mut fewer: Vec<MachineId> = fleet.owner(key).into_iter().collect();
                for copies in (1..=fleet.members.len() + 1).chain([usize::MAX]) {
                    let holders = fleet.ring.holders(key, copies);
                    assert_holders(&fleet, key, copies, &holders);
                    assert!(
                        holders.starts_with(&fewer),
                        "Expected the holders of {key:?} for {copies} copies to begin with those for fewer copies, {}; \
                         they are {}.\n{}",
                        list(&fewer),
                        list(&holders),
                        fleet.explain(Question::Prefix(key, copies))
                    );
                    fewer = holders;
                }
            }
            fleet.assert_not_all_in_one_place();
        });
}

/// Checks that these are different members, and as many as expected.
fn assert_holders(fleet: &Fleet, key: &str, copies: usize, holders: &[MachineId]) {
    let expected = copies.min(fleet.members.len());
    let call = || format!("`holders({key:?}, {copies})`");
    for (index, machine) in holders.iter().enumerate() {
        assert!(
            fleet.members.contains_key(machine),
            "Expected {} to list only members; it lists {}, and {machine} is not a member.\n{}",
            call(),
            list(holders),
            fleet.explain(Question::Holders(key, copies))
        );
        assert!(
            !holders[..index].contains(machine),
            "Expected {} to list each machine once; it lists {}.\n{}",
            call(),
            list(holders),
            fleet.explain(Question::Holders(key, copies))
        );
    }
    assert!(
        holders.len() == expected,
        "Expected {} to list {expected} of the members; it lists {}.\n{}",
        call(),
        list(holders),
        fleet.explain(Question::Holders(key, copies))
    );
}

#[test]
fn when_a_machine_joins_keys_move_only_to_it() {
    let keys = keys();
    cases(|random, size| steps(random, size, 0))
        .promise("when a machine joins, keys and their copies move to it, and to no other machine")
        .steps(1, 7)
        .seeds(100)
        .check(move |steps| check_changes(steps, &keys));
}

#[test]
fn when_a_machine_leaves_the_next_holder_owns_its_keys() {
    let keys = keys();
    cases(|random, size| steps(random, size, 40))
        .promise(
            "when a machine leaves, only its keys move, each to the machine with the next copy",
        )
        .steps(2, 10)
        .seeds(100)
        .check(move |steps| check_changes(steps, &keys));
}

/// Checks that whenever a machine joins or leaves, the others keep what they have.
fn check_changes(steps: &[Step], keys: &[String]) {
    let mut fleet = Fleet::new();
    let mut before: Vec<Vec<MachineId>> = vec![Vec::new(); keys.len()];
    for step in steps {
        let change = fleet.take(*step);
        for (key, before) in keys.iter().zip(&mut before) {
            let owner = fleet.owner(key);
            let now = fleet.order(key);
            let was = before.first().copied();
            let (changed, how) = match change {
                Change::Joined(newcomer) => {
                    assert!(
                        owner == was || owner == Some(newcomer),
                        "Expected {key:?} to stay on {} or to move to {newcomer}, which joined; it moved to {}.\n{}",
                        list(was.as_slice()),
                        list(owner.as_slice()),
                        fleet.explain(Question::Move(key))
                    );
                    (newcomer, "joined")
                }
                Change::Left(gone) => {
                    assert!(
                        owner == was || was == Some(gone),
                        "Expected {key:?} to stay on {} when {gone} left; it moved to {}.\n{}",
                        list(was.as_slice()),
                        list(owner.as_slice()),
                        fleet.explain(Question::Move(key))
                    );
                    (gone, "left")
                }
                Change::Nothing => continue,
            };
            assert_holders(&fleet, key, fleet.members.len(), &now);
            assert_others_keep_their_order(key, before, &now, changed, how, &fleet);
            *before = now;
        }
    }
    fleet.assert_not_all_in_one_place();
}

/// A name that is easily confused with this one: it differs in one bit, or has one more digit.
fn similar_name(random: &mut Random, MachineId(name): MachineId) -> MachineId {
    MachineId(match random.below(5) {
        0 => name ^ 1,
        1 | 2 => name ^ (1 << 63),
        3 => name ^ (1 << random.below(64)),
        _ => name.wrapping_mul(10).wrapping_add(random.below(10)),
    })
}

/// This many machines join, mostly under new names. In a full ring, each replaces the oldest.
fn turnover(random: &mut Random, machines: usize) -> Vec<Step> {
    let mut joined: Vec<MachineId> = Vec::new();
    let mut steps = Vec::new();
    while joined.len() < machines {
        let members = &joined[joined.len().saturating_sub(MOST)..];
        let machine = match members.last() {
            Some(&newest) if random.chance(0.7) => similar_name(random, newest),
            _ => MachineId(random.below(u64::MAX)),
        };
        if members.contains(&machine) {
            continue;
        }

        if members.len() == MOST {
            steps.push(Step::Leave(members[0]));
        }
        steps.push(Step::Join(machine, 1));
        joined.push(machine);
    }
    steps
}

#[test]
fn holders_depend_only_on_the_current_members() {
    let keys = keys();
    let generate = |random: &mut Random, size| match size {
        ..=40 => steps(random, size, 35),
        41..48 => turnover(random, MOST),
        // More machines than a byte can number.
        _ => turnover(random, 300),
    };
    cases(generate)
        .promise("the holders of a key depend only on the current members and their capacities, not on the past")
        .steps(2, 48)
        .seeds(120)
        .check(move |steps| {
            let mut fleet = Fleet::new();
            for step in steps {
                fleet.take(*step);
            }
            let anew = fleet.anew();
            for key in &keys {
                fleet.owner(key);
                let (here, there) = (fleet.order(key), anew.order(key));
                assert_holders(&fleet, key, fleet.members.len(), &here);
                assert!(
                    here == there,
                    "Expected the holders of {key:?} to depend only on the members; after these steps they are {}, but {} \
                     in a new ring that the same members joined in the order {}.\n{}",
                    list(&here),
                    list(&there),
                    list(&fleet.members.keys().rev().copied().collect::<Vec<_>>()),
                    fleet.explain(Question::Anew(key))
                );
            }
            fleet.assert_not_all_in_one_place();
        });
}

/// As many members as possible, one of them much smaller or much larger than the rest. Its share is the first to be unfair.
/// It has been a member before, with the capacity of the others.
fn lopsided(random: &mut Random) -> Vec<Step> {
    let mut machines = MACHINES.map(MachineId);
    random.shuffle(&mut machines);
    let (own, others) = *random.pick(&[(1, 3), (3, 1)]);
    let joins = machines[..MOST]
        .iter()
        .map(|machine| Step::Join(*machine, others));
    joins
        .chain([Step::Leave(machines[0]), Step::Join(machines[0], own)])
        .collect()
}

#[test]
fn shares_are_fair() {
    // A generator must not panic. The usual steps report a ring that does.
    let is_uneven = LazyCell::new(|| catch_unwind(uneven::is_uneven).unwrap_or(false));
    let twins = LazyCell::new(|| catch_unwind(uneven::twins).unwrap_or(None));
    let generate = move |random: &mut Random, size| {
        if size == 11
            && let Some(twins) = *twins
        {
            return twins.map(|machine| Step::Join(machine, 1)).to_vec();
        }
        if size == 12 && *is_uneven {
            let fleet = uneven::unluckiest_fleet(random);
            return fleet.map(|machine| Step::Join(machine, 1)).to_vec();
        }

        let steps = steps(random, size, 20);
        match size >= 8 && random.chance(0.25) {
            true => lopsided(random),
            false => steps,
        }
    };
    cases(generate)
        .promise("every machine owns at least half and at most twice its fair share of the keys")
        .steps(4, 12)
        .seeds(150)
        .check(move |steps| {
            let mut fleet = Fleet::new();
            for step in steps {
                fleet.take(*step);
            }
            for (machine, owned) in fleet.owned() {
                let (fair, (fewest, most)) = (fleet.fair_share(machine), fleet.bounds(machine));
                assert!(
                    (fewest..=most).contains(&owned),
                    "Expected {machine} to own at least half and at most twice its fair share of {COUNTED} keys, which is \
                     {fair}; it owns {owned}.\n{}",
                    fleet.explain(Question::Share(machine))
                );
            }
        });
}
