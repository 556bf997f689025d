//! Caller-side overload protection: a retry budget, and a circuit breaker or throttle for each callee.
//!
//! The budget follows Google's “Site Reliability Engineering”, chapter 21. It caps retries at a percentage of calls, so a layer
//! never adds more than that to the next layer's load. The adaptive throttle is from the same chapter. The circuit breaker is
//! Nygard's (“Release It!”, 2007): once open, it closes only when a trial call succeeds. Responses to requests sent before it
//! opened are ignored, because they say nothing about the callee's current health.

use super::{INITIAL_RETRIES_IN_BUDGET, OverloadGuardKind, Settings};
use sim::prelude::*;

/// The retry budget's capacity, as a number of calls. Each call earns a fraction of a retry, and the budget saves up at most what
/// this many calls earn. The capacity is never less than [`INITIAL_RETRIES_IN_BUDGET`] retries.
const MAX_CALLS_OF_RETRY_CREDIT: u64 = 20;

/// A token bucket that limits retries and hedged requests to a percentage of calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RetryBudget {
    /// The current balance, in hundredths of a retry.
    available_retry_hundredths: u64,
    /// The total retry allowance earned so far, in hundredths of a retry. It includes the initial balance, and credit that was
    /// discarded because the budget was full.
    total_earned_retry_hundredths: u64,
    retry_count: u64,
}

impl Default for RetryBudget {
    fn default() -> Self {
        let initial = INITIAL_RETRIES_IN_BUDGET * 100;
        Self { available_retry_hundredths: initial, total_earned_retry_hundredths: initial, retry_count: 0 }
    }
}

impl RetryBudget {
    /// Credits the fraction of a retry that one call earns, up to the bucket's capacity.
    pub fn earn_credit_for_call(&mut self, settings: &Settings) {
        let capacity =
            (INITIAL_RETRIES_IN_BUDGET * 100).max(settings.retry_budget * MAX_CALLS_OF_RETRY_CREDIT);
        self.available_retry_hundredths =
            (self.available_retry_hundredths + settings.retry_budget).min(capacity);
        self.total_earned_retry_hundredths += settings.retry_budget;
    }

    /// Spends one retry. Returns false if the budget is exhausted.
    pub fn try_spend_retry(&mut self, settings: &Settings) -> bool {
        if self.available_retry_hundredths < 100 && !settings.potholes.retry_without_budget {
            return false;
        }
        self.available_retry_hundredths = self.available_retry_hundredths.saturating_sub(100);
        self.retry_count += 1;
        true
    }

    /// Returns one retry to the budget, for a retry or hedged request that was paid for but could not be sent to any callee.
    pub fn refund_retry(&mut self) {
        self.available_retry_hundredths += 100;
        self.retry_count = self.retry_count.saturating_sub(1);
    }

    /// Describes the budget just after a retry or hedged request, as a clause of that rule's explanation.
    pub(super) fn explain_spending(&self, was_exhausted: bool) -> String {
        if was_exhausted {
            let earlier = self.retry_count.saturating_sub(1);
            format!("although its retry budget is exhausted after {earlier} retries or hedges")
        } else {
            format!("which leaves {} in its retry budget", self.retries_left())
        }
    }

    /// The number of whole retries currently available.
    pub fn retries_left(&self) -> u64 {
        self.available_retry_hundredths / 100
    }

    /// The number of retries and hedged requests made.
    pub fn retry_count(&self) -> u64 {
        self.retry_count
    }

    /// Returns true if the number of retries made is no more than the total that the budget has earned.
    pub fn is_within_budget(&self) -> bool {
        self.retry_count * 100 <= self.total_earned_retry_hundredths
    }
}

/// The state of a circuit breaker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub enum BreakerState {
    /// Calls are allowed.
    #[default]
    Closed,
    /// Calls are blocked until the given time.
    Open(Time),
    /// The breaker is half-open: it has let one trial call through to test the callee, and blocks other calls until the given
    /// time.
    Probing(Time),
}

impl BreakerState {
    pub fn label(self) -> &'static str {
        match self {
            BreakerState::Closed => "closed",
            BreakerState::Open(_) => "open",
            BreakerState::Probing(_) => "half-open",
        }
    }
}

