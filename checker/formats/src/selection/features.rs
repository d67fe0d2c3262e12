//! Describes callbacks without their values, so that the unusual ones of a run stand out.
//!
//! A *feature* is the hash of a statement such as "an `Accept` that was overtaken makes `accepted` go down".

use std::collections::BTreeMap;
use std::hash::Hasher;

use crate::callbacks::Callback;
use crate::event::EventKind;
use crate::hash::Fnv;
use crate::label::Value;
use crate::trace::{Gap, Trace};

/// The feature of a callback that makes a number smaller. Most numbers in a protocol should only grow.
pub const GOES_DOWN: u64 = 0;

/// Changes are followed this many levels into a state.
const DEPTH: usize = 5;

/// Returns the features of each callback. The first is its *shape*: the kinds of its input, changes and output together.
/// The second is the kind of its input, and the third that of its response.
pub fn features(trace: &Trace, callbacks: &[Callback<'_>]) -> Vec<Vec<u64>> {
    let mut restarts = vec![0; trace.nodes.len()];
    // The last callback that got each message, and the latest sender that was heard on each link.
    let mut known: BTreeMap<u64, usize> = BTreeMap::new();
    let mut all = Vec::new();
    for (number, callback) in callbacks.iter().enumerate() {
        let (event, node) = (&trace.events[callback.event], callback.node);
        let mut circumstances = Vec::new();
        let mut note = |is: bool, words| circumstances.extend(is.then(|| word(words)));
        note(restarts[node] > 0, "after a restart");
        let (verb, input) = match &event.what {
            EventKind::Deliver { message } => {
                let message = &trace.messages[*message];
                let link = join(&[message.from as u64, node as u64]);
                note(message.delayed.is_some(), "late");
                note(
                    known
                        .insert(join(&[link, word(&message.contents)]), number)
                        .is_some(),
                    "again",
                );
                if let Some(sender) = callback.source {
                    let newest = known.entry(link).or_default();
                    note(sender < *newest, "overtaken");
                    *newest = sender.max(*newest);
                    let asked = callbacks[sender]
                        .source
                        .filter(|it| callbacks[*it].node == node);
                    note(
                        asked.unwrap_or(sender) < restarts[node],
                        "from before the restart",
                    );
                    note(
                        sender < restarts[message.from],
                        "from before the sender's restart",
                    );
                }
                ("message", &*message.contents)
            }
            EventKind::Request { call } => {
                let request = &*trace.calls[*call].request;
                note(known.insert(word(request), number).is_some(), "again");
                ("call", request)
            }
            EventKind::Timer { timer } => ("timer", timer.as_str()),
            EventKind::Disconnect { .. } => ("disconnect", ""),
            EventKind::Restart => {
                restarts[node] = number;
                ("restart", "")
            }
            _ => ("start", ""),
        };
        if event.gap == Some(Gap::Around) {
            all.push(Vec::new());
            continue;
        }
        let input = kind(verb, input);
        let (outputs, mut changes) = (outputs(trace, callback), Vec::new());
        compare(0, [callback.before, callback.after], DEPTH, &mut changes);
        let goes_down = changes.contains(&GOES_DOWN);
        changes.retain(|it| *it != GOES_DOWN);
        let changes = distinct(changes);
        let response = join(&[input, join(&outputs), u64::from(changes.is_empty())]);
        let mut features = vec![join(&[response, join(&changes)]), input, response];
        features.extend(
            [outputs, changes]
                .concat()
                .iter()
                .map(|it| join(&[input, *it])),
        );
        features.extend(
            circumstances
                .iter()
                .flat_map(|it| [join(&[input, *it]), join(&[response, *it])]),
        );
        features.extend(goes_down.then_some(GOES_DOWN));
        all.push(features);
    }
    all
}

/// Returns the numbers in order, each once.
fn distinct(mut numbers: Vec<u64>) -> Vec<u64> {
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

fn outputs(trace: &Trace, callback: &Callback<'_>) -> Vec<u64> {
    let mut outputs = Vec::from_iter(callback.is_synced.map(u64::from));
    for message in &callback.sent {
        outputs.push(kind("sends", &trace.messages[*message].contents));
    }
    for call in &callback.answered {
        outputs.push(kind(
            "replies",
            trace.calls[*call].response.as_deref().unwrap_or_default(),
        ));
    }
    for set in &trace.events[callback.event].timers {
        outputs.push(kind(set.after.map_or("cancels", |_| "sets"), &set.timer));
    }
    distinct(outputs)
}

/// Adds which parts of a value changed, and in which direction.
fn compare(path: u64, texts: [&str; 2], depth: usize, changes: &mut Vec<u64>) {
    if texts[0] == texts[1] {
        return;
    }
    let [before, after] = texts.map(Value::shallow);
    let direction = match texts.map(str::parse::<f64>) {
        [Ok(before), Ok(after)] => {
            changes.extend((after < before).then_some(GOES_DOWN));
            u64::from(before < after)
        }
        _ if name(before.name) != name(after.name) && is_variant(after.name) => {
            join(&texts.map(|it| word(name(it))))
        }
        _ if before.parts.len() != after.parts.len() => {
            u64::from(before.parts.len() < after.parts.len())
        }
        _ if before.parts.is_empty() || depth == 0 => word("changes"),
        _ => {
            let is_collection = after.name.is_empty() && after.bracket != Some('(');
            for ((old, new), place) in before.parts.iter().zip(&after.parts).zip(0..) {
                let path = join(&[
                    path,
                    word(after.name),
                    if is_collection { 0 } else { place },
                ]);
                compare(path, [old.1.text, new.1.text], depth - 1, changes);
            }
            return;
        }
    };
    changes.push(join(&[path, direction]));
}

/// The variant of a value and the first one inside it, because many messages only wrap another.
fn kind(verb: &str, text: &str) -> u64 {
    let value = Value::shallow(text);
    let mut parts = value.parts.iter().map(|(_, part)| name(part.text));
    let inner = parts.find(|it| is_variant(it) && !["Some", "None"].contains(it));
    join(&[verb, name(text), inner.unwrap_or_default()].map(word))
}

fn name(text: &str) -> &str {
    text.split(|letter: char| !letter.is_alphabetic())
        .next()
        .unwrap_or_default()
}

fn is_variant(text: &str) -> bool {
    text.starts_with(char::is_uppercase) || ["true", "false"].contains(&text)
}

fn word(text: &str) -> u64 {
    crate::hash::fnv(text.as_bytes())
}

fn join(parts: &[u64]) -> u64 {
    let mut hasher = Fnv::default();
    parts
        .iter()
        .for_each(|part| hasher.write(&part.to_le_bytes()));
    hasher.finish()
}
