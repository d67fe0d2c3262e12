//! What the names in a download say about who handed in. Gradescope says it in a file instead.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

use super::parcel::Part;
use crate::file_names::shown;
use crate::sender::Platform;
use crate::sender::patterns::{Named, named};
use crate::text::decode_submitted;

/// Whether some student on the roster or in the gradebook has this id. It settles where a username begins.
pub type IsKnown<'a> = &'a dyn Fn(&str) -> bool;

/// What a platform says about each part, by its name.
pub fn names(parts: &[Part], is_known: IsKnown<'_>) -> Vec<Option<Named>> {
    let mut names: Vec<Option<Named>> = parts.iter().map(|part| named(&part.name)).collect();
    let is_canvas = |named: &Named| named.sender.platform == Platform::Canvas;
    // `hw_1_1001_ada.zip` and `ada_2026_10_01.zip` only look like Canvas's names.
    let canvas = || names.iter().flatten().filter(|named| is_canvas(named));
    let people: BTreeSet<_> = canvas()
        .map(|named| (&named.sender.name, &named.sender.id))
        .collect();
    let ids: BTreeSet<_> = people.iter().map(|(_, id)| id).collect();
    let words: BTreeSet<_> = people.iter().map(|(name, _)| name).collect();
    let attachments: BTreeSet<_> = canvas()
        .filter_map(|named| named.sender.attempt.as_ref())
        .collect();
    let is_short = attachments
        .iter()
        .any(|number| number.len() < 3 || number.starts_with('0'));
    let archives =
        canvas().filter(|named| named.file.ends_with(".zip") || !named.file.contains('.'));
    let is_packed = archives.count() == canvas().count();
    let has_one_word =
        words.len() == 1 && canvas().count() > 1 && words.iter().all(|word| **word != "anon");
    let is_counter = ids.iter().all(|id| id.len() < 3);
    if ids.len() < people.len()
        || (is_packed && is_short)
        || (has_one_word && (is_packed || is_counter))
    {
        for name in &mut names {
            name.take_if(|named| is_canvas(named));
        }
    }
    let receipts = parts.iter().zip(&names).filter_map(|(part, named)| {
        let start = part.name.strip_suffix(".txt")?;
        named.as_ref().filter(|named| is_receipt(named))?;
        Some((start, receipt(part)?))
    });
    let receipts: BTreeMap<&str, (String, String)> = receipts.collect();
    for (part, named) in parts.iter().zip(&mut names) {
        let before = receipts.range(..=part.name.as_str()).next_back();
        if let (Some(named), Some((start, (name, user)))) = (named, before)
            && part.name.starts_with(start)
        {
            (named.sender.name, named.sender.id) = (name.clone(), user.clone());
            named.lead = None;
        }
    }
    complete_usernames(&mut names, is_known);
    names
}

/// Without receipts, Blackboard's `a_quill` and `b_quill` both end in `quill`.
fn complete_usernames(names: &mut [Option<Named>], is_known: IsKnown<'_>) {
    let leads = names
        .iter()
        .flatten()
        .filter_map(|named| named.lead.clone());
    let title = leads.min_by_key(String::len).unwrap_or_default() + "_";
    let longer = |named: &Named| {
        let (_, start) = named.lead.as_ref()?.rsplit_once('_')?;
        Some(format!("{start}_{}", named.sender.id))
    };
    let mut users = BTreeMap::<String, BTreeSet<String>>::new();
    for named in names.iter().flatten() {
        users
            .entry(named.sender.id.clone())
            .or_default()
            .extend(longer(named));
    }
    for named in names.iter_mut().flatten() {
        // All files of a download have one title, so what one has beyond another's belongs to its username.
        let start = named
            .lead
            .as_ref()
            .and_then(|lead| lead.strip_prefix(&title));
        let whole = start.map(|start| format!("{start}_{}", named.sender.id));
        let is_meant = |longer: &String| users[&named.sender.id].len() > 1 || is_known(longer);
        if let Some(user) = whole.or_else(|| longer(named).filter(is_meant)) {
            (named.sender.name, named.sender.id) = (user.clone(), user);
        }
    }
}

/// Whether this is the text file that Blackboard adds to each attempt.
pub fn is_receipt(named: &Named) -> bool {
    named.sender.platform == Platform::Blackboard && named.file.is_empty()
}

/// The name and the username in a receipt. Only they tell where a username with `_` begins.
fn receipt(part: &Part) -> Option<(String, String)> {
    let mut bytes = Vec::new();
    let mut start = part.parcel.read().ok()?.take(1024);
    start.read_to_end(&mut bytes).ok()?;
    let text = decode_submitted(&bytes)?;
    let (_, who) = text.lines().next()?.split_once(':')?;
    let (name, user) = who.trim().strip_suffix(')')?.rsplit_once('(')?;
    let is_ours = part.name.contains(&format!("_{user}_"));
    is_ours.then(|| (shown(name.trim().as_bytes()), shown(user.as_bytes())))
}
