//! Refuses system calls, with seccomp.
//!
//! A program that computes gets only the system calls that its runtime needs. A compiler starts a linker, so it gets
//! all calls except those that reach beyond its own files and processes. Landlock limits what it can do with them.
//! Neither gets what an old Landlock overlooks: ways to truncate a file, and to signal another process.

use std::io;

use super::Purpose;
#[cfg(target_os = "linux")]
pub use linux::{for_nodes, without_threads};

/// Permanently gives up the system calls that `purpose` does not need.
#[cfg(target_os = "linux")]
pub fn give_up(purpose: Purpose) -> io::Result<()> {
    linux::restrict(purpose).map_err(|error| {
        io::Error::new(
            io::ErrorKind::Unsupported,
            format!("seccomp failed: {error}. It needs Linux with CONFIG_SECCOMP_FILTER"),
        )
    })
}

/// Other systems have nothing like it.
#[cfg(not(target_os = "linux"))]
pub fn give_up(_purpose: Purpose) -> io::Result<()> {
    Err(io::Error::new(
        io::ErrorKind::Unsupported,
        "only Linux has seccomp",
    ))
}

#[cfg(target_os = "linux")]
mod linux {
    use std::collections::BTreeMap;

    use seccompiler::{
        BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
        SeccompRule, TargetArch, apply_filter, sock_filter,
    };

    use super::Purpose;

    type Error = Box<dyn std::error::Error>;
    type Rules = BTreeMap<i64, Vec<SeccompRule>>;

    /// The error for a file without permission, which programs can handle.
    const REFUSED: SeccompAction = SeccompAction::Errno(libc::EPERM as u32);
    /// The error on a system without this call. The C library then uses an older one.
    const UNKNOWN: SeccompAction = SeccompAction::Errno(libc::ENOSYS as u32);

    pub fn restrict(purpose: Purpose) -> Result<(), Error> {
        match purpose {
            Purpose::Judge => {}
            Purpose::Compute => {
                apply(overlooked()?, SeccompAction::Allow, REFUSED)?;
                // A filter cannot read the flags of `clone3`, because they are in memory, so threads must be created
                // with `clone`. If two filters disagree, the stricter one wins, so the second filter can allow
                // `clone3`.
                let clone3 = every(&[libc::SYS_clone3]);
                apply(clone3, SeccompAction::Allow, UNKNOWN)?;
                apply(compute()?, REFUSED, SeccompAction::Allow)?;
            }
            Purpose::Compile => {
                apply(overlooked()?, SeccompAction::Allow, REFUSED)?;
                apply_filter(&without_x32())?;
                apply(every(BEYOND), SeccompAction::Allow, REFUSED)?;
            }
        }
        Ok(())
    }

    /// Harmful uses of calls that programs need. Landlock sees truncation only from ABI 3, and signals from ABI 6.
    fn overlooked() -> Result<Rules, Error> {
        use SeccompCmpOp::{Eq, MaskedEq, Ne};
        const F_SETOWN_EX: i32 = 15;
        const FIOSETOWN: i32 = 0x8901;
        const SIOCSPGRP: i32 = 0x8902;
        let mut rules = Rules::new();
        for &(call, flags) in OPEN {
            let mode = u64::try_from(libc::O_ACCMODE)?;
            let truncates = u64::try_from(libc::O_TRUNC)?;
            let refused = vec![
                // Linux truncates even a file that is opened only for reading.
                rule(
                    flags,
                    MaskedEq(mode | truncates),
                    libc::O_RDONLY | libc::O_TRUNC,
                )?,
                // This mode neither reads nor writes, so Landlock allows it for every file.
                rule(flags, MaskedEq(mode), libc::O_ACCMODE)?,
            ];
            rules.insert(call, refused);
        }
        // `abort` sends a signal to its own process. The program will have the same process id as this helper.
        let own = i32::try_from(std::process::id())?;
        rules.insert(libc::SYS_tgkill, vec![rule(0, Ne, own)?]);
        // The kernel sends signals to the owner of a descriptor, and to a process whose limits were lowered.
        let owners = vec![rule(1, Eq, libc::F_SETOWN)?, rule(1, Eq, F_SETOWN_EX)?];
        rules.insert(libc::SYS_fcntl, owners);
        let owners = vec![rule(1, Eq, FIOSETOWN)?, rule(1, Eq, SIOCSPGRP)?];
        rules.insert(libc::SYS_ioctl, owners);
        rules.insert(libc::SYS_prlimit64, vec![rule(0, Ne, 0)?]);
        Ok(rules)
    }

