//! Chooses a sample of mutants in which every operator and every design has its share.

use std::collections::BTreeMap;

/// The operator of a mutant, and the number of its design.
pub type Origin = (&'static str, usize);

/// Takes up to `size` items. Each has the operator, and then the design, that was taken least often. Among equals, it is the
/// first.
pub fn spread<T>(mut items: Vec<T>, size: usize, origin: impl Fn(&T) -> Origin) -> Vec<T> {
    if items.len() <= size {
        return items;
    }
    let (mut operators, mut designs) = (BTreeMap::new(), BTreeMap::new());
    let mut taken = Vec::new();
    while taken.len() < size {
        let next = (0..items.len()).min_by_key(|&index| {
            let (operator, design) = origin(&items[index]);
            let [operator, design] = [operators.get(operator), designs.get(&design)];
            // What is not represented at all comes first.
            (operator.and(design).is_some(), operator, design)
        });
        let item = items.remove(next.unwrap_or_default());
        let (operator, design) = origin(&item);
        *operators.entry(operator).or_insert(0) += 1;
        *designs.entry(design).or_insert(0) += 1;
        taken.push(item);
    }
    taken
}

/// Whether `sample` has the operator and the design of this origin.
pub fn represents(sample: &[Origin], (operator, design): Origin) -> bool {
    sample.iter().any(|it| it.0 == operator) && sample.iter().any(|it| it.1 == design)
}

#[cfg(test)]
mod tests {
    use super::{represents, spread};

    #[test]
    fn rare_operators_and_designs_are_represented() {
        let mut all = vec![("compare", 0); 20];
        all.extend([("logic", 0); 20]);
        all.extend([("drop-sync", 0), ("compare", 1), ("compare", 2)]);
        let sample = spread(all.clone(), 5, |it| *it);
        assert_eq!(sample.len(), 5);
        assert!(all.iter().all(|it| represents(&sample, *it)), "{sample:?}");
        assert!(!represents(&sample, ("logic", 3)));
    }
}
