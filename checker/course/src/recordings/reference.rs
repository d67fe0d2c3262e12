//! References to recorded runs from pages and questions: `exercise/scenario wrong=slug`.

use std::fmt;
use std::ops::Range;

use crate::diagnostics::problem::did_you_mean;
use crate::manifest::id::is_kebab_case;

/// A reference to a recorded run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reference {
    /// The exercise's id.
    pub exercise: String,
    /// The test's name.
    pub scenario: String,
    /// The implementation and the run.
    pub run: Run,
}

/// The implementation that was recorded, and the run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Run {
    /// A run of the solution.
    Right {
        /// The seed. Default: 1.
        seed: Option<u64>,
    },
    /// The smallest run of a wrong implementation that breaks the promise.
    Wrong {
        /// The name of its patch.
        slug: String,
        /// The only seed to try. Default: all seeds.
        seed: Option<u64>,
    },
    /// A run of the solution, with the faults and operations that break a wrong implementation.
    RightUnder {
        /// The name of the wrong implementation's patch.
        slug: String,
    },
    /// A run of a correct design other than the solution.
    Design {
        /// The name of its file, without `right/` and `.rs`.
        name: String,
        /// The seed. Default: 1.
        seed: Option<u64>,
    },
}

/// A word of a directive and its position.
pub type Word<'t> = (&'t str, Range<usize>);

/// A problem with a directive or a reference: where it is, what is wrong, and what to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DirectiveError {
    /// The position in the text.
    pub span: Range<usize>,
    /// What is wrong.
    pub message: String,
    /// What to do.
    pub help: String,
}

/// The form of a reference.
pub const FORM: &str = "write `exercise/scenario`, then optionally `wrong=slug` or `plan=slug`, then optionally `seed=N`";

const KEYS: [&str; 5] = ["right", "wrong=", "plan=", "design=", "seed="];

impl Reference {
    /// Parses a reference such as `primary-backup/late_copies wrong=never-syncs`.
    ///
    /// # Errors
    /// The first word that is wrong.
    pub fn parse(text: &str) -> Result<Reference, DirectiveError> {
        Reference::of_words(&words(text), text.len(), FORM)
    }

    /// Parses a reference from the words of a text that ends at `end`. `form` is the advice for
    /// words that make no sense.
    ///
    /// # Errors
    /// The first word that is wrong.
    pub fn of_words(words: &[Word], end: usize, form: &str) -> Result<Reference, DirectiveError> {
        let error = |span: &Range<usize>, message: &str, help: &str| DirectiveError {
            span: span.clone(),
            message: message.to_owned(),
            help: help.to_owned(),
        };
        let Some(((first, span), rest)) = words.split_first() else {
            return Err(error(&(end..end), "this does not name a run", form));
        };
        let named = first
            .split_once('/')
            .filter(|(exercise, scenario)| is_kebab_case(exercise) && is_test(scenario));
        let Some((exercise, scenario)) = named else {
            return Err(error(
                span,
                "this does not name an exercise and a scenario",
                form,
            ));
        };
        let (mut whose, mut seed): (Option<Run>, Option<u64>) = (None, None);
        for (word, span) in rest {
            let (key, value) = word.split_once('=').unwrap_or((word, ""));
            let slug = is_kebab_case(value).then(|| value.to_owned());
            match (key, slug) {
                ("right" | "wrong" | "plan" | "design", _) if whose.is_some() => {
                    let message =
                        "a run can have only one of `right`, `wrong=…`, `plan=…` and `design=…`";
                    return Err(error(span, message, "remove one"));
                }
                ("right", _) if *word == "right" => whose = Some(Run::Right { seed: None }),
                ("wrong", Some(slug)) => whose = Some(Run::Wrong { slug, seed: None }),
                ("plan", Some(slug)) => whose = Some(Run::RightUnder { slug }),
                ("design", Some(name)) => whose = Some(Run::Design { name, seed: None }),
                ("design", None) => {
                    let help = "write `design=` and the name of a file in `right/`, without `.rs`";
                    return Err(error(span, "this does not name a design", help));
                }
                ("wrong" | "plan", None) => {
                    let help = format!("write `{key}=` and the name of a patch, without `.patch`");
                    return Err(error(
                        span,
                        "this does not name a wrong implementation",
                        &help,
                    ));
                }
                ("seed", _) if seed.is_some() => {
                    return Err(error(span, "this is a second seed", "remove one"));
                }
                ("seed", _) => match value.parse() {
                    Ok(number @ 1..) => seed = Some(number),
                    _ => {
                        return Err(error(
                            span,
                            "this is not a valid seed",
                            "write a number, at least 1",
                        ));
                    }
                },
                _ => {
                    let help = did_you_mean(word.split_inclusive('=').next().unwrap_or(word), KEYS)
                        .unwrap_or_else(|| form.to_owned());
                    return Err(error(span, "this has no meaning here", &help));
                }
            }
        }
        let run = match (whose, seed) {
            (None | Some(Run::Right { .. }), seed) => Run::Right { seed },
            (Some(Run::Wrong { slug, .. }), seed) => Run::Wrong { slug, seed },
            (Some(Run::Design { name, .. }), seed) => Run::Design { name, seed },
            (Some(run @ Run::RightUnder { .. }), None) => run,
            (Some(Run::RightUnder { .. }), Some(_)) => {
                let span = &rest[rest.len() - 1].1;
                let message = "a run with `plan=…` cannot have a seed";
                return Err(error(span, message, "remove `seed=…`, or `plan=…`"));
            }
        };
        Ok(Reference {
            exercise: exercise.to_owned(),
            scenario: scenario.to_owned(),
            run,
        })
    }

