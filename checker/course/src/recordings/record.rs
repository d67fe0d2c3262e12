//! Reads the record of a suite while the suite writes it. See [`formats::record`] for its contents.
//!
//! A record is valid only if it is complete: it has the right first line and one last line, both with the right token, no
//! unreadable lines between them, and nothing after them.

use std::fmt;
use std::fs::File;
use std::io::{self, BufRead, Read};
use std::path::PathBuf;

use formats::record::{Effort, Invocation, Line, Notes, RECORD_FORMAT, Verdict};

use super::migrations::{RECORD_FORMAT_1, migrate_line, migrated};

/// The formats that this version reads.
const FORMATS: [u32; 2] = [RECORD_FORMAT_1, RECORD_FORMAT];

/// The maximum size of a record, more than any suite needs. Anything beyond it is not read.
const LIMIT: u64 = 256 * 1024 * 1024;

/// The start of the line that a suite writes before each callback. There can be millions of these lines and only the last
/// one matters, so they are not parsed immediately.
const ENTERING: &[u8] = br#"{"line":"entering""#;

/// The line that a suite writes after each callback. There are just as many of these.
const LEFT: &[u8] = br#"{"line":"left"}"#;

/// The start of the line that a suite writes before each run.
const PROGRESS: &[u8] = br#"{"line":"progress""#;

/// The progress of a scenario.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Reached {
    /// The number of runs done.
    pub done: u64,
    /// The total number of runs; zero until the suite has reported it.
    pub of: u64,
    /// The number of explored states, and the number of steps from the start to the farthest one.
    pub explored: (u64, u32),
}

/// The last line of a record.
#[derive(Clone, Debug, PartialEq)]
pub struct Finished {
    /// The verdict.
    pub verdict: Verdict,
    /// The effort it took, such as the number of runs.
    pub effort: Effort,
    /// What the suite reports beside the verdict.
    pub notes: Notes,
}

/// Why a record is not valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// The first line does not open a record.
    NotOpened,
    /// It has another format.
    Format(u32),
    /// It is the record of another test.
    Scenario(String),
    /// A token is wrong.
    Token,
    /// This line, counted from one, cannot be read.
    Unreadable(u64),
    /// It ends in the middle of a line.
    CutShort,
    /// There is something after the verdict.
    Continued,
    /// It is opened twice.
    OpenedTwice,
    /// It is too long.
    TooLong,
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Flaw::NotOpened => f.write_str("its record has an unexpected first line"),
            Flaw::Format(format) => write!(
                f,
                "its record has format {format}, but this checker reads format {RECORD_FORMAT}: \
                 both must come from the same checkout"
            ),
            Flaw::Scenario(name) => write!(f, "its record is for another test, `{name}`"),
            Flaw::Token => {
                f.write_str("its record was written by another process: the token is wrong")
            }
            Flaw::Unreadable(line) => write!(f, "line {line} of its record cannot be read"),
            Flaw::CutShort => f.write_str("its record ends in the middle of a line"),
            Flaw::Continued => f.write_str("its record continues after the verdict"),
            Flaw::OpenedTwice => f.write_str("its record was opened twice"),
            Flaw::TooLong => write!(f, "its record grew beyond {} MiB", LIMIT >> 20),
        }
    }
}

/// A record that is being written.
#[derive(Debug)]
pub struct Record {
    path: PathBuf,
    token: String,
    scenario: String,
    file: Option<File>,
    read: u64,
    lines: u64,
    pending: Vec<u8>,
    entering: Vec<u8>,
    opened: bool,
    /// Whether its first line gives an earlier format.
    needs_migration: bool,
    /// The progress of the suite.
    pub reached: Reached,
    /// The verdict, if it has been reached.
    pub finished: Option<Finished>,
    /// The first problem with the record, if any.
    pub flaw: Option<Flaw>,
}

impl Record {
    /// A reader for the record that the test `scenario` will write to `path`, signed with `token`.
    pub fn new(path: PathBuf, token: String, scenario: String) -> Record {
        Record {
            path,
            token,
            scenario,
            file: None,
            read: 0,
            lines: 0,
            pending: Vec::new(),
            entering: Vec::new(),
            opened: false,
            needs_migration: false,
            reached: Reached::default(),
            finished: None,
            flaw: None,
        }
    }

