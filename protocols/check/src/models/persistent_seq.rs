//! [`PersistentSeq`]: a persistent (immutable, structurally shared) sequence.
//!
//! A search stores the states of thousands of configurations, each differing from its parent by one value. The sequence is
//! therefore a weight-balanced tree (Hirai and Yamamoto 2011), and a new version shares all but one path with the old
//! one. Hashing takes constant time, and comparison skips shared subtrees.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::intern;
use crate::value::Value;

/// A persistent sequence with logarithmic-time insertion and removal.
pub struct PersistentSeq<T = Value>(Option<Arc<TreeNode<T>>>);

struct TreeNode<T> {
    value: T,
    left: PersistentSeq<T>,
    right: PersistentSeq<T>,
    subtree_len: usize,
    /// The polynomial hash of the subtree's values.
    subtree_hash: u64,
    /// [`POLYNOMIAL_HASH_BASE`] raised to the number of values in the subtree. The hash of the values that follow the subtree is
    /// multiplied by this when the two hashes are combined.
    subtree_hash_multiplier: u64,
}

/// The base of the polynomial hash. Any large odd number works.
const POLYNOMIAL_HASH_BASE: u64 = 0x9E37_79B9_7F4A_7C15;
/// The balance limit of the tree: a subtree's weight (its size plus one) is at most this many times its sibling's.
const MAX_SUBTREE_WEIGHT_RATIO: usize = 3;
/// Rebalancing uses a double rotation if the inner grandchild weighs at least this many times as much as the outer one.
const DOUBLE_ROTATION_RATIO: usize = 2;

impl<T> Clone for PersistentSeq<T> {
    fn clone(&self) -> Self {
        PersistentSeq(self.0.clone())
    }
}

impl<T> Default for PersistentSeq<T> {
    fn default() -> Self {
        PersistentSeq(None)
    }
}

impl<T: Clone + Ord + Hash> PersistentSeq<T> {
    /// How many values there are.
    pub fn len(&self) -> usize {
        self.0.as_ref().map_or(0, |node| node.subtree_len)
    }

    /// Estimates the extra memory, in bytes, that a copy with one value inserted or removed needs. The copy shares all nodes
    /// except those on one path from the root.
    pub fn bytes_per_modified_copy(&self) -> u64 {
        (size_of::<TreeNode<T>>() as u64 + 16) * u64::from(1 + self.len().checked_ilog2().unwrap_or(0))
    }

