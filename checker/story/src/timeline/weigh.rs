//! Weighs how much each step helps to find the cause of a failure.
//!
//! A step's weight is its *relevance* times its *interest*. Relevance begins at what the failure names, and fades along
//! messages and changed fields toward the past. Interest is high for what is rare, goes back or does nothing, and low for
//! what repeats.

use std::collections::{BTreeMap, BTreeSet};

use formats::order::OrderBy;
use formats::trace::{Fate, Trace, is_check};

use super::blame::Blame;
use super::changes::Change;
use super::steps::{Input, Step, at_event, variant};
use super::{PRINTED, ROWS};

/// What the failure names always has a row. So does a fault, unless there are many.
const NAMED: f64 = 100.0;
const FAULT: f64 = 6.0;
/// These come before the calls which the failure names.
const GUESS: f64 = 1.1 * NAMED;
const LEAD: f64 = 1.19 * NAMED;
const PRINT: f64 = 1.2 * NAMED;
pub const CAUSE: f64 = 1.5 * NAMED;
/// The number of leads and guesses.
const GUESSES: usize = 2;

/// How much of a step's relevance goes to the step that sent its message, and to one that last changed a field of its node.
const BY_MESSAGE: f64 = 0.95;
const BY_FIELD: f64 = 0.8;
/// The relevance of a step that nothing leads to.
const FAINT: f64 = 0.2;

/// Steps of one shape that happen this often are a loop.
const LOOP: f64 = 10.0;
/// What happens this many microseconds before the first fault is a prologue.
const PROLOGUE: u64 = 300_000;

/// The kinds of what came in and went out, and whether anything changed: `Ask late changes Answer`.
pub fn outline(trace: &Trace, step: &Step<'_>) -> String {
    let (input, is_late) = match &step.input {
        Input::Call(call) => (variant(&trace.calls[*call].request), false),
        Input::Message(message) => {
            let message = &trace.messages[*message];
            (variant(&message.label), message.delayed.is_some())
        }
        Input::Timer(timer) => (variant(timer), false),
        Input::Start => ("start", false),
        Input::Restart => ("restart", false),
        Input::Crash(_) => ("crash", false),
        Input::Fault(words) => (&**words, false),
    };
    let sent = step
        .sent
        .iter()
        .map(|message| &trace.messages[*message].label);
    let answers = step
        .answered
        .iter()
        .filter_map(|call| trace.calls[*call].response.as_ref());
    let outputs: BTreeSet<&str> = sent.chain(answers).map(|label| variant(label)).collect();
    let mut words = vec![input];
    words.extend(is_late.then_some("late"));
    words.extend((!step.changes.is_empty()).then_some("changes"));
    words.extend(outputs);
    words.join(" ")
}

/// A step without its values. Steps of the same shape do the same kind of thing.
pub fn shape<'s>(trace: &Trace, step: &'s Step<'_>) -> impl Ord + use<'s> {
    let fields = step
        .changes
        .iter()
        .map(|change| (&*change.field, change.goes_back));
    let loses = step
        .sent
        .iter()
        .any(|message| trace.messages[*message].fate == Fate::Lost);
    (outline(trace, step), fields.collect::<BTreeSet<_>>(), loses)
}

