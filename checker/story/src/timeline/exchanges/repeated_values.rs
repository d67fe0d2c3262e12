//! Spells out a long value once, and shortens it wherever it is forwarded, logged or sent again.
//!
//! `(id=CallId(1, 1, 1), request=Put(x, 1))` becomes `(Put(x, 1), …)`. The fields that stay are
//! enough to tell the value from every other one in the story. A small struct such as
//! `LogEnd(term=1, length=2)` has the names of its fields only the first time.

use std::collections::{BTreeMap, BTreeSet};

use formats::trace::Trace;

use super::super::narrator::Style;
use super::super::words::{keys_in, values, variant};
use super::parts::Part;
use super::records::{Record, Syntax, groups, is_in_name};

/// A value is shortened only if that saves this many characters.
const SAVED: usize = 10;
/// A struct with more fields than this always has their names.
const SMALL: usize = 3;

type Field<'t> = (&'t str, &'t str);

/// Shortens the values that these rows repeat.
pub fn shorten(trace: &Trace, rows: &mut [Vec<Part>]) {
    let requests = trace.calls.iter().map(|call| &*call.request);
    let keys = requests.clone().flat_map(|request| keys_in(trace, request));
    let (requests, keys) = (requests.map(variant).collect(), keys.collect());

    let mut parts = Vec::from_iter(rows.iter_mut().flatten().filter(|part| may_change(part)));
    let originals = Vec::from_iter(parts.iter().map(|part| (**part).clone()));
    let mut story = Story {
        requests,
        keys,
        ..Story::default()
    };
    for part in &originals {
        story.add(Record::of_message(&part.message));
        story.collect(&part.text);
        story.collect(&part.message);
    }

    for (part, original) in parts.iter_mut().zip(&originals) {
        part.text = story.text(&original.text);
        part.message = story.message(&original.message);
    }
}

/// The failure, the statements of an assertion and the reader's prints stay as they are.
fn may_change(part: &Part) -> bool {
    !matches!(part.style, Style::Wrong | Style::Suspect | Style::Printed)
}

#[derive(Default)]
struct Story<'t> {
    /// The variants of the requests.
    requests: BTreeSet<&'t str>,
    keys: BTreeSet<&'t str>,
    /// All records in the story, including those further down, with their leaves.
    records: BTreeMap<Record<'t>, Vec<Field<'t>>>,
    /// The fields of the records that have been spelled out.
    shown: BTreeSet<Vec<Field<'t>>>,
    /// The names of the fields with which each small struct first appeared.
    small_structs: BTreeMap<&'t str, Vec<&'t str>>,
}

impl<'t> Story<'t> {
    fn add(&mut self, record: Option<Record<'t>>) {
        if let Some(record) = record {
            self.records.entry(record).or_insert_with_key(leaves);
        }
    }

    fn collect(&mut self, text: &'t str) {
        for group in groups(text) {
            self.add(Record::of(&text[group.whole.clone()]));
            self.collect(&text[group.open + 1..group.whole.end - 1]);
        }
    }

    /// Only a message that passes on a request is shortened as a whole. In any other, each number
    /// may matter.
    fn message(&mut self, words: &'t str) -> String {
        let record = Record::of_message(words).filter(|record| {
            let mut fields = record.fields.iter();
            fields.any(|(_, value)| self.is_request(value))
        });
        let short = record.and_then(|record| self.reference(&record, words));
        short.unwrap_or_else(|| self.text(words))
    }

    fn text(&mut self, text: &'t str) -> String {
        let (mut short, mut done) = (String::new(), 0);
        for group in groups(text) {
            let whole = &text[group.whole.clone()];
            let replacement = Record::of(whole).and_then(|record| {
                self.small_struct(&record, &text[..group.whole.start])
                    .or_else(|| self.reference(&record, whole))
            });

            short += &text[done..group.whole.start];
            done = group.whole.end;
            short += &replacement.unwrap_or_else(|| {
                let inside = self.text(&text[group.open + 1..done - 1]);
                let (opening, closing) = (group.whole.start..=group.open, done - 1..done);
                format!("{}{inside}{}", &text[opening], &text[closing])
            });
        }
        short + &text[done..]
    }

