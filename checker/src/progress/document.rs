//! Writes progress into the text that it was read from.

use std::collections::BTreeSet;

use toml_edit::{Array, Datetime, DocumentMut, Item, Table, TableLike, TomlError, value};

use super::date::Day;
use super::model::{Card, Progress, Record};
use super::parse::PROGRESS_FORMAT;

/// Writes `progress` into `text`, which is a progress file or empty, and returns the result.
/// `before` is the progress that `text` holds. Everything else in `text` is kept.
///
/// # Errors
/// If `text` is not TOML, which [`parse`](super::parse()) has already reported.
pub fn edit(text: &str, before: &Progress, progress: &Progress) -> Result<String, TomlError> {
    let mut document = edited(text, progress)?;
    let top = document.as_table_mut();
    if progress.before_route != before.before_route {
        set_or_remove(top, "before-route", progress.before_route.as_deref());
    }
    if progress.corrected != before.corrected {
        set_names(top, "corrected", &progress.corrected);
    }
    if progress.missed_practice != before.missed_practice {
        set_names(top, "missed-practice", &progress.missed_practice);
    }

    let exercises = table_in(top, "exercise", Implicit::Yes);
    for (id, record) in &progress.milestones {
        if before.milestones.get(id) != Some(record) {
            let table = table_in(exercises, id, Implicit::No);
            set_or_remove(table, "passed-from", record.passed_from.as_deref());
            match record.step {
                Some(step) => set(table, "step", value(step as i64)),
                None => drop(table.remove("step")),
            }
        }
    }
    Ok(document.to_string())
}

fn edited(text: &str, progress: &Progress) -> Result<DocumentMut, TomlError> {
    let mut document: DocumentMut = if text.is_empty() { HEADER } else { text }.parse()?;
    let top: &mut dyn TableLike = document.as_table_mut();
    set(top, "format", value(PROGRESS_FORMAT as i64));
    if let Some(current) = &progress.current {
        set(top, "current", value(current));
    }
    set_or_remove(top, "route", progress.route.as_deref());
    let exercises = table_in(top, "exercise", Implicit::Yes);
    for (id, record) in &progress.exercises {
        write_record(table_in(exercises, id, Implicit::No), record);
    }
    // An entry without answers was not written by this program. A reader who has never taken a quiz needs no such table.
    for (id, card) in progress.quiz.iter().filter(|(_, card)| card.answered > 0) {
        let questions = table_in(top, "quiz", Implicit::Yes);
        write_card(table_in(questions, id, Implicit::No), card);
    }
    Ok(document)
}

const HEADER: &str = "\
# Your progress, written by `cargo checker`. You can copy or commit this file.
# Deleting it resets your progress. Your code is not stored in it.
format = 1
";

fn write_record(table: &mut dyn TableLike, record: &Record) {
    set(table, "attempts", value(record.attempts as i64));
    set(table, "best", value(i64::from(record.best)));
    set(table, "hints", value(record.hints as i64));
    if let Some(date) = record
        .passed_at
        .as_ref()
        .and_then(|date| date.parse::<Datetime>().ok())
    {
        set(table, "passed-at", value(date));
    }
    set_or_remove(table, "passed-with", record.passed_with.as_deref());
    set_or_remove(table, "failed-with", record.failed_with.as_deref());
    for (key, names) in [("hunted", &record.hunted), ("sabotaged", &record.sabotaged)] {
        if !names.is_empty() {
            set(table, key, value(Array::from_iter(names)));
        }
    }
}

fn write_card(table: &mut dyn TableLike, card: &Card) {
    set(table, "box", value(i64::from(card.leitner_box)));
    if let Ok(date) = card.due.to_string().parse::<Datetime>()
        && card.due != Day::default()
    {
        set(table, "due", value(date));
    }
    set(table, "answered", value(card.answered as i64));
    set(table, "right", value(card.right as i64));
    if !card.question.is_empty() {
        set(table, "question", value(&card.question));
    }
}

/// Sets a list, or removes it if it is empty.
fn set_names(table: &mut dyn TableLike, key: &str, names: &BTreeSet<String>) {
    if names.is_empty() {
        table.remove(key);
    } else {
        set(table, key, value(Array::from_iter(names)));
    }
}

fn set_or_remove(table: &mut dyn TableLike, key: &str, text: Option<&str>) {
    match text {
        Some(text) => set(table, key, value(text)),
        None => drop(table.remove(key)),
    }
}

