use std::cell::{Cell, OnceCell};
use std::collections::HashSet;
use std::fmt;
use std::rc::Rc;

use super::abridge::abridged;
use super::*;
use crate::actual_state;

/// The table of a check that does this, and then fails.
fn table_of(steps: impl Fn()) -> Table {
    let (result, table) = with_table(true, &|| {
        steps();
        panic!("the promise is broken")
    });
    assert_eq!(result.unwrap_err().place.text, "the promise is broken");
    table.unwrap()
}

fn lines(table: &Table, room: Room) -> Vec<String> {
    let words = |change: &StateChange| format!("{} → {}", change.before, change.after);
    table
        .draw(room, &|changes| changes.iter().map(words).collect())
        .lines
}

fn count_to(last: u32) {
    table(["number"]);
    actual_state!(0);
    for number in 1..=last {
        row(|| [number.to_string()]);
        actual_state!(number);
    }
}

/// The table of one step, before and after which the state is `value`.
fn table_with(value: &dyn Debug) -> Table {
    table_of(|| {
        table(["step"]);
        actual_state!(value);
        row(|| ["one".to_owned()]);
        actual_state!(value);
    })
}

#[test]
fn only_the_last_table_is_shown() {
    let table = table_of(|| [5, 2].into_iter().for_each(count_to));
    assert_eq!(
        lines(&table, Room::REPORT),
        ["number  actual state", "1       0 → 1", "2       1 → 2"]
    );
}

#[test]
fn equal_rows_become_one_with_all_their_changes() {
    let table = table_of(|| {
        table(["said"]);
        actual_state!(0);
        for count in 1..=3 {
            row(|| ["no".to_owned()]);
            actual_state!(count);
        }
    });
    assert_eq!(
        lines(&table, Room::REPORT),
        ["said     actual state", "no (×3)  0 → 3"]
    );
}

#[test]
fn equal_rows_stay_apart_while_the_expected_state_changes_unless_they_are_many() {
    let table = table_of(|| {
        table(["step"]);
        for count in 1..=1_000 {
            row(|| ["add".to_owned()]);
            expected_state(|| count.to_string());
        }
    });
    assert_eq!(
        lines(&table, Room::ALL)[8..],
        ["add         8", "add         9", "add (×991)  1000"]
    );
}

#[test]
fn rows_beyond_the_bound_are_counted_where_they_were() {
    let table = table_of(|| count_to(1_000));
    assert!(table.fits());
    let all = lines(&table, Room::ALL);
    assert_eq!(all.len(), 302);
    assert_eq!(
        all[100..103],
        [
            "100     99 → 100",
            "⋮ (700 rows not recorded: a table keeps the first 100 and the last 200)",
            "801     800 → 801"
        ]
    );
    assert_eq!(
        lines(&table, Room::REPORT)[1..4],
        [
            "1       0 → 1",
            "⋮ (993 rows not shown)",
            "995     994 → 995"
        ]
    );
}

#[test]
fn a_short_table_keeps_the_last_row_and_those_in_which_either_state_changes() {
    let table = table_of(|| {
        table(["step"]);
        actual_state!(0);
        for (index, step) in ('a'..='z').enumerate() {
            row(|| [step.to_string()]);
            expected_state(|| if index < 5 { "low" } else { "high" }.to_owned());
            actual_state!(u8::from(index >= 9));
        }
    });
    assert_eq!(
        lines(
            &table,
            Room {
                lines: 8,
                ..Room::REPORT
            }
        ),
        [
            "step  expected state  actual state",
            "a     low",
            "⋮ (4 rows not shown)",
            "f     high",
            "⋮ (3 rows not shown)",
            "j     high            0 → 1",
            "⋮ (15 rows not shown)",
            "z     high",
        ]
    );
}

