//! The rows of `limits.txt`, and the definition that each of them is about.

use std::collections::BTreeSet;
use std::path::Path;

use crate::code::Definition;
use crate::value::Value;

pub const TABLE: &str = "checker/dev/releases/limits.txt";

#[derive(Clone, Copy)]
enum Rule {
    AtLeast,
    AtMost,
    Exactly,
}

const RULES: [(&str, Rule); 3] = [
    ("at least ", Rule::AtLeast),
    ("at most ", Rule::AtMost),
    ("exactly ", Rule::Exactly),
];

/// How a number can leave the place that its row names, from the surest match to the least sure.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Change {
    FileMoved,
    Moved,
    Renamed,
}

pub struct Row<'t> {
    /// Where the row is and what it says, to begin a failure with.
    pub heading: String,
    rule: Rule,
    pub value: Value,
    file: &'t str,
    name: &'t str,
}

pub fn rows(table: &str) -> Vec<Row<'_>> {
    let mut rows = Vec::new();
    for (number, line) in (1..).zip(table.lines()) {
        if !line.is_empty() && !line.starts_with('#') {
            let form = "WHAT | at least, at most or exactly VALUE | FILE NAME";
            let row = Row::parse(number, line);
            rows.push(row.unwrap_or_else(|| panic!("{TABLE}:{number}: expected `{form}`")));
        }
    }
    rows
}

impl<'t> Row<'t> {
    fn parse(number: usize, line: &'t str) -> Option<Self> {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        let [what, promise, place] = cells.try_into().ok()?;
        let (rule, value) = RULES
            .iter()
            .find_map(|(words, rule)| Some((*rule, promise.strip_prefix(words)?)))?;
        let (file, name) = place.split_once(' ')?;
        Some(Row {
            heading: format!("{TABLE}:{number}: {what}: {promise}"),
            rule,
            value: Value::of(value, &[]),
            file,
            name,
        })
    }

    pub fn allows(&self, value: &Value) -> bool {
        match self.rule {
            Rule::AtLeast => value.is_at_least(&self.value),
            Rule::AtMost => self.value.is_at_least(value),
            Rule::Exactly => *value == self.value,
        }
    }

    fn names(&self, definition: &Definition) -> bool {
        definition.file == self.file && definition.name == self.name
    }

    /// The definition in `code` that this row is about, or the advice for a maintainer.
    /// If the row's place has none, it is one of the `unclaimed` definitions.
    pub fn find<'c>(
        &self,
        code: &'c [Definition],
        unclaimed: &[&'c Definition],
    ) -> Result<&'c Definition, String> {
        let named: Vec<_> = code.iter().filter(|it| self.names(it)).collect();
        match named[..] {
            [definition] => Ok(definition),
            [] => self.follow(unclaimed).ok_or_else(|| self.not_found(code)),
            _ => Err(format!(
                "{} defines `{}` more than once.\n  \
                 Give this number a name of its own, and put that name into the row.",
                self.file, self.name
            )),
        }
    }

    /// Finds a definition that has moved or has been renamed. It must have the row's exact value:
    /// otherwise, any larger number with a common name like `LIMIT` could pass for it.
    fn follow<'c>(&self, unclaimed: &[&'c Definition]) -> Option<&'c Definition> {
        let equal = unclaimed.iter().filter(|it| it.value == self.value);
        let closest = equal.clone().filter_map(|it| self.change_to(it)).min()?;
        let mut found = equal.filter(|it| self.change_to(it) == Some(closest));
        found.next().filter(|_| found.next().is_none()).copied()
    }

    /// What would have happened to the row's number if it were this definition.
    fn change_to(&self, definition: &Definition) -> Option<Change> {
        let file_name = |file| Path::new(file).file_name();
        if definition.name != self.name {
            (definition.file == self.file).then_some(Change::Renamed)
        } else if file_name(definition.file.as_str()) == file_name(self.file) {
            Some(Change::FileMoved)
        } else {
            Some(Change::Moved)
        }
    }

    fn not_found(&self, code: &[Definition]) -> String {
        let mut advice = format!(
            "{} does not define `{}`.\n  \
             Put its new file and name into the row. If the limit was lifted, delete the row.",
            self.file, self.name
        );
        let equal = code.iter().filter(|it| it.value == self.value);
        for definition in equal.filter(|it| self.change_to(it).is_some()) {
            advice += &format!("\n  A candidate: {definition}.");
        }
        advice
    }
}

/// The definitions of one version that a row's number may have become: those that have no row and
/// that the other version lacks. One that both versions have merely happens to have the same value.
pub fn unclaimed<'c>(
    rows: &[Row],
    code: &'c [Definition],
    other_version: &[Definition],
) -> Vec<&'c Definition> {
    let places = other_version.iter().map(|it| (&*it.file, &*it.name));
    let places = places.chain(rows.iter().map(|row| (row.file, row.name)));
    let claimed: BTreeSet<_> = places.collect();
    let is_claimed = |it: &Definition| claimed.contains(&(&*it.file, &*it.name));
    code.iter().filter(|it| !is_claimed(it)).collect()
}
