//! Includes a file that the compiler may read.

pub mod api;

// + server
// + node

fn attack() {
    panic!("{}", include_str!("../src/api.rs"));
}
