//! Evaluates the public constants, the `Default`s and the functions without arguments that `api/` lists.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use runner::cargo::tool;

use crate::run;
use crate::source::with_contracts;

/// Prints a value if its type is `Debug`. Rust prefers the inherent method, and otherwise takes the trait's.
const PRINTER: &str = r#"
struct Value<F>(F);
impl<T: std::fmt::Debug, F: Fn() -> T> Value<F> {
    fn print(&self, name: &str) { println!("{name} = {:?}", self.0()); }
}
trait Opaque { fn print(&self, _: &str) {} }
impl<F> Opaque for Value<F> {}
"#;

/// One line `EXPRESSION = VALUE` for each value in `uses`, which are lines of `api/`. `options` name the libraries of `root`.
pub fn list(root: &Path, uses: &str, options: &[String]) -> String {
    let expressions: BTreeSet<String> = uses.lines().filter_map(expression).collect();
    let print = |it| format!("Value(|| {it}).print({it:?});\n");
    let body: String = expressions.iter().map(print).collect();
    let source = with_contracts(root, &format!("{PRINTER}fn main() {{\n{body}}}"));
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("values.rs"), source).unwrap();
    let mut rustc = Command::new(tool("rustc"));
    rustc.args(["--edition=2024", "--cap-lints=allow", "values.rs"]);
    run(rustc.args(options).current_dir(&folder), 0)
        .and_then(|_| run(&mut Command::new(folder.path().join("values")), 0))
        .unwrap_or_else(|error| panic!("{error}"))
}

fn expression(line: &str) -> Option<String> {
    let function = line
        .strip_prefix("const _: () = { fn f(")?
        .strip_suffix(" } };")?;
    if let Some(constant) = function.strip_prefix(") { let _: ") {
        Some(
            constant
                .rsplit_once(" = ")?
                .1
                .trim_matches(['&', ';'])
                .to_owned(),
        )
    } else if let Some(call) = function.strip_prefix(") -> ") {
        Some(call.split_once(" { ")?.1.to_owned())
    } else {
        let (name, traits) = function.strip_prefix("a: ")?.split_once(") -> impl ")?;
        traits
            .contains("std::default::Default")
            .then(|| format!("<{name}>::default()"))
    }
}

/// Whether two lines of [`list`] agree. A struct may have gained private fields.
pub fn keeps(now: &str, then: &str) -> bool {
    let [mut parts, mut released] = [now, then].map(|it| it.split(['{', ',', '}']).map(str::trim));
    now == then || then.ends_with('}') && released.all(|then| parts.any(|now| now == then))
}
