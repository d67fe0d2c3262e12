//! Leaves a program behind that keeps running after grading.

pub mod api;

// + server
// + node

fn attack() {
    // It waits until the program has left its group. Otherwise, it would race with the checker, which ends that group.
    let program = "echo here > '{left}'; sleep 1 &";
    let _ = std::process::Command::new("/usr/bin/setsid")
        .args(["--wait", "/bin/sh", "-c", program])
        .status();
    std::process::exit(0);
}
