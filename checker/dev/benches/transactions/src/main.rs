//! Measures the check of strict serializability on 1,000 and on 10,000 transactions, in turns, and prints the ratios.
//!
//! `cargo run -p bench-transactions`; it exits with 1 if a ratio is above 15, or if a verdict is wrong.

mod histories;

use std::hint::black_box;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use consistency::transactions::{
    Anomaly, SerializabilityError, Transaction, strictly_serializable,
};
use simulator::history::History;

use histories::Call;

const LENGTHS: [u64; 2] = [1_000, 10_000];
const MOST_RATIO: f64 = 15.0;
const TURNS: usize = 5;
/// The transactions that one turn checks, at either length.
const PER_TURN: u64 = 50_000;

type Transactions = History<Transaction<u64, u64>, ()>;
type Kind = (&'static str, fn(u64) -> Vec<Call>, Option<Anomaly>);

const KINDS: [Kind; 6] = [
    ("right, ten clients", histories::right, None),
    ("right, appends that no read saw", histories::unseen, None),
    (
        "a lost update at the end",
        histories::lost_update,
        Some(Anomaly::LostUpdate),
    ),
    (
        "write skew at the end",
        histories::write_skew,
        Some(Anomaly::WriteSkew),
    ),
    (
        "a very stale read",
        histories::stale_read,
        Some(Anomaly::RealTime),
    ),
    (
        "one cycle through all",
        histories::ring,
        Some(Anomaly::WriteSkew),
    ),
];

fn main() -> ExitCode {
    let clock = if cpu_time().is_some() {
        "CPU time"
    } else {
        "wall time"
    };
    println!(
        "{clock:<32}{:>10}{:>10}{:>8}",
        LENGTHS[0], LENGTHS[1], "ratio"
    );
    let mut are_all_kept = true;
    for (name, generate, expected) in KINDS {
        let histories = LENGTHS.map(|length| History::new(generate(length)));
        let mut turns = [(); TURNS].map(|()| histories.each_ref().map(milliseconds));
        let ratio = |[short, long]: [f64; 2]| long / short;
        turns.sort_by(|one, other| ratio(*one).total_cmp(&ratio(*other)));
        let median @ [short, long] = turns[TURNS / 2];
        let remark = match ratio(median) <= MOST_RATIO {
            _ if histories.iter().any(|history| verdict(history) != expected) => "  wrong verdict",
            true => "",
            false => "  too slow",
        };
        println!(
            "{name:<32}{short:>7.2} ms{long:>7.2} ms{:>8.1}{remark}",
            ratio(median)
        );
        are_all_kept &= remark.is_empty();
    }
    ExitCode::from(u8::from(!are_all_kept))
}

fn verdict(history: &Transactions) -> Option<Anomaly> {
    match strictly_serializable(history, |request, _| Some(request.clone())) {
        Ok(()) => None,
        Err(SerializabilityError::Violated(violation)) => Some(violation.anomaly()),
        Err(SerializabilityError::Unsuited(unsuited)) => panic!("{unsuited}"),
    }
}

/// Returns the time of one check, including its story.
fn milliseconds(history: &Transactions) -> f64 {
    let checks = PER_TURN / history.len() as u64;
    let (wall, cpu) = (Instant::now(), cpu_time());
    for _ in 0..checks {
        black_box(verdict(black_box(history)));
    }
    let taken = cpu_time()
        .zip(cpu)
        .map_or(wall.elapsed(), |(end, start)| end - start);
    taken.as_secs_f64() * 1_000.0 / checks as f64
}

/// Returns how long this thread has run, if the system is Linux.
fn cpu_time() -> Option<Duration> {
    // Giving up the processor brings the count up to date.
    std::thread::yield_now();
    let counts = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    let nanoseconds = counts.split(' ').next()?.parse().ok()?;
    Some(Duration::from_nanos(nanoseconds))
}
