//! The recorded run that a question refers to as `exercise/scenario wrong=slug`.

use super::model::Recording;
use crate::recordings::reference::Reference;

/// The recording that `name` refers to; `None` if the name is invalid, or names a design.
pub fn recording(name: &str) -> Option<Recording> {
    let reference = Reference::parse(name).ok()?;
    if reference.design().is_some() {
        return None;
    }

    Some(Recording {
        name: name.to_owned(),
        file: reference.file(),
        reference,
        diagram: Vec::new(),
        trace: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_lead_to_files() {
        let file = |name| recording(name).map(|recording| recording.file);
        assert_eq!(
            file("primary-backup/late_copies wrong=never-syncs").as_deref(),
            Some("book/traces/primary-backup/late_copies--never-syncs.json")
        );
        assert_eq!(
            file("primary-backup/late_copies").as_deref(),
            Some("book/traces/primary-backup/late_copies--solution.json")
        );
        for wrong in [
            "",
            "a",
            "a/",
            "a/b wrong=",
            "a/b wrong=c d",
            "a/b caption=c",
            "a/b right=c",
            "../a/b",
            "a/../b",
            "a/b wrong=../c",
        ] {
            assert_eq!(file(wrong), None, "{wrong}");
        }
    }
}
