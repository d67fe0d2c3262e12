//! Shortens the state of a node to a few lines. Every field outside a long collection stays.

use formats::label::{Value, shorten};

/// A collection is shown whole if it takes at most this many characters.
const COLLECTION: usize = 100;
/// The maximum length of a string, or of a value with its own format.
const PLAIN: usize = 60;

/// Returns the fields of a `Debug` text: `term=3 base=End(term=1, index=5) log=[…, 7] (90 entries)`.
pub(crate) fn outline(state: &str) -> String {
    let value = Value::of(state);
    let node = unwrapped(&value);
    if node.bracket != Some('{') || node.name.is_empty() {
        return shortened(node);
    }
    parts(node).join(" ")
}

/// Returns what is inside wrappers such as `Some(…)` or `Server(…)`.
pub(super) fn unwrapped<'v, 't>(value: &'v Value<'t>) -> &'v Value<'t> {
    match value.parts.as_slice() {
        [(None, only)] if value.bracket == Some('(') => unwrapped(only),
        _ => value,
    }
}

/// Returns whether a value is a list, a set or a map.
pub(crate) fn is_collection(value: &Value<'_>) -> bool {
    value.name.is_empty() && matches!(value.bracket, Some('[' | '{'))
}

fn shortened(value: &Value<'_>) -> String {
    if value.bracket.is_none() {
        return shorten(value.name, PLAIN);
    }
    if is_collection(value) {
        return collection(value);
    }
    // An id is only ever compared whole.
    if value.name.ends_with("Id") && value.text.len() <= PLAIN {
        return value.term("");
    }
    format!("{}({})", value.name, parts(value).join(", "))
}

/// A long collection keeps its length, and its last entry if that is short.
fn collection(value: &Value<'_>) -> String {
    let (open, close) = if value.bracket == Some('[') {
        ('[', ']')
    } else {
        ('{', '}')
    };
    let count = value.parts.len();
    if count <= COLLECTION {
        let entries = parts(value).join(", ");
        if entries.chars().count() <= COLLECTION {
            return format!("{open}{entries}{close}");
        }
    }

    let last = value.parts.last().map(part).unwrap_or_default();
    let last = shorten(&last, COLLECTION);
    if count == 1 {
        format!("{open}{last}{close}")
    } else {
        format!("{open}…, {last}{close} ({count} entries)")
    }
}

fn parts(value: &Value<'_>) -> Vec<String> {
    value.parts.iter().map(part).collect()
}

fn part((name, value): &(Option<Value<'_>>, Value<'_>)) -> String {
    match name {
        Some(name) => format!("{}={}", shortened(name), shortened(value)),
        None => shortened(value),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_field_behind_a_long_collection_is_kept() {
        let state = format!(
            "Server(Node {{ log: {:?}, base: End {{ index: 5 }}, sent: {{n1: 3, n2: 9}}, name: {:?}, term: 2 }})",
            Vec::from_iter(0..9_000),
            "x".repeat(500)
        );
        assert_eq!(
            outline(&state),
            format!(
                "log=[…, 8999] (9000 entries) base=End(index=5) sent={{n1=3, n2=9}} name={}… term=2",
                "x".repeat(PLAIN - 1)
            )
        );
    }

    #[test]
    fn a_state_without_fields_is_shown_as_it_is() {
        assert_eq!(outline("Idle"), "Idle");
        assert_eq!(outline("Pair(1, [2])"), "Pair(1, [2])");
    }
}
