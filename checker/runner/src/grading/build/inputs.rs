//! Finds the files on which a build depends.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};
use std::{env, fs};

use toml_edit::DocumentMut;

use crate::cargo::{Artifact, tool};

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

/// The dep-info file of a library or a test. `None` for other artifacts: only cargo knows what a build script depends on.
pub fn dep_info_file(artifact: &Artifact) -> Option<PathBuf> {
    match artifact.kinds.concat().as_str() {
        "test" => Some(artifact.program.as_ref()?.with_extension("d")),
        "lib" => {
            let file = artifact.files.last()?;
            let name = file.file_stem()?.to_str()?.strip_prefix("lib")?;
            Some(file.with_file_name(format!("{name}.d")))
        }
        _ => None,
    }
}

/// The files that define an artifact's package and workspace, or would if they existed.
pub fn manifests(artifact: &Artifact) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for folder in artifact.source.ancestors().skip(1) {
        if folder.join("Cargo.toml").exists() {
            files.extend(["Cargo.toml", "Cargo.lock", "build.rs"].map(|name| folder.join(name)));
        }
    }
    files
}

/// The files that choose the compiler and configure cargo in `root`, or would if they existed. `None` if there may be more.
pub fn configuration(root: &Path) -> Option<Vec<PathBuf>> {
    let home = |variable: &str, usual: &str| match env::var_os(variable) {
        Some(folder) => Some(root.join(folder)),
        None => Some(env::home_dir()?.join(usual)),
    };
    let rustup = home("RUSTUP_HOME", ".rustup")?;
    let rustc = format!("rustc{EXE_SUFFIX}");
    let mut files = vec![rustup.join("settings.toml"), root.join(tool("rustc"))];
    for folder in env::split_paths(&env::var_os("PATH")?) {
        files.push(folder.join(&rustc));
    }
    if let Ok(toolchains) = fs::read_dir(rustup.join("toolchains")) {
        for toolchain in toolchains {
            files.push(toolchain.ok()?.path().join("bin").join(&rustc));
        }
    }
    let mut cargo_folders = vec![home("CARGO_HOME", ".cargo")?];
    for folder in root.canonicalize().ok()?.ancestors() {
        files.extend(["rust-toolchain", "rust-toolchain.toml"].map(|name| folder.join(name)));
        cargo_folders.push(folder.join(".cargo"));
    }
    for folder in cargo_folders {
        for file in ["config", "config.toml"].map(|name| folder.join(name)) {
            if fs::read_to_string(&file).is_ok_and(|text| may_include_files(&text)) {
                return None;
            }
            files.push(file);
        }
    }
    Some(files)
}

fn may_include_files(configuration: &str) -> bool {
    let document = configuration.parse::<DocumentMut>().ok();
    document.is_none_or(|document| document.contains_key("include"))
}

#[test]
fn only_the_key_includes_files() {
    assert!(may_include_files("include = ['more.toml']"));
    assert!(may_include_files("[[include]]\npath = 'more.toml'"));
    assert!(may_include_files("[unreadable"));
    assert!(!may_include_files(
        "# include\n[env]\nCPATH = '/usr/include'"
    ));
}
