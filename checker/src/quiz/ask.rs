//! Asks questions line by line, in the same way at a terminal, over a pipe and for a screen reader.

use std::collections::BTreeSet;
use std::env;
use std::io::{self, BufRead, BufReader, IsTerminal, Write};

use colored::Colorize;

use crate::terminal::plain;

use super::layout::spaced;
use super::schedule::Standing;
use super::select::Asked;
use crate::terminal::markdown::{code, hanging, lines};
use crate::terminal::{Keyboard, typed};
use course::error::{Error, Result};
use course::quiz::grade::{self, Answer, DOES_NOT_COMPILE, Doubt, Input, Judgment, Verdict};
use course::quiz::model::{Choice, Kind, ProgramResult, Question, Right};
use course::quiz::stamp;

/// The maximum width of texts, in columns.
pub const WIDEST: usize = 80;
/// The minimum width.
pub const NARROWEST: usize = 30;
/// The height of a screen whose size is unknown.
const USUAL_ROWS: usize = 24;
/// After this many questions, a person is offered a stop.
pub(crate) const ROUND: usize = 10;
/// How much of a typed line to keep, in bytes.
const LONGEST: usize = 4 * 1024;

/// The input and output of a session.
pub struct Desk<'d> {
    /// The source of answers.
    pub input: &'d mut dyn BufRead,
    /// The output for everything that is shown.
    pub out: &'d mut dyn Write,
    /// Who answers.
    pub reader: Reader,
    /// The width, in columns.
    pub width: usize,
}

/// Tells the story of a question in at most this many lines.
pub type Abridge<'a> = &'a dyn Fn(&Question, usize) -> Vec<String>;

/// What a person types to see a story that was abridged.
const WHOLE: &str = "w";

const CHANGED: &str = "This question has changed since you answered it, so it counts as new.";

/// Who answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// A person at a terminal. The terminal shows what is typed, and the person needs time to read.
    Person,
    /// A pipe or a file.
    Pipe,
}

impl Reader {
    /// Who answers on standard input.
    pub fn detect() -> Reader {
        match io::stdin().is_terminal() && io::stdout().is_terminal() {
            true => Reader::Person,
            false => Reader::Pipe,
        }
    }
}

/// Holds a dialog on standard input and output.
pub fn at_desk<T>(dialog: impl FnOnce(&mut Desk) -> T) -> T {
    dialog(&mut Desk {
        input: &mut BufReader::new(Keyboard),
        out: &mut plain::Stdout,
        reader: Reader::detect(),
        width: width(),
    })
}

/// The columns of the terminal, limited to a readable width.
pub fn width() -> usize {
    let columns = match io::stdout().is_terminal() {
        true => crossterm::terminal::size().map_or(WIDEST, |(columns, _)| usize::from(columns)),
        false => env::var("COLUMNS")
            .ok()
            .and_then(|columns| columns.parse().ok())
            .unwrap_or(WIDEST),
    };
    columns.clamp(NARROWEST, WIDEST)
}

/// The outcome of a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It was answered.
    Answered(Verdict),
    /// It was skipped.
    Skipped,
}

/// How a session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// After the last question.
    Finished,
    /// The reader quit before the last question.
    Quit,
    /// The input ended before the last question.
    EndOfInput,
}

/// The result of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session<'q> {
    /// The questions that were reached, with their outcomes.
    pub outcomes: Vec<(&'q Question, Outcome)>,
    /// How it ended.
    pub end: End,
}

/// Asks the questions in order. Each verdict is passed to `save` before it is shown. With `abridge`, a person gets each
/// question on one screen.
/// A question's `note` is shown above it.
///
/// # Errors
/// If nothing can be read or written, or if `save` fails.
pub fn ask<'q>(
    questions: &[Asked<'q>],
    note: &dyn Fn(&Question) -> Option<String>,
    seed: u64,
    desk: &mut Desk,
    abridge: Option<Abridge>,
    save: &mut dyn FnMut(&Question, Verdict) -> Result<()>,
) -> Result<Session<'q>> {
    let mut session = Session {
        outcomes: Vec::new(),
        end: End::Finished,
    };
    for (index, asked) in questions.iter().enumerate() {
        if index > 0 {
            writeln!(desk.out)?;
        }
        let mut heading = vec![desk.title(index + 1, questions.len(), &asked.quiz.title)];
        heading.extend(note(asked.question).map(|note| lines(&note, desk.width)));
        if asked.standing == Standing::Changed {
            heading.push(lines(CHANGED, desk.width));
        }
        let outcome = match desk.question(heading, asked.question, seed, abridge, save)? {
            Step::Outcome(outcome) => outcome,
            Step::End(end) => {
                session.end = end;
                return Ok(session);
            }
        };
        session.outcomes.push((asked.question, outcome));
        let left = questions.len() - (index + 1);
        if let Some(end) = desk.pause(&session.outcomes, left)? {
            session.end = end;
            return Ok(session);
        }
    }
    Ok(session)
}

