//! The files in `checker/engines`, as far as they can be tested without their engines.
#![cfg(target_os = "linux")]

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::process::{Command, Output};

use tempfile::TempDir;
use testkit::root;
use walkdir::WalkDir;

/// The version of Rust that all engines use.
const RUST: &str = "1.100.1";

/// What an instructor may keep in the course's folder.
const PRIVATE: [&str; 9] = [
    "key.txt",
    "week-1/student/src/lib.rs",
    ".cargo/credentials.toml",
    "checker/engines/secret",
    "checker/class/grades.csv",
    "checker/class/handed-in/student/src/lib.rs",
    "exercises/submissions.zip",
    "exercises/why-distribute/request-reply/grades/grades.jsonl",
    "solutions/why-distribute/request-reply/student.rs",
];

fn engine(file: &str) -> String {
    fs::read_to_string(root().join("checker/engines").join(file)).unwrap()
}

fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

fn shell(folder: &Path, script: &str) -> Output {
    let mut command = Command::new("bash");
    command.current_dir(folder).args(["-ec", script]);
    // Inside a git hook, these would name the real repository.
    command
        .env_remove("GIT_DIR")
        .env_remove("GIT_INDEX_FILE")
        .env_remove("GIT_WORK_TREE");
    command.env("ROOT", root()).output().unwrap()
}

fn succeeds(folder: &Path, script: &str) {
    let output = shell(folder, script);
    assert!(output.status.success(), "{script}: {output:?}");
}

fn assert_nothing_private(course: &Path) {
    assert!(course.join("checker/engines/prepare").is_file());
    let found = PRIVATE.iter().filter(|file| course.join(file).exists());
    assert_eq!(found.collect::<Vec<_>>(), [] as [&&str; 0]);
}

#[test]
fn all_engines_and_their_readme_name_one_version_of_rust() {
    let pins = [
        ("Containerfile", "rust:"),
        ("gitlab-ci.yml", "rust:"),
        ("github-actions.yml", "RUSTUP_TOOLCHAIN: "),
        ("gradescope/setup.sh", "--default-toolchain "),
        ("prepare", "RUSTUP_TOOLCHAIN:-"),
        ("slurm.sbatch", "RUSTUP_TOOLCHAIN:-"),
        ("slurm-merge.sbatch", "RUSTUP_TOOLCHAIN:-"),
        ("README.md", "Rust 1"),
    ];
    for (file, before) in pins {
        let text = engine(file);
        let pin = format!("{}{RUST}", before.trim_end_matches('1'));
        let (all, pinned) = (text.matches(before).count(), text.matches(&pin).count());
        assert!(all > 0 && all == pinned, "{file} must say `{pin}`");
    }
}

#[test]
fn an_image_has_what_grading_needs_and_nothing_private() {
    let stage = tempfile::tempdir().unwrap();
    let (context, image) = (stage.path().join("context"), stage.path().join("course"));
    PRIVATE
        .iter()
        .for_each(|file| write(&context.join(file), ""));
    let recipe = engine("Containerfile");
    let (first, last) = recipe.rsplit_once("\nFROM ").unwrap();
    let copies: Vec<&str> = last
        .lines()
        .filter(|line| line.starts_with("COPY") || line.starts_with("ADD"))
        .collect();
    assert_eq!(copies, ["COPY --from=files --chown=grader /course /course"]);

    let mut allowed = BTreeSet::new();
    for line in first.lines() {
        if let Some((sources, target)) = line
            .strip_prefix("COPY ")
            .and_then(|rest| rest.rsplit_once(' '))
        {
            for source in sources.split(' ') {
                allowed.insert(format!("!{source}"));
                // COPY takes the contents of a folder. What was built is large, and matches no pattern.
                let files = WalkDir::new(root().join(source)).into_iter();
                let files = files.filter_entry(|entry| {
                    !["target", "node_modules"]
                        .iter()
                        .any(|name| entry.file_name() == *name)
                });
                for file in files
                    .map(Result::unwrap)
                    .filter(|entry| entry.file_type().is_file())
                {
                    let inside = file.path().strip_prefix(root().join(source)).unwrap();
                    let copy = context.join(target).join(if file.depth() == 0 {
                        file.file_name().as_ref()
                    } else {
                        inside
                    });
                    fs::create_dir_all(copy.parent().unwrap()).unwrap();
                    fs::copy(file.path(), copy).unwrap();
                }
            }
        } else if let Some(script) = line.strip_prefix("RUN ") {
            succeeds(&context, script);
        }
    }
    let ignore = fs::read_to_string(root().join(".dockerignore")).unwrap();
    let mut rules = ignore.lines().filter(|line| !line.starts_with('#'));
    assert_eq!(rules.next(), Some("*"));
    assert_eq!(rules.map(str::to_owned).collect::<BTreeSet<_>>(), allowed);

    assert_nothing_private(&image);
    succeeds(
        &image,
        "cargo metadata --no-deps --offline --format-version 1",
    );
    let course = course::read(&image).unwrap();
    assert!(
        course
            .exercises()
            .all(|exercise| exercise.solution_file().is_file())
    );
    // Any file beside the grader's code may be compiled into it.
    for package in [
        ".",
        "class",
        "consistency",
        "course",
        "formats",
        "runner",
        "simulator",
        "story",
    ] {
        for file in WalkDir::new(root().join("checker").join(package).join("src")) {
            let file = file.unwrap().into_path();
            let is_needed = file
                .extension()
                .is_some_and(|end| end != "snap" && end != "new");
            let copy = image.join(file.strip_prefix(root()).unwrap());
            assert!(!is_needed || copy.exists(), "needed-files lacks {file:?}");
        }
    }
}

