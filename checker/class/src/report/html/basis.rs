//! What the findings are based on.

use std::collections::BTreeMap;

use maud::{Html, html};

use super::class::Class;
use super::{head, name};

pub fn section(class: &Class<'_>) -> Html {
    let mut rows: BTreeMap<[String; 5], usize> = BTreeMap::new();
    for (_, _, work) in class.all() {
        let basis = &work.line.basis;
        let row = [
            work.line.exercise.clone(),
            basis.level.words().to_owned(),
            basis.checker.clone(),
            basis.compiler.clone(),
            short(&basis.course),
        ];
        *rows.entry(row).or_default() += 1;
    }
    html! {
        section #basis {
            h2 { "Basis" }
            p {
                "What the results depend on. The same basis, the same file and the same hidden seeds always give the "
                "same result; each student has their own seeds. The current isolation level is “"
                (class.about.level.words()) "”."
            }
            .cl-scroll { table.cl-basis {
                (head(&["Exercise", "Isolation", "Checker", "Compiler", "Exercise as graded", "Results"]))
                tbody { @for ([exercise, rest @ ..], works) in &rows { tr {
                    th scope="row" { (name(exercise)) }
                    @for cell in rest { td { (name(cell)) } }
                    td { (works) }
                } } }
            } }
        }
    }
}

/// Enough of a hash to tell two apart.
fn short(hash: &str) -> String {
    hash.chars().take(12).collect()
}
