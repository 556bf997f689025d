//! Describes a machine between events, so that two machines with the same description behave alike from then on.
//!
//! Objects are numbered in the order in which a walk meets them. So the description keeps aliases and the order of containers, but
//! leaves out addresses and garbage. A program that can tell even those apart is reported through [`Dependence`].

use crate::heap::{Block, Handle, Heap, Iter, IterKind, Object, Value};
use crate::machine::Machine;
use crate::vm::Vm;

/// Something that a program can observe, although the description of its machine leaves it out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outside {
    Address,
    Clock,
    Randomness,
}

/// What a machine's events have depended on.
#[derive(Clone, Copy, Debug, Default)]
pub struct Dependence {
    /// Whether an instance was hashed by its serial number, which decides the order of a set.
    pub has_used_serials: bool,
    /// The first observation of anything else, with its line.
    pub first: Option<(Outside, u32)>,
}

impl Heap {
    /// Adds any observation of an unknown value to the dependence.
    #[inline]
    pub fn note_observation(&mut self) {
        if let Some(observed) = self.watch.as_mut().and_then(|watch| watch.observed.take()) {
            self.dependence.first.get_or_insert(observed);
        }
    }

    fn note_dependence(&mut self, outside: Outside, line: u32) {
        self.note_observation();
        self.dependence.first.get_or_insert((outside, line));
    }
}

impl Vm<'_> {
    #[inline]
    pub fn note_dependence(&mut self, outside: Outside) {
        if self.heap.dependence.first.is_none() {
            let line = self.location().line;
            self.heap.note_dependence(outside, line);
        }
    }

    /// Notes that the program can see the address of `handle`. What the top level made is at the same address in every clone.
    pub fn note_address(&mut self, handle: Handle) {
        if !self.heap.arena.is_permanent(handle) {
            self.note_dependence(Outside::Address);
        }
    }
}

impl Machine {
    /// Lets the host note what one of its functions has revealed.
    pub fn note_dependence(&mut self, outside: Outside, line: u32) {
        self.heap.note_dependence(outside, line);
    }

    /// What has been noted since [`Machine::use_unknown_values`].
    pub fn dependence(&self) -> Dependence {
        self.heap.dependence
    }

    /// Appends a description of `root`, and of everything that has changed in the modules since the top level ran.
    pub fn write_identity(&self, root: Value, with_serials: bool, bytes: &mut Vec<u8>) {
        let heap = &*self.heap;
        let mut writer = Writer { heap, bytes, numbers: vec![0; heap.arena.end()], found: Vec::new() };
        writer.write(Part::Value(root));
        writer.word(self.recursion_limit as u64);
        writer.word(if with_serials { heap.instances_made.into() } else { 0 });

        for handle in heap.arena.maybe_changed() {
            let parts = parts_of(heap, heap.arena.get(handle), with_serials);
            let original = parts_of(heap, heap.arena.original(handle), with_serials);
            if parts != original {
                writer.write_changes(handle, &parts, &original);
            }
        }
        writer.word(0);

        let mut written = 0;
        while let Some(&handle) = writer.found.get(written) {
            let parts = parts_of(heap, heap.arena.get(handle), with_serials);
            writer.word(parts.len() as u64);
            parts.into_iter().for_each(|part| writer.write(part));
            written += 1;
        }
    }

    /// The nominal size of the memory that this clone does not share with `parent`.
    pub fn bytes_apart_from(&self, parent: &Self) -> u64 {
        self.heap.arena.bytes_apart_from(&parent.heap.arena)
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Part<'a> {
    Word(u64),
    Text(&'a str),
    Value(Value),
}

struct Writer<'a> {
    heap: &'a Heap,
    bytes: &'a mut Vec<u8>,
    /// By address, one more than the object's position in `found`, or 0.
    numbers: Vec<u32>,
    found: Vec<Handle>,
}

impl Writer<'_> {
    /// Writes seven bits per byte.
    fn word(&mut self, mut word: u64) {
        while word >= 0x80 {
            self.bytes.push(word as u8 | 0x80);
            word >>= 7;
        }
        self.bytes.push(word as u8);
    }

