//! The names that fill the templates.

/// The names of a new exercise.
#[derive(Clone, Copy, Debug)]
pub struct Names<'n> {
    /// The id of its chapter.
    pub chapter: &'n str,
    /// Its id.
    pub exercise: &'n str,
    /// Its title.
    pub title: &'n str,
}
