//! In every crate under `checker/`, sibling modules do not import each other in a cycle.
//!
//! A module counts together with all modules below it. Tests, comments and hidden re-exports do not count.

mod graph;
mod modules;
mod tokens;

use std::fs;
use std::path::Path;

/// Each allowed cycle, as the failure names it, and the reason for it.
const ALLOWED: &[(&str, &str)] = &[];

#[test]
fn sibling_modules_form_no_cycle() {
    let checker = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut cycles = graph::cycles(&checker);
    for (cycle, _reason) in ALLOWED {
        assert!(
            cycles.remove(*cycle).is_some(),
            "`{cycle}` is no longer a cycle: remove it from ALLOWED"
        );
    }
    let report = Vec::from_iter(
        cycles
            .iter()
            .map(|(cycle, edges)| format!("{cycle}\n{edges}")),
    );
    assert!(
        report.is_empty(),
        "move what these modules share into one of them, or into a new one:\n{}",
        report.concat()
    );
}

/// The cycles of a crate in which `a` imports `b`, `b` imports `c`, and `c` consists of `code`.
fn cycles_with(code: &str) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("a")).unwrap();
    for (file, code) in [
        (
            "lib.rs",
            "mod a; mod b { use super::c; } mod c; pub use a::{A as Renamed, inner::*}; struct Root;",
        ),
        ("a/mod.rs", "pub mod inner; pub struct A;"),
        ("a/inner.rs", "use super::{super::b, A}; pub struct Inner;"),
        ("c.rs", code),
    ] {
        fs::write(folder.path().join(file), code).unwrap();
    }
    graph::cycles(folder.path()).into_keys().collect()
}

#[test]
fn every_kind_of_import_closes_a_cycle() {
    for code in [
        "use crate::a::A;",
        "use crate::{Root, a::{self, inner}};",
        "use super::Renamed;",
        "use crate::Inner;",
        "mod deep { use super::super::a::*; }",
        "fn f<'a>() { ('\"', '\\'', r\"\\\", crate::a::A); }",
        "#[cfg(test)] mod tests; use crate::a;",
        "struct S { #[cfg(test)] x: u8, y: crate::a::A }",
    ] {
        assert_eq!(cycles_with(code), ["lib.rs: a, b, c"], "{code}");
    }
}

#[test]
fn parents_tests_comments_and_strings_do_not_count() {
    for code in [
        "use crate::Root;",
        "#[cfg(test)] mod tests { fn f() {} use crate::a; }",
        "#[cfg(all(test, unix))] fn f<X, Y>() { crate::a::A; }",
        "#[doc(hidden)] pub use crate::a::A;",
        "/// [`crate::a`]\n/* crate::a */",
        r##"fn f() { ("\" crate::a", r#"" crate::a"#); }"##,
    ] {
        assert!(cycles_with(code).is_empty(), "{code}");
    }
}
