//! A history and its verdicts, drawn with characters.

use std::collections::BTreeSet;

use between_models::api::Call;
use consistency::Guarantee;

use crate::models::{Model, Models};

/// The width of the time axis, in columns.
const AXIS: usize = 30;

/// The name of the call at this place of the history.
pub fn letter(place: usize) -> String {
    ('a'..).skip(place).take(1).collect()
}

/// One row per call. Only the order of the times matters, so they are spaced evenly.
pub fn timeline(calls: &[Call], marked: &[usize], involved: &[usize]) -> Vec<String> {
    let times: BTreeSet<u16> = calls
        .iter()
        .flat_map(|call| [call.start, call.end])
        .collect();
    let column = |time: u16| times.range(..time).count() * AXIS / (times.len() - 1).max(1);
    let row = |(place, call): (usize, &Call)| {
        let Call {
            client,
            key,
            value,
            start,
            end,
            is_write,
        } = *call;
        let mark = match (marked.contains(&place), involved.contains(&place)) {
            (true, _) => '✗',
            (false, true) => '•',
            (false, false) => ' ',
        };
        let verb = if is_write { "writes" } else { "reads " };
        let what = format!("client {client} {verb} {key:?}={value}");
        let line = "─".repeat(column(end).saturating_sub(column(start) + 1));
        let bar = format!("{}├{line}┤", " ".repeat(column(start)));
        format!(
            "{mark} {}  {what:<21} {bar:<width$}  {start}–{end} ms",
            letter(place),
            width = AXIS + 1
        )
    };
    calls.iter().enumerate().map(row).collect()
}

/// An empty line, and the verdicts of all models in two columns.
pub fn verdicts(models: &Models) -> Vec<String> {
    let cell = |model: Model| match models.check(model) {
        Ok(()) => format!("keeps  {}", model.name()),
        Err(_) => format!("BREAKS {}", model.name()),
    };
    let ladder = [
        Model::Linearizable,
        Model::Sequential,
        Model::Causal,
        Model::Convergent,
    ];
    let rows = ladder.into_iter().zip(Guarantee::ALL.map(Model::Session));
    let rows = rows.map(|(left, right)| format!("  {:<34}{}", cell(left), cell(right)));
    [String::new()].into_iter().chain(rows).collect()
}
