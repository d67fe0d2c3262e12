//! Finds the functions in a file.

use std::ops::RangeInclusive;

use super::lexer::{Kind, tokens};
pub use super::test_code::without_tests;

/// A function with a body.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Function {
    /// Its name.
    pub name: String,
    /// From `fn` to its closing brace, counted from one.
    pub lines: RangeInclusive<usize>,
    /// Whether it contains `todo!` or `unimplemented!`.
    pub is_unfinished: bool,
}

/// The functions of `source`, in the order in which they end.
pub fn functions(source: &str) -> Vec<Function> {
    let (mut open, mut found): (Vec<(usize, Function)>, _) = (Vec::new(), Vec::new());
    let (mut depth, mut line, mut counted, mut previous) = (0_usize, 1, 0, "");
    for token in tokens(source) {
        line += source[counted..token.span.start]
            .bytes()
            .filter(|byte| *byte == b'\n')
            .count();
        counted = token.span.start;
        let word = &source[token.span];
        match (std::mem::replace(&mut previous, word), word) {
            ("fn", name) if token.kind == Kind::Word => {
                open.push((
                    depth,
                    Function {
                        name: name.to_owned(),
                        lines: line..=line,
                        is_unfinished: false,
                    },
                ));
            }
            ("todo" | "unimplemented", "!") => {
                open.iter_mut().for_each(|(_, it)| it.is_unfinished = true)
            }
            (_, "{" | "(" | "[") => depth += 1,
            (_, "}" | ")" | "]") => depth = depth.saturating_sub(1),
            _ => {}
        }
        if let Some((_, function)) =
            open.pop_if(|(outer, _)| *outer == depth && matches!(word, "}" | ";"))
            && word == "}"
        {
            found.push(Function {
                lines: *function.lines.start()..=line,
                ..function
            });
        }
    }
    found
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_functions_with_a_body_are_found() {
        let source = "trait T { fn a(); }\nfn b(f: fn(u8)) -> [u8; 1] {\n// todo!() }\n[1] }\nfn c(S { s }: S) {\n{ unimplemented!() }\n}";
        let found = super::functions(source);
        let found = Vec::from_iter(
            found
                .iter()
                .map(|it| (&*it.name, it.lines.clone(), it.is_unfinished)),
        );
        assert_eq!(found, [("b", 2..=4, false), ("c", 5..=7, true)]);
    }
}
