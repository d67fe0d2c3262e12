//! A whole run in *exchanges*: a callback, the messages that it sends, and the replies to them.
//!
//! `grouping` puts every step into one exchange, `folding` and its `rules` decide which exchanges
//! are only counted, and `text` puts the others into words, with their `effects` on nodes. Then
//! `repeated_values` are shortened, and the `parts` are set in lines.
//! Nothing here knows the names of a design.
//!
//! Two invariants hold. Every message, call and fault is either displayed or counted. And no step
//! is displayed before the one that sent its message, or before an earlier change of its node.
//!
//! A *reply* is a message back to the sender of one that is not itself a reply.

mod abbreviation;
mod drafts;
mod effects;
mod folding;
#[cfg(test)]
mod folding_tests;
mod grouping;
mod kept;
mod key_state;
mod keys;
mod names;
mod omissions;
mod parts;
#[cfg(test)]
mod random_runs;
mod records;
mod repeated_values;
mod rules;
#[cfg(test)]
mod scripted_runs;
mod similarity;
#[cfg(test)]
mod tests;
mod text;
mod worth;

use std::collections::BTreeMap;

use super::Timeline;
use super::layout::{Columns, Mark, StyledLine};
use crate::text::count;
use drafts::Drafts;
use effects::State;
use folding::{Fold, Folds};
use grouping::Grouping;
use parts::Part;
use text::Writer;

/// The exchanges of a run, numbered in the order in which they begin.
pub struct Exchanges {
    grouping: Grouping,
    folds: Folds,
    state: State,
    /// The words of the shown exchanges. They depend on which values the rows above have shown.
    words: BTreeMap<usize, Vec<Part>>,
}

impl Exchanges {
    /// Groups and folds a run. The result is the same for every size of screen.
    pub fn of(timeline: &Timeline<'_>) -> Exchanges {
        let narrator = timeline.narrator();
        let grouping = Grouping::of(narrator);
        let drafts = Drafts::new(narrator, &grouping);
        let folds = rules::choose(narrator, &grouping, &|folds, most| drafts.fits(folds, most));
        let has_room_for = |state: &State| {
            folds.shown().count() <= WITH_RECEIVERS
                && drafts.height(&drafts.in_full(&folds, *state)) <= WITH_RECEIVERS
        };
        let state = [State::AtRequesters, State::AtReceivers]
            .into_iter()
            .find(has_room_for)
            .unwrap_or(State::WhereNeeded);

        let words = folds.shown().zip(drafts.shortened(&folds, state)).collect();
        Exchanges {
            grouping,
            folds,
            state,
            words,
        }
    }

    /// The exchanges that are not folded.
    pub fn shown(&self) -> impl Iterator<Item = usize> {
        self.folds.shown()
    }

    /// The steps of an exchange, in order. There is at least one.
    pub fn steps(&self, exchange: usize) -> &[usize] {
        &self.grouping.exchanges[exchange]
    }

    /// The steps of all shown exchanges.
    pub fn displayed(&self) -> impl Iterator<Item = usize> {
        self.shown()
            .flat_map(|exchange| self.steps(exchange))
            .copied()
    }

    /// The exchange that a step belongs to.
    pub fn containing(&self, step: usize) -> usize {
        self.grouping.exchange_of[step]
    }

    /// The lines of an exchange. Like those of a table, they begin with a space for a cursor.
    pub fn lines(&self, timeline: &Timeline<'_>, exchange: usize, width: usize) -> Vec<StyledLine> {
        let first = self.grouping.first(exchange);
        let row = timeline.cells(first);
        let writer = Writer {
            narrator: timeline.narrator(),
            grouping: &self.grouping,
            folds: &self.folds,
            state: self.state,
        };
        let words = self.words.get(&exchange).cloned();
        let words =
            words.unwrap_or_else(|| writer.parts(exchange, &row, writer.body(exchange, &row)));

        let columns = Columns::new(&timeline.steps, width, &[]);
        let mark = Mark::of(
            row.style,
            None,
            timeline.steps[first].follows_gap || self.follows_cut(exchange),
        );
        columns.with_margin(&row, mark, parts::lines(&words, columns.body_width()))
    }

    /// Whether exchanges were left out above this one only for lack of room.
    fn follows_cut(&self, exchange: usize) -> bool {
        let mut hidden = self.folds.reasons[..exchange]
            .iter()
            .rev()
            .map_while(|reason| *reason);
        hidden.any(|reason| reason == Fold::NoRoom)
    }

    /// What the shown exchanges neither display nor count, with a phrase for each reason.
    pub fn omissions(&self, timeline: &Timeline<'_>) -> Vec<String> {
        let narrator = timeline.narrator();
        let mut phrases = omissions::phrases(narrator, &self.grouping, &self.folds);
        let hides_changes = |step: &usize| {
            !effects::shows_state(narrator, &self.grouping, *step, self.state)
                && !timeline.steps[*step].changes.is_empty()
        };
        let hidden = self.displayed().filter(hides_changes).count();
        if hidden > 0 {
            phrases.push(format!(
                "changes of state in {}",
                count(hidden as u64, "event")
            ));
        }
        phrases
    }
}

/// A story shows the changes of receivers if it then has at most this many lines, with every value
/// in full.
const WITH_RECEIVERS: usize = 56;
