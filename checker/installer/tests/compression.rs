//! A compressed pack comes back byte for byte, or not at all.

#[path = "../compression.rs"]
mod compression;

use std::fs;
use std::path::Path;

use compression::{compress, decompress, gzip};

fn pack(files: &[&[u8]]) -> Vec<u8> {
    let mut pack = b"1234567\n".to_vec();
    for contents in files {
        pack.extend(format!("- {} Zoë's file\n", contents.len()).bytes());
        pack.extend(*contents);
    }
    pack
}

#[test]
fn files_come_back_unchanged_however_they_were_gzipped() {
    let ours = gzip(b"a module").unwrap();
    let mut dated = ours.clone();
    dated[4] = 1;
    let (twice, cut) = (ours.repeat(2), &ours[..15]);

    let pack = pack(&[b"", b"a\r\n\xff", &ours, &dated, &twice, cut, b""]);
    assert_eq!(decompress(&compress(&pack).unwrap()).unwrap(), pack);
}

#[test]
fn damage_never_gives_other_files() {
    let pack = pack(&[b"text", &gzip(b"a module").unwrap()]);
    let compressed = compress(&pack).unwrap();

    for at in 0..compressed.len() {
        assert!(decompress(&compressed[..at]).is_err(), "cut at {at}");

        let mut flipped = compressed.clone();
        flipped[at] ^= 1;
        if let Ok(restored) = decompress(&flipped) {
            assert_eq!(restored, pack, "flipped at {at}");
        }
    }
}

#[test]
fn a_module_of_the_book_shrinks() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let module = fs::read(root.join("book/src/designs/raft-election.wasmz")).unwrap();

    let compressed = compress(&pack(&[&module])).unwrap();
    assert!(
        compressed.len() < module.len() * 9 / 10,
        "pin the versions of flate2 and zlib-rs that wrote the modules"
    );
}
