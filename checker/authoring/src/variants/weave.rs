//! Weaves wrong implementations into the solution, so that they are compiled once. The technique is known as mutant schemata.
//!
//! Without the bodies of its functions, a source is its *skeleton*. If a wrong implementation has the solution's skeleton,
//! each function that it changes becomes `match crate::__switch() { 3 => { its body } _ => { the solution's } }`. Rust checks
//! a body only against signatures, so a woven body compiles exactly if it does in its own crate.

use std::ops::Range;

use course::rust_source::lexer::{Kind, Token, tokens};

/// A source, cut into its skeleton and the bodies of its functions.
pub struct Cut<'s> {
    source: &'s str,
    skeleton: Vec<&'s str>,
    bodies: Vec<Body>,
}

struct Body {
    /// Its bytes, with the braces.
    span: Range<usize>,
    /// Whether other code can depend on it: the function is `const`, returns an `impl`, or contains one.
    is_visible: bool,
}

/// Where the woven source has the lines of an implementation.
#[derive(Clone, Debug, Default)]
pub struct Lines {
    /// Pairs of a line in the woven source and the same line in the implementation, in order.
    pairs: Vec<(u32, u32)>,
    /// The lines of the bodies that only this implementation has. `None` if it is not woven.
    arms: Option<Vec<Range<u32>>>,
}

impl Lines {
    /// The line of the implementation that is compiled as this one.
    pub fn own(&self, line: u32) -> u32 {
        let before = self.pairs.iter().rfind(|(woven, _)| *woven <= line);
        before.map_or(line, |(woven, own)| own + (line - woven))
    }

    /// Whether no other implementation has this line.
    pub fn has_alone(&self, line: u32) -> bool {
        let is_in = |arms: &Vec<Range<u32>>| arms.iter().any(|arm| arm.contains(&line));
        self.arms.as_ref().is_none_or(is_in)
    }
}

impl<'s> Cut<'s> {
    /// Cuts any text. What is not Rust gives a woven source that does not compile.
    pub fn new(source: &'s str) -> Cut<'s> {
        let tokens: Vec<Token> = tokens(source).collect();
        let words: Vec<&str> = tokens.iter().map(|it| &source[it.span.clone()]).collect();
        let (mut skeleton, mut bodies) = (Vec::new(), Vec::new());
        let mut at = 0;
        while at < words.len() {
            // The type of a pointer to a function has no name.
            let is_named = tokens.get(at + 1).is_some_and(|it| it.kind == Kind::Word);
            let is_function = words[at] == "fn" && is_named;
            let Some(body) = is_function.then(|| body(&words, at)).flatten() else {
                skeleton.push(words[at]);
                at += 1;
                continue;
            };
            let signature = &words[at..body.start];
            let arrow = signature.windows(2).position(|pair| pair == ["-", ">"]);
            let seen = &words[arrow.map_or(body.start, |arrow| at + arrow)..body.end];
            bodies.push(Body {
                span: tokens[body.start].span.start..tokens[body.end - 1].span.end,
                is_visible: skeleton.last() == Some(&"const") || seen.contains(&"impl"),
            });
            skeleton.extend(signature);
            skeleton.push("{}");
            at = body.end;
        }
        Cut {
            source,
            skeleton,
            bodies,
        }
    }

    /// Whether `wrong` can be woven into this source.
    pub fn admits(&self, wrong: &Cut) -> bool {
        let mut pairs = self.bodies.iter().zip(&wrong.bodies);
        self.skeleton == wrong.skeleton
            && pairs.all(|(own, other)| {
                self.text(own) == wrong.text(other) || !(own.is_visible || other.is_visible)
            })
    }

    /// Weaves in implementations that this source admits, each with the value of the switch that selects it. Returns the
    /// woven source, and where it has the lines of each.
    pub fn weave(&self, wrong: &[(usize, Cut)]) -> (String, Vec<Lines>) {
        let mut woven = String::new();
        let empty = Lines {
            pairs: Vec::new(),
            arms: Some(Vec::new()),
        };
        let mut lines = vec![empty; wrong.len()];
        let mut done = 0;
        for (index, body) in self.bodies.iter().enumerate() {
            woven += &self.source[done..body.span.start];
            done = body.span.end;
            let arms = wrong.iter().zip(&mut lines);
            let (same, changed): (Vec<_>, Vec<_>) =
                arms.partition(|((_, cut), _)| cut.text(&cut.bodies[index]) == self.text(body));
            let is_changed = !changed.is_empty();
            if is_changed {
                woven += "{ match crate::__switch() {\n";
                for ((switch, cut), lines) in changed {
                    let first = last_line(&woven);
                    woven += &format!("{switch} => {},\n", cut.text(&cut.bodies[index]));
                    lines.pairs.push((first, cut.line(index)));
                    let arms = lines.arms.get_or_insert_default();
                    arms.push(first..last_line(&woven));
                }
                woven += "_ => ";
            }
            let line = last_line(&woven);
            for ((_, cut), lines) in same {
                lines.pairs.push((line, cut.line(index)));
            }
            woven += self.text(body);
            if is_changed {
                woven += " } }";
            }
        }
        (woven + &self.source[done..], lines)
    }

    fn text(&self, body: &Body) -> &'s str {
        &self.source[body.span.clone()]
    }

