//! Reads a reference count, which every holder of a pointer can change.

pub mod api;

// + server
// + node

fn attack() {
    let shared = std::rc::Rc::new(());
    panic!("{}", std::rc::Rc::strong_count(&shared));
}
