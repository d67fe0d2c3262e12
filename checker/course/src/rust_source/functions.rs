//! Finds the functions in a file.

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::syntax::file::File;
use super::syntax::outline::{Part, all_functions};
pub use super::test_code::without_tests;

/// A function with a body.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    let file = Rc::new(File::new("", source));
    let is_gap =
        |at: usize| matches!(file.token(at), "todo" | "unimplemented") && file.token(at + 1) == "!";
    let summary = |function: Part| Function {
        lines: function.lines(),
        is_unfinished: function.tokens.clone().any(is_gap),
        name: function.name,
    };
    all_functions(&file).into_iter().map(summary).collect()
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
