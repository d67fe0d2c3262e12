//! The difference between two states of a node, from their `Debug` texts.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use formats::Time;
use formats::assertion::contrasted;
use formats::label::{Value, shorten};
use formats::order::OrderBy;

/// A value of at most this many characters is shown whole. Of a longer one, only the parts that differ are.
const SHORT: usize = 22;
/// The maximum length of a value in a row.
pub const LONGEST: usize = 128;

/// A field that has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The field of the node that holds the value.
    pub field: String,
    /// The way to the value: `progress[n1].stored`.
    pub path: String,
    /// `None` if the value was added to a collection.
    pub before: Option<String>,
    /// `None` if the value was removed from a collection.
    pub after: Option<String>,
    /// Whether a number got smaller, or elements of a collection are gone.
    pub goes_back: bool,
    pub shape: Shape,
}

/// What the values of a change are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    /// A value, or elements of a list or set.
    Plain,
    /// An entry that is added to or removed from a map.
    Entry { key: String },
    /// Several such entries.
    Entries,
    /// A long tuple, with the changes of its parts. A row shows those instead.
    Tuple(Vec<Change>),
}

impl Change {
    /// Whether its value holds the handle of a call.
    pub fn has_handle(&self) -> bool {
        let mut values = self.before.iter().chain(&self.after);
        values.any(|value| value.contains("Call(") || value.contains("call=("))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = if self.path.is_empty() {
            "state"
        } else {
            &self.path
        };
        match (&self.before, &self.after) {
            (Some(before), Some(after)) => write!(f, "{path} {before} → {after}"),
            (None, Some(after)) => write!(f, "{path} gains {after}"),
            (Some(before), None) => write!(f, "{path} loses {before}"),
            (None, None) => Ok(()),
        }
    }
}

/// What differs between the `Debug` texts of two states.
pub fn changes(before: &str, after: &str) -> Vec<Change> {
    let mut found = Vec::new();
    compare("", before, after, LONGEST, &mut found);
    found
}

/// Like [`changes`], however long the values are.
pub fn whole_changes(before: &str, after: &str) -> Vec<Change> {
    let mut found = Vec::new();
    compare("", before, after, usize::MAX, &mut found);
    found
}

/// Whether [`changes`] finds any. Different texts are not enough, because a set may only have
/// changed its order.
pub fn has_changes(before: &str, after: &str) -> bool {
    if before == after {
        return false;
    }

    if is_cut(before) || is_cut(after) {
        return !changes(before, after).is_empty();
    }

    let (old, new) = (Value::shallow(before), Value::shallow(after));
    let is_container = is_collection(&old) || has_keys(&old);
    if !are_alike(&old, &new) || !is_container && wrapped(&old).is_none() {
        return true;
    }

    let pairs = old.parts.iter().zip(&new.parts);
    let has_same_fields = !is_collection(&old)
        && old.parts.len() == new.parts.len()
        && pairs.clone().all(|(one, other)| one.0 == other.0);
    if !has_same_fields {
        let mut found = Vec::new();
        compare_values("", &old, &new, LONGEST, &mut found);
        return !found.is_empty();
    }

    // A counter usually answers the question before a log has to be read.
    let mut fields = Vec::from_iter(pairs.map(|(one, other)| (one.1.text, other.1.text)));
    fields.order_by_key(|(_, after)| after.len());
    fields.iter().any(|(one, other)| has_changes(one, other))
}

/// Whether the trace has only the beginning of this value. It cuts states that are very long.
pub fn is_cut(value: &str) -> bool {
    value.ends_with('…')
}

/// The names and values of the fields of a state. One without named fields has a single value, with an empty name.
pub fn fields(state: &str) -> Vec<(String, &str)> {
    let value = Value::shallow(state);
    match value.parts.as_slice() {
        [(None, only)] if value.bracket == Some('(') && only.text.ends_with('}') => {
            fields(only.text)
        }
        parts if has_keys(&value) && !value.name.is_empty() => parts
            .iter()
            .map(|(key, part)| (key_of(key), part.text))
            .collect(),
        _ if state.is_empty() => Vec::new(),
        _ => vec![(String::new(), state)],
    }
}

