//! Finds the files that the compiler has read and written for an artifact.

use std::fs;
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

use super::Artifact;

/// What the compiler read for one crate, according to its dep-info file.
pub struct DepInfo {
    pub files: Vec<PathBuf>,
    /// Whether the code uses `env!` or `option_env!`.
    pub reads_environment: bool,
}

impl DepInfo {
    /// Reads a dep-info file of a compiler that ran in `root`. `None` if it names a file that does not exist.
    pub fn read(root: &Path, file: &Path) -> Option<DepInfo> {
        let text = fs::read_to_string(file).ok()?;
        let mut files = Vec::new();
        for line in text.lines().filter(|line| !line.starts_with("# ")) {
            if let Some(name) = line.strip_suffix(':') {
                files.push(Some(root.join(name.replace("\\ ", " "))).filter(|file| file.exists())?);
            }
        }
        let reads_environment = text.contains("\n# env-dep:");
        (!files.is_empty()).then_some(DepInfo {
            files,
            reads_environment,
        })
    }
}

/// The dep-info file that the compiler wrote together with this file.
pub fn dep_info_beside(output: &Path) -> PathBuf {
    let is_library = |kind: &str| ["rlib", "rmeta", "so", "dylib"].contains(&kind);
    let name = output.file_stem().unwrap_or_default().to_string_lossy();
    let name = match output.extension().and_then(|kind| kind.to_str()) {
        Some(kind) if is_library(kind) => name.strip_prefix("lib").unwrap_or(&name),
        _ => &name,
    };
    output.with_file_name(format!("{name}.d"))
}

/// The file of an artifact whose absence makes cargo build it again.
///
/// For a program, cargo reports only a link to it, or a copy. The original is then beside that, or in
/// one of the `build_folders`.
pub fn compiler_output(
    package: &str,
    artifact: &Artifact,
    build_folders: &[PathBuf],
) -> Option<PathBuf> {
    let reported = artifact.program.as_ref().or(artifact.files.last())?;
    if has_hash(reported) {
        return Some(reported.clone());
    }

    let beside = WalkDir::new(reported.parent()?).max_depth(1);
    let places = build_folders
        .iter()
        .map(|folder| WalkDir::new(folder.join("build").join(package)));
    let entries = [beside].into_iter().chain(places).flatten().flatten();

    let name = artifact.target.replace('-', "_");
    let contents = fs::read(reported).ok()?;
    let is_original = |path: &PathBuf| {
        let has_name = path.file_name().unwrap_or_default().to_string_lossy();
        let has_size = |metadata: fs::Metadata| metadata.len() == contents.len() as u64;
        has_name.contains(&name)
            && path != reported
            && path.metadata().is_ok_and(has_size)
            && fs::read(path).is_ok_and(|other| other == contents)
    };
    let original = entries.map(|entry| entry.into_path()).find(is_original);
    Some(original.unwrap_or_else(|| reported.clone()))
}

/// Whether it is named like `libsimulator-4e06067bdde4024c.rlib`.
fn has_hash(file: &Path) -> bool {
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    let hash = name.rsplit_once('-').map_or("", |(_, hash)| hash);
    hash.len() == 16 && hash.chars().all(|digit| digit.is_ascii_hexdigit())
}

#[test]
fn only_a_library_loses_its_prefix() {
    for (output, expected) in [
        ("deps/liblibrary-1.rmeta", "deps/library-1.d"),
        ("deps/library-1", "deps/library-1.d"),
        ("deps/library-1.exe", "deps/library-1.d"),
    ] {
        assert_eq!(dep_info_beside(Path::new(output)), Path::new(expected));
    }
}
