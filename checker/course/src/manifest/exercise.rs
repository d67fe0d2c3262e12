//! `exercise.toml`: the scenarios that grade an exercise, and its hints.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::PathBuf;

use super::debrief::{self, COSTS, WHAT_IF};
use super::failure_hints::{self, FAILURE};
use super::form::{Form, ID, Value, optional, required};
use super::id::check_id;
use super::milestone::{self, MILESTONE};
use super::stages::{self, STAGES};
use super::table::{At, Keys, Reader, Table};
use super::unique::check_unique;
use crate::diagnostics::problem::{Code, Problem, did_you_mean};
use crate::diagnostics::source::Source;
use crate::experiments::Experiments;
use crate::model::{FailureHint, Kind, Milestone, Mistake, Scenario};

/// The minimum number of hints in a ladder: a nudge, an idea, a sketch.
pub const HINTS: usize = 3;

const KINDS: [(&str, Kind); 6] = [
    ("node", Kind::Node),
    ("function", Kind::Function),
    ("break-it", Kind::BreakIt),
    ("history", Kind::History),
    ("scenario", Kind::Scenario),
    ("incident", Kind::Incident),
];
const KIND_NAMES: [&str; 6] = [
    KINDS[0].0, KINDS[1].0, KINDS[2].0, KINDS[3].0, KINDS[4].0, KINDS[5].0,
];

const MINUTES: RangeInclusive<u64> = 1..=6_000;
const POINTS: RangeInclusive<u64> = 0..=1_000;

/// The keys of `exercise.toml`.
pub static EXERCISE: Form = Form {
    keys: &[
        required("title", Value::Text, "Its title."),
        optional(
            "former-titles",
            Value::Texts,
            "Its earlier titles. `grade --roster` still finds a column that is named after one of them.",
        ),
        required(
            "summary",
            Value::Text,
            "What the learner builds, in one sentence.",
        ),
        required(
            "kind",
            Value::Word(&KIND_NAMES),
            "What the learner writes: `node`, an actor under faults; `function`, functions and types, tested with \
             generated inputs; `break-it`, a plan of faults that breaks a given design; `history`, histories of calls; \
             `scenario`, a scenario that judges given designs; `incident`, the repair of a service that works until a fault occurs.",
        ),
        required(
            "minutes",
            Value::Number(MINUTES),
            "Roughly how many minutes it takes.",
        ),
        optional(
            "continues",
            Value::Like(ID),
            "The earlier exercise that it continues. Learners can start with the code that they wrote there.",
        ),
        optional(
            "page",
            Value::Like("^[^:\\\\]+\\.md$"),
            "Its page, relative to `book/src`: \"why-distribute/request-reply.md\".",
        ),
        optional(
            "milestone",
            Value::Table(&MILESTONE),
            "Makes it a milestone of a project. All milestones of a project grade the same program.",
        ),
        required(
            "scenario",
            Value::Tables(1, &SCENARIO),
            "The scenarios that grade it, in the order in which they are shown. Each has a test in `tests/grade.rs`.",
        ),
        optional(
            "failure",
            Value::Tables(0, &FAILURE),
            "Hints for specific broken promises and kinds of failure. The first that matches replaces the scenario's hint.",
        ),
        optional(
            "mistake",
            Value::Tables(0, &MISTAKE),
            "Common mistakes that no scenario's hint covers. Wrong implementations name them in `Hint:`.",
        ),
        required(
            "hint",
            Value::Tables(HINTS as u64, &HINT),
            "The hints, from least to most revealing: a nudge, an idea, a sketch.",
        ),
        optional(
            "costs",
            Value::Table(&COSTS),
            "What `debrief --costs` compares. The test `costs` in `debrief.rs` measures it.",
        ),
        optional(
            "what-if",
            Value::Tables(0, &WHAT_IF),
            "The assumptions that `debrief --what-if` breaks. Each has a test in `debrief.rs`.",
        ),
    ],
};

static SCENARIO: Form = Form {
    keys: &[
        required(
            "test",
            Value::Like("^[a-z_][A-Za-z0-9_]*$"),
            "The name of its `#[test] fn` in `tests/grade.rs`.",
        ),
        optional(
            "formerly",
            Value::Texts,
            "The names that its test had before. Saved plans, results, flags, patches and pages can still use them.",
        ),
        required("title", Value::Text, "What it checks, in words."),
        optional(
            "stage",
            Value::Number(STAGES),
            "Its stage, if the exercise is solved in stages. Failures of the earliest stage are shown first. Default: the \
             number in a title that begins like `stage 2:`.",
        ),
        required(
            "points",
            Value::Number(POINTS),
            "How many points it is worth. It can be 0 only in an incident, for a scenario that the given service passes.",
        ),
        required(
            "hint",
            Value::Text,
            "The hint that is shown when it fails. It must not give the answer away.",
        ),
    ],
};

