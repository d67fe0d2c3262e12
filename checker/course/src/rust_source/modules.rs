//! Finds the files of modules in the source, as rustc does.

use std::fs;
use std::path::Path;

use super::lexer::{self, Kind};

/// A module with its own file.
#[derive(Debug, PartialEq, Eq)]
pub struct Module {
    /// Its name.
    pub name: String,
    /// The path in its `#[path]` attribute.
    pub path: Option<String>,
}

/// The modules that a file declares, written as rustfmt does: one per line, with `#[path = "…"]` on a line above.
pub fn declared(text: &str) -> Vec<Module> {
    let mut modules = Vec::new();
    let mut path = None;
    for line in text.lines().map(str::trim) {
        if let Some(named) = line.strip_prefix("#[path = \"") {
            path = named.split('"').next().map(str::to_owned);
            continue;
        }
        let name = line
            .strip_suffix(';')
            .and_then(|line| line.rsplit_once("mod "))
            .filter(|(before, _)| before.is_empty() || before.starts_with("pub"))
            .map(|(_, name)| name.trim_start_matches("r#"));
        if let Some(name) = name {
            modules.push(Module {
                name: name.to_owned(),
                path: path.take(),
            });
        } else if !line.starts_with("#[") && !line.starts_with("//") {
            path = None;
        }
    }
    modules
}

/// Where the file of a module declared in `file` can be; `None` for a place above the course.
pub fn candidates(file: &str, module: &Module) -> Vec<Option<String>> {
    let (folder, name) = file.rsplit_once('/').unwrap_or(("", file));
    if let Some(path) = &module.path {
        return vec![joined(folder, path)];
    }
    let below = match name {
        "lib.rs" | "grade.rs" | "mod.rs" => folder.to_owned(),
        name => format!("{folder}/{}", name.trim_end_matches(".rs")),
    };
    let name = &module.name;
    vec![
        Some(format!("{below}/{name}.rs")),
        Some(format!("{below}/{name}/mod.rs")),
    ]
}

/// The other file that could hold the same module: `a/mod.rs` for `a.rs`, and the reverse.
pub fn other_place(file: &str) -> Option<String> {
    match file.strip_suffix("/mod.rs") {
        Some(module) => Some(format!("{module}.rs")),
        None => Some(format!("{}/mod.rs", file.strip_suffix(".rs")?)),
    }
}

