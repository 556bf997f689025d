//! Lets the embedder look into nested objects and through simple properties without running code.

use crate::bytecode::Op;
use crate::heap::{Object, Value};
use crate::machine::Machine;
use crate::names::Key;
use crate::types;

impl Machine {
    /// Whether the value is an instance of an ordinary class, rather than a container, a string or an enum's member.
    pub fn is_plain_object(&self, value: Value) -> bool {
        matches!(self.heap.get(value), Object::Instance(instance) if !instance.payload.is_set())
            && self.view_enum(value).is_none()
    }

    /// The function that computes a property's value, or `None` if `value` is not a property.
    pub fn property_getter(&self, value: Value) -> Option<Value> {
        match self.heap.get(value) {
            Object::Instance(instance) if instance.class == types::PROPERTY => self.attribute(value, "fget"),
            _ => None,
        }
    }

    /// What `getter` would return for `object`, if it only returns a stored attribute, as in `return self.raft.role`.
    pub fn forwarded_value(&self, getter: Value, object: Value) -> Option<Value> {
        let Object::Function(function) = self.heap.get(getter) else { return None };
        // A fused instruction is followed by the later ones of those that it stands for.
        let [Op::LoadLocal(0) | Op::LoadLocalAttribute(0, _), rest @ ..] =
            &self.program.0.code(function.code).ops[..]
        else {
            return None;
        };
        let mut value = object;
        for op in rest {
            value = match *op {
                Op::Return => return Some(value),
                Op::LoadAttribute(name) => self
                    .first_attribute(value, &[Key::new(self.program.0.names.text(name))])
                    .filter(|found| self.property_getter(*found).is_none())?,
                _ => return None,
            };
        }
        None
    }
}