/// Sets a value. If it has not changed, leaves it and its comment alone.
fn set(table: &mut dyn TableLike, key: &str, item: Item) {
    let same = table
        .get(key)
        .is_some_and(|old| old.to_string().trim() == item.to_string().trim());
    if same {
        return;
    }
    match (table.get_mut(key).and_then(Item::as_value_mut), item) {
        (Some(old), Item::Value(mut new)) => {
            *new.decor_mut() = old.decor().clone();
            *old = new;
        }
        (_, item) => {
            table.insert(key, item);
        }
    }
}

/// Whether a table's own header can be omitted.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Implicit {
    Yes,
    No,
}

fn table_in<'t>(
    parent: &'t mut dyn TableLike,
    key: &str,
    implicit: Implicit,
) -> &'t mut dyn TableLike {
    if parent.get(key).and_then(Item::as_table_like).is_none() {
        let mut table = Table::new();
        table.set_implicit(implicit == Implicit::Yes);
        parent.insert(key, Item::Table(table));
    }
    let table = parent.get_mut(key).and_then(Item::as_table_like_mut);
    table.expect("a table was put there")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::progress::parse;
    use course::diagnostics::source::Source;

    fn progress() -> Progress {
        let record = Record {
            attempts: 3,
            best: 4,
            passed_at: Some("2026-01-31T12:00:00Z".to_owned()),
            passed_with: Some("1f-2e".to_owned()),
            failed_with: Some("3d-2e".to_owned()),
            hints: 1,
            hunted: ["floods".to_owned()].into(),
            sabotaged: ["a".to_owned(), "b".to_owned()].into(),
        };
        let card = Card {
            question: "51d1e8a3c1f5a4b2".to_owned(),
            answered: 3,
            right: 2,
            leitner_box: 2,
            due: Day::parse("2026-02-03").unwrap(),
        };
        Progress {
            current: Some("request-reply".to_owned()),
            route: Some("weekend".to_owned()),
            exercises: [("request-reply".to_owned(), record)].into(),
            quiz: [("retried-add".to_owned(), card)].into(),
            ..Progress::default()
        }
    }

    #[test]
    fn a_new_file() {
        insta::assert_snapshot!(edit("", &Progress::default(), &progress()).unwrap(), @r#"
        # Your progress, written by `cargo checker`. You can copy or commit this file.
        # Deleting it resets your progress. Your code is not stored in it.
        format = 1
        current = "request-reply"
        route = "weekend"

        [exercise.request-reply]
        attempts = 3
        best = 4
        hints = 1
        passed-at = 2026-01-31T12:00:00Z
        passed-with = "1f-2e"
        failed-with = "3d-2e"
        hunted = ["floods"]
        sabotaged = ["a", "b"]

        [quiz.retried-add]
        box = 2
        due = 2026-02-03
        answered = 3
        right = 2
        question = "51d1e8a3c1f5a4b2"
        "#);
    }

    #[test]
    fn what_is_written_is_read_back() {
        let text = edit("", &Progress::default(), &progress()).unwrap();
        assert_eq!(
            parse(&Source::new("progress.toml", &text)).unwrap(),
            progress()
        );
    }

    #[test]
    fn what_is_not_known_stays_as_it_is() {
        let text = "# mine\nformat = 1\ncolor = \"blue\" # later\n\n[exercise.gone]\nattempts = 2\nbest = 0\nhints = 0\n\n\
                    [quiz]\nx = { due = 2026-01-31 } # odd\n";
        let edited = edit(text, &Progress::default(), &progress()).unwrap();
        for kept in [
            "# mine\n",
            "color = \"blue\" # later\n",
            "[exercise.gone]\nattempts = 2\n",
            "[quiz]\nx = { due = 2026-01-31 } # odd\n",
        ] {
            assert!(edited.contains(kept), "{kept:?} is missing in:\n{edited}");
        }
    }

    #[test]
    fn every_way_of_writing_tables_can_be_edited() {
        for text in [
            "format = 1\nexercise = {}\n",
            "format = 1\nexercise = { request-reply = { hints = 0 } }\n",
            "format = 1\nexercise.request-reply.hints = 0\n",
            "format = 1\n[exercise]\nrequest-reply = {}\n",
            "format = 1\n[exercise.\"request-reply\"]\n",
            "format = 1\n\n[other.a]\nb = 1\n",
            "format = 1\n\n[quiz]\nretried-add = { box = 1 }\n",
            "format = 1\nquiz.retried-add.answered = 1\n",
        ] {
            let edited = edit(text, &Progress::default(), &progress()).unwrap();
            let read = parse(&Source::new("progress.toml", &edited));
            assert_eq!(read, Ok(progress()), "{text}\nbecame\n{edited}");
        }
    }

    #[test]
    fn nothing_new_changes_nothing() {
        let text = edit("", &Progress::default(), &progress()).unwrap();
        assert_eq!(
            edit(&text, &Progress::default(), &progress()).unwrap(),
            text
        );
    }
}
