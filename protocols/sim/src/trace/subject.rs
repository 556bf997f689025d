//! What facts, messages and violations are about, as data.
//!
//! Subjects are derived from a value's field types through `Serialize`, so a lab declares nothing. Two events that share a subject
//! concern the same slot, transaction, key or value, however their sentences are worded. Subjects are not part of the trace hash.

use crate::environment::random::mix_u64;
use crate::ids::{ActorId, MessageId};
use serde::ser::{self, Serialize};
use std::fmt;
use std::sync::Arc;

/// A message that carries a whole log is about nothing in particular.
const MAX_SUBJECTS: usize = 200;
/// A struct of at most this many numbers, such as a transaction's ID, is one subject.
const MAX_NUMBERS_IN_ID: usize = 3;

/// Something that an event is about.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// A node or a client.
    Actor(ActorId),
    /// A key, a value or the label of an operation.
    Text(Arc<str>),
    /// A term, a slot, a transaction or the like. `kind` is the name of its type or, for a plain number, of its field.
    Id {
        /// For example, `Term`.
        kind: &'static str,
        /// The number, or a hash of several.
        value: u64,
    },
}

/// Names the operation that completed at this time, in nanoseconds. A monitor uses it if no value identifies that operation.
#[derive(serde::Serialize)]
pub struct CompletedAt(pub u64);

/// The contents of a message.
#[derive(Clone, Debug)]
pub struct MessageContents {
    /// The message's ID.
    pub id: MessageId,
    /// Its [label](crate::protocol::Message::label), such as `add milk`.
    pub label: String,
    /// A hash of its contents.
    pub digest: u64,
    /// What it is about.
    pub subjects: Vec<Subject>,
    /// Its body as JSON, if it is a program's message.
    pub body: Option<String>,
}

/// The subjects of `value`, in the order of its fields.
pub fn subjects_of<T: Serialize + ?Sized>(value: &T) -> Vec<Subject> {
    let mut collector = Collector::default();
    // An error means only that there are too many.
    let _ = value.serialize(&mut collector);
    collector.subjects
}

#[derive(Default)]
struct Collector {
    subjects: Vec<Subject>,
    /// The name of the innermost newtype or field.
    kind: &'static str,
    /// The enclosing structs, innermost last.
    structs: Vec<OpenStruct>,
}

struct OpenStruct {
    name: &'static str,
    /// The numbers in it so far, or `None` if it also holds something else.
    numbers: Option<(usize, u64)>,
    /// The index of its first subject.
    start: usize,
}

#[derive(Debug)]
struct TooMany;

impl fmt::Display for TooMany {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("too many subjects")
    }
}

impl std::error::Error for TooMany {}

impl ser::Error for TooMany {
    fn custom<T: fmt::Display>(_: T) -> Self {
        Self
    }
}

type Outcome<T = ()> = Result<T, TooMany>;

impl Collector {
    fn add(&mut self, subject: Subject) -> Outcome {
        self.subjects.push(subject);
        if self.subjects.len() < MAX_SUBJECTS { Ok(()) } else { Err(TooMany) }
    }

    #[inline(never)]
    fn number(&mut self, value: u64) -> Outcome {
        if let Some((count, hash)) = self.structs.last_mut().and_then(|it| it.numbers.as_mut()) {
            (*count, *hash) = (*count + 1, mix_u64(*hash, value));
        }
        match self.kind {
            "" | "Time" | "Span" => Ok(()),
            "ActorId" => self.add(Subject::Actor(ActorId::from_raw(value as u16))),
            kind => self.add(Subject::Id { kind, value }),
        }
    }

    #[inline(never)]
    fn text(&mut self, text: &str) -> Outcome {
        self.rule_out_id();
        if text.is_empty() { Ok(()) } else { self.add(Subject::Text(text.into())) }
    }

    fn rule_out_id(&mut self) {
        self.structs.last_mut().into_iter().for_each(|it| it.numbers = None);
    }

    /// Begins a struct with this name, or any other compound value if the name is empty.
    #[inline(never)]
    fn open(&mut self, name: &'static str) -> Outcome<&mut Self> {
        self.rule_out_id();
        self.kind = "";
        let numbers = (!name.is_empty()).then_some((0, 0));
        self.structs.push(OpenStruct { name, numbers, start: self.subjects.len() });
        Ok(self)
    }