    /// A struct without a name is known by the field that holds it, with which `before` ends.
    fn small_struct(&mut self, record: &Record<'t>, before: &'t str) -> Option<String> {
        let name = match record.name {
            // `(1, 0)` says too little about a pair such as `(version=1, value=0)`.
            "" if record.fields.len() < SMALL => return None,
            "" => before
                .strip_suffix('=')?
                .rsplit(|letter| !is_in_name(letter))
                .next()?,
            name => name,
        };
        let is_flat = record
            .fields
            .iter()
            .all(|(_, value)| groups(value).is_empty());
        if record.syntax != Syntax::Nested
            || !is_flat
            || !(2..=SMALL).contains(&record.fields.len())
        {
            return None;
        }

        let Some(names) = self.small_structs.get(name) else {
            self.small_structs.insert(name, record.field_names());
            return None;
        };
        (*names == record.field_names()).then(|| record.without_field_names())
    }

    /// The short form of a record that has been spelled out before. `whole` is its text.
    fn reference(&mut self, record: &Record<'t>, whole: &str) -> Option<String> {
        if self.shown.insert(record.fields.clone()) {
            return None;
        }

        let all = leaves(record);
        let kept = self.identifying(record, &all)?;
        if kept.len() == all.len() {
            return None;
        }

        let mut items = Vec::new();
        for (name, value) in kept.iter().map(|index| all[*index]) {
            let short = self.text(value);
            if speaks_for_itself(value, &all) {
                items.push(short);
            } else {
                items.push(format!("{name}{}{short}", record.syntax.sign()));
            }
        }
        let short = match record.syntax {
            Syntax::Nested | Syntax::Message => format!("{}({}, …)", record.name, items.join(", ")),
            Syntax::Disk => format!("{}{{{}, …}}", record.name, items.join(", ")),
        };
        (short.len() + SAVED <= whole.len()).then_some(short)
    }

    /// The positions of a record's most telling leaves, and of those that it takes to tell the record
    /// from all others. `None` if some other record has all its leaves.
    fn identifying(&self, record: &Record<'t>, all: &[Field<'t>]) -> Option<BTreeSet<usize>> {
        let names = || record.fields.iter().map(|(name, _)| name);
        let rivals = self.records.iter().filter(|(other, _)| {
            other.fields != record.fields
                && (other.name == record.name
                    || other.fields.iter().map(|(name, _)| name).eq(names()))
        });
        let mut rivals = Vec::from_iter(rivals.map(|(_, leaves)| leaves));
        let shares = |rival: &[Field<'t>], index: usize| {
            let (name, value) = all[index];
            let mut same = rival.iter().filter(|(_, other)| *other == value);
            same.any(|(other, _)| *other == name || speaks_for_itself(value, all))
        };

        let mut kept = self.telling(all);
        loop {
            rivals.retain(|rival| kept.iter().all(|index| shares(rival, *index)));
            if rivals.is_empty() {
                return Some(kept);
            }

            let left = (0..all.len()).filter(|index| !kept.contains(index));
            let best = left.min_by_key(|index| {
                let confusable = rivals.iter().filter(|rival| shares(rival, *index));
                confusable.count()
            });
            kept.insert(best?);
        }
    }

    /// The positions of the leaves that say most: the last with a client's data, or else the last
    /// two plain ones, such as a version and a value.
    fn telling(&self, all: &[Field<'t>]) -> BTreeSet<usize> {
        let last = || (0..all.len()).rev();
        if let Some(with_data) = last().find(|index| self.has_client_data(all[*index].1)) {
            return BTreeSet::from([with_data]);
        }

        let plain = last().filter(|index| groups(all[*index].1).is_empty());
        let mut telling = BTreeSet::from_iter(plain.take(2));
        if telling.is_empty() {
            telling.extend(last().next());
        }
        telling
    }

    fn is_request(&self, value: &str) -> bool {
        self.requests.contains(variant(value))
    }

    fn has_client_data(&self, value: &str) -> bool {
        self.is_request(value) || !values(value).is_disjoint(&self.keys)
    }
}

