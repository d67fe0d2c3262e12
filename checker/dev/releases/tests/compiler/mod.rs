//! Type-checks Rust code against today's libraries, and reports errors as the checker shows them.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

use runner::cargo::{Output, Severity, tool};
use serde_json::{Value, json};

/// An error of the compiler.
pub struct Error {
    /// The line that it marks, counted from 0.
    pub line: usize,
    /// The message, with the checker's advice.
    pub text: String,
}

/// The options that let rustc find the libraries.
pub static OPTIONS: LazyLock<Vec<String>> =
    LazyLock::new(|| releases::source::library_options(&releases::root()));

/// The errors in a crate, including its tests. The source stays in `target/tmp`, where the messages point.
pub fn errors(name: &str, source: &str) -> Vec<Error> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let file = folder.join(format!("{name}.rs"));
    fs::write(&file, source).unwrap();
    let checked = Command::new(tool("rustc"))
        .args(["--edition=2024", "--test", "--emit=metadata"])
        .args(["--cap-lints=allow", "--error-format=json"])
        .args(&*OPTIONS)
        .arg(&file)
        .current_dir(folder)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&checked.stderr);
    let errors: Vec<Error> = said.lines().filter_map(error).collect();
    assert_eq!(errors.is_empty(), checked.status.success(), "{said}");
    errors
}

/// Passes a message of rustc through the checker, as cargo would.
fn error(message: &str) -> Option<Error> {
    let message: Value = serde_json::from_str(message).ok()?;
    let mut spans = message["spans"].as_array()?.iter();
    let line = spans.find(|span| span["is_primary"] == true)?["line_start"].as_u64()?;
    let target = json!({ "kind": ["lib"], "name": "old", "src_path": "" });
    let mut output = Output::default();
    output.take_in(
        &json!({ "package_id": "#old", "target": target, "message": message }).to_string(),
    );
    let text = output.packages["old"].texts(Severity::Error).next()?;
    Some(Error {
        line: line as usize - 1,
        text: text.to_owned(),
    })
}

/// Fails with all messages if there are any.
pub fn assert_none(errors: &[Error]) {
    let texts: Vec<&str> = errors.iter().map(|error| &*error.text).collect();
    assert!(
        texts.is_empty(),
        "{}\nReleased code does not compile. Bring back what it uses, with #[deprecated] if it has a successor.\n\
         If that is impossible, add advice to checker/src/outdated.rs, and the exception to this test.",
        texts.concat()
    );
}

/// The source after the edit that the checker names for each error, at the line that the error marks.
pub fn with_edits(source: &str, errors: &[Error]) -> String {
    let mut lines: Vec<String> = source.lines().map(str::to_owned).collect();
    for Error { line, text } in errors {
        let after = |label| text.lines().find_map(|line| line.strip_prefix(label));
        let line = &mut lines[*line];
        if let Some(arm) = after("  Add the last arm  ") {
            *line = line.replacen("=> {} }", &format!("=> {{}} {arm} }}"), 1);
        } else if let Some((old, new)) = after("  Replace  ").zip(after("  with     ")) {
            // An earlier occurrence can be the return type of a function.
            let (start, end) = line.rsplit_once(old).expect(text);
            *line = format!("{start}{new}{end}");
        } else {
            panic!("The checker names no edit for this error:\n{text}");
        }
    }
    lines.join("\n") + "\n"
}
