//! Uses the course as a reader on Windows does, with Windows's own cargo and rustc under Wine.
//!
//! The task needs nothing from Microsoft. It links with `rust-lld`, against import libraries that
//! it makes from Wine's DLLs. To try something by hand in its copy of the course, pass a command,
//! as in `cargo xtask wine wine cargo checker list`. Each run discards the edits and the progress
//! in that copy.
//!
//! The task tests `run`, `list`, `replay`, `debrief`, `book --text`, `submit`, `update` from a
//! folder, watch mode, and `live` with its faults and a storm. For three failures, the reports,
//! plans, traces and pictures must be byte for byte those of Linux. It does not cover `quiz`,
//! `debrief --costs`, `play`, the served book, the installer, git, a debugger or a browser. It
//! needs micromamba, and about 4 GB in `target/wine`.
//!
//! Wine cannot show how Faultline works with:
//!
//! - Microsoft's linker, Defender, Smart App Control, PowerShell, or the file locks of NTFS;
//! - a real Windows terminal, because Wine's console misplaces colored text;
//! - a stack overflow, which ends only its thread under Wine;
//! - junctions, which let `live`, `play` and `debrief --costs` reuse the compiled libraries. Wine
//!   cannot make them, so only the fallback without links is tested.

mod prefix;
mod sdk;
mod stories;
mod terminal;

use self::prefix::Prefix;
use self::terminal::Terminal;
use crate::commands::{expect, forward_exit_code};
use crate::files;
use crate::reader::{SOLUTION, STUB, as_answer};
use anyhow::{Context, Result, ensure};
use xshell::{Shell, cmd};

/// Spaces and letters outside ASCII are common in the names of users' folders.
const COURSE: &str = "Zoë 课程/my course";

/// Notes its arguments. Like Git's and Notepad++'s, its path has a space.
const EDITOR: (&str, &str) = ("My Editor/edit.cmd", "@echo %* > C:\\edited.txt\r\n");

/// Runs the checks. With a `command`, runs that instead, in the copy of the course and with Wine's environment.
pub fn run(checkout: &Shell, command: &[String]) -> Result<()> {
    let shell = &checkout.clone();
    let prefix = &Prefix::start(shell, files::target(checkout)?.join("wine"))?;
    let course = prefix.drive().join(COURSE);
    files::mirror(checkout, &course)?;
    shell.change_dir(&course);
    if let [program, arguments @ ..] = command {
        return forward_exit_code(prefix.configure(shell.cmd(program).args(arguments)));
    }

    println!("-- the stub fails");
    prefix.cargo("build --package checker").run()?;
    expect(1, "0/3 points", prefix.checker("run ask-again"))?;
    expect(1, "`Ask` is lost", prefix.checker("replay ask-again"))?;

    // The first such save damages the compiler's incremental cache, and the second one crashes the compiler.
    println!("-- saving an unchanged file gives the same verdict");
    for _ in 0..3 {
        shell.write_file(STUB, shell.read_file(STUB)?)?;
        expect(1, "0/3 points", prefix.checker("run ask-again"))?;
    }

    println!("-- stories are the same as on Linux");
    stories::compare(checkout, shell, prefix)?;

    println!("-- watch mode starts an editor, and sees a save");
    watch(shell, prefix)?;

    println!("-- the solution passes, and the commands for afterward work");
    expect(0, "3/3 points", prefix.checker("run ask-again"))?;
    expect(0, "✓", prefix.checker("list"))?;
    expect(0, "kiosk", prefix.checker("book ask-again --text"))?;
    expect(0, "ask-again", prefix.checker("debrief ask-again"))?;

    println!("-- live keeps a value across killed nodes");
    live(shell, prefix)?;

    println!("-- submit accepts both solutions");
    expect(
        0,
        "✓ quorum-register compiles",
        prefix.checker("submit ask-again quorum-register"),
    )?;

    println!("-- the unit tests of the checker and the runner");
    // Under Wine, a stack overflow ends only its thread.
    let tests = "test --package runner --package checker --lib -- --include-ignored --skip what_takes_the_process_down";
    prefix.cargo(tests).run()?;

    println!("-- update replaces the checker while it runs");
    update(checkout, prefix)?;
    println!("-- all is well");
    Ok(())
}

