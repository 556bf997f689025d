//! Checks that counters converge, using their final reads, as in Maelstrom's `g-counter` and `pn-counter` workloads.
//!
//! The final reads are those that the file marks with `:final? true`. If it marks none, they are each process's last
//! read, provided that it began after the last addition had ended. A final read must return the sum of all
//! acknowledged additions plus any subset of those whose outcome is unknown. Earlier reads may be arbitrarily stale.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::history::{History, Operation, Outcome};
use crate::models::{CounterCall, CounterModel, to_call_ignoring_outcome, to_call_unless_failed};
use crate::names::Guarantee;
use crate::read::{ImportedHistory, OperationFileMetadata};

use super::{Counterexample, CounterexampleOperation, GuaranteeResult, GuaranteeWitness};

/// The work limit for computing which values a counter's reads may return, counted roughly in merges of two ranges of sums. A
/// limit is needed because this is the subset sum problem, which is NP-complete.
const MAX_SUBSET_SUM_MERGES: usize = 4_000_000;
/// The maximum number of ranges of valid sums that the counterexample for a counter lists.
const MAX_SUM_RANGES_IN_MESSAGE: usize = 6;
/// The maximum number of additions that the counterexample for a counter lists.
const MAX_LISTED_ADDITIONS: usize = 15;

