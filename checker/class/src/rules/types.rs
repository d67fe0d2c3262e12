//! The types of a program, from the debug information in its LLVM code. Aliases, macros and inference are resolved there.

use std::collections::{HashMap, HashSet};

/// The entries of the debug information by their ids, such as `!12`.
pub struct Types<'a>(HashMap<&'a str, &'a str>);

/// The beginnings of the names of types through which shared memory can change, or that could hide such a type. Every
/// cell, lock, atomic and reference count is made of the first.
const CHANGING: [&str; 5] = ["UnsafeCell<", "dyn ", "(dyn ", "*const ()", "*mut ()"];

/// The fields that lead from a type to what its values contain or point to.
const PARTS: [&str; 4] = ["baseType", "elements", "templateParams", "type"];

impl<'a> Types<'a> {
    pub fn read(llvm: &'a str) -> Types<'a> {
        let entries = llvm.lines().filter(|line| line.starts_with('!'));
        Types(entries.filter_map(|line| line.split_once(" = ")).collect())
    }

    /// The field `member` of every struct whose path begins with `owner`.
    pub fn members(&self, owner: &str, member: &str) -> Vec<&'a str> {
        let is_owned = |id| {
            self.field(id, "scope")
                .is_some_and(|scope| self.path(scope).starts_with(owner))
        };
        let ids = self.0.keys().copied();
        ids.filter(|id| self.name(id) == member && is_owned(id))
            .collect()
    }

    /// The type parameters of the static with this entry, if it is a `LazyLock` or a `OnceLock`.
    pub fn table(&self, id: &str) -> Option<&'a str> {
        let kind = self.field(self.field(id, "var")?, "type")?;
        let is_table = ["LazyLock<", "OnceLock<"]
            .iter()
            .any(|name| self.name(kind).starts_with(name));
        self.field(kind, "templateParams")
            .filter(|_| is_table && self.path(kind).starts_with("std::"))
    }

    /// Whether a value of these types, or anything that it points to, can change while it is shared.
    pub fn can_change(&self, ids: &[&'a str]) -> bool {
        let (mut open, mut seen) = (ids.to_vec(), HashSet::new());
        while let Some(id) = open.pop() {
            if !seen.insert(id) {
                continue;
            }
            if CHANGING.iter().any(|name| self.name(id).starts_with(name)) {
                return true;
            }
            match self.entry(id).strip_prefix("!{") {
                Some(list) => open.extend(list.trim_end_matches('}').split(", ")),
                None => open.extend(PARTS.iter().filter_map(|part| self.field(id, part))),
            }
        }
        false
    }

    fn entry(&self, id: &str) -> &'a str {
        self.0.get(id).copied().unwrap_or_default()
    }

    /// The name is an entry's first text. LLVM escapes quotation marks inside texts.
    fn name(&self, id: &str) -> &'a str {
        self.entry(id).split('"').nth(1).unwrap_or_default()
    }

    fn path(&self, id: &str) -> String {
        let scopes = std::iter::successors(self.field(id, "scope"), |id| self.field(id, "scope"));
        let scopes = scopes.take_while(|id| *id != "null");
        scopes.fold(self.name(id).to_owned(), |path, scope| {
            format!("{}::{path}", self.name(scope))
        })
    }

    fn field(&self, id: &str, key: &str) -> Option<&'a str> {
        let outside_texts = self.entry(id).split('"').step_by(2);
        let mut fields = outside_texts.flat_map(|part| part.split(['(', ',', ')']));
        fields.find_map(|field| field.trim_start().strip_prefix(key)?.strip_prefix(": "))
    }
}
