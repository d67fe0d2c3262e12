//! A Windows installation under Wine, with Windows's own cargo and rustc for the MSVC target.

use super::sdk;
use crate::commands::succeeds;
use crate::files;
use crate::skip::Skipped;
use anyhow::{Result, ensure};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};
use xshell::{Cmd, Shell, cmd};

const SETTINGS: [(&str, &str); 6] = [
    // The first two would be downloaded. If the linker could start `explorer.exe`, that would keep rustc's pipe open forever.
    (
        "WINEDLLOVERRIDES",
        "mscoree=;mshtml=;winemenubuilder.exe=;explorer.exe=",
    ),
    ("WINEDEBUG", "-all"),
    ("LC_ALL", "C.UTF-8"),
    ("WINEPATH", r"C:\rust\bin;C:\sdk\bin;C:\cargo\bin"),
    ("LIB", r"C:\sdk\lib"),
    ("CARGO_HOME", r"C:\cargo"),
];

/// Variables with these beginnings describe Linux's toolchain or screen.
const FOREIGN: [&str; 5] = ["CARGO", "RUST", "DISPLAY", "WAYLAND", "LD_LIBRARY_PATH"];

const CARGO_SETTINGS: &str = r#"source.crates-io.replace-with = "vendored"
source.vendored.directory = 'C:\vendor'
net.offline = true
"#;

/// The oldest Rust that builds the course.
const RUST_VERSION: &str = env!("CARGO_PKG_RUST_VERSION");

/// The seconds after which a command counts as stuck. The first build is the longest one.
const TIMEOUT: &str = "1800";

/// A running Wine prefix. Dropping it ends all its processes.
pub struct Prefix<'a> {
    shell: &'a Shell,
    folder: PathBuf,
}

impl<'a> Prefix<'a> {
    /// Starts the prefix in `folder`, and first creates it if necessary.
    pub fn start(shell: &'a Shell, folder: PathBuf) -> Result<Prefix<'a>> {
        let prefix = Prefix {
            shell,
            folder: shell.create_dir(folder)?,
        };
        prefix.run_detached(&["wineserver", "--persistent"])?;
        prefix.run_detached(&["wineboot"])?;
        let installed = prefix.folder.join(format!("has-rust-{RUST_VERSION}"));
        if !installed.exists() {
            prefix.install()?;
            shell.write_file(prefix.drive().join("cargo/config.toml"), CARGO_SETTINGS)?;
            shell.write_file(installed, "")?;
        }
        let vendor = prefix.drive().join("vendor");
        let vendor = cmd!(shell, "cargo vendor --quiet --locked {vendor}");
        vendor.quiet().ignore_stdout().run()?;
        Ok(prefix)
    }

    /// The folder that Windows programs see as `C:\`.
    pub fn drive(&self) -> PathBuf {
        self.folder.join("drive_c")
    }

    /// A Windows program, to be run in the shell's current folder.
    pub fn command(&self, program: impl AsRef<Path>) -> Cmd<'a> {
        let wine = cmd!(self.shell, "timeout --foreground {TIMEOUT} wine");
        self.configure(wine.arg(program.as_ref()))
    }

    /// Windows's cargo, with these words as its arguments.
    pub fn cargo(&self, words: &str) -> Cmd<'a> {
        self.command("cargo").args(words.split(' '))
    }

    /// `cargo checker`, with these words as its arguments.
    pub fn checker(&self, words: &str) -> Cmd<'a> {
        self.cargo(&format!("checker {words}"))
    }

    /// Gives a Linux program the environment in which it can call `wine`.
    pub fn configure(&self, mut command: Cmd<'a>) -> Cmd<'a> {
        for (name, _) in env::vars_os() {
            let starts = |start| name.to_string_lossy().starts_with(start);
            if FOREIGN.into_iter().any(starts) {
                command = command.env_remove(name);
            }
        }
        command.env("WINEPREFIX", &self.folder).envs(SETTINGS)
    }

    fn install(&self) -> Result<()> {
        let (shell, drive) = (self.shell, self.drive());
        println!("Installing Rust for Windows.");
        self.run_detached(&["wine", "winecfg", "-v", "win10"])?;

        let packages = self.folder.join("packages");
        shell.remove_path(&packages)?;
        let download = cmd!(
            shell,
            "micromamba create --yes --prefix {packages} --channel conda-forge --platform win-64 rust>={RUST_VERSION}"
        );
        let reason = format!("micromamba cannot install Rust {RUST_VERSION} for Windows here");
        ensure!(succeeds(download), Skipped(reason));
        shell.remove_path(drive.join("rust"))?;
        fs::rename(packages.join("Library"), drive.join("rust"))?;

        // Under this name, it acts as Microsoft's linker.
        let linker = drive.join("rust/lib/rustlib/x86_64-pc-windows-msvc/bin/rust-lld.exe");
        files::copy(&linker, &drive.join("sdk/bin/link.exe"))?;
        sdk::write(
            shell,
            &drive.join("sdk/lib"),
            &drive.join("windows/system32"),
        )
    }

    /// Wine's services inherit the pipes of the command that starts them, and would keep them open.
    fn run_detached(&self, words: &[&str]) -> Result<()> {
        let command = cmd!(self.shell, "timeout {TIMEOUT} {words...}");
        let status = Command::from(self.configure(command))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status()?;
        ensure!(
            status.success(),
            "`{}` failed; check that Wine is installed, and that no other run uses `{}`",
            words.join(" "),
            self.folder.display()
        );
        Ok(())
    }
}

impl Drop for Prefix<'_> {
    fn drop(&mut self) {
        let _ = self.run_detached(&["wineserver", "--kill"]);
    }
}
