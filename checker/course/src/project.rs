//! Projects: exercises, called *milestones*, that all grade one program.
//!
//! The program and its `api.rs` are in the folder `src` of the first milestone. Later milestones have no such folder. Each
//! milestone has its own promises, suite and solutions.

use std::path::PathBuf;

use crate::manifest::read::chapter_of;
use crate::model::{CONTRACT_FILE, Course, Exercise};

impl Exercise {
    /// The folder whose `src` has the learner's code. For a milestone, it is the folder of the project's first milestone.
    pub fn code_folder(&self) -> PathBuf {
        self.project_folder().unwrap_or_else(|| self.folder.clone())
    }

    fn project_folder(&self) -> Option<PathBuf> {
        let project = &self.milestone.as_ref()?.project;
        if *project == self.id {
            return None;
        }

        let root = self.folder.ancestors().nth(3)?;
        let chapter = chapter_of(root, project)?;
        Some(root.join("exercises").join(chapter).join(project))
    }

    /// Whether its code is in the folder of an earlier exercise.
    pub fn is_later_milestone(&self) -> bool {
        self.code_folder() != self.folder
    }

    /// The file at the root of the learner's crate.
    pub fn learner_file(&self) -> PathBuf {
        self.code_folder().join("src").join("lib.rs")
    }

    /// The file with the requests and responses.
    pub fn api_file(&self) -> PathBuf {
        self.code_folder().join("src").join("api.rs")
    }

    /// The file with the promises: [`CONTRACT_FILE`] for a milestone, and otherwise [`Exercise::api_file`].
    pub fn contract_file(&self) -> PathBuf {
        match self.milestone {
            Some(_) => self.folder.join(CONTRACT_FILE),
            None => self.api_file(),
        }
    }
}

impl Course {
    /// The exercise whose folder has the code and the stub of this one: its project's first milestone, or else itself.
    pub fn code_owner<'c>(&'c self, exercise: &'c Exercise) -> &'c Exercise {
        let folder = exercise.code_folder();
        let owner = self.exercises().find(|other| other.folder == folder);
        owner.unwrap_or(exercise)
    }

    /// All exercises that grade the same code as this one, in order and including itself.
    pub fn sharing_code(&self, exercise: &Exercise) -> Vec<&Exercise> {
        let folder = exercise.code_folder();
        let all = self.exercises();
        all.filter(|other| other.code_folder() == folder).collect()
    }
}
