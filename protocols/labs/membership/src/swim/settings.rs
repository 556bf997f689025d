//! The lab's settings and potholes, and the values derived from them.

use super::Invariant;
use sim::lab::relation::Relation;
use sim::{ActorId, ParameterValue, Parameters, Span};

/// The algorithm with which a member detects that another member has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum FailureDetector {
    /// Direct and indirect probes, followed by a suspicion timeout.
    Swim,
    /// Heartbeats with a fixed timeout.
    Timeout,
    /// Heartbeats with a φ accrual detector, whose timeout adapts to how regularly they arrive.
    Phi,
}

/// The settings of the failure detection lab, such as the cluster size, the detector, its timeouts and the injected bugs.
#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of members in the cluster.
    #[count(8, 2..=12, "members")]
    pub nodes: u16,
    /// The number of clients that send jobs to the members.
    #[count(1, 0..=12, "clients")]
    pub clients: u16,
    /// How members notice a failure. With “swim”, each member probes one other per period, directly and then
    /// indirectly. With “timeout”, each sends a heartbeat to every other. “phi” sends the same heartbeats, but adapts its timeout to
    /// how regularly they arrive.
    #[choice]
    pub detector: FailureDetector,
    /// How often a member probes another member or sends heartbeats.
    #[span(200ms, 20ms..=60s)]
    pub period: Span,
    /// How long a member waits for an ack before it probes indirectly. The run limits this to half a period.
    #[span(70ms, 1ms..=30s)]
    pub ping_timeout: Span,
    /// How many other members are asked to ping a member that has not answered a direct ping.
    #[count(3, 0..=8, "members")]
    pub indirect_probes: u64,
    /// How many periods a suspected member has to refute the suspicion if only one member suspects it.
    #[count(10, 1..=1_000, "periods")]
    #[unclamped]
    pub suspicion_max: u64,
    /// How many periods a suspected member has to refute the suspicion if four or more members suspect it.
    #[count(4, 1..=1_000, "periods")]
    pub suspicion_min: u64,
    /// With detector=timeout, how long a member waits for another's heartbeat before declaring it dead.
    #[span(1s, 20ms..=600s)]
    #[live]
    pub heartbeat_timeout: Span,
    /// With detector=phi, the value of φ at which a member is declared dead. At 1, about one verdict in 10 is wrong; at 2,
    /// one in 100; at 3, one in 1000. Lost heartbeats cause more false positives, because φ only models jitter.
    #[count(8, 1..=12, "")]
    pub phi_threshold: u64,
    /// With detector=phi, how many heartbeats may be lost or late before φ starts to rise. Akka's default is also three (3
    /// s, with one heartbeat per second).
    #[count(3, 0..=100, "periods")]
    #[once(&[(2, ParameterValue::Count(0))])]
    pub acceptable_pause: u64,
    /// A member writes to its disk before it answers a ping or sends a heartbeat, so a member whose disk hangs is declared dead.
    /// SWIM and memberlist do not do this.
    #[switch(off)]
    #[once(&[(2, ParameterValue::Switch(true))])]
    pub check_disk: bool,
    #[common(5ms)]
    pub latency_min: Span,
    #[common(20ms)]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(200ms)]
    pub think_time: Span,
    #[common(200ms)]
    pub timeout: Span,
    #[common(3s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// After a pause, a member catches up on the periods that it missed and mistakes its own pause for other members'
    /// silence.
    #[breaks("Suspect others after a local pause", Invariant::PauseAwareness)]
    pub suspect_after_pause: bool,
    /// Members never contact a member again once they have declared it dead, so the two sides of a partition never merge.
    #[breaks("Never reconnect to dead members", Invariant::EventualAccuracy)]
    pub no_reconnect: bool,
    /// A restarted member resets its incarnation number to 1 and does not refute reports that carry a higher number.
    #[breaks("Incarnation resets on restart", Invariant::EventualAccuracy)]
    pub reset_incarnation: bool,
    /// A member ignores the incarnation number of a member that it considers dead, so a stale “alive” message revives it.
    #[breaks("Stale gossip revives dead members", Invariant::MonotonicIncarnations)]
    pub stale_gossip_revives: bool,
    /// A ping reply is trusted as proof that the member can work even if its disk fails, but the reply never touches the disk
    /// (this overrides check_disk). Replying from memory is normal in SWIM; the bug is using it as a health check.
    #[breaks("Ping used as a health check", Invariant::NoGrayFailure)]
    pub ping_as_health_check: bool,
}

impl Settings {
    /// Reads the settings from `parameters`. If an injected bug that applies only to SWIM is turned on, the detector is set to
    /// SWIM, whichever one was chosen.
    pub fn of(parameters: &Parameters) -> Self {
        let mut settings = Self::read(parameters);
        let Potholes { reset_incarnation, stale_gossip_revives, ping_as_health_check, .. } =
            settings.potholes;
        if reset_incarnation || stale_gossip_revives || ping_as_health_check {
            settings.detector = FailureDetector::Swim;
        }
        settings
    }

