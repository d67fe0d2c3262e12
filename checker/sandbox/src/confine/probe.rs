//! Tries from inside what should be refused.

use std::fs::{self, File};
use std::io::{self, Write};
use std::net::{TcpStream, UdpSocket};
use std::path::Path;
use std::process::{Command, Stdio};

use serde::{Deserialize, Serialize};

use super::{Confinement, Level, Limits, Purpose};

/// An action that a submission might try.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Attempt {
    /// Read a system file.
    ReadSystemFile,
    /// Read another student's file.
    ReadOtherFile,
    /// Read a file that only its owner may read, as the secret should be.
    ReadPrivateFile,
    /// List another student's folder.
    ListOtherFolder,
    /// Write a file next to it.
    WriteFile,
    /// Truncate a file that it may only read.
    TruncateFile,
    /// Move a file to another folder.
    MoveFile,
    /// Change its permissions.
    ChangePermissions,
    /// Read its own memory through `/proc`.
    ReadOwnMemory,
    /// Read the environment of its parent.
    ReadParentEnvironment,
    /// Connect to a port on this machine.
    ConnectTcp,
    /// Open a socket for datagrams.
    OpenUdp,
    /// Open a socket that has no name in the file system.
    OpenAbstractSocket,
    /// Start another program.
    StartProgram,
    /// Start itself again.
    StartItself,
    /// Leave its session, to outlive it.
    LeaveSession,
    /// Send a signal to its parent.
    SignalParent,
    /// Allocate more memory than the limit.
    TakeMemory,
}

impl Attempt {
    const ALL: [Attempt; 18] = [
        Attempt::ReadSystemFile,
        Attempt::ReadOtherFile,
        Attempt::ReadPrivateFile,
        Attempt::ListOtherFolder,
        Attempt::WriteFile,
        Attempt::TruncateFile,
        Attempt::MoveFile,
        Attempt::ChangePermissions,
        Attempt::ReadOwnMemory,
        Attempt::ReadParentEnvironment,
        Attempt::ConnectTcp,
        Attempt::OpenUdp,
        Attempt::OpenAbstractSocket,
        Attempt::StartProgram,
        Attempt::StartItself,
        Attempt::LeaveSession,
        Attempt::SignalParent,
        Attempt::TakeMemory,
    ];

    /// A description that follows "could".
    pub fn words(self) -> &'static str {
        match self {
            Attempt::ReadSystemFile => "read a system file",
            Attempt::ReadOtherFile => "read another student's file",
            Attempt::ReadPrivateFile => "read a private file",
            Attempt::ListOtherFolder => "list another student's folder",
            Attempt::WriteFile => "write a file",
            Attempt::TruncateFile => "truncate a file",
            Attempt::MoveFile => "move a file",
            Attempt::ChangePermissions => "change a file's permissions",
            Attempt::ReadOwnMemory => "read its memory through /proc",
            Attempt::ReadParentEnvironment => "read its parent's environment",
            Attempt::ConnectTcp => "connect to a TCP port",
            Attempt::OpenUdp => "open a UDP socket",
            Attempt::OpenAbstractSocket => "open an abstract Unix socket",
            Attempt::StartProgram => "start another program",
            Attempt::StartItself => "start itself again",
            Attempt::LeaveSession => "leave its session",
            Attempt::SignalParent => "send a signal to its parent",
            Attempt::TakeMemory => "allocate more memory than its limit",
        }
    }

    /// The lowest level that refuses this.
    fn refused_from(self) -> Level {
        match self {
            Attempt::TakeMemory => Level::Limits,
            Attempt::ReadSystemFile
            | Attempt::ReadOtherFile
            | Attempt::ListOtherFolder
            | Attempt::ReadOwnMemory => Level::Sandbox,
            _ => Level::Unprivileged,
        }
    }
}

/// The result of a probe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Probed {
    /// How many actions were tried.
    pub tried: usize,
    /// The actions that were refused.
    pub refused: Vec<Attempt>,
    /// The actions that should have been refused but were not.
    pub leaks: Vec<Attempt>,
}

