//! Records what a crash did to the writes that it tore.

use super::recorder::Recorder;
use crate::node::disk::{Damage, TornKey};
use crate::{NodeId, Time};
use formats::trace::{EventKind, Note, Write};

/// How many keys a story names for each kind of damage.
const KEYS_IN_A_STORY: usize = 3;

/// Adds words to a crash that has just torn writes, followed by the values that it left.
pub(super) fn record_tear(recorder: &mut Recorder, node: NodeId, keys: &[TornKey], now: Time) {
    let are_all = |damage| keys.iter().all(|it| it.damage == damage);
    if are_all(Damage::None) || are_all(Damage::Lost) {
        return;
    }

    let text = in_words(keys);
    recorder.force(now, node, EventKind::Note(Note::TornWrite(text)));
    for TornKey { key, damage, value } in keys {
        if matches!(damage, Damage::Garbled | Damage::PartlyLost) {
            let write = Write::whole(key, value.clone());
            recorder.force(now, node, EventKind::Write(write));
            recorder.force(now, node, EventKind::Sync);
        }
    }
}

fn in_words(keys: &[TornKey]) -> String {
    let mut parts = Vec::new();
    for (damage, verb) in [
        (Damage::Garbled, "garbles"),
        (Damage::Lost, "loses"),
        (Damage::PartlyLost, "partly loses"),
        (Damage::None, "keeps"),
    ] {
        let names = Vec::from_iter(
            keys.iter()
                .filter(|it| it.damage == damage)
                .map(|it| &*it.key),
        );
        match names.len() {
            0 => {}
            1..=KEYS_IN_A_STORY => parts.push(format!("{verb} {}", names.join(", "))),
            count => parts.push(format!("{verb} {} and {} more", names[0], count - 1)),
        }
    }
    parts.join("; ")
}
