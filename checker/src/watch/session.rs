//! The event loop of watch mode. A single thread waits for keys, saves, signals and the grading at the same time.

use std::cell::Cell;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;

use crossterm::event::{Event as Input, KeyCode, KeyEventKind, KeyModifiers};

use super::changes::Changes;
use super::doorbell::Doorbell;
use super::game::Game;
use super::picture::{View, draw};
use super::terminal::{Inputs, Terminal};
use crate::color::Color;
use crate::commands;
use crate::grading::{self, Event, Graded, ScenarioResult, Settings, cancellable};
use crate::opener;
use crate::processes::Interruption;
use crate::progress;
use crate::report::{self, Bar, Next, Report};
use course::error::{Error, Result};
use course::model::{Course, Edition, Exercise};

/// Watches until the reader quits, or asks for a game with the exercise.
///
/// # Errors
/// If the terminal or the progress file cannot be used.
pub async fn run<'c>(
    course: &'c Course,
    color: Color,
    doorbell: &mut Doorbell,
) -> Result<Option<(Game, &'c Exercise)>> {
    let Some(exercise) = progress::read(&course.root)?.current(course) else {
        return Err(Error::Usage(NO_EXERCISE.to_owned()));
    };
    let unusable = |error| {
        Error::system(
            "use the terminal",
            error,
            "Use `cargo checker run` instead.",
        )
    };
    // This must come first: from here on, the terminal is restored however this process ends.
    let mut interruption = Interruption::listen().map_err(unusable)?;
    let terminal = Terminal::borrow().map_err(unusable)?;
    let mut inputs = Inputs::start();
    let mut session = Session::begin(course, exercise, color, terminal)?;
    loop {
        let step = tokio::select! {
            biased;
            input = inputs.recv() => match input {
                Some(input) => session.input(&input)?,
                // The terminal was closed.
                None => Step::Leave,
            },
            () = interruption.next() => Step::Leave,
            Some(game) = doorbell.rings.recv() => Step::Start(game),
            () = session.changes.next() => session.check()?,
            result = finished(&mut session.job) => session.verdict(result)?,
        };
        match step {
            Step::Stay => {}
            Step::Leave => return Ok(None),
            Step::Start(game) => {
                inputs.stop();
                session.terminal.show("")?;
                return Ok(Some((game, session.exercise)));
            }
        }
    }
}

/// Whether to continue.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Step {
    Stay,
    Leave,
    Start(Game),
}

/// A task that runs in the background. Dropping it kills the processes it has started.
type Job<'c> = Pin<Box<dyn Future<Output = Done> + 'c>>;

/// The result of a job.
enum Done {
    /// The exercise was graded.
    Graded(Result<Graded>),
    /// One scenario was run again.
    Replayed(Result<Graded>),
}

struct Session<'c> {
    course: &'c Course,
    exercise: &'c Exercise,
    color: Color,
    terminal: Terminal,
    changes: Changes,
    job: Option<Job<'c>>,
    /// Whether the job is compiling the simulator.
    builds_simulator: Rc<Cell<bool>>,
    /// Whether another check must follow the job.
    is_outdated: bool,
    view: View,
    /// The report on the current contents, once there is a verdict.
    verdict: Option<String>,
    /// The same verdict, as data.
    graded: Option<Graded>,
}

