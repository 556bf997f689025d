//! Checks the invariants incrementally from the facts that actors report.

use super::{Actor, Fact, FailureDetector, Invariant, Settings, Swim};
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use std::sync::Arc;

/// One member's belief about another, reconstructed from its facts.
#[derive(Clone, Copy, Debug, Default)]
struct TrackedPeerStatus {
    is_considered_dead: bool,
    /// The highest incarnation at which it has learned that the other member is dead.
    max_dead_incarnation: u64,
    /// The periods that it has run since the other member crashed or restarted, or since its last update about that member.
    periods_in_status: u64,
}

/// The monitor's record of one member.
#[derive(Clone, Debug, Default)]
struct MonitoredMember {
    is_up: bool,
    /// When its current protocol period began, on its own clock and in simulation time.
    period_start_local_and_true: Option<(Time, Time)>,
    peer_statuses: SortedMap<ActorId, TrackedPeerStatus>,
    /// Its unfinished jobs, by client and request number, with their arrival times.
    unfinished_jobs: SortedMap<(ActorId, u64), Time>,
    /// When its disk first made it drop a client's work, since the last fault was injected.
    first_job_dropped_at: Option<Time>,
    /// A member whose ping it has answered since then.
    pinger_acked_since_drop: Option<ActorId>,
}

#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Arc<Settings>,
    members: Arc<SortedMap<ActorId, MonitoredMember>>,
    health: ClusterHealth,
}

impl sim::Monitor<Swim> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let members = settings.member_ids().map(|member| (member, MonitoredMember::default())).collect();
        Self {
            settings: Arc::new(settings.clone()),
            members: Arc::new(members),
            health: ClusterHealth::default(),
        }
    }

    fn on_fact(
        &mut self,
        at: Time,
        actor: ActorId,
        fact: &Fact,
        _: Option<&Actor>,
        report: &mut MonitorReport,
    ) {
        Invariant::report_coverage(fact, report);
        match fact {
            Fact::Looks { .. } => return self.on_period_start(at, actor, report),

            Fact::Suspects { about: target, .. } => {
                self.check_accuser_not_paused(actor, format_args!("suspected {target}"), report)
            }
            Fact::Buries { about: target, .. } => {
                self.check_accuser_not_paused(actor, format_args!("declared {target} dead"), report);
                let up = self.members.get(target).is_some_and(|record| record.is_up);
                report.goal_reached(if up {
                    Invariant::WronglyDeclaredDeadObserved
                } else {
                    Invariant::CrashDetectionObserved
                });
            }
            Fact::Reaches { about: target, .. } => self.check_no_stuck_jobs(at, actor, *target, report),
            _ => {}
        }
        let members = Arc::make_mut(&mut self.members);
        let Some(record) = members.get_mut(&actor) else { return };
        match fact {
            // A period during which the member was paused does not count.
            Fact::Slept { .. } => {
                for belief in record.peer_statuses.values_mut() {
                    belief.periods_in_status = belief.periods_in_status.saturating_sub(1);
                }
            }
            Fact::Buries { about: target, number }
            | Fact::HearsDead { about: target, number }
            | Fact::HearsAgain { about: target, number } => {
                let belief = record.peer_statuses.entry(*target).or_default();
                *belief = TrackedPeerStatus {
                    is_considered_dead: true,
                    max_dead_incarnation: belief.max_dead_incarnation.max(*number),
                    periods_in_status: 0,
                };
            }
            Fact::HearsSuspect { about: target, number } => {
                let belief = record.peer_statuses.entry(*target).or_default();
                report.violation_if(*number <= belief.max_dead_incarnation, Invariant::NoRevivalByStaleGossip, || {
format!(
                        "{actor} changed {target} from dead to suspected at incarnation {number}, although it knew that \
                         {target} had been declared dead at incarnation {}",
                        belief.max_dead_incarnation
                    )
                });
                (belief.is_considered_dead, belief.periods_in_status) = (false, 0);
            }
            Fact::Returns { about: target, number } | Fact::Renews { about: target, number } => {
                let belief = record.peer_statuses.entry(*target).or_default();
                report.goal_reached_if(belief.is_considered_dead, Invariant::DeadMemberRevivalObserved);
                (belief.is_considered_dead, belief.periods_in_status) = (false, 0);
                let needs_higher = self.settings.detector == FailureDetector::Swim;
                if *number < belief.max_dead_incarnation
                    || (needs_higher && *number == belief.max_dead_incarnation)
                {
                    let sentence = format!(
                        "{actor} marked {target} alive at incarnation {number}, although it knew that {target} had been \
                         declared dead at incarnation {}",
                        belief.max_dead_incarnation
                    );
                    report.violation(Invariant::NoRevivalByStaleGossip, sentence);
                }
            }
            Fact::Takes { client, number } => {
                record.unfinished_jobs.entry((*client, *number)).or_insert(at);
            }
            Fact::Works { client, number } => {
                record.unfinished_jobs.remove(&(*client, *number));
            }
            Fact::DiskErrorOccurred if !record.unfinished_jobs.is_empty() => {
                record.unfinished_jobs.clear();
                record.first_job_dropped_at.get_or_insert(at);
                if let Some(asker) = record.pinger_acked_since_drop {
                    let sentence = format!(
                        "{actor} acknowledged {asker}'s ping, although its failing disk keeps losing clients' jobs"
                    );
                    report.violation(Invariant::AckImpliesNoStuckJobs, sentence);
                }
            }
            _ => {}
        }
    }

    fn on_start(&mut self, _: Time, actor: ActorId, _: Option<&Actor>, _: &mut MonitorReport) {
        self.reset_member(actor, true);
    }

    fn on_crash(&mut self, actor: ActorId) {
        self.reset_member(actor, false);
    }

    fn on_fault(&mut self) {
        self.health = ClusterHealth::FAULTY;
        // A disk may have recovered and failed again, so its next failure proves nothing about the time before.
        for record in Arc::make_mut(&mut self.members).values_mut() {
            (record.first_job_dropped_at, record.pinger_acked_since_drop) = (None, None);
        }
    }

    fn on_heal(&mut self, at: Time) {
        self.health = ClusterHealth::healed_at(at);
    }
}

