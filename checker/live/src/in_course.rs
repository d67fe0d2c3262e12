//! `cargo checker live`. Only this module needs the checker.

use std::io;
use std::path::PathBuf;
use std::process::ExitCode;

use checker::cli::{Cli, Command, LiveArgs};
use checker::report::story::{Told, told};
use checker::report::{Detail, Next};
use checker::watch::terminal::Terminal;
use clap::Parser;
use course::error::{Error, Result};
use course::exit::Exit;
use course::model::{Course, Exercise};
use runner::grading::{saved_picture, saved_plan};
use simulator::record::Story;
use simulator::secs;

use crate::job::{Failure, Interface, Job, Screen};
use crate::{Contract, Ports, console, outcome, run_if_supervised, storm};

/// Runs the command, or one node if the supervisor has started this process.
pub fn main<C: Contract>() -> ExitCode {
    if let Some(code) = run_if_supervised::<C>() {
        return code;
    }
    let Cli {
        appearance,
        command,
    } = Cli::parse();
    checker::program::run(appearance, |_| match command {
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
        name: &exercise.id,
        root: &course.root,
        port: args.port,
        data: args.data.as_deref(),
        interface: &InCourse {
            course,
            exercise,
            args,
        },
    };

    let exit = match args.storm {
        Some(seconds) => storm::run::<C>(job, secs(seconds))?,
        None if args.replay => {
            let file = storm::saved_plan(job)?;
            let plan = course::recordings::plan::read(&file, &job.relative(&file))?;
            storm::replay::<C>(job, plan)?
        }
        None => console::run::<C>(job)?,
    };
    Ok(match exit {
        outcome::Exit::AllPassed => Exit::AllPassed,
        outcome::Exit::Broken => Exit::Broken,
        outcome::Exit::Usage => Exit::Usage,
        outcome::Exit::NoVerdict => Exit::NoVerdict,
    })
}

struct InCourse<'a> {
    course: &'a Course,
    exercise: &'a Exercise,
    args: &'a LiveArgs,
}

impl Interface for InCourse<'_> {
    fn command(&self, option: &str) -> String {
        let command = format!("cargo checker live {} {option}", self.exercise.id);
        match &self.args.code {
            Some(file) => format!("{command} --code {}", runner::shell::argument(file)),
            None => command,
        }
    }

    fn test_command(&self) -> String {
        format!("cargo checker run {}", self.exercise.id)
    }

    fn failure_files(&self) -> [PathBuf; 2] {
        [saved_plan, saved_picture]
            .map(|file| file(&self.course.root, &self.exercise.id, storm::SCENARIO))
    }

    fn story(&self, story: &Story, failure: Failure) -> Vec<String> {
        let kind = match failure {
            Failure::Promise => Told::Promise,
            Failure::Panic => Told::Panic,
            Failure::Storm => Told::Storm,
        };
        told(self.exercise, story, kind, Next::Done, Detail::Diagram)
    }

    fn screen(&self) -> io::Result<Option<Screen>> {
        let mut terminal = Terminal::borrow()?;
        Ok(Some(Box::new(move |text| terminal.show(text))))
    }
}

impl From<outcome::Error> for Error {
    fn from(error: outcome::Error) -> Error {
        match error {
            outcome::Error::Usage(text) => Error::Usage(text),
            outcome::Error::System {
                doing,
                source,
                advice,
            } => Error::system(doing, source, advice),
            outcome::Error::Output(error) => Error::Output(error),
        }
    }
}

impl Ports {
    /// Takes three ports from `wanted` on. Without a wish, tries `usual` and then every tenth port.
    ///
    /// # Errors
    /// If they are taken.
    pub fn take(wanted: Option<u16>, usual: u16) -> Result<Ports> {
        Ok(Ports::take_several(3, wanted, usual)?)
    }
}
