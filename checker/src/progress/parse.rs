//! Reads the progress file.

use std::collections::BTreeSet;

use toml_edit::{DocumentMut, TomlError};

use super::date::Day;
use super::model::{Card, MilestoneRecord, Progress, Record};
use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;
use course::manifest::check_format;
use course::manifest::table::{Keys, Reader, Table};

/// The format of the progress file that this version reads and writes.
pub const PROGRESS_FORMAT: u64 = 1;

/// Reads a progress file. Unknown exercises and keys are allowed.
///
/// # Errors
/// All problems. Each one says how to start over.
pub fn parse(source: &Source) -> Result<Progress, Vec<Problem>> {
    let progress = Reader::parse(source, Keys::Any, |top| {
        check_format(top, PROGRESS_FORMAT, "progress file")?;
        let current = top.optional_text("current").map(|(current, _)| current);
        let mut progress = Progress {
            current,
            route: top.optional_text("route").map(|(route, _)| route),
            before_route: top.optional_text("before-route").map(|(id, _)| id),
            corrected: names(top, "corrected"),
            missed_practice: names(top, "missed-practice"),
            ..Progress::default()
        };
        top.table("exercise", "[exercise]", Keys::Any, |exercises| {
            exercises.each_table("[exercise.<id>]", Keys::Any, |id, table| {
                progress.exercises.insert(id.to_owned(), record(table));
                let milestone = milestone(table);
                if milestone != MilestoneRecord::default() {
                    progress.milestones.insert(id.to_owned(), milestone);
                }
            });
            Some(())
        });
        top.table("quiz", "[quiz]", Keys::Any, |questions| {
            questions.each_table("[quiz.<id>]", Keys::Any, |id, table| {
                progress.quiz.insert(id.to_owned(), card(table));
            });
            Some(())
        });
        Some(progress)
    });
    let progress = progress.and_then(|progress| match source.text.parse::<DocumentMut>() {
        Ok(_) => Ok(progress),
        Err(error) => Err(vec![not_editable(source, &error)]),
    });
    progress.map_err(|problems| {
        problems
            .into_iter()
            .map(|problem| problem.help(START_OVER))
            .collect()
    })
}

/// A value under an unknown key is ignored when the file is read. Writing the file uses another parser, which can reject
/// such a value, for example `1e999`. A file that could not be written is therefore rejected now.
fn not_editable(source: &Source, error: &TomlError) -> Problem {
    Problem::toml_syntax(source, error.message(), error.span())
}

const START_OVER: &str = "or move the file away to start over; your code is not stored in it";

fn card(table: &Table) -> Card {
    let question = table.optional_text("question");
    Card {
        question: question.map_or_else(String::new, |(question, _)| question),
        answered: number(table, "answered", i64::MAX as u64),
        right: number(table, "right", i64::MAX as u64),
        leitner_box: u8::try_from(number(table, "box", u64::from(u8::MAX))).unwrap_or(u8::MAX),
        due: day(table, "due"),
    }
}

/// Without a date, a question is due immediately.
fn day(table: &Table, key: &str) -> Day {
    let Some((date, span)) = table.optional_date(key) else {
        return Day::default();
    };
    Day::parse(&date).unwrap_or_else(|| {
        let problem = Problem::new(Code::BadValue, format!("`{key}` is not a date"));
        table.report(
            problem
                .at(table.source(), span, "")
                .help("write it like 2026-01-31"),
        );
        Day::default()
    })
}

fn number(table: &Table, key: &str, most: u64) -> u64 {
    table
        .optional_number(key, 0..=most)
        .map_or(0, |(number, _)| number)
}

fn names(table: &Table, key: &str) -> BTreeSet<String> {
    let names = table.optional_texts(key);
    names.into_iter().map(|(name, _)| name).collect()
}

fn record(table: &Table) -> Record {
    Record {
        attempts: number(table, "attempts", i64::MAX as u64),
        best: u32::try_from(number(table, "best", u64::from(u32::MAX))).unwrap_or(u32::MAX),
        passed_at: table.optional_date("passed-at").map(|(date, _)| date),
        passed_with: table.optional_text("passed-with").map(|(stamp, _)| stamp),
        failed_with: table.optional_text("failed-with").map(|(stamp, _)| stamp),
        hints: number(table, "hints", 1_000),
        hunted: names(table, "hunted"),
        sabotaged: names(table, "sabotaged"),
    }
}

fn milestone(table: &Table) -> MilestoneRecord {
    MilestoneRecord {
        passed_from: table.optional_text("passed-from").map(|(text, _)| text),
        step: table
            .optional_number("step", 1..=1_000)
            .map(|(step, _)| step),
    }
}
