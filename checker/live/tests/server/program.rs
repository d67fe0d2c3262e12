//! The program of an exported database, built in the course. The benchmark uses this, too.

use std::path::{Path, PathBuf};
use std::process::Command;

use checker::linked::{Built, Program};
use course::inlined::Inlined;

use crate::support::root;

const MILESTONE: &str = "database-transactions";

/// Builds the last milestone with the design in this file of its solution.
pub fn build(design: &str) -> PathBuf {
    build_edited(design, |code| code)
}

/// The same, after an edit of the design.
pub fn build_edited(design: &str, edit: impl FnOnce(String) -> String) -> PathBuf {
    let course = course::read(root()).unwrap();
    let exercise = course::select(&course, MILESTONE).unwrap();
    let design = Inlined::read(exercise, &exercise.solution.join(design)).unwrap();
    let code = design.source.text.to_string();
    let code = edit(code).replace("../../../..", root().to_str().unwrap());

    let main = with_main(&code, &exercise.folder);
    let program = Program {
        package: "live",
        exercise,
        main: &main,
    };
    match program.build(&course, false).unwrap() {
        Built::Ready(file) => file,
        Built::DoesNotCompile(messages) => panic!("{messages}"),
    }
}

/// Turns a design into a program, with the contract in the folder `exercise`.
pub fn with_main(code: &str, exercise: &Path) -> String {
    let contract = exercise.join("live.rs");
    format!(
        "{code}
        use crate as exercise;
        #[path = {contract:?}]
        mod contract;
        fn main() -> std::process::ExitCode {{ live::standalone::<contract::Live>({MILESTONE:?}) }}"
    )
}

/// The command for one of three nodes on this machine.
pub fn node(program: &Path, id: u16, first_port: u16, data: &Path) -> Command {
    let peers = [0, 1, 2].map(|node| format!("localhost:{}", first_port + node));
    let mut command = Command::new(program);
    command.args(["node", "--id", &id.to_string(), "--peers", &peers.join(",")]);
    command.arg("--data").arg(data);
    command
}
