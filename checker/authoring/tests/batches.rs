//! An implementation gets the same results in a batch, woven or not, as in a package of its own.
//!
//! `FAULTLINE_EXERCISES` names exercises whose implementations are all compared, with spaces between them.

use std::fs;
use std::time::Duration;

use authoring::variants::{self, Kind, Sharing, Variant};
use authoring::verify;
use course::model::Course;
use runner::grading::outcome::Crash;
use runner::grading::{Outcome, ScenarioResult};

const SEND: &str = "ctx.send(SERVER, Message::Ask { number, request });";

/// Edits of request-reply's solution, one for each way to fail that is not an ordinary broken promise.
const EDITS: [(&str, &str, &str); 6] = [
    ("panics", SEND, "\n\nassert!(number > 1);"),
    // The server overflows, in a function that is unchanged but has moved down.
    (
        "panics-later",
        SEND,
        "let _ = request;\n\n\nctx.send(SERVER, Message::Ask { number, request: Request::Add(u64::MAX) });\nctx.send(SERVER, Message::Ask { number: number + 1, request: Request::Add(1) });",
    ),
    ("unfinished", SEND, "\ntodo!(\"ask\");"),
    ("hangs", SEND, "loop { std::hint::spin_loop() }"),
    (
        "storms",
        SEND,
        "for _ in 0..1_000_000 { ctx.send(SERVER, Message::Ask { number, request }) }",
    ),
    // Not woven, because it changes a type.
    ("passes", "total: u64,", "total: u64,\n    unused: (),"),
];

/// They would not compile in a batch, and they move all later lines down.
const UNIT_TESTS: &str = "#[cfg(test)]\nmod tests {\n    use crate::SERVER;\n}\n";

fn course() -> Course {
    course::read(&fs::canonicalize(testkit::root()).unwrap()).unwrap()
}

/// The results of both kinds of build, which must be the same.
fn compared(course: &Course, variants: &[Variant]) -> Vec<Vec<ScenarioResult>> {
    let [batched, separately] = [Sharing::Batched, Sharing::Separately].map(|sharing| {
        let built = variants::build(course, variants.to_vec(), sharing).unwrap();
        runner::pool::map(&built, |built| built.as_ref().ok().unwrap().results()).unwrap()
    });
    for ((variant, batched), separately) in variants.iter().zip(&batched).zip(&separately) {
        assert_eq!(batched, separately, "{}", variant.package);
    }
    batched
}

#[test]
fn a_batch_changes_no_result() {
    let mut course = course();
    for id in std::env::var("FAULTLINE_EXERCISES")
        .iter()
        .flat_map(|ids| ids.split(' '))
    {
        let (_, variants) = verify::variants(&course, &[course::select(&course, id).unwrap()]);
        compared(&course, &variants);
    }

    // A hang takes eight times as long as this.
    course.grading.patience = Duration::from_millis(500);
    let exercise = course::select(&course, "request-reply").unwrap();
    let solution = Variant::solution(&course, exercise).unwrap().code;
    let solution = solution.replacen("\nuse ", &format!("\n{UNIT_TESTS}use "), 1);
    assert!(solution.contains(UNIT_TESTS));
    let (_, mut variants) = verify::variants(&course, &[exercise]);
    let kept = [
        "stub",
        "wrong/takes-any-answer",
        "wrong/remembers-two-calls",
        "zero/nothing",
        "zero/refusal",
    ];
    variants.retain(|variant| kept.contains(&variant.name().as_str()));
    let Kind::Wrong(patch) = variants[2].kind.clone() else {
        panic!("{} is not a patch", variants[2].name());
    };
    for (slug, old, new) in EDITS {
        assert!(solution.contains(old), "{old}");
        variants.push(Variant::new(
            exercise,
            Kind::Wrong(patch.clone()),
            slug,
            &solution.replace(old, new),
        ));
    }
    let results = compared(&course, &variants);

    let told = variants.iter().zip(&results).map(|(variant, results)| {
        let outcome = &results[0].outcome;
        let place = match outcome {
            Outcome::Crashed(Crash::Panicked(story)) => story.place.as_ref(),
            Outcome::NotImplemented { place, .. } => Some(place),
            _ => None,
        };
        let line = place.map(|place| {
            assert_eq!(place.file, variant.file());
            variant
                .code
                .lines()
                .nth(place.line as usize - 1)
                .unwrap()
                .trim()
        });
        format!(
            "{}: {} {}\n",
            variant.name(),
            outcome.kind().id(),
            line.unwrap_or("-")
        )
    });
    insta::assert_snapshot!("outcomes", told.collect::<String>());

    // Otherwise, packages were compared with packages.
    for (batch, members) in [("wrong", 3), ("others", 2)] {
        let folder = course
            .root
            .join(format!("target/faultline/batches/request-reply--{batch}"));
        assert!(!folder.join("errors.txt").exists(), "{batch}");
        let has = |member: usize| folder.join(format!("member{member}")).exists();
        assert!(has(members - 1) && !has(members), "{batch}");
    }
}
