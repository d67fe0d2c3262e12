//! Keeps the columns of a story aligned in a browser.

use maud::{Html, html};

/// The text, escaped. A symbol that monospace fonts often lack comes from another font with another width, so it gets a box as
/// wide as one letter. The page's style must define the class `one`.
pub fn aligned(text: &str) -> Html {
    let is_rare = |sign: char| {
        let is_symbol = ('\u{2190}'..='\u{27ff}').contains(&sign);
        is_symbol && !"←→─│".contains(sign)
    };
    html! { @for piece in text.split_inclusive(is_rare) {
        @let common = piece.trim_end_matches(is_rare);
        (common)
        @if common.len() < piece.len() { span.one { (piece[common.len()..]) } }
    } }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_rare_symbols_get_a_box() {
        let expected = "<span class=\"one\">⋮</span><span class=\"one\">✗</span> &lt;a&gt; → │";
        assert_eq!(super::aligned("⋮✗ <a> → │").into_string(), expected);
    }
}
