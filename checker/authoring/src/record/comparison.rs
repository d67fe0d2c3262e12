//! Finds out whether a committed WebAssembly module still plays like a newly built one.
//!
//! Most edits to a suite concern other scenarios, or the search, and change nothing on a board. The rules of the board are in
//! JavaScript, so Node.js plays both modules: the recorded runs, and some random games.

use std::collections::BTreeMap;
use std::process::Command;
use std::{fs, io};

use checker::program::meanwhile;
use course::book::play::{export, plan_file};
use course::model::{Course, Exercise};

use super::files::{Change, Texts};
use super::wanted::Runs;

const SCRIPT: &str = include_str!("compare_modules.mjs");

const MAIN: &str = r#"
import { readFileSync as read } from "node:fs";
import { behaveAlike } from "./compare.mjs";
import "./game.js";
console.log(await behaveAlike(read("old"), read("new"), JSON.parse(read("plans.json", "utf8"))));
"#;

/// The plans of the recorded runs, by the exported function that plays them.
pub(super) type Plans<'a> = BTreeMap<String, Vec<&'a str>>;

/// Lists every function that the boards of an exercise call, even if it has no plan.
pub(super) fn plans<'a>(exercise: &Exercise, runs: &Runs, recorded: &'a Texts) -> Plans<'a> {
    let mut plans = Plans::new();
    for (run, place) in runs {
        if !place.is_played || run.exercise != exercise.id {
            continue;
        }
        let plan = recorded.get(&plan_file(run)).map(String::as_str);
        for slug in [run.slug(), None] {
            let function = export(&run.scenario, slug);
            plans.entry(function).or_default().extend(plan);
        }
    }
    plans
}

/// Whether the module on disk can stay instead of being replaced by this change. In case of doubt, it cannot.
pub(super) fn plays_alike(course: &Course, module: &Change, plans: &Plans) -> bool {
    compare(course, module, plans).unwrap_or_else(|error| {
        meanwhile(&format!(
            "Replacing {}, because comparing it with the new one\nin Node.js 26 or newer failed: {error}",
            module.name
        ));
        false
    })
}

fn compare(course: &Course, module: &Change, plans: &Plans) -> io::Result<bool> {
    let scratch = tempfile::tempdir()?;
    let at = |name| scratch.path().join(name);
    fs::copy(course.root.join("book/theme/play/game.js"), at("game.js"))?;
    fs::copy(course.root.join(&module.name), at("old"))?;
    fs::write(at("new"), &module.contents)?;
    fs::write(at("plans.json"), serde_json::to_string(plans)?)?;
    fs::write(at("compare.mjs"), SCRIPT)?;
    fs::write(at("main.mjs"), MAIN)?;

    let mut node = Command::new("node");
    let output = node.arg("main.mjs").current_dir(&scratch).output()?;
    if !output.status.success() {
        let complaint = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(complaint.into_owned()));
    }
    Ok(output.stdout.trim_ascii() == b"true")
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::path::Path;

    use course::book::play::module_file;
    use flate2::Compression;
    use flate2::read::{GzDecoder, GzEncoder};

    use super::*;
    use crate::record::wanted::wanted;

    #[test]
    #[ignore = "needs Node.js"]
    fn a_module_stays_unless_a_board_would_show_something_else() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let course = course::read(&root).unwrap();
        let exercise = course::select(&course, "request-reply").unwrap();
        let runs = wanted(&course, &[exercise]).unwrap();
        let recorded: Texts = runs
            .keys()
            .map(plan_file)
            .filter_map(|name| Some((name.clone(), fs::read_to_string(root.join(name)).ok()?)))
            .collect();
        let plans = plans(exercise, &runs, &recorded);
        assert!(plans.values().all(|plans| !plans.is_empty()));

        let name = module_file(&exercise.id);
        let stays = |old: &str, new: &str, plans: &Plans| {
            let mut module = Vec::new();
            let file = fs::File::open(root.join(&name)).unwrap();
            GzDecoder::new(file).read_to_end(&mut module).unwrap();
            let original = module.clone();
            for start in 0..module.len() {
                if module[start..].starts_with(old.as_bytes()) {
                    module[start..][..old.len()].copy_from_slice(new.as_bytes());
                }
            }
            assert!(module != original, "the module has no `{old}`");
            let mut packed = Vec::new();
            let mut packer = GzEncoder::new(&module[..], Compression::fast());
            packer.read_to_end(&mut packed).unwrap();
            let change = Change::to(&root, name.clone(), packed).unwrap();
            compare(&course, &change, plans).unwrap()
        };

        assert!(stays("grade.rs", "other.rs", &plans));
        assert!(!stays("waiting", "pending", &plans));
        let with_new_board = Plans::from([("another__solution".to_owned(), Vec::new())]);
        assert!(!stays("grade.rs", "other.rs", &with_new_board));
    }
}
