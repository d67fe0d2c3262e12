//! The test that is running: where its files go, and the command that runs it again.
//!
//! Cargo tells a running test only its package. The rest comes from the path of the program, and from the note that cargo
//! keeps about its build. Without that note, the command is less exact: it runs every test of that name.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::{env, fs, thread};

use serde_json::Value;

/// Selects one of several scenarios in a test, counted from one. The others are skipped.
pub(super) const NTH_VARIABLE: &str = "FAULTLINE_NTH";

/// The prefixes of cargo's notes, and the options that select such a target.
const KINDS: [(&str, &str); 5] = [
    ("test-integration-test-", "--test"),
    ("test-lib-", "--lib"),
    ("test-bin-", "--bin"),
    ("test-example-", "--example"),
    ("test-bench-", "--bench"),
];

/// A scenario of the running test.
pub(super) struct Test {
    /// The name of the test with its modules. Libtest gives it to the test's thread.
    name: Option<String>,
    /// The number of the scenario within the test, counted from one.
    pub nth: u64,
}

impl Test {
    /// Counts a scenario that begins.
    pub fn begin() -> Test {
        static BEGUN: Mutex<BTreeMap<String, u64>> = Mutex::new(BTreeMap::new());
        let thread = thread::current();
        let is_path = |name: &str| {
            name.chars()
                .all(|it| it.is_alphanumeric() || "_:#".contains(it))
        };
        let name = thread
            .name()
            .filter(|name| *name != "main" && is_path(name));
        let mut begun = BEGUN.lock().unwrap_or_else(PoisonError::into_inner);
        let nth = begun.entry(name.unwrap_or("").to_owned()).or_default();
        *nth += 1;
        let name = name.map(str::to_owned);
        Test { name, nth: *nth }
    }

    /// Returns the path of this scenario's file with this extension. No two tests of a workspace share one.
    pub fn file(&self, build: &Build, extension: &str) -> PathBuf {
        let name = self.name.as_deref().unwrap_or("main").replace("::", ".");
        let name = name.replace(|it: char| !it.is_alphanumeric() && it != '.', "_");
        let name = match self.nth {
            1 => format!("{name}.{extension}"),
            nth => format!("{name}.{nth}.{extension}"),
        };
        let folder = build.target.join("faultline").join(&build.package);
        folder.join(&build.name).join(name)
    }

    /// Returns the command that runs this scenario again with these environment variables.
    pub fn command(&self, build: &Build, mut variables: Vec<(&str, String)>) -> String {
        let mut arguments: Vec<String> = env::args_os()
            .map(|it| it.to_string_lossy().into_owned())
            .collect();
        // Without its name, the test cannot be selected, and the numbers of its scenarios mean nothing.
        if self.name.is_some() && self.nth > 1 {
            variables.push((NTH_VARIABLE, self.nth.to_string()));
        }
        let mut words = vec!["cargo".to_owned(), "test".to_owned()];
        if let Some(name) = &self.name {
            words.extend(build.options.iter().cloned());
            words.extend(["--", "--exact", name].map(str::to_owned));
            arguments.retain(|it| it == "--ignored" || it == "--include-ignored");
            words.extend(arguments);
        } else if build.is_test {
            words.extend(build.options.iter().cloned());
        } else {
            words = arguments;
        }
        match cfg!(windows) {
            true => for_windows(&variables, words),
            false => for_unix(&variables, &words),
        }
    }
}

/// How the running program was built.
pub(super) struct Build {
    /// Cargo's target folder.
    target: PathBuf,
    pub package: String,
    /// Tells the program from the others of its package.
    name: String,
    /// The options of `cargo test` that build it again.
    options: Vec<String>,
    /// Whether cargo is known to have built it as a test.
    is_test: bool,
}

impl Build {
    pub fn find() -> Build {
        let program = env::current_exe().unwrap_or_default();
        let stem = program.file_stem().unwrap_or_default().to_string_lossy();
        let (name, hash) = stem.rsplit_once('-').unwrap_or((&stem, ""));
        let mut folders = program.ancestors();
        let profile = folders.find(|folder| folder.join(".cargo-lock").exists());
        let target = profile.and_then(Path::parent);
        let mut build = Build {
            target: target.map_or_else(usual_target, Path::to_owned),
            package: env::var("CARGO_PKG_NAME").unwrap_or_default(),
            name: name.to_owned(),
            options: manifest(),
            is_test: false,
        };
        if !build.package.is_empty() {
            build.options.extend(["-p".into(), build.package.clone()]);
        }
        match profile.and_then(Path::file_name).and_then(OsStr::to_str) {
            None | Some("debug") => {}
            Some("release") => build.options.push("--release".into()),
            Some(other) => build.options.extend(["--profile".into(), other.into()]),
        }
        let unit = format!("build/{}/{hash}/fingerprint", build.package);
        let note = profile.and_then(|profile| build.read_note(&profile.join(unit)));
        build.is_test = note.is_some();
        if name == "rust_out" {
            build.options.push("--doc".into());
            build.is_test = true;
        } else if !build.is_test {
            build.options.push("--no-fail-fast".into());
        }
        build
    }

