//! Lets the picture of a failure start `play`. A page cannot start a program, so it asks watch mode to.

use std::io::Write;
use std::net::TcpStream;
use std::path::Path;

use runner::grading::fresh_secret;
use tempfile::TempPath;
use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::game::Game;
use crate::http::{self, Request};

/// Listens on the loopback interface, for requests that know a secret.
pub struct PlayRequests {
    pub games: Receiver<Game>,
    _address_file: Option<TempPath>,
}

impl PlayRequests {
    /// If no port can be opened, no request ever arrives, and pictures show a command instead.
    pub fn listen(root: &Path) -> PlayRequests {
        let (sender, games) = channel(1);
        let _address_file =
            serve(sender).and_then(|url| http::publish_address(root, "watch", &url));
        PlayRequests {
            games,
            _address_file,
        }
    }
}

/// Returns the address for requests.
fn serve(games: Sender<Game>) -> Option<String> {
    let listener = http::bind(0).ok()?;
    let prefix = format!("/{}/", fresh_secret().ok()?);
    let url = format!("http://{}{prefix}", listener.local_addr().ok()?);
    let handle = move |mut stream: &TcpStream| {
        let Some(game) = read(stream, &prefix) else {
            return Ok(());
        };
        let _ = games.try_send(game);
        // Not `http::respond`: the picture has another origin, so a browser may block a response with `nosniff`.
        stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n")
    };
    http::serve(listener, handle).ok()?;
    Some(url)
}

/// Reads a request for `/SECRET/EXERCISE/SCENARIO/TIME`.
fn read(stream: &TcpStream, prefix: &str) -> Option<Game> {
    let request = Request::read(stream).filter(|request| request.method == "POST")?;
    let mut parts = request.target.strip_prefix(prefix)?.split('/');
    Some(Game::Network {
        exercise: parts.next()?.to_owned(),
        scenario: parts.next()?.to_owned(),
        at: parts.next()?.parse().ok()?,
    })
}