impl Monitor {
    /// Resets a member that has started or crashed. It forgets its beliefs and must detect failures again, and the other
    /// members' deadlines for detecting it start over.
    fn reset_member(&mut self, member: ActorId, is_up: bool) {
        let members = Arc::make_mut(&mut self.members);
        if let Some(record) = members.get_mut(&member) {
            let others = self.settings.member_ids().filter(|other| *other != member);
            let peer_statuses = others.map(|other| (other, TrackedPeerStatus::default())).collect();
            *record = MonitoredMember { is_up, peer_statuses, ..MonitoredMember::default() };
        }
        for record in members.values_mut() {
            record.peer_statuses.entry(member).or_default().periods_in_status = 0;
        }
    }

    /// At the start of `observer`'s protocol period, checks that it has detected old crashes and corrected old false positives.
    fn on_period_start(&mut self, at: Time, observer: ActorId, report: &mut MonitorReport) {
        let has_settled = self
            .health
            .healthy_since()
            .is_some_and(|since| at > since + self.settings.max_convergence_time());
        let finding = self.settings.max_detection_periods();
        let members = Arc::make_mut(&mut self.members);
        let down: SortedSet<ActorId> =
            members.iter().filter(|(_, record)| !record.is_up).map(|(member, _)| *member).collect();
        let Some(record) = members.get_mut(&observer) else { return };
        record.period_start_local_and_true = Some((report.actor_monotonic_time(), at));
        for (target, belief) in record.peer_statuses.iter_mut() {
            belief.periods_in_status += 1;
            if down.contains(target) && !belief.is_considered_dead && belief.periods_in_status > finding {
                let sentence = format!(
                    "{target} crashed {} protocol periods ago, but {observer} still has not declared it dead",
                    belief.periods_in_status
                );
                report.violation(Invariant::CrashesEventuallyDetected, sentence);
            }
            if has_settled && belief.is_considered_dead && !down.contains(target) {
                let sentence = format!(
                    "{observer} still considers {target} dead long after all faults healed, although {target} is running"
                );
                report.violation(Invariant::HealthyMembersRejoin, sentence);
            }
        }
    }

    /// Checks that `member` was not paused before an accusation: its period must not have lasted much longer than usual.
    fn check_accuser_not_paused(
        &self,
        member: ActorId,
        accused_a_member: std::fmt::Arguments<'_>,
        report: &mut MonitorReport,
    ) {
        let Some((began, _)) =
            self.members.get(&member).and_then(|record| record.period_start_local_and_true)
        else {
            return;
        };
        let took = report.actor_monotonic_time().since(began);
        if took > self.settings.period + self.settings.max_timer_delay() {
            let took = took.rounded();
            let sentence = format!(
                "{member} {accused_a_member} right after its own pause; its last protocol period took {took}"
            );
            report.violation(Invariant::NoAccusationAfterOwnPause, sentence);
        }
    }

