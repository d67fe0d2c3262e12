//! The program's own help. Clap cannot group commands, or list fewer of them for `--help`.

use clap::{Command, Subcommand};
use story::words::capitalized;

use super::AuthoringCommand;
use crate::report::layout::{WIDTH, hanging};

/// The commands that `--help` explains. It only names the others.
const MAIN: [&str; 9] = [
    "run", "list", "book", "hint", "solution", "reset", "replay", "quiz", "update",
];

/// The headings under which the commands are listed.
const AUDIENCES: [&str; 3] = ["For readers", "For authors", "For instructors"];

const LAST_LINES: &str = "\
Options: --plain (for a screen reader), --color WHEN, --version
`help` explains all commands and options, and `help COMMAND` explains one.";

/// Gives the program the text of `-h` and `--help`, which fits a screen.
pub fn with_summary(mut program: Command) -> Command {
    program.build();
    let mut lines = vec![beginning(&program)];
    lines.extend(entry(
        "(none)",
        "Grade the current exercise whenever you save",
    ));

    let (mut more, mut teaching) = (Vec::new(), Vec::new());
    for command in program.get_subcommands() {
        match command.get_name() {
            "help" => {}
            name if MAIN.contains(&name) => lines.extend(entry(name, &about(command))),
            name if audience_of(name) == AUDIENCES[0] => more.push(name),
            name => teaching.push(name),
        }
    }
    for (label, names) in [
        ("More: ", more),
        ("For authors and instructors: ", teaching),
    ] {
        lines.extend(hanging(label, "  ", &names.join(", "), WIDTH));
    }

    lines.push(LAST_LINES.to_owned());
    program.long_about(None).help_template(lines.join("\n"))
}

/// Gives the program the text of `help`, which explains everything.
pub fn with_manual(mut program: Command) -> Command {
    program.build();
    let mut lines = vec![beginning(&program)];
    for audience in AUDIENCES {
        lines.push(format!("\n {audience}"));
        for command in program.get_subcommands() {
            if audience_of(command.get_name()) == audience {
                // The heading already names the audience.
                let about = about(command);
                let about = about.trim_start_matches(&format!("{audience}: "));
                lines.extend(entry(command.get_name(), &capitalized(about)));
            }
        }
    }

    let style = *program.get_styles().get_header();
    lines.push(format!(
        "\n{style}Options:{style:#}\n{{options}}{{after-help}}"
    ));
    program.help_template(lines.join("\n"))
}

fn beginning(program: &Command) -> String {
    let style = *program.get_styles().get_header();
    format!("{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{style}Commands:{style:#}")
}

fn about(command: &Command) -> String {
    let about = command.get_about();
    about.map(ToString::to_string).unwrap_or_default()
}

fn audience_of(command: &str) -> &'static str {
    let [readers, authors, instructors] = AUDIENCES;
    if AuthoringCommand::has_subcommand(command) {
        authors
    } else if command == "grade" {
        instructors
    } else {
        readers
    }
}

fn entry(name: &str, about: &str) -> Vec<String> {
    let label = format!("  {name:13}");
    hanging(&label, &" ".repeat(label.len()), about, WIDTH)
}
