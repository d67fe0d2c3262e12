//! Brings a plan of an earlier format up to date.
//!
//! A suite reads no other format. Traces, records and hunts migrate in `course::recordings`.

use crate::plan::{Fault, PLAN_FORMAT, Plan};

/// In format 1, the `copy` of a delayed message that stands for every message on its link.
const EVERY_COPY: u32 = u32::MAX;
/// In format 1, the `sync` of a crash that stands for the loss of the machine.
const MACHINE_LOSS: u32 = u32::MAX;
/// In format 1, the `client` of the calls that a detour adds.
const DETOUR_CLIENT: usize = 1_000;

/// Migrates a plan that has just been read. One of an unknown format keeps its number.
pub fn migrate_plan(plan: &mut Plan) {
    if plan.format != 1 {
        return;
    }

    plan.format = PLAN_FORMAT;
    plan.faults.iter_mut().for_each(migrate_fault);
    if plan.detour.is_some() {
        for operation in &mut plan.operations {
            operation.client.take_if(|client| *client == DETOUR_CLIENT);
        }
    }
}

fn migrate_fault(fault: &mut Fault) {
    *fault = match *fault {
        Fault::Delay { message, extra } if message.copy == EVERY_COPY => Fault::SlowLink {
            from: message.from,
            to: message.to,
            extra,
        },
        Fault::Crash {
            node,
            at,
            down,
            sync: Some(MACHINE_LOSS),
        } => Fault::LoseMachine { node, at, down },
        Fault::Skew {
            node,
            offset: 0,
            drift: 0,
        } => Fault::ClusterSize { last: node },
        _ => return,
    };
}
