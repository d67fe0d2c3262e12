//! The program of an exported database, built in the course. The benchmark uses this, too.

use std::path::{Path, PathBuf};
use std::process::Command;

use checker::linked::{Built, Program};
use course::inlined::Inlined;

use crate::support::root;

pub const TRANSACTIONS: &str = "database-transactions";
pub const REPLACEMENT: &str = "database-replacement";

/// Builds milestone 7 with the design in this file of its solution.
pub fn build(design: &str) -> PathBuf {
    build_milestone(TRANSACTIONS, design)
}

pub fn build_milestone(milestone: &str, design: &str) -> PathBuf {
    build_code(milestone, &code_of(milestone, design))
}

/// A design as a single file.
pub fn code_of(milestone: &str, design: &str) -> String {
    code_in(root(), milestone, design)
}

/// The same, from the course in this folder.
pub fn code_in(folder: &Path, milestone: &str, design: &str) -> String {
    let course = course::read(folder).unwrap();
    let exercise = course::select(&course, milestone).unwrap();
    let design = Inlined::read(exercise, &exercise.solution.join(design)).unwrap();
    design.source.text.to_string()
}

pub fn build_code(milestone: &str, code: &str) -> PathBuf {
    let course = course::read(root()).unwrap();
    let exercise = course::select(&course, milestone).unwrap();
    let code = code.replace("../../../..", root().to_str().unwrap());

    let main = with_main(&code, &exercise.folder);
    let program = Program {
        package: "live",
        exercise,
        main: &main,
    };
    match program.build(&course, None, false).unwrap() {
        Built::Ready(file) => file,
        Built::DoesNotCompile(messages) => panic!("{messages}"),
    }
}

/// Turns a design into a program, with the contract in the folder `exercise`.
pub fn with_main(code: &str, exercise: &Path) -> String {
    let contract = exercise.join("live.rs");
    let milestone = exercise.file_name().unwrap();
    format!(
        "{code}
        use crate as exercise;
        #[path = {contract:?}]
        mod contract;
        fn main() -> std::process::ExitCode {{ live::standalone::<contract::Live>({milestone:?}) }}"
    )
}

/// The command that starts one of three nodes on this machine.
pub fn node(program: &Path, id: u16, first_port: u16, data: &Path) -> Command {
    command(
        program,
        "node",
        id,
        &[0, 1, 2].map(|node| first_port + node),
        data,
    )
}

/// Prepares the folder of a node, in a cluster at these ports.
#[track_caller]
pub fn init(program: &Path, id: u16, ports: &[u16], data: &Path, flags: &[&str]) {
    let mut command = command(program, "init", id, ports, data);
    let output = command.args(flags).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {error}");
}

/// `init` or `node`, for a cluster at these ports.
pub fn command(program: &Path, name: &str, id: u16, ports: &[u16], data: &Path) -> Command {
    let peers = Vec::from_iter(ports.iter().map(|port| format!("localhost:{port}")));
    let mut command = Command::new(program);
    command.args([name, "--id", &id.to_string(), "--peers", &peers.join(",")]);
    command.arg("--data").arg(data);
    command
}
