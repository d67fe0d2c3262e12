//! Computes the numbers that identify a file.

use std::collections::VecDeque;

use super::tokens::tokens;

/// How many tokens are hashed together (`k` in the paper): two or three short lines. Anything shorter that two files
/// share counts as chance. With 8 tokens, different designs of an exercise share twice as much; with 24, solutions with
/// a bug share less with the solution that they were made from. [`super::LEAST`] gives the figures for 16.
pub const GRAM: usize = 16;

/// Of this many consecutive hashes, the smallest is kept (`w` in the paper). If two files share `GRAM + WINDOW - 1`
/// consecutive tokens, this is always detected.
pub const WINDOW: usize = 8;

/// The maximum number of numbers in a fingerprint. A file of the maximum size has about as many, so padding cannot
/// crowd out the numbers of a copy.
pub const LIMIT: usize = 1 << 16;

/// The fingerprint of a file: sorted, without duplicates, at most [`LIMIT`] numbers. Any text has one; it is empty if
/// the text has fewer than [`GRAM`] tokens.
pub fn fingerprint(source: &str) -> Vec<u32> {
    fingerprint_without(source, &[])
}

/// The fingerprint of the author's own code. Tokens whose hash is in `given` (the [`grams`] of what everyone was given)
/// are skipped, as if they were not in the file.
pub fn fingerprint_without(source: &str, given: &[u32]) -> Vec<u32> {
    let hashes: Vec<Option<u32>> = hashes(source)
        .into_iter()
        .map(|hash| given.binary_search(&hash).is_err().then_some(hash))
        .collect();
    let mut chosen = winnow(&hashes);
    chosen.sort_unstable();
    chosen.dedup();
    // The smallest numbers of two large sets are a fair sample of both: Broder, On the resemblance and containment of
    // documents, SEQUENCES 1997.
    chosen.truncate(LIMIT);
    chosen
}

/// The hashes of all runs of [`GRAM`] tokens in a file, sorted, without duplicates, for [`fingerprint_without`] to
/// skip. All of them are needed, because a change next to a run can change which of its hashes is the smallest.
pub fn grams(source: &str) -> Vec<u32> {
    let mut hashes = hashes(source);
    hashes.sort_unstable();
    hashes.dedup();
    hashes
}

fn hashes(source: &str) -> Vec<u32> {
    tokens(source).windows(GRAM).map(hash).collect()
}

/// The 64-bit FNV-1a hash of the tokens (<http://www.isthe.com/chongo/tech/comp/fnv/>), reduced to its upper half after
/// a multiplication through which every token affects it. It does not have to resist attacks: anyone who can choose
/// their own tokens does not need to copy.
///
/// Each step takes a whole token. `formats::hash` takes a byte, and would give other fingerprints than those stored.
fn hash(gram: &[u32]) -> u32 {
    let hash = gram.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, token| {
        (hash ^ u64::from(*token)).wrapping_mul(0x0100_0000_01b3)
    });
    ((hash ^ (hash >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as u32
}

/// The smallest hash of every window. The paper has to choose between equal hashes; here they are the same number.
fn winnow(hashes: &[Option<u32>]) -> Vec<u32> {
    let mut chosen = Vec::new();
    // Positions with increasing hashes. The first is the smallest in the window.
    let mut smallest: VecDeque<(usize, u32)> = VecDeque::new();
    let window = WINDOW.min(hashes.len());
    for (place, hash) in hashes.iter().enumerate() {
        if let Some(hash) = *hash {
            while smallest.back().is_some_and(|(_, last)| *last >= hash) {
                smallest.pop_back();
            }
            smallest.push_back((place, hash));
        }
        while smallest
            .front()
            .is_some_and(|(first, _)| first + window <= place)
        {
            smallest.pop_front();
        }
        if let Some((_, hash)) = smallest.front()
            && place + 1 >= window
            && chosen.last() != Some(hash)
        {
            chosen.push(*hash);
        }
    }
    chosen
}

#[cfg(test)]
mod tests {
    use super::*;

    const STUB: &str = include_str!("../../../../exercises/replication/primary-backup/src/lib.rs");
    const SOLUTION: &str =
        include_str!("../../../../solutions/replication/primary-backup/src/lib.rs");

    fn in_both(first: &[u32], second: &[u32]) -> usize {
        first
            .iter()
            .filter(|number| second.binary_search(number).is_ok())
            .count()
    }

    #[test]
    fn it_is_sorted_and_has_every_number_once() {
        let numbers = fingerprint(SOLUTION);
        assert!(numbers.len() > 100 && numbers.len() < LIMIT);
        assert!(numbers.is_sorted_by(|first, second| first < second));
    }

    #[test]
    fn other_names_comments_and_spaces_change_nothing() {
        let renamed = SOLUTION
            .replace("primary", "leader")
            .replace("backup", "follower")
            .replace("// ", "//// Mine: ")
            .replace("    ", "\t");
        assert_ne!(renamed, SOLUTION);
        assert_eq!(fingerprint(&renamed), fingerprint(SOLUTION));
    }

    #[test]
    fn a_shared_run_is_never_missed() {
        let shared: String = (0..GRAM + WINDOW - 1)
            .map(|token| ["+", "-", "*", "/", "%"][token * token % 5])
            .collect();
        let first = format!("fn a(b: u32) {{ if b {{ }} }} {shared} ; ; ; struct C {{ d: u64 }}");
        let second = format!("loop {{ }} {shared} = = = enum F {{ G, H(i8) }} while true {{ }}");
        assert!(in_both(&fingerprint(&first), &fingerprint(&second)) > 0);
        // Fewer tokens than a gram are never detected.
        let short = &shared[..GRAM - 1];
        let (first, second) = (
            first.replace(&shared, short),
            second.replace(&shared, short),
        );
        assert_eq!(in_both(&fingerprint(&first), &fingerprint(&second)), 0);
    }

    #[test]
    fn what_was_given_does_not_count() {
        let given = grams(STUB);
        assert_eq!(fingerprint_without(STUB, &given), [0_u32; 0]);
        let own = fingerprint_without(SOLUTION, &given);
        assert!(own.len() > 50 && own.len() < fingerprint(SOLUTION).len());
        assert_eq!(in_both(&own, &given), 0);
    }

    #[test]
    fn any_text_has_a_fingerprint_and_none_is_long() {
        assert_eq!(fingerprint(""), [0_u32; 0]);
        assert_eq!(fingerprint("fn main() {}"), [0_u32; 0]);
        let mut state = 1_u32;
        let mut noise = String::new();
        while noise.len() < 400_000 {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            noise.push(['+', '(', '%', ';', '=', '}', '&', '?'][(state >> 29) as usize]);
        }
        assert_eq!(fingerprint(&noise).len(), LIMIT);
    }
}
