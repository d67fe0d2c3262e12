//! Shortens a long list of faults.

use crate::record::READABLE_FAULTS;

/// Lets each line stand for the later ones of the same kind. Returns `None` if the list is short
/// enough as it is.
pub fn fold<Kind: PartialEq>(lines: &[(Kind, String)]) -> Option<Vec<String>> {
    if lines.len() <= READABLE_FAULTS {
        return None;
    }

    let mut groups: Vec<(&Kind, &String, usize)> = Vec::new();
    for (kind, line) in lines {
        match groups.iter_mut().find(|(other, ..)| *other == kind) {
            Some((.., more)) => *more += 1,
            None => groups.push((kind, line, 0)),
        }
    }

    let folded = groups.into_iter().map(|(_, first, more)| match more {
        0 => first.clone(),
        _ => format!("{first} (and {more} more like it)"),
    });
    Some(folded.collect())
}
