//! Says what ran, and what did not.

use super::plan::Reason;
use super::table::Job;

const WIDTH: usize = 80;

#[derive(Debug, PartialEq)]
pub enum Outcome {
    /// It would run, but the plan is only listed.
    Planned(Reason),
    /// It passed, in this many seconds.
    Passed(u64),
    Failed(String),
    Skipped(String),
    Cached,
    OverBudget,
    Late,
    Indirect,
    Stopped,
}

const NOT_RUN: [(Outcome, &str); 5] = [
    (
        Outcome::Cached,
        "already passed on this machine with the same inputs",
    ),
    (
        Outcome::OverBudget,
        "over the budget; `cargo xtask ci --all` runs them",
    ),
    (
        Outcome::Late,
        "out of time; `cargo xtask ci --all` runs them",
    ),
    (
        Outcome::Indirect,
        "they read a changed file, but check something else",
    ),
    (
        Outcome::Stopped,
        "stopped by a failure; `--keep-going` runs them",
    ),
];

pub fn clock(seconds: u64) -> String {
    format!("{}:{:02}", seconds / 60, seconds % 60)
}

pub fn summary(outcomes: &[(&Job, Outcome)]) -> String {
    let (mut lines, mut problems, mut total) = (Vec::new(), Vec::new(), 0);
    for (Job { name, cost, .. }, outcome) in outcomes {
        let mut row = |seconds: u64, note: String| {
            total += seconds;
            lines.push(format!("{:>6}  {name:<32} {note}", clock(seconds)));
        };
        match outcome {
            Outcome::Planned(reason) => row(*cost, format!("{reason:?}").to_lowercase()),
            Outcome::Passed(seconds) => row(*seconds, format!("passed (cost {})", clock(*cost))),
            Outcome::Skipped(why) => problems.push(format!("\nNOT CHECKED: {name}: {why}")),
            Outcome::Failed(why) => problems.push(format!(
                "\nFAILED: {name}: {why}\nTo run it again: cargo xtask ci {name}"
            )),
            _ => {}
        }
    }
    if !lines.is_empty() {
        lines.push(format!("{:>6}  in total", clock(total)));
    } else if problems.is_empty() {
        lines.push("There is nothing to run.".to_owned());
    }
    for (kind, why) in NOT_RUN {
        let jobs = outcomes.iter().filter(|(_, outcome)| *outcome == kind);
        let names = Vec::from_iter(jobs.map(|(job, _)| &*job.name));
        if !names.is_empty() {
            lines.push(format!("\nNot run ({}): {why}", names.len()));
            lines.extend(wrapped(&names));
        }
    }
    [lines, problems].concat().join("\n")
}

fn wrapped(words: &[&str]) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < WIDTH => *line += &format!(" {word}"),
            _ => lines.push(format!("  {word}")),
        }
    }
    lines
}
