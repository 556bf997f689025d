//! Finds the members of a class, and caches them for the classes that the top level made.

use std::sync::{Arc, OnceLock};

use super::{Class, Dict, Handle, Heap, Object, Value};
use crate::limits::Meter;
use crate::names::Name;

/// The caches are not metered, so their number and size are bounded.
const MAX_CACHED_CLASSES: usize = 512;
const MAX_CACHED_MEMBERS: usize = 512;

/// A class's own and inherited members, as the top level left them. It is filled on first use, and shared by all clones.
pub type MemberCache = Arc<OnceLock<Dict>>;

/// What may take precedence over the dictionary of an instance.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Overrides {
    /// One-word Bloom filters of the names whose reads or writes a data descriptor or a hook may intercept.
    reads: u64,
    writes: u64,
    /// Whether the class may define `__getattribute__` or `__getattr__`.
    pub has_read_hook: bool,
}

impl Overrides {
    /// What a member overrides if it is named after one of the hooks for attribute access.
    pub fn of_hook(name: &str) -> Self {
        match name {
            "__getattribute__" => Self { reads: u64::MAX, writes: 0, has_read_hook: true },
            "__getattr__" => Self { reads: 0, writes: 0, has_read_hook: true },
            "__setattr__" | "__delattr__" => Self { reads: 0, writes: u64::MAX, has_read_hook: false },
            _ => Self::default(),
        }
    }

    pub fn of_data_descriptor(name: Name) -> Self {
        Self { reads: bit(name), writes: bit(name), has_read_hook: false }
    }

    pub fn union(self, other: Self) -> Self {
        Self {
            reads: self.reads | other.reads,
            writes: self.writes | other.writes,
            has_read_hook: self.has_read_hook || other.has_read_hook,
        }
    }

    #[inline(always)]
    pub fn intercepts_read(&self, name: Name) -> bool {
        self.reads & bit(name) != 0
    }

    #[inline(always)]
    pub fn intercepts_write(&self, name: Name) -> bool {
        self.writes & bit(name) != 0
    }
}

#[inline(always)]
fn bit(name: Name) -> u64 {
    1 << (name.hash % 64)
}

impl Heap {
    /// Looks up a name along a class's method resolution order, after skipping its first classes.
    pub fn inherited(&mut self, class: Handle, skipped: usize, name: Name) -> Option<Value> {
        let (class, mut cost) = (self.class(class), 0);
        let found = match self.cached_members(class).filter(|_| skipped == 0) {
            Some(members) => self.find_name_in(members, name, &mut cost),
            None => (class.mro.iter().skip(skipped))
                .find_map(|&class| self.find_name(self.class(class).attributes, name, &mut cost)),
        };
        self.meter.record_steps(cost / 4);
        found.map(|(_, value)| value)
    }

    /// Looks up a name in the class of `value`, as Python does for special methods.
    #[inline]
    pub fn special(&mut self, value: Value, name: Name) -> Option<Value> {
        self.inherited(self.class_of(value), 0, name)
    }

    /// A class's member, or `Some(None)` if it has none of that name. Gives up if it would have to search.
    #[inline(always)]
    pub fn quick_member(&self, class: &Class, name: Name) -> Option<Option<Value>> {
        match self.cached_members(class) {
            Some(members) => members.find_quickly(name.hash.into(), name.value()),
            None => self.quick_own_member(class, name).map(Some),
        }
    }

    #[cold]
    fn quick_own_member(&self, class: &Class, name: Name) -> Option<Value> {
        self.dict(class.attributes).find_quickly(name.hash.into(), name.value())?
    }

    #[inline(always)]
    fn cached_members<'a>(&self, class: &'a Class) -> Option<&'a Dict> {
        Some(class.members.as_ref()?.get_or_init(|| self.original_members(class)))
    }

    /// Reads only what all clones share, so it does not matter which of them fills the cache.
    #[cold]
    fn original_members(&self, class: &Class) -> Dict {
        let mut members = Dict::default();
        for &ancestor in &class.mro {
            let Value::Object(attributes) = self.class(ancestor).attributes else { continue };
            let Object::Dict(attributes) = self.arena.original(attributes) else { continue };
            for entry in attributes.iter() {
                if self
                    .as_name(entry.key)
                    .is_some_and(|name| self.find_name_in(&members, name, &mut 0).is_none())
                {
                    members.push(*entry, &mut Meter::default());
                }
            }
        }
        members
    }

    /// Gives the classes empty caches. They must be about to become permanent.
    pub fn add_member_caches(&mut self) {
        let size = |&class: &Handle| self.dict(self.class(class).attributes).length();
        let is_small =
            |&class: &Handle| self.class(class).mro.iter().map(size).sum::<usize>() <= MAX_CACHED_MEMBERS;
        // A subclass is larger than its bases and comes after them, so it has a cache only if they do.
        let classes = self.arena.handles().filter_map(|handle| self.as_class(handle.into()));
        for class in Vec::from_iter(classes.take(MAX_CACHED_CLASSES).filter(is_small)) {
            self.class_mut(class).members = Some(MemberCache::default());
        }
    }

    /// Drops the caches of a class whose members have changed and of its subclasses, and adds to what they override.
    pub fn note_changed_members(&mut self, class: Handle, added: Overrides) {
        let mut pending = vec![class];
        while let Some(class) = pending.pop() {
            let class = self.class_mut(class);
            let overrides = class.overrides.union(added);
            if class.members.take().is_some() || overrides != class.overrides {
                class.overrides = overrides;
                pending.extend(&class.subclasses);
            }
        }
    }
}