/// The number of recent attempts over which a circuit breaker measures the failure rate.
const BREAKER_WINDOW_LEN: u32 = 20;
/// The fewest attempts that a circuit breaker must have recorded before it may open.
const BREAKER_MIN_OUTCOMES: u32 = 8;
/// The adaptive throttle starts to block attempts when the number of requests exceeds this multiple of the number accepted. This
/// is K in chapter 21 of “Site Reliability Engineering”.
const THROTTLE_MAX_REQUESTS_PER_ACCEPT: u64 = 2;
/// The request count above which the adaptive throttle halves its counts of requests made and requests accepted. Halving makes
/// old outcomes matter less.
const THROTTLE_REQUESTS_BEFORE_HALVING: u64 = 40;

/// The circuit breaker or adaptive throttle for one callee.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct CalleeOverloadGuard {
    breaker_state: BreakerState,
    /// A counter that increases whenever the circuit breaker changes state. Each attempt remembers its value, so that the breaker
    /// can ignore the outcomes of attempts sent before the last change.
    breaker_generation: u32,
    /// The circuit breaker's sliding window: one bit per recent attempt, newest in the lowest bit, set if the attempt failed.
    recent_failure_bitmap: u32,
    recent_outcome_count: u32,
    throttle_request_count: u64,
    throttle_callee_accepted_count: u64,
}

/// Whether recording an attempt's success or failure opened a circuit breaker, closed it or did neither.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BreakerTransition {
    Unchanged,
    Opened,
    Closed,
}

impl CalleeOverloadGuard {
    pub fn breaker_state(&self) -> BreakerState {
        self.breaker_state
    }

    /// Returns the probability, from 0 to 10,000 (100 %), that the adaptive throttle blocks the next attempt. It is max(0,
    /// (requests - K × accepts) / (requests + 1)), where K is `THROTTLE_MAX_REQUESTS_PER_ACCEPT`.
    pub fn throttle_basis_points(&self) -> u32 {
        let (requests, accepts) = (self.throttle_request_count, self.throttle_callee_accepted_count);
        let over = requests.saturating_sub(THROTTLE_MAX_REQUESTS_PER_ACCEPT * accepts);
        u32::try_from(over * 10_000 / (requests + 1)).unwrap_or(10_000)
    }

    /// Decides whether an attempt may be sent now. Returns `None` if it is blocked. Otherwise
    /// returns the circuit breaker's generation (a count of its state changes), which the caller must pass to
    /// [`CalleeOverloadGuard::record_outcome`].
    pub fn try_admit(&mut self, now: Time, settings: &Settings, rng: &mut KeyedRng) -> Option<u32> {
        let is_admitted = match settings.effective_overload_guard() {
            OverloadGuardKind::Off => true,
            OverloadGuardKind::Throttle => {
                let refused = rng.chance_in_basis_points(self.throttle_basis_points());
                if refused {
                    self.count_finished_request(settings);
                }
                !refused
            }
            OverloadGuardKind::Breaker => match self.breaker_state {
                BreakerState::Closed => true,
                BreakerState::Open(until) | BreakerState::Probing(until) if now < until => false,
                _ => {
                    self.set_breaker_state(BreakerState::Probing(now + settings.breaker_open_time));
                    true
                }
            },
        };
        is_admitted.then_some(self.breaker_generation)
    }

    /// Counts a request that was answered, timed out or was blocked, for the adaptive throttle. A request in flight does not
    /// count yet, because it would look like a rejection.
    pub(super) fn count_finished_request(&mut self, settings: &Settings) {
        if settings.effective_overload_guard() != OverloadGuardKind::Throttle {
            return;
        }
        self.throttle_request_count += 1;
        if self.throttle_request_count > THROTTLE_REQUESTS_BEFORE_HALVING {
            self.throttle_request_count /= 2;
            self.throttle_callee_accepted_count /= 2;
        }
    }

    /// Returns the values that `recent_failure_bitmap` and `recent_outcome_count` would have after recording one more attempt,
    /// without changing them.
    fn breaker_window_after_outcome(&self, is_success: bool) -> (u32, u32) {
        let bitmap = self.recent_failure_bitmap << 1 | u32::from(!is_success);
        (bitmap & ((1 << BREAKER_WINDOW_LEN) - 1), (self.recent_outcome_count + 1).min(BREAKER_WINDOW_LEN))
    }

