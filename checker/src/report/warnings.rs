//! The compiler's warnings, beside a verdict.

use colored::Colorize;
use course::model::{Course, Exercise};
use runner::cargo::Warning;
use runner::grading::compiler_warnings;
use story::text::count;

use super::diagnostics::fitted_to_stdout;
use crate::progress::is_untouched;

/// A report has this many in full, so that the story stays in sight.
const IN_FULL: usize = 3;

/// The warnings about the reader's code in one exercise.
#[derive(Default)]
pub struct CompilerWarnings(Vec<Warning>);

impl CompilerWarnings {
    /// Those of the last build. A stub's warnings are not the reader's.
    pub fn of(course: &Course, exercise: &Exercise) -> CompilerWarnings {
        let all = compiler_warnings(&course.root, exercise);
        CompilerWarnings(if all.is_empty() || is_untouched(course, exercise) {
            Vec::new()
        } else {
            all
        })
    }

    /// The first one in a sentence, for watch mode.
    pub fn summary(&self) -> Option<String> {
        let Warning {
            file,
            line,
            message,
            ..
        } = self.0.first()?;
        let name = file.rsplit(['/', '\\']).next()?;
        Some(match self.0.len() {
            1 => format!("{name}:{line}: {message} (v shows it)"),
            all => format!("{name}:{line}: {message} (v shows all {all})"),
        })
    }

    /// The first ones, as the compiler shows them, each followed by an empty line.
    pub fn lines(&self, most: usize) -> Vec<String> {
        let mut lines = Vec::new();
        for warning in self.0.iter().take(most) {
            let mut text = warning.text.trim_end().lines();
            lines.extend(text.next().map(|first| first.yellow().bold().to_string()));
            lines.extend(text.chain([""]).map(str::to_owned));
        }
        lines
    }

    /// What a report on the exercise `id` shows.
    pub fn for_report(&self, id: &str) -> Vec<String> {
        let shown = self.lines(IN_FULL).into_iter().map(|line| line + "\n");
        let mut lines = fitted_to_stdout(&String::from_iter(shown));
        if let more @ 1.. = self.0.len().saturating_sub(IN_FULL) {
            lines.push(format!(
                "To see {}, run `cargo build -p {id}`.\n",
                count(more as u64, "more warning")
            ));
        }
        lines
    }
}
