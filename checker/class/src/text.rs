//! Turns a file into text, however an editor, a platform or a spreadsheet saved it.

use std::borrow::Cow;

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// The text of a CSV file.
pub fn decode_table(bytes: &[u8]) -> Cow<'_, str> {
    decode(bytes, true)
}

/// The text of a file in a submission; `None` if it is not text.
pub fn decode_submitted(bytes: &[u8]) -> Option<String> {
    // The file can be binary, so a single zero byte is too little evidence.
    let is_utf16 = matches!(
        bytes,
        [1..=127, 0, 1..=127, 0, ..] | [0, 1..=127, 0, 1..=127, ..]
    );
    let mut text = match str::from_utf8(bytes) {
        // A byte order mark stays, because stored hashes include it.
        Ok(text) if !is_utf16 => text.to_owned(),
        // Outside ASCII, a program has little but comments, so a wrong guess of the code page does no harm.
        _ => {
            let unmarked = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
            decode(unmarked, is_utf16).into_owned()
        }
    };
    // A crash or a transfer can pad a file.
    text.truncate(text.trim_end_matches(['\0', '\u{1a}']).len());
    // To the compiler, a file with only carriage returns is one line, and most likely one comment.
    if !text.contains('\n') {
        text = text.replace('\r', "\n");
    }
    (!text.contains('\0')).then_some(text)
}

fn decode(bytes: &[u8], guess_utf16: bool) -> Cow<'_, str> {
    let encoding = match bytes {
        [0, 1..=255, ..] if guess_utf16 => UTF_16BE,
        [1..=255, 0, ..] if guess_utf16 => UTF_16LE,
        _ if str::from_utf8(bytes).is_ok() => UTF_8,
        _ => WINDOWS_1252,
    };
    // A byte order mark overrides the encoding, and is removed.
    encoding.decode(bytes).0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_and_submissions_differ_in_marks_and_in_doubtful_utf16() {
        for (bytes, table, submitted) in [
            (&b"Zo\xeb"[..], "Zoë", Some("Zoë")),
            (b"\xff\xfea\0", "a", Some("a")),
            (b"\0a\0b", "ab", Some("ab")),
            (b"\xc9\0a\0", "Éa", None),
            (b"\xef\xbb\xbfa", "a", Some("\u{feff}a")),
            (b"\xef\xbb\xbf\xeb", "\u{fffd}", Some("ë")),
        ] {
            assert_eq!(decode_table(bytes), table);
            assert_eq!(decode_submitted(bytes).as_deref(), submitted);
        }
    }
}
