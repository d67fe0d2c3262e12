//! Finds the files in a submission that change how its code builds at home. Grading ignores them.

use std::fs;

use toml_edit::DocumentMut;

use super::contents::{Contents, Entry};
use super::copies::is_same_code;
use course::error::Result;
use course::model::{Course, Exercise};
use sandbox::given::{build_settings, contract};

/// What an exercise is built with in a class.
pub struct BuildFiles {
    /// The files of the contract, by their paths relative to `src`.
    pub contract: Vec<(String, String)>,
    manifest: DocumentMut,
}

impl BuildFiles {
    pub fn of(course: &Course, exercise: &Exercise) -> Result<BuildFiles> {
        let as_text = |(name, bytes): (String, Vec<u8>)| {
            let text = String::from_utf8_lossy(&bytes).into_owned();
            (name.replacen("src/", "", 1), text)
        };
        // Grading itself reports a manifest that cannot be read.
        let manifest = fs::read_to_string(course.code_owner(exercise).folder.join("Cargo.toml"));
        Ok(BuildFiles {
            contract: contract(course, exercise)?
                .into_iter()
                .map(as_text)
                .collect(),
            manifest: manifest.unwrap_or_default().parse().unwrap_or_default(),
        })
    }

    /// The path of a file that the submission has in another version, beside the program at `main`.
    pub fn changed(&self, contents: &Contents, main: &str) -> Option<String> {
        let source = &main[..main.rfind('/').map_or(0, |slash| slash + 1)];
        let package = source.strip_suffix("src/").unwrap_or(source);
        let text = |path: String| match contents.entries.get(&path)? {
            Entry::Text(text) => Some((path, text)),
            _ => None,
        };

        let contract = self.contract.iter().find_map(|(name, original)| {
            text(format!("{source}{name}")).filter(|(_, text)| !is_same_code(text, original))
        });
        let manifest = text(format!("{package}Cargo.toml")).filter(|(_, text)| {
            let own = text.parse().map(|own| build_settings(&own));
            own.is_ok_and(|own| own != build_settings(&self.manifest))
        });
        let script = text(format!("{package}build.rs"));
        contract.or(manifest).or(script).map(|(path, _)| path)
    }
}
