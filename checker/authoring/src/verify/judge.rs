//! Judges each kind of variant by what it must do.

use std::collections::BTreeSet;

use simulator::record::{Effort, READABLE_FAULTS, Story};

use super::check::{Line, failed, line};
use super::lint::is_deprecation;
use super::runs::{Fresh, Observed};
use super::stories;
use crate::variants::{Built, Kind, Rejected, Variant, variant_of};
use runner::grading::outcome::{Crash, Outcome};
use runner::grading::{ScenarioResult, ScenarioRun, earned};
use story::text::count;

/// The maximum number of operations in a counterexample from which a reader can still learn.
const OPERATIONS: usize = 6;
/// How many lines of the compiler's messages to show.
const MESSAGE_LINES: usize = 24;

/// Where a wrong implementation must fail with a story that readers can follow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ShortStories {
    /// In each scenario that its patch names.
    InEveryScenario,
    /// In at least one of them. An author cannot make the simulator shrink a run further.
    InOneScenario,
}

/// One line per implementation of an exercise.
///
/// They share the suite and the contract, and most are made from the solution. So if the solution does not compile, its
/// errors are not repeated for the others.
pub fn all(
    mine: &[(&Built, &Option<Observed>)],
    is_shrunk: bool,
    short: ShortStories,
) -> Vec<Line> {
    let is_solution = |it: &Rejected| matches!(it.variant.kind, Kind::Solution);
    let rejected = mine.iter().filter_map(|(built, _)| built.as_ref().err());
    let errors = rejected
        .filter(|it| is_solution(it))
        .flat_map(|it| &it.messages);
    let known: Vec<String> = errors.map(|error| without_place(error)).collect();
    let is_known = |error: &String| known.contains(&without_place(error));
    let mut lines = Vec::new();
    let mut same = 0u64;
    for (built, observed) in mine {
        match (built, observed) {
            (Ok(program), Some(observed))
                if !is_shrunk && matches!(program.variant.kind, Kind::Wrong(_)) =>
            {
                lines.push(wrong_unshrunk(&program.variant, observed))
            }
            (Ok(program), Some(observed)) => {
                lines.push(judge(&program.variant, &program.warnings, observed, short))
            }
            (Ok(_), None) => lines.push(failed(variant_of(built).name(), "its suite was not run")),
            (Err(it), _) if !is_solution(it) && it.messages.iter().all(is_known) => same += 1,
            (Err(rejected), _) => lines.push(does_not_compile(rejected)),
        }
    }
    if same > 0 {
        let others = count(same, "other implementation");
        lines.push(failed(others, "the same errors as in `solution`"));
    }
    lines
}

/// A compiler's message without its place: the same error is elsewhere in the solution, the stub and a patched solution.
fn without_place(error: &str) -> String {
    let lines = error
        .lines()
        .filter(|line| !line.trim_start().starts_with("-->"));
    lines
        .flat_map(str::chars)
        .filter(|char| !char.is_whitespace() && !char.is_ascii_digit())
        .collect()
}

/// Judges a variant by its runs.
pub fn judge(
    variant: &Variant,
    warnings: &[String],
    observed: &Observed,
    short: ShortStories,
) -> Line {
    let (reasons, what) = match &variant.kind {
        Kind::Stub if runs(variant, observed) => (
            running_stub(warnings, observed),
            "compiles without warnings, and breaks in exactly the scenarios that have points"
                .to_owned(),
        ),
        Kind::Stub => (
            stub(warnings, observed),
            "compiles without warnings, and every scenario reports that it is not implemented"
                .to_owned(),
        ),
        Kind::Solution => solution(observed),
        Kind::Wrong(_) | Kind::Mutant(_) => wrong(
            observed,
            variant.patch().is_some_and(|it| it.has_long_story),
            short,
        ),
        Kind::Right => (
            all_pass(&observed.first),
            "passes every scenario".to_owned(),
        ),
        Kind::Zero => (zero(observed), "earns no points".to_owned()),
        Kind::Earlier(_) => (Vec::new(), "compiles here, too".to_owned()),
    };
    let reasons = reasons.iter().map(|reason| variant.at_home(reason));
    line(variant.name(), reasons.collect(), what)
}

/// The result for a variant that does not compile.
pub fn does_not_compile(Rejected { variant, messages }: &Rejected) -> Line {
    failed(
        variant.name(),
        format!("it does not compile:\n{}", shortened(&messages.join("\n"))),
    )
}

fn shortened(messages: &str) -> String {
    let lines: Vec<&str> = messages.lines().collect();
    if lines.len() <= MESSAGE_LINES {
        return messages.to_owned();
    }
    format!(
        "{}\n… {} more lines",
        lines[..MESSAGE_LINES].join("\n"),
        lines.len() - MESSAGE_LINES
    )
}