#[test]
fn long_cells_are_wrapped_and_changes_go_below_them() {
    let table = table_of(|| {
        table(["step", "expected", "actual"]);
        actual_state!(1);
        row(|| ["a", "one two three four", "0123456789abc"].map(str::to_owned));
        actual_state!(2);
    });
    assert_eq!(
        lines(
            &table,
            Room {
                width: 28,
                ..Room::REPORT
            }
        ),
        [
            "step  expected    actual",
            "a     one two     0123456789",
            "      three four  abc",
            "  actual state:  1 → 2",
        ]
    );
}

#[test]
fn nothing_is_evaluated_unless_it_is_shown() {
    let unasked = || -> String { panic!("nobody asked") };
    let check = || {
        row(|| [unasked()]);
        expected_state(unasked);
        actual_state!(unasked());
    };
    assert!(matches!(with_table(false, &check), (Ok(()), None)));

    let passes = || actual_state!(unasked());
    assert!(matches!(with_table(true, &passes), (Ok(()), None)));
}

#[test]
fn a_type_without_debug_has_no_state() {
    struct Opaque;
    let table = table_of(|| {
        table(["step"]);
        row(|| ["one".to_owned()]);
        actual_state!(Opaque);
    });
    assert_eq!(
        lines(&table, Room::REPORT),
        [
            "step",
            "one",
            "The actual state is not shown, because its type does not implement `Debug`."
        ]
    );
}

#[test]
fn a_debug_that_panics_or_never_ends_leaves_the_failure_as_it_is() {
    #[derive(Debug, Default)]
    struct Cycle(OnceCell<Rc<Cycle>>);
    let cycle = Rc::new(Cycle::default());
    cycle.0.set(Rc::clone(&cycle)).unwrap();
    let endless = fmt::from_fn(|f| (0..).try_for_each(|number: u64| write!(f, "{number}")));
    let panics = fmt::from_fn(|_| todo!());

    assert_eq!(table_with(&panics).unreadable, Some(Unreadable::Panics));
    assert_eq!(table_with(&endless).unreadable, Some(Unreadable::TooLarge));
    assert_eq!(table_with(&cycle).unreadable, Some(Unreadable::TooLarge));
}

#[test]
fn a_debug_that_repairs_the_state_leaves_the_failure_as_it_is() {
    let (result, table) = with_table(true, &|| {
        let is_repaired = Cell::new(false);
        let state = fmt::from_fn(|f| write!(f, "{}", is_repaired.replace(true)));
        table(["step"]);
        row(|| ["one".to_owned()]);
        actual_state!(state);
        assert!(is_repaired.get());
    });
    assert!(result.is_err());
    assert_eq!(table.unwrap().unreadable, Some(Unreadable::ChangesTheRun));
}

#[test]
fn the_order_of_a_hash_set_is_not_a_change() {
    let shuffled = fmt::from_fn(|f| write!(f, "{:?}", HashSet::<u32>::from_iter(0..50)));
    let table = table_with(&shuffled);
    assert_eq!(
        (table.unreadable, &table.rows[0].changes[..]),
        (None, &[][..])
    );
}

#[test]
fn large_states_still_differ_in_the_same_fields() {
    let state = |log: &[u32], next: u32| format!("Log {{ log: {log:?}, next: {next} }}");
    let log = Vec::from_iter(0..5_000);

    assert_eq!(
        abridged(&state(&log, 1), &state(&log, 2)),
        ["Log { log: _, next: 1 }", "Log { log: _, next: 2 }"]
    );
    assert_eq!(
        abridged(&state(&log[1..], 1), &state(&log, 1)),
        [
            "Log { log: 4999 items, next: _ }",
            "Log { log: 5000 items, next: _ }"
        ]
    );
    assert_eq!(
        abridged(&state(&log[..4_999], 1), &state(&log[1..], 1)),
        [
            "Log { log: 4999 items, next: _ }",
            "Log { log: 4999 items with other contents, next: _ }"
        ]
    );
}
