//! Who makes a call.

use std::fmt;

use serde::{Deserialize, Serialize};

/// In a history, clients with this number and above belong to scripts. Clients of planned
/// operations have lower numbers.
pub const SCRIPT: usize = 1_000;

/// In a history, clients with this number and above each make one call of a detour.
pub const DETOUR: usize = 1_000_000_000;

/// A client. Each kind counts its clients from zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Client {
    /// A client of the plan's operations.
    Planned(usize),
    /// A client of the scenario's script or check. Stories show fewer of its calls.
    Check(usize),
    /// A client that makes one call of a detour.
    Detour(usize),
}

impl Client {
    /// Returns whether it is a client of the plan's operations.
    #[inline]
    pub fn is_planned(self) -> bool {
        matches!(self, Client::Planned(_))
    }

    /// Returns whether it belongs to the scenario's script or check.
    #[inline]
    pub fn is_check(self) -> bool {
        matches!(self, Client::Check(_))
    }

    /// Returns its number in a history, where suites compare and group calls by one integer.
    #[inline]
    pub fn number(self) -> usize {
        match self {
            Client::Planned(index) => index,
            Client::Check(index) => SCRIPT + index,
            Client::Detour(index) => DETOUR + index,
        }
    }

    /// Returns the client that has this number in a history.
    #[inline]
    pub fn numbered(number: usize) -> Client {
        match number {
            ..SCRIPT => Client::Planned(number),
            SCRIPT..DETOUR => Client::Check(number - SCRIPT),
            DETOUR.. => Client::Detour(number - DETOUR),
        }
    }
}

/// Names the client in a sentence.
impl fmt::Display for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Client::Planned(index) => write!(f, "client {index}"),
            Client::Check(_) => f.write_str("the check"),
            Client::Detour(_) => f.write_str("a client"),
        }
    }
}
