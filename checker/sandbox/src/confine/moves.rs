//! Lets the compiler work under Landlock ABI 1, which refuses to move a file to another folder.
//!
//! `rustc` writes each library into a temporary folder and then moves it, and no option changes that. So it is started
//! with a `rename` that copies, as `mv` does between file systems. That code is built and run inside the sandbox, and has
//! no rights that the compiler lacks.

use std::ffi::OsStr;
use std::fs;
use std::io;
use std::path::Path;
use std::process::Command;

const SOURCE: &str = r#"
use std::ffi::{CStr, OsStr, c_char};
use std::os::unix::ffi::OsStrExt;

unsafe extern "C" {
    fn renameat(from_folder: i32, from: *const c_char, to_folder: i32, to: *const c_char) -> i32;
}

#[unsafe(no_mangle)]
unsafe extern "C" fn rename(from: *const c_char, to: *const c_char) -> i32 {
    const AT_FDCWD: i32 = -100;
    if unsafe { renameat(AT_FDCWD, from, AT_FDCWD, to) } == 0 {
        return 0;
    }
    if std::io::Error::last_os_error().kind() != std::io::ErrorKind::CrossesDevices {
        return -1;
    }
    let [from, to] = [from, to].map(|path| OsStr::from_bytes(unsafe { CStr::from_ptr(path) }.to_bytes()));
    std::fs::copy(from, to).and_then(|_| std::fs::remove_file(from)).map_or(-1, |()| 0)
}
"#;

/// The library, relative to the compiler's folder, because `LD_PRELOAD` cannot name a path with spaces.
const LIBRARY: &str = "./libmoves.so";

/// Makes `rustc` run in `folder` and move files by copying them. Builds the library for that unless it is already there.
pub fn by_copying(rustc: &mut Command, folder: &Path) -> io::Result<()> {
    if !folder.join(LIBRARY).exists() {
        fs::write(folder.join("moves.rs"), SOURCE)?;
        let is_linker = |option: &&OsStr| option.as_encoded_bytes().starts_with(b"-Clinker=");
        let built = Command::new(rustc.get_program())
            .args(rustc.get_args().filter(is_linker))
            .args(["moves.rs", "--edition=2024", "--crate-type=cdylib"])
            .args(["-Cstrip=symbols", "-o", LIBRARY])
            .current_dir(folder)
            .status()?;
        if !built.success() {
            return Err(io::Error::other(
                "the library that the compiler needs under Landlock ABI 1 does not build",
            ));
        }
    }
    rustc.current_dir(folder).env("LD_PRELOAD", LIBRARY);
    Ok(())
}
