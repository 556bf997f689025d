//! Incremental linearizability checking with zones, for registers in which each value is written at most once
//! (Gibbons and Korach 1997, § 4.2).
//!
//! # Zones
//! If every value is written once, the operations on a value (its *cluster*) are contiguous in any linearization: the
//! write, then its reads. A successful compare-and-set from `a` to `b` ends the cluster of `a` and starts that of
//! `b`, so it chains the two together. A maximal chain of clusters is a *zone*. Zones do not interleave in a
//! linearization, and the order within a zone is fixed: value by value along the chain, with the write first in each
//! cluster.
//!
//! Let a zone's `first` be its `earliest_completion` (infinity if there is none) and its `last` be its `latest_invocation`.
//! Zone `u` must come before `v` if and only if an operation of `u` precedes one of `v`, that is, if `u.first < v.last`. If
//! two zones must each come before the other, no linearization exists. Otherwise one does: in a longer cycle `u1 → u2 → … →
//! u1` without such a pair, `u(i).first < u(i+1).last <= u(i+2).first`, and going around the cycle (twice, if its length is
//! odd) gives `u1.first < u1.first`. The paper calls a zone with `first < last` a forward zone, and any other a backward
//! zone. Sorting by the smaller of the two gives a linearization. Within a zone, the chain must respect real time: no
//! operation on a later value may precede one on an earlier value.
//!
//! # Indeterminate operations
//! A pending or indeterminate write or compare-and-set joins a zone only once it is *certain*: it was acknowledged,
//! its value was read, or another certain operation consumed its value. The zone then includes its invocation, with
//! a completion at infinity. Until then it need not have taken effect and constrains nothing. A chain of
//! indeterminate compare-and-sets becomes certain all at once, from the observed value back to the first certain one.
//!
//! # Incremental checking
//! Events arrive in order, so each completion is the latest time so far. Hence `earliest_completion` is set once, `latest_invocation` only
//! grows, and only that growth can cause a violation. Zones are sorted by `earliest_completion`, with the maxima of `latest_invocation` in a
//! segment tree, so one query finds a zone that must come both before and after another. A non-linearizable history
//! never becomes linearizable when events are added, so the event being handled at the first violation is the exact
//! violating event.
//!
//! # Limits
//! Zones cannot handle two writes of the same value (unless one has failed), a write of nil (the initial value) or an
//! append: see [`ZoneCheckUnsupported`]. The general search then takes over.

use smallvec::SmallVec;

use super::segment_tree::MaxSegmentTree;
use super::{LinearizabilityViolation, ZoneCheckUnsupported};
use crate::history::Outcome;
use crate::intern::InternMap;
use crate::models::RegisterCall;
use crate::value::Value;

const NO_INDEX: u32 = u32::MAX;
const NEVER_COMPLETED: u64 = u64::MAX;

#[derive(Clone, Debug)]
struct ZoneCheckedOperation {
    invoked_at: u64,
    completed_at: u64,
    /// The index of the cluster for the value that this operation writes, or `NO_INDEX` if it writes none.
    written_value_cluster_index: u32,
    /// The index in `clusters_by_value` of the value that this operation read, or `NO_INDEX` if it read none.
    read_value_cluster_index: u32,
}

/// A cluster: the write of one value and a summary of the reads that returned it.
#[derive(Clone, Debug)]
struct SameValueOpCluster {
    /// The writing operation. `NO_INDEX` for the initial value, or after the write failed.
    writer_op: u32,
    /// The expected value, if the writer is a compare-and-set.
    cas_expected_value: Option<Value>,
    /// The index of this value's zone, the chain of compare-and-sets that it belongs to. It is `NO_INDEX` until the value's write
    /// is known to have taken effect.
    cas_chain_zone_index: u32,
    /// This value's index in its chain of compare-and-sets. The value that starts the chain has index 0.
    index_in_cas_chain: u32,
    /// The cluster of the value that replaced this one through a compare-and-set, or `NO_INDEX` if none is known to have done so.
    cas_successor_cluster: u32,
    earliest_completion: u64,
    earliest_completed_op: u32,
    latest_invocation: u64,
    latest_invoked_op: u32,
}

