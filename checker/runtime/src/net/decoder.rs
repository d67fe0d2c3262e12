//! Finds the commands in a connection's bytes.
//!
//! A command that is too large is refused as soon as that shows, and its rest is skipped. Closing the connection instead would
//! make clients send their whole pipeline again, including what has been carried out.

use crate::wire::encoded_length;

/// The maximum size of a key or value as JSON, in bytes. Nodes copy a value many times between two
/// heartbeats, and send it again every time that takes too long.
pub const LARGEST_WORD: usize = 1 << 20;
/// A conditional write has a key and two values.
pub const LARGEST_COMMAND: usize = 3 * LARGEST_WORD;
const MOST_WORDS: usize = 1 << 10;
/// A message can hold a node's whole state.
pub const LARGEST_MESSAGE: usize = 64 << 20;
/// Room for the four numbers that follow a message.
const MESSAGE_TRAILER: usize = 80;
/// A greater count or length is taken for garbage, and not skipped.
const LARGEST_NUMBER: usize = 512 << 20;

const WORD_TOO_LARGE: &str = "ERR the command is too large; a key or value can have at most 1 MiB \
    as JSON, in which a quote or a control character takes 2 to 6 bytes";
const TOO_LARGE: &str = "ERR the command is too large; it can have at most 3 MiB in all, as JSON";
const TOO_MANY: &str = "ERR the command is too large; it can have at most 1024 words";
const NOT_RESP: &str = "ERR expected an array of strings, as redis-cli sends it";
const BAD_QUOTES: &str = "ERR in a plain line, quotes must enclose a whole word";

/// The words of a command, or why it is refused.
pub type Frame = Result<Vec<Vec<u8>>, &'static str>;

#[derive(Default)]
pub struct Decoder {
    /// Whether the bytes come from a node, whose messages can be much larger than a command.
    pub is_trusted: bool,
    words: Vec<Vec<u8>>,
    /// How many words of the current command are still to come.
    missing: usize,
    /// The size of `words`, which for a client is that of their JSON.
    size: usize,
    is_refused: bool,
    /// How many bytes of a refused word are still to come.
    skip: usize,
    /// How many bytes of an unfinished line have been searched for its end.
    searched: usize,
    /// Whether that line has been refused.
    skips_line: bool,
}

impl Decoder {
    /// Takes bytes from `rest` until it has a frame, or needs more. After an error, the connection is useless.
    pub fn next(&mut self, rest: &mut &[u8]) -> Result<Option<Frame>, &'static str> {
        loop {
            let skipped = self.skip.min(rest.len());
            (*rest, self.skip) = (&rest[skipped..], self.skip - skipped);
            let before = rest.len();
            let frame = match rest.first() {
                None => None,
                Some(_) if self.skips_line => self.skip_line(rest),
                Some(_) if self.missing > 0 => self.word(rest)?,
                Some(b'*') => self.count(rest)?,
                Some(_) => line(rest, &mut self.searched)?,
            };
            if frame.is_some() || rest.len() == before {
                return Ok(frame);
            }
        }
    }

    pub fn size(&self) -> usize {
        self.size
    }

    /// Refuses the incomplete command that ends with `rest`. Returns how much of `rest` that has
    /// consumed, or `None` if there is no such command, or if it has been refused before.
    pub fn skip_command(&mut self, rest: &[u8]) -> Option<usize> {
        if self.missing > 0 && !self.is_refused {
            self.refuse();
            return Some(0);
        }

        let is_line = self.missing == 0 && rest.first().is_some_and(|first| *first != b'*');
        if !is_line {
            return None;
        }
        (self.skips_line, self.searched) = (true, 0);
        Some(rest.len())
    }

    fn refuse(&mut self) {
        (self.words, self.size, self.is_refused) = (Vec::new(), 0, true);
    }

    fn skip_line(&mut self, rest: &mut &[u8]) -> Option<Frame> {
        let end = rest.iter().position(|byte| *byte == b'\n');
        *rest = &rest[end.map_or(rest.len(), |end| end + 1)..];
        self.skips_line = end.is_none();
        None
    }

    /// Checks that the command has room for a word of this size.
    fn check_room(&self, size: usize) -> Result<(), &'static str> {
        if !self.is_trusted {
            return check_sizes(size, self.size + size);
        }
        let fits = self.size + size <= LARGEST_MESSAGE + MESSAGE_TRAILER;
        fits.then_some(()).ok_or(TOO_LARGE)
    }

    fn count(&mut self, rest: &mut &[u8]) -> Result<Option<Frame>, &'static str> {
        let Some(count) = number(rest, b'*', TOO_MANY)? else {
            return Ok(None);
        };
        *self = Decoder {
            missing: count,
            is_refused: count > MOST_WORDS && !self.is_trusted,
            is_trusted: self.is_trusted,
            ..Decoder::default()
        };
        Ok(self.is_refused.then_some(Err(TOO_MANY)))
    }

    fn word(&mut self, rest: &mut &[u8]) -> Result<Option<Frame>, &'static str> {
        let mut after = *rest;
        let Some(length) = number(&mut after, b'$', WORD_TOO_LARGE)? else {
            return Ok(None);
        };
        let refusal = self.check_room(length).err();
        if self.is_refused || refusal.is_some() {
            let frame = refusal.filter(|_| !self.is_refused).map(Err);
            (*rest, self.skip) = (after, length + 2);
            self.missing -= 1;
            self.refuse();
            return Ok(frame);
        }

        let Some(word) = after.split_off(..length + 2) else {
            return Ok(None);
        };
        let word = word.strip_suffix(b"\r\n").ok_or(NOT_RESP)?;
        (*rest, self.missing) = (after, self.missing - 1);
        let size = if self.is_trusted {
            length
        } else {
            encoded_length(word)
        };
        if let Err(refusal) = self.check_room(size) {
            self.refuse();
            return Ok(Some(Err(refusal)));
        }

        self.words.push(word.to_vec());
        self.size += size;
        if self.missing > 0 {
            return Ok(None);
        }
        self.size = 0;
        Ok(Some(Ok(std::mem::take(&mut self.words))))
    }
}

