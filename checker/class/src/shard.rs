//! Splits a class into parts, for several machines, and checks that the parts make a whole again.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::decisions::{Decisions, RowCells};
use crate::grades_file::results_folder;
use crate::line::Line;
use crate::output::{put, remove};
use crate::runs::Runs;
use crate::{private, stored};
use checker::cli::{GradeArgs, Shard};
use course::error::{Error, Result};
use sandbox::text::digest;

/// The file that a shard writes when it has graded or held all its work.
const FINISHED: &str = "shard.json";
const FORMAT: u32 = 1;

/// An empty file that marks a shard's folder until then. It may still have last week's results.
const STARTED: &str = "shard.started";

/// What a finished shard has graded.
#[derive(Serialize, Deserialize)]
pub struct Record {
    number: u64,
    of: u64,
    /// A hash of the exercises, the submissions and their students. All shards of a run have the same.
    run: String,
    exercises: Vec<String>,
    /// The rows of this shard's students.
    students: Vec<String>,
    pub decisions: Decided,
}

/// The decisions under which a shard was graded.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Decided {
    /// Whether they came from `--decisions`, and not from the shard's own folder.
    is_from_gradebook: bool,
    /// Those that say which work counts, before and after the command line added its own.
    given: Vec<String>,
    used: Vec<String>,
    /// All rows, and how many of them were given.
    rows: Vec<RowCells>,
    given_rows: usize,
}

impl Decided {
    pub fn of(
        given: &Decisions,
        used: &Decisions,
        args: &GradeArgs,
        exercises: &[&str],
    ) -> Decided {
        Decided {
            is_from_gradebook: args.decisions.is_some(),
            given: given.for_grading(exercises),
            used: used.for_grading(exercises),
            rows: used.rows(),
            given_rows: given.rows().len(),
        }
    }

    /// The rows that a gradebook with its `own` [`Decisions::for_grading`] must get; `None` if its
    /// decisions would have given other results. A gradebook without decisions gets all rows.
    pub fn to_adopt(&self, own: Option<&[String]>) -> Option<Vec<RowCells>> {
        match own {
            None => Some(self.rows.clone()),
            // The instructor may have deleted an override since, which must not come back.
            Some(own) if self.is_from_gradebook => {
                let added = self.rows.iter().skip(self.given_rows).cloned();
                (own == self.given || own == self.used).then(|| added.collect())
            }
            Some(own) => own
                .iter()
                .all(|it| self.used.contains(it))
                .then(|| self.rows.clone()),
        }
    }
}

impl Record {
    /// The record in a folder of results; `None` if it is not a shard's.
    ///
    /// # Errors
    /// If the shard has not finished, or its record is damaged.
    pub fn load(folder: &Path) -> Result<Option<Record>> {
        const ADVICE: &str = "Grade it again with the same `--out`: it resumes where it stopped.";
        if folder.join(STARTED).exists() {
            return Err(Error::Usage(format!(
                "the shard in `{}` has not finished\n{ADVICE}",
                folder.display()
            )));
        }
        let path = folder.join(FINISHED);
        stored::load_if_exists(&path, FORMAT, ADVICE)
    }

    /// Whether a result in the shard's folder is from this run.
    pub fn has(&self, line: &Line) -> bool {
        self.exercises.contains(&line.exercise) && self.students.contains(&line.student)
    }
}

/// Marks a shard's folder as unfinished.
pub fn start(folder: &Path) -> Result<()> {
    private::protect(folder)?;
    put(&folder.join(STARTED), "")?;
    remove(&folder.join(FINISHED))
}

