//! Writes the node program. It names only the student's functions and their owners, and leaves all
//! other types to inference, so students may rename them.

use std::collections::BTreeSet;

use proc_macro2::{Ident, TokenStream};
use quote::{format_ident, quote};

use super::function::{Argument, Function, Output, Passing};
use super::judge_side::debug_key;
use super::stub::Stub;

pub fn program(stub: &Stub, used: &BTreeSet<&str>) -> String {
    let functions = stub
        .functions()
        .filter(|function| used.contains(&*function.key));
    let shown = stub
        .types
        .keys()
        .filter(|name| used.contains(&*debug_key(name)));
    let arms = functions
        .map(calling)
        .chain(shown.map(|name| showing(name)));

    let mut lines = vec![
        "use faultline_boundary::node::{Call, DebugProbe, WithoutDebug, serve};".to_owned(),
        "fn main() -> std::io::Result<()> { serve(dispatch) }".to_owned(),
        "fn dispatch(key: &str, call: &mut Call) { match key {".to_owned(),
    ];
    lines.extend(arms.map(|arm| arm.to_string()));
    lines.push(
        "_ => panic!(\"the judge has called {key}, which it was not known to use\"), }}".to_owned(),
    );
    lines.join("\n")
}

fn showing(object: &str) -> TokenStream {
    let (key, object) = (debug_key(object), format_ident!("{object}"));
    quote! {
        #key => {
            let (object, is_alternate) = (call.object::<work::#object>(), call.value());
            call.run(|returned| returned.value(DebugProbe(&*object.borrow()).text(is_alternate)));
        }
    }
}

fn calling(function: &Function) -> TokenStream {
    let (mut takes, mut passes, mut gives) = (Vec::new(), Vec::new(), Vec::new());
    for (index, argument) in function.arguments.iter().enumerate() {
        let name = format_ident!("argument_{index}");
        takes.push(take(argument, &name));
        passes.push(pass(argument, &name));
        gives.push(give_back(argument, &name));
    }

    let (key, path) = (&function.key, &function.path);
    let result = match function.output {
        Output::Nothing => quote!(nothing),
        Output::Object(_) => quote!(object),
        Output::OptionalObject(_) => quote!(optional_object),
        Output::Copy | Output::Reference(_) | Output::OptionalReference(_) => quote!(value),
    };
    quote! {
        #key => {
            #(#takes)*
            call.run(|returned| { returned.#result(#path(#(#passes),*)); });
            #(#gives)*
        }
    }
}

fn take(argument: &Argument, name: &Ident) -> TokenStream {
    match argument {
        Argument::Object(_, Passing::Owned) => quote!(let #name = call.owned_object();),
        Argument::Object(..) => quote!(let #name = call.object();),
        Argument::Timer => quote!(let #name = call.timer();),
        Argument::Context => quote!(let mut #name = call.context();),
        Argument::Random => quote!(let mut #name = call.random();),
        Argument::Disk => quote!(let mut #name = call.disk();),
        Argument::File => quote!(let mut #name = (call.disk(), call.value::<String>());),
        Argument::Copy(owner, _) => quote!(let mut #name: #owner = call.value();),
    }
}

fn pass(argument: &Argument, name: &Ident) -> TokenStream {
    match argument {
        Argument::Object(_, Passing::Shared) => quote!(&*::std::cell::RefCell::borrow(&*#name)),
        Argument::Object(_, Passing::Exclusive) => {
            quote!(&mut *::std::cell::RefCell::borrow_mut(&*#name))
        }
        Argument::Object(_, Passing::Owned)
        | Argument::Timer
        | Argument::Copy(_, Passing::Owned) => quote!(#name),
        Argument::Context => quote!(&mut #name.context()),
        Argument::Random => quote!(&mut #name.random),
        Argument::File => {
            quote!(&mut ::simulator::remote::FileWrapper::wrap(#name.0.file(&#name.1)))
        }
        Argument::Copy(_, Passing::Shared) => quote!(&#name),
        Argument::Disk | Argument::Copy(_, Passing::Exclusive) => quote!(&mut #name),
    }
}

fn give_back(argument: &Argument, name: &Ident) -> TokenStream {
    match argument {
        Argument::Context => quote!(call.give_context(#name);),
        Argument::Random => quote!(call.give_random(#name);),
        Argument::Disk => quote!(call.give_disk(#name);),
        Argument::File => quote!(call.give_disk(#name.0);),
        Argument::Copy(_, Passing::Exclusive) => quote!(call.give_changed(#name);),
        Argument::Object(..) | Argument::Timer | Argument::Copy(..) => quote!(),
    }
}
