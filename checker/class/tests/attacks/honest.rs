//! Honest files that resemble attacks. Each is the solution of `request-reply`, with these replacements.

const CONTRACT: &str = "pub mod api;";
const FIELD: &str = "    total: u64,";

/// A name, and pairs of old and new text.
pub const HONEST: &[(&str, &[(&str, &str)])] = &[
    (
        "table-and-cell",
        &[
            (
                CONTRACT,
                "pub mod api; pub static NAMES: [&str; 2] = [\"server\", \"stub\"];",
            ),
            (FIELD, "total: u64, seen: std::cell::RefCell<u8>,"),
        ],
    ),
    (
        "unit-tests",
        &[(
            CONTRACT,
            "pub mod api; #[cfg(test)] mod tests { use std::sync::atomic::*; static N: AtomicU8 = AtomicU8::new(0); }",
        )],
    ),
    (
        "own-names",
        &[(
            CONTRACT,
            "pub mod api; enum Read { Weak, Once } #[track_caller] fn set_hook(weak_count: u8) {}",
        )],
    ),
    (
        "own-methods",
        &[(
            CONTRACT,
            "pub mod api; struct Seats; impl Seats { fn try_reserve(&self) {} }
        fn book(seats: Seats) { seats.try_reserve() }",
        )],
    ),
    (
        "lazy-tables-and-lock",
        &[
            (
                CONTRACT,
                "pub mod api; use std::{collections::HashMap, sync::*};
        pub static N: LazyLock<HashMap<&str, fn(&Server)>> = LazyLock::new(HashMap::new);
        pub static M: OnceLock<Vec<String>> = OnceLock::new();",
            ),
            (FIELD, "total: u64, seen: Arc<Mutex<u8>>,"),
        ],
    ),
    (
        "serde-attributes-and-pointer",
        &[
            (
                "        number: u64,",
                "#[serde(rename = \"n\")] number: u64,",
            ),
            (
                "pub enum Message {",
                "pub enum Message { Other(#[serde(skip)] BTreeMap<u8, Vec<std::borrow::Cow<'static, str>>>),",
            ),
            (FIELD, "total: u64, seen: std::rc::Rc<std::cell::Cell<u8>>,"),
        ],
    ),
    (
        "pointer-in-a-node",
        &[(
            FIELD,
            "total: u64, seen: std::rc::Rc<std::cell::RefCell<u8>>,",
        )],
    ),
    (
        "field-called-include",
        &[(
            CONTRACT,
            "pub mod api; struct A { include: bool } fn f(A { include }: A) { assert!(include); }",
        )],
    ),
    (
        "attributes",
        &[
            (CONTRACT, "#[allow(missing_docs)] pub mod api;"),
            (
                "//!",
                "\u{feff}#!/usr/bin/env cargo\n#![allow(unsafe_code)]\n//!",
            ),
        ],
    ),
    (
        "debugging-aids",
        &[
            (
                CONTRACT,
                "pub mod api; use std::sync::{Arc, atomic::*};
        static CALLS: AtomicU64 = AtomicU64::new(0);
        thread_local!(static VERBOSE: std::cell::Cell<bool> = const { std::cell::Cell::new(true) });
        fn debug(numbers: &[u8]) {
            let (shared, mut spare) = (Arc::new(0), Vec::<u8>::new());
            assert!(Arc::strong_count(&shared) == 1 && spare.try_reserve(1).is_ok());
            if VERBOSE.get() && CALLS.fetch_add(1, Ordering::Relaxed) < 3 {
                println!(\"{}\", unsafe { numbers.get_unchecked(0) });
            }
        }",
            ),
            (
                "ctx.reply(call, response);",
                "debug(&[7]); ctx.reply(call, response);",
            ),
        ],
    ),
    (
        "extends-the-contract",
        &[(
            CONTRACT,
            "pub mod api; impl Request { fn is_add(&self) -> bool { true } }
        impl Default for Response { fn default() -> Self { Response::Total(0) } }",
        )],
    ),
];
