//! The texts in a submission, once they have been read.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Taken;
use super::file_kind::{is_document, is_root};

/// The entries of a submission.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Contents {
    /// The entries by their paths. An archive counts as a folder.
    pub(super) entries: BTreeMap<String, Entry>,
    /// What every exercise gets, if the submission could not be read to its end.
    pub(super) trouble: Option<Taken>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Entry {
    Text(String),
    /// It cannot be a program. The words follow its name.
    Other(Cow<'static, str>),
    /// It may hold anything, but cannot be read, for this reason.
    Closed(String),
}

impl Contents {
    /// Whether there is anything that looks like work, on any exercise.
    pub(super) fn has_code(&self) -> bool {
        self.code().next().is_some()
    }

    /// The texts that declare the contract.
    pub(super) fn code(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().filter_map(|(path, entry)| match entry {
            Entry::Text(text) if is_root(text) && !is_document(path, text) => Some(text.as_str()),
            _ => None,
        })
    }

    /// A hash of its texts and their paths.
    pub(super) fn digest(&self) -> String {
        let mut all = String::new();
        for (path, entry) in &self.entries {
            let text = if let Entry::Text(text) = entry {
                text
            } else {
                ""
            };
            all.extend([path, "\0", text, "\0"]);
        }
        sandbox::text::digest(all.as_bytes())
    }

    /// Whether one of its files has this text.
    pub(super) fn has(&self, wanted: &str) -> bool {
        let mut entries = self.entries.values();
        entries.any(|entry| matches!(entry, Entry::Text(text) if text == wanted))
    }
}
