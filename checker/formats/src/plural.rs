//! A number with its noun.

/// `1 point`, `2 points`: the number and the noun, with an `s` in the plural.
pub fn count(number: impl Into<u64>, noun: &str) -> String {
    let number = number.into();
    if number == 1 {
        format!("1 {noun}")
    } else {
        format!("{number} {noun}s")
    }
}
