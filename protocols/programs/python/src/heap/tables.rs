//! The hash tables behind `dict` and `set`.
//!
//! Comparing keys can run Python code, so a table only offers the candidates with the right hash, and the caller compares them.

use super::Value;
use crate::limits::{ENTRY_BYTES, Meter};

const LINEAR_PROBES: usize = 9;
/// How many slots of its index [`Dict::find_quickly`] looks at. The probe sequence must begin with them.
const QUICK_PROBES: usize = 6;
const MIN_TABLE_SIZE: usize = 8;
const SET_SLOT_BYTES: u64 = 24;
/// The hash in a set's slot whose key was removed. No value has this hash.
const TOMBSTONE: i64 = -1;

/// A position in CPython's probe sequence for sets. It stays in bounds if the table is resized in the meantime.
pub struct Probe {
    hash: i64,
    start: u64,
    offset: usize,
    perturbation: u64,
    /// The number of slots visited.
    pub cost: u64,
}

impl Probe {
    #[inline]
    pub fn new(hash: i64) -> Self {
        Self { hash, start: hash as u64, offset: 0, perturbation: hash as u64, cost: 0 }
    }

    #[inline(always)]
    fn next_slot(&mut self, size: usize) -> usize {
        self.advance(size, false)
    }

    /// The order of a dictionary does not depend on its index, so its linear probes may wrap around.
    #[inline(always)]
    fn next_index_slot(&mut self, size: usize) -> usize {
        self.advance(size, true)
    }

