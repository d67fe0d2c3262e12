//! Finds the files that a list of patterns names.

use anyhow::{Context, Result, ensure};
use std::collections::{BTreeMap, BTreeSet};

/// Paths relative to the root, as git prints them.
pub type Files = BTreeSet<String>;
/// Lists of patterns, by name.
pub type Sets = BTreeMap<String, Vec<String>>;

pub struct Patterns {
    pub sets: Sets,
    files: Files,
    found: BTreeMap<String, Files>,
}

impl Patterns {
    pub fn new(files: Files, sets: Sets) -> Self {
        let found = BTreeMap::new();
        Patterns { sets, files, found }
    }

    pub fn exercises(&self) -> impl Iterator<Item = &str> {
        self.sets
            .keys()
            .filter_map(|it| it.strip_prefix("exercise:"))
    }

    pub fn find(&mut self, patterns: &[String]) -> Result<Files> {
        let mut files = Files::new();
        for pattern in patterns {
            if let Some(excluded) = pattern.strip_prefix('!') {
                let excluded = self.find_one(excluded)?;
                files.retain(|file| !excluded.contains(file));
            } else if let Some(optional) = pattern.strip_prefix('?') {
                files.append(&mut self.matching(optional)?);
            } else {
                files.append(&mut self.find_one(pattern)?);
            }
        }
        Ok(files)
    }

    fn find_one(&mut self, pattern: &str) -> Result<Files> {
        if let Some(files) = self.found.get(pattern) {
            return Ok(files.clone());
        }
        let files = match pattern.strip_prefix('@') {
            Some(name) => {
                // Removing it turns a cycle into an error.
                let set = self.sets.remove(name);
                let problem = || format!("the set `{name}` does not exist, or contains itself");
                self.find(&set.with_context(problem)?)?
            }
            None => self.matching(pattern)?,
        };
        ensure!(
            !files.is_empty(),
            "`{pattern}` matches no file; correct it or remove it"
        );
        self.found.insert(pattern.to_owned(), files.clone());
        Ok(files)
    }

    fn matching(&self, pattern: &str) -> Result<Files> {
        let below = if pattern.ends_with('/') { "**" } else { "" };
        let glob = glob::Pattern::new(&format!("{pattern}{below}"))
            .with_context(|| format!("`{pattern}` is not a valid pattern"))?;
        let options = glob::MatchOptions {
            require_literal_separator: true,
            ..glob::MatchOptions::new()
        };
        let start = pattern.split(['*', '?', '[']).next().unwrap_or_default();
        let candidates = self.files.range(start.to_owned()..);
        Ok(candidates
            .take_while(|file| file.starts_with(start))
            .filter(|file| glob.matches_with(file, options))
            .cloned()
            .collect())
    }
}
