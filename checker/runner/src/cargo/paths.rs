//! Shortens the paths in the compiler's messages.

use course::rust_source::modules::joined;

/// Resolves each `..` in the paths of exercises' files. A later milestone reaches its code through its own folder.
pub fn without_detours(text: &str) -> String {
    let is_in_path = |it: char| it.is_alphanumeric() || "/\\._-".contains(it);

    let (mut clean, mut rest) = (String::new(), text);
    while let Some(start) = rest.find("exercises") {
        clean += &rest[..start];
        rest = &rest[start..];
        let (path, after) = rest.split_at(rest.find(|it| !is_in_path(it)).unwrap_or(rest.len()));
        let resolved = joined("", path).filter(|_| path.contains(".."));
        clean += resolved.as_deref().unwrap_or(path);
        rest = after;
    }
    clean + rest
}
