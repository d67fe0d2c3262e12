//! Finds the stub's public declarations that the reader's code lacks.
//!
//! A stub also has public items that its suite never uses, so an item counts only if the compiler's errors name it.

use std::rc::Rc;

use course::rust_source::syntax::file::words;
use course::rust_source::syntax::outline::{Kind, Outline, Part};

pub struct Comparison {
    pub stub: Outline,
    pub api: Outline,
    /// The reader's code.
    pub own: Outline,
    /// The compiler's errors in the suite, without color.
    pub errors: String,
}

impl Comparison {
    /// What the reader has to change, in sentences.
    pub fn edits(&self) -> Vec<String> {
        let is_needed = |it: &&Part| is_public(it) && self.is_in_errors(&it.name);

        let mut edits = Vec::new();
        for wanted in self.stub.parts.iter().filter(is_needed) {
            if !wanted.owner.is_empty() {
                edits.extend(self.member(wanted));
                continue;
            }

            let own = self.own_version(&wanted.name);
            edits.extend(self.export(wanted, own));
            edits.extend(own.and_then(|own| signature(wanted, own)));
            if wanted.is_type() {
                edits.extend(own.and_then(|own| self.derives(wanted, own)));
                edits.extend(self.implementations(wanted, own));
            }
        }
        edits
    }

    fn is_in_errors(&self, name: &str) -> bool {
        let mut words = self
            .errors
            .split(|it: char| !it.is_alphanumeric() && it != '_');
        words.any(|word| word == name)
    }

    /// The reader's item with this name or alias, or else the only type that implements the same trait as the stub's.
    fn own_version(&self, name: &str) -> Option<&Part> {
        for item in self.own.items() {
            for tokens in words(item.code()).windows(3) {
                if item.kind == Kind::Use && tokens[1..] == ["as", name] {
                    return self.own.definition(tokens[0]);
                }
            }
        }
        if let Some(item) = self.own.definition(name) {
            let aliased = alias_target(item).and_then(|it| self.own.definition(it));
            return aliased.or(Some(item));
        }

        let (_, wanted, _) = trait_impls(&self.stub).find(|(_, _, owner)| *owner == name)?;
        let candidates = trait_impls(&self.own)
            .filter(|(_, it, owner)| *it == wanted && self.stub.definition(owner).is_none());
        match Vec::from_iter(candidates)[..] {
            [(_, _, owner)] => self.own.definition(owner),
            _ => None,
        }
    }

    /// How to make an item public at the crate's root, unless it already is.
    fn export(&self, wanted: &Part, own: Option<&Part>) -> Vec<String> {
        let name = &wanted.name;
        let is_at_root = |it: &Part| Rc::ptr_eq(&it.file, &self.own.main);
        let has_name = |it: &&Part| {
            it.name == *name || it.kind == Kind::Use && words(it.code()).contains(&name.as_str())
        };
        let mut at_root = self
            .own
            .items()
            .filter(|it| is_at_root(it) && it.kind != Kind::Impl);
        let export = at_root.find(has_name);

        let mut edits = Vec::new();
        for private in own.into_iter().chain(export).filter(|it| !is_public(it)) {
            let file = &private.file.path;
            edits.push(format!(
                "In {file}, make `{}` public with `pub`.",
                header(private)
            ));
        }
        edits.dedup();

        match (export, own) {
            (Some(_), _) => {}
            (None, None) => edits.push(addition(wanted)),
            (None, Some(own)) if is_at_root(own) => {
                edits.push(format!(
                    "Add `pub type {name} = {};` to lib.rs, or rename your type.",
                    own.name
                ));
            }
            (None, Some(own)) => edits.extend(self.reexport(name, own)),
        }
        edits
    }

    /// `None` if a glob already exports it.
    fn reexport(&self, name: &str, own: &Part) -> Option<String> {
        let file = own.file.path.trim_end_matches(".rs");
        let module = file.trim_end_matches("/mod").replace('/', "::");
        if own.name != name {
            return Some(format!(
                "Add `pub use {module}::{} as {name};` to lib.rs.",
                own.name
            ));
        }

        let glob = format!("{module}::*");
        let is_exported = self
            .own
            .items()
            .any(|it| it.kind == Kind::Use && is_public(it) && it.code().contains(&glob));
        (!is_exported).then(|| format!("Add `pub use {module}::{name};` to lib.rs."))
    }

