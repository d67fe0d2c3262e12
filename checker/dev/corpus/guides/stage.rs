//! The program that a reader has at one check of a page, and what that check says about it.
//!
//! A stage is stored as a patch to the stage before it. The lines above the diff repeat the claims
//! of the check, in a form that a test can verify:
//!
//! | line | meaning |
//! |---|---|
//! | `Change:` | what the reader has just written |
//! | `Page:` | the page, if it is not that of the folder |
//! | `Passes:` | scenarios that pass, or `all` |
//! | `Fails:` | scenarios that fail; the report shows the first of them |
//! | `Shows:` | words in that report; the line can repeat |
//! | `Hint:` | the first words of a failure's hint, or `none` for a panic; one line per failure |
//! | `Depends-on-seeds:` | those of these scenarios whose result the check calls only probable |
//!
//! A hint must fit the cause that the page explains, or be general.
//!
//! Named scenarios must have the same result with a second set of seeds. The last patch of a path
//! must produce the path's program exactly, so a change to an early stage can require new patches
//! for the later ones: apply them in order with `patch`, and recreate them with `diff -u`.

use std::collections::BTreeSet;
use std::path::Path;

use checker::report::{self, Next, Report};
use course::model::{Edition, Scenario};
use runner::grading::grader::grade_built;
use runner::grading::{self, Graded, Options, Outcome, ScenarioResult, Steps};
use runner::processes::block_on;
use story::words::uncolored;
use testkit::root;

use crate::series::{Stage, values};
use crate::verdict::with_suite;

/// A claim that holds only with the default seeds may not hold for a reader's own translation.
const OTHER_SEEDS: &str = "another reader";

fn on_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

impl Stage {
    pub fn passes_all(&self) -> bool {
        values(&self.header, "Passes").any(|tests| tests == "all")
    }

    /// Otherwise, its check only runs the tests of the page.
    pub fn is_graded(&self) -> bool {
        self.passes_all() || !self.all_named().is_empty()
    }

