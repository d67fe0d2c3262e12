//! A run as numbers over time. An overload takes thousands of calls, and no single one of them explains it.
//!
//! ```
//! # use formats as simulator;
//! use simulator::{Chart, Time, ms, secs};
//!
//! let at = |millis| Time::ZERO + ms(millis);
//! let chart = Chart::new(secs(1), at(3_000))
//!     .rate("offered", "calls/s", [at(100), at(600), at(2_500)])
//!     .level("queue", "jobs", [(at(100), 1), (at(600), 4), (at(2_500), 2)])
//!     .band("the server is slow", at(500)..at(1_000))
//!     .judged(at(2_000)..at(3_000));
//! assert_eq!(chart.series[0].values, [2, 0, 1]);
//! assert_eq!(chart.series[1].values, [4, 4, 2]);
//! assert_eq!(chart.faults(), ["the server is slow from 500 ms to 1 s"]);
//! ```

mod text;

use std::ops::Range;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::Time;
use crate::micros::micros;
use crate::order::OrderBy;
#[doc(hidden)]
pub use text::{HEIGHT, draw, short, table};

/// No screen shows more buckets, and recordings must stay small.
const BUCKETS: u64 = 400;

/// Series of numbers from the start of a run, in buckets of equal length.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Chart {
    /// The length of a bucket, in microseconds.
    pub bucket: u64,
    /// The end of the last bucket.
    pub end: Time,
    /// The series, from top to bottom.
    pub series: Vec<Series>,
    /// The periods during which something was wrong.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bands: Vec<Band>,
    /// The faults that have no period, in words: `63 messages are lost`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scattered: Vec<String>,
    /// The period that the promise is about.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub judged: Option<Range<Time>>,
}

/// One quantity of a [`Chart`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Series {
    /// Its name, such as `queue`.
    pub name: String,
    /// Its unit, such as `jobs`. Series with the same unit share a scale.
    pub unit: String,
    /// One value per bucket.
    pub values: Vec<u64>,
}

/// A period of a [`Chart`] during which something was wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Band {
    /// What was wrong, as a clause: `the backend is slow`.
    pub label: String,
    /// When it was wrong.
    pub during: Range<Time>,
}

impl Chart {
    /// Creates a chart of the whole buckets before `end`, and of at least one. If there would be more than 400, they are
    /// made longer.
    pub fn new(bucket: Duration, end: Time) -> Chart {
        let end = end.as_micros();
        let bucket = micros(bucket).max(end.div_ceil(BUCKETS)).max(1);
        Chart {
            bucket,
            end: Time::from_micros((end / bucket).max(1) * bucket),
            series: Vec::new(),
            bands: Vec::new(),
            scattered: Vec::new(),
            judged: None,
        }
    }

    /// Adds a series that shows how many of these events happen per second, rounded up.
    #[must_use]
    pub fn rate(self, name: &str, unit: &str, events: impl IntoIterator<Item = Time>) -> Chart {
        let mut counts = vec![0_u64; self.buckets()];
        for at in events {
            if let Some(count) = counts.get_mut(self.index(at)) {
                *count += 1;
            }
        }
        let per_second = |count: u64| (count * 1_000_000).div_ceil(self.bucket);
        let values = counts.into_iter().map(per_second).collect();
        self.with(name, unit, values)
    }

    /// Adds a series that shows the highest sample in each bucket. A bucket without one shows the last sample before it.
    #[must_use]
    pub fn level(
        self,
        name: &str,
        unit: &str,
        samples: impl IntoIterator<Item = (Time, u64)>,
    ) -> Chart {
        let mut samples: Vec<(Time, u64)> = samples.into_iter().collect();
        samples.order_by_key(|(at, _)| *at);
        let (mut samples, mut last) = (samples.into_iter().peekable(), 0);
        let highest = |bucket| {
            let mut highest = None;
            while let Some((_, value)) = samples.next_if(|(at, _)| self.index(*at) == bucket) {
                (last, highest) = (value, highest.max(Some(value)));
            }
            highest.unwrap_or(last)
        };
        let values = (0..self.buckets()).map(highest).collect();
        self.with(name, unit, values)
    }

