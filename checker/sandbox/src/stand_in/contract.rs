//! What a stand-in must know about an exercise's contract.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use syn::{Attribute, Item, ItemTrait, ItemUse, Type, UseTree};

const SERDE_TRAITS: [&str; 2] = ["Serialize", "Deserialize"];

pub struct Contract {
    files: Vec<(String, Vec<u8>)>,
    traits: BTreeMap<String, Trait>,
    types: BTreeMap<String, Definition>,
    /// The aliases of `Context`.
    contexts: BTreeSet<String>,
}

/// A trait, and the imports from libraries that its signatures may need.
#[derive(Clone)]
pub struct Trait {
    pub definition: ItemTrait,
    pub imports: Vec<ItemUse>,
}

/// A struct, an enum or an alias.
struct Definition {
    file: usize,
    is_alias: bool,
    /// The traits of serde that it has.
    has: BTreeSet<&'static str>,
    /// All words in its fields.
    mentions: BTreeSet<String>,
}

impl Contract {
    pub fn read(files: &[(String, Vec<u8>)]) -> Contract {
        let mut contract = Contract {
            files: files.to_vec(),
            traits: BTreeMap::new(),
            types: BTreeMap::new(),
            contexts: BTreeSet::new(),
        };
        for (index, text) in sources(files) {
            // Such a file is not a module, or the compiler will report it.
            if let Ok(file) = syn::parse_file(text) {
                contract.add_definitions(index, &file.items);
                contract.add_implementations(&file.items);
            }
        }
        contract
    }

    fn add_definitions(&mut self, file: usize, items: &[Item]) {
        for item in items {
            let (name, attributes, contents) = match item {
                Item::Struct(item) => (&item.ident, &item.attrs, item.fields.to_token_stream()),
                Item::Enum(item) => {
                    let fields = item.variants.iter().map(|variant| &variant.fields);
                    let contents = fields.map(ToTokens::to_token_stream).collect();
                    (&item.ident, &item.attrs, contents)
                }
                Item::Type(item) => {
                    if last_name(&item.ty).is_some_and(|name| name == "Context") {
                        self.contexts.insert(item.ident.to_string());
                    }
                    (&item.ident, &item.attrs, item.ty.to_token_stream())
                }
                Item::Trait(item) => {
                    let found = Trait {
                        definition: item.clone(),
                        imports: library_imports(items),
                    };
                    self.traits.insert(item.ident.to_string(), found);
                    continue;
                }
                _ => continue,
            };

            let derived = derives(attributes);
            let definition = Definition {
                file,
                is_alias: matches!(item, Item::Type(_)),
                has: BTreeSet::from_iter(
                    SERDE_TRAITS
                        .into_iter()
                        .filter(|name| derived.contains(*name)),
                ),
                mentions: words(contents),
            };
            self.types.entry(name.to_string()).or_insert(definition);
        }
    }

    fn add_implementations(&mut self, items: &[Item]) {
        for item in items {
            if let Item::Impl(item) = item
                && let Some((path, _)) = &item.trait_
                && let Some(definition) =
                    last_name(&item.self_ty).and_then(|name| self.types.get_mut(&name))
            {
                let named = words(path.to_token_stream());
                let implemented = SERDE_TRAITS
                    .into_iter()
                    .filter(|name| named.contains(*name));
                definition.has.extend(implemented);
            }
        }
    }

    /// All of its code.
    pub fn text(&self) -> String {
        Vec::from_iter(sources(&self.files).map(|(_, text)| text)).join("\n")
    }

    pub fn trait_named(&self, name: &str) -> Option<&Trait> {
        self.traits.get(name)
    }

    pub fn is_context(&self, name: &str) -> bool {
        name == "Context" || self.contexts.contains(name)
    }

    pub fn has_module(&self, name: &str) -> bool {
        let paths = [format!("src/{name}.rs"), format!("src/{name}/mod.rs")];
        self.files.iter().any(|(path, _)| paths.contains(path))
    }

    /// Its files, with the derives that these types and the types in their fields lack.
    pub fn serializing(&self, names: impl Iterator<Item = String>) -> Vec<(String, Vec<u8>)> {
        let mut files = self.files.clone();
        let (mut open, mut seen) = (Vec::from_iter(names), BTreeSet::new());

        while let Some(name) = open.pop() {
            let Some(definition) = self.types.get(&name).filter(|_| seen.insert(name.clone()))
            else {
                continue;
            };
            let missing = SERDE_TRAITS
                .iter()
                .filter(|name| !definition.has.contains(*name));
            let missing = Vec::from_iter(missing.map(|name| format!("::serde::{name}")));
            if missing.is_empty() {
                continue;
            }

            open.extend(definition.mentions.iter().cloned());
            if !definition.is_alias {
                let (_, bytes) = &mut files[definition.file];
                let attribute = format!("#[derive({})] ", missing.join(", "));
                *bytes = with_attribute(&String::from_utf8_lossy(bytes), &name, &attribute).into();
            }
        }
        files
    }
}

/// The Rust files, each with its index.
fn sources(files: &[(String, Vec<u8>)]) -> impl Iterator<Item = (usize, &str)> {
    files
        .iter()
        .enumerate()
        .filter_map(|(index, (path, bytes))| {
            let text = str::from_utf8(bytes)
                .ok()
                .filter(|_| path.ends_with(".rs"))?;
            Some((index, text.trim_start_matches('\u{feff}')))
        })
}

/// Puts `attribute` on the line that defines the type `name`, so that all lines keep their numbers.
fn with_attribute(text: &str, name: &str, attribute: &str) -> String {
    let defines = |line: &str| {
        let words = line.split(|sign: char| !sign.is_alphanumeric() && sign != '_');
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()).take(4));
        let names_it = |pair: &[&str]| ["struct", "enum"].contains(&pair[0]) && pair[1] == name;
        line.starts_with(char::is_alphabetic) && words.windows(2).any(names_it)
    };

    let mut changed = String::new();
    for line in text.split_inclusive('\n') {
        if defines(line) {
            changed.push_str(attribute);
        }
        changed.push_str(line);
    }
    changed
}

fn library_imports(items: &[Item]) -> Vec<ItemUse> {
    const LIBRARIES: [&str; 4] = ["core", "serde", "simulator", "std"];
    let imports = items.iter().filter_map(|item| match item {
        Item::Use(import) => Some(import.clone()),
        _ => None,
    });
    let is_from_library = |import: &ItemUse| match &import.tree {
        UseTree::Path(path) => LIBRARIES.iter().any(|name| path.ident == name),
        _ => false,
    };
    imports.filter(is_from_library).collect()
}

/// The names of the derived traits.
pub fn derives(attributes: &[Attribute]) -> BTreeSet<String> {
    let lists = attributes
        .iter()
        .filter(|attribute| attribute.path().is_ident("derive"));
    words(lists.map(ToTokens::to_token_stream).collect())
}

/// The name of a type, without its path and its arguments.
pub fn last_name(of: &Type) -> Option<String> {
    match of {
        Type::Path(named) => Some(named.path.segments.last()?.ident.to_string()),
        _ => None,
    }
}

/// All identifiers and keywords.
pub fn words(tokens: TokenStream) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for token in tokens {
        match token {
            TokenTree::Ident(word) => drop(found.insert(word.to_string())),
            TokenTree::Group(group) => found.extend(words(group.stream())),
            TokenTree::Punct(_) | TokenTree::Literal(_) => {}
        }
    }
    found
}
