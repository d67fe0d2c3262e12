//! The commands for authors. `cargo checker` compiles and starts this program when one of them is used.

use std::io;
use std::process::ExitCode;

use authoring::{commands, rename};
use checker::cli::{AuthoringCommand, Entered};
use checker::program;
use clap::Parser;

fn main() -> ExitCode {
    let Entered {
        appearance,
        command,
    } = Entered::<AuthoringCommand>::parse();
    program::run(appearance, |_| {
        let root = course::find_root()?;
        if rename::recover(&root)? {
            program::meanwhile("An interrupted `rename` or `remove` was undone.");
        }
        let course = course::read(&root)?;
        let out = &mut io::stdout().lock();
        match command {
            AuthoringCommand::New(args) => commands::new(&course, &args, out),
            AuthoringCommand::Rename(args) => commands::rename(&course, &args, out),
            AuthoringCommand::Remove(args) => commands::remove(&course, &args, out),
            AuthoringCommand::Stub(args) => commands::stub(&course, &args, out),
            AuthoringCommand::Wrong { command } => commands::wrong(&course, &command, out),
            AuthoringCommand::Record(args) => commands::record(&course, &args, out),
            AuthoringCommand::Schema(args) => commands::schema(&course, &args, out),
            AuthoringCommand::Export(args) => commands::export(&course, &args, out),
            AuthoringCommand::Verify(args) => commands::verify(&course, &args, out),
        }
    })
}
