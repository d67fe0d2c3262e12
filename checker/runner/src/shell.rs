//! Paths in commands that are printed for the reader to paste.

use std::env;
use std::path::{self, Path};

use course::paths::forward_slashes;

/// `file` as one argument of a command that runs in the current folder, which need not be the
/// course's.
pub fn argument(file: &Path) -> String {
    let file = path::absolute(file).unwrap_or_else(|_| file.to_owned());
    let here = env::current_dir().unwrap_or_default();
    let file = file.strip_prefix(here).unwrap_or(&file);

    if cfg!(windows) {
        quoted(&forward_slashes(file), true)
    } else {
        quoted(&file.to_string_lossy(), false)
    }
}

fn quoted(name: &str, is_for_windows: bool) -> String {
    // Otherwise, it would be taken for an option.
    let prefix = if name.starts_with('-') { "./" } else { "" };
    let name = format!("{prefix}{name}");

    let is_plain = |letter: char| letter.is_alphanumeric() || "-_./:".contains(letter);
    if name.chars().all(is_plain) {
        name
    } else if is_for_windows {
        format!("\"{name}\"")
    } else {
        format!("'{}'", name.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::quoted;

    #[test]
    fn a_name_is_quoted_only_if_a_shell_would_change_it() {
        assert_eq!(quoted("plans/a-1.json", false), "plans/a-1.json");
        assert_eq!(quoted("-a.json", false), "./-a.json");
        assert_eq!(quoted("Jo's $plan", false), r"'Jo'\''s $plan'");
        assert_eq!(quoted("C:/Jo's plan", true), "\"C:/Jo's plan\"");
    }
}
