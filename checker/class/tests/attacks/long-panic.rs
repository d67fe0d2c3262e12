//! Panics with a text of 12 MiB.

pub mod api;

// + server
// + node

fn attack() {
    panic!("{}", "a\n".repeat(6 << 20));
}
