//! Shows a small change to a file. A library would add to every reader's first build.

use colored::Colorize;

/// The removed and the added lines, with their numbers. Empty lines and indentation do not count.
pub fn changes(old: &str, new: &str) -> Vec<String> {
    let (old, new) = (numbered(old), numbered(new));
    let (mut old, mut new) = (old.as_slice(), new.as_slice());
    let mut shown = Vec::new();
    while !old.is_empty() || !new.is_empty() {
        let (removed, added) = next_match(old, new).unwrap_or((old.len(), new.len()));
        for (number, line) in &old[..removed] {
            shown.push(format!("{number:>4} - {line}").red().to_string());
        }
        for (number, line) in &new[..added] {
            shown.push(format!("{number:>4} + {line}").green().to_string());
        }
        old = old.get(removed + 1..).unwrap_or_default();
        new = new.get(added + 1..).unwrap_or_default();
    }
    shown
}

type Line<'t> = (usize, &'t str);

fn numbered(text: &str) -> Vec<Line<'_>> {
    let lines = (1..).zip(text.lines().map(str::trim));
    lines.filter(|(_, line)| !line.is_empty()).collect()
}

/// The indices of the nearest pair of equal lines.
fn next_match(old: &[Line], new: &[Line]) -> Option<(usize, usize)> {
    (0..old.len() + new.len())
        .flat_map(|distance| (0..=distance).map(move |left| (left, distance - left)))
        .find(|&(left, right)| {
            old.get(left)
                .zip(new.get(right))
                .is_some_and(|(old, new)| old.1 == new.1)
        })
}

#[cfg(test)]
mod tests {
    use super::changes;

    #[test]
    fn only_changed_lines_are_shown() {
        colored::control::set_override(false);
        let expected = ["   1 - a", "   3 - c", "   2 + x", "   4 + e"];
        assert_eq!(changes("a\nb\nc\nd", "b\nx\nd\ne"), expected);
        assert_eq!(changes("a\nb\n", "  a\r\n\r\nb"), [""; 0]);
        assert_eq!(changes("a", ""), ["   1 - a"]);
    }
}
