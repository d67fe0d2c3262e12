//! Linux and macOS.

use std::fs::{self, File};
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::Path;
use std::process::{self, Child, Command, ExitStatus};
use std::{io, thread};

use rustix::process::{Pid, Resource, Signal, getpid, getrlimit, kill_process, setrlimit};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use signal_hook::iterator::Signals;

/// Whether a read that does not fill its buffer shows that the socket is empty, so that new bytes cause a new event.
pub const SHORT_READ_DRAINS: bool = true;

/// A time that all processes agree on, and that never goes back.
pub fn monotonic_micros() -> u64 {
    let mut time = libc::timespec {
        tv_sec: 0,
        tv_nsec: 0,
    };
    // SAFETY: the pointer is valid for the call. It cannot fail, because every system has this clock.
    unsafe { libc::clock_gettime(libc::CLOCK_MONOTONIC, &raw mut time) };
    time.tv_sec as u64 * 1_000_000 + time.tv_nsec as u64 / 1_000
}

/// Gives a program a second name, which a new build does not affect.
pub fn duplicate_program(original: &Path, duplicate: &Path) -> io::Result<()> {
    fs::hard_link(original, duplicate).or_else(|_| fs::copy(original, duplicate).map(drop))
}

/// Creates a folder and its missing parents, so that only their owner can open them.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
}

/// Lets only its owner read a file, if the file system has permissions.
pub fn make_private(file: &File) {
    let _ = file.set_permissions(fs::Permissions::from_mode(0o600));
}

/// Whether every user of the machine can read a file.
pub fn is_readable_by_others(path: &Path) -> bool {
    fs::metadata(path).is_ok_and(|file| file.mode() & 0o004 != 0)
}

/// Tells a file from any other that takes its place while it is open.
pub fn file_id(path: &Path) -> io::Result<(u64, u64)> {
    // Once someone has read a file's times, Linux updates them at the next write, which slows down
    // its sync. So this asks for the inode number alone.
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{AtFlags, CWD, StatxFlags, makedev, statx};
        if let Ok(file) = statx(CWD, path, AtFlags::empty(), StatxFlags::INO) {
            return Ok((
                makedev(file.stx_dev_major, file.stx_dev_minor),
                file.stx_ino,
            ));
        }
    }
    fs::metadata(path).map(|file| (file.dev(), file.ino()))
}

/// Keeps Ctrl-C from reaching the process, which the supervisor ends itself.
pub fn detach_from_terminal(command: &mut Command) -> &mut Command {
    command.process_group(0)
}

/// Stops or continues a process, and returns whether this system can do that.
pub fn set_suspended(child: &Child, is_suspended: bool) -> bool {
    let signal = if is_suspended {
        Signal::STOP
    } else {
        Signal::CONT
    };
    // If the process has died, its next event says so.
    let _ = kill_process(Pid::from_child(child), signal);
    true
}

/// Whether a process was ended from outside, or by [`kill_self`].
pub fn was_killed(status: ExitStatus) -> bool {
    matches!(status.signal(), Some(libc::SIGKILL | libc::SIGTERM))
}

/// Ends this process as `kill -9` does.
pub fn kill_self() -> ! {
    let _ = kill_process(getpid(), Signal::KILL);
    process::abort()
}

/// A paused node cannot notice that the supervisor is gone. Outside Linux, it gets the SIGHUP for orphaned process groups.
pub fn die_with_parent() {
    #[cfg(target_os = "linux")]
    let _ = rustix::process::set_parent_process_death_signal(Some(Signal::KILL));
}

/// Returns the stream that was standard output. From now on, `println!` writes to standard error.
pub fn take_stdout() -> io::Result<File> {
    let original = io::stdout().as_fd().try_clone_to_owned()?;
    // SAFETY: both descriptors are open, and standard output stays open.
    if unsafe { libc::dup2(libc::STDERR_FILENO, libc::STDOUT_FILENO) } < 0 {
        return Err(io::Error::last_os_error());
    }
    Ok(original.into())
}

/// Calls `notify` whenever this process is asked to terminate.
pub fn on_termination(notify: impl Fn() + Send + 'static) -> io::Result<()> {
    let mut signals = Signals::new([SIGHUP, SIGINT, SIGTERM])?;
    thread::spawn(move || signals.forever().for_each(|_| notify()));
    Ok(())
}

/// Asks the system to allow this many open files and sockets, and returns how many it allows.
pub fn raise_file_limit(wanted: u64) -> u64 {
    let mut limit = getrlimit(Resource::Nofile);
    if limit.current.is_some_and(|current| current < wanted) {
        limit.current = Some(wanted.min(limit.maximum.unwrap_or(wanted)));
        // If this fails, the old limit stays.
        let _ = setrlimit(Resource::Nofile, limit);
    }
    getrlimit(Resource::Nofile).current.unwrap_or(wanted)
}

/// Whether the error comes from that limit.
pub fn is_out_of_files(error: &io::Error) -> bool {
    matches!(error.raw_os_error(), Some(libc::EMFILE | libc::ENFILE))
}

/// Turns on TCP keepalive, so that a client whose machine has vanished frees its place eventually.
pub fn detect_dead_client(stream: &mio::net::TcpStream) {
    let on: libc::c_int = 1;
    let (value, size) = ((&raw const on).cast(), size_of_val(&on) as libc::socklen_t);
    // SAFETY: the socket is open, and `value` points to `size` bytes. A failure changes nothing.
    unsafe {
        libc::setsockopt(
            stream.as_raw_fd(),
            libc::SOL_SOCKET,
            libc::SO_KEEPALIVE,
            value,
            size,
        )
    };
}

/// Returns freed memory to the system. Otherwise, glibc keeps all that a snapshot has needed.
pub fn release_free_memory() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    // SAFETY: it affects only memory that is not in use.
    unsafe {
        libc::malloc_trim(0);
    }
}
