//! Values, and the objects that they refer to.

use std::collections::VecDeque;
use std::sync::Arc;

use num_bigint::BigInt;

use super::members::MemberCache;
use super::{Dict, Overrides, Set};
use crate::builtins::NativeId;
use crate::builtins::shortcuts::Shortcut;
use crate::bytecode::{CodeId, Label};
use crate::limits::{ENTRY_BYTES, ITEM_BYTES, OBJECT_BYTES};
use crate::names::hash_bytes;

/// The address of an object in a heap.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Handle(pub(crate) u32);

impl Handle {
    #[inline]
    pub(crate) fn index(self) -> usize {
        self.0 as usize
    }
}

/// A scalar, or a reference into the heap of one machine. `==` compares identity.
#[derive(Clone, Copy, Debug)]
#[repr(u64)]
pub enum Value {
    None,
    Bool(bool),
    Int(i64),
    Float(f64),
    Object(Handle),
    Native(NativeId),
    NotImplemented,
    Ellipsis,
    /// An unbound variable or an omitted argument. Programs never see it.
    Unset,
}

impl PartialEq for Value {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Object(a), Self::Object(b)) => a == b,
            (Self::Int(a), Self::Int(b)) => a == b,
            (Self::Bool(a), Self::Bool(b)) => a == b,
            // The bits of a NaN differ between platforms.
            (Self::Float(a), Self::Float(b)) => a.to_bits() == b.to_bits() || a.is_nan() && b.is_nan(),
            (Self::Native(a), Self::Native(b)) => a == b,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }
}

impl Value {
    #[inline]
    pub(crate) fn is_set(self) -> bool {
        !matches!(self, Self::Unset)
    }

    #[inline]
    pub(crate) fn if_set(self) -> Option<Self> {
        self.is_set().then_some(self)
    }

    /// An optional argument, for which `None` means the same as leaving it out.
    #[inline]
    pub(crate) fn if_given(self) -> Option<Self> {
        (!matches!(self, Self::Unset | Self::None)).then_some(self)
    }

    #[inline]
    pub(crate) fn or(self, default: Self) -> Self {
        self.if_set().unwrap_or(default)
    }
}

impl From<Handle> for Value {
    #[inline]
    fn from(handle: Handle) -> Self {
        Self::Object(handle)
    }
}

impl From<usize> for Value {
    #[inline]
    fn from(count: usize) -> Self {
        Self::Int(count as i64)
    }
}

#[derive(Clone, Debug)]
#[repr(u8)]
pub enum Object {
    /// No object. It links to the next free address.
    Vacant(Option<Handle>),
    Str(Text),
    /// Each byte is stored as the character with that code, so that bytes can share the code for strings.
    Bytes(Text),
    /// An integer that does not fit in [`Value::Int`].
    BigInt(Arc<BigInt>),
    List(Vec<Value>),
    Tuple(Vec<Value>),
    Deque(Deque),
    Dict(Dict),
    Set(Set),
    DictView(DictPart, Value),
    Range(Range),
    Slice([Value; 3]),
    Cell(Value),
    Function(Box<Function>),
    Method {
        function: Value,
        receiver: Value,
    },
    Class(Box<Class>),
    Instance(Instance),
    /// The payload of an instance of `BaseException`.
    Exception(Box<Exception>),
    Super {
        class: Handle,
        receiver: Value,
    },
    Iterator(Iter),
    Generator(Box<Generator>),
    Unknown(Box<crate::unknown::Unknown>),
}

#[derive(Clone, Debug)]
pub struct Text {
    pub utf8: Arc<str>,
    pub hash: u32,
    /// The length in characters.
    pub length: usize,
}

impl Text {
    pub fn new(utf8: Arc<str>) -> Self {
        Self { hash: hash_bytes(utf8.as_bytes()), length: utf8.chars().count(), utf8 }
    }

    pub fn is_ascii(&self) -> bool {
        self.length == self.utf8.len()
    }

    /// The byte offset of the character at `index`, or of the end.
    pub fn offset(&self, index: usize) -> usize {
        if self.is_ascii() {
            return index.min(self.length);
        }
        self.utf8.char_indices().nth(index).map_or(self.utf8.len(), |(offset, _)| offset)
    }
}

#[derive(Clone, Debug, Default)]
pub struct Deque {
    pub items: VecDeque<Value>,
    pub max_length: Option<i64>,
    /// Counts insertions and removals, so that an iterator notices them.
    pub changes: usize,
}

