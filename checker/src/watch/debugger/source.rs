//! The lines of the reader's code that belong to a row.

use std::fs;
use std::path::{Path, PathBuf};

use formats::record::Place;
use story::escape::visible;
use story::timeline::Details;

/// Where the code of a run is.
pub struct Sources {
    /// The folder that the compiler's paths begin in.
    pub root: PathBuf,
    /// The reader's `lib.rs`.
    pub file: PathBuf,
    /// Where the code panicked, if it did.
    pub panic: Option<Place>,
}

impl Sources {
    /// The line that panicked, or the first that had an effect. A callback that did nothing has neither: it gets the first line
    /// of its method that names its input.
    pub fn place(&self, row: &Details) -> (PathBuf, u32) {
        let panic = self
            .panic
            .iter()
            .filter(|_| row.is_wrong)
            .map(|it| (&it.file, it.line));
        let sites = row.call_sites.iter().map(|it| (&it.file, it.line));
        let mut places = panic
            .chain(sites)
            .map(|(file, line)| (self.root.join(file), line));
        let is_own = |file: &Path| {
            self.file
                .parent()
                .is_some_and(|folder| file.starts_with(folder))
        };
        places
            .find(|(file, _)| is_own(file))
            .unwrap_or_else(|| (self.file.clone(), self.handler(row).unwrap_or(1)))
    }

    fn handler(&self, row: &Details) -> Option<u32> {
        let (method, variant) = row.handler.as_ref()?;
        let (method, variant) = (format!("fn {method}("), format!("::{variant}"));
        let (mut first, mut is_inside) = (None, false);
        for (line, number) in read(&self.file).lines().zip(1..) {
            if line.contains("fn ") {
                is_inside = line.contains(&method);
                first = first.or(is_inside.then_some(number));
            }
            let rest = line
                .split_once(&variant)
                .filter(|(before, _)| !before.contains("ctx"));
            if is_inside && rest.is_some_and(|(_, rest)| !rest.starts_with(char::is_alphanumeric)) {
                return Some(number);
            }
        }
        first
    }

    /// Each call site as `lib.rs:12` and its code, or else its method.
    pub fn lines(&self, row: &Details, has_code: bool) -> Vec<String> {
        let sites = row.call_sites.iter().map(|site| {
            let name = site.file.rsplit(['/', '\\']).next().unwrap_or_default();
            let text = if has_code {
                read(&self.root.join(&site.file))
            } else {
                String::new()
            };
            let code = text.lines().nth(site.line.saturating_sub(1) as usize);
            visible(&format!(
                "{name}:{} {}",
                site.line,
                code.map_or(&*site.method, str::trim)
            ))
        });
        sites.collect()
    }
}

/// A file that has become unreadable since its build has no lines to show.
fn read(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_default()
}
