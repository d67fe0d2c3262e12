//! Sorts the maps and sets in a printed value, so that two texts can be compared regardless of their order.

use formats::label::next_delimiter;
use formats::order::OrderBy;

/// A bracket that has not been closed yet.
struct OpenBracket {
    /// The enclosing entry, up to and including the bracket.
    before: String,
    is_unordered: bool,
    /// The complete entries so far. Ordered contents are not split into entries.
    entries: Vec<String>,
}

impl OpenBracket {
    /// The enclosing entry, up to and including the closing bracket.
    fn close(&self, last_entry: &str, bracket: char) -> String {
        if !self.is_unordered {
            return format!("{}{last_entry}{bracket}", self.before);
        }
        let mut entries = Vec::from_iter(self.entries.iter().map(|entry| entry.trim()));
        entries.push(last_entry.trim());
        entries.order_by(Ord::cmp);
        format!("{}{}{bracket}", self.before, entries.join(", "))
    }
}

/// Sorts the entries of maps and sets in a `Debug` text. In JSON, a set looks like a list, so lists are sorted too.
/// A text with an unclosed bracket stays as it is.
pub(crate) fn in_order(text: &str, is_json: bool) -> String {
    let mut open: Vec<OpenBracket> = Vec::new();
    let mut entry = String::new();
    let mut at = 0;
    while let Some(end) = next_delimiter(text.as_bytes(), at)
        && let Some(delimiter) = text[end..].chars().next()
    {
        entry += &text[at..end];
        at = end + 1;
        match (delimiter, open.last_mut()) {
            ('(' | '[' | '{', _) => {
                let is_unordered = is_json || opens_map_or_set(&entry, delimiter);
                entry.push(delimiter);
                open.push(OpenBracket {
                    before: std::mem::take(&mut entry),
                    is_unordered,
                    entries: Vec::new(),
                });
            }
            (',', Some(bracket)) if bracket.is_unordered => {
                bracket.entries.push(std::mem::take(&mut entry));
            }
            (')' | ']' | '}', Some(bracket)) => {
                entry = bracket.close(&entry, delimiter);
                open.pop();
            }
            _ => entry.push(delimiter),
        }
    }

    if open.is_empty() {
        entry + &text[at..]
    } else {
        text.to_owned()
    }
}

/// `Debug` also puts braces around the fields of a struct, but those follow its name.
fn opens_map_or_set(before: &str, bracket: char) -> bool {
    bracket == '{' && !before.trim_end().ends_with(char::is_alphanumeric)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_maps_and_sets_are_sorted() {
        let text = r#"Gossip { to: [2, 1], seen: {"b}\"": {9, 8}, "a,": (7, 6)}, by: 0 }"#;
        let sorted = r#"Gossip { to: [2, 1], seen: {"a,": (7, 6), "b}\"": {8, 9}}, by: 0 }"#;
        assert_eq!(in_order(text, false), sorted);
        assert_eq!(in_order("[[2,1],[0]]", true), "[[0], [1, 2]]");
        for odd in ["{2, 1", "2, 1}", "'{'", ""] {
            assert_eq!(in_order(odd, false), odd);
        }
    }
}
