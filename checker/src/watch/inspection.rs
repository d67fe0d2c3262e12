//! The failure that the reader is looking at, and what is found out about it after the verdict.

use std::borrow::Cow;

use formats::analysis::Analysis;
use formats::record::Story;
use formats::trace::Trace;
use story::timeline::Timeline;

use super::debugger::Debugger;
use crate::report::Sources;
use crate::report::rule::broken_rule;
use crate::report::story::{Told, pointing};
use course::book::rules::Rule;
use course::model::{Course, Exercise};
use runner::grading::{self, Build, Options, ScenarioResult, cancellable, grader};

/// A failure with a story. It is a copy, so that the end of the grading cannot replace it under the cursor.
pub struct Inspection {
    pub failure: ScenarioResult,
    pub analysis: Option<Analysis>,
    /// The rule of a guide whose assertion the run broke.
    pub rule: Option<Rule>,
    /// For a chart, this has the rows of one call, once they are known.
    debugger: Option<Debugger>,
    /// Whether the reader has left the chart for those rows.
    pub wants_call: bool,
}

impl Inspection {
    /// `None` if the failure has no run with nodes.
    pub fn new(
        course: &Course,
        exercise: &Exercise,
        failure: &ScenarioResult,
    ) -> Option<Inspection> {
        let trace = grading::story(&failure.outcome)?.trace.clone()?;
        Some(Inspection {
            debugger: debugger(exercise, failure, trace, &Analysis::default()),
            failure: failure.clone(),
            analysis: None,
            rule: broken_rule(&course.root, exercise, failure),
            wants_call: false,
        })
    }

    pub fn has_chart(&self) -> bool {
        grading::story(&self.failure.outcome)
            .and_then(Story::chart)
            .is_some()
    }

    /// The table, if that is what is shown.
    pub fn debugger(&mut self) -> Option<&mut Debugger> {
        let is_shown = self.has_table();
        self.debugger.as_mut().filter(|_| is_shown)
    }

    pub fn has_table(&self) -> bool {
        self.debugger.is_some() && (self.wants_call || !self.has_chart())
    }

    pub fn has_exchanges(&self) -> bool {
        self.has_table() && self.debugger.as_ref().is_some_and(Debugger::has_exchanges)
    }

    pub fn is_in_use(&self) -> bool {
        self.wants_call || self.debugger.as_ref().is_some_and(|it| it.is_in_use)
    }

    /// The key that leads from the chart to a call or back, or what it waits for, if there is a chart.
    pub fn chart_key(&self) -> Option<&'static str> {
        self.has_chart()
            .then_some(match (self.wants_call, &self.debugger, &self.analysis) {
                (false, ..) => "enter one failed call",
                (true, Some(_), _) => "esc chart",
                (true, None, None) => "tracing a call…",
                (true, None, Some(_)) => "no call to show",
            })
    }

    pub fn learn(&mut self, exercise: &Exercise, analysis: Analysis) {
        if let Some(debugger) = &mut self.debugger {
            debugger.learn(&analysis);
        } else if let Some(Ok(trace)) = analysis.failed_call.as_deref().map(serde_json::from_str) {
            self.debugger = debugger(exercise, &self.failure, trace, &analysis);
        }
        self.analysis = Some(analysis);
    }
}

fn debugger(
    exercise: &Exercise,
    failure: &ScenarioResult,
    trace: Trace,
    analysis: &Analysis,
) -> Option<Debugger> {
    let timeline = Timeline::new(Cow::Owned(trace), analysis)?;
    let (story, told) = Told::of(&failure.outcome)?;
    let mut sources = Sources::of_story(exercise, story, told == Told::Panic);
    sources.learn(analysis);
    Debugger::new(pointing(exercise, timeline), sources)
}

/// Analyzes a failure of the saved code.
pub async fn analyze(
    course: &Course,
    exercise: &Exercise,
    failure: ScenarioResult,
    mut options: Options,
) -> Analysis {
    options.has_low_priority = true;
    match cancellable::build(&course.root, &exercise.id, options.color, &|_| {}).await {
        Ok(Build::Ready { suite }) => grader::analyze(&suite, exercise, &failure, &options).await,
        _ => Analysis::default(),
    }
}
