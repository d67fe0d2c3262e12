//! Lets a new milestone's design use the module files of the previous one, instead of copies.

use course::inlined::{Inlined, ModuleFile};
use course::rust_source::modules::{declared, relative};

/// The text for a copy of the design's root at the path `copy`, and the files that it shares.
pub fn share(design: &Inlined, copy: &str) -> (String, Vec<String>) {
    let folder = copy.rsplit_once('/').unwrap_or_default().0;
    let mut lines = Vec::from_iter(design.root.text.split_inclusive('\n').map(str::to_owned));
    let mut shared = Vec::new();

    for module in &design.modules {
        if module.parent != *design.root.name {
            if shared.contains(&module.parent) {
                shared.push(module.source.name.to_string());
            }
        } else if module.has_path(&lines) || !would_lose_submodules(module) {
            module.set_path(&mut lines, &relative(folder, &module.source.name));
            shared.push(module.source.name.to_string());
        }
    }
    (lines.concat(), shared)
}

/// With a `#[path]` to `raft.rs`, rustc would look for its modules beside it, and not in `raft/`.
fn would_lose_submodules(module: &ModuleFile) -> bool {
    let submodules = declared(&module.source.text);
    !module.source.name.ends_with("/mod.rs") && submodules.iter().any(|it| it.path.is_none())
}