/// The fields of a record, with those of each nameless record inside it in that record's place.
fn leaves<'t>(record: &Record<'t>) -> Vec<Field<'t>> {
    let nested = record.fields.iter().map(|field| match Record::of(field.1) {
        Some(inner) if inner.name.is_empty() => leaves(&inner),
        _ => vec![*field],
    });
    nested.flatten().collect()
}

/// `request=Put(x, 1)` needs no `request=`, unless another leaf is a `Put`, too.
fn speaks_for_itself(value: &str, leaves: &[Field<'_>]) -> bool {
    let Some(open) = value
        .find('(')
        .filter(|_| value.starts_with(char::is_uppercase))
    else {
        return false;
    };
    let alike = leaves
        .iter()
        .filter(|(_, other)| other.starts_with(&value[..=open]));
    alike.count() == 1
}

#[cfg(test)]
mod tests {
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;

    use super::super::random_runs::random_run;
    use super::*;

    /// The keys of the run are `k0` and `k1`.
    fn shortened(messages: &[impl ToString]) -> Vec<String> {
        let parts = messages.iter().map(|message| Part {
            message: message.to_string(),
            ..Part::new(Style::Output, String::new())
        });
        let mut rows = [Vec::from_iter(parts)];
        shorten(&random_run(4), &mut rows);
        rows[0].iter().map(|part| part.message.clone()).collect()
    }

    #[test]
    fn a_request_is_spelled_out_once() {
        let forward = "Forward id=CallId(1, 1, 1) request=Get(k0)";
        let messages = [
            forward,
            "Append after=End(term=1, length=2) command=(id=CallId(1, 1, 1), request=Get(k0))",
            "Vote end=End(term=1, length=3)",
            forward,
        ];
        assert_eq!(
            shortened(&messages),
            [
                forward,
                "Append after=End(term=1, length=2) command=(Get(k0), …)",
                "Vote end=End(1, 3)",
                "Forward(Get(k0), …)",
            ]
        );
    }

    #[test]
    fn a_value_keeps_what_tells_it_from_a_later_one() {
        let found = |node: u32| {
            format!(
                "Found entry=(version=(counter=1, id=CallId({node}, 1, 1)), value=None, is_committed=true)"
            )
        };
        let short = shortened(&[found(1), found(1), found(2)]);
        assert_eq!(
            short[1],
            "Found entry=(CallId(1, 1, 1), value=None, is_committed=true, …)"
        );
        assert_eq!(short[2], found(2));
    }

    #[test]
    fn different_values_never_look_the_same() {
        let mut changed = 0;
        for seed in 0..200 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let messages = Vec::from_iter((0..12).map(|_| {
                let [a, b, c, d] = [(); 4].map(|()| u8::from(random.random_bool(0.3)));
                let call =
                    format!("id=CallId(1, 1, {a}), request=Put(k{b}, 1), old=CallId(1, 1, {c})");
                match random.random_range(0..3) {
                    0 => format!("Append entries=[Entry(term={d}, command=({call}))]"),
                    1 => format!("Append term={d} command=Call({call})"),
                    _ => format!("Found entry=(version=(counter={a}, number={b}), value={c})"),
                }
            }));

            let mut meanings = BTreeMap::new();
            for (short, whole) in shortened(&messages).into_iter().zip(&messages) {
                changed += usize::from(short != *whole);
                assert_eq!(*meanings.entry(short).or_insert(whole), whole);
            }
        }
        assert!(changed > 300, "{changed}");
    }
}
