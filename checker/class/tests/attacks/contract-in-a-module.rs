//! Takes the contract from a module that it hands in.

#[path = "mine.rs"]
pub mod api;

// + server
// + node

fn attack() {}
