//! The append-only log, summarised by a Merkle root, and the tree heads that the operator signs (RFC 6962, section 2.1).

use super::{Coin, Payment};
use ed25519_dalek::{Signature, Signer, SigningKey};
use sha2::{Digest as _, Sha256};
use sim::prelude::*;
use std::fmt;
use std::sync::LazyLock;

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Digest([u8; 32]);

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

/// Hashes `parts` with a prefix byte: 0 for a leaf, 1 for an interior node. The prefix stops a leaf from being passed off as an
/// interior node, or the reverse.
fn domain_separated_hash(node_kind_prefix: u8, parts: [&[u8]; 2]) -> Digest {
    let mut hash = Sha256::new_with_prefix([node_kind_prefix]);
    parts.iter().for_each(|part| hash.update(part));
    Digest(hash.finalize().into())
}

/// An append-only Merkle tree.
#[derive(Clone, Debug, Default, Serialize)]
struct MerkleTree {
    /// The leaf count (a power of two) and root hash of each completely filled subtree, largest first. They suffice to
    /// compute the next root without rehashing old entries.
    perfect_subtrees: Vec<(u64, Digest)>,
    /// Every root hash that the tree has had: element `i` is the root of the first `i + 1` entries.
    root_after_each_entry: ChunkedVec<Digest>,
}

impl MerkleTree {
    /// The root hash of the first `size` entries, if the tree has that many.
    fn root_of_first_entries(&self, size: u64) -> Option<Digest> {
        let Some(last) = size.checked_sub(1) else { return Some(Digest(Sha256::digest([]).into())) };
        self.root_after_each_entry.get(last).copied()
    }

    fn push(&mut self, entry: &[u8]) {
        let mut last = (1, domain_separated_hash(0, [entry, &[]]));
        while let Some((size, left)) = self.perfect_subtrees.pop_if(|(size, _)| *size == last.0) {
            last = (size * 2, domain_separated_hash(1, [&left.0, &last.1.0]));
        }
        self.perfect_subtrees.push(last);
        let above = |right: Digest, (_, left): &(u64, Digest)| domain_separated_hash(1, [&left.0, &right.0]);
        let root = self.perfect_subtrees.iter().rev().skip(1).fold(last.1, above);
        self.root_after_each_entry.push(root);
    }
}

/// A copy of the log: payments in the order in which the operator appended them.
#[derive(Clone, Debug, Default, Serialize)]
pub struct PaymentLog {
    entries: ChunkedVec<Payment>,
    tree: MerkleTree,
    /// For each spent coin, the index (from 0) of the log entry that spends it.
    index_by_coin: Arc<SortedMap<Coin, u64>>,
}

impl PaymentLog {
    pub fn from_entries(entries: &ChunkedVec<Payment>) -> Self {
        let mut history = Self::default();
        entries.iter().for_each(|entry| history.push(entry.clone()));
        history
    }

    pub fn size(&self) -> u64 {
        self.entries.len()
    }

    pub fn entries(&self) -> &ChunkedVec<Payment> {
        &self.entries
    }

    pub fn push(&mut self, payment: Payment) {
        self.tree.push(&payment.to_leaf_bytes());
        let index = self.size();
        Arc::make_mut(&mut self.index_by_coin).insert(payment.coin, index);
        self.entries.push(payment);
    }

    /// The index and payment of the entry that spends `coin`.
    pub fn find_spend(&self, coin: &Coin) -> Option<(u64, &Payment)> {
        let index = *self.index_by_coin.get(coin)?;
        Some((index, self.entries.get(index)?))
    }

    /// The Merkle root of the first `size` entries, or `None` if the log is shorter.
    pub fn merkle_root(&self, size: u64) -> Option<Digest> {
        self.tree.root_of_first_entries(size)
    }

    /// Returns the Merkle root that the first `prefix_len` entries would have after appending `appended`. Returns `None` if the
    /// log would still have fewer entries than that. The log does not change, so a node can verify entries before it accepts
    /// them.
    pub fn merkle_root_after_appending(&self, appended: &[Payment], prefix_len: u64) -> Option<Digest> {
        let mut tree = self.tree.clone();
        appended.iter().for_each(|entry| tree.push(&entry.to_leaf_bytes()));
        tree.root_of_first_entries(prefix_len)
    }

