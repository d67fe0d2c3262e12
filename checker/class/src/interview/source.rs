//! Finds the lines of a student's code that handled a callback.

use std::collections::{BTreeMap, BTreeSet};

use formats::analysis::CallSite;
use story::timeline::Details;

use crate::submission::Work;
use checker::submission::code_path;
use course::model::Exercise;
use course::rust_source::modules::relative;

/// The lines above a call are shown with it, because they usually hold its condition.
const LINES_ABOVE: usize = 3;
/// How many lines of a handler are shown if it calls nothing.
const HANDLER_LINES: usize = 8;
/// The maximum number of lines per file.
const MOST_LINES: usize = 30;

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

    /// The lines at which the callback sent, replied, wrote or set timers. If there are none, the start of its handler.
    pub fn excerpts(&self, step: &Details) -> Vec<Excerpt> {
        let mut excerpts = Vec::new();
        for (file, text) in self.files() {
            let mut calls = BTreeMap::<usize, Vec<String>>::new();
            for site in step
                .call_sites
                .iter()
                .filter(|it| self.file_of(it) == Some(file))
            {
                let methods = calls.entry(site.line as usize).or_default();
                if !methods.contains(&site.method) {
                    methods.push(site.method.clone());
                }
            }
            let shown = calls
                .keys()
                .flat_map(|line| line.saturating_sub(LINES_ABOVE)..=*line);
            excerpts.extend(excerpt(file, text, shown.collect(), calls));
        }

        if excerpts.is_empty() {
            excerpts.extend(self.files().find_map(|(file, text)| {
                let first = handler(text, step)?;
                excerpt(
                    file,
                    text,
                    (first..first + HANDLER_LINES).collect(),
                    BTreeMap::new(),
                )
            }));
        }
        excerpts
    }
}

fn excerpt(
    file: &str,
    text: &str,
    shown: BTreeSet<usize>,
    mut calls: BTreeMap<usize, Vec<String>>,
) -> Option<Excerpt> {
    let has_room_for_context = shown.len() <= MOST_LINES;
    let mut lines = Vec::new();
    for (number, text) in (1..).zip(text.lines()) {
        let calls = calls.remove(&number).unwrap_or_default();
        if !calls.is_empty() || has_room_for_context && shown.contains(&number) {
            let text = text.to_owned();
            lines.push(SourceLine {
                number,
                text,
                calls,
            });
        }
    }
    lines.truncate(MOST_LINES);
    let file = file.to_owned();
    (!lines.is_empty()).then_some(Excerpt { file, lines })
}

/// The line at which a callback's input is matched, or else at which its method begins.
fn handler(text: &str, step: &Details) -> Option<usize> {
    let (method, variant) = step.handler.as_ref()?;
    let mut lines = (1..).zip(text.lines());
    let (start, _) = lines.find(|(_, line)| line.contains(&format!("fn {method}(")))?;

    let is_arm = |line: &str| {
        let after = line
            .split_once(&format!("::{variant}"))
            .filter(|(before, _)| !before.contains('.'));
        after.is_some_and(|(_, after)| !after.starts_with(char::is_alphanumeric))
    };
    let mut body = lines.take_while(|(_, line)| !line.contains("fn "));
    let arm = body.find(|(_, line)| !variant.is_empty() && is_arm(line));
    Some(arm.map_or(start, |(number, _)| number))
}
