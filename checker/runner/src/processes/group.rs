//! A child process with all its descendants.

use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::process::{ExitStatus, Stdio};

use tokio::io::AsyncWrite;
use tokio::process::{ChildStderr, ChildStdin, ChildStdout, Command};

use system::Child;

/// A child process and its descendants: a process group on Unix, a job object on Windows. Dropping it kills them all.
#[derive(Debug)]
pub struct Group {
    child: Child,
    pipes: Pipes,
    ended: bool,
}

/// This process's ends of the pipes, until they are taken.
#[derive(Debug)]
struct Pipes {
    stdin: Option<ChildStdin>,
    stdout: Option<ChildStdout>,
    stderr: Option<ChildStderr>,
}

impl Group {
    /// Starts `command` with `input` on its standard input, which must fit into a pipe, and with pipes for both outputs.
    pub async fn spawn(command: Command, input: Option<&[u8]>) -> io::Result<Group> {
        let stdin = match input {
            Some(_) => Stdio::piped(),
            None => Stdio::null(),
        };
        let mut group = Group::spawn_with_stdin(command, stdin)?;
        if let (Some(mut input), Some(mut pipe)) = (input, group.pipes.stdin.take()) {
            // If the child does not read its input, it has failed, and its output says why.
            while !input.is_empty()
                && let Ok(count @ 1..) =
                    poll_fn(|task| Pin::new(&mut pipe).poll_write(task, input)).await
            {
                input = &input[count..];
            }
        }
        Ok(group)
    }

    /// Starts `command` with this standard input, and with pipes for both outputs.
    pub(crate) fn spawn_with_stdin(mut command: Command, stdin: Stdio) -> io::Result<Group> {
        command
            .stdin(stdin)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let (child, pipes) = Child::spawn(command)?;
        Ok(Group {
            child,
            pipes,
            ended: false,
        })
    }

    /// The child's process id, while it runs.
    pub fn id(&self) -> Option<u32> {
        self.child.id()
    }

    /// The child's standard output and standard error. They can be taken only once.
    pub fn outputs(&mut self) -> (Option<ChildStdout>, Option<ChildStderr>) {
        (self.pipes.stdout.take(), self.pipes.stderr.take())
    }

    /// Waits until the child exits, then kills its remaining descendants. Can be called again after a cancellation.
    pub async fn wait(&mut self) -> io::Result<ExitStatus> {
        let status = self.child.wait().await?;
        self.kill();
        self.ended = true;
        Ok(status)
    }

    /// Like [`Group::wait`], for a compiler. On Windows, it spares what a finished build leaves running: Microsoft's linker
    /// starts `mspdbsrv.exe`, which the linkers of other programs, such as an editor, may be using.
    pub(crate) async fn wait_for_build(&mut self) -> io::Result<ExitStatus> {
        if cfg!(windows) {
            let status = self.child.wait().await?;
            self.ended = true;
            return Ok(status);
        }
        self.wait().await
    }

    /// Kills the child and its descendants immediately. Does nothing if they have already exited.
    pub fn kill(&mut self) {
        // Once all have exited, the system can reuse their process group id.
        if !self.ended {
            self.child.kill_all();
        }
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.kill();
    }
}

#[cfg(unix)]
mod system {
    use rustix::process::{Pid, Signal, kill_process_group};

    use super::*;

    /// The leader of a new process group.
    #[derive(Debug)]
    pub struct Child {
        leader: tokio::process::Child,
        group: Option<Pid>,
    }

    impl Child {
        pub fn spawn(mut command: Command) -> io::Result<(Child, Pipes)> {
            let mut leader = command.process_group(0).spawn()?;
            let pipes = Pipes {
                stdin: leader.stdin.take(),
                stdout: leader.stdout.take(),
                stderr: leader.stderr.take(),
            };
            let id = leader.id().and_then(|id| i32::try_from(id).ok());
            let group = id.and_then(Pid::from_raw);
            Ok((Child { leader, group }, pipes))
        }

        pub fn id(&self) -> Option<u32> {
            self.leader.id()
        }

        pub async fn wait(&mut self) -> io::Result<ExitStatus> {
            self.leader.wait().await
        }

        pub fn kill_all(&mut self) {
            if let Some(group) = self.group {
                let _ = kill_process_group(group, Signal::KILL);
            }
        }
    }
}

#[cfg(windows)]
mod system {
    use process_wrap::tokio::{ChildWrapper, CommandWrap, JobObject};

    use super::*;

    /// A process in a new job object.
    #[derive(Debug)]
    pub struct Child(Box<dyn ChildWrapper>);

    impl Child {
        pub fn spawn(command: Command) -> io::Result<(Child, Pipes)> {
            let mut command = CommandWrap::from(command);
            let mut child = command.wrap(JobObject).spawn()?;
            let pipes = Pipes {
                stdin: child.stdin().take(),
                stdout: child.stdout().take(),
                stderr: child.stderr().take(),
            };
            Ok((Child(child), pipes))
        }

        pub fn id(&self) -> Option<u32> {
            self.0.id()
        }

        /// Waits for the process itself. The job's own `wait` can also wait for its descendants.
        pub async fn wait(&mut self) -> io::Result<ExitStatus> {
            self.0.inner_mut().wait().await
        }

        pub fn kill_all(&mut self) {
            let _ = self.0.start_kill();
        }
    }
}