/// The fields of a state that these changes left as they were, even inside a struct that they
/// changed. Empty ones and handles of calls come last.
pub fn unchanged(state: &str, changes: &[Change]) -> Vec<String> {
    let mut all = Vec::new();
    for (name, value) in fields(state) {
        if changes
            .iter()
            .any(|it| it.field == name || it.field.is_empty())
        {
            all.extend(unchanged_inside(&name, value, changes));
        } else {
            let label = if name.is_empty() { "state" } else { &name };
            all.push(format!(
                "{label}={}",
                plain(&Value::of(value).detailed(&name))
            ));
        }
    }
    all.order_by_key(|it| it.ends_with("=[]") || it.ends_with("={}") || it.contains("Call("));
    all
}

/// The paths and values of the fields that stayed the same inside those structs of a value that have one of these changes.
fn unchanged_inside(path: &str, value: &str, changes: &[Change]) -> Vec<String> {
    let rests =
        |path: &str| Vec::from_iter(changes.iter().filter_map(|it| it.path.strip_prefix(path)));
    let has_change_inside = |path: &str| rests(path).iter().any(|it| it.starts_with(['.', '[']));
    if !has_change_inside(path) {
        return Vec::new();
    }

    let (value, mut found) = (Value::shallow(value), Vec::new());
    let is_struct = !value.name.is_empty();
    for (index, (key, part)) in value.parts.iter().enumerate() {
        let path = match (key, is_struct) {
            (Some(_), true) => format!("{path}.{}", key_of(key)),
            (Some(_), false) => format!("{path}[{}]", with_units(&key_of(key))),
            (None, true) => path.to_owned(),
            (None, false) => format!("{path}[{index}]"),
        };
        if has_change_inside(&path) {
            found.extend(unchanged_inside(&path, part.text, changes));
        } else if is_struct && !rests(&path).contains(&"") {
            found.push(format!("{path}={}", text(part, &key_of(key), LONGEST)));
        }
    }
    found
}

type Part<'a> = (Option<Value<'a>>, Value<'a>);

fn has_keys(value: &Value<'_>) -> bool {
    value.bracket == Some('{') && value.parts.iter().all(|(key, _)| key.is_some())
}

/// The struct or map in a value such as `Leader(Leader { .. })`.
fn wrapped<'a>(value: &Value<'a>) -> Option<&'a str> {
    match &value.parts[..] {
        [(None, only)] if !is_collection(value) && only.text.ends_with('}') => Some(only.text),
        _ => None,
    }
}

/// Whether two values have parts, and are the same variant or the same kind of collection.
fn are_alike(one: &Value<'_>, other: &Value<'_>) -> bool {
    (one.name, one.bracket) == (other.name, other.bracket) && one.bracket.is_some()
}

fn is_collection(value: &Value<'_>) -> bool {
    value.name.is_empty() && matches!(value.bracket, Some('[' | '{'))
}

fn term(value: &Value<'_>) -> String {
    Value::of(value.text).term("")
}

fn key_of(key: &Option<Value<'_>>) -> String {
    key.as_ref().map(term).unwrap_or_default()
}

/// A value in few characters. A long one keeps its end, where logs and lists have their news.
fn text(value: &Value<'_>, field: &str, longest: usize) -> String {
    let value = &Value::of(value.text);
    let text = plain(&value.detailed(field));
    if text.len() > longest {
        elide(&text, longest) + &length(value)
    } else {
        text
    }
}

/// A remark on the length of the longest list in a value, for a text that leaves out its middle.
pub fn length(value: &Value<'_>) -> String {
    fn longest(value: &Value<'_>) -> usize {
        match value.name.is_empty() && value.bracket != Some('(') {
            true => value.parts.len(),
            false => value
                .parts
                .iter()
                .map(|(_, part)| longest(part))
                .max()
                .unwrap_or(0),
        }
    }
    match longest(value) {
        count @ 3.. => format!(" ({count} in all)"),
        _ => String::new(),
    }
}

