//! Paths in the course, and the places in which rustc looks for a module.

/// The place of a file in the course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// Its path.
    pub path: String,
    /// Whether its own modules lie beside it, as those of `lib.rs` and `mod.rs` do.
    pub owns_folder: bool,
}

impl Place {
    /// The root of a crate, or a file that is named by its path.
    pub fn root(path: impl Into<String>) -> Place {
        Place {
            path: path.into(),
            owns_folder: true,
        }
    }

    /// A file whose role is known only from its name.
    pub fn by_name(path: &str) -> Place {
        let name = path.rsplit('/').next();
        Place {
            path: path.to_owned(),
            owns_folder: matches!(name, Some("lib.rs" | "grade.rs" | "mod.rs")),
        }
    }

    /// The two places of a module without `#[path]`.
    pub(super) fn defaults(folder: &str, module: &str) -> [Place; 2] {
        let flat = Place {
            path: format!("{folder}/{module}.rs"),
            owns_folder: false,
        };
        [flat, Place::root(format!("{folder}/{module}/mod.rs"))]
    }

    pub(super) fn folder(&self) -> &str {
        self.path.rsplit_once('/').unwrap_or_default().0
    }

    pub(super) fn module_folder(&self) -> &str {
        if self.owns_folder {
            self.folder()
        } else {
            self.path.trim_end_matches(".rs")
        }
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