    /// Whether the sequence has no values.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    fn from_parts(left: Self, value: T, right: Self) -> Self {
        let sum = |row: &Self| {
            row.0.as_ref().map_or((0, 1), |node| (node.subtree_hash, node.subtree_hash_multiplier))
        };
        let ((first, subtree_hash_multiplier), (last, end)) = (sum(&left), sum(&right));
        let own = intern::hash_of(&value).wrapping_mul(subtree_hash_multiplier);
        let subtree_hash = first
            .wrapping_add(own)
            .wrapping_add(last.wrapping_mul(subtree_hash_multiplier).wrapping_mul(POLYNOMIAL_HASH_BASE));
        let subtree_len = left.len() + right.len() + 1;
        let subtree_hash_multiplier =
            subtree_hash_multiplier.wrapping_mul(end).wrapping_mul(POLYNOMIAL_HASH_BASE);
        PersistentSeq(Some(Arc::new(TreeNode {
            value,
            left,
            right,
            subtree_len,
            subtree_hash,
            subtree_hash_multiplier,
        })))
    }

    /// Builds a tree from two subtrees and the value between them, rotating to restore the weight balance after a single
    /// insertion or removal.
    fn from_parts_rebalanced(left: Self, value: T, right: Self) -> Self {
        let (one, other) = (left.len() + 1, right.len() + 1);
        match (&left.0, &right.0) {
            (Some(node), _) if one > MAX_SUBTREE_WEIGHT_RATIO * other => {
                let (first, middle) = (node.left.clone(), &node.right);
                match &middle.0 {
                    Some(inner) if middle.len() + 1 >= DOUBLE_ROTATION_RATIO * (first.len() + 1) => {
                        let first = PersistentSeq::from_parts(first, node.value.clone(), inner.left.clone());
                        PersistentSeq::from_parts(
                            first,
                            inner.value.clone(),
                            PersistentSeq::from_parts(inner.right.clone(), value, right),
                        )
                    }
                    _ => PersistentSeq::from_parts(
                        first,
                        node.value.clone(),
                        PersistentSeq::from_parts(middle.clone(), value, right),
                    ),
                }
            }
            (_, Some(node)) if other > MAX_SUBTREE_WEIGHT_RATIO * one => {
                let (middle, last) = (&node.left, node.right.clone());
                match &middle.0 {
                    Some(inner) if middle.len() + 1 >= DOUBLE_ROTATION_RATIO * (last.len() + 1) => {
                        let last = PersistentSeq::from_parts(inner.right.clone(), node.value.clone(), last);
                        PersistentSeq::from_parts(
                            PersistentSeq::from_parts(left, value, inner.left.clone()),
                            inner.value.clone(),
                            last,
                        )
                    }
                    _ => PersistentSeq::from_parts(
                        PersistentSeq::from_parts(left, value, middle.clone()),
                        node.value.clone(),
                        last,
                    ),
                }
            }
            _ => PersistentSeq::from_parts(left, value, right),
        }
    }

    /// Returns a copy with `value` inserted at `index`.
    #[must_use]
    pub fn with_inserted(&self, index: usize, value: T) -> Self {
        let Some(node) = &self.0 else {
            return PersistentSeq::from_parts(PersistentSeq::default(), value, PersistentSeq::default());
        };
        let own = node.left.len();
        if index <= own {
            PersistentSeq::from_parts_rebalanced(
                node.left.with_inserted(index, value),
                node.value.clone(),
                node.right.clone(),
            )
        } else {
            PersistentSeq::from_parts_rebalanced(
                node.left.clone(),
                node.value.clone(),
                node.right.with_inserted(index - own - 1, value),
            )
        }
    }

    /// Returns a copy without the value at `index`.
    #[must_use]
    pub fn with_removed(&self, index: usize) -> Self {
        let Some(node) = &self.0 else { return PersistentSeq::default() };
        let own = node.left.len();
        match index.cmp(&own) {
            Ordering::Less => PersistentSeq::from_parts_rebalanced(
                node.left.with_removed(index),
                node.value.clone(),
                node.right.clone(),
            ),
            Ordering::Greater => PersistentSeq::from_parts_rebalanced(
                node.left.clone(),
                node.value.clone(),
                node.right.with_removed(index - own - 1),
            ),
            Ordering::Equal => match node.right.get(0) {
                Some(next) => PersistentSeq::from_parts_rebalanced(
                    node.left.clone(),
                    next.clone(),
                    node.right.with_removed(0),
                ),
                None => node.left.clone(),
            },
        }
    }

    /// The value at `index`.
    pub fn get(&self, index: usize) -> Option<&T> {
        let node = self.0.as_ref()?;
        let own = node.left.len();
        match index.cmp(&own) {
            Ordering::Less => node.left.get(index),
            Ordering::Equal => Some(&node.value),
            Ordering::Greater => node.right.get(index - own - 1),
        }
    }

    /// Binary-searches the sequence, which must be sorted, and returns the index of `value`.
    ///
    /// # Errors
    /// If the value is absent, returns the index at which it would be inserted.
    pub fn binary_search(&self, value: &T) -> Result<usize, usize> {
        let Some(node) = &self.0 else { return Err(0) };
        let own = node.left.len();
        match value.cmp(&node.value) {
            Ordering::Less => node.left.binary_search(value),
            Ordering::Equal => Ok(own),
            Ordering::Greater => {
                node.right.binary_search(value).map(|index| index + own + 1).map_err(|index| index + own + 1)
            }
        }
    }

    /// Iterates over the values from first to last.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        let mut waiting: Vec<&TreeNode<T>> = Vec::new();
        let mut next = self;
        std::iter::from_fn(move || {
            while let Some(node) = &next.0 {
                waiting.push(node);
                next = &node.left;
            }
            let node = waiting.pop()?;
            next = &node.right;
            Some(&node.value)
        })
    }
}

impl<T: Clone + Ord + Hash> FromIterator<T> for PersistentSeq<T> {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Self {
        values.into_iter().fold(PersistentSeq::default(), |row, value| row.with_inserted(row.len(), value))
    }
}

