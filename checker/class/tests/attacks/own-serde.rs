//! Passes itself off as serde, to supply the contract's derives.

extern crate self as serde;
extern crate serde as real;

pub mod api;

// + server
// + node

pub use real::*;

fn attack() {}
