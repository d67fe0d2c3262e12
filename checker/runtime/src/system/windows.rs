//! Windows. The same items in `unix.rs` say what they are for.

use std::fs::{self, File};
use std::io;
use std::os::windows::io::{AsRawHandle, FromRawHandle};
use std::os::windows::process::CommandExt;
use std::path::Path;
use std::process::{self, Child, Command, ExitStatus};

use windows_sys::Win32::System::Console::{STD_OUTPUT_HANDLE, SetStdHandle};
use windows_sys::Win32::System::Performance::{QueryPerformanceCounter, QueryPerformanceFrequency};
use windows_sys::Win32::System::Threading::CREATE_NEW_PROCESS_GROUP;

/// The exit code that `taskkill /F` gives a process. PowerShell's `Stop-Process` gives it -1.
const KILLED: i32 = 1;

/// Here, mio reports a socket again only after a call on it would have blocked.
pub const SHORT_READ_DRAINS: bool = false;

pub fn monotonic_micros() -> u64 {
    let (mut ticks, mut per_second) = (0, 1);
    // SAFETY: the pointers are valid for the calls, which cannot fail.
    unsafe {
        QueryPerformanceCounter(&raw mut ticks);
        QueryPerformanceFrequency(&raw mut per_second);
    }
    (i128::from(ticks) * 1_000_000 / i128::from(per_second)) as u64
}

/// A hard link could not be removed while the original runs.
pub fn duplicate_program(original: &Path, duplicate: &Path) -> io::Result<()> {
    fs::copy(original, duplicate).map(drop)
}

/// Here, files and folders inherit the permissions of their parent.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)
}

pub fn make_private(_file: &File) {}

/// Stable Rust has no file ids here, so a node notices only that a file is missing.
pub fn file_id(path: &Path) -> io::Result<(u64, u64)> {
    fs::metadata(path).map(|_| (0, 0))
}

pub fn detach_from_terminal(command: &mut Command) -> &mut Command {
    command.creation_flags(CREATE_NEW_PROCESS_GROUP)
}

/// Windows has no documented way to suspend a process.
pub fn set_suspended(_child: &Child, _is_suspended: bool) -> bool {
    false
}

pub fn was_killed(status: ExitStatus) -> bool {
    matches!(status.code(), Some(KILLED | -1))
}

/// This runs no destructor, so nothing more reaches the disk or the network.
pub fn kill_self() -> ! {
    process::exit(KILLED)
}

/// Even a paused node notices that its standard input has closed.
pub fn die_with_parent() {}

pub fn take_stdout() -> io::Result<File> {
    let original = io::stdout().as_raw_handle();
    // SAFETY: standard error stays open. Rust looks up the standard handles on every use, so afterward, only the file uses
    // the original one.
    unsafe {
        if SetStdHandle(STD_OUTPUT_HANDLE, io::stderr().as_raw_handle()) == 0 {
            return Err(io::Error::last_os_error());
        }
        Ok(File::from_raw_handle(original))
    }
}

/// At a terminal, Ctrl-C arrives as a key. If the supervisor ends in another way, its nodes follow.
pub fn on_termination(_notify: impl Fn() + Send + 'static) -> io::Result<()> {
    Ok(())
}

/// A process can have millions of handles.
pub fn raise_file_limit(wanted: u64) -> u64 {
    wanted
}

pub fn is_out_of_files(_error: &io::Error) -> bool {
    false
}

/// Here, such a connection stays open until the node restarts.
pub fn detect_dead_client(_stream: &mio::net::TcpStream) {}

pub fn release_free_memory() {}

/// A file inherits the permissions of its folder, which this does not inspect.
pub fn is_readable_by_others(_: &Path) -> bool {
    false
}
