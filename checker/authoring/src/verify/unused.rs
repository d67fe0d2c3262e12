//! What a standard scenario declares, but never tries.

use formats::extended_search::SearchNote;

/// What a standard scenario declares, but none of its runs had.
#[derive(Default)]
pub struct Unused {
    /// Numbers of nodes, in ascending order.
    pub sizes: Vec<usize>,
    /// The names of faults.
    pub faults: Vec<String>,
}

impl From<SearchNote> for Unused {
    fn from(note: SearchNote) -> Unused {
        let mut unused = Unused::default();
        for name in note.unused {
            match name.strip_suffix(" nodes").map(str::parse) {
                Some(Ok(size)) => unused.sizes.push(size),
                _ => unused.faults.push(name),
            }
        }
        unused
    }
}
