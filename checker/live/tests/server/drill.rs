//! Executes the book's drill in a shell that has followed the server's page, and compares the
//! output with the drill's.

use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command};

use live::Ports;
use rustix::process::{Pid, Signal, kill_process_group};

use super::cluster::{ALL, Cluster};
use super::program::{self, REPLACEMENT};
use crate::connect;
use crate::database::DESIGNS;
use crate::support::{eventually, root};

const DRILL: &str = "book/src/database/drill.md";
const SERVER: &str = "book/src/database/server.md";
/// Building an export takes minutes, so this leaves the same folders, and fails where `cargo` does.
const CARGO: &str = r#"
cargo() {
  case $1 in
    checker) ls -d book > /dev/null && mkdir "$5" ;;
    build) mkdir -p target/debug && ln -s "$PROGRAM" target/debug/live-cluster ;;
    run) mkdir -p data node-data ;;
  esac
}
openssl() { echo 0123456789abcdef; }
"#;
/// The shell prints this after each command.
const SEPARATOR: &str = "--- next command ---";

struct Step {
    command: String,
    expected: String,
}

/// Ends the shell's background jobs, too.
struct Shell(Child);

impl Drop for Shell {
    fn drop(&mut self) {
        // This fails if the drill has ended them all.
        let _ = kill_process_group(Pid::from_child(&self.0), Signal::KILL);
        let _ = self.0.wait();
    }
}

/// The commands of all `console` blocks.
fn steps(page: &str) -> Vec<Step> {
    let blocks = page.split("```console\n").skip(1);
    let lines = blocks.flat_map(|block| block.split("```").next().unwrap().lines());

    let mut steps: Vec<Step> = Vec::new();
    for line in lines {
        match (line.strip_prefix("$ "), steps.last_mut()) {
            (Some(command), _) => steps.push(Step {
                command: command.to_owned(),
                expected: String::new(),
            }),
            (None, Some(step)) if line.starts_with(' ') => step.command += &format!("\n{line}"),
            (None, Some(step)) => step.expected += &format!("{line}\n"),
            (None, None) => panic!("`{line}` comes before any command"),
        }
    }
    steps
}

/// The words of a text, without its times and durations.
fn words(text: &str) -> Vec<&str> {
    let is_time =
        |word: &str| word.starts_with(|c: char| c.is_ascii_digit()) && word.contains(['.', 'T']);
    let words = text.split([' ', '=', '\r', '\n']);
    words
        .filter(|word| !word.is_empty() && !is_time(word))
        .collect()
}

/// The commands of the server's page, except for its clients, which name other machines.
fn server_commands() -> String {
    let steps = steps(&fs::read_to_string(root().join(SERVER)).unwrap());
    let commands = steps.into_iter().map(|step| step.command + "\n");
    commands
        .filter(|command| !command.starts_with("redis-cli"))
        .collect()
}

/// Runs the drill's page as `edit` leaves it, and passes the output of each step to `check`.
fn execute(program: &Path, edit: impl Fn(String) -> String, check: impl Fn(&Step, &str)) {
    let folder = tempfile::tempdir().unwrap();
    let course = folder.path().join("course");
    fs::create_dir_all(course.join("book")).unwrap();

    // The nodes of the server's page are still running.
    let mut server = Cluster::running(program);
    let ports = Ports::take(None, 21_001).unwrap();
    let mut page = edit(fs::read_to_string(root().join(DRILL)).unwrap());
    // The page shows the drill in which chance picks n1.
    page = page.replace("$((RANDOM % 3))", "1");
    for &id in ALL {
        page = page.replace(&(7_001 + id).to_string(), &server.port(id).to_string());
        page = page.replace(&(7_101 + id).to_string(), &(ports.first + id).to_string());
    }

    let steps = steps(&page);
    // The `sleep` stands for any job that the terminal has in the background.
    let mut script = format!("{CARGO}{}sleep 3600 &\n", server_commands());
    for step in &steps {
        script += &format!("{}\necho {SEPARATOR}\n", step.command);
    }

    let log = folder.path().join("output");
    let file = File::create(&log).unwrap();
    let mut command = Command::new("bash");
    command.args(["-c", &script]).env("PROGRAM", program);
    command.stderr(file.try_clone().unwrap()).stdout(file);
    let _shell = Shell(
        command
            .current_dir(course)
            .process_group(0)
            .spawn()
            .unwrap(),
    );

    for (index, step) in steps.iter().enumerate() {
        println!("$ {}", step.command);
        let actual = eventually(|| {
            let output = fs::read_to_string(&log).unwrap();
            let mut finished = output.split_inclusive(SEPARATOR);
            Some(finished.nth(index)?.strip_suffix(SEPARATOR)?.to_owned())
        });
        println!("{}", actual.trim());
        check(step, &actual);
    }

    for &id in ALL {
        eventually(|| connect(ports.first + id).err());
    }
    server.assert_none_has_stopped();
    assert_eq!(server.ask(0, "EXISTS key:1 key:2 key:3"), ":0");
}

#[test]
#[ignore = "needs redis-cli"]
fn the_drill_goes_as_its_page_says() {
    for design in DESIGNS {
        let program = program::build_milestone(REPLACEMENT, design);
        let with_count = |page| page + "```console\n$ sed -n 100s/.*/enough/p found\nenough\n```";
        execute(
            &program,
            with_count,
            |Step { command, expected }, actual| {
                // Either peer can be the first to reply.
                let actual = actual.replace("n2 remembers", "n0 remembers");
                assert_eq!(words(&actual), words(expected), "{design}: {command}");
            },
        );
    }
}

#[test]
#[ignore = "needs redis-cli"]
fn the_helpers_give_up_and_say_why() {
    // The password stays, so no reply is exactly `OK`.
    let with_mistakes = |page: String| {
        let (setup, _) = page.split_once("## Delete a disk").unwrap();
        let setup = setup.replace("$ unset REDISCLI_AUTH\n", "");
        let setup = setup.replace("SECONDS + 60", "SECONDS + 3");
        setup + "```console\n$ rm -rf n0 n1 n2; await 7101 never\n```"
    };

    let program = program::build_milestone(REPLACEMENT, DESIGNS[0]);
    execute(&program, with_mistakes, |step, actual| {
        if step.command == "await_writes" {
            assert!(actual.contains("Gave up") && actual.contains("AUTH failed"));
        } else if step.command.ends_with("never") {
            assert!(actual.contains("Gave up") && actual.contains("n0.log"));
        }
    });
}
