//! Judges a history by the promises of the contract.

use std::collections::BTreeMap;

use commit_wait::api::{Request, Response, TOLERANCE, exactly};
use simulator::history::History;
use simulator::history::telling::table;
use simulator::{Blame, Time, broken, in_words};

type Calls = History<Request, Response>;

const FITTING: &str = "every answer fits its request";
const UNIQUE: &str = "two Puts of one key get different timestamps";
const ORDERED: &str = "a Put that begins after another's answer gets a larger timestamp";
const CLOSE: &str = "timestamps stay near the true time";
const NEWEST: &str = "ReadAt returns the newest version up to its timestamp";

/// How a table names the caller of a script's calls.
const CALLER: &str = "the check ";

/// An answered `Put`.
struct Version {
    /// The place of the call in the history.
    place: usize,
    called: Time,
    answered: Time,
    key: char,
    value: u64,
    timestamp: Time,
}

/// The versions by key and timestamp.
type Index<'a> = BTreeMap<(char, Time), &'a Version>;

/// Whether every read has a timestamp that a `Put` had returned.
pub fn reads_are_valid(history: &Calls) -> bool {
    history.calls().all(|call| match call.request {
        Request::Put(..) => true,
        Request::ReadAt(_, timestamp) => history.answered().any(|(_, response, at)| {
            *response == Response::Written(timestamp) && at <= call.called
        }),
    })
}

/// Panics if an answer so far is wrong.
pub fn judge(history: &Calls) {
    let versions = versions(history);
    reads_are_right(history, &index(history, &versions));
    timestamps_follow_real_time(history, &versions);
    timestamps_are_close(history, &versions);
}

/// Returns the blame for the calls at these places, and a table of them. The first is the wrong one.
fn cite(history: &Calls, calls: &[usize]) -> (Blame, String) {
    let all = Vec::from_iter(history.calls());
    let blame = Blame::wrong_answer(all[calls[0]]);
    let blame = calls[1..]
        .iter()
        .fold(blame, |it, place| it.and(all[*place]));
    let mut sorted = calls.to_vec();
    sorted.sort_unstable();
    let mut rows = table(history, &sorted, calls[0], calls.len()).join("\n");
    // With times to the microsecond, a row fits in 80 columns only without its caller.
    if rows.lines().all(|row| row.contains(CALLER)) {
        rows = rows.replace(CALLER, "").replace("  → ", " → ");
    }
    (blame, rows)
}

/// Returns the versions, once it is sure that every answer is of the right kind.
fn versions(history: &Calls) -> Vec<Version> {
    let mut versions = Vec::new();
    for (place, call) in history.calls().enumerate() {
        let Some(answered) = call.outcome.answered_at() else {
            continue;
        };
        match (call.request, call.outcome.response()) {
            (Request::Put(key, value), Some(&Response::Written(timestamp))) => {
                versions.push(Version {
                    place,
                    called: call.called,
                    answered,
                    key,
                    value,
                    timestamp,
                });
            }
            (Request::ReadAt(..), Some(Response::Value(_))) => {}
            _ => {
                let (blame, rows) = cite(history, &[place]);
                broken!(FITTING, blame => "An answer does not fit its request:\n{rows}\n\
                    Expected Written for a Put, and Value for a ReadAt.");
            }
        }
    }
    versions
}

/// Returns the index, once it is sure that no two versions of a key share a timestamp.
fn index<'a>(history: &Calls, versions: &'a [Version]) -> Index<'a> {
    let mut index = Index::new();
    for later in versions {
        if let Some(earlier) = index.insert((later.key, later.timestamp), later) {
            let (blame, rows) = cite(history, &[later.place, earlier.place]);
            broken!(UNIQUE, blame => "Two versions of one key share a timestamp:\n{rows}\n\
                Expected different timestamps; both got {}.", exactly(later.timestamp));
        }
    }
    index
}

fn timestamps_follow_real_time(history: &Calls, versions: &[Version]) {
    let mut by_answer = Vec::from_iter(versions);
    by_answer.sort_by_key(|version| version.answered);
    let mut by_answer = by_answer.into_iter().peekable();
    let mut largest: Option<&Version> = None;
    for later in versions {
        let answered = std::iter::from_fn(|| by_answer.next_if(|it| it.answered < later.called));
        largest = answered.chain(largest).max_by_key(|it| it.timestamp);
        if let Some(earlier) = largest.filter(|it| it.timestamp >= later.timestamp) {
            let (least, got) = (exactly(earlier.timestamp), exactly(later.timestamp));
            let (blame, rows) = cite(history, &[later.place, earlier.place]);
            broken!(ORDERED, blame => "The second Put began after the first was answered:\n{rows}\n\
                Expected a timestamp above {least}; got {got}.");
        }
    }
}

fn timestamps_are_close(history: &Calls, versions: &[Version]) {
    let error = |it: &Version| it.timestamp.max(it.called) - it.timestamp.min(it.called);
    if let Some(version) = versions.iter().find(|it| error(it) > TOLERANCE) {
        let (called, got) = (exactly(version.called), exactly(version.timestamp));
        let (blame, rows) = cite(history, &[version.place]);
        broken!(CLOSE, blame => "A timestamp is far from the true time:\n{rows}\n\
            Expected {called}, give or take {}; got {got}.", in_words(TOLERANCE));
    }
}

/// Compares each read with all versions of the whole run, so an answer that would change later is wrong without a second read.
fn reads_are_right(history: &Calls, index: &Index) {
    for (place, call) in history.calls().enumerate() {
        let (Request::ReadAt(key, at), Some(&Response::Value(got))) =
            (call.request, call.outcome.response())
        else {
            continue;
        };
        let up_to = |at| index.range((key, Time::ZERO)..=(key, at)).map(|it| *it.1);
        let newest = up_to(at).next_back();
        let right = newest.map(|version| version.value);
        // The timestamp of a `Put` is unknown until it is answered.
        let mut unanswered = history.calls().filter(|it| it.outcome.response().is_none());
        let is_in_progress = |value| unanswered.any(|it| it.request == Request::Put(key, value));
        if got == right || got.is_some_and(is_in_progress) {
            continue;
        }
        let headline = match newest {
            Some(version) if version.place > place => "A later Put changed the answer to a read",
            Some(version) if Some(version.answered) > call.outcome.answered_at() => {
                "A read missed a Put that was in progress"
            }
            _ => "A read returned the wrong version",
        };
        let cited = newest.or_else(|| up_to(Time::MAX).find(|version| Some(version.value) == got));
        let calls = cited.map_or(vec![place], |version| vec![place, version.place]);
        let (blame, rows) = cite(history, &calls);
        broken!(NEWEST, blame => "{headline}:\n{rows}\nExpected {right:?} as of {}; got {got:?}.", exactly(at));
    }
}
