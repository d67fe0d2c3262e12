//! Finishes the gradings of exercises that the reader has left before their first pass.
//!
//! Their ids are noted in the cache, so that a later session can start them again.

use std::future::{Future, poll_fn};
use std::task::Poll;

use super::grading::{Grader, Grading};
use super::verdict::Verdict;
use crate::progress::{self, Progress};
use course::error::Result;
use course::model::{Course, Exercise};
use runner::cache::{Entry, Key};
use runner::grading::Graded;

/// The gradings of exercises other than the current one.
pub struct LeftBehind<'c> {
    course: &'c Course,
    running: Vec<Grading<'c>>,
    /// The verdicts that the reader has not opened, oldest first, with the stamps of their files.
    finished: Vec<(Verdict<'c>, String)>,
}

impl<'c> LeftBehind<'c> {
    pub fn new(course: &'c Course) -> LeftBehind<'c> {
        LeftBehind {
            course,
            running: Vec::new(),
            finished: Vec::new(),
        }
    }

    /// Starts the gradings that were interrupted, except that of the `current` exercise.
    pub fn resume(&mut self, grader: &Grader<'c>, current: &Exercise, progress: &Progress) {
        let noted = self.entry().read(&Key::default()).unwrap_or_default();
        for exercise in self.course.exercises() {
            let id = &exercise.id;
            let is_noted = noted.lines().any(|line| line == id);
            if is_noted && *id != current.id && !progress.record(id).passed() {
                let mut grading = grader.grade(exercise, None);
                grading.bar.hide();
                self.running.push(grading);
            }
        }
        if !noted.is_empty() {
            self.write_note();
        }
    }

    /// Cancels all gradings, until they are resumed.
    pub fn interrupt(&mut self) {
        self.running.clear();
    }

    pub fn add(&mut self, mut grading: Grading<'c>) {
        grading.bar.hide();
        self.running.push(grading);
        self.write_note();
    }

    /// Waits for a grading to end. Can be canceled.
    pub async fn next(&mut self) -> (Grading<'c>, Result<Graded>) {
        let mut ends = Vec::from_iter(self.running.iter_mut().map(|it| Box::pin(it.finish())));
        let (index, result) = poll_fn(|task| {
            for (index, end) in ends.iter_mut().enumerate() {
                if let Poll::Ready(result) = end.as_mut().poll(task) {
                    return Poll::Ready((index, result));
                }
            }
            Poll::Pending
        })
        .await;
        drop(ends);

        let grading = self.running.remove(index);
        self.write_note();
        (grading, result)
    }

    /// Keeps a verdict on the files with this stamp, for the reader to open.
    pub fn keep(&mut self, verdict: Verdict<'c>, stamp: String) {
        self.finished.push((verdict, stamp));
    }

    /// The verdict to tell the reader about.
    pub fn announced(&self) -> Option<&Verdict<'c>> {
        self.finished.first().map(|(verdict, _)| verdict)
    }

    /// Forgets the verdict that has been announced.
    pub fn dismiss(&mut self) {
        if !self.finished.is_empty() {
            self.finished.remove(0);
        }
    }

    /// Removes the exercise's grading, and returns it unless its files have changed.
    pub fn take_grading(&mut self, exercise: &Exercise) -> Option<Grading<'c>> {
        let mut running = self.running.iter();
        let index = running.position(|it| it.exercise.id == exercise.id)?;
        let grading = self.running.remove(index);
        self.write_note();
        (grading.stamp == progress::stamp(self.course, exercise)).then_some(grading)
    }

    /// The same for its verdict.
    pub fn take_verdict(&mut self, exercise: &Exercise) -> Option<Verdict<'c>> {
        let mut finished = self.finished.iter();
        let index = finished.position(|(verdict, _)| verdict.exercise.id == exercise.id)?;
        let (verdict, stamp) = self.finished.remove(index);
        (stamp == progress::stamp(self.course, exercise)).then_some(verdict)
    }

    fn write_note(&self) {
        let ids = Vec::from_iter(self.running.iter().map(|it| it.exercise.id.as_str()));
        self.entry().write(&Key::default(), &ids.join("\n"));
    }

    fn entry(&self) -> Entry {
        Entry::new(&self.course.root, "unfinished-gradings")
    }
}
