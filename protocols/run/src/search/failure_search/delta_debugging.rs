//! Delta debugging (Zeller and Hildebrandt, IEEE TSE 2002): removes the items of a list in ever smaller chunks. The shrinker and
//! the story of a failure both use it, each with its own test of whether a run still fails in the same way.

use std::ops::Range;

/// The next items to try removing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Chunk {
    pub size: usize,
    start: usize,
}

impl Chunk {
    /// The first half of a list of `len` items, unless it is empty.
    pub fn first_half(len: usize) -> Option<Self> {
        (len > 0).then(|| Self { size: len.div_ceil(2), start: 0 })
    }

    /// Starts with single items instead of large chunks.
    pub fn first_item(len: usize) -> Option<Self> {
        Self::first_half(len.min(1))
    }

    pub fn indices(self, len: usize) -> Range<usize> {
        self.start.min(len)..(self.start + self.size).min(len)
    }

    /// The chunk to try after this one, now that the list has `len` items. Returns `None` once each item has been tried alone.
    pub fn next(self, was_removed: bool, len: usize) -> Option<Self> {
        let start = if was_removed { self.start } else { self.start + self.size };
        if start < len {
            return Some(Self { start, ..self });
        }
        Some(Self { size: (self.size / 2).min(len), start: 0 }).filter(|it| it.size > 0)
    }
}

#[cfg(test)]
mod tests {
    use super::Chunk;

    #[test]
    fn only_the_necessary_items_remain() {
        for necessary in [&[][..], &[0], &[99], &[3, 4, 71]] {
            let mut items = Vec::from_iter(0..100);
            let (mut next, mut attempts) = (Chunk::first_half(items.len()), 0);
            while let Some(chunk) = next {
                let indices = chunk.indices(items.len());
                let is_spare = items[indices.clone()].iter().all(|it| !necessary.contains(it));
                if is_spare {
                    items.drain(indices);
                }
                (next, attempts) = (chunk.next(is_spare, items.len()), attempts + 1);
            }
            assert_eq!(items, necessary);
            assert!(attempts < 40, "{attempts}");
        }
    }
}
