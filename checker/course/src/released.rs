//! Facts that released types can carry only as text. No other module knows these words.
//!
//! `Error::DoesNotBuild` has only its messages, and a new field or variant would break code that
//! matches on it. So the messages themselves say whether they already end in advice.

/// Begins the advice about an exercise's manifest.
pub const MANIFEST_HEADING: &str = "Cargo cannot load the crates that are listed in";

const MANIFEST_ADVICE: &str = "\
Check the syntax there, and each crate's name, version, features and path.
If a crate has to be downloaded, check the network, too.";

/// Cargo's messages, followed by the advice to check these manifests of exercises.
pub fn with_manifest_advice(messages: &str, manifests: &[String]) -> String {
    let list: String = manifests.iter().map(|path| format!("  {path}\n")).collect();
    let messages = messages.trim_end();
    format!("{messages}\n\n{MANIFEST_HEADING}\n{list}{MANIFEST_ADVICE}\n")
}

/// Whether [`with_manifest_advice`] has written these messages. The usual advice, to undo all
/// changes outside `lib.rs`, would then be wrong: readers may add crates to an exercise.
pub fn has_manifest_advice(messages: &str) -> bool {
    messages.contains(MANIFEST_HEADING)
}