/// The path of `path`, which is written relative to `folder`; `None` for a place above the course.
pub fn joined(folder: &str, path: &str) -> Option<String> {
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in path.split(['/', '\\']) {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// The shortest path from a folder to a file or folder.
pub fn relative(folder: &str, to: &str) -> String {
    let from: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    let to: Vec<&str> = to.split('/').collect();
    let same = from.iter().zip(&to).take_while(|(from, to)| from == to);
    let same = same.count().min(to.len() - 1);
    let up = std::iter::repeat_n("..", from.len() - same);
    up.chain(to[same..].iter().copied())
        .collect::<Vec<_>>()
        .join("/")
}

/// The modules that `file` declares, directly or not: paths in the course, like `file` itself.
pub fn below(root: &Path, file: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut waiting = vec![file.to_owned()];
    while let Some(file) = waiting.pop() {
        let text = fs::read_to_string(root.join(&file)).unwrap_or_default();
        for module in declared(&text) {
            let mut candidates = candidates(&file, &module).into_iter().flatten();
            let there = candidates.find(|name| root.join(name).is_file());
            if let Some(name) = there.filter(|name| !found.contains(name)) {
                found.push(name.clone());
                waiting.push(name);
            }
        }
    }
    found
}

/// The paths at which a file may have modules and included files, each with whether its own modules lie beside it. `is_top`
/// says that about this file. Unlike [`declared`], this reads any layout, so it suits a learner's code.
pub fn named(file: &str, text: &str, is_top: bool) -> Vec<(String, bool)> {
    let text = text.trim_start_matches('\u{feff}');
    let tokens = lexer::tokens(text).map(|token| match token.kind {
        Kind::Word => text[token.span].trim_start_matches("r#"),
        _ => &text[token.span],
    });
    let tokens: Vec<&str> = tokens.collect();
    let beside = file.rsplit_once('/').unwrap_or_default().0;
    let below = if is_top {
        beside
    } else {
        file.trim_end_matches(".rs")
    };
    let unquoted = |text: &'_ str| text.split('"').nth(1).unwrap_or_default().to_owned();
    // The folder of modules, inside each open brace.
    let mut folders = vec![below.to_owned()];
    // With `cfg_attr`, a module can have several.
    let (mut found, mut paths) = (Vec::new(), Vec::new());
    for at in 0..tokens.len() {
        let folder = folders.last().map_or(below, String::as_str);
        match tokens[at.saturating_sub(2)..=at] {
            ["path", "=", text] => paths.push(unquoted(text)),
            ["mod", name, ";"] => {
                let from = if folders.len() == 1 { beside } else { folder };
                let paths = paths.drain(..).filter_map(|path| joined(from, &path));
                found.extend(paths.map(|path| (path, true)));
                found.push((format!("{folder}/{name}.rs"), false));
                found.push((format!("{folder}/{name}/mod.rs"), true));
            }
            ["mod", name, "{"] => {
                let inner = joined(folder, paths.pop().as_deref().unwrap_or(name));
                folders.push(inner.unwrap_or_default());
            }
            [.., "{"] => folders.push(folder.to_owned()),
            [.., "}"] => drop(folders.pop()),
            ["!", "(", text] if tokens[at.saturating_sub(3)].starts_with("include") => {
                found.extend(joined(beside, &unquoted(text)).map(|path| (path, true)));
            }
            [.., ";"] => paths.clear(),
            _ => {}
        }
        // No honest file comes near this, and each level costs a copy of its path.
        if folders.len() > 200 || found.len() > 256 {
            break;
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn modules_are_found_with_their_paths() {
        let text = "mod a;\npub mod b;\npub(crate) mod c;\n// mod no;\nmod here {\n}\n\
                    #[path = \"given/d.rs\"]\n/// With words.\n#[allow(dead_code)]\npub mod d;\nlet x = 1;\n";
        let found = declared(text);
        let names: Vec<&str> = found.iter().map(|module| module.name.as_str()).collect();
        assert_eq!(names, ["a", "b", "c", "d"]);
        assert_eq!(found[3].path.as_deref(), Some("given/d.rs"));
        assert!(found[..3].iter().all(|module| module.path.is_none()));
    }

    #[test]
    fn a_module_is_looked_for_where_rustc_does() {
        let module = |path: Option<&str>| Module {
            name: "m".to_owned(),
            path: path.map(str::to_owned),
        };
        let at = |file, path| candidates(file, &module(path));
        let some = |name: &str| Some(name.to_owned());
        assert_eq!(
            at("e/src/lib.rs", None),
            [some("e/src/m.rs"), some("e/src/m/mod.rs")]
        );
        assert_eq!(
            at("e/src/a.rs", None),
            [some("e/src/a/m.rs"), some("e/src/a/m/mod.rs")]
        );
        assert_eq!(at("e/src/a.rs", Some("./x/y.rs")), [some("e/src/x/y.rs")]);
        assert_eq!(at("e/src/a.rs", Some("../../f.rs")), [some("f.rs")]);
        assert_eq!(at("e/src/a.rs", Some("../../../f.rs")), [None]);
    }

    #[test]
    fn modules_of_modules_are_found_in_any_folder() {
        let root = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        };
        write(
            "e/b/tests/grade.rs",
            "#[path = \"../../a/tests/c.rs\"]\nmod c;\nmod gone;\n",
        );
        write("e/a/tests/c.rs", "mod d;\n");
        write("e/a/tests/c/d.rs", "#[path = \"../c.rs\"]\nmod c;\n");
        let found = below(root.path(), "e/b/tests/grade.rs");
        assert_eq!(found, ["e/a/tests/c.rs", "e/a/tests/c/d.rs"]);
        assert_eq!(relative("e/b", &found[0]), "../a/tests/c.rs");
    }
}
