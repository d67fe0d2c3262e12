//! Finds where the functions and statements of a file begin and end.

use std::ops::RangeInclusive;

use course::rust_source::functions::{Function, functions, without_tests};
use course::rust_source::syntax::file::File;

/// Line numbers, counted from one.
pub type Lines = RangeInclusive<usize>;

/// A function with more lines than this is shown only in part.
pub const LONGEST_FUNCTION: usize = 100;

/// The structure of one file.
pub struct Outline {
    pub functions: Vec<Function>,
    file: File,
    statements: Vec<Lines>,
}

impl Outline {
    pub fn of(source: &str) -> Outline {
        let file = File::new("", source);
        Outline {
            functions: functions(&without_tests(source)),
            statements: statements(&file),
            file,
        }
    }

    /// The function around a line. If it is too long, the largest statement or match arm that fits.
    pub fn around(&self, line: usize) -> Lines {
        let fits = |lines: &&Lines| {
            lines.contains(&line) && lines.end() - lines.start() < LONGEST_FUNCTION
        };
        let mut functions = self.functions.iter().map(|function| &function.lines);
        let found = functions
            .find(fits)
            .or_else(|| self.statements.iter().rfind(fits));
        found.cloned().unwrap_or(line..=line)
    }

    /// The match arms or statements within these lines that have this variant in their pattern.
    pub fn arms(&self, lines: &Lines, variant: &str) -> Vec<Lines> {
        let is_inside = |arm: &Lines| arm.start() > lines.start() && arm.end() <= lines.end();
        let handles_variant = |arm: &Lines| {
            let first_line = self.words_in(&(*arm.start()..=*arm.start()));
            let mut pattern = first_line.iter().take_while(|it| !["=", "."].contains(it));
            pattern.any(|word| *word == variant) && self.words_in(arm).contains(&"=")
        };
        let arms = self.statements.iter().cloned();
        arms.filter(is_inside).filter(handles_variant).collect()
    }

    /// The names of the functions that these lines can call.
    pub fn calls(&self, lines: &Lines) -> Vec<&str> {
        let words = self.words_in(lines);
        let is_call = |triple: &&[&str]| triple[0] != "fn" && triple[2] == "(";
        let calls = words.windows(3).filter(is_call);
        calls.map(|triple| triple[1]).collect()
    }

    fn words_in(&self, lines: &Lines) -> Vec<&str> {
        let tokens = self.file.tokens_on(lines);
        tokens.map(|at| self.file.token(at)).collect()
    }
}

/// The statements, match arms and list items at all depths, inner ones before outer ones.
fn statements(file: &File) -> Vec<Lines> {
    let mut found = Vec::new();
    // The first line of the current statement, and those of the statements around it.
    let (mut start, mut outer) = (None, Vec::new());

    for at in file.all() {
        let (token, line) = (file.token(at), file.line(at));
        if matches!(token, "}" | ")" | "]") {
            found.extend(start.map(|start| start..=file.line(at - 1)));
            start = outer.pop();
        }
        let first = *start.get_or_insert(line);
        let continues = match file.token(at + 1) {
            "" => false,
            "else" | "." | "|" | "=" => true,
            _ => file.line(at + 1) == line,
        };

        if matches!(token, "{" | "(" | "[") {
            outer.push(first);
            start = None;
        } else if matches!(token, ";" | ",") || token == "}" && !continues {
            found.push(first..=line);
            start = None;
        }
    }
    found.dedup();
    found
}
