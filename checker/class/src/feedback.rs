//! Writes each student's page for each assignment, and the archive in which a platform takes them all.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::Path;

use crate::line::Line;
use crate::output::{failed, file_name, mirror, remove};
use crate::report::{self, About};
use checker::zip;
use course::error::Result;

/// The folder among the results.
pub const FOLDER: &str = "feedback";

/// Writes `ASSIGNMENT/STUDENT.html` and `ASSIGNMENT.zip` into `folder`. Only the archive has names that come from a download.
pub fn write(lines: &[Line], about: &About, folder: &Path) -> Result<()> {
    let mut assignments = BTreeMap::<String, Vec<Line>>::new();
    // The results of an assignment can all be gone, and then so must its pages.
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let first = name.split('+').next().unwrap_or_default();
        if entry.path().is_dir() && about.exercises.iter().any(|asked| asked.id == first) {
            assignments.insert(name, Vec::new());
        }
    }
    for line in lines {
        let own = assignments.entry(file_name(line.assignment()));
        own.or_default().push(line.clone());
    }
    for (assignment, lines) in assignments {
        let (mut pages, mut uploads) = (BTreeMap::new(), BTreeMap::new());
        for (student, own) in report::students(&lines) {
            let page = report::feedback(own, about, false);
            let origins = || own.iter().filter_map(|line| line.origin.as_ref());
            if let Some(path) = origins().find_map(|origin| origin.feedback.clone()) {
                let is_shared = origins().any(|origin| origin.shared);
                uploads
                    .entry(path)
                    .or_insert_with(|| report::feedback(own, about, is_shared));
            }
            pages.insert(file_name(student) + ".html", page);
        }
        mirror(&folder.join(&assignment), ".html", &pages)?;
        if pages.is_empty() {
            // It stays if the instructor has put something into it.
            let _ = fs::remove_dir(folder.join(&assignment));
        }
        let path = folder.join(format!("{assignment}.zip"));
        if uploads.is_empty() {
            remove(&path)?;
            continue;
        }
        let pack = || {
            let bytes = zip::pack(&uploads)?;
            let mut file = tempfile::NamedTempFile::new_in(folder)?;
            file.write_all(&bytes)?;
            file.persist(&path).map(drop).map_err(|error| error.error)
        };
        pack().map_err(|error| failed(&path, error))?;
    }
    Ok(())
}
