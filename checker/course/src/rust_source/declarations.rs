//! Finds the modules and included files that a file declares, in any layout.
//!
//! Macros are not expanded, and some conditions are unknown. So each declaration says both where
//! its file might be, for collecting a program's files, and whether the compiler is certain to
//! need it, because a working program must never be called incomplete.

use std::ops::Range;

use super::attributes::{Attributes, is_plain_path, unquoted};
use super::lexer::{nesting, tokens, without_preamble};
pub use super::paths::Place;
use super::paths::joined;

/// Limits on open brackets and on declarations in one file. No honest file comes near them.
const MOST_BRACKETS: usize = 200;
const DECLARATIONS: usize = 256;

const INCLUDE_MACROS: [&str; 3] = ["include", "include_str", "include_bytes"];

/// A module with its own file, or an included file.
#[derive(Debug, Default)]
pub struct Declaration<'s> {
    /// The module's name; `None` for an included file.
    pub module: Option<&'s str>,
    /// The path in its `#[path]` or macro, as written.
    pub path: Option<&'s str>,
    /// The compiler needs a file in exactly one of these. Empty for a path above the course.
    pub places: Vec<Place>,
    /// Those places, and the ones that apply under other conditions.
    pub possible_places: Vec<Place>,
    /// False inside a macro, and under a condition that is false or unknown when a class is graded.
    pub is_required: bool,
    /// Whether it is a module outside all brackets.
    pub is_top_level: bool,
    /// The bytes of a module's declaration, without its attributes.
    pub span: Range<usize>,
    /// The bytes of its `#[path]`.
    pub path_span: Option<Range<usize>>,
}

/// What the file at this place declares, in order.
pub fn declarations<'s>(file: &Place, source: &'s str) -> Vec<Declaration<'s>> {
    let (words, spans) = relevant_tokens(source);
    let mut finder = Finder {
        file,
        words: &words,
        spans: &spans,
        next: 0,
        found: Vec::new(),
    };
    let scope = Scope {
        path_folder: file.folder(),
        module_folder: file.module_folder(),
        is_required: true,
        depth: 0,
    };
    // A stray closing bracket does not end the file.
    while finder.read_group(scope) {}
    finder.found
}

/// The texts and bytes of the tokens, up to the end of the last item that may declare something.
/// Commands read many files, and most have their declarations at the top.
fn relevant_tokens(source: &str) -> (Vec<&str>, Vec<Range<usize>>) {
    let code = without_preamble(source);
    let offset = source.len() - code.len();
    let last_start = |keyword: &str| {
        let mut starts = code.rmatch_indices(keyword).map(|(start, _)| start);
        starts.find(|start| !code[start + keyword.len()..].starts_with(char::is_alphabetic))
    };
    let Some(last) = last_start("mod").max(last_start("include")) else {
        return Default::default();
    };

    let (mut words, mut spans, mut open) = (Vec::new(), Vec::new(), 0);
    for token in tokens(code) {
        let word = token.spelling(code);
        words.push(word);
        spans.push(offset + token.span.start..offset + token.span.end);
        open += nesting(word);
        if token.span.start > last && open == 0 && matches!(word, ";" | "}") {
            break;
        }
    }
    (words, spans)
}

/// What holds at some point of a file.
#[derive(Clone, Copy)]
struct Scope<'a> {
    /// Where the compiler looks for a module with `#[path]`.
    path_folder: &'a str,
    /// Where it looks for any other module.
    module_folder: &'a str,
    is_required: bool,
    /// The number of open brackets.
    depth: usize,
}

struct Finder<'a, 's> {
    file: &'a Place,
    words: &'a [&'s str],
    spans: &'a [Range<usize>],
    /// The index of the first unread token.
    next: usize,
    found: Vec<Declaration<'s>>,
}

