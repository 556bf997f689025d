//! Checks based on sums: the bounds on counter reads, and the conservation of money in a bank.

use smallvec::SmallVec;

use super::{CounterexampleCandidates, FirstViolationByGuarantee};
use crate::history::{History, Outcome};
use crate::models::{
    BankCall, BankModel, CounterCall, CounterModel, to_call_ignoring_outcome, to_call_unless_failed,
};
use crate::names::Guarantee;
use crate::value::Value;

/// The smallest and the largest sum that a set of counter additions can have, when some of them may not have taken effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct SumBounds {
    min: i128,
    max: i128,
}

impl SumBounds {
    fn of_certain_addition(delta: i128) -> Self {
        Self { min: delta, max: delta }
    }

    fn of_uncertain_addition(delta: i128) -> Self {
        Self { min: delta.min(0), max: delta.max(0) }
    }

    fn plus(self, other: SumBounds) -> Self {
        Self { min: self.min + other.min, max: self.max + other.max }
    }

    fn minus(self, other: SumBounds) -> Self {
        Self { min: self.min - other.min, max: self.max - other.max }
    }
}

/// A completed counter read: the value that it returned, and the range of values that it was allowed to return.
#[derive(Clone, Copy, Debug)]
struct CounterRead {
    op_index: u32,
    completed_at: u64,
    returned_value: i128,
    allowed_range: SumBounds,
}

/// The additions to a counter, which bound what a read may return. The `yours` lab's monitor uses it too.
#[derive(Clone, Debug, Default)]
pub struct CounterAdditions {
    /// Running totals of the acknowledged additions, one entry per addition in completion order. Each is (when it was
    /// acknowledged, exact sum so far, range of that sum if any of those additions may be left out).
    prefix_sums: Vec<(u64, SumBounds, SumBounds)>,
    /// The least and the most that the additions which have not failed can contribute, if each may or may not take effect.
    possible: SumBounds,
}

impl CounterAdditions {
    /// Records that a client has requested an addition.
    pub fn invoke(&mut self, delta: i64) {
        self.possible = self.possible.plus(SumBounds::of_uncertain_addition(delta.into()));
    }

    /// Records that a requested addition definitely took no effect.
    pub fn fail(&mut self, delta: i64) {
        self.possible = self.possible.minus(SumBounds::of_uncertain_addition(delta.into()));
    }

    /// Records that a requested addition was acknowledged. `at` is a time or a history position, and must not decrease.
    pub fn acknowledge(&mut self, delta: i64, at: u64) {
        let (_, certain, possible) = self.prefix_sums.last().copied().unwrap_or_default();
        self.prefix_sums.push((
            at,
            certain.plus(SumBounds::of_certain_addition(delta.into())),
            possible.plus(SumBounds::of_uncertain_addition(delta.into())),
        ));
    }

    /// The least and the most that a read may return. `must_see` says whether the read must count an addition that was
    /// acknowledged at a given moment. If so, it must count all earlier ones too.
    pub fn bounds(&self, must_see: impl Fn(u64) -> bool) -> (i128, i128) {
        let due = self.prefix_sums.partition_point(|(at, ..)| must_see(*at));
        let (_, certain, possible) = self.prefix_sums[..due].last().copied().unwrap_or_default();
        let SumBounds { min, max } = certain.plus(self.possible.minus(possible));
        (min, max)
    }
}

/// Checks that each counter read is within its bounds. Additions acknowledged before the read began must count.
/// Pending, indeterminate and concurrent ones may or may not. This is Jepsen's counter checker, extended to additions
/// of either sign.
#[derive(Clone, Debug, Default)]
pub(super) struct CounterBoundsChecker {
    additions: CounterAdditions,
    reads: Vec<CounterRead>,
}

