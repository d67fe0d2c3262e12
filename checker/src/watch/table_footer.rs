//! The footer below a table. A table needs the lines, so the score shares one with as many keys as fit.

use colored::Colorize;
use unicode_width::UnicodeWidthStr;

use super::page::fold;
use crate::report::layout::WIDTH;
use crate::terminal::plain;
use story::words::uncolored;

const GAP: &str = "  ";
const HINT: &str = "h hint";
/// Opens an exchange.
pub const OPEN: &str = "enter open";
const WHY: &str = "w why?";
const EXTRAS: [&str; 4] = ["e edit", "d diagram", "a all rows", "o picture"];
const LAST: &str = "  ? help  q quit";

/// `status` has the score, and then the keys that only this verdict has.
pub fn line(status: &[String], width: usize) -> String {
    let mut status = status.iter().map(String::as_str);
    // Even an exercise with a very long id leaves room for the hint.
    let widest = width.max(WIDTH) - GAP.len() - HINT.len() - LAST.len();
    let score = fold(status.next().unwrap_or_default(), widest)
        .into_iter()
        .next()
        .unwrap_or_default();

    let own = Vec::from_iter(status);
    let row = if plain::is_on() {
        "j/k row"
    } else {
        "↑↓ row"
    };
    // Most of a long run is off the screen, so scrolling comes first there.
    let moves = if own.contains(&OPEN) {
        [row, WHY]
    } else {
        [WHY, row]
    };
    let by_importance = [&[HINT][..], &own, &moves, &EXTRAS].concat();
    let mut keys = [&[row, WHY][..], &own, &[HINT], &EXTRAS].concat();

    let mut room = width.saturating_sub(uncolored(&score).width() + LAST.len());
    for key in by_importance {
        match room.checked_sub(GAP.len() + key.width()) {
            Some(left) => room = left,
            None => keys.retain(|other| *other != key),
        }
    }

    let keys = String::from_iter(keys.into_iter().flat_map(|key| [GAP, key]));
    format!("{score}{}", (keys + LAST).dimmed())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn footer(score: &str) -> String {
        let status = [score, "f failure 1/3"].map(str::to_owned);
        uncolored(&line(&status, 80)).to_string()
    }

    #[test]
    fn the_least_important_keys_go_first() {
        assert_eq!(
            footer("stage 2 of 5: 9/40 points"),
            "stage 2 of 5: 9/40 points  ↑↓ row  w why?  f failure 1/3  h hint  ? help  q quit"
        );
        assert_eq!(
            footer("sharded-transactions: 9/40 points"),
            "sharded-transactions: 9/40 points  w why?  f failure 1/3  h hint  ? help  q quit"
        );
    }

    #[test]
    fn the_hint_stays_however_long_the_id_is() {
        for length in 1..100 {
            let id = "x".repeat(length);
            let footer = footer(&format!("{id}: 0/14 points due to a regression"));
            assert!(footer.contains(HINT) && footer.width() <= 80, "{footer}");
        }
    }
}
