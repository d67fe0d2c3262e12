//! Carries calls between a judge and the processes that run submitted code.
//!
//! A judge is an exercise's suite, linked against a *stand-in* for the student's crate. Each of the
//! stand-in's functions makes a [`judge::Call`]. The student's crate is linked into another program,
//! which [serves](node::serve) these calls. The package `class` generates the code on both sides.
//!
//! **The judge trusts nothing that it reads.** It limits the size, the depth and the time of a
//! response, and applies every effect through the methods that a node has at home.

#![cfg(unix)]

pub mod judge;
mod message;
pub mod node;
mod protocol;
mod wire;

pub use message::Message;
