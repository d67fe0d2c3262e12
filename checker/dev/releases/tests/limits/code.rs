//! Finds the numbers that the code defines: constants, fields that are set to a number, and the ranges of flags.

use std::path::Path;
use std::{fmt, fs};

use course::rust_source::test_code::without_tests;
use walkdir::{DirEntry, WalkDir};

use crate::value::Value;

pub const FOLDERS: [&str; 2] = ["checker", "exercises"];

/// Earlier releases have `benches` outside `dev`.
const NOT_PRODUCT: [&str; 5] = ["benches", "dev", "examples", "target", "tests"];

pub struct Definition {
    pub file: String,
    pub name: String,
    /// As the code has it, such as `16 << 10`.
    expression: String,
    pub value: Value,
}

impl fmt::Display for Definition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}` in {} is {}", self.name, self.file, self.expression)
    }
}

/// The definitions in the sources of a project, apart from its tests and benchmarks.
pub fn in_project(project: &Path) -> Vec<Definition> {
    let is_product = |entry: &DirEntry| {
        let name = entry.path().file_stem().unwrap_or_default();
        !NOT_PRODUCT.iter().any(|it| name == *it)
    };

    let mut definitions = Vec::new();
    for folder in FOLDERS {
        let entries = WalkDir::new(project.join(folder)).sort_by_file_name();
        for entry in entries.into_iter().filter_entry(is_product) {
            let path = entry.unwrap().into_path();
            let file = path.strip_prefix(project).unwrap().to_string_lossy();
            if file.ends_with(".rs") {
                let source = without_tests(&fs::read_to_string(&path).unwrap());
                definitions.extend(in_file(&file.replace('\\', "/"), &source));
            }
        }
    }
    definitions
}

/// The definitions in one source, which rustfmt has formatted.
pub fn in_file(file: &str, source: &str) -> Vec<Definition> {
    let lines = source.lines().map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.starts_with("//")).collect();
    let constants: Vec<_> = lines.iter().filter_map(|line| constant(line)).collect();
    let define = |(name, expression): (&str, &str)| Definition {
        file: file.to_owned(),
        name: name.to_owned(),
        expression: expression.to_owned(),
        value: Value::of(expression, &constants),
    };

    let mut definitions: Vec<_> = constants.iter().copied().map(define).collect();
    for (index, line) in lines.iter().enumerate() {
        if let Some((flag, range)) = flag_range(&lines[index..]) {
            definitions.push(define((&flag, range)));
        } else if let Some(field) = field(line).filter(|(_, value)| is_literal(value)) {
            definitions.push(define(field));
        }
    }
    definitions
}

/// The name and the expression in `const NAME: TYPE = EXPRESSION;`.
fn constant(line: &str) -> Option<(&str, &str)> {
    let (name, rest) = line.split_once("const ")?.1.split_once(": ")?;
    Some((name, rest.split_once(" = ")?.1.split_once(';')?.0))
}

/// The two sides of `name: right,`, where `right` is a value or a type.
fn field(line: &str) -> Option<(&str, &str)> {
    let (left, right) = line.strip_suffix(',')?.split_once(": ")?;
    Some((left.rsplit(' ').next()?, right))
}

/// Whether an expression is a number by itself. One that names a constant is defined there.
fn is_literal(expression: &str) -> bool {
    matches!(Value::of(expression, &[]), Value::Number(_))
}

/// The flag and its range, if the first line is an attribute that gives one to the next field.
fn flag_range<'a>(lines: &[&'a str]) -> Option<(String, &'a str)> {
    let parser = lines[0].split_once("value_parser!")?.1;
    let range = parser.split_once(".range(")?.1.split_once(')')?.0;
    let (name, _) = lines[1..].iter().find_map(|line| field(line))?;
    Some((format!("--{}", name.replace('_', "-")), range))
}