    /// Takes the target and its features from cargo's note in `folder`, if there is one.
    fn read_note(&mut self, folder: &Path) -> Option<()> {
        let (file, option, name) = fs::read_dir(folder).ok()?.flatten().find_map(|entry| {
            let file = entry.file_name();
            let stem = file.to_str()?.strip_suffix(".json")?;
            let mut kinds = KINDS.iter();
            kinds.find_map(|(prefix, option)| {
                Some((entry.path(), *option, stem.strip_prefix(prefix)?.to_owned()))
            })
        })?;
        let note: Value = formats::json::read_value(&fs::read_to_string(file).ok()?).ok()?;
        let list = |key: &str| -> Vec<String> {
            serde_json::from_str(note[key].as_str().unwrap_or("")).unwrap_or_default()
        };
        let has_default = |key: &str| list(key).iter().any(|feature| feature == "default");
        if has_default("declared_features") && !has_default("features") {
            self.options.push("--no-default-features".into());
        }
        let mut features = list("features");
        features.retain(|feature| feature != "default");
        if !features.is_empty() {
            self.options
                .extend(["--features".into(), features.join(",")]);
        }
        self.options.push(option.into());
        self.name = match option {
            "--lib" => "lib".to_owned(),
            "--test" if name != "lib" => name.clone(),
            _ => format!("{name}.{}", &option[2..]),
        };
        self.options.extend((option != "--lib").then_some(name));
        Some(())
    }
}

/// Returns the target folder for a program that is not in one, such as a doctest.
fn usual_target() -> PathBuf {
    let here = env::current_dir().unwrap_or_default();
    if let Some(target) = env::var_os("CARGO_TARGET_DIR") {
        return here.join(target);
    }
    let mut targets = here.ancestors().map(|folder| folder.join("target"));
    // Cargo tags only a folder that it has created itself.
    let signs = ["CACHEDIR.TAG", ".rustc_info.json"];
    let found = targets.find(|target| signs.iter().any(|sign| target.join(sign).exists()));
    found.unwrap_or_else(|| here.join("target"))
}

/// Returns the option that names the package's manifest, unless the user's shell is known to be in the package.
fn manifest() -> Vec<String> {
    let Some(package) = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from) else {
        return Vec::new();
    };
    if env::var_os("PWD").is_some_and(|shell| package == shell) {
        return Vec::new();
    }
    let manifest = package.join("Cargo.toml").display().to_string();
    vec!["--manifest-path".to_owned(), manifest]
}

fn is_plain(word: &str) -> bool {
    let is_safe = |it: char| it.is_alphanumeric() || "_-.,:/".contains(it);
    !word.is_empty() && word.chars().all(is_safe)
}

fn for_unix(variables: &[(&str, String)], words: &[String]) -> String {
    let quoted = |word: &String| match is_plain(word) {
        true => word.clone(),
        false => format!("'{}'", word.replace('\'', r"'\''")),
    };
    let variables = variables.iter();
    let variables = variables.map(|(name, value)| format!("{name}={}", quoted(value)));
    Vec::from_iter(variables.chain(words.iter().map(quoted))).join(" ")
}

/// The shells of Windows set variables in different ways, and for all later commands. So cargo sets them.
fn for_windows(variables: &[(&str, String)], mut words: Vec<String>) -> String {
    if words.first().is_some_and(|program| program == "cargo") {
        let settings = variables.iter();
        let settings = settings.map(|(name, value)| format!("--config=env.{name}='''{value}'''"));
        words.splice(2..2, settings);
    }
    let quoted = |word: String| match is_plain(&word) {
        true => word,
        false => format!("\"{word}\""),
    };
    Vec::from_iter(words.into_iter().map(quoted)).join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_quoted_for_the_shell() {
        let variables = [("PLAN", r"C:\Jo's work\a.json".to_owned())];
        let words = ["cargo", "test", "--", "--exact", "a::b"].map(str::to_owned);
        assert_eq!(
            for_unix(&variables, &words),
            r"PLAN='C:\Jo'\''s work\a.json' cargo test -- --exact a::b"
        );
        assert_eq!(
            for_windows(&variables, words.to_vec()),
            r#"cargo test "--config=env.PLAN='''C:\Jo's work\a.json'''" -- --exact a::b"#
        );
    }
}
