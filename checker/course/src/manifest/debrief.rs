//! The tables `[costs]` and `[[what-if]]` of `exercise.toml`, which describe the ungraded scenarios in `debrief.rs`.

use std::ops::RangeInclusive;

use formats::order::OrderBy;

use super::form::{Form, Value, required};
use super::id::is_kebab_case;
use super::table::{At, Keys, Table};
use super::unique::check_unique;
use crate::diagnostics::problem::{Code, Problem};
use crate::experiments::{Costs, Experiments, SOLUTION, SUITE, WHAT_IF_PREFIX, WhatIf};

const LIMITS: RangeInclusive<u64> = 0..=1_000_000;

pub(super) static COSTS: Form = Form {
    keys: &[
        required(
            "workload",
            Value::Text,
            "What the test `costs` does, in a sentence or two.",
        ),
        required(
            "target",
            Value::Text,
            "An optional challenge, which another design meets and the solution misses.",
        ),
        required(
            "column",
            Value::Text,
            "The title of the column that decides whether the target is met.",
        ),
        required(
            "at-most",
            Value::Number(LIMITS),
            "The largest figure in that column that meets the target.",
        ),
        required(
            "designs",
            Value::TextsByKey,
            "The designs to compare, each with a sentence on what it trades: `solution`, and names of files in `right/`. Without `solution`, the first key is your name for the solution.",
        ),
    ],
};

pub(super) static WHAT_IF: Form = Form {
    keys: &[
        required(
            "test",
            Value::Like("^what_if_[a-z0-9_]*$"),
            "The name of its test in `debrief.rs`. It begins with `what_if_`.",
        ),
        required(
            "title",
            Value::Text,
            "A short question that begins with \"What if\".",
        ),
        required(
            "question",
            Value::Text,
            "What happens, and the promise that is checked. The reader predicts whether it breaks.",
        ),
        required(
            "answer",
            Value::Text,
            "Why some designs fail, and others do not.",
        ),
        required("in-practice", Value::Text, "What real systems do about it."),
        required(
            "source",
            Value::Text,
            "The URL of a primary source for `in-practice`.",
        ),
    ],
};

pub(super) fn read(top: &Table) -> Experiments {
    let what_ifs = top.tables("what-if", "[[what-if]]", Keys::Of(&WHAT_IF), what_if);
    let tests = what_ifs.iter().map(|(it, span)| (it.test.as_str(), span));
    check_unique(
        top,
        tests,
        |test: &str| format!("a second `[[what-if]]` has the test `{test}`"),
        "remove or rename one of them",
    );

    let (costs, costs_span) = top
        .table("costs", "[costs]", Keys::Of(&COSTS), costs)
        .unzip();
    let precedes_costs = |start| costs_span.as_ref().is_none_or(|costs| start < costs.start);
    Experiments {
        costs,
        begins_with_what_if: what_ifs.iter().any(|(_, span)| precedes_costs(span.start)),
        what_ifs: what_ifs.into_iter().map(|(it, _)| it).collect(),
    }
}

fn costs(table: &Table) -> Option<At<Costs>> {
    let [workload, target, column] = ["workload", "target", "column"].map(|key| table.text(key));
    let at_most = table.number("at-most", LIMITS);
    let advice = "add a line like `designs.solution = \"What it trades.\"` for each design";
    let designs =
        table.required_table("designs", "[costs.designs]", advice, Keys::Any, |designs| {
            let mut found = Vec::new();
            designs.each_text(|(name, span), (text, _)| found.push((span.start, (name, text))));
            found.order_by_key(|(start, _)| *start);
            Some(found.into_iter().map(|(_, design)| design).collect())
        });

    let (workload, span) = workload?;
    let mut designs: Vec<(String, String)> = designs?;
    let solution_alias = take_solution_alias(&mut designs);
    let costs = Costs {
        workload,
        target: target?.0,
        column: column?.0,
        at_most: at_most?.0,
        designs,
        solution_alias,
    };
    Some((costs, span))
}

/// If no design is called `solution`, the first one is the solution, under a name for readers.
/// Returns that name, and puts `solution` in its place.
fn take_solution_alias(designs: &mut [(String, String)]) -> Option<String> {
    if designs.iter().any(|(name, _)| name == SOLUTION) {
        return None;
    }

    let (name, _) = designs.first_mut()?;
    is_kebab_case(name).then(|| std::mem::replace(name, SOLUTION.to_owned()))
}

fn what_if(table: &Table) -> Option<At<WhatIf>> {
    let [test, title, question, answer, in_practice, source] = [
        "test",
        "title",
        "question",
        "answer",
        "in-practice",
        "source",
    ]
    .map(|key| table.text(key));
    let (test, span) = test?;
    if !test.starts_with(WHAT_IF_PREFIX)
        || !test
            .chars()
            .all(|it| matches!(it, 'a'..='z' | '0'..='9' | '_'))
    {
        let problem = Problem::new(
            Code::BadValue,
            format!("the name must be in snake_case and begin with `{WHAT_IF_PREFIX}`"),
        );
        table.report(
            problem
                .at(table.source(), span.clone(), "")
                .help(format!("rename the test here and in `{SUITE}`")),
        );
    }
    let what_if = WhatIf {
        test,
        title: title?.0,
        question: question?.0,
        answer: answer?.0,
        in_practice: in_practice?.0,
        source: source?.0,
    };
    Some((what_if, span))
}
