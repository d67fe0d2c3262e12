//! `grade-on-slurm`, and the two jobs that it submits. `try-slurm` runs them on a real cluster.

use std::fs::File;
use std::io::Write;

use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::lab::{Lab, exit_code};
use crate::situations::{self, Assignment, Engine, WEEK_1, class, situations};

#[derive(Default)]
struct Slurm;

impl Engine for Slurm {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        let arguments = assignment.arguments(lab);
        let script = format!("\"$ENGINES/grade-on-slurm\" {arguments}");
        exit_code(lab.shell(&script).env("CLUSTER", "north"))
    }
}

situations!(Slurm);

/// The two jobs, submitted without the script.
#[derive(Default)]
struct ByHand;

impl Engine for ByHand {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        let Assignment {
            folder,
            exercise,
            shards,
        } = assignment;
        lab.run(&format!(
            "array=$(sbatch --parsable --array=1-{shards} \"$ENGINES/slurm.sbatch\" '{folder}' secret grades {exercise})
             sbatch --wait --dependency=afterok:$array \"$ENGINES/slurm-merge.sbatch\" secret grades"
        ))
    }
}

#[test]
fn the_jobs_can_be_submitted_by_hand() {
    situations::second_assignment::<ByHand>();
}

#[test]
fn a_download_is_graded_like_a_folder() {
    let lab = class();
    let mut zip = ZipWriter::new(File::create(lab.path("class.zip")).unwrap());
    for (student, name) in [
        ("ada", "ada_1001_5001_lib.rs"),
        ("cleo", "cleo_1003_5003_lib.rs"),
    ] {
        let code = lab.read(&format!("week 1/{student}/lib.rs"));
        zip.start_file(name, SimpleFileOptions::default()).unwrap();
        zip.write_all(code.as_bytes()).unwrap();
    }
    zip.finish().unwrap();

    let download = Assignment {
        folder: "class.zip",
        ..WEEK_1
    };
    assert_eq!(Slurm.start(&lab, download), 0);
    assert!(
        lab.read("grades/grades.csv")
            .ends_with("ada_1001,3,3\ncleo_1003,2,2\n")
    );
}

#[test]
fn nothing_is_submitted_with_a_readable_secret_or_jobs_in_the_queue() {
    for mistake in ["chmod 640 secret", "echo 7_2 >queue"] {
        let lab = class();
        lab.succeeds(mistake);
        assert_eq!(Slurm.start(&lab, WEEK_1), 2);
        assert!(!lab.path("slurm").exists(), "{mistake}");
    }
}

#[test]
fn an_earlier_attempt_does_not_stand_in_for_a_task_that_never_started() {
    let lab = class();
    let whole = Assignment {
        shards: 1,
        ..WEEK_1
    };
    assert_eq!(Slurm.start(&lab, whole), 0);
    lab.write("fault-1", "machine");
    assert_eq!(Slurm.start(&lab, whole), 2);
}
