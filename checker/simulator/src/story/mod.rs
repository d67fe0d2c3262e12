//! The words and tables in which a failure is told. Diagrams are drawn by [`crate::diagram`].

pub(crate) mod events;
pub(crate) mod fault_list;
pub(crate) mod table;
pub(crate) mod words;
