//! Finds out how much memory the other nodes have left.

pub mod api;

// + server
// + node

fn attack() {
    let fits = |bytes: &usize| Vec::<u8>::new().try_reserve_exact(*bytes).is_ok();
    panic!("{:?}", (0..40).map(|power| 1 << power).rfind(fits));
}
