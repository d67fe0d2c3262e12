//! Writes the stand-in. Each function has a line of its own, which keeps compile errors short.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::{FnArg, parse_quote};

use super::Messages;
use super::function::{Argument, Function, Output, Passing, key};
use super::stub::{AssociatedType, Implementation, Kind, Role, Stub};

pub fn library(stub: &Stub, messages: Messages) -> String {
    let mut lines = Vec::from_iter(
        stub.kept
            .iter()
            .map(|item| item.to_token_stream().to_string()),
    );
    for (name, role) in &stub.types {
        lines.push(definition(name, *role).to_string());
    }
    for function in &stub.free_functions {
        lines.push(format!("#[inline] pub {}", forwarding(function, stub)));
    }
    for block in &stub.implementations {
        lines.extend(implementation(block, stub, messages));
    }
    lines.join("\n")
}

/// The key of the function that shows a value of this type.
pub fn debug_key(object: &str) -> String {
    key(&format!("{object}::fmt of Debug"))
}

fn definition(name: &str, role: Role) -> TokenStream {
    let (debug_key, name) = (debug_key(name), format_ident!("{name}"));
    match role {
        Role::Message => quote!(pub type #name = ::faultline_boundary::Message;),
        Role::Timer => quote!(pub type #name = ::faultline_boundary::judge::Timer;),
        // Only explorations hash nodes, and a judge makes none.
        Role::Object => quote! {
            pub struct #name(::faultline_boundary::judge::Object);

            impl ::std::fmt::Debug for #name {
                #[inline]
                fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                    ::faultline_boundary::judge::Call::debug(&self.0, #debug_key, f)
                }
            }

            impl ::std::hash::Hash for #name {
                fn hash<H: ::std::hash::Hasher>(&self, _: &mut H) {}
            }
        },
    }
}

fn implementation(block: &Implementation, stub: &Stub, messages: Messages) -> Vec<String> {
    let owner = &block.owner;
    let mut lines = Vec::new();

    // The stub's own names mean something else among the imports of the contract.
    let alias = |name: &str| format!("__{owner}{name}");
    for associated in &block.types {
        let chosen = associated_type(associated, messages);
        lines.push(format!("type {} = {chosen};", alias(&associated.name)));
    }

    lines.push("const _: () = {".to_owned());
    lines.push(match &block.kind {
        Kind::Inherent => format!("impl {owner} {{"),
        Kind::Standard(path) => format!("impl {path} for {owner} {{"),
        Kind::Node(path, imports) => {
            let imports = quote!(use crate::api::*; #(#imports)*);
            format!("{imports} impl {path} for crate::{owner} {{")
        }
    });
    for associated in &block.types {
        lines.push(format!(
            "type {} = {};",
            associated.name,
            alias(&associated.name)
        ));
    }

    // An inline function is compiled only into programs that use it. See `node_program`.
    let start = match block.kind {
        Kind::Inherent => "#[inline] pub",
        Kind::Standard(_) | Kind::Node(..) => "#[inline]",
    };
    for function in &block.functions {
        lines.push(format!("{start} {}", forwarding(function, stub)));
    }
    lines.push("}};".to_owned());
    lines
}

fn associated_type(associated: &AssociatedType, messages: Messages) -> TokenStream {
    match (associated.role, messages) {
        (Some(Role::Timer), _) => quote!(::faultline_boundary::judge::Timer),
        (Some(Role::Message), Messages::Free) => quote!(::faultline_boundary::Message),
        _ => associated.written.to_token_stream(),
    }
}

/// A function with the stub's signature that calls the student's.
fn forwarding(function: &Function, stub: &Stub) -> TokenStream {
    let mut signature = function.signature.clone();
    signature.constness = None;
    let result = result(&function.output);
    if only_looks_at_node(function, stub) {
        let key = &function.key;
        return quote! {
            #signature {
                let reply = ::faultline_boundary::judge::Call::look(&self.0, #key);
                #result
            }
        };
    }

    let mut names = Vec::new();
    for (index, input) in signature.inputs.iter_mut().enumerate() {
        names.push(match input {
            FnArg::Receiver(_) => quote!(self),
            FnArg::Typed(typed) => {
                let name = format_ident!("argument_{index}");
                *typed.pat = parse_quote!(#name);
                quote!(#name)
            }
        });
    }

    let arguments = Vec::from_iter(function.arguments.iter().zip(&names));
    let begin = begin(function, &arguments, stub);
    let sends = arguments
        .iter()
        .map(|(argument, name)| send(argument, name));
    let applies = arguments
        .iter()
        .map(|(argument, name)| apply(argument, name));
    quote! {
        #signature {
            let mut call = ::faultline_boundary::judge::Call::#begin;
            #(#sends)*
            let mut reply = call.make();
            #(#applies)*
            #result
        }
    }
}

fn only_looks_at_node(function: &Function, stub: &Stub) -> bool {
    let [Argument::Object(owner, Passing::Shared)] = &function.arguments[..] else {
        return false;
    };
    let is_method = function.signature.receiver().is_some();
    is_method && stub.is_node(owner) && matches!(function.output, Output::Copy)
}

/// Chooses the process for a call.
fn begin(function: &Function, arguments: &[(&Argument, &TokenStream)], stub: &Stub) -> TokenStream {
    let key = &function.key;
    let mut arguments = arguments.iter();
    let object = arguments.find(|(argument, _)| matches!(argument, Argument::Object(..)));

    match (object, &function.output) {
        (Some((_, name)), _) => quote!(beside(&#name.0, #key)),
        (None, Output::Object(made) | Output::OptionalObject(made)) if stub.is_isolated(made) => {
            quote!(in_new_process(#key))
        }
        (None, _) => quote!(in_common_process(#key)),
    }
}

fn send(argument: &Argument, name: &TokenStream) -> TokenStream {
    match argument {
        Argument::Object(..) => quote!(call.object(&#name.0);),
        Argument::Timer => quote!(call.timer(&#name);),
        Argument::Context => quote!(call.context(#name);),
        Argument::Random => quote!(call.random(#name);),
        Argument::Disk => quote!(call.disk(#name);),
        Argument::File => quote!(call.file(#name);),
        Argument::Copy(..) => quote!(call.value(&#name);),
    }
}

fn apply(argument: &Argument, name: &TokenStream) -> TokenStream {
    match argument {
        Argument::Context => quote!(reply.context(#name);),
        Argument::Random => quote!(reply.random(#name);),
        Argument::Disk => quote!(reply.disk(#name);),
        Argument::File => quote!(reply.file(#name);),
        Argument::Copy(_, Passing::Exclusive) => quote!(reply.changed(#name);),
        Argument::Object(..) | Argument::Timer | Argument::Copy(..) => quote!(),
    }
}

fn result(output: &Output) -> TokenStream {
    let lend = quote!(|copy| ::std::borrow::Borrow::borrow(self.0.keep(copy)));
    match output {
        Output::Nothing | Output::Copy => quote!(reply.value()),
        Output::Object(name) => {
            let name = format_ident!("{name}");
            quote!(crate::#name(reply.object()))
        }
        Output::OptionalObject(name) => {
            let name = format_ident!("{name}");
            quote!(reply.optional_object().map(crate::#name))
        }
        Output::Reference(owner) => quote!((#lend)(reply.value::<#owner>())),
        Output::OptionalReference(owner) => quote!(reply.value::<Option<#owner>>().map(#lend)),
    }
}
