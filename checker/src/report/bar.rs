//! The progress bar that is shown until there is a result.

use std::collections::BTreeMap;
use std::io::{self, IsTerminal, Write};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crossterm::cursor::MoveToColumn;
use crossterm::execute;
use crossterm::style::Print;
use crossterm::terminal::{Clear, ClearType, size};

use crate::terminal::plain;
use runner::cargo::Activity;
use runner::grading::{Event, Reached};
use story::text::fit;

/// How long to wait before showing the bar.
const PATIENCE: Duration = Duration::from_millis(500);

/// How often to redraw it.
const TURN: Duration = Duration::from_millis(100);

/// The length of the bar itself, in columns.
const LENGTH: u64 = 30;

/// What the bar says for the rest of a build that includes the simulator.
const SIMULATOR: &str = "Compiling the simulator. Later runs will be faster.";

/// What it says while cargo waits for its lock.
const ANOTHER_BUILD: &str = "Waiting for another cargo command to finish.";

/// A progress bar on standard error: first what cargo is doing while it builds the suite, then the runs of all scenarios. It
/// appears after half a second, only on a terminal. Dropping it erases it.
///
/// The caller of a grading function passes `&|event| bar.take_in(&event)`, and drops the bar before printing the report.
#[derive(Debug)]
pub struct Bar {
    progress: Arc<Mutex<Progress>>,
    // Dropping the sender ends the thread.
    drawer: Option<(Sender<()>, JoinHandle<()>)>,
}

/// The progress to show.
#[derive(Clone, Debug, Default)]
struct Progress {
    /// What cargo is doing: `Compiling serde v1.0.229`.
    building: String,
    is_building_simulator: bool,
    /// One entry per scenario, once they run.
    runs: Vec<Runs>,
    /// The parts of each scenario's extended search, once those have begun.
    parts: Vec<Reached>,
    has_failed: bool,
    /// The scenarios that have fallen silent, with the number of runs or parts that they had done.
    stalled: BTreeMap<usize, u64>,
    /// A remark on the last event, shown instead of the count of scenarios.
    remark: Option<String>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Runs {
    reached: Reached,
    finished: bool,
}

impl Bar {
    /// Whether this process can draw a bar.
    pub(super) fn is_visible(&self) -> bool {
        self.drawer.is_some()
    }

    /// The numbers of runs and scenarios, without the bar.
    pub(super) fn counts(&self) -> String {
        self.progress
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .counts()
    }

    /// Whether the scenarios have passed their own runs, and the extended searches have begun.
    pub(crate) fn is_in_extended_search(&self) -> bool {
        let progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);
        !progress.parts.is_empty()
    }

    /// Whether a scenario has fallen silent, and has not got past that point.
    pub(crate) fn is_stalled(&self) -> bool {
        let progress = self.progress.lock().unwrap_or_else(PoisonError::into_inner);
        !progress.stalled.is_empty()
    }

    /// Prints lines that stay above the bar.
    pub(crate) fn print(&self, lines: &[String]) {
        let mut stderr = io::stderr().lock();
        if self.is_visible() {
            let _ = execute!(stderr, MoveToColumn(0), Clear(ClearType::CurrentLine));
        }
        let _ = writeln!(stderr, "{}", lines.join("\n"));
    }

    /// Creates a bar, which appears only after a delay.
    pub fn new() -> Bar {
        let mut bar = Bar {
            progress: Arc::default(),
            drawer: None,
        };
        bar.show();
        bar
    }

    /// Draws a bar that was hidden, again after a delay.
    pub(crate) fn show(&mut self) {
        if self.drawer.is_none() && io::stderr().is_terminal() && !plain::is_on() {
            let (shown, (wanted, dropped)) = (Arc::clone(&self.progress), channel());
            self.drawer = Some((wanted, thread::spawn(move || draw(&shown, &dropped))));
        }
    }

    /// Erases the bar. It still keeps track of events.
    pub(crate) fn hide(&mut self) {
        if let Some((wanted, drawer)) = self.drawer.take() {
            drop(wanted);
            // Wait, so that the bar cannot be drawn into the next output.
            let _ = drawer.join();
        }
    }

