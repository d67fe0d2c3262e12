//! The checker's commands and flags in the release's README, book and manual still parse.

use std::collections::BTreeSet;
use std::fs;

use checker::cli::Cli;
use clap::{Command, CommandFactory};
use releases::{LAST_RELEASE, files, today, unpack};

use crate::breaks::{ADVICE, BREAKS, upgraded};

const CHECKER: &str = "cargo checker";

/// The text of all files of the release below these paths whose names end like this.
fn released_text(paths: &[&str], ending: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    unpack(LAST_RELEASE, paths, folder.path());
    let names = paths.iter().flat_map(|path| files(LAST_RELEASE, path));
    names
        .filter(|name| name.ends_with(ending))
        .map(|name| fs::read_to_string(folder.path().join(name)).unwrap())
        .collect()
}

fn user_docs() -> String {
    let text = released_text(&["README.md", "book/src", "docs"], ".md");
    upgraded(&text, BREAKS)
}

/// Splits a command as a shell does, and drops a comment, a pipe or a redirection.
fn words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    for (index, part) in line.split('"').enumerate() {
        let is_quoted = index % 2 == 1;
        if is_quoted {
            words.push(part);
        } else {
            words.extend(part.split_whitespace());
        }
    }
    let is_argument = |word: &&str| !word.starts_with(['#', '|', '>', '<', '&']);
    words.into_iter().take_while(is_argument).collect()
}

/// Today's command line, with the flags that clap adds.
fn command_line() -> Command {
    let mut command = Cli::command();
    command.build();
    command
}

fn has_flag(command: &Command, word: &str) -> bool {
    let name = word.trim_start_matches('-').split('=').next();
    command.get_arguments().any(|flag| flag.get_long() == name)
}

fn has_flag_anywhere(command: &Command, word: &str) -> bool {
    let mut subcommands = command.get_subcommands();
    has_flag(command, word) || subcommands.any(|inner| has_flag_anywhere(inner, word))
}

/// Whether these words name one of today's commands, and only flags that it has.
fn is_offered(checker: &Command, words: &[&str]) -> bool {
    let Some(mut command) = checker.find_subcommand(words[0]) else {
        return has_flag(checker, words[0]);
    };
    if let Some(inner) = words.get(1).and_then(|word| command.find_subcommand(word)) {
        command = inner;
    }
    let mut flags = words.iter().filter(|word| word.starts_with("--"));
    flags.all(|flag| has_flag(command, flag))
}

/// The words that can take the place of a command.
fn destinations() -> BTreeSet<String> {
    let course = today();
    let ids = course.exercises().map(|exercise| exercise.id.clone());
    ids.chain(["EXERCISE".to_owned()]).collect()
}

#[test]
fn whole_command_lines_parse() {
    let (docs, destinations) = (user_docs().replace("\\\n", ""), destinations());
    let prompt = format!("$ {CHECKER} ");
    let lines: BTreeSet<&str> = docs
        .lines()
        .filter_map(|line| line.trim_start().strip_prefix(&prompt))
        .collect();
    assert!(lines.len() > 50, "{lines:#?}");

    let mut errors = String::new();
    for line in lines {
        let mut arguments = words(line);
        if arguments
            .first()
            .is_some_and(|first| destinations.contains(*first))
        {
            arguments.remove(0);
        }
        arguments.insert(0, "checker");
        if let Err(error) = Cli::command().try_get_matches_from(arguments)
            && error.use_stderr()
        {
            errors += &format!("{prompt}{line}\n{error}\n");
        }
    }
    assert!(errors.is_empty(), "{errors}{ADVICE}");
}

/// A sentence may leave out arguments, the words `cargo checker`, or even the command.
#[test]
fn commands_and_flags_in_sentences_are_offered() {
    let (docs, destinations, checker) = (user_docs(), destinations(), command_line());
    let spans = docs
        .lines()
        .flat_map(|line| line.split('`').skip(1).step_by(2));

    // A flag on its own may belong to another program, such as git.
    let released_flags = released_text(&["checker/src/cli"], ".rs");
    let was_ours = |flag: &str| {
        let name = flag.trim_start_matches('-');
        released_flags.contains(&format!("pub {}:", name.replace('-', "_")))
            || released_flags.contains(&format!("long = \"{name}\""))
    };

    let mut checked = 0;
    let mut gone = Vec::new();
    for span in BTreeSet::from_iter(spans) {
        let words = words(span);
        let is_there = match words[..] {
            ["cargo", "checker", first, ..] if destinations.contains(first) => continue,
            ["cargo", "checker", _, ..] => is_offered(&checker, &words[2..]),
            [first, _, ..] if checker.find_subcommand(first).is_some() => {
                is_offered(&checker, &words)
            }
            [flag, ..] if flag.starts_with("--") && was_ours(flag) => {
                has_flag_anywhere(&checker, flag)
            }
            _ => continue,
        };
        checked += 1;
        if !is_there {
            gone.push(span);
        }
    }
    assert!(checked > 100, "only {checked} commands were found");
    assert!(gone.is_empty(), "{gone:#?}\n{ADVICE}");
}