static MISTAKE: Form = Form {
    keys: &[
        required("id", Value::Like(ID), "Its name, in kebab-case."),
        required(
            "hint",
            Value::Text,
            "The hint for a failure that looks like this mistake. It mentions a fault only if nothing else shows the mistake.",
        ),
    ],
};

static HINT: Form = Form {
    keys: &[required(
        "text",
        Value::Text,
        "The hint, in Markdown. The first is a nudge, the last a sketch.",
    )],
};

/// The contents of `exercise.toml`.
pub struct ExerciseManifest {
    /// Its title.
    pub title: String,
    /// Its earlier titles.
    pub former_titles: Vec<String>,
    /// What the learner builds, in one sentence.
    pub summary: String,
    /// The kind of exercise.
    pub kind: Kind,
    /// Roughly how many minutes it takes.
    pub minutes: u32,
    /// The earlier exercise that it continues, with the place where it is named.
    pub continues: Option<At<String>>,
    /// Its page, relative to `book/src`.
    pub page: Option<PathBuf>,
    /// Its place in a project, with the place where the project is named.
    pub milestone: Option<At<Milestone>>,
    /// The scenarios, each with the place where its test is named.
    pub scenarios: Vec<At<Scenario>>,
    /// Hints for specific broken promises and kinds of failure.
    pub failure_hints: Vec<FailureHint>,
    /// Mistakes that have their own hints.
    pub mistakes: Vec<Mistake>,
    /// The ladder of hints.
    pub hints: Vec<String>,
    /// What a reader can try after a pass.
    pub experiments: Experiments,
}

/// Reads `exercise.toml`.
///
/// # Errors
/// All problems that can be found without reading other files.
pub fn parse(source: &Source) -> Result<ExerciseManifest, Vec<Problem>> {
    Reader::parse(source, Keys::Of(&EXERCISE), |top| {
        let title = top.text("title");
        let former_titles = top.optional_texts("former-titles").into_iter();
        let former_titles = former_titles.map(|(title, _)| title).collect();
        let summary = top.text("summary");
        let kind = kind(top);
        let minutes = top.number("minutes", MINUTES);
        let continues = top
            .has("continues")
            .then(|| check_id(top, "an exercise", top.optional_text("continues")?));
        let page = page(top);
        let milestone = milestone::read(top);
        let scenarios = top.tables("scenario", "[[scenario]]", Keys::Of(&SCENARIO), |table| {
            let stage = table.optional_number("stage", STAGES);
            Some((scenario(table)?, stage))
        });
        let scenarios = stages::assign(top, scenarios);
        if !top.has("scenario") {
            let problem = Problem::new(Code::MissingKey, "the exercise has no scenarios");
            let advice = "add a [[scenario]] with `test`, `title`, `points` and `hint`";
            top.report(problem.in_file(&*source.name).help(advice));
        }
        check_duplicates(top, &scenarios);
        match kind {
            Some(Kind::Incident) => check_incident(top, &scenarios),
            Some(_) => check_points(top, &scenarios),
            None => {}
        }
        let mistakes = top.tables("mistake", "[[mistake]]", Keys::Of(&MISTAKE), mistake);
        let ids = mistakes
            .iter()
            .map(|(mistake, span)| (mistake.id.as_str(), span));
        let message = |id: &str| format!("a second mistake has the id `{id}`");
        check_unique(top, ids, message, "remove or rename one of them");
        let failure_hints = top.tables(
            "failure",
            "[[failure]]",
            Keys::Of(&FAILURE),
            failure_hints::read,
        );
        let hints = hints(top);
        let experiments = debrief::read(top);
        Some(ExerciseManifest {
            title: title?.0,
            summary: summary?.0,
            kind: kind?,
            minutes: u32::try_from(minutes?.0).unwrap_or(u32::MAX),
            continues: continues.map_or(Some(None), |id| id.map(Some))?,
            page: page?,
            scenarios,
            mistakes: mistakes.into_iter().map(|(mistake, _)| mistake).collect(),
            hints: hints?,
            former_titles,
            milestone,
            failure_hints,
            experiments,
        })
    })
}

fn kind(top: &Table) -> Option<Kind> {
    let (written, span) = top.text("kind")?;
    let kind = KINDS
        .iter()
        .find(|(name, _)| *name == written)
        .map(|(_, kind)| *kind);
    if kind.is_none() {
        let problem = Problem::new(
            Code::BadValue,
            format!("unknown kind `{}`", written.escape_debug()),
        );
        let advice = did_you_mean(&written, KIND_NAMES).unwrap_or_else(|| {
            "write `node`, `function`, `break-it`, `history`, `scenario` or `incident`".to_owned()
        });
        top.report(problem.at(top.source(), span, "").help(advice));
    }
    kind
}

fn check_points(top: &Table, scenarios: &[At<Scenario>]) {
    for (_, span) in scenarios.iter().filter(|(it, _)| it.points == 0) {
        let problem = Problem::new(Code::BadValue, "this scenario is worth no points");
        let advice = "give it at least 1; only an incident has scenarios without points";
        top.report(problem.at(top.source(), span.clone(), "").help(advice));
    }
}

