//! Who a learning platform says has handed in a submission.

pub(crate) mod patterns;

use serde::{Deserialize, Serialize};

use crate::time::is_time;

/// Who handed in a submission, and when, as far as the learning platform says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Sender {
    /// The platform.
    pub platform: Platform,
    /// The student's name, as the platform writes it in its download; without one, the id.
    pub name: String,
    /// Canvas's user id, Moodle's participant number (another in each assignment), Brightspace's or ILIAS's user id,
    /// Blackboard's or GitHub's username, or the email address on Gradescope and Autolab.
    pub id: String,
    /// The attempt: its time as `2026-10-01 12:00:00`, or else its number, such as Canvas's highest attachment id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<String>,
    /// Whether it was late, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<bool>,
}

impl Sender {
    /// Sorts the attempts of one platform, the earliest first.
    pub fn order(&self) -> Option<(usize, String)> {
        self.attempt.clone().map(|attempt| (attempt.len(), attempt))
    }

    /// Who it is, for people.
    pub fn words(&self) -> String {
        let id = format!("{} id {}", self.platform.words(), self.id);
        match self.name == self.id {
            true => id,
            false => format!("{id}, {}", self.name),
        }
    }

    /// When the attempt was handed in, if that is known.
    pub fn time(&self) -> Option<&str> {
        self.attempt.as_deref().filter(|attempt| is_time(attempt))
    }
}

/// A learning platform.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Platform {
    /// Canvas.
    Canvas,
    /// Moodle.
    Moodle,
    /// Blackboard Learn.
    Blackboard,
    /// Gradescope.
    Gradescope,
    /// GitHub Classroom, or Classroom 50.
    Classroom,
    /// Brightspace.
    Brightspace,
    /// ILIAS.
    Ilias,
    /// Autolab.
    Autolab,
    /// None: only the instructor's table says when the work was handed in.
    Other,
}

impl Platform {
    /// Its name for people.
    pub fn words(self) -> String {
        match self {
            Platform::Classroom => "GitHub".to_owned(),
            Platform::Ilias => "ILIAS".to_owned(),
            other => format!("{other:?}"),
        }
    }
}

/// Who a platform says has handed in the file or folder with this name.
pub fn sender_of(name: &str) -> Option<Sender> {
    Some(patterns::named(name)?.sender)
}
