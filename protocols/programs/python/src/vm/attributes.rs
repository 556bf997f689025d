//! Gets, sets and deletes attributes by the descriptor protocol.

use super::Vm;
use crate::fault::{Outcome, raise, type_error, unsupported};
use crate::heap::{Class, Entry, Handle, Instance, Object, Overrides, Value};
use crate::names::{Name, name};
use crate::{library, types};

/// An attribute's value, and the receiver to bind it to if it is a method. Otherwise the receiver is unset.
type Found = (Value, Value);

fn plain(value: Value) -> Found {
    (value, Value::Unset)
}

impl Vm<'_> {
    pub fn attribute_name(&self, value: Value) -> Outcome<Name> {
        self.heap
            .as_name(value)
            .map_or_else(|| self.wrong_type("attribute name must be string, not '{}'", &[value]), Ok)
    }

    /// An object's own attribute if that is a string, for use in messages.
    pub(super) fn text_attribute(&self, object: Value, name: &str) -> &str {
        self.heap
            .lookup_text(self.heap.attributes(object), name)
            .and_then(|value| self.heap.as_str(value))
            .unwrap_or_default()
    }

    #[inline(never)]
    pub fn attribute(&mut self, object: Value, name: Name) -> Outcome {
        if let &Object::Instance(Instance { class, attributes, .. }) = self.heap.get(object)
            && !self.heap.class(class).overrides.intercepts_read(name)
            && let Some(value) = self.heap.lookup(attributes, name)
        {
            return Ok(value);
        }
        self.method(object, name).map(|found| self.bound_value(found))
    }

    pub fn optional_attribute(&mut self, object: Value, name: Name) -> Outcome<Option<Value>> {
        let found = self.find_with_hooks(object, name);
        Ok(self.except(found, types::ATTRIBUTE_ERROR)?.flatten().map(|found| self.bound_value(found)))
    }

    /// `object.__getattribute__`
    pub fn default_attribute(&mut self, object: Value, name: Name) -> Outcome {
        let found = self.find(object, name)?.map_or_else(|| self.no_attribute(object, name), Ok)?;
        Ok(self.bound_value(found))
    }

    #[inline(never)]
    pub(super) fn method(&mut self, object: Value, name: Name) -> Outcome<Found> {
        if let Some(method) = self.plain_method(object, name) {
            return Ok((method, object));
        }
        self.find_with_hooks(object, name)?.map_or_else(|| self.no_attribute(object, name), Ok)
    }

    /// A shortcut for the usual case, in which a method is found in the class and no hook or descriptor is involved.
    fn plain_method(&mut self, object: Value, name: Name) -> Option<Value> {
        let class = match *self.heap.get(object) {
            Object::Dict(_) => types::DICT,
            Object::List(_) => types::LIST,
            Object::Instance(Instance { class, attributes, .. })
                if !self.heap.class(class).overrides.intercepts_read(name) =>
            {
                self.heap.lookup(attributes, name).is_none().then_some(class)?
            }
            _ => return None,
        };
        self.heap.inherited(class, 0, name).filter(|&found| match found {
            Value::Native(native) => native.is_method() && !native.is_getter(),
            _ => matches!(self.heap.get(found), Object::Function(_)),
        })
    }

    fn bound_value(&mut self, (function, receiver): Found) -> Value {
        if receiver.is_set() { self.heap.add(Object::Method { function, receiver }) } else { function }
    }

    /// Whether the program has replaced one of `object`'s methods for attribute access.
    fn has_hook(&mut self, class: Handle, hook: Name) -> bool {
        matches!(self.heap.inherited(class, 0, hook), Some(Value::Object(_)))
    }

    fn find_with_hooks(&mut self, object: Value, name: Name) -> Outcome<Option<Found>> {
        let class = self.heap.class_of(object);
        let found = if self.heap.class(class).overrides.has_read_hook
            && self.has_hook(class, name!("__getattribute__"))
        {
            self.call_special(object, name!("__getattribute__"), &[name.value()])
                .map(|value| value.map(plain))
        } else {
            self.find(object, name)
        };
        match &found {
            Ok(None) => {}
            Err(fault) if self.fault_is(fault, types::ATTRIBUTE_ERROR) => {}
            _ => return found,
        }
        match self.call_special(object, name!("__getattr__"), &[name.value()]) {
            Ok(Some(value)) => Ok(Some(plain(value))),
            Err(fault) if !self.fault_is(&fault, types::ATTRIBUTE_ERROR) => Err(fault),
            failure => self.refuse_if_lacking(object, name).and(failure).and(found),
        }
    }

    fn find(&mut self, object: Value, name: Name) -> Outcome<Option<Found>> {
        let class = self.heap.class_of(object);
        let own = match *self.heap.get(object) {
            Object::Class(_) => return self.find_in_class(self.expect_class(object)?, name),
            Object::Super { class, receiver } => return self.find_after(class, receiver, name),
            Object::Instance(_) | Object::Function(_) => self.heap.lookup(self.heap.attributes(object), name),
            _ => None,
        };
        if own.is_some() && !self.heap.class(class).overrides.intercepts_read(name) {
            return Ok(own.map(plain));
        }
        match self.heap.inherited(class, 0, name) {
            Some(found)
                if own.is_none()
                    || self.is_data_descriptor(found)
                        && self.heap.special(found, name!("__get__")).is_some() =>
            {
                self.bind(found, object, class).map(Some)
            }
            _ => Ok(own.map(plain)),
        }
    }

    fn find_in_class(&mut self, class: Handle, name: Name) -> Outcome<Option<Found>> {
        let metaclass = self.heap.class(class).metaclass;
        let is_getter = |value| matches!(value, Value::Native(native) if native.is_getter());
        match (self.heap.inherited(metaclass, 0, name), self.heap.inherited(class, 0, name)) {
            (Some(found), own) if own.is_none() || is_getter(found) || self.is_data_descriptor(found) => {
                self.bind(found, class.into(), metaclass).map(Some)
            }
            (_, own) => own.map(|found| self.bind(found, Value::Unset, class)).transpose(),
        }
    }

    /// Looks up an attribute for `super(class, receiver)`.
    fn find_after(&mut self, class: Handle, receiver: Value, name: Name) -> Outcome<Option<Found>> {
        let (instance, owner) = match self.heap.as_class(receiver) {
            Some(subclass) if self.heap.is_subclass(subclass, class) => (Value::Unset, subclass),
            _ => (receiver, self.heap.class_of(receiver)),
        };
        let Some(position) = self.heap.class(owner).mro.iter().position(|&ancestor| ancestor == class) else {
            return type_error("super(type, obj): obj must be an instance or subtype of type");
        };
        match self.heap.inherited(owner, position + 1, name) {
            Some(found) => self.bind(found, instance, owner).map(Some),
            None => self.refuse_if_lacking(receiver, name).map(|()| None),
        }
    }

    pub(super) fn is_data_descriptor(&mut self, value: Value) -> bool {
        matches!(self.heap.get(value), Object::Instance(_))
            && [name!("__set__"), name!("__delete__")]
                .into_iter()
                .any(|hook| self.heap.special(value, hook).is_some())
    }

    /// Applies `__get__` to something that was found in the class `owner`. `instance` is unset for access through the class.
    pub(super) fn bind(&mut self, found: Value, instance: Value, owner: Handle) -> Outcome<Found> {
        let descriptor = match (found, self.heap.get(found)) {
            (_, Object::Function(_)) => return Ok((found, instance)),
            (Value::Native(native), _) if native.is_getter() && instance.is_set() => {
                return self.call(found, &[instance]).map(plain);
            }
            (Value::Native(native), _) if native.is_method() => return Ok((found, instance)),
            (_, &Object::Instance(descriptor)) => descriptor,
            _ => return Ok(plain(found)),
        };
        let mut field = |name| self.heap.lookup(descriptor.attributes, name).and_then(Value::if_given);
        match descriptor.class {
            types::STATICMETHOD if let Some(function) = field(name!("__func__")) => Ok(plain(function)),
            types::CLASSMETHOD if let Some(function) = field(name!("__func__")) => {
                Ok((function, owner.into()))
            }
            types::PROPERTY
                if instance.is_set()
                    && let Some(getter) = field(name!("fget")) =>
            {
                self.call(getter, &[instance]).map(plain)
            }
            _ => {
                let args = [instance.or(Value::None), owner.into()];
                Ok(plain(self.nested(|vm| vm.call_special(found, name!("__get__"), &args))?.unwrap_or(found)))
            }
        }
    }

    /// Fails if CPython has this attribute, so that a program cannot mistake a gap in the library for an `AttributeError`.
    #[cold]
    fn refuse_if_lacking(&mut self, object: Value, name: Name) -> Outcome<()> {
        self.charge(8)?;
        if self.file_of_module(object).is_some() {
            return Ok(());
        }
        let (name, class) = (self.heap.name_text(name), self.heap.class_of(object));
        let owners = library::owners_lacking(name);
        let ancestors = || {
            self.heap
                .as_class(object)
                .into_iter()
                .chain([class])
                .flat_map(|class| &self.heap.class(class).mro)
        };
        let is_owner = |owner: &&&str| {
            class == types::MODULE && self.text_attribute(object, "__name__") == **owner
                || owner.rsplit_once('.').is_some_and(|(module, class)| {
                    ancestors().any(|&ancestor| {
                        self.heap.class(ancestor).name == class
                            && (types::is_builtin(ancestor)
                                || self.text_attribute(ancestor.into(), "__module__") == module)
                    })
                })
        };
        match owners.iter().find(is_owner) {
            Some(owner) => unsupported(&format!("{}.{name}", owner.trim_start_matches("builtins."))),
            None => self.charge((owners.len() * ancestors().count()) as u64),
        }
    }

    #[cold]
    fn no_attribute(&mut self, object: Value, name: Name) -> Outcome<Found> {
        self.charge_scan(self.heap.name_text(name).len())?;
        let owner = match self.heap.get(object) {
            Object::Class(class) => format!("type object '{}'", class.name),
            Object::Deque(_) => "'collections.deque' object".to_owned(),
            _ if let Some(file) = self.file_of_module(object) => format!("module '{}'", file.module),
            _ => format!("'{}' object", self.heap.type_name(object)),
        };
        raise(types::ATTRIBUTE_ERROR, format!("{owner} has no attribute '{}'", self.heap.name_text(name)))
    }

    /// Deletes the attribute if `value` is unset.
    #[inline(never)]
    pub fn set_attribute(&mut self, object: Value, name: Name, value: Value) -> Outcome<()> {
        if let &Object::Instance(Instance { class, attributes, .. }) = self.heap.get(object)
            && let Class { overrides, slots, .. } = self.heap.class(class)
            && !overrides.intercepts_write(name)
            && value.is_set()
            && name != name!("__class__")
            && name != name!("__dict__")
            && let Object::Dict(dict) = self.heap.get(attributes)
            && let Some(found) = dict.locate_quickly(name.hash.into(), name.value())
            && (found.is_some() || !slots.is_set())
        {
            let position = found.map(|(position, _)| position);
            self.heap.store_at(
                attributes,
                position,
                Entry { hash: name.hash.into(), key: name.value(), value },
            );
            return Ok(());
        }
        let (hook, count) =
            if value.is_set() { (name!("__setattr__"), 2) } else { (name!("__delattr__"), 1) };
        let class = self.heap.class_of(object);
        if self.heap.class(class).overrides.intercepts_write(name) && self.has_hook(class, hook) {
            return self.call_special(object, hook, &[name.value(), value][..count]).map(drop);
        }
        self.default_set_attribute(object, name, value)
    }

    /// `object.__setattr__`, or `object.__delattr__` if `value` is unset.
    pub fn default_set_attribute(&mut self, object: Value, name: Name, value: Value) -> Outcome<()> {
        let class = self.heap.class_of(object);
        let &Class { overrides, slots, .. } = self.heap.class(class);
        if overrides.intercepts_write(name)
            && let Some(descriptor) = self.heap.inherited(class, 0, name)
            && self.is_data_descriptor(descriptor)
        {
            let (hook, count) = if value.is_set() { (name!("__set__"), 2) } else { (name!("__delete__"), 1) };
            return self.call_method(descriptor, hook, &[object, value][..count]).map(drop);
        }
        if name == name!("__class__") || name == name!("__dict__") {
            return self.replace_part(object, name, value);
        }
        match self.heap.as_class(object) {
            Some(class) if types::is_builtin(class) => {
                let (name, class) = (self.heap.name_text(name), &self.heap.class(class).name);
                return type_error(format!("cannot set '{name}' attribute of immutable type '{class}'"));
            }
            Some(class) if value.is_set() => return self.define(class, name, value),
            Some(class) => self.heap.note_changed_members(class, Overrides::default()),
            None => {}
        }
        let attributes = self.own_attributes(object);
        if attributes.is_set() && (!slots.is_set() || self.heap.lookup(slots, name).is_some()) {
            if value.is_set() {
                self.heap.store(attributes, name, value);
                return Ok(());
            } else if self.heap.remove(attributes, name).is_some() {
                return Ok(());
            }
        } else if self.heap.inherited(class, 0, name).is_some() {
            let (class, name) = (self.heap.type_name(object), self.heap.name_text(name));
            return raise(
                types::ATTRIBUTE_ERROR,
                format!("'{class}' object attribute '{name}' is read-only"),
            );
        }
        self.no_attribute(object, name).map(drop)
    }

    /// The dictionary of an object's own attributes, or unset. A function gets one on first use.
    pub fn own_attributes(&mut self, object: Value) -> Value {
        if matches!(self.heap.get(object), Object::Function(function) if !function.attributes.is_set()) {
            self.heap.function_mut(object).attributes = self.heap.new_dict();
        }
        self.heap.attributes(object)
    }

    /// Assigns to `__class__` or `__dict__`.
    #[cold]
    fn replace_part(&mut self, object: Value, name: Name, value: Value) -> Outcome<()> {
        let class = self.heap.as_class(value).filter(|&class| self.heap.class(class).layout == types::OBJECT);
        let dict = Some(self.heap.payload(value)).filter(|&dict| self.heap.class_of(dict) == types::DICT);
        match (self.heap.get_mut(object), class, dict) {
            (Some(Object::Instance(instance)), Some(class), _)
                if name == name!("__class__") && !instance.payload.is_set() =>
            {
                instance.class = class
            }
            (Some(Object::Instance(instance)), _, Some(dict)) if name == name!("__dict__") => {
                instance.attributes = dict
            }
            _ => return unsupported(&format!("this assignment to {}", self.heap.name_text(name))),
        }
        Ok(())
    }
}
