//! Turns a [`Tree`] into a value of a known type.

use std::cell::Cell;
use std::iter::once;

use serde::de::value::{MapAccessDeserializer, MapDeserializer, SeqDeserializer};
use serde::de::{Deserializer, IntoDeserializer, Visitor};

use super::Error;
use super::tree::{Body, Named, Scalar, Tree};

/// A visitor that asks for a newtype of this name gets a unit, and can then [`take_captured`].
pub const CAPTURE: &str = "$tree";

thread_local! {
    /// Serde cannot pass a value of our own from a deserializer to a visitor.
    static CAPTURED: Cell<Option<Tree>> = const { Cell::new(None) };
}

pub fn take_captured() -> Option<Tree> {
    CAPTURED.take()
}

impl Body {
    fn into_tree(self) -> Tree {
        match self {
            Body::Unit => Tree::Unit,
            Body::Newtype(value) => value,
            Body::Tuple(items) => Tree::Tuple(items),
            Body::Fields(fields) => {
                let entry = |(name, value): (&str, Tree)| (Tree::Str(name.to_owned()), value);
                Tree::Map(fields.into_iter().map(entry).collect())
            }
        }
    }
}

impl IntoDeserializer<'_, Error> for Tree {
    type Deserializer = Tree;

    fn into_deserializer(self) -> Tree {
        self
    }
}

impl<'de> Deserializer<'de> for Tree {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self {
            Tree::Scalar(scalar) => visit_scalar(scalar, visitor),
            Tree::Str(text) => visitor.visit_string(text),
            Tree::Bytes(bytes) => visitor.visit_byte_buf(bytes),
            Tree::None => visitor.visit_none(),
            Tree::Some(value) => visitor.visit_some(*value),
            Tree::Unit => visitor.visit_unit(),
            Tree::Seq(items) | Tree::Tuple(items) => {
                SeqDeserializer::new(items.into_iter()).deserialize_any(visitor)
            }
            Tree::Map(entries) => {
                MapDeserializer::new(entries.into_iter()).deserialize_any(visitor)
            }
            Tree::Named(named) => visit_named(*named, visitor),
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        if name == CAPTURE {
            CAPTURED.set(Some(self));
            return visitor.visit_unit();
        }
        match self {
            Tree::Named(named) if named.name == name && named.variant.is_none() => {
                visitor.visit_newtype_struct(named.body.into_tree())
            }
            other => visitor.visit_newtype_struct(other),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        match self {
            Tree::Named(named) if named.variant.is_some() => {
                let entry = MapDeserializer::new(once((named.name, named.body.into_tree())));
                visitor.visit_enum(MapAccessDeserializer::new(entry))
            }
            other => other.deserialize_any(visitor),
        }
    }

    fn is_human_readable(&self) -> bool {
        false
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

/// A visitor that asks for any value expects a variant in the form that JSON gives it.
fn visit_named<'de, V: Visitor<'de>>(named: Named, visitor: V) -> Result<V::Value, Error> {
    match (named.variant, named.body) {
        (None, Body::Fields(fields)) => {
            MapDeserializer::new(fields.into_iter()).deserialize_any(visitor)
        }
        (None, body) => body.into_tree().deserialize_any(visitor),
        (Some(_), Body::Unit) => visitor.visit_str(named.name),
        (Some(_), body) => {
            visitor.visit_map(MapDeserializer::new(once((named.name, body.into_tree()))))
        }
    }
}

fn visit_scalar<'de, V: Visitor<'de>>(scalar: Scalar, visitor: V) -> Result<V::Value, Error> {
    match scalar {
        Scalar::Bool(value) => visitor.visit_bool(value),
        Scalar::I8(value) => visitor.visit_i8(value),
        Scalar::I16(value) => visitor.visit_i16(value),
        Scalar::I32(value) => visitor.visit_i32(value),
        Scalar::I64(value) => visitor.visit_i64(value),
        Scalar::I128(bytes) => visitor.visit_i128(i128::from_le_bytes(bytes)),
        Scalar::U8(value) => visitor.visit_u8(value),
        Scalar::U16(value) => visitor.visit_u16(value),
        Scalar::U32(value) => visitor.visit_u32(value),
        Scalar::U64(value) => visitor.visit_u64(value),
        Scalar::U128(bytes) => visitor.visit_u128(u128::from_le_bytes(bytes)),
        Scalar::F32(value) => visitor.visit_f32(value),
        Scalar::F64(value) => visitor.visit_f64(value),
        Scalar::Char(value) => visitor.visit_char(value),
    }
}