impl<'c> Session<'c> {
    fn begin(
        course: &'c Course,
        exercise: &'c Exercise,
        color: Color,
        terminal: Terminal,
    ) -> Result<Session<'c>> {
        let mut session = Session {
            course,
            exercise,
            color,
            terminal,
            changes: Changes::in_folder(&exercise.folder),
            job: None,
            builds_simulator: Rc::default(),
            is_outdated: false,
            view: View::Checking,
            verdict: None,
            graded: None,
        };
        session.check()?;
        Ok(session)
    }

    /// Cancels the current job and grades the current contents.
    fn check(&mut self) -> Result<Step> {
        // Each save would start the simulator's build over, and with automatic saves it would never end.
        self.is_outdated = self.job.is_some() && self.builds_simulator.get();
        if self.is_outdated {
            return self.show(View::Checking);
        }
        self.verdict = None;
        self.graded = None;
        self.builds_simulator = Rc::default();
        let builds_simulator = Rc::clone(&self.builds_simulator);
        let (course, exercise, settings) = (self.course, self.exercise, self.settings());
        self.job = Some(Box::pin(async move {
            let bar = Bar::new();
            let on_event = |event: Event| {
                if event.starts_the_simulator_build() || matches!(event, Event::Built { .. }) {
                    builds_simulator.set(event.starts_the_simulator_build());
                }
                bar.take_in(&event);
            };
            Done::Graded(cancellable::grade(&course.root, exercise, &settings, &on_event).await)
        }));
        self.show(View::Checking)
    }

    /// Shows the result of a job.
    fn verdict(&mut self, done: Done) -> Result<Step> {
        self.job = None;
        if self.is_outdated {
            return self.check();
        }
        match done {
            Done::Graded(result) => {
                let text = match result {
                    Ok(graded) => {
                        self.remember(&graded)?;
                        let text = self.text(&graded);
                        self.graded = Some(graded);
                        text
                    }
                    Err(error) => format!("{error}\n"),
                };
                self.verdict = Some(text.clone());
                match self.view {
                    View::Checking | View::Verdict(_) => self.show(View::Verdict(text)),
                    // Do not interrupt a reader of a hint; only the line "Checking …" disappears.
                    View::Aside(_) | View::Skip => self.show_again(),
                }
            }
            Done::Replayed(result) => {
                let text = match &result {
                    Ok(graded) => report::replay(&self.report(graded)),
                    Err(error) => format!("{error}\n"),
                };
                self.show(View::Aside(text))
            }
        }
    }

    fn input(&mut self, input: &Input) -> Result<Step> {
        let key = match input {
            Input::Key(key) if key.kind == KeyEventKind::Press => key,
            Input::Resize(..) => return self.show_again(),
            _ => return Ok(Step::Stay),
        };
        // In raw mode, the terminal does not turn Ctrl-C into a signal.
        if key.modifiers.contains(KeyModifiers::CONTROL) {
            return match key.code {
                KeyCode::Char('c' | 'd') => Ok(Step::Leave),
                _ => Ok(Step::Stay),
            };
        }
        match (&self.view, key.code) {
            (_, KeyCode::Char('q')) => Ok(Step::Leave),
            (_, KeyCode::Char('b')) if self.has_passed()? => Ok(Step::Start(Game::Hunt)),
            (_, KeyCode::Char('s')) if self.has_passed()? => Ok(Step::Start(Game::Sabotage)),
            (View::Skip, KeyCode::Char('n')) => self.next(),
            (
                View::Aside(_) | View::Skip,
                KeyCode::Char('h' | 'l' | 'r' | 'o' | 'n') | KeyCode::Enter,
            )
            | (View::Checking | View::Verdict(_), _) => self.command(key.code),
            (View::Aside(_) | View::Skip, _) => self.back(),
        }
    }

    fn command(&mut self, key: KeyCode) -> Result<Step> {
        match key {
            KeyCode::Char('n') if self.has_passed()? => self.next(),
            KeyCode::Char('n') => self.show(View::Skip),
            KeyCode::Char('h') => {
                let hint = commands::open_hint(self.course, self.exercise)?;
                self.show(View::Aside(hint))
            }
            KeyCode::Char('l') => {
                let mut list = Vec::new();
                commands::list(self.course, &mut list)?;
                self.show(View::Aside(String::from_utf8_lossy(&list).into_owned()))
            }
            KeyCode::Char('r') => self.replay(),
            KeyCode::Char('o') => self.open(),
            KeyCode::Enter => self.check(),
            _ => Ok(Step::Stay),
        }
    }

    /// Returns to the verdict, or to waiting for it.
    fn back(&mut self) -> Result<Step> {
        self.show(self.verdict.clone().map_or(View::Checking, View::Verdict))
    }

    /// The failure that the report shows in full.
    fn told(&self) -> Option<&ScenarioResult> {
        match &self.graded {
            Some(Graded::Ran(results)) => grading::told(results),
            _ => None,
        }
    }

    /// Replays the failure that the report shows in full, with its shrunk plan.
    fn replay(&mut self) -> Result<Step> {
        let (course, exercise, mut settings) = (self.course, self.exercise, self.settings());
        let failed = self.told().and_then(|told| {
            let mut scenarios = exercise.scenarios.iter();
            scenarios.find(|scenario| scenario.test == told.test)
        });
        let Some(scenario) = failed else {
            return self.show(View::Aside(NOTHING_TO_REPLAY.to_owned()));
        };
        let plan = grading::saved_plan(&course.root, &exercise.id, &scenario.test);
        settings.plan = plan.exists().then_some(plan);
        self.job = Some(Box::pin(async move {
            let bar = Bar::new();
            let on_event = |event| bar.take_in(&event);
            let scenarios = std::slice::from_ref(scenario);
            let graded = cancellable::grade_scenarios(
                &course.root,
                exercise,
                scenarios,
                &settings,
                &on_event,
            );
            Done::Replayed(graded.await)
        }));
        Ok(Step::Stay)
    }

    /// Opens the picture of the failure that the report shows in full.
    fn open(&mut self) -> Result<Step> {
        let picture = self.told().and_then(|told| told.picture.as_ref());
        let told = picture.map_or(NOTHING_TO_OPEN.to_owned(), |picture| {
            let name = self.exercise.relative(&self.course.root, picture);
            opener::told(&opener::open(picture), &name)
        });
        self.show(View::Aside(told))
    }

    /// Moves to the next exercise, or from the last one to the first that has not passed.
    fn next(&mut self) -> Result<Step> {
        let following = self
            .course
            .exercises()
            .skip_while(|exercise| exercise.id != self.exercise.id)
            .nth(1);
        let next = match following {
            Some(next) => Some(next),
            None => {
                let progress = progress::read(&self.course.root)?;
                self.course
                    .exercises()
                    .find(|exercise| !progress.record(&exercise.id).passed())
            }
        };
        let Some(next) = next else {
            let told = match self.course.edition {
                Edition::Authors => format!("{ALL_PASSED}\n{SOLUTIONS}"),
                Edition::Students => ALL_PASSED.to_owned(),
            };
            return self.show(View::Aside(told));
        };
        progress::update(&self.course.root, |progress| {
            progress.current = Some(next.id.clone())
        })?;
        self.exercise = next;
        self.changes = Changes::in_folder(&next.folder);
        self.check()
    }

    fn has_passed(&self) -> Result<bool> {
        Ok(progress::read(&self.course.root)?
            .record(&self.exercise.id)
            .passed())
    }

    fn remember(&self, graded: &Graded) -> Result<()> {
        if let Graded::Ran(results) = graded {
            let (earned, _) = grading::points(results);
            progress::update(&self.course.root, |progress| {
                progress.attempted(self.exercise, earned)
            })?;
        }
        Ok(())
    }

    fn settings(&self) -> Settings {
        Settings {
            color: self.color.stdout,
            ..Settings::new(&self.course.grading)
        }
    }

    fn text(&self, graded: &Graded) -> String {
        report::text(&self.report(graded)) + &commands::offer(self.course, self.exercise, graded)
    }

    fn report<'r>(&'r self, graded: &'r Graded) -> Report<'r> {
        Report {
            root: &self.course.root,
            exercise: self.exercise,
            graded,
            edition: self.course.edition,
            next: Next::Watching,
        }
    }

    fn show(&mut self, view: View) -> Result<Step> {
        self.view = view;
        self.show_again()
    }

    fn show_again(&mut self) -> Result<Step> {
        let record = progress::read(&self.course.root)?.record(&self.exercise.id);
        let checking = self.job.is_some();
        let text = draw(self.course, self.exercise, &self.view, checking, &record);
        self.terminal.show(&text)?;
        Ok(Step::Stay)
    }
}

/// Waits for the job; without a job, waits forever.
async fn finished(job: &mut Option<Job<'_>>) -> Done {
    match job {
        Some(job) => job.await,
        None => std::future::pending().await,
    }
}

const NO_EXERCISE: &str = "\
this course has no exercises yet
Add one to a chapter's `exercises` in `course.toml`.";

const NOTHING_TO_REPLAY: &str = "\
There is no failure to replay: nothing has failed, or grading is still running.
Press enter to check again.";

const NOTHING_TO_OPEN: &str = "\
No picture to open: no run with nodes has failed, or grading is still running.
Press enter to check again.";

const ALL_PASSED: &str = "You have passed every exercise. Congratulations!";

const SOLUTIONS: &str = "To compare your code with a solution, run `cargo checker solution`.";
