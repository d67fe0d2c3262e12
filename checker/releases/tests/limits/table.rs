//! The rows of `limits.txt`, and the definition that each of them is about.

use crate::code::Definition;
use crate::value::Value;

pub const TABLE: &str = "checker/releases/limits.txt";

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

    /// The definition that this row is about, or the advice for a maintainer.
    pub fn find<'c>(&self, rows: &[Row], code: &'c [Definition]) -> Result<&'c Definition, String> {
        let (file, name) = (self.file, self.name);
        let named: Vec<_> = code.iter().filter(|it| self.names(it)).collect();
        match named[..] {
            [definition] => Ok(definition),
            [] => self.follow(rows, code),
            _ => Err(format!(
                "{file} defines `{name}` more than once.\n  \
                 Make this number a constant with a name of its own, and put that name into the row."
            )),
        }
    }

    fn names(&self, definition: &Definition) -> bool {
        definition.file == self.file && definition.name == self.name
    }

    /// Finds a definition that has moved or has been renamed. It must have the row's exact value:
    /// otherwise, any larger number with a common name like `LIMIT` could pass for it.
    fn follow<'c>(&self, rows: &[Row], code: &'c [Definition]) -> Result<&'c Definition, String> {
        let has_no_row = |definition: &&Definition| !rows.iter().any(|row| row.names(definition));
        let namesakes = code.iter().filter(|it| it.name == self.name);
        let namesakes: Vec<_> = namesakes.filter(has_no_row).collect();
        let neighbors = code.iter().filter(|it| it.file == self.file);
        let neighbors: Vec<_> = neighbors.filter(has_no_row).collect();

        for candidates in [&namesakes, &neighbors] {
            let mut equal = candidates.iter().filter(|it| it.value == self.value);
            match (equal.next(), equal.next()) {
                (Some(definition), None) => return Ok(definition),
                (Some(_), Some(_)) => break,
                (None, _) => {}
            }
        }

        let mut advice = format!(
            "{} does not define `{}`, and no other number is clearly the same one.\n  \
             Put its new file and name into the row. If the limit was lifted, delete the row.",
            self.file, self.name
        );
        for other in namesakes {
            advice += &format!("\n  {other}.");
        }
        Err(advice)
    }
}