/// Writes the simulator's `Time(1500)`, which is in microseconds, like all other times.
fn with_units(text: &str) -> String {
    let mut parts = text.split("Time(");
    let mut words = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let time = part.split_once(')');
        let time =
            time.and_then(|(micros, rest)| Some((Time::from_micros(micros.parse().ok()?), rest)));
        words += &match time.filter(|_| !words.ends_with(char::is_alphanumeric)) {
            Some((time, rest)) => format!("{time}{rest}"),
            None => format!("Time({part}"),
        };
    }
    words
}

/// Replaces every `Some(value)` with its value, and gives times their unit.
pub fn plain(text: &str) -> String {
    let text = &with_units(text);
    if !text.contains("Some(") {
        return text.to_owned();
    }
    let (mut plain, mut is_some) = (String::new(), Vec::new());
    for letter in text.chars() {
        if letter == '(' {
            let rest = plain
                .strip_suffix("Some")
                .filter(|rest| !rest.ends_with(char::is_alphanumeric));
            is_some.push(rest.is_some());
            if let Some(length) = rest.map(str::len) {
                plain.truncate(length);
                continue;
            }
        } else if letter == ')' && is_some.pop() == Some(true) {
            continue;
        }
        plain.push(letter);
    }
    plain
}

/// Leaves out the middle of a text that has more than `longest` characters.
pub fn elide(text: &str, longest: usize) -> String {
    let count = text.chars().count();
    if count <= longest {
        return text.to_owned();
    }
    let end: String = text.chars().skip(count - longest / 2).collect();
    let start = shorten(text, longest - longest / 2);

    // In a long text, two halves of different words could pass for one.
    match (start.rsplit_once(", "), end.split_once(", ")) {
        (Some((start, _)), Some((_, end))) if longest >= LONGEST => format!("{start} … {end}"),
        _ => start + &end,
    }
}

fn push(found: &mut Vec<Change>, path: &str, values: [Option<String>; 2], goes_back: bool) {
    found.push(change(path, values, goes_back));
}

fn change(path: &str, values: [Option<String>; 2], goes_back: bool) -> Change {
    let [before, after] = values;
    let field = path.split(['.', '[']).next().unwrap_or_default();
    Change {
        field: field.to_owned(),
        path: path.to_owned(),
        before,
        after,
        goes_back,
        shape: Shape::Plain,
    }
}

fn compare(path: &str, before: &str, after: &str, longest: usize, found: &mut Vec<Change>) {
    if before != after {
        compare_values(
            path,
            &Value::shallow(before),
            &Value::shallow(after),
            longest,
            found,
        );
    }
}

fn compare_values(
    path: &str,
    before: &Value<'_>,
    after: &Value<'_>,
    longest: usize,
    found: &mut Vec<Change>,
) {
    if is_cut(before.text) || is_cut(after.text) {
        return up_to_cut(path, before, after, longest, found);
    }
    let is_alike = are_alike(before, after);
    let is_collection = is_alike && is_collection(before);
    if is_alike && has_keys(before) && has_keys(after) {
        return by_key(path, before, after, longest, found);
    } else if let (Some(one), [(None, other)]) = (wrapped(before), &after.parts[..])
        && is_alike
    {
        return compare(path, one, other.text, longest, found);
    }
    // No `Debug` text of this size becomes a short value, and it takes long to find that out.
    let is_long = before.text.len().max(after.text.len()) > 10 * SHORT;
    // A list has keys only in a custom format, which `term` does not show.
    if is_collection
        && (is_long
            || after
                .parts
                .iter()
                .chain(&before.parts)
                .any(|(key, _)| key.is_some()))
    {
        return by_element(path, before, after, longest, found);
    }
    let is_short = |value| plain(&term(value)).len() <= SHORT;
    if is_collection && !(is_short(before) && is_short(after)) {
        return by_element(path, before, after, longest, found);
    }

    let field = path.rsplit('.').next().unwrap_or_default();
    let [old, new] = distinct([before, after], field, longest);
    let goes_back = match is_collection {
        true => {
            before.parts.iter().any(|part| !after.parts.contains(part))
                && numbers(&new) <= numbers(&old)
        }
        false => !numbers(&new).is_empty() && numbers(&new) < numbers(&old),
    };
    let is_tuple = is_alike && before.bracket == Some('(');
    let shape = if is_tuple && old.len().max(new.len()) > SHORT {
        shape_of_tuple(path, before, after, longest)
    } else {
        Shape::Plain
    };
    found.push(Change {
        shape,
        ..change(path, [Some(old), Some(new)], goes_back)
    });
}

