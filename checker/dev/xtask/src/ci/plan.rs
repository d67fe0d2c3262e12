//! Chooses jobs, and their order.

use super::patterns::Files;
use super::table::{Budget, Job};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A prime, so that in as many commits as there are jobs, the rotation starts once at each.
const STRIDE: usize = 7919;

/// Why a job runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Reason {
    Core,
    Changed,
    Rotation,
    Requested,
}

pub type Plan<'a> = Vec<(&'a Job, Reason)>;

/// The core, then the jobs whose inputs changed most recently, then others in rotation. `changes` starts with the newest.
/// A job that has already passed takes no time.
pub fn within_budget<'a>(
    jobs: &'a [Job],
    budget: &Budget,
    changes: &[Files],
    commit: usize,
    has_passed: impl Fn(&Job) -> bool,
) -> Plan<'a> {
    let budgeted = jobs.iter().filter(|job| !job.is_on_request);
    let (core, mut rotation): (Vec<_>, Vec<_>) = budgeted.partition(|job| job.core);
    let count = rotation.len().max(1);
    rotation.rotate_left(commit % count * STRIDE % count);

    // Within a commit, a file that few jobs check comes first: an edited suite before the simulator.
    let mut ranks = BTreeMap::new();
    for (age, files) in changes.iter().enumerate() {
        for file in files {
            let checks = || jobs.iter().filter(|job| job.inputs.contains(file)).count();
            ranks.entry(file).or_insert_with(|| (age, checks()));
        }
    }
    let rank = |job: &&Job| job.inputs.iter().filter_map(|file| ranks.get(file)).min();
    let mut recent = rotation.clone();
    recent.retain(|job| rank(job).is_some());
    recent.sort_by_cached_key(rank);

    let mut plan: Plan = core.into_iter().map(|job| (job, Reason::Core)).collect();
    let mut left = 0;
    for (candidates, reason, share) in [
        (recent, Reason::Changed, budget.recent),
        (rotation, Reason::Rotation, budget.rotation),
    ] {
        left += share;
        for job in candidates {
            let cost = if has_passed(job) { 0 } else { job.cost };
            if cost <= left && plan.iter().all(|(chosen, _)| chosen.name != job.name) {
                left -= cost;
                plan.push((job, reason));
            }
        }
    }
    plan
}

/// Splits a plan into `count` parts of about equal cost, and returns part `number`, counted from 1.
pub fn shard(mut plan: Plan, number: usize, count: usize) -> Plan {
    let mut loads = vec![0; count];
    plan.sort_by_key(|(job, _)| Reverse(job.cost));
    plan.retain(|(job, _)| {
        let lightest = (0..count).min_by_key(|&it| loads[it]).unwrap_or(0);
        loads[lightest] += job.cost;
        lightest + 1 == number
    });
    plan
}

/// Whether a job would end by the deadline, on a machine that needed `elapsed` seconds for jobs that cost `done`.
pub fn ends_in_time(cost: u64, done: u64, elapsed: u64, deadline: u64) -> bool {
    elapsed + cost.max(cost * elapsed / done.max(1)) <= deadline
}
