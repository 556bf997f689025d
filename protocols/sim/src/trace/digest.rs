//! Stable hashing of states and traces, through a [`Serializer`] that mixes a value into 64 bits.
//!
//! The hash is the same on every platform and in every build. Integers are hashed by value as 64-bit words (128-bit integers
//! as two), so the width of `usize` does not matter. Strings and bytes are hashed as their length and little-endian words,
//! enums by variant index, and sequences and maps with their length. Names, addresses and the standard library's hashers are
//! never used.

use crate::environment::random::{finalize_hash, mix_u64};
use serde::ser::{self, Serialize, Serializer};
use std::fmt;

/// The value that is hashed in place of the length of a sequence or map whose length is not known in advance.
/// [`SEQUENCE_END_MARKER`] then follows the elements.
const UNKNOWN_LENGTH_MARKER: u64 = u64::MAX;
/// The value that is hashed after the last element of a sequence or map of unknown length. It is also hashed when a value fails
/// to serialise.
const SEQUENCE_END_MARKER: u64 = 0x656e_6421_656e_6421;

/// The hash of one value.
#[inline]
pub fn hash_of<T: Serialize + ?Sized>(value: &T) -> u64 {
    let mut hash = 0;
    mix_into_hash(&mut hash, value);
    finalize_hash(hash)
}

/// Mixes a value into a rolling hash. The result depends on the order of the calls.
#[inline]
pub fn mix_into_hash<T: Serialize + ?Sized>(hash: &mut u64, value: &T) {
    mix_with(HashingSerializer { hash: *hash, skips_text: false }, hash, value);
}

/// Like [`mix_into_hash`], but leaves out every string. The trace hash uses this, so that names and wording can change.
#[inline]
pub fn mix_without_text<T: Serialize + ?Sized>(hash: &mut u64, value: &T) {
    mix_with(HashingSerializer { hash: *hash, skips_text: true }, hash, value);
}

#[inline]
fn mix_with<T: Serialize + ?Sized>(mut hasher: HashingSerializer, hash: &mut u64, value: &T) {
    let outcome = value.serialize(&mut hasher);
    *hash = if outcome.is_ok() { hasher.hash } else { mix_u64(hasher.hash, SEQUENCE_END_MARKER) };
}

/// A serialiser that hashes its input.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HashingSerializer {
    hash: u64,
    skips_text: bool,
}

impl HashingSerializer {
    #[inline]
    fn mix_word(&mut self, word: u64) {
        self.hash = mix_u64(self.hash, word);
    }

    #[inline]
    fn mix_bytes(&mut self, bytes: &[u8]) {
        self.mix_word(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks::<8>();
        for word in words {
            self.mix_word(u64::from_le_bytes(*word));
        }
        // Two reads that may overlap are quicker than a loop over the bytes.
        if let Some((low, high)) = rest.first_chunk().zip(rest.last_chunk()) {
            let [low, high] = [low, high].map(|half| u64::from(u32::from_le_bytes(*half)));
            self.mix_word(low | high << (8 * (rest.len() - 4)));
        } else if !rest.is_empty() {
            self.mix_word(rest.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte)));
        }
    }
}

/// The error for a value whose `Serialize` implementation fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this value cannot be serialised")]
pub struct SerializeError;

impl ser::Error for SerializeError {
    fn custom<T: fmt::Display>(_message: T) -> Self {
        SerializeError
    }
}

macro_rules! words {
    ($($method:ident($type:ty)),*) => {$(
        #[inline]
        fn $method(self, value: $type) -> Result<(), SerializeError> {
            self.mix_word(value as u64);
            Ok(())
        }
    )*};
}

impl<'a> Serializer for &'a mut HashingSerializer {
    type Ok = ();
    type Error = SerializeError;
    type SerializeSeq = SequenceHashingSerializer<'a>;
    type SerializeTuple = &'a mut HashingSerializer;
    type SerializeTupleStruct = &'a mut HashingSerializer;
    type SerializeTupleVariant = &'a mut HashingSerializer;
    type SerializeMap = SequenceHashingSerializer<'a>;
    type SerializeStruct = &'a mut HashingSerializer;
    type SerializeStructVariant = &'a mut HashingSerializer;

    words!(
        serialize_bool(bool),
        serialize_i8(i8),
        serialize_i16(i16),
        serialize_i32(i32),
        serialize_i64(i64),
        serialize_u8(u8),
        serialize_u16(u16),
        serialize_u32(u32),
        serialize_u64(u64),
        serialize_char(char)
    );

