//! Checks the invariants incrementally from the facts that actors report.

use super::Invariant::{self, *};
use super::{Actor, Fact, FailureDetector, Settings, Swim};
use sim::kit::monitor::ClusterHealth;
use sim::prelude::*;
use std::fmt::Arguments;

/// What one member (the observer) believes about another (the peer). The monitor reconstructs this from the events that the
/// observer reports.
#[derive(Clone, Copy, Debug, Default)]
struct TrackedPeerStatus {
    is_considered_dead: bool,
    /// The highest incarnation at which the observing member has known the peer to be dead, or 0 if it never has.
    max_dead_incarnation: u64,
    /// How many protocol periods the observing member has started since the last news about the peer. The count restarts when the
    /// peer crashes or restarts, and when the observer changes its belief about the peer.
    periods_since_peer_status_change: u64,
}

/// The monitor's record of one member.
#[derive(Clone, Debug, Default)]
struct MonitoredMember {
    is_up: bool,
    /// When this member's current protocol period began: first on its own monotonic clock, then in simulation time.
    period_start_on_both_clocks: Option<(Time, Time)>,
    peer_statuses: SortedMap<ActorId, TrackedPeerStatus>,
    /// The client requests that this member has accepted but not finished. Maps `(client, request ID)` to the request's arrival
    /// time.
    unfinished_client_jobs: SortedMap<(ActorId, u64), Time>,
    /// When a disk error first made this member lose unfinished client requests. Any injected fault resets it to `None`, because
    /// the disk may have recovered in the meantime.
    dropping_client_jobs_since: Option<Time>,
    /// The member, if any, whose ping this member acknowledged although its disk was already failing (see
    /// `dropping_client_jobs_since`). If a disk error then loses another client request, the monitor reports that the ack hid a
    /// failing disk.
    pinger_acked_despite_disk_error: Option<ActorId>,
}

#[derive(Clone, Debug)]
pub struct Monitor {
    settings: Arc<Settings>,
    members: Arc<SortedMap<ActorId, MonitoredMember>>,
    health: ClusterHealth,
}

impl sim::Monitor<Swim> for Monitor {
    fn new(settings: &Settings, _parameters: &Parameters) -> Self {
        let members = Arc::new(settings.member_ids().map(|id| (id, MonitoredMember::default())).collect());
        Self { settings: Arc::new(settings.clone()), members, health: ClusterHealth::default() }
    }

    fn on_fact(&mut self, at: Time, id: ActorId, fact: &Fact, _: Option<&Actor>, report: &mut MonitorReport) {
        use Fact::*;
        Invariant::report_coverage(fact, report);
        match *fact {
            PeriodStarts { .. } => return self.on_period_start(at, id, report),
            Suspects { about, .. } => {
                self.check_no_accusation_after_pause(id, about, format_args!("suspected {about}"), report)
            }
            DeclaresDead { about, .. } => {
                self.check_no_accusation_after_pause(
                    id,
                    about,
                    format_args!("declared {about} dead"),
                    report,
                );
                let is_up = self.members.get(&about).is_some_and(|record| record.is_up);
                let goal = if is_up { FalsePositive } else { CrashDetected };
                report.goal_reached(goal);
            }
            AckReceived { about, .. } => self.check_no_stuck_client_jobs(at, id, about, report),
            _ => {}
        }
        let Some(record) = Arc::make_mut(&mut self.members).get_mut(&id) else { return };
        let jobs = &mut record.unfinished_client_jobs;
        match *fact {
            // A period during which the member was paused does not count.
            PauseDetected { .. } => {
                for belief in record.peer_statuses.values_mut() {
                    belief.periods_since_peer_status_change =
                        belief.periods_since_peer_status_change.saturating_sub(1);
                }
            }
            DeclaresDead { about, number } | HearsDead { about, number } | HearsAgain { about, number } => {
                let belief = record.peer_statuses.entry(about).or_default();
                (belief.is_considered_dead, belief.periods_since_peer_status_change) = (true, 0);
                belief.max_dead_incarnation = belief.max_dead_incarnation.max(number);
            }
            HearsSuspect { about, number } | Returns { about, number } | Renews { about, number } => {
                let belief = record.peer_statuses.entry(about).or_default();
                let (is_alive, died) = (!matches!(fact, HearsSuspect { .. }), belief.max_dead_incarnation);
                report.goal_reached_if(is_alive && belief.is_considered_dead, DeadMemberRejoins);
                (belief.is_considered_dead, belief.periods_since_peer_status_change) = (false, 0);
                let needs_higher = !is_alive || self.settings.detector == FailureDetector::Swim;
                let is_stale = number < died || (needs_higher && number == died);
                report.violation_if(is_stale, MonotonicIncarnations, || {
                    let (verb, status) = if is_alive { ("marked", "alive") } else { ("changed", "from dead to suspected") };
                    format!(
                        "{id} {verb} {about} {status} at incarnation {number}, although it knew that {about} had been \
                         declared dead at incarnation {died}"
                    )
                });
                report.concerns(&(id, fact, HearsDead { about, number: died }));
            }
            Takes { client, number } => _ = jobs.entry((client, number)).or_insert(at),
            Works { client, number } => _ = jobs.remove(&(client, number)),
            DiskFails if !jobs.is_empty() => {
                jobs.clear();
                record.dropping_client_jobs_since.get_or_insert(at);
                let Some(asker) = record.pinger_acked_despite_disk_error else { return };
                let sentence = format!(
                    "{id} acknowledged {asker}'s ping, although its failing disk keeps losing clients' jobs"
                );
                report.violation(NoGrayFailure, sentence);
                report.concerns(&(id, asker));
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
            (record.dropping_client_jobs_since, record.pinger_acked_despite_disk_error) = (None, None);
        }
    }

    fn on_heal(&mut self, at: Time) {
        self.health = ClusterHealth::healed_at(at);
    }
}

impl Monitor {
    /// Resets the monitor's record of a member that has just started (`is_up`) or crashed. The member has lost its beliefs and
    /// must detect failures again, and the other members' deadlines for detecting its crash start over.
    fn reset_member(&mut self, member: ActorId, is_up: bool) {
        let members = Arc::make_mut(&mut self.members);
        if let Some(record) = members.get_mut(&member) {
            let others = self.settings.member_ids().filter(|other| *other != member);
            let peer_statuses = others.map(|other| (other, TrackedPeerStatus::default())).collect();
            *record = MonitoredMember { is_up, peer_statuses, ..MonitoredMember::default() };
        }
        for record in members.values_mut() {
            record.peer_statuses.entry(member).or_default().periods_since_peer_status_change = 0;
        }
    }

