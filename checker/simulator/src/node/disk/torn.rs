//! Torn writes: a crash that keeps some of the unsynced writes.

use std::collections::BTreeSet;
use std::mem::take;

use serde_json::Value;

use super::file::SectorWrite;
use super::{Disk, Unsynced};
use crate::Random;
use crate::basics::json::Readable;
use crate::basics::random::combine;

/// What a disk must remember so that a crash can tear its writes.
#[derive(Clone, Debug)]
pub(super) struct Tearing {
    /// Decides the next tear.
    seed: u64,
    /// The writes since the last sync, in order.
    pub writes: Vec<Write>,
    /// What the last crash did, until the event loop takes it.
    outcome: Vec<TornKey>,
}

#[derive(Clone, Debug)]
pub(super) struct Write {
    key: String,
    change: Change,
    pub sector: Option<SectorWrite>,
}

#[derive(Clone, Debug)]
pub(super) enum Change {
    /// Replaces or removes the value.
    Whole(Unsynced),
    /// Keeps this many items of a list, and may add one.
    List(usize, Option<Value>),
}

/// A key that had unsynced writes, after the crash.
#[derive(Clone, Debug)]
pub(crate) struct TornKey {
    pub key: String,
    pub damage: Damage,
    /// The value that it has now, as text.
    pub value: Option<String>,
}

/// What a crash did to the unsynced writes of one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Damage {
    None,
    PartlyLost,
    Lost,
    Garbled,
}

impl Disk {
    /// From now on, a crash that loses unsynced writes loses only some.
    pub(crate) fn allow_tearing(&mut self, seed: u64) {
        self.tearing = Some(Box::new(Tearing {
            seed,
            writes: Vec::new(),
            outcome: Vec::new(),
        }));
    }

    pub(crate) fn may_tear(&self) -> bool {
        self.tearing.is_some()
    }

    /// Takes what the last crash did to each key, if it could tear writes.
    pub(crate) fn take_torn(&mut self) -> Vec<TornKey> {
        self.tearing
            .as_mut()
            .map(|it| take(&mut it.outcome))
            .unwrap_or_default()
    }

    pub(super) fn remember(&mut self, key: &str, change: impl FnOnce() -> Change) {
        if let Some(tearing) = &mut self.tearing {
            let (key, change, sector) = (key.to_owned(), change(), None);
            tearing.writes.push(Write {
                key,
                change,
                sector,
            });
        }
    }

    /// Makes some of the unsynced writes durable. Returns the keys that lack their latest values, or `None` if there is
    /// nothing to tear.
    pub(super) fn tear(&mut self) -> Option<Vec<String>> {
        let mut tearing = self.tearing.take_if(|it| !it.writes.is_empty())?;
        let mut random = Random::from_seed(tearing.seed);
        tearing.seed = combine(tearing.seed, 1);

        let mut torn = Disk {
            safe: self.safe.clone(),
            ..Disk::default()
        };
        let garbled = torn.apply_some(&take(&mut tearing.writes), &mut random);

        let mut lost = Vec::new();
        for key in self.cached.keys() {
            let value = torn.safe.get(key);
            let damage = if value == self.value(key).as_deref() {
                Damage::None
            } else if value == self.safe.get(key) {
                Damage::Lost
            } else if garbled.as_ref() == Some(key) {
                Damage::Garbled
            } else {
                Damage::PartlyLost
            };
            if damage != Damage::None {
                lost.push(key.clone());
            }
            tearing.outcome.push(TornKey {
                key: key.clone(),
                damage,
                value: value.map(|it| Readable(it).to_string()),
            });
        }

        self.safe = torn.safe;
        self.cached.clear();
        self.tearing = Some(tearing);
        Some(lost)
    }

    /// Makes a random subset of the writes durable. Returns the key of the sector with garbage, if there is one.
    fn apply_some(&mut self, writes: &[Write], random: &mut Random) -> Option<String> {
        // Most bugs need nearly everything to survive, so half of all tears damage only this write.
        let victim = random.below(writes.len() as u64) as usize;
        let loss = *random.pick(&[0.0, 0.0, 0.5, 0.9]);
        let leaves_garbage = random.chance(0.5);

        let mut garbled = None;
        let mut incomplete = BTreeSet::new();
        for (
            index,
            Write {
                key,
                change,
                sector,
            },
        ) in writes.iter().enumerate()
        {
            let garbage = sector
                .as_ref()
                .filter(|it| index == victim && leaves_garbage && !it.written.is_empty());
            if garbage.is_none() && (index == victim || random.chance(loss)) {
                incomplete.insert(key.clone());
                continue;
            }

            match change {
                Change::Whole(value) => {
                    incomplete.remove(key);
                    garbled.take_if(|it| it == key);
                    self.cached.insert(key.clone(), value.clone());
                }
                // A list cannot have a gap.
                Change::List(..) if incomplete.contains(key) => {}
                Change::List(length, item) => self.change(key, *length, item.clone()),
            }
            if let Some(sector) = garbage {
                self.garble(sector, random);
                garbled = Some(key.clone());
            }
        }

        for sector in writes.iter().filter_map(|it| it.sector.as_ref()) {
            self.file(&sector.file).trim(sector.start);
        }
        self.settle();
        garbled
    }

    /// Replaces the written bytes, or only the last of them, with random ones.
    fn garble(&mut self, sector: &SectorWrite, random: &mut Random) {
        let mut file = self.file(&sector.file);
        let mut bytes = file.sector(sector.start);
        let written = &mut bytes[sector.written.clone()];
        let intact = if random.chance(0.5) {
            random.below(written.len() as u64)
        } else {
            0
        };
        written[intact as usize..].fill_with(|| random.below(256) as u8);
        file.write_sector(sector.start, &bytes, 0..0);
    }
}