    /// Returns a phrase for the user that says why the circuit breaker for `target` opened or closed. `self` must be in its state
    /// from before the call to [`CalleeOverloadGuard::record_outcome`] that caused the change. Pass the same generation and
    /// success flag as in that call.
    pub(super) fn explain_breaker_change(
        &self,
        target: ActorId,
        admitted_generation: Option<u32>,
        is_success: bool,
    ) -> String {
        let is_trial = admitted_generation == Some(self.breaker_generation);
        let (verb, reason) = match (self.breaker_state, is_success) {
            (BreakerState::Closed, _) => {
                let (failures, count) = self.breaker_window_after_outcome(is_success);
                let note = match is_success {
                    true => " (the latest succeeded, and gave the breaker enough outcomes to judge)",
                    false => "",
                };
                ("opens", format!("{} of the last {count} attempts failed{note}", failures.count_ones()))
            }
            (_, false) => ("reopens", "an attempt failed while it was half-open".to_owned()),
            _ if is_trial => ("closes", "its trial call succeeded".to_owned()),
            (BreakerState::Open(_), _) => {
                ("closes", "an attempt that it sent before the breaker opened has now succeeded".to_owned())
            }
            _ => ("closes", "a late response to an earlier request arrived".to_owned()),
        };
        format!("{verb} its circuit breaker for {target}, because {reason}")
    }

    fn set_breaker_state(&mut self, state: BreakerState) {
        self.breaker_state = state;
        self.breaker_generation = self.breaker_generation.wrapping_add(1);
        (self.recent_failure_bitmap, self.recent_outcome_count) = (0, 0);
    }