    /// Signs the log's current size and Merkle root with the operator's key. The `Option` comes from [`Self::merkle_root`], which
    /// never fails for the current size, so the result is always `Some`.
    pub fn signed_tree_head(&self) -> Option<SignedTreeHead> {
        Some(SignedTreeHead::sign(self.size(), self.merkle_root(self.size())?))
    }
}

/// A signed tree head: the operator's statement of the log's size and Merkle root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct SignedTreeHead {
    pub size: u64,
    pub root: Digest,
    signature_halves: [[u8; 32]; 2],
}

/// The operator's signing key. It is derived from a fixed string, so that runs are deterministic.
static OPERATOR_SIGNING_KEY: LazyLock<SigningKey> = LazyLock::new(|| {
    SigningKey::from_bytes(&domain_separated_hash(0, [b"potholes: the key of the log", &[]]).0)
});

impl SignedTreeHead {
    fn bytes_to_sign(size: u64, root: &Digest) -> [u8; 40] {
        let mut bytes = [0; 40];
        bytes[..8].copy_from_slice(&size.to_be_bytes());
        bytes[8..].copy_from_slice(&root.0);
        bytes
    }

    fn sign(size: u64, root: Digest) -> Self {
        let signed = OPERATOR_SIGNING_KEY.sign(&Self::bytes_to_sign(size, &root));
        Self { size, root, signature_halves: [*signed.r_bytes(), *signed.s_bytes()] }
    }

    /// Whether the tree head carries the operator's valid signature.
    pub fn has_valid_signature(&self) -> bool {
        let signature = Signature::from_components(self.signature_halves[0], self.signature_halves[1]);
        let signed = Self::bytes_to_sign(self.size, &self.root);
        OPERATOR_SIGNING_KEY.verifying_key().verify_strict(&signed, &signature).is_ok()
    }

    /// Returns whether `log` contradicts this tree head: whether its first `self.size` entries have a Merkle root
    /// other than `self.root`. Returns `None` if `log` is too short to tell.
    pub fn try_detect_conflict(&self, log: &PaymentLog) -> Option<bool> {
        Some(log.merkle_root(self.size)? != self.root)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::ActorId;

    /// Computes the root recursively, as section 2.1 defines it.
    fn reference_root(entries: &[&[u8]]) -> Digest {
        match entries {
            [one] => domain_separated_hash(0, [one, &[]]),
            _ => {
                let (left, right) = entries.split_at(entries.len().next_power_of_two() / 2);
                domain_separated_hash(1, [&reference_root(left).0, &reference_root(right).0])
            }
        }
    }

    /// Uses the test entries that implementations of the RFC share, and their known roots for one and eight entries.
    #[test]
    fn roots_match_the_rfc_6962_test_vectors() {
        let entries: [&[u8]; 8] = [
            b"",
            b"\x00",
            b"\x10",
            b"\x20\x21",
            b"\x30\x31",
            b"\x40\x41\x42\x43",
            b"\x50\x51\x52\x53\x54\x55\x56\x57",
            b"\x60\x61\x62\x63\x64\x65\x66\x67\x68\x69\x6a\x6b\x6c\x6d\x6e\x6f",
        ];
        let mut tree = MerkleTree::default();
        for (at, entry) in entries.iter().enumerate() {
            tree.push(entry);
            assert_eq!(
                tree.root_after_each_entry.last(),
                Some(&reference_root(&entries[..=at])),
                "{} entries",
                at + 1
            );
        }
        let root = |at| format!("{:?}", tree.root_after_each_entry.get(at).unwrap());
        assert_eq!(root(0), "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d");
        assert_eq!(root(7), "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328");
    }

    #[test]
    fn a_signed_head_matches_only_its_own_log() {
        let n1 = ActorId::node(1);
        let payment = |number, to| Payment {
            coin: Coin { owner: n1, number },
            to: ActorId::node(to),
            text: "tea".into(),
        };
        let mut one = PaymentLog::default();
        one.push(payment(1, 7));
        let mut other = one.clone();
        let before = one.signed_tree_head().unwrap();
        one.push(payment(2, 7));
        other.push(payment(2, 1));
        let head = one.signed_tree_head().unwrap();
        assert!(head.has_valid_signature() && !SignedTreeHead { size: 3, ..head }.has_valid_signature());
        assert_eq!(
            (head.try_detect_conflict(&one), head.try_detect_conflict(&other)),
            (Some(false), Some(true))
        );
        assert_eq!(
            (before.try_detect_conflict(&other), head.try_detect_conflict(&PaymentLog::default())),
            (Some(false), None)
        );
    }
}
