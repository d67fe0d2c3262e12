//! A message of a type that only the student's crate knows.

use std::fmt;
use std::rc::Rc;

use serde::de::{self, Deserialize, Deserializer, Visitor};
use serde::ser::{Serialize, Serializer};

use crate::wire::{CAPTURE, Tree, take_captured};

/// Stands in for a student's message, or for a student's part of one.
///
/// It serializes exactly as the original does, so it has the same hash, kind and size in the judge
/// as at home.
#[derive(Clone)]
pub struct Message {
    tree: Rc<Tree>,
    debug: Option<Rc<str>>,
}

impl Message {
    pub(crate) fn set_debug(&mut self, text: String) {
        self.debug = Some(text.into());
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.debug {
            Some(text) => f.write_str(text),
            None => self.tree.fmt(f),
        }
    }
}

impl Serialize for Message {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.tree.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Message {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Message, D::Error> {
        deserializer.deserialize_newtype_struct(CAPTURE, Capture)
    }
}

struct Capture;

impl Visitor<'_> for Capture {
    type Value = Message;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a message that comes directly from a node")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Message, E> {
        let tree = take_captured();
        let tree = tree.ok_or_else(|| E::invalid_type(de::Unexpected::Unit, &self))?;
        Ok(Message {
            tree: Rc::new(tree),
            debug: None,
        })
    }
}