    #[inline(never)]
    fn close(&mut self) -> Outcome {
        self.kind = "";
        match self.structs.pop() {
            Some(OpenStruct { name, numbers: Some((2..=MAX_NUMBERS_IN_ID, value)), start }) => {
                // The serial number in an ID means nothing without the rest of that ID.
                let parts = self.subjects.split_off(start).into_iter();
                self.subjects
                    .extend(parts.filter(|it| !matches!(it, Subject::Id { kind: "number" | "life", .. })));
                self.add(Subject::Id { kind: name, value })
            }
            _ => Ok(()),
        }
    }

    fn part<T: Serialize + ?Sized>(&mut self, kind: &'static str, value: &T) -> Outcome {
        self.kind = kind;
        value.serialize(self)
    }
}

macro_rules! numbers {
    ($($method:ident: $type:ty),*) => {$(
        fn $method(self, value: $type) -> Outcome {
            self.number(value as u64)
        }
    )*};
}

macro_rules! ignored {
    ($($method:ident($($type:ty),*)),*) => {$(
        fn $method(self $(, _: $type)*) -> Outcome {
            Ok(())
        }
    )*};
}

impl ser::Serializer for &mut Collector {
    type Ok = ();
    type Error = TooMany;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    numbers!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64, serialize_i128: i128);
    numbers!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u128: u128);
    ignored!(
        serialize_bool(bool),
        serialize_f32(f32),
        serialize_f64(f64),
        serialize_char(char),
        serialize_bytes(&[u8])
    );
    ignored!(serialize_none(), serialize_unit(), serialize_unit_struct(&'static str));
    ignored!(serialize_unit_variant(&'static str, u32, &'static str));

    fn serialize_u64(self, value: u64) -> Outcome {
        self.number(value)
    }

    fn serialize_str(self, text: &str) -> Outcome {
        self.text(text)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Outcome {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> Outcome {
        self.part(name, value)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Outcome {
        self.part(variant, value)
    }

    fn serialize_seq(self, _: Option<usize>) -> Outcome<Self> {
        self.open("")
    }

    fn serialize_tuple(self, _: usize) -> Outcome<Self> {
        self.open("")
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Outcome<Self> {
        self.open(name)
    }

    fn serialize_tuple_variant(self, _: &'static str, _: u32, _: &'static str, _: usize) -> Outcome<Self> {
        self.open("")
    }

    fn serialize_map(self, _: Option<usize>) -> Outcome<Self> {
        self.open("")
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Outcome<Self> {
        self.open(name)
    }

    fn serialize_struct_variant(self, _: &'static str, _: u32, _: &'static str, _: usize) -> Outcome<Self> {
        self.open("")
    }
}

macro_rules! compounds {
    ($($compound:ident { $($method:ident($($field:ident)?)),* })*) => {$(
        impl ser::$compound for &mut Collector {
            type Ok = ();
            type Error = TooMany;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $($field: &'static str,)? value: &T) -> Outcome {
                self.part([$($field,)? ""][0], value)
            })*

            fn end(self) -> Outcome {
                self.close()
            }
        }
    )*};
}

compounds! {
    SerializeSeq { serialize_element() }
    SerializeTuple { serialize_element() }
    SerializeTupleStruct { serialize_field() }
    SerializeTupleVariant { serialize_field() }
    SerializeMap { serialize_key(), serialize_value() }
    SerializeStruct { serialize_field(name) }
    SerializeStructVariant { serialize_field(name) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Time;
    use serde::Serialize;

    #[derive(Serialize)]
    struct Slot(u64);

    #[derive(Serialize)]
    struct Transaction {
        coordinator: ActorId,
        number: u32,
    }

    #[derive(Serialize)]
    enum Fact {
        Chosen { slot: Slot, offset: u64, value: Option<&'static str>, at: Time },
    }

    #[test]
    fn subjects_follow_from_types_and_field_names() {
        let fact = Fact::Chosen { slot: Slot(5), offset: 5, value: Some("tea"), at: Time(5) };
        let id = |kind| Subject::Id { kind, value: 5 };
        assert_eq!(subjects_of(&fact), [id("Slot"), id("offset"), Subject::Text("tea".into())]);
    }

    #[test]
    fn a_struct_of_numbers_is_also_one_subject() {
        let of = |node, number| subjects_of(&Transaction { coordinator: ActorId::node(node), number });
        assert_eq!(of(1, 7)[0], Subject::Actor(ActorId::node(1)));
        assert!(matches!(of(1, 7)[..], [_, Subject::Id { kind: "Transaction", .. }]));
        assert!(of(1, 7).iter().all(|it| !of(2, 7).contains(it)), "they share only a serial number");
    }

    #[test]
    fn a_huge_value_is_cut_short() {
        assert_eq!(subjects_of(&vec!["x"; 10_000]).len(), MAX_SUBJECTS);
    }
}
