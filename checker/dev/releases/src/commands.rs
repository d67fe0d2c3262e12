//! Lists every command, argument, flag, value and default that the help of a checker offers.

use std::ffi::OsStr;
use std::io;
use std::process::Command;

/// One line for everything that `program` offers.
pub fn list(program: &OsStr) -> io::Result<String> {
    list_command(program, &["checker"])
}

fn list_command(program: &OsStr, words: &[&str]) -> io::Result<String> {
    let mut command = Command::new(program);
    let help = crate::run(
        command
            .args(&words[1..])
            .args(["--help", "--color", "never"]),
        0,
    )?;
    let usage = help.lines().find(|line| line.starts_with("Usage:"));
    let required = usage.unwrap_or_default().matches('<').count();
    let mut offers = vec!["exists".to_owned()];
    offers.extend((1..=required).rev().map(|it| format!("requires {it}")));
    for (index, entry) in entries(&help, "Arguments:").iter().enumerate() {
        offers.extend(described(&format!("argument {}", index + 1), entry));
    }
    for entry in entries(&help, "Options:") {
        let mut flag = entry[0].split("  ").next().unwrap_or_default();
        if let Some((short, long)) = flag.split_once(", ") {
            offers.push(short.to_owned());
            flag = long;
        }
        // Scripts do not depend on the name of a value.
        let unnamed: Vec<&str> = flag.split(['<', '>']).step_by(2).collect();
        offers.extend(described(&unnamed.join("<>").replace("[=<>]", ""), &entry));
    }
    let line = |offer| format!("{}: {offer}\n", words.join(" "));
    let mut text: String = offers.iter().map(line).collect();
    for entry in entries(&help, "Commands:") {
        if let Some(name) = entry[0].split(' ').next().filter(|it| *it != "help") {
            text += &list_command(program, &[words, &[name]].concat())?;
        }
    }
    Ok(text)
}

/// The entries below a heading, each as its trimmed lines.
fn entries<'h>(help: &'h str, heading: &str) -> Vec<Vec<&'h str>> {
    let lines = help.lines().skip_while(|line| *line != heading).skip(1);
    let mut entries: Vec<Vec<&str>> = Vec::new();
    for line in lines.take_while(|line| line.is_empty() || line.starts_with(' ')) {
        let indent = line.find(|it| it != ' ');
        if indent == Some(2) || line.starts_with("      --") {
            entries.push(Vec::new());
        }
        if let Some(entry) = entries.last_mut() {
            entry.push(line.trim());
        }
    }
    entries
}

/// An argument or a flag, followed by its values and its default.
fn described(name: &str, entry: &[&str]) -> Vec<String> {
    let text = entry.join(" ");
    let bracketed = |start| Some(text.split_once(start)?.1.split_once(']')?.0);
    let listed = entry
        .iter()
        .filter_map(|line| line.strip_prefix("- ")?.split(':').next());
    let inline = bracketed("[possible values: ")
        .into_iter()
        .flat_map(|it| it.split(", "));
    let mut offers = vec![name.to_owned()];
    offers.extend(listed.chain(inline).map(|it| format!("{name} takes {it}")));
    offers.extend(bracketed("[default: ").map(|it| format!("{name} defaults to {it}")));
    offers
}
