//! The report for CI systems, in the dialect of JUnit that they share: what Jenkins' xUnit plugin accepts (`junit-10.xsd` in
//! <https://github.com/jenkinsci/xunit-plugin>). The format has no points, so they are written as properties, and only
//! suites have properties.

use std::fmt::Write;

use super::Report;
use super::outcome::{headline, in_full};
use runner::grading::Graded;
use runner::grading::outcome::Kind;
use runner::grading::outcome::ScenarioResult;
use runner::grading::{self, points};
use story::words::uncolored;

/// The results of several exercises, with one suite for each.
pub(crate) fn as_junit(reports: &[Report<'_>]) -> String {
    document("faultline", &Vec::from_iter(reports.iter().map(suite)))
}

fn suite(report: &Report<'_>) -> Suite {
    let exercise = report.exercise;
    let mut suite;
    match report.graded {
        Graded::Ran { results, .. } => {
            let (earned, possible) = points(results);
            suite = Suite::new(exercise.id.clone(), earned, possible);
            if let Some(note) = report.graded.cost_notes().merged() {
                suite.property("cost-note", &note.to_string());
            }
            for result in results {
                let mark = mark(report, result);
                let earned = grading::earned(results, result);
                suite.points_of(&result.test, earned, result.points);
                suite.push(&result.test, &exercise.id, mark);
            }
        }
        Graded::DoesNotCompile(errors) => {
            suite = Suite::new(exercise.id.clone(), 0, exercise.points());
            for scenario in &exercise.scenarios {
                suite.points_of(&scenario.test, 0, scenario.points);
                let mark = Mark {
                    element: Element::Error,
                    kind: "does-not-compile",
                    message: "does not compile".to_owned(),
                    text: errors.to_string(),
                };
                suite.push(&scenario.test, &exercise.id, Some(mark));
            }
        }
    }
    suite
}

/// Wrong behavior is a failure; a scenario without a verdict is an error.
fn mark(report: &Report<'_>, result: &ScenarioResult) -> Option<Mark> {
    let kind = result.outcome.kind();
    let element = match kind {
        Kind::Passed => return None,
        Kind::NoVerdict | Kind::CourseFault => Element::Error,
        _ => Element::Failure,
    };
    let title = &result.title;
    let message = match headline(&result.outcome) {
        run if kind == Kind::Broken && !run.is_empty() => {
            format!("{}: {title} ({run})", kind.words())
        }
        run if kind == Kind::Broken || run == kind.words() => {
            format!("{}: {title}", kind.words())
        }
        run => format!("{run}: {title}"),
    };
    Some(Mark {
        element,
        kind: kind.id(),
        message,
        text: in_full(report, result).join("\n"),
    })
}

/// A suite: one person's solution to an exercise.
#[derive(Clone, Debug)]
pub struct Suite {
    name: String,
    properties: Vec<(String, String)>,
    cases: Vec<Case>,
}

/// A scenario.
#[derive(Clone, Debug)]
struct Case {
    name: String,
    classname: String,
    mark: Option<Mark>,
}

/// Why a scenario did not pass.
#[derive(Clone, Debug)]
pub struct Mark {
    /// The XML element.
    pub element: Element,
    /// The machine-readable kind.
    pub kind: &'static str,
    /// A summary in one line.
    pub message: String,
    /// The full report.
    pub text: String,
}

/// The elements for tests that did not pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Element {
    /// It did something wrong.
    Failure,
    /// It could not be judged.
    Error,
    /// There was nothing to judge.
    Skipped,
}

impl Suite {
    /// Creates a suite that earned `earned` of `possible` points. It has no cases yet.
    pub fn new(name: String, earned: u32, possible: u32) -> Suite {
        let mut suite = Suite {
            name,
            properties: Vec::new(),
            cases: Vec::new(),
        };
        suite.property("points", &earned.to_string());
        suite.property("points-possible", &possible.to_string());
        suite
    }

    /// Adds a property to the suite.
    pub fn property(&mut self, name: &str, value: &str) {
        self.properties.push((name.to_owned(), value.to_owned()));
    }

    /// Adds the points of a scenario, as properties of the suite: cases cannot have any in this dialect.
    pub fn points_of(&mut self, test: &str, earned: u32, possible: u32) {
        self.property(&format!("points.{test}"), &earned.to_string());
        self.property(&format!("points-possible.{test}"), &possible.to_string());
    }

    /// Adds a scenario. Without a mark, it passed.
    pub fn push(&mut self, name: &str, classname: &str, mark: Option<Mark>) {
        self.cases.push(Case {
            name: name.to_owned(),
            classname: classname.to_owned(),
            mark,
        });
    }

    fn count(&self, element: Element) -> usize {
        let marks = self.cases.iter().filter_map(|case| case.mark.as_ref());
        marks.filter(|mark| mark.element == element).count()
    }

    fn xml(&self) -> String {
        let counts = [
            ("tests", self.cases.len()),
            ("failures", self.count(Element::Failure)),
            ("errors", self.count(Element::Error)),
            ("skipped", self.count(Element::Skipped)),
        ];
        let mut xml = format!("  <testsuite name=\"{}\"", escape(&self.name));
        for (name, count) in counts {
            // Writing to a string cannot fail.
            let _ = write!(xml, " {name}=\"{count}\"");
        }
        xml += ">\n    <properties>\n";
        for (name, value) in &self.properties {
            let (name, value) = (escape(name), escape(value));
            let _ = writeln!(xml, "      <property name=\"{name}\" value=\"{value}\"/>");
        }
        xml += "    </properties>\n";
        for case in &self.cases {
            xml += &case.xml();
        }
        xml + "  </testsuite>\n"
    }
}

impl Case {
    fn xml(&self) -> String {
        let (name, classname) = (escape(&self.name), escape(&self.classname));
        let case = format!("    <testcase name=\"{name}\" classname=\"{classname}\"");
        let Some(mark) = &self.mark else {
            return case + "/>\n";
        };
        let (element, kind) = (mark.element.name(), mark.kind);
        let (message, text) = (escape(&mark.message), escape(&mark.text));
        format!(
            "{case}>\n      <{element} message=\"{message}\" type=\"{kind}\">{text}</{element}>\n    </testcase>\n"
        )
    }
}

impl Element {
    fn name(self) -> &'static str {
        match self {
            Element::Failure => "failure",
            Element::Error => "error",
            Element::Skipped => "skipped",
        }
    }
}

/// The suites as a document.
pub fn document(name: &str, suites: &[Suite]) -> String {
    let count = |element| {
        suites
            .iter()
            .map(|suite| suite.count(element))
            .sum::<usize>()
    };
    let suites_xml: String = suites.iter().map(Suite::xml).collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <testsuites name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\">\n{suites_xml}</testsuites>\n",
        escape(name),
        suites.iter().map(|suite| suite.cases.len()).sum::<usize>(),
        count(Element::Failure),
        count(Element::Error),
    )
}

/// Escapes text for an element or an attribute. Removes characters that XML 1.0 (section 2.2) does not allow even when
/// escaped, because learners' messages can contain anything.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in uncolored(text).chars() {
        match letter {
            '&' => escaped += "&amp;",
            '<' => escaped += "&lt;",
            '>' => escaped += "&gt;",
            '"' => escaped += "&quot;",
            '\'' => escaped += "&apos;",
            '\t' | '\n' | '\r' => escaped.push(letter),
            '\0'..='\u{1f}' | '\u{fffe}' | '\u{ffff}' => {}
            _ => escaped.push(letter),
        }
    }
    escaped
}
