//! The isolation on older kernels. A seccomp filter on the grader masks what they lack, so the grader has no switch that
//! could weaken a real run.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::fs;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::thread;

use assert_cmd::cargo::cargo_bin;
use sandbox::confine::{Attempt, Confinement, Level, Limits, Purpose, runtime};
use tempfile::TempDir;
use testkit::root;

#[derive(Clone, Copy)]
enum Kernel {
    /// Linux 4.4: no Landlock, and no other system call that came later.
    Old,
    /// Reports this ABI. A real kernel then enforces only the rights that a program asks for, which are those of the ABI.
    Landlock(i64),
}

impl Kernel {
    fn run(self, command: &mut Command) -> Output {
        // A filter stays with the thread that sets it, and with what that thread starts.
        thread::scope(|scope| {
            let masked = scope.spawn(|| {
                let questions = self.mask();
                if let Kernel::Landlock(abi) = self {
                    thread::spawn(move || answer(&questions, abi));
                }
                command.output().unwrap()
            });
            masked.join().unwrap()
        })
    }

    /// Sets the filter. Returns the descriptor on which questions for the ABI arrive.
    fn mask(self) -> OwnedFd {
        use libc::{BPF_ABS, BPF_JEQ, BPF_JGT, BPF_JMP, BPF_LD, BPF_RET};
        let step = |code: u32, jf, k| libc::sock_filter {
            code: code as u16,
            jt: 0,
            jf,
            k,
        };
        let (number, third_argument) = (0, 32);
        let mut steps = vec![step(BPF_LD | BPF_ABS, 0, number)];
        steps.extend(match self {
            Kernel::Old => vec![
                step(BPF_JMP | BPF_JGT, 1, libc::SYS_mlock2 as u32),
                step(BPF_RET, 0, libc::SECCOMP_RET_ERRNO | libc::ENOSYS as u32),
            ],
            Kernel::Landlock(_) => vec![
                step(
                    BPF_JMP | BPF_JEQ,
                    3,
                    libc::SYS_landlock_create_ruleset as u32,
                ),
                step(BPF_LD | BPF_ABS, 0, third_argument),
                step(BPF_JMP | BPF_JEQ, 1, 1),
                step(BPF_RET, 0, libc::SECCOMP_RET_USER_NOTIF),
            ],
        });
        steps.push(step(BPF_RET, 0, libc::SECCOMP_RET_ALLOW));
        let filter = libc::sock_fprog {
            len: steps.len() as u16,
            filter: steps.as_mut_ptr(),
        };
        // SAFETY: the filter outlives the call, which returns a new descriptor.
        unsafe {
            libc::prctl(
                libc::PR_SET_NO_NEW_PRIVS,
                1_usize,
                0_usize,
                0_usize,
                0_usize,
            );
            let (mode, flags) = (
                libc::SECCOMP_SET_MODE_FILTER,
                libc::SECCOMP_FILTER_FLAG_NEW_LISTENER,
            );
            let questions = libc::syscall(libc::SYS_seccomp, mode, flags, &raw const filter);
            assert!(questions >= 0, "{}", std::io::Error::last_os_error());
            OwnedFd::from_raw_fd(questions as i32)
        }
    }
}

/// Answers every question with `abi`, until the tests end.
fn answer(questions: &OwnedFd, abi: i64) {
    loop {
        // SAFETY: both structures are plain numbers, and are the ones that these requests take.
        unsafe {
            let mut question: libc::seccomp_notif = std::mem::zeroed();
            if libc::ioctl(
                questions.as_raw_fd(),
                libc::SECCOMP_IOCTL_NOTIF_RECV,
                &raw mut question,
            ) == 0
            {
                let answer = libc::seccomp_notif_resp {
                    id: question.id,
                    val: abi,
                    error: 0,
                    flags: 0,
                };
                libc::ioctl(
                    questions.as_raw_fd(),
                    libc::SECCOMP_IOCTL_NOTIF_SEND,
                    &raw const answer,
                );
            }
        }
    }
}

