//! The results of checks, with one line per check.

use std::io::Write;

use colored::Colorize;

use course::error::{Error, Result};
use course::model::Exercise;
use story::text::wrap;

/// The checks of one exercise.
pub struct Checks<'c> {
    /// The exercise.
    pub exercise: &'c Exercise,
    /// The results, in the order of the checks.
    pub lines: Vec<Line>,
}

/// A check and its result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// What was checked, such as `solution` or `wrong/forgets-sync`.
    pub name: String,
    /// The result.
    pub found: Found,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    /// It passed, with a description of what was found.
    Holds(String),
    /// It failed, with the reasons. A reason can have several lines.
    Fails(Vec<String>),
    /// A generated file is not what this version writes, with the details. This is only a warning, because an upgrade
    /// causes it in exercises that nobody has touched, and no verdict depends on these files.
    Outdated(Vec<String>),
    /// It limits what the exercise can be used for, with the details.
    Warns(Vec<String>),
}

/// A check that passed.
pub fn holds(name: impl Into<String>, what: impl Into<String>) -> Line {
    Line {
        name: name.into(),
        found: Found::Holds(what.into()),
    }
}

/// A check that failed, for one reason.
pub fn failed(name: impl Into<String>, reason: impl Into<String>) -> Line {
    Line {
        name: name.into(),
        found: Found::Fails(vec![reason.into()]),
    }
}

/// A check that passes if there are no reasons against it.
pub fn line(name: impl Into<String>, reasons: Vec<String>, what: impl Into<String>) -> Line {
    let found = if reasons.is_empty() {
        Found::Holds(what.into())
    } else {
        Found::Fails(reasons)
    };
    Line {
        name: name.into(),
        found,
    }
}

/// The reasons in an error that a check returned.
pub fn reasons(error: &Error) -> Vec<String> {
    match error {
        Error::Problems(problems) => problems.iter().map(ToString::to_string).collect(),
        _ => vec![error.to_string()],
    }
}

impl Line {
    /// Whether the check failed.
    pub fn failed(&self) -> bool {
        matches!(self.found, Found::Fails(_))
    }

    /// Turns a failure into a warning about an outdated file, unless `strict` is set.
    pub fn outdated(mut self, strict: bool) -> Line {
        self.found = match self.found {
            Found::Fails(reasons) if !strict => Found::Outdated(reasons),
            other => other,
        };
        self
    }

    /// Why it failed.
    pub fn reasons(&self) -> &[String] {
        match &self.found {
            Found::Holds(_) | Found::Outdated(_) | Found::Warns(_) => &[],
            Found::Fails(reasons) => reasons,
        }
    }
}

const WIDTH: usize = 80;
const INDENT: usize = 6;

impl<'c> Checks<'c> {
    /// No checks yet.
    pub fn of(exercise: &'c Exercise) -> Checks<'c> {
        Checks {
            exercise,
            lines: Vec::new(),
        }
    }

    /// Prints the lines under the exercise's name, followed by an empty line.
    pub fn print(&self, out: &mut dyn Write) -> Result<()> {
        print(&self.exercise.id, &self.lines, out)
    }
}

/// Prints the lines under a title, followed by an empty line.
pub fn print(title: &str, lines: &[Line], out: &mut dyn Write) -> Result<()> {
    writeln!(out, "{}", title.bold())?;
    for line in lines {
        print_line(line, out)?;
    }
    writeln!(out)?;
    Ok(())
}

/// Prints the result of one check.
///
/// # Errors
/// If the output cannot be written.
pub fn print_line(line: &Line, out: &mut dyn Write) -> Result<()> {
    match &line.found {
        Found::Holds(what) => {
            let text = wrap(&format!("{}: {what}", line.name), WIDTH - INDENT);
            writeln!(out, "  {} {}", "✓".green(), text.join("\n      "))?;
        }
        Found::Fails(reasons) => {
            writeln!(out, "  {} {}: failed", "✗".red(), line.name)?;
            for reason in reasons {
                print_reason(reason, out)?;
            }
        }
        Found::Outdated(reasons) | Found::Warns(reasons) => {
            writeln!(out, "  {} {}: warning", "!".yellow(), line.name)?;
            for reason in reasons {
                // The summary tells the author to fix everything that has this mark.
                print_reason(&reason.replace('✗', "!"), out)?;
            }
        }
    }
    Ok(())
}

/// Prints what deserves a look but fails nothing, followed by an empty line. Prints nothing if there are no warnings.
///
/// # Errors
/// If the output cannot be written.
pub fn warn(warnings: impl Iterator<Item = String>, out: &mut dyn Write) -> Result<()> {
    let mut warnings = warnings.peekable();
    if warnings.peek().is_none() {
        return Ok(());
    }
    writeln!(out, "{}", "warnings".bold())?;
    for warning in warnings {
        let text = wrap(&warning, WIDTH - INDENT).join("\n      ");
        writeln!(out, "  {} {text}", "!".yellow())?;
    }
    Ok(writeln!(out)?)
}

/// Wraps a reason, unless it has several lines: then its layout is already final.
fn print_reason(reason: &str, out: &mut dyn Write) -> Result<()> {
    let lines = match reason.contains('\n') {
        true => reason.trim_end().lines().map(str::to_owned).collect(),
        false => wrap(reason, WIDTH - INDENT),
    };
    for line in lines {
        writeln!(out, "{}", format!("      {line}").trim_end())?;
    }
    Ok(())
}