    /// The file of the recording, relative to the course's folder. No id contains two hyphens in a row, so no two runs share
    /// a file.
    pub fn file(&self) -> String {
        let suffix =
            |seed: &Option<u64>| seed.map_or(String::new(), |seed| format!("--seed-{seed}"));
        let run = match &self.run {
            Run::Right { seed } => format!("solution{}", suffix(seed)),
            Run::Wrong { slug, seed } => format!("{slug}{}", suffix(seed)),
            Run::RightUnder { slug } => format!("{slug}--solution"),
            Run::Design { name, seed } => format!("solution{}--design-{name}", suffix(seed)),
        };
        format!("{FOLDER}/{}/{}--{run}.json", self.exercise, self.scenario)
    }

    /// The wrong implementation that it names, if any.
    pub fn slug(&self) -> Option<&str> {
        match &self.run {
            Run::Right { .. } | Run::Design { .. } => None,
            Run::Wrong { slug, .. } | Run::RightUnder { slug } => Some(slug),
        }
    }

    /// The design in `right/` that it names, if any.
    pub fn design(&self) -> Option<&str> {
        match &self.run {
            Run::Design { name, .. } => Some(name),
            _ => None,
        }
    }

    /// The default caption.
    pub fn title(&self) -> String {
        let scenario = self.scenario.replace('_', " ");
        let seeded =
            |seed: &Option<u64>| seed.map_or(String::new(), |seed| format!(", seed {seed}"));
        match &self.run {
            Run::Right { seed } => format!("“{scenario}”, done right{}", seeded(seed)),
            Run::Wrong { slug, seed } => {
                format!(
                    "“{scenario}”, broken: {}{}",
                    slug.replace('-', " "),
                    seeded(seed)
                )
            }
            Run::Design { name, seed } => format!(
                "“{scenario}”, done right{}, with the design “{name}”",
                seeded(seed)
            ),
            Run::RightUnder { slug } => format!(
                "“{scenario}”, done right, with the faults that break: {}",
                slug.replace('-', " ")
            ),
        }
    }
}

/// The maximum size of a recording, in bytes.
pub const TRACE_LIMIT: u64 = 4 * 1024 * 1024;

/// The folder of recordings, relative to the course's folder.
pub const FOLDER: &str = "book/traces";

impl fmt::Display for Reference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.exercise, self.scenario)?;
        let seed = match &self.run {
            Run::Right { seed } => seed,
            Run::Wrong { slug, seed } => {
                write!(f, " wrong={slug}")?;
                seed
            }
            Run::RightUnder { slug } => {
                write!(f, " plan={slug}")?;
                &None
            }
            Run::Design { name, seed } => {
                write!(f, " design={name}")?;
                seed
            }
        };
        seed.map_or(Ok(()), |seed| write!(f, " seed={seed}"))
    }
}

fn is_test(name: &str) -> bool {
    !name.is_empty()
        && name
            .chars()
            .all(|char| char.is_ascii_alphanumeric() || char == '_')
}

/// The words of a text, with their positions.
pub fn words(text: &str) -> Vec<Word<'_>> {
    let start = |word: &str| word.as_ptr() as usize - text.as_ptr() as usize;
    text.split_whitespace()
        .map(|word| (word, start(word)..start(word) + word.len()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_lead_to_files() {
        for (text, file) in [
            ("a/b", "a/b--solution"),
            ("a/b right", "a/b--solution"),
            ("a/b right seed=3", "a/b--solution--seed-3"),
            ("a/b_c wrong=d-e", "a/b_c--d-e"),
            ("a/b seed=4 wrong=d", "a/b--d--seed-4"),
            ("a/b plan=d", "a/b--d--solution"),
            ("a/b design=d seed=2", "a/b--solution--seed-2--design-d"),
        ] {
            let reference = Reference::parse(text).unwrap();
            assert_eq!(reference.file(), format!("book/traces/{file}.json"));
            // Its text can be parsed again.
            assert_eq!(Reference::parse(&reference.to_string()), Ok(reference));
        }
    }

    #[test]
    fn what_means_nothing_is_told() {
        let told: Vec<String> = [
            "",
            "a",
            "a/",
            "../a/b",
            "a/../b",
            "a/b wrong=",
            "a/b wrong=../c",
            "a/b plan=C",
            "a/b worng=c",
            "a/b c",
            "a/b right=c",
            "a/b wrong=c plan=d",
            "a/b right wrong=c",
            "a/b seed=0",
            "a/b seed=x",
            "a/b seed=1 seed=2",
            "a/b plan=c seed=1",
        ]
        .into_iter()
        .map(|text| {
            let error = Reference::parse(text).unwrap_err();
            let word = &text[error.span];
            format!("{text:20} {word:10} {}; {}", error.message, error.help)
        })
        .collect();
        insta::assert_snapshot!("references", told.join("\n"));
    }
}
