//! The build script, on the kinds of solution that instructors may write.

#[path = "../build/package.rs"]
mod package;
#[path = "../build/sources.rs"]
mod sources;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

const MANIFEST: &str = "\
[package]\nname = \"my-sum-solution\"\nedition.workspace = true\n
[lib]\nname = \"my_sum\"\n
[[test]]\nname = \"grade\"\npath = \"../grade.rs\"\n
[dependencies]\nsimulator.workspace = true\n";

const FILES: [(&str, &str); 7] = [
    ("my-sum/Cargo.toml", MANIFEST),
    (
        "my-sum/src/lib.rs",
        "//! Docs.\r\n#[path = \"../../api.rs\"]\r\npub(crate) mod api;\r\npub mod outer;\r\n",
    ),
    ("api.rs", "pub const ONE: u8 = 1;\n"),
    ("my-sum/src/outer.rs", "pub mod inner;\n"),
    (
        "my-sum/src/outer/inner.rs",
        "pub const TWO: u8 = crate::api::ONE + crate::api::ONE;\n",
    ),
    ("grade.rs", "mod checks;\nconst EXPECTED: u8 = 2;\n"),
    (
        "checks/mod.rs",
        "#[test]\nfn adds() { assert_eq!(my_sum::outer::inner::TWO, crate::EXPECTED) }\n",
    ),
];

/// Writes the solution, with `addition` at the end of the file `changed`. Returns the folder and the generated code.
fn generate(test: &str, changed: &str, addition: &str) -> (PathBuf, String) {
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join(test);
    let _ = fs::remove_dir_all(&root);
    for (name, text) in FILES {
        let addition = if name == changed { addition } else { "" };
        fs::create_dir_all(root.join(name).parent().unwrap()).unwrap();
        fs::write(root.join(name), [text, addition].concat()).unwrap();
    }
    let code = package::tests(&root.join("my-sum"), &root.join("output"));
    (root, code)
}

#[test]
fn modules_and_crate_paths_work_in_the_combined_program() {
    let (root, code) = generate("combined-solution", "", "");
    fs::write(root.join("all.rs"), code).unwrap();
    let compiled = Command::new(env::var_os("RUSTC").unwrap_or("rustc".into()))
        .args(["--test", "--edition=2024", "all.rs"])
        .current_dir(&root)
        .output()
        .unwrap();
    assert!(compiled.status.success(), "{compiled:?}");
    let output = Command::new(root.join("all")).output().unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    assert!(printed.contains("checks::adds ... ok"), "{printed}");
}

#[test]
fn a_solution_that_needs_its_own_crate_is_tested_with_cargo() {
    for (file, addition) in [
        ("my-sum/Cargo.toml", "rand.workspace = true"),
        ("my-sum/Cargo.toml", "[dependencies.rand]\nworkspace = true"),
        ("my-sum/Cargo.toml", "[features]\nfast = []"),
        ("api.rs", "const DATA: &str = include_str!(\"data\");"),
        ("api.rs", "#[macro_export]\nmacro_rules! a { () => {} }"),
        ("grade.rs", "mod inline {\n    mod checks;\n}"),
        ("grade.rs", "mod missing;"),
        ("grade.rs", "use my_sum as subject;"),
        ("grade.rs", "use ::my_sum::outer;"),
    ] {
        let (_, code) = generate("separate-solution", file, addition);
        assert!(code.contains("test_with_cargo"), "{addition}");
    }
}
