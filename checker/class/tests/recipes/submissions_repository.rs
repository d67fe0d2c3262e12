//! What an instructor does before and after a run on GitHub or GitLab.

use crate::lab::Lab;
use crate::situations::{Assignment, roster_option};

/// Commits the assignment's folder, the decisions and the roster to the repository `submissions` in the lab.
pub fn push(lab: &Lab, assignment: Assignment) {
    lab.succeeds(&format!(
        "git init -q submissions
         cp -R '{}' submissions
         for file in grades/decisions.csv roster.csv; do [ ! -f $file ] || cp $file submissions; done
         cd submissions && git add . && git commit -qm submissions",
        assignment.folder
    ));
}

/// Commits an upload that arrives while a run is waiting for its retry.
pub fn push_late_upload(lab: &Lab, assignment: Assignment) {
    lab.succeeds(&format!(
        "cd 'submissions/{}' && cp -R ada zoe && git add . && git commit -qm late",
        assignment.folder
    ));
}

/// Adds the gradebook that a run has published in `artifact` to the term's. The run has ended with `code`.
pub fn add_to_term(lab: &Lab, artifact: &str, code: i32) {
    let is_first = !lab.path("grades").exists();
    let roster = roster_option(lab);
    let merge = format!(
        "cargo checker grade merge {artifact}/shard-* --course-secret secret --out grades {roster}"
    );
    assert_eq!(lab.run(&merge), code);

    assert!(lab.path(artifact).join(".gitignore").is_file());
    if is_first {
        for file in ["grades.csv", "import.csv"] {
            let published = lab.read(&format!("{artifact}/{file}"));
            assert_eq!(published, lab.read(&format!("grades/{file}")));
        }
    }
}
