//! Turns the requests of one reader on this machine into events.
//!
//! Other machines cannot reach it, because it listens only on the loopback interface. Other users and other web pages can,
//! so every path begins with a secret. A request must also name this machine, which defeats DNS rebinding.

use std::io;
use std::net::{TcpListener, TcpStream};

use checker::http;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;

/// The maximum size of a request's body, in bytes.
const BODY_LIMIT: u64 = 16 * 1024 * 1024;
/// The path that a page keeps a connection to for as long as it is open.
const PRESENCE: &str = "presence";

const HEADERS: &str = "\
Cache-Control: no-store\r\n\
Referrer-Policy: same-origin\r\n\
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
        let advice = "Open the whole address that `cargo checker play` printed, at 127.0.0.1 or localhost.\n";
        Response {
            status: "404 Not Found",
            ..Response::ok("text/plain", advice)
        }
    }

    fn send(&self, stream: &TcpStream) -> io::Result<()> {
        let kind = format!("{}; charset=utf-8", self.kind);
        http::respond(stream, self.status, &kind, HEADERS, self.body.as_bytes())
    }
}

impl Server {
    /// Listens until the program ends. Default: on a free port.
    pub fn listen(chosen: Option<TcpListener>, secret: String) -> io::Result<Server> {
        let listener = chosen.map_or_else(|| http::bind(0), Ok)?;
        let (sender, events) = unbounded_channel();
        let handler = Handler {
            prefix: format!("/{secret}/"),
            events: sender,
        };
        let url = format!("http://{}{}", listener.local_addr()?, handler.prefix);
        http::serve(listener, move |stream| handler.handle(stream))?;
        Ok(Server { url, events })
    }
}

/// What a request must name, and where it goes if it does.
struct Handler {
    prefix: String,
    events: UnboundedSender<Event>,
}

impl Handler {
    fn handle(&self, mut stream: &TcpStream) -> io::Result<()> {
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
        let request = http::Request::read(stream)?;
        let host = request.header("host")?;
        // A page from another port of this machine is a stranger, too.
        let is_foreign = |origin: &str| origin.strip_prefix("http://") != Some(host);
        if !http::is_loopback(host) || request.header("origin").is_some_and(is_foreign) {
            return None;
        }
        let path = request.target.strip_prefix(&self.prefix)?.to_owned();
        let body = request.body(BODY_LIMIT)?;
        Some(Request { path, body })
    }
}
