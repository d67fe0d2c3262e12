//! Starts the student's program, with the rights that the judge was told to give it.

use std::env;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::str::FromStr;

use formats::confirmation::{FILTER_VARIABLE, MEMORY_VARIABLE, PROGRAM_VARIABLE, USER_VARIABLE};

/// Starts the program with `channel` as its standard input. What it prints is discarded.
///
/// Every node gets a new program. A parent that forked them would be the student's code, too, and
/// could answer for all of them.
pub fn launch(channel: UnixStream) -> io::Result<Child> {
    let program = env::var_os(PROGRAM_VARIABLE).ok_or(io::ErrorKind::NotFound)?;
    let mut command = Command::new(program);
    command
        .env_clear()
        .stdin(OwnedFd::from(channel))
        .stdout(Stdio::null())
        .stderr(Stdio::null());

    if let Some(user) = setting(USER_VARIABLE)? {
        command.uid(user).gid(user);
    }
    confine(&mut command)?;
    command.spawn()
}

/// A malformed setting is an error, because a node must never start with more rights instead.
pub fn setting<T: FromStr>(variable: &str) -> io::Result<Option<T>> {
    let Ok(text) = env::var(variable) else {
        return Ok(None);
    };
    let value = text.parse().map_err(|_| malformed(variable))?;
    Ok(Some(value))
}

fn malformed(variable: &str) -> io::Error {
    io::Error::other(format!("`{variable}` is malformed"))
}

#[cfg(target_os = "linux")]
fn confine(command: &mut Command) -> io::Result<()> {
    let check = |result| match result {
        0 => Ok(()),
        _ => Err(io::Error::last_os_error()),
    };

    if let Some(bytes) = setting(MEMORY_VARIABLE)? {
        let limit = libc::rlimit {
            rlim_cur: bytes,
            rlim_max: bytes,
        };
        // SAFETY: the closure makes one system call, with a value that it owns.
        unsafe { command.pre_exec(move || check(libc::setrlimit(libc::RLIMIT_AS, &limit))) };
    }

    if let Some(text) = setting::<String>(FILTER_VARIABLE)? {
        let mut steps = filter(&text).ok_or_else(|| malformed(FILTER_VARIABLE))?;
        let apply = move || {
            let program = libc::sock_fprog {
                len: steps.len() as u16,
                filter: steps.as_mut_ptr(),
            };
            let mode = libc::c_ulong::from(libc::SECCOMP_MODE_FILTER);
            // SAFETY: the first call takes only numbers, and the second reads the live `steps`.
            unsafe {
                check(libc::prctl(
                    libc::PR_SET_NO_NEW_PRIVS,
                    1_usize,
                    0_usize,
                    0_usize,
                    0_usize,
                ))?;
                check(libc::prctl(libc::PR_SET_SECCOMP, mode, &raw const program))
            }
        };
        // SAFETY: the closure only makes system calls, and allocates nothing.
        unsafe { command.pre_exec(apply) };
    }
    Ok(())
}

#[cfg(target_os = "linux")]
fn filter(text: &str) -> Option<Vec<libc::sock_filter>> {
    let steps: Vec<(u16, u8, u8, u32)> = serde_json::from_str(text).ok()?;
    let step = |(code, jt, jf, k)| libc::sock_filter { code, jt, jf, k };
    Some(steps.into_iter().map(step).collect())
}

/// Other systems cannot limit memory, and have no seccomp.
#[cfg(not(target_os = "linux"))]
fn confine(_: &mut Command) -> io::Result<()> {
    let _ = MEMORY_VARIABLE;
    match env::var_os(FILTER_VARIABLE) {
        Some(_) => Err(io::ErrorKind::Unsupported.into()),
        None => Ok(()),
    }
}
