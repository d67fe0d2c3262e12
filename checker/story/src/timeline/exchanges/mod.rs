//! A whole run in *exchanges*: a callback, the messages that it sends, and the replies to them.
//!
//! `grouping` puts every step into one exchange, `folding` decides which exchanges are only
//! counted, and `text` puts the others into words, with their `effects` on nodes.
//! Nothing here knows the names of a design.
//!
//! Two invariants hold. Every message, call and fault is either displayed or counted. And no step
//! is displayed before the one that sent its message, or before an earlier change of its node.

mod abbreviation;
mod effects;
mod folding;
mod grouping;
mod keys;
mod names;
mod omissions;
#[cfg(test)]
mod random_runs;
mod similarity;
#[cfg(test)]
mod tests;
mod text;

use super::Timeline;
use super::layout::StyledLine;
use effects::State;
use folding::Folds;
use grouping::Grouping;
use text::Writer;

/// The exchanges of a run, numbered in the order in which they begin.
pub struct Exchanges {
    grouping: Grouping,
    folds: Folds,
    state: State,
}

impl Exchanges {
    /// Groups and folds a run. The result is the same for every size of screen.
    pub fn of(timeline: &Timeline<'_>) -> Exchanges {
        let grouping = Grouping::of(timeline);
        let fits = |folds: &Folds, state: State, most: usize| {
            let writer = Writer::new(timeline, &grouping, folds, state, USUAL_WIDTH);
            let mut height = 0;
            folds.shown().all(|exchange| {
                height += writer.lines(exchange).len();
                height <= most
            })
        };
        let folds = Folds::choose(timeline, &grouping, &|folds, most| {
            fits(folds, State::WhereNeeded, most)
        });
        let state = [State::AtRequesters, State::AtReceivers]
            .into_iter()
            .find(|state| fits(&folds, *state, WITH_RECEIVERS))
            .unwrap_or(State::WhereNeeded);
        Exchanges {
            grouping,
            folds,
            state,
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

    /// The exchange that a step belongs to.
    pub fn containing(&self, step: usize) -> usize {
        self.grouping.exchange_of[step]
    }

    /// The lines of an exchange. Like those of a table, they begin with a space for a cursor.
    pub fn lines(&self, timeline: &Timeline<'_>, exchange: usize, width: usize) -> Vec<StyledLine> {
        Writer::new(timeline, &self.grouping, &self.folds, self.state, width).lines(exchange)
    }

    /// What the shown exchanges neither display nor count, with a phrase for each reason.
    pub fn omissions(&self, timeline: &Timeline<'_>) -> Vec<String> {
        omissions::phrases(timeline, &self.grouping, &self.folds)
    }
}

/// The width at which the length of a story is judged.
const USUAL_WIDTH: usize = 80;
/// A story shows the changes of receivers if it then has at most this many lines.
const WITH_RECEIVERS: usize = 60;