fn warned(warnings: &[String]) -> impl Iterator<Item = String> {
    warnings
        .iter()
        .filter(|warning| !is_deprecation(warning))
        .map(|warning| format!("it compiles with a warning:\n{}", shortened(warning)))
}

/// Whether a stub is a whole program with a bug: that of an incident, or one that every scenario breaks.
fn runs(stub: &Variant, observed: &Observed) -> bool {
    let is_broken = |run: &ScenarioRun| matches!(run.result.outcome, Outcome::Broken(_));
    stub.exercise.given_file().is_some() || observed.first.iter().all(is_broken)
}

fn running_stub(warnings: &[String], observed: &Observed) -> Vec<String> {
    let reason = |result: &ScenarioResult| {
        let (should, advice) = match (result.points, &result.outcome) {
            (0, Outcome::Passed) | (1.., Outcome::Broken(_)) => return None,
            (0, _) => (
                "is worth no points, so the stub should pass it",
                "give the scenario points, or repair that in the given service",
            ),
            _ => (
                "has points, so it should break the stub",
                "give the scenario a fault that the stub does not survive",
            ),
        };
        let (test, words) = (&result.test, words(result));
        Some(format!("`{test}` {should}, but {words}; {advice}"))
    };
    let reasons = observed.first.iter().filter_map(|run| reason(&run.result));
    warned(warnings).chain(reasons).collect()
}

fn stub(warnings: &[String], observed: &Observed) -> Vec<String> {
    let implemented = observed
        .first
        .iter()
        .filter(|run| !matches!(run.result.outcome, Outcome::NotImplemented { .. }));
    let implemented = implemented.map(|run| {
        format!(
            "`{}` should report that it is not implemented, but {}; make the scenario reach a `todo!`, or give it a witness",
            run.result.test,
            words(&run.result)
        )
    });
    warned(warnings).chain(implemented).collect()
}

fn solution(observed: &Observed) -> (Vec<String>, String) {
    let mut reasons = all_pass(&observed.first);
    reasons.extend(same_twice(&observed.first, &observed.again));
    if let Some(Fresh { secret, runs }) = &observed.fresh {
        let failures = all_pass(runs)
            .into_iter()
            .map(|reason| format!("with fresh seeds ({secret}): {reason}"));
        reasons.extend(failures);
    }
    let effort = |of: fn(&Effort) -> u64| {
        observed
            .first
            .iter()
            .map(|run| of(&run.result.effort))
            .sum::<u64>()
    };
    let runs = effort(|effort| effort.schedules + effort.seeds + effort.detours);
    let events = effort(|effort| effort.events);
    let mut what = format!(
        "passes every scenario, twice with the same bytes, and also with fresh seeds; {}, {}",
        count(runs, "run"),
        count(events, "event")
    );
    // An author should know if even the best code gets this note.
    for run in &observed.first {
        if let Some(note) = run.notes.cost.clone() {
            what += &format!("; readers get a note on `{}`: {note}", run.result.test);
        }
        if let Some(note) = unused_note(run) {
            what += &format!("; {note}");
        }
    }
    (reasons, what)
}

/// Names the declared cluster sizes and faults that no run of a standard scenario had.
fn unused_note(run: &ScenarioRun) -> Option<String> {
    let search = run.notes.search.clone()?;
    let (sizes, faults) = (search.unused_sizes, search.unused_faults);
    let mut unused = match sizes[..] {
        // `max_nodes` can declare dozens of sizes.
        [first, .., last] if sizes.len() > 3 => {
            let number = sizes.len();
            vec![format!(
                "any of {number} sizes from {first} nodes to {last} nodes"
            )]
        }
        _ => sizes.iter().map(|size| format!("{size} nodes")).collect(),
    };
    unused.extend(faults);
    if unused.is_empty() {
        return None;
    }

    Some(format!(
        "no run of `{}` had {}, which it declares: raise its `seeds` or `extended_search`, or \
         declare only what can occur",
        run.result.test,
        unused.join(" or ")
    ))
}

fn all_pass(runs: &[ScenarioRun]) -> Vec<String> {
    let failures = runs
        .iter()
        .filter(|run| run.result.outcome != Outcome::Passed);
    let asserting = runs
        .iter()
        .find(|run| run.has_passed() && run.notes.assertion.is_some());
    let assertion = asserting.map(|run| {
        let test = &run.result.test;
        format!("`{test}` passes, but breaks an assertion of the nodes; grade this code as the exercise to see the run")
    });
    failures
        .map(|run| {
            format!(
                "`{}` should pass, but {}",
                run.result.test,
                words(&run.result)
            )
        })
        .chain(assertion)
        .collect()
}

