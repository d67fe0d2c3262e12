//! Decides from a function's signature how its arguments and its result cross the boundary.

use std::collections::BTreeSet;

use proc_macro2::TokenStream;
use quote::{ToTokens, quote};
use syn::{FnArg, GenericArgument, PathArguments, ReceiverKind, ReturnType, Signature, Type};

use super::contract::{Contract, last_name, words};

/// How every function's key begins. It ends with `>`.
pub const KEY_START: &str = "<stand-in for ";

pub struct Function {
    /// How the judge names it to the node program.
    pub key: String,
    /// Its path in the node program.
    pub path: TokenStream,
    pub signature: Signature,
    /// Including `self`.
    pub arguments: Vec<Argument>,
    pub output: Output,
    /// The words in the types of all values that are copied across.
    pub copied_types: BTreeSet<String>,
}

pub enum Argument {
    /// A value of this type of the student's, which stays in its process.
    Object(String, Passing),
    Timer,
    Context,
    Random,
    Disk,
    File,
    /// Any other value is copied. The type is one that can own the copy.
    Copy(TokenStream, Passing),
}

#[derive(Clone, Copy)]
pub enum Passing {
    Owned,
    Shared,
    Exclusive,
}

pub enum Output {
    Nothing,
    Copy,
    Object(String),
    OptionalObject(String),
    /// The judge keeps a copy of this type, and returns a reference to it.
    Reference(TokenStream),
    OptionalReference(TokenStream),
}

/// What the names in a signature mean.
pub struct Names<'a> {
    pub contract: &'a Contract,
    /// The stub's types whose values stay in the student's processes.
    pub objects: &'a BTreeSet<String>,
    /// What `Self` is.
    pub owner: Option<&'a str>,
    /// The associated types of `Self` that are timers.
    pub timers: &'a BTreeSet<String>,
}

/// Returns the key of the function with this description.
pub fn key(description: &str) -> String {
    format!("{KEY_START}{description}>")
}

impl Function {
    /// # Errors
    /// What about the signature cannot cross, in words that follow its name.
    pub fn new(
        key: String,
        path: TokenStream,
        signature: &Signature,
        names: &Names,
    ) -> Result<Function, &'static str> {
        let all = words(signature.to_token_stream());
        if all.contains("async") || all.contains("Future") {
            return Err("is asynchronous");
        }
        if all.contains("impl")
            || all.contains("dyn")
            || signature.generics.type_params().count() > 0
        {
            return Err("is generic");
        }

        let mut copied_types = BTreeSet::new();
        let mut arguments = Vec::new();
        for input in &signature.inputs {
            let argument = names.argument(input)?;
            if let (Argument::Copy(..), FnArg::Typed(typed)) = (&argument, input) {
                copied_types.extend(words(typed.ty.to_token_stream()));
            }
            arguments.push(argument);
        }
        copied_types.extend(words(signature.output.to_token_stream()));

        let output = names.output(&signature.output);
        let lends = matches!(output, Output::Reference(_) | Output::OptionalReference(_));
        if lends && signature.receiver().is_none() {
            return Err("returns a reference, but is not a method");
        }

        Ok(Function {
            key,
            path,
            signature: signature.clone(),
            arguments,
            output,
            copied_types,
        })
    }

    /// The student's types among its arguments.
    pub fn objects(&self) -> impl Iterator<Item = &str> {
        self.arguments.iter().filter_map(|argument| match argument {
            Argument::Object(name, _) => Some(name.as_str()),
            _ => None,
        })
    }
}

impl Names<'_> {
    fn argument(&self, input: &FnArg) -> Result<Argument, &'static str> {
        let typed = match input {
            FnArg::Typed(typed) => &*typed.ty,
            FnArg::Receiver(receiver) => {
                let passing = match &receiver.kind {
                    ReceiverKind::Value => Passing::Owned,
                    ReceiverKind::Reference(_, _, None) => Passing::Shared,
                    ReceiverKind::Reference(_, _, Some(_)) => Passing::Exclusive,
                    _ => return Err("takes `self` in a smart pointer"),
                };
                let owner = self.owner.unwrap_or_default().to_owned();
                return Ok(Argument::Object(owner, passing));
            }
        };

        let (inner, passing) = match typed {
            Type::Reference(to) if to.mutability.is_some() => (&*to.elem, Passing::Exclusive),
            Type::Reference(to) => (&*to.elem, Passing::Shared),
            _ => (typed, Passing::Owned),
        };
        if let Some(object) = self.object(inner) {
            return Ok(Argument::Object(object, passing));
        }

        let name = last_name(inner).unwrap_or_default();
        Ok(match (passing, name.as_str()) {
            (Passing::Owned, name) if self.timers.contains(name) => Argument::Timer,
            (Passing::Exclusive, name) if self.contract.is_context(name) => Argument::Context,
            (Passing::Exclusive, "Random") => Argument::Random,
            (Passing::Exclusive, "Disk") => Argument::Disk,
            (Passing::Exclusive, "File") => Argument::File,
            _ => Argument::Copy(inferred_owner(inner), passing),
        })
    }

    fn output(&self, output: &ReturnType) -> Output {
        let ReturnType::Type(_, returned) = output else {
            return Output::Nothing;
        };
        let optional = inside_option(returned);
        let inner = optional.unwrap_or(returned);

        match (self.object(inner), inner, optional) {
            (Some(object), _, None) => Output::Object(object),
            (Some(object), _, Some(_)) => Output::OptionalObject(object),
            (None, Type::Reference(to), None) => Output::Reference(owner(&to.elem)),
            (None, Type::Reference(to), Some(_)) => Output::OptionalReference(owner(&to.elem)),
            (None, ..) => Output::Copy,
        }
    }

    fn object(&self, of: &Type) -> Option<String> {
        let Type::Path(named) = of else {
            return None;
        };
        match named.path.get_ident()?.to_string() {
            name if name == "Self" => self.owner.map(str::to_owned),
            name => self.objects.contains(&name).then_some(name),
        }
    }
}

/// The type that can own a copy of `borrowed`.
fn owner(borrowed: &Type) -> TokenStream {
    match borrowed {
        Type::Slice(slice) => {
            let item = &slice.elem;
            quote!(Vec<#item>)
        }
        _ if last_name(borrowed).is_some_and(|name| name == "str") => quote!(String),
        _ => borrowed.to_token_stream(),
    }
}

/// Like [`owner`], for the node program, which has none of the stub's imports.
fn inferred_owner(borrowed: &Type) -> TokenStream {
    match borrowed {
        Type::Slice(_) => quote!(Vec<_>),
        _ if last_name(borrowed).is_some_and(|name| name == "str") => quote!(String),
        _ => quote!(_),
    }
}

fn inside_option(of: &Type) -> Option<&Type> {
    let Type::Path(named) = of else {
        return None;
    };
    let last = named
        .path
        .segments
        .last()
        .filter(|last| last.ident == "Option")?;
    match &last.arguments {
        PathArguments::AngleBracketed(list) => match list.args.first()? {
            GenericArgument::Type(inner) => Some(inner),
            _ => None,
        },
        _ => None,
    }
}