    /// Marks a period during which something is wrong. The story lists it as a fault: "`label` from 2 s to 7 s".
    #[must_use]
    pub fn band(mut self, label: &str, during: Range<Time>) -> Chart {
        let label = label.to_owned();
        self.bands.push(Band { label, during });
        self
    }

    /// Marks the period that the promise is about: as broken if the run fails, and as kept otherwise.
    #[must_use]
    pub fn judged(mut self, during: Range<Time>) -> Chart {
        self.judged = Some(during);
        self
    }

    /// Returns the bands and the other faults in words.
    pub fn faults(&self) -> Vec<String> {
        let bands = self.bands.iter().map(|Band { label, during }| {
            format!("{label} from {} to {}", moment(during.start), during.end)
        });
        bands.chain(self.scattered.iter().cloned()).collect()
    }

    /// Returns the mean of the buckets that overlap a period. It is rounded up, so only nothing gives zero.
    pub fn mean(&self, series: &Series, during: &Range<Time>) -> u64 {
        let last = Time::from_micros(during.end.as_micros().saturating_sub(1)).max(during.start);
        let values = series
            .values
            .iter()
            .take(self.index(last).saturating_add(1));
        let values = values.skip(self.index(during.start));
        let count = values.len().max(1) as u128;
        let sum: u128 = values.map(|value| u128::from(*value)).sum();
        sum.div_ceil(count) as u64
    }

    /// Returns the top of a series' scale: the highest value of any series with its unit, and at least one.
    #[doc(hidden)]
    pub fn top(&self, series: &Series) -> u64 {
        let alike = self.series.iter().filter(|other| other.unit == series.unit);
        let values = alike.flat_map(|other| &other.values);
        values.copied().fold(1, u64::max)
    }

    /// Returns round times from zero to the end, with at most this many steps between them.
    #[doc(hidden)]
    pub fn ticks(&self, most: u64) -> Vec<Time> {
        let end = self.end.as_micros();
        let steps = (3..19).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
        let mut steps = steps.filter(|step| end.div_ceil(*step) <= most);
        let step = steps.next().unwrap_or(u64::MAX);
        let ticks = (0..=end / step).map(|tick| Time::from_micros(tick * step));
        ticks.collect()
    }

    /// Returns at most this many periods that cover the chart, for a table.
    #[doc(hidden)]
    pub fn periods(&self, most: u64) -> Vec<Range<Time>> {
        let mut ticks = self.ticks(most.min(self.buckets() as u64));
        ticks.push(self.end);
        ticks.dedup();
        ticks.windows(2).map(|pair| pair[0]..pair[1]).collect()
    }

    /// Returns whether every series has one value per bucket, as it has unless its file is damaged.
    #[doc(hidden)]
    pub fn is_sound(&self) -> bool {
        let is_whole = |series: &Series| {
            (series.values.len() as u64).checked_mul(self.bucket) == Some(self.end.as_micros())
        };
        self.end > Time::ZERO && self.series.iter().all(is_whole)
    }

    fn with(mut self, name: &str, unit: &str, values: Vec<u64>) -> Chart {
        let (name, unit) = (name.to_owned(), unit.to_owned());
        self.series.push(Series { name, unit, values });
        self
    }

    fn buckets(&self) -> usize {
        self.index(self.end)
    }

    fn index(&self, at: Time) -> usize {
        usize::try_from(at.as_micros() / self.bucket.max(1)).unwrap_or(usize::MAX)
    }
}

/// A time on a chart. Zero needs no unit.
#[doc(hidden)]
pub fn moment(at: Time) -> String {
    match at {
        Time::ZERO => "0".to_owned(),
        _ => at.to_string(),
    }
}

/// What the judged period is called.
#[doc(hidden)]
pub fn judgment(is_broken: bool) -> &'static str {
    if is_broken { "✗ broken" } else { "✓ kept" }
}