#[derive(Clone, Debug)]
struct CasChainZone {
    earliest_completion: u64,
    earliest_completed_op: u32,
    latest_invocation: u64,
    latest_invoked_op: u32,
    /// This zone's index in [`RegisterZoneChecker::zones_by_earliest_completion`], or `NO_INDEX` while none of its operations has
    /// completed. A zone holds the operations on one chain of values linked by compare-and-sets.
    rank_by_earliest_completion: u32,
    /// The indexes of this zone's clusters, in the order in which compare-and-sets replaced their values.
    cluster_ids_in_chain_order: SmallVec<u32, 1>,
    /// An index for finding the earliest completion in any suffix of this chain of compare-and-sets. It lists, in chain order,
    /// each value whose earliest completion precedes that of every later value. The first entry after a given value therefore has
    /// the earliest completion in the rest of the chain.
    suffix_minimum_clusters: SmallVec<u32, 1>,
}

/// An incremental linearizability checker for one register in which each value is written at most once. It uses the zone
/// algorithm of Gibbons and Korach. Operations are numbered from 0 in invocation order.
#[derive(Clone, Debug)]
pub struct RegisterZoneChecker {
    ops: Vec<ZoneCheckedOperation>,
    clusters_by_value: InternMap<Value, SameValueOpCluster>,
    cas_chain_zones: Vec<CasChainZone>,
    /// The zones in which some operation has completed, as (earliest completion time, zone index), sorted by time.
    zones_by_earliest_completion: Vec<(u64, u32)>,
    latest_invocation_by_zone_rank: MaxSegmentTree,
    violation: Option<LinearizabilityViolation>,
    /// Whether an operation has returned a result that the zone algorithm cannot check.
    has_unsupported_op_result: bool,
}

impl Default for RegisterZoneChecker {
    fn default() -> Self {
        Self::new()
    }
}

impl RegisterZoneChecker {
    /// Creates a checker for a register that initially holds nil.
    pub fn new() -> Self {
        let mut zones = Self {
            ops: Vec::new(),
            clusters_by_value: InternMap::default(),
            cas_chain_zones: Vec::new(),
            zones_by_earliest_completion: Vec::new(),
            latest_invocation_by_zone_rank: MaxSegmentTree::default(),
            violation: None,
            has_unsupported_op_result: false,
        };
        // Treat the initial value as a write that completed before everything else.
        let initial = zones.find_or_create_value_cluster(&Value::Nil);
        zones.start_cas_chain_zone(initial, NO_INDEX, 0);
        zones.clusters_by_value[initial as usize].earliest_completion = 0;
        zones.record_zone_first_completion(0, NO_INDEX, 0);
        zones
    }

    /// The violation, if there has been one.
    pub fn violation(&self) -> Option<&LinearizabilityViolation> {
        self.violation.as_ref()
    }

    /// Records an invocation at position `position` and returns the operation's number.
    ///
    /// # Errors
    /// [`ZoneCheckUnsupported`] if zones cannot check a history that contains this operation.
    pub fn record_invocation(
        &mut self,
        position: u64,
        call: &RegisterCall,
    ) -> Result<u32, ZoneCheckUnsupported> {
        let (op_number, invoked_at) = (self.ops.len() as u32, position + 1);
        let (value, from) = match call {
            RegisterCall::Read(_) | RegisterCall::Mismatch { .. } => (None, None),
            // Knowing only which value it did not find does not identify a cluster.
            RegisterCall::Refused { .. } => return Err(ZoneCheckUnsupported),
            RegisterCall::Write(value) => (Some(value), None),
            RegisterCall::Cas { from, to } if from != to => (Some(to), Some(from)),
            RegisterCall::Cas { .. } | RegisterCall::Append(_) => return Err(ZoneCheckUnsupported),
        };
        let mut written_value_cluster_index = NO_INDEX;
        if let Some(value) = value {
            if *value == Value::Nil {
                return Err(ZoneCheckUnsupported);
            }
            written_value_cluster_index = self.find_or_create_value_cluster(value);
            let cluster = &mut self.clusters_by_value[written_value_cluster_index as usize];
            if cluster.writer_op != NO_INDEX {
                return Err(ZoneCheckUnsupported);
            }
            cluster.writer_op = op_number;
            cluster.cas_expected_value = from.cloned();
        }
        self.ops.push(ZoneCheckedOperation {
            invoked_at,
            completed_at: NEVER_COMPLETED,
            written_value_cluster_index,
            read_value_cluster_index: NO_INDEX,
        });
        Ok(op_number)
    }

