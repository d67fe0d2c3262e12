//! The neighbors of a milestone in its project. An ordinary exercise has none.

use course::model::{Course, Exercise};

/// The milestones before this one, in order.
pub fn before<'c>(course: &'c Course, exercise: &Exercise) -> Vec<&'c Exercise> {
    let all = course.sharing_code(exercise).into_iter();
    all.take_while(|other| other.id != exercise.id).collect()
}

/// The milestones after this one, in order.
pub fn after<'c>(course: &'c Course, exercise: &Exercise) -> Vec<&'c Exercise> {
    let all = course.sharing_code(exercise).into_iter();
    all.skip_while(|other| other.id != exercise.id)
        .skip(1)
        .collect()
}
