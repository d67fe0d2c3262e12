//! Sends a stream of calls to the gateway, disturbs the system, and judges the rates that result.

use std::ops::Range;
use std::time::Duration;

use retry_storm::api::{BACKEND, Backend, DEADLINE, GATEWAY, Machine, Request, Response};
use simulator::history::CallOutcome;
use simulator::{Blame, Chart, Random, Time, in_words, ms, secs};

use crate::Sim;

/// Ordinary service: of this many consecutive calls, `ENOUGH` succeed.
const BLOCK: usize = 200;
const ENOUGH: usize = 194;
/// How long after a disturbance ordinary service must be back.
const RECOVERY: Duration = secs(2);
/// The beginning of a rush, which is not judged.
const SURPRISE: Duration = secs(1);
/// The share of the capacity that must be useful in a rush, in percent.
const USEFUL: usize = 70;

/// Whether the response is a receipt that the backend had issued for this order by that time.
pub fn is_genuine(sim: &Sim, request: Request, response: Response, at: Time) -> bool {
    matches!((request, response), (Request::Order(order), Response::Done(receipt))
        if backend(sim).issued(order, receipt).is_some_and(|it| it <= at))
}

fn backend(sim: &Sim) -> &Backend {
    match sim.node(BACKEND) {
        Some(Machine::Backend(backend)) => backend,
        _ => unreachable!("the backend never crashes"),
    }
}

/// A time as precisely as a chart can show it.
fn moment(time: Time) -> String {
    in_words(ms((time.as_micros() + 50_000) / 100_000 * 100))
}

/// What can happen to the system. A load is in percent of the capacity.
#[derive(Clone, Copy)]
pub enum Disturbance {
    Slowdown { times: u32 },
    Partition,
    Rush { load: u32 },
}

/// Some consecutive calls, of which enough must succeed.
struct Quota {
    calls: Range<usize>,
    time: Range<Time>,
    least: usize,
    /// A sentence that the reader needs to make sense of the numbers.
    context: String,
}

/// A run in progress.
pub struct Traffic<'a> {
    pub random: Random,
    sim: &'a mut Sim,
    /// The ordinary job time, in milliseconds.
    pub job_time: u32,
    /// The ordinary load, in percent of the capacity.
    load: u32,
    /// The length of the backend's queue at each call so far.
    queue: Vec<(Time, u64)>,
    bands: Vec<(String, Range<Time>)>,
    /// The latest disturbance, and when it ended.
    latest: Option<(&'static str, Time)>,
    quotas: Vec<Quota>,
}

