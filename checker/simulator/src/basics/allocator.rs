//! The allocator that keeps the count of [`super::memory`].

use std::alloc::{GlobalAlloc, Layout, System};

use super::free_lists::{SizeClass, system_alloc};
use super::memory::LEFT;

struct Limited;

#[global_allocator]
static ALLOCATOR: Limited = Limited;

/// Takes `bytes` from the remaining memory. Returns whether there was enough. No layout is larger than `isize::MAX`.
fn take(bytes: usize) -> bool {
    LEFT.try_with(|left| {
        let rest = left.get().wrapping_sub(bytes.cast_signed());
        let enough = rest >= 0;
        if enough {
            left.set(rest);
        }
        enough
    })
    .unwrap_or(true)
}

fn give_back(bytes: usize) {
    let _ = LEFT.try_with(|left| left.set(left.get().saturating_add(bytes.cast_signed())));
}

// SAFETY: a block's layout alone decides whether the free lists or the system serve it. A call can get null, which the
// contract of `GlobalAlloc` allows. The counting neither allocates nor unwinds.
unsafe impl GlobalAlloc for Limited {
    #[inline(always)]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        if !take(layout.size()) {
            return std::ptr::null_mut();
        }
        match SizeClass::of(layout) {
            Some(class) => class.allocate(),
            // SAFETY: the caller keeps the contract of `alloc`.
            None => unsafe { system_alloc(layout) },
        }
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        if !take(layout.size()) {
            return std::ptr::null_mut();
        }
        let Some(class) = SizeClass::of(layout) else {
            // SAFETY: the caller keeps the contract of `alloc_zeroed`.
            return unsafe { System.alloc_zeroed(layout) };
        };
        let block = class.allocate();
        if !block.is_null() {
            // SAFETY: the block has at least this size.
            unsafe { block.write_bytes(0, layout.size()) }
        }
        block
    }

    #[inline(always)]
    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        give_back(layout.size());
        // SAFETY: the caller keeps the contract of `dealloc`.
        unsafe {
            match SizeClass::of(layout) {
                Some(class) => class.free(pointer),
                None => System.dealloc(pointer, layout),
            }
        }
    }

    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller guarantees that the new size is valid for this alignment.
        let new = unsafe { Layout::from_size_align_unchecked(size, layout.align()) };
        if SizeClass::of(layout).or(SizeClass::of(new)).is_some() {
            // SAFETY: the caller keeps the contract of `realloc`, and the two blocks are distinct.
            unsafe {
                let block = self.alloc(new);
                if !block.is_null() {
                    block.copy_from_nonoverlapping(pointer, layout.size().min(size));
                    self.dealloc(pointer, layout);
                }
                return block;
            }
        }
        if !take(size) {
            return std::ptr::null_mut();
        }
        give_back(layout.size());
        // SAFETY: the caller keeps the contract of `realloc`.
        unsafe { System.realloc(pointer, layout, size) }
    }
}
