//! Generates records, with many event times at the boundaries of windows.

use simulator::{Random, Workload, ms};
use stream_windows::api::{Request::Append, *};

/// An event time just below the limit of 2^40.
const FAR: EventTime = 1_099_000_000_000;

/// Chooses a variant of a run, without using up any of the run's own random numbers.
pub fn is_variant(random: &Random, share: f64) -> bool {
    Random::from_seed(random.clone().below(u64::MAX)).chance(share)
}

#[derive(Clone, Copy, PartialEq)]
pub enum Clicks {
    OnTime,
    SometimesLate,
    AlwaysLate,
}

/// The source of one run's records.
pub struct Traffic {
    clicks: Clicks,
    /// No watermark so far is above this time.
    now: EventTime,
    /// The most by which a record advances `now`.
    pace: EventTime,
    ads: Vec<Ad>,
    /// The share of the records that are watermarks.
    watermarks: f64,
    /// The partition of all records, unless they are spread over both.
    pub partition: Option<Partition>,
}

impl Traffic {
    pub fn new(random: &mut Random, clicks: Clicks) -> Traffic {
        let ads = match random.below(6) {
            0 => (1..=40).collect(),
            1..=3 => vec![1, 2],
            _ => vec![1],
        };
        Traffic {
            clicks,
            now: *random.pick(&[0, 0, 0, 10, 10, 20]),
            pace: *random.pick(&[2, 6, 6, 15]),
            ads,
            watermarks: *random.pick(&[0.2, 0.5, 0.5]),
            partition: None,
        }
    }

    /// Closes as many windows as it can, with long numbers in their rows.
    pub fn with_many_windows() -> Traffic {
        Traffic {
            clicks: Clicks::SometimesLate,
            now: FAR,
            pace: WINDOW,
            ads: (1_001..=1_005).collect(),
            watermarks: 0.4,
            partition: None,
        }
    }

    /// Puts hundreds of clicks on one ad into three windows, and closes none.
    pub fn without_watermarks() -> Traffic {
        Traffic {
            clicks: Clicks::OnTime,
            now: 0,
            pace: 0,
            ads: vec![1],
            watermarks: 0.0,
            partition: None,
        }
    }

    /// Gives nearly every click its own count, in a few windows or in hundreds, and closes none.
    pub fn with_many_counts(random: &mut Random) -> Traffic {
        let (pace, ads) = *random.pick(&[(0, 5_000), (5 * WINDOW, 5_000), (5 * WINDOW, 1)]);
        Traffic {
            clicks: Clicks::OnTime,
            now: *random.pick(&[0, FAR]),
            pace,
            ads: (0..ads).map(|number| Ad::MAX - number).collect(),
            watermarks: 0.0,
            partition: *random.pick(&[None, Some(0), Some(1)]),
        }
    }

    /// Makes a row due with nearly every record, once each partition has had a watermark.
    pub fn with_many_late_clicks() -> Traffic {
        Traffic {
            clicks: Clicks::AlwaysLate,
            now: 100 * WINDOW,
            pace: 0,
            ads: vec![1],
            watermarks: 0.1,
            partition: None,
        }
    }

    /// Chooses traffic that piles up counts or rows.
    pub fn heavy(random: &mut Random) -> Traffic {
        if random.chance(0.7) {
            Traffic::with_many_counts(random)
        } else {
            Traffic::with_many_late_clicks()
        }
    }

    pub fn append(&mut self, random: &mut Random) -> Request {
        let any = random.below(PARTITIONS as u64) as Partition;
        Append(self.partition.unwrap_or(any), self.record(random))
    }

    pub fn record(&mut self, random: &mut Random) -> Record {
        self.now += random.below(self.pace + 1);
        let (now, start) = (self.now, window_start(self.now));
        let past = [1, WINDOW, 3 * WINDOW].map(|age| start.saturating_sub(age));

        if random.chance(self.watermarks) {
            return Record::Watermark(*random.pick(&[start, start, start, now, past[0], past[1]]));
        }
        let is_late = match self.clicks {
            Clicks::OnTime => false,
            Clicks::SometimesLate => random.chance(0.35),
            Clicks::AlwaysLate => true,
        };
        let time = if is_late {
            *random.pick(&past)
        } else {
            *random.pick(&[
                start,
                now,
                now,
                start + WINDOW - 1,
                start + WINDOW,
                now + 25,
            ])
        };
        let ad = *random.pick(&self.ads);
        Record::Click { ad, time }
    }
}

/// Bursts of records, with time for a checkpoint in between.
pub fn bursts(w: &mut Workload<Request>, clicks: Clicks) {
    let mut traffic = Traffic::new(w.random(), clicks);
    // Large numbers are hard to read, so the short runs, which are searched first, have none.
    if w.size() > 10 && w.random().chance(0.3) {
        traffic.now = FAR;
        traffic.ads = vec![0, 1 << 32, u64::MAX];
    }

    for _ in 0..w.size() {
        let request = traffic.append(w.random());
        w.ask(0, BROKER, request);
        if w.random().chance(0.3) {
            let gap = w.random().below(600);
            w.wait(ms(gap));
        }
    }
}

/// Late clicks, each of which makes a row due immediately. Few records thus cause many transactions.
pub fn one_row_per_record(w: &mut Workload<Request>) {
    let partition = w.random().below(PARTITIONS as u64) as Partition;
    w.ask(0, BROKER, Append(partition, Record::Watermark(WINDOW)));
    let click = Record::Click { ad: 1, time: 3 };
    for _ in 0..w.size() {
        w.ask(0, BROKER, Append(partition, click));
        let gap = w.random().below(700);
        w.wait(ms(gap));
    }
}
