//! The iterator protocol.

use super::Vm;
use super::generators::{Exit, Resumption};
use crate::fault::{Outcome, raise};
use crate::heap::{DictPart, Entry, Iter, IterKind, Object, Range, Value};
use crate::limits::ITEM_BYTES;
use crate::names::name;
use crate::types;

impl Vm<'_> {
    pub fn iterate(&mut self, iterable: Value) -> Outcome {
        self.try_iterate(iterable)?
            .map_or_else(|| self.wrong_type("'{}' object is not iterable", &[iterable]), Ok)
    }

    pub fn try_iterate(&mut self, iterable: Value) -> Outcome<Option<Value>> {
        let (kind, position) = match self.heap.get(iterable) {
            Object::Iterator(_) | Object::Generator(_) => return Ok(Some(iterable)),
            Object::List(_) | Object::Tuple(_) => (IterKind::Sequence, 0),
            Object::Str(_) | Object::Bytes(_) => (IterKind::Text, 0),
            Object::Deque(deque) => (IterKind::Deque { changes: deque.changes }, 0),
            Object::Set(set) => (IterKind::Set { length: set.length }, 0),
            &Object::Range(Range { start, stop, step }) => (IterKind::Range { stop, step }, start),
            Object::Dict(_) => return Ok(Some(self.dict_iterator(iterable, DictPart::Keys, false))),
            &Object::DictView(part, dict) => return Ok(Some(self.dict_iterator(dict, part, false))),
            _ => match self.call_special(iterable, name!("__iter__"), &[])? {
                Some(iterator) if self.heap.special(iterator, name!("__next__")).is_none() => {
                    return self.wrong_type("iter() returned non-iterator of type '{}'", &[iterator]);
                }
                None if self.heap.special(iterable, name!("__getitem__")).is_some() => {
                    (IterKind::Indexed { backwards: false }, 0)
                }
                iterator => return Ok(iterator),
            },
        };
        Ok(Some(self.heap.new_iterator(kind, iterable, position)))
    }

    fn dict_iterator(&mut self, dict: Value, part: DictPart, backwards: bool) -> Value {
        let table = self.heap.dict(dict);
        let position = if backwards { table.entries.len() as i64 - 1 } else { table.first_position() as i64 };
        self.heap.new_iterator(
            IterKind::Dict { part, length: table.length(), remaining: table.length(), backwards },
            dict,
            position,
        )
    }

    pub fn reversed(&mut self, sequence: Value) -> Outcome {
        match *self.heap.get(sequence) {
            Object::Dict(_) => return Ok(self.dict_iterator(sequence, DictPart::Keys, true)),
            Object::DictView(part, dict) => return Ok(self.dict_iterator(dict, part, true)),
            _ => {}
        }
        if let Some(iterator) = self.call_override(sequence, name!("__reversed__"), &[])? {
            return Ok(iterator);
        }
        if self.heap.special(sequence, name!("__getitem__")).is_none() {
            return self.wrong_type("'{}' object is not reversible", &[sequence]);
        }
        let last = self.length(sequence)? - 1;
        Ok(self.heap.new_iterator(IterKind::Indexed { backwards: true }, sequence, last))
    }

    #[inline(never)]
    pub fn next(&mut self, iterator: Value) -> Outcome<Option<Value>> {
        self.charge(1)?;
        match *self.heap.get(iterator) {
            Object::Iterator(mut state) => {
                let item = self.advance(&mut state)?;
                if item.is_none()
                    && !matches!(
                        state.kind,
                        IterKind::Enumerate | IterKind::Zip | IterKind::Map(_) | IterKind::Filter(_)
                    )
                {
                    state.kind = IterKind::Exhausted;
                }
                if let Some(Object::Iterator(stored)) = self.heap.get_mut(iterator) {
                    *stored = state;
                }
                Ok(item)
            }
            Object::Generator(ref generator) if generator.is_coroutine => {
                self.wrong_type("'{}' object is not iterable", &[iterator])
            }
            Object::Generator(_) => match self.resume(iterator, Resumption::Send(Value::None))? {
                Exit::Yielded(item) => Ok(Some(item)),
                Exit::Returned(_) => Ok(None),
            },
            _ => {
                let item = self.next_or_stop(iterator);
                self.except(item, types::STOP_ITERATION)
            }
        }
    }

    /// The built-in `next` without a default.
    pub fn next_or_stop(&mut self, iterator: Value) -> Outcome {
        match self.heap.get(iterator) {
            Object::Iterator(_) => {
                self.next(iterator)?.map_or_else(|| self.raise_with(types::STOP_ITERATION, &[]), Ok)
            }
            Object::Generator(_) => self.resume_or_stop(iterator, Resumption::Send(Value::None)),
            _ => self
                .call_special(iterator, name!("__next__"), &[])?
                .map_or_else(|| self.wrong_type("'{}' object is not an iterator", &[iterator]), Ok),
        }
    }

    #[inline(never)]
    fn advance(&mut self, state: &mut Iter) -> Outcome<Option<Value>> {
        let Iter { source, position, .. } = *state;
        let changed = |message| raise(types::RUNTIME_ERROR, message);
        state.position = position.saturating_add(1);
        match state.kind {
            IterKind::Exhausted => Ok(None),
            IterKind::Deque { changes } if self.heap.deque(source).changes != changes => {
                changed("deque mutated during iteration")
            }
            IterKind::Sequence | IterKind::Deque { .. } => Ok(self.heap.item(source, position as usize)),
            IterKind::Range { stop, step } => {
                state.position = position.saturating_add(step);
                Ok((stop.cmp(&position) == step.cmp(&0)).then_some(Value::Int(position)))
            }
            IterKind::Text => {
                let item = self.character_at(source, position as usize)?;
                Ok(item.map(|(item, width)| {
                    state.position = position + width as i64;
                    item
                }))
            }
            IterKind::Set { length } if self.heap.set(source).length != length => {
                changed("Set changed size during iteration")
            }
            IterKind::Set { .. } => {
                let rest = self.heap.set(source).table.get(position as usize..).unwrap_or_default();
                let skipped = rest.iter().take_while(|(_, key)| !key.is_set()).count();
                let item = rest.get(skipped).map(|&(_, key)| key);
                state.position += skipped as i64;
                self.charge_scan(skipped).map(|()| item)
            }
            IterKind::Dict { length, .. } if self.heap.dict(source).length() != length => {
                changed("dictionary changed size during iteration")
            }
            IterKind::Dict { part, ref mut remaining, backwards, .. } => {
                state.position = position;
                let Some(Entry { key, value, .. }) = self.next_entry(source, &mut state.position, backwards)
                else {
                    return Ok(None);
                };
                let Some(fewer) = remaining.checked_sub(1) else {
                    return changed("dictionary keys changed during iteration");
                };
                *remaining = fewer;
                Ok(Some(match part {
                    DictPart::Keys => key,
                    DictPart::Values => value,
                    DictPart::Items => self.heap.new_tuple(vec![key, value]),
                }))
            }
            IterKind::Indexed { .. } if position < 0 => Ok(None),
            IterKind::Indexed { backwards } => {
                state.position -= if backwards { 2 } else { 0 };
                let item = self.item(source, Value::Int(position));
                self.except(item, types::INDEX_ERROR)
            }
            IterKind::Enumerate => Ok(self
                .nested(|vm| vm.next(source))?
                .map(|item| self.heap.new_tuple(vec![Value::Int(position), item]))),
            IterKind::Zip => Ok(self.next_of_each(source)?.map(|items| self.heap.new_tuple(items))),
            IterKind::Map(function) => {
                self.next_of_each(source)?.map(|items| self.call(function, &items)).transpose()
            }
            IterKind::Filter(predicate) => {
                while let Some(item) = self.nested(|vm| vm.next(source))? {
                    let verdict = self.apply_key(predicate, item)?;
                    if self.is_true(verdict)? {
                        return Ok(Some(item));
                    }
                }
                Ok(None)
            }
        }
    }

    /// Calls an optional function, which defaults to the identity.
    pub fn apply_key(&mut self, key: Value, item: Value) -> Outcome {
        key.if_given().map_or(Ok(item), |key| self.call(key, &[item]))
    }

    fn next_entry(&mut self, dict: Value, position: &mut i64, backwards: bool) -> Option<Entry> {
        loop {
            let entry = *self.heap.dict(dict).entries.get(usize::try_from(*position).ok()?)?;
            *position += if backwards { -1 } else { 1 };
            if entry.key.is_set() {
                return Some(entry);
            }
            self.heap.meter.record_steps(1);
        }
    }

    fn next_of_each(&mut self, iterators: Value) -> Outcome<Option<Vec<Value>>> {
        let mut items = Vec::new();
        while let Some(iterator) = self.heap.item(iterators, items.len()) {
            let Some(item) = self.nested(|vm| vm.next(iterator))? else { return Ok(None) };
            items.push(item);
        }
        Ok(Some(items).filter(|items| !items.is_empty()))
    }

    pub(super) fn take(&mut self, iterator: Value, max_count: usize) -> Outcome<Vec<Value>> {
        let mut items = Vec::new();
        while items.len() < max_count
            && let Some(item) = self.next(iterator)?
        {
            self.heap.meter.record_bytes(ITEM_BYTES);
            items.push(item);
        }
        Ok(items)
    }

    /// All the items of an iterable. An omitted argument has none.
    pub fn collect(&mut self, iterable: Value) -> Outcome<Vec<Value>> {
        match self.heap.get(iterable) {
            _ if !iterable.is_set() => Ok(Vec::new()),
            Object::List(items) | Object::Tuple(items) => {
                let items = items.clone();
                self.heap.meter.record_bytes(items.len() as u64 * ITEM_BYTES);
                self.charge(1).map(|()| items)
            }
            &Object::DictView(DictPart::Values, dict) => {
                let mut items = Vec::with_capacity(self.heap.dict(dict).length());
                items.extend(self.heap.dict(dict).iter().map(|entry| entry.value));
                self.heap.meter.record_bytes(items.len() as u64 * ITEM_BYTES);
                self.charge(items.len() as u64).map(|()| items)
            }
            _ => self.iterate(iterable).and_then(|iterator| self.nested(|vm| vm.take(iterator, usize::MAX))),
        }
    }

    /// Whether any item passes `test`. Stops at the first that does.
    pub fn any(
        &mut self,
        iterable: Value,
        test: &mut dyn FnMut(&mut Self, Value) -> Outcome<bool>,
    ) -> Outcome<bool> {
        let iterator = self.iterate(iterable)?;
        while let Some(item) = self.next(iterator)? {
            if test(self, item)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn for_each(
        &mut self,
        iterable: Value,
        mut action: impl FnMut(&mut Self, Value) -> Outcome<()>,
    ) -> Outcome<()> {
        self.any(iterable, &mut |vm, item| action(vm, item).map(|()| false)).map(drop)
    }
}
