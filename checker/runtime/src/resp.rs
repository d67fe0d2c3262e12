//! Redis's protocol, RESP2: answers, and a client. Nodes frame their own messages with it, too.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// An answer to a Redis client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// `OK`.
    Ok,
    /// An error, whose first word is its kind.
    Error(String),
    /// An integer.
    Integer(u64),
    /// A string, or `nil`.
    Text(Option<String>),
    /// An array of strings.
    List(Vec<String>),
}

impl Reply {
    /// An error with this text.
    pub fn error(text: &str) -> Reply {
        Reply::Error(text.to_owned())
    }

    /// A value as a string.
    pub fn text(value: impl ToString) -> Reply {
        Reply::Text(Some(value.to_string()))
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        match self {
            Reply::Ok => "+OK\r\n".into(),
            Reply::Error(text) => format!("-{}\r\n", text.replace(['\r', '\n'], " ")).into(),
            Reply::Integer(number) => format!(":{number}\r\n").into(),
            Reply::Text(None) => "$-1\r\n".into(),
            Reply::Text(Some(text)) => bulk(text),
            Reply::List(words) => encode(words),
        }
    }
}

/// The reply of a [`Dialog`](crate::Dialog). Unlike a [`Reply`], it can be negative or nested.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Value {
    /// A word such as `OK` or `QUEUED`.
    Status(&'static str),
    /// An error, whose first word is its kind.
    Error(String),
    /// An integer.
    Integer(i64),
    /// A string, or `nil`.
    Text(Option<String>),
    /// An array, or `nil`.
    Array(Option<Vec<Value>>),
}

impl Value {
    pub(crate) fn encode(self, as_resp3: bool) -> Vec<u8> {
        match self {
            Value::Text(None) | Value::Array(None) if as_resp3 => "_\r\n".into(),
            Value::Status(word) => format!("+{word}\r\n").into(),
            Value::Error(text) => Reply::Error(text).encode(),
            Value::Integer(number) => format!(":{number}\r\n").into(),
            Value::Text(text) => Reply::Text(text).encode(),
            Value::Array(None) => "*-1\r\n".into(),
            Value::Array(Some(items)) => array(items.into_iter().map(|it| it.encode(as_resp3))),
        }
    }
}

pub(crate) fn encode(words: &[impl AsRef<str>]) -> Vec<u8> {
    let mut bytes = format!("*{}\r\n", words.len()).into_bytes();
    for word in words.iter().map(AsRef::as_ref) {
        // With room for the length and the line breaks, a long word is copied only once.
        bytes.reserve(word.len() + 32);
        // Writing to memory does not fail.
        let _ = write!(bytes, "${}\r\n{word}\r\n", word.len());
    }
    bytes
}

pub(crate) fn bulk(bytes: impl AsRef<[u8]>) -> Vec<u8> {
    let bytes = bytes.as_ref();
    [format!("${}\r\n", bytes.len()).as_bytes(), bytes, b"\r\n"].concat()
}

/// An array of items that are already encoded.
pub(crate) fn array(items: impl IntoIterator<Item = Vec<u8>>) -> Vec<u8> {
    let items: Vec<_> = items.into_iter().collect();
    [format!("*{}\r\n", items.len()).into_bytes(), items.concat()].concat()
}

/// A client's connection, for answers of one line.
#[derive(Debug)]
pub struct Client(BufReader<TcpStream>);

impl Client {
    /// Connects to a server, for whose answers it will wait this long.
    ///
    /// # Errors
    /// If the server is down.
    pub fn connect(address: SocketAddr, patience: Duration) -> io::Result<Client> {
        let stream = TcpStream::connect_timeout(&address, patience)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(patience))?;
        Ok(Client(BufReader::new(stream)))
    }

    pub(crate) fn over(stream: TcpStream) -> Client {
        Client(BufReader::new(stream))
    }

    /// The socket, once every reply has been read.
    pub(crate) fn into_stream(self) -> TcpStream {
        self.0.into_inner()
    }

    /// Sends a command, and returns the string that it is answered with, or else the answer as it is, such as `+OK`.
    ///
    /// # Errors
    /// If there is no answer. The connection is useless after that.
    pub fn ask(&mut self, words: &[&str]) -> io::Result<String> {
        self.0.get_mut().write_all(&encode(words))?;
        match read_line(&mut self.0)? {
            line if line.starts_with('$') && line != "$-1" => read_line(&mut self.0),
            line => Ok(line),
        }
    }

    /// Whether the server has neither closed the connection nor said anything unasked.
    pub(crate) fn is_open(&self) -> bool {
        let stream = self.0.get_ref();
        let peeked = stream
            .set_nonblocking(true)
            .and_then(|()| stream.peek(&mut [0]));
        peeked.is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
            && stream.set_nonblocking(false).is_ok()
    }

    /// Waits this long, or until the server closes the connection.
    pub(crate) fn wait_while_open(&self, duration: Duration) {
        let stream = self.0.get_ref();
        // The next exchange reports any error.
        let _ = stream
            .set_read_timeout(Some(duration))
            .and_then(|()| stream.peek(&mut [0]));
    }

    /// Sends a command to a node, and waits this long for an answer of at most `longest` bytes.
    pub(crate) fn exchange(
        &mut self,
        words: &[impl AsRef<str>],
        patience: Duration,
        longest: u64,
    ) -> io::Result<Reply> {
        let stream = self.0.get_mut();
        stream.set_write_timeout(Some(patience))?;
        stream.set_read_timeout(Some(patience))?;
        stream.write_all(&encode(words))?;
        read_reply(&mut self.0.by_ref().take(longest))
    }
}

fn read_reply(from: &mut impl BufRead) -> io::Result<Reply> {
    let line = read_line(from)?;
    let number = |digits: &str| digits.parse::<u64>().map_err(io::Error::other);
    Ok(match line.split_at_checked(1) {
        Some(("+", _)) => Reply::Ok,
        Some(("-", text)) => Reply::error(text),
        Some((":", digits)) => Reply::Integer(number(digits)?),
        Some(("$", "-1")) => Reply::Text(None),
        Some(("$", digits)) => {
            let text = io::read_to_string(from.by_ref().take(number(digits)?))?;
            read_line(from)?;
            Reply::Text(Some(text))
        }
        Some(("*", digits)) => {
            let items = (0..number(digits)?).map(|_| match read_reply(from)? {
                Reply::Text(Some(text)) => Ok(text),
                _ => Err(io::ErrorKind::InvalidData.into()),
            });
            Reply::List(items.collect::<io::Result<_>>()?)
        }
        _ => return Err(io::ErrorKind::InvalidData.into()),
    })
}

fn read_line(from: &mut impl BufRead) -> io::Result<String> {
    let mut line = String::new();
    from.read_line(&mut line)?;
    Ok(line
        .strip_suffix("\r\n")
        .ok_or(io::ErrorKind::UnexpectedEof)?
        .to_owned())
}
