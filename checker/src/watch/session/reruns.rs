//! Runs scenarios of the graded code again, to show more about their failures.

use formats::analysis::Analysis;

use super::{Session, Step};
use crate::report::{self, Bar, CompilerWarnings, Detail};
use crate::watch::grading::Job;
use crate::watch::screen::View;
use course::error::Result;
use course::model::Scenario;
use runner::grading::{self, Graded, Options, grader};

/// Why scenarios run again.
#[derive(Clone, Copy)]
pub(super) enum Purpose {
    /// To show the whole diagram of one failure.
    Replay,
    /// To get the stories that the grading has deferred.
    DeferredStories,
}

pub(super) type Rerun<'c> = Job<'c, (Purpose, Result<Graded>)>;

impl Session<'_> {
    /// Replays the failure that is shown, with its shrunk plan.
    pub(super) fn replay(&mut self) -> Result<Step> {
        let is_current = self.verdict.has_ended() && self.upcoming.is_none();
        let Some(scenario) = self.failed().filter(|_| is_current) else {
            return self.show(View::Aside(NOTHING_TO_REPLAY.to_owned()));
        };

        let mut options = self.grader.options.clone();
        let shown = self.verdict.failure();
        let plan = shown.map(|failure| grading::plan_of(&self.course.root, self.exercise, failure));
        options.plan = plan.filter(|plan| plan.exists());
        self.start_rerun(Purpose::Replay, vec![scenario.clone()], options)
    }

    /// Shows the next failure. If its story is deferred, that is shrunk first.
    pub(super) fn next_failure(&mut self) -> Result<Step> {
        // Once the code has changed, a search would no longer find the same failures.
        let is_current = self.upcoming.is_none() && self.grading.is_none();
        if !is_current || !self.verdict.is_next_deferred() {
            return self.turn();
        }
        if self.rerun.is_some() {
            return Ok(Step::Stay);
        }

        let scenarios = self.verdict.deferred_scenarios();
        let options = self.grader.options.clone();
        self.start_rerun(Purpose::DeferredStories, scenarios, options)
    }

    fn turn(&mut self) -> Result<Step> {
        self.verdict.turn();
        self.analyze();
        self.show(View::Verdict)
    }

    fn start_rerun(
        &mut self,
        purpose: Purpose,
        scenarios: Vec<Scenario>,
        mut options: Options,
    ) -> Result<Step> {
        options.defers_stories = false;
        let (root, exercise) = (&self.course.root, self.exercise);
        self.rerun = Some(Box::pin(async move {
            let bar = Bar::new();
            let on_event = |event| bar.take_in(&event);
            let graded =
                grader::grade_scenarios(root, exercise, &scenarios, None, &options, &on_event);
            (purpose, graded.await)
        }));
        self.show(self.view.clone())
    }

    pub(super) fn end_rerun(&mut self, purpose: Purpose, result: Result<Graded>) -> Result<Step> {
        self.rerun = None;
        match (purpose, result) {
            (_, Err(error)) => self.show(View::Aside(error.to_string())),
            (Purpose::Replay, Ok(result)) => self.show(View::Aside(report::replay(
                &self.verdict.report(&result),
                Detail::Diagram,
                &Analysis::default(),
                &CompilerWarnings::default(),
            ))),
            (Purpose::DeferredStories, Ok(result)) => {
                self.verdict.complete(result);
                if self.view == View::Verdict {
                    self.turn()
                } else {
                    self.draw()
                }
            }
        }
    }
}

const NOTHING_TO_REPLAY: &str = "\
There is no failure to replay: nothing has failed, or grading is still running.
Press enter to check again.";
