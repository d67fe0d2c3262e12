//! The reader's terminal, in raw mode while watch mode runs.

use std::io::{self, Write};
use std::panic;
use std::sync::Once;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crossterm::cursor::MoveTo;
use crossterm::event::{self, Event};
use crossterm::style::Print;
use crossterm::terminal::{Clear, ClearType, disable_raw_mode, enable_raw_mode};
use crossterm::{execute, queue};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use super::page::CONTINUED;
use crate::terminal::plain;
use crate::terminal::size;

/// A terminal that delivers single keys instead of lines. Dropping it restores the terminal, and so does a panic.
#[derive(Debug)]
pub struct Terminal {
    /// In plain mode: the page and the footer that were printed last.
    printed: [Vec<String>; 2],
}

impl Terminal {
    /// Switches the terminal of this process to raw mode.
    pub fn borrow() -> io::Result<Terminal> {
        give_back_when_panicking();
        enable_raw_mode()?;
        Ok(Terminal {
            printed: Default::default(),
        })
    }

    /// Makes the terminal announce its unread keys again, as it does whenever its mode is set.
    pub fn announce_keys(&self) {
        #[cfg(unix)]
        {
            use rustix::termios::{OptionalActions, tcgetattr, tcsetattr};
            // If this fails, a key waits for the next one.
            let _ = tcgetattr(io::stdin())
                .and_then(|mode| tcsetattr(io::stdin(), OptionalActions::Now, &mode));
        }
    }

    /// Replaces the contents of the screen with `lines`, which must fit, and leaves the cursor in the last. The scrollback is kept.
    pub fn draw(&mut self, lines: &[String]) -> io::Result<()> {
        // In one write, and line by line: clearing the whole screen flickers, and fills the scrollback of some terminals.
        let mut frame = Vec::new();
        let mut row = 0;
        // Only a line that the terminal has wrapped itself is copied as one.
        for pieces in lines.chunk_by(|line, _| line.ends_with(CONTINUED)) {
            let next = row + pieces.len() as u16;
            for covered in (row..next).rev() {
                queue!(frame, MoveTo(0, covered), Clear(ClearType::CurrentLine))?;
            }
            queue!(frame, Print(pieces.concat().replace(CONTINUED, "")))?;
            row = next;
        }
        let mut out = io::stdout().lock();
        out.write_all(&frame)?;
        out.flush()
    }

    /// For plain mode: prints a page and its footer, each only if it has changed.
    pub(super) fn append(&mut self, parts: [Vec<String>; 2]) -> io::Result<()> {
        for (part, printed) in parts.into_iter().zip(&mut self.printed) {
            if part != *printed && !part.is_empty() {
                write!(
                    plain::Stdout,
                    "\r\n{}\r\n",
                    part.join("\r\n").replace(&format!("{CONTINUED}\r\n"), "")
                )?;
            }
            *printed = part;
        }
        Ok(())
    }

    /// Restores the terminal for as long as another program needs it.
    pub(super) fn lend<T>(&mut self, program: impl FnOnce() -> T) -> io::Result<T> {
        self.show("")?;
        give_back();
        let result = program();
        enable_raw_mode().map(|()| result)
    }

    /// Stops this job, as Ctrl-Z does outside raw mode, and returns when the shell continues it.
    pub(super) fn suspend(&mut self) -> io::Result<()> {
        #[cfg(unix)]
        self.lend(|| rustix::process::kill_current_process_group(rustix::process::Signal::TSTP))??;
        Ok(())
    }

    /// Replaces the contents of the screen with `text`, which may scroll.
    pub fn show(&mut self, text: &str) -> io::Result<()> {
        if plain::is_on() {
            return self.append([text.lines().map(str::to_owned).collect(), Vec::new()]);
        }
        // In raw mode, a line feed moves the cursor down but not to the start of the line.
        let text = text.replace('\n', "\r\n");
        execute!(
            io::stdout(),
            Clear(ClearType::All),
            MoveTo(0, 0),
            Print(text)
        )
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        give_back();
        // The shell's prompt starts on a new line.
        let _ = execute!(io::stdout(), Print("\n"));
    }
}

/// The reader's input.
pub struct Inputs {
    events: UnboundedReceiver<Event>,
    reader: JoinHandle<()>,
}

/// How often the thread that reads keys checks whether it should stop.
const TURN: Duration = Duration::from_millis(100);

impl Inputs {
    /// Starts reading.
    pub fn start() -> Inputs {
        let (sender, events) = unbounded_channel();
        let reader = thread::spawn(move || {
            // Of a key and a resize that are ready at the same time, crossterm overlooks one. So this loop compares sizes
            // itself, and `Terminal::announce_keys` follows a resize.
            let mut known = size();
            while !sender.is_closed()
                && let Ok(is_ready) = event::poll(TURN)
            {
                let input = match is_ready.then(event::read) {
                    Some(Ok(input)) => input,
                    Some(Err(_)) => break,
                    None if size() != known => Event::Resize(0, 0),
                    None => continue,
                };
                if matches!(input, Event::Resize(..)) {
                    known = size();
                }
                if sender.send(input).is_err() {
                    break;
                }
            }
        });
        Inputs { events, reader }
    }

    /// The next input; `None` when the terminal is closed.
    pub async fn recv(&mut self) -> Option<Event> {
        self.events.recv().await
    }

    /// Stops reading, so that a prompt or an editor gets every key.
    pub fn stop(self) {
        drop(self.events);
        // A thread that has panicked reads nothing either.
        let _ = self.reader.join();
    }
}

fn give_back() {
    // If this fails, there is no way to report it.
    let _ = disable_raw_mode();
}

/// Restores the terminal before a panic prints its message: in raw mode, the lines would come out as a staircase.
fn give_back_when_panicking() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let before = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            give_back();
            before(info);
        }));
    });
}
