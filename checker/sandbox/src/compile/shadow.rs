//! Detects methods that the suite could call by mistake instead of those that it means.
//!
//! If the types of the contract are in the same crate as the student's file, the file can add methods to them. A method
//! with the name of a trait's method (`clone`, `to_string`) takes precedence over it: a suite that calls it gets
//! whatever the student wants. Aliases can hide such methods from a search of the tokens. The compiler sees
//! through them, because it rejects a second method with the same name.

use crate::rules::Code;

/// The trait methods that a suite might call on types of a contract. It can call any other method only if the contract
/// defines it, and then a second one does not compile anyway.
const METHODS: [&str; 27] = [
    "as_mut",
    "as_ref",
    "borrow",
    "borrow_mut",
    "clamp",
    "clone",
    "clone_from",
    "cmp",
    "deref",
    "deserialize",
    "eq",
    "fmt",
    "ge",
    "gt",
    "hash",
    "into",
    "into_iter",
    "le",
    "lt",
    "max",
    "min",
    "ne",
    "next",
    "partial_cmp",
    "serialize",
    "to_owned",
    "to_string",
];

/// Code that gives every type of `contract` the trait methods that it or `suite` might call. If the submission no longer
/// compiles with this code, it defines one of them. `None` if `own` has no function with such a name.
pub fn methods(contract: &Code, suite: &Code, own: &Code) -> Option<String> {
    let matters = |before: &str, name: &str| {
        own.has(&["fn", name])
            && [suite, contract]
                .iter()
                .any(|code| code.has(&[before, name, "("]))
    };
    // Without `self`, they do not get in the way of the submission's own method calls.
    let mut methods: String = METHODS
        .into_iter()
        .filter(|name| matters(".", name))
        .map(|name| format!("pub fn {name}() {{}} "))
        .collect();
    if matters(":", "default") {
        methods.push_str("pub fn default() -> Self { loop {} } ");
    }
    let implement = |(_, rest): (usize, &[String])| match rest {
        [public, kind, name, next, ..]
            if public == "pub" && (kind == "struct" || kind == "enum") && next != "<" =>
        {
            Some(format!("impl crate::api::{name} {{ {methods}}}\n"))
        }
        _ => None,
    };
    (!methods.is_empty()).then(|| contract.top_level().filter_map(implement).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_of_the_contract_get_the_methods_that_could_be_shadowed() {
        let code = |text| Code::read(text).unwrap();
        let contract = code("pub struct Answer(String); struct Hidden; pub struct Any<T>(T);");
        let suite = code("fn f() { assert!(answer.clone() == other); }");
        let added = |own| methods(&contract, &suite, &code(own));
        assert_eq!(
            added("impl Own { fn r#clone(&self) {} fn hash() {} }").unwrap(),
            "impl crate::api::Answer { pub fn clone() {} }\n"
        );
        assert_eq!(added("fn eq() { answer.clone() }"), None);
    }
}