    #[inline]
    fn serialize_i128(self, value: i128) -> Result<(), SerializeError> {
        self.serialize_u128(value as u128)
    }
    #[inline]
    fn serialize_u128(self, value: u128) -> Result<(), SerializeError> {
        self.mix_word(value as u64);
        self.mix_word((value >> 64) as u64);
        Ok(())
    }
    #[inline]
    fn serialize_f32(self, value: f32) -> Result<(), SerializeError> {
        self.serialize_f64(f64::from(value))
    }
    #[inline]
    fn serialize_f64(self, value: f64) -> Result<(), SerializeError> {
        self.mix_word(value.to_bits());
        Ok(())
    }
    #[inline]
    fn serialize_str(self, text: &str) -> Result<(), SerializeError> {
        if !self.skips_text {
            self.mix_bytes(text.as_bytes());
        }
        Ok(())
    }
    #[inline]
    fn serialize_bytes(self, bytes: &[u8]) -> Result<(), SerializeError> {
        self.mix_bytes(bytes);
        Ok(())
    }
    #[inline]
    fn serialize_none(self) -> Result<(), SerializeError> {
        self.mix_word(0);
        Ok(())
    }
    #[inline]
    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), SerializeError> {
        self.mix_word(1);
        value.serialize(self)
    }
    #[inline]
    fn serialize_unit(self) -> Result<(), SerializeError> {
        Ok(())
    }
    #[inline]
    fn serialize_unit_struct(self, _name: &'static str) -> Result<(), SerializeError> {
        Ok(())
    }
    #[inline]
    fn serialize_unit_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
    ) -> Result<(), SerializeError> {
        self.mix_word(u64::from(index));
        Ok(())
    }
    #[inline]
    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> Result<(), SerializeError> {
        value.serialize(self)
    }
    #[inline]
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        value: &T,
    ) -> Result<(), SerializeError> {
        self.mix_word(u64::from(index));
        value.serialize(self)
    }
    #[inline]
    fn serialize_seq(self, length: Option<usize>) -> Result<SequenceHashingSerializer<'a>, SerializeError> {
        Ok(SequenceHashingSerializer::start_sequence(self, length))
    }
    #[inline]
    fn serialize_map(self, length: Option<usize>) -> Result<SequenceHashingSerializer<'a>, SerializeError> {
        Ok(SequenceHashingSerializer::start_sequence(self, length))
    }
    #[inline]
    fn serialize_tuple(self, _length: usize) -> Result<Self, SerializeError> {
        Ok(self)
    }
    #[inline]
    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Self, SerializeError> {
        Ok(self)
    }
    #[inline]
    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Self, SerializeError> {
        Ok(self)
    }
    #[inline]
    fn serialize_tuple_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, SerializeError> {
        self.mix_word(u64::from(index));
        Ok(self)
    }
    #[inline]
    fn serialize_struct_variant(
        self,
        _: &'static str,
        index: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Self, SerializeError> {
        self.mix_word(u64::from(index));
        Ok(self)
    }
    #[inline]
    fn is_human_readable(&self) -> bool {
        false
    }
}

/// The serde helper through which [`HashingSerializer`] hashes the elements of a sequence or a map.
#[derive(Debug)]
pub struct SequenceHashingSerializer<'a> {
    hasher: &'a mut HashingSerializer,
    needs_end_marker: bool,
}

impl<'a> SequenceHashingSerializer<'a> {
    #[inline]
    fn start_sequence(hasher: &'a mut HashingSerializer, length: Option<usize>) -> Self {
        hasher.mix_word(length.map_or(UNKNOWN_LENGTH_MARKER, |n| n as u64));
        Self { hasher, needs_end_marker: length.is_none() }
    }

    #[inline]
    fn finish(self) {
        if self.needs_end_marker {
            self.hasher.mix_word(SEQUENCE_END_MARKER);
        }
    }
}

impl ser::SerializeSeq for SequenceHashingSerializer<'_> {
    type Ok = ();
    type Error = SerializeError;
    #[inline]
    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), SerializeError> {
        value.serialize(&mut *self.hasher)
    }
    #[inline]
    fn end(self) -> Result<(), SerializeError> {
        self.finish();
        Ok(())
    }
}

impl ser::SerializeMap for SequenceHashingSerializer<'_> {
    type Ok = ();
    type Error = SerializeError;
    #[inline]
    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), SerializeError> {
        key.serialize(&mut *self.hasher)
    }
    #[inline]
    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), SerializeError> {
        value.serialize(&mut *self.hasher)
    }
    #[inline]
    fn end(self) -> Result<(), SerializeError> {
        self.finish();
        Ok(())
    }
}

