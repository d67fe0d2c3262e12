//! The results that have left the gradebook. They are in two files that are only ever appended to.

use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use crate::ledger::{as_text, unwritable};
use crate::line::Line;
use course::error::{Error, Result};

/// One of the two files.
pub struct Log {
    path: PathBuf,
    /// What earlier runs have written, the oldest first.
    pub earlier: Vec<Line>,
    /// What this run has added.
    pub added: Vec<Line>,
}

impl Log {
    /// Reads the file. One that does not exist is empty.
    ///
    /// # Errors
    /// If it cannot be read, or is damaged. To take it for empty could bring back a result that was corrected or withdrawn.
    pub fn open(path: PathBuf) -> Result<Log> {
        let bytes = match fs::read(&path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            Err(error) => {
                let advice =
                    "Nothing was changed. Make the file readable, then run the command again.";
                return Err(Error::system(
                    format!("read `{}`", path.display()),
                    error,
                    advice,
                ));
            }
        };
        Ok(Log {
            earlier: parse(&path, &bytes)?,
            added: Vec::new(),
            path,
        })
    }

    /// Appends what this run has added.
    ///
    /// # Errors
    /// I/O errors.
    pub fn save(&self) -> Result<()> {
        if self.added.is_empty() {
            return Ok(());
        }
        let text: String = self.added.iter().map(as_text).collect();
        let append = || {
            let mut file = File::options().append(true).create(true).open(&self.path)?;
            // A killed run may have left half a line.
            file.write_all(format!("\n{text}").as_bytes())?;
            file.sync_data()
        };
        append().map_err(|error| unwritable(&self.path, error))
    }
}

/// The lines of a log. One that breaks off is skipped: its run was killed before it changed the gradebook.
fn parse(path: &Path, bytes: &[u8]) -> Result<Vec<Line>> {
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let mut lines = Vec::new();
    for (number, text) in (1..).zip(bytes.split(|byte| *byte == b'\n')) {
        // After a power failure, a file can end with zeros.
        let end = text.iter().rposition(|byte| *byte != 0);
        let text = text[..end.map_or(0, |last| last + 1)].trim_ascii_end();

        match serde_json::from_slice(text) {
            Ok(line) => lines.push(line),
            Err(error) if error.is_eof() => {}
            Err(error) => {
                return Err(Error::Usage(format!(
                    "{}:{number} is not a valid line of results: {error}\n\
                     Nothing was changed. Restore the file from a backup. If you delete the line\n\
                     instead, a result that was replaced or withdrawn may count again.",
                    path.display()
                )));
            }
        }
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::line::tests::line;

    #[test]
    fn half_a_line_is_skipped_wherever_it_breaks_off() {
        let (first, last) = (line("zoë", 10), line("bo", 2));
        let whole = as_text(&first);
        for end in 0..whole.len() - 1 {
            let bytes = [
                &whole.as_bytes()[..end],
                b"\0\0\n",
                as_text(&last).as_bytes(),
            ]
            .concat();
            assert_eq!(
                parse(Path::new("log"), &bytes).unwrap(),
                std::slice::from_ref(&last),
                "{end}"
            );
        }
    }

    #[test]
    fn a_log_that_is_damaged_or_cannot_be_read_is_an_error() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("log");
        assert!(Log::open(path.clone()).unwrap().earlier.is_empty());

        fs::write(&path, as_text(&line("ada", 1)) + "<<<<<<< HEAD\n").unwrap();
        let error = Log::open(path).err().unwrap().to_string();
        assert!(error.contains("log:2 is not a valid line"), "{error}");

        let error = Log::open(folder.path().to_owned())
            .err()
            .unwrap()
            .to_string();
        assert!(error.contains("could not read"), "{error}");
    }
}
