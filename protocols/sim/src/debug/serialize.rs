//! Writes any `Serialize` value as a [`Tree`].
//!
//! Every lab compiles the generic methods here once for each of its types, so they only call functions that are compiled once.

use super::{Container, Tree, TreeWriter};
use crate::ids::ActorId;
use crate::trace::digest::SerializeError;
use serde::ser::{self, Serialize};

type Outcome<T = ()> = Result<T, SerializeError>;

impl TreeWriter<'_> {
    /// Writes a value through serde. An enum variant that wraps a struct becomes one record, with the variant's name.
    pub fn serialize<T: Serialize + ?Sized>(&mut self, value: &T) {
        let depth = self.depth();
        let mut adapter = Adapter { writer: self, variant: None, newtype: "" };
        // A value that fails to serialise is shown as far as it got.
        let _ = value.serialize(&mut adapter);
        adapter.close_to(depth);
    }
}

struct Adapter<'w, 'a> {
    writer: &'w mut TreeWriter<'a>,
    /// The newtype variant whose contents come next.
    variant: Option<&'static str>,
    /// The name of the newtype struct whose contents come next, or an empty string.
    newtype: &'static str,
}

/// The fields of a tuple variant are named by their positions.
const POSITIONS: [&str; 10] = ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9"];

impl Adapter<'_, '_> {
    /// Prepares for a value that is not a struct. Returns the name of the newtype struct that wraps it.
    fn begin_value(&mut self) -> &'static str {
        if let Some(variant) = self.variant.take() {
            self.writer.open(Container::Record(variant));
            self.writer.field(POSITIONS[0]);
        }
        std::mem::take(&mut self.newtype)
    }

    #[inline(never)]
    fn number(&mut self, number: i128) {
        match (self.begin_value(), i64::try_from(number)) {
            ("ActorId", _) => self.writer.symbol(&ActorId::from_raw(number as u16).to_string()),
            ("Time" | "Span", _) => self.writer.symbol(&format_seconds(number)),
            (_, Ok(number)) => self.writer.int(number),
            (_, Err(_)) => self.writer.symbol(&number.to_string()),
        }
    }

    #[inline(never)]
    fn scalar(&mut self, value: &Tree) {
        self.begin_value();
        self.writer.tree(value);
    }

    #[inline(never)]
    fn null(&mut self) {
        self.scalar(&Tree::Null);
    }

    #[inline(never)]
    fn flag(&mut self, flag: bool) {
        self.scalar(&Tree::Bool(flag));
    }

    #[inline(never)]
    fn text(&mut self, text: &str) {
        self.begin_value();
        self.writer.text(text);
    }

    #[inline(never)]
    fn symbol(&mut self, text: &str) {
        self.begin_value();
        self.writer.symbol(text);
    }

    /// Returns the depth to close to after the variant's contents.
    #[inline(never)]
    fn begin_variant(&mut self, name: &'static str) -> usize {
        self.begin_value();
        self.variant = Some(name);
        self.writer.depth()
    }

    #[inline(never)]
    fn close_to(&mut self, depth: usize) {
        while self.writer.depth() > depth {
            self.writer.close();
        }
    }

    #[inline(never)]
    fn open_list(&mut self) {
        let is_set = self.begin_value() == "SortedSet";
        self.writer.open(if is_set { Container::Set } else { Container::List });
    }

    #[inline(never)]
    fn open_map(&mut self) {
        self.begin_value();
        self.writer.open(Container::Map);
    }

    #[inline(never)]
    fn open_struct(&mut self, name: &'static str) {
        self.newtype = "";
        self.writer.open(Container::Record(self.variant.take().unwrap_or(name)));
    }

    #[inline(never)]
    fn open_variant(&mut self, name: &'static str) {
        self.begin_value();
        self.writer.open(Container::Record(name));
    }

    #[inline(never)]
    fn positional_field(&mut self) -> bool {
        let position = self.writer.announced_parts();
        match POSITIONS.get(position) {
            Some(name) => self.writer.field(name),
            None => self.writer.field(&position.to_string()),
        }
    }

    /// Announces the entry whose key `write_key` writes.
    #[inline(never)]
    fn entry(&mut self, write_key: &dyn Fn(&mut Adapter<'_, '_>) -> Outcome) -> bool {
        if self.writer.is_full() {
            return self.writer.entry("");
        }
        let mut key = TreeWriter::new(&[], None);
        let _ = write_key(&mut Adapter { writer: &mut key, variant: None, newtype: "" });
        self.writer.entry(&key.finish().unwrap_or(Tree::Null).to_string())
    }
}

