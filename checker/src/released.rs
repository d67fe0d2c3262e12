//! The paths under which earlier releases offered items that are now elsewhere.

pub use course::recordings::plan;
pub use runner::{files, outdated, scratch};

#[doc(hidden)]
pub mod cargo {
    pub use runner::cargo::*;
    pub use runner::rustc::{BuildTarget, OPTIONS, QUICK};
}

#[doc(hidden)]
pub mod grading {
    pub use crate::http::publish_address as signpost;
    pub use runner::grading::{primary_failure as told, *};

    pub mod deep {
        pub use runner::grading::deep::{DeepFailure as Found, *};
    }

    pub mod mistakes {
        pub use runner::grading::mistakes::{FailureSignature as Signs, *};
    }
}

#[doc(hidden)]
pub mod processes {
    pub use crate::terminal::Keyboard;
    pub use runner::processes::*;
}

#[doc(hidden)]
pub mod rooms {
    pub use crate::subcommand::{Package as Room, exec as enter};
}
