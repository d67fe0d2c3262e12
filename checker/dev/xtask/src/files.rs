//! Finds and copies files.

use anyhow::{Context, Result};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf, absolute};
use walkdir::WalkDir;
use xshell::{Shell, cmd};

/// The folder that cargo builds the course into.
pub fn target(shell: &Shell) -> Result<PathBuf> {
    let chosen = shell.var_os("CARGO_TARGET_DIR").map(absolute).transpose()?;
    Ok(chosen.unwrap_or_else(|| shell.current_dir().join("target")))
}

/// The files that git does not ignore, committed or not.
pub fn unignored(shell: &Shell) -> Result<Vec<String>> {
    let names = cmd!(
        shell,
        "git ls-files -z --cached --others --exclude-standard"
    )
    .read()?;
    let exists = |name: &&str| shell.current_dir().join(name).is_file();
    Ok(names.split('\0').filter(exists).map(Into::into).collect())
}

/// Makes `copy` equal to the checkout, apart from its folder `target`. Equal files are not written, so cargo does not rebuild them.
pub fn mirror(checkout: &Shell, copy: &Path) -> Result<()> {
    let names = BTreeSet::from_iter(unignored(checkout)?.into_iter().map(PathBuf::from));
    for name in &names {
        let (original, file) = (checkout.current_dir().join(name), copy.join(name));
        if fs::read(&file).ok() != Some(fs::read(&original)?) {
            self::copy(&original, &file)?;
        }
    }

    let wanted = BTreeSet::from_iter(names.iter().flat_map(|name| name.ancestors()));
    let mut entries = WalkDir::new(copy).into_iter();
    while let Some(entry) = entries.next().transpose()? {
        let name = entry.path().strip_prefix(copy)?;
        if wanted.contains(name) {
            continue;
        }
        if entry.file_type().is_dir() {
            entries.skip_current_dir();
        }
        if name != Path::new("target") {
            checkout.remove_path(entry.path())?;
        }
    }
    Ok(())
}

/// The files below `folder` that match a glob pattern, in alphabetical order.
pub fn matching(folder: &Path, pattern: &str) -> Result<Vec<PathBuf>> {
    let folder = glob::Pattern::escape(&folder.to_string_lossy());
    let mut paths = glob::glob(&format!("{folder}/{pattern}"))?.collect::<Result<Vec<_>, _>>()?;
    paths.retain(|path| path.is_file());
    Ok(paths)
}

/// The folder that contains `path`.
pub fn parent(path: &Path) -> &Path {
    path.parent().unwrap_or(path)
}

/// The last part of `path`.
pub fn name(path: &Path) -> &str {
    path.file_name().and_then(|it| it.to_str()).unwrap_or("")
}

/// Copies a file with its permissions, creating folders as needed.
pub fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(parent(to))
        .and_then(|()| fs::copy(from, to))
        .with_context(|| format!("cannot copy `{}` to `{}`", from.display(), to.display()))?;
    Ok(())
}