    /// Records the completion of operation `op_number` at position `position`, in logarithmic time. `call` includes its
    /// result, and is `None` if it definitely did not take effect.
    ///
    /// # Errors
    /// [`ZoneCheckUnsupported`] if the zone algorithm cannot check this outcome or an earlier one. Any violation that the checker
    /// reports after that is unreliable.
    pub fn record_completion(
        &mut self,
        op_number: u32,
        position: u64,
        outcome: Outcome,
        call: Option<&RegisterCall>,
    ) -> Result<(), ZoneCheckUnsupported> {
        if self.violation.is_some() || matches!(outcome, Outcome::Pending | Outcome::Unknown) {
            return if self.has_unsupported_op_result { Err(ZoneCheckUnsupported) } else { Ok(()) };
        }
        let now = position + 1;
        self.ops[op_number as usize].completed_at = now;
        let writes = self.ops[op_number as usize].written_value_cluster_index;
        let broken = if writes != NO_INDEX && outcome == Outcome::Failed {
            self.withdraw_failed_write(writes, op_number).err()
        } else {
            None
        };
        let broken = broken.or_else(|| match call {
            None | Some(RegisterCall::Read(None) | RegisterCall::Append(_)) => None,
            Some(RegisterCall::Refused { .. }) => {
                self.has_unsupported_op_result = true;
                None
            }
            Some(RegisterCall::Read(Some(value))) => self.record_read(value, op_number, now).err(),
            Some(RegisterCall::Mismatch { expected, seen }) if expected == seen => {
                Some(SmallVec::from_elem(op_number, 1))
            }
            Some(RegisterCall::Mismatch { seen, .. }) => self.record_read(seen, op_number, now).err(),
            Some(RegisterCall::Write(_) | RegisterCall::Cas { .. }) => {
                self.add_to_cluster(writes, op_number, now).err()
            }
        });
        self.violation = broken.map(|found| {
            // An unacknowledged write is certain only because of its effects, so those belong in the counterexample.
            let shown = found.iter().filter_map(|op_number| self.ops.get(*op_number as usize));
            let shown = shown.filter(|op| {
                op.completed_at == NEVER_COMPLETED && op.written_value_cluster_index != NO_INDEX
            });
            let proofs: SmallVec<u32, 4> =
                shown.map(|op| self.op_proving_value_written(op.written_value_cluster_index)).collect();
            let mut all = sorted_conflicting_ops([op_number]);
            all.extend(found.into_iter().chain(proofs).filter(|op_number| *op_number != NO_INDEX));
            all.sort_unstable();
            all.dedup();
            LinearizabilityViolation { at: position, suspects: all }
        });
        if self.has_unsupported_op_result { Err(ZoneCheckUnsupported) } else { Ok(()) }
    }

