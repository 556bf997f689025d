//! The operations of the inner loop. Each takes a bounded time, and returns `None` for a case that it leaves to the main loop.

use crate::builtins::NativeId;
use crate::heap::{Class, Dict, Function, Handle, Heap, Iter, IterKind, Object, Value};
use crate::names::{Interner, Name, name};
use crate::syntax::ast::Relation;
use crate::types;

/// Longer strings are compared, and longer sequences searched, by the main loop, which charges for that.
const MAX_TEXT_BYTES: usize = 32;
const MAX_SEARCHED_ITEMS: usize = 8;

#[inline(always)]
fn as_dict(heap: &Heap, value: Value) -> Option<&Dict> {
    let Value::Object(handle) = value else { return None };
    if let Object::Dict(dict) = heap.arena.get(handle) { Some(dict) } else { None }
}

#[inline(always)]
pub fn find(heap: &Heap, dict: Value, name: Name) -> Option<Option<Value>> {
    as_dict(heap, dict)?.find_quickly(name.hash.into(), name.value())
}

/// `Some(None)` means that the dictionary lacks the key, and `None` that the main loop must look it up.
#[inline(always)]
fn get(heap: &Heap, dict: Value, key: Value) -> Option<Option<Value>> {
    Some(locate(heap, dict, key)?.map(|(_, value)| value))
}

/// Like [`get`], with the entry's position.
#[inline(always)]
pub fn locate(heap: &Heap, dict: Value, key: Value) -> Option<Option<(usize, Value)>> {
    let Some((position, entry)) = as_dict(heap, dict)?.first_with_hash(heap.quick_hash(key)?)? else {
        return Some(None);
    };
    let is_same = match (entry.key, key) {
        (Value::Int(a), Value::Int(b)) => a == b,
        (Value::Object(a), Value::Object(b)) if a == b => true,
        _ => equals(heap, entry.key, key)?,
    };
    is_same.then_some(Some((position, entry.value)))
}

#[inline(always)]
pub fn global(heap: &Heap, globals: Value, builtins: Value, name: Name) -> Option<Value> {
    match find(heap, globals, name)? {
        None => find(heap, builtins, name)?,
        found => found,
    }
}

/// Looks up attributes. It remembers the last instance, which is nearly always `self`.
pub struct Instances<'a> {
    heap: &'a Heap,
    last: Option<(Handle, &'a Dict, &'a Class)>,
}

impl<'a> Instances<'a> {
    #[inline(always)]
    pub fn new(heap: &'a Heap) -> Self {
        Self { heap, last: None }
    }

    /// The attributes and the class of an instance.
    #[inline(always)]
    fn parts(&mut self, object: Value) -> Option<(&'a Dict, &'a Class)> {
        let Value::Object(handle) = object else { return None };
        if self.last.is_none_or(|(last, ..)| last != handle) {
            let Object::Instance(instance) = self.heap.arena.get(handle) else { return None };
            self.last =
                Some((handle, as_dict(self.heap, instance.attributes)?, self.heap.class(instance.class)));
        }
        self.last.map(|(_, attributes, class)| (attributes, class))
    }

    /// An instance's own attribute, if nothing can take precedence over it.
    #[inline(always)]
    pub fn attribute(&mut self, object: Value, name: Name) -> Option<Value> {
        let (attributes, _) =
            self.parts(object).filter(|(_, class)| !class.overrides.intercepts_read(name))?;
        attributes.find_quickly(name.hash.into(), name.value())?
    }

    /// The position and value of an instance's own attribute, if assigning to it only replaces that value.
    #[inline(always)]
    pub fn assignable(&mut self, object: Value, name: Name) -> Option<(usize, Value)> {
        let (attributes, _) =
            self.parts(object).filter(|(_, class)| !class.overrides.intercepts_write(name))?;
        let (position, entry) = attributes.locate_quickly(name.hash.into(), name.value())??;
        (name != name!("__class__") && name != name!("__dict__")).then_some((position, entry.value))
    }

    /// The callable and the receiver of a method call.
    #[inline(always)]
    pub fn method(&mut self, object: Value, name: Name) -> Option<(Value, Value)> {
        let heap = self.heap;
        let class = match self.parts(object) {
            Some((attributes, class)) => {
                let is_plain = !class.overrides.intercepts_read(name);
                match attributes.find_quickly(name.hash.into(), name.value())? {
                    Some(own) => return is_plain.then_some((own, Value::Unset)),
                    None => (is_plain || !class.overrides.has_read_hook).then_some(class)?,
                }
            }
            None => heap.class(match heap.get(object) {
                Object::Dict(_) => types::DICT,
                Object::List(_) => types::LIST,
                Object::Str(_) => types::STR,
                Object::Set(_) | Object::Generator(_) | Object::Deque(_) => heap.class_of(object),
                _ => return None,
            }),
        };
        let found = heap.quick_member(class, name)??;
        let is_method = match found {
            Value::Native(native) => native.is_method() && !native.is_getter(),
            _ => matches!(heap.get(found), Object::Function(_)),
        };
        is_method.then_some((found, object))
    }
}

pub enum Attribute<'a> {
    Value(Value),
    /// A property, whose getter is still to be called.
    Getter(&'a Function),
}