    /// Checks `observer`'s beliefs at the start of its protocol period. It must have detected any crash within
    /// `max_detection_periods`. Once all faults have been healed for `max_convergence_time`, it must not consider a running
    /// member dead.
    fn on_period_start(&mut self, at: Time, observer: ActorId, report: &mut MonitorReport) {
        let healed_at = self.health.healthy_since();
        let has_settled = healed_at.is_some_and(|since| at > since + self.settings.max_convergence_time());
        let limit = self.settings.max_detection_periods();
        let members = Arc::make_mut(&mut self.members);
        let down: SortedSet<_> = members.iter().filter(|(_, it)| !it.is_up).map(|(id, _)| *id).collect();
        let Some(record) = members.get_mut(&observer) else { return };
        record.period_start_on_both_clocks = Some((report.actor_monotonic_time(), at));
        for (target, belief) in record.peer_statuses.iter_mut() {
            belief.periods_since_peer_status_change += 1;
            let (is_down, seems_dead) = (down.contains(target), belief.is_considered_dead);
            let periods = belief.periods_since_peer_status_change;
            report.violation_if(is_down && !seems_dead && periods > limit, Completeness, || {
                format!("{target} crashed {periods} protocol periods ago, but {observer} still has not declared it dead")
            });
            report.concerns(&(observer, target));
            report.violation_if(has_settled && seems_dead && !is_down, EventualAccuracy, || {
                format!("{observer} still considers {target} dead long after all faults healed, although {target} is running")
            });
            report.concerns(&(observer, target));
        }
    }

    /// When a member's current protocol period began, on its own clock and in simulation time.
    fn member_period_start_times(&self, member: ActorId) -> Option<(Time, Time)> {
        self.members.get(&member)?.period_start_on_both_clocks
    }

    /// Reports a violation if `member` blamed `accused` right after being paused itself, which shows as a protocol period
    /// that lasted much longer than usual. `accusation` describes the accusation for the report, as in "suspected n2".
    fn check_no_accusation_after_pause(
        &self,
        member: ActorId,
        accused: ActorId,
        accusation: Arguments<'_>,
        report: &mut MonitorReport,
    ) {
        let Some((began, _)) = self.member_period_start_times(member) else { return };
        let took = report.actor_monotonic_time().since(began);
        let was_paused = took > self.settings.period + self.settings.local_pause_threshold();
        report.violation_if(was_paused, PauseAwareness, || {
            let took = took.rounded();
            format!("{member} {accusation} right after its own pause; its last protocol period took {took}")
        });
        report.concerns(&(member, accused));
    }