impl CounterBoundsChecker {
    /// Updates the checker for the invocation of the operation at this index of the history.
    pub(super) fn on_invoke(&mut self, history: &History, op_index: u32) {
        if let Some(CounterCall::Add(delta)) =
            to_call_ignoring_outcome(&CounterModel, &history.operations()[op_index as usize])
        {
            self.additions.invoke(delta);
        }
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub(super) fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let operation = &history.operations()[op_index as usize];
        let Some(position) = operation.completed.filter(|_| operation.outcome != Outcome::Unknown) else {
            return;
        };
        match (
            to_call_ignoring_outcome(&CounterModel, operation),
            to_call_unless_failed(&CounterModel, operation),
        ) {
            (Some(CounterCall::Add(delta)), Some(_)) => self.additions.acknowledge(delta, position),
            (Some(CounterCall::Add(delta)), None) => {
                // The addition failed, so tighten the bounds of the reads that overlapped it.
                let allowed_range = SumBounds::of_uncertain_addition(delta.into());
                self.additions.fail(delta);
                for read in
                    self.reads.iter_mut().rev().take_while(|read| read.completed_at > operation.invoked)
                {
                    read.allowed_range = read.allowed_range.minus(allowed_range);
                    read.check_bounds(position, violations);
                }
            }
            (_, Some(CounterCall::Read(Some(seen)))) => {
                let (min, max) = self.additions.bounds(|acknowledged| acknowledged < operation.invoked);
                let read = CounterRead {
                    op_index,
                    completed_at: position,
                    returned_value: seen.into(),
                    allowed_range: SumBounds { min, max },
                };
                read.check_bounds(position, violations);
                self.reads.push(read);
            }
            _ => {}
        }
    }

    /// The inclusive range `(min, max)` of values that the read at history index `op_index` may return, or `None` if no such read
    /// has been checked.
    pub(super) fn bounds_for_read(&self, op_index: u32) -> Option<(i128, i128)> {
        let read = self.reads.iter().find(|read| read.op_index == op_index)?;
        Some((read.allowed_range.min, read.allowed_range.max))
    }
}

impl CounterRead {
    fn check_bounds(&self, position: u64, violations: &mut FirstViolationByGuarantee) {
        if !(self.allowed_range.min..=self.allowed_range.max).contains(&self.returned_value) {
            violations.record(
                Guarantee::CounterWithinBounds,
                position,
                CounterexampleCandidates::ExactCounterexample(SmallVec::from([self.op_index])),
            );
        }
    }
}

/// Checks that every read of a bank shows the same total. An account that a read omits counts as missing money.
#[derive(Clone, Debug, Default)]
pub(super) struct BalanceConservationChecker {
    /// The total balance that every read must show, once known, and the history index of the read that established it. The index
    /// is `None` if the total came from the initial balances.
    expected_total_with_origin: Option<(i128, Option<u32>)>,
}

impl BalanceConservationChecker {
    /// Creates a checker. `initial_balances` is a map from account to balance, whose sum is the expected total. Without such a
    /// map, the first read sets the total.
    pub(super) fn new(initial_balances: Option<&Value>) -> Self {
        let delta = |value: &Value| if let Value::Int(delta) = value { i128::from(*delta) } else { 0 };
        let expected_total_with_origin = match initial_balances {
            Some(Value::Map(pairs)) => Some((pairs.iter().map(|(_, value)| delta(value)).sum(), None)),
            _ => None,
        };
        Self { expected_total_with_origin }
    }

    /// The total balance that every read must show, or `None` until the initial balances or a first read have established it.
    pub(super) fn expected_total(&self) -> Option<i128> {
        self.expected_total_with_origin.map(|(total, _)| total)
    }

    /// Updates the checker for the completion of the operation at this index of the history.
    pub(super) fn on_complete(
        &mut self,
        history: &History,
        op_index: u32,
        violations: &mut FirstViolationByGuarantee,
    ) {
        let operation = &history.operations()[op_index as usize];
        let position = operation.completed.unwrap_or(operation.invoked);
        if operation.outcome != Outcome::Ok {
            return;
        }
        let Some(BankCall::Read(Some(seen))) = to_call_unless_failed(&BankModel::default(), operation) else {
            return;
        };
        let total: i128 = seen.iter().map(|(_, balance)| i128::from(*balance)).sum();
        match self.expected_total_with_origin {
            None => self.expected_total_with_origin = Some((total, Some(op_index))),
            Some((sum, by)) if sum != total => {
                let found = by.into_iter().chain([op_index]).collect();
                violations.record(
                    Guarantee::BalanceConservation,
                    position,
                    CounterexampleCandidates::ExactCounterexample(found),
                );
            }
            Some(_) => {}
        }
    }
}