impl<'s> Finder<'_, 's> {
    /// Reads a file, or the inside of a pair of brackets. Returns whether a bracket has closed it.
    fn read_group(&mut self, mut group: Scope) -> bool {
        let inner = Attributes::inner(self.words, self.next);
        group.is_required &= !inner.may_be_skipped && inner.path.is_none();
        let mut item = Attributes::outer(self.words, inner.end);

        while self.next < self.words.len() {
            if group.depth > MOST_BRACKETS || self.found.len() == DECLARATIONS {
                self.next = self.words.len();
                break;
            }
            let mut scope = group;
            scope.is_required &= self.next < inner.end || !item.may_be_skipped;

            self.next += 1;
            match self.words[..self.next] {
                [.., ")" | "]" | "}"] => return true,
                [.., "mod", name, ";"] => self.add_module(name, &item, scope),
                [.., "mod", name, "{"] => self.read_inline_module(name, &item, scope),
                [.., "(" | "[" | "{"] => self.read_brackets(scope),
                [.., "macro_rules", "!"] => item.may_be_skipped = true,
                // An attribute in the middle, as on a `match` arm, may disable what follows.
                [.., "#"] if self.next > item.end => {
                    item = Attributes::outer(self.words, self.next - 1);
                    item.may_be_skipped = true;
                }
                _ => {}
            }
            if self.has_item_ended() {
                item = Attributes::outer(self.words, self.next);
            }
        }
        false
    }

    fn has_item_ended(&self) -> bool {
        match self.words[self.next - 1..] {
            [";", ..] | ["}", "#", ..] => true,
            ["}", "else" | "if" | "in", ..] => false,
            ["}", word, ..] => word.starts_with(char::is_alphabetic),
            _ => false,
        }
    }

    /// Reads on from just after an opening bracket.
    fn read_brackets(&mut self, mut scope: Scope) {
        let known = self.found.len();
        let (before, inside) = (&self.words[..self.next - 1], &self.words[self.next..]);
        match before {
            [.., "#"] | [.., "#", "!"] => scope.is_required &= inside.starts_with(&["doc", "="]),
            [.., name, "!"] => {
                if INCLUDE_MACROS.contains(name)
                    && let Some(path) = inside.first().copied().and_then(unquoted)
                {
                    self.add_included(path, scope);
                }
                scope.is_required = false;
            }
            _ => {}
        }

        scope.depth += 1;
        if !self.read_group(scope) {
            // The missing bracket may belong before them, which would change their folder.
            for declaration in &mut self.found[known..] {
                declaration.is_required = false;
            }
        }
    }

    fn read_inline_module(&mut self, name: &str, item: &Attributes, scope: Scope) {
        let path = item.path.as_ref().map(|(path, _)| path);
        let folder = match path.or(item.conditional_paths.last()) {
            Some(path) => joined(scope.path_folder, path),
            None => joined(scope.module_folder, name),
        };
        let is_required = scope.is_required && folder.is_some();
        let folder = folder.unwrap_or_default();
        self.read_brackets(Scope {
            path_folder: &folder,
            module_folder: &folder,
            is_required,
            ..scope
        });
    }

    fn add_module(&mut self, name: &'s str, item: &Attributes<'s>, scope: Scope) {
        let (path, path_tokens) = item.path.clone().unzip();
        let place_of = |path| joined(scope.path_folder, path).map(Place::root);
        let defaults = Place::defaults(scope.module_folder, name);
        let places = match path {
            Some(path) => Vec::from_iter(place_of(path)),
            None => defaults.to_vec(),
        };
        let all_paths = item.conditional_paths.iter().copied().chain(path);

        let bytes =
            |tokens: Range<usize>| self.spans[tokens.start].start..self.spans[tokens.end - 1].end;
        self.found.push(Declaration {
            module: Some(name),
            path,
            is_required: scope.is_required && !places.is_empty(),
            is_top_level: scope.depth == 0,
            places,
            possible_places: all_paths.filter_map(place_of).chain(defaults).collect(),
            span: bytes(item.end..self.next),
            path_span: path_tokens.map(bytes),
        });
    }

    fn add_included(&mut self, path: &'s str, scope: Scope) {
        let places = Vec::from_iter(joined(self.file.folder(), path).map(Place::root));
        self.found.push(Declaration {
            path: Some(path),
            is_required: scope.is_required && is_plain_path(path) && !places.is_empty(),
            possible_places: places.clone(),
            places,
            ..Declaration::default()
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(source: &str) -> Vec<Declaration<'_>> {
        declarations(&Place::root("src/lib.rs"), source)
    }

    #[test]
    fn an_uncertain_file_is_found_but_not_required() {
        for (source, path, is_required) in [
            ("mod a { mod b; }", "src/a/b.rs", true),
            ("mod a { mod b;", "src/a/b.rs", false),
            ("#[cfg(test)] mod a;", "src/a.rs", false),
            ("#[cfg_attr(unix, path = \"b\")] mod a;", "src/b", false),
            ("wrap! { x, #[path = \"b\"] mod a; }", "src/b", false),
            ("#![doc = include_str!(\"a\")] #[test]", "src/a", true),
            ("#[doc = include_str!(\"a\")] #[test]", "src/a", false),
        ] {
            let found = find(source).remove(0);
            assert_eq!(found.possible_places[0].path, path, "{source}");
            assert_eq!(found.is_required, is_required, "{source}");
        }
    }

    #[test]
    fn positions_count_a_byte_order_mark_and_carriage_returns() {
        let source = "\u{feff}#[path=\"b.rs\"]\r\n#[allow(unused)]\r\npub mod a; // mod c;\r\n";
        let [found] = find(source).try_into().unwrap();
        assert_eq!(&source[found.span], "pub mod a;");
        assert_eq!(&source[found.path_span.unwrap()], "#[path=\"b.rs\"]");
    }

    #[test]
    fn hostile_files_stay_within_the_limits() {
        assert!(find(&("mod a {".repeat(50_000) + "mod b;")).is_empty());
        assert_eq!(find(&"mod a;".repeat(1_000)).len(), DECLARATIONS);
    }
}
