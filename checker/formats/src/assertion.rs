//! What a suite reports about the assertions of its nodes. None of it affects a verdict.
//!
//! A search only takes note of a run that breaks an assertion. Another process then shrinks that
//! run, because shrinking makes new runs, in which the code might hang or crash.

use serde::{Deserialize, Serialize};

use crate::Time;
use crate::label::{Value, shorten};
use crate::plan::Plan;

/// Selects a [`Mode`] by its name.
pub const ASSERTIONS_VARIABLE: &str = "FAULTLINE_ASSERTIONS";

/// The most characters of a key or a value in a sentence.
const LONGEST: usize = 96;

/// What runs do with assertions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// They are ignored.
    #[default]
    Off,
    /// A broken one is noted, and the run goes on.
    Check,
    /// A broken one ends its run as a failure.
    Stop,
    /// Like [`Mode::Stop`], and the failure of a saved plan is shrunk.
    Shrink,
}

impl Mode {
    /// Returns its value of [`ASSERTIONS_VARIABLE`].
    pub fn name(self) -> &'static str {
        match self {
            Mode::Off => "off",
            Mode::Check => "check",
            Mode::Stop => "stop",
            Mode::Shrink => "shrink",
        }
    }

    /// Returns the mode with this name.
    pub fn named(name: &str) -> Option<Mode> {
        [Mode::Off, Mode::Check, Mode::Stop, Mode::Shrink]
            .into_iter()
            .find(|mode| mode.name() == name)
    }
}

/// The run of a search that broke an assertion soonest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AssertionNote {
    /// The number of events until the assertion broke.
    pub events: u64,
    /// The plan of the run.
    pub plan: Plan,
}

/// What an assertion demands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Form {
    /// All nodes state the same value.
    Agreed,
    /// The value never decreases at one node.
    Monotonic,
    /// This many nodes have recorded a fact.
    Quorum(usize),
    /// A condition holds in one callback.
    True,
}

/// One call of an assertion method, or of `record`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    /// The index of the node.
    pub node: usize,
    /// The simulated time.
    pub at: Time,
    /// The number of its callback, if the trace has that.
    pub callback: Option<usize>,
    /// The `Debug` text of the value.
    pub value: String,
    /// The path as the compiler reports it.
    pub file: String,
    /// The line number, counted from one.
    pub line: u32,
}

/// The first assertion that a run broke.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct BrokenAssertion {
    /// What it demands.
    pub form: Form,
    /// The name that the code gives it.
    pub name: String,
    /// The `Debug` text of its key.
    pub key: String,
    /// The statement that [`BrokenAssertion::last`] contradicts, or the records of a quorum. A false
    /// condition has none.
    pub earlier: Vec<Statement>,
    /// The statement that broke it.
    pub last: Statement,
    /// Whether it is the failure of its run. Otherwise, the run went on to break a promise.
    pub ends_run: bool,
}

impl BrokenAssertion {
    /// Returns its statements in time order.
    pub fn statements(&self) -> impl DoubleEndedIterator<Item = &Statement> {
        self.earlier.iter().chain([&self.last])
    }

    /// Returns its name and key: `"leader" for 3`.
    pub fn subject(&self) -> String {
        if self.key == "()" {
            return format!("\"{}\"", self.name);
        }
        let key = shorten(&Value::of(&self.key).term(""), LONGEST);
        format!("\"{}\" for {key}", self.name)
    }

    /// Returns what should have held, as a clause.
    pub fn demand(&self) -> String {
        let subject = self.subject();
        match self.form {
            Form::Agreed => format!("{subject} has only one value"),
            Form::Monotonic => format!("{subject} never decreases"),
            Form::True => format!("{subject} holds"),
            Form::Quorum(1) => format!("a node has recorded {subject}"),
            Form::Quorum(size) => format!("{size} nodes have recorded {subject}"),
        }
    }

    /// Returns each statement with its words, such as `states n1`, in time order.
    pub fn in_words(&self) -> Vec<(&Statement, String)> {
        if self.form == Form::True {
            return vec![(&self.last, "finds it false".to_owned())];
        }
        if let Form::Quorum(size) = self.form {
            let count = self.earlier.len();
            let last = format!("relies on {size}, but {count} recorded it");
            let records = self.earlier.iter();
            let records = records.map(|record| (record, "records it".to_owned()));
            return records.chain([(&self.last, last)]).collect();
        }

        let first = self.earlier.first().unwrap_or(&self.last);
        let values = contrasted([&first.value, &self.last.value]);
        let words = values.map(|value| format!("states {value}"));
        self.statements().zip(words).collect()
    }

    /// Returns one line for each statement. `nodes` has the names of the nodes.
    pub fn account(&self, nodes: &[String]) -> String {
        let mut lines = Vec::new();
        for (statement, words) in self.in_words() {
            let Statement { node, at, line, .. } = statement;
            let file = statement.file.rsplit('/').next().unwrap_or_default();
            lines.push(format!("{} at {at} {words} ({file}:{line})", nodes[*node]));
        }
        lines.join("\n")
    }
}

/// Shortens two `Debug` texts, but keeps the place where they begin to differ.
pub fn contrasted(texts: [&str; 2]) -> [String; 2] {
    let mut terms = texts.map(|text| Value::of(text).detailed(""));
    if terms[0] == terms[1] {
        terms = texts.map(str::to_owned);
    }

    let pairs = terms[0].chars().zip(terms[1].chars());
    let common = pairs.take_while(|(one, other)| one == other).count();
    terms.map(|term| {
        if common < LONGEST * 3 / 4 {
            return shorten(&term, LONGEST);
        }
        let rest: String = term.chars().skip(common - LONGEST / 4).collect();
        shorten(&format!("…{rest}"), LONGEST)
    })
}

#[cfg(test)]
mod tests {
    use super::contrasted;

    #[test]
    fn different_values_never_print_alike() {
        let log = |last| format!("{:?}", [vec![7; 100], vec![last]].concat());
        let [one, other] = contrasted([&log(1), &log(2)]);
        assert!(one.ends_with("7, 1]") && other.ends_with("7, 2]"));
        assert_eq!(contrasted(["\"1\"", "1"]), ["\"1\"", "1"]);
    }
}
