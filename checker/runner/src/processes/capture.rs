//! Captures the output of a process, within a limit on memory.

use std::future::poll_fn;
use std::pin::Pin;

use tokio::io::{AsyncRead, ReadBuf};

/// The number of bytes to read at a time: the capacity of a pipe on most systems.
pub const PIECE: usize = 64 * 1024;

/// The number of bytes kept from the beginning, and from the end.
const HALF: usize = 32 * 1024;

/// The beginning and the end of an output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Capture {
    head: Vec<u8>,
    tail: Vec<u8>,
    left_out: u64,
}

/// Reads all of `stream`, and sets it to `None` at its end.
pub async fn drain(stream: &mut Option<impl AsyncRead + Unpin>, mut take_in: impl FnMut(&[u8])) {
    let mut buffer = vec![0; PIECE];
    while let count @ 1.. = read_some(stream, &mut buffer).await {
        take_in(&buffer[..count]);
    }
}

/// Reads some bytes, and returns their number. At the end of `stream`, that is 0, and it is set to `None`.
pub async fn read_some(stream: &mut Option<impl AsyncRead + Unpin>, buffer: &mut [u8]) -> usize {
    let Some(reader) = stream else { return 0 };
    // For `read`, the first build would have to compile all of tokio's `io-util`.
    let mut buffer = ReadBuf::new(buffer);
    let read = poll_fn(|task| Pin::new(&mut *reader).poll_read(task, &mut buffer)).await;
    let count = read.map_or(0, |()| buffer.filled().len());
    if count == 0 {
        *stream = None;
    }
    count
}

impl Capture {
    /// Adds all of `stream`.
    pub async fn drain(&mut self, stream: &mut Option<impl AsyncRead + Unpin>) {
        drain(stream, |bytes| self.push(bytes)).await;
    }

    /// Adds bytes.
    pub fn push(&mut self, bytes: &[u8]) {
        let (head, rest) = bytes.split_at(bytes.len().min(HALF - self.head.len()));
        self.head.extend_from_slice(head);
        // Of a large piece, only the end is kept.
        let skipped = rest.len().saturating_sub(HALF);
        self.tail.extend_from_slice(&rest[skipped..]);
        self.left_out += skipped as u64;
        // Moving the bytes only occasionally is fast enough even for a process that prints as fast as it can.
        if self.tail.len() > 8 * HALF {
            self.shorten();
        }
    }

    fn shorten(&mut self) {
        let surplus = self.tail.len().saturating_sub(HALF);
        self.tail.drain(..surplus);
        self.left_out += surplus as u64;
    }

    /// The captured text, with a remark where bytes were left out.
    pub fn text(&self) -> String {
        let mut kept = self.clone();
        kept.shorten();
        let Capture {
            head,
            tail,
            left_out,
        } = kept;
        if left_out == 0 {
            return String::from_utf8_lossy(&[head, tail].concat()).into_owned();
        }
        format!(
            "{}\n[{} bytes left out]\n{}",
            String::from_utf8_lossy(&head),
            left_out,
            String::from_utf8_lossy(&tail)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_output_is_kept_whole() {
        let mut capture = Capture::default();
        capture.push(b"one ");
        capture.push("zwölf".as_bytes());
        assert_eq!(capture.text(), "one zwölf");
    }

    #[test]
    fn of_long_output_beginning_and_end_are_kept() {
        for piece in [1, 1000, HALF, 10 * HALF] {
            let mut all = vec![b'.'; 10 * HALF];
            all[0] = b'<';
            *all.last_mut().unwrap() = b'>';
            let mut capture = Capture::default();
            all.chunks(piece).for_each(|piece| capture.push(piece));
            let text = capture.text();
            assert!(text.starts_with('<') && text.ends_with('>'));
            assert!(text.len() < 2 * HALF + 100);
            assert!(text.contains(&format!("[{} bytes left out]", 8 * HALF)));
        }
    }
}