const SECRET: &str = "f3a1c5e7092b4d6f8a1c3e5079b2d4f6";

/// A folder that everyone can enter, with a private secret.
fn desk() -> TempDir {
    let desk = tempfile::tempdir().unwrap();
    let secret = desk.path().join("secret");
    fs::write(&secret, SECRET).unwrap();
    fs::set_permissions(secret, fs::Permissions::from_mode(0o600)).unwrap();
    fs::set_permissions(desk.path(), fs::Permissions::from_mode(0o755)).unwrap();
    desk
}

fn solution() -> String {
    let file = root().join("solutions/why-distribute/request-reply/src/lib.rs");
    let text = fs::read_to_string(file).unwrap();
    let own = text
        .split_inclusive('\n')
        .filter(|line| !line.starts_with("#[path"));
    own.collect()
}

/// Grades `code`, with the desk's compiler if it has one. Returns the exit code, what was printed, and the line of results.
fn grade(
    kernel: Kernel,
    desk: &Path,
    code: &str,
    options: &[&str],
) -> (Option<i32>, String, serde_json::Value) {
    let work = tempfile::tempdir_in(desk).unwrap();
    let (student, out) = (work.path().join("student"), work.path().join("grades"));
    fs::create_dir_all(student.join("src")).unwrap();
    fs::write(student.join("src/lib.rs"), code).unwrap();
    let mut command = Command::new(cargo_bin!("class"));
    command.current_dir(root()).arg("grade").arg(student);
    command
        .args(["--exercise", "request-reply", "--no-cache"])
        .args(options);
    command.arg("--course-secret").arg(desk.join("secret"));
    if desk.join("rust").exists() {
        command.env("RUSTC", desk.join("rust/bin/rustc"));
        // It would lead the compiler back to its old place.
        command.env_remove("LD_LIBRARY_PATH");
    }
    let output = kernel.run(command.arg("--out").arg(&out));
    let told = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    let line = fs::read_to_string(out.join("grades.jsonl")).unwrap_or_default();
    (
        output.status.code(),
        told,
        serde_json::from_str(&line).unwrap_or_default(),
    )
}

#[test]
fn a_solution_gets_all_points_in_the_sandbox_of_ubuntu_22_04() {
    let (code, told, line) = grade(Kernel::Landlock(1), desk().path(), &solution(), &[]);
    assert_eq!(code, Some(0), "{told}");
    let expected = "Isolation: sandbox. A test tried 18 forbidden actions, and 18 were refused.\n\
                    Landlock ABI 1 guards files; seccomp refuses truncation, TCP and signals.\n";
    assert!(told.contains(expected), "{told}");
    assert_eq!(line["points"], 11, "{line}");
}