    /// Updates the bar with an event.
    pub fn take_in(&self, event: &Event) {
        let progress = self.progress.lock();
        progress
            .unwrap_or_else(PoisonError::into_inner)
            .take_in(event);
    }

    /// Shows these words instead of the runs.
    pub fn say(&self, words: String) {
        let progress = self.progress.lock();
        *progress.unwrap_or_else(PoisonError::into_inner) = Progress {
            building: words,
            ..Progress::default()
        };
    }
}

impl Default for Bar {
    fn default() -> Bar {
        Bar::new()
    }
}

impl Drop for Bar {
    fn drop(&mut self) {
        self.hide();
    }
}

/// Draws until the bar is dropped. Errors are ignored: without a bar, everything else still works.
fn draw(progress: &Mutex<Progress>, dropped: &Receiver<()>) {
    let begun = Instant::now();
    let mut wait = PATIENCE;
    while dropped.recv_timeout(wait) == Err(RecvTimeoutError::Timeout) {
        wait = TURN;
        let progress = progress.lock().unwrap_or_else(PoisonError::into_inner);
        let line = progress.line(begun.elapsed(), size().map_or(80, |(columns, _)| columns));
        drop(progress);
        let _ = execute!(io::stderr(), MoveToColumn(0), Print(line));
    }
    if wait == TURN {
        let _ = execute!(io::stderr(), MoveToColumn(0), Clear(ClearType::CurrentLine));
    }
    let _ = io::stderr().flush();
}

impl Progress {
    fn take_in(&mut self, event: &Event) {
        self.remark = None;
        // The optimized build can follow the runs of a quick one.
        if matches!(event, Event::Cargo(_)) {
            self.runs.clear();
            self.parts.clear();
        }
        if let Event::Reached { scenario, reached } = event {
            self.stalled
                .retain(|stalled, done| stalled != scenario || *done >= reached.done);
        }
        match event {
            Event::Cargo(Activity::WaitingForAnotherBuild) => {
                self.is_building_simulator = false;
                ANOTHER_BUILD.clone_into(&mut self.building);
            }
            Event::Cargo(Activity::CompilingSimulator) => {
                self.is_building_simulator = true;
                SIMULATOR.clone_into(&mut self.building);
            }
            // Cargo names the exercise long before it has finished the simulator.
            Event::Cargo(_) if self.is_building_simulator => {}
            Event::Cargo(Activity::Other(doing)) => doing.clone_into(&mut self.building),
            Event::Built { scenarios } => {
                *self = Progress {
                    runs: vec![Runs::default(); *scenarios],
                    ..Progress::default()
                };
            }
            Event::Reached { scenario, reached } if self.runs.iter().all(|runs| runs.finished) => {
                self.parts.resize(self.runs.len(), Reached::default());
                if let Some(parts) = self.parts.get_mut(*scenario) {
                    *parts = *reached;
                }
            }
            Event::Reached { scenario, reached } => {
                if let Some(runs) = self.runs.get_mut(*scenario) {
                    runs.reached = *reached;
                }
                let (states, steps) = reached.explored;
                if states > 0 {
                    self.remark = Some(format!("exploring: {states} states, {steps} events"));
                }
            }
            Event::LookingInto { scenario } => {
                let runs = self.runs.get(*scenario).map(|runs| &runs.reached);
                let done = self.parts.get(*scenario).or(runs).map_or(0, |it| it.done);
                self.stalled.entry(*scenario).or_insert(done);
                self.remark = Some("finding the cause".to_owned());
            }
            Event::Failed(_) => self.has_failed = true,
            Event::Finished { scenario } => {
                self.stalled.remove(scenario);
                if let Some(runs) = self.runs.get_mut(*scenario) {
                    runs.reached.done = runs.reached.of;
                    runs.finished = true;
                }
            }
        }
    }

    /// One line of `columns` columns. The last column stays free, because some terminals would move on to the next line.
    fn line(&self, elapsed: Duration, columns: u16) -> String {
        let turn = elapsed.as_millis() / TURN.as_millis();
        let spinner = ['-', '\\', '|', '/'][turn as usize % 4];
        let elapsed = format!(" {:>4}s", elapsed.as_secs());
        let room = usize::from(columns).saturating_sub(elapsed.len() + 1);
        fit(&format!("{spinner} {}", self.words()), room) + &elapsed
    }

