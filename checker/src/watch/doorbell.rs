//! Lets the picture of a failure start `play`. A page cannot start a program, so it asks watch mode to.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::Path;
use std::thread;
use std::time::Duration;

use tempfile::TempPath;
use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::game::Game;
use runner::grading;

/// How long a caller may be silent, and how many bytes it may send.
const PATIENCE: Duration = Duration::from_secs(1);
const LIMIT: u64 = 64 * 1024;

/// Listens on the loopback interface, for requests that know a secret.
pub struct Doorbell {
    pub rings: Receiver<Game>,
    _signpost: Option<TempPath>,
}

impl Doorbell {
    /// If no port can be opened, it never rings, and pictures show a command instead.
    pub fn install(root: &Path) -> Doorbell {
        let (bell, rings) = channel(1);
        let _signpost =
            listen(bell).and_then(|url| crate::http::publish_address(root, "watch", &url));
        Doorbell { rings, _signpost }
    }
}

/// Returns the address to ring at.
fn listen(bell: Sender<Game>) -> Option<String> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
    let secret = grading::fresh_secret().ok()?;
    let url = format!("http://{}/{secret}/", listener.local_addr().ok()?);
    let attend = move || {
        for mut stream in listener.incoming().flatten() {
            if let Some(game) = read(&stream, &secret) {
                let _ = bell.try_send(game);
                let _ = stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n");
            }
        }
    };
    thread::Builder::new().spawn(attend).ok()?;
    Some(url)
}

/// Reads a request for `/SECRET/EXERCISE/SCENARIO/TIME`.
fn read(stream: &TcpStream, secret: &str) -> Option<Game> {
    stream.set_read_timeout(Some(PATIENCE)).ok()?;
    let line = BufReader::new(stream.take(LIMIT)).lines().next()?.ok()?;
    let mut parts = line
        .strip_prefix(&format!("POST /{secret}/"))?
        .split(['/', ' ']);
    Some(Game::Network {
        exercise: parts.next()?.to_owned(),
        scenario: parts.next()?.to_owned(),
        at: parts.next()?.parse().ok()?,
    })
}
