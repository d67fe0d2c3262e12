//! `verify`: checks that exercises are sound.

use std::io::Write;
use std::time::Duration;

use colored::Colorize;
use tokio::runtime::Builder;

use super::selected;
use crate::variants::{self, Sharing};
use crate::verify::mutants::{self, Options};
use crate::verify::{self, secrets, standard};
use checker::cli::VerifyArgs;
use checker::program::meanwhile;
use checker::watch::Changes;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use story::text::count;

/// Checks that one exercise, or every one, is sound, and prints one line per check. With `--watch`, checks again at
/// every save. With `--mutants`, lists the changes that the suites do not notice; with `--secrets`, how soon they find
/// every known bug.
///
/// # Errors
/// If the exercise does not exist, or if cargo cannot be used.
pub fn verify(course: &Course, args: &VerifyArgs, out: &mut dyn Write) -> Result<Exit> {
    let exercises = match &args.changed {
        Some(since) => variants::changed(course, since.as_deref())?,
        None => selected(course, args.exercise.as_deref())?,
    };
    if args.changed.is_some() {
        let all = count(course.exercises().count() as u64, "exercise");
        meanwhile(&format!("The changes affect {} of {all}.", exercises.len()));
    }
    let sharing = match args.separately {
        true => Sharing::Separately,
        false => Sharing::Batched,
    };
    let options = verify::Options {
        sharing,
        only: args.only,
        strict: args.strict,
    };
    if args.standard {
        return standard::run(course, &exercises, args.secrets.unwrap_or(0), out);
    }
    if let Some(secrets) = args.secrets {
        return secrets::run(course, &exercises, secrets.max(1), out);
    }
    match (args.mutants, args.watch, exercises.as_slice()) {
        (true, ..) => {
            let options = Options {
                sample: args.sample,
                seed: args.seed,
                deep: Duration::from_secs(args.deep),
            };
            mutants::run(course, &exercises, options, out)
        }
        (false, true, [exercise]) => watch(course, exercise, options, out),
        _ => verify::verify(course, &exercises, options, out),
    }
}

/// Verifies the exercise again every time a file is saved, until it is interrupted.
fn watch(
    course: &Course,
    exercise: &Exercise,
    options: verify::Options,
    out: &mut dyn Write,
) -> Result<Exit> {
    let start = |error| Error::system("watch files", error, "Run the command without `--watch`.");
    let runtime = Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(start)?;
    // The first milestone has the project's `api.rs`, and any earlier one may store a module.
    let mut folders = vec![exercise.folder.clone(), exercise.code_folder()];
    folders.dedup();
    let earlier = course.sharing_code(exercise).into_iter();
    let earlier = earlier.take_while(|milestone| milestone.id != exercise.id);
    folders.extend(
        earlier
            .chain([exercise])
            .map(|milestone| milestone.solution.clone()),
    );
    let mut changes = Changes::in_folders(folders);
    loop {
        // Read the course again, because a manifest may have changed.
        let verified = course::read(&course.root).and_then(|course| {
            let exercise = course::select(&course, &exercise.id)?;
            verify::verify(&course, &[exercise], options, out)
        });
        match verified {
            Ok(_) => {}
            Err(error @ (Error::Output(_) | Error::System { .. })) => return Err(error),
            Err(error) => writeln!(out, "{error}")?,
        }
        writeln!(
            out,
            "{}\n",
            "Waiting for a change. Press Ctrl-C to stop.".dimmed()
        )?;
        out.flush()?;
        runtime.block_on(changes.next());
    }
}