    fn words(&self) -> String {
        if self.runs.is_empty() {
            return self.building.clone();
        }
        let (done, of) = self.all_runs();
        let filled = (done * LENGTH).checked_div(of).unwrap_or(0).min(LENGTH) as usize;
        let bar = format!("{:<30}", "=".repeat(filled) + ">");
        format!("{} {}", &bar[..LENGTH as usize], self.counts())
    }

    /// The number of runs that are done, and of all runs. In an extended search, it counts parts.
    fn all_runs(&self) -> (u64, u64) {
        let sum = |number: fn(&Reached) -> u64| -> u64 {
            if self.parts.is_empty() {
                self.runs.iter().map(|runs| number(&runs.reached)).sum()
            } else {
                self.parts.iter().map(number).sum()
            }
        };
        (sum(|reached| reached.done), sum(|reached| reached.of))
    }

    fn counts(&self) -> String {
        let (done, of) = self.all_runs();
        if !self.parts.is_empty() {
            let standing = if self.has_failed {
                "found a failure"
            } else {
                "no failure so far"
            };
            let remark = self.remark.as_deref().unwrap_or(standing);
            return format!("{remark}, longer search: {}%", 100 * done / of.max(1));
        }

        let scenarios = || {
            let finished = self.runs.iter().filter(|runs| runs.finished).count();
            format!("{finished}/{} scenarios", self.runs.len())
        };
        let remark = self.remark.clone().unwrap_or_else(scenarios);
        format!("{done}/{of} runs, {remark}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_is_stalled_until_it_gets_further() {
        let mut progress = Progress::default();
        let mut is_stalled_after = |event| {
            progress.take_in(&event);
            !progress.stalled.is_empty()
        };
        let reached = |scenario, done| Event::Reached {
            scenario,
            reached: Reached {
                done,
                ..Reached::default()
            },
        };

        assert!(!is_stalled_after(Event::Built { scenarios: 2 }));
        assert!(!is_stalled_after(reached(0, 7)));
        assert!(is_stalled_after(Event::LookingInto { scenario: 0 }));
        // The second attempt begins at the first run.
        assert!(is_stalled_after(reached(0, 1)));
        assert!(is_stalled_after(reached(1, 9)));
        assert!(!is_stalled_after(reached(0, 8)));
    }

    #[test]
    fn every_stage_fits_into_a_line() {
        let mut progress = Progress::default();
        let mut lines = String::new();
        let reached = |scenario, done, of, explored| Event::Reached {
            scenario,
            reached: Reached { done, of, explored },
        };
        let events = [
            Event::Cargo(Activity::Other("Compiling serde v1.0.0".to_owned())),
            Event::Cargo(Activity::Other(
                "Blocking waiting for file lock on package cache".to_owned(),
            )),
            Event::Built { scenarios: 2 },
            reached(0, 10, 500, (0, 0)),
            reached(1, 100, 200, (4_096, 9)),
            Event::LookingInto { scenario: 1 },
            Event::Finished { scenario: 1 },
            Event::Finished { scenario: 0 },
            reached(1, 20, 20, (0, 0)),
        ];
        for (turn, event) in (0..).zip(events) {
            progress.take_in(&event);
            let line = progress.line(Duration::from_millis(600 + turn * 700), 78);
            lines += &format!("{line}|\n");
        }
        lines += &progress.line(Duration::from_secs(75), 24);
        insta::assert_snapshot!(lines, @r"
        | Compiling serde v1.0.0                                                   0s|
        \ Blocking waiting for file lock on package cache                          1s|
        - >                              0/0 runs, 0/2 scenarios                   2s|
        / >                              10/500 runs, 0/2 scenarios                2s|
        | ====>                          110/700 runs, exploring: 4096 states,…    3s|
        \ ====>                          110/700 runs, finding the cause           4s|
        - =========>                     210/700 runs, 1/2 scenarios               4s|
        / ============================== 700/700 runs, 2/2 scenarios               5s|
        | ============================== no failure so far, longer search: 100%    6s|
        | ==============…   75s
        ");
    }
}
