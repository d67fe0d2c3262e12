//! Building, recording, verifying and patching depend on each other in one direction.

use std::fs;
use std::path::Path;

use walkdir::WalkDir;

/// From the bottom to the top.
const LAYERS: [&str; 5] = ["variants", "record", "verify", "wrong", "commands"];

#[test]
fn no_folder_uses_one_above_it() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut upward = Vec::new();
    for (level, layer) in LAYERS.iter().enumerate() {
        for file in WalkDir::new(source.join(layer)) {
            let path = file.unwrap().into_path();
            let text = fs::read_to_string(&path).unwrap_or_default();
            let above = LAYERS[level + 1..].iter();
            let used = above.filter(|above| text.contains(&format!("crate::{above}")));
            upward.extend(used.map(|above| format!("{} uses {above}", path.display())));
        }
    }
    assert!(upward.is_empty(), "{upward:#?}");
}
