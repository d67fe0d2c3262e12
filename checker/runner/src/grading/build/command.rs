//! A call of the compiler that cargo has printed, and that can be repeated without cargo.

use std::path::Path;
use std::process::Command;

/// The words of the command with which `cargo --verbose` compiled the crate that has this dep-info file. `None` if that
/// crate was up to date, and on Windows, where cargo quotes differently.
pub fn find(cargo_stderr: &str, dep_info: &Path) -> Option<Vec<String>> {
    let (_, hash) = dep_info.file_stem()?.to_str()?.rsplit_once('-')?;
    let option = format!(" extra-filename=-{hash} ");
    let line = cargo_stderr.lines().find(|line| line.contains(&option))?;
    let line = line
        .trim_start()
        .strip_prefix("Running `")?
        .strip_suffix('`')?;
    cfg!(unix).then(|| split(line))
}

/// Splits a command at its spaces, except those in single quotes or after a backslash.
fn split(line: &str) -> Vec<String> {
    let (mut words, mut word, mut is_quoted) = (Vec::new(), String::new(), false);
    let mut characters = line.chars();
    while let Some(character) = characters.next() {
        match (character, is_quoted) {
            ('\'', _) => is_quoted = !is_quoted,
            ('\\', false) => word.extend(characters.next()),
            (' ', false) => words.push(std::mem::take(&mut word)),
            _ => word.push(character),
        }
    }
    words.push(word);
    words
}

/// The same command, but it writes to `folder`, and prefers the libraries there. Cargo's own files stay as cargo left them.
pub fn redirected(words: &[String], folder: &Path, color: bool) -> Option<Command> {
    let mut command = Command::new(words.first()?);
    for pair in words.windows(2) {
        let word = &pair[1];
        match (pair[0].as_str(), word.split_once('=')) {
            ("--out-dir", _) => command.arg(folder),
            ("--extern", Some((name, file))) => {
                let rebuilt = folder.join(Path::new(file).file_name()?);
                let file = if rebuilt.exists() {
                    rebuilt.to_str()?
                } else {
                    file
                };
                command.arg(format!("{name}={file}"))
            }
            (_, Some(("--json", _))) => {
                command.args(color.then_some("--json=diagnostic-rendered-ansi"))
            }
            _ => command.arg(word),
        };
    }
    Some(command)
}

#[cfg(test)]
mod tests {
    #[test]
    fn quoted_words_are_read_as_a_shell_would() {
        let words = super::split(r#"rustc 'cfg(a, "b")' '/Jo'\''s files'\!'/a\b' ''"#);
        assert_eq!(words, ["rustc", r#"cfg(a, "b")"#, r"/Jo's files!/a\b", ""]);
    }
}
