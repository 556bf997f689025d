//! Numbers byte strings in the order in which they are first seen.

/// Keys are compared in full, so two different states are never taken for one.
#[derive(Default)]
pub(super) struct Table {
    bytes: Vec<u8>,
    /// Where each key ends in `bytes`.
    ends: Vec<u32>,
    /// An open-addressed index of one more than each key's number. At most half of the slots are in use.
    slots: Vec<u32>,
}

impl Table {
    pub fn len(&self) -> u32 {
        self.ends.len() as u32
    }

    #[inline]
    pub fn key(&self, number: u32) -> &[u8] {
        let start = number.checked_sub(1).map_or(0, |previous| self.ends[previous as usize]);
        &self.bytes[start as usize..self.ends[number as usize] as usize]
    }

    pub fn find(&self, key: &[u8]) -> Option<u32> {
        if self.slots.is_empty() { None } else { self.slots[self.slot_of(key)].checked_sub(1) }
    }

    /// Returns the key's number, and whether the key is new.
    #[inline]
    pub fn insert(&mut self, key: &[u8]) -> (u32, bool) {
        if 2 * self.ends.len() >= self.slots.len() {
            self.grow();
        }
        let slot = self.slot_of(key);
        if let Some(number) = self.slots[slot].checked_sub(1) {
            return (number, false);
        }

        self.bytes.extend_from_slice(key);
        self.ends.push(self.bytes.len() as u32);
        self.slots[slot] = self.len();
        (self.len() - 1, true)
    }

    pub fn size_bytes(&self) -> u64 {
        self.bytes.len() as u64 + 4 * (self.ends.len() + self.slots.len()) as u64
    }

    /// The slot that holds `key`, or the empty one where it belongs.
    #[inline]
    fn slot_of(&self, key: &[u8]) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = hash(key) as usize & mask;
        while self.slots[slot] != 0 && self.key(self.slots[slot] - 1) != key {
            slot = (slot + 1) & mask;
        }
        slot
    }

    #[cold]
    fn grow(&mut self) {
        self.slots = vec![0; (2 * self.slots.len()).max(16)];
        let mask = self.slots.len() - 1;
        for number in 0..self.len() {
            let mut slot = hash(self.key(number)) as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = number + 1;
        }
    }
}

#[inline]
fn hash(key: &[u8]) -> u32 {
    let mix = |hash: u64, word: u64| (hash.rotate_left(29) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let (words, rest) = key.as_chunks();
    let hash = words.iter().fold(key.len() as u64, |hash, word| mix(hash, u64::from_le_bytes(*word)));
    let last = rest.iter().fold(0, |word, byte| word << 8 | u64::from(*byte));
    let hash = mix(hash, last);
    (mix(hash, hash >> 32) >> 32) as u32
}

/// Appends a number to a key, seven bits per byte.
#[inline]
pub(super) fn push_number(key: &mut Vec<u8>, number: impl Into<u64>) {
    let mut number = number.into();
    while number >= 0x80 {
        key.push(number as u8 | 0x80);
        number >>= 7;
    }
    key.push(number as u8);
}

/// Reads a key that holds only numbers.
#[inline]
pub(super) fn read_numbers(key: &[u8], numbers: &mut Vec<u32>) {
    numbers.clear();
    let mut number = 0;
    let mut shift = 0;
    for byte in key {
        number |= u32::from(byte & 0x7f) << shift;
        shift += 7;
        if byte & 0x80 == 0 {
            numbers.push(std::mem::take(&mut number));
            shift = 0;
        }
    }
}

/// Appends a value to a key, as JSON. No JSON text has a zero byte, so that ends it.
pub(crate) fn push_json(key: &mut Vec<u8>, value: &(impl serde::Serialize + ?Sized)) {
    serde_json::to_writer(&mut *key, value).expect("the lab's values have only strings and numbers as keys");
    key.push(0);
}