    /// Returns a linearization of the operations that are known to have taken effect, as operation numbers. It is valid only if
    /// there is no violation.
    pub fn linearization(&self) -> Vec<u32> {
        let mut zones: Vec<u32> = (0..self.cas_chain_zones.len() as u32).collect();
        zones.sort_by_key(|zone| {
            let CasChainZone { earliest_completion, latest_invocation, .. } =
                &self.cas_chain_zones[*zone as usize];
            ((*earliest_completion).min(*latest_invocation), *zone)
        });
        let mut chain_position = vec![NO_INDEX; self.clusters_by_value.len()];
        let chains =
            zones.iter().flat_map(|zone| &self.cas_chain_zones[*zone as usize].cluster_ids_in_chain_order);
        for (chain_index, cluster) in chains.enumerate() {
            chain_position[*cluster as usize] = chain_index as u32;
        }
        let mut order: Vec<(u32, u64, u32)> = Vec::new();
        for (op_number, op) in self.ops.iter().enumerate() {
            let op_number = op_number as u32;
            // The write comes first, then its reads in invocation order.
            let (cluster, within) = if op.read_value_cluster_index == NO_INDEX {
                (op.written_value_cluster_index, 0)
            } else {
                (op.read_value_cluster_index, op.invoked_at + 1)
            };
            if cluster == NO_INDEX || chain_position[cluster as usize] == NO_INDEX {
                continue;
            }
            if op.read_value_cluster_index != NO_INDEX
                || self.clusters_by_value[cluster as usize].writer_op == op_number
            {
                order.push((chain_position[cluster as usize], within, op_number));
            }
        }
        order.sort_unstable();
        order.into_iter().map(|(_, _, op_number)| op_number).collect()
    }

    fn find_cluster(&self, value: &Value) -> Option<u32> {
        self.clusters_by_value.get_index_of(value).map(|cluster| cluster as u32)
    }

    fn find_or_create_value_cluster(&mut self, value: &Value) -> u32 {
        if let Some(cluster) = self.find_cluster(value) {
            return cluster;
        }
        let cluster = SameValueOpCluster {
            writer_op: NO_INDEX,
            cas_expected_value: None,
            cas_chain_zone_index: NO_INDEX,
            index_in_cas_chain: 0,
            cas_successor_cluster: NO_INDEX,
            earliest_completion: NEVER_COMPLETED,
            earliest_completed_op: NO_INDEX,
            latest_invocation: 0,
            latest_invoked_op: NO_INDEX,
        };
        self.clusters_by_value.insert_full(value.clone(), cluster).0 as u32
    }

    /// Forgets the write `op_number`, which failed. If its value is known to have been in the register, that is a violation, and
    /// the error lists the operations involved.
    fn withdraw_failed_write(
        &mut self,
        written_cluster: u32,
        op_number: u32,
    ) -> Result<(), SmallVec<u32, 4>> {
        if self.clusters_by_value[written_cluster as usize].cas_chain_zone_index != NO_INDEX {
            return Err(sorted_conflicting_ops([op_number, self.op_proving_value_written(written_cluster)]));
        }
        let cluster = &mut self.clusters_by_value[written_cluster as usize];
        cluster.writer_op = NO_INDEX;
        cluster.cas_expected_value = None;
        Ok(())
    }

    /// Returns a completed operation that proves that the value of `cluster` was in the register: its acknowledged write, a read
    /// of it, or an operation on a value that replaced it through compare-and-sets.
    fn op_proving_value_written(&self, cluster: u32) -> u32 {
        let mut at = &self.clusters_by_value[cluster as usize];
        while at.earliest_completed_op == NO_INDEX && at.cas_successor_cluster != NO_INDEX {
            at = &self.clusters_by_value[at.cas_successor_cluster as usize];
        }
        at.earliest_completed_op
    }

    /// Records that operation `op_number` read `value` and completed at time `now`. If that violates linearizability, the error
    /// lists the operations involved.
    fn record_read(&mut self, value: &Value, op_number: u32, now: u64) -> Result<(), SmallVec<u32, 4>> {
        let Some(cluster) = self.find_cluster(value) else {
            return Err(sorted_conflicting_ops([op_number, NO_INDEX]));
        };
        self.ops[op_number as usize].read_value_cluster_index = cluster;
        self.add_to_cluster(cluster, op_number, now)
    }

