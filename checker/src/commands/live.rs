//! `live`: links the learner's nodes with the package `live`, which runs them on a real network.

use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};

use crate::cli::LiveArgs;
use crate::color::Color;
use crate::linked::{OTHER_CODE, Program};
pub use crate::report::activities::LIVE_FILE;

/// Builds the program that runs the nodes, and replaces this process with it.
///
/// # Errors
/// If the exercise does not exist or cannot run live, or if the course does not build.
pub fn live(course: &Course, args: &LiveArgs, color: Color) -> Result<Exit> {
    let exercise = super::named(course, &args.exercise)?;
    let contract = exercise.folder.join(LIVE_FILE);
    if !contract.exists() {
        return Err(Error::Usage(not_live(course, exercise)));
    }
    let file = args.code.as_ref().map(|file| {
        file.canonicalize().map_err(|error| {
            let doing = format!("find `{}`", file.display());
            Error::system(doing, error, "Pass another file to `--code`.")
        })
    });
    let file = file.transpose()?;
    let library = match file {
        Some(_) => OTHER_CODE.to_owned(),
        None => exercise.id.replace('-', "_"),
    };

    let main =
        format!("use {library} as exercise;\n#[path = {contract:?}]\nmod contract;\n\n{MAIN}");
    let program = Program {
        package: "live",
        exercise,
        main: &main,
    };
    program.enter(course, file.as_deref(), color)
}

fn not_live(course: &Course, exercise: &Exercise) -> String {
    let others = course
        .exercises()
        .filter(|other| other.folder.join(LIVE_FILE).exists());
    let others: String = others.map(|other| format!("\n  {}", other.id)).collect();
    format!(
        "`{}` runs only in the simulator\nChoose an exercise that has a `{LIVE_FILE}`.{others}",
        exercise.id
    )
}

const MAIN: &str = "\
fn main() -> std::process::ExitCode {
    live::main::<contract::Live>()
}
";
