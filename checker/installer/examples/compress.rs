//! A step of `cargo xtask package`: replaces `course.pack` with `course.pack.lz`.

#[path = "../compression.rs"]
mod compression;

use std::path::Path;
use std::{fs, io};

fn main() -> io::Result<()> {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let pack = fs::read(package.join("course.pack"))?;

    let compressed = compression::compress(&pack)?;
    assert!(compression::decompress(&compressed)? == pack);

    fs::write(package.join("course.pack.lz"), compressed)?;
    fs::remove_file(package.join("course.pack"))
}
