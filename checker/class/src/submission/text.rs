//! Turns a file into text, however its editor saved it.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// The text of a file; `None` if it is not text.
pub fn decode(bytes: Vec<u8>) -> Option<String> {
    let wide = match (Encoding::for_bom(&bytes), &bytes[..]) {
        (Some((encoding, _)), _) => Some(encoding).filter(|encoding| *encoding != UTF_8),
        (None, [1..=127, 0, 1..=127, 0, ..]) => Some(UTF_16LE),
        (None, [0, 1..=127, 0, 1..=127, ..]) => Some(UTF_16BE),
        _ => None,
    };
    let mut text = match wide {
        Some(encoding) => encoding.decode(&bytes).0.into_owned(),
        // Outside ASCII, a program has little but comments, so a wrong guess of the code page does no harm.
        None => String::from_utf8(bytes).unwrap_or_else(|error| {
            let bytes = error.as_bytes();
            let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
            WINDOWS_1252.decode(bytes).0.into_owned()
        }),
    };
    // A crash or a transfer can pad a file.
    text.truncate(text.trim_end_matches(['\0', '\u{1a}']).len());
    // To the compiler, a file with only carriage returns is one line, and most likely one comment.
    if !text.contains('\n') {
        text = text.replace('\r', "\n");
    }
    (!text.contains('\0')).then_some(text)
}
