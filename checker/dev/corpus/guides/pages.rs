//! Reads the pages of a guided path, independently of the checker's own reader.

use std::collections::BTreeSet;

use course::model::Exercise;
use testkit::root;

use crate::verdict::{COURSE, exercise, read};

/// Shorter bold text is a label, such as "Check."
const SHORTEST_RULE: usize = 4;

/// The words with which a step says that it is optional.
const OPTIONAL: &str = "No scenario requires this step";

pub struct Page {
    /// Its file name.
    pub name: String,
    pub text: String,
    /// The number of its milestone, and that milestone.
    pub milestone: usize,
    pub exercise: &'static Exercise,
    pub rules: Vec<BoldText>,
}

pub struct BoldText {
    pub words: String,
    pub assertions: Vec<String>,
    /// Whether its paragraph says that it is only advice.
    pub is_advice: bool,
}

impl Page {
    pub fn read(path: &str, milestone: usize) -> Page {
        let name = format!("{path}-{milestone}.md");
        let text = read(&root().join("book/src/database").join(&name));
        let steps = text.split("\n## ").filter(|it| it.starts_with("Step"));
        let paragraphs = steps.flat_map(|step| step.split("\n\n"));
        Page {
            rules: paragraphs.flat_map(rules_in).collect(),
            exercise: COURSE.sharing_code(exercise("database"))[milestone - 1],
            milestone,
            name,
            text,
        }
    }

    /// The tests that a reader can copy, except for those of optional steps.
    pub fn tests(&self) -> impl Iterator<Item = &str> {
        let sections = self.text.split("\n## ");
        sections
            .filter(|section| !section.contains(OPTIONAL))
            .flat_map(tests_in)
    }

    /// The tests of the optional steps.
    pub fn optional_tests(&self) -> impl Iterator<Item = &str> {
        let sections = self.text.split("\n## ");
        sections
            .filter(|section| section.contains(OPTIONAL))
            .flat_map(tests_in)
    }
}

pub fn tests_in(section: &str) -> impl Iterator<Item = &str> {
    section.split("<!-- test -->").skip(1).map(|rest| {
        let (_, code) = rest.split_once("```rust,ignore\n").unwrap();
        code.split_once("```").unwrap().0
    })
}

fn rules_in(paragraph: &str) -> Vec<BoldText> {
    let paragraph = Vec::from_iter(paragraph.split_whitespace()).join(" ");
    let parts = Vec::from_iter(paragraph.split("**").skip(1));
    let mut rules = Vec::new();
    for pair in parts.as_chunks::<2>().0 {
        let comment = pair[1].strip_prefix("<!-- asserted: ");
        let names = comment.map(|rest| rest.split_once(" -->").unwrap().0.split(", "));
        rules.push(BoldText {
            words: pair[0].to_owned(),
            assertions: names.into_iter().flatten().map(str::to_owned).collect(),
            is_advice: paragraph.contains("only advice"),
        });
    }
    rules.retain(|rule| rule.words.split(' ').count() >= SHORTEST_RULE);
    rules
}

/// The names of the assertions in code or pseudocode, sorted.
pub fn assertion_names(text: &str) -> Vec<String> {
    let mut names = BTreeSet::new();
    for form in ["true", "agreed", "monotonic", "quorum"] {
        for arguments in text.split(&format!("assert_{form}(")).skip(1) {
            let name = arguments.trim_start().strip_prefix('"');
            names.extend(name.and_then(|rest| Some(rest.split_once('"')?.0.to_owned())));
        }
    }
    Vec::from_iter(names)
}
