//! Reads the values of a problem from the text that a student sees.

use faultline_practice::{Answer, Problem};

/// The right answer as a list of numbers.
pub fn key(problem: &Problem) -> Vec<usize> {
    match &problem.answer {
        Answer::Number(number) | Answer::Percent(number) => vec![*number],
        Answer::Sequence(numbers) | Answer::Subset { right: numbers, .. } => numbers.clone(),
    }
}

pub fn numbers(text: &str) -> Vec<usize> {
    let words = text.split(|char: char| !char.is_ascii_digit());
    words.filter_map(|word| word.parse().ok()).collect()
}

pub fn after<'t>(text: &'t str, words: &str) -> &'t str {
    text.split_once(words).unwrap().1
}

pub fn number_after(text: &str, words: &str) -> usize {
    numbers(after(text, words))[0]
}

pub fn number_before(text: &str, words: &str) -> usize {
    numbers(text.split_once(words).unwrap().0).pop().unwrap()
}

/// The lines of the diagram, if there is one.
pub fn diagram(text: &str) -> Vec<&str> {
    let lines = text.lines().skip_while(|line| *line != "```text").skip(1);
    lines.take_while(|line| *line != "```").collect()
}

/// The rest of the diagram's line that begins with `label`.
pub fn row<'t>(text: &'t str, label: &str) -> &'t str {
    let mut lines = diagram(text).into_iter();
    lines.find_map(|line| line.strip_prefix(label)).unwrap()
}

/// Every subset of `0..size`.
pub fn subsets(size: usize) -> impl Iterator<Item = Vec<usize>> {
    (0..1 << size).map(move |bits| (0..size).filter(|bit| bits >> bit & 1 == 1).collect())
}

pub fn sorted(numbers: impl IntoIterator<Item = usize>) -> Vec<usize> {
    let mut numbers = Vec::from_iter(numbers);
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}
