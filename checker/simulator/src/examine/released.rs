//! Converts to the types of records, which are released and cannot grow.

use super::run::Run;
use crate::record;

impl From<Run> for record::Run {
    fn from(run: Run) -> record::Run {
        match run {
            Run::Seed { seed, of } => record::Run::Seed { seed, of },
            // A record has no word for a trial. Like a schedule, it is repeated by its plan.
            Run::Systematic { number } | Run::Trial { number } => {
                record::Run::Schedule { schedule: number }
            }
            Run::Explored { state } => record::Run::Explored { state },
            Run::Detour { detour } => record::Run::Detour { detour },
            Run::Plan => record::Run::Plan,
            Run::Script => record::Run::Script,
            Run::Example => record::Run::Example,
            Run::Written => record::Run::Written,
        }
    }
}
