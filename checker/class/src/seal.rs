//! The course's secret and what is derived from it: hidden seeds, and seals that expose forged lines.
//!
//! A seal is the HMAC-SHA-256 (RFC 2104) of the line without its seal. Seeds and seals are computed for different
//! purposes, which are part of the input, so one reveals nothing about the other.

use std::path::Path;

use hmac::{Hmac, KeyInit, Mac};
use sandbox::text::hex;
use sha2::Sha256;

use super::line::Line;
use course::diagnostics::source::{Source, TEXT_LIMIT};
use course::error::{Error, Result};

/// The course's secret. It is never printed.
#[derive(Clone)]
pub struct Secret(Vec<u8>);

/// The minimum length of a secret, in bytes.
const LEAST: usize = 16;

impl Secret {
    /// Reads the secret from a file. Whitespace around it does not count.
    ///
    /// # Errors
    /// If the file cannot be read, or if the secret is too short.
    pub fn read(path: &Path) -> Result<Secret> {
        // The secret is not a file of the course, so it cannot be restored from a copy of the course.
        if !path.exists() {
            return Err(Error::Usage(format!(
                "the course secret `{}` does not exist\n\
                 Check the path. To start a term with a new secret, leave out `--course-secret`.",
                path.display()
            )));
        }
        // Other line breaks would give other seeds.
        let source = Source::read_verbatim(path, &path.to_string_lossy(), TEXT_LIMIT)?;
        let text = source.text.trim();
        if text.len() < LEAST {
            return Err(Error::Usage(format!(
                "the course secret in `{}` is too short: it needs at least {LEAST} characters\n\
                 Create one with `openssl rand -hex 32`, and keep it: the same secret gives the\nsame hidden seeds.",
                path.display()
            )));
        }
        Ok(Secret(text.as_bytes().to_vec()))
    }

    /// The word from which a student's hidden seeds for an exercise are derived. It depends on the student but not on
    /// the file, so handing in again draws no new seeds.
    pub fn seeds(&self, exercise: &str, student: &str) -> String {
        self.code("seeds", &[exercise.as_bytes(), student.as_bytes()])
    }

    /// The word from which the seeds of a confirmation are derived. It depends on the hash of the
    /// work, so patching the runs of one report gains nothing.
    pub fn confirmation_seeds(&self, exercise: &str, work: &str) -> String {
        self.code("confirmation", &[exercise.as_bytes(), work.as_bytes()])
    }

    /// The seal of a line. The seal that the line already has does not matter.
    pub fn seal(&self, line: &Line) -> String {
        let open = Line {
            seal: String::new(),
            ..line.clone()
        };
        // A line consists of texts, numbers and lists of them, all of which JSON can represent.
        let bytes = serde_json::to_vec(&open).unwrap_or_default();
        self.code("line", &[&bytes])
    }

    /// Whether the line was sealed with this secret and has not been changed since.
    pub fn has_sealed(&self, line: &Line) -> bool {
        self.seal(line) == line.seal
    }

    /// The seal of the attempts that are kept with the results.
    pub(crate) fn seal_attempts(&self, attempts: &impl serde::Serialize) -> String {
        let bytes = serde_json::to_vec(attempts).unwrap_or_default();
        self.code("attempts", &[&bytes])
    }

    fn code(&self, purpose: &str, parts: &[&[u8]]) -> String {
        // HMAC accepts keys of any length.
        let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(&self.0) else {
            return String::new();
        };
        for part in [purpose.as_bytes()].iter().chain(parts) {
            // The lengths distinguish `ab`, `c` from `a`, `bc`.
            mac.update(&(part.len() as u64).to_le_bytes());
            mac.update(part);
        }
        hex(&mac.finalize().into_bytes())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::super::line::tests::line;
    use super::*;
    use sandbox::text::digest;

    /// A secret.
    pub fn secret(text: &str) -> Secret {
        Secret(text.as_bytes().to_vec())
    }

    /// A line with its seal.
    pub fn sealed(secret: &Secret, mut line: Line) -> Line {
        line.seal = secret.seal(&line);
        line
    }

    #[test]
    fn a_seal_holds_for_one_line_and_one_secret() {
        let secret_of_ours = secret("ours, and long enough");
        let whole = sealed(&secret_of_ours, line("ada", 3));
        assert!(secret_of_ours.has_sealed(&whole));
        assert_eq!(whole.seal.len(), 64);
        assert!(!secret("theirs, and as long as").has_sealed(&whole));
        let changes: [fn(&mut Line); 5] = [
            |line| line.points = 10,
            |line| line.student = "eve".to_owned(),
            |line| line.basis.file = None,
            |line| line.ignored.push("x".to_owned()),
            |line| line.seal = String::new(),
        ];
        for change in changes {
            let mut changed = whole.clone();
            change(&mut changed);
            assert!(!secret_of_ours.has_sealed(&changed), "{changed:?}");
        }
    }

    #[test]
    fn seeds_are_everybodys_own_and_no_seals() {
        let secret = secret("ours, and long enough");
        let seeds = secret.seeds("ab", "c");
        assert_eq!(seeds, secret.seeds("ab", "c"));
        assert_ne!(seeds, secret.seeds("a", "bc"));
        assert_ne!(seeds, secret.seeds("ab", "d"));
        assert_ne!(secret.code("seeds", &[]), secret.code("line", &[]));
    }

    #[test]
    fn authentication_codes_are_those_of_the_standard() {
        // RFC 4231, test case 2, with the lengths that this program puts before each part.
        let code = secret("Jefe").code("", &[b"what do ya want for nothing?"]);
        let mut mac = Hmac::<Sha256>::new_from_slice(b"Jefe").unwrap();
        mac.update(&[0; 8]);
        mac.update(&28_u64.to_le_bytes());
        mac.update(b"what do ya want for nothing?");
        assert_eq!(code, hex(&mac.finalize().into_bytes()));
        assert_eq!(
            digest(b"abc"),
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
        );
    }

    #[test]
    fn a_secret_that_could_be_guessed_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("secret");
        std::fs::write(&path, "  fifteen letters \n\n").unwrap();
        let refused = Secret::read(&path).err().unwrap().to_string();
        assert!(
            refused.contains("is too short: it needs at least 16 characters"),
            "{refused}"
        );
        std::fs::write(&path, "  sixteen  letters\n").unwrap();
        assert_eq!(Secret::read(&path).unwrap().0, b"sixteen  letters");
        assert!(Secret::read(&folder.path().join("none")).is_err());
    }
}
