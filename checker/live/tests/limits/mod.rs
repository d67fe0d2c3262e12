//! Large values and stores: first a warning, and much later an error.

use std::fs;
use std::path::Path;

use crate::support::{Run, root};
use crate::{STORE, solution, solution_file, with_code};

#[test]
fn large_values_and_stores_survive_a_restart_and_cause_one_warning() {
    let mut run = Run::start(&mut solution(STORE));
    let mut ask = run.client();
    let sizes = [1_000; 2_000]
        .into_iter()
        .chain([20_000, 100_000, 1_000_000, 1 << 20]);
    let pairs: Vec<_> = sizes
        .enumerate()
        .map(|(key, size)| (key.to_string(), format!("{key:04}").repeat(size / 4)))
        .collect();
    for (key, value) in &pairs {
        assert_eq!(ask(&["SET", key, value]), "+OK", "{key}");
    }
    let refusal = ask(&["SET", "0", &"v".repeat((1 << 20) + 1)]);
    assert!(
        refusal.contains("a key or value can have at most 1 MiB"),
        "{refusal}"
    );
    run.press("0k1k2k", "n2 was killed");
    run.press("0r1r2r", "n2 is up");
    for (key, value) in &pairs {
        assert!(ask(&["GET", key]) == *value, "{key}");
    }
    assert_warned_once(run, "the store has reached 1024 KiB");
}

#[test]
fn a_set_accepts_large_elements() {
    let run = Run::start(&mut solution("consistency/or-set"));
    let mut ask = run.client();
    for size in [20_000, 1 << 20, 1] {
        assert_eq!(ask(&["SADD", "list", &"v".repeat(size)]), "+OK");
    }
    assert_warned_once(run, "a key or value is over 16 KiB");
}

#[test]
fn a_full_store_refuses_to_grow_until_something_is_deleted() {
    // These nodes report 15 MiB more than they hold. With that much real data, a busy machine might never keep a leader.
    let padded = r#"Response::Store({
        let mut store = self.machine.store.clone();
        store.values.insert(String::new(), "v".repeat(15 << 20));
        store
    })"#;
    let code = fs::read_to_string(solution_file(STORE))
        .unwrap()
        .replace("../../../..", root().to_str().unwrap())
        .replace("Response::Store(self.machine.store.clone())", padded);
    let file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("almost-full.rs");
    runner::scratch::write_if_changed(&file, code.as_bytes()).unwrap();
    let run = Run::start(&mut with_code(STORE, &file));
    let mut ask = run.client();
    let value = "v".repeat(16 << 10);
    let mut set = |key: usize, value: &str| ask(&["SET", &key.to_string(), value]);
    // More than the capacity in all, but the store does not grow.
    (0..200).for_each(|_| assert_eq!(set(0, &value), "+OK"));
    let refused = (1..300)
        .find(|key| set(*key, &value).starts_with("-OOM"))
        .unwrap();
    // The store can exceed its capacity by an eighth, and by the writes that a new leader has yet to apply.
    assert!((64..=210).contains(&refused), "{refused}");
    assert_eq!(set(1, &value.to_uppercase()), "+OK");
    assert_eq!(set(2, &value[1..]), "+OK");
    assert!((3..refused).any(|key| set(key, &format!("{value}v")).starts_with("-OOM")));
    assert!(ask(&["GET", "1"]) == value.to_uppercase());
    (1..refused).for_each(|key| drop(ask(&["DEL", &key.to_string()])));
    assert_eq!(ask(&["SET", "1", &value]), "+OK");
}

#[track_caller]
fn assert_warned_once(mut run: Run, cause: &str) {
    if run.warnings.is_empty() {
        run.expect("warning: ");
    }
    // Reads all that has been printed so far.
    run.press("m", "all links work again");
    let is_right = |text: &str| text.contains(cause) && text.contains("trigger an election");
    assert!(
        matches!(&run.warnings[..], [only] if is_right(only)),
        "{:?}",
        run.warnings
    );
}
