//! What a node holds, and the sentences in which a failure about its size says where the bytes are.

use std::collections::BTreeMap;

use formats::label::shorten;

use crate::basics::large_parts::{Notation, Part, grown};

/// The most fields that a failure names.
const MOST_PARTS: usize = 2;
/// The maximum length of a key in a sentence.
const KEY: usize = 60;

const INVISIBLE: &str =
    "No field grows in its `Debug` text. Look for one that `Debug` omits, or for unused capacity.";

/// What a node holds at one moment.
#[doc(hidden)]
#[derive(Clone, Debug, Default)]
pub struct Contents {
    /// Its `Debug` text, which is empty while it is down.
    pub(super) state: String,
    /// The keys on its disk with their values as JSON, synced or not.
    pub(super) disk: BTreeMap<String, String>,
}

impl Contents {
    /// Returns the length of the node's `Debug` text.
    pub fn field_bytes(&self) -> usize {
        self.state.len()
    }

    /// Returns the bytes that the keys on its disk and their values take.
    pub fn disk_bytes(&self) -> usize {
        self.disk.keys().map(|key| self.key_bytes(key)).sum()
    }

    /// Returns the sum of the bytes in its fields and on its disk.
    pub fn bytes(&self) -> usize {
        self.field_bytes() + self.disk_bytes()
    }

    /// Says which key takes the most room on the disk, which field of its value does, and what that
    /// field holds.
    pub fn describe_disk(&self) -> String {
        let Some((key, similar)) = self.most_grown_key(&Contents::default()) else {
            return "The disk is empty.".to_owned();
        };
        let (name, bytes) = (shorten(key, KEY), self.key_bytes(key));
        let (mut text, subject) = if similar.bytes[1] > 2 * bytes {
            let (count, bytes) = (similar.keys[1], similar.bytes[1]);
            (
                format!("On the disk, {count} keys such as `{name}` take {bytes} bytes."),
                "That key",
            )
        } else {
            (
                format!("On the disk, the key `{name}` takes {bytes} bytes."),
                "It",
            )
        };

        let parts = grown("", &self.disk[key], Notation::Json);
        let Some(part) = parts.first() else {
            return text;
        };
        if part.path.is_empty() {
            text += &format!(" {subject} holds");
        } else {
            text += &format!(" {subject} holds `{}`, with", part.path);
        }
        match part.entries {
            Some([_, count]) => text += &format!(" {}", entries(count)),
            None => text += &format!(" {} bytes", part.bytes[1]),
        }
        format!("{text}:\n{}", part.sample)
    }

    /// Says which fields and which key have grown since `earlier`. Up to `noise` bytes are not
    /// growth, because counters gain digits.
    pub fn describe_growth(&self, earlier: &Contents, noise: usize) -> String {
        let mut lines = Vec::new();
        let mut sample = None;
        if self.field_bytes() > earlier.field_bytes() + noise {
            let parts = grown(&earlier.state, &self.state, Notation::Debug);
            for part in parts.into_iter().take(MOST_PARTS) {
                lines.push(format!("{} {}.", field(&part), change(&part)));
                sample.get_or_insert(part);
            }
        }
        if self.disk_bytes() > earlier.disk_bytes() + noise
            && let Some((sentence, part)) = self.growth_of_disk(earlier)
        {
            lines.push(sentence);
            sample = sample.or(part);
        }

        match sample {
            Some(Part { path, sample, .. }) if path.is_empty() => lines.push(sample),
            Some(Part { path, sample, .. }) => lines.push(format!("`{path}`: {sample}")),
            None if lines.is_empty() => return INVISIBLE.to_owned(),
            None => {}
        }
        lines.join("\n")
    }

    /// Returns a sentence, and the part of a value that has grown the most.
    fn growth_of_disk(&self, earlier: &Contents) -> Option<(String, Option<Part>)> {
        let (key, Similar { keys, bytes }) = self.most_grown_key(earlier)?;
        let (name, small, large) = (
            shorten(key, KEY),
            earlier.key_bytes(key),
            self.key_bytes(key),
        );
        let is_spread = bytes[1].saturating_sub(bytes[0]) > 2 * large.saturating_sub(small);
        if is_spread && keys[1] > keys[0] {
            let [few, many] = keys;
            let sentence = format!("Its disk grows from {few} to {many} keys such as `{name}`.");
            return Some((sentence, None));
        }

        let before = earlier.disk.get(key).map_or("", String::as_str);
        let part = grown(before, &self.disk[key], Notation::Json)
            .into_iter()
            .next();
        let mut sentence =
            format!("The key `{name}` on its disk grows from {small} to {large} bytes");
        if let Some(part) = part.as_ref().filter(|part| !part.path.is_empty()) {
            sentence += &format!(", and its part `{}` {}", part.path, change(part));
        }
        Some((sentence + ".", part))
    }

