//! Finds the items of a stub that its suite can use.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::{
    Attribute, ImplItem, Item, ItemImpl, ItemTrait, ItemUse, Signature, TraitItem, Type, UseTree,
    Visibility, parse_quote,
};

use super::contract::{Contract, Trait, derives, last_name, words};
use super::function::{Function, Names, key};
use crate::rules::Code;

#[derive(Default)]
pub struct Stub {
    /// The imports, constants, aliases and modules that the stand-in has unchanged.
    pub kept: Vec<Item>,
    pub types: BTreeMap<String, Role>,
    pub free_functions: Vec<Function>,
    pub implementations: Vec<Implementation>,
    pub omissions: Vec<String>,
}

/// What a struct or an enum of the stub is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Message,
    Timer,
    /// Its values stay in the student's processes.
    Object,
}

/// An `impl` block of an object.
pub struct Implementation {
    pub owner: String,
    pub kind: Kind,
    pub types: Vec<AssociatedType>,
    pub functions: Vec<Function>,
}

pub enum Kind {
    Inherent,
    /// The trait of the standard library with this path.
    Standard(TokenStream),
    /// `Node`, or a trait of the contract: its path, and the imports that its signatures need.
    Node(TokenStream, Vec<ItemUse>),
}

pub struct AssociatedType {
    pub name: String,
    pub written: Type,
    /// `None` for requests and responses, which the suite must understand.
    pub role: Option<Role>,
}

/// The functions of `Node` that the simulator calls.
fn node_trait() -> Trait {
    let definition = parse_quote! {
        trait Node {
            type Message: Serialize;
            type Timer;
            fn on_start(&mut self, _: &mut Context<Self>);
            fn on_request(&mut self, _: &mut Context<Self>, _: Call, _: Self::Request);
            fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Self::Message);
            fn on_timer(&mut self, _: &mut Context<Self>, _: Self::Timer);
            fn on_disconnect(&mut self, _: &mut Context<Self>, _: NodeId);
            fn is_rebuilding(&self) -> bool;
        }
    };
    let imports = vec![parse_quote!(
        use simulator::{Call, Context, NodeId};
    )];
    Trait {
        definition,
        imports,
    }
}

/// Reads one stub.
struct Reader<'a> {
    contract: &'a Contract,
    /// The code of the suite and of the contract.
    callers: &'a Code,
    objects: BTreeSet<String>,
    stub: Stub,
}

impl Stub {
    pub fn read(text: &str, contract: &Contract, callers: &Code) -> Result<Stub, String> {
        let file =
            syn::parse_file(text).map_err(|error| format!("its stub is not Rust: {error}"))?;
        let items = Vec::from_iter(file.items.iter().filter(|item| !is_for_tests(item)));

        let types = roles(&items, contract);
        let objects = types.iter().filter(|(_, role)| **role == Role::Object);
        let mut reader = Reader {
            contract,
            callers,
            objects: objects.map(|(name, _)| name.clone()).collect(),
            stub: Stub {
                kept: kept(&items, contract),
                types,
                ..Stub::default()
            },
        };
        items.iter().for_each(|item| reader.add(item));
        Ok(reader.stub)
    }

    pub fn functions(&self) -> impl Iterator<Item = &Function> {
        let methods = self
            .implementations
            .iter()
            .flat_map(|block| &block.functions);
        self.free_functions.iter().chain(methods)
    }

    /// Whether each value of this type gets a process of its own. Values that meet in a call, such
    /// as two vector clocks, must be in the same one.
    pub fn is_isolated(&self, object: &str) -> bool {
        let meets_another = self.functions().any(|function| {
            function.objects().count() > 1 && function.objects().any(|name| name == object)
        });
        self.is_node(object) || !meets_another
    }

    /// Whether this type is a node, or a part of one.
    pub fn is_node(&self, object: &str) -> bool {
        let mut blocks = self.implementations.iter();
        blocks.any(|block| block.owner == object && matches!(block.kind, Kind::Node(..)))
    }
}

