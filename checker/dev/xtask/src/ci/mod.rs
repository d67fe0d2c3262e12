//! `cargo xtask ci`: runs the jobs of `.ci/jobs.toml`.

mod cache;
#[cfg(test)]
mod exercise_inputs;
mod git;
#[cfg(test)]
mod module_uses;
mod patterns;
mod plan;
mod report;
mod runner;
mod table;
#[cfg(test)]
mod tests;
mod tools;
mod workspace;

use self::cache::Cache;
use self::patterns::{Files, Patterns};
use self::plan::{Plan, Reason};
use self::report::Outcome;
use self::runner::Runner;
use self::table::{Job, Table};
use crate::commands::ExitCode;
use crate::files;
use anyhow::{Context, Result, anyhow, ensure};
use std::collections::BTreeSet;
use xshell::Shell;

#[derive(clap::Args, Default)]
pub struct Options {
    /// Run these jobs or stages, or the jobs of these exercises
    #[arg(value_name = "NAME", group = "selection")]
    pub names: Vec<String>,
    /// Run what the changes since COMMIT can affect [default: the branch's upstream, or HEAD]
    #[arg(long, value_name = "COMMIT", group = "selection")]
    pub changed: Option<Option<String>>,
    /// Run every job
    #[arg(long, group = "selection")]
    pub all: bool,
    /// Show the plan, and run nothing
    #[arg(long)]
    pub list: bool,
    /// Also run jobs that have already passed with the same inputs
    #[arg(long)]
    pub force: bool,
    /// Continue after a job fails
    #[arg(long)]
    pub keep_going: bool,
    /// Split the selected jobs into N parts of about equal cost, and run part K
    #[arg(long, value_name = "K/N", value_parser = parse_shard, requires = "selection")]
    pub shard: Option<(usize, usize)>,
}

fn parse_shard(text: &str) -> Result<(usize, usize)> {
    let (number, count) = text.split_once('/').unwrap_or_default();
    let shard = number.parse::<u16>().ok().zip(count.parse().ok());
    let shard = shard.filter(|(number, count)| (1..=*count).contains(number));
    let (number, count) = shard.context("write a part and the number of parts, as in `1/4`")?;
    Ok((number.into(), count.into()))
}

pub fn run(shell: &Shell, options: &Options) -> Result<()> {
    let tracked = git::tracked(shell)?;
    let has_budget = !options.all && options.names.is_empty() && options.changed.is_none();
    let changes = match &options.changed {
        Some(commit) => vec![git::changed_since(shell, commit.as_deref())?],
        None if has_budget => git::recent_changes(shell)?,
        None => Vec::new(),
    };
    let changed = Files::from_iter(changes.iter().flatten().cloned());
    let existing = Files::from_iter(files::unignored(shell)?);
    // A deleted file selects its jobs, too.
    let table = &load(shell, &existing | &changed, &(&existing & &tracked))?;
    let cache = &Cache::open(shell, table, &existing)?;
    let has_passed = |job: &Job| !options.force && cache.has_passed(job);

    let mut plan = if has_budget {
        let commit = git::commit_number(shell)?;
        plan::within_budget(&table.jobs, &table.budget, &changes, commit, has_passed)
    } else {
        select(&table.jobs, options, &changed)?
    };
    let mut outcomes = Vec::new();
    for job in &table.jobs {
        if plan.iter().any(|(chosen, _)| chosen.name == job.name) {
            continue;
        }
        if has_budget {
            outcomes.push((job, Outcome::OverBudget));
        } else if !job.reads.is_disjoint(&changed) {
            outcomes.push((job, Outcome::Indirect));
        }
    }
    if let Some((number, count)) = options.shard {
        plan = plan::shard(plan, number, count);
    }
    if options.list {
        outcomes.extend(plan.iter().map(|&(job, reason)| match has_passed(job) {
            true => (job, Outcome::Cached),
            false => (job, Outcome::Planned(reason)),
        }));
    } else {
        let runner = Runner {
            shell,
            table,
            cache,
            force: options.force,
            keep_going: options.keep_going,
            deadline: has_budget.then_some(table.budget.deadline),
        };
        outcomes.extend(runner.run(&plan)?);
        println!();
    }
    println!("{}", report::summary(&outcomes));
    let has_failed = outcomes.iter().any(|it| matches!(it.1, Outcome::Failed(_)));
    ensure!(!has_failed, "not all jobs passed");

    // Nobody reads the log of a workflow that has passed.
    let must_run_all = options.all
        && shell
            .var("GITHUB_ACTIONS")
            .is_ok_and(|value| value == "true");
    let has_skipped = outcomes
        .iter()
        .any(|(_, outcome)| matches!(outcome, Outcome::Skipped(_)));
    ensure!(
        !(must_run_all && has_skipped),
        "not all jobs ran; give the runner what they need"
    );
    Ok(())
}

fn load(shell: &Shell, files: Files, tracked: &Files) -> Result<Table> {
    let patterns = Patterns::new(files, workspace::sets(shell)?);
    Table::parse(&shell.read_file(table::FILE)?, patterns, tracked).context(table::FILE)
}

/// The jobs that the command line asks for.
fn select<'a>(jobs: &'a [Job], options: &Options, changed: &Files) -> Result<Plan<'a>> {
    let is_unknown = |name: &&String| !jobs.iter().any(|job| job.is_called(name));
    if let Some(name) = options.names.iter().find(is_unknown) {
        let stages = BTreeSet::from_iter(jobs.iter().flat_map(|job| job.stages.clone()));
        return Err(anyhow!(ExitCode(2)).context(format!(
            "there is no job, stage or exercise `{name}`\nStages: {}\n`cargo xtask ci --all --list` shows all jobs.",
            Vec::from_iter(stages).join(" ")
        )));
    }
    let selected = jobs.iter().filter_map(|job| {
        if options.all || options.names.iter().any(|name| job.is_called(name)) {
            return Some((job, Reason::Requested));
        }
        (!job.inputs.is_disjoint(changed)).then_some((job, Reason::Changed))
    });
    Ok(selected.collect())
}
