//! Finds the cycles among sibling modules.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use crate::modules::Crate;

/// For each module, the siblings that it imports, each with the paths that do so.
type Imports = BTreeMap<String, BTreeMap<String, BTreeSet<String>>>;

/// The cycles in all crates below `folder`. A key is like `class/src/lib.rs: a, b`, and its value lists the imports.
pub fn cycles(folder: &Path) -> BTreeMap<String, String> {
    let mut cycles = BTreeMap::new();
    for root in crate_roots(folder, "") {
        let imports = sibling_imports(&Crate::read(&folder.join(&root)));
        for start in imports.keys() {
            let mut members = reachable(&imports, start);
            members.retain(|member| reachable(&imports, member).contains(start.as_str()));
            let mut edges = String::new();
            for from in &members {
                for (to, paths) in &imports[*from] {
                    if members.contains(to.as_str()) {
                        let paths = Vec::from_iter(paths.iter().cloned()).join(", ");
                        edges += &format!("  {from} -> {to}: {paths}\n");
                    }
                }
            }
            if !members.is_empty() {
                cycles.insert(
                    format!("{root}: {}", Vec::from_iter(members).join(", ")),
                    edges,
                );
            }
        }
    }
    cycles
}

fn crate_roots(folder: &Path, prefix: &str) -> Vec<String> {
    let mut roots = Vec::new();
    for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
        match &*entry.file_name().to_string_lossy() {
            "corpus" | "node_modules" | "target" | "tests" => {}
            name @ ("lib.rs" | "main.rs") => roots.push(format!("{prefix}{name}")),
            name if entry.path().is_dir() => {
                roots.extend(crate_roots(&entry.path(), &format!("{prefix}{name}/")))
            }
            _ => {}
        }
    }
    roots
}

fn sibling_imports(all: &Crate) -> Imports {
    let mut imports = Imports::new();
    for (from, module) in &all.modules {
        for path in &module.paths {
            // If neither path branches off, one module contains the other.
            if let Some(to) = all.resolve(from, path)
                && let Some(fork) = from.iter().zip(&to).position(|(a, b)| a != b)
            {
                let siblings = imports.entry(from[..=fork].join("::")).or_default();
                let paths = siblings.entry(to[..=fork].join("::")).or_default();
                paths.insert(format!(
                    "{} in {}",
                    path.join("::"),
                    from[fork..].join("::")
                ));
            }
        }
    }
    imports
}

/// Includes `start` only if it is in a cycle.
fn reachable<'a>(imports: &'a Imports, start: &'a str) -> BTreeSet<&'a str> {
    let (mut seen, mut pending) = (BTreeSet::new(), vec![start]);
    while let Some(module) = pending.pop() {
        let siblings = imports.get(module).into_iter().flat_map(BTreeMap::keys);
        pending.extend(siblings.map(String::as_str).filter(|it| seen.insert(*it)));
    }
    seen
}
