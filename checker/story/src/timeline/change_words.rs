//! Puts a change of a node's state into the words of a row.

use super::changes::{Change, LONGEST, Shape, changes, elide};

/// The usual limit for the entries of one collection.
pub const ENTRIES: usize = 2 * LONGEST;

/// Each difference between two `Debug` texts, in words.
pub fn describe_changes(before: &str, after: &str) -> Vec<String> {
    let all = changes(before, after);
    all.iter().map(|it| change(it, ENTRIES)).collect()
}

/// `total 0 → 1`, `log gains x`, or `seen[1] = 0`, with at most `longest` characters for the
/// entries of one collection.
pub fn change(change: &Change, longest: usize) -> String {
    let Shape::Tuple(parts) = &change.shape else {
        let path = if change.path.is_empty() {
            "state"
        } else {
            &change.path
        };
        return format!("{path}{}", what_happens(change));
    };

    // A collection is named once for all its entries.
    let groups = parts.chunk_by(|one, next| collection(one) == collection(next));
    let groups = groups.map(|group| {
        let path = collection(&group[0]);
        let entries = group.iter().map(|part| {
            let words = self::change(part, longest);
            let rest = words.strip_prefix(path).unwrap_or(&words);
            rest.trim_start().to_owned()
        });
        let others = entries.skip(1);
        let words = [self::change(&group[0], longest)].into_iter().chain(others);
        elide(&Vec::from_iter(words).join(", "), longest)
    });
    Vec::from_iter(groups).join("; ")
}

/// The path of the collection that a change adds to, removes from, or changes an entry of.
fn collection(change: &Change) -> &str {
    let is_of_entry = change.before.is_some() && change.after.is_some();
    match change.path.rsplit_once('[') {
        Some((collection, _)) if is_of_entry && change.path.ends_with(']') => collection,
        _ => &change.path,
    }
}

/// The words that follow the path.
fn what_happens(change: &Change) -> String {
    let (is_added, elements) = match (&change.before, &change.after) {
        (Some(before), Some(after)) => return format!(" {before} → {after}"),
        (None, Some(after)) => (true, after.as_str()),
        (before, None) => (false, before.as_deref().unwrap_or_default()),
    };

    if let Shape::Entry { key } = &change.shape
        && let Some(value) = elements.strip_prefix(&format!("{key}="))
    {
        return if is_added {
            format!("[{key}] = {value}")
        } else {
            format!("[{key}] removed (was {value})")
        };
    }

    let verb = if is_added { "gains" } else { "loses" };
    let listed = elements
        .strip_prefix('[')
        .and_then(|it| it.rsplit_once(']'));
    match listed {
        Some((entries, count)) if change.shape == Shape::Entries => {
            format!(" {verb} {{{entries}}}{count}")
        }
        _ => format!(" {verb} {elements}"),
    }
}

#[cfg(test)]
mod tests {
    fn words(before: &str, after: &str) -> String {
        let [before, after] = [before, after].map(|value| format!("Node {{ seen: {value} }}"));
        super::describe_changes(&before, &after).join(" | ")
    }

    #[test]
    fn an_entry_of_a_map_reads_like_an_assignment() {
        assert_eq!(words("{}", "{1: 0}"), "seen[1] = 0");
        assert_eq!(words("{1: 0}", "{1: 2}"), "seen[1] 0 → 2");
        assert_eq!(words("{1: 0}", "{}"), "seen[1] removed (was 0)");
        assert_eq!(words("{}", r#"{"a=b": Some(1)}"#), "seen[a=b] = 1");
        assert_eq!(words("{}", "{1: 0, 2: [5]}"), "seen gains {1=0, 2=[5]}");
    }

    #[test]
    fn a_list_gains_and_loses_elements() {
        let (short, long) = ("[1000000, 2000000]", "[1000000, 2000000, 3000000]");
        assert_eq!(words(short, long), "seen gains 3000000");
        assert_eq!(words(long, short), "seen loses 3000000");
    }

    #[test]
    fn a_map_in_a_tuple_shows_only_its_changed_entries() {
        assert_eq!(
            words(
                r#"{1: (Call(0), {7: 4, 8: 0}, {"and": 4, "gale": 1, "sea": 2})}"#,
                r#"{1: (Call(0), {8: 0}, {"and": 7, "gale": 1, "isle": 1, "sea": 3})}"#
            ),
            "seen[1].1[7] removed (was 4); seen[1].2[and] 4 → 7, [sea] 2 → 3, [isle] = 1"
        );
        assert_eq!(
            words(
                "Some((7, {1000000: A, 2000000: B}))",
                "Some((8, {1000000: A, 2000000: C}))"
            ),
            "seen.0 7 → 8; seen.1[2000000] B → C"
        );
    }

    #[test]
    fn a_tuple_that_is_short_or_has_no_collection_stays_whole() {
        assert_eq!(words("(1, {})", "(1, {2: 3})"), "seen (1, {}) → (1, {2=3})");
        assert_eq!(
            words("Put(1000000000, 2000000000)", "Put(1000000000, 3000000000)"),
            "seen Put(1000000000, 2000000000) → Put(1000000000, 3000000000)"
        );
    }
}