/// The weight of every step, and the best guesses at the cause. Steps with the same number in `shapes` or `texts` have the
/// same shape or text.
pub fn weights(
    trace: &Trace,
    steps: &[Step<'_>],
    blame: &Blame,
    shapes: &[usize],
    texts: &[usize],
) -> (Vec<f64>, Vec<usize>) {
    let is_named = |step: &Step<'_>| {
        matches!(step.input, Input::Call(call) if blame.calls.contains(&call))
            || step.answered.iter().any(|call| blame.calls.contains(call))
    };
    let named: Vec<bool> = (steps.iter().enumerate())
        .map(|(index, step)| is_named(step) || blame.wrong == Some(index))
        .collect();
    let relevance = relevance(trace, steps, blame, &named);
    let interest = interest(trace, steps, blame, shapes, texts);
    let mut weights: Vec<f64> = relevance
        .iter()
        .zip(interest)
        .map(|(one, other)| one * other)
        .collect();
    let faults: Vec<usize> = (0..steps.len())
        .filter(|index| is_hit(trace, &steps[*index]))
        .collect();
    let mut seen = BTreeMap::new();
    for (place, index) in faults.iter().enumerate() {
        let times: &mut f64 = seen
            .entry((steps[*index].node, shapes[*index]))
            .or_default();
        *times += 1.0;
        // Of very many, the first and the last say most.
        let crowd = (place.min(faults.len() - 1 - place) as f64 / 3.0).max(1.0)
            * (faults.len() as f64 / 10.0).clamp(1.0, 3.0);
        let weight = match steps[*index].input {
            Input::Fault(_) | Input::Crash(_) => FAULT / 3.0,
            _ => FAULT * relevance[*index].sqrt(),
        };
        weights[*index] = weights[*index].max(weight / crowd / (*times * *times / 4.0).max(1.0));
    }
    // `Broken` already says what the calls were. On a small screen, the best guesses at the cause come before their rows.
    let is_callback = |index: &usize| {
        !matches!(
            steps[*index].input,
            Input::Fault(_) | Input::Crash(_) | Input::Call(_)
        )
    };
    let mut guesses: Vec<usize> = (0..blame.wrong.unwrap_or(steps.len()))
        .filter(|index| !named[*index])
        .filter(is_callback)
        .collect();
    guesses.order_by(|one, other| weights[*other].total_cmp(&weights[*one]));
    guesses.truncate(GUESSES);
    guesses.retain(|guess| weights[*guess] >= 1.0);
    guesses.iter().for_each(|guess| weights[*guess] += GUESS);
    for index in (0..steps.len()).filter(|index| named[*index]) {
        weights[index] += NAMED * if blame.wrong == Some(index) { 2.0 } else { 1.0 };
    }
    (weights, guesses)
}