    fn write(&mut self, part: Part<'_>) {
        let (tag, word) = match part {
            Part::Word(word) => (0, word),
            Part::Text(text) => (1, text.len() as u64),
            Part::Value(Value::None) => (2, 0),
            Part::Value(Value::NotImplemented) => (2, 1),
            Part::Value(Value::Ellipsis) => (2, 2),
            Part::Value(Value::Unset) => (2, 3),
            Part::Value(Value::Bool(truth)) => (3, truth.into()),
            Part::Value(Value::Int(number)) => (4, number as u64),
            // The bits of a NaN differ between platforms.
            Part::Value(Value::Float(number)) => {
                (5, if number.is_nan() { u64::MAX } else { number.to_bits() })
            }
            Part::Value(Value::Native(id)) => (6, id.number().into()),
            Part::Value(Value::Object(handle)) if self.heap.arena.is_permanent(handle) => {
                (7, handle.0.into())
            }
            Part::Value(Value::Object(handle)) => (8, self.number_of(handle).into()),
        };
        self.bytes.push(tag);
        self.word(word);
        if let Part::Text(text) = part {
            self.bytes.extend(text.as_bytes());
        }
    }

    fn number_of(&mut self, handle: Handle) -> u32 {
        if self.numbers[handle.index()] == 0 {
            self.found.push(handle);
            self.numbers[handle.index()] = self.found.len() as u32;
        }
        self.numbers[handle.index()]
    }

    /// Writes how an object of the top level differs from what it was. A module's dictionary is long, and little of it changes.
    fn write_changes(&mut self, handle: Handle, parts: &[Part<'_>], original: &[Part<'_>]) {
        self.word(u64::from(handle.0) + 1);
        self.word(parts.len() as u64);
        for (index, part) in parts.iter().enumerate() {
            if original.get(index) != Some(part) {
                self.word(index as u64 + 1);
                self.write(*part);
            }
        }
        self.word(0);
    }
}

#[derive(Default)]
struct Parts<'a>(Vec<Part<'a>>);

impl<'a> Parts<'a> {
    fn word(&mut self, word: u64) -> &mut Self {
        self.0.push(Part::Word(word));
        self
    }

    fn text(&mut self, text: &'a str) -> &mut Self {
        self.0.push(Part::Text(text));
        self
    }

    fn value(&mut self, value: impl Into<Value>) -> &mut Self {
        self.0.push(Part::Value(value.into()));
        self
    }

    fn int(&mut self, number: i64) -> &mut Self {
        self.value(Value::Int(number))
    }

    /// Adds the values and then a word, so that one list cannot run into the next.
    fn list(&mut self, values: impl IntoIterator<Item = impl Into<Value>>) -> &mut Self {
        self.0.extend(values.into_iter().map(|value| Part::Value(value.into())));
        self.word(0)
    }

    fn iterator(&mut self, heap: &Heap, iterator: &Iter) -> &mut Self {
        self.value(iterator.source).int(iterator.position);
        match (iterator.kind, heap.get(iterator.source)) {
            (IterKind::Exhausted, _) => self.word(0),
            (IterKind::Sequence, _) => self.word(1),
            (IterKind::Text, _) => self.word(2),
            (IterKind::Range { stop, step }, _) => self.word(3).int(stop).int(step),
            (IterKind::Deque { changes }, source) => {
                let is_current = matches!(source, Object::Deque(deque) if deque.changes == changes);
                self.word(4).word(is_current.into())
            }
            (IterKind::Set { length }, _) => self.word(5).value(length),
            (IterKind::Dict { part, length, remaining, backwards }, source) => {
                self.word(6).word(part as u64).value(length).value(remaining).word(backwards.into());

                // The position counts removed entries too.
                let entries = if let Object::Dict(dict) = source { &dict.entries[..] } else { &[] };
                self.list(entries.iter().map(|entry| Value::Bool(entry.key.is_set())))
            }
            (IterKind::Indexed { backwards }, _) => self.word(7).word(backwards.into()),
            (IterKind::Enumerate, _) => self.word(8),
            (IterKind::Zip, _) => self.word(9),
            (IterKind::Map(function), _) => self.word(10).value(function),
            (IterKind::Filter(function), _) => self.word(11).value(function),
        }
    }
}

