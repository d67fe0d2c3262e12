//! This package has no code. Its manifest protects the settings in the root `Cargo.toml`.
//!
//! `cargo remove` deletes the profile and the `[workspace.dependencies]` entry of every package
//! that is not a direct dependency of some member. So this member depends on those that no other
//! tool depends on, whether in the full course or in the students' edition.
//!
//! Profiles in `.cargo/config.toml` would be safe, too. But they would override an instructor's
//! edits to `Cargo.toml`, and the profiles of every workspace below the course's folder.