/// How to continue after a question.
enum Step {
    Outcome(Outcome),
    End(End),
}

impl Desk<'_> {
    fn title(&self, number: usize, of: usize, title: &str) -> Vec<String> {
        let text = format!("── Question {number} of {of} · {title} ");
        let text = story::text::fit(&text, self.width);
        let text = text.trim_end();
        let rest = self.width.saturating_sub(text.chars().count() + 1);
        vec![format!("{text} {}", "─".repeat(rest)).bold().to_string()]
    }

    fn question(
        &mut self,
        heading: Vec<Vec<String>>,
        question: &Question,
        seed: u64,
        abridge: Option<Abridge>,
        save: &mut dyn FnMut(&Question, Verdict) -> Result<()>,
    ) -> Result<Step> {
        let shown = match &question.kind {
            Kind::Choice(choices) => choices.shown(seed ^ stamp::number(&question.id)),
            Kind::Short(_) | Kind::Program(_) => Vec::new(),
        };
        let abridge = abridge.filter(|_| self.reader == Reader::Person);
        match abridge {
            Some(abridge) => {
                self.lines(spaced(heading, Vec::new(), self.rows()))?;
                self.abridged(question, &shown, abridge)?;
            }
            None => self.prompt(heading, question, &shown)?,
        }
        loop {
            let Some(line) = self.line(&self.label(&question.kind))? else {
                return Ok(Step::End(End::EndOfInput));
            };
            if let Some(abridge) = abridge.filter(|_| line.trim() == WHOLE) {
                self.lines(abridge(question, usize::MAX))?;
                writeln!(self.out)?;
                self.prompt(Vec::new(), question, &shown)?;
                continue;
            }
            match grade::understand(&question.kind, &line) {
                Input::Quit => return Ok(Step::End(End::Quit)),
                Input::Skip => {
                    writeln!(self.out, "Skipped. You will be asked again.")?;
                    return Ok(Step::Outcome(Outcome::Skipped));
                }
                Input::Hint => match &question.hint {
                    Some(hint) => self.hanging("Hint: ", hint)?,
                    None => self.text("There is no hint for this question.")?,
                },
                Input::Unclear(told) => self.text(&told)?,
                Input::Answer(answer) => {
                    if let Some(judgment) = self.judge(question, &shown, &answer)? {
                        save(question, judgment.verdict())?;
                        self.feedback(question, &shown, &answer, &judgment)?;
                        return Ok(Step::Outcome(Outcome::Answered(judgment.verdict())));
                    }
                }
            }
            writeln!(self.out)?;
        }
    }

    /// The judgment on an answer. `None` if it is unclear, and the reader is to type another.
    fn judge(
        &mut self,
        question: &Question,
        shown: &[&Choice],
        answer: &Answer,
    ) -> Result<Option<Judgment>> {
        match grade::judge_if_clear(question, shown, answer) {
            Ok(judgment) => return Ok(Some(judgment)),
            // A script's next line is meant for the next question, and its next run expects this
            // one to be answered.
            Err(_) if self.reader == Reader::Pipe => {
                return Ok(Some(Judgment::Wrong {
                    chosen: Vec::new(),
                    missed: Vec::new(),
                    why: None,
                }));
            }
            Err(Doubt::Ambiguous(advice)) => self.text(&advice)?,
            Err(_) => self.text("Type a number, or ?, s or q.")?,
        }
        Ok(None)
    }

    /// The prompt comes after the drawing or the program, so that it stays on the screen with the
    /// choices even if they scroll away.
    fn prompt(
        &mut self,
        heading: Vec<Vec<String>>,
        question: &Question,
        shown: &[&Choice],
    ) -> Result<()> {
        let mut body = Vec::new();
        if let Some(setting) = &question.setting {
            body.push(lines(setting, self.width));
        }
        if let Some(recording) = &question.recording {
            body.push(code(&recording.diagram.join("\n")));
        }
        if let Kind::Program(program) = &question.kind {
            body.push(code(&program.source));
        }
        body.push(lines(&question.prompt, self.width));
        body.push(self.choices(shown));
        self.lines(spaced(heading, body, self.rows()))
    }

    fn rows(&self) -> usize {
        match self.reader {
            Reader::Person => crate::terminal::size().1,
            Reader::Pipe => USUAL_ROWS,
        }
    }

    /// Shows a question so that the screen also holds the line for its answer.
    fn abridged(&mut self, question: &Question, shown: &[&Choice], abridge: Abridge) -> Result<()> {
        let prompt = question.prompt.lines().next().unwrap_or_default();
        let prompt = lines(
            &format!("**{prompt}** ({WHOLE} shows the whole story)"),
            self.width,
        );
        let below = [prompt, self.choices(shown)].concat();
        self.lines(abridge(
            question,
            self.rows().saturating_sub(below.len() + 1).max(3),
        ))?;
        self.lines(below)
    }

    fn choices(&self, shown: &[&Choice]) -> Vec<String> {
        let digits = shown.len().to_string().len();
        let choice = |(index, choice): (usize, &&Choice)| {
            let label = format!("  {:>digits$}. ", index + 1);
            hanging(
                &label,
                lines(&choice.text, self.width.saturating_sub(label.len())),
            )
        };
        shown.iter().enumerate().flat_map(choice).collect()
    }

    fn feedback(
        &mut self,
        question: &Question,
        shown: &[&Choice],
        answer: &Answer,
        judgment: &Judgment,
    ) -> Result<()> {
        writeln!(self.out)?;
        let Judgment::Wrong {
            chosen,
            missed,
            why,
        } = judgment
        else {
            writeln!(self.out, "{}\n", "✓ Right.".green().bold())?;
            return self.text(&question.explanation);
        };
        let some_are_right = matches!(answer, Answer::Chosen(places)
            if places.len() > chosen.len());
        let verdict = match (some_are_right, chosen.is_empty()) {
            (true, true) => "✗ Not all of them.",
            (true, false) => "✗ Not quite.",
            (false, _) => "✗ Wrong.",
        };
        writeln!(self.out, "{}\n", verdict.red().bold())?;
        for (place, why) in chosen {
            self.hanging(&format!("{} is wrong: ", place + 1), why)?;
            writeln!(self.out)?;
        }
        if let Some(why) = why {
            self.text(why)?;
            writeln!(self.out)?;
        }
        self.right_answer(question, shown, missed)?;
        writeln!(self.out)?;
        self.text(&question.explanation)
    }

    fn right_answer(
        &mut self,
        question: &Question,
        shown: &[&Choice],
        missed: &[usize],
    ) -> Result<()> {
        match &question.kind {
            Kind::Choice(_) => {
                for place in missed {
                    self.hanging(&format!("{} is right: ", place + 1), &shown[*place].text)?;
                }
                // Nothing was missed: the reader chose all the right answers, and wrong ones too.
                if missed.is_empty() {
                    let right: BTreeSet<usize> = (0..shown.len())
                        .filter(|place| shown[*place].is_right())
                        .map(|place| place + 1)
                        .collect();
                    let right: Vec<String> = right.iter().map(usize::to_string).collect();
                    self.text(&format!("Right: {}.", right.join(", ")))?;
                }
            }
            Kind::Short(short) => self.lines(hanging("Right: ", vec![short.answer.clone()]))?,
            Kind::Program(program) => match &program.result {
                ProgramResult::Prints(output) => {
                    writeln!(self.out, "It prints:\n")?;
                    self.lines(code(output))?;
                }
                ProgramResult::DoesNotCompile => {
                    writeln!(self.out, "Right: {DOES_NOT_COMPILE}. It does not compile.")?;
                }
            },
        }
        Ok(())
    }

    /// Lets a person finish reading before the next question scrolls this one off the screen, and
    /// offers a stop after each round.
    fn pause(&mut self, outcomes: &[(&Question, Outcome)], left: usize) -> Result<Option<End>> {
        let ends_round = outcomes.len().is_multiple_of(ROUND);
        let was_answered = matches!(outcomes.last(), Some((_, Outcome::Answered(_))));
        if self.reader == Reader::Pipe || left == 0 || !(ends_round || was_answered) {
            return Ok(None);
        }

        writeln!(self.out)?;
        let label = if ends_round {
            let done = outcomes.len();
            self.text(&format!(
                "**That was {done} questions, with {left} to go. This is a good place to stop.**"
            ))?;
            format!("Enter for {} more, q and Enter to stop: ", left.min(ROUND))
        } else {
            "Enter for the next question, q and Enter to quit: ".to_owned()
        };
        match self.line(&label)? {
            None => Ok(Some(End::EndOfInput)),
            Some(line) if line.trim().eq_ignore_ascii_case("q") => Ok(Some(End::Quit)),
            Some(_) => Ok(None),
        }
    }

    /// Shows a text, wrapped to the width.
    ///
    /// # Errors
    /// If it cannot be written.
    pub fn text(&mut self, markdown: &str) -> Result<()> {
        self.lines(lines(markdown, self.width))
    }

    fn hanging(&mut self, label: &str, markdown: &str) -> Result<()> {
        // Do not indent continuation lines: a long label would leave little room.
        let lines = lines(&format!("{label}{markdown}"), self.width);
        self.lines(lines)
    }

    fn lines(&mut self, lines: Vec<String>) -> Result<()> {
        for line in lines {
            writeln!(self.out, "{line}")?;
        }
        Ok(())
    }

    /// Asks for a line; `None` at the end of the input. Input from a pipe is printed as if it had been typed.
    ///
    /// # Errors
    /// If nothing can be read or written.
    pub fn line(&mut self, label: &str) -> Result<Option<String>> {
        write!(self.out, "{label}")?;
        self.out.flush()?;
        let mut line = read_line(self.input)?;
        if self.reader == Reader::Person {
            line = line.map(|line| typed::without_escapes(&line));
        }
        match (&line, self.reader) {
            (None, _) => writeln!(self.out)?,
            (Some(line), Reader::Pipe) => {
                let shown: String = line
                    .chars()
                    .take(WIDEST)
                    .filter(|char| !char.is_control())
                    .collect();
                writeln!(self.out, "{shown}")?;
            }
            (Some(_), Reader::Person) => {}
        }
        Ok(line)
    }

    /// The prompt for an answer. By now, the line that explains the keys may have scrolled away.
    fn label(&self, kind: &Kind) -> String {
        let wanted = match kind {
            Kind::Choice(choices) => match choices.right {
                Right::One => format!("One answer, 1-{}", choices.all.len()),
                Right::AllThatApply => format!("All that apply, 1-{}", choices.all.len()),
            },
            Kind::Short(_) | Kind::Program(_) => "Answer".to_owned(),
        };

        let with_way_out = format!("{wanted} (q and Enter to stop): ");
        if self.reader == Reader::Person && with_way_out.len() < self.width {
            with_way_out
        } else {
            format!("{wanted}: ")
        }
    }
}

