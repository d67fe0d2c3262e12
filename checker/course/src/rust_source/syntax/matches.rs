//! Finds the `match` expressions and other patterns of a function, and the variants in them.

use std::ops::Range;

use formats::order::OrderBy;

use super::file::File;
use super::outline::Part;

/// A `match` expression.
pub struct Match<'p> {
    /// The function that contains it.
    pub function: &'p Part,
    /// The brace before its arms.
    pub open: usize,
    /// Its arms, in order.
    pub arms: Vec<Arm>,
}

/// One arm of a `match`.
pub struct Arm {
    /// Its tokens, including attributes and the comma.
    pub tokens: Range<usize>,
    /// Its pattern and guard.
    pub pattern: Range<usize>,
    /// The enum and the variant of each alternative in its pattern.
    pub variants: Vec<(String, String)>,
    /// The `if` that begins its guard.
    pub guard: Option<usize>,
}

impl Match<'_> {
    /// Every `match` in a function.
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

    /// The tokens of its pattern alone.
    pub fn pattern_without_guard(&self) -> Range<usize> {
        self.pattern.start..self.guard.unwrap_or(self.pattern.end)
    }
}

/// The arms of all `match` expressions in a function, in the order of their patterns.
pub fn all_arms(function: &Part) -> Vec<Arm> {
    let matches = Match::all_in(function).into_iter();
    let mut arms = Vec::from_iter(matches.flat_map(|found| found.arms));
    arms.order_by_key(|arm| arm.body());
    arms
}

/// The pattern of each `let` in a function, with its type if it has one.
pub fn let_patterns(function: &Part) -> impl Iterator<Item = Range<usize>> {
    let (file, tokens) = (&function.file, function.tokens.clone());
    let end = tokens.end;
    let keywords = tokens.filter(|at| file.token(*at) == "let");
    keywords.map(move |at| at + 1..file.find(at..end, &["=", ";"]).unwrap_or(end))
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
        let guard = file.find(pattern.clone(), &["if"]);
        arms.push(Arm {
            tokens: rest.start..end,
            variants: variants(function, pattern.start..guard.unwrap_or(arrow)),
            pattern,
            guard,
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
    // Braces also appear in the patterns of `if let` and `for`, where `=`, `|` or `in` follows them.
    let is_continued = |open: usize| {
        let next = file.token(file.closer(open) + 1);
        matches!(next, "else" | "," | "." | "=" | "|" | "in")
    };

    // The comma in `collect::<BTreeMap<_, _>>()` does not end the arm.
    let mut generics = 0;
    for at in file.outermost(body.clone()) {
        match file.token(at) {
            "<" if generics > 0 || file.follows(at, &[":", ":"]) => generics += 1,
            ">" if generics > 0 => generics -= 1,
            "," if generics == 0 => return at + 1,
            "{" if is_block && !is_continued(at) => return file.closer(at) + 1,
            _ => {}
        }
    }
    body.end
}

fn variants(function: &Part, pattern: Range<usize>) -> Vec<(String, String)> {
    let file = &function.file;
    let ends_path = |at: &usize| file.follows(*at, &[":", ":"]) && file.token(at + 1) != ":";

    let variant = |at: usize| {
        let owner = match file.token(at - 3) {
            "Self" => function.self_type(),
            name => name,
        };
        (owner.to_owned(), file.token(at).to_owned())
    };
    file.outermost(pattern)
        .filter(ends_path)
        .map(variant)
        .collect()
}
