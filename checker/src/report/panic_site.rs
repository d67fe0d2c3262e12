//! The lines about a node that panicked.

use formats::trace::Trace;
use story::timeline::{stack_of_panic, state_at_panic};

use super::layout::labeled;

/// The node's state and its stack. There are no lines for any other failure.
pub(super) fn panic_site(trace: &Trace, width: usize) -> Vec<String> {
    let texts = [
        ("State", state_at_panic(trace)),
        ("Stack", stack_of_panic(trace)),
    ];
    let known = texts
        .into_iter()
        .filter_map(|(label, text)| Some(labeled(label, &text?, width)));
    known.flatten().collect()
}

#[cfg(test)]
mod tests {
    use formats::trace::EventKind;
    use formats::trace::PanicSite;

    use super::*;
    use crate::report::tests::recorded;

    #[test]
    fn a_panic_shows_what_is_known_of_its_state_and_its_stack() {
        let mut trace = recorded("duplicate").trace.unwrap();
        let is_violation = |what: &_| matches!(what, EventKind::Violation { .. });
        let violation = trace.events.iter_mut().rfind(|it| is_violation(&it.what));
        violation.unwrap().node = Some(1);
        let mut lines = |functions: &[&str], state: &str| {
            let functions = functions.iter().map(|name| (*name).to_owned()).collect();
            let state = state.to_owned();
            trace.failure.panic_site = Some(PanicSite {
                node: 1,
                functions,
                state,
            });
            panic_site(&trace, 80)
        };

        assert_eq!(
            lines(&["entry", "on_timer"], "base=5 leader=Some(n1)"),
            [
                "  State     stub-a at the panic: base=5 leader=stub-a",
                "  Stack     entry ← on_timer (inlined functions may be missing)"
            ]
        );
        assert!(lines(&[], "").is_empty());
    }
}
