//! The named parts of a crate: its items, and their fields, variants and functions.

use std::ops::{Range, RangeInclusive};
use std::rc::Rc;

use formats::order::OrderBy;

use super::file::{File, words};

/// What a [`Part`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An import.
    Use,
    /// A module.
    Module,
    /// A struct.
    Struct,
    /// An enum.
    Enum,
    /// An `impl` block.
    Impl,
    /// A function or a method.
    Function,
    /// A field of a struct.
    Field,
    /// A variant of an enum.
    Variant,
    /// A constant, an alias, a trait or a macro.
    Other,
}

/// An item, or a member of one.
#[derive(Clone)]
pub struct Part {
    /// The file that contains it.
    pub file: Rc<File>,
    /// What it is.
    pub kind: Kind,
    /// The name of the item that contains it; empty at the top of a file.
    pub owner: String,
    /// For an `impl` block, its header, such as `Server` or `Node for Server`.
    pub name: String,
    /// Its tokens, including attributes.
    pub tokens: Range<usize>,
    /// The brace that opens its body.
    pub body: Option<usize>,
}

impl Part {
    /// Its first token after attributes and visibility.
    pub fn head(&self) -> usize {
        self.file.skip_attributes(self.tokens.start)
    }

    /// Its bytes, including the comments above it.
    pub fn span(&self) -> Range<usize> {
        self.file.start_with_comments(self.tokens.start)..self.file.span(self.tokens.end - 1).end
    }

    /// Its lines, counted from one.
    pub fn lines(&self) -> RangeInclusive<usize> {
        self.file.line(self.tokens.start)..=self.file.line(self.tokens.end - 1)
    }

    /// Its source code.
    pub fn text(&self) -> &str {
        &self.file.text[self.span()]
    }

    /// Its text from the head on.
    pub fn code(&self) -> &str {
        self.file.slice(self.head()..self.tokens.end)
    }

    /// Its code without the body.
    pub fn signature(&self) -> &str {
        self.file
            .slice(self.head()..self.body.unwrap_or(self.tokens.end))
    }

    /// Its text up to and including the brace that opens its body.
    pub fn opening(&self) -> &str {
        let last = self.body.unwrap_or(self.tokens.end - 1);
        &self.file.text[self.span().start..self.file.span(last).end]
    }

    /// The indentation of its first line.
    pub fn indentation(&self) -> &str {
        self.file.indentation(self.tokens.start)
    }

    /// The type that `Self` means in it.
    pub fn self_type(&self) -> &str {
        self.owner.rsplit(' ').next().unwrap_or("")
    }

    /// Its name in a report.
    pub fn label(&self) -> String {
        match self.kind {
            Kind::Field => format!("{}.{}", self.owner, self.name),
            Kind::Variant => format!("{}::{}", self.owner, self.name),
            Kind::Impl => format!("impl {}", self.name),
            _ => self.name.clone(),
        }
    }

    /// Whether it is a struct or an enum.
    pub fn is_type(&self) -> bool {
        matches!(self.kind, Kind::Struct | Kind::Enum)
    }

    /// Whether this is a function that a stub leaves to the reader.
    pub fn is_unwritten(&self) -> bool {
        let is_gap = |pair: &[&str]| matches!(pair, ["todo", "!"] | ["let", "_"]);
        self.kind == Kind::Function && words(self.code()).windows(2).any(is_gap)
    }

    /// Its fields, variants or associated items.
    pub fn members(&self) -> Vec<Part> {
        let (file, Some(body)) = (&self.file, self.body) else {
            return Vec::new();
        };
        let kind = match self.kind {
            Kind::Struct => Kind::Field,
            Kind::Enum => Kind::Variant,
            Kind::Impl => return items(file, file.inside(body), &self.name),
            _ => return Vec::new(),
        };

        let member = |tokens: Range<usize>| Part {
            file: Rc::clone(file),
            kind,
            owner: self.name.clone(),
            name: file.token(file.skip_attributes(tokens.start)).to_owned(),
            tokens,
            body: None,
        };
        file.elements(body).into_iter().map(member).collect()
    }
}

/// The parts of a program.
pub struct Outline {
    /// The file at the root of the program.
    pub main: Rc<File>,
    /// Each item, followed by its members. Inline modules are not entered.
    pub parts: Vec<Part>,
}

impl Outline {
    /// Finds the parts of a program and its modules.
    pub fn new(main: File, modules: Vec<File>) -> Outline {
        let main = Rc::new(main);
        let mut parts = Vec::new();
        for file in [Rc::clone(&main)]
            .into_iter()
            .chain(modules.into_iter().map(Rc::new))
        {
            for item in items(&file, file.all(), "") {
                let members = item.members();
                parts.push(item);
                parts.extend(members);
            }
        }
        Outline { main, parts }
    }

