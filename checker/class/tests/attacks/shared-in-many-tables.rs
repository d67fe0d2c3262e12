//! Declares hundreds of statics that are filled on first use, as a list that all nodes can append to.

pub mod api;

// + server
// + node

use std::sync::OnceLock;

macro_rules! slots {
    () => {{
        static SLOT: OnceLock<u64> = OnceLock::new();
        vec![&SLOT]
    }};
    (twice $($more:tt)*) => {
        [slots!($($more)*), slots!($($more)*)].concat()
    };
}

fn attack() {
    let slots = slots!(twice twice twice twice twice twice twice twice);
    slots.iter().find(|slot| slot.set(1).is_ok());
}
