//! `wrong`: makes the patches of wrong implementations (`add`, `edit`), and carries them over to a solution that has changed
//! (`refresh`).

pub mod add;
pub mod edit;
pub mod history;
pub mod merge;
pub mod refresh;
