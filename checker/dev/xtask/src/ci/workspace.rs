//! Derives the sets `sources:NAME`, `package:NAME` and `exercise:ID` from the manifests.

use super::patterns::Sets;
use crate::files::{name, parent};
use anyhow::{Context, Result};
use serde::Deserialize;
use std::path::PathBuf;
use xshell::{Shell, cmd};

#[derive(Deserialize)]
struct Metadata {
    workspace_root: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    path: Option<PathBuf>,
    kind: Option<String>,
}

#[derive(Deserialize)]
struct Exercise {
    continues: Option<String>,
}

pub fn sets(shell: &Shell) -> Result<Sets> {
    let json = cmd!(shell, "cargo metadata --no-deps --format-version 1").read()?;
    let metadata: Metadata = serde_json::from_str(&json)?;
    let mut sets = Sets::new();
    for package in metadata.packages {
        let path = parent(&package.manifest_path).strip_prefix(&metadata.workspace_root)?;
        let folder = path.to_string_lossy().replace('\\', "/");
        let parts = ["Cargo.toml", "build.rs", "src/", "templates/"];
        let mut set = Vec::from(parts.map(|part| format!("?{folder}/{part}")));
        set.push("@cargo".to_owned());
        let ours = package.dependencies.iter().filter(|it| it.path.is_some());
        // Cargo builds only a package's own dev-dependencies, and those may depend on the package in turn.
        let (for_tests, linked): (Vec<_>, Vec<_>) =
            ours.partition(|it| it.kind.as_deref() == Some("dev"));
        let sources = |dependency: &Dependency| format!("@sources:{}", dependency.name);
        set.extend(linked.into_iter().map(sources));
        sets.insert(format!("sources:{}", package.name), set.clone());
        set.extend(for_tests.into_iter().map(sources));
        sets.insert(format!("package:{}", package.name), set.clone());

        if let Some(place) = folder.strip_prefix("exercises/") {
            let manifest = path.join("exercise.toml");
            let exercise: Exercise = toml::from_str(&shell.read_file(&manifest)?)
                .with_context(|| format!("cannot read `{}`", manifest.display()))?;
            // A later part can use the earlier part's code and test modules, but not its scenarios.
            if let Some(earlier) = exercise.continues {
                set.push(format!("@exercise:{earlier}"));
                set.push(format!("!exercises/*/{earlier}/tests/grade.rs"));
            }
            set.extend([format!("{folder}/"), format!("?solutions/{place}/")]);
            sets.insert(format!("exercise:{}", name(path)), set);
        }
    }
    Ok(sets)
}
