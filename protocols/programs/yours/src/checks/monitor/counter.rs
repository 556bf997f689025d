//! Checks the reads of a counter.

use super::{CompletedRequest, Convergence, Monitor};
use crate::checks::invariants::Invariant;
use check::consistency::CounterAdditions;
use sim::prelude::*;

/// Beyond this many gaps between the possible sums, only the least and the greatest sum are kept.
const MAX_GAPS: usize = 1_000;

/// The sums of all subsets of some numbers, as sorted, inclusive ranges with gaps between them.
#[derive(Clone, Debug)]
struct SubsetSums(Vec<(i128, i128)>);

impl SubsetSums {
    fn include(&mut self, number: i64) {
        let number = i128::from(number);
        let shifted = Vec::from_iter(self.0.iter().map(|(low, high)| (low + number, high + number)));
        self.0.extend(shifted);
        self.0.sort_unstable();

        let must_close_gaps = self.0.len() > 2 * MAX_GAPS;
        self.0.dedup_by(|(low, high), (_, earlier_high)| {
            let is_merged = must_close_gaps || *low <= *earlier_high + 1;
            if is_merged {
                *earlier_high = (*high).max(*earlier_high);
            }
            is_merged
        });
    }

    fn contains(&self, sum: i64) -> bool {
        self.0.iter().any(|(low, high)| (low..=high).contains(&&sum.into()))
    }
}

/// What clients have added to the counter.
#[derive(Clone, Debug)]
pub(super) struct Counter {
    pub additions: CounterAdditions,
    acknowledged: SubsetSums,
    /// The additions that have neither succeeded nor definitely failed.
    open: Vec<i64>,
}

impl Counter {
    pub fn new() -> Self {
        Self {
            additions: CounterAdditions::default(),
            acknowledged: SubsetSums(vec![(0, 0)]),
            open: Vec::new(),
        }
    }

    pub fn invoke(&mut self, delta: i64) {
        self.additions.invoke(delta);
        self.open.push(delta);
    }

    pub fn fail(&mut self, delta: i64) {
        self.additions.fail(delta);
        self.close(delta);
    }

    pub fn acknowledge(&mut self, delta: i64, at: Time) {
        self.additions.acknowledge(delta, at.0);
        self.acknowledged.include(delta);
        self.close(delta);
    }

    fn close(&mut self, delta: i64) {
        if let Some(position) = self.open.iter().rposition(|open| *open == delta) {
            self.open.remove(position);
        }
    }

    /// Whether a node that has received some of the additions, each once, could have this sum.
    fn can_explain(&self, sum: i64) -> bool {
        let mut sums = self.acknowledged.clone();
        sums.contains(sum)
            || self.open.iter().rev().any(|delta| {
                sums.include(*delta);
                sums.contains(sum)
            })
    }
}

impl Monitor {
    pub(super) fn check_counter_read(
        &self,
        completed: CompletedRequest,
        sum: i64,
        report: &mut MonitorReport,
    ) {
        let CompletedRequest { client, node, sent_at, .. } = completed;
        let convergence = self.convergence(client);
        let is_explained = self.counter.can_explain(sum);

        let (min, max) = self.counter.additions.bounds(|at| convergence.must_see(Time(at), sent_at));
        let is_in_bounds = (min..=max).contains(&sum.into());
        let fabricated = || {
            format!(
                "{client} read {sum} from {node}, but no combination of the clients' additions has that sum"
            )
        };
        if convergence.must_see(Time::ZERO, sent_at) && !(is_in_bounds && is_explained) {
            let expected = if min == max { min.to_string() } else { format!("between {min} and {max}") };
            let sentence = match is_in_bounds {
                true => fabricated(),
                false => format!("{client} read {sum} from {node}, but the counter should be {expected}"),
            };

            // Slow convergence explains only a sum that leaves additions out.
            let report_read =
                if is_explained { Convergence::report_miss } else { Convergence::report_wrong_read };
            report_read(convergence, Invariant::CounterAccuracy, sentence, report);
            report.concerns(&[client, node]);
        }

        if !is_explained {
            report.violation(Invariant::NoFabricatedValues, fabricated());
            report.concerns(&[client, node]);
        }
    }
}