fn check_sizes(word: usize, command: usize) -> Result<(), &'static str> {
    if word > LARGEST_WORD {
        Err(WORD_TOO_LARGE)
    } else if command > LARGEST_COMMAND {
        Err(TOO_LARGE)
    } else {
        Ok(())
    }
}

/// Takes a line such as `*3` from `rest`.
fn number(
    rest: &mut &[u8],
    mark: u8,
    too_large: &'static str,
) -> Result<Option<usize>, &'static str> {
    const LONGEST: usize = 24;
    if rest.first() != Some(&mark) {
        return Err(NOT_RESP);
    }
    let Some(end) = rest.iter().take(LONGEST).position(|byte| *byte == b'\n') else {
        return (rest.len() < LONGEST).then_some(None).ok_or(NOT_RESP);
    };
    let digits = str::from_utf8(&rest[1..end]).map_err(|_| NOT_RESP)?;
    let number = match digits.trim_end().parse::<i128>() {
        Ok(number @ 0..) => number,
        // Redis skips a null array, as it skips an empty one.
        Ok(_) if mark == b'*' => 0,
        _ => return Err(NOT_RESP),
    };
    *rest = &rest[end + 1..];
    let number = usize::try_from(number).ok();
    let number = number.filter(|number| *number <= LARGEST_NUMBER);
    number.map(Some).ok_or(too_large)
}

/// Takes a command that is a plain line, as people type it or pass it to `redis-cli --pipe`. An empty line is no command.
///
/// A web page can send bytes to this port, too, and could hide commands in them. What it sends begins with a line of HTTP, or
/// with a byte that is not a letter, and either ends the connection.
fn line(rest: &mut &[u8], searched: &mut usize) -> Result<Option<Frame>, &'static str> {
    let head = &rest[..rest.len().min(LARGEST_COMMAND)];
    let end = (*searched..head.len()).find(|index| head[*index] == b'\n');
    *searched = if end.is_some() { 0 } else { head.len() };
    if let Some(end) = end.filter(|end| head[..*end].trim_ascii().is_empty()) {
        *rest = &rest[end + 1..];
        return Ok(None);
    }
    let first = head.trim_ascii_start().first();
    if first.is_some_and(|first| !first.is_ascii_alphabetic()) {
        return Err(NOT_RESP);
    }
    let Some(end) = end else {
        return (head.len() < LARGEST_COMMAND)
            .then_some(None)
            .ok_or(TOO_LARGE);
    };
    let text = head[..end].trim_ascii();
    let last = text.rsplit(u8::is_ascii_whitespace).next();
    if last.is_some_and(|last| last.starts_with(b"HTTP/")) {
        return Err(NOT_RESP);
    }
    *rest = &rest[end + 1..];
    Ok(Some(split(text)))
}

fn split(mut text: &[u8]) -> Frame {
    let (mut words, mut total) = (Vec::new(), 0);
    while !text.is_empty() {
        let word = take_word(&mut text).ok_or(BAD_QUOTES)?;
        let size = encoded_length(&word);
        total += size;
        check_sizes(size, total)?;
        if words.len() == MOST_WORDS {
            return Err(TOO_MANY);
        }
        words.push(word);
        text = text.trim_ascii_start();
    }
    Ok(words)
}

