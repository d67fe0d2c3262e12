//! A verdict as plain text, for people who run a suite without the checker.

use std::fmt;

use crate::list::first_items;
use crate::record::{Cause, Difference, Place, Run, Story, Verdict};
use crate::trace::Trace;

const NOT_DETERMINISTIC_ADVICE: &str = "  \
  The usual causes are acting in the order of a `HashMap` or `HashSet`, a real
  clock, random numbers that are not from `ctx.random()`, and `static` state.
  A map or set inside a message is fine; a list or bytes made from one are not.

  If the cause is in a crate that you cannot change, remove it in the node that
  wraps the crate: sort what it returns before you send or answer it, and give
  it the time from `ctx.now()` and a seed from `ctx.random()`.";

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Passed => f.write_str("passed"),
            Verdict::Broken(story) | Verdict::Storm(story) => write!(f, "{story}"),
            Verdict::Crashed(story) if story.trace.as_ref().is_some_and(Trace::ends_in_check) => {
                write!(
                    f,
                    "the test panicked, outside the nodes' callbacks\n\n{story}"
                )
            }
            Verdict::Crashed(story) => write!(f, "the code panicked\n\n{story}"),
            Verdict::NotImplemented(Place { file, line, text }) => {
                write!(f, "not implemented yet: {text}\n  {file}:{line}")
            }
            Verdict::NotDeterministic(Difference {
                run,
                first,
                second,
                cause,
            }) => {
                writeln!(f, "not deterministic: two runs of {run} differ\n")?;
                let pairs = first.chars().zip(second.chars());
                let same = pairs.take_while(|(one, other)| one == other).count();
                write_field(f, "First", first, None)?;
                write_field(f, "Second", second, (first != second).then_some(same))?;
                if let Some(Cause { callback, with }) = cause {
                    write_field(f, "In", &format!("{callback}({with})"), None)?;
                }
                write!(f, "\n{NOT_DETERMINISTIC_ADVICE}")
            }
            Verdict::SuiteFault(text) => write!(f, "the suite is at fault: {text}"),
            Verdict::UnfitPlan(text) => write!(f, "the saved plan cannot be replayed: {text}"),
        }
    }
}

/// Writes a text beside its label in 80 columns, with a caret below the character that is `marked`.
fn write_field(
    f: &mut fmt::Formatter<'_>,
    mut label: &str,
    text: &str,
    mut marked: Option<usize>,
) -> fmt::Result {
    const ROOM: usize = 68;
    // A line ends after the word that reaches this column, so two texts break alike up to their difference.
    const FULL: usize = 54;

    let mut letters = text.chars().peekable();
    while letters.peek().is_some() {
        let mut line = String::new();
        for (column, letter) in letters.by_ref().take(ROOM).enumerate() {
            line.push(letter);
            if letter == ' ' && column >= FULL {
                break;
            }
        }
        writeln!(f, "  {:10}{}", std::mem::take(&mut label), line.trim_end())?;

        let length = line.chars().count();
        if let Some(column) = marked.take_if(|it| *it < length || letters.peek().is_none()) {
            writeln!(f, "            {:column$}^", "")?;
        }
        marked = marked.map(|it| it - length);
    }
    Ok(())
}

fn write_list(f: &mut fmt::Formatter<'_>, items: &[String], noun: &str) -> fmt::Result {
    let (listed, others) = first_items(items);
    for item in listed {
        writeln!(f, "    - {item}")?;
    }
    if others > 0 {
        writeln!(
            f,
            "    - and so on; the plan has every {noun} ({} in all)",
            items.len()
        )?;
    }
    Ok(())
}

impl fmt::Display for Story {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut label = "Promise";
        if let Some(trace) = &self.trace
            && let Some(assertion) = trace.broken_assertion()
        {
            if assertion.ends_run {
                label = "Assertion";
            } else {
                writeln!(f, "  Assertion {}, but:", assertion.demand())?;
                for line in assertion.account(&trace.nodes).lines() {
                    writeln!(f, "            {line}")?;
                }
            }
        }

        writeln!(f, "  {label:10}{}", self.promise)?;
        let mut lines = self.broken.lines();
        writeln!(f, "  Broken    {}", lines.next().unwrap_or_default())?;
        for line in lines {
            writeln!(f, "            {line}")?;
        }
        if let Some(place) = &self.place {
            writeln!(f, "            {}:{}", place.file, place.line)?;
        }
        match self.run {
            Run::Answer => {}
            Run::Written => writeln!(f, "\n  The plan:")?,
            _ if self.run == Run::Example => writeln!(
                f,
                "\n  No single run shows this. A short one, as an example:"
            )?,
            _ if self.chart().is_some() && self.faults.is_empty() => {}
            _ if self.chart().is_some() => writeln!(f, "\n  In this run:")?,
            _ => writeln!(f, "\n  Enough to break it:")?,
        }
        write_list(f, &self.faults, "fault")?;
        write_list(f, &self.operations, &self.operation_noun)?;
        if !self.diagram.is_empty() {
            writeln!(f)?;
        }
        for line in &self.diagram {
            writeln!(f, "    {line}")?;
        }
        Ok(())
    }
}