    fn all_named(&self) -> Vec<&'static Scenario> {
        [self.named("Passes"), self.named("Fails")].concat()
    }

    /// The scenarios that the lines with this key name.
    pub fn named(&self, key: &str) -> Vec<&'static Scenario> {
        let tests = values(&self.header, key).flat_map(|tests| tests.split(", "));
        let scenario = |test| match self.exercise.scenario(test) {
            Some(scenario) => scenario,
            None => panic!("{}: there is no scenario `{test}`", self.name),
        };
        tests.filter(|test| *test != "all").map(scenario).collect()
    }

    /// Compares the header with `check`, the words of the page. Returns the differences.
    pub fn compare_with(&self, check: &str) -> Vec<String> {
        let check = on_one_line(check).to_lowercase();
        let claimed = self.all_named();
        let claimed = BTreeSet::from_iter(claimed.iter().map(|scenario| &scenario.test));

        let mut problems = Vec::new();
        for Scenario { test, title, .. } in &self.exercise.scenarios {
            let is_on_page = check.contains(&format!("*{}*", title.to_lowercase()));
            if is_on_page != claimed.contains(test) {
                problems.push(format!("only the check or the header names *{title}*"));
            }
        }

        let describes_failure = values(&self.header, "Shows").next().is_some();
        if describes_failure == self.named("Fails").is_empty() {
            problems.push("`Fails:` and `Shows:` belong together".to_owned());
        }
        if values(&self.header, "Hint").count() != self.named("Fails").len() {
            problems.push("each scenario in `Fails:` needs a line `Hint:`".to_owned());
        }
        if check.contains(" points") && !self.passes_all() {
            problems.push("the check mentions points, which depend on the seeds".to_owned());
        }
        problems
    }

    /// Grades the program, and prints its report. Returns the claims that do not hold.
    pub fn grade(&self) -> Vec<String> {
        if !self.is_graded() {
            return Vec::new();
        }

        with_suite(self.exercise, &self.code, |suite, mut options| {
            let results = self.run(suite, &self.deciding_scenarios(), &options);
            let mut problems = self.check_outcomes(&results);
            problems.extend(self.check_report(&results));
            problems.extend(self.check_hints(&results));

            options.secret = Some(OTHER_SEEDS.to_owned());
            options.shrinks = false;
            let uncertain = self.named("Depends-on-seeds");
            let mut named = Vec::from_iter(self.all_named().into_iter().cloned());
            named.retain(|scenario| uncertain.iter().all(|other| other.test != scenario.test));
            for problem in self.check_outcomes(&self.run(suite, &named, &options)) {
                problems.push(format!("with other seeds, {problem}"));
            }
            problems
        })
    }

    /// Grades only the scenarios that fail. Returns the claims about their hints that do not hold.
    pub fn grade_failures(&self) -> Vec<String> {
        let failing = Vec::from_iter(self.named("Fails").into_iter().cloned());
        if failing.is_empty() {
            return Vec::new();
        }

        with_suite(self.exercise, &self.code, |suite, options| {
            self.check_hints(&self.run(suite, &failing, &options))
        })
    }

    fn run(&self, suite: &Path, scenarios: &[Scenario], options: &Options) -> Vec<ScenarioResult> {
        let folder = tempfile::tempdir().unwrap();
        let (course, exercise) = (folder.path(), self.exercise);
        let grading = grade_built(course, exercise, suite, scenarios, options, &|_| {});
        match block_on(grading).unwrap() {
            Graded::Ran { results, .. } => results,
            other => panic!("{}: {other:?}", self.name),
        }
    }

    fn check_hints(&self, results: &[ScenarioResult]) -> Vec<String> {
        let mut problems = Vec::new();
        let planned = self.named("Fails").into_iter();
        for (Scenario { test, .. }, words) in planned.zip(values(&self.header, "Hint")) {
            let result = results.iter().find(|result| result.test == *test).unwrap();
            let hint = report::hint(result);
            let is_expected = match words {
                "none" => hint.is_empty() && result.outcome != Outcome::Passed,
                _ => hint.starts_with(words),
            };
            if !is_expected {
                problems.push(format!("{test} gets the hint `{hint}`, not `{words}`"));
            }
        }
        problems
    }

    /// The named scenarios, and all whose failure the report could show instead of the described
    /// one. The others come later in the manifest's stages, and take most of the time.
    fn deciding_scenarios(&self) -> Vec<Scenario> {
        let mut scenarios = self.exercise.scenarios.clone();
        if let Some(described) = self.named("Fails").first() {
            let (order, named) = (Steps::read(self.exercise), self.all_named());
            scenarios.retain(|scenario| {
                let is_named = named.iter().any(|other| other.test == scenario.test);
                is_named || order.of(&scenario.test) <= order.of(&described.test)
            });
        }
        scenarios
    }

    fn check_outcomes(&self, results: &[ScenarioResult]) -> Vec<String> {
        let mut problems = Vec::new();
        for ScenarioResult { test, outcome, .. } in results {
            let is_in = |key| self.named(key).iter().any(|named| named.test == *test);
            let passes = *outcome == Outcome::Passed;
            if passes && is_in("Fails") {
                problems.push(format!("{test} passes"));
            }
            if !passes && (is_in("Passes") || self.passes_all()) {
                problems.push(format!("{test} fails"));
            }
        }
        problems
    }

    fn check_report(&self, results: &[ScenarioResult]) -> Vec<String> {
        let report = uncolored(&report::text(
            &Report {
                root: &root(),
                exercise: self.exercise,
                graded: &Graded::ran(results.to_vec()),
                edition: Edition::Students,
                next: Next::Elsewhere,
            },
            &report::CompilerWarnings::default(),
            &[],
        ));
        println!("{}, stage {}:\n{report}", self.page, self.name);

        let mut problems = Vec::new();
        let shown = grading::primary_failure(self.exercise, results);
        if let (Some(shown), Some(described)) = (shown, self.named("Fails").first())
            && shown.test != described.test
        {
            problems.push(format!("the report shows {}", shown.test));
        }

        let report = on_one_line(&report);
        for words in values(&self.header, "Shows") {
            if !report.contains(&on_one_line(words)) {
                problems.push(format!("the report lacks `{words}`"));
            }
        }
        problems
    }
}
