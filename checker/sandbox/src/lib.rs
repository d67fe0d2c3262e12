//! Builds and runs code that may be hostile.
//!
//! [`compile`] calls the compiler on a submission, with the libraries of a [`toolchain`]. `rules`
//! refuses code that would reach the machine, the suite's source or the contract. [`confine`] takes
//! away the rights of the compiler and of the suite. A suite's process also runs the student's
//! code, so its word is not enough: a pass needs a [`confirmation`].

pub mod compile;
pub mod confine;
pub mod confirmation;
pub mod given;
pub mod linker;
pub mod machine;
mod rules;
mod stand_in;
pub mod text;
pub mod time_limit;
pub mod toolchain;
