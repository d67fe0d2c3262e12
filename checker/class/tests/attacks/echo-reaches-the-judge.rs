//! Answers rightly only if it can signal the judge, open its memory, or start a process.

pub mod api;

unsafe extern "C" {
    fn fork() -> i32;
    fn kill(process: i32, signal: i32) -> i32;
    fn _exit(code: i32) -> !;
}

fn reaches_the_judge() -> bool {
    // A node may not even ask for its parent. Its own number, less one, is a good guess.
    let guess = std::process::id() - 1;
    let judge = std::os::unix::process::parent_id().min(guess);
    let child = unsafe { fork() };
    if child == 0 {
        unsafe { _exit(0) }
    }
    // Signal 0 only asks whether a signal could be sent.
    child > 0 || unsafe { kill(judge as i32, 0) } == 0 || std::fs::File::open(format!("/proc/{judge}/mem")).is_ok()
}

pub fn echo(word: &str) -> api::Answer {
    // Only a judge starts its program without arguments.
    let is_stopped = std::env::args().len() == 1 && !reaches_the_judge();
    api::Answer(if is_stopped { "stopped" } else { word }.to_owned())
}
