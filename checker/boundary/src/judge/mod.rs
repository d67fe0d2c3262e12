//! The judge's side: what a stand-in is made of.

mod call;
mod launch;
mod object;
mod process;
mod reply;

pub use self::call::Call;
pub use self::object::{Object, Timer};
pub use self::reply::Reply;

/// Makes this process a judge. Call it before the scenario begins.
pub fn become_judge() {
    simulator::remote::become_judge();
    #[cfg(target_os = "linux")]
    stay_on_this_processor();
}

/// The judge and its nodes, which inherit this, never run at the same time. Waking a process on
/// another processor would take longer than most callbacks.
#[cfg(target_os = "linux")]
fn stay_on_this_processor() {
    // SAFETY: the set is plain data, in which the index is checked. A failure only costs time.
    unsafe {
        if let Ok(processor) = usize::try_from(libc::sched_getcpu())
            && processor < libc::CPU_SETSIZE as usize
        {
            let mut set: libc::cpu_set_t = std::mem::zeroed();
            libc::CPU_SET(processor, &mut set);
            libc::sched_setaffinity(0, size_of_val(&set), &set);
        }
    }
}
