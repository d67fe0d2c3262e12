//! Builds the WebAssembly modules with the designs that readers play in the book.
//!
//! Each design becomes a crate: the exercise's suite, with the implementation as a module, and an exported function for
//! each scenario that is played. One module links the designs of an exercise, so that a page loads only what it shows.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::{env, fs};

use checker::program::meanwhile;
use checker::scratch::{Workspace, write_if_changed};
use checker::stub::without_api_path;
use course::book::play::export;
use course::book::reference::Reference;
use course::error::{Error, Result};
use course::model::{Course, Exercise};
use course::text::count;
use course::{modules, suite};
use flate2::{Compression, read::GzEncoder};
use toml_edit::{Array, Value};

use super::failed;
use super::run::code;

const TARGET: &str = "wasm32-unknown-unknown";

const PROFILE: &str = r#"
[profile.release]
opt-level = "z"
lto = true
codegen-units = 1
strip = true
"#;

/// Returns the compressed modules in which these runs can be played, each with the id of its exercise.
///
/// # Errors
/// If they do not build, for example because the target is not installed.
pub fn build<'c>(course: &'c Course, runs: &[Reference]) -> Result<Vec<(&'c str, Vec<u8>)>> {
    let root = course.root.join("target/faultline/designs");
    let mut ids = Vec::new();
    for exercise in course.exercises() {
        if runs.iter().any(|run| run.exercise == exercise.id) {
            write_module(course, exercise, runs, &root)?;
            ids.push(exercise.id.as_str());
        }
    }
    let manifest = format!(
        "workspace = {{ resolver = \"3\", members = {ids:?}, default-members = {ids:?} }}\n{PROFILE}"
    );
    write_if_changed(&root.join("Cargo.toml"), manifest.as_bytes())?;
    write_if_changed(
        &root.join("Cargo.lock"),
        read(course, "Cargo.lock")?.as_bytes(),
    )?;
    let modules = count(ids.len() as u64, "module");
    meanwhile(&format!("Building {modules} for the book."));
    let workspace = Workspace {
        target: root.join("target"),
        root,
    };
    let flags = format!("build.rustflags={}", anonymous_paths(course));
    let output =
        workspace.cargo(&["build", "--release", "--target", TARGET, "--config", &flags])?;
    if !output.succeeded {
        let advice = format!("If the target is missing, run `rustup target add {TARGET}`.");
        let messages = format!("{}\n{advice}", output.complaints());
        return Err(Error::DoesNotBuild { messages });
    }
    let built = workspace.target.join(TARGET).join("release");
    let module = |id: &str| compressed(&built.join(format!("{}.wasm", id.replace('-', "_"))));
    ids.into_iter().map(|id| Ok((id, module(id)?))).collect()
}

/// Not every server compresses what it sends, and `mdbook serve` does not.
fn compressed(file: &Path) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    fs::File::open(file)
        .and_then(|file| GzEncoder::new(file, Compression::best()).read_to_end(&mut bytes))
        .map_err(|error| failed("read", &file.to_string_lossy(), error))?;
    Ok(bytes)
}

/// Writes the crates of an exercise's designs, and the crate that links them.
fn write_module(
    course: &Course,
    exercise: &Exercise,
    runs: &[Reference],
    root: &Path,
) -> Result<()> {
    let id = &exercise.id;
    let mut manifest = format!(
        "package = {{ name = \"{id}\", edition = \"2024\" }}\n\
         lib = {{ path = \"lib.rs\", crate-type = [\"cdylib\"] }}\n"
    );
    let mut library = String::new();
    for (slug, functions) in functions(exercise, runs) {
        let name = format!("{id}__{}", slug.unwrap_or("solution")).replace('-', "_");
        let functions = String::from_iter(functions);
        write_design(course, exercise, slug, &functions, root, &name)?;
        manifest += &format!("dependencies.{name}.path = \"../{name}\"\n");
        library += &format!("extern crate {name};\n");
    }
    write_if_changed(&root.join(id).join("Cargo.toml"), manifest.as_bytes())?;
    write_if_changed(&root.join(id).join("lib.rs"), library.as_bytes())
}

/// The source of the exported functions, by the slug of their implementation; `None` is the solution.
fn functions<'r>(
    exercise: &Exercise,
    runs: &'r [Reference],
) -> BTreeMap<Option<&'r str>, BTreeSet<String>> {
    let mut functions: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for run in runs.iter().filter(|run| run.exercise == exercise.id) {
        for slug in [run.slug(), None] {
            let name = export(&run.scenario, slug);
            let function = format!(
                "#[unsafe(no_mangle)]\npub extern \"C\" fn {name}() {{ {}() }}\n",
                run.scenario
            );
            functions.entry(slug).or_default().insert(function);
        }
    }
    functions
}

/// Writes the crate of a design. Its files keep their paths, because suites share modules by path.
fn write_design(
    course: &Course,
    exercise: &Exercise,
    slug: Option<&str>,
    functions: &str,
    root: &Path,
    name: &str,
) -> Result<()> {
    let write =
        |file: &str, text: &str| write_if_changed(&root.join(name).join(file), text.as_bytes());
    let home = exercise.relative(&course.root, &exercise.folder);
    let (tests, library) = (
        format!("{home}/tests/grade.rs"),
        format!("{home}/src/lib.rs"),
    );
    for module in [&tests, &library]
        .into_iter()
        .flat_map(|file| modules::below(&course.root, file))
    {
        write(&module, &read(course, &module)?)?;
    }
    write(
        &library,
        &without_api_path(&code(course, exercise, slug)?.code),
    )?;
    let scenarios = suite::without_test_attributes(&read(course, &tests)?);
    let module = exercise.id.replace('-', "_");
    write(
        &tests,
        &format!("{scenarios}#[path = \"../src/lib.rs\"]\nmod {module};\n{functions}"),
    )?;
    let simulator = Value::from(&*course.root.join("checker/simulator").to_string_lossy());
    let manifest = format!(
        "package = {{ name = \"{name}\", edition = \"2024\" }}\n\
         lib.path = \"{tests}\"\n\
         lints.rust.warnings = \"allow\"\n\
         dependencies = {{ serde = \"1\", simulator = {{ path = {simulator}, features = [\"play\"] }} }}\n"
    );
    write("Cargo.toml", &manifest)
}

/// The compiler flags that keep the author's folders out of the module, where they would be the places of panics.
fn anonymous_paths(course: &Course) -> Array {
    let home = env::home_dir().unwrap_or_default();
    let cargo = env::var_os("CARGO_HOME").map_or(home.join(".cargo"), PathBuf::from);
    let rustup = env::var_os("RUSTUP_HOME").map_or(home.join(".rustup"), PathBuf::from);
    let sources = [cargo.join("registry/src"), rustup.join("toolchains")];
    let sources = sources.iter().flat_map(fs::read_dir).flatten().flatten();
    let folders = sources
        .map(|entry| entry.path())
        .chain([course.root.clone()]);
    folders
        .map(|folder| format!("--remap-path-prefix={}=", folder.display()))
        .collect()
}

fn read(course: &Course, name: &str) -> Result<String> {
    fs::read_to_string(course.root.join(name)).map_err(|error| failed("read", name, error))
}
