//! The remark on the calls that the proof of a wrong answer does not list.
//!
//! A story stores its proof as one text, and cannot gain a field. So the remark is written and recognized here, in one wording.

/// Returns the remark on this many calls.
pub fn remark(count: usize) -> String {
    match count {
        1 => "The other call does not explain it, whether or not it took effect.".to_owned(),
        _ => format!("The other {count} calls do not explain it, whether or not they took effect."),
    }
}

/// Returns whether [`remark`] wrote this line.
pub fn is_remark(line: &str) -> bool {
    let count = line.split(' ').find_map(|word| word.parse().ok());
    line == remark(count.unwrap_or(1))
}
