//! What `run` shows during a long grading: its progress, and what the first failure is. Only the
//! report tells its story.
//!
//! Both depend on the machine's speed, so they go to standard error, and the report stays the same.

use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};

use runner::grading::{Event, ScenarioResult};
use story::words::uncolored;

use super::bar::Bar;
use super::brief::Brief;
use super::layout::{WIDTH, row};
use super::outcome::headline;
use super::story::Told;

/// If the scenarios finish sooner than this, the report alone is enough.
const QUIET: Duration = Duration::from_secs(4);
/// How often the progress is printed where there is no bar.
const PROGRESS_EVERY: Duration = Duration::from_secs(15);
/// With the bar and the closing remark, the failure fits on a screen of 24 lines.
const HEIGHT: usize = 20;

const STILL_RUNNING: &str =
    "Other scenarios are still running. Wait for the full report, or press Ctrl-C.";

/// A [`Bar`] that also prints the first failure. Drop it before printing the report.
pub(crate) struct Interim {
    bar: Bar,
    /// A script that asks for JSON or XML may not expect any other text.
    prints: bool,
    started: Cell<Instant>,
    next_progress: Cell<Duration>,
    failure: RefCell<FirstFailure>,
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
        }
    }

    pub fn take_in(&self, event: Event) {
        self.bar.take_in(&event);
        if !self.prints {
            return;
        }

        let lines = self.lines_for(event, self.started.get().elapsed());
        if !lines.is_empty() {
            self.bar.print(&lines);
        }
    }

    /// What to print for an event that comes this long after the scenarios started.
    pub(super) fn lines_for(&self, event: Event, elapsed: Duration) -> Vec<String> {
        let mut failure = self.failure.borrow_mut();
        match (event, &*failure) {
            (Event::Built { .. }, _) => self.started.set(Instant::now()),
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
        faults: &story.faults,
        ..Brief::default()
    };
    // Colors are chosen for standard output.
    brief
        .lines(WIDTH, HEIGHT)
        .iter()
        .map(|line| uncolored(line))
        .collect()
}
