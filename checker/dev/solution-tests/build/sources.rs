//! Copies the files of a crate so that they compile as a module of another crate. Line numbers stay the same.

use std::fs;
use std::path::{Path, PathBuf};

/// Code with one of these depends on its package, on the location of its file, or on being the root of a crate.
const NEEDS_OWN_CRATE: [&str; 11] = [
    "#![no_",
    "#![recursion_limit",
    "env!",
    "extern crate",
    "fs::",
    "global_allocator",
    "include!",
    "include_bytes!",
    "include_str!",
    "macro_export",
    "no_mangle",
];

/// Copies source files, and replaces the names of crates at the start of paths.
pub struct Copier<'a> {
    /// The name of each crate, and the path of the module that replaces it.
    crates: &'a [(&'a str, &'a str)],
}

impl<'a> Copier<'a> {
    pub fn new(crates: &'a [(&'a str, &'a str)]) -> Copier<'a> {
        Copier { crates }
    }

    /// Copies `root` and its modules to the folder `output`. Returns the copy of `root`, or `None` if the code needs its own crate.
    pub fn copy_crate(&self, root: &Path, output: &Path) -> Option<PathBuf> {
        self.copy_module(root, root.parent()?, output)
    }

    /// `children` is the folder in which the compiler looks for the submodules of `file`.
    fn copy_module(&self, file: &Path, children: &Path, output: &Path) -> Option<PathBuf> {
        println!("cargo::rerun-if-changed={}", file.display());
        let (mut text, mut explicit) = (String::new(), None);
        for line in fs::read_to_string(file).ok()?.lines() {
            if let Some(path) = line.strip_prefix("#[path = \"") {
                explicit = Some(file.with_file_name(path.strip_suffix("\"]")?));
            } else if !line.trim_start().starts_with("//") {
                if let Some(name) = declared_module(line) {
                    // Inline modules and attributes change where the file is.
                    if !line.starts_with("mod ") && !line.starts_with("pub") {
                        return None;
                    }
                    let (folder, output) = (children.join(name), output.join(name));
                    let flat = folder.with_extension("rs");
                    let copy = match explicit.take() {
                        Some(path) => self.copy_module(&path, path.parent()?, &output),
                        None if flat.is_file() => self.copy_module(&flat, &folder, &output),
                        None => self.copy_module(&folder.join("mod.rs"), &folder, &output),
                    }?;
                    text += &format!("#[path = {copy:?}] ");
                }
                text += &self.rewrite(line)?;
            } else {
                text += line;
            }
            text.push('\n');
        }
        let copy = output.join(file.file_name()?);
        fs::create_dir_all(output).ok()?;
        fs::write(&copy, text).ok()?;
        Some(copy)
    }

    fn rewrite(&self, line: &str) -> Option<String> {
        if NEEDS_OWN_CRATE.iter().any(|it| line.contains(it)) {
            return None;
        }
        let mut line = line.to_owned();
        for (name, module) in self.crates {
            let starts = Vec::from_iter(line.rmatch_indices(name).map(|(start, _)| start));
            for start in starts {
                let end = start + name.len();
                let (before, after) = (&line[..start], &line[end..]);
                let is_import =
                    before.ends_with("use ") && (after == ";" || after.starts_with(" as "));
                let parent = before.strip_suffix("::");
                if parent.unwrap_or(before).ends_with(is_in_name) {
                    continue;
                }
                if is_import || parent.is_some() || before.ends_with("mod ") {
                    return None;
                }
                if after.starts_with("::") && !after.starts_with("::<") {
                    line.replace_range(start..end, module);
                }
            }
        }
        Some(line)
    }
}

/// The name in `mod name;`.
fn declared_module(line: &str) -> Option<&str> {
    let (name, _) = line.split_once("mod ")?.1.split_once(';')?;
    let name = name.trim_start_matches("r#");
    name.chars().all(is_in_name).then_some(name)
}

fn is_in_name(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}