macro_rules! fixed_shape {
    ($($trait:ident::$method:ident($($key:ty)?)),*) => {$(
        impl ser::$trait for &mut HashingSerializer {
            type Ok = ();
            type Error = SerializeError;
            #[inline]
            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $key,)? value: &T) -> Result<(), SerializeError> {
                value.serialize(&mut **self)
            }
            #[inline]
            fn end(self) -> Result<(), SerializeError> {
                Ok(())
            }
        }
    )*};
}

fixed_shape!(
    SerializeTuple::serialize_element(),
    SerializeTupleStruct::serialize_field(),
    SerializeTupleVariant::serialize_field(),
    SerializeStruct::serialize_field(&'static str),
    SerializeStructVariant::serialize_field(&'static str)
);

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[derive(serde::Serialize)]
    enum Shape {
        Empty,
        Wrapped(u16),
        Pair(i32, String),
        Named { at: usize, of: Option<i64> },
    }

    fn everything() -> Vec<u64> {
        vec![
            hash_of(&0u8),
            hash_of(&1u64),
            hash_of(&-1i64),
            hash_of(&(1u128 << 100)),
            hash_of("potholes"),
            hash_of("nine bytes"),
            hash_of(&vec![1u32, 2, 3]),
            hash_of(&BTreeMap::from([(1u8, "a"), (2, "b")])),
            hash_of(&Shape::Empty),
            hash_of(&Shape::Wrapped(7)),
            hash_of(&Shape::Pair(-7, "seven".to_owned())),
            hash_of(&Shape::Named { at: 5, of: Some(-9) }),
            hash_of(&Shape::Named { at: 5, of: None }),
            hash_of(&1.5f64),
            hash_of(&(true, 'x')),
        ]
    }

    /// The values are hard-coded so that native, wasm, debug and release builds must all agree.
    #[test]
    fn the_same_hash_everywhere() {
        assert_eq!(everything(), KNOWN);
    }

    const KNOWN: [u64; 15] = [
        10357519086311344877,
        16475209711374874282,
        17196330493330111693,
        11005508330027266727,
        13948734411557979704,
        9720842931728994133,
        17300048243320518811,
        6152222801746876295,
        10357519086311344877,
        1362623237966850956,
        2870454091979160415,
        8741815823161031938,
        2832013334595960134,
        8903368724771217250,
        11770101967216914059,
    ];

    /// Only values of the same type must differ. Types are not hashed, so `0` and an empty list may collide.
    #[test]
    fn different_values_differ() {
        fn all_differ(mut hashes: Vec<u64>) {
            let count = hashes.len();
            hashes.sort_unstable();
            hashes.dedup();
            assert_eq!(hashes.len(), count);
        }
        all_differ((0..50_000u64).map(|n| hash_of(&n)).collect());
        all_differ(
            (0..64)
                .map(|bit| hash_of(&(1u64 << bit, 0u64)))
                .chain((0..64).map(|bit| hash_of(&(0u64, 1u64 << bit))))
                .collect(),
        );
        all_differ((0..300usize).map(|n| hash_of(&vec![0u8; n])).collect());
        all_differ((0..300usize).map(|n| hash_of(&"\0".repeat(n))).collect());
        let lists: [&[&[u8]]; 6] = [&[&[1, 2], &[]], &[&[1], &[2]], &[&[1, 2]], &[&[], &[1, 2]], &[], &[&[]]];
        all_differ(lists.iter().map(hash_of).collect());
        let shapes = [Shape::Empty, Shape::Wrapped(0), Shape::Wrapped(1), Shape::Pair(0, String::new())];
        all_differ(shapes.iter().map(hash_of).collect());
    }

    #[test]
    fn hash_ignores_integer_width_but_not_order() {
        assert_eq!(hash_of(&7u8), hash_of(&7usize));
        assert_eq!(hash_of(&-7i8), hash_of(&-7isize));
        let (mut ab, mut ba) = (0, 0);
        mix_into_hash(&mut ab, "a");
        mix_into_hash(&mut ab, "b");
        mix_into_hash(&mut ba, "b");
        mix_into_hash(&mut ba, "a");
        assert_ne!(ab, ba);
    }

    #[test]
    fn without_text_only_the_other_parts_count() {
        let hash = |number: i8, text: &str| {
            let mut hash = 0;
            mix_without_text(&mut hash, &Shape::Pair(number.into(), text.to_owned()));
            hash
        };
        assert_eq!(hash(7, "it leads already"), hash(7, "n1 is already the leader"));
        assert_ne!(hash(7, "seven"), hash(8, "seven"));
    }

    #[test]
    fn a_refusal_still_leaves_a_hash() {
        struct Refuses;
        impl Serialize for Refuses {
            fn serialize<S: Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
                Err(ser::Error::custom("no"))
            }
        }
        assert_ne!(hash_of(&Refuses), hash_of(&()));
    }
}
