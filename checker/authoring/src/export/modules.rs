//! Finds the files that belong to an exercise's code: the modules that the stub and the suite declare.
//!
//! The folder can contain more, such as a module that someone wrote while solving the exercise. Such files are private.

use super::gather::Gatherer;
use checker::commands::LIVE_FILE;
use course::diagnostics::problem::{Code, Problem};
use course::experiments::SUITE;
use course::rust_source::modules::{candidates, declared};

/// Collects the modules below `file`, which was already collected. All of them must be in one of these folders: the first is the
/// exercise's own, the others belong to the exercises that it continues.
pub fn gather(gatherer: &mut Gatherer, folders: &[String], file: &str) {
    let Some(text) = gatherer.get(file) else {
        return;
    };
    let is_inside = |name: &String| {
        let mut folders = folders.iter();
        folders.any(|folder| name.starts_with(&format!("{folder}/")))
    };
    // `debrief.rs` and `live.rs` have their modules beside them, as a `lib.rs` does.
    let parent = match file.rsplit_once('/') {
        Some((folder, SUITE | LIVE_FILE)) if folder == folders[0] => format!("{folder}/lib.rs"),
        _ => file.to_owned(),
    };
    for module in declared(&text) {
        let candidates = candidates(&parent, &module);
        let candidates = candidates.into_iter().collect::<Option<Vec<String>>>();
        let Some(candidates) = candidates.filter(|names| names.iter().all(is_inside)) else {
            gatherer.report(outside(file, &module.name));
            continue;
        };
        let there = candidates.iter().find(|name| gatherer.exists(name));
        let Some(name) = there.or(candidates.first()) else {
            continue;
        };
        if gatherer.get(name).is_none() {
            gatherer.required(name);
            gather(gatherer, folders, name);
        }
    }
}

fn outside(file: &str, module: &str) -> Problem {
    let message = format!("the module `{module}` is not in the exercise's folder");
    let problem = Problem::new(Code::FileMissing, message).in_file(file);
    problem.help("move its file there: nothing outside that folder is exported")
}
