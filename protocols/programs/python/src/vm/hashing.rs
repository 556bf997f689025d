//! Hashes values and looks up dictionary keys. Numbers, tuples and frozen sets hash as in 64-bit CPython.

use num_traits::{Float, Signed, ToPrimitive};

use super::Vm;
use crate::fault::{Outcome, type_error, value_error};
use crate::heap::{Entry, Object, Probe, Set, Value};
use crate::limits::ITEM_BYTES;
use crate::names::name;

/// A number hashes to its residue modulo this prime, so equal numbers of different types have the same hash.
const MODULUS: i64 = (1 << 61) - 1;

fn hash_float(number: f64) -> i64 {
    let (mantissa, exponent, sign) = number.integer_decode();
    let magnitude = match number {
        _ if number.is_nan() => 0,
        _ if number.is_infinite() => 314_159,
        _ => ((i128::from(mantissa) << exponent.rem_euclid(61)) % i128::from(MODULUS)) as i64,
    };
    magnitude * i64::from(sign)
}

fn hash_frozen_set(set: &Set) -> i64 {
    let shuffle = |hash: u64| (hash ^ 89_869_747 ^ (hash << 16)).wrapping_mul(3_644_798_167);
    let seed = (set.length as u64 + 1).wrapping_mul(1_927_868_237);
    let hash = set.iter().fold(seed, |sum, (hash, _)| sum ^ shuffle(hash as u64));
    (hash ^ (hash >> 11) ^ (hash >> 25)).wrapping_mul(69_069).wrapping_add(907_133_923) as i64
}