    /// Returns the group of similar keys that has grown the most, and the key in it that has.
    fn most_grown_key(&self, earlier: &Contents) -> Option<(&str, Similar)> {
        let mut groups = BTreeMap::<&str, Similar>::new();
        for (version, contents) in [earlier, self].into_iter().enumerate() {
            for key in contents.disk.keys() {
                let group = groups.entry(prefix(key)).or_default();
                group.keys[version] += 1;
                group.bytes[version] += contents.key_bytes(key);
            }
        }

        let key = self.disk.keys().max_by_key(|key| {
            let [small, large] = groups[prefix(key)].bytes;
            let own = self.key_bytes(key).saturating_sub(earlier.key_bytes(key));
            (large.saturating_sub(small), own)
        })?;
        Some((key, groups[prefix(key)]))
    }

    fn key_bytes(&self, key: &str) -> usize {
        self.disk
            .get(key)
            .map_or(0, |value| key.len() + value.len())
    }
}

/// The keys with the same prefix, before and after. Many small keys can outweigh a large one.
#[derive(Clone, Copy, Default)]
struct Similar {
    keys: [usize; 2],
    bytes: [usize; 2],
}

/// Returns the word that a key begins with: `row` for `row/17`.
fn prefix(key: &str) -> &str {
    let is_in_word = |letter: char| letter.is_alphabetic() || letter == '_';
    key.split(|letter| !is_in_word(letter))
        .next()
        .unwrap_or(key)
}

fn field(part: &Part) -> String {
    if part.path.is_empty() {
        "Its state grows".to_owned()
    } else {
        format!("The field `{}` grows", part.path)
    }
}

fn change(part: &Part) -> String {
    match part.entries {
        Some([few, many]) if many > few => format!("from {few} to {}", entries(many)),
        _ => format!("from {} to {} bytes", part.bytes[0], part.bytes[1]),
    }
}

fn entries(count: usize) -> String {
    let noun = if count == 1 { "entry" } else { "entries" };
    format!("{count} {noun}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn contents(state: &str, disk: &[(&str, &str)]) -> Contents {
        let disk = disk
            .iter()
            .map(|(key, value)| ((*key).to_owned(), (*value).to_owned()));
        Contents {
            state: state.to_owned(),
            disk: disk.collect(),
        }
    }

    fn list(length: usize) -> String {
        format!("{:?}", vec![7; length])
    }

    #[test]
    fn a_snapshot_that_holds_everything_does_not_hide_the_field_that_grows() {
        let node = |grants| {
            let (values, grants) = (list(900), list(grants));
            contents(
                &format!("Node {{ store: Store {{ values: {values}, grants: {grants} }} }}"),
                &[(
                    "snapshot",
                    &format!(r#"{{"store":{{"values":{values},"grants":{grants}}}}}"#),
                )],
            )
        };
        assert_eq!(
            node(10).describe_growth(&node(1), 3),
            "The field `store.grants` grows from 1 to 10 entries.\n\
             The key `snapshot` on its disk grows from 2742 to 2769 bytes, and its part \
             `store.grants` from 1 to 10 entries.\n\
             `store.grants`: [7, 7, 7, 7, 7, 7, 7, 7, 7, 7]"
        );
    }

    #[test]
    fn a_full_disk_shows_its_largest_key_and_what_that_holds() {
        let checkpoint = format!(r#"{{"offsets":[1,2],"outbox":{}}}"#, list(10));
        assert_eq!(
            contents("", &[("epoch", "1"), ("checkpoint", &checkpoint)]).describe_disk(),
            "On the disk, the key `checkpoint` takes 67 bytes. It holds `outbox`, with 10 entries:\n\
             [7, 7, 7, 7, 7, 7, 7, 7, 7, 7]"
        );
        assert_eq!(Contents::default().describe_disk(), "The disk is empty.");
    }

    #[test]
    fn many_small_keys_outweigh_a_large_one() {
        let mut node = contents("", &[("store", &list(9))]);
        let earlier = node.clone();
        node.disk
            .extend((1..=9).map(|row| (format!("row/{row}"), "12".to_owned())));
        assert_eq!(
            node.describe_disk(),
            "On the disk, 9 keys such as `row/9` take 63 bytes. That key holds 2 bytes:\n12"
        );
        assert_eq!(
            node.describe_growth(&earlier, 3),
            "Its disk grows from 0 to 9 keys such as `row/9`."
        );
    }

    #[test]
    fn a_counter_that_gains_digits_does_not_grow() {
        let node = |count| contents(count, &[("count", count)]);
        assert_eq!(node("900").describe_growth(&node("9"), 3), INVISIBLE);
    }
}
