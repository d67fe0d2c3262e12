//! Splits a class into parts, for several machines.

use checker::cli::Shard;

use super::seal::digest;

/// Whether the student belongs to this part. This does not depend on the other students.
pub fn has(shard: Shard, student: &str) -> bool {
    let digest = digest(student.as_bytes());
    // The digest has 64 hexadecimal digits. Fifteen of them fit into the number.
    let number = u64::from_str_radix(&digest[..15], 16).unwrap_or_default();
    number % shard.of == shard.number - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part_of(student: &str) -> u64 {
        let parts = (1..=5).filter(|&number| has(Shard { number, of: 5 }, student));
        let [part] = Vec::from_iter(parts).try_into().expect("exactly one part");
        assert!(has(Shard::WHOLE, student));
        part
    }

    #[test]
    fn parts_are_about_equally_large() {
        let mut sizes = [0; 5];
        for number in 0..1_000 {
            sizes[part_of(&format!("student-{number}")) as usize - 1] += 1;
        }
        assert!(
            sizes.iter().all(|size| (160..240).contains(size)),
            "{sizes:?}"
        );
    }

    #[test]
    fn every_machine_and_release_chooses_the_same_part() {
        let students = ["alice", "bob", "carol", "dave", "Zoë", ""];
        assert_eq!(students.map(part_of), [3, 1, 4, 4, 4, 4]);
    }
}
