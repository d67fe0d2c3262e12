//! Finds the lines of a student's code that handled a callback.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use formats::analysis::CallSite;
use story::timeline::Details;

use super::outline::{Lines, Outline};
use crate::submission::Work;
use checker::submission::code_path;
use course::model::Exercise;
use course::rust_source::modules::relative;

/// Beyond this many lines per answer, only the lines with effects are added.
const MOST_LINES: usize = 250;
/// Functions that may not have run are added only up to this many lines per answer.
const MOST_LINES_WITH_HELPERS: usize = 160;

/// Some lines of one file.
pub struct Excerpt {
    /// The file's path, relative to `src`.
    pub file: String,
    /// The lines in their order. They need not be consecutive.
    pub lines: Vec<SourceLine>,
}

/// A line of code.
pub struct SourceLine {
    /// Counted from one.
    pub number: usize,
    pub text: String,
    /// The methods of the context that the callback called here, such as `send`.
    pub calls: Vec<String>,
}

/// A student's files.
pub struct Code<'c> {
    work: &'c Work,
    /// The exercise's `src`, as the compiler reports it.
    folder: String,
}

impl<'c> Code<'c> {
    pub fn new(exercise: &Exercise, work: &'c Work) -> Code<'c> {
        let folder = format!("{}/src", code_path(exercise));
        Code { work, folder }
    }

    fn files(&self) -> impl Iterator<Item = (&'c str, &'c str)> + use<'c> {
        let others = self
            .work
            .others
            .iter()
            .map(|(file, text)| (&**file, &**text));
        [("lib.rs", &*self.work.root)].into_iter().chain(others)
    }

    /// The student's file that has this call site; `None` if it is in the contract or the suite.
    pub fn file_of(&self, site: &CallSite) -> Option<&'c str> {
        let wanted = relative(&self.folder, &site.file);
        self.files().map(|(file, _)| file).find(|it| *it == wanted)
    }

    /// The code behind a callback, with the lines at which it sent, replied, wrote or set timers.
    pub fn excerpts(&self, step: &Details) -> Vec<Excerpt> {
        let mut files = Vec::from_iter(self.files().map(|(name, text)| File::new(name, text)));
        for site in &step.call_sites {
            let name = self.file_of(site);
            if let Some(file) = files.iter_mut().find(|file| Some(file.name) == name) {
                let methods = file.effects.entry(site.line as usize).or_default();
                methods.insert(site.method.clone());
            }
        }

        let (method, variant) = step.handler.clone().unwrap_or_default();
        let shown = select(&files, method, &variant);
        let excerpts = files.iter().map(|file| file.excerpt(&shown));
        excerpts
            .filter(|excerpt| !excerpt.lines.is_empty())
            .collect()
    }
}

struct File<'c> {
    name: &'c str,
    text: &'c str,
    outline: Outline,
    /// The methods of the context that the callback called, by line.
    effects: BTreeMap<usize, BTreeSet<String>>,
}

/// File names and line numbers.
type Shown<'c> = BTreeSet<(&'c str, usize)>;

impl<'c> File<'c> {
    fn new(name: &'c str, text: &'c str) -> File<'c> {
        File {
            name,
            text,
            outline: Outline::of(text),
            effects: BTreeMap::new(),
        }
    }

    /// Adds all of these lines, or none if that would exceed the limit. Returns whether they fit.
    fn show(&self, lines: Lines, shown: &mut Shown<'c>, limit: usize) -> bool {
        let lines = lines.map(|line| (self.name, line));
        let added = Vec::from_iter(lines.filter(|line| !shown.contains(line)));
        let fits = shown.len() + added.len() <= limit;
        if fits {
            shown.extend(added);
        }
        fits
    }

    fn excerpt(&self, shown: &Shown<'c>) -> Excerpt {
        let mut lines = Vec::new();
        for (number, text) in (1..).zip(self.text.lines()) {
            let calls = Vec::from_iter(self.effects.get(&number).into_iter().flatten().cloned());
            if !calls.is_empty() || shown.contains(&(self.name, number)) {
                lines.push(SourceLine {
                    number,
                    text: text.to_owned(),
                    calls,
                });
            }
        }
        Excerpt {
            file: self.name.to_owned(),
            lines,
        }
    }
}

