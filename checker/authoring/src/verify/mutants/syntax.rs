//! Finds the code of a design that is worth changing, and edits its text.

use std::ops::Range;

use syn::spanned::Spanned;
use syn::{Attribute, Block, Expr, ImplItem, Item, Signature, Stmt, TraitItem};

/// Bytes of a source, and their replacement.
pub type Edit = (Range<usize>, String);

/// The functions among these items, except tests, `const fn`, and those that only format a value.
pub fn functions(items: &[Item]) -> Vec<(&Signature, &Block)> {
    let mut found = Vec::new();
    for item in items {
        match item {
            Item::Fn(it) if is_built(&it.attrs) => found.push((&it.sig, &*it.block)),
            Item::Mod(it) if is_built(&it.attrs) => {
                found.extend(it.content.iter().flat_map(|(_, items)| functions(items)));
            }
            Item::Impl(it) => {
                let name = it.trait_.as_ref().and_then(|it| it.0.segments.last());
                if name.is_none_or(|name| name.ident != "Debug" && name.ident != "Display") {
                    found.extend(it.items.iter().filter_map(|item| match item {
                        ImplItem::Fn(it) => Some((&it.sig, &it.block)),
                        _ => None,
                    }));
                }
            }
            Item::Trait(it) => found.extend(it.items.iter().filter_map(|item| match item {
                TraitItem::Fn(it) => Some((&it.sig, it.default.as_ref()?)),
                _ => None,
            })),
            _ => {}
        }
    }
    found.retain(|(signature, _)| signature.constness.is_none());
    found
}

fn is_built(attributes: &[Attribute]) -> bool {
    let mut paths = attributes.iter().map(Attribute::path);
    !paths.any(|path| path.is_ident("cfg") || path.is_ident("test"))
}

/// Whether code does nothing but add notes to a story, or state invariants. No verdict depends on either.
pub fn is_note(code: &Expr) -> bool {
    match code {
        Expr::MethodCall(call) => match call.method.to_string().as_str() {
            "note" | "assert_agreed" | "assert_monotonic" | "assert_quorum" | "assert_true" => true,
            // Other types have a `record`, too.
            "record" => matches!(&*call.receiver, Expr::Path(name) if name.path.is_ident("ctx")),
            _ => false,
        },
        Expr::ForLoop(each) => only_notes(&each.body),
        Expr::If(it) => {
            let otherwise = it.else_branch.as_ref();
            only_notes(&it.then_branch) && otherwise.is_none_or(|(_, code)| is_note(code))
        }
        Expr::Block(it) => only_notes(&it.block),
        _ => false,
    }
}

fn only_notes(block: &Block) -> bool {
    let is_note = |it: &Stmt| matches!(it, Stmt::Expr(code, _) if is_note(code));
    !block.stmts.is_empty() && block.stmts.iter().all(is_note)
}

/// The bytes of a piece of syntax.
pub fn bytes(syntax: &impl Spanned) -> Range<usize> {
    syntax.span().byte_range()
}

/// The edit that inserts a text.
pub fn insert(at: usize, text: impl Into<String>) -> Edit {
    (at..at, text.into())
}

/// The source with edits that do not overlap. Insertions at one place keep their order.
pub fn edited(source: &str, edits: &[Edit]) -> String {
    let mut edits: Vec<&Edit> = edits.iter().collect();
    edits.sort_by_key(|(bytes, _)| bytes.start);
    let (mut text, mut done) = (String::new(), 0);
    for (bytes, replacement) in edits {
        text.extend([&source[done..bytes.start], replacement]);
        done = bytes.end;
    }
    text + &source[done..]
}
