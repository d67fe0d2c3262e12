//! Reads the comments by which an author says that a file shows an exercise's code on purpose.

use std::ops::RangeInclusive;

use newer_course::rename::reveals::{self, KEYWORD};

/// What one such comment allows.
pub struct Exemption {
    pub exercises: Vec<String>,
    /// The lines that it covers, counted from one.
    pub lines: RangeInclusive<usize>,
}

/// The exemptions in a file. On a page, each covers the next block; elsewhere, the whole file.
pub fn of(name: &str, text: &str) -> Vec<Exemption> {
    if !text.contains(KEYWORD) {
        return Vec::new();
    }

    let lines: Vec<&str> = text.lines().collect();
    let exemption = |(index, line): (usize, &&str)| {
        Some(Exemption {
            exercises: exercises(line)?,
            lines: if name.ends_with(".md") {
                index + 1..=index + 1 + block_length(&lines[index + 1..])
            } else {
                1..=usize::MAX
            },
        })
    };
    lines.iter().enumerate().filter_map(exemption).collect()
}

/// What to write into a file to exempt the code of this exercise.
pub fn comment(name: &str, exercise: &str) -> String {
    match name.rsplit('.').next() {
        Some("md" | "svg" | "html") => format!("<!-- {KEYWORD} {exercise} -->"),
        Some("toml" | "txt") => format!("# {KEYWORD} {exercise}"),
        _ => format!("// {KEYWORD} {exercise}"),
    }
}

fn exercises(line: &str) -> Option<Vec<String>> {
    let list = &line[reveals::list(line)?];
    let ids = list.split(|sign: char| !sign.is_alphanumeric() && sign != '-');
    Some(ids.map(str::to_owned).collect())
}

/// The number of lines up to the end of the first code block, fold or paragraph.
fn block_length(lines: &[&str]) -> usize {
    let unquoted = lines
        .iter()
        .map(|it| it.trim_start_matches(['>', ' ', '\t']));
    let lines: Vec<&str> = unquoted.collect();
    // Several exemptions can stand above one block.
    let is_exemption =
        |line: &str| line.starts_with("<!--") && line.ends_with("-->") && line.contains(KEYWORD);
    let Some(first) = lines
        .iter()
        .position(|line| !line.is_empty() && !is_exemption(line))
    else {
        return 0;
    };

    let opening = lines[first];
    let fence = &opening[..opening.len() - opening.trim_start_matches(['`', '~']).len()];
    let is_last = |line: &&str| {
        if fence.len() >= 3 {
            line.starts_with(fence)
        } else if opening.starts_with("<details") {
            line.contains("</details>")
        } else {
            line.is_empty()
        }
    };
    let last = lines[first + 1..].iter().position(is_last);
    last.map_or(lines.len(), |last| first + last + 2)
}
