//! Looks through the reader's code for what a suite cannot see: real time, real randomness, and output. No verdict depends on it.

use std::fs;
use std::path::Path;

use walkdir::WalkDir;

use course::model::Exercise;
use course::rust_source::functions::without_tests;
use course::rust_source::lexer::tokens;

use crate::interface::{Advice, CompileErrors, has_context, randomness};

/// What the code does outside the simulator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scan {
    /// Whether it may print.
    pub prints: bool,
    /// Whether it reads a real clock.
    pub reads_clock: bool,
    /// For each way in which it uses real time, real randomness or a logger: the first place, and what to do instead.
    pub warnings: Vec<String>,
    /// Those of the warnings that are about crates for random numbers.
    pub random_warnings: Vec<String>,
}

/// A use of real time, real randomness or a real logger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Real {
    Sleep,
    Clock(&'static str),
    Logger,
    /// Random numbers from the crate with this name.
    Random(&'static str),
}

const PRINTING: [&str; 7] = [
    "print", "println", "eprint", "eprintln", "dbg", "stdout", "stderr",
];

impl Scan {
    /// Scans the Rust files of an exercise in the course in `root`. A file that cannot be read is the compiler's to report.
    pub fn of(root: &Path, exercise: &Exercise) -> Scan {
        let (mut scan, mut found) = (Scan::default(), Vec::new());
        let files = WalkDir::new(exercise.code_folder().join("src"))
            .follow_links(true)
            .sort_by_file_name();
        for file in files.into_iter().flatten() {
            let name = file.file_name().to_string_lossy();
            if !file.file_type().is_file() || !name.ends_with(".rs") || name.starts_with('.') {
                continue;
            }
            let source =
                String::from_utf8_lossy(&fs::read(file.path()).unwrap_or_default()).into_owned();
            let (prints, uses) = uses(&without_tests(&source));
            scan.prints |= prints;
            for (real, line) in uses {
                if !found.contains(&real) {
                    found.push(real);
                    scan.reads_clock |= matches!(real, Real::Clock(_));
                    let place = format!("{}:{line}", exercise.relative(root, file.path()));
                    let warning = format!("{} ({place})", real.warning(exercise));
                    if matches!(real, Real::Random(_)) {
                        scan.random_warnings.push(warning.clone());
                    }
                    scan.warnings.push(warning);
                }
            }
        }
        scan
    }

    /// Drops the warnings that the advice on these errors repeats.
    pub fn omit_warnings_in(&mut self, errors: &CompileErrors) {
        if matches!(errors.advice, Some(Advice::ReplaceRandomCrate { .. })) {
            self.warnings
                .retain(|warning| !self.random_warnings.contains(warning));
        }
    }
}

impl Real {
    fn warning(self, exercise: &Exercise) -> String {
        match (self, has_context(exercise)) {
            (Real::Random(name), _) => {
                format!("`{name}` gives other numbers in every replay. {}", randomness::alternative(exercise))
            }
            (Real::Logger, _) => "The checker installs no logger. To see a message in its row of the story, use `println!` or `dbg!`.".to_owned(),
            (Real::Sleep, true) => {
                "`thread::sleep` only slows down the checker: simulated time does not pass in a \
                callback. To wait, call `ctx.set_timer` and return."
                    .to_owned()
            }
            (Real::Sleep, false) => {
                "`thread::sleep` only slows down the checker: time is simulated here. Remove it."
                    .to_owned()
            }
            (Real::Clock(name), true) => {
                format!(
                    "`{name}` is a real clock, which hardly moves during a simulated run. Use `ctx.now()`."
                )
            }
            (Real::Clock(name), false) => {
                format!(
                    "`{name}` is a real clock, but time is simulated here. Use the time that your code is given."
                )
            }
        }
    }
}

/// Whether a file may print, and its uses of real time with their lines.
fn uses(source: &str) -> (bool, Vec<(Real, usize)>) {
    let tokens: Vec<_> = tokens(source).collect();
    let words: Vec<&str> = tokens
        .iter()
        .map(|token| &source[token.span.clone()])
        .collect();
    let is_own = |name| {
        words
            .windows(2)
            .any(|pair| ["fn", "struct", "enum", "type"].contains(&pair[0]) && pair[1] == name)
    };
    let real = |at: usize| match (&words[..at], &words[at..]) {
        ([.., "thread", ":", ":"], ["sleep" | "park_timeout", ..]) => Some(Real::Sleep),
        ([.., before], ["sleep", "(" | "as", ..])
            if ![".", ":"].contains(before) && !is_own("sleep") =>
        {
            Some(Real::Sleep)
        }
        (_, ["Instant", "as", ..] | ["Instant", ":", ":", "now", ..]) if !is_own("Instant") => {
            Some(Real::Clock("Instant"))
        }
        (
            _,
            ["SystemTime", "as", ..]
            | ["SystemTime", ":", ":", "now", ..]
            | ["UNIX_EPOCH", ".", "elapsed", ..],
        ) => Some(Real::Clock("SystemTime")),
        (_, ["trace" | "debug" | "info" | "warn" | "error", "!", "(", ..])
            if !words.contains(&"macro_rules") =>
        {
            Some(Real::Logger)
        }
        (_, rest) => randomness::unseeded_use(rest)
            .filter(|_| !is_own(rest[0]))
            .map(Real::Random),
    };
    let line = |at: usize| source[..tokens[at].span.start].matches('\n').count() + 1;
    let uses = (0..words.len()).filter_map(|at| Some((real(at)?, line(at))));
    (
        words.iter().any(|word| PRINTING.contains(word)),
        uses.collect(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn real_time_is_found_however_it_is_named() {
        for (source, real) in [
            ("std::thread::sleep(d);", Real::Sleep),
            ("use std::thread::{self, sleep}; { sleep(d) }", Real::Sleep),
            ("use std::thread::{sleep as nap};", Real::Sleep),
            ("x.get_or_insert_with(Instant::now)", Real::Clock("Instant")),
            (
                "use std::time::{Duration, Instant as Clock};",
                Real::Clock("Instant"),
            ),
            ("std::time::SystemTime::now()", Real::Clock("SystemTime")),
            ("log::info!(\"a\")", Real::Logger),
            ("UNIX_EPOCH.elapsed()", Real::Clock("SystemTime")),
            ("rand::random::<u64>()", Real::Random("rand")),
            ("use rand::{Rng, rng};", Real::Random("rand")),
            ("StdRng::from_os_rng()", Real::Random("rand")),
            ("fastrand::u64(..)", Real::Random("fastrand")),
            ("getrandom::fill(bytes)", Real::Random("getrandom")),
            ("Uuid::new_v4()", Real::Random("uuid")),
        ] {
            assert_eq!(uses(&format!("\n{source}")).1, [(real, 2)], "{source}");
        }
    }

    #[test]
    fn comments_texts_and_own_names_are_not() {
        let source = "// thread::sleep(d); println!()\nfn sleep() { sleep(); self.sleep(); \"Instant::now()\"; Speed::Instant; }";
        assert_eq!(uses(source), (false, Vec::new()));
        assert!(uses("dbg!(x)").0);

        let seeded = "rand::rngs::StdRng::seed_from_u64(1); fastrand::Rng::with_seed(1)";
        assert_eq!(uses(seeded).1, []);
    }
}
