//! Computes a run's measures from its trace: typed access to a lab's facts, and the statistics that many labs report.
//!
//! A lab lists its measures with [`measures!`](crate::measures). Values are `f64`, and NaN means that the run has no data for
//! a measure.

use super::ResponseStats;
use crate::collections::ordered::SortedMap;
use crate::ids::ActorId;
use crate::protocol::Fact;
use crate::time::{Span, Time};
use crate::trace::timeline_data::{OperationOutcome, OperationRecord, RoleCategory, TimelineActorState};
use crate::trace::{EventKind, Trace};

/// Declares a lab's measures, each with its description, ID, unit and value.
///
/// The doc comment is the description that users see. The macro defines the struct `Measures`, with one field per measure,
/// and the function `measure(trace, end) -> Measures`.
///
/// ```
/// use sim::count_facts;
/// use sim::kit::ResponseStats;
/// # #[derive(Clone, Debug, serde::Serialize, sim::Fact)]
/// # enum Fact {
/// #     #[says("{me} loses the token")]
/// #     Lost,
/// # }
///
/// sim::measures! {
///     |trace, end|
///     let responses = ResponseStats::from_successes(trace, end);
///
///     /// The median latency of successful requests.
///     latency_p50 in "ms" = responses.latency_percentile_ms(50);
///     /// How often the token was lost.
///     lost = count_facts!(trace, Fact::Lost);
/// }
/// # assert_eq!(measure(&sim::Trace::default(), sim::Time::ZERO).lost, 0.0);
/// ```
#[macro_export]
macro_rules! measures {
    (
        |$trace:ident, $end:ident|
        $(let $binding:pat = $shared:expr;)*
        $($(#[$doc:meta])+ $id:ident $(in $unit:literal)? = $value:expr;)+
    ) => {
        /// The measures of one run.
        #[derive($crate::Measures)]
        pub struct Measures {
            $($(#[$doc])+ $(#[unit($unit)])? pub $id: f64,)+
        }

        /// Computes the measures of a run that ends at the given time.
        pub fn measure($trace: &$crate::Trace, $end: $crate::Time) -> Measures {
            $(let $binding = $shared;)*
            Measures { $($id: $value,)+ }
        }
    };
}

/// Counts the facts in a trace that match a pattern: `count_facts!(trace, Fact::Pays { times: 2.., .. })`.
#[macro_export]
macro_rules! count_facts {
    ($trace:expr, $pattern:pat $(if $guard:expr)?) => {
        $trace.count_facts(|fact| matches!(fact, $pattern $(if $guard)?))
    };
}

/// Collects a number from each fact that matches a pattern, as [`crate::kit::Samples`]:
/// `sample_facts!(trace, Fact::Cut { lost, .. } => *lost as f64).sum()`.
#[macro_export]
macro_rules! sample_facts {
    ($trace:expr, $pattern:pat => $value:expr) => {
        $trace.sample_facts(|fact| match fact {
            $pattern => Some($value),
            _ => None,
        })
    };
}

impl Trace {
    /// Iterates over the facts (events) that the protocol's actors reported, oldest first, each with its time and actor. `F` must
    /// be the lab's [`Fact`] type.
    pub fn facts_of_type<F: Fact>(&self) -> impl Iterator<Item = (Time, ActorId, &F)> {
        let stated = self.facts.typed_protocol_facts::<F>();
        debug_assert!(
            stated.is_some() || !self.facts.has_protocol_facts(),
            "the lab's facts have a different type"
        );
        (0..self.facts.len()).filter_map(move |index| {
            let (at, actor, index) = self.facts.locate_protocol_fact(index)?;
            Some((at, actor, stated?.get(index)?))
        })
    }

    /// Counts the facts (events that actors reported) for which `test` returns true. [`count_facts!`](crate::count_facts) takes a
    /// pattern instead of a function.
    pub fn count_facts<F: Fact>(&self, test: fn(&F) -> bool) -> f64 {
        self.facts_of_type().filter(|(.., fact)| test(fact)).count() as f64
    }

    /// Collects one number from each fact (an event that an actor reported) for which `value` returns `Some`.
    /// [`sample_facts!`](crate::sample_facts) takes a pattern instead of a function.
    pub fn sample_facts<F: Fact>(&self, value: fn(&F) -> Option<f64>) -> Samples {
        self.facts_of_type().filter_map(|(.., fact)| value(fact)).collect()
    }

    /// Counts the client operations for which `test` returns true. The count is an `f64`, so that it can be used directly as a
    /// metric.
    pub fn count_operations(&self, test: impl Fn(&OperationRecord) -> bool) -> f64 {
        self.timeline.operations.iter().filter(|operation| test(operation)).count() as f64
    }

    /// Counts the client operations with this outcome, such as those that failed or whose outcome is unknown.
    pub fn count_operations_with_outcome(&self, outcome: OperationOutcome) -> f64 {
        self.count_operations(|operation| operation.outcome == outcome)
    }

    /// Counts the messages of these kinds that were sent.
    pub fn count_messages(&self, kinds: &[&str]) -> f64 {
        let kind_of = |index: u16| self.timeline.kinds.get(usize::from(index));
        let sent = self.timeline.arrows.iter().filter_map(|arrow| kind_of(arrow.kind));
        sent.filter(|kind| kinds.contains(kind)).count() as f64
    }

    /// Counts the disk syncs that completed, on all nodes.
    pub fn count_syncs(&self) -> f64 {
        self.events.iter().filter(|event| event.kind == EventKind::DiskSynced).count() as f64
    }

    /// The longest period before `end` with no successful operation. Only operations for which `is_relevant` returns true are
    /// considered.
    pub fn longest_outage(&self, end: Time, is_relevant: fn(&OperationRecord) -> bool) -> Span {
        let successes =
            self.timeline.operations.iter().filter(|operation| operation.is_ok() && is_relevant(operation));
        let mut times: Vec<Time> = successes.filter_map(|operation| operation.completed).collect();
        times.extend([Time::ZERO, end]);
        times.sort_unstable();
        times.windows(2).map(|pair| pair[1].since(pair[0])).max().unwrap_or(Span::ZERO)
    }

    /// [`Self::longest_outage`], or `None` if no client attempted a relevant operation.
    pub fn observed_outage(&self, end: Time, is_relevant: fn(&OperationRecord) -> bool) -> Option<Span> {
        self.timeline.operations.iter().any(is_relevant).then(|| self.longest_outage(end, is_relevant))
    }

    /// The total time before `end` during which no node considered itself a leader.
    pub fn time_without_leader(&self, end: Time) -> Span {
        let mut tenures: Vec<(Time, Time)> = Vec::new();
        for lane in &self.timeline.lanes {
            for (index, band) in lane.bands.iter().enumerate() {
                let leads =
                    matches!(band.state, TimelineActorState::Role(role) if role.rank == RoleCategory::Leader);
                let until = lane.bands.get(index + 1).map_or(end, |next| next.from);
                if leads && band.from < end {
                    tenures.push((band.from, until.min(end)));
                }
            }
        }
        tenures.sort_unstable();
        let (mut covered, mut reached) = (0, Time::ZERO);
        for (from, until) in tenures {
            covered += until.since(from.max(reached)).0;
            reached = reached.max(until);
        }
        Span(end.0.saturating_sub(covered))
    }
}

impl OperationRecord {
    /// Whether the operation succeeded.
    pub fn is_ok(&self) -> bool {
        self.outcome == OperationOutcome::Ok
    }

    /// The time from the operation's invocation until the client got a response or gave up. `None` while the operation is in
    /// progress.
    pub fn latency(&self) -> Option<Span> {
        Some(self.completed?.since(self.invoked))
    }
}

impl ResponseStats {
    /// Collects statistics in which only operations with the outcome `Ok` count as successful. The run lasted until `end`.
    pub fn from_successes(trace: &Trace, end: Time) -> Self {
        Self::from_trace(trace, end, OperationRecord::is_ok)
    }

    /// Collects statistics in which every operation with a definite response counts as successful, even a rejected one. The run
    /// lasted until `end`.
    pub fn from_ok_or_failed_operations(trace: &Trace, end: Time) -> Self {
        Self::from_trace(trace, end, |operation| {
            matches!(operation.outcome, OperationOutcome::Ok | OperationOutcome::Failed)
        })
    }
}

/// Returns `part` as a percentage of `whole`. The result is NaN or infinite if `whole` is zero.
pub fn percent(part: f64, whole: f64) -> f64 {
    100.0 * part / whole
}

/// A list of numbers observed during a run, with summary statistics such as their mean and maximum.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Samples(Vec<f64>);

impl Samples {
    /// Adds an observation.
    pub fn push(&mut self, value: f64) {
        self.0.push(value);
    }

    /// The number of observations.
    pub fn count(&self) -> f64 {
        self.0.len() as f64
    }

    /// The sum of the observations, or zero if there are none.
    pub fn sum(&self) -> f64 {
        self.0.iter().fold(0.0, |sum, value| sum + value)
    }

    /// The mean of the observations, or NaN if there are none.
    pub fn mean(&self) -> f64 {
        self.sum() / self.count()
    }

    /// The smallest observation, or NaN if there are none.
    pub fn min(&self) -> f64 {
        self.0.iter().copied().fold(f64::NAN, f64::min)
    }

    /// The largest observation, or NaN if there are none.
    pub fn max(&self) -> f64 {
        self.0.iter().copied().fold(f64::NAN, f64::max)
    }

    /// The largest observation, or zero if none is positive. This suits counters that start at zero.
    pub fn max_or_zero(&self) -> f64 {
        self.max().max(0.0)
    }
}

impl FromIterator<f64> for Samples {
    fn from_iter<I: IntoIterator<Item = f64>>(values: I) -> Self {
        Self(values.into_iter().collect())
    }
}

/// Measures the durations of intervals, such as from a participant's vote to its commit. A key matches each interval's end to its
/// start, so several can be open at once.
#[derive(Clone, Debug)]
pub struct IntervalTracker<K> {
    open_since: SortedMap<K, Time>,
    closed_durations: Vec<Span>,
}

impl<K: Ord> Default for IntervalTracker<K> {
    fn default() -> Self {
        Self { open_since: SortedMap::new(), closed_durations: Vec::new() }
    }
}

impl<K: Ord> IntervalTracker<K> {
    /// Opens an interval, unless one is already open for this key.
    pub fn open(&mut self, key: K, at: Time) {
        self.open_since.entry(key).or_insert(at);
    }

    /// Closes the interval for this key, if one is open.
    pub fn close(&mut self, key: K, at: Time) {
        self.closed_durations.extend(self.open_since.remove(&key).map(|since| at.since(since)));
    }

    /// The length of each interval, in the order in which they closed. Those still open come last, and count until `end`.
    pub fn durations(&self, end: Time) -> impl Iterator<Item = Span> {
        self.closed_durations
            .iter()
            .copied()
            .chain(self.open_since.values().map(move |since| end.since(*since)))
    }

    /// The length of the longest interval in seconds, or NaN if there was none. Intervals that are still open count until `end`.
    pub fn longest_interval_seconds(&self, end: Time) -> f64 {
        self.durations(end).max().map_or(f64::NAN, Span::seconds)
    }

    /// The total length of all intervals in seconds. Intervals that are still open count until `end`.
    pub fn total_interval_seconds(&self, end: Time) -> f64 {
        Span(self.durations(end).map(|length| length.0).sum()).seconds()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::EventId;

    #[derive(Clone, Debug, serde::Serialize, crate::Fact)]
    enum Token {
        #[says("{me} holds the token for {millis} ms")]
        Held { millis: u32 },
        #[says("{me} loses the token")]
        Lost,
    }

    measures! {
        |trace, end|
        let held = sample_facts!(trace, Token::Held { millis } => f64::from(*millis));

        /// The mean time for which
        /// a node held the token.
        held in "ms" = held.mean();
        /// How often a node held it too long.
        overdue = count_facts!(trace, Token::Held { millis } if *millis > 20);
        /// The time without a leader.
        leaderless in "s" = trace.time_without_leader(end).seconds();
    }

    const N1: ActorId = ActorId::node(1);

    fn trace() -> Trace {
        let mut trace = Trace::default();
        trace.facts.push_protocol_fact(Time(1), EventId(1), N1, Token::Held { millis: 10 });
        trace.facts.push_kernel_fact(Time(2), EventId(2), N1, "crashed", "n1 crashes".into());
        trace.facts.push_protocol_fact(Time(3), EventId(3), N1, Token::Lost);
        trace.facts.push_protocol_fact(Time(4), EventId(4), N1, Token::Held { millis: 30 });
        trace
    }

    #[test]
    fn measures_are_described_and_computed_in_order() {
        let described: Vec<_> = Measures::ALL.iter().map(|measure| (measure.id, measure.unit)).collect();
        assert_eq!(described, [("held", "ms"), ("overdue", ""), ("leaderless", "s")]);
        assert_eq!(Measures::ALL[0].doc, "The mean time for which a node held the token.");
        assert_eq!(Vec::from(measure(&trace(), Time::millis(2_000))), [20.0, 1.0, 2.0]);
    }

    #[test]
    fn typed_facts_exclude_the_kernels_own() {
        let trace = trace();
        assert!(trace.facts_of_type::<Token>().map(|(at, ..)| at.0).eq([1, 3, 4]));
        let kinds =
            trace.facts.iter().map(|record| (record.is_crash(), record.downcast::<Token>().is_some()));
        assert!(kinds.eq([(false, true), (true, false), (false, true), (false, true)]));
    }

    #[test]
    fn an_empty_series_has_no_mean_or_extremes() {
        let none = Samples::default();
        assert!(none.mean().is_nan() && none.min().is_nan() && none.max().is_nan());
        assert_eq!((none.sum(), none.max_or_zero()), (0.0, 0.0));
    }

    #[test]
    fn an_interval_runs_from_its_first_opening_until_it_closes_or_the_run_ends() {
        let mut intervals = IntervalTracker::default();
        assert!(intervals.longest_interval_seconds(Time::MAX).is_nan());
        intervals.open('a', Time::millis(1_000));
        intervals.open('a', Time::millis(2_000));
        intervals.open('b', Time::millis(2_000));
        intervals.close('c', Time::millis(3_000));
        intervals.close('a', Time::millis(4_000));
        let end = Time::millis(10_000);
        assert_eq!(
            (intervals.longest_interval_seconds(end), intervals.total_interval_seconds(end)),
            (8.0, 11.0)
        );
    }
}