    fn derives(&self, wanted: &Part, own: &Part) -> Option<String> {
        let mut missing = derived(wanted);
        missing.retain(|it| !derived(own).contains(it) && self.own_impl(it, own).is_none());

        (own.is_type() && !missing.is_empty()).then(|| {
            format!(
                "Add `#[derive({})]` to `{}`, or write the `impl` yourself.",
                missing.join(", "),
                own.name
            )
        })
    }

    fn own_impl(&self, name: &str, own: &Part) -> Option<&Part> {
        let is_it = |owner: &str| {
            self.own_version(owner)
                .is_some_and(|it| it.name == own.name)
        };
        let (block, ..) =
            trait_impls(&self.own).find(|(_, it, owner)| *it == name && is_it(owner))?;
        Some(block)
    }

    /// The traits that the stub implements for a type, with the associated types that come from `api.rs`.
    fn implementations(&self, wanted: &Part, own: Option<&Part>) -> Vec<String> {
        let mut edits = Vec::new();
        for (block, name, _) in trait_impls(&self.stub).filter(|it| it.2 == wanted.name) {
            if own.is_some_and(|own| derived(own).contains(&name)) {
                continue;
            }

            let present = own.and_then(|own| self.own_impl(name, own));
            let types = self.associated_types(block, present).join(" and ");
            let owner = &own.unwrap_or(wanted).name;
            edits.push(match (present, &*types) {
                (Some(_), "") => continue,
                (Some(_), _) => format!("In `impl {name} for {owner}`, write {types}."),
                (None, "") => format!("Add `impl {} for {owner}`.", self.path_of(name)),
                (None, _) => format!(
                    "Add `impl {} for {owner}`, with {types}.",
                    self.path_of(name)
                ),
            });
        }
        edits
    }

    /// The types from `api.rs` that the stub's `block` has, and the reader's lacks.
    fn associated_types(&self, block: &Part, present: Option<&Part>) -> Vec<String> {
        let present = present.map(Part::members).unwrap_or_default();
        let missing = |wanted: &Part| {
            let target = &*self.api.definition(alias_target(wanted)?)?.name;
            let is_shadowed =
                |it: &Part| self.own.definition(target).is_some() && !it.code().contains("api::");
            let is_right = |it: &Part| {
                it.name == wanted.name && alias_target(it) == Some(target) && !is_shadowed(it)
            };
            (!present.iter().any(is_right))
                .then(|| format!("`type {} = api::{target};`", wanted.name))
        };
        block.members().iter().filter_map(missing).collect()
    }

    /// A name with the path from which the stub imports it, because a blank file has no imports.
    fn path_of(&self, name: &str) -> String {
        let imports = self.stub.items().filter(|it| it.kind == Kind::Use);
        let import = imports.map(Part::code).find(|it| words(it).contains(&name));
        match import.and_then(|it| it.strip_prefix("use ")?.rsplit_once("::")) {
            Some((module, _)) if !module.contains('{') => format!("{module}::{name}"),
            _ => name.to_owned(),
        }
    }

    /// A public method or field.
    fn member(&self, wanted: &Part) -> Option<String> {
        let owner = &self.own_version(wanted.self_type())?.name;
        let is_it = |it: &&Part| {
            it.kind == wanted.kind && it.name == wanted.name && it.self_type() == owner
        };
        match self.own.parts.iter().find(is_it) {
            Some(own) if is_public(own) => signature(wanted, own),
            _ => Some(format!("`{owner}` needs `pub {}`.", header(wanted))),
        }
    }
}

/// How to add an item of which the reader has no version.
fn addition(wanted: &Part) -> String {
    let name = &wanted.name;
    let mut text = format!("Add `pub {}` to lib.rs", header(wanted));
    if let traits @ [_, ..] = &derived(wanted)[..] {
        text += &format!(", with `#[derive({})]`", traits.join(", "));
    }

    if wanted.is_type() {
        text + &format!(". If yours has another name, add `pub type {name} = Yours;` instead.")
    } else if wanted.kind == Kind::Module {
        text + "."
    } else {
        text + &format!(". If yours has another name, add `pub use yours as {name};` instead.")
    }
}

