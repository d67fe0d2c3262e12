//! Runs that were requested by seed, by plan, or as a script.

use std::collections::HashMap;

use super::charted::take_trace;
use super::experiment::{Experiment, FaultChoice, Input, Operation, Settings, Watch};
use super::inquiry::{Order, Which};
use super::kinds::seeds::seeded;
use crate::basics::fingerprint::rounded;
use crate::basics::json::JSON_ADVICE;
use crate::basics::salt::Salt;
use crate::node::payload::UNSAVED;
use crate::plan::{Fault, Plan};
use crate::record::Verdict;
use crate::trace::Trace;

/// Returns the trace of the run that was requested: the run of the plan or seed in the order, or otherwise the first
/// one.
pub(crate) fn trace(experiment: &dyn Experiment, order: &Order) -> Option<Trace> {
    let input = match &order.which {
        Which::Plan(plan) | Which::Untold(plan) | Which::Shrunk(plan) => {
            planned(experiment, plan).ok()?
        }
        Which::Seed(seed) => seeded(experiment, order.salt, *seed),
        _ if experiment.settings().is_script() => scripted(experiment, order.salt),
        Which::All { .. }
        | Which::UntilFound
        | Which::Thorough
        | Which::Part { .. }
        | Which::Confirmation { .. } => seeded(experiment, order.salt, 1),
    };
    let watch = Watch {
        trace: true,
        ..Watch::default()
    };
    take_trace(&mut experiment.run(&input, watch))
}

/// Returns the input of the only run of a script.
pub(super) fn scripted(experiment: &dyn Experiment, salt: Salt) -> Input {
    Input {
        random: salt.seed(1),
        operations: Vec::new(),
        faults: FaultChoice::Given(experiment.written_plan().unwrap_or_default()),
        check_at: None,
        detour: None,
        safety_only: false,
    }
}

/// Returns the input of the run of a saved plan, or the verdict that says why it has none.
pub(crate) fn planned(experiment: &dyn Experiment, plan: &Plan) -> Result<Input, Box<Verdict>> {
    let unfit = |flaw: String| Box::new(Verdict::UnfitPlan(flaw));
    if plan.detour.is_some() && experiment.settings().detours.is_none() {
        return Err(unfit(
            "the plan takes a detour, but this scenario has none".to_owned(),
        ));
    }
    let faults = plan.faults.clone();
    if let Some(flaw) = flaw_with_liars(experiment.settings(), plan, &faults) {
        return Err(unfit(flaw));
    }
    let mut operations = Vec::new();
    for (index, planned) in plan.operations.iter().enumerate() {
        if let Some(reason) = planned.request[UNSAVED].as_str() {
            return Err(Box::new(Verdict::SuiteFault(format!(
                "a request could not be saved in the plan: {reason}. To fix this, {JSON_ADVICE}."
            ))));
        }
        if planned.client.is_none() && plan.detour.is_none() {
            return Err(unfit(format!("`operations[{index}]` has no `client`")));
        }
        let request = experiment.decode(&planned.request).map_err(|problem| {
            unfit(format!(
                "`operations[{index}]` is a request that this exercise does not know: {} ({problem})",
                planned.request
            ))
        })?;
        operations.push(Operation {
            client: planned.client,
            node: planned.node,
            at: planned.at,
            request,
        });
    }
    Ok(Input {
        random: plan.seed(),
        operations,
        faults: FaultChoice::Given(faults),
        check_at: plan.check_at,
        detour: plan.detour,
        safety_only: plan.safety_only,
    })
}

/// Returns why a plan with liars does not fit the scenario, if it does not. A second copy has no id of its own, so only faults
/// of messages and timers can name it.
fn flaw_with_liars(settings: &Settings, plan: &Plan, faults: &[Fault]) -> Option<String> {
    faults.iter().find(|it| matches!(it, Fault::Lie { .. }))?;
    let nodes = settings.names.len();
    let mut asked = plan.operations.iter().map(|it| it.node);
    if let Some(node) = asked.find(|node| node.index() >= nodes) {
        return Some(format!(
            "a request goes to {node}, but there are only {nodes} nodes, counted from n0"
        ));
    }
    let mut timed = faults.iter().filter(|it| it.kind().is_some());
    let flaw = timed.find_map(|fault| fault.flaw_among(nodes));
    // A plan that a reader writes as code has rules of its own.
    let excess = settings.faults.too_many_liars(faults);
    flaw.or(excess.filter(|_| !settings.is_written))
}

/// Returns the faults of a plan, without those that matched no message or timer in its run. Those that did match get the
/// run's own keys, because a tool may have rounded the plan's.
pub(super) fn matched(planned: &[Fault], happened: &[Fault]) -> Vec<Fault> {
    let coarse = |fault: &Fault| {
        let mut fault = fault.clone();
        match &mut fault {
            Fault::Lose { message }
            | Fault::Duplicate { message, .. }
            | Fault::Delay { message, .. } => message.contents = rounded(message.contents),
            Fault::Late { timer, .. } => timer.timer = rounded(timer.timer),
            _ => return None,
        }
        Some(fault)
    };
    let hits: HashMap<Fault, &Fault> = happened
        .iter()
        .filter_map(|fault| Some((coarse(fault)?, fault)))
        .collect();
    let matched = planned.iter().filter_map(|fault| match coarse(fault) {
        Some(coarse) => hits.get(&coarse).copied(),
        None => Some(fault),
    });
    matched.cloned().collect()
}
