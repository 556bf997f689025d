//! Checks the invariants incrementally during a run.
//!
//! Goodput is checked once the recovery time has passed since the last disturbance, which is a fault healing, a surge ending or a
//! cache being emptied. Only calls that started after that point count. The check runs under all settings; the lab's claims say
//! whether goodput is also guaranteed.

use super::{Actor, Fact, INITIAL_RETRIES_IN_BUDGET, Invariant, Node, OverloadLab, Settings, Tier};
use crate::outcome_window::SuccessRateWindow;
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use sim::protocol::MonitorEvent;

/// The fewest finished calls from which the monitor judges whether the success rate is too low.
const MIN_GOODPUT_SAMPLES: u32 = 20;

#[derive(Clone, Debug, Default)]
pub struct Monitor {
    front_end_queue_limit: u32,
    service_queue_limit: u32,
    goodput_recovery_time: Span,
    breaker_cooldown: Span,
    end_to_end_call_deadline: Span,
    /// The retries allowed per hundred calls.
    retry_budget_percent: u64,
    /// When each (caller, callee) circuit breaker opened, on the caller's clock.
    breaker_opened_at: SortedMap<(ActorId, ActorId), Time>,
    health: ClusterHealth,
    /// The time of the last disturbance that was not a fault: a surge starting or ending, or a cache being emptied.
    last_surge_or_flush_at: Time,
    /// The clients whose request rate is currently raised by a `surge` command.
    surging_clients: SortedSet<ActorId>,
    /// The outcomes of recent calls that started at least `goodput_recovery_time` after the last fault, surge or cache loss. The
    /// goodput invariant is checked on these.
    post_recovery_outcomes: SuccessRateWindow,
    /// The outcomes of the most recent calls, including those made during faults. They are used to notice that goodput has
    /// collapsed and then recovered.
    recent_outcomes_including_faults: SuccessRateWindow,
    has_goodput_collapsed: bool,
}

impl sim::Monitor<OverloadLab> for Monitor {
    fn new(settings: &Settings, _: &Parameters) -> Self {
        Self {
            front_end_queue_limit: Tier::FrontEnd.request_processing_config(settings).limit,
            service_queue_limit: Tier::Service.request_processing_config(settings).limit,
            goodput_recovery_time: settings.goodput_recovery_time(),
            breaker_cooldown: settings.breaker_open_time,
            end_to_end_call_deadline: settings.deadline,
            retry_budget_percent: settings.retry_budget,
            ..Self::default()
        }
    }

    fn observe(
        &mut self,
        at: Time,
        id: ActorId,
        happening: &MonitorEvent<'_, OverloadLab>,
        state: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        if self.health.observe(at, happening, report) {
            self.post_recovery_outcomes = SuccessRateWindow::default();
        }
        let MonitorEvent::Fact(fact) = happening else { return };
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::ResponseReceived { took } => self.on_call_ended(at, *took, true, report),
            Fact::GaveUp { took, .. } => self.on_call_ended(at, *took, false, report),
            Fact::Queue { waiting, held } if let Some(node) = state.and_then(Actor::node) => {
                self.check_queueing_limits(id, node, waiting + held, report);
            }
            Fact::Fetches { .. } => check_concurrent_store_reads(id, state, report),
            Fact::Retries { .. } | Fact::Hedges => self.check_retry_budget(id, state, report),
            Fact::ServedLate { whom } => {
                let sentence = format!("{id} served a request from {whom} after its deadline had passed");
                report.violation(Invariant::NoExpiredWork, sentence);
                report.concerns(&(id, whom));
            }
            Fact::Breaker { target, open } => self.on_breaker_change(id, *target, *open, report),
            Fact::CacheEmpty => {
                report.goal_reached_if(at > Time::ZERO, Invariant::CacheLosesContents);
                self.record_surge_or_cache_flush(at);
            }
            Fact::Surge { times } => {
                match times {
                    2.. => self.surging_clients.insert(id),
                    _ => self.surging_clients.remove(&id),
                };
                self.record_surge_or_cache_flush(at);
            }
            _ => {}
        }
    }

    fn looks_around(&self) -> bool {
        self.health.is_faulty()
    }
}

