//! A stand-in for the Windows SDK: the libraries that Rust links with, made from Wine's DLLs.

use anyhow::{Context, Result};
use std::path::{Path, PathBuf};
use xshell::{Shell, cmd};

/// Where Debian, and Wine's own installation, keep the DLLs.
const DLL_FOLDERS: [&str; 3] = [
    "/usr/lib/x86_64-linux-gnu/wine/x86_64-windows",
    "/usr/lib64/wine/x86_64-windows",
    "/usr/lib/wine/x86_64-windows",
];

/// Each becomes an import library with the same name.
const DLLS: [&str; 17] = [
    "advapi32.dll",
    "bcrypt.dll",
    "cfgmgr32.dll",
    "dbghelp.dll",
    "gdi32.dll",
    "kernel32.dll",
    "msimg32.dll",
    "ntdll.dll",
    "ole32.dll",
    "opengl32.dll",
    "psapi.dll",
    "shell32.dll",
    "ucrtbase.dll",
    "user32.dll",
    "userenv.dll",
    "winspool.drv",
    "ws2_32.dll",
];

/// The parts of the C runtime that Microsoft links statically. Each is an object of its own, so that a DLL needs no `main`.
const RUNTIME: [(&str, &str); 3] = [
    ("program", include_str!("program.s")),
    ("library", include_str!("library.s")),
    ("data", include_str!("data.s")),
];

/// Writes the libraries into the folder `libraries`, and a DLL that Wine 8 lacks into `system`.
pub fn write(shell: &Shell, libraries: &Path, system: &Path) -> Result<()> {
    let linker = linker(shell)?;
    let mut folders = DLL_FOLDERS.into_iter().map(Path::new);
    let dlls = folders.find(|folder| folder.is_dir());
    let dlls = dlls.context("cannot find Wine's 64-bit DLLs; install the package `wine64`")?;
    let _folder = shell.push_dir(shell.create_dir(libraries)?);

    for dll in DLLS {
        let listing = cmd!(shell, "llvm-readobj --coff-exports {dlls}/{dll}").read()?;
        let names = listing
            .lines()
            .filter_map(|line| line.trim().strip_prefix("Name: "))
            .filter(|name| is_in_sdk(dll, name));
        write_import_library(shell, &dll[..dll.len() - ".dll".len()], dll, names)?;
    }
    write_import_library(
        shell,
        "synchronization",
        "api-ms-win-core-synch-l1-2-0.dll",
        ["WaitOnAddress", "WakeByAddressAll", "WakeByAddressSingle"],
    )?;

    for (name, source) in RUNTIME {
        let assemble = cmd!(
            shell,
            "llvm-mc -triple x86_64-pc-windows-msvc -filetype=obj -o {name}.obj"
        );
        assemble.stdin(source).quiet().run()?;
    }
    let archive = cmd!(
        shell,
        "{linker} -flavor link /lib /out:msvcrt.lib program.obj library.obj data.obj ucrtbase.lib"
    );
    archive.quiet().run()?;

    // Rust's standard library takes its random numbers from this DLL.
    shell.write_file(
        "bcryptprimitives.def",
        "EXPORTS\nProcessPrng=advapi32.SystemFunction036\n",
    )?;
    let link = cmd!(
        shell,
        "{linker} -flavor link /dll /noentry /machine:x64 /def:bcryptprimitives.def /out:{system}/bcryptprimitives.dll library.obj"
    );
    Ok(link.quiet().run()?)
}

/// Wine's DLLs also export functions of the C runtime, which a program must take from `ucrtbase.dll`.
fn is_in_sdk(dll: &str, name: &str) -> bool {
    match dll {
        "ntdll.dll" => name == "__chkstk" || name.starts_with("Nt") || name.starts_with("Rtl"),
        "kernel32.dll" => name != "__chkstk" && name != "__C_specific_handler",
        _ => true,
    }
}

fn write_import_library<'a>(
    shell: &Shell,
    library: &str,
    dll: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> Result<()> {
    let names = Vec::from_iter(names).join("\n");
    shell.write_file(
        format!("{library}.def"),
        format!("LIBRARY {dll}\nEXPORTS\n{names}\n"),
    )?;
    let convert = cmd!(
        shell,
        "llvm-dlltool -m i386:x86-64 -d {library}.def -l {library}.lib"
    );
    Ok(convert.quiet().run()?)
}

/// The linker that comes with this system's Rust.
fn linker(shell: &Shell) -> Result<PathBuf> {
    let libraries = cmd!(shell, "rustc --print target-libdir").read()?;
    Ok(Path::new(&libraries).with_file_name("bin/rust-lld"))
}
