//! Finds the libraries that cargo has built.

use std::env::consts::DLL_EXTENSION;
use std::path::{Path, PathBuf};

use toml_edit::{DocumentMut, Item};

use crate::cargo::{Artifact, Output};

/// The name of a crate, and one of its files.
pub type Extern = (String, PathBuf);

/// The libraries of one cargo build.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Libraries {
    /// The folders that contain them.
    pub folders: Vec<PathBuf>,
    files: Vec<Extern>,
}

impl Libraries {
    /// The libraries among the artifacts of a build.
    pub fn of(output: &Output) -> Libraries {
        let mut libraries = Libraries::default();
        for package in output.packages.values() {
            for artifact in &package.artifacts {
                libraries.add(artifact);
            }
        }
        libraries
    }

    /// The files of the crate `name`. Empty if no such library was built.
    pub fn externs(&self, name: &str) -> Vec<Extern> {
        let mut files = self.files.clone();
        files.retain(|(known, _)| known == name);
        files
    }

    fn add(&mut self, artifact: &Artifact) {
        let is_code =
            |file: &&PathBuf| has_extension(file, "rlib") || has_extension(file, DLL_EXTENSION);
        let Some(code) = artifact.files.iter().find(is_code) else {
            return;
        };
        if let Some(folder) = code.parent()
            && !self.folders.iter().any(|known| known == folder)
        {
            self.folders.push(folder.to_owned());
        }
        let name = artifact.target.replace('-', "_");
        // The compiler rejects two libraries with the same name.
        self.files.retain(|(known, _)| *known != name);
        for file in &artifact.files {
            // Cargo keeps a library's metadata only in a separate file.
            if file == code || has_extension(file, "rmeta") {
                self.files.push((name.clone(), file.clone()));
            }
        }
    }
}

/// The names of the crates that a package's tests can use, according to its `Cargo.toml`.
pub fn dependencies(manifest: &DocumentMut) -> Vec<String> {
    let mut names = Vec::new();
    for table in ["dependencies", "dev-dependencies"] {
        if let Some(table) = manifest.get(table).and_then(Item::as_table_like) {
            names.extend(table.iter().map(|(name, _)| name.replace('-', "_")));
        }
    }
    names
}

fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension() == Some(extension.as_ref())
}
