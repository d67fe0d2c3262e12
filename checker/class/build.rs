//! Names this build of the checker after its sources. The package's version does not change when a verdict can.

use std::fs;
use std::io;
use std::path::Path;

fn main() -> io::Result<()> {
    // FNV-1a, which is the same for every compiler.
    let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
    for folder in ["src", "../src", "../course/src"] {
        println!("cargo::rerun-if-changed={folder}");
        add(Path::new(folder), &mut hash)?;
    }
    println!("cargo::rustc-env=FAULTLINE_SOURCES={hash:016x}");
    Ok(())
}

fn add(path: &Path, hash: &mut u64) -> io::Result<()> {
    if path.is_dir() {
        let entries = fs::read_dir(path)?.map(|entry| Ok(entry?.path()));
        let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
        paths.sort();
        paths.iter().try_for_each(|path| add(path, hash))?;
    } else if path.extension().is_some_and(|ending| ending == "rs") && path.is_file() {
        for byte in fs::read(path)?.into_iter().filter(|byte| *byte != b'\r') {
            *hash = (*hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }
    Ok(())
}
