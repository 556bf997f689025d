//! Finds which operand of an instruction supplied one part of the object that it built or modified.
//!
//! Native and library code is not traced, so for a call this compares values: the part is either one of the arguments, or it is in
//! the corresponding place of an argument that was copied.

use super::inputs::{Read, Wanted};
use super::place::{Place, Slot, exists, exists_or_scalar, parts};
use super::preview::part_of;
use super::record::RecordId;
use super::{Part, Source, Subject, Trace};
use crate::bytecode::{Op, OtherOp};
use crate::heap::{Heap, Object, Value};
use crate::machine::Machine;
use crate::names::Name;
use std::collections::BTreeSet;

/// An instruction that put a value in a place.
pub(super) struct Write<'a> {
    pub writer: RecordId,
    pub place: &'a Place,
    pub value: Value,
    /// The machine before the instruction.
    pub before: &'a Machine,
    /// The machine once the place had the value.
    pub after: &'a Machine,
}

impl Trace {
    /// What an instruction that stores exactly one value read.
    pub(super) fn stored(&self, id: RecordId) -> Option<Wanted> {
        let (values, paths) = match (self.op(id)?, self.operands_of(id)) {
            (Op::StoreAttribute(_), &[value, object]) => (vec![value], vec![object]),
            (Op::StoreItem, &[_, _, key]) if self.is_slice(key) => return None,
            (Op::StoreItem, &[value, container, key]) => (vec![value, key], vec![container]),
            (Op::Other(OtherOp::Append(_)), &[_, item]) => (vec![item], Vec::new()),
            (Op::Other(OtherOp::Insert(_)), &[_, key, value]) => (vec![value, key], Vec::new()),
            _ => (vec![self.assigned_operand(id)?], Vec::new()),
        };
        Some(Wanted { values, paths })
    }

    fn is_slice(&self, id: RecordId) -> bool {
        matches!(self.op(id), Some(Op::Other(OtherOp::BuildSlice)))
    }

    /// Whether an instruction took a slice of a sequence.
    pub(super) fn is_slicing(&self, id: RecordId) -> bool {
        matches!((self.op(id), self.operands_of(id)), (Some(Op::LoadItem), &[_, key]) if self.is_slice(key))
    }

    pub(super) fn is_display(&self, id: RecordId) -> bool {
        use OtherOp::*;
        matches!(
            self.op(id),
            Some(Op::Other(Build(..) | BuildDict(_) | Append(_) | Insert(_) | Extend | Merge { .. }))
        )
    }

    /// The positional arguments of a call, and its keyword arguments.
    pub(super) fn split_arguments(&self, id: RecordId) -> (&[RecordId], Vec<(Name, RecordId)>) {
        let arguments = self.arguments_of(id);
        let Some(Op::Call { keywords, .. }) = self.op(id) else { return (arguments, Vec::new()) };
        let names = &self.code_of(self.get(id).call).keyword_lists[keywords as usize];
        let (positional, named) = arguments.split_at(arguments.len() - names.len());
        (positional, names.iter().copied().zip(named.iter().copied()).collect())
    }

