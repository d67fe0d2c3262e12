//! The table `[milestone]` of `exercise.toml`: the exercise grades a program that it shares with other exercises.

use super::form::{Form, ID, Value, optional, required};
use super::id::check_id;
use super::table::{At, Keys, Table};
use crate::model::Milestone;

pub(super) static MILESTONE: Form = Form {
    keys: &[
        required(
            "project",
            Value::Like(ID),
            "The id of the project's first milestone, whose folder has the learner's program.",
        ),
        optional(
            "requests",
            Value::Texts,
            "The variants of `Request` that clients send from this milestone on. Learners are told to handle them.",
        ),
    ],
};

/// Reads the table, with the place where it names its project.
pub(super) fn read(top: &Table) -> Option<At<Milestone>> {
    top.table("milestone", "[milestone]", Keys::Of(&MILESTONE), |table| {
        let requests = table.optional_texts("requests").into_iter();
        let requests = requests.map(|(name, _)| name).collect();
        let (project, span) = check_id(table, "an exercise", table.text("project")?)?;
        Some((Milestone { project, requests }, span))
    })
}
