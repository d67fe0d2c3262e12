//! The lists of "Needs attention", each cut off at a length that a browser can show.

use maud::{Html, ToHtml, html};

/// The maximum length of a list.
pub const MOST: usize = 200;

pub fn list(title: &str, all: &[Html], words: impl ToHtml) -> Html {
    html! { @if !all.is_empty() { h3 { (title) " " small { (all.len()) } } p { (words) } (items(all)) } }
}

pub fn items(all: &[Html]) -> Html {
    html! { ul.cl-list { @for item in all.iter().take(MOST) { li { (item) } } } (more(all.len())) }
}

pub fn more(all: usize) -> Html {
    html! { @if all > MOST { p { "And " (all - MOST) " more." } } }
}
