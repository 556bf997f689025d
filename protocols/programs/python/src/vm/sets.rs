//! Set algebra. Each operation inserts in the same sequence as CPython, because that decides the order of the result.

use super::Vm;
use crate::fault::Outcome;
use crate::heap::{Object, Set, Value};
use crate::limits::ITEM_BYTES;
use crate::syntax::ast::BinaryOp;

impl Vm<'_> {
    pub fn set_add(&mut self, set: Value, key: Value) -> Outcome<()> {
        let hash = self.hash(key)?;
        self.add_hashed(set, hash, key)
    }

    fn add_hashed(&mut self, set: Value, hash: i64, key: Value) -> Outcome<()> {
        if self.find_key(set, hash, key)?.is_none() {
            self.heap.edit_set(set, |set, meter| set.push(hash, key, meter));
        }
        Ok(())
    }

    /// Returns whether the key was there.
    pub fn set_discard(&mut self, set: Value, key: Value) -> Outcome<bool> {
        Ok(self.position_of(set, key)?.map(|slot| self.heap.set_mut(set).remove(slot)).is_some())
    }

    /// The set that a value stands for, with its length.
    fn as_set(&self, value: Value) -> Option<(Value, usize)> {
        let payload = self.heap.payload(value);
        if let Object::Set(set) = self.heap.get(payload) { Some((payload, set.length)) } else { None }
    }

    fn hashed_items(&mut self, iterable: Value) -> Outcome<Vec<(i64, Value)>> {
        let Some((set, length)) = self.as_set(iterable) else {
            return self.collect(iterable)?.into_iter().map(|key| Ok((self.hash(key)?, key))).collect();
        };
        self.heap.meter.record_bytes(length as u64 * ITEM_BYTES);
        self.charge_scan(self.heap.set(set).table.len())?;
        Ok(self.heap.set(set).iter().collect())
    }

    pub fn set_from(&mut self, iterable: Value, is_frozen: bool) -> Outcome {
        let set = self.heap.new_set(is_frozen);
        if iterable.is_set() {
            self.set_update(set, iterable)?;
        }
        Ok(set)
    }

    pub fn set_update(&mut self, set: Value, iterable: Value) -> Outcome<()> {
        let (other, length) = match (self.as_set(iterable), self.heap.get(iterable)) {
            (Some((other, length)), _) if other == set || length == 0 => return Ok(()),
            (Some(other), _) => other,
            (_, Object::Dict(dict)) => (iterable, dict.length()),
            _ => return self.for_each(iterable, |vm, key| vm.set_add(set, key)),
        };
        self.heap.edit_set(set, |set, meter| set.reserve(length, meter));
        if matches!(self.heap.get(other), Object::Set(other) if self.heap.set(set).can_copy(other)) {
            return self.copy_table(set, other);
        }
        self.hashed_items(other)?.into_iter().try_for_each(|(hash, key)| self.add_hashed(set, hash, key))
    }

    fn copy_table(&mut self, set: Value, source: Value) -> Outcome<()> {
        let source = self.heap.set(source).clone();
        self.charge_scan(source.table.len())?;
        self.heap.set_mut(set).take_table(source);
        Ok(())
    }

    /// The items of `source` whose membership in `table` is `wanted`.
    fn select(&mut self, source: Value, table: Value, wanted: bool, is_frozen: bool) -> Outcome {
        let result = self.heap.new_set(is_frozen);
        for (hash, key) in self.hashed_items(source)? {
            if self.find_key(table, hash, key)?.is_some() == wanted {
                self.add_hashed(result, hash, key)?;
            }
        }
        Ok(result)
    }

    /// Applies `|`, `&`, `-` or `^` to a set and any iterable.
    pub fn set_operation(&mut self, op: BinaryOp, set: Value, iterable: Value) -> Outcome {
        let &Set { is_frozen, length, .. } = self.heap.set(set);
        let (copied, applied) = match (op, self.as_set(iterable)) {
            (BinaryOp::And | BinaryOp::Or, _) if iterable == set => return self.set_from(set, is_frozen),
            (BinaryOp::And, Some((other, other_length))) if other_length > length => {
                return self.select(set, other, true, is_frozen);
            }
            (BinaryOp::And, _) => return self.select(iterable, set, true, is_frozen),
            (BinaryOp::Sub, Some((other, other_length))) if length / 4 <= other_length => {
                return self.select(set, other, false, is_frozen);
            }
            (BinaryOp::Xor, _) => (iterable, set),
            _ => (set, iterable),
        };
        let result = self.set_from(copied, is_frozen)?;
        self.set_operation_in_place(op, result, applied).map(|()| result)
    }

    pub fn set_operation_in_place(&mut self, op: BinaryOp, set: Value, iterable: Value) -> Outcome<()> {
        let other = match op {
            BinaryOp::Or => return self.set_update(set, iterable),
            BinaryOp::And => {
                return self.set_operation(op, set, iterable).and_then(|result| self.copy_table(set, result));
            }
            BinaryOp::Xor if self.as_set(iterable).is_none() => self.set_from(iterable, false)?,
            _ => iterable,
        };
        for (hash, key) in self.hashed_items(other)? {
            match self.find_key(set, hash, key)? {
                Some(slot) => _ = self.heap.set_mut(set).remove(slot),
                None if op == BinaryOp::Xor => self.add_hashed(set, hash, key)?,
                None => {}
            }
        }
        if op == BinaryOp::Sub {
            self.heap.edit_set(set, Set::drop_tombstones_if_many);
        }
        Ok(())
    }
}