/// The texts of two different values. If they differ only where a row has no room, it shows that place.
fn distinct(values: [&Value<'_>; 2], field: &str, longest: usize) -> [String; 2] {
    let texts = values.map(|value| text(value, field, longest));
    if texts[0] == texts[1] {
        return contrasted(values.map(|value| value.text));
    }
    texts
}

/// Compares the parts that both values have in the same place. What lies beyond a cut is unknown,
/// and has not been removed.
fn up_to_cut(
    path: &str,
    before: &Value<'_>,
    after: &Value<'_>,
    longest: usize,
    found: &mut Vec<Change>,
) {
    if !are_alike(before, after) {
        return;
    }
    let pairs = before.parts.iter().zip(&after.parts);
    for (index, ((key, one), (_, other))) in pairs
        .take_while(|(one, other)| one.0 == other.0)
        .enumerate()
    {
        let path = match key {
            Some(_) => path_of(path, before, key),
            None if before.bracket == Some('[') => format!("{path}[{index}]"),
            None if before.parts.len() == 1 => path.to_owned(),
            None => return,
        };
        compare(&path, one.text, other.text, longest, found);
    }
}

/// The path of a field of a struct, or of an entry of a map.
fn path_of(path: &str, whole: &Value<'_>, key: &Option<Value<'_>>) -> String {
    match (whole.name, path) {
        ("", _) => format!("{path}[{}]", with_units(&key_of(key))),
        (_, "") => key_of(key),
        _ => format!("{path}.{}", key_of(key)),
    }
}

/// A tuple is taken apart only if that leaves out some entries of a collection. Its parts have no
/// names, so it is otherwise easier to read whole.
fn shape_of_tuple(path: &str, before: &Value<'_>, after: &Value<'_>, longest: usize) -> Shape {
    if before.parts.len() != after.parts.len() || !after.text.contains(['[', '{']) {
        return Shape::Plain;
    }

    let tuple = if path.is_empty() { "state" } else { path };
    let mut parts = Vec::new();
    for (index, (one, other)) in before.parts.iter().zip(&after.parts).enumerate() {
        let path = match before.parts.len() {
            1 => tuple.to_owned(),
            _ => format!("{tuple}.{index}"),
        };
        compare(&path, one.1.text, other.1.text, longest, &mut parts);
    }

    let is_in_collection = |part: &Change| {
        let is_whole_value = part.before.is_some() && part.after.is_some();
        !is_whole_value || part.shape != Shape::Plain || part.path[tuple.len()..].contains('[')
    };
    if parts.iter().any(is_in_collection) {
        Shape::Tuple(parts)
    } else {
        Shape::Plain
    }
}

fn numbers(text: &str) -> Vec<u64> {
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    words.filter_map(|word| word.parse().ok()).collect()
}

/// Compares two structs or two maps.
fn by_key(
    path: &str,
    before: &Value<'_>,
    after: &Value<'_>,
    longest: usize,
    found: &mut Vec<Change>,
) {
    let (old, new) = differing(&before.parts, &after.parts).1;
    let (mut gone, mut added) = (Vec::new(), Vec::new());
    let [old_values, new_values] =
        [old, new].map(|parts| BTreeMap::from_iter(parts.iter().map(|part| (texts(part).0, part))));
    for part @ (key, value) in old {
        match new_values.get(&texts(part).0) {
            None => gone.push(part),
            Some((_, other)) if other == value => {}
            Some((_, other)) => {
                let path = path_of(path, before, key);
                compare(&path, value.text, other.text, longest, found);
            }
        }
    }
    added.extend(
        new.iter()
            .filter(|part| !old_values.contains_key(&texts(part).0)),
    );
    gone_and_added(path, &gone, &added, longest, found);
}

/// Compares two lists or two sets.
fn by_element(
    path: &str,
    before: &Value<'_>,
    after: &Value<'_>,
    longest: usize,
    found: &mut Vec<Change>,
) {
    let (first, (old, new)) = differing(&before.parts, &after.parts);
    let is_list = before.bracket == Some('[');
    let is_shifted = old.len() > 1
        && old.len() <= SHORT
        && old
            .iter()
            .any(|part| part.1.text.contains(['(', '{']) && new.contains(part));
    if is_list && old.len() == new.len() && (old.len() == 1 || old.len() <= SHORT && !is_shifted) {
        for (index, ((_, one), (_, other))) in (first..).zip(old.iter().zip(new)) {
            let (path, earlier) = (format!("{path}[{index}]"), found.len());
            compare(&path, one.text, other.text, longest, found);
            // An element with several new fields has been replaced.
            if found.len() > earlier + 1 {
                found.truncate(earlier);
                push(
                    found,
                    &path,
                    distinct([one, other], "", longest).map(Some),
                    true,
                );
            }
        }
    } else if is_list && !is_shifted && !old.is_empty() && !new.is_empty() {
        let values = [old, new].map(|parts| Some(listed(&Vec::from_iter(parts), longest)));
        push(found, &format!("{path}[{first}..]"), values, true);
    } else if is_list && old.is_empty() && !new.is_empty() && first < before.parts.len() {
        // Without its place, an insertion would look like an append.
        let place = format!("{path}[{first}..{}]", first + new.len());
        gone_and_added(&place, &[], &Vec::from_iter(new), longest, found);
    } else {
        let (gone, added) = (without(old, new), without(new, old));
        gone_and_added(path, &gone, &added, longest, found);
    }
}

fn without<'p, 'a>(parts: &'p [Part<'a>], others: &[Part<'a>]) -> Vec<&'p Part<'a>> {
    let others = BTreeSet::from_iter(others.iter().map(texts));
    parts
        .iter()
        .filter(|part| !others.contains(&texts(part)))
        .collect()
}

fn texts<'a>((key, value): &Part<'a>) -> (Option<&'a str>, &'a str) {
    (key.as_ref().map(|key| key.text), value.text)
}

