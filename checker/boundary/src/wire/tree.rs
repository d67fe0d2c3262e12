//! A value without its type.

use std::fmt;

use serde::ser::{
    Serialize, SerializeStruct, SerializeStructVariant, SerializeTuple, SerializeTupleStruct,
    SerializeTupleVariant, Serializer,
};

/// A value in serde's data model. It serializes with the same calls as the original.
pub enum Tree {
    Scalar(Scalar),
    Str(String),
    Bytes(Vec<u8>),
    None,
    Some(Box<Tree>),
    Unit,
    Seq(Vec<Tree>),
    Map(Vec<(Tree, Tree)>),
    Tuple(Vec<Tree>),
    Named(Box<Named>),
}

#[derive(Clone, Copy)]
pub enum Scalar {
    Bool(bool),
    I8(i8),
    I16(i16),
    I32(i32),
    I64(i64),
    I128([u8; 16]),
    U8(u8),
    U16(u16),
    U32(u32),
    U64(u64),
    // As numbers, these would make every tree larger.
    U128([u8; 16]),
    F32(f32),
    F64(f64),
    Char(char),
}

/// A struct, or a variant of an enum.
pub struct Named {
    /// The name of the struct, or of the variant. The name of an enum is not kept.
    pub name: &'static str,
    /// The index of the variant.
    pub variant: Option<u32>,
    pub body: Body,
}

pub enum Body {
    Unit,
    Newtype(Tree),
    Tuple(Vec<Tree>),
    Fields(Vec<(&'static str, Tree)>),
}

impl Serialize for Tree {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Tree::Scalar(scalar) => scalar.serialize(to),
            Tree::Str(text) => to.serialize_str(text),
            Tree::Bytes(bytes) => to.serialize_bytes(bytes),
            Tree::None => to.serialize_none(),
            Tree::Some(value) => to.serialize_some(value),
            Tree::Unit => to.serialize_unit(),
            Tree::Seq(items) => to.collect_seq(items),
            Tree::Map(entries) => to.collect_map(entries.iter().map(|(key, value)| (key, value))),
            Tree::Tuple(items) => {
                let mut tuple = to.serialize_tuple(items.len())?;
                for item in items {
                    tuple.serialize_element(item)?;
                }
                tuple.end()
            }
            Tree::Named(named) => match named.variant {
                Some(index) => named.serialize_variant(index, to),
                None => named.serialize_struct(to),
            },
        }
    }
}

impl Serialize for Scalar {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match *self {
            Scalar::Bool(value) => to.serialize_bool(value),
            Scalar::I8(value) => to.serialize_i8(value),
            Scalar::I16(value) => to.serialize_i16(value),
            Scalar::I32(value) => to.serialize_i32(value),
            Scalar::I64(value) => to.serialize_i64(value),
            Scalar::I128(bytes) => to.serialize_i128(i128::from_le_bytes(bytes)),
            Scalar::U8(value) => to.serialize_u8(value),
            Scalar::U16(value) => to.serialize_u16(value),
            Scalar::U32(value) => to.serialize_u32(value),
            Scalar::U64(value) => to.serialize_u64(value),
            Scalar::U128(bytes) => to.serialize_u128(u128::from_le_bytes(bytes)),
            Scalar::F32(value) => to.serialize_f32(value),
            Scalar::F64(value) => to.serialize_f64(value),
            Scalar::Char(value) => to.serialize_char(value),
        }
    }
}

impl Named {
    fn serialize_struct<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match &self.body {
            Body::Unit => to.serialize_unit_struct(self.name),
            Body::Newtype(value) => to.serialize_newtype_struct(self.name, value),
            Body::Tuple(items) => {
                let mut tuple = to.serialize_tuple_struct(self.name, items.len())?;
                for item in items {
                    tuple.serialize_field(item)?;
                }
                tuple.end()
            }
            Body::Fields(fields) => {
                let mut record = to.serialize_struct(self.name, fields.len())?;
                for (name, value) in fields {
                    record.serialize_field(name, value)?;
                }
                record.end()
            }
        }
    }

    fn serialize_variant<S: Serializer>(&self, index: u32, to: S) -> Result<S::Ok, S::Error> {
        match &self.body {
            Body::Unit => to.serialize_unit_variant("", index, self.name),
            Body::Newtype(value) => to.serialize_newtype_variant("", index, self.name, value),
            Body::Tuple(items) => {
                let mut tuple = to.serialize_tuple_variant("", index, self.name, items.len())?;
                for item in items {
                    tuple.serialize_field(item)?;
                }
                tuple.end()
            }
            Body::Fields(fields) => {
                let mut record = to.serialize_struct_variant("", index, self.name, fields.len())?;
                for (name, value) in fields {
                    record.serialize_field(name, value)?;
                }
                record.end()
            }
        }
    }
}

/// Writes what a derived `Debug` of the original would.
impl fmt::Debug for Tree {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Tree::Scalar(scalar) => scalar.serialize(f),
            Tree::Str(text) => text.fmt(f),
            Tree::Bytes(bytes) => bytes.fmt(f),
            Tree::None => f.write_str("None"),
            Tree::Some(value) => f.debug_tuple("Some").field(value).finish(),
            Tree::Unit => f.write_str("()"),
            Tree::Seq(items) => items.fmt(f),
            Tree::Map(entries) => {
                let entries = entries.iter().map(|(key, value)| (key, value));
                f.debug_map().entries(entries).finish()
            }
            Tree::Tuple(items) => write_tuple("", items, f),
            Tree::Named(named) => match &named.body {
                Body::Unit => f.write_str(named.name),
                Body::Newtype(value) => f.debug_tuple(named.name).field(value).finish(),
                Body::Tuple(items) => write_tuple(named.name, items, f),
                Body::Fields(fields) => {
                    let mut record = f.debug_struct(named.name);
                    for (name, value) in fields {
                        record.field(name, value);
                    }
                    record.finish()
                }
            },
        }
    }
}

fn write_tuple(name: &str, items: &[Tree], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let mut tuple = f.debug_tuple(name);
    for item in items {
        tuple.field(item);
    }
    tuple.finish()
}