    /// Reads what was added since the last call. Returns whether there was anything.
    pub fn read_on(&mut self) -> io::Result<bool> {
        if self.file.is_none() {
            match File::open(&self.path) {
                Ok(file) => self.file = Some(file),
                Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
                Err(error) => return Err(error),
            }
        }
        let Some(file) = &mut self.file else {
            return Ok(false);
        };
        if self.read > LIMIT {
            return Ok(false);
        }
        let before = self.pending.len();
        let added = file
            .take(LIMIT + 1 - self.read)
            .read_to_end(&mut self.pending)? as u64;
        self.read += added;
        if self.read > LIMIT {
            self.flaw = Some(Flaw::TooLong);
        }
        // Only the new bytes can contain the end of a line.
        if let Some(end) = self.pending[before..]
            .iter()
            .rposition(|byte| *byte == b'\n')
        {
            let rest = self.pending.split_off(before + end + 1);
            let whole = std::mem::replace(&mut self.pending, rest);
            let mut lines = lines_of(&whole).peekable();
            while let Some(line) = lines.next() {
                match lines.peek() {
                    // There are thousands of these, and only the last one matters.
                    Some(next) if line.starts_with(PROGRESS) && next.starts_with(PROGRESS) => {
                        self.lines += 1;
                    }
                    _ => self.take_in(line),
                }
            }
        }
        Ok(added > 0)
    }

    /// Call this when the suite has ended, after a last [`Record::read_on`].
    pub fn close(&mut self) {
        if !self.pending.is_empty() {
            self.note(if self.finished.is_some() {
                Flaw::Continued
            } else {
                Flaw::CutShort
            });
        }
    }

    /// Whether the suite has opened the record.
    pub fn is_opened(&self) -> bool {
        self.opened
    }

    /// Whether the suite has written nothing.
    pub fn is_empty(&self) -> bool {
        self.read == 0
    }

    /// The callback that was entered last and has not returned, if the suite recorded it.
    pub fn entering(&self) -> Option<Invocation> {
        match self.parse_line(&self.entering)? {
            Line::Entering(invocation) => Some(invocation),
            _ => None,
        }
    }

    fn parse_line(&self, line: &[u8]) -> Option<Line> {
        if !self.needs_migration {
            return parse(line);
        }
        parse(migrated(str::from_utf8(line).ok()?, migrate_line)?.as_bytes())
    }

    fn take_in(&mut self, line: &[u8]) {
        self.lines += 1;
        if self.flaw.is_some() {
            return;
        }
        if self.finished.is_some() {
            return self.note(Flaw::Continued);
        }
        if self.opened && line.starts_with(ENTERING) {
            self.entering.clear();
            self.entering.extend_from_slice(line);
            return;
        }
        if self.opened && line == LEFT {
            self.entering.clear();
            return;
        }
        let parsed = match self.parse_line(line) {
            Some(parsed) => parsed,
            None if !self.opened => {
                return self.note(other_format(line).unwrap_or(Flaw::NotOpened));
            }
            None => return self.note(Flaw::Unreadable(self.lines)),
        };
        match parsed {
            Line::Started { .. } if self.opened => self.note(Flaw::OpenedTwice),
            Line::Started { format, .. } if !FORMATS.contains(&format) => {
                self.note(Flaw::Format(format))
            }
            Line::Started { token, .. } if token != self.token => self.note(Flaw::Token),
            Line::Started { scenario, .. } if scenario != self.scenario => {
                self.note(Flaw::Scenario(scenario))
            }
            Line::Started { format, .. } => {
                self.opened = true;
                self.needs_migration = format == RECORD_FORMAT_1;
            }
            _ if !self.opened => self.note(Flaw::NotOpened),
            Line::Progress { done, of } => {
                self.reached = Reached {
                    done,
                    of,
                    ..Reached::default()
                }
            }
            Line::Running => {}
            Line::Exploring { states, steps, .. } => self.reached.explored = (states, steps),
            Line::Entering(_) => self.entering = line.to_vec(),
            Line::Left => self.entering.clear(),
            Line::Finished { token, .. } if token != self.token => self.note(Flaw::Token),
            Line::Finished {
                verdict,
                effort,
                notes,
                ..
            } => {
                self.finished = Some(Finished {
                    verdict: *verdict,
                    effort,
                    notes: *notes,
                });
            }
        }
    }

    fn note(&mut self, flaw: Flaw) {
        self.flaw.get_or_insert(flaw);
    }
}

/// All other JSON is read from text. `from_slice` would add a second parser to the first build.
fn parse<T: serde::de::DeserializeOwned>(line: &[u8]) -> Option<T> {
    serde_json::from_str(str::from_utf8(line).ok()?).ok()
}

