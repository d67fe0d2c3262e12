//! Names this build of the checker after its sources. The package's version does not change when a verdict can.

// As a build dependency, `formats` would be compiled a second time.
#[allow(dead_code)]
#[path = "../formats/src/hash.rs"]
mod hash;

use std::fs;
use std::hash::Hasher;
use std::io;
use std::path::Path;

use hash::Fnv;

fn main() -> io::Result<()> {
    let mut hash = Fnv::default();
    for folder in [
        "src",
        "../src",
        "../course/src",
        "../runner/src",
        "../sandbox/src",
        "../story/src",
    ] {
        println!("cargo::rerun-if-changed={folder}");
        add(Path::new(folder), &mut hash)?;
    }
    println!("cargo::rustc-env=FAULTLINE_SOURCES={:016x}", hash.finish());
    Ok(())
}

fn add(path: &Path, hash: &mut Fnv) -> io::Result<()> {
    if path.is_dir() {
        let entries = fs::read_dir(path)?.map(|entry| Ok(entry?.path()));
        let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
        paths.sort();
        paths.iter().try_for_each(|path| add(path, hash))?;
    } else if path.extension().is_some_and(|ending| ending == "rs") && path.is_file() {
        let mut bytes = fs::read(path)?;
        bytes.retain(|byte| *byte != b'\r');
        hash.write(&bytes);
    }
    Ok(())
}
