//! Combines all solutions and their suites into one test program, which compiles several times faster than one program each.
//!
//! This uses only the standard library, because cargo would compile any dependency a second time for a build script.

mod package;
mod sources;

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{env, fs};

fn main() -> Result<(), Box<dyn Error>> {
    let solutions = Path::new("../../../solutions");
    let output = PathBuf::from(env::var_os("OUT_DIR").ok_or("run this through cargo")?);
    println!("cargo::rerun-if-changed={}", solutions.display());
    // Cargo also sets this variable when it runs the tests.
    println!("cargo::rustc-env=FAULTLINE_SEED=1");

    let mut program = String::new();
    for folder in entries(solutions).iter().flat_map(|it| entries(it)) {
        if folder.join("Cargo.toml").is_file() {
            program += &package::tests(&folder, &output);
        }
    }
    Ok(fs::write(output.join("solutions.rs"), program)?)
}

/// The sorted contents of a folder. A file or a missing folder has none.
fn entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    paths.sort();
    paths
}
