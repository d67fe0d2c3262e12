//! Joins pairs of similar files into groups.

use std::collections::{BTreeMap, BTreeSet};

use crate::similar::Pair;

/// Submissions to one exercise, each of which is similar to another one in the group.
pub struct Group<'a> {
    pub exercise: &'a str,
    /// Sorted.
    pub students: Vec<&'a str>,
    /// The largest and the smallest share of a pair in the group, from 0 to 1.
    pub shares: (f64, f64),
    /// Whether all files are the same.
    pub identical: bool,
}

/// The pairs as groups: pairs with a student in common are in the same group. The largest share comes first.
pub fn groups(pairs: &[Pair]) -> Vec<Group<'_>> {
    let mut exercises: BTreeMap<&str, Vec<&Pair>> = BTreeMap::new();
    for pair in pairs {
        exercises.entry(&pair.exercise).or_default().push(pair);
    }
    let mut groups: Vec<Group<'_>> = exercises
        .into_values()
        .flat_map(|pairs| of_exercise(&pairs))
        .collect();
    groups.sort_by(|first, second| {
        let order = second.shares.0.total_cmp(&first.shares.0);
        order.then_with(|| {
            (first.exercise, &first.students).cmp(&(second.exercise, &second.students))
        })
    });
    groups
}

fn of_exercise<'a>(pairs: &[&'a Pair]) -> Vec<Group<'a>> {
    // Maps each student to the first student of their group. Groups are few and small.
    let mut group_of: BTreeMap<&str, &str> = BTreeMap::new();
    for pair in pairs {
        let first = *group_of.entry(&pair.first).or_insert(&pair.first);
        let second = *group_of.entry(&pair.second).or_insert(&pair.second);
        let (kept, merged) = (first.min(second), first.max(second));
        for group in group_of.values_mut().filter(|group| **group == merged) {
            *group = kept;
        }
    }
    let mut groups: BTreeMap<&str, (BTreeSet<&str>, Vec<&Pair>)> = BTreeMap::new();
    for pair in pairs {
        let (students, members) = groups.entry(group_of[pair.first.as_str()]).or_default();
        students.extend([pair.first.as_str(), pair.second.as_str()]);
        members.push(pair);
    }
    let group = |(students, pairs): (BTreeSet<&'a str>, Vec<&'a Pair>)| Group {
        exercise: pairs.first().map_or("", |pair| &pair.exercise),
        students: students.into_iter().collect(),
        shares: (
            pairs.iter().map(|pair| pair.share).fold(0.0, f64::max),
            pairs.iter().map(|pair| pair.share).fold(1.0, f64::min),
        ),
        identical: pairs.iter().all(|pair| pair.identical),
    };
    groups.into_values().map(group).collect()
}
