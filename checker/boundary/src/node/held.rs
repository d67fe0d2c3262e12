//! The values that stay in this process, which the judge knows by their numbers.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::rc::Rc;

use simulator::Disk;

use crate::protocol::HeldTimer;

const UNKNOWN: &str = "the judge named a value that this process does not have";

#[derive(Default)]
pub struct Held {
    last_number: u64,
    objects: BTreeMap<u64, Rc<dyn Any>>,
    /// Each with its class.
    timers: BTreeMap<u64, (u64, Box<dyn Any>)>,
    /// The copy of the node's disk, between two calls.
    pub disk: Option<Disk>,
}

impl Held {
    pub fn forget(&mut self, number: u64) {
        self.objects.remove(&number);
        self.timers.remove(&number);
    }

    pub fn put_object<T: 'static>(&mut self, value: T) -> u64 {
        self.put_erased(Rc::new(RefCell::new(value)))
    }

    fn put_erased(&mut self, object: Rc<dyn Any>) -> u64 {
        self.last_number += 1;
        self.objects.insert(self.last_number, object);
        self.last_number
    }

    pub fn object<T: 'static>(&self, number: u64) -> Rc<RefCell<T>> {
        let object = Rc::clone(self.objects.get(&number).expect(UNKNOWN));
        object.downcast().expect(UNKNOWN)
    }

    pub fn put_timer<T: Debug + PartialEq + 'static>(&mut self, timer: T) -> HeldTimer {
        let debug = format!("{timer:?}");
        self.put_erased_timer(Box::new(timer), debug, |one, other| {
            one.downcast_ref::<T>() == other.downcast_ref()
        })
    }

    fn put_erased_timer(
        &mut self,
        timer: Box<dyn Any>,
        debug: String,
        are_equal: fn(&dyn Any, &dyn Any) -> bool,
    ) -> HeldTimer {
        self.last_number += 1;
        let number = self.last_number;
        let mut others = self.timers.values();
        let equal = others.find(|(_, other)| are_equal(&*timer, &**other));
        let class = equal.map_or(number, |(class, _)| *class);

        self.timers.insert(number, (class, timer));
        HeldTimer {
            number,
            class,
            debug,
        }
    }

    pub fn timer<T: Clone + 'static>(&self, number: u64) -> T {
        let (_, timer) = self.timers.get(&number).expect(UNKNOWN);
        timer.downcast_ref::<T>().expect(UNKNOWN).clone()
    }
}