/// An attribute that depends on a class: a property, a class's constant or an enum's member.
#[inline(never)]
pub fn attribute_via_class(heap: &Heap, object: Value, name: Name) -> Option<Attribute<'_>> {
    let member_of =
        |class| heap.quick_member(Some(heap.class(class)).filter(|it| !it.overrides.has_read_hook)?, name);
    let member = match heap.get(object) {
        Object::Instance(instance) => match member_of(instance.class)? {
            Some(member)
                if let Object::Instance(property) = heap.get(member)
                    && property.class == types::PROPERTY =>
            {
                let getter = find(heap, property.attributes, name!("fget"))??;
                let Object::Function(getter) = heap.get(getter) else { return None };
                return Some(Attribute::Getter(getter));
            }
            member => match find(heap, instance.attributes, name)? {
                Some(own) => return member.is_none().then_some(Attribute::Value(own)),
                None => member?,
            },
        },
        Object::Class(class) if member_of(class.metaclass)?.is_none() => heap.quick_member(class, name)??,
        _ => return None,
    };
    let is_descriptor = match heap.get(member) {
        Object::Instance(instance) => {
            heap.quick_member(heap.class(instance.class), name!("__get__"))?.is_some()
                || matches!(instance.class, types::STATICMETHOD | types::CLASSMETHOD)
        }
        Object::Function(_) => true,
        _ => matches!(member, Value::Native(_)),
    };
    (!is_descriptor).then_some(Attribute::Value(member))
}

/// The next item of an iterator over a list, a tuple or a range, and its position after that.
#[inline(always)]
pub fn next(heap: &Heap, iterator: Value) -> Option<(Option<Value>, i64)> {
    let &Object::Iterator(Iter { ref kind, source, position }) = heap.get(iterator) else { return None };
    match (kind, heap.get(source)) {
        (IterKind::Sequence, Object::List(items) | Object::Tuple(items)) => {
            Some((items.get(position as usize).copied(), position + 1))
        }
        (&IterKind::Range { stop, step }, _) => Some((
            (stop.cmp(&position) == step.cmp(&0)).then_some(Value::Int(position)),
            position.saturating_add(step),
        )),
        _ => None,
    }
}

#[inline(never)]
pub fn contains(heap: &Heap, container: Value, item: Value) -> Option<bool> {
    match heap.get(container) {
        Object::List(items) | Object::Tuple(items) if items.len() <= MAX_SEARCHED_ITEMS => {
            items.iter().try_fold(false, |found, &other| Some(found || equals(heap, other, item)?))
        }
        Object::Set(set) => match set.first_with_hash(heap.quick_hash(item)?)? {
            Some(key) => equals(heap, key, item)?.then_some(true),
            None => Some(false),
        },
        _ => Some(get(heap, container, item)?.is_some()),
    }
}

#[inline(always)]
pub fn item(heap: &Heap, container: Value, key: Value) -> Option<Value> {
    match (heap.get(container), key) {
        (Object::List(items) | Object::Tuple(items), Value::Int(index)) => {
            let index = if index < 0 { index.wrapping_add(items.len() as i64) } else { index };
            items.get(usize::try_from(index).ok()?).copied()
        }
        _ => get(heap, container, key)?,
    }
}

#[inline(always)]
pub fn truth(heap: &Heap, value: Value) -> Option<bool> {
    match value {
        Value::Bool(truth) => Some(truth),
        Value::None => Some(false),
        Value::Int(number) => Some(number != 0),
        value => match heap.get(value) {
            Object::List(items) | Object::Tuple(items) => Some(!items.is_empty()),
            Object::Str(text) => Some(text.length > 0),
            Object::Set(set) => Some(set.length > 0),
            Object::Dict(dict) => Some(dict.length() > 0),
            _ => None,
        },
    }
}

#[inline(always)]
pub fn compare(heap: &Heap, names: &Interner, relation: Relation, left: Value, right: Value) -> Option<bool> {
    let is_equal = match (left, right) {
        (Value::Int(a), Value::Int(b)) => return Some(relation.holds(a.cmp(&b))),
        (Value::Object(a), Value::Object(b)) if names.contains(a) && names.contains(b) => a == b,
        _ => equals(heap, left, right)?,
    };
    relation.is_equality().then_some(is_equal == (relation == Relation::Eq))
}

/// Compares integers, short strings, `None`, and instances that are equal only to themselves, such as an enum's members.
#[inline(never)]
pub fn equals(heap: &Heap, left: Value, right: Value) -> Option<bool> {
    let has_identity_equality = |value, object: &Object| {
        match object {
        Object::Instance(instance) => [name!("__eq__"), name!("__ne__")].into_iter().all(|method| {
            matches!(heap.quick_member(heap.class(instance.class), method), Some(Some(Value::Native(native))) if native.belongs_to(types::OBJECT))
        }),
        Object::Str(_) => true,
        _ => matches!(value, Value::None | Value::Int(_)),
    }
    };
    match (heap.get(left), heap.get(right)) {
        (Object::Str(a), Object::Str(b)) if a.hash == b.hash && left != right => {
            (a.utf8.len() <= MAX_TEXT_BYTES).then(|| a.utf8 == b.utf8)
        }
        (a, b) => (has_identity_equality(left, a) && has_identity_equality(right, b)).then(|| left == right),
    }
}

#[inline(always)]
pub fn call_native(heap: &Heap, native: NativeId, arguments: &[Value]) -> Option<Value> {
    match (native, arguments) {
        (NativeId::MIN, &[Value::Int(a), Value::Int(b)]) => Some(Value::Int(a.min(b))),
        (NativeId::MAX, &[Value::Int(a), Value::Int(b)]) => Some(Value::Int(a.max(b))),
        (NativeId::DICT_GET, &[dict, key, ref default @ ..]) if default.len() <= 1 => {
            Some(get(heap, dict, key)?.or(default.first().copied()).unwrap_or(Value::None))
        }
        (NativeId::LEN, &[container]) => match heap.get(container) {
            Object::List(items) | Object::Tuple(items) => Some(items.len().into()),
            Object::Dict(dict) => Some(dict.length().into()),
            Object::Set(set) => Some(set.length.into()),
            _ => None,
        },
        _ => None,
    }
}