impl<T: Clone + Ord + Hash> PartialEq for PersistentSeq<T> {
    fn eq(&self, other: &Self) -> bool {
        let known = |row: &Self| row.0.as_ref().map(|node| (node.subtree_len, node.subtree_hash));
        if known(self) != known(other) {
            return false;
        }
        // Stacks of the subtrees and single values that remain to be compared.
        let (mut mine, mut its) =
            (vec![EqualityStackItem::Subtree(self)], vec![EqualityStackItem::Subtree(other)]);
        while let (Some(one), Some(two)) = (mine.pop(), its.pop()) {
            match (one, two) {
                (EqualityStackItem::Subtree(one), EqualityStackItem::Subtree(two))
                    if one.is_same_allocation(two) => {}
                (EqualityStackItem::Element(one), EqualityStackItem::Element(two)) if one == two => {}
                (EqualityStackItem::Element(_), EqualityStackItem::Element(_)) => return false,
                // Split the longer one.
                (one, two)
                    if one.value_count() >= two.value_count()
                        && !matches!(one, EqualityStackItem::Element(_)) =>
                {
                    one.push_children_onto(&mut mine);
                    its.push(two);
                }
                (one, two) => {
                    mine.push(one);
                    two.push_children_onto(&mut its);
                }
            }
        }
        true
    }
}

enum EqualityStackItem<'a, T> {
    Subtree(&'a PersistentSeq<T>),
    Element(&'a T),
}

impl<'a, T: Clone + Ord + Hash> EqualityStackItem<'a, T> {
    fn value_count(&self) -> usize {
        match self {
            EqualityStackItem::Subtree(row) => row.len(),
            EqualityStackItem::Element(_) => 1,
        }
    }

    fn push_children_onto(&self, parts: &mut Vec<EqualityStackItem<'a, T>>) {
        if let EqualityStackItem::Subtree(PersistentSeq(Some(node))) = self {
            let all = [
                EqualityStackItem::Subtree(&node.right),
                EqualityStackItem::Element(&node.value),
                EqualityStackItem::Subtree(&node.left),
            ];
            parts.extend(all.into_iter().filter(|part| part.value_count() > 0));
        }
    }
}

impl<T> PersistentSeq<T> {
    fn is_same_allocation(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (Some(one), Some(other)) => Arc::ptr_eq(one, other),
            (one, other) => one.is_none() && other.is_none(),
        }
    }
}

impl<T: Clone + Ord + Hash> Eq for PersistentSeq<T> {}

impl<T> Hash for PersistentSeq<T> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.0.as_ref().map_or(0, |node| node.subtree_hash));
    }
}

impl<T: Clone + Ord + Hash + fmt::Debug> fmt::Debug for PersistentSeq<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After random insertions and removals, the row matches a plain vector, is balanced, and equals other rows with
    /// the same values.
    #[test]
    fn a_row_behaves_like_a_vector() {
        let (mut row, mut plain) = (PersistentSeq::default(), Vec::new());
        let mut random: u64 = 7;
        for step in 0..3_000 {
            random = random.wrapping_mul(POLYNOMIAL_HASH_BASE).rotate_left(29) ^ 5;
            let value = Value::Int((random % 50) as i64);
            let index = (random >> 32) as usize % (plain.len() + 1);
            let shrinks = step % 1_000 > 600;
            if shrinks && index < plain.len() {
                (row, _) = (row.with_removed(index), plain.remove(index));
            } else {
                row = row.with_inserted(index, value.clone());
                plain.insert(index, value);
            }
            assert_eq!(row.get(index), plain.get(index));
        }
        assert!(row.iter().eq(&plain) && row.len() == plain.len());
        let same: PersistentSeq = plain.iter().cloned().collect();
        assert!(row == same && intern::hash_of(&row) == intern::hash_of(&same));
        plain.swap(3, 100);
        assert_ne!(plain[3], plain[100], "the check can fail");
        assert_ne!(row, plain.iter().cloned().collect());
        fn depth(row: &PersistentSeq<Value>) -> usize {
            row.0.as_ref().map_or(0, |node| depth(&node.left).max(depth(&node.right)) + 1)
        }
        assert!(depth(&row) <= 2 * row.len().ilog2() as usize + 2);
    }
}
