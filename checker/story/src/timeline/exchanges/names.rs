//! The one word by which a row refers to a message that is displayed above it.
//!
//! This is the message's variant, unless that only wraps a protocol, as in `Raft(term, Vote)`. A
//! wrapper is used for both requests and replies, and has different variants inside.

use std::collections::{BTreeMap, BTreeSet};

use formats::label::Value;
use formats::trace::TraceMessage;

use super::super::words::variant;

/// How the messages of one variant are used in a run.
#[derive(Default)]
struct Usage<'m> {
    has_request: bool,
    has_reply: bool,
    nested: BTreeSet<&'m str>,
}

impl Usage<'_> {
    fn is_wrapper(&self) -> bool {
        self.has_request && self.has_reply && self.nested.len() > 1
    }
}

/// The name of each message.
pub fn names(messages: &[TraceMessage], is_reply: &[bool]) -> Vec<String> {
    let variants = Vec::from_iter(
        messages
            .iter()
            .map(|message| (variant(&message.label), nested_variant(message))),
    );

    let mut usages: BTreeMap<&str, Usage<'_>> = BTreeMap::new();
    for (&(outer, nested), &is_reply) in variants.iter().zip(is_reply) {
        let usage = usages.entry(outer).or_default();
        usage.has_request |= !is_reply;
        usage.has_reply |= is_reply;
        usage.nested.extend(nested);
    }

    let names = variants.into_iter().map(|(outer, nested)| match nested {
        Some(nested) if usages[outer].is_wrapper() => nested,
        _ if is_variant(outer) => outer,
        _ => "message",
    });
    names.map(str::to_owned).collect()
}

/// For each message, whether it has a wrapper, and all messages of its name have the same.
pub fn have_implied_wrappers(messages: &[TraceMessage], names: &[String]) -> Vec<bool> {
    let mut outer: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (message, name) in messages.iter().zip(names) {
        let variants = outer.entry(name).or_default();
        variants.insert(variant(&message.label));
    }

    let is_implied = |name: &str| outer[name].len() == 1 && !outer[name].contains(name);
    names.iter().map(|name| is_implied(name)).collect()
}

/// The first variant among the fields of a message.
fn nested_variant(message: &TraceMessage) -> Option<&str> {
    let fields = Value::shallow(&message.contents).parts.into_iter();
    fields
        .map(|(_, field)| variant(field.text))
        .find(|name| is_variant(name) && !["Some", "None"].contains(name))
}

fn is_variant(word: &str) -> bool {
    word.starts_with(char::is_uppercase)
}
