//! Limits on the resources of a process, enforced by the system.

#[cfg(unix)]
use std::io;

use serde::{Deserialize, Serialize};

/// The resources that a process can use. Each process that it starts can use as much again, but in the sandbox it
/// cannot start any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Limits {
    /// Processor time, in seconds.
    pub processor: u64,
    /// Address space, in bytes.
    pub memory: u64,
    /// The size of each file that it writes, in bytes.
    pub file: u64,
    /// The number of open files.
    pub files: u64,
}

/// Permanently gives up all resources beyond `limits`.
#[cfg(unix)]
pub fn give_up(limits: &Limits) -> io::Result<()> {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let wanted = [
        // At the soft limit, the process gets SIGXCPU, which shows the reason. If it ignores that, SIGKILL follows a
        // second later.
        (Resource::Cpu, limits.processor, limits.processor + 1),
        (Resource::As, limits.memory, limits.memory),
        (Resource::Fsize, limits.file, limits.file),
        (Resource::Nofile, limits.files, limits.files),
        (Resource::Core, 0, 0),
    ];
    for (resource, soft, hard) in wanted {
        // The limits may already be lower.
        let most = getrlimit(resource).maximum.unwrap_or(u64::MAX);
        let wanted = Rlimit {
            current: Some(soft.min(most)),
            maximum: Some(hard.min(most)),
        };
        let refused = setrlimit(resource, wanted);
        // macOS does not support a limit on address space.
        if cfg!(target_os = "linux") || resource != Resource::As {
            refused?;
        }
    }
    Ok(())
}