fn signature(wanted: &Part, own: &Part) -> Option<String> {
    let differs =
        wanted.kind == Kind::Function && words(wanted.signature()) != words(own.signature());
    differs.then(|| format!("Match the signature `pub {}`.", header(wanted)))
}

/// The declaration on one line, without its visibility and body.
fn header(part: &Part) -> String {
    let line = Vec::from_iter(part.signature().split_whitespace()).join(" ");
    line.replace("( ", "(").replace(", )", ")")
}

fn is_public(part: &Part) -> bool {
    part.file.follows(part.head(), &["pub"])
}

/// The traits in all `#[derive]` lists of an item, without their paths.
fn derived(item: &Part) -> Vec<&str> {
    let file = &item.file;
    let lists = (item.tokens.start..item.head()).filter(|at| file.follows(*at, &["[", "derive"]));
    let paths = lists.flat_map(|open| file.elements(open));
    paths.map(|path| file.token(path.end - 1)).collect()
}

/// `Store` in `type Name = path::Store;`.
fn alias_target(item: &Part) -> Option<&str> {
    match words(item.code())[..] {
        ["type", .., target, ";"] => Some(target),
        _ => None,
    }
}

/// Each `impl Trait for Type`, with the names of the trait and of the type.
fn trait_impls(outline: &Outline) -> impl Iterator<Item = (&Part, &str, &str)> {
    let blocks = outline.items().filter(|it| it.kind == Kind::Impl);
    blocks.filter_map(|block| {
        let (name, owner) = block.name.split_once(" for ")?;
        Some((block, name, owner))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::interface::single_file;
    use course::rust_source::syntax::file::File;

    const STUB: &str = "use simulator::{Call, Node}; pub mod api; pub enum Unused {}
        #[derive(Debug, Default)] pub struct Server {}
        impl Node for Server { type Timer = (); type Request = Request; }";

    fn edits(main: &str, module: &str) -> Vec<String> {
        let comparison = Comparison {
            stub: single_file(STUB),
            api: single_file("pub enum Request {}"),
            own: Outline::new(
                File::new("lib.rs", main),
                vec![File::new("node/mod.rs", module)],
            ),
            errors: "use exercise::{Server, api};".to_owned(),
        };
        comparison.edits()
    }

    #[test]
    fn a_blank_file_needs_only_what_the_suite_uses() {
        assert_eq!(
            edits("", ""),
            [
                "Add `pub mod api;` to lib.rs.",
                "Add `pub struct Server` to lib.rs, with `#[derive(Debug, Default)]`. \
                 If yours has another name, add `pub type Server = Yours;` instead.",
                "Add `impl simulator::Node for Server`, with `type Request = api::Request;`."
            ]
        );
    }

    #[test]
    fn each_deviation_gets_one_edit() {
        for (old, new, edit) in [
            ("Server", "Mine", "Add `pub type Server = Mine;`"),
            (
                "pub struct",
                "pub(crate) struct",
                "make `struct Server` public",
            ),
            ("pub mod", "mod", "make `mod api;` public"),
            (", Default", "", "Add `#[derive(Default)]` to `Server`"),
            ("Unused", "Request", "write `type Request = api::Request;`"),
        ] {
            let edits = edits(&STUB.replace(old, new), "");
            assert!(edits.len() == 1 && edits[0].contains(edit), "{edits:?}");
        }
    }

    #[test]
    fn a_type_in_a_module_can_be_exported_in_any_way() {
        let renamed = STUB.replace("Server", "Mine");
        assert_eq!(
            edits("pub mod api;", &renamed),
            ["Add `pub use node::Mine as Server;` to lib.rs."]
        );

        for (export, module) in [
            ("pub use node::Mine as Server;", &*renamed),
            ("pub type Server = node::Mine;", &renamed),
            ("pub use node::*;", STUB),
        ] {
            let edits = edits(&format!("pub mod api; {export}"), module);
            assert!(edits.is_empty(), "{edits:?}");
        }
    }
}
