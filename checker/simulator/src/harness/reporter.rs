//! Writes the record, from which the checker learns how a scenario is doing and how it ended.

use std::cell::{Cell, RefCell};
use std::fs::File;
use std::io::Write;
use std::rc::Rc;
use std::time::{Duration, Instant};

use formats::sample::SampledRun;

use crate::examine::MakeJournal;
use crate::record::{Invocation, Line, Run};
use crate::world::Announcement;

/// Tells the checker what a scenario is doing.
#[derive(Clone)]
pub(crate) struct Reporter {
    pub(super) record: Record,
    /// The number of runs after which callbacks are announced, if they are.
    pub(super) journal_after: Option<u64>,
}

impl Reporter {
    /// Calls a learner's function that is not a node's callback. If it never returns, the checker can name it.
    pub fn announcing<T>(&self, function: &str, call: impl FnOnce() -> T) -> T {
        if self.journal_after.is_none() {
            return call();
        }
        self.record.write(&Line::Entering(Invocation {
            node: None,
            callback: function.to_owned(),
            with: String::new(),
            at: None,
            run: None,
        }));
        let result = call();
        self.record.write(&Line::Left);
        result
    }

    /// Returns after how many runs callbacks are announced, and how, if they are.
    pub(super) fn journal(&self) -> Option<(u64, MakeJournal<'static>)> {
        Some((self.journal_after?, self.record.clone().journal()))
    }

    /// Reports progress, but not after every short run. No verdict depends on the real clock.
    pub fn progress(&self) -> impl FnMut(Line) + use<> {
        const PAUSE: Duration = Duration::from_millis(2);
        let record = self.record.clone();
        let mut last: Option<Instant> = None;
        move |line| {
            if record.is_open() && last.is_none_or(|last| last.elapsed() >= PAUSE) {
                last = Some(Instant::now());
                record.write(&line);
            }
        }
    }
}

/// The record file, if one was requested.
#[derive(Clone)]
pub(super) struct Record(Option<Rc<RefCell<File>>>);

impl Record {
    pub fn new(file: Option<File>) -> Record {
        Record(file.map(|file| Rc::new(RefCell::new(file))))
    }

    pub fn is_open(&self) -> bool {
        self.0.is_some()
    }

    pub fn write(&self, line: &Line) {
        if self.is_open() {
            self.append(formats::json::write_line(line).ok());
        }
    }

    /// Returns a function that tells the checker that the suite is not stuck. It goes by the real
    /// clock, because the checker's patience does, however slow the nodes or the machine are.
    pub fn signs_of_life(self) -> impl Fn() {
        const PAUSE: Duration = Duration::from_millis(100);
        let last = Cell::new(self.is_open().then(Instant::now));
        move || {
            if last.get().is_some_and(|last| last.elapsed() >= PAUSE) {
                last.set(Some(Instant::now()));
                self.write(&Line::Running);
            }
        }
    }

    pub fn write_sample(&self, run: &SampledRun) {
        self.append(formats::json::write_sample(run).ok());
    }

    fn append(&self, line: Option<String>) {
        if let (Some(file), Some(line)) = (&self.0, line) {
            // If a line is lost, there is no verdict, which the checker notices.
            let _ = file.borrow_mut().write_all((line + "\n").as_bytes());
        }
    }

    /// Announces callbacks in the record.
    fn journal(self) -> MakeJournal<'static> {
        Box::new(move |run: Run| {
            let record = self.clone();
            Rc::new(move |announcement: Announcement<'_>| {
                let (node, callback, with, at) = match announcement {
                    Announcement::Entering {
                        node,
                        callback,
                        with,
                        at,
                    } => (Some(node), callback, with, Some(at)),
                    Announcement::EnteringFunction { with } => {
                        (None, "the function under test", with, None)
                    }
                    Announcement::Hidden => return,
                    Announcement::Left => return record.write(&Line::Left),
                };
                record.write(&Line::Entering(Invocation {
                    node: node.map(str::to_owned),
                    callback: callback.to_owned(),
                    with: formats::label::shorten(with, 200),
                    at: at.map(|at| at.to_string()),
                    run: Some(run),
                }));
            })
        })
    }
}
