//! Turns a failed run into a story that people can read.

use formats::order::OrderBy;
use formats::reach::last_relevant_event;
use formats::selection::listed_calls;

use super::charted::take_trace;
use super::experiment::{Cause, Failure, FaultChoice, Input, Outcome, Settings};
use super::to_plan::plan_of;
use crate::Time;
use crate::diagram::Diagram;
use crate::plan::Fault;
use crate::record::{Run, Story};
use crate::story::fault_list::FaultList;
use crate::story::table;
use crate::story::words::Names;
use crate::trace::{Client, SCRIPT, Trace, TraceCall};

/// The longest list of faults that readers can follow.
const MOST_LISTED: usize = 6;

/// Everything that a story needs.
pub(crate) struct Finding<'a> {
    pub settings: &'a Settings,
    pub found: Run,
    pub input: &'a Input,
    pub failure: Failure,
    /// The outcome of the run, with its trace.
    pub traced: Outcome,
}

/// Tells the story.
pub(crate) fn tell(finding: Finding<'_>) -> Story {
    let Finding {
        settings,
        found,
        input,
        failure,
        mut traced,
    } = finding;
    // The chart of a run that passed would call the promise kept.
    if traced.failure.is_none() {
        traced.chart = None;
    }
    let trace = take_trace(&mut traced);
    let planned = match &input.faults {
        FaultChoice::Given(faults) => faults,
        FaultChoice::Seeded(_) | FaultChoice::Nemesis { .. } => &traced.happened,
    };
    let (faults, operations) = match trace.as_ref().and_then(|trace| trace.chart.as_ref()) {
        Some(chart) => (FaultList::of_lines(chart.faults()), Vec::new()),
        None => (
            faults(settings, planned, &traced, trace.as_ref()),
            match settings.is_written {
                true => Vec::new(),
                false => operations(settings, input, trace.as_ref()),
            },
        ),
    };
    let promise = match &failure.cause {
        Cause::Always(_, title) if !title.is_empty() => title.clone(),
        Cause::NodeAssertion(name) => match &traced.conflict {
            Some(conflict) => conflict.assertion.demand(),
            None => name.clone(),
        },
        Cause::Excess(promise) | Cause::Assertion(.., Some(promise)) => (*promise).to_owned(),
        _ => {
            let detours = settings.detours.as_ref().filter(|_| input.detour.is_some());
            let own = detours.and_then(|detours| detours.promise.as_ref());
            own.unwrap_or(&settings.promise).clone()
        }
    };
    let plan = plan_of(settings, input, planned);
    let diagram = match &trace {
        Some(trace) if !settings.names.is_empty() => Diagram::of(trace),
        _ => traced.table.as_ref().map(table::draw).unwrap_or_default(),
    };
    Story {
        promise,
        broken: failure.text,
        place: failure.place,
        run: found,
        fault_count: faults.count(),
        folded_faults: faults.folded(),
        faults: faults.into_lines(),
        operations,
        operation_noun: settings.noun.clone(),
        diagram: diagram.lines,
        rows: diagram.rows,
        table: traced.table,
        plan,
        trace,
    }
}

/// Describes the faults, in time order.
fn faults(
    settings: &Settings,
    planned: &[Fault],
    traced: &Outcome,
    trace: Option<&Trace>,
) -> FaultList {
    let names = Names {
        // Only the trace names the second copies of liars.
        nodes: trace.map_or(&settings.names[..], |trace| &trace.nodes),
        trace,
        keys: traced.keys.iter().copied().collect(),
    };
    let is_felt = |fault: &&Fault| names.is_felt(fault);
    let mut in_order: Vec<&Fault> = planned.iter().filter(is_felt).collect();
    let mut scripted: Vec<&Fault> = traced.scripted.iter().filter(is_felt).collect();
    // Shrinking has removed the planned faults that come after the failure, but cannot edit a script.
    if let Some(later) = trace.and_then(first_time_after_failure)
        && !settings.is_written
    {
        scripted.retain(|fault| fault.begins().is_none_or(|begins| begins < later));
    }
    // A check can make so many faults itself that they would hide the one that matters. Then they are only counted.
    let mut unlisted = 0;
    if planned.is_empty() || !settings.is_written && in_order.len() + scripted.len() <= MOST_LISTED
    {
        in_order.extend(scripted);
    } else if !settings.is_written {
        unlisted = scripted.len();
    }
    in_order.order_by_key(|fault| names.begins(fault));

    let mut faults = FaultList::default();
    for fault in in_order {
        faults.push(names.likeness(fault), names.fault(fault));
    }
    faults.push_unique(names.changed_clocks(planned));
    if planned.is_empty() {
        // A long script sets the stage with its first faults.
        faults.sum_up_first(MOST_LISTED);
    }
    faults.add_scripted(unlisted);
    faults
}

/// Returns the time from which every fault that begins comes after the failure, if that is known.
fn first_time_after_failure(trace: &Trace) -> Option<Time> {
    let last = last_relevant_event(trace)?;
    let end = trace.events[last].at;

    // A script often causes its next fault in the very moment in which it gets a response.
    let mut simultaneous = trace.spans.iter().filter(|span| span.from == end);
    let are_all_later = simultaneous.all(|span| span.events_before > last);
    Some(Time::from_micros(
        end.as_micros() + u64::from(!are_all_later),
    ))
}

/// Describes the requests of clients, or the inputs of a function.
fn operations(settings: &Settings, input: &Input, trace: Option<&Trace>) -> Vec<String> {
    const LONGEST: usize = 70;
    if settings.names.is_empty() {
        return input
            .operations
            .iter()
            .map(|operation| operation.request.label(LONGEST))
            .collect();
    }
    let names = trace.map_or(&settings.names[..], |trace| &trace.nodes);
    let name = |node: usize| names.get(node).map_or("?", String::as_str);
    if input.operations.is_empty() {
        let Some(trace) = trace else {
            return Vec::new();
        };
        let listed = listed_calls(trace);
        let others = trace.calls.len() - listed.len();
        let listed = listed.into_iter().map(|call| {
            let TraceCall {
                request,
                node,
                called,
                ..
            } = &trace.calls[call];
            format!("a client sends `{request}` to {} at {called}", name(*node))
        });
        return listed
            .chain((others > 0).then(|| format!("and {others} other calls")))
            .collect();
    }
    // A client that waits for an answer sends its next request later than planned.
    let mut counts = vec![0; SCRIPT];
    let mut call_of = |index: usize| {
        let operation = &input.operations[index];
        let mut calls = trace?.calls.iter();
        let Some(client) = operation.client else {
            return calls
                .find(|call| call.called == operation.at && call.node == operation.node.index());
        };
        let count = counts.get_mut(client)?;
        let earlier = std::mem::replace(count, *count + 1);
        calls
            .filter(|call| call.client == Client::Planned(client))
            .nth(earlier)
    };
    let many_clients = input
        .operations
        .iter()
        .any(|operation| operation.client != input.operations[0].client);
    input
        .operations
        .iter()
        .enumerate()
        .map(|(index, operation)| {
            let call = call_of(index);
            let at = call.map_or(operation.at, |call| call.called);
            let request = match call {
                Some(call) if settings.before_sending.is_some() => call.request.clone(),
                _ => operation.request.label(LONGEST),
            };
            let node = name(operation.node.index());
            match operation.client.filter(|_| many_clients) {
                Some(client) => format!("client {client} sends `{request}` to {node} at {at}"),
                None => format!("a client sends `{request}` to {node} at {at}"),
            }
        })
        .collect()
}
