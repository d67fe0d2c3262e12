//! Shortens two long lines so that their difference stays visible.

use std::ops::Range;

use formats::label::shorten;

/// The characters that fit into about three lines behind a label.
pub(super) const ROOM: usize = 190;
/// A longer text keeps at most this much of its start, and of what comes before the difference.
const HEAD: usize = 80;
const BEFORE: usize = 50;

/// Cuts two lines to the room, in the same way: they keep their first words and the place where they differ.
pub(super) fn excerpts(texts: &[String; 2]) -> [String; 2] {
    let letters = texts.each_ref().map(|text| {
        let visible = |letter: char| if letter.is_control() { ' ' } else { letter };
        Vec::from_iter(text.chars().map(visible))
    });

    let gap = gap(&letters[0], &letters[1]);
    letters.map(|mut letters| {
        if let Some(gap) = gap.clone() {
            letters.splice(gap, ['…', ' ']);
        }
        shorten(&String::from_iter(letters), ROOM)
    })
}

/// The shared words to leave out, if cutting only the end could hide the difference.
fn gap(one: &[char], other: &[char]) -> Option<Range<usize>> {
    let shared = one.iter().zip(other).take_while(|(a, b)| a == b).count();
    let both_fit = one.len().max(other.len()) <= ROOM;
    let differ_early = shared <= HEAD + BEFORE;
    if both_fit || differ_early {
        return None;
    }

    let starts_word = |at: &usize| one[at - 1] == ' ';
    let start = (1..=HEAD).rfind(starts_word).unwrap_or(HEAD);
    let end = (shared - BEFORE..=shared).find(starts_word);
    Some(start..end.unwrap_or(shared - BEFORE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_words_are_left_out_before_a_difference() {
        let line = |it| format!("{}{it}", "stub-a ".repeat(60));
        let [one, _] = excerpts(&[line("A"), line("B")]);
        assert_eq!(one.replace("stub-a ", ""), "… A");
    }

    #[test]
    fn a_difference_is_shown_wherever_it_is() {
        for (before, after) in (0..300).flat_map(|before| [0, 9, 300].map(|it| (before, it))) {
            let line = |it| format!("n0 sent {}{it}{}", "é".repeat(before), "x".repeat(after));
            let [one, other] = excerpts(&[line("A"), line("B")]);
            assert!(one.starts_with("n0 sent ") && one.contains('A'), "{one}");
            assert_eq!(one.replace('A', "B"), other);
            assert!(one.chars().count() <= ROOM, "{one}");
            assert_eq!(one == line("A"), 9 + before + after <= ROOM, "{one}");
        }
    }
}