impl Vm<'_> {
    /// Never -1, which marks removed entries.
    pub fn hash(&mut self, value: Value) -> Outcome<i64> {
        if let Object::Str(text) = self.heap.get(value) {
            return Ok(text.hash.into());
        }
        let hash = if self.can_override(value) {
            match self.call_special(value, name!("__hash__"), &[])?.map(|hash| self.heap.payload(hash)) {
                Some(Value::Int(hash)) => hash,
                Some(hash) if self.is_integer(hash) => self.builtin_hash(hash)?,
                Some(_) => return type_error("__hash__ method should return an integer"),
                None => return self.wrong_type("unhashable type: '{}'", &[value]),
            }
        } else {
            self.builtin_hash(value)?
        };
        Ok(if hash == -1 { -2 } else { hash })
    }

    pub fn builtin_hash(&mut self, value: Value) -> Outcome<i64> {
        let (hash, work) = match (value, self.heap.get(value)) {
            (_, Object::Str(text) | Object::Bytes(text)) => return Ok(text.hash.into()),
            (Value::Int(number), _) => return Ok(number % MODULUS),
            (Value::Bool(truth), _) => (truth.into(), 0),
            (Value::Float(number), _) => (hash_float(number), 1),
            (_, Object::BigInt(number)) => {
                let residue = (number.magnitude() % MODULUS as u64).to_i64().unwrap_or_default();
                (if number.is_negative() { -residue } else { residue }, number.bits() / 32)
            }
            (_, Object::Tuple(_)) => return self.nested(|vm| vm.hash_tuple(value)),
            (_, Object::Set(set)) if set.is_frozen => (hash_frozen_set(set), set.table.len() as u64 / 8),
            (
                _,
                Object::List(_)
                | Object::Dict(_)
                | Object::Set(_)
                | Object::Deque(_)
                | Object::DictView(..)
                | Object::Slice(_),
            ) => {
                return self.wrong_type("unhashable type: '{}'", &[value]);
            }
            (_, Object::Range(range)) => (range.length(), 0),
            (Value::Object(handle), &Object::Instance(instance)) => {
                self.heap.dependence.has_used_serials |= !self.heap.arena.is_permanent(handle);
                (instance.serial.into(), 0)
            }
            (_, Object::Method { function, .. }) if !matches!(function, Value::Object(_)) => (0, 0),
            (_, &Object::Method { function: Value::Object(handle), .. }) | (Value::Object(handle), _) => {
                self.note_address(handle);
                (handle.0.into(), 0)
            }
            _ => (0xfca8_6420, 0),
        };
        self.charge(work).map(|()| hash)
    }

    /// The rounds of xxHash.
    fn hash_tuple(&mut self, tuple: Value) -> Outcome<i64> {
        const PRIME_1: u64 = 11_400_714_785_074_694_791;
        const PRIME_2: u64 = 14_029_467_366_897_019_727;
        const PRIME_5: u64 = 2_870_177_450_012_600_261;
        let (mut hash, mut length) = (PRIME_5, 0);
        while let Some(item) = self.heap.item(tuple, length) {
            self.charge(1)?;
            hash = hash
                .wrapping_add((self.hash(item)? as u64).wrapping_mul(PRIME_2))
                .rotate_left(31)
                .wrapping_mul(PRIME_1);
            length += 1;
        }
        Ok(hash.wrapping_add(length as u64 ^ PRIME_5 ^ 3_527_539) as i64)
    }

    /// The position of a key in a dictionary or a set.
    pub(super) fn find_key(&mut self, table: Value, hash: i64, key: Value) -> Outcome<Option<usize>> {
        let mut probe = Probe::new(hash);
        loop {
            let candidate = match self.heap.get(table) {
                Object::Dict(dict) => {
                    dict.next_candidate(&mut probe).map(|(position, entry)| (position, entry.key))
                }
                _ => self.heap.set(table).next_candidate(&mut probe),
            };
            self.charge(1 + std::mem::take(&mut probe.cost) / 4)?;
            let Some((position, candidate)) = candidate else { return Ok(None) };
            if candidate == key {
                return Ok(Some(position));
            }
            let is_equal = self.nested(|vm| vm.equals(candidate, key))?;
            let stored = match self.heap.get(table) {
                Object::Dict(dict) => dict.entries.get(position).map(|entry| entry.key),
                _ => self.heap.set(table).table.get(position).map(|&(_, key)| key),
            };
            if stored != Some(candidate) {
                // An `__eq__` method has changed the table.
                probe = Probe::new(hash);
            } else if is_equal {
                return Ok(Some(position));
            }
        }
    }

    pub(super) fn position_of(&mut self, table: Value, key: Value) -> Outcome<Option<usize>> {
        let hash = match (self.heap.get(table), self.heap.get(key)) {
            (Object::Dict(dict), _)
                if let Some(hash) = self.heap.quick_hash(key)
                    && let Some(found) = dict.locate_quickly(hash, key) =>
            {
                let position = found.map(|(position, _)| position);
                return self.charge(1).map(|()| position);
            }
            (Object::Set(_), Object::Set(set)) => {
                let hash = hash_frozen_set(set);
                self.charge_scan(set.table.len())?;
                if hash == -1 { -2 } else { hash }
            }
            _ => self.hash(key)?,
        };
        self.find_key(table, hash, key)
    }

    pub fn dict_get(&mut self, dict: Value, key: Value) -> Outcome<Option<Value>> {
        Ok(self.position_of(dict, key)?.map(|position| self.heap.dict(dict).entries[position].value))
    }

    pub fn dict_insert(&mut self, dict: Value, key: Value, value: Value) -> Outcome<()> {
        let hash = self.hash(key)?;
        let position = match self.heap.dict(dict).locate_quickly(hash, key) {
            Some(found) => found.map(|(position, _)| position),
            None => self.find_key(dict, hash, key)?,
        };
        self.charge(1)?;
        self.heap.store_at(dict, position, Entry { hash, key, value });
        Ok(())
    }

    pub fn dict_remove(&mut self, dict: Value, key: Value) -> Outcome<Option<Value>> {
        Ok(self
            .position_of(dict, key)?
            .map(|position| self.heap.edit_dict(dict, |dict, meter| dict.remove(position, meter).value)))
    }

    /// The keys and values of a dictionary, or of any object that has a `keys` method.
    pub(super) fn mapping_entries(&mut self, mapping: Value) -> Outcome<Option<Vec<(Value, Value)>>> {
        if let Object::Dict(dict) = self.heap.get(self.heap.payload(mapping)) {
            let entries: Vec<_> = dict.iter().map(|entry| (entry.key, entry.value)).collect();
            self.heap.meter.record_bytes(entries.len() as u64 * 2 * ITEM_BYTES);
            return Ok(Some(entries));
        }
        let Some(keys) = self.call_special(mapping, name!("keys"), &[])? else { return Ok(None) };
        let mut entries = Vec::new();
        for key in self.collect(keys)? {
            entries.push((key, self.item(mapping, key)?));
        }
        Ok(Some(entries))
    }

    /// Adds a mapping, or an iterable of pairs.
    pub fn dict_update(&mut self, dict: Value, source: Value) -> Outcome<()> {
        if let Some(entries) = self.mapping_entries(source)? {
            return entries.into_iter().try_for_each(|(key, value)| self.dict_insert(dict, key, value));
        }
        for (index, pair) in self.collect(source)?.into_iter().enumerate() {
            let element = || format!("dictionary update sequence element #{index}");
            let Some(pair) = self.try_iterate(pair)? else {
                return type_error(format!("cannot convert {} to a sequence", element()));
            };
            match self.collect(pair)?[..] {
                [key, value] => self.dict_insert(dict, key, value)?,
                ref items => {
                    return value_error(format!("{} has length {}; 2 is required", element(), items.len()));
                }
            }
        }
        Ok(())
    }
}
