//! A list in a story shows about ten items, and counts the rest.

/// A long list shows this many items.
pub const MOST_LISTED: usize = 10;

/// Returns the items to show, and the number of the others.
pub fn first_items<T>(items: &[T]) -> (&[T], usize) {
    // A count of one would take the place of its item.
    if items.len() <= MOST_LISTED + 1 {
        return (items, 0);
    }
    (&items[..MOST_LISTED], items.len() - MOST_LISTED)
}

/// Joins the first items, and counts the rest: `n0, n1, … n9 and 54 more`.
pub fn joined<S: AsRef<str>>(items: impl IntoIterator<Item = S>, separator: &str) -> String {
    let items = Vec::from_iter(items);
    let (shown, others) = first_items(&items);
    let shown = Vec::from_iter(shown.iter().map(AsRef::as_ref)).join(separator);
    match others {
        0 => shown,
        _ => format!("{shown} and {others} more"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_list_of_twelve_or_more_is_counted() {
        let numbers = |count: u32| joined((0..count).map(|number| number.to_string()), " ");
        assert_eq!(numbers(11), "0 1 2 3 4 5 6 7 8 9 10");
        assert_eq!(numbers(12), "0 1 2 3 4 5 6 7 8 9 and 2 more");
    }
}
