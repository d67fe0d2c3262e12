//! Facts that released types can carry only as text.

/// Begins the advice about an exercise's manifest, which replaces the advice about the course.
pub const MANIFEST_HEADING: &str = "Cargo cannot load the crates that are listed in";

/// Whether the messages of `Error::DoesNotBuild` already say what to do.
pub fn has_manifest_advice(messages: &str) -> bool {
    messages.contains(MANIFEST_HEADING)
}
