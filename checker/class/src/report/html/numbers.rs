//! The top of the page: the class in a few numbers.

use maud::{Html, html};

use super::class::{Class, Grade};
use super::{name, percent};
use crate::line::Level;
use crate::report::verdict::Verdict;
use story::text::count;

/// The number of bars in the distribution of points.
const BARS: usize = 10;

pub fn header(class: &Class<'_>, groups: usize) -> Html {
    let about = class.about;
    let students = class.students.len();
    let possible = about.possible();
    let submissions = if students == about.submissions {
        count(students as u64, "student")
    } else {
        format!(
            "{students} of {}",
            count(about.submissions as u64, "student")
        )
    };
    // Work without a verdict is not a zero.
    let judged = class.students.iter().filter(|student| student.is_judged());
    let mut totals: Vec<f64> = judged.map(|student| student.points().number()).collect();
    totals.sort_by(f64::total_cmp);
    let full = class
        .students
        .iter()
        .filter(|student| student.is_full())
        .count();
    let grades = |grade: Grade| {
        class
            .all()
            .filter(|(_, _, work)| work.grade == grade)
            .count()
    };
    let unjudged = grades(Grade::Not(Verdict::Unjudged));
    let refused = grades(Grade::Not(Verdict::Refused));
    let unmatched = class.unassigned.unmatched.len();
    let sandboxed = about.level == Level::Sandbox;
    let tile = |label: &str, value: Html, alarms: bool| {
        html! { div class=[alarms.then_some("cl-alarm")] { dt { (label) } dd { (value) } } }
    };
    html! {
        header {
            p.fl-kicker { (name(&about.course)) }
            h1 { "Class report" }
            p { (submissions) ", " (count(about.exercises.len() as u64, "exercise")) ", " (count(possible, "point")) "." }
            dl.cl-tiles {
                (tile("median points", html! { (median(&totals)) " " small { "of " (possible) } }, false))
                (tile("solved everything", html! { (full) " " small { "of " (students) } }, false))
                @if unmatched > 0 { (tile("unmatched", html! { (unmatched) }, true)) }
                (tile("no verdict", html! { (unjudged) }, unjudged > 0))
                (tile("refused", html! { (refused) }, refused > 0))
                (tile("similar groups", html! { (groups) }, groups > 0))
                (tile("isolation", html! { (about.level.words()) }, !sandboxed))
            }
            @if totals.len() >= 2 && possible > 0 { (distribution(&totals, possible)) }
            nav aria-label="Sections" {
                a href="#look" { "Needs attention" } " " a href="#exercises" { "Exercises" } " "
                a href="#points" { "Points" } " " a href="#students" { "Students" } " " a href="#basis" { "Basis" }
            }
        }
    }
}

/// How many students earned how many points, in tenths of the points possible.
fn distribution(totals: &[f64], possible: u32) -> Html {
    let mut bars = [0_usize; BARS];
    for total in totals {
        let reaches = |tenth: &usize| total * BARS as f64 >= *tenth as f64 * f64::from(possible);
        bars[(0..BARS).rfind(reaches).unwrap_or(0)] += 1;
    }
    let highest = bars.iter().copied().max().unwrap_or(1).max(1);
    html! {
        figure.cl-distribution {
            figcaption { "Students by their share of all points, in percent" }
            ol { @for (index, students) in bars.into_iter().enumerate() { li {
                span.cl-many { (students) }
                span.cl-column style={ "height:" (percent(students, highest)) "%" } {}
                span.cl-tenth { (index * 100 / BARS) "–" ((index + 1) * 100 / BARS) span.cl-unit { " %" } }
            } } }
        }
    }
}

/// The median of sorted numbers.
fn median(sorted: &[f64]) -> String {
    let middle = [sorted.len().saturating_sub(1) / 2, sorted.len() / 2];
    match middle.map(|index| sorted.get(index)) {
        [Some(lower), Some(upper)] => (((lower + upper) * 50.0).round() / 100.0).to_string(),
        _ => "–".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::median;

    #[test]
    fn the_median_is_in_the_middle() {
        for (sorted, middle) in [
            (&[][..], "–"),
            (&[3.0], "3"),
            (&[1.0, 2.0], "1.5"),
            (&[1.0, 3.0], "2"),
            (&[0.0, 5.0, 9.0], "5"),
        ] {
            assert_eq!(median(sorted), middle);
        }
    }
}