    /// The parts at the top of all files.
    pub fn items(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(|part| part.owner.is_empty())
    }

    /// All functions and methods.
    pub fn functions(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(|part| part.kind == Kind::Function)
    }

    /// The item that defines a name.
    pub fn definition(&self, name: &str) -> Option<&Part> {
        self.items()
            .find(|item| item.name == name && !matches!(item.kind, Kind::Impl | Kind::Use))
    }

    /// This outline's version of a part of another outline.
    pub fn counterpart(&self, part: &Part) -> Option<&Part> {
        self.parts
            .iter()
            .find(|it| it.kind == part.kind && it.name == part.name && it.owner == part.owner)
    }
}

/// The functions with a body at any depth, from `fn` to the closing brace, in the order in which
/// they end. Unlike [`Outline`], this enters modules and bodies, and leaves `owner` empty.
pub fn all_functions(file: &Rc<File>) -> Vec<Part> {
    // In the type `fn(u8)`, no name follows.
    let is_name = |token: &str| token.starts_with(|it: char| it.is_alphabetic() || it == '_');
    let starts_function = |at: usize| file.token(at) == "fn" && is_name(file.token(at + 1));

    let mut functions = items_with_body(file, &starts_function);
    functions.order_by_key(|function| function.tokens.end);
    functions
}

/// The `impl` block or the trait that directly contains a function.
pub fn container_of(function: &Part) -> Option<Part> {
    let file = &function.file;
    let encloses = |open: &usize| file.closer(*open) > function.tokens.start;
    let brace = (0..function.tokens.start).rfind(encloses)?;

    // In the type `impl Iterator`, the keyword does not follow the end of another item.
    let starts_container = |at: usize| match file.token(at) {
        "impl" => at == 0 || matches!(file.token(at - 1), "{" | "}" | ";" | "]" | "unsafe"),
        keyword => keyword == "trait",
    };
    let mut containers = items_with_body(file, &starts_container).into_iter();
    containers.find(|container| container.body == Some(brace))
}

fn items_with_body(file: &Rc<File>, is_start: &dyn Fn(usize) -> bool) -> Vec<Part> {
    let starts = file.all().filter(|at| is_start(*at));
    let items = starts.filter_map(|at| first_item(file, at..file.all().end, ""));
    // In a half-written file, a brace may never close.
    let is_complete = |item: &Part| item.body.is_some_and(|open| file.closer(open) > open);
    items.filter(is_complete).collect()
}

fn items(file: &Rc<File>, mut rest: Range<usize>, owner: &str) -> Vec<Part> {
    let mut items = Vec::new();
    while !rest.is_empty() {
        if file.follows(rest.start + 2, &["#", "!"]) {
            rest.start = file.closer(rest.start + 2) + 1;
            continue;
        }
        let Some(item) = first_item(file, rest.clone(), owner) else {
            break;
        };
        rest.start = item.tokens.end;
        items.push(item);
    }
    items
}

fn first_item(file: &Rc<File>, tokens: Range<usize>, owner: &str) -> Option<Part> {
    let mut keyword = file.skip_attributes(tokens.start);
    while matches!(
        (file.token(keyword), file.token(keyword + 1)),
        ("async" | "unsafe", _) | ("const", "fn" | "unsafe")
    ) {
        keyword += 1;
    }

    let ends: &[&str] = match file.token(keyword) {
        "use" | "const" | "static" | "type" => &[";"],
        _ => &[";", "{"],
    };
    let end = file.find(keyword..tokens.end, ends)?;

    let next = file.token(keyword + 1);
    let header = impl_name(file, keyword + 1..end);
    let (kind, name) = match file.token(keyword) {
        "use" => (Kind::Use, ""),
        "mod" => (Kind::Module, next),
        "struct" => (Kind::Struct, next),
        "enum" => (Kind::Enum, next),
        "fn" => (Kind::Function, next),
        "impl" => (Kind::Impl, header.as_str()),
        "const" | "static" | "type" | "trait" => (Kind::Other, next),
        "macro_rules" => (Kind::Other, file.token(keyword + 2)),
        _ => (Kind::Other, file.slice(keyword..end)),
    };
    Some(Part {
        file: Rc::clone(file),
        kind,
        owner: owner.to_owned(),
        name: name.to_owned(),
        tokens: tokens.start..file.closer(end) + 1,
        body: (file.token(end) == "{").then_some(end),
    })
}

/// The header without paths, so that `simulator::Node for crate::Server` equals `Node for Server`.
fn impl_name(file: &File, header: Range<usize>) -> String {
    let kept = header.filter(|at| file.token(*at) != ":" && !file.follows(at + 3, &[":", ":"]));
    Vec::from_iter(kept.map(|at| file.token(at))).join(" ")
}
