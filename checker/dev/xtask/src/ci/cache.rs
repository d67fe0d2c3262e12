//! Remembers which jobs have passed on this machine, and with which inputs.

use super::patterns::Files;
use super::table::{Job, Table};
use crate::files;
use anyhow::Result;
use std::collections::BTreeMap;
use std::env;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::PathBuf;
use xshell::{Shell, cmd};

/// Variables whose names start like this can change what a job checks.
const VARIABLES: [&str; 10] = [
    "CARGO_BUILD_",
    "CARGO_PROFILE_",
    "CARGO_UNSTABLE_",
    "CHROMIUM",
    "FAULTLINE_",
    "INSTA_",
    "RUSTFLAGS",
    "SCREENSHOTS",
    "SEED",
    "STEPS",
];

pub struct Cache<'a> {
    shell: &'a Shell,
    /// The fingerprint of each file when the run began.
    fingerprints: BTreeMap<String, String>,
    /// For each job outside the core, the file that exists if it has passed with these inputs.
    entries: BTreeMap<&'a str, PathBuf>,
}

impl<'a> Cache<'a> {
    pub fn open(shell: &'a Shell, table: &'a Table, files: &Files) -> Result<Self> {
        let fingerprints = fingerprints(shell, files)?;
        let compiler = cmd!(shell, "rustc -vV").read()?;
        let mut variables = BTreeMap::from_iter(env::vars_os());
        variables.retain(|name, _| {
            VARIABLES
                .iter()
                .any(|it| name.to_string_lossy().starts_with(it))
        });
        let folder = files::target(shell)?.join("ci/passed");
        let entry = |job: &'a Job| {
            let mut key = DefaultHasher::new();
            let tools = Vec::from_iter(job.needs.iter().map(|it| &table.tools[it]));
            let files = Vec::from_iter(
                job.reads
                    .iter()
                    .filter_map(|it| fingerprints.get_key_value(it)),
            );
            (&compiler, &variables, &job.run, &job.expect, tools, files).hash(&mut key);
            (
                &*job.name,
                folder.join(format!("{}/{:016x}", job.name, key.finish())),
            )
        };
        let entries = table
            .jobs
            .iter()
            .filter(|job| !job.core)
            .map(entry)
            .collect();
        Ok(Cache {
            shell,
            fingerprints,
            entries,
        })
    }

    pub fn has_passed(&self, job: &Job) -> bool {
        self.entries.get(&*job.name).is_some_and(|it| it.exists())
    }

    pub fn forget(&self, job: &Job) -> Result<()> {
        if let Some(entry) = self.entries.get(&*job.name) {
            self.shell.remove_path(entry)?;
        }
        Ok(())
    }

    /// Records a pass, unless a file of the job was edited during the run: then nobody knows which version passed.
    pub fn record_pass(&self, job: &Job) -> Result<()> {
        if let Some(entry) = self.entries.get(&*job.name) {
            let now = fingerprints(self.shell, &job.reads)?;
            if job
                .reads
                .iter()
                .all(|it| now.get(it) == self.fingerprints.get(it))
            {
                self.shell.write_file(entry, "")?;
            }
        }
        Ok(())
    }
}

/// The hash and the permissions of those files that exist.
fn fingerprints(shell: &Shell, files: &Files) -> Result<BTreeMap<String, String>> {
    let root = shell.current_dir();
    let existing = Vec::from_iter(files.iter().filter(|it| root.join(it).is_file()));
    let mut found = BTreeMap::new();
    // A command line has a limited length.
    for names in existing.chunks(200) {
        let hashes = cmd!(shell, "git hash-object --no-filters -- {names...}").read()?;
        for (&name, hash) in names.iter().zip(hashes.lines()) {
            let permissions = root.join(name).metadata()?.permissions();
            found.insert(name.clone(), format!("{hash} {permissions:?}"));
        }
    }
    Ok(found)
}
