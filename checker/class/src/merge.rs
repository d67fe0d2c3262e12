//! Merges the results of several machines.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::gradebook::{self, Gradebook, Offer, declined};
use super::line::{LINE_FORMAT, Line};
use super::seal::Secret;
use super::write::GRADES;
use course::error::{Error, Result};
use course::source::Source;

/// The maximum size of a file of lines, in bytes.
const LIMIT: u64 = 1 << 30;

/// Reads and merges the lines of all `parts`, each of which is a file of lines or a folder that contains one. Of two files
/// of one student, the later attempt counts, or else the one in the later part. Otherwise, the order does not matter.
///
/// # Errors
/// If a file cannot be read, a line was not sealed with this secret, or two lines contradict each other.
pub fn merge(parts: &[PathBuf], secret: &Secret) -> Result<Vec<Line>> {
    let mut merged = BTreeMap::<(String, String), Line>::new();
    for part in parts {
        for line in read(part, secret)? {
            let key = (line.student.clone(), line.exercise.clone());
            let known = merged.get(&key);
            if let Some(known) = known.filter(|known| known.is_judged() && line.is_judged())
                && known.basis.file.is_some()
                && known.basis.file == line.basis.file
                && (&known.basis, &known.finding, known.points)
                    != (&line.basis, &line.finding, line.points)
            {
                return Err(Error::Usage(format!(
                    "two parts have different results for {} in {}\n\
                     They graded the same file with different versions or levels of isolation.\n\
                     Grade that student again.",
                    line.student, line.exercise
                )));
            }
            if known.is_none_or(|known| declined(known, &line).is_none()) {
                merged.insert(key, line);
            }
        }
    }
    Ok(merged.into_values().collect())
}

/// Enters merged lines into a gradebook, with their work from `parts`.
///
/// # Errors
/// If a column would have results of different versions, or the gradebook has a line that is not sealed.
pub fn enter(
    book: &mut Gradebook,
    lines: Vec<Line>,
    parts: &[PathBuf],
    secret: &Secret,
) -> Result<Vec<Offer>> {
    let students: Vec<_> = lines
        .iter()
        .map(|line| (&*line.student, line.sender.as_ref()))
        .collect();
    let exercises: BTreeSet<String> = lines.iter().map(|line| line.exercise.clone()).collect();
    let names: Vec<&str> = exercises.iter().map(String::as_str).collect();
    let rows = gradebook::rows(book.lines(), &students, &names);
    // A shard's folder still has last week's results, which a resubmission may have replaced since.
    let superseded = book.superseded();
    let mut offers = Vec::new();
    for (mut line, row) in lines.into_iter().zip(rows) {
        line.student = row;
        line.seal = secret.seal(&line);
        if superseded.contains(&line.seal) {
            continue;
        }
        let folders = parts.iter().filter_map(|part| {
            if part.is_dir() {
                Some(&**part)
            } else {
                part.parent()
            }
        });
        let mut works =
            folders.filter_map(|folder| gradebook::kept(folder, line.basis.file.as_ref()?));
        if let Some(work) = works.next() {
            gradebook::keep(&book.folder, &work)?;
        }
        offers.push(book.offer(line));
    }
    book.check_seals(|_, _| false)?;
    for exercise in names {
        let mut column = book.lines().filter(|line| line.exercise == exercise);
        if let Some(first) = column.next()
            && let Some(other) = column.find(|line| line.basis.edition() != first.basis.edition())
        {
            return Err(Error::Usage(format!(
                "{} and {} were graded in {exercise} with different versions\n\
                 of the exercise or the checker. Nothing was changed. Bring the older results\n\
                 up to date with `cargo checker grade --regrade --out FOLDER`, then merge again.",
                first.student, other.student
            )));
        }
    }
    Ok(offers)
}

/// The lines in a file, or in the file that a folder contains.
///
/// # Errors
/// If it cannot be read, or if a line is malformed or was not sealed with this secret.
pub fn read(path: &Path, secret: &Secret) -> Result<Vec<Line>> {
    let path = match path.is_dir() {
        true => path.join(GRADES),
        false => path.to_owned(),
    };
    let name = path.display();
    if !path.exists() {
        return Err(Error::Usage(format!(
            "`{name}` does not exist: that part is not finished\n\
             Grade it again with the same `--out`: it continues where it stopped."
        )));
    }
    let lines = parse(&path)?;
    match lines.iter().position(|line| !secret.has_sealed(line)) {
        None => Ok(lines),
        Some(index) => Err(Error::Usage(format!(
            "{name}:{} was not sealed with this secret, or has changed since\n\
             Do not trust it: grade {} again.",
            index + 1,
            lines[index].student
        ))),
    }
}

