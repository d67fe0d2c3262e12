//! Opens files in the reader's default program for them.

pub(crate) mod picture;

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{env, io, thread};

/// The result of opening a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Opened {
    /// A program was started.
    Yes,
    /// There is no display.
    NoDisplay,
    /// No program could be started.
    No(String),
}

/// Opens a file or an address with a program that `BROWSER` names, or else with the default one if there is a display.
pub fn open(file: &Path) -> Opened {
    let mut failure = Opened::NoDisplay;
    for browser in browsers() {
        match start(&browser, &file.to_string_lossy()) {
            Ok(()) => return Opened::Yes,
            Err(error) => failure = Opened::No(format!("`BROWSER` names `{browser}`: {error}")),
        }
    }
    if !has_display() {
        return failure;
    }
    match open::that_detached(file) {
        Ok(()) => Opened::Yes,
        Err(error) => Opened::No(error.to_string()),
    }
}

/// Whether `BROWSER` probably passes addresses on to another machine, as it does in VS Code's containers and SSH sessions.
pub(crate) fn is_browser_remote() -> bool {
    let signs = [
        "SSH_CONNECTION",
        "VSCODE_IPC_HOOK_CLI",
        "REMOTE_CONTAINERS",
        "CODESPACES",
        "WSL_DISTRO_NAME",
    ];
    !browsers().is_empty()
        && (!has_display() || signs.iter().any(|name| env::var_os(name).is_some()))
}

/// The commands in `BROWSER`, which is a list like `PATH`. Text browsers would take over the terminal, and cannot show pictures.
fn browsers() -> Vec<String> {
    const UNUSABLE: [&str; 8] = [
        "",
        "none",
        "elinks",
        "links",
        "links2",
        "lynx",
        "w3m",
        "www-browser",
    ];
    let list = env::var("BROWSER").unwrap_or_default();
    let is_usable = |command: &&str| {
        let program = command
            .split(' ')
            .next()
            .and_then(|it| it.rsplit('/').next());
        !UNUSABLE.contains(&program.unwrap_or_default())
    };
    list.split(if cfg!(windows) { ';' } else { ':' })
        .map(str::trim)
        .filter(is_usable)
        .map(str::to_owned)
        .collect()
}

/// A command is a path, or has arguments. `%s` stands for the address, which is otherwise the last argument.
fn start(browser: &str, address: &str) -> io::Result<()> {
    let words = match Path::new(browser).is_file() {
        true => vec![browser],
        // Every other piece is in quotes.
        false => (0..)
            .zip(browser.split(['"', '\'']))
            .flat_map(|(index, piece)| piece.split(move |it| it == ' ' && index % 2 == 0))
            .collect(),
    };
    let mut words = words
        .iter()
        .filter(|word| !word.is_empty())
        .map(|word| word.replace("%s", address));
    let mut command = Command::new(words.next().unwrap_or_default());
    command
        .args(words)
        .args((!browser.contains("%s")).then_some(address));
    // Ctrl-C in the checker must not close the browser.
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()?;
    let (sender, ended) = mpsc::channel();
    thread::Builder::new().spawn(move || sender.send(child.wait()))?;
    // A browser keeps running, but a command that cannot open one usually fails immediately.
    match ended.recv_timeout(Duration::from_millis(300)) {
        Ok(Ok(status)) if !status.success() => Err(io::Error::other(status.to_string())),
        _ => Ok(()),
    }
}

/// The message for the reader; `name` is the file's name as shown.
pub fn told(opened: &Opened, name: &str) -> String {
    match opened {
        Opened::Yes => format!("Opened {name}"),
        Opened::NoDisplay => {
            format!("No display found. Open this file in a browser:\n{name}")
        }
        Opened::No(why) => {
            format!("Could not start a browser ({why}). Open this file yourself:\n{name}")
        }
    }
}

/// Whether a display server is running. Without one, a text browser would take over the terminal.
#[cfg(all(unix, not(target_os = "macos")))]
fn has_display() -> bool {
    // Under WSL, Windows opens the file.
    ["DISPLAY", "WAYLAND_DISPLAY", "WSL_DISTRO_NAME"]
        .iter()
        .any(|name| env::var_os(name).is_some_and(|value| !value.is_empty()))
}

#[cfg(not(all(unix, not(target_os = "macos"))))]
fn has_display() -> bool {
    true
}
