//! Brings traces, records and hunts of earlier formats up to date, as JSON, before they are parsed.
//!
//! The earlier formats kept some facts in sentences, or in numbers with a second meaning. Only these
//! modules know that, and [`formats::json::read_plan`] does for plans. Their texts are those of the
//! files, so they never change, even if the words that readers see do.
//!
//! A file can be damaged or forged. What a migration does not recognize stays as it is, for the
//! parser to reject.

mod failure;
mod hunt;
mod record;
mod story;
mod trace;

use serde::Deserialize;
use serde_json::{Map, Value};

pub use hunt::{HUNT_FORMATS, migrate_hunt};
pub use record::{RECORD_FORMAT_1, migrate_line};
pub use story::migrate_story;
pub use trace::{TRACE_FORMAT_2, migrate_trace};

type Object = Map<String, Value>;

/// The format number of a JSON object, whatever else it has.
pub fn format_of(text: &str) -> Option<u64> {
    #[derive(Deserialize)]
    struct Head {
        format: u64,
    }
    let head: Head = serde_json::from_str(text).ok()?;
    Some(head.format)
}

/// Applies a migration to the text of a JSON value. `None` if it is not JSON.
pub fn migrated(text: &str, migrate: impl FnOnce(&mut Value)) -> Option<String> {
    let mut value = formats::json::read_value(text).ok()?;
    migrate(&mut value);
    Some(value.to_string())
}

fn migrate_plan(plan: &mut Value) {
    if let Ok(read) = formats::json::read_plan(&plan.to_string())
        && let Ok(value) = serde_json::to_value(read)
    {
        *plan = value;
    }
}

/// The objects in the list with this name.
fn objects<'v>(
    parent: &'v mut Object,
    name: &str,
) -> impl Iterator<Item = &'v mut Object> + use<'v> {
    let list = parent.get_mut(name).and_then(Value::as_array_mut);
    list.into_iter().flatten().filter_map(Value::as_object_mut)
}

/// The texts in the list with this name.
fn texts(parent: &Object, name: &str) -> Vec<String> {
    let list = parent.get(name).and_then(Value::as_array);
    let texts = list.into_iter().flatten().filter_map(Value::as_str);
    texts.map(str::to_owned).collect()
}

fn set(object: &mut Object, name: &str, value: impl Into<Value>) {
    object.insert(name.to_owned(), value.into());
}
