//! The program's own help. Clap cannot group commands, or list fewer of them for `-h`.

use clap::{Command, Subcommand};

use super::AuthoringCommand;
use crate::report::layout::{WIDTH, hanging};

/// The commands that `-h` explains. It only names the others.
const MAIN: [&str; 9] = [
    "run", "list", "book", "hint", "solution", "reset", "replay", "quiz", "update",
];

/// The headings under which the commands are listed.
const AUDIENCES: [&str; 3] = ["For readers", "For authors", "For instructors"];

/// Gives the program the text of `-h`, or else that of `--help`.
pub fn with_help(mut program: Command, is_short: bool) -> Command {
    program.build();
    let style = *program.get_styles().get_header();
    let mut lines = vec![format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{style}Commands:{style:#}"
    )];
    for audience in AUDIENCES {
        let mut named = Vec::new();
        if is_short && audience == AUDIENCES[0] {
            lines.push("  (none)       Grade the current exercise whenever you save".to_owned());
        }
        lines.extend((!is_short).then(|| format!("\n {audience}")));
        for command in program.get_subcommands() {
            let (name, about) = (
                command.get_name(),
                command
                    .get_about()
                    .map(ToString::to_string)
                    .unwrap_or_default(),
            );
            if audience_of(name) != audience {
                continue;
            }

            if is_short && !MAIN.contains(&name) {
                named.push(name);
            } else {
                // The heading already names the audience.
                let about = about.trim_start_matches(&format!("{audience}: "));
                lines.extend(entry(name, &story::words::capitalized(about)));
            }
        }
        if is_short {
            let label = if audience == AUDIENCES[0] {
                "More"
            } else {
                audience
            };
            lines.extend(hanging(
                &format!("{label}: "),
                "  ",
                &named.join(", "),
                WIDTH,
            ));
        }
    }
    lines.push(match is_short {
        true => "`--help` explains all commands and options, and `help COMMAND` explains one."
            .to_owned(),
        false => format!("\n{style}Options:{style:#}\n{{options}}{{after-help}}"),
    });
    program.help_template(lines.join("\n"))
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
