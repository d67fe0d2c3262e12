//! Plain mode: output in ASCII that only ever grows at its end, for screen readers and simple terminals.

use std::env;
use std::io::{self, IsTerminal, Write};
use std::sync::LazyLock;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether the command line has `--plain`.
static IS_REQUESTED: AtomicBool = AtomicBool::new(false);

/// Turns plain mode on, whatever the environment says.
pub fn turn_on() {
    IS_REQUESTED.store(true, Ordering::Relaxed);
}

/// Whether plain mode is on. It turns itself on only for a terminal, so that a script gets the same text in every locale.
pub fn is_on() -> bool {
    static IS_IMPLIED: LazyLock<bool> = LazyLock::new(|| {
        let variable = |name: &str| env::var(name).ok().filter(|value| !value.is_empty());
        match variable("FAULTLINE_PLAIN") {
            Some(value) => value != "0",
            None => io::stdout().is_terminal() && is_needed(variable),
        }
    });
    IS_REQUESTED.load(Ordering::Relaxed) || *IS_IMPLIED
}

/// Containers and Windows often set no locale, although their terminals have UTF-8.
fn is_needed(variable: impl Fn(&str) -> Option<String>) -> bool {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .into_iter()
        .find_map(&variable);
    variable("TERM").as_deref() == Some("dumb")
        || locale.is_some_and(|name| !name.to_lowercase().replace('-', "").contains("utf8"))
}

/// The text in ASCII if plain mode is on, and otherwise as it is.
pub fn text(text: &str) -> String {
    if is_on() {
        ascii(text)
    } else {
        text.to_owned()
    }
}

/// What diagrams and charts are drawn with keeps its width.
fn ascii(text: &str) -> String {
    let mut ascii = String::new();
    for letter in text.chars() {
        ascii += match letter {
            '✗' | '╳' => "X",
            '✕' | '×' => "x",
            '✓' => "ok",
            '→' => "->",
            '←' => "<-",
            '↑' => "up",
            '↓' => "down",
            '…' => "...",
            '≤' => "<=",
            '≥' => ">=",
            '≠' => "!=",
            'µ' => "u",
            '·' | '–' | '—' | '−' | '─' | '━' | '╌' | '┄' => "-",
            '│' | '┃' => "|",
            '⋮' | '┆' | '┊' | '╎' => ":",
            '▶' | '►' | '▸' | '›' => ">",
            '◀' | '◄' | '◂' | '‹' => "<",
            '′' | '‘' | '’' => "'",
            '“' | '”' => "\"",
            '○' => "o",
            '\u{a0}' => " ",
            '░' => ".",
            '▁' | '▂' => "_",
            '▃' | '▄' | '▅' => "=",
            // Block elements, then the rest of box drawing, then all other symbols.
            _ if ('▀'..='▟').contains(&letter) => "#",
            _ if ('─'..='╿').contains(&letter) => "+",
            _ if ('•'..='⯿').contains(&letter) => "*",
            _ if letter.is_ascii() => {
                ascii.push(letter);
                continue;
            }
            // The reader's own values must stay distinct.
            _ => {
                ascii.extend(letter.escape_unicode());
                continue;
            }
        };
    }
    ascii
}

/// Standard output for text that people read.
#[derive(Debug)]
pub struct Stdout;

impl Write for Stdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match str::from_utf8(bytes) {
            Ok(text) if is_on() => io::stdout()
                .write_all(ascii(text).as_bytes())
                .map(|()| bytes.len()),
            _ => io::stdout().write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stdout().flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_strongest_variable_names_the_locale() {
        for (variables, expected) in [
            ("", false),
            ("LANG=en_US.UTF-8", false),
            ("LANG=C LC_CTYPE=de_DE.utf8@euro", false),
            ("LANG=en_US.UTF-8 LC_ALL=C", true),
            ("LANG=ja_JP.eucJP", true),
            ("LANG=C.UTF-8 TERM=dumb", true),
        ] {
            let variable = |name: &str| {
                variables
                    .split(' ')
                    .find_map(|it| Some(it.strip_prefix(name)?[1..].to_owned()))
            };
            assert_eq!(is_needed(variable), expected, "{variables}");
        }
    }

    #[test]
    fn symbols_are_replaced_and_letters_are_escaped() {
        assert_eq!(ascii("✗ 1 → 2 ├─▶ é"), "X 1 -> 2 +-> \\u{e9}");
    }
}