    /// Adds the operation `op_number`, which completed at time `now`, to the operations on one value. If that violates
    /// linearizability, the error lists the operations involved.
    fn add_to_cluster(&mut self, cluster: u32, op_number: u32, now: u64) -> Result<(), SmallVec<u32, 4>> {
        let mut grown = self.confirm_value_written(cluster, op_number)?;
        let invoked = self.ops[op_number as usize].invoked_at;
        let SameValueOpCluster {
            cas_chain_zone_index,
            index_in_cas_chain,
            earliest_completion,
            latest_invocation,
            ..
        } = self.clusters_by_value[cluster as usize];
        if invoked > latest_invocation {
            let cluster = &mut self.clusters_by_value[cluster as usize];
            cluster.latest_invocation = invoked;
            cluster.latest_invoked_op = op_number;
            grown |= self.raise_zone_latest_invocation(cas_chain_zone_index, op_number, invoked);
        }
        if earliest_completion == NEVER_COMPLETED {
            let at = &mut self.clusters_by_value[cluster as usize];
            at.earliest_completion = now;
            at.earliest_completed_op = op_number;
            // This is the latest completion so far, so it is a suffix minimum only if no later cluster has a
            // completion.
            let minima = &mut self.cas_chain_zones[cas_chain_zone_index as usize].suffix_minimum_clusters;
            if minima.last().is_none_or(|latest_invocation| {
                self.clusters_by_value[*latest_invocation as usize].index_in_cas_chain < index_in_cas_chain
            }) {
                minima.push(cluster);
            }
        }
        if self.cas_chain_zones[cas_chain_zone_index as usize].earliest_completion == NEVER_COMPLETED {
            self.record_zone_first_completion(cas_chain_zone_index, op_number, now);
        } else if grown {
            self.check_zone_conflicts(cas_chain_zone_index)?;
        }
        self.check_cas_chain_order(cluster)
    }

    /// Records that the value at index `cluster` was in the register, as the completion of operation `op_number` shows. So its
    /// write took effect, as did the chain of writes and compare-and-sets that led to it. Returns true if the `latest_invocation`
    /// of that chain's zone grew.
    ///
    /// # Errors
    /// If the chain is impossible. The error lists the operations involved.
    fn confirm_value_written(&mut self, cluster: u32, op_number: u32) -> Result<bool, SmallVec<u32, 4>> {
        if self.clusters_by_value[cluster as usize].cas_chain_zone_index != NO_INDEX {
            return Ok(false);
        }
        let mut chain: SmallVec<u32, 4> = SmallVec::new();
        let mut above = cluster;
        while self.clusters_by_value[above as usize].cas_chain_zone_index == NO_INDEX {
            let at = &self.clusters_by_value[above as usize];
            // No write of the value remains, or the chain of compare-and-sets is cyclic.
            if at.writer_op == NO_INDEX || chain.len() > self.clusters_by_value.len() {
                return Err(sorted_conflicting_ops([op_number, NO_INDEX]));
            }
            chain.push(above);
            match &at.cas_expected_value {
                None => break,
                Some(cas_expected_value) => {
                    above = self
                        .find_cluster(cas_expected_value)
                        .ok_or_else(|| sorted_conflicting_ops([op_number, NO_INDEX]))?
                }
            }
        }
        let mut grown = false;
        for at in chain.into_iter().rev() {
            let SameValueOpCluster { writer_op, ref cas_expected_value, .. } =
                self.clusters_by_value[at as usize];
            let invoked = self.ops[writer_op as usize].invoked_at;
            match cas_expected_value {
                None => self.start_cas_chain_zone(at, writer_op, invoked),
                Some(_) => grown |= self.extend_cas_chain(above, at, op_number)?,
            }
            above = at;
        }
        Ok(grown)
    }

