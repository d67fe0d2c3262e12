//! Hunts of formats 1 and 2, which had one list of `steps` for faults and operations.

use std::ops::RangeInclusive;

use serde_json::Value;

use super::story::folded;
use super::{Object, migrate_plan, migrate_trace, objects, set, texts};

/// The formats that [`migrate_hunt`] reads. The first has no `reasons`, which may be missing.
pub const HUNT_FORMATS: RangeInclusive<u64> = 1..=2;

/// Migrates a hunt to format 3.
pub fn migrate_hunt(hunt: &mut Value) {
    let Some(hunt) = hunt.as_object_mut() else {
        return;
    };

    set(hunt, "format", 3);
    for case in objects(hunt, "cases") {
        if let Some(plan) = case.get_mut("plan") {
            migrate_plan(plan);
        }
        if let Some(trace) = case
            .get_mut("picture")
            .and_then(|picture| picture.get_mut("trace"))
        {
            migrate_trace(trace);
        }

        let mut faults = texts(case, "steps");
        let operations = if are_inputs(&faults, case) {
            if let Some(Value::Object(picture)) = case.get_mut("picture")
                && let Some(lines) = picture.remove("text")
            {
                set(picture, "table", lines);
            }
            std::mem::take(&mut faults)
        } else {
            let last_fault = faults.iter().rposition(|step| !is_call(step));
            faults.split_off(last_fault.map_or(0, |last| last + 1))
        };
        case.remove("steps");
        set(case, "folded-faults", folded(&faults));
        set(case, "faults", faults);
        set(case, "operations", operations);
    }
}

/// Whether the steps are the inputs of a function: one for each operation of the plan, but no calls.
fn are_inputs(steps: &[String], case: &Object) -> bool {
    let planned = case
        .get("plan")
        .and_then(|plan| plan["operations"].as_array());
    !steps.is_empty()
        && planned.is_some_and(|planned| planned.len() == steps.len())
        && !steps.iter().any(|step| is_call(step))
}

/// A node can be called `client`, so the first word does not tell a call from a fault.
fn is_call(step: &str) -> bool {
    match Vec::from_iter(step.splitn(3, ' '))[..] {
        ["a", "client", _] => true,
        ["client" | "and", number, _] => number.parse::<u64>().is_ok(),
        _ => false,
    }
}
