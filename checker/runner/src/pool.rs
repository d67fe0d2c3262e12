//! A pool of threads that works through a list.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use course::error::Result;
use formats::order::OrderBy;

/// The number of processors, or one if the system does not say.
pub fn processors() -> NonZero<usize> {
    thread::available_parallelism().unwrap_or(NonZero::<usize>::MIN)
}

/// Like [`map_on`], with one thread per processor.
///
/// # Errors
/// The first error of `work`.
pub fn map<'i, I: Sync, T: Send>(
    items: &'i [I],
    work: impl Fn(&'i I) -> Result<T> + Sync,
) -> Result<Vec<T>> {
    map_on(processors(), items, work)
}

/// Calls `work` for every item, on this many threads. The results are in the order of the items.
///
/// # Errors
/// The first error of `work`. Items that have not started by then are skipped.
pub fn map_on<'i, I: Sync, T: Send>(
    threads: NonZero<usize>,
    items: &'i [I],
    work: impl Fn(&'i I) -> Result<T> + Sync,
) -> Result<Vec<T>> {
    let next = AtomicUsize::new(0);
    let worker = || {
        let mut done = Vec::new();
        loop {
            let index = next.fetch_add(1, Ordering::Relaxed);
            let Some(item) = items.get(index) else {
                return done;
            };
            let result = work(item);
            if result.is_err() {
                next.store(items.len(), Ordering::Relaxed);
            }
            done.push((index, result));
        }
    };
    let mut done: Vec<(usize, Result<T>)> = thread::scope(|scope| {
        let threads: Vec<_> = (0..threads.get()).map(|_| scope.spawn(worker)).collect();
        let results = threads.into_iter().map(|thread| thread.join());
        results
            .flat_map(|done| done.unwrap_or_else(|panic| resume_unwind(panic)))
            .collect()
    });
    done.order_by_key(|(index, _)| *index);
    done.into_iter().map(|(_, result)| result).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use course::error::Error;

    use super::*;

    #[test]
    fn results_keep_the_order_of_the_items() {
        // Each thread gets one item of every pair.
        let pair = Barrier::new(2);
        let doubled = map_on(NonZero::new(2).unwrap(), &[1, 2, 3, 4], |item| {
            pair.wait();
            Ok(2 * item)
        });
        assert_eq!(doubled.unwrap(), [2, 4, 6, 8]);
    }

    #[test]
    fn no_item_starts_after_an_error() {
        let result: Result<Vec<()>> = map_on(NonZero::<usize>::MIN, &[1, 2], |item| {
            assert_eq!(*item, 1);
            Err(Error::Interrupted)
        });
        assert!(matches!(result, Err(Error::Interrupted)));
    }
}