/// Leads get a row on any screen, in place of `guesses`. What repeats a lead is folded into it, unless it shows the cause.
pub fn favor_leads(
    steps: &[Step<'_>],
    shapes: &[usize],
    leads: &[usize],
    guesses: &[usize],
    weights: &mut [f64],
) {
    let leads = &leads[..leads.len().min(GUESSES)];
    let others = guesses.iter().filter(|guess| !leads.contains(guess));
    for guess in others.skip(GUESSES - leads.len()) {
        weights[*guess] -= GUESS;
    }
    let kind = |step: usize| (steps[step].node, shapes[step]);
    for &lead in leads {
        for (later, weight) in weights.iter_mut().enumerate().skip(lead + 1) {
            if kind(later) == kind(lead) && *weight < CAUSE {
                *weight = weight.min(1.0);
            }
        }
        weights[lead] = weights[lead].max(LEAD);
    }
}

/// The node that the failure accuses gets a row on any screen.
pub fn favor_accused(steps: &[Step<'_>], blame: &Blame, weights: &mut [f64]) {
    let its = (0..steps.len())
        .filter(|step| blame.accused.is_some() && steps[*step].node == blame.accused);
    let weightiest = its.max_by(|one, other| weights[*one].total_cmp(&weights[*other]));
    if let Some(step) = weightiest.filter(|step| weights[*step] < NAMED) {
        weights[step] += NAMED;
    }
}

/// Readers print what they want to see. So the weightiest step that prints gets a row on any screen, and the next ones in
/// any story. `ranked` has the steps in their order so far.
pub fn favor_prints(steps: &[Step<'_>], ranked: &[usize], weights: &mut [f64]) {
    let mut seen = BTreeSet::new();
    let prints = |step: &usize| {
        steps[*step]
            .notes
            .iter()
            .any(|note| note.starts_with(PRINTED))
    };
    let printing = ranked
        .iter()
        .copied()
        .chain((0..steps.len()).rev())
        .filter(prints);
    let new = printing.filter(|step| seen.insert(&steps[*step].notes));
    for (place, step) in new.take(ROWS / 2).enumerate() {
        weights[step] += if place == 0 { PRINT } else { FAULT };
    }
}

/// Whether a step is a fault, sends a message that a fault hits, or gets one.
fn is_hit(trace: &Trace, step: &Step<'_>) -> bool {
    let is_late =
        matches!(step.input, Input::Message(message) if trace.messages[message].delayed.is_some());
    let mut sent = step.sent.iter().map(|message| &trace.messages[*message]);
    step.is_fault()
        || is_late
        || sent.any(|message| message.fate == Fate::Lost || message.delayed.is_some())
}

fn relevance(trace: &Trace, steps: &[Step<'_>], blame: &Blame, named: &[bool]) -> Vec<f64> {
    let mut relevance: Vec<f64> = named
        .iter()
        .map(|is| if *is { 1.0 } else { FAINT })
        .collect();
    let is_blamed = |node: usize| blame.nodes.is_empty() || blame.nodes.contains(&node);
    let end = blame.wrong.map_or(steps.len(), |wrong| wrong + 1);
    // For each node and field, the relevance of the change that a later step may have read.
    let mut read: Vec<(f64, BTreeMap<&str, f64>)> = (0..trace.nodes.len())
        .map(|node| (if is_blamed(node) { 1.0 } else { 0.0 }, BTreeMap::new()))
        .collect();
    for (index, step) in steps.iter().enumerate().rev() {
        let Some(node) = step.node else { continue };
        if index >= end && !named[index] {
            relevance[index] = if blame.calls.is_empty() {
                FAINT
            } else {
                FAINT / 4.0
            };
            continue;
        }
        let (unchanged, fields) = &mut read[node];
        let mut own = relevance[index];
        for change in &step.changes {
            own = own.max(fields.get(&*change.field).unwrap_or(unchanged) * BY_FIELD);
        }
        for change in &step.changes {
            fields.insert(&change.field, 0.0);
        }
        let message = match step.input {
            Input::Message(message) => Some(&trace.messages[message]),
            _ => None,
        };
        if is_blamed(node) {
            own = own.max(if blame.wrong.is_none() { 0.7 } else { 0.4 });
        } else if message.is_some_and(|message| is_blamed(message.from)) {
            own = own.max(if blame.wrong.is_none() { 0.6 } else { 0.3 });
        }
        relevance[index] = own;
        if step.has_changed() || own > 0.75 {
            *unchanged = unchanged.max(own);
            fields
                .values_mut()
                .for_each(|field| *field = field.max(own));
        }
        if let Some(sender) = message.and_then(|message| at_event(steps, message.cause?)) {
            relevance[sender] = relevance[sender].max(own * BY_MESSAGE);
        }
    }
    relevance
}

fn interest(
    trace: &Trace,
    steps: &[Step<'_>],
    blame: &Blame,
    shapes: &[usize],
    texts: &[usize],
) -> Vec<f64> {
    let mut totals = vec![0.0_f64; steps.len()];
    let mut last = BTreeMap::new();
    for (index, step) in steps.iter().enumerate() {
        totals[shapes[index]] += 1.0;
        last.insert((step.node, shapes[index]), index);
    }
    let mut setbacks: BTreeMap<&str, usize> = BTreeMap::new();
    let changes = steps
        .iter()
        .filter(|step| !step.is_fault())
        .flat_map(|step| &step.changes);
    for change in changes.filter(|change| change.goes_back) {
        *setbacks.entry(&change.field).or_default() += 1;
    }
    let first_fault = steps
        .iter()
        .position(|step| is_hit(trace, step))
        .unwrap_or(0);
    let (mut alike, mut equal) = (BTreeMap::new(), BTreeSet::new());
    let mut interest = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        if step.is_fault() {
            // What was routine can be news after a fault.
            alike
                .values_mut()
                .for_each(|times: &mut f64| *times = times.min(1.0));
            equal.clear();
        }
        let times = alike.entry((step.node, shapes[index])).or_insert(0.0);
        *times += 1.0;
        let repetition = if !equal.insert((step.node, texts[index])) && !step.has_changed() {
            0.0
        } else if last[&(step.node, shapes[index])] == index && step.has_changed() {
            0.9
        } else {
            1.0 / times.sqrt().powi(if *times > 3.0 { 2 } else { 1 })
        };
        let total = totals[shapes[index]];
        let is_new = shapes[index] >= first_fault;
        let goes_on = steps[last[&(step.node, shapes[index])]].at.as_micros()
            >= trace.end.as_micros() / 10 * 9;
        // A loop that a fault has started, and that never ends, is as telling as something that happens once.
        let rarity = match is_new && goes_on && total >= LOOP {
            true if *times > 2.0 && repetition < 0.9 => 0.3,
            true => 2.6,
            false => 1.0 + 1.0 / total.sqrt() + if is_new { 0.2 } else { 0.0 },
        };
        // Nodes find each other and elect a leader in every run. Long before the first fault, that seldom matters.
        let is_prologue = step.at.as_micros().saturating_add(PROLOGUE)
            < steps[first_fault].at.as_micros()
            && !step.changes.iter().any(|change| change.goes_back)
            && !matches!(step.input, Input::Call(_));
        let rarity = match is_prologue || total >= 3.0 * LOOP && !is_new && step.has_changed() {
            true => rarity * 0.4,
            false => rarity,
        };
        let is_setback = total <= 2.0
            && !step.is_fault()
            && step
                .changes
                .iter()
                .any(|change| is_setback(change, &setbacks));
        let rarity = if is_setback { 2.0 * rarity } else { rarity };
        interest.push(kind(trace, step, blame) * rarity * repetition);
    }
    interest
}

/// Whether a value goes back in a field where that hardly ever happens. That a call stops waiting is no setback.
fn is_setback(change: &Change, setbacks: &BTreeMap<&str, usize>) -> bool {
    let is_call = change
        .before
        .as_ref()
        .is_some_and(|value| value.contains("Call("));
    change.goes_back && !is_call && setbacks[&*change.field] <= 2
}

/// The interest of a step, apart from how often it happens.
fn kind(trace: &Trace, step: &Step<'_>, blame: &Blame) -> f64 {
    let is_checks = |call: &usize| is_check(trace.calls[*call].client);
    let is_only_asked = !step.has_changed() && step.sent.is_empty() && !step.answered.is_empty();
    let own = match &step.input {
        Input::Call(call) if is_checks(call) && is_only_asked => return 0.0,
        Input::Start if step.sent.is_empty() && step.notes.is_empty() => return 0.0,
        Input::Start => 0.4,
        Input::Call(call) if !is_checks(call) && !is_only_asked => 2.0,
        _ if !step.is_whole && !step.has_changed() && !step.has_spoken() => 0.2,
        _ if step.changes.iter().any(|change| change.goes_back) => 1.5,
        _ if step.has_changed() => 1.0,
        _ if !step.has_spoken() => 0.9,
        _ => 0.7,
    };
    let mut values = step
        .changes
        .iter()
        .flat_map(|change| [&change.before, &change.after])
        .flatten();
    let requests = blame.calls.iter().map(|call| &*trace.calls[*call].request);
    let requests: Vec<&str> = requests.filter(|request| request.contains('(')).collect();
    let is_quoted = values.any(|value| {
        value.len() > 3 && blame.text.contains(&**value)
            || requests.iter().any(|request| value.contains(request))
    });
    let factor = |is: bool, factor: f64| if is { factor } else { 1.0 };
    own * factor(is_quoted, 1.4)
        * factor(!step.notes.is_empty(), 1.5)
        * factor(!step.answered.is_empty(), 1.2)
}
