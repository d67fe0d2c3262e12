//! Finds the linker, which environment modules, conda and Nix keep outside `/usr/bin`.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

const USUAL: [&str; 2] = ["/usr/bin", "/bin"];

/// What a confined compiler needs to start `cc`.
pub struct Linker {
    /// Its `PATH`.
    pub path: OsString,
    /// The folders that it must be able to read, besides the system's.
    pub folders: Vec<PathBuf>,
}

impl Linker {
    /// The system's linker, or else the first one on `PATH`.
    pub fn find() -> Linker {
        let usual = USUAL.map(PathBuf::from);
        let own: Vec<PathBuf> =
            env::split_paths(&env::var_os("PATH").unwrap_or_default()).collect();
        let mut places = usual.iter().chain(&own).filter(|place| place.is_absolute());
        let place = places.find(|place| place.join("cc").is_file());
        let place = place.filter(|place| !usual.contains(place));
        let real = place.and_then(|place| place.join("cc").canonicalize().ok());
        let bins = place.map(PathBuf::as_path).into_iter();
        let bins = bins.chain(real.as_deref().and_then(Path::parent));
        Linker {
            path: env::join_paths(place.into_iter().chain(&usual)).unwrap_or_default(),
            folders: bins.flat_map(installation).collect(),
        }
    }
}

/// The folders of a compiler whose programs are in `bin`. Never their parent, which can be a home with the course in it.
fn installation(bin: &Path) -> Vec<PathBuf> {
    if bin.starts_with("/nix/store") {
        return vec!["/nix/store".into()];
    }
    let Some(prefix) = bin.parent().filter(|_| bin.ends_with("bin")) else {
        return vec![bin.join("cc")];
    };
    let conda = format!("{}-conda-linux-gnu", env::consts::ARCH);
    let names = ["bin", "lib", "lib64", "libexec", &conda];
    names.map(|name| prefix.join(name)).to_vec()
}