/// Packs a small course in which private files were committed, and unpacks it as Gradescope does.
fn autograder(options: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let at = |path: &str| folder.path().join(path);
    for file in PRIVATE.iter().chain(&["solutions/a/b/src/lib.rs"]) {
        write(&at("repository").join(file), "");
    }
    succeeds(
        &at("repository"),
        &format!(
            "cp -R \"$ROOT/checker/engines\" checker
             git init -q && git add -f . && git -c user.name=test -c user.email=test@example.com commit -qm course
             cd .. && repository/checker/engines/gradescope/pack {options} repository/key.txt new.zip request-reply"
        ),
    );
    let mut archive = zip::ZipArchive::new(File::open(at("new.zip")).unwrap()).unwrap();
    archive.extract(at("source")).unwrap();
    fs::create_dir(at("source/course/target")).unwrap();
    fs::create_dir(at("submission")).unwrap();
    folder
}

/// Runs `script` with a `cargo` that notes its arguments, writes a score of 0, and ends with `code`.
fn with_fake_cargo(folder: &Path, script: &str, code: u8) -> (Output, String) {
    let cargo = format!(
        "echo \"$*\" >\"$AUTOGRADER/arguments\"; out=${{!#}}/gradescope
         mkdir -p \"$out\"; echo '{{\"score\": 0}}' >\"$out/7.json\"; exit {code}"
    );
    for (name, text) in [("cargo", cargo.as_str()), ("jq", "echo 7")] {
        let program = folder.join("bin").join(name);
        write(&program, &format!("#!/usr/bin/env bash\n{text}\n"));
        fs::set_permissions(program, fs::Permissions::from_mode(0o755)).unwrap();
    }
    let output = shell(
        folder,
        &format!("export AUTOGRADER=$PWD PATH=$PWD/bin:$PATH; {script}"),
    );
    (
        output,
        fs::read_to_string(folder.join("arguments")).unwrap(),
    )
}

#[test]
fn an_autograder_grades_at_the_level_that_was_named() {
    for (options, level) in [
        ("", "sandbox"),
        ("--isolation unprivileged", "unprivileged"),
    ] {
        let folder = autograder(options);
        let folder = folder.path();
        assert_nothing_private(&folder.join("source/course"));
        let (output, arguments) = with_fake_cargo(folder, "bash source/run_autograder", 0);
        assert!(output.status.success(), "{output:?}");
        assert!(
            arguments.contains(&format!(" --one-student --isolation {level} ")),
            "{arguments}"
        );
        assert!(folder.join("results/results.json").is_file());
        for private in ["source/secret", "source/course/solutions"] {
            assert_eq!(
                fs::metadata(folder.join(private)).unwrap().mode() & 0o077,
                0,
                "{private}"
            );
        }
    }
}

#[test]
fn pack_refuses_an_unknown_or_misplaced_level() {
    let folder = tempfile::tempdir().unwrap();
    write(&folder.path().join("secret"), "");
    for arguments in [
        "--isolation none secret a.zip raft",
        "secret a.zip raft --isolation limits",
    ] {
        let output = shell(
            folder.path(),
            &format!("\"$ROOT\"/checker/engines/gradescope/pack {arguments}"),
        );
        assert_eq!(output.status.code(), Some(2), "{output:?}");
    }
}

#[test]
fn without_a_verdict_gradescope_gets_no_score() {
    let folder = autograder("");
    let (output, _) = with_fake_cargo(folder.path(), "bash source/run_autograder", 5);
    assert_eq!(output.status.code(), Some(5), "{output:?}");
    assert!(!folder.path().join("results/results.json").exists());
}

#[test]
fn slurm_takes_a_folder_or_an_archive() {
    let folder = tempfile::tempdir().unwrap();
    succeeds(
        folder.path(),
        "mkdir -p class/a class/b; touch class.zip secret; chmod 600 secret",
    );
    for (class, passed) in [("class", "class/a class/b"), ("class.zip", "class.zip")] {
        let script = format!(
            "SHARDS=2 SLURM_ARRAY_TASK_ID=1 bash \"$ROOT\"/checker/engines/slurm.sbatch {class} secret grades"
        );
        let (_, arguments) = with_fake_cargo(folder.path(), &script, 0);
        assert!(
            arguments.contains(&format!("grade {passed} --course-secret")),
            "{arguments}"
        );
    }
}
