//! Finds cargo and its configuration, and overrides its wrappers of the compiler.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use toml_edit::DocumentMut;

/// The program `cargo`, `rustc` or `rustfmt`. When cargo runs this program, it sets variables with their paths, which avoids
/// the detour through rustup's proxies.
pub fn tool(name: &str) -> OsString {
    env::var_os(name.to_uppercase())
        .filter(|path| !path.is_empty())
        .unwrap_or_else(|| name.into())
}

/// Makes `cargo` start the compiler itself. A wrapper such as sccache hands the work to a server,
/// where it goes on after a cancellation, and can overwrite the files of the next build.
pub fn remove_wrappers(cargo: &mut Command, root: &Path) {
    // An empty value also overrides the configuration files.
    cargo.env("RUSTC_WRAPPER", "");
    // Even an empty value of this one changes the names of all artifacts. Nothing that
    // `cargo checker` or `cargo test` has built could then be reused.
    if may_have_workspace_wrapper(root) {
        cargo.env("RUSTC_WORKSPACE_WRAPPER", "");
    }
}

fn may_have_workspace_wrapper(root: &Path) -> bool {
    let variables = [
        "RUSTC_WORKSPACE_WRAPPER",
        "CARGO_BUILD_RUSTC_WORKSPACE_WRAPPER",
    ];
    if variables.iter().any(|name| env::var_os(name).is_some()) {
        return true;
    }

    let names_one = |file: &PathBuf| {
        fs::read_to_string(file).is_ok_and(|text| text.contains("rustc-workspace-wrapper"))
    };
    config_files(root).is_none_or(|files| files.iter().any(names_one))
}

/// The files that configure cargo in `root`, or would if they existed. `None` if there may be more.
pub fn config_files(root: &Path) -> Option<Vec<PathBuf>> {
    let mut folders = vec![home(root, "CARGO_HOME", ".cargo")?];
    for folder in root.canonicalize().ok()?.ancestors() {
        folders.push(folder.join(".cargo"));
    }

    let mut files = Vec::new();
    for folder in folders {
        for file in ["config", "config.toml"].map(|name| folder.join(name)) {
            if fs::read_to_string(&file).is_ok_and(|text| may_include_files(&text)) {
                return None;
            }
            files.push(file);
        }
    }
    Some(files)
}

/// The folder that this variable names, or else the `usual` one in the user's home.
pub fn home(root: &Path, variable: &str, usual: &str) -> Option<PathBuf> {
    match env::var_os(variable) {
        Some(folder) => Some(root.join(folder)),
        None => Some(env::home_dir()?.join(usual)),
    }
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