    /// Reports a violation if `target` acknowledged member `id`'s ping while an earlier client request was stuck there. A request
    /// counts as stuck once it has waited for more than twice the ping timeout.
    fn check_no_stuck_client_jobs(
        &mut self,
        at: Time,
        id: ActorId,
        target: ActorId,
        report: &mut MonitorReport,
    ) {
        let Some((_, asked)) = self.member_period_start_times(id) else { return };
        let Some(record) = Arc::make_mut(&mut self.members).get_mut(&target) else { return };
        if record.dropping_client_jobs_since.is_some_and(|since| since < asked) {
            record.pinger_acked_despite_disk_error = Some(id);
        }
        let limit = self.settings.effective_ping_timeout() * 2;
        let is_stuck = |since: Time| since < asked && at.since(since) > limit;
        let stuck = record.unfinished_client_jobs.iter().find(|(_, since)| is_stuck(**since));
        let Some(((client, number), since)) = stuck else { return };
        let waits = at.since(*since).rounded();
        let sentence = format!(
            "{target} acknowledged {id}'s ping, although {client}'s job has been stuck there for {waits}"
        );
        report.violation(NoGrayFailure, sentence);
        report.concerns(&(target, id, Fact::Takes { client: *client, number: *number }));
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

    const LOOKS: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::PeriodStarts { alive: 8, phi: 0 });
    const SUSPECTS: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::Suspects { about: N2, number: 1 });
    const DIED: MonitorEvent<'_, Swim> = MonitorEvent::Fact(&Fact::HearsDead { about: N2, number: 10 });

    #[test]
    fn a_paused_member_must_not_suspect_others() {
        assert!(violations_after(&[(0, N1, LOOKS), (200, N1, SUSPECTS)]).is_empty());
        assert_eq!(violations_after(&[(0, N1, LOOKS), (5_000, N1, SUSPECTS)]), ["pause-awareness"]);
    }

    #[test]
    fn only_a_higher_incarnation_revives_a_member() {
        let returns = |fact| violations_after(&[(0, N1, DIED), (100, N1, MonitorEvent::Fact(fact))]);
        assert!(returns(&Fact::Returns { about: N2, number: 11 }).is_empty());
        assert_eq!(returns(&Fact::Returns { about: N2, number: 2 }), ["monotonic-incarnations"]);
        assert_eq!(returns(&Fact::Returns { about: N2, number: 10 }), ["monotonic-incarnations"]);
        assert_eq!(returns(&Fact::HearsSuspect { about: N2, number: 10 }), ["monotonic-incarnations"]);
    }

    #[test]
    fn crashes_are_detected_and_false_positives_are_corrected() {
        let looks = |from: u64| (0..60).map(move |period| (from + period * 200, N1, LOOKS));
        let down = || vec![(0, N2, MonitorEvent::Crashed)];
        assert_eq!(
            violations_after(&down().into_iter().chain(looks(0)).collect::<Vec<_>>()),
            ["completeness"]
        );
        let found = [down(), vec![(100, N1, DIED)]].concat();
        assert!(violations_after(&found.into_iter().chain(looks(200)).collect::<Vec<_>>()).is_empty());
        // A member that starts while another is down must also detect that crash.
        let starts = vec![(0, N2, MonitorEvent::Crashed), (100, N1, MonitorEvent::Started)];
        let late = starts.into_iter().chain(looks(200)).collect::<Vec<_>>();
        assert_eq!(violations_after(&late), ["completeness"]);
        let no_faults = [(0, N1, DIED)].into_iter().chain(looks(200)).collect::<Vec<_>>();
        assert_eq!(violations_after(&no_faults), ["eventual-accuracy"]);
        let mended = vec![(0, N1, DIED), (100, N1, MonitorEvent::Healed)];
        assert_eq!(
            violations_after(&mended.into_iter().chain(looks(200)).collect::<Vec<_>>()),
            ["eventual-accuracy"]
        );
    }

    #[test]
    fn an_ack_requires_earlier_jobs_to_be_finished() {
        let (takes, works) = (Fact::Takes { client: C1, number: 1 }, Fact::Works { client: C1, number: 1 });
        let reaches = Fact::AckReceived { about: N2, helped: false };
        let (takes, works) = (MonitorEvent::Fact(&takes), MonitorEvent::Fact(&works));
        let reaches = MonitorEvent::Fact(&reaches);
        let hangs = [(0, N2, takes.clone()), (400, N1, LOOKS), (450, N1, reaches.clone())];
        assert_eq!(violations_after(&hangs), ["no-gray-failure"]);
        assert!(
            violations_after(&[(0, N2, takes), (300, N2, works), (400, N1, LOOKS), (450, N1, reaches)])
                .is_empty()
        );
    }
}
