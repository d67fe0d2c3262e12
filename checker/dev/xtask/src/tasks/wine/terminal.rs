//! A Windows program in a terminal.

use super::prefix::Prefix;
use crate::commands::succeeds;
use anyhow::{Result, ensure};
use std::thread;
use std::time::{Duration, Instant};
use tempfile::TempDir;
use xshell::{Cmd, Shell, cmd};

/// A command may first have to build the libraries again.
const PATIENCE: Duration = Duration::from_secs(900);

/// A tmux server of its own, with one program. Dropping it closes the terminal.
pub struct Terminal<'a> {
    shell: &'a Shell,
    folder: TempDir,
}

impl<'a> Terminal<'a> {
    /// Starts a command in the shell's folder. The terminal is wide, because Wine's console cuts lines that have colors.
    pub fn open(shell: &'a Shell, prefix: &Prefix<'a>, line: &str) -> Result<Terminal<'a>> {
        let folder = tempfile::tempdir()?;
        let terminal = Terminal { shell, folder };
        let script = format!("wine {line}; echo \"exit code $?\"; sleep infinity");
        let start = terminal.tmux("new-session -d -x 250 -y 50").arg(script);
        prefix.configure(start).run()?;
        Ok(terminal)
    }

    pub fn screen(&self) -> Result<String> {
        Ok(self.tmux("capture-pane -p").read()?)
    }

    pub fn press(&self, keys: &str) -> Result<()> {
        Ok(self.tmux("send-keys -l").arg(keys).run()?)
    }

    pub fn wait_for(&self, text: &str) -> Result<()> {
        self.wait_until(&format!("`{text}`"), || Ok(self.screen()?.contains(text)))
    }

    /// Fails if the program ends first.
    pub fn wait_until(&self, what: &str, holds: impl Fn() -> Result<bool>) -> Result<()> {
        let start = Instant::now();
        loop {
            let screen = self.screen()?;
            if holds()? {
                return Ok(());
            }
            ensure!(
                start.elapsed() < PATIENCE && !screen.contains("exit code"),
                "waited in vain for {what}. The screen shows:\n{screen}"
            );
            thread::sleep(Duration::from_millis(300));
        }
    }

    /// Presses `q`, and expects the program to succeed.
    pub fn quit(&self) -> Result<()> {
        self.press("q")?;
        self.wait_for("exit code 0")
    }

    fn tmux(&self, words: &str) -> Cmd<'a> {
        let socket = self.folder.path().join("socket");
        let tmux = cmd!(self.shell, "tmux -u -f /dev/null -S {socket}");
        tmux.args(words.split(' ')).quiet()
    }
}

impl Drop for Terminal<'_> {
    fn drop(&mut self) {
        succeeds(self.tmux("kill-server"));
    }
}