fn watch(shell: &Shell, prefix: &Prefix) -> Result<()> {
    let edited = prefix.drive().join("edited.txt");
    shell.remove_path(&edited)?;
    shell.write_file(prefix.drive().join(EDITOR.0), EDITOR.1)?;
    let _editor = shell.push_env("VISUAL", r#""C:\My Editor\edit.cmd" --wait"#);

    let terminal = Terminal::open(shell, prefix, "cargo checker ask-again")?;
    terminal.wait_for("0/3")?;
    terminal.press("e")?;
    terminal.wait_until("the editor to get the reader's file", || {
        let arguments = shell.read_binary_file(&edited).unwrap_or_default();
        Ok(String::from_utf8_lossy(&arguments).contains("lib.rs"))
    })?;

    // As Notepad saves it.
    let answer = as_answer(&shell.read_file(SOLUTION)?).replace('\n', "\r\n");
    shell.write_file(STUB, format!("\u{feff}{answer}"))?;
    terminal.wait_for("3/3")?;
    terminal.quit()
}

fn update(checkout: &Shell, prefix: &Prefix) -> Result<()> {
    let newer = prefix.drive().join("newer");
    files::mirror(checkout, &newer)?;
    let main = newer.join("checker/src/main.rs");
    checkout.write_file(&main, checkout.read_file(&main)? + "// Newer.\n")?;

    let update = prefix.checker(r"update --from C:\newer");
    let printed = expect(0, "Your work is kept", update)?;
    let passes = |line: &str| line.contains('✓') && line.contains("ask-again");
    ensure!(
        printed.lines().any(passes),
        "expected ask-again to pass after the update, got:\n{printed}"
    );
    Ok(())
}

fn live(shell: &Shell, prefix: &Prefix) -> Result<()> {
    let solution = shell.read_file("solutions/replication/quorum-register/src/lib.rs")?;
    let file = "exercises/replication/quorum-register/src/lib.rs";
    shell.write_file(file, as_answer(&solution))?;

    let terminal = Terminal::open(shell, prefix, "cargo checker live quorum-register")?;
    for node in ["n0", "n1", "n2"] {
        terminal.wait_for(&format!("{node} is up"))?;
    }
    let screen = terminal.screen()?;
    let port = screen.split("redis-cli -c -p ").nth(1);
    let port = port.and_then(|rest| rest.split(' ').next()?.parse::<u16>().ok());
    let first_port = port.with_context(|| format!("expected a port in:\n{screen}"))?;
    let ask = |node: u16, words: &str| {
        let port = (first_port + node).to_string();
        cmd!(shell, "timeout 60 redis-cli -h 127.0.0.1 -p {port}").args(words.split(' '))
    };
    let press = |keys: &str, news: &str| {
        terminal.press(keys)?;
        terminal.wait_for(news)
    };

    expect(0, "OK", ask(0, "SET x 5"))?;
    press("0k", "n0 was killed")?;
    expect(1, "refused", ask(0, "GET x"))?;
    expect(0, "5", ask(1, "GET x"))?;

    // Afterward, only the disks have the value.
    press("1k2k", "n2 was killed")?;
    terminal.press("0r1r2r")?;
    terminal.wait_until("the nodes to restart", || {
        let is_up = |node| ask(node, "PING").quiet().output().is_ok();
        Ok((0..3).all(is_up))
    })?;
    expect(0, "5", ask(2, "GET x"))?;

    press("0c", "n0 is cut off")?;
    expect(0, "TIMEOUT", ask(0, "GET x"))?;
    press("m1p2p", "n2 is paused")?;
    expect(0, "TIMEOUT", ask(0, "GET x"))?;
    press("1p", "n1 resumes")?;
    expect(0, "5", ask(0, "GET x"))?;

    terminal.quit()?;
    ensure!(
        ask(2, "PING").output().is_err(),
        "the paused node has outlived the run"
    );

    let storm = prefix.checker("live quorum-register --storm 5");
    expect(0, "Kept", storm).map(drop)
}
