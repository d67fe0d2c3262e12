//! What the clients request.

use std::collections::BTreeSet;

use revoked_access::api::Document::{Budget, Plan};
use revoked_access::api::Group::{Legal, Sales, Staff, Team};
use revoked_access::api::List::{Editors, Members, Viewers};
use revoked_access::api::Request::{Add, Edit, Read, Remove};
use revoked_access::api::User::{Ann, Bob, Dan, Kim};
use revoked_access::api::*;
use simulator::{Generator, Random, Workload, ms};

use crate::promises::Machine;

const USERS: [User; 4] = [Ann, Bob, Dan, Kim];
const GROUPS: [Group; 4] = [Team, Staff, Sales, Legal];
const DOCUMENTS: [Document; 2] = [Plan, Budget];

const BOB: Entry = Entry::User(Bob);
const DAN: Entry = Entry::User(Dan);
const KIM: Entry = Entry::User(Kim);
const TEAM: Entry = Entry::Group(Team);
const STAFF: Entry = Entry::Group(Staff);

/// Changes of the initial permissions, each with a user who can then no longer open the plan.
pub const REVOCATIONS: [(Request, User); 3] = [
    (Remove(Members(Team), BOB), Bob),
    (Remove(Viewers(Plan), TEAM), Bob),
    (Remove(Editors(Plan), KIM), Kim),
];

/// Pairs of changes, each with a call whose result is the same before, between and after them.
/// Half of one revision and half of another give the opposite result.
pub const MOVES: [(Request, Request, Request); 8] = [
    (
        Remove(Members(Team), BOB),
        Add(Viewers(Budget), TEAM),
        Read(Bob, Budget),
    ),
    (
        Remove(Members(Team), BOB),
        Add(Editors(Budget), TEAM),
        Read(Bob, Budget),
    ),
    (
        Remove(Members(Team), BOB),
        Add(Editors(Plan), TEAM),
        Edit(Bob, Plan, 0),
    ),
    (
        Remove(Viewers(Plan), TEAM),
        Add(Members(Team), DAN),
        Read(Dan, Plan),
    ),
    (
        Add(Viewers(Plan), BOB),
        Remove(Members(Team), BOB),
        Read(Bob, Plan),
    ),
    (
        Add(Editors(Plan), BOB),
        Remove(Viewers(Plan), TEAM),
        Read(Bob, Plan),
    ),
    (
        Add(Editors(Plan), TEAM),
        Remove(Viewers(Plan), TEAM),
        Read(Bob, Plan),
    ),
    (
        Add(Viewers(Plan), KIM),
        Remove(Editors(Plan), KIM),
        Read(Kim, Plan),
    ),
];

/// Few enough entries that random changes often concern the same user and document.
const BUSY_ENTRIES: [(List, Entry); 10] = [
    (Viewers(Plan), TEAM),
    (Viewers(Plan), BOB),
    (Viewers(Budget), TEAM),
    (Editors(Plan), STAFF),
    (Editors(Plan), KIM),
    (Members(Team), BOB),
    (Members(Team), DAN),
    (Members(Team), STAFF),
    (Members(Staff), TEAM),
    (Members(Staff), DAN),
];

pub fn any_read(random: &mut Random) -> Request {
    Read(*random.pick(&USERS), *random.pick(&DOCUMENTS))
}

/// Mostly calls of a user who is likely to be removed, and edits by one who never is.
pub fn any_call(random: &mut Random, text: Text) -> Request {
    match random.below(10) {
        0..3 => Read(Bob, Plan),
        3 => Read(*random.pick(&[Kim, Dan]), Plan),
        4 | 5 => any_read(random),
        6 | 7 => Edit(Ann, Plan, text),
        8 => Edit(Kim, Plan, text),
        _ => Edit(*random.pick(&USERS), *random.pick(&DOCUMENTS), text),
    }
}

pub fn generated_read(g: &mut Generator<Machine>) -> Option<Request> {
    let requests = [Read(Bob, Plan), any_read(g.random())];
    GATEWAYS
        .contains(&g.node())
        .then(|| *g.random().pick(&requests))
}

pub fn generated_call(g: &mut Generator<Machine>) -> Option<Request> {
    let text = g.value();
    GATEWAYS
        .contains(&g.node())
        .then(|| any_call(g.random(), text))
}

pub fn any_change(random: &mut Random) -> Request {
    let (list, entry) = *random.pick(&BUSY_ENTRIES);
    *random.pick(&[Add(list, entry), Remove(list, entry)])
}

pub fn generated_change(g: &mut Generator<Machine>) -> Option<Request> {
    let (list, entry) = *g.random().pick(&BUSY_ENTRIES);
    let changes = [Add(list, entry), Remove(list, entry)];
    (g.node() == LEADER).then(|| *g.random().pick(&changes))
}

fn ask_a_gateway(w: &mut Workload<Request>, client: usize, request: Request) {
    let gateway = *w.random().pick(&GATEWAYS);
    w.ask(client, gateway, request);
}

fn wait_up_to(w: &mut Workload<Request>, choices: &[u64]) {
    let most = *w.random().pick(choices);
    let gap = w.random().below(most + 1);
    w.wait(ms(gap));
}

