//! The mix of actions in a dense run.

use crate::Random;

/// How likely each action is. They stay the same throughout a run, because a bug often needs one
/// action several times, and another not at all.
pub(super) struct Chances {
    // Between two rounds:
    pub replace_majority: f64,
    pub replace_interrupted_majority: f64,
    pub keep_majority: f64,
    pub time_out_together: f64,
    pub call_before_cutoff: f64,
    pub restart_majority: f64,
    pub restart_pivot: f64,
    pub restart_returning: f64,
    pub crash_at_sync: f64,
    pub pause_minority: f64,
    pub crash_minority: f64,
    pub pivot_hears_all: f64,
    pub release_held: f64,
    pub read_back: f64,
    pub read_in_minority: f64,
    pub read_everywhere: f64,

    // After a step:
    pub end_round: f64,
    pub end_round_at_broadcast: f64,
    pub pause_active: f64,
    pub call_active: f64,
    pub call_any: f64,
    pub release_to_active: f64,

    // For each request, or shape of message:
    pub read: f64,
    pub stop_shape: f64,
    pub pass_shape: f64,
    pub hold_copies: f64,
}

impl Chances {
    /// Draws the chances. Each bit of `omitted` sets one of them to zero.
    pub fn draw(random: &mut Random, mut omitted: u32) -> Chances {
        let mut one_of = |choices: &[f64]| {
            let (chance, is_omitted) = (*random.pick(choices), omitted & 1 == 1);
            omitted >>= 1;
            if is_omitted { 0.0 } else { chance }
        };

        Chances {
            replace_majority: one_of(&[0.6, 0.9]),
            replace_interrupted_majority: one_of(&[0.4, 0.9]),
            keep_majority: one_of(&[0.0, 0.0, 0.3]),
            time_out_together: one_of(&[0.0, 0.0, 0.4]),
            call_before_cutoff: one_of(&[0.0, 0.8, 0.8]),
            restart_majority: one_of(&[0.0, 0.0, 0.7]),
            restart_pivot: one_of(&[0.0, 0.0, 0.3, 0.8]),
            restart_returning: one_of(&[0.0, 0.0, 0.4, 0.9]),
            crash_at_sync: one_of(&[0.0, 0.0, 0.3]),
            pause_minority: one_of(&[0.0, 0.9]),
            crash_minority: one_of(&[0.0, 0.0, 0.0, 0.5]),
            pivot_hears_all: one_of(&[0.0, 0.0, 0.4]),
            release_held: one_of(&[0.0, 0.25, 0.6]),
            read_back: one_of(&[0.0, 0.0, 0.6]),
            read_in_minority: one_of(&[0.0, 0.0, 0.7]),
            read_everywhere: one_of(&[0.7]),

            end_round: one_of(&[0.0, 0.03, 0.03, 0.15]),
            end_round_at_broadcast: one_of(&[0.0, 0.3, 0.3, 0.6]),
            pause_active: one_of(&[0.0, 0.0, 0.0, 0.15]),
            call_active: one_of(&[0.0, 0.15]),
            call_any: one_of(&[0.0, 0.0, 0.3]),
            release_to_active: one_of(&[0.0, 0.15, 0.5]),

            read: one_of(&[0.0, 0.3, 0.6]),
            stop_shape: one_of(&[0.0, 0.15, 0.35]),
            pass_shape: one_of(&[0.0, 0.3, 0.8]),
            hold_copies: one_of(&[0.0, 1.0]),
        }
    }
}
