//! Leaves out the fields of a message that a reader can infer.

use std::collections::BTreeSet;

/// A reply without the named fields that have the same values in its request.
pub fn without_echo(reply: &str, request: &str) -> String {
    let echoed = BTreeSet::from_iter(fields(request).into_iter().skip(1));
    let mut fields = fields(reply);
    fields.retain(|field| !echoed.contains(field));
    fields.concat()
}

/// Splits the words of a message before each ` name=` that is outside brackets.
fn fields(words: &str) -> Vec<&str> {
    let (mut fields, mut start, mut depth) = (Vec::new(), 0, 0);
    for (at, letter) in words.char_indices() {
        depth += i32::from("([{".contains(letter)) - i32::from(")]}".contains(letter));

        if letter == ' '
            && depth == 0
            && words[at + 1..]
                .trim_start_matches(is_in_name)
                .starts_with('=')
        {
            fields.push(&words[start..at]);
            start = at;
        }
    }
    fields.push(&words[start..]);
    fields
}

/// Removes the empty lists and maps of nested structs, except in a struct's first field.
pub fn without_empty_fields(words: &str) -> String {
    let (mut kept, mut brackets) = (String::new(), Vec::new());
    for letter in words.chars() {
        kept.push(letter);
        if "([{".contains(letter) {
            brackets.push(letter);
        } else if ")]}".contains(letter) {
            brackets.pop();
        }

        // The entries of a map look the same, but their keys mean something.
        if brackets.last() == Some(&'(')
            && let Some(named) = kept.strip_suffix("={}").or(kept.strip_suffix("=[]"))
            && let Some(before) = named.trim_end_matches(is_in_name).strip_suffix(", ")
        {
            kept.truncate(before.len());
        }
    }
    kept
}

fn is_in_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_keeps_the_fields_that_differ_from_its_request() {
        let request = "Ask key=a b ballot=(1, id=2) term=3";
        assert_eq!(
            without_echo("No key=a b ballot=(2, id=2) term=3 seen=3", request),
            "No ballot=(2, id=2) seen=3"
        );
        assert_eq!(without_echo(request, request), "Ask");
    }

    #[test]
    fn an_empty_entry_of_a_map_stays() {
        assert_eq!(
            without_empty_fields("Copy log=[] state=(n=1, locks={}, lists={a=[1], b=[]})"),
            "Copy log=[] state=(n=1, lists={a=[1], b=[]})"
        );
    }
}
