//! How between-models is graded. Any history that does what its task says passes.

mod drawing;
mod models;

use between_models::api::{Call, History};
use consistency::Guarantee;
use models::{Model, Models};
use simulator::{Miss, task};

/// Longer histories are not judged: they are hard to draw, and far from the smallest.
const MOST_CALLS: usize = 8;

/// Returns the rule that a call breaks, if any. [`Models::of`] checks the rules about pairs of calls.
fn broken_rule(call: &Call, history: &[Call]) -> Option<&'static str> {
    let is_source =
        |write: &&Call| write.is_write && (write.key, write.value) == (call.key, call.value);
    let start = history
        .iter()
        .filter(is_source)
        .map(|write| write.start)
        .min();
    match (call.is_write, call.value, start) {
        _ if call.end <= call.start => Some("The call marked ✗ must end after it starts."),
        (true, 0, _) => Some(
            "The call marked ✗ writes 0, which looks like the initial value. Write another number.",
        ),
        (false, 1.., None) => {
            Some("The read marked ✗ returns a value that no call writes to its key.")
        }
        (false, 1.., Some(start)) if start >= call.end => Some(
            "The read marked ✗ returns a value whose write has not started yet. No store can see the future.",
        ),
        _ => None,
    }
}

fn judge(mut history: History, keeps: &[Model], breaks: Model, fewest: usize) -> Result<(), Miss> {
    let count = history.len();
    if !(1..=MOST_CALLS).contains(&count) {
        return Err(format!("Expected 1 to {MOST_CALLS} calls, got {count}.").into());
    }
    history.sort_by_key(|call| call.start);
    let invalid = |text: String, marked: &[usize]| Miss {
        text,
        drawing: drawing::timeline(&history, marked, &[]),
    };
    for (place, call) in history.iter().enumerate() {
        if let Some(rule) = broken_rule(call, &history) {
            return Err(invalid(rule.to_owned(), &[place]));
        }
    }
    let models = Models::of(&history).map_err(|proof| invalid(proof.text, &proof.marked))?;
    let miss = |text: String, marked: &[usize], involved: &[usize]| Miss {
        text,
        drawing: [
            drawing::timeline(&history, marked, involved),
            drawing::verdicts(&models),
        ]
        .concat(),
    };
    if let Some(proof) = keeps.iter().find_map(|&model| models.check(model).err()) {
        return Err(miss(proof.text, &proof.marked, &proof.involved));
    }
    if models.check(breaks).is_ok() {
        return Err(miss(models::why_kept(breaks, &history), &[], &[]));
    }
    if count > fewest {
        let text = format!(
            "Your history separates the models, but it has {count} calls, and {fewest} are enough. \
             Which calls only set the stage?"
        );
        return Err(miss(text, &[], &[]));
    }
    Ok(())
}

fn breaks_only(guarantee: Guarantee, fewest: usize, answer: fn() -> History) {
    let breaks = Model::Session(guarantee);
    let mut keeps = Guarantee::ALL.map(Model::Session).to_vec();
    keeps.retain(|&model| model != breaks);
    task(&format!(
        "break {}, and keep the other three session guarantees",
        breaks.name()
    ))
    .check(answer, |history| judge(history, &keeps, breaks, fewest));
}

#[test]
fn not_linearizable() {
    task("keep sequential consistency, and break linearizability")
        .check(between_models::not_linearizable, |history| {
            judge(history, &[Model::Sequential], Model::Linearizable, 2)
        });
}

#[test]
fn all_but_read_your_writes() {
    breaks_only(
        Guarantee::ReadYourWrites,
        2,
        between_models::not_read_your_writes,
    );
}

#[test]
fn all_but_monotonic_reads() {
    breaks_only(
        Guarantee::MonotonicReads,
        3,
        between_models::not_monotonic_reads,
    );
}

#[test]
fn all_but_monotonic_writes() {
    breaks_only(
        Guarantee::MonotonicWrites,
        4,
        between_models::not_monotonic_writes,
    );
}

#[test]
fn all_but_writes_follow_reads() {
    breaks_only(
        Guarantee::WritesFollowReads,
        5,
        between_models::not_writes_follow_reads,
    );
}

#[test]
fn not_convergent() {
    task("keep causal consistency, and break causal convergence")
        .check(between_models::not_convergent, |history| {
            judge(history, &[Model::Causal], Model::Convergent, 4)
        });
}

#[test]
fn not_sequential() {
    let keeps = [Model::Causal, Model::Convergent];
    task("keep causal consistency and causal convergence, and break sequential consistency")
        .check(between_models::not_sequential, |history| {
            judge(history, &keeps, Model::Sequential, 4)
        });
}