impl Monitor {
    /// Reports a violation if `backlog`, the number of requests waiting at node `id`, exceeds its queue limit, or if the request
    /// that it is serving was queued for longer than the client's deadline. The store is not checked.
    fn check_queueing_limits(&self, id: ActorId, node: &Node, backlog: u32, report: &mut MonitorReport) {
        let limit = match node.tier() {
            Tier::FrontEnd => self.front_end_queue_limit,
            Tier::Service => self.service_queue_limit,
            Tier::Store => return,
        };
        report.violation_if(backlog > limit, Invariant::BoundedQueues, || {
            format!("{backlog} requests are waiting at {id}, which is more than its queue limit")
        });
        report.concerns(&id);
        // No device waits longer than its deadline, whether or not the node was told of that deadline.
        let current = node.request_processor().served_sender_with_queueing_delay();
        if let Some((sender, waited)) = current.filter(|(_, waited)| *waited > self.end_to_end_call_deadline)
        {
            let waited = waited.rounded();
            let sentence = format!(
                "{id} served a request from {sender} that had been queued for {waited}, after the \
                 device had given up"
            );
            report.violation(Invariant::NoExpiredWork, sentence);
            report.concerns(&(id, sender));
        }
    }

    /// Reports a violation if the client or node `who` has made more retries than its budget allows: the initial allowance plus a
    /// percentage of the calls that it has started.
    fn check_retry_budget(&self, who: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
        let Some(caller) = state.map(Actor::outbound_calls) else { return };
        let retries = caller.retry_budget().retry_count();
        let allowed =
            INITIAL_RETRIES_IN_BUDGET + caller.started_call_count() * self.retry_budget_percent / 100;
        report.violation_if(retries > allowed, Invariant::RetryBudget, || {
            format!("{who} made {retries} retries, more than its retry budget allows")
        });
        report.concerns(&who);
    }

    fn on_breaker_change(&mut self, id: ActorId, target: ActorId, is_open: bool, report: &mut MonitorReport) {
        if is_open {
            self.breaker_opened_at.insert((id, target), report.actor_monotonic_time());
        } else if let Some(opened) = self.breaker_opened_at.remove(&(id, target)) {
            let (after, expected) = (report.actor_monotonic_time().since(opened), self.breaker_cooldown);
            report.violation_if(after < expected, Invariant::BreakerStaysOpen, || {
                let after = after.rounded();
                format!("{id}'s circuit breaker for {target} closed after only {after}, but should have stayed open for {expected}")
            });
            report.concerns(&(id, target));
        }
    }

    fn undisturbed_since(&self) -> Option<Time> {
        Some(self.health.healthy_since()?.max(self.last_surge_or_flush_at))
    }

    fn record_surge_or_cache_flush(&mut self, at: Time) {
        self.last_surge_or_flush_at = at;
        self.post_recovery_outcomes = SuccessRateWindow::default();
    }

    /// Records the outcome of a client's call that ended at `at` and took `latency`. Reports a violation if fewer than 80 % of
    /// recent calls succeed even though the system has had time to recover from the last fault, surge or cache loss.
    fn on_call_ended(&mut self, at: Time, latency: Span, is_success: bool, report: &mut MonitorReport) {
        let recent = &mut self.recent_outcomes_including_faults;
        recent.record(is_success);
        let is_below = |percent| recent.is_success_rate_below(percent, MIN_GOODPUT_SAMPLES);
        if is_below(25) {
            self.has_goodput_collapsed = true;
        } else if self.has_goodput_collapsed && !is_below(90) {
            self.has_goodput_collapsed = false;
            report.goal_reached(Invariant::GoodputCollapsesAndRecovers);
        }
        let Some(since) = self.undisturbed_since() else { return };
        if !self.surging_clients.is_empty() || since + self.goodput_recovery_time + latency > at {
            return;
        }
        self.post_recovery_outcomes.record(is_success);
        if self.post_recovery_outcomes.is_success_rate_below(80, MIN_GOODPUT_SAMPLES) {
            let (calls, ago) = (self.post_recovery_outcomes.describe_successes(), at.since(since).rounded());
            let sentence =
                format!("{calls} calls completed in time, although the last fault or surge ended {ago} ago");
            report.violation(Invariant::Goodput, sentence);
        }
    }
}

/// Reports a violation if the service `actor_id` has two store reads of the same key in flight, or more reads in flight than its
/// concurrency limit (bulkhead) allows.
fn check_concurrent_store_reads(actor_id: ActorId, state: Option<&Actor>, report: &mut MonitorReport) {
    let Some(node) = state.and_then(Actor::node).filter(|node| node.tier() == Tier::Service) else { return };
    let (calls, mut seen) = (node.outbound_calls(), SortedSet::new());
    if let Some(twice) = calls.open_call_keys().find(|key| !seen.insert(*key)) {
        let sentence = format!("{actor_id} has two store reads of {twice} in flight at once");
        report.violation(Invariant::RequestCoalescing, sentence);
        report.concerns(&(actor_id, twice));
    }
    let reads = calls.open_call_count();
    report.violation_if(reads > node.bulkhead_limit(), Invariant::Bulkhead, || {
        format!("{actor_id} has {reads} store reads in flight, more than its bulkhead allows")
    });
    report.concerns(&actor_id);
}
