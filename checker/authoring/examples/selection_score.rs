//! Scores the selection of rows: for how many planted bugs does the table show a callback in which the bug first has an effect?
//!
//! `cargo run -p authoring --example selection_score -- PERCENT EXERCISE…` fails if a screen shows it for less than that share,
//! or if the comparison with other runs does not improve the top five.
//!
//! The layout was tuned on the bugs of the job `selection-score`, and a first difference from the
//! correct design can be harmless. So use this score to detect regressions, and judge a new
//! heuristic on unfamiliar programs.

use std::collections::BTreeSet;
use std::env;
use std::process::ExitCode;

use authoring::variants::{self, Program, Variant, replay};
use checker::color::When;
use course::error::{Error, Result};
use course::exit::Exit;
use course::inlined::Inlined;
use course::model::{Course, Exercise};
use formats::callbacks::callbacks;
use formats::trace::Trace;
use runner::{grading, pool};
use story::timeline::{Row, Table, Timeline};

/// The most bugs per exercise. They are chosen by the hash of their names.
const BUGS: usize = 24;
/// The room for rows in a terminal of 80 by 24.
const SCREEN: (usize, usize) = (80, 14);

/// Whether a faulty step is in the top five and on the screen: first without the analysis, then with it.
type Hits = [[bool; 2]; 2];

fn main() -> ExitCode {
    checker::program::run(When::Auto, |_| {
        let least = env::args()
            .nth(1)
            .and_then(|word| word.parse::<usize>().ok());
        let least =
            least.ok_or_else(|| Error::Usage("give a percentage, then exercises".to_owned()))?;
        let course = course::read(&course::find_root()?)?;
        let mut all = Vec::new();
        for id in env::args().skip(2) {
            all.extend(score(&course, course::select(&course, &id)?)?);
        }
        let [before, after] =
            [0, 1].map(|when| [0, 1].map(|rows| all.iter().filter(|it| it[when][rows]).count()));
        for (name, [top, screen]) in [("without", before), ("with", after)] {
            println!(
                "{} bugs, {name} the analysis: {top} in the top five, {screen} on the screen",
                all.len()
            );
        }
        let is_good = after[0] > before[0] && after[1] * 100 >= all.len() * least;
        Ok(if is_good {
            Exit::AllPassed
        } else {
            Exit::Broken
        })
    })
}

fn design(bug: &Variant) -> String {
    let name = bug.patch().and_then(|patch| patch.design.as_ref());
    name.map_or("src/lib".to_owned(), |(name, _)| format!("right/{name}"))
}

fn score(course: &Course, exercise: &Exercise) -> Result<Vec<Hits>> {
    let mut all = Variant::all_wrong(course, exercise)?;
    all.sort_by_key(|bug| formats::hash::fnv(bug.slug.as_bytes()));
    all.truncate(BUGS);
    let count = all.len();
    for name in BTreeSet::from_iter(all.iter().map(design)) {
        let file = exercise.solution.join(format!("{name}.rs"));
        let code = Inlined::read(exercise, &file)?.source.text;
        // With the kind of a bug, it shares their build.
        all.push(Variant::new(exercise, all[0].kind.clone(), &name, &code));
    }
    let programs = variants::programs(course, all)?;
    let (bugs, designs) = programs.split_at(count);
    Ok(pool::map(bugs, |bug| hits(bug, designs))?
        .into_iter()
        .flatten()
        .collect())
}

/// `None` if the bug has no rows, or no step is known to be faulty.
fn hits(bug: &Program, designs: &[Program]) -> Result<Option<Hits>> {
    let (exercise, results) = (bug.variant.exercise, bug.results()?);
    if let Some(failure) = grading::primary_failure(exercise, &results)
        && let Some(scenario) = exercise.scenario(&failure.test)
        && let Some(story) = grading::story(&failure.outcome)
        && let Some(trace) = &story.trace
        && let Some(right) = designs
            .iter()
            .find(|it| it.variant.slug == design(&bug.variant))
        && let (_, Some(twin)) = replay::traced(right, scenario, None, Some(&story.plan))?
        && let Some(faulty) = faulty_steps(trace, &twin)
        && let Some(mut timeline) = Timeline::of(trace)
    {
        return Ok(Some([Default::default(), bug.analyze(failure)?].map(
            |analysis| {
                timeline.learn(&analysis);
                let mut table = Table::new(&timeline, SCREEN.0);
                table.fill(&timeline, usize::MAX, SCREEN.1);
                [
                    timeline
                        .shown()
                        .iter()
                        .take(5)
                        .any(|step| faulty.contains(step)),
                    table.rows.keys().any(|step| faulty.contains(step)),
                ]
            },
        )));
    }
    Ok(None)
}

/// The steps in which a bug shows: while it and its right design get the same inputs, those that differ as the first does.
///
/// There are none if the bug changes how nodes start, because then a difference says nothing about the mistake.
fn faulty_steps(wrong: &Trace, right: &Trace) -> Option<Vec<usize>> {
    if field_names(wrong) != field_names(right) {
        return None;
    }
    let (wrong, right) = (Timeline::of(wrong)?, Timeline::of(right)?);
    let pairs = wrong.all().iter().zip(right.all()).enumerate();
    let (mut faulty, mut first) = (Vec::new(), None);
    for (step, (own, twin)) in pairs {
        let input = |row: &Row| {
            (
                row.at,
                row.node.clone(),
                row.input.replace(" as it was", ""),
            )
        };
        if input(own) != input(twin) || own.follows_gap != twin.follows_gap {
            break;
        }
        // What becomes of a message is not the callback's doing.
        let effects = |row: &Row| {
            row.effects
                .concat()
                .replace(" ✕ cut off", "")
                .replace(" ✕ down", "")
        };
        let differs = [
            own.changes != twin.changes,
            own.timers != twin.timers,
            effects(own) != effects(twin),
        ];
        let kind = (wrong.details(step).handler, differs);
        if differs.contains(&true) && *first.get_or_insert(kind.clone()) == kind {
            faulty.push(step);
        }
    }
    (wrong.all()[*faulty.first()?].input != "starts").then_some(faulty)
}

/// The names of the fields that the nodes start with.
fn field_names(trace: &Trace) -> BTreeSet<&str> {
    let states = callbacks(trace)
        .into_iter()
        .take(trace.nodes.len())
        .map(|it| it.after);
    states
        .flat_map(|state| state.split(' '))
        .filter(|word| word.ends_with(':'))
        .collect()
}
