//! What a node states in an assertion, without its types.

use std::any::Any;
use std::fmt::Debug;
use std::panic::Location;

/// A run that has to keep this many statements checks no more, so that assertions cannot take a
/// program over its memory limit.
pub(crate) const MOST_STATEMENTS: usize = 100_000;

/// The statements of a node's running callback. By default, none are kept.
#[derive(Default)]
pub(crate) struct Statements {
    pub are_kept: bool,
    /// Only the run of a story pays for `Debug` texts.
    pub have_texts: bool,
    pub list: Vec<Statement>,
}

pub(crate) struct Statement {
    pub claim: Claim,
    pub name: &'static str,
    /// A hash that is equal for the statements that must be compared.
    pub subject: u64,
    pub texts: Option<Box<Texts>>,
    pub location: &'static Location<'static>,
    /// How many actions of its callback came before it.
    pub actions: usize,
}

#[derive(Clone, Default)]
pub(crate) struct Texts {
    pub key: String,
    pub value: String,
}

pub(crate) enum Claim {
    /// The hash of the value.
    Agreed(u64),
    Monotonic(Box<dyn Ordered>),
    Fact,
    Quorum(usize),
    /// A condition that did not hold. One that holds is not stated.
    False,
}

/// `PartialOrd` without the type.
pub(crate) trait Ordered: Any + Debug {
    fn is_at_least(&self, other: &dyn Any) -> bool;
}

impl<V: PartialOrd + Debug + 'static> Ordered for V {
    fn is_at_least(&self, other: &dyn Any) -> bool {
        other.downcast_ref::<V>().is_none_or(|other| self >= other)
    }
}