    /// Starts a new zone (a chain of values linked by compare-and-sets) with the value at index `cluster` as its only member.
    /// `writer` is the operation that wrote that value, and `invoked` is its invocation time.
    fn start_cas_chain_zone(&mut self, cluster: u32, writer: u32, invoked: u64) {
        let at = &mut self.clusters_by_value[cluster as usize];
        at.cas_chain_zone_index = self.cas_chain_zones.len() as u32;
        at.latest_invocation = invoked;
        at.latest_invoked_op = writer;
        self.cas_chain_zones.push(CasChainZone {
            earliest_completion: NEVER_COMPLETED,
            earliest_completed_op: NO_INDEX,
            latest_invocation: invoked,
            latest_invoked_op: writer,
            rank_by_earliest_completion: NO_INDEX,
            cluster_ids_in_chain_order: SmallVec::from_elem(cluster, 1),
            suffix_minimum_clusters: SmallVec::new(),
        });
    }

    /// Records that a compare-and-set replaced the value at index `chain_end` with the value at index `cluster`. The new value
    /// joins the old one's zone (its chain of compare-and-sets), and the result is true if that zone's `latest_invocation` grew.
    ///
    /// # Errors
    /// If the old value had already been replaced. The error lists the conflicting operations, including `op_number`, whose
    /// completion showed that the compare-and-set took effect.
    fn extend_cas_chain(
        &mut self,
        chain_end: u32,
        cluster: u32,
        op_number: u32,
    ) -> Result<bool, SmallVec<u32, 4>> {
        let SameValueOpCluster { cas_successor_cluster, cas_chain_zone_index, index_in_cas_chain, .. } =
            self.clusters_by_value[chain_end as usize];
        if cas_successor_cluster != NO_INDEX {
            return Err(sorted_conflicting_ops([
                self.op_proving_value_written(cas_successor_cluster),
                op_number,
            ]));
        }
        self.clusters_by_value[chain_end as usize].cas_successor_cluster = cluster;
        let writer = self.clusters_by_value[cluster as usize].writer_op;
        let invoked = self.ops[writer as usize].invoked_at;
        let at = &mut self.clusters_by_value[cluster as usize];
        at.cas_chain_zone_index = cas_chain_zone_index;
        at.index_in_cas_chain = index_in_cas_chain + 1;
        at.latest_invocation = invoked;
        at.latest_invoked_op = writer;
        self.cas_chain_zones[cas_chain_zone_index as usize].cluster_ids_in_chain_order.push(cluster);
        Ok(self.raise_zone_latest_invocation(cas_chain_zone_index, writer, invoked))
    }

    fn raise_zone_latest_invocation(&mut self, zone: u32, op_number: u32, invoked: u64) -> bool {
        let at = &mut self.cas_chain_zones[zone as usize];
        if invoked <= at.latest_invocation {
            return false;
        }
        at.latest_invocation = invoked;
        at.latest_invoked_op = op_number;
        if at.rank_by_earliest_completion != NO_INDEX {
            self.latest_invocation_by_zone_rank.raise_to_at_least(at.rank_by_earliest_completion, invoked);
        }
        true
    }

    /// Records that `op_number`, which completed at time `now`, is the first operation in `zone` to complete. A zone holds the
    /// operations on one chain of values linked by compare-and-sets. The zone is appended to `zones_by_earliest_completion`.
    fn record_zone_first_completion(&mut self, zone: u32, op_number: u32, now: u64) {
        let at = &mut self.cas_chain_zones[zone as usize];
        at.earliest_completion = now;
        at.earliest_completed_op = op_number;
        at.rank_by_earliest_completion = self.zones_by_earliest_completion.len() as u32;
        self.zones_by_earliest_completion.push((now, zone));
        self.latest_invocation_by_zone_rank.push(at.latest_invocation);
    }

    /// Checks that no other zone must come both before and after `zone` in a linearization. The error lists the operations
    /// involved.
    fn check_zone_conflicts(&self, zone: u32) -> Result<(), SmallVec<u32, 4>> {
        let CasChainZone { earliest_completion, latest_invocation, rank_by_earliest_completion, .. } =
            self.cas_chain_zones[zone as usize];
        let before =
            self.zones_by_earliest_completion.partition_point(|(other, _)| *other < latest_invocation) as u32;
        for (from, to) in
            [(0, rank_by_earliest_completion.min(before)), (rank_by_earliest_completion + 1, before)]
        {
            if from < to && self.latest_invocation_by_zone_rank.range_max(from, to) > earliest_completion {
                let other = self
                    .latest_invocation_by_zone_rank
                    .first_index_above(from, to, earliest_completion)
                    .unwrap_or(from);
                return Err(
                    self.ops_proving_zone_overlap(zone, self.zones_by_earliest_completion[other as usize].1)
                );
            }
        }
        Ok(())
    }