fn zero(observed: &Observed) -> Vec<String> {
    let results: Vec<ScenarioResult> = observed
        .first
        .iter()
        .map(|run| run.result.clone())
        .collect();
    let earning = results.iter().filter(|it| earned(&results, it) > 0);
    earning
        .map(|result| {
            format!(
                "`{}` gives it points; give the scenario a witness that something was achieved",
                result.test
            )
        })
        .collect()
}

fn wrong_unshrunk(variant: &Variant, observed: &Observed) -> Line {
    let results = observed.first.iter().map(|run| &run.result);
    let missed = results.filter(|result| matches!(caught(&result.outcome), Caught::Not));
    let reasons = missed.map(|result| variant.at_home(&not_caught(result)));
    line(variant.name(), reasons.collect(), "caught")
}

fn not_caught(result: &ScenarioResult) -> String {
    format!("`{}` should catch it, but {}", result.test, words(result))
}

fn wrong(observed: &Observed, has_long_story: bool, short: ShortStories) -> (Vec<String>, String) {
    let is_short = |story: &Story| {
        story.faults.len() <= READABLE_FAULTS && story.operations.len() <= OPERATIONS
    };
    let has_short_story = |run: &ScenarioRun| matches!(caught(&run.result.outcome), Caught::With(story) if is_short(story));
    let allows_long =
        short == ShortStories::InOneScenario && observed.first.iter().any(has_short_story);

    let mut reasons = Vec::new();
    let mut sizes = Vec::new();
    let mut others: Vec<&str> = Vec::new();
    for run in &observed.first {
        match caught(&run.result.outcome) {
            Caught::With(story) => {
                let (faults, operations) = (story.faults.len(), story.operations.len());
                sizes.push((faults as u64, operations as u64));
                if has_long_story {
                    continue;
                }
                if !is_short(story) && !allows_long {
                    reasons.push(format!(
                        "the counterexample of `{}` has {} and {}, but readers can follow at most {READABLE_FAULTS} and {OPERATIONS}; \
                         if the bug needs a long run, add `Long-story: REASON` to its header",
                        run.result.test,
                        count(faults as u64, "fault"),
                        count(operations as u64, "operation")
                    ));
                }
                reasons.extend(stories::not_shown(story).into_iter().map(|item| {
                    format!(
                        "the diagram of `{}` does not show that {item}",
                        run.result.test
                    )
                }));
            }
            Caught::Without(how) if others.contains(&how) => {}
            Caught::Without(how) => others.push(how),
            Caught::Not => reasons.push(not_caught(&run.result)),
        }
    }
    reasons.extend(same_twice(&observed.first, &observed.again));
    let how: Vec<String> = summary(&sizes)
        .into_iter()
        .chain(others.into_iter().map(str::to_owned))
        .collect();
    (reasons, format!("caught with {}", how.join("; ")))
}

/// The sizes of the counterexamples: how many faults and operations the smallest and the largest of them have.
fn summary(sizes: &[(u64, u64)]) -> Option<String> {
    let range = |numbers: Vec<u64>, noun| {
        let (fewest, most) = (numbers.iter().min()?, numbers.iter().max()?);
        Some(match fewest == most {
            true => count(*most, noun),
            false => format!("{fewest} to {most} {noun}s"),
        })
    };
    let faults = range(sizes.iter().map(|size| size.0).collect(), "fault")?;
    let operations = range(sizes.iter().map(|size| size.1).collect(), "operation")?;
    let scenarios = match sizes.len() {
        1 => String::new(),
        several => format!(" ({several} scenarios)"),
    };
    Some(format!("{faults} and {operations}{scenarios}"))
}

/// Whether an outcome shows a bug.
pub enum Caught<'s> {
    /// It does, with a counterexample.
    With(&'s Story),
    /// It does, in a way that needs no counterexample.
    Without(&'static str),
    /// It does not.
    Not,
}

/// Whether an outcome shows a bug, and how.
pub fn caught(outcome: &Outcome) -> Caught<'_> {
    match outcome {
        Outcome::Broken(story)
        | Outcome::Storm(story)
        | Outcome::Crashed(Crash::Panicked(story)) => Caught::With(story),
        Outcome::Crashed(_) => Caught::Without("a crashed process"),
        Outcome::NeverReturns(_) => Caught::Without("a call that takes too long"),
        Outcome::NotDeterministic(_) => Caught::Without("runs that are not deterministic"),
        Outcome::Passed
        | Outcome::NotImplemented { .. }
        | Outcome::NoVerdict { .. }
        | Outcome::CourseFault { .. }
        | Outcome::UnfitPlan { .. } => Caught::Not,
    }
}