/// Leaves out what both begin and end with. Returns the index of the first difference, too.
fn differing<'p, 'a>(
    one: &'p [Part<'a>],
    other: &'p [Part<'a>],
) -> (usize, (&'p [Part<'a>], &'p [Part<'a>])) {
    let first = one
        .iter()
        .zip(other)
        .take_while(|(one, other)| one == other)
        .count();
    let (one, other) = (&one[first..], &other[first..]);
    let last = one
        .iter()
        .rev()
        .zip(other.iter().rev())
        .take_while(|(one, other)| one == other)
        .count();
    (
        first,
        (&one[..one.len() - last], &other[..other.len() - last]),
    )
}

fn gone_and_added(
    path: &str,
    gone: &[&Part<'_>],
    added: &[&Part<'_>],
    longest: usize,
    found: &mut Vec<Change>,
) {
    let shape = |parts: &[&Part<'_>]| match parts {
        [(Some(key), _)] => Shape::Entry {
            key: plain(&term(key)),
        },
        [(Some(_), _), ..] => Shape::Entries,
        _ => Shape::Plain,
    };
    if !gone.is_empty() {
        found.push(Change {
            shape: shape(gone),
            ..change(path, [Some(listed(gone, longest)), None], true)
        });
    }
    if !added.is_empty() {
        found.push(Change {
            shape: shape(added),
            ..change(path, [None, Some(listed(added, longest))], false)
        });
    }
}

fn listed(parts: &[&Part<'_>], longest: usize) -> String {
    // The middle of a long list is left out anyway.
    let ends = parts
        .iter()
        .enumerate()
        .filter(|(index, _)| *index.min(&(parts.len() - 1 - index)) < longest / 4);
    let detailed = |value: &Value<'_>| Value::of(value.text).detailed("");
    let words = ends.map(|(_, (key, value))| match key {
        Some(key) => format!("{}={}", term(key), detailed(value)),
        None => detailed(value),
    });
    let all = plain(&words.collect::<Vec<_>>().join(", "));
    match parts.len() {
        1 => elide(&all, longest),
        _ if all.len() <= longest => format!("[{all}]"),
        count => format!("[{}] ({count} in all)", elide(&all, longest)),
    }
}