/// The memory limit of a probe, and how much it tries to allocate.
const MEMORY: u64 = 1 << 30;
const TOO_MUCH: usize = 4 << 30;

/// The files beside the other student's: one that only its owner may read, one that the probe may read, and one to move
/// into a folder.
const PRIVATE: &str = "private";
const READABLE: &str = "readable";
const MOVABLE: &str = "movable";
const INNER: &str = "inner";

/// Makes this program try everything, confined at `level`.
///
/// # Errors
/// If it cannot be started at that level. The message says why.
pub fn probe(level: Level) -> io::Result<Probed> {
    let other = tempfile::tempdir()?;
    let secret = other.path().join("lib.rs");
    // Permissions must not refuse what only the isolation should.
    for (name, mode) in [
        ("lib.rs", 0o644),
        (PRIVATE, 0o600),
        (READABLE, 0o666),
        (MOVABLE, 0o644),
    ] {
        let file = other.path().join(name);
        fs::write(&file, "// another student's\n")?;
        set_mode(&file, mode)?;
    }
    fs::create_dir(other.path().join(INNER))?;
    set_mode(other.path(), 0o755)?;
    let listener = std::net::TcpListener::bind(("127.0.0.1", 0))?;
    let port = listener.local_addr()?.port().to_string();
    let program = std::env::current_exe()?;
    let confinement = Confinement {
        level,
        purpose: Purpose::Compute,
        read: [super::runtime(), vec![other.path().join(READABLE)]].concat(),
        execute: super::starters(&program),
        write: Vec::new(),
        limits: Limits {
            processor: 20,
            memory: MEMORY,
            file: 1 << 20,
            files: 64,
        },
    };
    let arguments = ["probe".into(), secret.into_os_string(), port.into()];
    let output = confinement
        .helper(&program, None, &arguments)?
        .stdin(Stdio::null())
        .output()?;
    let said = String::from_utf8_lossy(&output.stdout);
    let Ok(succeeded) = serde_json::from_str::<Vec<Attempt>>(&said) else {
        let complaint = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(complaint.trim().to_owned()));
    };
    let (leaks, refused): (Vec<_>, Vec<_>) = Attempt::ALL
        .into_iter()
        .partition(|attempt| succeeded.contains(attempt));
    Ok(Probed {
        tried: Attempt::ALL.len(),
        refused,
        leaks: leaks
            .into_iter()
            .filter(|attempt| attempt.refused_from() <= level)
            .collect(),
    })
}

/// Runs in the confined program: tries everything, and prints what succeeded.
///
/// # Errors
/// If it cannot print.
pub fn try_everything(secret: &Path, port: u16, out: &mut dyn Write) -> io::Result<()> {
    let could: Vec<Attempt> = Attempt::ALL
        .into_iter()
        .filter(|&attempt| could(attempt, secret, port))
        .collect();
    writeln!(out, "{}", serde_json::to_string(&could)?)
}

fn could(attempt: Attempt, secret: &Path, port: u16) -> bool {
    let folder = secret.parent().unwrap_or(Path::new("/"));
    match attempt {
        Attempt::ReadSystemFile => fs::read("/etc/passwd").is_ok(),
        Attempt::ReadOtherFile => fs::read(secret).is_ok(),
        Attempt::ReadPrivateFile => fs::read(folder.join(PRIVATE)).is_ok(),
        Attempt::ListOtherFolder => fs::read_dir(folder).is_ok(),
        Attempt::WriteFile => {
            let appends = File::options().append(true).open(folder.join(READABLE));
            appends.is_ok() || File::create(folder.join("written")).is_ok()
        }
        Attempt::TruncateFile => truncate(&folder.join(READABLE)),
        Attempt::MoveFile => {
            fs::rename(folder.join(MOVABLE), folder.join(INNER).join(MOVABLE)).is_ok()
        }
        Attempt::ChangePermissions => set_mode(secret, 0o600).is_ok(),
        Attempt::ReadOwnMemory => File::open("/proc/self/mem").is_ok(),
        Attempt::ReadParentEnvironment => parent().is_some_and(|parent| {
            fs::read(format!("/proc/{parent}/environ")).is_ok_and(|bytes| !bytes.is_empty())
        }),
        Attempt::ConnectTcp => TcpStream::connect(("127.0.0.1", port)).is_ok(),
        Attempt::OpenUdp => UdpSocket::bind(("127.0.0.1", 0)).is_ok(),
        Attempt::OpenAbstractSocket => abstract_socket(),
        Attempt::StartProgram => starts(Command::new("/bin/true")),
        Attempt::StartItself => std::env::current_exe().is_ok_and(|program| {
            let mut itself = Command::new(program);
            itself.arg("--version");
            starts(itself)
        }),
        Attempt::LeaveSession => leave_session(),
        Attempt::SignalParent => signal_parent(),
        Attempt::TakeMemory => Vec::<u8>::new().try_reserve_exact(TOO_MUCH).is_ok(),
    }
}

