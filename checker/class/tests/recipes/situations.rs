//! What must end in the right gradebook on every engine that runs shards.

use std::fs;

use crate::lab::{Lab, solved};

#[derive(Clone, Copy)]
pub struct Assignment {
    /// The folder in the lab that has the submissions.
    pub folder: &'static str,
    pub exercise: &'static str,
    pub shards: u32,
}

impl Assignment {
    /// The arguments for `grade-on-slurm` or `grade-on-kubernetes`.
    pub fn arguments(self, lab: &Lab) -> String {
        let Assignment {
            folder,
            exercise,
            shards,
        } = self;
        let roster = roster_option(lab);
        format!("--shards {shards} {roster} '{folder}' secret grades {exercise}")
    }
}

/// The option that names the lab's roster, if it has one.
pub fn roster_option(lab: &Lab) -> &'static str {
    if lab.path("roster.csv").exists() {
        "--roster roster.csv"
    } else {
        ""
    }
}

/// An engine, used as its README says. Each function returns an exit code, and leaves the gradebook in the lab's `grades`.
pub trait Engine: Default {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32;

    /// What the instructor does after a failure.
    fn resume(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        self.start(lab, assignment)
    }
}

pub const WEEK_1: Assignment = Assignment {
    folder: "week 1",
    exercise: "ask-again",
    shards: 2,
};

pub const WEEK_2: Assignment = Assignment {
    folder: "week 2",
    exercise: "request-reply",
    shards: 1,
};

const AFTER_WEEK_1: &str = "\
student,ask-again,total
\"(possible)\",3,3
ada,3,3
bob,3,3
cleo,2,2
";

const ROSTER: &str = "username,ask-again\nada,\nbob,\ncleo,\n";

/// A lab with the submissions of two weeks. Cleo's first has a mistake, and she hands in no second one.
pub fn class() -> Lab {
    let lab = Lab::new();
    let (first, second) = (solved(WEEK_1.exercise), solved(WEEK_2.exercise));
    for student in ["ada", "bob"] {
        lab.write(&format!("week 1/{student}/lib.rs"), &first);
        lab.write(&format!("week 2/{student}/lib.rs"), &second);
    }
    let never_stops = first.replace("ctx.cancel_timer(Timer::AskAgain);", "");
    lab.write("week 1/cleo/lib.rs", &never_stops);
    lab
}

pub fn second_assignment<E: Engine>() {
    let (lab, mut engine) = (class(), E::default());
    assert_eq!(engine.start(&lab, WEEK_1), 0);
    assert_eq!(lab.read("grades/grades.csv"), AFTER_WEEK_1);
    lab.succeeds(
        "cargo checker grade decide cleo --exercise ask-again --points 1 --reason appeal \
         --course-secret secret --out grades",
    );

    lab.write("shards", "");
    assert_eq!(engine.start(&lab, WEEK_2), 0);
    assert!(lab.read("shards").ends_with(", decisions: yes\n"));
    assert_eq!(
        lab.read("grades/grades.csv"),
        "student,ask-again,request-reply,total\n\"(possible)\",3,11,14\nada,3,11,14\nbob,3,11,14\ncleo,1,,1\n"
    );
    assert!(lab.is_private("grades"));
}

pub fn retried_task<E: Engine>() {
    let (lab, mut engine) = (class(), E::default());
    lab.write("fault-2", "machine");
    assert_ne!(engine.start(&lab, WEEK_1), 0);
    assert_eq!(lab.read("grades/grades.csv"), "");

    fs::remove_file(lab.path("fault-2")).unwrap();
    assert_eq!(engine.resume(&lab, WEEK_1), 0);
    assert_eq!(lab.read("grades/grades.csv"), AFTER_WEEK_1);
}

pub fn time_limit<E: Engine>() {
    let (lab, mut engine) = (class(), E::default());
    lab.write("fault-2", "slow");
    // Some engines retry by themselves.
    if engine.start(&lab, WEEK_1) != 0 {
        assert_eq!(lab.read("grades/grades.csv"), "");
        assert_eq!(engine.resume(&lab, WEEK_1), 0);
    }

    let shards = lab.read("shards");
    let attempts = Vec::from_iter(shards.lines().filter(|line| line.starts_with('2')));
    assert_eq!(
        attempts,
        ["2 fresh, decisions: no", "2 resumed, decisions: no"]
    );
    assert_eq!(lab.read("grades/grades.csv"), AFTER_WEEK_1);
}

pub fn single_shard<E: Engine>() {
    let lab = class();
    let whole = Assignment {
        shards: 1,
        ..WEEK_1
    };
    lab.write("roster.csv", ROSTER);
    assert_eq!(E::default().start(&lab, whole), 0);
    assert_eq!(lab.read("shards"), "1 fresh, decisions: no\n");
    assert_eq!(lab.read("grades/grades.csv"), AFTER_WEEK_1);
    assert_eq!(
        lab.read("grades/import.csv"),
        "\u{feff}username,ask-again\nada,3\nbob,3\ncleo,2\n"
    );
}

pub fn held_submission<E: Engine>() {
    let lab = class();
    let code = solved(WEEK_1.exercise);
    lab.write("week 1/dan/a.rs", &code);
    lab.write("week 1/dan/b.rs", &code.replace("(20)", "(25)"));

    // With more shards than students, one is empty.
    let assignment = Assignment {
        shards: 5,
        ..WEEK_1
    };
    assert_eq!(E::default().start(&lab, assignment), 5);
    assert_eq!(
        lab.read("grades/grades.csv"),
        format!("{AFTER_WEEK_1}dan,,\n")
    );
    assert!(lab.read("grades/decisions.csv").contains("dan"));

    // The gradebook has saved the work, so an answer needs no new run on the engine.
    lab.succeeds(
        "rm -r 'week 1'
         cargo checker grade decide dan --exercise ask-again --file a.rs --out grades --course-secret secret
         cargo checker grade --out grades --course-secret secret",
    );
    assert_eq!(
        lab.read("grades/grades.csv"),
        format!("{AFTER_WEEK_1}dan,3,3\n")
    );
}

/// Makes a test of each situation.
macro_rules! situations {
    ($engine:ty) => {
        $crate::situations::situations!(
            $engine: second_assignment, retried_task, time_limit, single_shard, held_submission
        );
    };
    ($engine:ty: $($situation:ident),*) => {
        $(#[test]
        fn $situation() {
            $crate::situations::$situation::<$engine>();
        })*
    };
}
pub(crate) use situations;
