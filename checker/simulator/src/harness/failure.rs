//! What follows the story of a failure if no checker takes it: the plan, the picture, and the command that replays it.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use super::rerun::{Build, Test};
use super::{picture, story};
use crate::basics::panics::catch;
use crate::examine::Experiment;
use crate::plan::Plan;
use formats::list::MOST_LISTED;

use crate::record::{
    MEMORY_VARIABLE, PLAN_VARIABLE, Run, SECRET_VARIABLE, SEED_VARIABLE, SEEDS_VARIABLE,
    THOROUGH_VARIABLE, UNSHRUNK_VARIABLE, Verdict,
};

/// The variables that decide which runs are made, unless there is a plan.
const SEARCH: [&str; 4] = [
    SEED_VARIABLE,
    SEEDS_VARIABLE,
    THOROUGH_VARIABLE,
    UNSHRUNK_VARIABLE,
];

/// Says so if a failure of a standard run needs many calls. The test's author may not have meant to
/// allow them.
pub(super) fn heavy_load(experiment: &dyn Experiment, verdict: &Verdict) -> Option<String> {
    let plan = &story(verdict)?.plan;
    let calls = plan.operations.len();
    let limits = if plan.safety_only {
        "`safe_with_requests` or `safe_with_clients`"
    } else {
        "`max_requests` or `clients`"
    };

    (experiment.is_standard() && calls > MOST_LISTED).then(|| {
        format!(
            "  Load      Even after shrinking, this failure takes {calls} requests. If real\n\
             {0:12}clients never send so many, or so many at once, lower\n\
             {0:12}{limits}.",
            ""
        )
    })
}

/// Saves what it can of a failure, and returns how to go on. `fails` tells whether a plan fails by itself.
pub(super) fn follow_up(test: &Test, verdict: &Verdict, fails: &dyn Fn(Plan) -> bool) -> String {
    let mut lines = Vec::new();
    let build = Build::find();
    let story = story(verdict);
    // A plan that was given stays as it is: the user may have edited it.
    let mut plan = env::var_os(PLAN_VARIABLE).and_then(|path| std::path::absolute(path).ok());
    if story.is_none() {
        lines.push(String::new());
    }
    if let Some(story) = story.filter(|story| story.run != Run::Answer) {
        if !matches!(story.run, Run::Example | Run::Written | Run::Plan) {
            lines.push(format!("  Found     by {}", story.run));
        }
        if plan.is_none() {
            plan = save_plan(
                test.file(&build, "plan.json"),
                &story.plan,
                fails,
                &mut lines,
            );
        }
    }
    let search = SEARCH.into_iter().filter(|_| plan.is_none());
    let kept = [SECRET_VARIABLE, MEMORY_VARIABLE].into_iter().chain(search);
    let kept = kept.filter_map(|name| Some((name, env::var(name).ok()?)));
    let plan = plan.iter();
    let plan = plan.map(|path| (PLAN_VARIABLE, path.display().to_string()));
    let command = test.command(&build, plan.chain(kept).collect());
    if story.is_some_and(|story| story.trace.is_some()) {
        let file = test.file(&build, "html");
        match catch(|| picture::page(&build.package, verdict, &command)) {
            Ok(page) => drop(save(
                "Picture",
                &file,
                &page.unwrap_or_default(),
                &mut lines,
            )),
            Err(caught) => lines.push(format!(
                "  Picture   cannot be drawn: {}",
                caught.place.text
            )),
        }
    }
    lines.push(format!("  Replay    {command}\n"));
    lines.join("\n")
}

/// Saves a plan. Returns its file if that replays the failure. It does not if only many runs together fail, or if a
/// request cannot be read back from JSON.
fn save_plan(
    file: PathBuf,
    plan: &Plan,
    fails: &dyn Fn(Plan) -> bool,
    lines: &mut Vec<String>,
) -> Option<PathBuf> {
    let text = formats::json::write_plan(plan).ok()?;
    save("Plan", &file, &text, lines).ok()?;
    if formats::json::read_plan(&text).is_ok_and(fails) {
        return Some(file);
    }
    lines.push("            does not fail by itself, so the command repeats the search".to_owned());
    None
}

/// Writes a file, and adds a line with its path or why it could not be written.
fn save(label: &str, file: &Path, text: &str, lines: &mut Vec<String>) -> io::Result<()> {
    let folder = file.parent().map_or(Ok(()), fs::create_dir_all);
    let saved = folder.and_then(|()| fs::write(file, text));
    lines.push(match &saved {
        Ok(()) => format!("  {label:<10}{}", file.display()),
        Err(problem) => format!(
            "  {label:<10}not saved: {problem}\n            {}",
            file.display()
        ),
    });
    saved
}
