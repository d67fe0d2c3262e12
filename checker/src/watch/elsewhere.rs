//! Notices when the reader saves an exercise that is not being watched.

use std::time::{Duration, SystemTime};

use tokio::time::{Instant, sleep_until};
use walkdir::WalkDir;

use course::model::{Course, Exercise};

/// How often to look. Nothing waits for it, so the dates of the files are enough, and no file is read.
const LOOKING: Duration = Duration::from_millis(500);

/// Watches the code of all exercises.
pub struct Elsewhere<'c> {
    saved: Vec<(&'c Exercise, Option<SystemTime>)>,
    look: Instant,
}

impl<'c> Elsewhere<'c> {
    pub fn new(course: &'c Course) -> Elsewhere<'c> {
        Elsewhere {
            saved: course.exercises().map(|it| (it, saved(it))).collect(),
            look: Instant::now() + LOOKING,
        }
    }

    /// Returns an exercise with other code than `watched` when it is saved. A project counts as its first milestone.
    /// Can be canceled.
    pub async fn next(&mut self, watched: &Exercise) -> &'c Exercise {
        loop {
            sleep_until(self.look).await;
            self.look = Instant::now() + LOOKING;
            let mut changed = Vec::new();
            for (exercise, before) in &mut self.saved {
                let now = saved(exercise);
                if std::mem::replace(before, now) != now && exercise.folder != watched.code_folder()
                {
                    changed.push(*exercise);
                }
            }
            // If several change at once, that was git or a formatter.
            if let [exercise] = changed[..] {
                return exercise;
            }
        }
    }
}

/// When its code was saved last. Editors' temporary files do not count.
fn saved(exercise: &Exercise) -> Option<SystemTime> {
    let files = WalkDir::new(exercise.folder.join("src")).follow_links(true);
    let code = files.into_iter().flatten().filter(|file| {
        let name = file.file_name().to_string_lossy();
        name.ends_with(".rs") && !name.starts_with('.')
    });
    code.filter_map(|file| file.metadata().ok()?.modified().ok())
        .max()
}