fn check_incident(top: &Table, scenarios: &[At<Scenario>]) {
    let report = |message: &str, advice: &str| {
        let problem = Problem::new(Code::BadValue, message).in_file(&*top.source().name);
        top.report(problem.help(advice));
    };
    let without_points = scenarios.iter().filter(|(it, _)| it.points == 0).count();
    if without_points == 0 && !scenarios.is_empty() {
        report(
            "no scenario shows that the given service works",
            "add one without faults, with `points = 0`",
        );
    } else if without_points > 0 && without_points == scenarios.len() {
        report(
            "no scenario is worth points",
            "give points to each scenario that the given service fails",
        );
    }
    if top.has("continues") {
        report(
            "an incident starts from its given service, so it continues no exercise",
            "remove `continues`",
        );
    }
}

/// `None` if a problem was reported, `Some(None)` if there is no page.
fn page(top: &Table) -> Option<Option<PathBuf>> {
    if !top.has("page") {
        return Some(None);
    }
    let (page, span) = top.optional_text("page")?;
    let inside = page
        .split('/')
        .all(|part| !part.is_empty() && part != "." && part != "..");
    if !inside || page.contains(['\\', ':', '\0']) || !page.ends_with(".md") {
        let problem = Problem::new(Code::BadValue, "`page` is not a page of the book");
        let advice =
            "write its path relative to `book/src`, like \"why-distribute/request-reply.md\"";
        top.report(problem.at(top.source(), span, "").help(advice));
        return None;
    }
    Some(Some(PathBuf::from(page)))
}

fn scenario(table: &Table) -> Option<At<Scenario>> {
    let test = table.text("test").and_then(|test| check_test(table, test));
    let formerly = table.optional_texts("formerly").into_iter();
    let formerly = formerly.filter_map(|name| Some(check_test(table, name)?.0));
    let formerly = formerly.collect();
    let title = table.text("title");
    let points = table.number("points", POINTS);
    let hint = table.text("hint");
    let (test, span) = test?;
    let points = u32::try_from(points?.0).unwrap_or(u32::MAX);
    Some((
        Scenario {
            test,
            formerly,
            title: title?.0,
            stage: None,
            points,
            hint: hint?.0,
        },
        span,
    ))
}

fn check_test(table: &Table, (test, span): At<String>) -> Option<At<String>> {
    if is_function_name(&test) {
        return Some((test, span));
    }
    let test = test.escape_debug();
    let message = format!("`{test}` is not a valid name for a test function");
    let problem = Problem::new(Code::BadValue, message).at(table.source(), span, "");
    table.report(problem.help("write the name of a `#[test] fn` in tests/grade.rs"));
    None
}

fn mistake(table: &Table) -> Option<At<Mistake>> {
    let (id, hint) = (table.text("id"), table.text("hint"));
    let (id, span) = check_id(table, "a mistake", id?)?;
    let hint = hint?.0;
    Some((Mistake { id, hint }, span))
}

fn is_function_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_lowercase() || first == '_')
        && name
            .chars()
            .all(|char| char.is_ascii_alphanumeric() || char == '_')
}

fn check_duplicates(top: &Table, scenarios: &[At<Scenario>]) {
    let tests = scenarios
        .iter()
        .map(|(scenario, span)| (scenario.test.as_str(), span));
    let message = |test: &str| format!("a second scenario runs `{test}`");
    check_unique(
        top,
        tests,
        message,
        "remove one of them, or change its test",
    );
    let mut taken: BTreeSet<&str> = scenarios.iter().map(|(known, _)| &*known.test).collect();
    for (scenario, span) in scenarios {
        for name in scenario.formerly.iter().filter(|name| !taken.insert(name)) {
            let message = format!("the former name `{name}` is already in use");
            let problem = Problem::new(Code::DuplicateId, message);
            let advice = "a name can mean only one scenario: remove it from `formerly`, or rename the other scenario";
            top.report(problem.at(top.source(), span.clone(), "").help(advice));
        }
    }
}

/// `None` if a problem was reported.
fn hints(top: &Table) -> Option<Vec<String>> {
    let found = top.tables("hint", "[[hint]]", Keys::Of(&HINT), |table| {
        Some((table.text("text"), table.span()))
    });
    if found.len() < HINTS {
        let message = format!(
            "the exercise has {} of the {HINTS} required hints",
            found.len()
        );
        let problem = Problem::new(Code::FewHints, message);
        let problem = match found.last() {
            Some((_, span)) => problem.at(top.source(), span.clone(), "the last one"),
            None => problem.in_file(&*top.source().name),
        };
        top.report(problem.help("add [[hint]] tables: a nudge, an idea, a sketch"));
        return None;
    }
    found
        .into_iter()
        .map(|(text, _)| text.map(|(text, _)| text))
        .collect()
}
