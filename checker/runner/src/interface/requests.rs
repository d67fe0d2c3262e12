//! Finds the requests that a `_` arm hides from the compiler's check.

use course::rust_source::syntax::file::words;
use course::rust_source::syntax::outline::{Kind, Outline, Part};

/// A warning for each of the `wanted` variants of `Request` that the reader's `own` code never mentions.
pub fn unmentioned(wanted: &[String], api: &Outline, own: &Outline) -> Vec<String> {
    let is_request = |it: &&Part| it.kind == Kind::Variant && it.owner == "Request";
    let requests = Vec::from_iter(api.parts.iter().filter(is_request));
    let code = Vec::from_iter(own.items().flat_map(|it| words(it.code())));

    let has_path =
        |owner: &str, name: &str| code.windows(4).any(|it| it == [owner, ":", ":", name]);
    // Messages often share their names with requests, so a bare name counts only if the code imports or renames them.
    let uses_paths = requests.iter().any(|it| has_path("Request", &it.name))
        && !has_path("Request", "*")
        && !has_path("Request", "{");
    let is_mentioned = |request: &Part| {
        if uses_paths {
            has_path("Request", &request.name) || has_path("Self", &request.name)
        } else {
            code.contains(&&*request.name)
        }
    };

    // In a stub, the `todo!` already says what to do.
    if code.contains(&"todo") && !requests.iter().any(|it| is_mentioned(it)) {
        return Vec::new();
    }

    let requests = requests.iter().copied();
    let missing = requests.filter(|it| wanted.contains(&it.name) && !is_mentioned(it));
    missing.map(warning).collect()
}

fn warning(request: &Part) -> String {
    let mut text = format!("Add a `match` arm for `{}`.", request.label());
    for line in request.text().lines().skip_while(|it| !it.contains("///")) {
        match line.trim().strip_prefix("///") {
            Some(documentation) => text += documentation,
            None => break,
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::interface::single_file;

    #[test]
    fn only_a_request_that_the_code_never_mentions_is_reported() {
        let api = single_file(
            "enum Request {\n Get,\n /// List the keys,\n /// in order.\n Scan(u8),\n}",
        );
        let warnings = |body: &str| {
            let own = single_file(&format!("fn handle() {{ {body} }}"));
            unmentioned(&["Scan".to_owned()], &api, &own)
        };

        assert_eq!(
            warnings("Request::Get; Message::Scan; /* Request::Scan */"),
            ["Add a `match` arm for `Request::Scan`. List the keys, in order."]
        );
        for body in [
            "Request::Scan",
            "use Request::*; Request::Get; Scan",
            "R::Scan",
            "todo!()",
        ] {
            assert!(warnings(body).is_empty(), "{body}");
        }
    }
}
