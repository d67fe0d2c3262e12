//! Optimizes the simulator, in the foreground or in the background, and in one checker at a time.
//!
//! Watch mode does this in the background, after the first quick build. `run` at a terminal does it
//! only when a quick build is not enough, and in a script, before the second grading. Other
//! commands do it before they start.

use std::cell::RefCell;
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use tokio::sync::oneshot;
use tokio::time::sleep;
use toml_edit::DocumentMut;

use super::wrapper;
use crate::cargo::Activity;
use crate::grading::event::Event;
use crate::processes::block_on;

/// The lock only avoids duplicate work, so a file system without locks does no harm.
const LOCK_FILE: &str = "target/faultline/optimizer.lock";

/// How long cargo may hold its lock to start the background build. That takes a moment, unless it
/// must compile a dependency first. The next quick build then tries again.
const BACKGROUND_START_LIMIT: Duration = Duration::from_secs(5);

const POLL_INTERVAL: Duration = Duration::from_millis(50);

const WAITING: &str = "Waiting for the optimized simulator. Later runs will be faster.";

/// Whether this process has a [`Claim`].
static IS_CLAIMED: AtomicBool = AtomicBool::new(false);

/// Optimizes the simulator on a thread of its own. Dropping it kills the compiler.
#[derive(Debug)]
pub struct Optimizer {
    root: PathBuf,
    /// Dropping the sender ends the thread.
    worker: RefCell<Option<(oneshot::Sender<()>, JoinHandle<()>)>>,
}

impl Optimizer {
    /// For the course in `root`. It does nothing until it is started.
    pub fn new(root: &Path) -> Optimizer {
        Optimizer {
            root: root.to_owned(),
            worker: RefCell::default(),
        }
    }

    /// Begins, unless the simulator is already being optimized.
    pub fn start(&self) {
        if !can_optimize(&self.root) {
            return;
        }
        let Some(claim) = Claim::take(&self.root) else {
            return;
        };

        let (root, (wanted, dropped)) = (self.root.clone(), oneshot::channel());
        let thread = thread::Builder::new().spawn(move || {
            let _ = block_on(async {
                tokio::select! {
                    _ = wrapper::compile_simulator(&root, BACKGROUND_START_LIMIT) => {}
                    _ = dropped => {}
                }
            });
            drop(claim);
        });
        self.worker.replace(thread.ok().map(|it| (wanted, it)));
    }
}

impl Drop for Optimizer {
    fn drop(&mut self) {
        if let Some((wanted, thread)) = self.worker.take() {
            drop(wanted);
            let _ = thread.join();
        }
    }
}

/// Optimizes the simulator, or waits for the checker that is doing so.
pub async fn optimize(root: &Path, on_event: &dyn Fn(Event)) {
    wait(root, on_event).await;
    if !can_optimize(root) {
        return;
    }

    let _claim = loop {
        match Claim::take(root) {
            Some(claim) => break claim,
            None => sleep(POLL_INTERVAL).await,
        }
    };
    wrapper::compile_simulator(root, Duration::MAX).await;
}

/// Returns when no checker is optimizing the simulator.
pub async fn wait(root: &Path, on_event: &dyn Fn(Event)) {
    if is_running(root) {
        on_event(Event::Cargo(Activity::Other(WAITING.to_owned())));
    }
    while is_running(root) {
        sleep(POLL_INTERVAL).await;
    }
}

/// Whether this or another checker is optimizing the simulator.
pub fn is_running(root: &Path) -> bool {
    let is_locked = |file: File| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock));
    IS_CLAIMED.load(Ordering::Acquire) || File::open(root.join(LOCK_FILE)).is_ok_and(is_locked)
}

/// Whether the course's profile asks for an optimized simulator.
pub fn is_configured(root: &Path) -> bool {
    let level = || {
        let text = fs::read_to_string(root.join("Cargo.toml")).ok()?;
        let manifest: DocumentMut = text.parse().ok()?;
        let packages = manifest.get("profile")?.get("dev")?.get("package")?;
        packages.get("simulator")?.get("opt-level")?.as_integer()
    };
    level().is_some_and(|level| level > 0)
}

fn can_optimize(root: &Path) -> bool {
    wrapper::is_available() && is_configured(root)
}

/// Tells other builds that the simulator is being optimized, until it is dropped.
struct Claim {
    lock: Option<File>,
}

impl Claim {
    /// `None` if there is another one.
    fn take(root: &Path) -> Option<Claim> {
        if IS_CLAIMED.swap(true, Ordering::AcqRel) {
            return None;
        }

        let path = root.join(LOCK_FILE);
        let _ = path.parent().map(fs::create_dir_all);
        let claim = Claim {
            lock: File::create(path).ok(),
        };
        match claim.lock.as_ref().map(File::try_lock) {
            Some(Err(TryLockError::WouldBlock)) => None,
            _ => Some(claim),
        }
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.lock = None;
        IS_CLAIMED.store(false, Ordering::Release);
    }
}