    /// On x86-64, a kernel may offer every call under a second, high number, which a list of refused calls would miss.
    fn without_x32() -> [sock_filter; 4] {
        use libc::{BPF_ABS, BPF_JGE, BPF_JMP, BPF_LD, BPF_RET, BPF_W};
        let step = |code: u32, jf, k| sock_filter {
            code: code as u16,
            jt: 0,
            jf,
            k,
        };
        [
            step(BPF_LD | BPF_W | BPF_ABS, 0, 0),
            step(BPF_JMP | BPF_JGE, 1, 0x4000_0000),
            step(BPF_RET, 0, REFUSED.into()),
            step(BPF_RET, 0, SeccompAction::Allow.into()),
        ]
    }

    fn apply(rules: Rules, otherwise: SeccompAction, matched: SeccompAction) -> Result<(), Error> {
        Ok(apply_filter(&program(rules, otherwise, matched)?)?)
    }

    fn program(
        rules: Rules,
        otherwise: SeccompAction,
        matched: SeccompAction,
    ) -> Result<BpfProgram, Error> {
        let architecture = TargetArch::try_from(std::env::consts::ARCH)?;
        let filter = SeccompFilter::new(rules, otherwise, matched, architecture)?;
        Ok(BpfProgram::try_from(filter)?)
    }

