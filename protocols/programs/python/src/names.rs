//! Interned strings. Every identifier and string literal gets its handle at compile time.
//!
//! A heap starts with the built-in classes, followed by the ASCII characters, the well-known names and the program's strings.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::heap::{Handle, Value};
use crate::types;

const CACHE_SLOTS: usize = 1 << 13;
const FIRST_CHARACTER: usize = types::ALL.len();
const FIRST_WELL_KNOWN: usize = FIRST_CHARACTER + 128;

/// The names that native code looks up with [`name!`].
#[rustfmt::skip]
const WELL_KNOWN: &[&str] = &[
    "", "<temporary>", "_AsyncGenerator", "_Code", "_Traceback", "__abs__", "__abstractmethods__", "__add__",
    "__and__", "__annotations__", "__await__", "__bool__", "__bytes__", "__call__", "__class__",
    "__contains__", "__copy__", "__dataclass_fields__", "__deepcopy__", "__delattr__", "__delete__",
    "__delitem__", "__dict__", "__eq__", "__float__", "__floordiv__", "__format__", "__func__", "__ge__",
    "__get__", "__getattr__", "__getattribute__", "__getitem__", "__getnewargs__", "__getstate__", "__gt__",
    "__hash__", "__iadd__", "__iand__", "__ifloordiv__", "__ilshift__", "__imatmul__", "__imod__", "__imul__",
    "__index__", "__init__", "__instancecheck__", "__int__", "__invert__", "__ior__", "__ipow__",
    "__irshift__", "__isub__", "__iter__", "__itruediv__", "__ixor__", "__le__", "__len__", "__lshift__",
    "__lt__", "__match_mapping__", "__match_sequence__", "__matmul__", "__missing__", "__mod__", "__module__",
    "__mul__", "__name__", "__ne__", "__neg__", "__new__", "__next__", "__or__", "__pos__", "__post_init__",
    "__pow__", "__radd__", "__rand__", "__reduce__", "__reduce_ex__", "__repr__", "__reversed__",
    "__rfloordiv__", "__rlshift__", "__rmatmul__", "__rmod__", "__rmul__", "__ror__", "__round__", "__rpow__",
    "__rrshift__", "__rshift__", "__rsub__", "__rtruediv__", "__rxor__", "__set__", "__setattr__",
    "__setitem__", "__setstate__", "__str__", "__sub__", "__subclasscheck__", "__truediv__", "__wrapped__",
    "__xor__", "_bad_star_argument", "_call_until", "_is_stored", "_match_field", "_new_bytes",
    "_refuse_abstract", "_repeated_keyword", "_round_to_tens", "_signature", "_singleton_deepcopy", "_state",
    "_subscript_class", "_value2member_map_", "_zip_strictly", "builtins", "chr", "close", "decode",
    "default_factory", "defaults", "fget", "index", "init", "isascii", "isprintable", "items", "keys",
    "names", "needed", "positional", "send", "stdout", "strict", "sys", "throw", "value", "write",
];

/// A string on the heap together with its hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    pub handle: Handle,
    pub hash: u32,
}

/// The [`Name`] of a well-known string, as a constant.
macro_rules! name {
    ($text:expr) => {
        const { $crate::names::Name::well_known($text) }
    };
}
pub(crate) use name;

impl Name {
    pub const fn well_known(text: &str) -> Self {
        let mut index = 0;
        while !WELL_KNOWN[index].eq_ignore_ascii_case(text) {
            index += 1;
            assert!(index < WELL_KNOWN.len(), "add the name to WELL_KNOWN");
        }
        Self { handle: Handle((FIRST_WELL_KNOWN + index) as u32), hash: hash_bytes(text.as_bytes()) }
    }

    #[inline]
    pub fn value(self) -> Value {
        Value::Object(self.handle)
    }
}

pub fn ascii_character(code: u8) -> Value {
    Value::Object(Handle(FIRST_CHARACTER as u32 + u32::from(code)))
}