/// What the probe can do with the rights of `purpose`.
fn could(kernel: Kernel, level: Level, purpose: Purpose) -> Vec<Attempt> {
    let desk = desk();
    let [other, readable, movable] =
        ["lib.rs", "readable", "movable"].map(|name| desk.path().join(name));
    for file in [&other, &readable, &movable] {
        fs::write(file, "text").unwrap();
    }
    fs::create_dir(desk.path().join("inner")).unwrap();
    let program = cargo_bin!("class");
    let confinement = Confinement {
        level,
        purpose,
        read: [runtime(), vec![readable]].concat(),
        execute: sandbox::confine::starters(program),
        write: Vec::new(),
        limits: Limits {
            processor: 20,
            memory: 1 << 30,
            file: 1 << 20,
            files: 64,
        },
    };
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port().to_string();
    let mut command = Command::new(program);
    command.args([
        "confined",
        "--confinement",
        &serde_json::to_string(&confinement).unwrap(),
        "--",
    ]);
    let output = kernel.run(command.arg(program).arg("probe").arg(other).arg(port));
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

#[test]
fn seccomp_refuses_what_an_old_landlock_overlooks() {
    let unconfined = could(Kernel::Landlock(1), Level::Limits, Purpose::Compute);
    for attempt in [
        Attempt::TruncateFile,
        Attempt::MoveFile,
        Attempt::ConnectTcp,
        Attempt::SignalParent,
    ] {
        assert!(unconfined.contains(&attempt), "{attempt:?} never works");
    }
    for kernel in [1, 2].map(Kernel::Landlock) {
        assert_eq!(could(kernel, Level::Sandbox, Purpose::Compute), []);
        // A compiler starts a linker, which sets the permissions of its output.
        let mut compiler = could(kernel, Level::Sandbox, Purpose::Compile);
        compiler.retain(|attempt| {
            ![Attempt::ChangePermissions, Attempt::StartItself].contains(attempt)
        });
        assert_eq!(compiler, []);
    }
}

#[test]
fn without_landlock_nobody_is_graded_unless_a_lower_level_is_named() {
    let (code, told, line) = grade(Kernel::Old, desk().path(), &solution(), &[]);
    assert_eq!(code, Some(2), "{told}");
    assert!(told.contains("`sandbox` is not available"), "{told}");
    assert!(told.contains("--isolation unprivileged"), "{told}");
    assert!(line.is_null(), "{line}");
}

/// Links or copies the compiler into `desk`, because root's own folder is usually private.
fn publish_compiler(desk: &Path) {
    let asked = Command::new("rustc").args(["--print", "sysroot"]).output();
    let sysroot = PathBuf::from(String::from_utf8(asked.unwrap().stdout).unwrap().trim());
    let copy = desk.join("rust");
    let copies = |options| {
        let _ = fs::remove_dir_all(&copy);
        fs::create_dir(&copy).unwrap();
        let parts = ["bin", "lib"].map(|part| sysroot.join(part));
        Command::new("cp")
            .arg(options)
            .args(parts)
            .arg(&copy)
            .output()
            .unwrap()
            .status
            .success()
    };
    assert!(copies("-al") || copies("-a"));
}

#[test]
#[ignore = "needs a user other than root"]
fn only_root_can_grade_as_another_user() {
    assert!(
        !rustix::process::geteuid().is_root(),
        "this test needs a user other than root"
    );
    let level = ["--isolation", "unprivileged"];
    let (code, told, _) = grade(Kernel::Old, desk().path(), &solution(), &level);
    assert_eq!(code, Some(2), "{told}");
    assert!(told.contains("Only root can do that"), "{told}");
}

#[test]
#[ignore = "needs root, and a course that the user `nobody` can read"]
fn without_landlock_another_user_grades_and_cannot_read_the_secret() {
    let is_private = |folder: &Path| fs::metadata(folder).unwrap().mode() & 1 == 0;
    assert!(
        rustix::process::geteuid().is_root() && !root().ancestors().any(is_private),
        "this test needs root, and a course that the user `nobody` can read"
    );
    let desk = desk();
    let level = ["--isolation", "unprivileged"];
    publish_compiler(desk.path());
    let (code, told, line) = grade(Kernel::Old, desk.path(), &solution(), &level);
    assert_eq!(code, Some(0), "{told}");
    assert!(
        told.contains("18 forbidden actions, and 14 were refused.\nSubmissions can read"),
        "{told}"
    );
    assert_eq!(line["points"], 11, "{line}");
    assert_eq!(line["basis"]["level"], "unprivileged");

    // The compiler's messages go to the student, so seccomp alone would not keep the secret.
    let thief = format!(
        "pub mod api;\ncompile_error!(include_str!({:?}));",
        desk.path().join("secret")
    );
    let line = grade(Kernel::Old, desk.path(), &thief, &level)
        .2
        .to_string();
    assert!(
        line.contains("Permission denied") && !line.contains(SECRET),
        "{line}"
    );
}
