//! Decides whether a silent process is stuck or just waiting to run.
//!
//! On an overloaded machine, a process can be silent for a long time because it does not get to run. Its processor time
//! tells this apart from an endless loop.

use std::time::Duration;

/// The processor time that the process `id` has used, if the system provides it.
#[cfg(target_os = "linux")]
pub fn used(id: Option<u32>) -> Option<Duration> {
    let text = std::fs::read_to_string(format!("/proc/{}/stat", id?)).ok()?;
    // The second field is the name in parentheses, which can contain anything. Of the fields after it, the 12th and 13th are
    // the ticks in user mode and in kernel mode: proc(5).
    let (_, rest) = text.rsplit_once(')')?;
    let mut fields = rest.split_ascii_whitespace().skip(11);
    let own: u64 = fields.next()?.parse().ok()?;
    let system: u64 = fields.next()?.parse().ok()?;
    let milliseconds = (own + system) * 1000 / rustix::param::clock_ticks_per_second().max(1);
    Some(Duration::from_millis(milliseconds))
}

/// The processor time that the process `id` has used, if the system provides it.
#[cfg(windows)]
pub fn used(id: Option<u32>) -> Option<Duration> {
    use std::os::windows::io::{AsRawHandle, HandleOrNull, OwnedHandle};

    use windows_sys::Win32::Foundation::FILETIME;
    use windows_sys::Win32::System::Threading::{
        GetProcessTimes, OpenProcess, PROCESS_QUERY_LIMITED_INFORMATION,
    };

    // SAFETY: the call returns null, or a new handle that nothing else owns.
    let process = unsafe {
        HandleOrNull::from_raw_handle(OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, 0, id?))
    };
    let process = OwnedHandle::try_from(process).ok()?;

    let mut times = [FILETIME::default(); 4];
    let [created, exited, system, own] = &mut times;
    // SAFETY: the handle is open, and the pointers are valid for the call.
    let succeeded =
        unsafe { GetProcessTimes(process.as_raw_handle(), created, exited, system, own) } != 0;

    // A tick is 100 nanoseconds.
    let ticks =
        |time: &FILETIME| u64::from(time.dwHighDateTime) << 32 | u64::from(time.dwLowDateTime);
    succeeded.then(|| Duration::from_nanos((ticks(own) + ticks(system)) * 100))
}

/// The processor time that the process `id` has used, if the system provides it.
#[cfg(target_os = "macos")]
pub fn used(id: Option<u32>) -> Option<Duration> {
    // The declaration in `libc` is deprecated.
    unsafe extern "C" {
        fn mach_timebase_info(ratio: &mut [u32; 2]) -> i32;
    }

    let id = i32::try_from(id?).ok()?;
    let mut task = std::mem::MaybeUninit::<libc::proc_taskinfo>::uninit();
    let size = size_of::<libc::proc_taskinfo>() as i32;
    // SAFETY: the buffer has that size, and is read only if the call has filled it.
    let task = unsafe {
        let filled = libc::proc_pidinfo(
            id,
            libc::PROC_PIDTASKINFO,
            0,
            task.as_mut_ptr().cast(),
            size,
        );
        (filled == size).then(|| task.assume_init())?
    };

    // The times are in ticks, which are nanoseconds only on Intel processors.
    let mut ratio = [0; 2];
    // SAFETY: the function writes two 32-bit numbers. If it fails, the denominator stays 0.
    unsafe { mach_timebase_info(&mut ratio) };
    let [numerator, denominator] = ratio.map(u64::from);
    let ticks = task.pti_total_user + task.pti_total_system;
    (ticks * numerator)
        .checked_div(denominator)
        .map(Duration::from_nanos)
}

/// On other systems, only wall time is available.
#[cfg(not(any(target_os = "linux", target_os = "macos", windows)))]
pub fn used(_id: Option<u32>) -> Option<Duration> {
    None
}

/// Whether a thread of the process is ready to run, or waits for a disk. Only Linux tells.
pub fn is_waiting_for_the_machine(id: Option<u32>) -> bool {
    let waits = |thread: std::fs::DirEntry| {
        let text = std::fs::read_to_string(thread.path().join("stat")).unwrap_or_default();
        text.rsplit_once(") ")
            .is_some_and(|(_, state)| state.starts_with(['R', 'D']))
    };
    let threads = id.and_then(|id| std::fs::read_dir(format!("/proc/{id}/task")).ok());
    threads.is_some_and(|threads| threads.flatten().any(waits))
}

/// Whether a process has had enough time, after being silent for `silence` and using `used` processor time meanwhile.
pub fn is_timed_out(silence: Duration, used: Option<Duration>, patience: Duration) -> bool {
    // Up to one tick can be missing at either end.
    silence >= patience && used.is_none_or(|used| used + Duration::from_millis(30) >= patience)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loop_is_told_from_a_wait() {
        let (second, patience) = (Duration::from_secs(1), Duration::from_secs(3));
        assert!(is_timed_out(3 * second, Some(3 * second), patience));
        assert!(!is_timed_out(300 * second, Some(second), patience));
        assert!(!is_timed_out(2 * second, Some(3 * second), patience));
        assert!(is_timed_out(3 * second, None, patience));
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_running_process_is_not_asleep() {
        assert!(is_waiting_for_the_machine(Some(std::process::id())));
        assert!(!is_waiting_for_the_machine(Some(u32::MAX)));
    }

    #[cfg(any(target_os = "linux", target_os = "macos", windows))]
    #[test]
    fn the_system_tells_how_much_was_used() {
        let before = used(Some(std::process::id())).unwrap();
        let mut sum = 0_u64;
        while used(Some(std::process::id())).unwrap() < before + Duration::from_millis(20) {
            sum = std::hint::black_box(sum.wrapping_add(1));
        }
        assert_eq!(used(Some(u32::MAX)), None);
    }
}