    #[inline(always)]
    fn advance(&mut self, size: usize, wraps: bool) -> usize {
        let mask = size - 1;
        let start = self.start as usize & mask;
        let slot = (start + self.offset) & mask;
        self.cost += 1;
        if self.offset < LINEAR_PROBES && (wraps || start + LINEAR_PROBES <= mask) {
            self.offset += 1;
        } else {
            self.perturbation >>= 5;
            self.start = start as u64 * 5 + 1 + self.perturbation;
            self.offset = 0;
        }
        slot
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Entry {
    pub hash: i64,
    /// Unset once the entry has been removed.
    pub key: Value,
    pub value: Value,
}

/// A table that remembers insertion order.
#[derive(Clone, Debug, Default)]
pub struct Dict {
    /// The last entry is never a removed one.
    pub entries: Vec<Entry>,
    /// Positions in `entries` plus one, or zero. A small dictionary has no index.
    index: Box<[u32]>,
    used_slots: u32,
    length: u32,
    /// The position of the oldest entry, which keeps a dictionary fast when it is used as a queue.
    first: u32,
}

impl Dict {
    pub fn with_capacity(capacity: usize) -> Self {
        Self { entries: Vec::with_capacity(capacity), ..Self::default() }
    }

    /// A table of entries whose keys all differ.
    #[inline(always)]
    pub fn of_distinct(entries: Vec<Entry>, meter: &mut Meter) -> Self {
        let length = entries.len() as u32;
        if entries.len() <= MIN_TABLE_SIZE {
            return Self { length, entries, ..Self::default() };
        }
        let mut dict = Self { length, entries, ..Self::default() };
        dict.rebuild(meter);
        dict
    }

    /// The value of `key`, or `Some(None)` if no key has that hash. Gives up if it would have to compare keys or to search for long.
    #[inline(always)]
    pub fn find_quickly(&self, hash: i64, key: Value) -> Option<Option<Value>> {
        self.locate_quickly(hash, key).map(|found| found.map(|(_, entry)| entry.value))
    }

    #[inline(always)]
    pub fn first_with_hash(&self, hash: i64) -> Option<Option<(usize, &Entry)>> {
        Some(if self.index.is_empty() {
            self.entries.iter().enumerate().find(|(_, entry)| entry.hash == hash)
        } else {
            let (mask, mut offset) = (self.index.len() - 1, 0);
            loop {
                let position = match self.index[(hash as usize).wrapping_add(offset) & mask] {
                    0 => break None,
                    position => position as usize - 1,
                };
                match self.entries.get(position) {
                    Some(entry) if entry.hash == hash => break Some((position, entry)),
                    _ if offset + 1 == QUICK_PROBES => return None,
                    _ => offset += 1,
                }
            }
        })
    }

    #[inline(always)]
    pub fn locate_quickly(&self, hash: i64, key: Value) -> Option<Option<(usize, &Entry)>> {
        let found = self.first_with_hash(hash)?;
        let is_same = |stored: &Value| match (stored, &key) {
            (Value::Object(a), Value::Object(b)) => a == b,
            (Value::Int(a), Value::Int(b)) => a == b,
            _ => false,
        };
        found.is_none_or(|(_, entry)| is_same(&entry.key)).then_some(found)
    }

    #[inline]
    pub fn length(&self) -> usize {
        self.length as usize
    }

    pub fn first_position(&self) -> usize {
        self.first as usize
    }

    pub fn iter(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| entry.key.is_set())
    }

    #[inline(always)]
    pub fn next_candidate(&self, probe: &mut Probe) -> Option<(usize, &Entry)> {
        loop {
            let position = if self.index.is_empty() {
                probe.offset += 1;
                Some(probe.offset - 1).filter(|&position| position < self.entries.len())?
            } else {
                self.index[probe.next_index_slot(self.index.len())].checked_sub(1)? as usize
            };
            if let Some(entry) = self.entries.get(position).filter(|entry| entry.hash == probe.hash) {
                return Some((position, entry));
            }
        }
    }

    /// Adds an entry whose key is not in the table.
    pub fn push(&mut self, entry: Entry, meter: &mut Meter) {
        meter.record_bytes(ENTRY_BYTES);
        self.entries.push(entry);
        self.length += 1;
        if (self.used_slots as usize) < self.index.len() / 2 {
            self.link(self.entries.len() - 1, meter);
        } else if self.entries.len() > MIN_TABLE_SIZE || !self.index.is_empty() {
            self.rebuild(meter);
        }
    }

    fn link(&mut self, position: usize, meter: &mut Meter) {
        let mut probe = Probe::new(self.entries[position].hash);
        let mut slot = probe.next_index_slot(self.index.len());
        while self.index[slot] != 0 {
            slot = probe.next_index_slot(self.index.len());
        }
        self.index[slot] = position as u32 + 1;
        self.used_slots += 1;
        meter.record_steps(probe.cost / 4);
    }

    fn rebuild(&mut self, meter: &mut Meter) {
        self.entries.retain(|entry| entry.key.is_set());
        self.entries.shrink_to(self.length() * 2);
        self.index = vec![0; (self.length() * 3).next_power_of_two().max(MIN_TABLE_SIZE)].into();
        (self.used_slots, self.first) = (0, 0);
        (0..self.entries.len()).for_each(|position| self.link(position, meter));
    }

    pub fn remove(&mut self, position: usize, meter: &mut Meter) -> Entry {
        let removed = Entry { hash: TOMBSTONE, key: Value::Unset, value: Value::Unset };
        let entry = std::mem::replace(&mut self.entries[position], removed);
        self.length -= 1;
        while self.entries.pop_if(|entry| !entry.key.is_set()).is_some() {}
        self.first = self.first.min(self.entries.len() as u32);
        while self.entries.get(self.first_position()).is_some_and(|entry| !entry.key.is_set()) {
            self.first += 1;
        }
        // Shrinking keeps the cost of a scan proportional to the length.
        if self.index.len() > 16 * self.length() + MIN_TABLE_SIZE {
            self.rebuild(meter);
        }
        entry
    }
}

/// A table that probes and grows as CPython 3.11's does, so that equal hashes give the same order.
#[derive(Clone, Debug)]
pub struct Set {
    /// Hashes and keys. An empty slot has an unset key.
    pub table: Vec<(i64, Value)>,
    pub length: usize,
    pub is_frozen: bool,
    /// The number of keys and tombstones.
    used_slots: usize,
    /// Where `pop` continues its search.
    finger: usize,
}

impl Set {
    pub fn new(is_frozen: bool) -> Self {
        Self {
            table: vec![(0, Value::Unset); MIN_TABLE_SIZE],
            length: 0,
            is_frozen,
            used_slots: 0,
            finger: 0,
        }
    }

    pub fn finger(&self) -> usize {
        self.finger
    }