impl Reader<'_> {
    fn add(&mut self, item: &Item) {
        match item {
            Item::Fn(item) if is_public(&item.vis) && self.is_mentioned(&[], &item.sig) => {
                let function = self.function(None, None, &item.sig, &BTreeSet::new());
                self.stub.free_functions.extend(function);
            }
            Item::Impl(block) => {
                let owner = last_name(&block.self_ty).filter(|name| self.objects.contains(name));
                match (owner, node_trait_of(block, self.contract)) {
                    (Some(owner), Some(found)) => self.add_node(owner, block, found),
                    (Some(owner), None) if block.trait_.is_none() => {
                        self.add_inherent(owner, block)
                    }
                    _ => {}
                }
            }
            Item::Struct(item) => self.add_standard(item.ident.to_string(), &item.attrs),
            Item::Enum(item) => self.add_standard(item.ident.to_string(), &item.attrs),
            _ => {}
        }
    }

    fn add_inherent(&mut self, owner: String, block: &ItemImpl) {
        let mut functions = Vec::new();
        for item in &block.items {
            if let ImplItem::Fn(item) = item
                && is_public(&item.vis)
                && (self.is_mentioned(&["."], &item.sig) || self.is_mentioned(&[":"], &item.sig))
            {
                functions.extend(self.function(Some(&owner), None, &item.sig, &BTreeSet::new()));
            }
        }
        self.push(owner, Kind::Inherent, Vec::new(), functions);
    }

    /// Takes all functions from the trait, because a student may override a provided one.
    fn add_node(&mut self, owner: String, block: &ItemImpl, found: Trait) {
        let name = &found.definition.ident;
        let (own_path, other_path) = if name == "Node" {
            (quote!(::simulator::Node), quote!(::simulator::Node))
        } else {
            (quote!(crate::api::#name), quote!(work::api::#name))
        };

        let types = associated_types(block, &found.definition);
        let timers = types.iter().filter(|it| it.role == Some(Role::Timer));
        let timers = BTreeSet::from_iter(timers.map(|timer| timer.name.clone()));

        let mut functions = Vec::new();
        for item in &found.definition.items {
            if let TraitItem::Fn(item) = item {
                functions.extend(self.function(
                    Some(&owner),
                    Some(&other_path),
                    &item.sig,
                    &timers,
                ));
            }
        }
        self.push(owner, Kind::Node(own_path, found.imports), types, functions);
    }

    /// A later milestone's suite may need more than the stub derives, and what no suite uses costs
    /// nothing. But two values can be compared only if they share a process.
    fn add_standard(&mut self, owner: String, attributes: &[Attribute]) {
        if !self.objects.contains(&owner) {
            return;
        }
        let mut traits: Vec<(TokenStream, Signature)> = vec![
            (
                quote!(::std::default::Default),
                parse_quote!(fn default() -> Self),
            ),
            (
                quote!(::std::clone::Clone),
                parse_quote!(fn clone(&self) -> Self),
            ),
        ];
        if derives(attributes).contains("PartialEq") {
            let signature = parse_quote!(fn eq(&self, _: &Self) -> bool);
            traits.push((quote!(::std::cmp::PartialEq), signature));
        }

        for (path, signature) in traits {
            let function = self.function(Some(&owner), Some(&path), &signature, &BTreeSet::new());
            let functions = Vec::from_iter(function);
            self.push(owner.clone(), Kind::Standard(path), Vec::new(), functions);
        }
    }

    fn push(
        &mut self,
        owner: String,
        kind: Kind,
        types: Vec<AssociatedType>,
        functions: Vec<Function>,
    ) {
        self.stub.implementations.push(Implementation {
            owner,
            kind,
            types,
            functions,
        });
    }

    fn is_mentioned(&self, before: &[&str], signature: &Signature) -> bool {
        let name = signature.ident.to_string();
        self.callers.has(&[before, &[name.as_str()]].concat())
    }

    fn function(
        &mut self,
        owner: Option<&str>,
        trait_path: Option<&TokenStream>,
        signature: &Signature,
        timers: &BTreeSet<String>,
    ) -> Option<Function> {
        let name = &signature.ident;
        let path = match (owner.map(|owner| format_ident!("{owner}")), trait_path) {
            (Some(owner), Some(trait_path)) => quote!(<work::#owner as #trait_path>::#name),
            (Some(owner), None) => quote!(work::#owner::#name),
            (None, _) => quote!(work::#name),
        };
        let shown = owner.map_or(name.to_string(), |owner| format!("{owner}::{name}"));
        let key = match trait_path.and_then(|path| path.clone().into_iter().last()) {
            Some(trait_name) => key(&format!("{shown} of {trait_name}")),
            None => key(&shown),
        };

        let names = Names {
            contract: self.contract,
            objects: &self.objects,
            owner,
            timers,
        };
        let function = Function::new(key, path, signature, &names);
        let omit = |reason: &&str| self.stub.omissions.push(format!("`{shown}` {reason}"));
        function.inspect_err(omit).ok()
    }
}

/// The trait that this block implements, if that makes its type a node or a part of one.
fn node_trait_of(block: &ItemImpl, contract: &Contract) -> Option<Trait> {
    let (path, _) = block.trait_.as_ref()?;
    match path.segments.last()?.ident.to_string().as_str() {
        "Node" => Some(node_trait()),
        name => contract.trait_named(name).cloned(),
    }
}

/// A trait's bounds tell its messages from its timers: only messages can be serialized.
fn associated_types(block: &ItemImpl, definition: &ItemTrait) -> Vec<AssociatedType> {
    let role = |name: &str| {
        let bounds = definition.items.iter().find_map(|item| match item {
            TraitItem::Type(item) if item.ident == name => Some(item.bounds.to_token_stream()),
            _ => None,
        });
        match name {
            "Request" | "Response" => None,
            _ if words(bounds?).contains("Serialize") => Some(Role::Message),
            _ => Some(Role::Timer),
        }
    };

    let mut types = Vec::new();
    for item in &block.items {
        if let ImplItem::Type(item) = item {
            let name = item.ident.to_string();
            let (written, role) = (item.ty.clone(), role(&name));
            types.push(AssociatedType {
                name,
                written,
                role,
            });
        }
    }
    types
}

fn roles(items: &[&Item], contract: &Contract) -> BTreeMap<String, Role> {
    let mut roles = BTreeMap::new();
    for item in items {
        match item {
            Item::Struct(item) => roles.insert(item.ident.to_string(), Role::Object),
            Item::Enum(item) => roles.insert(item.ident.to_string(), Role::Object),
            _ => None,
        };
    }

    for item in items {
        let Item::Impl(block) = item else { continue };
        let Some(found) = node_trait_of(block, contract) else {
            continue;
        };
        for associated in associated_types(block, &found.definition) {
            for word in words(associated.written.to_token_stream()) {
                if let Some((known, role)) = roles.get_mut(&word).zip(associated.role) {
                    *known = role;
                }
            }
        }
    }
    roles
}

/// The items that need no code of the stub.
fn kept(items: &[&Item], contract: &Contract) -> Vec<Item> {
    let is_given = |name: &syn::Ident| contract.has_module(&name.to_string());
    let own = items.iter().filter_map(|item| match item {
        Item::Struct(item) => Some(&item.ident),
        Item::Enum(item) => Some(&item.ident),
        Item::Fn(item) => Some(&item.sig.ident),
        Item::Mod(item) if !is_given(&item.ident) => Some(&item.ident),
        _ => None,
    });
    let own = BTreeSet::from_iter(own.map(ToString::to_string));

    let is_kept = |item: &Item| match item {
        Item::Use(import) => root_of(&import.tree).is_none_or(|root| !own.contains(&root)),
        Item::Const(item) => words(item.to_token_stream()).is_disjoint(&own),
        Item::Mod(item) => is_given(&item.ident),
        Item::Type(_) => true,
        _ => false,
    };
    items
        .iter()
        .copied()
        .filter(|item| is_kept(item))
        .cloned()
        .collect()
}

/// The first name in an import, after `crate` or `self`.
fn root_of(tree: &UseTree) -> Option<String> {
    match tree {
        UseTree::Path(path) if path.ident == "crate" || path.ident == "self" => root_of(&path.tree),
        UseTree::Path(path) => Some(path.ident.to_string()),
        _ => None,
    }
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}

fn is_for_tests(item: &Item) -> bool {
    let attributes = match item {
        Item::Const(item) => &item.attrs,
        Item::Enum(item) => &item.attrs,
        Item::Fn(item) => &item.attrs,
        Item::Impl(item) => &item.attrs,
        Item::Mod(item) => &item.attrs,
        Item::Struct(item) => &item.attrs,
        Item::Use(item) => &item.attrs,
        _ => return false,
    };
    let mut conditions = attributes
        .iter()
        .filter(|attribute| attribute.path().is_ident("cfg"));
    conditions.any(|condition| words(condition.to_token_stream()).contains("test"))
}
