//! Runs a plan for a debugger: only once, so that the reader's own breakpoints are hit in the order of the story.

use std::cell::Cell;
use std::rc::Rc;

use formats::breakpoint::callback_key;

use super::experiment::{Experiment, Journaling, Watch};
use super::inquiry::{Order, Which};
use super::repeat::planned;
use crate::world::Announcement;

/// Runs the order's plan. `None` if it has none, or if `breakpoint` is malformed.
pub(crate) fn run_to_breakpoint(
    experiment: &dyn Experiment,
    order: &Order,
    breakpoint: &str,
) -> Option<()> {
    let Which::Plan(plan) = &order.which else {
        return None;
    };

    // Without the cast, the function's name would be part of other symbols, and the debugger would stop in those, too.
    let watch = stopping_at(breakpoint, around_selected_callback as fn())?;
    experiment.run(&planned(experiment, plan).ok()?, watch);
    Some(())
}

/// Lets a run call `stop` before and after the callback that `breakpoint` selects.
pub(super) fn stopping_at(breakpoint: &str, stop: impl Fn() + 'static) -> Option<Watch> {
    let mut parts = breakpoint.split(':');
    let count: u64 = parts.next()?.parse().ok()?;
    let key = parts.next()?.to_owned();
    let shown_peeks = parts.map(|it| it.parse().ok()).collect::<Option<_>>()?;

    let (seen, is_hidden, is_inside) = (Cell::new(0), Cell::new(false), Cell::new(false));
    let journal = Journaling::To(Rc::new(move |announcement: Announcement<'_>| {
        match announcement {
            Announcement::Hidden => return is_hidden.set(true),
            Announcement::Entering {
                node, callback, at, ..
            } => {
                let is_match = !is_hidden.take() && callback_key(node, callback, at) == key;
                seen.set(seen.get() + u64::from(is_match));
                is_inside.set(is_match && seen.get() == count);
            }
            Announcement::EnteringFunction { .. } | Announcement::Left => {}
        }
        if is_inside.get() {
            stop();
        }
    }));

    Some(Watch {
        journal,
        shown_peeks,
        ..Watch::default()
    })
}

/// See [`formats::breakpoint::FUNCTION`]. Its body keeps the compiler from removing it, or merging it with another function.
#[inline(never)]
fn around_selected_callback() {
    std::hint::black_box(formats::breakpoint::FUNCTION);
}