impl Deque {
    /// Removes an item, and gives back spare capacity, which is not metered.
    pub fn remove(&mut self, index: usize) -> Option<Value> {
        self.changes = self.changes.wrapping_add(1);
        if self.items.capacity() > 4 * self.items.len() + 16 {
            self.items.shrink_to_fit();
        }
        self.items.remove(index)
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum DictPart {
    Keys,
    Values,
    Items,
}

#[derive(Clone, Copy, Debug)]
pub struct Range {
    pub start: i64,
    pub stop: i64,
    /// Never zero.
    pub step: i64,
}

impl Range {
    pub fn length(self) -> i64 {
        if self.stop.cmp(&self.start) != self.step.cmp(&0) {
            return 0;
        }
        self.stop.abs_diff(self.start).div_ceil(self.step.unsigned_abs()).try_into().unwrap_or(i64::MAX)
    }

    pub fn at(self, index: i64) -> i64 {
        self.start.wrapping_add(self.step.wrapping_mul(index))
    }

    /// The members of a range that was fitted to a sequence.
    pub fn indices(self) -> impl Iterator<Item = usize> {
        (0..self.length()).map(move |index| self.at(index) as usize)
    }
}

/// The fields that every call reads come first.
#[derive(Clone, Debug)]
#[repr(C)]
pub struct Function {
    pub code: CodeId,
    pub globals: Value,
    /// Native code that a call tries before the body.
    pub shortcut: Option<Shortcut>,
    /// The defaults of the last named parameters.
    pub defaults: Vec<Value>,
    pub cells: Vec<Value>,
    /// A function that returns `__annotations__`, or unset.
    pub annotator: Value,
    pub shortcut_data: Value,
    /// A dictionary, or unset until one is needed.
    pub attributes: Value,
}

#[derive(Clone, Debug)]
pub struct Class {
    pub name: String,
    pub qualified_name: String,
    pub metaclass: Handle,
    pub bases: Vec<Handle>,
    /// The method resolution order, starting with the class itself.
    pub mro: Vec<Handle>,
    pub subclasses: Vec<Handle>,
    pub attributes: Value,
    /// The built-in class that decides what an instance's payload is.
    pub layout: Handle,
    /// The function that makes an exact instance of a built-in class.
    pub constructor: Option<NativeId>,
    /// If `__slots__` restricts the attributes of an instance, a dictionary with their names as keys. Otherwise unset.
    pub slots: Value,
    pub overrides: Overrides,
    /// Dropped when a member of the class or of an ancestor changes.
    pub members: Option<MemberCache>,
}

#[derive(Clone, Copy, Debug)]
pub struct Instance {
    pub class: Handle,
    /// The default hash. Unlike the address, it survives a copy to another machine.
    pub serial: u32,
    pub attributes: Value,
    /// The built-in value that an instance of a subclass of a built-in class stands for. Otherwise unset.
    pub payload: Value,
}

#[derive(Clone, Debug)]
pub struct Exception {
    pub args: Value,
    /// Unset unless the exception was raised with `from`.
    pub cause: Value,
    pub context: Value,
    /// The learner's functions and lines that the exception has passed, innermost first.
    pub trace: Vec<(CodeId, u32)>,
}

#[derive(Clone, Copy, Debug)]
pub struct Iter {
    pub kind: IterKind,
    pub source: Value,
    pub position: i64,
}

#[derive(Clone, Copy, Debug)]
pub enum IterKind {
    Exhausted,
    /// Over a list or a tuple.
    Sequence,
    /// Over a string or bytes. The position is a byte offset.
    Text,
    Range {
        stop: i64,
        step: i64,
    },
    Deque {
        changes: usize,
    },
    Set {
        length: usize,
    },
    Dict {
        part: DictPart,
        length: usize,
        remaining: usize,
        backwards: bool,
    },
    /// Calls `__getitem__` until it raises `IndexError`.
    Indexed {
        backwards: bool,
    },
    Enumerate,
    /// The source is a tuple of iterators.
    Zip,
    /// The source is a tuple of iterators.
    Map(Value),
    Filter(Value),
}

/// An entry on the stack of exception handlers.
#[derive(Clone, Copy, Debug)]
pub enum Block {
    /// `height` is the size of the frame's part of the value stack.
    Try {
        handler: Label,
        height: usize,
    },
    Handling(Value),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum GeneratorState {
    Suspended,
    Running,
    Finished,
}

/// The saved frame of a generator or a coroutine.
#[derive(Clone, Debug)]
pub struct Generator {
    pub code: CodeId,
    pub globals: Value,
    pub is_coroutine: bool,
    /// Whether the generator was made in the header of a `for` loop, so that nothing else refers to it.
    pub is_temporary: bool,
    pub state: GeneratorState,
    pub next_op: usize,
    pub stack: Vec<Value>,
    pub blocks: Vec<Block>,
}

/// Defines a method that visits every handle in an object, by shared or by mutable reference.
macro_rules! handle_visitor {
    ($name:ident $(, $mutable:tt)?) => {
        pub fn $name(&$($mutable)? self, handle: &mut impl FnMut(&$($mutable)? Handle)) {
            let mut visit = |value: &$($mutable)? Value| {
                if let Value::Object(inner) = value {
                    handle(inner);
                }
            };
            match self {
                Self::Vacant(_) | Self::Str(_) | Self::Bytes(_) | Self::BigInt(_) | Self::Range(_) => {}
                Self::Unknown(_) => {}
                Self::List(items) | Self::Tuple(items) => items.into_iter().for_each(visit),
                Self::Deque(Deque { items, .. }) => items.into_iter().for_each(visit),
                Self::Slice(bounds) => bounds.into_iter().for_each(visit),
                Self::Set(Set { table, .. }) => table.into_iter().for_each(|(_, key)| visit(key)),
                Self::Dict(Dict { entries, .. }) => {
                    for super::Entry { key, value, .. } in entries {
                        visit(key);
                        visit(value);
                    }
                }
                Self::DictView(_, value) | Self::Cell(value) => visit(value),
                Self::Method { function, receiver } => [function, receiver].into_iter().for_each(visit),
                Self::Function(function) => {
                    let Function { globals, defaults, cells, annotator, shortcut_data, attributes, .. } =
                        &$($mutable)? **function;
                    let values = [globals, annotator, shortcut_data, attributes];
                    values.into_iter().chain(defaults).chain(cells).for_each(visit);
                }
                Self::Class(class) => {
                    let Class { metaclass, bases, mro, subclasses, attributes, slots, .. } = &$($mutable)? **class;
                    [attributes, slots].into_iter().for_each(visit);
                    [metaclass].into_iter().chain(bases).chain(mro).chain(subclasses).for_each(handle);
                }
                Self::Instance(Instance { class, attributes, payload, .. }) => {
                    [attributes, payload].into_iter().for_each(visit);
                    handle(class);
                }
                Self::Exception(exception) => {
                    let Exception { args, cause, context, .. } = &$($mutable)? **exception;
                    [args, cause, context].into_iter().for_each(visit);
                }
                Self::Super { class, receiver } => {
                    visit(receiver);
                    handle(class);
                }
                Self::Iterator(Iter { kind, source, .. }) => {
                    visit(source);
                    if let IterKind::Map(function) | IterKind::Filter(function) = kind {
                        visit(function);
                    }
                }
                Self::Generator(generator) => {
                    let Generator { globals, stack, blocks, .. } = &$($mutable)? **generator;
                    for block in blocks {
                        if let Block::Handling(exception) = block {
                            visit(exception);
                        }
                    }
                    [globals].into_iter().chain(stack).for_each(visit);
                }
            }
        }
    };
}

impl Object {
    handle_visitor!(visit_handles);
    handle_visitor!(visit_handles_mut, mut);

    /// The nominal size, which is the same on every platform.
    #[inline(always)]
    pub fn bytes(&self) -> u64 {
        let items = |count: usize| count as u64 * ITEM_BYTES;
        let contents = match self {
            Self::Str(text) | Self::Bytes(text) => text.utf8.len() as u64,
            Self::BigInt(number) => OBJECT_BYTES + number.bits() / 8,
            Self::List(values) | Self::Tuple(values) => items(values.len()),
            Self::Deque(deque) => items(deque.items.len()),
            Self::Dict(dict) => dict.entries.len() as u64 * ENTRY_BYTES,
            Self::Set(set) => set.bytes(),
            Self::Function(function) => OBJECT_BYTES + items(function.defaults.len() + function.cells.len()),
            Self::Class(class) => 8 * OBJECT_BYTES + (class.name.len() + class.qualified_name.len()) as u64,
            Self::Exception(exception) => OBJECT_BYTES + items(exception.trace.len()),
            Self::Generator(generator) => {
                OBJECT_BYTES + items(generator.stack.len() + generator.blocks.len())
            }
            _ => 0,
        };
        OBJECT_BYTES + contents
    }
}