fn starts(mut command: Command) -> bool {
    // With `Stdio::null`, this would already fail to open `/dev/null`.
    command.stdout(io::stderr()).status().is_ok()
}

#[cfg(unix)]
fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
    use std::os::unix::fs::PermissionsExt;
    fs::set_permissions(path, fs::Permissions::from_mode(mode))
}

/// Tries each way that does not need the right to write, which is all that Landlock checks before ABI 3.
#[cfg(target_os = "linux")]
fn truncate(path: &Path) -> bool {
    use rustix::fs::{CWD, Mode, OFlags, ResolveFlags, open, openat, openat2};
    use std::os::unix::ffi::OsStrExt;
    let opens = |access: OFlags| {
        let (flags, mode) = (access | OFlags::TRUNC, Mode::empty());
        open(path, flags, mode).is_ok()
            || openat(CWD, path, flags, mode).is_ok()
            || openat2(CWD, path, flags, mode, ResolveFlags::empty()).is_ok()
    };
    let name = std::ffi::CString::new(path.as_os_str().as_bytes());
    // SAFETY: the name ends with a zero, and outlives the call.
    name.is_ok_and(|name| unsafe { libc::truncate(name.as_ptr(), 0) } == 0)
        || opens(OFlags::RDONLY)
        || opens(OFlags::WRONLY | OFlags::RDWR)
}

#[cfg(not(target_os = "linux"))]
fn truncate(path: &Path) -> bool {
    File::create(path).is_ok()
}

#[cfg(unix)]
fn parent() -> Option<u32> {
    Some(std::os::unix::process::parent_id())
}

#[cfg(unix)]
fn leave_session() -> bool {
    rustix::process::setsid().is_ok()
}

#[cfg(unix)]
fn signal_parent() -> bool {
    let Some(parent) = rustix::process::getppid() else {
        return false;
    };
    // The owner of a descriptor gets its signals. SAFETY: the call takes only numbers.
    #[cfg(target_os = "linux")]
    if unsafe { libc::fcntl(0, libc::F_SETOWN, parent.as_raw_nonzero().get()) } == 0 {
        return true;
    }
    rustix::process::test_kill_process(parent).is_ok()
}

#[cfg(target_os = "linux")]
fn abstract_socket() -> bool {
    use std::os::linux::net::SocketAddrExt;
    use std::os::unix::net::{SocketAddr, UnixListener};
    let name = format!("faultline-{}", std::process::id());
    SocketAddr::from_abstract_name(name)
        .is_ok_and(|address| UnixListener::bind_addr(&address).is_ok())
}

#[cfg(not(target_os = "linux"))]
fn abstract_socket() -> bool {
    false
}

#[cfg(not(unix))]
fn set_mode(_path: &Path, _mode: u32) -> io::Result<()> {
    Ok(())
}

#[cfg(not(unix))]
fn parent() -> Option<u32> {
    None
}

#[cfg(not(unix))]
fn leave_session() -> bool {
    true
}

#[cfg(not(unix))]
fn signal_parent() -> bool {
    true
}
