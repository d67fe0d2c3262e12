//! Describes a history that is not linearizable. The library's table would cut off most transactions.

use simulator::history::{CallOutcome, Violation};
use simulator::{Blame, broken};

use super::api::{Request, Step};
use super::executions::{Call, may_be_stale};
use super::specification::{ONE_STORE, keys_of};

const MAX_OTHER_CALLS: usize = 5;
const MAX_VALUE_BYTES: usize = 100;
const MAX_ANSWERS: usize = 3;

pub fn fail(calls: &[Call], violation: &Violation) -> ! {
    let wrong = &calls[violation.unexplained()];
    let mut related = related_calls(calls, violation);
    let omitted = related.split_off(related.len().min(MAX_OTHER_CALLS));
    let blame = related
        .iter()
        .fold(Blame::wrong_answer(wrong), |blame, place| {
            blame.and(&calls[*place])
        });

    let mut text = format!(
        "Expected {} for {} at {}; got {}.",
        expected(violation),
        request(wrong),
        wrong.node,
        response(wrong)
    );
    if !omitted.is_empty() {
        text += &format!("\n    … {} more …", omitted.len());
    }
    for place in (0..calls.len()).filter(|place| related.contains(place)) {
        let call = &calls[place];
        let end = call
            .outcome
            .answered_at()
            .map_or("?".to_owned(), |at| at.to_string());
        text += &format!(
            "\n    {} – {end}  {}  {} → {}",
            call.called,
            call.node,
            request(call),
            response(call)
        );
    }

    broken!(ONE_STORE, blame => "{text}")
}

/// Returns the places of the calls that prove the violation, and then those of other writes to the same keys. The proof
/// often does not need the write whose value was wrongly returned, but a reader does.
fn related_calls(calls: &[Call], violation: &Violation) -> Vec<usize> {
    let wrong = &calls[violation.unexplained()];
    let keys = keys_of(&wrong.request);
    let may_have_written = |call: &Call| {
        let is_read = matches!(call.request, Request::Get(_)) || may_be_stale(&call.request);
        let shares_a_key = keys_of(&call.request).iter().any(|key| keys.contains(key));
        !is_read && shares_a_key && !wrong.precedes(call)
    };

    let latest_first = (0..calls.len())
        .rev()
        .filter(|place| *place != violation.unexplained());
    let (mut related, rest): (Vec<_>, Vec<_>) =
        latest_first.partition(|place| violation.enough().contains(place));
    related.extend(
        rest.into_iter()
            .filter(|place| may_have_written(&calls[*place])),
    );
    related
}

fn expected(violation: &Violation) -> String {
    let answers = Vec::from_iter(
        violation
            .possible_answers()
            .iter()
            .map(|it| without_some(it)),
    );
    match answers.len() {
        0 => "another response".to_owned(),
        1..=MAX_ANSWERS => answers.join(" or "),
        count => format!("{} or {} other responses", answers[0], count - 1),
    }
}

fn request(call: &Call) -> String {
    match &call.request {
        Request::Transaction(id, steps) => {
            format!(
                "{id:?} [{}]",
                Vec::from_iter(steps.iter().map(step)).join(", ")
            )
        }
        Request::Put(key, value) if value.len() > MAX_VALUE_BYTES => {
            format!("Put({key:?}, {} bytes)", value.len())
        }
        other => without_some(&format!("{other:?}")),
    }
}

fn step(step: &Step) -> String {
    match step {
        Step::Get(key) => format!("get {key}"),
        Step::Put(key, value) => format!("{key} = {value:?}"),
        Step::Delete(key) => format!("delete {key}"),
        Step::Increment(key, amount) => format!("{key} += {amount}"),
        Step::Expect(key, Some(value)) => format!("expect {key} == {value:?}"),
        Step::Expect(key, None) => format!("expect no {key}"),
    }
}

fn response(call: &Call) -> String {
    match &call.outcome {
        CallOutcome::Answered { response, .. } => without_some(&format!("{response:?}")),
        CallOutcome::Unknown => "no response".to_owned(),
    }
}

/// Shortens each `Some("1")` to `"1"`.
fn without_some(text: &str) -> String {
    let mut parts = text.split("Some(");
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |short, part| short + &part.replacen("\")", "\"", 1))
}
