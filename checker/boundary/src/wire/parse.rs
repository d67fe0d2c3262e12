//! Turns bytes, which may be hostile, into a [`Tree`].

use std::cell::RefCell;
use std::collections::HashSet;

use serde::de::Error as _;

use super::tree::{Body, Named, Scalar, Tree};
use super::{Error, TAGS, Tag};

/// How deeply values may nest. Everything that visits a tree is recursive.
pub const DEEPEST: usize = 256;

/// The most names of types, variants and fields in one process, and the most bytes of each.
const MOST_NAMES: usize = 10_000;
const LONGEST_NAME: usize = 256;

thread_local! {
    /// Serde wants names that live forever.
    static NAMES: RefCell<HashSet<&'static str>> = RefCell::default();
}

pub struct Parser<'a> {
    rest: &'a [u8],
    depth: usize,
}

impl<'a> Parser<'a> {
    pub fn new(bytes: &'a [u8]) -> Parser<'a> {
        Parser {
            rest: bytes,
            depth: 0,
        }
    }

    pub fn remaining(&self) -> usize {
        self.rest.len()
    }

    pub fn value(&mut self) -> Result<Tree, Error> {
        if self.depth == DEEPEST {
            let text = format_args!("it is nested more than {DEEPEST} levels deep");
            return Err(Error::custom(text));
        }
        self.depth += 1;

        let tree = match self.tag()? {
            Tag::Str => Tree::Str(self.text()?.to_owned()),
            Tag::Bytes => Tree::Bytes(self.with_length()?.to_owned()),
            Tag::None => Tree::None,
            Tag::Some => Tree::Some(Box::new(self.value()?)),
            Tag::Unit => Tree::Unit,
            Tag::Seq => Tree::Seq(self.until_end(Parser::value)?),
            Tag::Tuple => Tree::Tuple(self.until_end(Parser::value)?),
            Tag::Map => Tree::Map(self.until_end(|map| Ok((map.value()?, map.value()?)))?),
            Tag::Struct => self.named(None)?,
            Tag::Variant => {
                let index = u32::from_le_bytes(self.array()?);
                self.named(Some(index))?
            }
            tag => Tree::Scalar(self.scalar(tag)?),
        };

        self.depth -= 1;
        Ok(tree)
    }

    fn scalar(&mut self, tag: Tag) -> Result<Scalar, Error> {
        Ok(match tag {
            Tag::False => Scalar::Bool(false),
            Tag::True => Scalar::Bool(true),
            Tag::I8 => Scalar::I8(i8::from_le_bytes(self.array()?)),
            Tag::I16 => Scalar::I16(i16::from_le_bytes(self.array()?)),
            Tag::I32 => Scalar::I32(i32::from_le_bytes(self.array()?)),
            Tag::I64 => Scalar::I64(i64::from_le_bytes(self.array()?)),
            Tag::I128 => Scalar::I128(self.array()?),
            Tag::U8 => Scalar::U8(u8::from_le_bytes(self.array()?)),
            Tag::U16 => Scalar::U16(u16::from_le_bytes(self.array()?)),
            Tag::U32 => Scalar::U32(u32::from_le_bytes(self.array()?)),
            Tag::U64 => Scalar::U64(u64::from_le_bytes(self.array()?)),
            Tag::U128 => Scalar::U128(self.array()?),
            Tag::F32 => Scalar::F32(f32::from_le_bytes(self.array()?)),
            Tag::F64 => Scalar::F64(f64::from_le_bytes(self.array()?)),
            Tag::Char => {
                let code = u32::from_le_bytes(self.array()?);
                Scalar::Char(char::from_u32(code).ok_or_else(malformed)?)
            }
            _ => return Err(malformed()),
        })
    }

    fn named(&mut self, variant: Option<u32>) -> Result<Tree, Error> {
        let name = self.name()?;
        let body = match self.tag()? {
            Tag::Unit => Body::Unit,
            Tag::Newtype => Body::Newtype(self.value()?),
            Tag::Tuple => Body::Tuple(self.until_end(Parser::value)?),
            Tag::Fields => Body::Fields(self.until_end(Parser::field)?),
            _ => return Err(malformed()),
        };
        Ok(Tree::Named(Box::new(Named {
            name,
            variant,
            body,
        })))
    }

    fn field(&mut self) -> Result<(&'static str, Tree), Error> {
        match self.tag()? {
            Tag::Field => Ok((self.name()?, self.value()?)),
            _ => Err(malformed()),
        }
    }

    fn until_end<T>(&mut self, item: fn(&mut Self) -> Result<T, Error>) -> Result<Vec<T>, Error> {
        let mut items = Vec::new();
        while self.rest.first() != Some(&(Tag::End as u8)) {
            items.push(item(self)?);
        }
        self.tag()?;
        Ok(items)
    }

    fn name(&mut self) -> Result<&'static str, Error> {
        let name = self.text()?;
        NAMES.with_borrow_mut(|names| {
            if let Some(known) = names.get(name) {
                return Ok(*known);
            }
            if names.len() == MOST_NAMES || name.len() > LONGEST_NAME {
                return Err(Error::custom("its names are too many or too long"));
            }
            let name: &'static str = name.to_owned().leak();
            names.insert(name);
            Ok(name)
        })
    }

    fn tag(&mut self) -> Result<Tag, Error> {
        let [byte] = self.array()?;
        TAGS.get(usize::from(byte)).copied().ok_or_else(malformed)
    }

    fn text(&mut self) -> Result<&'a str, Error> {
        str::from_utf8(self.with_length()?).map_err(|_| malformed())
    }

    fn with_length(&mut self) -> Result<&'a [u8], Error> {
        let length = u32::from_le_bytes(self.array()?) as usize;
        self.rest.split_off(..length).ok_or_else(malformed)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], Error> {
        let (array, rest) = self.rest.split_first_chunk().ok_or_else(malformed)?;
        self.rest = rest;
        Ok(*array)
    }
}

fn malformed() -> Error {
    Error::custom("its bytes are malformed")
}
