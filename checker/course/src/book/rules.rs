//! Finds the rule of a guide that an assertion checks.
//!
//! A guide names the assertions in a comment, such as `<!-- asserted: stored, synced -->`. After
//! bold text, the comment marks that text as a rule. Anywhere else, it marks the sentence before it
//! as an invariant, which mistakes in other steps can break, too.
//!
//! Guides whose names differ only in their number form a *path*. Give each assertion's name one
//! comment per path.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use pulldown_cmark::{CowStr, Event, Tag, TagEnd};

use super::contents::Entry;
use super::links::PAGES;
use super::markdown::{events, names_in_comment, unique_anchor};
use super::{folds, guides};
use crate::model::{Course, Exercise};

/// A rule or an invariant, and where a guide states it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Its words, as a sentence.
    pub text: String,
    /// Whether it is an invariant.
    pub is_invariant: bool,
    /// The names of its assertions.
    pub assertions: Vec<String>,
    /// Its page.
    pub page: Entry,
    /// The section that contains it.
    pub section: Section,
    /// The line on which its comment is, counted from one.
    pub line: usize,
    /// The number of the last fold that begins before it, as a terminal counts them.
    pub fold: usize,
}

/// The part of a page below a heading of level two.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    /// The text of the heading.
    pub title: String,
    /// The anchor of the heading.
    pub anchor: String,
}

impl Rule {
    /// Its page and section without their subtitles: `Quorum path 7, step 2b`.
    pub fn place(&self) -> String {
        let short = |title: &str| title.split(':').next().unwrap_or_default().to_owned();
        let page = short(&self.page.title);
        match short(&self.section.title) {
            section if section.is_empty() => page,
            section => format!("{page}, {}", section.replacen("Step", "step", 1)),
        }
    }
}

/// The rule that the assertion with this name checks in the reader's `code`.
///
/// Two paths can use a name for different rules, so only the path that has the most of the code's
/// assertions counts. If there is no such path, nothing is known.
pub fn of_assertion(course: &Course, exercise: &Exercise, name: &str, code: &str) -> Option<Rule> {
    let mut paths = Vec::from_iter(by_path(course, exercise).into_values());
    let is_used = |name: &&String| code.contains(&format!("\"{name}\""));
    let used = |rules: &Vec<Rule>| {
        let names = rules.iter().flat_map(|rule| &rule.assertions);
        names.filter(is_used).count()
    };
    let most = paths.iter().map(used).max()?;
    paths.retain(|rules| used(rules) == most);

    let [rules] = &paths[..] else { return None };
    let checks = |rule: &&Rule| rule.assertions.iter().any(|other| other == name);
    rules.iter().find(checks).cloned()
}

/// The asserted rules of the guides to an exercise's project. The guides of one path have the same
/// file name, except for the number at its end.
pub fn by_path(course: &Course, exercise: &Exercise) -> BTreeMap<String, Vec<Rule>> {
    let milestones = course.sharing_code(exercise);
    let mut paths: BTreeMap<String, Vec<Rule>> = BTreeMap::new();
    for guide in guides::read(course) {
        let file = course.root.join(PAGES).join(&guide.page.path);
        if milestones.iter().any(|it| it.id == guide.milestone.id)
            && let Some((path, _)) = guide.page.path.rsplit_once('-')
            // A report must not fail because of a damaged page.
            && let Ok(bytes) = fs::read(file)
        {
            let rules = of_page(&guide.page, &String::from_utf8_lossy(&bytes));
            paths.entry(path.to_owned()).or_default().extend(rules);
        }
    }
    paths
}

fn of_page(page: &Entry, text: &str) -> Vec<Rule> {
    let mut rules = Vec::new();
    let (mut section, mut anchors) = (Section::default(), BTreeSet::new());
    let mut given_anchor = None;
    // The words of the current block so far, and where its latest bold text begins and ends.
    let (mut words, mut bold) = (String::new(), 0..0);
    for (event, span) in events(text) {
        match event {
            Event::Start(Tag::Heading { id, .. }) => {
                words.clear();
                given_anchor = id.map(CowStr::into_string);
            }
            Event::Start(Tag::Paragraph | Tag::Item | Tag::TableCell) => {
                (words, bold) = (String::new(), 0..0);
            }
            Event::End(TagEnd::Heading(level)) => {
                let given = given_anchor.take();
                let anchor = given.unwrap_or_else(|| unique_anchor(&words, &mut anchors));
                if level as usize == 2 {
                    let title = words.clone();
                    section = Section { title, anchor };
                }
            }
            Event::Start(Tag::Strong) => bold.start = words.len(),
            Event::End(TagEnd::Strong) => bold.end = words.len(),
            Event::Text(part) => words += &part,
            Event::Code(part) => words += &format!("`{part}`"),
            Event::SoftBreak | Event::HardBreak => words.push(' '),
            Event::InlineHtml(html) => {
                let Some(assertions) = names_in_comment(&html, "asserted:") else {
                    continue;
                };
                let before = words.trim_end();
                let is_invariant = bold.is_empty() || bold.end < before.len();
                let quoted = if is_invariant {
                    last_sentence(before)
                } else {
                    &words[bold.clone()]
                };
                rules.push(Rule {
                    text: as_sentence(quoted),
                    is_invariant,
                    assertions,
                    page: page.clone(),
                    section: section.clone(),
                    line: 1 + text[..span.start].matches('\n').count(),
                    fold: folds::count(&text[..span.start]),
                });
            }
            _ => {}
        }
    }
    rules
}

fn last_sentence(words: &str) -> &str {
    words.rsplit(". ").next().unwrap_or(words)
}

/// Bold text can begin or end in the middle of a sentence.
fn as_sentence(words: &str) -> String {
    let mut letters = words.trim_end_matches([' ', '.', ',', ':']).chars();
    let first = letters.next().map(char::to_uppercase);
    String::from_iter(first.into_iter().flatten().chain(letters).chain(['.']))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = "# Leader path 2: replication\n\n## Step 1a: Elect a leader\n\n\
        <details class=\"spoiler\">\n\nSo **a node votes\nonce per `term`,**<!-- asserted: vote, voted for --> always.\n\n\
        </details>\n\n## Step 3: Crash\n\n### A part\n\n<details class=\"spoiler design\">\n\n\
        **Invariant.** See above. A term has one leader.<!-- asserted: leader --> More.<!-- other -->\n\n\
        ```text\n**Not this.**<!-- asserted: code -->\n```\n\n</details>\n";

    fn rules(text: &str) -> Vec<Rule> {
        let page = Entry {
            path: "database/leader-2.md".to_owned(),
            title: "Leader path 2: replication".to_owned(),
        };
        of_page(&page, text)
    }

    #[test]
    fn a_comment_marks_bold_text_or_else_a_sentence() {
        for text in [PAGE, &PAGE.replace('\n', "\r\n")] {
            let [rule, invariant] = &rules(text)[..] else {
                panic!("{:?}", rules(text));
            };
            assert_eq!(rule.text, "A node votes once per `term`.");
            assert_eq!(rule.assertions, ["vote", "voted for"]);
            assert_eq!(rule.place(), "Leader path 2, step 1a");
            assert_eq!(rule.section.anchor, "step-1a-elect-a-leader");
            assert_eq!((rule.is_invariant, rule.line, rule.fold), (false, 8, 1));

            assert_eq!(invariant.text, "A term has one leader.");
            assert_eq!(invariant.place(), "Leader path 2, step 3");
            assert_eq!((invariant.is_invariant, invariant.fold), (true, 2));
        }
    }
}
