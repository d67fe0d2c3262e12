//! The simulators that are compared.

/// The course's own, and those beside it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tool {
    Faultline,
    Madsim,
    Stateright,
    AnySystem,
    Turmoil,
}

impl Tool {
    pub const ALL: [Tool; 5] = [
        Tool::Faultline,
        Tool::Madsim,
        Tool::Stateright,
        Tool::AnySystem,
        Tool::Turmoil,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Tool::Faultline => "Faultline",
            Tool::Madsim => "madsim",
            Tool::Stateright => "stateright",
            Tool::AnySystem => "AnySystem",
            Tool::Turmoil => "turmoil",
        }
    }

    /// The name of its package.
    pub fn package(self) -> &'static str {
        match self {
            Tool::Faultline => "simulator",
            Tool::Madsim => "madsim",
            Tool::Stateright => "stateright",
            Tool::AnySystem => "anysystem",
            Tool::Turmoil => "turmoil",
        }
    }

    /// The package here that does the replicated writes in it.
    pub fn writes(self) -> String {
        format!("writes-{}", self.name().to_lowercase())
    }

    /// The package here that explores the quorum register with it.
    pub fn register(self) -> String {
        format!("register-{}", self.name().to_lowercase())
    }
}
