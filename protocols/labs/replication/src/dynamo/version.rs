//! Versions of a value, and the rules for which ones a replica keeps (§4.4).
//!
//! Each write creates an immutable [`Version`]: a value or a tombstone, with its writer's causal context. An [`VersionSet`] is what a
//! node stores for a key: the versions that no other version supersedes. Usually there is one. Concurrent writes leave several
//! *siblings*, which a client must reconcile.
//!
//! The same merge is used for incoming writes, read responses and anti-entropy. It is commutative, associative and idempotent, so
//! the order and number of merges do not matter.

use super::{Dot, VectorClock};
use sim::prelude::*;
use smallvec::SmallVec;

/// How conflicting versions are resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum ConflictResolution {
    /// Concurrent versions are kept as siblings, and a client reconciles them: “business logic specific reconciliation” (§6).
    Siblings,
    /// Concurrent versions are kept, and a reader gets the one with the highest timestamp: “timestamp based reconciliation” (§6).
    Newest,
    /// Only the highest timestamp is kept, even if the other version's writer had read it. This is Cassandra's last-write-wins
    /// rule.
    Cassandra,
}

/// One immutable write to a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Display)]
#[display("{}", value.as_deref().unwrap_or(TOMBSTONE_TEXT))]
pub struct Version {
    /// The write's unique ID.
    pub dot: Dot,
    /// The put's causal context: the versions that its writer had read and that it replaces.
    pub past: VectorClock,
    /// The value, or `None` for a tombstone.
    pub value: Option<Arc<str>>,
    /// The time on the coordinator's wall clock. If two coordinators executed the write, the later timestamp is kept.
    pub stamp: Time,
    /// The client that made this write, and the ID of its request. The protocol does not use it; it only identifies the write to
    /// code that inspects a run.
    pub by: (ActorId, u64),
}

impl Version {
    /// Returns the version's vector clock as in the paper: its causal context plus its own dot.
    pub fn vector_clock(&self) -> VectorClock {
        let mut clock = self.past.clone();
        clock.insert(self.dot);
        clock
    }
}

/// The text that represents a tombstone.
pub const TOMBSTONE_TEXT: &str = "deleted";

/// The versions that a node stores for a key. It is empty if the node has never seen the key. It is displayed as
/// `milk | tea`, with `deleted` for a tombstone, or as `nothing` if it is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, sim::Display)]
#[display("{}", join_or_fallback(versions, " | ", "nothing"))]
pub struct VersionSet {
    /// Mutually concurrent versions (siblings), sorted by write ID.
    versions: SmallVec<Arc<Version>, 1>,
}

impl From<Version> for VersionSet {
    fn from(version: Version) -> Self {
        Self { versions: SmallVec::from_elem(Arc::new(version), 1) }
    }
}

impl VersionSet {
    pub fn versions(&self) -> &[Arc<Version>] {
        &self.versions
    }

    /// Returns true if the entry has no versions, not even a tombstone.
    pub fn is_empty(&self) -> bool {
        self.versions.is_empty()
    }

    /// Returns true if there is at least one version and all versions are tombstones.
    pub fn is_deleted(&self) -> bool {
        !self.is_empty() && self.versions.iter().all(|version| version.value.is_none())
    }

    /// Returns the version with the highest timestamp. As in Cassandra, a tie goes to a deletion, then to the larger value.
    pub fn newest_version(&self) -> Option<&Arc<Version>> {
        self.versions.iter().max_by_key(|&it| (it.stamp, it.value.is_none(), &it.value, it.dot))
    }

    /// Returns the distinct values that a reader gets. There can be several only with [`ConflictResolution::Siblings`].
    pub fn visible_values(&self, conflicts: ConflictResolution) -> Vec<Arc<str>> {
        if conflicts != ConflictResolution::Siblings {
            return self.newest_version().and_then(|version| version.value.clone()).into_iter().collect();
        }
        let mut values: Vec<Arc<str>> = Vec::new();
        for value in self.versions.iter().filter_map(|version| version.value.as_ref()) {
            if !values.contains(value) {
                values.push(Arc::clone(value));
            }
        }
        values
    }

    /// Returns a vector clock of these versions' own writes and all the writes that they supersede.
    pub fn combined_clock(&self) -> VectorClock {
        let mut seen = VectorClock::new();
        for version in &self.versions {
            seen.merge(&version.past);
            seen.insert(version.dot);
        }
        seen
    }

    /// Returns true if both entries have the same versions with the same timestamps.
    pub fn has_same_versions(&self, other: &VersionSet) -> bool {
        self.dots_with_timestamps().eq(other.dots_with_timestamps())
    }