/// The next line without its line break, cut at [`LONGEST`] bytes; `None` at the end of the input.
fn read_line(input: &mut dyn BufRead) -> Result<Option<String>> {
    let mut line: Vec<u8> = Vec::new();
    let mut any = false;
    loop {
        let buffer = match input.fill_buf() {
            Ok(buffer) => buffer,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => {
                let advice = "Run the command in a terminal, or pipe in one answer per line.";
                let failed = |error| Error::system("read your answer", error, advice);
                return Err(error.downcast().unwrap_or_else(failed));
            }
        };
        if buffer.is_empty() {
            break;
        }
        any = true;
        let end = buffer.iter().position(|byte| *byte == b'\n');
        let taken = &buffer[..end.unwrap_or(buffer.len())];
        let room = LONGEST.saturating_sub(line.len()).min(taken.len());
        line.extend_from_slice(&taken[..room]);
        let count = end.map_or(buffer.len(), |end| end + 1);
        input.consume(count);
        if end.is_some() {
            break;
        }
    }
    Ok(any.then(|| {
        String::from_utf8_lossy(&line)
            .trim_end_matches('\r')
            .to_owned()
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_read_whatever_is_in_them() {
        let mut input: &[u8] = b"one\r\n\n\xff\nlast";
        let mut next = || read_line(&mut input).unwrap();
        assert_eq!(next().as_deref(), Some("one"));
        assert_eq!(next().as_deref(), Some(""));
        assert_eq!(next().as_deref(), Some("\u{fffd}"));
        assert_eq!(next().as_deref(), Some("last"));
        assert_eq!(next(), None);
    }

    #[test]
    fn of_an_endless_line_only_the_beginning_is_kept() {
        let long = [vec![b'x'; 3 * LONGEST], b"\nnext\n".to_vec()].concat();
        let mut input = io::BufReader::new(&long[..]);
        assert_eq!(
            read_line(&mut input).unwrap().map(|line| line.len()),
            Some(LONGEST)
        );
        assert_eq!(read_line(&mut input).unwrap().as_deref(), Some("next"));
    }
}
