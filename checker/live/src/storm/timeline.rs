//! The summary of a storm, and its picture: answers and faults over time.

use std::time::Duration;

use runtime::recording::micros;
use simulator::{NodeId, Time};
use story::layout::field;
use story::text::count;

use super::nemesis::{Kind, Outage};
use crate::dashboard::{bars, percentile};
use crate::node_ids;

const COLUMNS: usize = 68;

/// All rounds, one after the other.
#[derive(Default)]
pub struct Timeline {
    pub length: Duration,
    /// When each round began.
    pub rounds: Vec<Time>,
    node_count: usize,
    calls: usize,
    /// When each successful call was answered.
    answers: Vec<Time>,
    latencies: Vec<u64>,
    longest_gap: Duration,
    outages: Vec<Outage>,
}

impl Timeline {
    pub fn new(node_count: usize) -> Timeline {
        Timeline {
            node_count,
            ..Timeline::default()
        }
    }

    /// Adds a round. Each call has its start, and its end if it succeeded.
    pub fn add(&mut self, end: Time, calls: &[(Time, Option<Time>)], outages: &[Outage]) {
        let (before, known) = (self.length, self.answers.len());
        self.rounds.push(Time::ZERO + before);
        self.length += end - Time::ZERO;
        self.calls += calls.len();
        for (called, answered) in calls {
            self.answers.extend(answered.map(|at| at + before));
            self.latencies
                .extend(answered.map(|at| micros(at - *called)));
        }
        self.answers.sort();
        self.latencies.sort();
        let times = [&self.answers[known..], &[end + before]].concat();
        self.longest_gap = times
            .windows(2)
            .map(|pair| pair[1] - pair[0])
            .fold(self.longest_gap, Duration::max);
        self.outages.extend(outages.iter().map(|outage| Outage {
            start: outage.start + before,
            end: outage.end + before,
            ..*outage
        }));
    }

    pub fn lines(&self) -> Vec<String> {
        let mut counts = [0; COLUMNS];
        self.answers
            .iter()
            .for_each(|at| counts[self.column(*at)] += 1);
        let mut axis = ['─'; COLUMNS];
        self.rounds
            .iter()
            .for_each(|at| axis[self.column(*at)] = '┬');
        let mut lines = vec![
            format!("  answers   {}", bars(&counts))
                .trim_end()
                .to_owned(),
        ];
        for node in node_ids(self.node_count) {
            lines.push(format!("  {node}        {}", self.faults_of(node)));
        }
        lines.push(format!("            {}", String::from_iter(axis)));
        let length = format!("{:.1} s", self.length.as_secs_f64());
        let legend = match self.count('R') {
            0 => "x down   p paused   / cut off   ┬ new cluster",
            _ => "x down   R replaced   p paused   / cut off   ┬ new cluster",
        };
        let rest = COLUMNS - legend.chars().count();
        lines.push(format!("            {legend}{length:>rest$}"));
        lines.push(String::new());
        lines.extend(self.figures());
        lines
    }

    fn faults_of(&self, node: NodeId) -> String {
        let mut row = ['·'; COLUMNS];
        let mut outages = Vec::from_iter(self.outages.iter().filter(|outage| outage.node == node));
        // A replacement is brief, so a kill during its rebuild would hide it.
        outages.sort_by_key(|outage| outage.kind == Kind::LoseMachine);
        for outage in outages {
            row[self.column(outage.start)..=self.column(outage.end)].fill(mark(outage.kind));
        }
        String::from_iter(row)
    }

    /// How many outages have this mark.
    fn count(&self, wanted: char) -> usize {
        let marks = self.outages.iter().map(|outage| mark(outage.kind));
        marks.filter(|mark| *mark == wanted).count()
    }

    fn figures(&self) -> Vec<String> {
        let mut kinds = vec![('x', "kill"), ('p', "pause"), ('/', "partition")];
        if self.count('R') > 0 {
            kinds.push(('R', "replacement"));
        }
        let fault = |(wanted, noun)| count(self.count(wanted) as u64, noun);
        let faults = Vec::from_iter(kinds.into_iter().map(fault));
        let [p50, p99] = [50, 99].map(|percent| percentile(&self.latencies, percent));
        let (served, gap) = (self.answers.len(), self.longest_gap.as_millis());
        let mut lines = field("Faults", &faults.join(", "));
        lines.extend(field(
            "Calls",
            &format!(
                "{served} succeeded, {} got a refusal or no answer",
                self.calls - served
            ),
        ));
        if served > 0 {
            lines.extend(field(
                "Latency",
                &format!("p50 {p50} ms, p99 {p99} ms; longest gap {gap} ms"),
            ));
        }
        lines
    }

    fn column(&self, at: Time) -> usize {
        (at.as_micros() as usize * COLUMNS / micros(self.length).max(1) as usize).min(COLUMNS - 1)
    }
}

fn mark(kind: Kind) -> char {
    match kind {
        Kind::Kill | Kind::KillInSync => 'x',
        Kind::Pause => 'p',
        Kind::LoseMachine => 'R',
        Kind::Partition => '/',
    }
}

#[cfg(test)]
mod tests {
    use simulator::ms;

    use super::*;

    #[test]
    fn a_fault_and_its_gap_are_in_the_same_columns() {
        let at = |tenths: u64| Time::ZERO + ms(100 * tenths);
        let calls: Vec<_> = (0..34)
            .map(|time| {
                (
                    at(time),
                    (!(4..8).contains(&time)).then(|| at(time) + ms(2)),
                )
            })
            .collect();
        let mut timeline = Timeline::new(3);
        for (kind, node) in [(Kind::Kill, NodeId::new(0)), (Kind::Pause, NodeId::new(2))] {
            timeline.add(
                at(34),
                &calls,
                &[Outage {
                    kind,
                    node,
                    start: at(4),
                    end: at(7),
                }],
            );
        }
        insta::assert_snapshot!(timeline.lines().join("\n"));
    }
}