    pub fn bytes(&self) -> u64 {
        self.table.len() as u64 * SET_SLOT_BYTES
    }

    pub fn iter(&self) -> impl Iterator<Item = (i64, Value)> {
        self.table.iter().copied().filter(|(_, key)| key.is_set())
    }

    #[inline(always)]
    pub fn next_candidate(&self, probe: &mut Probe) -> Option<(usize, Value)> {
        loop {
            let slot = probe.next_slot(self.table.len());
            match self.table[slot] {
                (0, Value::Unset) => return None,
                (hash, key) if hash == probe.hash => return Some((slot, key)),
                _ => {}
            }
        }
    }

    /// The first key with a hash, or `Some(None)` if there is none. Gives up if it would have to search for long.
    #[inline]
    pub fn first_with_hash(&self, hash: i64) -> Option<Option<Value>> {
        let mut probe = Probe::new(hash);
        (0..QUICK_PROBES).find_map(|_| match self.table[probe.next_slot(self.table.len())] {
            (0, Value::Unset) => Some(None),
            (stored, key) => (stored == hash).then_some(Some(key)),
        })
    }

    /// Adds a key that is not in the table.
    pub fn push(&mut self, hash: i64, key: Value, meter: &mut Meter) {
        if self.place(hash, key, meter) && self.is_crowded(0) {
            self.grow(meter);
        }
    }

    /// Returns true if the key took a fresh slot, and false if it replaced a tombstone.
    fn place(&mut self, hash: i64, key: Value, meter: &mut Meter) -> bool {
        let (mut probe, mut tombstone) = (Probe::new(hash), None);
        let fresh = loop {
            let slot = probe.next_slot(self.table.len());
            match self.table[slot] {
                (TOMBSTONE, _) => tombstone = Some(slot),
                (_, Value::Unset) => break slot,
                _ => {}
            }
        };
        meter.record_steps(probe.cost / 4);
        self.table[tombstone.unwrap_or(fresh)] = (hash, key);
        self.length += 1;
        self.used_slots += usize::from(tombstone.is_none());
        tombstone.is_none()
    }

    fn is_crowded(&self, more: usize) -> bool {
        (self.used_slots + more) * 5 >= (self.table.len() - 1) * 3
    }

    fn grow(&mut self, meter: &mut Meter) {
        self.resize(self.length * if self.length > 50_000 { 2 } else { 4 }, meter);
    }

    fn resize(&mut self, more_than: usize, meter: &mut Meter) {
        let size = (more_than + 1).next_power_of_two().max(MIN_TABLE_SIZE);
        let old = std::mem::replace(&mut self.table, vec![(0, Value::Unset); size]);
        meter.record_bytes(self.bytes());
        (self.length, self.used_slots) = (0, 0);
        for (hash, key) in old.into_iter().filter(|(_, key)| key.is_set()) {
            self.place(hash, key, meter);
        }
    }

    pub fn reserve(&mut self, more: usize, meter: &mut Meter) {
        if self.is_crowded(more) {
            self.resize((self.length + more) * 2, meter);
        }
    }

    /// Whether adding all of `other` amounts to copying its table.
    pub fn can_copy(&self, other: &Self) -> bool {
        self.used_slots == 0 && self.table.len() == other.table.len() && other.used_slots == other.length
    }

    pub fn take_table(&mut self, other: Self) {
        *self = Self { is_frozen: self.is_frozen, finger: self.finger, ..other };
    }

    pub fn drop_tombstones_if_many(&mut self, meter: &mut Meter) {
        if self.used_slots - self.length > (self.table.len() - 1) / 4 {
            self.grow(meter);
        }
    }

    pub fn remove(&mut self, slot: usize) -> Value {
        self.length -= 1;
        std::mem::replace(&mut self.table[slot], (TOMBSTONE, Value::Unset)).1
    }

    pub fn pop(&mut self, meter: &mut Meter) -> Option<Value> {
        if self.length == 0 {
            return None;
        }
        let mask = self.table.len() - 1;
        let found = (self.finger..).find(|slot| self.table[slot & mask].1.is_set())?;
        meter.record_steps((found - self.finger) as u64 / 8);
        self.finger = (found & mask) + 1;
        Some(self.remove(found & mask))
    }
}
