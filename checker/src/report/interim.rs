//! What `run` shows during a long grading: its progress, the first timeout, and what the first
//! failure is. Only the report tells its story.
//!
//! These depend on the machine's speed, so they go to standard error, and the report stays the same.

use std::cell::{Cell, RefCell};
use std::io::{self, IsTerminal};
use std::time::{Duration, Instant};

use runner::grading::{Event, Outcome, ScenarioResult};
use story::text::wrap;
use story::words::uncolored;

use super::bar::Bar;
use super::brief::Brief;
use super::layout::{WIDTH, row};
use super::outcome::{headline, subject};
use super::story::Told;

/// If the scenarios finish sooner than this, the report alone is enough.
const QUIET: Duration = Duration::from_secs(4);
/// How often the progress is printed where there is no bar.
const PROGRESS_EVERY: Duration = Duration::from_secs(15);
/// With the bar and the closing remark, the failure fits on a screen of 24 lines.
const HEIGHT: usize = 20;

const STILL_RUNNING: &str =
    "Other scenarios are still running. Wait for the full report, or press Ctrl-C.";

/// What is known at the first timeout. The machine, or the quick build, may only have been slow.
pub(crate) const STALLED: &str = "A run has reached the time limit, so your code may be stuck in a \
    loop or a sleep. Callbacks must return instead of waiting. Checking to be sure…";

/// A [`Bar`] that also prints the first failure. Drop it before printing the report.
pub(crate) struct Interim {
    bar: Bar,
    /// A script that asks for JSON or XML may not expect any other text.
    prints: bool,
    started: Cell<Instant>,
    next_progress: Cell<Duration>,
    failure: RefCell<FirstFailure>,
    timeout: Cell<Timeout>,
}

/// How much has been said about timeouts.
#[derive(Clone, Copy)]
enum Timeout {
    NotMentioned,
    Mentioned,
    Located,
}

enum FirstFailure {
    NotFound,
    Found(Box<ScenarioResult>),
    Shown,
}

impl Interim {
    pub fn new(prints: bool) -> Interim {
        Interim {
            bar: Bar::new(),
            prints,
            started: Cell::new(Instant::now()),
            next_progress: Cell::new(PROGRESS_EVERY),
            failure: RefCell::new(FirstFailure::NotFound),
            timeout: Cell::new(Timeout::NotMentioned),
        }
    }

    pub fn take_in(&self, event: Event) {
        self.bar.take_in(&event);
        if !self.prints {
            return;
        }

        let mut lines = Vec::new();
        if io::stderr().is_terminal() {
            lines = self.timeout_lines(&event);
        }
        lines.extend(self.lines_for(event, self.started.get().elapsed()));
        if !lines.is_empty() {
            self.bar.print(&lines);
        }
    }

    /// What to print if the event is the first news of a timeout, or of its callback.
    fn timeout_lines(&self, event: &Event) -> Vec<String> {
        let (said, text) = match (self.timeout.get(), event) {
            (Timeout::NotMentioned, Event::LookingInto { .. }) => {
                (Timeout::Mentioned, STALLED.to_owned())
            }
            (Timeout::Mentioned, Event::Failed(result)) => {
                let Outcome::NeverReturns(stuck) = &result.outcome else {
                    return Vec::new();
                };
                let callback = subject(stuck);
                let text = format!(
                    "{callback} did not return in time. This is not final: wait for the full \
                     report, or press Ctrl-C."
                );
                (Timeout::Located, text)
            }
            _ => return Vec::new(),
        };
        self.timeout.set(said);
        [wrap(&text, WIDTH), vec![String::new()]].concat()
    }

    /// What to print for an event that comes this long after the scenarios started.
    pub(super) fn lines_for(&self, event: Event, elapsed: Duration) -> Vec<String> {
        let mut failure = self.failure.borrow_mut();
        match (event, &*failure) {
            (Event::Built { .. }, _) => self.started.set(Instant::now()),
            // After a quick build, such a scenario can still pass.
            (Event::Failed(result), _) if matches!(result.outcome, Outcome::NeverReturns(_)) => {}
            (Event::Failed(result), FirstFailure::NotFound) => {
                *failure = FirstFailure::Found(result)
            }
            (Event::Reached { .. }, FirstFailure::Found(result)) if elapsed >= QUIET => {
                let mut lines = in_brief(result);
                lines.extend(["", STILL_RUNNING, ""].map(str::to_owned));
                *failure = FirstFailure::Shown;
                return lines;
            }
            (Event::Reached { .. }, _)
                if elapsed >= self.next_progress.get() && !self.bar.is_visible() =>
            {
                self.next_progress.set(elapsed + PROGRESS_EVERY);
                return vec![format!("Still checking: {}", self.bar.counts())];
            }
            _ => {}
        }
        Vec::new()
    }
}

fn in_brief(failure: &ScenarioResult) -> Vec<String> {
    let title = format!("{} {}", failure.outcome.kind().mark(), failure.title);
    let title = row(&title, &headline(&failure.outcome));
    let Some((story, told)) = Told::of(&failure.outcome) else {
        return title;
    };

    let brief = Brief {
        title,
        broken: (told.labels(story.run).1, &story.broken),
        aside: story.aside(),
        faults: story.brief_faults(),
        ..Brief::default()
    };
    // Colors are chosen for standard output.
    brief
        .lines(WIDTH, HEIGHT)
        .iter()
        .map(|line| uncolored(line))
        .collect()
}