/// The first line of a record can be different in another version, except for the format number.
fn other_format(line: &[u8]) -> Option<Flaw> {
    let value: serde_json::Value = parse(line)?;
    let format = u32::try_from(value.get("format")?.as_u64()?).ok()?;
    (!FORMATS.contains(&format)).then_some(Flaw::Format(format))
}

/// The lines of a text that ends with a line break. A line can have megabytes, and unlike `split`,
/// `skip_until` is fast even in an unoptimized build.
fn lines_of(mut text: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let start = text;
        let length = text.skip_until(b'\n').ok()?;
        start[..length].strip_suffix(b"\n")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    const STARTED: &str = r#"{"line":"started","format":2,"token":"t0k","scenario":"s"}"#;
    const PASSED: &str = r#"{"line":"finished","token":"t0k","verdict":{"outcome":"passed"},"effort":{"schedules":0,"seeds":9,"shrinks":0,"events":0,"messages":0}}"#;

    fn read(text: &str) -> Record {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        let mut record = Record::new(file.path().into(), "t0k".into(), "s".into());
        // In small pieces, as a suite would write it.
        for piece in text.as_bytes().chunks(7) {
            file.write_all(piece).unwrap();
            assert!(record.read_on().unwrap());
        }
        record.close();
        record
    }

    #[test]
    fn a_whole_record_is_believed() {
        let record = read(&format!(
            "{STARTED}\n{{\"line\":\"progress\",\"done\":3,\"of\":9}}\n{PASSED}\n"
        ));
        assert_eq!(
            (record.reached.done, record.reached.of, &record.flaw),
            (3, 9, &None)
        );
        let finished = record.finished.unwrap();
        assert_eq!(finished.verdict, Verdict::Passed);
    }

    #[test]
    fn every_flaw_is_seen() {
        let other = STARTED.replace("t0k", "forged");
        for (text, flaw) in [
            (format!("{PASSED}\n"), Flaw::NotOpened),
            ("hello\n".to_owned(), Flaw::NotOpened),
            (
                format!("{}\n", STARTED.replace(":2,", ":7,")),
                Flaw::Format(7),
            ),
            (
                "{\"line\":\"began\",\"format\":3}\n".to_owned(),
                Flaw::Format(3),
            ),
            (
                format!("{}\n", STARTED.replace(r#""s""#, r#""another""#)),
                Flaw::Scenario("another".into()),
            ),
            (format!("{other}\n{PASSED}\n"), Flaw::Token),
            (
                format!("{STARTED}\n{}\n", PASSED.replace("t0k", "forged")),
                Flaw::Token,
            ),
            (format!("{STARTED}\n%%\n{PASSED}\n"), Flaw::Unreadable(2)),
            (format!("{STARTED}\n{}", &PASSED[..40]), Flaw::CutShort),
            (format!("{STARTED}\n{PASSED}"), Flaw::CutShort),
            (format!("{STARTED}\n{PASSED}\n{PASSED}\n"), Flaw::Continued),
            (format!("{STARTED}\n{PASSED}\n{{"), Flaw::Continued),
            (
                format!("{STARTED}\n{STARTED}\n{PASSED}\n"),
                Flaw::OpenedTwice,
            ),
        ] {
            assert_eq!(read(&text).flaw, Some(flaw), "{text}");
        }
    }

    #[test]
    fn the_last_callback_entered_is_known() {
        let entering = r#"{"line":"entering","node":"n1","callback":"on_timer","with":"Tick","at":"5 ms","run":{"by":"script"}}"#;
        let record = read(&format!(
            "{STARTED}\n{}\n{entering}\n",
            entering.replace("n1", "n0")
        ));
        assert_eq!(record.entering().unwrap().node.unwrap(), "n1");
        assert_eq!(record.flaw, None);
    }

    #[test]
    fn a_callback_that_has_returned_is_not_to_blame() {
        let entering = r#"{"line":"entering","node":"n1","callback":"on_timer","with":"Tick","at":"5 ms","run":{"by":"script"}}"#;
        let left = serde_json::to_string(&Line::Left).unwrap();
        assert_eq!(left.as_bytes(), LEFT);
        let record = read(&format!("{STARTED}\n{entering}\n{left}\n"));
        assert_eq!(record.entering(), None);
        assert_eq!(record.flaw, None);
    }
}
