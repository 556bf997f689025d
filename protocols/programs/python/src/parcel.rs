//! Copies values between machines that were cloned from the same top level.

use std::collections::BTreeMap;
use std::iter::zip;
use std::sync::Arc;

use crate::error::Error;
use crate::heap::{Handle, Object, Value};
use crate::machine::Machine;
use crate::types;

/// Inside a parcel, the handles from this one up stand for the parcel's own objects.
const FIRST_COPY: u32 = 1 << 31;
/// A comparison gives up beyond these limits, which also ends it on a cycle.
const MAX_DEPTH_COMPARED: u32 = 16;
const MAX_VALUES_COMPARED: u64 = 100_000;
const MAX_CHARS_COMPARED: usize = 200;

/// A deep copy of a value, outside any machine.
#[derive(Clone, Debug)]
pub struct Parcel {
    /// The first object is a cell that holds the value.
    objects: Arc<Vec<Object>>,
    bytes: u64,
}

impl Parcel {
    pub fn bytes(&self) -> u64 {
        self.bytes
    }
}

impl Machine {
    /// Copies a value, keeping its cycles and sharing. Classes, functions and enum members of the top level keep their identity.
    pub fn export(&self, value: Value) -> Parcel {
        let mut objects = vec![Object::Cell(value)];
        let mut copies = BTreeMap::new();
        let mut next = 0;
        while next < objects.len() {
            let mut object = std::mem::replace(&mut objects[next], Object::Vacant(None));
            let globals = match &object {
                Object::Function(function) => function.globals,
                Object::Generator(generator) => generator.globals,
                _ => Value::Unset,
            };
            object.visit_handles_mut(&mut |handle| {
                let original = Value::Object(*handle);
                if !(self.heap.arena.is_permanent(*handle)
                    && (original == globals || self.keeps_identity(original)))
                {
                    *handle = *copies.entry(*handle).or_insert_with(|| {
                        objects.push(self.heap.get(original).clone());
                        Handle(FIRST_COPY + objects.len() as u32 - 1)
                    });
                }
            });
            objects[next] = object;
            next += 1;
        }
        Parcel { bytes: objects.iter().map(Object::bytes).sum(), objects: Arc::new(objects) }
    }

    /// Whether `copy` still has the same contents as `original` has in `source`. Says no if it cannot tell cheaply.
    pub fn is_copy_of(&mut self, copy: Value, source: &Self, original: Value) -> bool {
        let mut compared = 0;
        let is_same = self.is_same(source, (copy, original), 0, &mut compared);
        self.heap.meter.record_steps(compared / 2);
        is_same
    }

    fn is_same(
        &self,
        source: &Self,
        (copy, original): (Value, Value),
        depth: u32,
        compared: &mut u64,
    ) -> bool {
        *compared += 1;
        let Value::Object(handle) = original else { return copy == original };
        if copy == original && source.heap.arena.is_permanent(handle) {
            return source.keeps_identity(original);
        }
        if depth > MAX_DEPTH_COMPARED || *compared > MAX_VALUES_COMPARED {
            return false;
        }
        let mut same = |ours: Value, theirs: Value| self.is_same(source, (ours, theirs), depth + 1, compared);
        match (self.heap.get(copy), source.heap.get(original)) {
            (Object::Str(a), Object::Str(b)) | (Object::Bytes(a), Object::Bytes(b)) => {
                Arc::ptr_eq(&a.utf8, &b.utf8) || a.length <= MAX_CHARS_COMPARED && a.utf8 == b.utf8
            }
            (Object::List(a), Object::List(b)) | (Object::Tuple(a), Object::Tuple(b)) => {
                a.len() == b.len() && zip(a, b).all(|(a, b)| same(*a, *b))
            }
            (Object::Dict(a), Object::Dict(b)) => {
                a.length() == b.length()
                    && zip(a.iter(), b.iter()).all(|(a, b)| same(a.key, b.key) && same(a.value, b.value))
            }
            (Object::Set(a), Object::Set(b)) => {
                (a.table.len(), a.is_frozen) == (b.table.len(), b.is_frozen)
                    && zip(&a.table, &b.table).all(|(a, b)| same(a.1, b.1))
            }
            (Object::Instance(a), Object::Instance(b)) => {
                a.serial == b.serial
                    && same(a.class.into(), b.class.into())
                    && same(a.attributes, b.attributes)
                    && same(a.payload, b.payload)
            }
            _ => false,
        }
    }

    fn keeps_identity(&self, value: Value) -> bool {
        match self.heap.get(value) {
            Object::Str(_) | Object::Class(_) | Object::Function(_) => true,
            Object::Instance(instance) => {
                matches!(instance.class, types::MODULE | types::OBJECT) || self.view_enum(value).is_some()
            }
            _ => false,
        }
    }

    pub fn import(&mut self, parcel: &Parcel) -> Result<Value, Error> {
        self.build(|heap| {
            heap.meter.check_room(parcel.bytes)?;
            let copies: Vec<_> = parcel.objects.iter().map(|object| heap.allocate(object.clone())).collect();
            for &copy in &copies {
                heap.arena.get_mut(copy).visit_handles_mut(&mut |handle| {
                    if let Some(index) = handle.0.checked_sub(FIRST_COPY) {
                        *handle = copies[index as usize];
                    }
                });
            }
            Ok(*heap.cell(copies[0]))
        })
    }
}