    /// Checks that the compare-and-set chain agrees with real time at `cluster`: no operation on a later value completed before
    /// one on this value was invoked. The error lists the operations involved.
    fn check_cas_chain_order(&self, cluster: u32) -> Result<(), SmallVec<u32, 4>> {
        let SameValueOpCluster {
            cas_chain_zone_index,
            index_in_cas_chain,
            latest_invocation,
            latest_invoked_op,
            ..
        } = self.clusters_by_value[cluster as usize];
        let CasChainZone { ref cluster_ids_in_chain_order, ref suffix_minimum_clusters, .. } =
            self.cas_chain_zones[cas_chain_zone_index as usize];
        let beyond = suffix_minimum_clusters.partition_point(|later| {
            self.clusters_by_value[*later as usize].index_in_cas_chain <= index_in_cas_chain
        });
        let smallest = suffix_minimum_clusters
            .get(beyond)
            .map(|later| self.clusters_by_value[*later as usize].earliest_completion);
        if smallest.is_none_or(|smallest| smallest > latest_invocation) {
            return Ok(());
        }
        let later = cluster_ids_in_chain_order[index_in_cas_chain as usize + 1..]
            .iter()
            .map(|later| &self.clusters_by_value[*later as usize]);
        let nearest = later.into_iter().find(|later| later.earliest_completion < latest_invocation);
        Err(sorted_conflicting_ops([
            nearest.map_or(NO_INDEX, |nearest| nearest.earliest_completed_op),
            latest_invoked_op,
        ]))
    }

    /// Returns operations showing that zone `old` must come both before and after zone `new`: an operation in each precedes one
    /// in the other. It prefers writes, which make the explanation simpler.
    fn ops_proving_zone_overlap(&self, old: u32, new: u32) -> SmallVec<u32, 4> {
        let (old, new) = (&self.cas_chain_zones[old as usize], &self.cas_chain_zones[new as usize]);
        let begins = |op_number: u32| self.ops[op_number as usize].invoked_at;
        let writer_near = |op_number: u32| match self.ops.get(op_number as usize) {
            Some(op) => {
                self.clusters_by_value[if op.read_value_cluster_index == NO_INDEX {
                    op.written_value_cluster_index
                } else {
                    op.read_value_cluster_index
                } as usize]
                    .writer_op
            }
            None => NO_INDEX,
        };
        let over_before = |candidates: &[u32], bound: u64| {
            let over = |op_number: &&u32| {
                self.ops.get(**op_number as usize).is_some_and(|op| op.completed_at < bound)
            };
            candidates.iter().find(over).copied().unwrap_or(NO_INDEX)
        };
        let latest = old.latest_invoked_op;
        let replacing =
            over_before(&[writer_near(new.earliest_completed_op), new.earliest_completed_op], begins(latest));
        let replaced = if replacing != NO_INDEX && old.earliest_completion < begins(replacing) {
            replacing
        } else {
            new.latest_invoked_op
        };
        let bound = self.ops.get(replaced as usize).map_or(0, |op| op.invoked_at);
        let origin = over_before(
            &[writer_near(latest), writer_near(old.earliest_completed_op), old.earliest_completed_op],
            bound,
        );
        sorted_conflicting_ops([origin, replaced, replacing, latest])
    }
}

fn sorted_conflicting_ops<const N: usize>(op_numbers: [u32; N]) -> SmallVec<u32, 4> {
    let mut found: SmallVec<u32, 4> =
        op_numbers.into_iter().filter(|op_number| *op_number != NO_INDEX).collect();
    found.sort_unstable();
    found.dedup();
    found
}