/// Returns `None` if a quote is not closed, or closes before the word ends.
fn take_word(text: &mut &[u8]) -> Option<Vec<u8>> {
    let mut word = Vec::new();
    let quote = loop {
        match text.split_off_first() {
            Some(&quote @ (b'"' | b'\'')) => break quote,
            Some(byte) if !byte.is_ascii_whitespace() => word.push(*byte),
            _ => return Some(word),
        }
    };

    loop {
        match *text.split_off_first()? {
            b'\\' if quote == b'"' || text.first() == Some(&quote) => word.push(take_escape(text)?),
            byte if byte != quote => word.push(byte),
            _ => {
                return text
                    .first()
                    .is_none_or(u8::is_ascii_whitespace)
                    .then_some(word);
            }
        }
    }
}

/// Takes what follows a backslash.
fn take_escape(text: &mut &[u8]) -> Option<u8> {
    let hex = |digit: &u8| char::from(*digit).to_digit(16);
    if let [b'x', high, low, rest @ ..] = *text
        && let (Some(high), Some(low)) = (hex(high), hex(low))
    {
        *text = rest;
        return Some((16 * high + low) as u8);
    }

    Some(match *text.split_off_first()? {
        b'a' => 0x07,
        b'b' => 0x08,
        b'n' => b'\n',
        b'r' => b'\r',
        b't' => b'\t',
        other => other,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resp::encode;

    /// Each command, each refusal, and the error that ends it all, if the bytes arrive in pieces of this size.
    fn decode(bytes: &[u8], piece: usize) -> Vec<String> {
        let (mut decoder, mut input, mut found) = (Decoder::default(), Vec::new(), Vec::new());
        for piece in bytes.chunks(piece) {
            input.extend(piece);
            let mut rest = &input[..];
            while let Some(frame) = decoder.next(&mut rest).transpose() {
                found.push(match frame {
                    Ok(Ok(words)) => String::from_utf8(words.join(&b'|')).unwrap(),
                    Ok(Err(refusal)) => refusal.to_owned(),
                    Err(error) => return [found, vec![format!("end: {error}")]].concat(),
                });
            }
            input.drain(..input.len() - rest.len());
        }
        found
    }

    #[test]
    fn a_refused_command_leaves_the_next_one_intact_however_the_bytes_arrive() {
        // A value that looks like commands.
        let large = "DEL x\r\n".repeat(LARGEST_WORD / 7 + 1);
        let bytes = [
            &encode(&["SET", "", "a\r\nb"])[..],
            &encode(&["SET", &large, "DEL x\r\n"]),
            &encode(&["DEL x\r\n"; MOST_WORDS + 1]),
            b"\r\n set  x \"it's 5\" ''\nSET x \"5\\n\"\nSET x 'a'b\r\n",
            &encode(&["GET", "x"]),
            b"*2\r\n$3\r\nDEL\r\n$1\r\nx\r",
        ];
        let expected = [
            "SET||a\r\nb",
            WORD_TOO_LARGE,
            TOO_MANY,
            "set|x|it's 5|",
            "SET|x|5\n",
            BAD_QUOTES,
            "GET|x",
        ];
        for piece in [1, 2, 3, 1_000, usize::MAX] {
            assert_eq!(decode(&bytes.concat(), piece), expected);
        }
    }

    #[test]
    fn the_limits_count_json_and_the_error_names_the_one_that_is_exceeded() {
        let largest = "v".repeat(LARGEST_WORD);
        let escaped = "\u{1}".repeat(LARGEST_WORD / 6 + 1);
        for (words, expected) in [
            (["SET", "x", &largest, ""], format!("SET|x|{largest}|")),
            (["SET", "x", &escaped, "y"], WORD_TOO_LARGE.to_owned()),
            (["SET", &largest, &largest, &largest], TOO_LARGE.to_owned()),
        ] {
            let bytes = [encode(&words), encode(&["PING"])].concat();
            assert!(decode(&bytes, 1 << 16) == [&expected, "PING"]);
        }

        let line = format!("SET x {escaped}\n");
        assert_eq!(decode(line.as_bytes(), 1 << 16), [WORD_TOO_LARGE]);
    }

    #[test]
    fn garbage_and_what_a_browser_sends_end_the_connection() {
        let wrong: [(&[u8], &str); 10] = [
            (b"POST / HTTP/1.1\r\n\r\nSET x 5\r\n", NOT_RESP),
            (b"GET /x HTTP/1.1\r\n", NOT_RESP),
            (b"\x16\x03\x01\nSET x 5\r\n", NOT_RESP),
            (b"*1\r\n$-1\r\n", NOT_RESP),
            (b"*1\r\n$1\r\nabc", NOT_RESP),
            (&[b'*'; 30], NOT_RESP),
            (b"*1099511627776\r\n", TOO_MANY),
            (b"*1\r\n$18446744073709551615\r\n", WORD_TOO_LARGE),
            (&vec![b'a'; LARGEST_COMMAND], TOO_LARGE),
            (&vec![b' '; LARGEST_COMMAND], TOO_LARGE),
        ];
        for (bytes, error) in wrong {
            assert_eq!(decode(bytes, 1 << 20), [format!("end: {error}")]);
        }
    }
}