/// A multiplicative hash that takes eight bytes at a time.
pub const fn hash_bytes(mut bytes: &[u8]) -> u32 {
    const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;
    let mut hash = bytes.len() as u64;
    while let Some((word, rest)) = bytes.split_first_chunk() {
        hash = (hash.rotate_left(23) ^ u64::from_le_bytes(*word)).wrapping_mul(MULTIPLIER);
        bytes = rest;
    }
    while let [byte, rest @ ..] = bytes {
        hash = (hash.rotate_left(23) ^ *byte as u64).wrapping_mul(MULTIPLIER);
        bytes = rest;
    }
    ((hash ^ (hash >> 32)).wrapping_mul(MULTIPLIER) >> 32) as u32
}

/// The name of an attribute that the embedder often reads, with its hash.
#[derive(Clone, Copy, Debug)]
pub struct Key<'a> {
    pub(crate) text: &'a str,
    pub(crate) hash: u32,
}

impl<'a> Key<'a> {
    pub const fn new(text: &'a str) -> Self {
        Self { text, hash: hash_bytes(text.as_bytes()) }
    }
}

#[derive(Clone, Debug)]
pub struct Interner {
    pub texts: Vec<Arc<str>>,
    names: BTreeMap<Arc<str>, Name>,
    /// The first name with each value of the low bits of the hash.
    cache: Vec<Option<Name>>,
    /// The position of each text in sorted order, once [`Interner::finish`] has been called.
    ranks: Vec<u32>,
}

impl Interner {
    pub fn new() -> Self {
        let mut interner = Self {
            texts: Vec::new(),
            names: BTreeMap::new(),
            cache: vec![None; CACHE_SLOTS],
            ranks: Vec::new(),
        };
        for character in '\0'..='\x7f' {
            interner.intern(character.encode_utf8(&mut [0]));
        }
        for text in WELL_KNOWN {
            interner.intern(text);
        }
        interner
    }

    pub fn get(&self, text: &str) -> Option<Name> {
        let cached = self.cache[hash_bytes(text.as_bytes()) as usize % CACHE_SLOTS]?;
        if self.text(cached) == text { Some(cached) } else { self.names.get(text).copied() }
    }

    pub fn intern(&mut self, text: &str) -> Name {
        self.get(text).unwrap_or_else(|| {
            let handle = Handle((FIRST_CHARACTER + self.texts.len()) as u32);
            let name = Name { handle, hash: hash_bytes(text.as_bytes()) };
            let text = Arc::<str>::from(text);
            self.texts.push(text.clone());
            self.names.insert(text, name);
            self.cache[name.hash as usize % CACHE_SLOTS].get_or_insert(name);
            name
        })
    }

    pub fn finish(&mut self) {
        self.ranks = vec![0; self.texts.len()];
        for (rank, name) in (0..).zip(self.names.values()) {
            self.ranks[name.handle.index() - FIRST_CHARACTER] = rank;
        }
    }

    #[inline]
    pub fn rank(&self, handle: Handle) -> Option<u32> {
        self.ranks.get(handle.index().wrapping_sub(FIRST_CHARACTER)).copied()
    }

    #[inline]
    pub fn contains(&self, handle: Handle) -> bool {
        self.text_at(handle).is_some()
    }

    #[inline]
    pub fn text_at(&self, handle: Handle) -> Option<&str> {
        self.texts.get(handle.index().wrapping_sub(FIRST_CHARACTER)).map(|text| &**text)
    }

    pub fn name_at(&self, handle: Handle) -> Option<Name> {
        self.text_at(handle).map(|text| Name { handle, hash: hash_bytes(text.as_bytes()) })
    }

    /// The text of a name that this interner returned.
    pub fn text(&self, name: Name) -> &str {
        &self.texts[name.handle.index() - FIRST_CHARACTER]
    }
}
