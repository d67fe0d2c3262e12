//! Says what rules out a wrong answer of a hunt, by comparing the story with the survivor's run under the same plan.

mod outputs;
mod steps;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use formats::callbacks::callbacks;
use formats::selection::Blame;
use formats::trace::{Trace, TraceCall};
use formats::{Chart, Time};

use self::steps::{Step, code, complete_until, steps};

/// A point at which two runs differ.
struct Difference {
    at: Time,
    /// Whether the story's diagram shows it, and it is about behavior.
    is_clear: bool,
    words: String,
}

/// Why a story whose check found `broken` cannot come from the survivor. Functions have no traces.
pub fn reason(broken: &str, story: Option<&Trace>, survivor: Option<&Trace>) -> String {
    let compared = story.zip(survivor).and_then(|(story, survivor)| {
        if let Some((story, survivor)) = story.chart.as_ref().zip(survivor.chart.as_ref()) {
            return in_charts(story, survivor);
        }
        let mut all = in_callbacks(story, survivor);
        all.extend(in_calls(story, survivor));
        let first = all.into_iter().min_by_key(|it| (!it.is_clear, it.at));
        first.map(|it| it.words)
    });
    compared.unwrap_or_else(|| in_checks(broken))
}

/// The callbacks that do something else, and the timers that fire in only one run.
fn in_callbacks(story: &Trace, survivor: &Trace) -> Vec<Difference> {
    let (told, other) = (steps(story), steps(survivor));
    let mut unmatched: BTreeMap<_, _> = other.iter().map(|step| (&step.key, step)).collect();
    let until = complete_until(story).min(complete_until(survivor));
    let mut all = Vec::new();
    for step in &told {
        let (at, node, input) = (step.key.at, &story.nodes[step.key.node], &step.input);
        if let Some(same) = unmatched.remove(&step.key) {
            for outputs::Contrast {
                does,
                would,
                is_clear,
            } in outputs::contrasts(step, same)
            {
                let words =
                    format!("At {at}, {input} {does}. With that bug, {node} would {would}.");
                all.push(Difference {
                    at,
                    is_clear,
                    words,
                });
            }
        } else if at < until
            && lone_timer(step, &other).is_some()
            && let Some((verb, object)) = outputs::main(&step.outputs)
        {
            let is_same = |it: &&Step| (it.key.node, &it.timer) == (step.key.node, &step.timer);
            let earlier = told
                .iter()
                .filter(is_same)
                .filter(|it| it.key.at < at)
                .count();
            let would = match other
                .iter()
                .filter(is_same)
                .nth(earlier)
                .filter(|it| it.key.at < until)
            {
                Some(same) => format!("fire at {} instead", same.key.at),
                None => "not fire then".to_owned(),
            };
            let words = format!(
                "At {at}, {input} and {verb}s {object}. With that bug, the timer would {would}."
            );
            all.push(Difference {
                at,
                is_clear: step.is_drawn,
                words,
            });
        }
    }
    for step in unmatched.into_values().filter(|step| step.key.at < until) {
        if let Some((timer, (verb, object))) =
            lone_timer(step, &told).zip(outputs::main(&step.outputs))
        {
            let (at, node, timer) = (step.key.at, &survivor.nodes[step.key.node], code(timer));
            let words = format!(
                "With that bug, {node} would handle the timer {timer} at {at} and {verb} {object}. In the story, no such timer fires then."
            );
            all.push(Difference {
                at,
                is_clear: false,
                words,
            });
        }
    }
    all
}

/// The timer of a callback, if its node handles no timer at that time in the other run. One with another name may do the same job.
fn lone_timer<'s>(step: &'s Step, others: &[Step]) -> Option<&'s str> {
    let timer = step.timer.as_deref()?;
    let coincides =
        |it: &Step| it.timer.is_some() && (it.key.at, it.key.node) == (step.key.at, step.key.node);
    (!others.iter().any(coincides)).then_some(timer)
}

/// The calls that the failure names, and that end differently. Even the trace of a long run has them.
fn in_calls(story: &Trace, survivor: &Trace) -> Vec<Difference> {
    let blamed = Blame::of(story, &callbacks(story)).calls;
    let differences = blamed.into_iter().filter_map(|call| {
        let call = &story.calls[call];
        let key = |it: &TraceCall| (it.client, it.node, it.called, it.request.clone());
        let same = survivor.calls.iter().find(|it| key(it) == key(call))?;
        let answer = |it: &TraceCall| Some(format!("{} at {}", code(it.response.as_ref()?), it.answered?));
        let (told, other) = (answer(call), answer(same)?);
        let does = match told {
            Some(told) if told == other => return None,
            Some(told) => format!("and answers {told}"),
            None => "but never answers".to_owned(),
        };
        let (node, request) = (&story.nodes[call.node], code(&call.request));
        Some(Difference {
            at: call.answered.unwrap_or(story.end),
            is_clear: true,
            words: format!("At {}, {node} receives the call {request} {does}. With that bug, {node} would answer {other}.", call.called),
        })
    });
    differences.collect()
}

/// The series that differs most in the period that the promise is about.
fn in_charts(story: &Chart, survivor: &Chart) -> Option<String> {
    let period = story.judged.clone().unwrap_or(Time::ZERO..story.end);
    let means = story.series.iter().filter_map(|series| {
        let same = survivor.series.iter().find(|it| it.name == series.name)?;
        let (told, other) = (story.mean(series, &period), survivor.mean(same, &period));
        // The 10 keeps 0 against 1 from counting as a large difference.
        let share = told.abs_diff(other).saturating_mul(100) / told.max(other).saturating_add(10);
        (told != other && period.end <= survivor.end).then_some((share, series, told, other))
    });
    let (_, series, told, other) = means.max_by_key(|(share, ..)| *share)?;
    Some(format!(
        "From {} to {}, {} in the chart averages {told} {}. With that bug, it would average {other}.",
        period.start,
        period.end,
        code(&series.name),
        series.unit
    ))
}

/// The one difference that is always known: the survivor passes the check.
fn in_checks(broken: &str) -> String {
    let line = broken
        .lines()
        .next()
        .unwrap_or_default()
        .trim_end_matches(['.', ':']);
    let found = match formats::check_message::expected_and_actual(line) {
        Some((expected, actual)) => {
            let but = if actual.contains(" but ") {
                ";"
            } else {
                ", but"
            };
            format!("The check expected {expected}{but} {actual}.")
        }
        None => format!("The check reported: \"{line}.\""),
    };
    format!("{found} Code with that bug passes this check under the same conditions.")
}
