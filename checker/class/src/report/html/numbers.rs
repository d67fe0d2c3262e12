//! The top of the page: the class in a few numbers.

use maud::{Markup, html};

use super::class::{Class, Grade};
use super::{name, percent};
use crate::line::Level;
use crate::report::verdict::Verdict;
use course::text::count;

/// The number of bars in the distribution of points.
const BARS: usize = 10;

pub fn header(class: &Class<'_>, groups: usize) -> Markup {
    let about = class.about;
    let students = class.students.len();
    let possible = about.possible();
    let submissions = if students == about.submissions {
        counted(students, "student")
    } else {
        format!("{students} of {}", counted(about.submissions, "student"))
    };
    let mut totals: Vec<u32> = class
        .students
        .iter()
        .map(|student| student.points())
        .collect();
    totals.sort_unstable();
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
    let sandboxed = about.level == Level::Sandbox;
    let tile = |label: &str, value: Markup, alarms: bool| {
        html! { div class=[alarms.then_some("cl-alarm")] { dt { (label) } dd { (value) } } }
    };
    html! {
        header {
            p.fl-kicker { (name(&about.course)) }
            h1 { "Class report" }
            p { (submissions) ", " (counted(about.exercises.len(), "exercise")) ", " (count(possible, "point")) "." }
            dl.cl-tiles {
                (tile("median points", html! { (median(&totals)) " " small { "of " (possible) } }, false))
                (tile("solved everything", html! { (full) " " small { "of " (students) } }, false))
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
fn distribution(totals: &[u32], possible: u32) -> Markup {
    let mut bars = [0_usize; BARS];
    for total in totals {
        let tenth = u64::from(*total) * BARS as u64 / u64::from(possible);
        let tenth = usize::try_from(tenth).unwrap_or(BARS).min(BARS - 1);
        bars[tenth] += 1;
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
fn median(sorted: &[u32]) -> String {
    let middle = sorted.len() / 2;
    match sorted.get(middle) {
        None => "–".to_owned(),
        Some(upper) if sorted.len() % 2 == 1 => upper.to_string(),
        Some(upper) => {
            let both = u64::from(sorted[middle - 1]) + u64::from(*upper);
            if both % 2 == 0 {
                (both / 2).to_string()
            } else {
                format!("{}.5", both / 2)
            }
        }
    }
}

/// A number and a noun, such as `2 submissions`.
pub fn counted(number: usize, noun: &str) -> String {
    count(u64::try_from(number).unwrap_or(u64::MAX), noun)
}

#[cfg(test)]
mod tests {
    use super::median;

    #[test]
    fn the_median_is_in_the_middle() {
        for (sorted, middle) in [
            (&[][..], "–"),
            (&[3], "3"),
            (&[1, 2], "1.5"),
            (&[1, 3], "2"),
            (&[0, 5, 9], "5"),
        ] {
            assert_eq!(median(sorted), middle);
        }
    }
}