/// Formats nanoseconds exactly, as in `0.516s`.
fn format_seconds(nanos: i128) -> String {
    if nanos == i128::from(u64::MAX) {
        return "never".to_owned();
    }
    let (sign, nanos) = (if nanos < 0 { "-" } else { "" }, nanos.unsigned_abs() as u64);
    let digits = format!("{}.{:09}", nanos / 1_000_000_000, nanos % 1_000_000_000);
    format!("{sign}{}s", digits.trim_end_matches('0').trim_end_matches('.'))
}

/// Defines methods of the serializer that only call a method of the adapter.
macro_rules! forward {
    ($($method:ident($($argument:tt: $type:ty),*) => $target:ident($($value:expr)?);)*) => {$(
        #[inline]
        fn $method(self $(, $argument: $type)*) -> Outcome {
            self.$target($($value)?);
            Ok(())
        }
    )*};
}

/// Like [`forward`], for the methods that begin a container.
macro_rules! open {
    ($($method:ident($($argument:tt: $type:ty),*) => $target:ident($($value:expr)?);)*) => {$(
        #[inline]
        fn $method(self $(, $argument: $type)*) -> Outcome<Self> {
            self.$target($($value)?);
            Ok(self)
        }
    )*};
}

impl ser::Serializer for &mut Adapter<'_, '_> {
    type Ok = ();
    type Error = SerializeError;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    forward! {
        serialize_bool(value: bool) => flag(value);
        serialize_i8(value: i8) => number(value.into());
        serialize_i16(value: i16) => number(value.into());
        serialize_i32(value: i32) => number(value.into());
        serialize_i64(value: i64) => number(value.into());
        serialize_i128(value: i128) => number(value);
        serialize_u8(value: u8) => number(value.into());
        serialize_u16(value: u16) => number(value.into());
        serialize_u32(value: u32) => number(value.into());
        serialize_u64(value: u64) => number(value.into());
        serialize_u128(value: u128) => symbol(&value.to_string());
        serialize_f32(value: f32) => scalar(&Tree::Float(value.into()));
        serialize_f64(value: f64) => scalar(&Tree::Float(value));
        serialize_char(value: char) => text(value.encode_utf8(&mut [0; 4]));
        serialize_str(value: &str) => text(value);
        serialize_bytes(value: &[u8]) => symbol(&format!("b\"{}\"", value.escape_ascii()));
        serialize_none() => null();
        serialize_unit() => null();
        serialize_unit_struct(name: &'static str) => symbol(name);
        serialize_unit_variant(_: &'static str, _: u32, name: &'static str) => symbol(name);
    }

    open! {
        serialize_seq(_: Option<usize>) => open_list();
        serialize_tuple(_: usize) => open_list();
        serialize_map(_: Option<usize>) => open_map();
        serialize_struct(name: &'static str, _: usize) => open_struct(name);
        serialize_tuple_struct(name: &'static str, _: usize) => open_struct(name);
        serialize_struct_variant(_: &'static str, _: u32, name: &'static str, _: usize) => open_variant(name);
        serialize_tuple_variant(_: &'static str, _: u32, name: &'static str, _: usize) => open_variant(name);
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Outcome {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> Outcome {
        self.newtype = name;
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
        value: &T,
    ) -> Outcome {
        let depth = self.begin_variant(name);
        value.serialize(&mut *self)?;
        self.close_to(depth);
        Ok(())
    }
}

impl ser::SerializeMap for &mut Adapter<'_, '_> {
    type Ok = ();
    type Error = SerializeError;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Outcome {
        self.entry(&|adapter| key.serialize(adapter));
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Outcome {
        value.serialize(&mut **self)
    }

    #[inline]
    fn end(self) -> Outcome {
        self.writer.close();
        Ok(())
    }
}

macro_rules! containers {
    ($($trait:ident::$method:ident($this:ident $(, $name:ident)?) if $is_wanted:expr;)*) => {$(
        impl ser::$trait for &mut Adapter<'_, '_> {
            type Ok = ();
            type Error = SerializeError;

            fn $method<T: Serialize + ?Sized>(&mut $this, $($name: &'static str,)? value: &T) -> Outcome {
                if $is_wanted { value.serialize(&mut **$this) } else { Ok(()) }
            }

            #[inline]
            fn end(self) -> Outcome {
                self.writer.close();
                Ok(())
            }
        }
    )*};
}

containers! {
    SerializeSeq::serialize_element(self) if self.writer.item();
    SerializeTuple::serialize_element(self) if self.writer.item();
    SerializeTupleStruct::serialize_field(self) if self.positional_field();
    SerializeTupleVariant::serialize_field(self) if self.positional_field();
    SerializeStruct::serialize_field(self, name) if self.writer.field(name);
    SerializeStructVariant::serialize_field(self, name) if self.writer.field(name);
}
