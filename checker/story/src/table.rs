//! Draws the table of a function, with the changes of its state in the words of a timeline.

use formats::table::{Room, StateChange, Table};

use crate::escape::visible;
use crate::timeline::describe_changes;

/// A row lists this many changes, and counts the rest, unless there is room for all rows.
const LISTED: usize = 8;

/// Returns the lines that fit into `room`.
pub fn lines(table: &Table, room: Room) -> Vec<String> {
    let describe = |changes: &[StateChange]| {
        let mut words = Vec::from_iter(changes.iter().flat_map(in_words));
        if words.len() > LISTED + 1 && room.rows < Room::ALL.rows {
            let others = words.split_off(LISTED).len();
            words.push(format!("and {others} more"));
        }
        words.join("; ")
    };

    let lines = table.draw(room, &describe).lines;
    lines.iter().map(|line| visible(line)).collect()
}

fn in_words(change: &StateChange) -> Vec<String> {
    let mut words = describe_changes(&change.before, &change.after);
    if let (Some(name), Some(first)) = (&change.name, words.first_mut()) {
        *first = format!("{name}: {first}");
    }
    words
}
