//! `cargo checker quiz --practice` and `--export exam`. The checker compiles and starts this
//! program when one of them is used.

use std::process::ExitCode;

use checker::cli::{self, Cli, Command};
use checker::program;
use checker::quiz::ask::at_desk;
use course::error::Error;

fn main() -> ExitCode {
    let (
        Cli {
            appearance,
            command,
        },
        _,
    ) = cli::parse();
    program::run(appearance, |_| {
        let Some(Command::Quiz(args)) = command else {
            return Err(Error::Usage(
                "this program only generates problems\nRun `cargo checker quiz --practice`."
                    .to_owned(),
            ));
        };
        let course = course::read(&course::find_root()?)?;
        let names = Vec::from_iter(args.chapter.iter().chain(&args.chapters).cloned());

        at_desk(|desk| match args.export.as_slice() {
            [_, file] => faultline_practice::exam(&course, &names, args.seed, file, desk),
            _ => faultline_practice::practice(&course, &names, &args, desk),
        })
    })
}
