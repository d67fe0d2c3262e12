//! Finds the linker, which environment modules, conda and Nix keep outside `/usr/bin`.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use runner::cargo::Folders;

const USUAL: [&str; 2] = ["/usr/bin", "/bin"];

/// What a confined compiler needs to start its linker.
pub struct Linker {
    /// Its `PATH`.
    pub path: OsString,
    /// The files and folders that it must be able to read, besides the system's.
    pub folders: Vec<PathBuf>,
}

impl Linker {
    /// The `configured` linker, if there is one, and `cc`, which it may call: the system's, or else the first one on `PATH`.
    pub fn find(course: &Path, configured: Option<&Path>) -> Linker {
        let has_cc = USUAL.iter().any(|bin| Path::new(bin).join("cc").is_file());
        let cc = (!has_cc).then(|| on_path("cc".into()));
        let Folders { target, build } = Folders::of(course);
        let private = [course.to_owned(), target]
            .into_iter()
            .chain(build)
            .chain(env::home_dir());
        let private: Vec<PathBuf> = private.map(|folder| real(&folder)).collect();
        Linker::of(configured.into_iter().chain(cc.as_deref()), &private)
    }

    /// What these programs need, without any folder that contains a `private` one.
    fn of<'a>(programs: impl Iterator<Item = &'a Path>, private: &[PathBuf]) -> Linker {
        let is_harmless = |folder: &PathBuf| !private.iter().any(|it| it.starts_with(real(folder)));
        let (mut path, mut folders) = (Vec::new(), Vec::new());
        for program in programs.filter(|program| program.is_absolute() && program.is_file()) {
            path.extend(program.parent());
            for file in [program.to_owned(), real(program)] {
                // `bin` and `lib` directly in the course or in a home folder can hold anything.
                let is_installed =
                    |bin: &&Path| bin.parent().is_some_and(|up| !private.contains(&real(up)));
                let bin = file.parent().filter(is_installed);
                folders.extend(bin.into_iter().flat_map(installation).filter(is_harmless));
                folders.push(file);
            }
        }
        path.extend(USUAL.map(Path::new));
        Linker {
            path: env::join_paths(path).unwrap_or_default(),
            folders,
        }
    }
}

/// The path of a program, which may be only a name. Stays as it is if `PATH` does not have it.
pub fn on_path(program: PathBuf) -> PathBuf {
    let path = env::var_os("PATH").unwrap_or_default();
    let mut files = env::split_paths(&path).map(|bin| bin.join(&program));
    let found = files.find(|file| file.is_absolute() && file.is_file());
    found.unwrap_or(program)
}

/// A path without links, as the sandbox sees it.
fn real(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.to_owned())
}

/// The folders of a compiler whose programs are in `bin`. Never their parent, which can be a home with the course in it.
fn installation(bin: &Path) -> Vec<PathBuf> {
    if bin.starts_with("/nix/store") {
        return vec!["/nix/store".into()];
    }
    let Some(prefix) = bin.parent().filter(|_| bin.ends_with("bin")) else {
        return Vec::new();
    };
    let conda = format!("{}-conda-linux-gnu", env::consts::ARCH);
    let names = ["bin", "lib", "lib64", "libexec", &conda];
    names.map(|name| prefix.join(name)).to_vec()
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn a_linker_brings_its_installation_but_nothing_private() {
        let folder = tempfile::tempdir().unwrap();
        let at = |path: &str| real(folder.path()).join(path);
        let private = ["home", "opt/lib/course"].map(at);
        private
            .iter()
            .for_each(|it| fs::create_dir_all(it).unwrap());
        let can_read = |linker: &str, file: &str| {
            let linker = at(linker);
            fs::create_dir_all(linker.parent().unwrap()).unwrap();
            fs::write(&linker, "").unwrap();
            let folders = Linker::of([&*linker].into_iter(), &private).folders;
            assert!(folders.contains(&linker));
            folders.iter().any(|it| at(file).starts_with(real(it)))
        };
        assert!(can_read(
            "home/conda/bin/gcc",
            "home/conda/libexec/collect2"
        ));
        assert!(can_read("opt/bin/gcc", "opt/libexec/collect2"));
        assert!(!can_read("opt/bin/gcc", "opt/lib/course/solutions"));
        assert!(!can_read("opt/lib/course/link", "opt/lib/course/solutions"));
        assert!(!can_read("home/link", "home/secret"));
        assert!(!can_read("home/bin/link", "home/bin/secret"));
        std::os::unix::fs::symlink(at("home"), at("home/conda/lib")).unwrap();
        assert!(!can_read("home/conda/bin/gcc", "home/secret"));
    }
}