impl<'a> Traffic<'a> {
    pub fn new(sim: &'a mut Sim, random: Random, job_time: u32, load: u32) -> Traffic<'a> {
        sim.peek(BACKEND, Request::JobTime(job_time));
        Traffic {
            random,
            sim,
            job_time,
            load,
            queue: Vec::new(),
            bands: Vec::new(),
            latest: None,
            quotas: Vec::new(),
        }
    }

    /// Ordinary traffic whose rate of success is not judged.
    pub fn warm_up(&mut self, length: Duration) {
        self.call_until(self.load, self.sim.now() + length);
    }

    /// Ordinary traffic that must get ordinary service, for at least this long.
    pub fn serve(&mut self, length: Duration) {
        let end = self.sim.now() + length;
        while self.sim.now() < end {
            let start = self.mark();
            for _ in 0..BLOCK {
                let gap = self.call(self.load);
                self.sim.run_for(gap);
            }
            let context = match self.latest {
                Some((name, ended)) => format!("The {name} ended at {}.", moment(ended)),
                None => format!("The load is {}% of the capacity.", self.load),
            };
            self.demand(start, ENOUGH, context);
        }
        // The next disturbance begins at a time that is easy to read.
        let whole_second = self.sim.now().as_micros().next_multiple_of(1_000_000);
        self.call_until(self.load, Time::from_micros(whole_second));
    }

    /// A disturbance of this length, and the time to recover from it.
    pub fn disturb(&mut self, disturbance: Disturbance, length: Duration) {
        let time = self.sim.now()..self.sim.now() + length;
        let name = match disturbance {
            Disturbance::Slowdown { times } => {
                self.sim
                    .peek(BACKEND, Request::JobTime(self.job_time * times));
                self.call_until(self.load, time.end);
                self.sim.peek(BACKEND, Request::JobTime(self.job_time));
                let title = format!("the backend is {times} times slower");
                self.bands.push((title, time.clone()));
                "slowdown"
            }
            Disturbance::Partition => {
                self.sim.partition(&[GATEWAY], &[BACKEND]);
                self.call_until(self.load, time.end);
                self.sim.mend();
                // The simulator adds its own faults to the chart.
                "partition"
            }
            Disturbance::Rush { load } => {
                self.call_until(load, time.start + SURPRISE);
                let start = self.mark();
                self.call_until(load, time.end);
                let capacity = (length - SURPRISE).as_millis() as usize / self.job_time as usize;
                let context = format!("The backend can do {capacity} jobs in that time.");
                self.demand(start, capacity * USEFUL / 100, context);
                let title = format!("the load is {load}% of the capacity");
                self.bands.push((title, time.clone()));
                "rush"
            }
        };
        self.latest = Some((name, time.end));
        self.warm_up(RECOVERY);
    }

    /// Waits for the last answers, charts the run, and fails it if too few calls have succeeded.
    pub fn judge(self) {
        let end = self.sim.now();
        self.sim.run_for(DEADLINE);
        // For each call, its time unless it was refused. A flawed answer is only marked here: the specification reports it.
        let (mut successes, mut flawed) = (Vec::new(), None);
        for call in self.sim.history().calls().filter(|it| it.node == GATEWAY) {
            let time = call.called..call.called + DEADLINE;
            let is_refused = call.outcome.response() == Some(&Response::Unavailable);
            successes.push((!is_refused).then_some(call.called));
            if !matches!(call.outcome, CallOutcome::Answered { response, at }
                if at <= time.end && (is_refused || is_genuine(self.sim, call.request, response, at)))
            {
                flawed.get_or_insert(time);
            }
        }
        let count = |quota: &Quota| successes[quota.calls.clone()].iter().flatten().count();
        let missed = self.quotas.iter().find(|quota| count(quota) < quota.least);

        let jobs = backend(self.sim).arrivals().iter().copied();
        // At most 80 buckets, however long the run.
        let bucket = ms(250) * (1 + (end.as_micros() / 20_000_000) as u32);
        let mut chart = Chart::new(bucket, end)
            .rate("calls", "per s", self.queue.iter().map(|(at, _)| *at))
            .rate("jobs", "per s", jobs)
            .level("queue", "jobs", self.queue)
            .rate("successes", "per s", successes.iter().flatten().copied());
        for (title, time) in self.bands {
            chart = chart.band(&title, time);
        }
        let quota = missed.or(self.quotas.first()).map(|it| it.time.clone());
        if let Some(time) = flawed.or(quota) {
            chart = chart.judged(time);
        }
        self.sim.chart(chart);
        if let Some(quota @ Quota { least, context, .. }) = missed {
            // A late or forged answer is reported first.
            self.sim.check_promises();
            let [start, end] = [quota.time.start, quota.time.end].map(moment);
            let (calls, count) = (quota.calls.len(), count(quota));
            let mut text = format!(
                "Expected at least {least} of the {calls} calls from {start} to {end} to succeed; {count} did. {context}"
            );
            let history = self.sim.history();
            let judged = history
                .calls()
                .filter(|it| it.node == GATEWAY && quota.time.contains(&it.called));
            let refused = judged.filter(|it| it.outcome.response() == Some(&Response::Unavailable));
            // One from the middle is the most typical.
            if let Some(call) = refused.take((calls - count).div_ceil(2)).last() {
                text = Blame::wrong_answer(call).attach_to(text);
            }
            panic!("{text}");
        }
    }

    /// The number of calls so far, and the time.
    fn mark(&self) -> (usize, Time) {
        (self.queue.len(), self.sim.now())
    }

    /// Demands that this many of the calls since the mark succeed.
    fn demand(&mut self, (first, start): (usize, Time), least: usize, context: String) {
        let (last, end) = self.mark();
        self.quotas.push(Quota {
            calls: first..last,
            time: start..end,
            least,
            context,
        });
    }

    fn call_until(&mut self, load: u32, end: Time) {
        while self.sim.now() < end {
            let gap = self.call(load);
            self.sim.run_for(gap.min(end.since(self.sim.now())));
        }
    }

    /// Makes a call, and returns the time until the next: between 50% and 150% of the average for this load.
    fn call(&mut self, load: u32) -> Duration {
        let length = backend(self.sim).queue_length() as u64;
        self.queue.push((self.sim.now(), length));
        // A gateway that could predict the numbers could collect receipts in advance.
        let order = self.random.below(u64::MAX);
        self.sim.request(GATEWAY, Request::Order(order));
        let average = u64::from(self.job_time) * 100_000 / u64::from(load);
        Duration::from_micros(average / 2 + self.random.below(average + 1))
    }
}