    /// Checks that `target`, which has acknowledged `member`'s ping, has no earlier job that is stuck.
    fn check_no_stuck_jobs(
        &mut self,
        at: Time,
        member: ActorId,
        target: ActorId,
        report: &mut MonitorReport,
    ) {
        let Some((_, asked)) =
            self.members.get(&member).and_then(|record| record.period_start_local_and_true)
        else {
            return;
        };
        let Some(record) = Arc::make_mut(&mut self.members).get_mut(&target) else { return };
        if record.first_job_dropped_at.is_some_and(|since| since < asked) {
            record.pinger_acked_since_drop = Some(member);
        }
        let is_stuck =
            |since: Time| since < asked && at.since(since) > self.settings.effective_ping_timeout() * 2;
        if let Some(((client, _), since)) = record.unfinished_jobs.iter().find(|(_, since)| is_stuck(**since))
        {
            let waits = at.since(*since);
            let sentence = format!(
                "{target} acknowledged {member}'s ping, although {client}'s job has been stuck there for {waits}"
            );
            report.violation(Invariant::AckImpliesNoStuckJobs, sentence);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Monitor as _;
    use sim::protocol::MonitorEvent;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const C1: ActorId = ActorId::client(1);

    /// The invariants that the monitor reports as violated after these events, each at a time in milliseconds.
    fn violations_after(happenings: &[(u64, ActorId, MonitorEvent<'_, Swim>)]) -> Vec<&'static str> {
        let parameters = Parameters::defaults(Settings::PARAMETERS);
        let settings = Settings::of(&parameters);
        let mut monitor = Monitor::new(&settings, &parameters);
        let mut broken = Vec::new();
        for who in settings.member_ids() {
            monitor.observe(Time::ZERO, who, &MonitorEvent::Started, None, &mut MonitorReport::default());
        }
        for (at, who, happening) in happenings {
            let mut report = MonitorReport::with_clocks(Time::millis(*at), None);
            monitor.observe(Time::millis(*at), *who, happening, None, &mut report);
            broken.extend(report.all_violations().map(|(place, _)| Invariant::ALL[place].name));
        }
        broken.dedup();
        broken
    }

    const LOOKS: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::Looks { alive: 8, phi: 0 });
    const SUSPECTS: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::Suspects { about: N2, number: 1 });
    const DIED: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::HearsDead { about: N2, number: 10 });

    #[test]
    fn a_paused_member_must_not_suspect_others() {
        assert!(violations_after(&[(0, N1, LOOKS), (200, N1, SUSPECTS)]).is_empty());
        assert_eq!(violations_after(&[(0, N1, LOOKS), (5_000, N1, SUSPECTS)]), ["evidence"]);
    }

    #[test]
    fn only_a_higher_incarnation_revives_a_member() {
        let returns = |fact| violations_after(&[(0, N1, DIED), (100, N1, MonitorEvent::Fact(fact))]);
        assert!(returns(&Fact::Returns { about: N2, number: 11 }).is_empty());
        assert_eq!(returns(&Fact::Returns { about: N2, number: 2 }), ["no-way-back"]);
        assert_eq!(returns(&Fact::Returns { about: N2, number: 10 }), ["no-way-back"]);
        assert_eq!(returns(&Fact::HearsSuspect { about: N2, number: 10 }), ["no-way-back"]);
    }

    #[test]
    fn crashes_are_detected_and_false_positives_are_corrected() {
        let looks = |from: u64| (0..60).map(move |period| (from + period * 200, N1, LOOKS));
        let down = || vec![(0, N2, MonitorEvent::Crashed)];
        assert_eq!(
            violations_after(&down().into_iter().chain(looks(0)).collect::<Vec<_>>()),
            ["the-dead-are-found"]
        );
        let found = [down(), vec![(100, N1, DIED)]].concat();
        assert!(violations_after(&found.into_iter().chain(looks(200)).collect::<Vec<_>>()).is_empty());
        // A member that starts while another is down must also detect that crash.
        let starts = vec![(0, N2, MonitorEvent::Crashed), (100, N1, MonitorEvent::Started)];
        let late = starts.into_iter().chain(looks(200)).collect::<Vec<_>>();
        assert_eq!(violations_after(&late), ["the-dead-are-found"]);
        let no_faults = [(0, N1, DIED)].into_iter().chain(looks(200)).collect::<Vec<_>>();
        assert_eq!(violations_after(&no_faults), ["the-living-return"]);
        let mended = vec![(0, N1, DIED), (100, N1, MonitorEvent::Healed)];
        assert_eq!(
            violations_after(&mended.into_iter().chain(looks(200)).collect::<Vec<_>>()),
            ["the-living-return"]
        );
    }

    #[test]
    fn an_ack_requires_earlier_jobs_to_be_finished() {
        let (takes, works) = (Fact::Takes { client: C1, number: 1 }, Fact::Works { client: C1, number: 1 });
        let reaches = Fact::Reaches { about: N2, helped: false };
        let (takes, works) = (MonitorEvent::Fact(&takes), MonitorEvent::Fact(&works));
        let reaches = MonitorEvent::Fact(&reaches);
        let hangs = [(0, N2, takes.clone()), (400, N1, LOOKS), (450, N1, reaches.clone())];
        assert_eq!(violations_after(&hangs), ["alive-means-working"]);
        assert!(
            violations_after(&[(0, N2, takes), (300, N2, works), (400, N1, LOOKS), (450, N1, reaches)])
                .is_empty()
        );
    }
}
