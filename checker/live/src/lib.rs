//! `cargo checker live`: the nodes of an exercise as processes, with real sockets, timers and disks.
//!
//! An exercise implements [`Contract`] in its `live.rs`, and a generated program calls [`main`] with it. That program is the
//! supervisor, and starts itself once more for each node.

mod clock;
mod cluster;
mod console;
mod contract;
mod control;
mod dashboard;
mod dialog;
mod ids;
mod net;
mod node;
mod ports;
mod recording;
pub mod resp;
mod storm;
mod system;
mod wire;

use std::env;
use std::process::ExitCode;

use checker::cli::{Cli, Command, LiveArgs};
use clap::Parser;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use simulator::{NodeId, secs};

pub use contract::{
    BeforeSending, Calls, Contract, Kill, Objection, Then, all_equal, is_before, number,
};
pub use dashboard::percentile;
pub use dialog::{Dialog, Next};
pub use ports::Ports;
pub use resp::{Reply, Value};

/// The nodes of a cluster of this size.
fn node_ids(count: usize) -> Vec<NodeId> {
    (0..count).map(NodeId::new).collect()
}

/// What the reader asked for.
#[derive(Clone, Copy)]
struct Job<'a> {
    course: &'a Course,
    exercise: &'a Exercise,
    args: &'a LiveArgs,
}

/// Runs the command, or one node if the supervisor has started this process.
pub fn main<C: Contract>() -> ExitCode {
    // One digit selects a node, and the ports of two runs are ten apart.
    const {
        assert!(
            matches!(C::NODES, 2..=10),
            "set `NODES` to a number from 2 to 10"
        )
    };

    let setup = env::var(control::SETUP_VARIABLE).ok();
    if let Some(setup) = setup.and_then(|setup| serde_json::from_str(&setup).ok()) {
        return node::run::<C>(setup);
    }
    let Cli { color, command } = Cli::parse();
    checker::program::run(color, |_| match command {
        Some(Command::Live(args)) => supervise::<C>(&args),
        _ => Err(Error::Usage(
            "start this program with `cargo checker live`".to_owned(),
        )),
    })
}

fn supervise<C: Contract>(args: &LiveArgs) -> Result<Exit> {
    let course = &course::read(&course::find_root()?)?;
    let exercise = checker::commands::named(course, &args.exercise)?;
    let job = Job {
        course,
        exercise,
        args,
    };
    match args.storm {
        Some(seconds) => storm::run::<C>(job, secs(seconds)),
        None if args.replay => storm::replay::<C>(job),
        None => console::run::<C>(job),
    }
}

/// Prints the lines of a report, and an empty one.
fn print(lines: &[String]) -> Result<()> {
    use std::io::Write;
    Ok(writeln!(std::io::stdout(), "{}\n", lines.join("\n"))?)
}
