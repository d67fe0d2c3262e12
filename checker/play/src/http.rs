//! An HTTP server for one reader on this machine.
//!
//! Other machines cannot reach it, because it listens only on the loopback interface. Other users and other web pages can,
//! so every path begins with a secret. A request must also name this very host, which defeats DNS rebinding.
//!
//! It uses threads: with tokio's sockets, cargo would compile tokio and the checker a second time.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;

/// The maximum sizes of the parts of a request, in bytes.
const HEAD_LIMIT: u64 = 64 * 1024;
const BODY_LIMIT: u64 = 16 * 1024 * 1024;
/// How long a client may be silent in the middle of a request.
const PATIENCE: Duration = Duration::from_secs(30);
/// The path that a page keeps a connection to for as long as it is open.
const PRESENCE: &str = "presence";

const HEADERS: &str = "\
Connection: close\r\n\
Cache-Control: no-store\r\n\
Referrer-Policy: same-origin\r\n\
X-Content-Type-Options: nosniff\r\n\
Content-Security-Policy: default-src 'self'; img-src data:; frame-ancestors 'none'\r\n";

/// A server that is listening.
pub struct Server {
    /// The address of its first page, with the secret.
    pub url: String,
    pub events: UnboundedReceiver<Event>,
}

/// What pages do.
pub enum Event {
    Opened,
    Closed,
    Request(Request, oneshot::Sender<Response>),
}

/// A request that knew the secret.
pub struct Request {
    /// The path after the secret.
    pub path: String,
    pub body: String,
}

/// A text and its media type.
pub struct Response {
    status: &'static str,
    kind: &'static str,
    body: String,
}

impl Response {
    pub fn ok(kind: &'static str, body: impl Into<String>) -> Response {
        Response {
            status: "200 OK",
            kind,
            body: body.into(),
        }
    }

    pub fn not_found() -> Response {
        let advice = "Open the exact address that `cargo checker play` printed.\n";
        Response {
            status: "404 Not Found",
            ..Response::ok("text/plain", advice)
        }
    }

    fn send(&self, mut stream: &TcpStream) -> io::Result<()> {
        let Response { status, kind, body } = self;
        let text = format!(
            "HTTP/1.1 {status}\r\nContent-Type: {kind}; charset=utf-8\r\n{HEADERS}\r\n{body}"
        );
        stream.write_all(text.as_bytes())
    }
}

impl Server {
    /// Listens on a free port until the program ends.
    pub fn listen(secret: String) -> io::Result<Server> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let (sender, events) = unbounded_channel();
        let gate = Gate {
            host: listener.local_addr()?.to_string(),
            prefix: format!("/{secret}/"),
            events: sender,
        };
        let url = format!("http://{}{}", gate.host, gate.prefix);
        thread::Builder::new().spawn(move || {
            for stream in listener.incoming().flatten() {
                let gate = gate.clone();
                // A failure ends only this connection.
                let _ = thread::Builder::new().spawn(move || gate.attend(&stream));
            }
        })?;
        Ok(Server { url, events })
    }
}

/// What a request must name, and where it goes if it does.
#[derive(Clone)]
struct Gate {
    host: String,
    prefix: String,
    events: UnboundedSender<Event>,
}

impl Gate {
    fn attend(&self, mut stream: &TcpStream) -> io::Result<()> {
        stream.set_read_timeout(Some(PATIENCE))?;
        let Some(request) = self.read(stream) else {
            return Response::not_found().send(stream);
        };
        let report = |event| self.events.send(event).map_err(io::Error::other);
        if request.path == PRESENCE {
            stream.set_read_timeout(None)?;
            Response::ok("text/event-stream", ":\n\n").send(stream)?;
            report(Event::Opened)?;
            // However the connection ends, the page is gone.
            let _ = io::copy(&mut stream, &mut io::sink());
            return report(Event::Closed);
        }
        let (reply, response) = oneshot::channel();
        report(Event::Request(request, reply))?;
        response
            .blocking_recv()
            .map_err(io::Error::other)?
            .send(stream)
    }

    /// Reads a request. `None` if it is malformed or comes from a stranger.
    fn read(&self, stream: &TcpStream) -> Option<Request> {
        let mut reader = BufReader::new(stream).take(HEAD_LIMIT);
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            reader
                .read_until(b'\n', &mut head)
                .ok()
                .filter(|read| *read > 0)?;
        }
        let mut headers = [httparse::EMPTY_HEADER; 64];
        let mut parsed = httparse::Request::new(&mut headers);
        parsed.parse(&head).ok()?;
        let header = |name: &str| {
            let mut headers = parsed.headers.iter();
            let found = headers.find(|header| header.name.eq_ignore_ascii_case(name))?;
            str::from_utf8(found.value).ok()
        };
        let is_foreign = |origin: &str| origin.strip_prefix("http://") != Some(&self.host);
        if header("host")? != self.host || header("origin").is_some_and(is_foreign) {
            return None;
        }
        let path = parsed.path?.strip_prefix(&self.prefix)?.to_owned();
        let length = header("content-length").unwrap_or("0").parse().ok();
        reader.set_limit(length.filter(|length| *length <= BODY_LIMIT)?);
        let body = io::read_to_string(reader).ok()?;
        Some(Request { path, body })
    }
}
