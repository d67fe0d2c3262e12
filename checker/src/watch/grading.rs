//! A grading in progress, with its progress bar.

use std::future::Future;
use std::pin::Pin;

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::progress;
use crate::report::Bar;
use crate::shared_crates;
use course::error::Result;
use course::exit::Exit;
use course::model::{Course, Exercise, Scenario};
use runner::cargo::Activity;
use runner::grading::{
    Event, Graded, Optimizer, Options, ScenarioResult, cancellable, exit, grader,
};

/// A task that runs in the background. Dropping it kills the processes it has started.
pub type Job<'c, T> = Pin<Box<dyn Future<Output = T> + 'c>>;

/// What all gradings of a session share.
#[derive(Clone)]
pub struct Grader<'c> {
    pub course: &'c Course,
    pub optimizer: &'c Optimizer,
    pub options: Options,
}

/// Dropping it cancels it.
pub struct Grading<'c> {
    pub exercise: &'c Exercise,
    /// The stamp of the files that its result stands for.
    pub stamp: String,
    /// Whether the code has changed since, so that the result will be of no use.
    pub is_outdated: bool,
    /// Whether comments or white space have changed since, so that only a pass will be of use.
    pub has_moved_lines: bool,
    pub bar: Bar,
    job: Job<'c, Result<Graded>>,
    events: UnboundedReceiver<Event>,
    optimizer: &'c Optimizer,
    builds_simulator: bool,
}

/// Something that the screen may have to show.
pub enum Update {
    /// A failure, while the grading goes on.
    Failed(Box<ScenarioResult>),
    /// The extended search has begun, or a scenario has stalled or recovered.
    Progressed,
    Ended(Box<Result<Graded>>),
}

/// Whether every scenario has passed, and no assertion was broken.
pub fn is_clean_pass(result: &Graded) -> bool {
    exit(result) == Exit::AllPassed && result.assertion().is_none()
}

impl<'c> Grader<'c> {
    /// Grades the saved code, beginning with the scenario that failed `last`.
    pub fn grade(&self, exercise: &'c Exercise, last: Option<&'c Scenario>) -> Grading<'c> {
        let (sender, events) = unbounded_channel();
        let job = Box::pin(self.clone().run(exercise, last, sender));
        self.supervise(exercise, job, events)
    }

    /// Carries a `pass` over to the saved code, which differs only in comments and white space. It
    /// is built anyway, because even a comment can cause an error, or move a warning.
    pub fn carry_over(&self, exercise: &'c Exercise, pass: Graded) -> Grading<'c> {
        let (sender, events) = unbounded_channel();
        let grader = self.clone();
        let job = Box::pin(async move {
            let (root, color) = (&grader.course.root, grader.options.color);
            let on_event = |event| drop(sender.send(event));
            if cancellable::builds(root, &exercise.id, color, &on_event).await? {
                return Ok(pass);
            }
            grader.run(exercise, None, sender).await
        });
        self.supervise(exercise, job, events)
    }

    async fn run(
        self,
        exercise: &'c Exercise,
        last: Option<&'c Scenario>,
        events: UnboundedSender<Event>,
    ) -> Result<Graded> {
        shared_crates::synchronize_async(self.course, exercise).await?;
        let (root, all) = (&self.course.root, &exercise.scenarios);
        let on_event = |event| drop(events.send(event));
        grader::grade_scenarios(root, exercise, all, last, &self.options, &on_event).await
    }

    fn supervise(
        &self,
        exercise: &'c Exercise,
        job: Job<'c, Result<Graded>>,
        events: UnboundedReceiver<Event>,
    ) -> Grading<'c> {
        Grading {
            exercise,
            stamp: progress::stamp(self.course, exercise),
            is_outdated: false,
            has_moved_lines: false,
            bar: Bar::new(),
            job,
            events,
            optimizer: self.optimizer,
            builds_simulator: false,
        }
    }
}

impl Grading<'_> {
    /// Runs it until there is news. Can be canceled, but not called after [`Update::Ended`].
    pub async fn next(&mut self) -> Update {
        loop {
            tokio::select! {
                // A result makes the events before it obsolete.
                biased;
                result = &mut self.job => {
                    self.end_build();
                    self.bar.hide();
                    return Update::Ended(Box::new(result));
                }
                Some(event) = self.events.recv() => {
                    if let Some(update) = self.take_in(event).filter(|_| !self.is_outdated) {
                        return update;
                    }
                }
            }
        }
    }

    /// Runs it to its end. Can be canceled.
    pub async fn finish(&mut self) -> Result<Graded> {
        loop {
            if let Update::Ended(result) = self.next().await {
                return *result;
            }
        }
    }

    /// The first of the failures that the end has overtaken.
    pub fn unreported_failure(&mut self) -> Option<ScenarioResult> {
        loop {
            if let Event::Failed(failure) = self.events.try_recv().ok()? {
                return Some(*failure);
            }
        }
    }

    /// Whether it is compiling the simulator, which takes too long to start over on every save.
    pub fn builds_simulator(&self) -> bool {
        self.builds_simulator
    }

    fn take_in(&mut self, event: Event) -> Option<Update> {
        let phase = |bar: &Bar| (bar.is_in_extended_search(), bar.is_stalled());
        let before = phase(&self.bar);
        self.bar.take_in(&event);
        self.builds_simulator |= event == Event::Cargo(Activity::CompilingSimulator);

        match event {
            Event::Failed(failure) => return Some(Update::Failed(failure)),
            Event::Built { .. } => self.end_build(),
            _ => {}
        }
        (phase(&self.bar) != before).then_some(Update::Progressed)
    }

    /// The optimizer starts only now, because it would slow down the quick build.
    fn end_build(&mut self) {
        if std::mem::take(&mut self.builds_simulator) {
            self.optimizer.start();
        }
    }
}
