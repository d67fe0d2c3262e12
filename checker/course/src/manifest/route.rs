//! Routes: the `[[route]]` tables of `course.toml`, each a choice of exercises that a reader can follow.

use std::ops::Range;

use super::form::{Form, ID, Value, optional, required};
use super::id::check_id;
use super::table::{At, Keys, Table};
use super::unique::check_unique;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::model::{Chapter, Route};

/// What a reader types in place of a route's id, to follow none.
pub const ALL: &str = "all";

/// The keys of a `[[route]]`.
pub static ROUTE: Form = Form {
    keys: &[
        required(
            "id",
            Value::Like(ID),
            "Its name in `cargo checker list --route`, in kebab-case. `all` is reserved.",
        ),
        required("title", Value::Text, "Its title."),
        required("summary", Value::Text, "Who it is for, in a sentence."),
        optional(
            "exercises",
            Value::Ids,
            "The ids of its exercises. They are taken in the order of the course, along with any exercise that they \
             continue. Default: all exercises.",
        ),
    ],
};

/// A `[[route]]`. Each id has the place where it is written.
pub struct RouteManifest {
    /// Its name.
    pub id: At<String>,
    /// Its title.
    pub title: String,
    /// Who it is for.
    pub summary: String,
    /// The exercises that it lists; `None` stands for all.
    pub exercises: Option<Vec<At<String>>>,
    /// The position of its header, or of all of it if it is written in braces.
    pub span: Range<usize>,
}

/// Reads all routes, and reports those that list an exercise that is not `known`.
pub(crate) fn parse(top: &Table, known: &[&str]) -> Vec<RouteManifest> {
    // The exercises of a malformed chapter are missing from `known`, but the routes are not to blame for that.
    let known = (!top.has_problems()).then_some(known);
    let routes = top.tables("route", "[[route]]", Keys::Of(&ROUTE), |table| {
        route(table, known)
    });
    check_unique(
        top,
        routes.iter().map(|route| (&*route.id.0, &route.id.1)),
        |id| format!("a second route has the id `{id}`"),
        "give one of them another id",
    );
    routes
}

fn route(table: &Table, known: Option<&[&str]>) -> Option<RouteManifest> {
    let id = table.text("id");
    let id = id.and_then(|id| check_id(table, "a route", id));
    if let Some((_, span)) = id.as_ref().filter(|(id, _)| id == ALL) {
        let problem = Problem::new(Code::BadId, format!("a route cannot have the id `{ALL}`"));
        let advice = format!("choose another id: `--route {ALL}` stops following a route");
        table.report(problem.at(table.source(), span.clone(), "").help(advice));
    }
    let title = table.text("title");
    let summary = table.text("summary");
    let exercises = table.has("exercises").then(|| table.texts("exercises"));
    let exercises = exercises.flatten();
    if let Some((listed, known)) = exercises.as_ref().zip(known) {
        check_listed(table, listed, known);
    }
    Some(RouteManifest {
        id: id?,
        title: title?.0,
        summary: summary?.0,
        span: table.span(),
        exercises,
    })
}

fn check_listed(table: &Table, listed: &[At<String>], known: &[&str]) {
    if listed.is_empty() {
        let problem = Problem::new(Code::BadValue, "this route has no exercises");
        let advice = "list at least one, or remove the line `exercises` to include all";
        table.report(problem.at(table.source(), table.span(), "").help(advice));
    }
    for (id, span) in listed.iter().filter(|(id, _)| !known.contains(&&**id)) {
        let message = format!("no chapter has an exercise `{}`", id.escape_debug());
        let advice = did_you_mean(id, known.iter().copied())
            .unwrap_or_else(|| "remove it from the route, or add it to a chapter".to_owned());
        let problem = Problem::new(Code::DanglingId, message);
        table.report(problem.at(table.source(), span.clone(), "").help(advice));
    }
    check_unique(
        table,
        listed.iter().map(|(id, span)| (id.as_str(), span)),
        |id| format!("this route lists `{}` twice", id.escape_debug()),
        "remove one of the two",
    );
}

impl RouteManifest {
    /// The route, with all exercises that its own continue, in the order of the course.
    pub(crate) fn resolve(self, chapters: &[Chapter]) -> Route {
        let all = chapters.iter().flat_map(|chapter| &chapter.exercises);
        let mut wanted: Vec<&String> = match &self.exercises {
            Some(listed) => listed.iter().map(|(id, _)| id).collect(),
            None => all.clone().map(|exercise| &exercise.id).collect(),
        };
        // An exercise only continues an earlier one, so one pass from the end finds whole chains.
        let mut exercises = Vec::new();
        for exercise in all.rev() {
            if wanted.contains(&&exercise.id) {
                wanted.extend(&exercise.continues);
                exercises.insert(0, exercise.id.clone());
            }
        }
        Route {
            id: self.id.0,
            title: self.title,
            summary: self.summary,
            exercises,
        }
    }
}
