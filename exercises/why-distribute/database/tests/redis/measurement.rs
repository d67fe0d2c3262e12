//! Keeps a transaction, with its response, small enough for any design.
//!
//! A design must be able to repeat a response, so it stores it, perhaps with every key of the
//! transaction. An `MGET` of a few bytes could then make eight keys too large to replicate. So the
//! keys are read first, one by one. Stale reads need no sync, and only a refusal takes exact ones.

use std::collections::BTreeMap;

use live::encoded_length;

use super::suite::specification::key_of_step;
use crate::exercise::api::{Request, Step};

const MAX_BYTES: usize = 64 << 10;
/// The characters of the smallest `i64`.
const LONGEST_NUMBER: usize = 20;

/// A transaction that waits for the sizes of the values that it reads.
pub struct Measurement {
    steps: Vec<Step>,
    stored: BTreeMap<String, usize>,
    /// The key that is being read.
    key: String,
    is_exact: bool,
}

pub enum Progress {
    /// Send this request, and pass its value to [`Measurement::resume`].
    Read(Measurement, Request),
    Fits(Vec<Step>),
    TooLarge(String),
}

/// The size of a transaction, as far as it is known.
struct Estimate<'a> {
    bytes: usize,
    /// The first key that it reads, and whose value has not been measured.
    unmeasured: Option<&'a str>,
}

impl Measurement {
    pub fn begin(steps: Vec<Step>) -> Progress {
        let measurement = Measurement {
            steps,
            stored: BTreeMap::new(),
            key: String::new(),
            is_exact: false,
        };
        measurement.advance()
    }

    pub fn resume(mut self, value: Option<&str>) -> Progress {
        let bytes = value.map_or(0, encoded_length);
        self.stored.insert(self.key.clone(), bytes);
        self.advance()
    }

    fn advance(mut self) -> Progress {
        let Estimate { bytes, unmeasured } = estimate(&self.steps, &self.stored);
        match (check_size(bytes), unmeasured) {
            (Err(_), _) if !self.is_exact && !self.stored.is_empty() => {
                self.is_exact = true;
                self.stored.clear();
                self.advance()
            }
            (Err(error), _) => Progress::TooLarge(error),
            (Ok(_), None) => Progress::Fits(self.steps),
            (Ok(_), Some(key)) => {
                self.key = key.to_owned();
                let request = if self.is_exact {
                    Request::Get(self.key.clone())
                } else {
                    Request::GetStale(self.key.clone())
                };
                Progress::Read(self, request)
            }
        }
    }
}

/// The size of these steps without the stored values that they read.
pub fn known_size(steps: &[Step]) -> usize {
    estimate(steps, &BTreeMap::new()).bytes
}

pub fn check_size(bytes: usize) -> Result<usize, String> {
    if bytes <= MAX_BYTES {
        return Ok(bytes);
    }
    Err(format!(
        "ERR the keys and values that a transaction reads, watches and writes can have at most \
         {} KiB in all; use one command per key, in a pipeline without MULTI \
         (in redis-py, transaction=False)",
        MAX_BYTES >> 10
    ))
}

/// Each step counts with its key, and with the value that it leaves, which is in the response.
fn estimate<'a>(steps: &'a [Step], stored: &'a BTreeMap<String, usize>) -> Estimate<'a> {
    let mut sizes = BTreeMap::from_iter(stored.iter().map(|(key, bytes)| (key.as_str(), *bytes)));
    let (mut bytes, mut unmeasured) = (0, None);
    for step in steps {
        let key = key_of_step(step);
        let size = match step {
            Step::Get(_) => sizes.get(key).copied(),
            Step::Put(_, value) | Step::Expect(_, Some(value)) => Some(encoded_length(value)),
            Step::Delete(_) | Step::Expect(_, None) => Some(0),
            Step::Increment(..) => Some(LONGEST_NUMBER),
        };

        bytes += encoded_length(key) + size.unwrap_or(0);
        match size {
            Some(size) => drop(sizes.insert(key, size)),
            None => unmeasured = unmeasured.or(Some(key)),
        }
    }
    Estimate { bytes, unmeasured }
}