/// Chooses the handler, the functions with effects, and then the functions that they can call.
/// A run does not record which condition decided, and it may be in any of these.
fn select<'c>(files: &[File<'c>], method: &str, variant: &str) -> Shown<'c> {
    let mut shown = Shown::new();
    let mut called = VecDeque::new();
    for (file, lines) in handlers(files, method, variant) {
        file.show(file.outline.around(*lines.start()), &mut shown, MOST_LINES);
        called.extend(file.outline.calls(&lines));
    }

    for file in files {
        for line in file.effects.keys() {
            if !shown.contains(&(file.name, *line)) {
                let lines = file.outline.around(*line);
                called.extend(file.outline.calls(&lines));
                file.show(lines, &mut shown, MOST_LINES);
            }
        }
    }

    let mut seen = BTreeSet::new();
    while let Some(name) = called.pop_front() {
        if !seen.insert(name) {
            continue;
        }
        for (file, lines) in named(files, name) {
            if file.show(lines.clone(), &mut shown, MOST_LINES_WITH_HELPERS) {
                called.extend(file.outline.calls(&lines));
            }
        }
    }
    shown
}

/// The match arms for a callback's input, or else all methods with the callback's name.
fn handlers<'f, 'c>(
    files: &'f [File<'c>],
    method: &str,
    variant: &str,
) -> Vec<(&'f File<'c>, Lines)> {
    let methods = named(files, method);
    let arms = Vec::from_iter(methods.iter().flat_map(|(file, lines)| {
        let arms = file.outline.arms(lines, variant);
        arms.into_iter().map(|arm| (*file, arm))
    }));
    if arms.is_empty() { methods } else { arms }
}

fn named<'f, 'c>(files: &'f [File<'c>], name: &str) -> Vec<(&'f File<'c>, Lines)> {
    let mut found = Vec::new();
    for file in files {
        let functions = file
            .outline
            .functions
            .iter()
            .filter(|function| function.name == name);
        found.extend(functions.map(|function| (file, function.lines.clone())));
    }
    found
}

#[cfg(test)]
mod tests {
    use super::super::outline::LONGEST_FUNCTION;
    use super::*;

    const NODE: &str = "fn is_new(id: u32) -> bool { id > 1 }
        fn store(ctx: &mut Ctx) {
            ctx.disk().sync();
        }
        fn unrelated() {}
        fn on_message() {
            match message {
                Message::Put { id } => {
                    if is_new(id) {
                        store(ctx);
                    }
                }
                Message::Get => { unrelated(); }
            }
        }";

    fn shown(text: &str, effect: Option<usize>) -> Vec<usize> {
        let mut file = File::new("lib.rs", text);
        file.effects
            .extend(effect.map(|line| (line, BTreeSet::new())));
        let shown = select(&[file], "on_message", "Put");
        shown.into_iter().map(|(_, line)| line).collect()
    }

    #[test]
    fn the_handler_and_its_helpers_are_shown_whole() {
        for effect in [Some(3), None] {
            assert_eq!(shown(NODE, effect), Vec::from_iter((1..=4).chain(6..=15)));
        }
    }

    #[test]
    fn a_long_handler_is_reduced_to_a_whole_arm() {
        let long = NODE.replace("unrelated();", &"unrelated();\n".repeat(LONGEST_FUNCTION));
        assert_eq!(shown(&long, Some(3)), Vec::from_iter((1..=4).chain(8..=12)));
    }

    #[test]
    fn incomplete_code_causes_no_panic() {
        for cut in 0..NODE.len() {
            shown(&NODE[..cut], Some(3));
            shown(&NODE[cut..], Some(3));
        }
    }
}
