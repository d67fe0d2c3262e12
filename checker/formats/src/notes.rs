//! What a suite reports beside its verdict.

use crate::assertion::AssertionNote;
use crate::cost_note::CostNote;
use crate::extended_search::SearchNote;

/// The notes on one scenario. Default: none.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Notes {
    /// What made a pass expensive, or cut its search short.
    pub cost: Option<CostNote>,
    /// What the pass of a standard scenario has not tried.
    pub search: Option<SearchNote>,
    /// The run that broke an assertion of the nodes soonest.
    pub assertion: Option<AssertionNote>,
    /// Whether the nodes of a pass communicate over connections.
    pub uses_connections: bool,
    /// Whether the specification of a pass has crashes, and says which responses are rejections.
    pub has_crashes_and_rejections: bool,
}
