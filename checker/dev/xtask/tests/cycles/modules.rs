//! Reads a crate's modules, and finds the module that a path leads to.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use crate::tokens::{is_word, split_item, tokenize};

/// The segments of a path. A module's path starts at the crate's root, whose own path is empty.
pub type Segments = Vec<String>;

#[derive(Default)]
pub struct Module {
    /// The paths that its code names, as they are written.
    pub paths: BTreeSet<Segments>,
    imports: BTreeMap<String, Segments>,
    globs: Vec<Segments>,
    items: BTreeSet<String>,
}

#[derive(Default)]
pub struct Crate {
    pub modules: BTreeMap<Segments, Module>,
}

/// How many imports of imports are followed. Globs can lead in a circle.
const MAX_HOPS: usize = 6;

impl Crate {
    pub fn read(root: &Path) -> Crate {
        let mut all = Crate::default();
        all.read_file(&[], root, root.parent().unwrap());
        all
    }

    fn read_file(&mut self, name: &[String], file: &Path, children: &Path) {
        // A template or a generated module can be missing.
        let code = fs::read_to_string(file).unwrap_or_default();
        self.read_module(name, &tokenize(&code), file, children);
    }

    fn read_module(&mut self, name: &[String], mut tokens: &[&str], file: &Path, children: &Path) {
        let mut module = Module::default();
        let mut path_attribute = None;
        loop {
            tokens = match tokens {
                ["#", "[", "cfg", "(", "test", ..]
                | ["#", "[", "cfg", "(", "all", "(", "test", ..] => {
                    path_attribute = None;
                    split_item(tokens).1
                }
                ["#", "[", "path", "=", path, rest @ ..] => {
                    path_attribute = Some(file.with_file_name(path.trim_matches('"')));
                    rest
                }
                // It keeps a released path alive, so the module does not depend on what it names.
                ["doc", "(", "hidden", ")", "]", "pub", "use", rest @ ..] => {
                    let before = module.paths.clone();
                    let rest = module.read_use(Vec::new(), rest);
                    module.paths = before;
                    rest
                }
                ["use", rest @ ..] => module.read_use(Vec::new(), rest),
                ["mod", child, "{", ..] => {
                    let (item, rest) = split_item(tokens);
                    self.read_module(&join(name, child), &item[3..], file, &children.join(child));
                    rest
                }
                ["mod", child, ";", rest @ ..] => {
                    let (name, folder) = (join(name, child), children.join(child));
                    if let Some(file) = path_attribute.take() {
                        self.read_file(&name, &file, file.parent().unwrap());
                    } else if folder.join("mod.rs").exists() {
                        self.read_file(&name, &folder.join("mod.rs"), &folder);
                    } else {
                        self.read_file(&name, &folder.with_extension("rs"), &folder);
                    }
                    rest
                }
                [
                    "const" | "enum" | "fn" | "static" | "struct" | "trait" | "type",
                    item,
                    ..,
                ] => {
                    module.items.insert(item.to_string());
                    &tokens[1..]
                }
                [first, "::", ..] if is_word(first) => {
                    let mut path = vec![first.to_string()];
                    while let [_, "::", next, ..] = tokens
                        && is_word(next)
                    {
                        path.push(next.to_string());
                        tokens = &tokens[2..];
                    }
                    module.paths.insert(path);
                    &tokens[1..]
                }
                [_, rest @ ..] => rest,
                [] => break,
            };
        }
        self.modules.insert(name.to_vec(), module);
    }

    /// The module that defines what `path` names in the module `from`. `None` if that is outside the crate.
    pub fn resolve(&self, from: &[String], path: &[String]) -> Option<Segments> {
        self.follow(from, path, MAX_HOPS)
    }

    fn follow(&self, from: &[String], path: &[String], hops: usize) -> Option<Segments> {
        let Some((first, rest)) = path.split_first() else {
            return Some(from.to_vec());
        };
        let (module, child) = (&self.modules[from], join(from, first));
        let through = |import: &[String], rest| {
            self.follow(from, &[import, rest].concat(), hops.checked_sub(1)?)
        };
        match first.as_str() {
            "crate" => self.follow(&[], rest, hops),
            "self" => self.follow(from, rest, hops),
            "super" => self.follow(from.split_last()?.1, rest, hops),
            // An item that a macro defines is not among `items`.
            _ if self.modules.contains_key(&child) => {
                self.follow(&child, rest, hops).or(Some(child))
            }
            _ if module.imports.contains_key(first) => through(&module.imports[first], rest),
            _ if module.items.contains(first) => Some(from.to_vec()),
            _ => module
                .globs
                .iter()
                .find_map(|glob| self.follow(&through(glob, &[])?, path, hops - 1)),
        }
    }
}

impl Module {
    /// Reads one tree of a `use` whose path starts with `path`, and returns the tokens after it.
    fn read_use<'a, 'b>(&mut self, mut path: Segments, mut tokens: &'a [&'b str]) -> &'a [&'b str] {
        match tokens {
            ["{", ..] => {
                while let ["{" | ",", rest @ ..] = tokens {
                    tokens = self.read_use(path.clone(), rest);
                }
                &tokens[1..]
            }
            [first, "::", rest @ ..] => self.read_use(join(&path, first), rest),
            ["*", rest @ ..] => {
                self.globs.push(path.clone());
                self.paths.insert(path);
                rest
            }
            [last, rest @ ..] if is_word(last) => {
                if *last != "self" {
                    path.push(last.to_string());
                }
                let (name, rest) = match rest {
                    ["as", name, rest @ ..] => (name.to_string(), rest),
                    _ => (path[path.len() - 1].clone(), rest),
                };
                self.imports.insert(name, path.clone());
                self.paths.insert(path);
                rest
            }
            _ => tokens,
        }
    }
}

fn join(path: &[String], last: &str) -> Segments {
    [path, &[last.to_owned()]].concat()
}