/// The lines in a file, whatever their seals.
///
/// # Errors
/// If it cannot be read, or if a line is malformed.
pub fn parse(path: &Path) -> Result<Vec<Line>> {
    let name = path.to_string_lossy();
    let source = Source::read(path, &name, LIMIT)?;
    let mut lines = Vec::new();
    for (index, text) in source.text.trim_end().lines().enumerate() {
        let number = index + 1;
        let line: Line = serde_json::from_str(text).map_err(|error| {
            Error::Usage(format!(
                "{name}:{number} is not a valid line of results: {error}\nUse the file that `grade` wrote."
            ))
        })?;
        if line.format != LINE_FORMAT {
            return Err(Error::Usage(format!(
                "{name}:{number} has format {}, but this checker reads format {LINE_FORMAT}\n\
                 Grade and merge with the same version.",
                line.format
            )));
        }
        lines.push(line);
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use super::super::ledger::as_text;
    use super::super::line::Finding;
    use super::super::line::tests::line;
    use super::super::seal::tests::{sealed, secret};
    use super::*;

    const OURS: &str = "ours, and long enough";

    /// A folder with the results of a part.
    fn part(secret: &Secret, lines: Vec<Line>) -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        let text: String = lines
            .into_iter()
            .map(|line| as_text(&sealed(secret, line)))
            .collect();
        std::fs::write(folder.path().join(GRADES), text).unwrap();
        folder
    }

    fn unjudged(student: &str) -> Line {
        let mut line = line(student, 0);
        line.finding = Finding::NoVerdict {
            reason: "killed".to_owned(),
        };
        line
    }

    #[test]
    fn parts_join_to_the_same_in_any_order_and_number() {
        let ours = secret(OURS);
        let one = part(&ours, vec![line("ada", 1), unjudged("cleo")]);
        let two = part(&ours, vec![line("bob", 2), line("cleo", 3)]);
        let [one, two] = [one.path().to_owned(), two.path().join(GRADES)];
        let joined = merge(&[one.clone(), two.clone()], &ours).unwrap();
        let told: Vec<(&str, u32)> = joined
            .iter()
            .map(|line| (line.student.as_str(), line.points))
            .collect();
        assert_eq!(told, [("ada", 1), ("bob", 2), ("cleo", 3)]);
        assert_eq!(merge(&[two.clone(), one.clone()], &ours).unwrap(), joined);
        assert_eq!(merge(&[two.clone(), one, two], &ours).unwrap(), joined);
    }

    #[test]
    fn contradictions_forgeries_and_what_is_no_line_are_refused() {
        let ours = secret(OURS);
        let one = part(&ours, vec![line("ada", 1)]);
        let refused = |folder: &tempfile::TempDir| {
            let parts = [one.path(), folder.path()].map(Path::to_owned);
            merge(&parts, &ours).unwrap_err().to_string()
        };
        let other = part(&ours, vec![line("ada", 10)]);
        let told = refused(&other);
        assert!(
            told.contains("two parts have different results for ada in primary-backup\n"),
            "{told}"
        );
        let foreign = part(&secret("theirs, and long enough"), vec![line("eve", 10)]);
        let told = refused(&foreign);
        assert!(
            told.contains(":1 was not sealed with this secret, or has changed since\n"),
            "{told}"
        );
        let later = part(
            &ours,
            vec![Line {
                format: LINE_FORMAT + 1,
                ..line("ada", 1)
            }],
        );
        assert!(refused(&later).contains(":1 has format 2, but this checker reads format 1\n"));
        std::fs::write(other.path().join(GRADES), "{\"format\":1").unwrap();
        assert!(refused(&other).contains(":1 is not a valid line of results: "));
        std::fs::remove_file(other.path().join(GRADES)).unwrap();
        assert!(refused(&other).contains(GRADES));
    }
}