    /// Rust statements that add a filter against new threads and programs. A suite has no library that could do it.
    pub fn without_threads() -> Result<String, Error> {
        let calls = every(&[libc::SYS_clone, libc::SYS_execve]);
        let steps: String = program(calls, SeccompAction::Allow, REFUSED)?
            .iter()
            .map(|step| {
                format!(
                    "Step({}, {}, {}, {}), ",
                    step.code, step.jt, step.jf, step.k
                )
            })
            .collect();
        let (option, mode) = (libc::PR_SET_SECCOMP, libc::SECCOMP_MODE_FILTER);
        // These are `sock_filter` and `sock_fprog` of seccomp(2).
        Ok(format!(
            "#[repr(C)] struct Step(u16, u8, u8, u32);
            #[repr(C)] struct Filter(u16, *const Step);
            unsafe extern \"C\" {{ fn prctl(option: i32, ...) -> i32; }}
            let steps = [{steps}];
            let filter = Filter(steps.len() as u16, steps.as_ptr());
            assert!(unsafe {{ prctl({option}, {mode}_usize, &raw const filter) }} == 0, \"seccomp failed\");"
        ))
    }

    /// The filter of a node's process, as JSON. It is one program, because a judge applies it for
    /// every node of every run.
    ///
    /// A node gets no threads and no signals. Nor does it get locks or shared futexes, with which two
    /// nodes could talk through a library that both have open.
    pub fn for_nodes() -> Result<String, Error> {
        use SeccompCmpOp::{Eq, MaskedEq};
        let mut rules = every(NODE);

        let harmless = vec![
            rule(1, Eq, libc::F_DUPFD_CLOEXEC)?,
            rule(1, Eq, libc::F_GETFD)?,
        ];
        rules.insert(libc::SYS_fcntl, harmless);
        let private = MaskedEq(u64::try_from(libc::FUTEX_PRIVATE_FLAG)?);
        rules.insert(
            libc::SYS_futex,
            vec![rule(1, private, libc::FUTEX_PRIVATE_FLAG)?],
        );
        rules.insert(libc::SYS_prlimit64, vec![rule(0, Eq, 0)?]);
        let changes = u64::try_from(libc::O_ACCMODE | libc::O_CREAT | libc::O_TRUNC)?;
        for &(call, flags) in OPEN {
            rules.insert(call, vec![rule(flags, MaskedEq(changes), libc::O_RDONLY)?]);
        }

        let steps = program(rules, REFUSED, SeccompAction::Allow)?;
        let steps = steps
            .iter()
            .map(|step| (step.code, step.jt, step.jf, step.k));
        Ok(serde_json::to_string(&Vec::from_iter(steps))?)
    }

    fn every(calls: &[i64]) -> Rules {
        calls.iter().map(|&call| (call, Vec::new())).collect()
    }

    /// The calls that a Rust program needs to compute, print, and use threads.
    fn compute() -> Result<Rules, Error> {
        let mut rules = every(COMPUTE);
        // Allow threads, but no processes.
        let thread = SeccompCmpOp::MaskedEq(u64::try_from(libc::CLONE_THREAD)?);
        rules.insert(libc::SYS_clone, vec![rule(0, thread, libc::CLONE_THREAD)?]);
        // Another filter can only take more away.
        let filters = rule(0, SeccompCmpOp::Eq, libc::PR_SET_SECCOMP)?;
        rules.insert(libc::SYS_prctl, vec![filters]);
        // Without Landlock, nothing else keeps it from writing where every user can.
        let changes = u64::try_from(libc::O_ACCMODE | libc::O_CREAT)?;
        for &(call, flags) in OPEN {
            let reads = rule(flags, SeccompCmpOp::MaskedEq(changes), libc::O_RDONLY)?;
            rules.insert(call, vec![reads]);
        }
        Ok(rules)
    }

    /// Compares only the lower 32 bits of an argument, because the kernel ignores the others in all of these.
    fn rule(argument: u8, operation: SeccompCmpOp, value: i32) -> Result<SeccompRule, Error> {
        let value = u64::try_from(value)?;
        let condition = SeccompCondition::new(argument, SeccompCmpArgLen::Dword, operation, value)?;
        Ok(SeccompRule::new(vec![condition])?)
    }

    /// The calls that open a file, and which of their arguments has the flags.
    const OPEN: &[(i64, u8)] = &[
        (libc::SYS_openat, 2),
        #[cfg(target_arch = "x86_64")]
        (libc::SYS_open, 1),
    ];

    /// The calls that the C library and Rust's runtime make for a program that computes. They include starting a
    /// program, which the helper itself needs; Landlock leaves only one program to start.
    const COMPUTE: &[i64] = &[
        libc::SYS_brk,
        libc::SYS_clock_getres,
        libc::SYS_clock_gettime,
        libc::SYS_clock_nanosleep,
        libc::SYS_clone3,
        libc::SYS_close,
        libc::SYS_dup,
        libc::SYS_execve,
        libc::SYS_exit,
        libc::SYS_exit_group,
        libc::SYS_faccessat,
        libc::SYS_fcntl,
        libc::SYS_fstat,
        libc::SYS_futex,
        libc::SYS_getcwd,
        libc::SYS_getpid,
        libc::SYS_getppid,
        libc::SYS_getrandom,
        libc::SYS_gettid,
        libc::SYS_gettimeofday,
        libc::SYS_getuid,
        libc::SYS_geteuid,
        libc::SYS_getgid,
        libc::SYS_getegid,
        libc::SYS_ioctl,
        libc::SYS_lseek,
        libc::SYS_madvise,
        libc::SYS_membarrier,
        libc::SYS_mmap,
        libc::SYS_mprotect,
        libc::SYS_mremap,
        libc::SYS_munmap,
        libc::SYS_nanosleep,
        libc::SYS_newfstatat,
        libc::SYS_ppoll,
        libc::SYS_pread64,
        libc::SYS_prlimit64,
        libc::SYS_read,
        libc::SYS_readv,
        libc::SYS_restart_syscall,
        libc::SYS_rseq,
        libc::SYS_rt_sigaction,
        libc::SYS_rt_sigprocmask,
        libc::SYS_rt_sigreturn,
        libc::SYS_sched_getaffinity,
        libc::SYS_sched_yield,
        libc::SYS_set_robust_list,
        libc::SYS_set_tid_address,
        libc::SYS_sigaltstack,
        libc::SYS_statx,
        libc::SYS_tgkill,
        libc::SYS_uname,
        libc::SYS_write,
        libc::SYS_writev,
        // Only the older of the two architectures has these.
        #[cfg(target_arch = "x86_64")]
        libc::SYS_access,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_arch_prctl,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_poll,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_readlink,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_stat,
    ];

    /// The calls that a node's process needs with any arguments. The kernel analyzes the filter for
    /// every process, which takes longer with each call in this list.
    const NODE: &[i64] = &[
        libc::SYS_brk,
        libc::SYS_clock_gettime,
        libc::SYS_clock_nanosleep,
        libc::SYS_close,
        libc::SYS_execve,
        libc::SYS_exit_group,
        libc::SYS_fstat,
        libc::SYS_getpid,
        libc::SYS_getrandom,
        libc::SYS_gettid,
        libc::SYS_madvise,
        libc::SYS_mmap,
        libc::SYS_mprotect,
        libc::SYS_mremap,
        libc::SYS_munmap,
        libc::SYS_newfstatat,
        libc::SYS_ppoll,
        libc::SYS_pread64,
        libc::SYS_read,
        libc::SYS_rt_sigaction,
        libc::SYS_rt_sigprocmask,
        libc::SYS_rt_sigreturn,
        libc::SYS_set_tid_address,
        libc::SYS_sigaltstack,
        libc::SYS_statx,
        libc::SYS_write,
        libc::SYS_writev,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_arch_prctl,
        #[cfg(target_arch = "x86_64")]
        libc::SYS_poll,
    ];

    /// What no compiler needs: the network, signals, the memory of other processes, kernel interfaces with a history
    /// of vulnerabilities, and everything that changes the system. It can truncate only a file that it has open for
    /// writing. A filter cannot read the flags of `openat2`, because they are in memory.
    const BEYOND: &[i64] = &[
        libc::SYS_accept,
        libc::SYS_accept4,
        libc::SYS_add_key,
        libc::SYS_bind,
        libc::SYS_bpf,
        libc::SYS_chroot,
        libc::SYS_connect,
        libc::SYS_fanotify_init,
        libc::SYS_fsopen,
        libc::SYS_io_uring_enter,
        libc::SYS_io_uring_register,
        libc::SYS_io_uring_setup,
        libc::SYS_kexec_load,
        libc::SYS_keyctl,
        libc::SYS_kill,
        libc::SYS_listen,
        libc::SYS_mount,
        libc::SYS_move_mount,
        libc::SYS_open_by_handle_at,
        libc::SYS_open_tree,
        libc::SYS_openat2,
        libc::SYS_perf_event_open,
        libc::SYS_personality,
        libc::SYS_pidfd_getfd,
        libc::SYS_pidfd_send_signal,
        libc::SYS_pivot_root,
        libc::SYS_process_vm_readv,
        libc::SYS_process_vm_writev,
        libc::SYS_ptrace,
        libc::SYS_reboot,
        libc::SYS_request_key,
        libc::SYS_rt_sigqueueinfo,
        libc::SYS_rt_tgsigqueueinfo,
        libc::SYS_setns,
        libc::SYS_setsid,
        libc::SYS_shmat,
        libc::SYS_shmget,
        libc::SYS_socket,
        libc::SYS_swapon,
        libc::SYS_syslog,
        libc::SYS_tkill,
        libc::SYS_truncate,
        libc::SYS_umount2,
        libc::SYS_unshare,
        libc::SYS_userfaultfd,
    ];
}