    pub fn member_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (1..=self.nodes).map(ActorId::node)
    }

    /// The effective ping timeout, after which a member probes indirectly. It is at most half a period.
    pub fn effective_ping_timeout(&self) -> Span {
        self.ping_timeout.min(Span(self.period.0 / 2))
    }

    /// Returns how late a timer must fire for a member to conclude that it was itself paused or overloaded. This is a quarter of
    /// a protocol period. After such a delay, the member must not treat the silence of others as a failure.
    pub fn local_pause_threshold(&self) -> Span {
        Span(self.period.0 / 4)
    }

    /// The number of messages on which a member piggybacks each update: 3 × (floor(log₂ n) + 1) for n members (SWIM paper,
    /// section 4.1).
    pub fn gossip_retransmit_count(&self) -> u32 {
        3 * (self.nodes.ilog2() + 1)
    }

    /// The number of protocol periods after which a suspected member is declared dead. `confirmations` counts the members that
    /// suspect it besides the first. As in Lifeguard, the timeout falls from its maximum in proportion to log(confirmations + 1)
    /// / log 4, so it reaches its minimum at three confirmations.
    pub fn suspicion_timeout_periods(&self, confirmations: usize) -> u64 {
        const SUSPICION_REDUCTION_BPS: [u64; 4] = [0, 5_000, 7_925, 10_000];
        let min = self.suspicion_min.min(self.suspicion_max);
        self.suspicion_max
            - (self.suspicion_max - min) * SUSPICION_REDUCTION_BPS[confirmations.min(3)] / 10_000
    }

    /// Returns the maximum number of protocol periods that a running member needs to detect a crash. It allows two passes over
    /// the membership list, because the crashed member may be probed first in one and last in the next. It then adds the
    /// suspicion timeout and two more periods.
    pub fn max_detection_periods(&self) -> u64 {
        2 * u64::from(self.nodes) + self.suspicion_max + 2
    }

    /// An upper bound on the time for a message and its reply, including disk writes and processing.
    fn max_round_trip(&self) -> Span {
        self.latency_max * 2
            + self.sync_max * 2
            + self.processing_time * (4 * u64::from(self.nodes + self.clients))
    }

    /// Whether the timeouts are long enough that replies arrive in time when there are no faults.
    pub fn has_timeouts_above_round_trip(&self) -> bool {
        (self.detector != FailureDetector::Phi || self.phi_threshold >= 8)
            && self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> Vec<Relation> {
        let (once, ping) = (self.max_round_trip(), self.effective_ping_timeout());
        let mut relations = match self.detector {
            FailureDetector::Swim => vec![
                Relation::above("the ping timeout", ping, "a round trip", once),
                Relation::above(
                    "period",
                    self.period,
                    "the ping timeout plus two round trips",
                    ping + once * 2,
                ),
            ],
            FailureDetector::Timeout => vec![Relation::above(
                "heartbeat_timeout",
                self.heartbeat_timeout,
                "two periods plus a round trip",
                self.period * 2 + once,
            )],
            FailureDetector::Phi => {
                vec![Relation::above("period", self.period, "four round trips", once * 4)]
            }
        };
        relations.extend([
            Relation::above(
                "the shortest pause that a member notices",
                self.local_pause_threshold(),
                "a round trip",
                once,
            ),
            Relation::above("timeout", self.timeout, "a round trip", once),
            Relation::above("client_deadline", self.client_deadline, "3 × timeout", self.timeout * 3),
        ]);
        relations
    }

    /// An upper bound on the time after healing until all members consider each other alive. It allows for suspicions to
    /// expire, for a round of probes that ends in a reconnection attempt, and for the resulting gossip to spread.
    pub fn max_convergence_time(&self) -> Span {
        self.period * (self.suspicion_max + u64::from(self.nodes) + 6) + self.max_round_trip() * 2
    }

    /// An upper bound on the time for a client to get a response after all faults have healed.
    pub fn recovery_time_bound(&self) -> Span {
        self.timeout * 4 + self.think_time * 2 + self.max_round_trip() * 4 + Span::secs(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suspicions_run_out_as_lifeguard_says() {
        let mut parameters = Parameters::defaults(Settings::PARAMETERS);
        parameters.assign("suspicion_max=30").unwrap();
        parameters.assign("suspicion_min=2").unwrap();
        let settings = Settings::of(&parameters);
        // memberlist's own test, in whole seconds: 30, 16, 7.8, 2.
        assert_eq!(
            [0, 1, 2, 3, 9].map(|others| settings.suspicion_timeout_periods(others)),
            [30, 16, 8, 2, 2]
        );
    }
}
