//! Length, membership, indexing and slicing.

use super::Vm;
use crate::fault::{Outcome, raise, unsupported, value_error};
use crate::heap::{DictPart, Object, Range, Value};
use crate::limits::ITEM_BYTES;
use crate::names::name;
use crate::types;

/// What a subscript selects from a sequence.
enum Selection {
    One(i64),
    Slice(Range),
}

impl Vm<'_> {
    pub fn length(&mut self, value: Value) -> Outcome<i64> {
        match self.heap.length(value) {
            Some(i64::MAX) => return unsupported("the length of a range beyond 64 bits"),
            Some(length) => return Ok(length),
            None => {}
        }
        let Some(length) = self.call_special(value, name!("__len__"), &[])? else {
            return self.wrong_type("object of type '{}' has no len()", &[value]);
        };
        match self.index(length)? {
            ..0 => value_error("__len__() should return >= 0"),
            length => Ok(length),
        }
    }

    pub fn append(&mut self, list: Value, item: Value) {
        self.heap.meter.record_bytes(ITEM_BYTES);
        self.heap.list_mut(list).push(item);
    }

    pub fn extend(&mut self, list: Value, iterable: Value) -> Outcome<()> {
        if let Object::Generator(_) | Object::Iterator(_) = self.heap.get(iterable) {
            // A lazy source may look at the list as it grows.
            return self.for_each(iterable, |vm, item| {
                vm.append(list, item);
                Ok(())
            });
        }
        self.collect(iterable).map(|items| self.heap.list_mut(list).extend(items))
    }

    /// The first index in `within` at which a list, a tuple or a deque holds `item`.
    pub fn find_item(
        &mut self,
        sequence: Value,
        item: Value,
        within: std::ops::Range<usize>,
    ) -> Outcome<Option<usize>> {
        for index in within {
            let Some(candidate) = self.heap.item(sequence, index) else { break };
            if self.equals(candidate, item)? {
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    #[inline(never)]
    pub fn contains(&mut self, container: Value, item: Value) -> Outcome<bool> {
        use Object::*;
        match (self.heap.get(container), self.heap.get(self.heap.payload(item))) {
            (Dict(_) | Set(_), _) => Ok(self.position_of(container, item)?.is_some()),
            (List(_) | Tuple(_) | Deque(_), _) => {
                Ok(self.find_item(container, item, 0..usize::MAX)?.is_some())
            }
            (&DictView(DictPart::Keys, dict), _) => self.contains(dict, item),
            (&DictView(DictPart::Items, dict), Tuple(pair)) if pair.len() == 2 => {
                self.has_entry(dict, pair[0], pair[1])
            }
            (Str(text), Str(part)) | (Bytes(text), Bytes(part)) => {
                let found = text.utf8.contains(&*part.utf8);
                self.charge_scan(text.utf8.len()).map(|()| found)
            }
            (Str(_), _) => self.wrong_type("'in <string>' requires string as left operand, not {}", &[item]),
            (Bytes(_), Str(_)) => self.wrong_type("a bytes-like object is required, not '{}'", &[item]),
            (Bytes(_), Instance(_)) if self.heap.type_name(item) == "bytearray" => {
                let part = self.call_method(item, name!("__bytes__"), &[])?;
                self.nested(|vm| vm.contains(container, part))
            }
            (Range(range), _) if let Value::Int(number) = item => {
                let (offset, step) = (i128::from(number) - i128::from(range.start), i128::from(range.step));
                Ok(offset % step == 0 && offset / step >= 0 && range.stop.cmp(&number) == step.cmp(&0))
            }
            _ => {
                if let Some(answer) = self.call_override(container, name!("__contains__"), &[item])? {
                    return self.is_true(answer);
                }
                let Some(iterator) = self.try_iterate(container)? else {
                    return self.wrong_type("argument of type '{}' is not iterable", &[container]);
                };
                while let Some(candidate) = self.nested(|vm| vm.next(iterator))? {
                    if self.equals(candidate, item)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
        }
    }

    /// Fits the bounds of a slice to a sequence. The length is read last, because `__index__` may change it.
    pub fn fit_slice(&mut self, bounds: [Value; 3], sequence: Value) -> Outcome<Range> {
        if bounds.iter().any(|&bound| matches!(self.heap.class_of(bound), types::FLOAT | types::STR)) {
            return self
                .wrong_type("slice indices must be integers or None or have an __index__ method", &[]);
        }
        let step = self.index_or(bounds[2], 1)?;
        if step == 0 {
            return value_error("slice step cannot be zero");
        }
        let end = i64::MAX * step.signum();
        let (start, stop) = (self.index_or(bounds[0], -end)?, self.index_or(bounds[1], end)?);
        let (length, lowest) = (self.heap.length(sequence).unwrap_or(0), -i64::from(step < 0));
        let fit =
            |index: i64| (if index < 0 { index + length } else { index }).clamp(lowest, length + lowest);
        Ok(Range { start: fit(start), stop: fit(stop), step })
    }

    fn select_items(&mut self, sequence: Value, key: Value, is_assignment: bool) -> Outcome<Selection> {
        let class = self.heap.class_of(sequence);
        let index = match (key, self.heap.get(key)) {
            (Value::Int(index), _) => index,
            (_, &Object::Slice(bounds)) if class != types::DEQUE => {
                return self.fit_slice(bounds, sequence).map(Selection::Slice);
            }
            _ => match (self.try_integer(key)?, class) {
                (Some(index), _) => self.clamped_index(index)?,
                (_, types::STR) => {
                    return self.wrong_type("string indices must be integers, not '{}'", &[key]);
                }
                (_, types::DEQUE) => {
                    return self.wrong_type("sequence index must be integer, not '{}'", &[key]);
                }
                _ => {
                    return self
                        .wrong_type("{} indices must be integers or slices, not {}", &[sequence, key]);
                }
            },
        };
        let length = self.heap.length(sequence).unwrap_or(0);
        if (-length..length).contains(&index) {
            return Ok(Selection::One(if index < 0 { index + length } else { index }));
        }
        let subject = match class {
            types::STR => "string ",
            types::BYTES => "",
            types::RANGE => "range object ",
            types::LIST if is_assignment => "list assignment ",
            _ => "{} ",
        };
        raise(types::INDEX_ERROR, self.fill_in_types(subject, &[sequence]) + "index out of range")
    }

    #[inline(never)]
    pub fn item(&mut self, container: Value, key: Value) -> Outcome {
        use Object::*;
        match (self.heap.get(container), key) {
            (List(items) | Tuple(items), Value::Int(index)) if (index as u64) < items.len() as u64 => {
                Ok(items[index as usize])
            }
            (Dict(_), _) => {
                self.dict_get(container, key)?.map_or_else(|| self.raise_with(types::KEY_ERROR, &[key]), Ok)
            }
            (List(items), _)
                if let Slice([Value::Int(start @ 0..), Value::Int(stop @ 0..), Value::None]) =
                    *self.heap.get(key) =>
            {
                let stop = stop.min(items.len() as i64);
                let part = items[start.min(stop) as usize..stop as usize].to_vec();
                Ok(self.heap.new_list(part))
            }
            (Range(_), _) => self.length(container).and_then(|_| self.sequence_item(container, key)),
            (List(_) | Tuple(_) | Deque(_) | Str(_) | Bytes(_), _) => self.sequence_item(container, key),
            _ => match self.call_special(container, name!("__getitem__"), &[key])? {
                Some(item) => Ok(item),
                None if self.heap.as_class(container).is_some() => {
                    self.call_builtin(name!("_subscript_class"), &[container, key])
                }
                None => self.wrong_type("'{}' object is not subscriptable", &[container]),
            },
        }
    }

    /// The item of a string or bytes at a byte offset, and its width.
    pub(super) fn character_at(&mut self, text: Value, offset: usize) -> Outcome<Option<(Value, usize)>> {
        let object @ (Object::Str(text) | Object::Bytes(text)) = self.heap.get(text) else { return Ok(None) };
        let Some(character) = text.utf8[offset..].chars().next() else { return Ok(None) };
        let item = match object {
            Object::Bytes(_) => Value::Int(character as i64),
            _ => self.heap.new_str(character.encode_utf8(&mut [0; 4]))?,
        };
        Ok(Some((item, character.len_utf8())))
    }

    #[inline(never)]
    fn sequence_item(&mut self, sequence: Value, key: Value) -> Outcome {
        use Object::{Bytes, Str};
        let selection = self.select_items(sequence, key, false)?;
        if let Str(text) | Bytes(text) = self.heap.get(sequence)
            && !(text.is_ascii()
                && matches!(selection, Selection::One(_) | Selection::Slice(Range { step: 1, .. })))
        {
            self.charge_scan(text.utf8.len())?;
        }
        match (self.heap.get(sequence), selection) {
            (Object::Range(range), Selection::One(index)) => Ok(Value::Int(range.at(index))),
            (&Object::Range(range), Selection::Slice(slice)) => {
                let at = |index| range.start.checked_add(range.step.checked_mul(index)?);
                match (at(slice.start), at(slice.stop), range.step.checked_mul(slice.step)) {
                    (Some(start), Some(stop), Some(step)) => {
                        Ok(self.heap.add(Object::Range(Range { start, stop, step })))
                    }
                    _ => unsupported("a range beyond 64 bits"),
                }
            }
            (Str(text) | Bytes(text), Selection::One(index)) => Ok(self
                .character_at(sequence, text.offset(index as usize))?
                .map_or(Value::None, |(item, _)| item)),
            (Str(text) | Bytes(text), Selection::Slice(Range { start, stop, step: 1 })) => {
                let text = text.clone();
                self.text_like(
                    sequence,
                    &text.utf8[text.offset(start as usize)..text.offset(stop.max(start) as usize)],
                )
            }
            (Str(text) | Bytes(text), Selection::Slice(slice)) => {
                let characters: Vec<_> = text.utf8.chars().collect();
                self.text_like(sequence, &slice.indices().map(|index| characters[index]).collect::<String>())
            }
            (Object::List(items) | Object::Tuple(items), Selection::Slice(slice)) => {
                Ok(self.sequence_like(sequence, slice.indices().map(|index| items[index]).collect()))
            }
            (_, Selection::One(index)) => Ok(self.heap.item(sequence, index as usize).unwrap_or(Value::None)),
            (_, Selection::Slice(_)) => unreachable!("a deque cannot be sliced"),
        }
    }

    #[inline(never)]
    pub fn set_item(&mut self, container: Value, key: Value, value: Value) -> Outcome<()> {
        match (self.heap.class_of(container), self.heap.get(key)) {
            (types::DICT, _) => self.dict_insert(container, key, value),
            (types::LIST, &Object::Slice(bounds)) => self.set_slice(container, bounds, value),
            (class @ (types::LIST | types::DEQUE), _) => {
                match self.select_items(container, key, true)? {
                    Selection::One(index) if class == types::LIST => {
                        self.heap.list_mut(container)[index as usize] = value
                    }
                    Selection::One(index) => self.heap.deque_mut(container).items[index as usize] = value,
                    Selection::Slice(_) => unreachable!("slices are handled above"),
                }
                Ok(())
            }
            _ => match self.call_special(container, name!("__setitem__"), &[key, value])? {
                Some(_) => Ok(()),
                None => self.wrong_type("'{}' object does not support item assignment", &[container]),
            },
        }
    }

    fn set_slice(&mut self, list: Value, bounds: [Value; 3], iterable: Value) -> Outcome<()> {
        let (items, slice) = (self.collect(iterable)?, self.fit_slice(bounds, list)?);
        let (given, selected) = (items.len(), slice.length() as usize);
        if given == selected {
            let list = self.heap.list_mut(list);
            slice.indices().zip(items).for_each(|(index, item)| list[index] = item);
            Ok(())
        } else if slice.step == 1 {
            self.splice(list, slice.start as usize, selected, &items)
        } else {
            value_error(format!(
                "attempt to assign sequence of size {given} to extended slice of size {selected}"
            ))
        }
    }

    /// Replaces `count` items of a list, and charges for moving the ones after them.
    pub fn splice(&mut self, list: Value, start: usize, count: usize, items: &[Value]) -> Outcome<()> {
        self.charge_scan((self.heap.list(list).len() - start) / 2)?;
        self.heap.meter.record_bytes(items.len() as u64 * ITEM_BYTES);
        let list = self.heap.list_mut(list);
        list.splice(start..start + count, items.iter().copied());
        // Spare capacity is not metered, so a list must not keep much of it.
        if list.capacity() > 4 * list.len() + 16 {
            list.shrink_to_fit();
        }
        Ok(())
    }

    pub fn delete_item(&mut self, container: Value, key: Value) -> Outcome<()> {
        let class = self.heap.class_of(container);
        match class {
            types::DICT if self.dict_remove(container, key)?.is_some() => Ok(()),
            types::DICT => self.raise_with(types::KEY_ERROR, &[key]),
            types::LIST | types::DEQUE => match self.select_items(container, key, true)? {
                Selection::One(index) if class == types::DEQUE => {
                    self.heap.deque_mut(container).remove(index as usize);
                    self.charge_scan(index as usize)
                }
                Selection::One(index) => self.splice(container, index as usize, 1, &[]),
                Selection::Slice(slice) if slice.step == 1 => {
                    self.splice(container, slice.start as usize, slice.length() as usize, &[])
                }
                Selection::Slice(slice) => {
                    self.charge_scan(self.heap.list(container).len())?;
                    let list = self.heap.list_mut(container);
                    slice.indices().for_each(|index| list[index] = Value::Unset);
                    list.retain(|item| item.is_set());
                    list.shrink_to_fit();
                    Ok(())
                }
            },
            _ if self.call_special(container, name!("__delitem__"), &[key])?.is_some() => Ok(()),
            _ => self.wrong_type("'{}' object doesn't support item deletion", &[container]),
        }
    }
}
