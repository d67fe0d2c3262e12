//! Keeps the small blocks that a scenario frees, and hands them out again. Every run allocates much the same as the one
//! before, and the system's allocator would take a quarter of the time.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::mem::ManuallyDrop;
use std::ptr;

/// The alignment of small blocks, and the step between their sizes.
const STEP: usize = 8;
/// The size of the largest small block.
const LARGEST: usize = 1024;
/// How many bytes each list keeps at most.
const CAPACITY: usize = 256 << 10;

/// The free blocks of one size, as a stack. A linked list would have to read each block, which often misses the cache.
struct FreeList {
    /// An array with room for `capacity` pointers, of which the first `length` are set.
    blocks: Cell<*mut *mut u8>,
    length: Cell<usize>,
    capacity: Cell<usize>,
}

impl FreeList {
    const fn new() -> FreeList {
        FreeList {
            blocks: Cell::new(ptr::dangling_mut()),
            length: Cell::new(0),
            capacity: Cell::new(0),
        }
    }
}

thread_local! {
    // Without a destructor, because registering one can allocate.
    static LISTS: [FreeList; LARGEST / STEP] = const { [const { FreeList::new() }; LARGEST / STEP] };
}

/// The size of a small block, as the index of its list.
#[derive(Clone, Copy)]
pub(super) struct SizeClass(usize);

impl SizeClass {
    /// Returns `None` if a block with this layout is not small.
    #[inline]
    pub fn of(layout: Layout) -> Option<SizeClass> {
        let index = layout.size().wrapping_sub(1) / STEP;
        (index < LARGEST / STEP && layout.align() <= STEP).then_some(SizeClass(index))
    }

    #[inline]
    fn layout(self) -> Layout {
        // SAFETY: `STEP` is a power of two, and the size is at most `LARGEST`.
        unsafe { Layout::from_size_align_unchecked((self.0 + 1) * STEP, STEP) }
    }

    /// Unlike `with`, `try_with` is inlined across codegen units. It cannot fail, because the lists have no destructor.
    #[inline]
    fn with_list<T: Default>(self, action: impl FnOnce(&FreeList) -> T) -> T {
        LISTS
            .try_with(|lists| action(&lists[self.0]))
            .unwrap_or_default()
    }

    #[inline]
    fn pop(self) -> Option<*mut u8> {
        self.with_list(|list| {
            let last = list.length.get().checked_sub(1)?;
            list.length.set(last);
            // SAFETY: this element is set.
            Some(unsafe { list.blocks.get().add(last).read() })
        })
    }

    /// Returns a block, or null if the system has no memory.
    #[inline]
    pub fn allocate(self) -> *mut u8 {
        // SAFETY: the size is not zero.
        self.pop()
            .unwrap_or_else(|| unsafe { system_alloc(self.layout()) })
    }

    /// Takes a block back.
    ///
    /// # Safety
    /// It must come from [`SizeClass::allocate`] of this class, on any thread, and must not be used again.
    #[inline]
    pub unsafe fn free(self, block: *mut u8) {
        self.with_list(|list| {
            let length = list.length.get();
            if length < list.capacity.get() {
                list.length.set(length + 1);
                // SAFETY: the array has room for this element.
                unsafe { list.blocks.get().add(length).write(block) }
            } else {
                // SAFETY: the system allocated the block with this layout.
                unsafe { System.dealloc(block, self.layout()) }
            }
        });
    }
}

/// Allocates from the system. Inlined, this would make every allocation save registers.
///
/// # Safety
/// The size must not be zero.
#[cold]
#[inline(never)]
pub(super) unsafe fn system_alloc(layout: Layout) -> *mut u8 {
    // SAFETY: the size is not zero.
    unsafe { System.alloc(layout) }
}

/// While this exists, its thread keeps freed blocks. Other threads keep none, so they leak none when they end.
pub(crate) struct BlockReuse(());

impl BlockReuse {
    pub fn start() -> BlockReuse {
        reset(CAPACITY);
        BlockReuse(())
    }
}

impl Drop for BlockReuse {
    fn drop(&mut self) {
        reset(0);
    }
}

/// Empties every list, and gives it room for this many bytes.
fn reset(bytes: usize) {
    for class in (0..LARGEST / STEP).map(SizeClass) {
        let mut array = ManuallyDrop::new(Vec::with_capacity(bytes / class.layout().size()));
        // SAFETY: these are the parts of an empty vector, or of the one that the last call left here.
        let blocks = class.with_list(|list| unsafe {
            Vec::from_raw_parts(
                list.blocks.replace(array.as_mut_ptr()),
                list.length.take(),
                list.capacity.replace(array.capacity()),
            )
        });
        for block in blocks {
            // SAFETY: the system allocated the block with this layout, and nothing uses it.
            unsafe { System.dealloc(block, class.layout()) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Random;
    use crate::basics::memory;

    #[test]
    fn a_list_is_bounded_and_keeps_nothing_outside_a_scenario() {
        let class = SizeClass::of(Layout::new::<[u8; LARGEST]>()).unwrap();
        let churn = || drop(vec![vec![1_u8; LARGEST]; 1_000]);
        let reuse = BlockReuse::start();
        churn();
        let kept: Vec<_> = (0..1_000).map(|_| class.pop()).collect();
        assert_eq!(kept.iter().flatten().count(), CAPACITY / LARGEST);
        for block in kept.into_iter().flatten() {
            // SAFETY: it was just taken from this list.
            unsafe { class.free(block) }
        }
        drop(reuse);
        churn();
        assert_eq!(class.pop(), None);
    }

    #[test]
    fn reused_blocks_keep_their_contents_and_count_by_the_byte() {
        let _reuse = BlockReuse::start();
        let mut random = Random::from_seed(1);
        let mut blocks = vec![Vec::<u8>::new(); 50];
        memory::limit(1 << 30);
        for _ in 0..5_000 {
            let (index, size) = (random.below(50) as u8, random.below(1_300) as usize);
            let block = &mut blocks[usize::from(index)];
            assert!(block.iter().all(|byte| *byte == index));
            if random.chance(0.3) {
                *block = vec![0; size];
                assert!(block.iter().all(|byte| *byte == 0));
                block.fill(index);
            } else {
                block.resize(size, index);
                block.shrink_to_fit();
            }
        }
        let held: usize = blocks.iter().map(Vec::capacity).sum();
        assert_eq!((1 << 30) - memory::left(), held);
    }

    #[test]
    fn a_block_with_a_larger_alignment_is_left_to_the_system() {
        assert!(SizeClass::of(Layout::from_size_align(64, 16).unwrap()).is_none());
    }
}
