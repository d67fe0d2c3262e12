//! Reads times as platforms and spreadsheets write them. They are kept as `2026-10-01 12:00:00`, which sorts as text. A
//! [`Moment`] adds the zone.

mod calendar;
mod moment;

pub use moment::Moment;

use std::collections::BTreeSet;

const MONTHS: &str =
    "january february march april may june july august september october november december";

const OTHER_WORDS: &str = "monday tuesday wednesday thursday friday saturday sunday t am pm";

/// What a time stands for if it lacks the seconds, or the time of day.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Round {
    /// The beginning, as for an attempt.
    Down,
    /// The end, as for a deadline.
    Up,
}

/// Whether an attempt is a time, and not a number.
pub fn is_time(attempt: &str) -> bool {
    attempt.contains(':')
}

/// All that a text can mean. `10/1/2026` gives two times, and a month in another language than English gives none.
pub fn meanings(text: &str, round: Round) -> BTreeSet<String> {
    let text = text.to_lowercase();
    let runs = |is_part: fn(char) -> bool| -> Vec<&str> {
        let runs = text.split(|letter| !is_part(letter));
        runs.filter(|run| !run.is_empty()).collect()
    };
    let (words, numbers) = (
        runs(char::is_alphabetic),
        runs(|sign| sign.is_ascii_digit()),
    );
    let place = |list: &str, word: &str| {
        let mut known = list.split(' ');
        known.position(|known| known == word || (word.len() >= 3 && known.starts_with(word)))
    };
    if words
        .iter()
        .any(|word| place(MONTHS, word).or(place(OTHER_WORDS, word)).is_none())
    {
        return BTreeSet::new();
    }
    let named = words.iter().find_map(|word| place(MONTHS, word));
    let named = named.map(|index| (index + 1).to_string());
    let (days, clock): (Vec<[&str; 3]>, &[&str]) = match (&named, &numbers[..]) {
        (Some(month), [day, year, clock @ ..]) => (vec![[year, month, day]], clock),
        (None, [year, month, day, clock @ ..]) if year.len() == 4 => {
            (vec![[year, month, day]], clock)
        }
        (None, [day, month, year, clock @ ..]) if text.contains('.') => {
            (vec![[year, month, day]], clock)
        }
        (None, [one, other, year, clock @ ..]) => {
            (vec![[year, one, other], [year, other, one]], clock)
        }
        _ => return BTreeSet::new(),
    };
    let [hour, rest] = if round == Round::Up {
        ["23", "59"]
    } else {
        ["0", "0"]
    };
    let clock = match *clock {
        [] => [hour, rest, rest],
        // Brightspace leaves out the colon.
        [both] if both.len() >= 3 => [&both[..both.len() - 2], &both[both.len() - 2..], rest],
        [hour, minute] => [hour, minute, rest],
        [hour, minute, second] => [hour, minute, second],
        _ => return BTreeSet::new(),
    };
    let half = ["am", "pm"].iter().position(|half| words.contains(half));
    let time = |day: [&str; 3]| {
        let numbers = day.iter().chain(&clock).map(|number| number.parse().ok());
        let [year, month, day, hour, minute, second] = numbers.collect::<Option<Vec<usize>>>()?[..]
        else {
            return None;
        };
        let year = if year < 100 { 2000 + year } else { year };
        let hour = half.map_or(hour, |half| hour % 12 + 12 * half);
        let is_day =
            (1000..10_000).contains(&year) && (1..=12).contains(&month) && (1..=31).contains(&day);
        (is_day && hour < 24 && minute < 60 && second < 60)
            .then(|| format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}"))
    };
    days.into_iter().filter_map(time).collect()
}

/// The time in a text.
///
/// # Errors
/// What is wrong with it.
pub fn read(text: &str, round: Round) -> Result<String, String> {
    let mut meanings = meanings(text, round);
    let problem = match (meanings.pop_first(), meanings.is_empty()) {
        (Some(time), true) => return Ok(time),
        (Some(_), false) => "could be day-first or month-first; a spreadsheet may have changed it",
        (None, _) => "is not a time",
    };
    Err(format!(
        "`{text}` {problem}\nWrite it like 2026-10-01 23:59, in a column that is formatted as text."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_read_only_if_it_has_one_meaning() {
        for (text, time) in [
            ("Oct 1, 2026 902 AM", "2026-10-01 09:02:00"),
            ("05 March 2026 1215 AM", "2026-03-05 00:15:00"),
            ("Thursday, 1 October 2026, 12:00 PM", "2026-10-01 12:00:00"),
            ("2026-10-01T23:59:30", "2026-10-01 23:59:30"),
            ("01.10.2026 13:00", "2026-10-01 13:00:00"),
            ("10/13/26 1:05 PM", "2026-10-13 13:05:00"),
        ] {
            assert_eq!(read(text, Round::Down).unwrap(), time);
        }
        assert_eq!(
            read("2026-10-01", Round::Up).unwrap(),
            "2026-10-01 23:59:59"
        );
        assert!(
            read("10/1/2026", Round::Up)
                .unwrap_err()
                .contains("spreadsheet")
        );
        for text in [
            "",
            "-",
            "46296.5",
            "1. Mai 2026, 12:00",
            "2026-13-01",
            "lib 1 2 3",
        ] {
            assert!(
                read(text, Round::Up).unwrap_err().contains("is not a time"),
                "{text}"
            );
        }
    }
}
