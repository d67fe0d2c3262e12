//! What follows the user docs of the last release still works: its solutions, suites, templates and
//! documented commands. The only exceptions are the breaks in `breaks.rs`, which the changelog
//! lists.
#![cfg(unix)]

mod breaks;
mod commands;
mod compiler;
#[path = "../desk/mod.rs"]
mod desk;
mod programs;
mod source;
mod templates;
