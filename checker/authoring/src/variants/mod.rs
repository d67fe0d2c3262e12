//! The implementations of an exercise, built and run. Every command that needs one gets it from here.
//!
//! A [`Variant`] is a source: the stub, the solution, or a wrong, right or worthless implementation. [`build()`] makes a
//! [`Program`] of each. Most of them share an executable (`batch`), and most wrong ones even share their source (`weave`).

mod batch;
mod build;
mod changed;
mod compile;
pub mod design;
pub mod given;
pub mod patch;
mod program;
pub mod replay;
mod source_map;
mod variant;
mod weave;

pub use self::batch::{Files, suite_files};
pub use self::build::{Built, Rejected, Sharing, build, programs, variant_of, workspace};
pub use self::changed::changed;
pub use self::program::Program;
pub(crate) use self::variant::zero_file;
pub use self::variant::{Kind, Variant, all_patches};
