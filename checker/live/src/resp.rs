//! As much of Redis's protocol, RESP2, as its tools need. Nodes frame their own messages with it, too.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// The maximum size of a command, in bytes.
const LARGEST: usize = 64 << 20;
const NOT_RESP: &str = "ERR expected an array of strings, as redis-cli sends it";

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
            Reply::Error(text) => format!("-{text}\r\n").into(),
            Reply::Integer(number) => format!(":{number}\r\n").into(),
            Reply::Text(None) => "$-1\r\n".into(),
            Reply::Text(Some(text)) => format!("${}\r\n{text}\r\n", text.len()).into(),
            Reply::List(words) => encode(words),
        }
    }
}

pub(crate) fn encode(words: &[impl AsRef<str>]) -> Vec<u8> {
    let mut bytes = format!("*{}\r\n", words.len()).into_bytes();
    for word in words.iter().map(AsRef::as_ref) {
        // Writing to memory does not fail.
        let _ = write!(bytes, "${}\r\n{word}\r\n", word.len());
    }
    bytes
}

/// The first command in `bytes` and its length, or `None` if it is not complete yet.
///
/// Redis also takes plain lines as commands. This does not, so that a web page cannot hide one in an HTTP request.
pub(crate) fn decode(bytes: &[u8]) -> Result<Option<(Vec<String>, usize)>, &'static str> {
    let mut rest = bytes;
    let Some(count) = length(&mut rest, b'*')? else {
        return Ok(None);
    };
    let mut words = Vec::new();
    for _ in 0..count {
        let Some(length) = length(&mut rest, b'$')? else {
            return Ok(None);
        };
        if length.saturating_add(bytes.len() - rest.len()) > LARGEST {
            return Err("ERR the command is too large");
        }
        let Some(word) = rest.split_off(..length + 2) else {
            return Ok(None);
        };
        let word = str::from_utf8(word.strip_suffix(b"\r\n").ok_or(NOT_RESP)?);
        words.push(
            word.map_err(|_| "ERR keys and values must be UTF-8")?
                .to_owned(),
        );
    }
    Ok(Some((words, bytes.len() - rest.len())))
}

/// Takes a line such as `*3` from `rest`.
fn length(rest: &mut &[u8], mark: u8) -> Result<Option<usize>, &'static str> {
    const LONGEST: usize = 24;
    if rest.first().is_some_and(|first| *first != mark) {
        return Err(NOT_RESP);
    }
    let Some(end) = rest.iter().take(LONGEST).position(|byte| *byte == b'\n') else {
        return if rest.len() < LONGEST {
            Ok(None)
        } else {
            Err(NOT_RESP)
        };
    };
    let digits = str::from_utf8(&rest[1..end]).map_err(|_| NOT_RESP)?;
    *rest = &rest[end + 1..];
    digits.trim_end().parse().map(Some).map_err(|_| NOT_RESP)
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

    /// Sends a command, and returns the string that it is answered with, or else the answer as it is, such as `+OK`.
    ///
    /// # Errors
    /// If there is no answer. The connection is useless after that.
    pub fn ask(&mut self, words: &[&str]) -> io::Result<String> {
        self.0.get_mut().write_all(&encode(words))?;
        match self.line()? {
            line if line.starts_with('$') && line != "$-1" => self.line(),
            line => Ok(line),
        }
    }

    fn line(&mut self) -> io::Result<String> {
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        Ok(line
            .strip_suffix("\r\n")
            .ok_or(io::ErrorKind::UnexpectedEof)?
            .to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_counts_only_when_it_is_complete() {
        let words = ["SET", "", "a\r\nb"].map(str::to_owned);
        let bytes = encode(&words);
        for end in 0..bytes.len() {
            assert_eq!(decode(&bytes[..end]), Ok(None));
        }
        assert_eq!(
            decode(&bytes.repeat(2)),
            Ok(Some((words.to_vec(), bytes.len())))
        );
    }

    #[test]
    fn anything_else_is_refused() {
        let wrong: [&[u8]; 6] = [
            b"POST /",
            b"*-1\r\n",
            b"*1\r\n$1\r\nabc",
            b"*1\r\n$1\r\n\xff\r\n",
            b"*1\r\n$18446744073709551615\r\n",
            &[b'*'; 30],
        ];
        for bytes in wrong {
            assert!(decode(bytes).is_err(), "{bytes:?}");
        }
    }
}
