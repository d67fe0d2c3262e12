//! An [`Origin`] is stored as a comment in readers' code, so these words never change.

use crate::origin::Origin;

const COMMENT_START: &str = "// Started from the course's design `";

impl Origin {
    /// The origin that a comment in this code states.
    pub fn parse(code: &str) -> Option<Origin> {
        let (_, rest) = code.split_once(COMMENT_START)?;
        let (design, rest) = rest.lines().next()?.split_once("` for milestone `")?;
        let (milestone, _) = rest.split_once('`')?;
        Some(Origin {
            design: design.to_owned(),
            milestone: milestone.to_owned(),
        })
    }

    /// The lines that state it in the code.
    pub(crate) fn comment(&self) -> String {
        let Origin { design, milestone } = self;
        format!(
            "{COMMENT_START}{design}` for milestone `{milestone}`.\n\
             // Keep this note while you build on that design: your results cite it.\n"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_note_is_found_wherever_an_editor_leaves_it() {
        let origin = Origin {
            design: "chain".to_owned(),
            milestone: "queue-2".to_owned(),
        };
        let note = origin.comment();
        for code in [
            format!("\u{feff}{note}"),
            format!("mod a;\n  {note}"),
            note.replace('\n', "\r\n"),
        ] {
            assert_eq!(Origin::parse(&code).as_ref(), Some(&origin));
        }
        assert_eq!(Origin::parse(COMMENT_START), None);
    }
}
