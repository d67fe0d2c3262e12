use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use course::diagnostics::problem::{Code, Problem};
use course::diagnostics::source::Source;

use super::*;
use course::rust_source::lexer::tokens;

const GRADED: &str = "database-sharded";

static COURSE: LazyLock<Course> = LazyLock::new(|| course::read(&testkit::root()).unwrap());
static DESIGNS: LazyLock<Designs> =
    LazyLock::new(|| Designs::of(&COURSE, exercise(GRADED)).unwrap());

fn exercise(id: &str) -> &'static Exercise {
    course::select(&COURSE, id).unwrap()
}

fn solution(id: &str) -> String {
    let design = Inlined::solution(exercise(id)).unwrap();
    design.source.text.to_string()
}

fn comment(milestone: &str) -> String {
    format!("// Started from the course's design `solution` for milestone `{milestone}`.\n")
}

/// The code on one line, with other names, and without its comments and tests.
fn disguised(code: &str) -> String {
    let code = &without_tests(code);
    let words = Vec::from_iter(tokens(code).map(|token| &code[token.span]));
    words
        .join(" ")
        .replace("ctx", "world")
        .replace("key", "name")
}

#[test]
fn every_design_is_recognized_in_disguise_and_flagged_from_the_graded_milestone_on() {
    for milestone in COURSE.sharing_code(exercise(GRADED)) {
        let is_earlier = ["database", "database-replicated"].contains(&&*milestone.id);
        for (name, file) in files(milestone) {
            let code = disguised(&Inlined::read(milestone, &file).unwrap().source.text);
            let start = DESIGNS.starting_point(&code).unwrap();
            assert_eq!((&start.milestone, &start.design), (&milestone.id, &name));
            assert_eq!(start.solves_graded_milestone, !is_earlier);
            assert!(!start.declared && start.percent > Some(90), "{start:?}");
        }
    }
}

#[test]
fn an_earlier_design_with_the_students_own_extension_is_not_flagged() {
    let placement = "
        let hash = key.bytes().fold(0xcbf29ce484222325_u64, |hash, byte| {
            (hash ^ u64::from(byte)).wrapping_mul(0x100000001b3)
        });
        let nodes = ctx.peers().len() + 1;
        let first = hash as usize % nodes;
        (0..nodes.min(3)).map(|step| NodeId::new((first + step) % nodes)).collect()";
    let mut code = solution("database-replicated");
    for (old, new) in [
        (
            "(0..=ctx.peers().len()).map(NodeId::new).collect()",
            placement,
        ),
        (
            "replicas(ctx: &Context<Database>",
            "replicas(ctx: &Context<Database>, key: &str",
        ),
        ("replicas(ctx)", "replicas(ctx, key)"),
        ("copies / 2", "copies.min(3) / 2"),
    ] {
        assert!(code.contains(old), "{old}");
        code = code.replace(old, new);
    }

    let declaration = comment("database-replicated");
    let with_alias = declaration.replace("`solution`", "`quorums`");
    for header in [String::new(), declaration, with_alias] {
        let start = DESIGNS.starting_point(&format!("{header}{code}")).unwrap();
        assert_eq!(start.design, "solution");
        assert_eq!(start.milestone, "database-replicated");
        assert_eq!(start.declared, !header.is_empty());
        assert!(!start.solves_graded_milestone);
    }
}

#[test]
fn a_comment_counts_unless_the_code_has_a_later_design() {
    for named in ["database-replicated", "no-such-milestone"] {
        let start = DESIGNS
            .starting_point(&(comment(named) + &solution(GRADED)))
            .unwrap();
        assert!(start.solves_graded_milestone && !start.declared);

        let start = DESIGNS.starting_point(&comment(named)).unwrap();
        assert!(!start.solves_graded_milestone && start.declared);
    }
}

#[test]
fn independent_programs_have_no_starting_point() {
    let mut programs = 0;
    for entry in walkdir::WalkDir::new(COURSE.root.join("checker/dev/corpus/programs")) {
        let path = entry.unwrap().into_path();
        if path.extension().is_some_and(|ending| ending == "rs") {
            let code = fs::read_to_string(&path).unwrap();
            assert_eq!(DESIGNS.starting_point(&code), None, "{path:?}");
            programs += 1;
        }
    }
    assert!(programs >= 7);
}

/// The text of a design in each release that has it.
fn released(milestone: &Exercise, file: &Path) -> Vec<(String, String)> {
    let show = |object: &str| {
        let mut git = Command::new("git");
        let output = git
            .current_dir(&COURSE.root)
            .args(["show", object])
            .output()
            .unwrap();
        output
            .status
            .success()
            .then(|| String::from_utf8(output.stdout).unwrap())
    };

    let mut texts = Vec::new();
    for outline in fs::read_dir(COURSE.root.join("checker/outlines")).unwrap() {
        let release = outline.unwrap().file_name().into_string().unwrap();
        show(&format!("{release}:Cargo.toml")).expect("the release is not in the git history");
        let read = |name: &str| match show(&format!("{release}:{name}")) {
            Some(text) => Ok(Source::new(name, &text)),
            None => Err(Problem::new(Code::FileMissing, name)),
        };
        let design = Inlined::read_with(milestone, file, &read);
        texts.extend(design.map(|design| (release, design.source.text.to_string())));
    }
    texts.sort();
    texts
}

#[test]
#[ignore = "needs the full git history"]
fn the_designs_of_every_release_are_recognized() {
    let (mut programs, mut rewritten) = (Vec::new(), Vec::new());
    for milestone in COURSE.sharing_code(exercise(GRADED)) {
        let mut former = FormerDesigns::default();
        for (name, file) in files(milestone) {
            let design = Inlined::read(milestone, &file).unwrap();
            let current = fingerprint(&essential(&design.source.text));
            let mut known = BTreeSet::from([current]);
            for (release, code) in released(milestone, &file) {
                let hashes = fingerprint(&essential(&code));
                let words = Vec::from_iter(hashes.iter().map(|hash| format!("{hash:08x}")));
                if known.insert(hashes) {
                    former.designs.push(FormerDesign {
                        name: name.clone(),
                        release,
                        fingerprint: words.join(" "),
                    });
                }
                programs.push((milestone.id.clone(), name.clone(), code));
            }
        }

        let path = milestone.solution.join(FORMER_DESIGNS);
        if former != stored::load(&path, FORMER_FORMAT, RESTORE).unwrap() {
            stored::store(&path, FORMER_FORMAT, &former).unwrap();
            rewritten.push(path);
        }
    }
    assert!(
        rewritten.is_empty(),
        "a released design has changed; commit {rewritten:#?}"
    );

    assert!(!programs.is_empty());
    for (milestone, name, code) in programs {
        let start = DESIGNS.starting_point(&disguised(&code)).unwrap();
        assert_eq!((start.milestone, start.design), (milestone, name));
    }
}
