//! An excerpt as a figure for the book, and as Markdown for a terminal.

use formats::trace::{Fate, TraceMessage};

use super::super::callbacks::{Disclosure, callbacks};
use super::super::cycle::Cycle;
use super::super::figure::{BOOK, Caption, View, anchor, figure_within, framed};
use super::super::label::{node_name, one_line};
use super::super::layout::{active, milliseconds, phrase};
use super::super::moments::{Moments, Place, Visibility, selected};
use super::super::sentences::sentence;
use super::super::states::states;
use super::Excerpt;
use super::fields::name;
use super::matching::kinds;
use crate::escape::{html, json};
use crate::text::wrap;
use crate::timeline::Timeline;

/// The columns for a sentence in a terminal, beside its number and its time.
const SENTENCE: usize = 56;
/// Of a longer run, a page has only this many final steps, besides those of its excerpt.
const LONGEST: usize = 1_500;

impl Excerpt<'_> {
    /// Like [`figure`](super::super::figure()), but it opens with the excerpt, and the reader can switch to the whole run.
    pub fn figure(&self, caption: &Caption<'_>) -> String {
        let id = anchor(caption);
        let Some(omissions) = self.omissions() else {
            return match self.narration.is_empty() {
                true => figure_within(self.trace, caption, BOOK, self.disclosure, None),
                false => framed(caption, &self.whole_view(caption, &id, String::new())),
            };
        };
        let remark = |text: &str| format!("<p class=\"fl-omitted fl-scope\">{}</p>\n", html(text));
        let excerpt = self.view(caption, &id, remark(&omissions));
        let all = remark(&match (self.whole_row(self.all.len()), self.all.len()) {
            (kept, all) if kept == all => format!("All {all} events."),
            (kept, all) => format!("{kept} of {all} events. The run is too long to show them all."),
        });
        let whole = self.whole_view(caption, &format!("{id}-whole"), all);
        let rows = json(&Vec::from_iter(
            self.rows().into_iter().map(|row| self.whole_row(row)),
        ));
        let views = format!(
            "{excerpt}<noscript class=\"fl-whole\" data-rows=\"{rows}\"><details><summary>Show the whole run</summary>\n\
             {whole}</details></noscript>\n"
        );
        framed(caption, &views)
    }

    fn view(&self, caption: &Caption<'_>, id: &str, remark: String) -> String {
        let trace = self.reduced.as_ref().unwrap_or(self.trace);
        let mut moments = selected(trace, &self.all, &self.visibility);
        moments.excerpt_nodes = Some(self.lanes.clone());
        moments.excerpt_in_flight = self.in_flight(&moments);
        let mut states = states(trace, &moments);
        if self.hidden.contains(&"disk") {
            for steps in &mut states.steps {
                steps.iter_mut().for_each(|step| step.disk.clear());
                steps.dedup_by_key(|step| (step.status, step.state));
            }
        }
        if self.hidden.contains(&"states") {
            states.steps.clear();
            states.texts.clear();
        }
        let rows = self.rows();
        let narration = self
            .narration
            .iter()
            .map(|(row, text)| (rows.partition_point(|other| other < row), text.as_str()));
        let view = View {
            trace,
            moments: &moments,
            states,
            narration: narration.collect(),
            cycle: self.cycle(),
            remark,
            tables: String::new(),
        };
        view.html(caption, id, BOOK)
    }

    /// The messages that its steps send, and that have not arrived when the run ends.
    fn in_flight(&self, moments: &Moments) -> Vec<usize> {
        let is_shown = |message: &TraceMessage| {
            let sent = message.cause.map(|event| moments.of_event[event]);
            matches!((&message.fate, sent), (Fate::InFlight, Some(Place::Row(_))))
                && !self.hidden.contains(&"messages")
                && !self.hidden.contains(&name(&message.label))
        };
        let messages = &self.trace.messages;
        Vec::from_iter((0..messages.len()).filter(|index| is_shown(&messages[*index])))
    }

    fn whole_view(&self, caption: &Caption<'_>, id: &str, remark: String) -> String {
        let trace = self.trace;
        let moments = selected(trace, &self.all, &Vec::from_iter(self.whole_visibility()));
        let mut tables = String::new();
        if let Some(timeline) = Timeline::of(trace) {
            callbacks(
                &mut tables,
                &self.disclosure.apply(timeline),
                self.disclosure,
            );
        }
        let view = View {
            trace,
            moments: &moments,
            states: states(trace, &moments),
            narration: Vec::from_iter(
                self.narration
                    .iter()
                    .map(|(row, text)| (self.whole_row(*row), text.as_str())),
            ),
            cycle: self.cycle(),
            remark,
            tables,
        };
        view.html(caption, id, BOOK)
    }

    fn whole_visibility(&self) -> impl Iterator<Item = Visibility> {
        self.visibility.iter().enumerate().map(|(row, visibility)| {
            match *visibility == Visibility::Shown || row + LONGEST >= self.all.len() {
                true => Visibility::Shown,
                false => Visibility::Skipped,
            }
        })
    }

    /// The position of a row in the view of the whole run.
    fn whole_row(&self, row: usize) -> usize {
        self.whole_visibility()
            .take(row)
            .filter(|it| *it == Visibility::Shown)
            .count()
    }

    fn cycle(&self) -> Option<Cycle> {
        Cycle::of(self.trace).filter(|_| self.disclosure != Disclosure::Question)
    }

    /// The steps in a block of code, followed by the narration.
    pub fn markdown(&self) -> String {
        // A terminal's diagram chooses its own rows, so an excerpt is a list instead.
        let mut text = match self.omissions() {
            Some(omissions) => format!("```\n{}```\n\n{omissions}\n", self.list()),
            None => format!(
                "```\n{}\n```\n",
                formats::diagram::draw(self.trace).join("\n")
            ),
        };
        for (index, (row, words)) in self.narration.iter().enumerate() {
            text += &format!(
                "\n{}. *{}:* {words}",
                index + 1,
                milliseconds(self.all[*row].at)
            );
        }
        for sentence in self.cycle().iter().flat_map(Cycle::sentences) {
            text += &format!("\n\n{sentence}");
        }
        text.trim_end().to_owned()
    }

    fn list(&self) -> String {
        let trace = self.reduced.as_ref().unwrap_or(self.trace);
        let mut text = String::new();
        for row in self.rows() {
            let index = self
                .narration
                .iter()
                .position(|(narrated, _)| *narrated == row);
            let number = index.map_or(String::new(), |index| format!("{}.", index + 1));
            let mut margin = format!("{number:3}{:>9}", milliseconds(self.all[row].at));
            // The whole report of a violation is unreadable as one paragraph.
            let said = match self.all[row].what.is_violation(trace) {
                true => format!("✗ {}", one_line(&phrase(trace, self.all[row].what).text)),
                false => sentence(trace, &self.all[row]),
            };
            for line in wrap(&said, SENTENCE) {
                text += &format!("{:12}  {line}\n", std::mem::take(&mut margin));
            }
        }
        text
    }

    /// What is left out, in sentences for the reader. `None` if nothing is.
    fn omissions(&self) -> Option<String> {
        let (trace, rows) = (self.trace, self.rows());
        if rows.len() == self.all.len() && self.fields.is_empty() && self.hidden.is_empty() {
            return None;
        }
        let is_active = active(trace);
        let nodes = (0..trace.nodes.len()).filter(|node| is_active[*node] && !self.lanes[*node]);
        let nodes = Vec::from_iter(nodes.map(|node| node_name(trace, node)));
        let shown = Vec::from_iter(
            rows.iter()
                .flat_map(|row| kinds(trace, self.all[*row].what)),
        );
        let hidden = self.hidden.iter().map(|kind| {
            let other = if shown.contains(kind) { "other " } else { "" };
            match *kind {
                "verdict" => "the verdict".to_owned(),
                "disk" => format!("{other}disk writes"),
                name if name.starts_with(char::is_uppercase) => format!("{other}{name} messages"),
                kind => format!("{other}{kind}"),
            }
        });
        let mut parts = vec![nodes.join(", "), Vec::from_iter(hidden).join(", ")];
        match self
            .visibility
            .iter()
            .filter(|it| **it == Visibility::Skipped)
            .count()
        {
            0 => {}
            1 => parts.push("1 other event".to_owned()),
            count => parts.push(format!("{count} other events")),
        }
        if !self.fields.is_empty() {
            parts.push(format!("all fields except {}", self.fields.join(", ")));
        }
        parts.retain(|part| !part.is_empty());
        Some(format!(
            "Excerpt: {} of {} events. Not shown: {}.",
            rows.len(),
            self.all.len(),
            parts.join("; ")
        ))
    }
}