/// Records the latest of a shard's `runs` as finished. `own` are the rows of its students, and `all`
/// is what the whole class is called.
pub fn finish(
    folder: &Path,
    part: Shard,
    runs: &Runs,
    [own, all]: [&[&str]; 2],
    decisions: Decided,
) -> Result<()> {
    let run = runs.runs.last();
    let exercises = run.map(|run| run.exercises.clone()).unwrap_or_default();
    let mut all = all.to_vec();
    all.sort_unstable();
    let inputs = serde_json::json!([exercises, run.map(|run| run.download.checksums()), all]);

    let record = Record {
        number: part.number,
        of: part.of,
        run: digest(inputs.to_string().as_bytes()),
        exercises,
        students: own.iter().map(|row| (*row).to_owned()).collect(),
        decisions,
    };
    stored::store(&folder.join(FINISHED), FORMAT, &record)?;
    remove(&folder.join(STARTED))
}

/// The records of these parts; none if they are whole gradebooks.
///
/// # Errors
/// Unless they are all shards of one run, each once, and graded under the same decisions.
pub fn whole_set(parts: &[PathBuf]) -> Result<Vec<Record>> {
    let refused = |problem: String, advice: &str| {
        Error::Usage(format!("{problem}\nNothing was changed. {advice}"))
    };
    let (mut shards, mut others) = (Vec::new(), Vec::new());
    for part in parts {
        match Record::load(results_folder(part))? {
            Some(record) => shards.push((part.display(), record)),
            None => others.push(part.display()),
        }
    }
    let Some((first_path, first)) = shards.first() else {
        return Ok(Vec::new());
    };

    const AGAIN: &str = "Grade every shard with the same submissions and options.";
    if let Some(other) = others.first() {
        return Err(refused(
            format!("`{other}` is not a finished shard, but `{first_path}` is"),
            AGAIN,
        ));
    }
    let mut paths = BTreeMap::new();
    for (path, shard) in &shards {
        if (shard.of, &shard.run) != (first.of, &first.run) {
            return Err(refused(
                format!("`{first_path}` and `{path}` are shards of different runs"),
                AGAIN,
            ));
        }
        if shard.decisions.used != first.decisions.used {
            let advice = "Grade every shard with the same `--decisions` and deadline.";
            return Err(refused(
                format!("`{first_path}` and `{path}` were graded under different decisions"),
                advice,
            ));
        }
        if let Some(other) = paths.insert(shard.number, path) {
            let problem = format!(
                "`{other}` and `{path}` are both shard {}/{}",
                shard.number, shard.of
            );
            return Err(refused(problem, "Name each shard once."));
        }
    }

    let missing = (1..=first.of).filter(|number| !paths.contains_key(number));
    let missing = Vec::from_iter(
        missing
            .take(20)
            .map(|number| format!("{number}/{}", first.of)),
    );
    if !missing.is_empty() {
        let problem = format!(
            "the class is not complete without shard {}",
            missing.join(", ")
        );
        return Err(refused(
            problem,
            "Grade what is missing, and merge all shards together.",
        ));
    }
    Ok(shards.into_iter().map(|(_, record)| record).collect())
}

/// Whether the student belongs to this part. This does not depend on the other students.
pub fn has(shard: Shard, student: &str) -> bool {
    let digest = digest(student.as_bytes());
    // The digest has 64 hexadecimal digits. Fifteen of them fit into the number.
    let number = u64::from_str_radix(&digest[..15], 16).unwrap_or_default();
    number % shard.of == shard.number - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part_of(student: &str) -> u64 {
        let parts = (1..=5).filter(|&number| has(Shard { number, of: 5 }, student));
        let [part] = Vec::from_iter(parts).try_into().expect("exactly one part");
        assert!(has(Shard { number: 1, of: 1 }, student));
        part
    }

    #[test]
    fn parts_are_about_equally_large() {
        let mut sizes = [0; 5];
        for number in 0..1_000 {
            sizes[part_of(&format!("student-{number}")) as usize - 1] += 1;
        }
        assert!(
            sizes.iter().all(|size| (160..240).contains(size)),
            "{sizes:?}"
        );
    }

    #[test]
    fn every_machine_and_release_chooses_the_same_part() {
        let students = ["alice", "bob", "carol", "dave", "Zoë", ""];
        assert_eq!(students.map(part_of), [3, 1, 4, 4, 4, 4]);
    }
}
