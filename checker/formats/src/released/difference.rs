//! The two sides of a [`Difference`](crate::record::Difference). That type cannot get another field, so each of its texts
//! holds the event in its first line, and may hold `method: input` in a second.

/// What one of two runs did where they first differed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Side<'a> {
    /// The event, in words.
    pub event: &'a str,
    /// The method that caused the event, and the `Debug` text of its input.
    pub callback: Option<(&'a str, &'a str)>,
}

impl Side<'_> {
    /// Returns the text of a side. `event` must be a single line.
    pub fn encode(event: &str, callback: Option<(&str, &str)>) -> String {
        match callback {
            Some((method, input)) => format!("{event}\n{method}: {input}"),
            None => event.to_owned(),
        }
    }

    /// Reads the text of a side. Those of releases up to 0.1.3 have no callback.
    pub fn decode(text: &str) -> Side<'_> {
        let (event, callback) = text.split_once('\n').unwrap_or((text, ""));
        Side {
            event,
            callback: callback.split_once(": "),
        }
    }
}
