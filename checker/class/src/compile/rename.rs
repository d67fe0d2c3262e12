//! Renames a word throughout a file.

/// Appends `_` to each `word`, in strings as well, because `format!` and serde read names from them. `None` if the word does
/// not occur, or if the new one already does.
pub fn rename(source: &str, word: &str) -> Option<String> {
    let ends_word = |sign: char| !sign.is_alphanumeric() && sign != '_';
    let mut renamed = String::new();
    for piece in source.split_inclusive(ends_word) {
        let (found, end) = piece.split_at(piece.trim_end_matches(ends_word).len());
        match found.strip_prefix(word) {
            Some("") => renamed.extend([word, "_", end]),
            Some("_") => return None,
            _ => renamed.push_str(piece),
        }
    }
    (renamed != source).then_some(renamed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_words_are_renamed_and_no_two_become_one() {
        assert_eq!(
            rename("leak(leaky, éleak, \"{leak}\")→leak", "leak").unwrap(),
            "leak_(leaky, éleak, \"{leak_}\")→leak_"
        );
        assert_eq!(rename("leaky", "leak"), None);
        assert_eq!(rename("leak + leak_", "leak"), None);
    }
}
