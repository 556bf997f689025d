//! Copies values between machines that were cloned from the same top level.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::error::Error;
use crate::heap::{Handle, Object, Value};
use crate::machine::Machine;
use crate::types;

/// Inside a parcel, the handles from this one up stand for the parcel's own objects.
const FIRST_COPY: u32 = 1 << 31;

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