    /// Records whether an attempt succeeded, and returns whether that opened or closed the circuit breaker. `generation` is the
    /// value that [`CalleeOverloadGuard::try_admit`] returned for the attempt, which lets the breaker ignore attempts sent before
    /// its last change of state. It is `None` for a late response to an attempt that was already counted as failed.
    pub fn record_outcome(
        &mut self,
        generation: Option<u32>,
        is_success: bool,
        now: Time,
        settings: &Settings,
    ) -> BreakerTransition {
        self.throttle_callee_accepted_count += u64::from(is_success);
        if generation.is_some() {
            self.count_finished_request(settings);
        }
        if settings.effective_overload_guard() != OverloadGuardKind::Breaker {
            self.breaker_state = BreakerState::Closed;
            return BreakerTransition::Unchanged;
        }
        if generation != Some(self.breaker_generation) && !settings.potholes.late_response_closes {
            return BreakerTransition::Unchanged;
        }
        let open = BreakerState::Open(now + settings.breaker_open_time);
        let (state, transition) = match (self.breaker_state, is_success) {
            (BreakerState::Closed, _) => {
                let (failures, count) = self.breaker_window_after_outcome(is_success);
                (self.recent_failure_bitmap, self.recent_outcome_count) = (failures, count);
                if count < BREAKER_MIN_OUTCOMES || failures.count_ones() * 2 < count {
                    return BreakerTransition::Unchanged;
                }
                (open, BreakerTransition::Opened)
            }
            (_, true) => (BreakerState::Closed, BreakerTransition::Closed),
            (BreakerState::Probing(_), false) => (open, BreakerTransition::Unchanged),
            (BreakerState::Open(_), false) => return BreakerTransition::Unchanged,
        };
        self.set_breaker_state(state);
        transition
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;
    use sim::environment::random::RandomPurpose;

    fn settings(set: &[&str]) -> Settings {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
        Settings::read(&parameters)
    }

    fn at(millis: u64) -> Time {
        Time::millis(millis)
    }

    #[test]
    fn each_call_earns_a_tenth_of_a_retry() {
        let settings = settings(&[]);
        let mut budget = RetryBudget::default();
        let saved = (0..10).filter(|_| budget.try_spend_retry(&settings)).count() as u64;
        assert_eq!((saved, budget.retries_left()), (INITIAL_RETRIES_IN_BUDGET, 0));
        let spent = (0..1_000).filter(|_| {
            budget.earn_credit_for_call(&settings);
            budget.try_spend_retry(&settings)
        });
        assert_eq!(spent.count(), 100);
        assert!(budget.is_within_budget());
    }

    #[test]
    fn overspending_the_budget_is_detected() {
        let settings = settings(&["retry_without_budget=on"]);
        let mut budget = RetryBudget::default();
        assert!((0..10).all(|_| budget.try_spend_retry(&settings)));
        assert!(!budget.is_within_budget());
    }

    #[test]
    fn a_breaker_opens_probes_and_closes() {
        let settings = settings(&["breaker_open_time=500ms"]);
        let mut draw = KeyedRng::new(1, RandomPurpose::ProtocolChoice, 0, 0, 0);
        let mut gate = CalleeOverloadGuard::default();
        let before = gate.try_admit(at(0), &settings, &mut draw);
        let turns: Vec<BreakerTransition> =
            (0..BREAKER_MIN_OUTCOMES).map(|_| gate.record_outcome(before, false, at(0), &settings)).collect();
        assert_eq!(turns.iter().filter(|turn| **turn == BreakerTransition::Opened).count(), 1);
        assert_eq!(turns.last(), Some(&BreakerTransition::Opened));
        assert_eq!(gate.try_admit(at(499), &settings, &mut draw), None);
        let first = gate.try_admit(at(500), &settings, &mut draw);
        assert!(first.is_some(), "one goes through");
        assert_eq!(gate.try_admit(at(501), &settings, &mut draw), None, "and no second one");
        assert_eq!(gate.record_outcome(first, false, at(600), &settings), BreakerTransition::Unchanged);
        assert_eq!(gate.try_admit(at(1_000), &settings, &mut draw), None, "it failed: open again");
        let second = gate.try_admit(at(1_100), &settings, &mut draw);
        assert_eq!(gate.record_outcome(second, true, at(1_200), &settings), BreakerTransition::Closed);
        assert!(gate.try_admit(at(1_200), &settings, &mut draw).is_some());
    }

    /// Neither a response to a request sent before the breaker opened nor a response after its timeout closes the breaker.
    #[test]
    fn an_open_breaker_ignores_late_responses() {
        let closed_by = |set: &[&str], generation: fn(Option<u32>) -> Option<u32>, now: u64| {
            let settings = settings(set);
            let mut draw = KeyedRng::new(1, RandomPurpose::ProtocolChoice, 0, 0, 0);
            let mut gate = CalleeOverloadGuard::default();
            let before = gate.try_admit(at(0), &settings, &mut draw);
            (0..BREAKER_MIN_OUTCOMES).for_each(|_| _ = gate.record_outcome(before, false, at(0), &settings));
            if now >= 500 {
                assert!(gate.try_admit(at(now), &settings, &mut draw).is_some());
            }
            gate.record_outcome(generation(before), true, at(now), &settings) == BreakerTransition::Closed
        };
        for now in [100, 600] {
            assert!(!closed_by(&[], |before| before, now));
            assert!(!closed_by(&[], |_| None, now));
            assert!(closed_by(&["late_response_closes=on"], |before| before, now));
        }
    }

    #[test]
    fn a_breaker_stays_closed_if_under_half_fail() {
        let settings = settings(&[]);
        let mut gate = CalleeOverloadGuard::default();
        for one in 0..40 {
            assert_eq!(
                gate.record_outcome(Some(0), one % 3 > 0, at(0), &settings),
                BreakerTransition::Unchanged,
                "one of three fails"
            );
        }
    }

    /// With K = 2, throttling begins when more than half of the requests fail.
    #[test]
    fn throttling_begins_when_more_than_half_fail() {
        let gate = |throttle_request_count, throttle_callee_accepted_count| CalleeOverloadGuard {
            throttle_request_count,
            throttle_callee_accepted_count,
            ..CalleeOverloadGuard::default()
        };
        assert_eq!(gate(30, 30).throttle_basis_points(), 0);
        assert_eq!(gate(30, 15).throttle_basis_points(), 0);
        assert_eq!(gate(30, 14).throttle_basis_points(), 2 * 10_000 / 31);
        assert_eq!(gate(30, 0).throttle_basis_points(), 30 * 10_000 / 31);
    }
}
