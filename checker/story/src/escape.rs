//! Escapes text from other sources.

use std::fmt::Write;

/// Escapes `text` for use between tags or in a quoted attribute, and makes invisible characters [`visible`]. Line breaks
/// become character references, because Markdown ends raw HTML at an empty line.
pub fn html(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in visible(text).chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\'' => escaped.push_str("&#39;"),
            '\n' => escaped.push_str("&#10;"),
            letter => escaped.push(letter),
        }
    }
    escaped
}

/// A JSON value for a `script` element. It contains no `<`, which could end the element or begin a comment.
pub fn json(value: &impl serde::Serialize) -> String {
    // This cannot fail: the values contain only text, numbers and lists.
    let text = serde_json::to_string(value).unwrap_or_else(|_| "null".to_owned());
    text.replace('&', "\\u0026")
        .replace('<', "\\u003c")
        .replace('>', "\\u003e")
}

/// Replaces invisible characters, and characters that change the order of the text, by escapes: control characters and the
/// marks of the Unicode bidirectional algorithm. Keeps line breaks.
pub fn visible(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '\n' => shown.push('\n'),
            '\t' => shown.push_str("    "),
            '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{feff}'
            | '\u{61c}' => {
                // Writing to a string cannot fail.
                let _ = write!(shown, "{}", letter.escape_unicode());
            }
            letter if letter.is_control() => {
                let _ = write!(shown, "{}", letter.escape_unicode());
            }
            letter => shown.push(letter),
        }
    }
    shown
}

/// Marks text between backticks as code. The text is already escaped, and backticks have no meaning in HTML.
pub fn marked(escaped: &str) -> String {
    let parts: Vec<&str> = escaped.split('`').collect();
    if parts.len().is_multiple_of(2) {
        return escaped.to_owned();
    }
    parts
        .iter()
        .enumerate()
        .map(|(index, part)| {
            if index % 2 == 1 {
                format!("<code>{part}</code>")
            } else {
                (*part).to_owned()
            }
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_that_was_written_becomes_markup() {
        assert_eq!(
            html("<img src=x onerror='a'>&\"\n"),
            "&lt;img src=x onerror=&#39;a&#39;&gt;&amp;&quot;&#10;"
        );
        assert_eq!(json(&"</script><!--"), r#""\u003c/script\u003e\u003c!--""#);
    }

    #[test]
    fn what_would_not_show_is_written_out() {
        assert_eq!(
            visible("a\u{1b}[31m\u{202e}b\0\tשלום\n"),
            "a\\u{1b}[31m\\u{202e}b\\u{0}    שלום\n"
        );
    }
}
