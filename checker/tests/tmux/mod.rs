//! The checker in a tmux server of its own. Tests wait for something to be on the screen; the deadline only keeps a
//! failure from hanging.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

const DEADLINE: Duration = Duration::from_secs(120);

pub struct Tmux {
    socket: PathBuf,
}

impl Tmux {
    /// Starts watch mode in `root`, with these variables. When it ends, the screen shows its exit code.
    pub fn watch(root: &Path, variables: &[&str]) -> Tmux {
        let tmux = Tmux {
            socket: root.join("tmux"),
        };
        let (root, checker) = (root.to_str().unwrap(), env!("CARGO_BIN_EXE_checker"));
        let session = ["new-session", "-d", "-x", "80", "-y", "70", "-c", root];
        let script = "trap : INT; env -u CARGO_TARGET_DIR \"$@\"; echo \"exit code $?\"; read line";
        tmux.run(
            &[
                &session[..],
                &["sh", "-c", script, "sh"],
                variables,
                &[checker],
            ]
            .concat(),
        );
        tmux
    }

    /// Presses keys, as tmux names them. Then waits until the screen ends with `text`, and returns the screen.
    #[track_caller]
    pub fn press(&self, keys: &[&str], text: &str) -> String {
        self.run(&[&["send-keys"], keys].concat());
        let deadline = Instant::now() + DEADLINE;
        loop {
            let screen = self.run(&["capture-pane", "-p"]);
            if screen.ends_with(text) {
                return screen;
            }
            assert!(Instant::now() < deadline, "waited for {text:?}:\n{screen}");
            thread::sleep(Duration::from_millis(20));
        }
    }

    fn run(&self, arguments: &[&str]) -> String {
        let mut tmux = Command::new("tmux");
        tmux.args(["-u", "-f", "/dev/null", "-S"]).arg(&self.socket);
        let output = tmux.args(arguments).output().expect("tmux is installed");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }
}

impl Drop for Tmux {
    fn drop(&mut self) {
        self.run(&["kill-server"]);
    }
}