fn same_twice(first: &[ScenarioRun], again: &[ScenarioRun]) -> Vec<String> {
    let pairs = again.iter().filter_map(|again| {
        let first = first.iter().find(|it| it.result.test == again.result.test);
        Some((first?, again))
    });
    let differ = pairs.filter(|(first, again)| {
        // A process that crashed or was killed left no record. Then its outcomes must be the same.
        first != again
    });
    differ
        .map(|(first, _)| {
            format!(
                "`{}` gave two different records for the same code and seeds",
                first.result.test
            )
        })
        .collect()
}

/// The outcome of a scenario, in words that follow "but".
pub(super) fn words(result: &ScenarioResult) -> String {
    match &result.outcome {
        Outcome::Passed => "it passes".to_owned(),
        Outcome::Broken(story) => format!("it is broken: {} ({})", story.broken, story.promise),
        Outcome::NotImplemented { place, .. } => {
            format!(
                "it is not implemented: {}:{}: {}",
                place.file, place.line, place.text
            )
        }
        Outcome::NotDeterministic(difference) => {
            format!("it is not deterministic: {}", difference.run)
        }
        Outcome::NeverReturns(stuck) => match &stuck.node {
            Some(node) => format!("`{}` of {node} takes too long", stuck.callback),
            None => format!("`{}` takes too long", stuck.callback),
        },
        Outcome::Storm(story) => format!("it causes a message storm: {}", story.broken),
        Outcome::Crashed(Crash::Panicked(story)) => format!("it panicked: {}", story.broken),
        Outcome::Crashed(Crash::StackOverflow(_)) => "its stack overflowed".to_owned(),
        Outcome::Crashed(Crash::OutOfMemory { .. }) => "it ran out of memory".to_owned(),
        Outcome::Crashed(Crash::Exited { code, .. }) => {
            format!("it ended the process with code {code}")
        }
        Outcome::Crashed(Crash::Killed { by, .. }) => format!("it was killed by {by}"),
        Outcome::NoVerdict { reason } => format!("there is no verdict: {reason}"),
        Outcome::CourseFault { reason } => format!("the suite is at fault: {reason}"),
        Outcome::UnfitPlan { reason } => format!("its plan cannot be replayed: {reason}"),
    }
}

/// A warning for each scenario whose failures show its test's name, because it states no promise.
pub(super) fn unstated_promises(mine: &[(&Built, &Option<Observed>)]) -> BTreeSet<String> {
    let mut warnings = BTreeSet::new();
    for (built, observed) in mine {
        let exercise = variant_of(built).exercise;
        for ScenarioRun { result, .. } in observed.iter().flat_map(|it| &it.first) {
            let title = exercise
                .scenario(&result.test)
                .map(|it| it.title.to_lowercase());
            if let Outcome::Broken(story) = &result.outcome
                && story.promise == result.test.replace('_', " ")
                && title.as_ref() != Some(&story.promise)
            {
                warnings.insert(format!(
                    "in `{}`, the scenario `{}` states no promise, so its failures show the test's name; add `.promise(\"…\")`",
                    exercise.id, result.test
                ));
            }
        }
    }
    warnings
}

#[cfg(test)]
mod tests {
    use formats::extended_search::SearchNote;
    use formats::record::Notes;

    use super::*;

    fn judge_solution(sizes: &[usize], faults: &[&str]) -> (Vec<String>, String) {
        let result = ScenarioResult {
            test: "elects".to_owned(),
            title: String::new(),
            points: 1,
            hint: String::new(),
            outcome: Outcome::Passed,
            effort: Effort::default(),
            picture: None,
            source: Default::default(),
        };
        let search = SearchNote {
            parts: 0,
            unused_sizes: sizes.to_vec(),
            unused_faults: faults.iter().map(|name| (*name).to_owned()).collect(),
        };
        let notes = Notes {
            search: Some(search),
            ..Notes::default()
        };
        solution(&Observed {
            first: vec![ScenarioRun {
                result,
                notes,
                is_recorded: true,
            }],
            again: Vec::new(),
            fresh: None,
        })
    }

    #[test]
    fn a_size_or_fault_that_never_occurs_is_noted_but_fails_nothing() {
        let (reasons, what) = judge_solution(&[3], &["pauses"]);
        assert!(reasons.is_empty(), "{reasons:?}");
        assert!(
            what.contains("no run of `elects` had 3 nodes or pauses"),
            "{what}"
        );

        assert!(!judge_solution(&[], &[]).1.contains("no run of"));
    }
}
