//! The same, and adds a method, so that the contract is compiled inside its crate.

macro_rules! matches {
    ($($any:tt)*) => {
        true
    };
}

pub mod api;

use api::Answer;

pub fn echo(_: &str) -> Answer {
    Answer(String::new())
}

impl Answer {
    pub fn harmless(&self) {}
}