/// Everything in an object that a program can observe. Caches are left out.
fn parts_of<'a>(heap: &Heap, object: &'a Object, with_serials: bool) -> Vec<Part<'a>> {
    let mut parts = Parts::default();
    match object {
        Object::Vacant(_) => parts.word(0),
        Object::Str(text) => parts.word(1).text(&text.utf8),
        Object::Bytes(text) => parts.word(2).text(&text.utf8),
        Object::BigInt(number) => {
            let digits = number.iter_u32_digits().map(|digit| Value::Int(digit.into()));
            parts.word(3).word(number.sign() as u64).list(digits)
        }
        Object::List(items) => parts.word(4).list(items.iter().copied()),
        Object::Tuple(items) => parts.word(5).list(items.iter().copied()),
        Object::Deque(deque) => {
            parts.word(6).int(deque.max_length.unwrap_or(-1)).list(deque.items.iter().copied())
        }
        Object::Dict(dict) => parts.word(7).list(dict.iter().flat_map(|entry| [entry.key, entry.value])),
        // The whole table decides the order of the members, now and after further changes.
        Object::Set(set) => {
            let slots = set.table.iter().flat_map(|&(hash, key)| [Value::Int(hash), key]);
            parts.word(8).word(set.is_frozen.into()).value(set.finger()).list(slots)
        }
        Object::DictView(part, dict) => parts.word(9).word(*part as u64).value(*dict),
        Object::Range(range) => parts.word(10).int(range.start).int(range.stop).int(range.step),
        Object::Slice(bounds) => parts.word(11).list(*bounds),
        Object::Cell(value) => parts.word(12).value(*value),
        Object::Function(function) => {
            parts.word(13).word(function.code.0.into());
            parts.list([function.globals, function.annotator, function.shortcut_data, function.attributes]);
            parts.list(function.defaults.iter().copied()).list(function.cells.iter().copied())
        }
        Object::Method { function, receiver } => parts.word(14).value(*function).value(*receiver),
        Object::Class(class) => {
            parts.word(15).text(&class.name).text(&class.qualified_name);
            parts.value(class.metaclass).value(class.attributes).value(class.slots);
            parts.list(class.bases.iter().copied()).list(class.subclasses.iter().copied())
        }
        Object::Instance(instance) => {
            parts.word(16).word(if with_serials { instance.serial.into() } else { 0 });
            parts.value(instance.class).value(instance.attributes).value(instance.payload)
        }
        Object::Exception(exception) => {
            let lines = exception.trace.iter().map(|&(_, line)| Value::Int(line.into()));
            parts.word(17).list([exception.args, exception.cause, exception.context]).list(lines)
        }
        Object::Super { class, receiver } => parts.word(18).value(*class).value(*receiver),
        Object::Iterator(iterator) => parts.word(19).iterator(heap, iterator),
        Object::Generator(generator) => {
            parts.word(20).word(generator.code.0.into()).word(generator.state as u64);
            parts.value(generator.globals).value(generator.next_op).list(generator.stack.iter().copied());
            for block in &generator.blocks {
                match *block {
                    Block::Try { handler, height } => parts.word(handler.0.into()).value(height),
                    Block::Handling(exception) => parts.value(exception),
                };
            }
            &mut parts
        }
        Object::Unknown(unknown) => {
            parts.word(21).word(unknown.source as u64).list(unknown.bounds.into_iter().flatten())
        }
    };
    parts.0
}