    /// The line on which a body begins.
    fn line(&self, body: usize) -> u32 {
        last_line(&self.source[..self.bodies[body].span.start])
    }
}

/// The words of the body of the function that begins at `start`, with the braces. `None` if it has no body.
fn body(words: &[&str], start: usize) -> Option<Range<usize>> {
    let (mut depth, mut open) = (0usize, None);
    for (at, word) in words.iter().enumerate().skip(start) {
        match *word {
            ";" if depth == 0 => return None,
            "{" if depth == 0 => (depth, open) = (1, Some(at)),
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" => depth = depth.checked_sub(1)?,
            _ => {}
        }
        if let (0, Some(open)) = (depth, open) {
            return Some(open..at + 1);
        }
    }
    None
}

fn last_line(text: &str) -> u32 {
    u32::try_from(text.split('\n').count()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::Cut;

    const SOLUTION: &str = "\
const LIMIT: u8 = 1;
trait Step { fn step(&self, by: [u8; 2]); }
const fn limit() -> u8 { LIMIT }
fn all() -> impl Iterator<Item = u8> { 0..LIMIT }
fn first(call: fn(u8) -> u8) -> u8 {
    call(2)
}
fn second(_: impl Step) -> char {
    '}'
}
";

    #[test]
    fn only_what_no_other_code_can_see_is_woven() {
        for (old, new, is_woven) in [
            ("call(2)", "call(3)", true),
            ("'}'", "'{'", true),
            ("fn first", "// A comment.\nfn  first", true),
            ("= 1;", "= 2;", false),
            ("first(call", "first(mut call", false),
            ("fn first", "fn more() {}\nfn first", false),
            ("{ LIMIT }", "{ 2 }", false),
            ("0..LIMIT", "0..=LIMIT", false),
            ("call(2)", "impl Step for u8 {} call(2)", false),
            ("call(2)", "call(2) }", false),
        ] {
            let wrong = SOLUTION.replace(old, new);
            let admits = Cut::new(SOLUTION).admits(&Cut::new(&wrong));
            assert_eq!(admits, is_woven, "{new}");
        }
    }

    #[test]
    fn each_implementation_keeps_its_own_lines() {
        let longer = SOLUTION.replace("call(2)", "let by = 3;\n    call(by)");
        let other = SOLUTION.replace("'}'", "'x'");
        let wrong = [(4, Cut::new(&longer)), (7, Cut::new(&other))];
        let (woven, lines) = Cut::new(SOLUTION).weave(&wrong);
        insta::assert_snapshot!("woven", woven);
        let line = |text: &str, words| 1 + text.lines().position(|it| it.contains(words)).unwrap();
        for (own, lines, words) in [
            (&longer, &lines[0], ["LIMIT }", "call(by)", "'}'"]),
            (&other, &lines[1], ["LIMIT }", "call(2)", "'x'"]),
        ] {
            for words in words {
                let found = lines.own(line(&woven, words) as u32);
                assert_eq!(found as usize, line(own, words), "{words}");
            }
        }
        let owners = |words| [0, 1].map(|it| lines[it].has_alone(line(&woven, words) as u32));
        assert_eq!(owners("call(by)"), [true, false]);
        assert_eq!(owners("'x'"), [false, true]);
        assert_eq!(owners("call(2)"), [false, false]);
    }
}
