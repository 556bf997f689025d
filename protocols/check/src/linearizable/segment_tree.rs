//! An append-only array of numbers that can only increase, with range-maximum queries in logarithmic time.

/// A growable array of `u64` values that can only increase, with range-maximum queries in logarithmic time.
#[derive(Clone, Debug, Default)]
pub(crate) struct MaxSegmentTree {
    /// The tree in heap layout: node 1 is the root, node `i` has children `2 * i` and `2 * i + 1`, and the second half holds the
    /// leaves.
    nodes: Vec<u64>,
    value_count: u32,
}

impl MaxSegmentTree {
    fn leaf_capacity(&self) -> usize {
        self.nodes.len() / 2
    }

    /// Adds a number at the end.
    pub(crate) fn push(&mut self, value: u64) {
        let leaves = self.leaf_capacity();
        if self.value_count as usize == leaves {
            let mut nodes = vec![0; (leaves * 4).max(8)];
            let start = nodes.len() / 2;
            nodes[start..start + leaves].copy_from_slice(&self.nodes[leaves..]);
            for node in (1..start).rev() {
                nodes[node] = nodes[2 * node].max(nodes[2 * node + 1]);
            }
            self.nodes = nodes;
        }
        self.value_count += 1;
        self.raise_to_at_least(self.value_count - 1, value);
    }

    /// Raises the number at `index` to `value`. Does nothing if it is already at least that large.
    pub(crate) fn raise_to_at_least(&mut self, index: u32, value: u64) {
        let mut node = self.leaf_capacity() + index as usize;
        while node > 0 && self.nodes[node] < value {
            self.nodes[node] = value;
            node /= 2;
        }
    }

    /// Returns the largest value at the indexes `from..to`, or 0 if the range is empty.
    pub(crate) fn range_max(&self, from: u32, to: u32) -> u64 {
        let leaves = self.leaf_capacity();
        let (mut low, mut high) = (from as usize + leaves, to as usize + leaves);
        let mut largest = 0;
        while low < high {
            if low & 1 == 1 {
                largest = largest.max(self.nodes[low]);
                low += 1;
            }
            if high & 1 == 1 {
                high -= 1;
                largest = largest.max(self.nodes[high]);
            }
            low /= 2;
            high /= 2;
        }
        largest
    }

    /// Returns the first index in `from..to` whose value is larger than `bound`. It scans the range in linear time.
    pub(crate) fn first_index_above(&self, from: u32, to: u32, bound: u64) -> Option<u32> {
        (from..to).find(|index| self.nodes[self.leaf_capacity() + *index as usize] > bound)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_maxima_match_a_linear_scan() {
        let mut tree = MaxSegmentTree::default();
        let mut plain: Vec<u64> = Vec::new();
        for step in 0..70_u64 {
            let value = step * 37 % 23;
            tree.push(value);
            plain.push(value);
            let index = (step * 13 % (step + 1)) as usize;
            tree.raise_to_at_least(index as u32, step * 5 % 29);
            plain[index] = plain[index].max(step * 5 % 29);
            for from in 0..=plain.len() {
                for to in from..=plain.len() {
                    let largest = plain[from..to].iter().copied().max().unwrap_or(0);
                    assert_eq!(tree.range_max(from as u32, to as u32), largest);
                    let above = (from..to).find(|index| plain[*index] > 11).map(|index| index as u32);
                    assert_eq!(tree.first_index_above(from as u32, to as u32, 11), above);
                }
            }
        }
    }
}
