//! Turns a value into bytes.

use serde::ser::{self, Serialize};
use simulator::remote::has_random_order;

use super::{Error, Tag};

type Done = Result<(), Error>;

#[derive(Default)]
pub struct Encoder {
    pub bytes: Vec<u8>,
}

impl Encoder {
    fn tag(&mut self, tag: Tag) -> &mut Encoder {
        self.bytes.push(tag as u8);
        self
    }

    fn raw(&mut self, bytes: &[u8]) -> &mut Encoder {
        self.bytes.extend_from_slice(bytes);
        self
    }

    fn with_length(&mut self, bytes: &[u8]) -> &mut Encoder {
        self.raw(&(bytes.len() as u32).to_le_bytes()).raw(bytes)
    }

    fn structure(&mut self, name: &str, body: Tag) -> &mut Encoder {
        self.tag(Tag::Struct).with_length(name.as_bytes()).tag(body)
    }

    fn variant(&mut self, index: u32, name: &str, body: Tag) -> &mut Encoder {
        self.tag(Tag::Variant).raw(&index.to_le_bytes());
        self.with_length(name.as_bytes()).tag(body)
    }

    /// Sorts what was written since the first of these positions, each of which starts an element.
    /// Otherwise, the order of a hash table would make two runs of one plan differ.
    fn sort_elements(&mut self, starts: &[usize]) {
        let Some(&first) = starts.first() else {
            return;
        };
        let ends = starts[1..].iter().copied().chain([self.bytes.len()]);
        let elements = starts.iter().zip(ends);
        let mut elements = Vec::from_iter(elements.map(|(&start, end)| &self.bytes[start..end]));
        elements.sort_unstable();

        let sorted = elements.concat();
        self.bytes[first..].copy_from_slice(&sorted);
    }
}

macro_rules! numbers {
    ($($method:ident: $type:ty => $tag:ident),* $(,)?) => {
        $(fn $method(self, value: $type) -> Done {
            self.tag(Tag::$tag).raw(&value.to_le_bytes());
            Ok(())
        })*
    };
}

impl ser::Serializer for &mut Encoder {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    numbers! {
        serialize_i8: i8 => I8, serialize_i16: i16 => I16, serialize_i32: i32 => I32,
        serialize_i64: i64 => I64, serialize_i128: i128 => I128,
        serialize_u8: u8 => U8, serialize_u16: u16 => U16, serialize_u32: u32 => U32,
        serialize_u64: u64 => U64, serialize_u128: u128 => U128,
        serialize_f32: f32 => F32, serialize_f64: f64 => F64,
    }

    fn serialize_bool(self, value: bool) -> Done {
        self.tag(if value { Tag::True } else { Tag::False });
        Ok(())
    }

    fn serialize_char(self, value: char) -> Done {
        self.tag(Tag::Char).raw(&u32::from(value).to_le_bytes());
        Ok(())
    }

    fn serialize_str(self, value: &str) -> Done {
        self.tag(Tag::Str).with_length(value.as_bytes());
        Ok(())
    }

    fn serialize_bytes(self, value: &[u8]) -> Done {
        self.tag(Tag::Bytes).with_length(value);
        Ok(())
    }

    fn serialize_none(self) -> Done {
        self.tag(Tag::None);
        Ok(())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Done {
        value.serialize(self.tag(Tag::Some))
    }

    fn serialize_unit(self) -> Done {
        self.tag(Tag::Unit);
        Ok(())
    }

    fn serialize_unit_struct(self, name: &'static str) -> Done {
        self.structure(name, Tag::Unit);
        Ok(())
    }

    fn serialize_unit_variant(self, _: &'static str, index: u32, name: &'static str) -> Done {
        self.variant(index, name, Tag::Unit);
        Ok(())
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Done {
        value.serialize(self.structure(name, Tag::Newtype))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        name: &'static str,
        value: &T,
    ) -> Done {
        value.serialize(self.variant(index, name, Tag::Newtype))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, Error> {
        Ok(self.tag(Tag::Seq))
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self.tag(Tag::Tuple))
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.structure(name, Tag::Tuple))
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        name: &'static str,
        _: usize,
    ) -> Result<Self, Error> {
        Ok(self.variant(index, name, Tag::Tuple))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, Error> {
        Ok(self.tag(Tag::Map))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.structure(name, Tag::Fields))
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        name: &'static str,
        _: usize,
    ) -> Result<Self, Error> {
        Ok(self.variant(index, name, Tag::Fields))
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, items: I) -> Done {
        self.tag(Tag::Seq);
        let (is_random, mut starts) = (has_random_order::<I>(), Vec::new());
        for item in items {
            if is_random {
                starts.push(self.bytes.len());
            }
            item.serialize(&mut *self)?;
        }
        self.sort_elements(&starts);
        ser::SerializeSeq::end(self)
    }

    fn collect_map<K: Serialize, V: Serialize, I>(self, entries: I) -> Done
    where
        I: IntoIterator<Item = (K, V)>,
    {
        self.tag(Tag::Map);
        let (is_random, mut starts) = (has_random_order::<I>(), Vec::new());
        for (key, value) in entries {
            if is_random {
                starts.push(self.bytes.len());
            }
            key.serialize(&mut *self)?;
            value.serialize(&mut *self)?;
        }
        self.sort_elements(&starts);
        ser::SerializeMap::end(self)
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

macro_rules! collections {
    ($($trait:ident { $($method:ident),* })*) => {
        $(impl ser::$trait for &mut Encoder {
            type Ok = ();
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Done {
                value.serialize(&mut **self)
            })*

            fn end(self) -> Done {
                self.tag(Tag::End);
                Ok(())
            }
        })*
    };
}

collections! {
    SerializeSeq { serialize_element }
    SerializeTuple { serialize_element }
    SerializeTupleStruct { serialize_field }
    SerializeTupleVariant { serialize_field }
    SerializeMap { serialize_key, serialize_value }
}

macro_rules! records {
    ($($trait:ident),*) => {
        $(impl ser::$trait for &mut Encoder {
            type Ok = ();
            type Error = Error;

            fn serialize_field<T: Serialize + ?Sized>(&mut self, name: &'static str, value: &T) -> Done {
                value.serialize(self.tag(Tag::Field).with_length(name.as_bytes()))
            }

            fn end(self) -> Done {
                self.tag(Tag::End);
                Ok(())
            }
        })*
    };
}

records!(SerializeStruct, SerializeStructVariant);