    fn dots_with_timestamps(&self) -> impl Iterator<Item = (Dot, Time)> + '_ {
        self.versions.iter().map(|version| (version.dot, version.stamp))
    }

    pub fn dots(&self) -> impl Iterator<Item = Dot> + '_ {
        self.versions.iter().map(|version| version.dot)
    }

    /// Merges `other` into this entry. Returns true if the entry changed.
    pub fn merge(&mut self, other: &VersionSet, conflicts: ConflictResolution) -> bool {
        let before: SmallVec<(Dot, Time), 4> = self.dots_with_timestamps().collect();
        for theirs in &other.versions {
            match self.versions.binary_search_by_key(&theirs.dot, |version| version.dot) {
                Err(index) => self.versions.insert(index, Arc::clone(theirs)),
                // The same write was executed twice, and each coordinator gave it a timestamp.
                Ok(at) if self.versions[at].stamp < theirs.stamp => self.versions[at] = Arc::clone(theirs),
                Ok(_) => {}
            }
        }
        match conflicts {
            _ if self.versions.len() <= 1 => {}
            ConflictResolution::Cassandra => self.keep_newest(),
            _ => self.drop_superseded(),
        }
        !self.dots_with_timestamps().eq(before)
    }

    /// Returns true if merging `other` would change this entry.
    pub fn would_change_by_merging(&self, other: &VersionSet, conflicts: ConflictResolution) -> bool {
        !self.has_same_versions(other) && self.clone().merge(other, conflicts)
    }

    /// Removes every version that is in another version's causal context (“syntactic reconciliation”).
    fn drop_superseded(&mut self) {
        let all = self.versions.clone();
        self.versions.retain(|version| !all.iter().any(|other| other.past.contains(version.dot)));
    }

    /// Keeps only the version with the highest timestamp, regardless of causality.
    fn keep_newest(&mut self) {
        self.versions = self.newest_version().cloned().into_iter().collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn version(node: u16, count: u64, past: &[(u16, u64)], value: Option<&str>, stamp: u64) -> Version {
        let dot = |(node, count): (u16, u64)| Dot { who: ActorId::node(node), count };
        Version {
            dot: dot((node, count)),
            past: past.iter().map(|&named| dot(named)).collect(),
            value: value.map(Into::into),
            stamp: Time::millis(stamp),
            by: (ActorId::client(1), count),
        }
    }

    fn merged(versions: &[Version], conflicts: ConflictResolution) -> VersionSet {
        let mut entry = VersionSet::default();
        for version in versions {
            entry.merge(&version.clone().into(), conflicts);
        }
        entry
    }

    /// Figure 3: D2 replaces D1; D3 and D4, both derived from D2, are siblings; D5 reconciles them.
    #[test]
    fn figure_3_of_the_paper() {
        let d1 = version(1, 1, &[], Some("D1"), 1);
        let d2 = version(1, 2, &[(1, 1)], Some("D2"), 2);
        let d3 = version(2, 1, &[(1, 1), (1, 2)], Some("D3"), 3);
        let d4 = version(3, 1, &[(1, 1), (1, 2)], Some("D4"), 3);
        let d5 = version(1, 3, &[(1, 1), (1, 2), (2, 1), (3, 1)], Some("D5"), 4);
        let upto = |versions: &[&Version]| {
            let versions: Vec<Version> = versions.iter().map(|&version| version.clone()).collect();
            merged(&versions, ConflictResolution::Siblings).to_string()
        };
        assert_eq!(upto(&[&d1, &d2]), "D2");
        assert_eq!(upto(&[&d2, &d1]), "D2");
        assert_eq!(upto(&[&d1, &d2, &d3, &d4]), "D3 | D4");
        assert_eq!(upto(&[&d4, &d5, &d1, &d3, &d2]), "D5");
        assert_eq!(d5.vector_clock().to_string(), "n1:3 n2:1 n3:1");
    }

    #[test]
    fn a_tombstone_replaces_only_its_causal_context() {
        let milk = version(1, 1, &[], Some("milk"), 1);
        let tea = version(2, 1, &[], Some("tea"), 1);
        let gone = version(3, 1, &[(1, 1)], None, 2);
        let one = merged(&[milk.clone(), gone.clone()], ConflictResolution::Siblings);
        assert!(one.is_deleted() && one.visible_values(ConflictResolution::Siblings).is_empty());
        assert_eq!(one.to_string(), TOMBSTONE_TEXT);
        let two = merged(&[milk, gone, tea], ConflictResolution::Siblings);
        assert!(!two.is_deleted());
        assert_eq!(two.visible_values(ConflictResolution::Siblings), ["tea".into()]);
    }

    #[test]
    fn timestamps_override_causality_only_under_cassandras_rule() {
        let milk = version(1, 1, &[], Some("milk"), 500);
        let tea = version(2, 1, &[(1, 1)], Some("tea"), 200);
        let salt = version(3, 1, &[], Some("salt"), 300);
        let read = |versions: &[&Version], conflicts| {
            let versions: Vec<Version> = versions.iter().map(|&version| version.clone()).collect();
            let values = merged(&versions, conflicts).visible_values(conflicts);
            values.iter().map(|value| value.to_string()).collect::<Vec<_>>().join(" | ")
        };
        assert_eq!(read(&[&milk, &tea], ConflictResolution::Siblings), "tea");
        assert_eq!(read(&[&milk, &tea], ConflictResolution::Newest), "tea", "its writer had read milk");
        assert_eq!(read(&[&milk, &tea], ConflictResolution::Cassandra), "milk", "its clock was behind");
        assert_eq!(read(&[&milk, &tea, &salt], ConflictResolution::Siblings), "tea | salt");
        assert_eq!(read(&[&milk, &tea, &salt], ConflictResolution::Newest), "salt");
        let gone = version(3, 1, &[], None, 300);
        assert_eq!(
            read(&[&milk, &tea, &gone], ConflictResolution::Newest),
            "",
            "a deletion may be the newest"
        );
    }

    /// A put that two coordinators executed is one write, with the later of their timestamps.
    #[test]
    fn a_write_executed_twice_is_one_version() {
        let milk = |stamp| version(1, 1, &[], Some("milk"), stamp);
        for order in [[1, 2], [2, 1]] {
            let entry = merged(&order.map(milk), ConflictResolution::Cassandra);
            assert_eq!((entry.to_string().as_str(), entry.versions()[0].stamp), ("milk", Time::millis(2)));
        }
    }

    #[test]
    fn a_value_written_twice_is_read_once() {
        let one = version(1, 1, &[], Some("milk"), 1);
        let again = version(2, 1, &[], Some("milk"), 1);
        assert_eq!(
            merged(&[one, again], ConflictResolution::Siblings)
                .visible_values(ConflictResolution::Siblings)
                .len(),
            1
        );
    }

    /// Generates versions that a run could produce: each writer has read some of the earlier ones.
    fn histories() -> impl Strategy<Value = Vec<Version>> {
        prop::collection::vec((1u16..4, prop::collection::vec(any::<bool>(), 8), 0u64..5), 1..8).prop_map(
            |writes| {
                let mut made: Vec<Version> = Vec::new();
                for (node, read, stamp) in writes {
                    let count = 1 + made.iter().filter(|v| v.dot.who == ActorId::node(node)).count() as u64;
                    let mut past = VectorClock::new();
                    for (_, earlier) in read.iter().zip(&made).filter(|(read, _)| **read) {
                        past.merge(&earlier.vector_clock());
                    }
                    let dot = Dot { who: ActorId::node(node), count };
                    let by = (ActorId::client(1), count);
                    made.push(Version { dot, past, value: Some("v".into()), stamp: Time::millis(stamp), by });
                }
                made
            },
        )
    }

    proptest! {
        #[test]
        fn merge_is_commutative_associative_and_idempotent(
            history in histories(),
            order in prop::collection::vec(0usize..8, 0..20),
        ) {
            for conflicts in [ConflictResolution::Siblings, ConflictResolution::Newest, ConflictResolution::Cassandra] {
                let straight = merged(&history, conflicts);
                let mut shuffled: Vec<Version> =
                    order.iter().map(|at| history[at % history.len()].clone()).collect();
                shuffled.extend(history.iter().rev().cloned());
                let other = merged(&shuffled, conflicts);
                prop_assert_eq!(&straight, &other);
                let (left, right) = shuffled.split_at(shuffled.len() / 2);
                let mut halves = merged(left, conflicts);
                halves.merge(&merged(right, conflicts), conflicts);
                prop_assert_eq!(&halves, &straight);
                prop_assert!(!halves.merge(&straight, conflicts), "again changes nothing");
                if conflicts != ConflictResolution::Cassandra {
                    let seen = straight.combined_clock();
                    prop_assert!(history.iter().all(|version| seen.contains(version.dot)), "nothing is lost");
                }
            }
        }
    }
}
