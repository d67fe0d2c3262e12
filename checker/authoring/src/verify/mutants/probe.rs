//! Finds the lines that a suite never reaches. A *probe* is a design whose branches each create a file when they are first
//! entered.

use std::ops::RangeInclusive;
use std::path::Path;

use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{Block, Expr, Item, Stmt};

use super::syntax::{Edit, bytes, edited, functions, insert, is_note};

/// The macros with which code says that it is not meant to be reached.
const DEAD_ENDS: [&str; 2] = ["unreachable", "panic"];

/// The first and the last line of a branch.
pub type Lines = RangeInclusive<usize>;

/// A design that marks its branches.
pub struct Probe {
    /// Its code.
    pub code: String,
    /// The lines of each block and arm, outer ones first.
    branches: Vec<Lines>,
}

impl Probe {
    /// The probe of `source`, which has these items. It creates its files in `folder`.
    pub fn new(source: &str, items: &[Item], folder: &Path) -> Probe {
        let mut marks = Marks {
            folder,
            branches: Vec::new(),
            edits: Vec::new(),
        };
        for (_, body) in functions(items) {
            marks.visit_block(body);
        }
        Probe {
            code: edited(source, &marks.edits),
            branches: marks.branches,
        }
    }

    /// The branches that have no file in `folder`, except those inside another such branch.
    pub fn unreached(&self, folder: &Path) -> Vec<Lines> {
        let mut found: Vec<Lines> = Vec::new();
        for (number, lines) in self.branches.iter().enumerate() {
            let is_inside = found.last().is_some_and(|it| it.contains(lines.start()));
            if !is_inside && !folder.join(number.to_string()).exists() {
                found.push(lines.clone());
            }
        }
        found
    }
}

struct Marks<'m> {
    folder: &'m Path,
    branches: Vec<Lines>,
    edits: Vec<Edit>,
}

impl Marks<'_> {
    /// Adds a branch, and returns the statement that marks it. That needs no item outside the function, so it can be woven.
    fn mark(&mut self, first: &impl Spanned, last: &impl Spanned) -> String {
        let file = self.folder.join(self.branches.len().to_string());
        let lines = first.span().start().line..=last.span().end().line;
        self.branches.push(lines);
        format!(
            "{{ use ::std::sync::atomic::{{AtomicBool, Ordering}}; static SEEN: AtomicBool = AtomicBool::new(false); \
             if !SEEN.swap(true, Ordering::Relaxed) {{ let _ = ::std::fs::write({:?}, \"\"); }} }}",
            file.to_string_lossy()
        )
    }
}

impl Visit<'_> for Marks<'_> {
    fn visit_item(&mut self, _: &Item) {}

    fn visit_block(&mut self, block: &Block) {
        let is_skipped = |statement: &Stmt| match statement {
            Stmt::Macro(it) => is_dead_end(&it.mac),
            Stmt::Expr(code, _) => is_skipped(code),
            _ => false,
        };
        if let (Some(first), Some(last)) = (block.stmts.first(), block.stmts.last())
            && !block.stmts.iter().all(is_skipped)
        {
            let mark = self.mark(first, last);
            self.edits.push(insert(bytes(first).start, mark));
            visit::visit_block(self, block);
        }
    }

    fn visit_arm(&mut self, arm: &syn::Arm) {
        if matches!(*arm.body, Expr::Block(_)) || is_skipped(&arm.body) {
            return self.visit_expr(&arm.body);
        }
        let (body, mark) = (bytes(&arm.body), self.mark(&arm.body, &arm.body));
        self.edits.push(insert(body.start, format!("{{ {mark} (")));
        self.visit_expr(&arm.body);
        self.edits.push(insert(body.end, ") }"));
    }

    fn visit_expr(&mut self, code: &Expr) {
        if !matches!(code, Expr::Const(_)) {
            visit::visit_expr(self, code);
        }
    }
}

fn is_skipped(code: &Expr) -> bool {
    is_note(code) || matches!(code, Expr::Macro(it) if is_dead_end(&it.mac))
}

fn is_dead_end(call: &syn::Macro) -> bool {
    DEAD_ENDS.iter().any(|name| call.path.is_ident(name))
}
