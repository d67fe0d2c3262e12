//! The judge's handles to values that stay in a student's process.

use std::any::Any;
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use super::process::Process;
use crate::protocol::HeldTimer;

/// The number of a value. When it is dropped, the next call tells the process.
struct Lease {
    number: u64,
    dropped: Rc<RefCell<Vec<u64>>>,
}

impl Lease {
    fn new(process: &Process, number: u64) -> Lease {
        let dropped = Rc::clone(&process.dropped);
        Lease { number, dropped }
    }

    fn is_from(&self, process: &Process) -> bool {
        Rc::ptr_eq(&self.dropped, &process.dropped)
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        self.dropped.borrow_mut().push(self.number);
    }
}

/// A value of a student's type, such as a node. Its process ends with the last of its objects.
pub struct Object {
    lease: Lease,
    pub(super) process: Rc<Process>,
    kept: RefCell<Vec<Rc<dyn Any>>>,
}

impl Object {
    pub(super) fn new(process: Rc<Process>, number: u64) -> Object {
        Object {
            lease: Lease::new(&process, number),
            process,
            kept: RefCell::default(),
        }
    }

    pub(super) fn number(&self) -> u64 {
        self.lease.number
    }

    pub(super) fn number_in(&self, process: &Process) -> Option<u64> {
        self.lease.is_from(process).then_some(self.lease.number)
    }

    /// Keeps the copy of what a method has returned by reference.
    pub fn keep<T: 'static>(&self, value: T) -> &T {
        let value = Rc::new(value);
        let address = Rc::as_ptr(&value);
        self.kept.borrow_mut().push(value);
        // SAFETY: nothing leaves the list before `self` is dropped, and an `Rc`'s value never moves.
        unsafe { &*address }
    }
}

/// Stands in for a student's timer. It does not keep its process alive, so a crash ends that.
#[derive(Clone)]
pub struct Timer(Rc<TimerParts>);

struct TimerParts {
    lease: Lease,
    class: u64,
    debug: String,
}

impl Timer {
    pub(super) fn new(process: &Process, held: HeldTimer) -> Timer {
        Timer(Rc::new(TimerParts {
            lease: Lease::new(process, held.number),
            class: held.class,
            debug: held.debug,
        }))
    }

    pub(super) fn number_in(&self, process: &Process) -> Option<u64> {
        let lease = &self.0.lease;
        lease.is_from(process).then_some(lease.number)
    }
}

impl PartialEq for Timer {
    fn eq(&self, other: &Timer) -> bool {
        let (one, other) = (&self.0, &other.0);
        one.class == other.class && Rc::ptr_eq(&one.lease.dropped, &other.lease.dropped)
    }
}

impl fmt::Debug for Timer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.debug)
    }
}
