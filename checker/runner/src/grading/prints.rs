//! Finds what the run of a story printed, between the [`MARK`]s in a suite's output, and adds it to the story.

use std::collections::BTreeMap;

use formats::record::{MARK, Story, signature};
use formats::trace::{EventKind, Note, Trace, TraceEvent};

use story::escape::visible;

/// How many bytes are kept of one callback's output, and of one run's.
const CALLBACK: usize = 2 * 1024;
const RUN: usize = 4 * 1024 * 1024;
/// A suite marks a few runs before it knows which one it tells.
const RUNS: usize = 16;
/// A mark is never longer.
const LONGEST_MARK: usize = 100;
/// A function's table gets this many lines, the last ones.
const LINES: usize = 12;

/// The bytes that a run printed, by the event of their callback. `None` stands for a function under test.
type Printed = BTreeMap<Option<usize>, Vec<u8>>;

/// Reads one output of a suite.
#[derive(Debug, Default)]
pub struct Prints {
    /// The mark that is being read.
    mark: Option<Vec<u8>>,
    /// What the output belongs to, if it is wanted.
    owner: Option<Option<usize>>,
    run: Printed,
    size: usize,
    /// The marked runs so far, with their signatures.
    runs: Vec<(String, Printed)>,
}

impl Prints {
    /// Takes in the next bytes.
    pub fn push(&mut self, mut bytes: &[u8]) {
        while !bytes.is_empty() {
            let end = if self.mark.is_some() {
                b'\n'
            } else {
                MARK.as_bytes()[0]
            };
            // Most output has no mark, and `contains` is fast even without optimization.
            let at = bytes
                .contains(&end)
                .then(|| bytes.iter().position(|byte| *byte == end))
                .flatten();
            let (piece, rest) = bytes.split_at(at.unwrap_or(bytes.len()));
            match &mut self.mark {
                Some(mark) => {
                    mark.extend(piece.iter().take(LONGEST_MARK.saturating_sub(mark.len())))
                }
                None => self.keep(piece),
            }
            if at.is_none() {
                return;
            }
            match self.mark.take() {
                Some(mark) => self.apply_mark(&String::from_utf8_lossy(&mark)),
                None => self.mark = Some(vec![end]),
            }
            bytes = &rest[1..];
        }
    }

    fn keep(&mut self, bytes: &[u8]) {
        let Some(owner) = self.owner.filter(|_| !bytes.is_empty() && self.size < RUN) else {
            return;
        };
        let kept = self.run.entry(owner).or_default();
        if owner.is_some() {
            let bytes = &bytes[..bytes.len().min(CALLBACK - kept.len())];
            self.size += bytes.len();
            kept.extend_from_slice(bytes);
        } else {
            kept.extend_from_slice(bytes);
            kept.drain(..kept.len().saturating_sub(CALLBACK));
        }
    }

    fn apply_mark(&mut self, mark: &str) {
        let Some(word) = mark.strip_prefix(MARK) else {
            return;
        };
        self.owner = word.parse().ok().map(Some);
        if word == "begin" {
            (self.run, self.size, self.owner) = (Printed::new(), 0, Some(None));
        } else if let Some(signature) = word.strip_prefix("end ") {
            self.runs.drain(..self.runs.len().saturating_sub(RUNS));
            self.runs
                .push((signature.to_owned(), std::mem::take(&mut self.run)));
        }
    }
}

/// Adds what the run of `story` printed: as notes of its trace, or below the table of a function.
pub fn add(story: &mut Story, outputs: &[Prints]) {
    let wanted = signature(story.trace.as_ref());
    let runs = outputs.iter().filter_map(|output| {
        output
            .runs
            .iter()
            .rfind(|(signature, _)| *signature == wanted)
    });
    let mut lines: BTreeMap<Option<usize>, Vec<String>> = BTreeMap::new();
    for (owner, bytes) in runs.flat_map(|(_, printed)| printed) {
        lines
            .entry(*owner)
            .or_default()
            .extend(joined(&String::from_utf8_lossy(bytes)));
    }
    match &mut story.trace {
        Some(trace) => insert(trace, &lines),
        None => {
            let lines = lines.remove(&None).unwrap_or_default();
            let last = &lines[lines.len().saturating_sub(LINES)..];
            let shown = Vec::from_iter(last.iter().map(|line| {
                formats::label::shorten(&format!("● {}", Note::Printed(visible(line))), 78)
            }));
            story.diagram.extend_from_slice(&shown);
            if let Some(table) = &mut story.table {
                table.printed = shown;
            }
        }
    }
}

/// The lines of an output. `dbg!` spreads a value over many, which become one, and names a folder that the reader knows.
fn joined(output: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for line in output.lines().filter(|line| !line.trim().is_empty()) {
        let closes = line.trim_start().starts_with([')', ']', '}']);
        match lines.last_mut().filter(|last| {
            (closes || line.starts_with("    ")) && last.ends_with(['(', '[', '{', ','])
        }) {
            Some(last) => {
                if closes && last.ends_with(',') {
                    last.pop();
                }
                let is_tight =
                    last.ends_with(['(', '[']) || line.trim_start().starts_with([')', ']']);
                last.extend([if is_tight { "" } else { " " }, line.trim()]);
            }
            None => lines.push(
                match line
                    .split_once(".rs:")
                    .filter(|(path, _)| path.starts_with('['))
                {
                    Some((path, rest)) => format!(
                        "[{}.rs:{rest}",
                        path.rsplit(['/', '\\', '[']).next().unwrap_or(path)
                    ),
                    None => line.to_owned(),
                },
            ),
        }
    }
    lines
}

/// Inserts the lines after the events of their callbacks, and moves all references to events.
fn insert(trace: &mut Trace, lines: &BTreeMap<Option<usize>, Vec<String>>) {
    let mut moved = Vec::new();
    for (index, event) in std::mem::take(&mut trace.events).into_iter().enumerate() {
        moved.push(trace.events.len());
        let (at, node) = (event.at, event.node);
        trace.events.push(event);
        trace.events.extend(
            lines.get(&Some(index)).into_iter().flatten().map(|text| {
                TraceEvent::new(at, node, EventKind::Note(Note::Printed(text.clone())))
            }),
        );
    }
    let causes = trace
        .messages
        .iter_mut()
        .filter_map(|message| message.cause.as_mut());
    let spans = trace
        .spans
        .iter_mut()
        .flat_map(|span| [&mut span.events_before, &mut span.events_until]);
    for index in causes.chain(spans) {
        *index = moved.get(*index).copied().unwrap_or(trace.events.len());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_found_wherever_the_output_is_cut() {
        let output = format!(
            "another run\n{MARK}begin\n{MARK}3\nno line break{MARK}-\nthe check\n{MARK}7\none\ntwo\n{MARK}end 9 2 50\nlater\n"
        );
        for size in [1, 5, 1000] {
            let mut prints = Prints::default();
            output
                .as_bytes()
                .chunks(size)
                .for_each(|piece| prints.push(piece));
            let printed = Printed::from([
                (Some(3), b"no line break".into()),
                (Some(7), b"one\ntwo\n".into()),
            ]);
            assert_eq!(prints.runs, [("9 2 50".to_owned(), printed)]);
        }
    }

    #[test]
    fn a_value_of_dbg_takes_one_line() {
        let output = "[a/src/lib.rs:9:5] self.last = Some(\n    Pair {\n        list: [\n            1,\n        ],\n    },\n)\ndone\n";
        assert_eq!(
            joined(output),
            ["[lib.rs:9:5] self.last = Some(Pair { list: [1] })", "done"]
        );
    }
}
