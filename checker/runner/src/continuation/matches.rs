//! Finds the `match` expressions of a function, and the variants that their arms handle.

use std::ops::Range;

use crate::syntax::file::File;
use crate::syntax::outline::Part;

pub struct Match<'p> {
    pub function: &'p Part,
    /// The brace before its arms.
    pub open: usize,
    pub arms: Vec<Arm>,
}

pub struct Arm {
    /// Its tokens, including attributes and the comma.
    pub tokens: Range<usize>,
    /// Its pattern and guard.
    pub pattern: Range<usize>,
    /// The enum and the variant of each alternative in its pattern.
    pub variants: Vec<(String, String)>,
}

impl Match<'_> {
    pub fn all_in(function: &Part) -> Vec<Match<'_>> {
        let file = &function.file;
        let keywords = function
            .tokens
            .clone()
            .filter(|at| file.token(*at) == "match");
        let braces = keywords.filter_map(|at| file.find(at..function.tokens.end, &["{"]));
        braces
            .map(|open| Match {
                function,
                open,
                arms: arms(function, open),
            })
            .collect()
    }

    /// The variants of this enum that it handles.
    pub fn handled(&self, name: &str) -> Vec<&str> {
        let variants = self.arms.iter().flat_map(|arm| &arm.variants);
        variants
            .filter(|(owner, _)| owner == name)
            .map(|(_, variant)| variant.as_str())
            .collect()
    }

    /// The arm that matches everything else.
    pub fn catch_all(&self) -> Option<&Arm> {
        let file = &self.function.file;
        self.arms.iter().find(|arm| {
            arm.pattern.len() == 1
                && !file
                    .token(arm.pattern.start)
                    .starts_with(char::is_uppercase)
        })
    }
}

impl Arm {
    /// The first token after the arrow.
    pub fn body(&self) -> usize {
        self.pattern.end + 2
    }
}

fn arms(function: &Part, open: usize) -> Vec<Arm> {
    let file = &function.file;
    let mut rest = file.inside(open);
    let mut arms = Vec::new();
    while let Some(arrow) = file
        .outermost(rest.clone())
        .find(|at| file.follows(at + 2, &["=", ">"]))
    {
        let end = end_of_arm(file, arrow + 2..rest.end);
        let pattern = file.skip_attributes(rest.start)..arrow;
        arms.push(Arm {
            tokens: rest.start..end,
            variants: variants(function, pattern.clone()),
            pattern,
        });
        rest.start = end;
    }
    arms
}

fn end_of_arm(file: &File, body: Range<usize>) -> usize {
    // These expressions need no comma.
    let is_block = matches!(
        file.token(body.start),
        "{" | "if" | "match" | "for" | "while" | "loop"
    );
    let is_last = |at: &usize| match file.token(*at) {
        "," => true,
        "{" => is_block && !matches!(file.token(file.closer(*at) + 1), "else" | "," | "." | "="),
        _ => false,
    };
    let last = file.outermost(body.clone()).find(is_last);
    last.map_or(body.end, |at| file.closer(at) + 1)
}

fn variants(function: &Part, pattern: Range<usize>) -> Vec<(String, String)> {
    let file = &function.file;
    let guard = file.find(pattern.clone(), &["if"]).unwrap_or(pattern.end);
    let ends_path = |at: &usize| file.follows(*at, &[":", ":"]) && file.token(at + 1) != ":";

    let variant = |at: usize| {
        let owner = match file.token(at - 3) {
            "Self" => function.self_type(),
            name => name,
        };
        (owner.to_owned(), file.token(at).to_owned())
    };
    file.outermost(pattern.start..guard)
        .filter(ends_path)
        .map(variant)
        .collect()
}
