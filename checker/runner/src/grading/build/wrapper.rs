//! Separates the compilation of the simulator from cargo, so that it needs no lock on the target
//! folder.
//!
//! Cargo runs twice, briefly, with this program as its `RUSTC_WRAPPER`. The first time, the wrapper
//! prints the compiler's call and fails. That call then runs with a temporary output folder. The
//! second time, the wrapper delivers those files, and cargo records them as a build of its own.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{env, fs};

use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use super::command::output_of;
use crate::cargo::{BuildStart, DepInfo, Snapshot, remove_wrappers, tool};

/// Makes this program a wrapper, and names the temporary folder.
const FOLDER_VARIABLE: &str = "FAULTLINE_PRECOMPILED";

/// In that folder: the compiler's output, and a [`Receipt`] once it is complete.
const OUTPUT: &str = "output";
const RECEIPT: &str = "receipt.json";

/// These name file descriptors of a cargo that has exited.
const JOBSERVER_VARIABLES: [&str; 3] = ["CARGO_MAKEFLAGS", "MAKEFLAGS", "MFLAGS"];

static IS_AVAILABLE: AtomicBool = AtomicBool::new(false);

/// How cargo calls the compiler.
#[derive(Serialize, Deserialize)]
struct CompilerCall {
    /// The program, and its arguments.
    words: Vec<String>,
    folder: PathBuf,
    variables: Vec<(String, String)>,
}

/// What the output was compiled from.
#[derive(Serialize, Deserialize)]
struct Receipt {
    words: Vec<String>,
    inputs: Snapshot,
}

/// Acts as the compiler's wrapper if cargo has started this program as one, and returns the exit
/// code. Only a program that begins with this call optimizes the simulator without cargo's lock.
pub fn wrap_compiler_if_asked() -> Option<ExitCode> {
    IS_AVAILABLE.store(true, Ordering::Relaxed);
    let folder = PathBuf::from(env::var_os(FOLDER_VARIABLE)?);

    let succeeded = match CompilerCall::of_simulator() {
        Some(call) if deliver(&call, &folder).is_some() => true,
        Some(call) => {
            // Cargo passes this on. The environment may hold secrets, so it is not put in a file.
            println!("{}", serde_json::to_string(&call).unwrap_or_default());
            false
        }
        None => run_compiler(),
    };
    Some(ExitCode::from(u8::from(!succeeded)))
}

/// Whether this program can be the wrapper.
pub fn is_available() -> bool {
    IS_AVAILABLE.load(Ordering::Relaxed)
}

/// Brings the optimized simulator up to date. `None` if it already was, or if anything fails: an
/// ordinary build then does the work, and reports any error. It also gives up if cargo does not get
/// to the simulator within `start_limit`.
pub async fn compile_simulator(root: &Path, start_limit: Duration) -> Option<()> {
    let folder = tempfile::tempdir().ok()?;
    let starting = output_of(cargo(root, folder.path())?, Stdio::null());
    let printed = timeout(start_limit, starting).await.ok()??.stdout;
    let mut lines = printed.lines();
    let call = lines.find_map(|line| serde_json::from_str(line).ok())?;

    compile(call, folder.path()).await?;
    output_of(cargo(root, folder.path())?, Stdio::null())
        .await
        .map(drop)
}

fn cargo(root: &Path, folder: &Path) -> Option<Command> {
    let mut command = Command::new(tool("cargo"));
    remove_wrappers(&mut command, root);
    command
        .current_dir(root)
        .args(["build", "--profile=test", "--package=simulator"])
        .env("RUSTC_WRAPPER", env::current_exe().ok()?)
        .env(FOLDER_VARIABLE, folder)
        // What cargo knows about the compiler is cached for one wrapper only.
        .env("CARGO_CACHE_RUSTC_INFO", "0");
    Some(command)
}

async fn compile(call: CompilerCall, folder: &Path) -> Option<()> {
    let output = folder.join(OUTPUT);
    fs::create_dir(&output).ok()?;
    let began = BuildStart::now(&call.folder);

    let mut words = call.words.clone();
    let option = words.iter().position(|word| word == "--out-dir")?;
    output.to_str()?.clone_into(words.get_mut(option + 1)?);
    let mut command = Command::new(words.first()?);
    command.args(&words[1..]).current_dir(&call.folder);
    command.envs(call.variables.iter().cloned());
    if !output_of(command, Stdio::null()).await?.succeeded {
        return None;
    }

    let mut files = fs::read_dir(&output)
        .ok()?
        .flatten()
        .map(|file| file.path());
    let dep_info = files.find(|file| is_dep_info(file))?;
    let sources = DepInfo::read(&call.folder, &dep_info)?.files;
    let libraries = call
        .values_of("--extern")
        .filter_map(|it| it.split_once('='));
    let libraries = libraries.map(|(_, file)| PathBuf::from(file)).collect();

    let receipt = Receipt {
        inputs: Snapshot::take(&call.folder, sources, libraries, began)?,
        words: call.words,
    };
    fs::write(folder.join(RECEIPT), serde_json::to_string(&receipt).ok()?).ok()
}

/// Puts the output where cargo expects it, if it is what this call would produce.
fn deliver(call: &CompilerCall, folder: &Path) -> Option<()> {
    let receipt = fs::read_to_string(folder.join(RECEIPT)).ok()?;
    let receipt: Receipt = serde_json::from_str(&receipt).ok()?;
    if receipt.words != call.words || !receipt.inputs.is_current() {
        return None;
    }

    let (from, to) = (folder.join(OUTPUT), call.values_of("--out-dir").next()?);
    let escaped = |path: &str| path.replace(' ', "\\ ");
    for file in fs::read_dir(&from).ok()? {
        let file = file.ok()?.path();
        let mut bytes = fs::read(&file).ok()?;
        if is_dep_info(&file) {
            let text = String::from_utf8(bytes).ok()?;
            bytes = text.replace(&escaped(from.to_str()?), &escaped(to)).into();
        }

        // The old file may have a second name, or be open in a linker.
        let destination = Path::new(to).join(file.file_name()?);
        let _ = fs::remove_file(&destination);
        fs::write(destination, bytes).ok()?;
    }
    Some(())
}

fn is_dep_info(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "d")
}

/// Runs the call unchanged, and returns whether it succeeded.
fn run_compiler() -> bool {
    let mut words = env::args_os().skip(1);
    let Some(program) = words.next() else {
        return false;
    };
    let status = Command::new(program).args(words).status();
    status.is_ok_and(|status| status.success())
}

impl CompilerCall {
    /// The call that this program was started with, if it compiles the simulator.
    fn of_simulator() -> Option<CompilerCall> {
        let words = env::args_os().skip(1).map(|word| word.into_string().ok());
        let variables = env::vars_os()
            .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
            .filter(|(name, _)| !JOBSERVER_VARIABLES.contains(&name.as_str()));
        let call = CompilerCall {
            words: words.collect::<Option<_>>()?,
            folder: env::current_dir().ok()?,
            variables: variables.collect(),
        };

        let is_simulator = call.values_of("--crate-name").eq(["simulator"]);
        is_simulator.then_some(call)
    }

    fn values_of(&self, option: &'static str) -> impl Iterator<Item = &str> {
        let pairs = self.words.windows(2).filter(move |pair| pair[0] == option);
        pairs.map(|pair| pair[1].as_str())
    }
}