    /// The operands that are the written value itself, followed by its key.
    pub(super) fn supplier(&self, write: &Write) -> Option<Vec<RecordId>> {
        let &Write { writer, place, value, before, after } = write;
        let (heap, operands) = (&*after.heap, self.operands_of(writer));
        let is_value = |id: &RecordId| self.get(*id).value == value;
        match (self.op(writer)?, &place.slot) {
            (Op::Other(OtherOp::Build(..)), &Slot::Index(index)) => return Some(vec![*operands.get(index)?]),
            (Op::Other(OtherOp::BuildDict(_)), _) => {
                let is_at = |part| Place::of(after, place.holder, &part).as_ref() == Some(place);
                return operands.as_chunks().0.iter().rev().find_map(|&[key, item]| {
                    match self.get(key).value {
                        it if is_at(Part::Key(it)) => Some(vec![item, key]),
                        it => is_at(Part::Member(it)).then(|| vec![key]),
                    }
                });
            }
            (Op::Other(OtherOp::Build(..)) | Op::Call { .. }, _) => {}
            _ => return None,
        }
        let (positional, named) = self.split_arguments(writer);
        let result = Some(self.get(writer).value).filter(|&it| exists(heap, it)).unwrap_or(Value::Unset);
        if let Slot::Name(name) = &place.slot {
            let position =
                heap.dict(place.holder).iter().position(|entry| heap.as_str(entry.key) == Some(name));
            let is_attribute = heap.attributes(result) == place.holder;
            let by_keyword = named.iter().find(|(keyword, _)| self.text(*keyword) == &**name).map(|it| &it.1);
            let by_position = || positional.get(position.filter(|_| is_attribute)?);
            if let Some(&operand) = by_keyword.or_else(by_position).filter(|it| is_value(it)) {
                return Some(vec![operand]);
            }
            if self.original(write).is_some() {
                return None;
            }
        }
        // In `items.pop(0)`, the argument may equal an item that moves.
        if old_length(before, place.holder).is_some_and(|old| Some(old) > heap.length(place.holder)) {
            return None;
        }
        if let Slot::Index(index) = place.slot
            && let Some(&operand) = positional.get(index).filter(|it| is_value(it))
            && heap.payload(result) == place.holder
        {
            return Some(vec![operand]);
        }
        Some(Vec::from_iter(self.arguments_of(writer).iter().copied().filter(is_value)))
            .filter(|it| !it.is_empty())
    }

    /// The part of an operand of which the written value is a copy.
    pub(super) fn original(&self, write: &Write) -> Option<Read> {
        let (heap, operands) = (&*write.after.heap, self.operands_of(write.writer));
        let is_usable = |value: &Value| exists(heap, *value);
        let values = operands.iter().map(|&id| self.get(id).value);
        let mut roots = [self.get(write.writer).value].into_iter().chain(values).filter(is_usable);
        // A copy that the library makes for itself is not reachable from any operand.
        let (root, (mut path, container)) = roots
            .find_map(|root| Some((root, path_to(heap, root, write.place.holder)?)))
            .unwrap_or((write.place.holder, (Vec::new(), write.place.holder)));
        path.push(match write.place.slot {
            Slot::Index(index) => Part::Index(index),
            Slot::Entry { key, .. } => Part::Key(key),
            Slot::Member { key, .. } => Part::Member(key),
            Slot::Name(ref name) => Part::Attribute(name.clone()),
            _ => return None,
        });
        let is_candidate =
            |id: &&RecordId| exists(&write.before.heap, self.get(**id).value) && !self.is_slice(**id);
        let mut candidates = operands.iter().rev().filter(is_candidate);
        let Part::Index(index) = path[0] else {
            return candidates.find_map(|&operand| self.follow(write, operand, path.clone()));
        };
        let length = heap.length(heap.payload(if path.len() == 1 { container } else { root }))?;
        let by_position = |(rank, &operand)| {
            let index = self.source_index(write, operand, rank == 0, index as i64, length)?;
            self.follow(write, operand, [&[Part::Index(index)], &path[1..]].concat())
        };
        // After sorting, say, only an item that is unique can be told from the others.
        let by_value = |&operand: &RecordId| {
            let mut items = parts(&write.before.heap, self.get(operand).value);
            items.retain(|(_, item)| *item == write.value);
            let [(part, _)] = &items[..] else { return None };
            self.follow(write, operand, vec![part.clone()])
        };
        candidates.clone().enumerate().find_map(by_position).or_else(|| candidates.find_map(by_value))
    }

