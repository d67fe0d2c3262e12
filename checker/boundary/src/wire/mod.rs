//! Values as bytes.
//!
//! JSON would lose what the simulator hashes and measures, such as the width of a number and the
//! index of a variant. This format keeps all of serde's data model. A value is a [`Tag`] and its
//! contents, and a collection ends with [`Tag::End`].

mod deserialize;
mod parse;
mod serialize;
#[cfg(test)]
mod tests;
mod tree;

use std::io::{self, Read, Write};

use serde::Serialize;
use serde::de::DeserializeOwned;
pub use serde::de::value::Error;

pub use self::deserialize::{CAPTURE, take_captured};
use self::parse::Parser;
use self::serialize::Encoder;
pub use self::tree::Tree;

/// The most bytes in one frame.
pub const LARGEST_FRAME: usize = 32 << 20;

const HEADER: usize = size_of::<u32>();

macro_rules! tags {
    ($($tag:ident),*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        enum Tag { $($tag),* }

        const TAGS: &[Tag] = &[$(Tag::$tag),*];
    };
}

#[rustfmt::skip]
tags!(
    False, True, I8, I16, I32, I64, I128, U8, U16, U32, U64, U128, F32, F64, Char, Str, Bytes,
    None, Some, Unit, Seq, Map, Tuple, Struct, Variant, Newtype, Fields, Field, End
);

/// A list of values that is being written.
#[derive(Default)]
pub struct Outgoing(Encoder);

impl Outgoing {
    pub fn put<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        value.serialize(&mut self.0)
    }

    pub fn append(&mut self, other: Outgoing) {
        self.0.bytes.extend(other.0.bytes);
    }

    /// Writes it as one frame.
    pub fn send(self, to: &mut dyn Write) -> io::Result<()> {
        let length = u32::try_from(self.0.bytes.len()).unwrap_or(u32::MAX);
        // One write wakes the other side only once.
        to.write_all(&[&length.to_le_bytes()[..], &self.0.bytes].concat())
    }
}

/// A list of values that is being read.
#[derive(Clone)]
pub struct Incoming {
    bytes: Vec<u8>,
    position: usize,
}

impl Incoming {
    /// Reads one frame. If it is longer than `limit`, the error is [`io::ErrorKind::FileTooLarge`].
    pub fn receive(from: &mut dyn Read, limit: usize) -> io::Result<Incoming> {
        let mut header = [0; HEADER];
        from.read_exact(&mut header)?;
        let length = u32::from_le_bytes(header) as usize;
        if length > limit {
            return Err(io::ErrorKind::FileTooLarge.into());
        }

        let mut bytes = vec![0; length];
        from.read_exact(&mut bytes)?;
        Ok(Incoming { bytes, position: 0 })
    }

    pub fn take<T: DeserializeOwned>(&mut self) -> Result<T, Error> {
        T::deserialize(self.take_tree()?)
    }

    fn take_tree(&mut self) -> Result<Tree, Error> {
        let mut parser = Parser::new(&self.bytes[self.position..]);
        let tree = parser.value()?;
        self.position = self.bytes.len() - parser.remaining();
        Ok(tree)
    }
}