/// The additions to one counter, and its successful reads with their indexes in the history.
#[derive(Default)]
struct CounterOperations<'h> {
    additions_with_amounts: Vec<(&'h Operation, i64)>,
    indexed_reads_with_values: Vec<(u32, &'h Operation, i64)>,
}

/// Checks that every counter converged. Reads that began less than `settle_nanos` nanoseconds after the last addition count
/// only if they are marked as final.
pub(super) fn check_counters_converge(
    imported: &ImportedHistory,
    history: &History,
    settle_nanos: u64,
) -> GuaranteeResult {
    let mut counters: BTreeMap<Option<&Arc<str>>, CounterOperations<'_>> = BTreeMap::new();
    for (op_index, operation) in (0..).zip(history.operations()) {
        let counter = counters.entry(operation.key.as_ref()).or_default();
        match (
            to_call_ignoring_outcome(&CounterModel, operation),
            to_call_unless_failed(&CounterModel, operation),
        ) {
            (Some(CounterCall::Add(delta)), Some(_)) => {
                counter.additions_with_amounts.push((operation, delta))
            }
            (_, Some(CounterCall::Read(Some(read_value)))) if operation.outcome == Outcome::Ok => {
                counter.indexed_reads_with_values.push((op_index, operation, read_value));
            }
            _ => {}
        }
    }
    let is_marked = imported.origins.iter().any(OperationFileMetadata::ran_after_faults_healed);
    let (mut count, mut undecided, mut merges_left) = (0, None, MAX_SUBSET_SUM_MERGES);
    for counter in counters.values() {
        let reads = match is_marked {
            true => counter.reads_marked_final(imported),
            false => counter.last_read_per_process(imported, history, settle_nanos),
        };
        if reads.is_empty() && !counter.additions_with_amounts.is_empty() {
            undecided =
                Some("a counter has no final read, because no read completed after its last addition");
        }
        let last_end =
            counter.additions_with_amounts.iter().filter_map(|(addition, _)| addition.completed).max();
        let last_start = counter.additions_with_amounts.last().map(|(addition, _)| addition.invoked);
        // The sums are the same for all reads that come after every addition.
        let mut cached: Option<Vec<(i128, i128)>> = None;
        for (op_index, read, read_value) in reads {
            let is_after = last_end.max(last_start) < Some(read.invoked);
            let sums =
                cached.take().filter(|_| is_after).or_else(|| counter.possible_sums(read, &mut merges_left));
            let Some(sums) = sums else {
                undecided = Some(
                    "too many additions have an unknown outcome for the checker to list the possible sums",
                );
                break;
            };
            if !sums.iter().any(|(low, high)| (*low..=*high).contains(&i128::from(read_value))) {
                return GuaranteeResult::violated(
                    Guarantee::Convergent,
                    wrong_sum_counterexample(
                        imported,
                        op_index,
                        read_value,
                        &sums,
                        &counter.additions_before(history, read),
                    ),
                );
            }
            cached = is_after.then_some(sums);
            count += 1;
        }
    }
    match undecided {
        Some(why) => GuaranteeResult::undecided_because(Guarantee::Convergent, why),
        None if count == 0 => {
            GuaranteeResult::undecided_because(Guarantee::Convergent, "no final read completed")
        }
        None => GuaranteeResult::satisfied_with_witness(
            Guarantee::Convergent,
            GuaranteeWitness::from_description(match count {
                1 => "The final read returned the sum of the additions.".to_owned(),
                _ => format!("Each of the {count} final reads returned the sum of the additions."),
            }),
        ),
    }
}

impl<'h> CounterOperations<'h> {
    fn reads_marked_final(&self, imported: &ImportedHistory) -> Vec<(u32, &'h Operation, i64)> {
        let is_final = |op_index: u32| {
            imported
                .origins
                .get(op_index as usize)
                .is_some_and(OperationFileMetadata::ran_after_faults_healed)
        };
        self.indexed_reads_with_values.iter().copied().filter(|(op_index, ..)| is_final(*op_index)).collect()
    }

    /// Returns each process's last read of the counter as (index in the history, operation, value read). Only reads that began at
    /// least `settle_nanos` after the additions had stopped are considered.
    fn last_read_per_process(
        &self,
        imported: &ImportedHistory,
        history: &History,
        settle_nanos: u64,
    ) -> Vec<(u32, &'h Operation, i64)> {
        let origin = |operation: &Operation| imported.origins.get(history.index_of(operation.id)? as usize);
        let additions = || self.additions_with_amounts.iter().map(|(addition, _)| *addition);
        let stopped = additions().map(|addition| addition.completed.unwrap_or(addition.invoked)).max();
        let stopped_at = additions().filter_map(|addition| origin(addition)?.completed_nanos()).max();
        let has_settled = |read: &Operation| {
            let times = stopped_at.zip(origin(read).and_then(OperationFileMetadata::invoked_nanos));
            settle_nanos == 0
                || times.is_none_or(|(stopped, began)| began >= stopped.saturating_add_unsigned(settle_nanos))
        };
        let late = self
            .indexed_reads_with_values
            .iter()
            .filter(|(_, read, _)| Some(read.invoked) > stopped && has_settled(read));
        let last: BTreeMap<u64, _> = late.map(|read| (read.1.process, *read)).collect();
        last.into_values().collect()
    }

    /// The history indexes of the additions that `read` must or may include.
    fn additions_before(&self, history: &History, read: &Operation) -> Vec<u32> {
        let additions = self.additions_with_amounts.iter().map(|(addition, _)| addition);
        let earlier = additions.filter(|addition| !read.precedes_in_real_time(addition));
        earlier.filter_map(|addition| history.index_of(addition.id)).collect()
    }

    /// Returns the counter values that `read` could correctly return, as sorted inclusive ranges. The work done is deducted from
    /// the budget `merges_left`, and the result is `None` if that runs out.
    fn possible_sums(&self, read: &Operation, merges_left: &mut usize) -> Option<Vec<(i128, i128)>> {
        *merges_left = merges_left.checked_sub(self.additions_with_amounts.len() / 16)?;
        let (mut certain, mut optional) = (0, Vec::new());
        for (addition, delta) in &self.additions_with_amounts {
            if addition.precedes_in_real_time(read) {
                certain += i128::from(*delta);
            } else if !read.precedes_in_real_time(addition) {
                optional.push(i128::from(*delta));
            }
        }
        // Small deltas first: they close the gaps, which keeps the list of ranges short.
        optional.sort_unstable_by_key(|delta| delta.abs());
        let mut sums = vec![(certain, certain)];
        for delta in optional {
            *merges_left = merges_left.checked_sub(sums.len() * sums.len().ilog2().max(1) as usize)?;
            let shifted: Vec<_> = sums.iter().map(|(low, high)| (low + delta, high + delta)).collect();
            sums.extend(shifted);
            sums.sort_unstable();
            sums.dedup_by(|next, range| {
                let touches = next.0 <= range.1 + 1;
                if touches {
                    range.1 = range.1.max(next.1);
                }
                touches
            });
        }
        Some(sums)
    }
}

fn wrong_sum_counterexample(
    imported: &ImportedHistory,
    op_index: u32,
    read_value: i64,
    sums: &[(i128, i128)],
    additions: &[u32],
) -> Counterexample {
    let range = |(low, high): &(i128, i128)| match low == high {
        true => low.to_string(),
        false => format!("{low} to {high}"),
    };
    let listed: Vec<String> = sums.iter().take(MAX_SUM_RANGES_IN_MESSAGE).map(range).collect();
    let more = if sums.len() > MAX_SUM_RANGES_IN_MESSAGE { ", among other possibilities" } else { "" };
    let read = CounterexampleOperation::from_history_index(imported, op_index);

    let mut because = vec![
        "A final read must include every acknowledged addition. An addition whose outcome is unknown counts in full or \
         not at all."
            .to_owned(),
    ];
    let mut proof = vec![op_index];
    if additions.len() <= MAX_LISTED_ADDITIONS {
        proof.extend(additions);
    } else {
        because.push(format!("The sum covers {} additions, which are too many to list.", additions.len()));
    }

    Counterexample {
        sentence: format!(
            "{}'s final read returned {read_value}, but the additions sum to {}{more}.",
            read.client,
            listed.join(" or ")
        ),
        operations: proof
            .into_iter()
            .map(|index| CounterexampleOperation::from_history_index(imported, index))
            .collect(),
        because,
    }
}
