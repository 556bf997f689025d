//! Uses [`ChunkedVec`] as a table of numbered slots that can be filled in any order.

use crate::collections::chunked_vec::ChunkedVec;

impl<T: Clone + Default> ChunkedVec<T> {
    /// Appends default values until there are at least `len` entries.
    pub fn pad_to(&mut self, len: u64) {
        while self.len() < len {
            self.push(T::default());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn padding_keeps_the_existing_entries() {
        let mut slots: ChunkedVec<u8> = [7].into_iter().collect();
        slots.pad_to(3);
        slots.pad_to(2);
        assert_eq!(slots.iter().copied().collect::<Vec<_>>(), [7, 0, 0]);
    }
}
