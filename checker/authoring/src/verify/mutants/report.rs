//! Prints what became of the mutants.

use std::io::Write;

use colored::Colorize;

use super::build::Mutant;
use super::design::Design;
use super::grade::{Fate, Probed};
use checker::report::layout::WIDTH;
use course::error::Result;
use course::model::Course;
use runner::grading::story;
use story::text::{count, wrap};

/// The numbers in a row of the table.
pub struct Counts {
    caught: usize,
    /// The mutants that only the deep search fails.
    pub holes: usize,
    survivors: usize,
    unreached: usize,
}

impl Counts {
    /// The counts of an exercise.
    pub fn of(fates: &[(Mutant, Fate)], probed: &[Probed]) -> Counts {
        let number = |is: fn(&Fate) -> bool| fates.iter().filter(|it| is(&it.1)).count();
        Counts {
            caught: number(|fate| matches!(fate, Fate::Caught)),
            holes: number(|fate| matches!(fate, Fate::Hole { .. })),
            survivors: number(|fate| matches!(fate, Fate::Survives { .. } | Fate::TooSlow)),
            unreached: probed
                .iter()
                .flat_map(|it| it.unreached.clone())
                .flatten()
                .count(),
        }
    }

    fn cells(&self) -> [usize; 5] {
        let all = self.caught + self.holes + self.survivors;
        [all, self.caught, self.holes, self.survivors, self.unreached]
    }
}

/// Prints the findings in an exercise, design by design.
///
/// # Errors
/// If the output cannot be written.
pub fn exercise(
    course: &Course,
    designs: &[Design],
    fates: &[(Mutant, Fate)],
    probed: &[Probed],
    out: &mut dyn Write,
) -> Result<()> {
    let exercise = designs[0].variant.exercise;
    writeln!(out, "{}", exercise.id.bold())?;
    for (place, design) in designs.iter().enumerate() {
        let own: Vec<_> = fates.iter().filter(|it| it.0.design == place).collect();
        let caught = own.iter().filter(|it| matches!(it.1, Fate::Caught)).count();
        let (name, all) = (design.variant.name(), count(own.len() as u64, "mutant"));
        writeln!(out, "  {name}: {caught} of {all} caught")?;
        for (Mutant { change, .. }, fate) in own {
            let line = design.lines(change.line, change.line);
            let told = format!("line {line}, {}: {}", change.operator, change.told);
            match fate {
                Fate::Caught => {}
                Fate::TooSlow => item("•".yellow(), &format!("too slow to grade: {told}"), out)?,
                Fate::Survives { .. } => item("•".yellow(), &format!("survives: {told}"), out)?,
                Fate::Hole {
                    found,
                    file,
                    is_inherited,
                } => {
                    let (test, outcome) = (&found.result.test, &found.result.outcome);
                    let how = story(outcome).map_or(outcome.kind().words(), |it| &it.broken);
                    let remark = if *is_inherited { INHERITED } else { "" };
                    item("✗".red(), &format!("hole: {told}\n{how}{remark}"), out)?;
                    let file = exercise.relative(&course.root, file);
                    writeln!(out, "      scenario  {test}")?;
                    writeln!(out, "      secret    {}", found.secret)?;
                    writeln!(out, "      code      {file}")?;
                }
            }
        }
        let lines = probed[place]
            .unreached
            .iter()
            .map(|lines| design.lines(*lines.start(), *lines.end()));
        let lines = lines.collect::<Vec<_>>().join(", ");
        if !lines.is_empty() {
            item("•".yellow(), &format!("unreached lines: {lines}"), out)?;
        }
    }
    let is_cut_short = |it: &&(_, Fate)| matches!(it.1, Fate::Survives { is_cut_short: true });
    let cut_short = fates.iter().filter(is_cut_short).count() as u64;
    if cut_short > 0 {
        let some = count(cut_short, "survivor");
        writeln!(
            out,
            "  The deep search of {some} did not finish one round. Raise `--deep`."
        )?;
    }
    writeln!(out)?;
    Ok(out.flush()?)
}

fn item(mark: colored::ColoredString, text: &str, out: &mut dyn Write) -> Result<()> {
    let lines = wrap(text, WIDTH - 6).join("\n      ");
    Ok(writeln!(out, "    {mark} {lines}")?)
}

/// Prints what to do, and the counts as a table in Markdown.
///
/// # Errors
/// If the output cannot be written.
pub fn summary(rows: &[(&str, Counts)], out: &mut dyn Write) -> Result<()> {
    if rows.iter().any(|(_, counts)| counts.holes > 0) {
        writeln!(out, "{HOLES}\n")?;
    }
    if rows.iter().any(|(_, counts)| counts.survivors > 0) {
        writeln!(out, "{SURVIVORS}\n")?;
    }
    let mut rows: Vec<_> = rows.iter().map(|(id, it)| (*id, it.cells())).collect();
    if rows.len() > 1 {
        let sum = |column| rows.iter().map(|(_, cells)| cells[column]).sum();
        rows.push(("**all**", std::array::from_fn(sum)));
    }
    writeln!(out, "{HEADER}")?;
    for (id, [all, caught, holes, survivors, unreached]) in rows {
        writeln!(
            out,
            "| {id:20} | {all:7} | {caught:6} | {holes:5} | {survivors:7} | {unreached:15} |"
        )?;
    }
    Ok(())
}

const HEADER: &str = "\
| exercise             | mutants | caught | holes | survive | unreached lines |
|----------------------|--------:|-------:|------:|--------:|----------------:|";

const INHERITED: &str = "\nThe design fails this scenario and secret even without the change.";

const HOLES: &str = "\
A hole is wrong code that gets full points. Make a scenario find it on the usual
seeds. To repeat the failure, copy the code to the exercise's `src/lib.rs`, and
run `FAULTLINE_THOROUGH=1 FAULTLINE_SECRET=… cargo test -p EXERCISE SCENARIO`.";

const SURVIVORS: &str = "\
A mutant survives for one of three reasons: it is equivalent (same behavior),
it is allowed (the contract leaves it open), or no scenario can show its bug.
Write a scenario for each of the third kind.";
