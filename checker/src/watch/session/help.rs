//! What `?` shows: an explanation of the screen that it was pressed on, with the few keys that a
//! beginner needs. A second `?` shows all keys.

use super::{Session, Step, legend};
use crate::report::Detail;
use crate::report::layout::field;
use crate::watch::inspection::Inspection;
use crate::watch::keymap::{self, Action, Level};
use crate::watch::screen::View;
use course::error::Result;
use story::words::uncolored;

const TABLE: &str = "\
This is a run in which your code fails. Read it from the top, change your code,
and save the file to check it again.";

const CALLBACKS: &str = "A row is a callback: its time in ms, node, input and effects.";

const EXCHANGES: &str = "A row is a callback with its messages and their replies. Enter opens it.";

const CHECKING: &str = "\
The checker is building your code and running its scenarios. It starts over
whenever you save. The first build is slow, because it includes the simulator.";

const EXTENDED_SEARCH: &str = "\
Your code has passed the quick runs of every scenario. A longer search is now
looking for rare bugs, and the exercise counts as passed if it finds none.
You can read pages, edit comments or move on meanwhile. Changing the code or
pressing r starts over.";

const NOT_BUILT: &str = "\
Your code could not be built, so no scenario has run. Fix the first error and
save the file. Later errors are often caused by the first.";

const UNWRITTEN: &str = "\
A scenario reached a `todo!`, which marks code that you have yet to write.
Replace it and save the file. The key e opens your editor at that line.";

const CHART: &str = "\
This run has too many calls to list, so a chart sums it up over time. Find
the moment when it gets worse, and compare that with the times of the faults.";

const FAILURE: &str = "\
A scenario has failed, and the screen says what went wrong. Change your code
and save the file to check it again. Scroll down for the whole report.";

const STEPS: &str = "\
The exercise's scenarios are grouped into stages. The checker shows failures
from the earliest stage first, and names that stage beside your points. The
mistake can also be in code that you wrote for another stage.";

const LIST: &str = "\
The list shows every exercise, with your points and an estimate of its time.
\"Passed once\" means that your code or its tests have changed since the pass,
or that a later run failed. You keep your points either way.";

const BOOK: &str = "\
This is a page of the book, as text. Answers and spoilers are folded, and each
fold has a number in brackets. If it has two digits, such as [01], type both.
The pages follow your route, and the guides to a milestone come right after it.";

const INTRODUCTION: &str = "\
The introduction gives the goal of the exercise, and says what to read first.
The contract lists the promises that your code must keep.";

const FINISH: &str = "\
You have passed every exercise on your route, and the screen lists what you
built. Run its commands in another terminal, or quit first.";

const SKIP: &str = "\
Press n to skip this exercise. Your code stays as it is, and you can return to
it from the list at any time.";

const ASIDE: &str = "\
This text answers the last key that you pressed. The checker still grades your
code whenever you save it.";

impl Session<'_> {
    pub(super) fn open_help(&mut self) -> Result<Step> {
        let keymap = self.keymap(&self.view);
        let text = match &self.view {
            // Its keys are those of the activities.
            View::Verdict if self.verdict.clean_pass().is_some() => self.pass_help(),
            _ => format!("{}\n\n{}", self.explanation(), keymap.help(Level::First)),
        };
        self.show(View::Help {
            text,
            all_keys: Some(keymap.help(Level::Second)),
            behind: Box::new(self.view.clone()),
            top: self.page.top,
        })
    }

    /// Closes the help, unless the key scrolls it or asks for all keys. Returns whether that was all
    /// that the key asked for. Any other key then does what the help has said.
    pub(super) fn close_help(&mut self, action: Action) -> Result<bool> {
        let View::Help {
            all_keys,
            behind,
            top,
            ..
        } = &self.view
        else {
            return Ok(false);
        };
        if matches!(action, Action::Move(_)) {
            return Ok(false);
        }

        if let (Action::Help, Some(text)) = (action, all_keys) {
            self.show(View::Help {
                text: text.clone(),
                all_keys: None,
                behind: behind.clone(),
                top: *top,
            })?;
            return Ok(true);
        }

        self.show_from(View::clone(behind), *top)?;
        Ok(matches!(action, Action::Back | Action::Help))
    }

    fn explanation(&self) -> String {
        match &self.view {
            View::Verdict if self.verdict.has_table() => self.table_help(),
            View::Verdict => self.verdict_help(),
            View::Aside(_) | View::Help { .. } => ASIDE.to_owned(),
            View::Introduction => INTRODUCTION.to_owned(),
            View::Skip => SKIP.to_owned(),
            View::List(_) => LIST.to_owned(),
            View::Book(_) => BOOK.to_owned(),
            View::Finish(_) => FINISH.to_owned(),
        }
    }

    fn table_help(&self) -> String {
        let inspection = self.verdict.inspection.as_ref();
        let rows = if inspection.is_some_and(Inspection::has_exchanges) {
            EXCHANGES
        } else {
            CALLBACKS
        };

        // The screen may show only a part of the story, but also rows that the report lacks.
        let report = self.verdict.in_full(Detail::Rows).unwrap_or_default();
        let story = uncolored(&[&report[..], &self.page.lines].concat().join("\n"));
        let symbols = legend::lines(&story).join("\n");

        format!("{TABLE}\n\n{rows}\n{symbols}")
    }

    fn verdict_help(&self) -> String {
        let verdict = &self.verdict;
        let failure = match verdict.failure() {
            Some(failure) => failure,
            None if verdict.has_ended() => return NOT_BUILT.to_owned(),
            None if verdict.is_passing_so_far() => return EXTENDED_SEARCH.to_owned(),
            None => return CHECKING.to_owned(),
        };

        let text = if verdict.is_unwritten() {
            UNWRITTEN
        } else if verdict
            .inspection
            .as_ref()
            .is_some_and(Inspection::has_chart)
        {
            CHART
        } else {
            FAILURE
        };
        match self.context.steps.of(&failure.test) {
            Some(_) => format!("{text}\n\n{STEPS}"),
            None => text.to_owned(),
        }
    }

    fn pass_help(&self) -> String {
        let mut keys = vec![
            "Every scenario passes. All of this is optional, and costs you no points:".to_owned(),
        ];
        let mut commands = Vec::new();
        for activity in &self.context.activities.offered {
            match keymap::key_of(*activity) {
                Some(key) => keys.extend(field(&key.to_string(), activity.description())),
                None => commands.extend(activity.lines(self.exercise)),
            }
        }

        if let Some(project) = self.screen().offered_project() {
            let text = format!("Skip the other exercises. {}", project.route.summary);
            keys.extend(field("y", &text));
        }

        if !commands.is_empty() {
            commands.insert(0, "\nIn another terminal:".to_owned());
        }
        [keys, commands].concat().join("\n")
    }
}
