//! The first callbacks of a run, each with all that it could read and all that it did.

use formats::Time;
use formats::callbacks::{Callback, callbacks};
use formats::sample::SampledRun;
use formats::trace::{EventKind, Trace, TraceEvent, TraceMessage, TraceSpanKind};

use super::disk::Disk;

/// Only this many events of a run are searched. Later ones repeat them, with larger states.
const FIRST_EVENTS: usize = 800;
/// The search also ends when a disk has more bytes than this, which no sheet could show.
const LARGEST_DISK: usize = 8_000;

/// One callback.
pub struct Step<'r> {
    pub callback: Callback<'r>,
    /// The event that it begins with.
    pub input: &'r TraceEvent,
    /// The message that it handles, if any.
    pub received: Option<&'r TraceMessage>,
    pub sent: Vec<&'r TraceMessage>,
    /// The methods of the context that it called, such as `send`.
    pub methods: Vec<&'r str>,
    /// Its writes and syncs, in order.
    pub disk_events: Vec<&'r EventKind>,
    pub disk_before: Disk,
    /// Whether a crash or a panic may have ended it early.
    pub is_cut_short: bool,
}

impl Step<'_> {
    pub fn writes(&self) -> bool {
        self.disk_events
            .iter()
            .any(|event| **event != EventKind::Sync)
    }

    pub fn changes_memory(&self) -> bool {
        self.callback.before != self.callback.after
    }

    pub fn replies(&self) -> bool {
        !self.callback.answered.is_empty()
    }

    pub fn sets_timer(&self) -> bool {
        self.input.timers.iter().any(|timer| timer.after.is_some())
    }

    pub fn has_output(&self) -> bool {
        self.writes() || self.replies() || !self.sent.is_empty()
    }

    pub fn sends_to_several(&self) -> bool {
        self.sent.windows(2).any(|pair| pair[0].to != pair[1].to)
    }

    pub fn is_start(&self) -> bool {
        matches!(self.input.what, EventKind::Start | EventKind::Restart)
    }

    pub fn disk_after(&self) -> Disk {
        let mut disk = self.disk_before.clone();
        for event in &self.disk_events {
            disk.apply(event);
        }
        disk
    }
}

/// The beginning of a run. The indexes of its steps are the numbers of their callbacks.
pub struct Run<'r> {
    pub trace: &'r Trace,
    pub steps: Vec<Step<'r>>,
}

impl<'r> Run<'r> {
    pub fn of(run: &'r SampledRun) -> Run<'r> {
        let trace = &run.trace;
        let mut waiting = callbacks(trace).into_iter().peekable();
        let mut disks = vec![Disk::default(); trace.nodes.len()];
        let mut steps: Vec<Step> = Vec::new();

        for (index, event) in trace.events.iter().enumerate() {
            let Some(node) = event.node else { continue };
            // After a gap in the trace, the state before a callback is unknown.
            if index >= FIRST_EVENTS || event.gap.is_some() || disks[node].size() > LARGEST_DISK {
                // The last callback may have more events.
                steps.pop();
                break;
            }

            if let Some(callback) = waiting.next_if(|callback| callback.event == index) {
                let sites = run
                    .call_sites
                    .iter()
                    .filter(|site| site.callback == steps.len());
                steps.push(Step {
                    input: event,
                    received: match event.what {
                        EventKind::Deliver { message } => trace.messages.get(message),
                        _ => None,
                    },
                    sent: callback
                        .sent
                        .iter()
                        .map(|sent| &trace.messages[*sent])
                        .collect(),
                    methods: sites.map(|site| &*site.method).collect(),
                    disk_events: Vec::new(),
                    disk_before: disks[node].clone(),
                    is_cut_short: false,
                    callback,
                });
            } else if let Some(step) = steps.iter_mut().rfind(|step| step.callback.node == node) {
                disks[node].apply(&event.what);
                match event.what {
                    _ if event.at != step.input.at => {}
                    EventKind::Write(_) | EventKind::Sync => {
                        step.disk_events.push(&event.what);
                    }
                    EventKind::Crash { .. }
                    | EventKind::MachineLoss
                    | EventKind::Violation { .. } => {
                        step.is_cut_short = true;
                    }
                    _ => {}
                }
            }
        }
        Run { trace, steps }
    }

    /// The earlier callbacks of a step's node, the latest first.
    pub fn before(&self, step: &Step<'_>) -> impl Iterator<Item = &Step<'r>> {
        let Callback { event, node, .. } = step.callback;
        let count = self
            .steps
            .partition_point(|other| other.callback.event < event);
        self.steps[..count]
            .iter()
            .rev()
            .filter(move |other| other.callback.node == node)
    }

    /// The callback that sent a step's message or set its timer.
    pub fn source(&self, step: &Step<'_>) -> Option<&Step<'r>> {
        self.steps.get(step.callback.source?)
    }

    /// The names of the nodes, without the second copies of liars.
    pub fn cluster(&self) -> &'r [String] {
        let copies = self.trace.spans.iter().filter_map(|span| match span.what {
            TraceSpanKind::Lying { node, id, .. } if node != id => Some(node),
            _ => None,
        });
        let nodes = &self.trace.nodes;
        &nodes[..copies.fold(nodes.len(), usize::min)]
    }

    /// What `ctx.now()` returns during a step. `None` once a script has changed the node's clock,
    /// because the trace then lacks its offset.
    pub fn clock(&self, step: &Step<'_>) -> Option<Time> {
        let now = i128::from(step.input.at.as_micros());
        let mut reading = now;
        for span in &self.trace.spans {
            if let TraceSpanKind::Skewed {
                node,
                offset,
                drift,
            } = span.what
                && node == step.callback.node
                && span.events_before <= step.callback.event
            {
                if span.from != Time::ZERO || span.events_until <= step.callback.event {
                    return None;
                }
                reading = now * (1_000_000 + i128::from(drift)) / 1_000_000 + i128::from(offset);
            }
        }
        Some(Time::from_micros(u64::try_from(reading.max(0)).ok()?))
    }
}