    /// The position in the sequence `operand` that corresponds to `index` in a result with `length` items.
    fn source_index(
        &self,
        write: &Write,
        operand: RecordId,
        is_last: bool,
        index: i64,
        length: i64,
    ) -> Option<usize> {
        let heap = &*write.before.heap;
        let source = heap.payload(self.get(operand).value);
        let source_length = heap.length(source)?;
        let position = match (self.op(write.writer)?, self.operands_of(write.writer)) {
            (Op::LoadItem, &[_, slice]) if self.is_slice(slice) => {
                let bound = |which: usize| match self.get(self.operands_of(slice)[which]).value {
                    Value::Int(bound) => Some(bound),
                    _ => None,
                };
                let (step, last) = (bound(2).unwrap_or(1), source_length - 1);
                let start =
                    bound(0).map(|start| if start < 0 { (start + source_length).max(0) } else { start });
                let start = start.unwrap_or(if step < 0 { last } else { 0 }).min(last);
                index.checked_mul(step)?.checked_add(start)?
            }
            // Appended items, and those that an insertion or a removal has moved, keep their distance from the end.
            _ if is_last || source == write.place.holder => (index - length).checked_add(source_length)?,
            _ => index,
        };
        position.try_into().ok()
    }

    /// Follows a path from an operand, if it leads to the written value or to something of which that is a deep copy.
    fn follow(&self, write: &Write, operand: RecordId, path: Vec<Part>) -> Option<Read> {
        let (machine, heap) = (write.before, &*write.before.heap);
        let (mut value, mut expression, mut found) =
            (self.get(operand).value, self.expression(operand), None);
        for part in path {
            // `asdict` turns attributes into keys, and `**` turns keys into attributes.
            let is_dict = matches!(heap.get(heap.payload(value)), Object::Dict(_));
            let name = match &part {
                Part::Attribute(name) => Some(name.clone()),
                Part::Key(key) => write.after.heap.as_str(*key).map(Into::into),
                _ => None,
            };
            let place = match &name {
                Some(name) if is_dict => {
                    Place { holder: heap.payload(value), slot: Slot::Name(name.clone()) }
                }
                Some(name) => Place::of(machine, value, &Part::Attribute(name.clone()))?,
                None => Place::of(machine, value, &part)?,
            };
            expression = match name {
                Some(name) if is_dict => format!("{expression}[{name:?}]"),
                Some(name) => format!("{expression}.{name}"),
                None => part_of(heap, &expression, &part),
            };
            (value, found) = (machine.read(&place).value()?, Some(place));
        }
        let has_parts = |heap, value| !parts(heap, value).is_empty();
        let is_deep_copy = !exists_or_scalar(heap, write.value)
            && has_parts(heap, value)
            && has_parts(&write.after.heap, write.value);
        let subject = Subject { source: Source::Place(found?), moment: self.get(write.writer).start };
        (value == write.value || is_deep_copy).then_some(Read {
            id: operand,
            expression,
            part: None,
            value,
            subject,
        })
    }
}

fn old_length(before: &Machine, holder: Value) -> Option<i64> {
    exists(&before.heap, holder).then(|| before.heap.length(holder))?
}

/// The shortest path from `root` to the object whose items or attributes `holder` stores, and that object.
pub(super) fn path_to(heap: &Heap, root: Value, holder: Value) -> Option<(Vec<Part>, Value)> {
    // Each object comes with the index of its parent, and its part of that parent.
    let mut reached: Vec<(Value, Option<(usize, Part)>)> = vec![(root, None)];
    let mut seen = BTreeSet::new();
    let mut index = 0;
    loop {
        let object = reached.get(index)?.0;
        if heap.payload(object) == holder || heap.attributes(object) == holder {
            let links =
                std::iter::successors(reached[index].1.as_ref(), |(parent, _)| reached[*parent].1.as_ref());
            let mut path = Vec::from_iter(links.map(|(_, part)| part.clone()));
            path.reverse();
            return Some((path, object));
        }
        for (part, value) in parts(heap, object) {
            if matches!(value, Value::Object(handle) if seen.insert(handle)) {
                reached.push((value, Some((index, part))));
            }
        }
        index += 1;
    }
}
