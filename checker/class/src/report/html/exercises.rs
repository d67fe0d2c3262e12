//! What the class found difficult: the outcomes of each exercise and each scenario.

use std::collections::BTreeMap;

use maud::{Html, html};

use super::class::{Class, Grade, Work};
use super::{commas, head, name, percent};
use crate::report::about::{Asked, Check};
use crate::report::verdict::Verdict;
use story::text::count;

/// How many of the most common counterexamples to show per scenario.
const COMMONEST: usize = 3;

pub fn section(class: &Class<'_>) -> Html {
    html! {
        section #exercises {
            h2 { "Exercises" }
            @for (place, asked) in class.about.exercises.iter().enumerate() {
                @let works: Vec<&Work<'_>> = class.works(place).map(|(_, work)| work).collect();
                (exercise(asked, &works, class.students.len() - works.len()))
            }
        }
    }
}

fn exercise(asked: &Asked, works: &[&Work<'_>], gaps: usize) -> Html {
    let ran = works.iter().filter(|work| work.ran()).count();
    html! {
        article {
            h3 { (name(&asked.title)) " " code { (name(&asked.id)) } }
            p.cl-quiet {
                (count(asked.possible(), "point"))
                @if let Some(page) = &asked.page { " · page " code { (name(page)) } }
            }
            @if works.is_empty() { p { "No work was graded." } } @else { (outcomes(works, gaps)) }
            @if ran > 0 { .cl-scroll { table.cl-checks {
                caption { "Failures in " (count(ran as u64, "submission")) " that ran" }
                (head(&["Scenario", "Failed", "How", "Most common counterexamples"]))
                tbody { @for check in &asked.checks { (scenario(check, works)) } }
            } } }
        }
    }
}

/// The results of everyone's work as a bar, and the same in words.
fn outcomes(works: &[&Work<'_>], gaps: usize) -> Html {
    let many = Grade::ALL.map(|grade| {
        (
            grade,
            works.iter().filter(|work| work.grade == grade).count(),
        )
    });
    let many = || many.iter().filter(|(_, many)| *many > 0);
    html! {
        .cl-stack aria-hidden="true" {
            @for (grade, many) in many() { span class={ "cl-" (grade.class()) } style={ "flex:" (many) } {} }
        }
        ul.cl-legend {
            @for (grade, many) in many() {
                li { span class={ "cl-swatch cl-" (grade.class()) } {} (grade.words()) " " strong { (many) } }
            }
            @if gaps > 0 { li.cl-quiet { "no result " strong { (gaps) } } }
        }
    }
}

fn scenario(check: &Check, works: &[&Work<'_>]) -> Html {
    let mut judged = 0;
    let mut how: BTreeMap<Verdict, usize> = BTreeMap::new();
    let mut counterexamples: BTreeMap<&str, usize> = BTreeMap::new();
    let rows = works
        .iter()
        .filter(|work| work.ran())
        .flat_map(|work| &work.rows);
    let is_its = |test: &str| test == check.test || check.formerly.iter().any(|name| name == test);
    for row in rows.filter(|row| is_its(row.test)) {
        judged += usize::from(row.verdict.is_judged());
        if row.verdict != Verdict::Passed {
            *how.entry(row.verdict).or_default() += 1;
        }
        if let Some(counterexample) = row.counterexample {
            *counterexamples.entry(counterexample).or_default() += 1;
        }
    }
    let failed: usize = how
        .iter()
        .filter(|(verdict, _)| verdict.is_judged())
        .map(|(_, many)| many)
        .sum();
    let share = percent(failed, judged);
    let kinds = counterexamples.len();
    let mut commonest: Vec<(&str, usize)> = counterexamples.into_iter().collect();
    commonest.sort_by(|first, second| second.1.cmp(&first.1).then(first.0.cmp(second.0)));
    html! {
        tr {
            th scope="row" { (name(&check.title)) " " small { (count(check.possible, "point")) } }
            td.cl-rate {
                span.cl-bar aria-hidden="true" { span style={ "width:" (share) "%" } {} }
                " " (failed) @if failed > 0 { " " small { (share) " %" } }
            }
            td { (commas(how.iter().map(|(verdict, many)| html! { (verdict.words()) " " (many) }))) }
            td { @if kinds > 0 { ul {
                @for (words, many) in commonest.iter().take(COMMONEST) { li { (name(words)) " " strong { (many) } } }
                @if kinds > COMMONEST { li.cl-quiet { (kinds - COMMONEST) " more kinds" } }
            } } }
        }
    }
}
