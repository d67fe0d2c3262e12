//! Reads text files, and reports problems that do not depend on their contents.

use std::fs::{self, File};
use std::io::{ErrorKind, Read};
use std::path::Path;

use super::problem::{Code, Problem};
use super::source::{Source, position};

const RESTORE: &str = "restore it from git or from a fresh copy of the course";
const FOLDER: &str =
    "move it away and restore the file from git or from a fresh copy of the course";
const PERMISSION: &str = "check its permissions and those of the folders above it";

impl Source {
    /// Reads `path`, which can have at most `limit` bytes. Error messages call it `name`.
    ///
    /// CRLF becomes LF, as it does for the compiler: git, an archive or an editor may have changed the line breaks of any file.
    ///
    /// # Errors
    /// If it is missing, not a file, unreadable, too large, or not UTF-8.
    pub fn read(path: &Path, name: &str, limit: u64) -> Result<Source, Problem> {
        let mut source = Source::read_verbatim(path, name, limit)?;
        if source.text.contains('\r') {
            source.text = source.text.replace("\r\n", "\n").into();
        }
        Ok(source)
    }

    /// Like [`Source::read`], but keeps the line breaks.
    ///
    /// # Errors
    /// Like [`Source::read`].
    pub fn read_verbatim(path: &Path, name: &str, limit: u64) -> Result<Source, Problem> {
        let problem = |code, message: String, help: &str| {
            Problem::new(code, message).in_file(name).help(help)
        };
        let failed = |error: std::io::Error| match error.kind() {
            ErrorKind::NotFound => problem(
                Code::FileMissing,
                format!("`{name}` does not exist"),
                RESTORE,
            ),
            ErrorKind::IsADirectory => problem(
                Code::NotAFile,
                format!("`{name}` is a folder, not a file"),
                FOLDER,
            ),
            _ => problem(
                Code::Unreadable,
                format!("`{name}` cannot be read: {error}"),
                PERMISSION,
            ),
        };
        // Check this before opening it: opening a pipe would wait for a writer.
        let metadata = fs::metadata(path).map_err(failed)?;
        if metadata.is_dir() {
            return Err(failed(ErrorKind::IsADirectory.into()));
        }
        if !metadata.is_file() {
            let message = format!("`{name}` is not a regular file");
            return Err(problem(Code::NotAFile, message, FOLDER));
        }
        let mut file = File::open(path).map_err(failed)?;
        let mut bytes = Vec::new();
        file.by_ref()
            .take(limit + 1)
            .read_to_end(&mut bytes)
            .map_err(failed)?;
        if bytes.len() as u64 > limit {
            let message = format!("`{name}` is larger than {} KiB", limit / 1024);
            return Err(problem(
                Code::TooLarge,
                message,
                "check that it is the right file, or shorten it",
            ));
        }
        match String::from_utf8(bytes) {
            Ok(text) => Ok(Source::new(name, &text)),
            Err(error) => Err(not_utf8(
                name,
                error.as_bytes(),
                error.utf8_error().valid_up_to(),
            )),
        }
    }
}

fn not_utf8(name: &str, bytes: &[u8], valid_up_to: usize) -> Problem {
    let utf16 = bytes.starts_with(&[0xff, 0xfe]) || bytes.starts_with(&[0xfe, 0xff]);
    let message = if utf16 {
        format!("`{name}` is UTF-16, not UTF-8")
    } else {
        let valid = String::from_utf8_lossy(&bytes[..valid_up_to]);
        let (line, column) = position(&valid, valid.len());
        format!(
            "`{name}` is not UTF-8: byte 0x{:02x} at {line}:{column} is invalid",
            bytes[valid_up_to]
        )
    };
    Problem::new(Code::NotUtf8, message)
        .in_file(name)
        .help("save it as UTF-8; every editor has a setting for it")
}
