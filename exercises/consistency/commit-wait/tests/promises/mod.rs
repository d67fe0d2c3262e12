//! Judges a history by the promises of the contract.

use std::collections::BTreeMap;

use commit_wait::api::{Request, Response, TOLERANCE, exactly};
use simulator::history::History;
use simulator::history::telling::table;
use simulator::{Time, broken, in_words};

type Calls = History<Request, Response>;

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

/// Fails the run with a table of these calls. The first is the wrong one.
fn fail(
    promise: &'static str,
    history: &Calls,
    headline: &str,
    calls: &[usize],
    expected: &str,
) -> ! {
    let mut sorted = calls.to_vec();
    sorted.sort_unstable();
    let mut rows = table(history, &sorted, calls[0], calls.len()).join("\n");
    // With times to the microsecond, a row fits in 80 columns only without its caller.
    if rows.lines().all(|row| row.contains(CALLER)) {
        rows = rows.replace(CALLER, "").replace("  → ", " → ");
    }
    broken!(promise, "{headline}:\n{rows}\n{expected}");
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
                let called = call.called;
                versions.push(Version {
                    place,
                    called,
                    answered,
                    key,
                    value,
                    timestamp,
                });
            }
            (Request::ReadAt(..), Some(Response::Value(_))) => {}
            _ => {
                let expected = "Expected Written for a Put, and Value for a ReadAt.";
                fail(
                    "every answer fits its request",
                    history,
                    "An answer does not fit its request",
                    &[place],
                    expected,
                );
            }
        }
    }
    versions
}

/// Returns the index, once it is sure that no two versions of a key share a timestamp.
fn index<'a>(history: &Calls, versions: &'a [Version]) -> Index<'a> {
    let mut index = Index::new();
    for later in versions {
        let Some(earlier) = index.insert((later.key, later.timestamp), later) else {
            continue;
        };
        let calls = [later.place, earlier.place];
        let expected = format!(
            "Expected different timestamps; both got {}.",
            exactly(later.timestamp)
        );
        fail(
            "two Puts of one key get different timestamps",
            history,
            "Two versions of one key share a timestamp",
            &calls,
            &expected,
        );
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
        let Some(earlier) = largest.filter(|it| it.timestamp >= later.timestamp) else {
            continue;
        };
        let (least, got) = (exactly(earlier.timestamp), exactly(later.timestamp));
        let calls = [later.place, earlier.place];
        let expected = format!("Expected a timestamp above {least}; got {got}.");
        fail(
            "a Put that begins after another's answer gets a larger timestamp",
            history,
            "The second Put began after the first was answered",
            &calls,
            &expected,
        );
    }
}

fn timestamps_are_close(history: &Calls, versions: &[Version]) {
    for &Version {
        place,
        called,
        timestamp,
        ..
    } in versions
    {
        if timestamp.since(called).max(called.since(timestamp)) > TOLERANCE {
            let (called, timestamp) = (exactly(called), exactly(timestamp));
            let tolerance = in_words(TOLERANCE);
            let expected = format!("Expected {called}, give or take {tolerance}; got {timestamp}.");
            fail(
                "timestamps stay near the true time",
                history,
                "A timestamp is far from the true time",
                &[place],
                &expected,
            );
        }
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
        let calls = Vec::from_iter(
            [place]
                .into_iter()
                .chain(cited.map(|version| version.place)),
        );
        let expected = format!("Expected {right:?} as of {}; got {got:?}.", exactly(at));
        fail(
            "ReadAt returns the newest version up to its timestamp",
            history,
            headline,
            &calls,
            &expected,
        );
    }
}
