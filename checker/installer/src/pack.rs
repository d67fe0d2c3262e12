//! The course inside this program.
//!
//! The first line names the commit. Each file is a line with its mode, its size and its path, followed by its contents.

const PACK: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/course.pack"));

/// A file of the course.
pub struct File {
    /// Its path, with `/` on every system.
    pub name: &'static str,
    pub contents: &'static [u8],
    pub is_executable: bool,
}

/// The commit that was packed.
pub fn commit() -> &'static str {
    line(PACK).map_or("unknown", |(commit, _)| commit)
}

/// All files, in the order of their paths. `None` if the pack is damaged.
pub fn files() -> Option<Vec<File>> {
    let (_, mut rest) = line(PACK)?;
    let mut files = Vec::new();
    while !rest.is_empty() {
        let (header, after) = line(rest)?;
        let (mode, header) = header.split_once(' ')?;
        let (size, name) = header.split_once(' ')?;
        let contents;
        (contents, rest) = after.split_at_checked(size.parse().ok()?)?;
        files.push(File {
            name,
            contents,
            is_executable: mode == "x",
        });
    }
    Some(files)
}

fn line(bytes: &[u8]) -> Option<(&str, &[u8])> {
    let end = bytes.iter().position(|byte| *byte == b'\n')?;
    Some((str::from_utf8(&bytes[..end]).ok()?, &bytes[end + 1..]))
}