/// Builds a chain through up to four groups, sometimes with a cycle and other entries.
pub fn nested_groups(w: &mut Workload<Request>) {
    let mut groups = GROUPS;
    w.random().shuffle(&mut groups);
    let groups = &groups[..w.size().min(GROUPS.len())];

    let mut list = *w.random().pick(&[Viewers(Budget), Editors(Budget)]);
    for &group in groups {
        w.ask(0, LEADER, Add(list, Entry::Group(group)));
        list = Members(group);
    }
    w.ask(0, LEADER, Add(list, DAN));

    let most = w.size() as u64;
    for _ in 0..w.random().below(most + 1) {
        let [outer, inner] = [(); 2].map(|()| *w.random().pick(&GROUPS));
        let list = *w.random().pick(&[list, Members(outer), Viewers(Plan)]);
        w.ask(0, LEADER, Add(list, Entry::Group(inner)));
    }
}

/// Each user tries to read and to edit a document with nested groups.
pub fn everyone_tries(w: &mut Workload<Request>) {
    nested_groups(w);
    w.wait(MAX_STALENESS + ms(1));
    let mut users = USERS;
    w.random().shuffle(&mut users);
    for (text, user) in (1..).zip(users) {
        let mut requests = [
            Read(user, Budget),
            Edit(user, Budget, text),
            Read(user, Plan),
        ];
        w.random().shuffle(&mut requests);
        for request in requests {
            let client = w.random().below(2) as usize;
            ask_a_gateway(w, client, request);
        }
    }
}

/// A user is removed, Ann edits the plan, and the user tries to read it.
pub fn remove_then_edit(w: &mut Workload<Request>) {
    let revocations = &REVOCATIONS[..w.size().min(REVOCATIONS.len())];
    let (revocation, user) = *w.random().pick(revocations);
    let gateway = *w.random().pick(&GATEWAYS);
    w.ask(0, gateway, Read(user, Plan));
    for text in 1..w.size() as Text / 2 {
        let requests = [Edit(Ann, Plan, text), any_read(w.random())];
        let request = *w.random().pick(&requests);
        ask_a_gateway(w, 2, request);
    }
    wait_up_to(w, &[0, 10, 10, 150]);

    w.ask(1, LEADER, revocation);
    w.wait(ms(1));
    ask_a_gateway(w, 1, Edit(Ann, Plan, 42));

    // Some of these reads overlap the edit.
    for client in 0..w.size().min(4) {
        wait_up_to(w, &[3, 20, 70]);
        w.ask(3 + client, gateway, Read(user, Plan));
    }
    w.ask(1, gateway, Read(user, Plan));
}

/// Kim is removed from the editors, often while an earlier call is in progress, and edits again.
pub fn remove_an_editor(w: &mut Workload<Request>) {
    let gateway = *w.random().pick(&GATEWAYS);
    for client in 0..w.size().div_ceil(2) {
        let earlier = [Read(Kim, Plan), Edit(Kim, Plan, 1 + client as Text)];
        let request = *w.random().pick(&earlier);
        w.ask(2 + client, gateway, request);
        wait_up_to(w, &[0, 5, 100]);
    }
    w.ask(0, LEADER, REVOCATIONS[2].0);
    wait_up_to(w, &[0, 0, 30]);
    w.ask(1, gateway, Edit(Kim, Plan, 42));
}

/// Two changes follow each other closely, while a gateway has some lists and needs others.
pub fn move_a_permission(w: &mut Workload<Request>) {
    let moves = &MOVES[..w.size().min(MOVES.len())];
    let (first, second, request) = *w.random().pick(moves);
    let numbered = |number: usize| match request {
        Edit(user, document, _) => Edit(user, document, 1 + number as Text),
        _ => request,
    };
    let gateway = *w.random().pick(&GATEWAYS);

    for _ in 0..w.random().below(3) {
        let earlier = [
            Read(Bob, Plan),
            Read(Ann, Plan),
            Edit(Ann, Plan, 99),
            any_read(w.random()),
        ];
        let earlier = *w.random().pick(&earlier);
        w.ask(0, gateway, earlier);
        wait_up_to(w, &[20, 20, 1_000]);
    }
    if w.random().chance(0.5) {
        w.ask(2, gateway, numbered(0));
        wait_up_to(w, &[0, 6]);
    }

    w.ask(1, LEADER, first);
    w.ask(1, LEADER, second);
    for number in 1..=w.size().min(3) {
        wait_up_to(w, &[3, 20, 1_000]);
        if w.random().chance(0.2) {
            ask_a_gateway(w, 1, Edit(Ann, Plan, 50 + number as Text));
        }
        w.ask(1, gateway, numbered(number));
    }
}

/// Calls and changes at random. Every change adds a missing entry, or removes an existing one.
pub fn busy_office(w: &mut Workload<Request>) {
    let mut entries = BTreeSet::from(INITIAL);
    for text in 1..=w.size() as Text {
        if w.random().chance(0.4) {
            let (list, entry) = *w.random().pick(&BUSY_ENTRIES);
            if entries.insert((list, entry)) {
                w.ask(0, LEADER, Add(list, entry));
            } else {
                entries.remove(&(list, entry));
                w.ask(0, LEADER, Remove(list, entry));
            }
        } else {
            let (client, request) = (1 + w.random().below(4), any_call(w.random(), text));
            ask_a_gateway(w, client as usize, request);
        }
        wait_up_to(w, &[0, 0, 10, 60, 900]);
    }
}
