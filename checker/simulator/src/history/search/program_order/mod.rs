//! The search for an order that keeps the order of each client's own calls and explains every answer, regardless of
//! time.
//!
//! Deciding this is NP-complete (P. B. Gibbons and E. Korach, "Testing shared memories", SIAM J. Comput. 26(4), 1997),
//! so there is a limit on the number of steps. The search is depth-first and remembers the configurations that have
//! failed, as in [`wing_gong_lowe`](super::wing_gong_lowe). Two rules skip most orders, but never every correct one:
//!
//! - A read goes next as soon as its answer is right there, because this takes no other call's place.
//! - A call with an unknown outcome goes just before a call that can notice it. It comes before none of its client's
//!   calls, so it can be moved there. If the next call to the same part overwrites its effect, it can be left out.
//!
//! An order of all calls is also one of the calls to each part. So a part without an order settles the matter, and is
//! much easier to search. The reverse does not hold: if every part has an order, the whole may still have none.

mod clients;
mod depth_first;
mod explanation;

use std::collections::VecDeque;

use formats::order::OrderBy;

use super::problem::Call;
use super::transitions::{Known, Object, OutOfSteps, Steps, Transitions};
use super::{Explanation, Finding};
use clients::Clients;
use depth_first::{DepthFirst, Outcome};

/// The steps of each turn of the search through all calls. Most histories are decided in the first.
const TURN: u64 = 10_000;
/// After each such turn, the parts that are not decided share this many steps, in turns of their own.
const TURN_OF_PARTS: u64 = 2_500;
const TURN_OF_A_PART: u64 = 500;

/// Searches for an order of these calls that keeps the order of each client's own calls. `refused` are calls whose
/// answer says that they did not happen. They are not part of the order, but may explain a violation. Returns the
/// finding and the number of steps taken.
pub(in super::super) fn decide_by_client(
    calls: &[Call],
    refused: &[Call],
    object: &mut dyn Object,
    most_steps: u64,
) -> (Finding, u64) {
    let mut known = Known::default();
    let transitions = &mut Transitions::new(object, &mut known);
    let mut steps = Steps::at_most(most_steps);
    let finding = match without_order(calls, transitions, &mut steps) {
        Ok(None) => Finding::Explained,
        Ok(Some(these)) => {
            let reason =
                explanation::explain(&only(calls, &these), refused, transitions, most_steps);
            Finding::Impossible(Explanation {
                unexplained: these[reason.unexplained],
                enough: reason.enough.iter().map(|&call| these[call]).collect(),
                ..reason
            })
        }
        Err(OutOfSteps) => Finding::Undecided,
    };
    (finding, steps.taken())
}

/// Returns calls that have no order: all, or those to one part. Returns `None` if all calls have an order.
fn without_order(
    calls: &[Call],
    transitions: &mut Transitions<'_>,
    steps: &mut Steps,
) -> Result<Option<Vec<usize>>, OutOfSteps> {
    let all = || (0..calls.len()).collect::<Vec<_>>();
    let clients = Clients::new(calls);
    let mut whole = DepthFirst::new(&clients);
    steps.begin_turn(TURN);
    let mut outcome = whole.run(transitions, steps)?;

    let mut by_part = if outcome.is_none() { all() } else { Vec::new() };
    by_part.order_by_key(|&call| calls[call].part);
    let parts: Vec<&[usize]> = by_part
        .chunk_by(|&one, &next| calls[one].part == calls[next].part)
        .filter(|part| part.len() < calls.len())
        .collect();
    let of_parts: Vec<Vec<Call>> = parts.iter().map(|part| only(calls, part)).collect();
    let clients: Vec<Clients<'_>> = of_parts.iter().map(|calls| Clients::new(calls)).collect();
    let mut waiting: VecDeque<_> = clients.iter().map(DepthFirst::new).zip(parts).collect();

    while outcome.is_none() {
        let end = steps.taken() + TURN_OF_PARTS;
        while steps.taken() < end
            && let Some((mut search, part)) = waiting.pop_front()
        {
            steps.begin_turn(TURN_OF_A_PART);
            match search.run(transitions, steps)? {
                Some(Outcome::Impossible) => return Ok(Some(part.to_vec())),
                Some(Outcome::Explained(_)) => {}
                None => waiting.push_back((search, part)),
            }
        }
        steps.begin_turn(TURN);
        outcome = whole.run(transitions, steps)?;
    }
    Ok((outcome == Some(Outcome::Impossible)).then(all))
}

fn only(calls: &[Call], these: &[usize]) -> Vec<Call> {
    these.iter().map(|&call| calls[call]).collect()
}
