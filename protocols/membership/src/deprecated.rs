//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (swim) => { sim::renamed! {
        use Write => DiskRecord;
        use belief => member_status;
        use silence => heartbeat_detector;
        impl Timer {
            Period => ProtocolPeriod;
            Patience => PingTimeout;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (swim::fact) => { sim::renamed! { impl Fact { DiskFails => DiskErrorOccurred; GaveUp => ClientGaveUp; } } };
    (swim::heartbeat_detector) => { sim::renamed! {
        struct Heard => HeartbeatHistory;
        impl HeartbeatHistory {
            fn beat(&mut self, now: Time, settings: &Settings) => record_heartbeat;
            fn forgive(&mut self, now: Time) => reset_silence_timer;
            fn is_silent(&mut self, now: Time, settings: &Settings) -> bool => has_timed_out;
        }
    } };
    (swim::invariants) => { sim::renamed! {
        impl Invariant {
            Evidence => NoSuspicionFromOwnPause;
            NoWayBack => NoRevivalByStaleGossip;
            DeadFound => CrashesEventuallyDetected;
            LivingReturn => HealthyMembersRejoin;
            AliveWorks => AckImpliesNoStuckJobs;
            Found => SometimesCrashDetection;
            BuriedAlive => SometimesWronglyDeclaredDead;
            Returned => SometimesDeadMemberRevival;
            Refuted => SometimesSuspicionRefutation;
            Helped => SometimesIndirectAck;
            Slept => SometimesLocalPauseDetection;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (swim::member) => { sim::renamed! {
        impl Member {
            fn number(&self) -> u64 => incarnation;
            fn beliefs(&self) -> impl Iterator<Item = (ActorId, &MembershipEntry)> => membership;
            fn pinged(&self) -> Option<ActorId> => unacknowledged_probe_target;
            fn alive(&self, me: ActorId) -> Vec<ActorId> => live_members;
            fn phis(&self) -> impl Iterator<Item = (ActorId, u64)> => phi_by_member;
        }
    } };
    (swim::member_status) => { sim::renamed! {
        use Word => MemberStatus;
        struct News => MembershipUpdate;
        use Change => MembershipUpdateEffect;
        struct Belief => MembershipEntry;
        impl MembershipUpdateEffect {
            None => Ignored;
            Confirmed => SuspectedByAnotherMember;
            Changed => EntryChanged;
        }
        impl MembershipEntry {
            fn hear(&mut self, update: MembershipUpdate, period: u64) -> MembershipUpdateEffect => apply_update;
            fn news(&self, member: ActorId) -> MembershipUpdate => to_update;
            fn has_run_out(&self, period: u64, settings: &Settings) -> bool => has_suspicion_expired;
        }
    } };
    (swim::message) => { sim::renamed! { struct Probe => ProbeId; } };
    (swim::settings) => { sim::renamed! {
        use Detector => FailureDetector;
        impl FailureDetector { Timeout => FixedTimeout; Phi => PhiAccrual; }
        impl Settings {
            fn all(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => member_ids;
            fn wait(&self) -> Span => effective_ping_timeout;
            fn slack(&self) -> Span => local_pause_threshold;
            fn tellings(&self) -> u32 => gossip_retransmit_count;
            fn lasts(&self, confirmations: usize) -> u64 => suspicion_timeout_periods;
            fn finding(&self) -> u64 => max_detection_periods;
            fn is_timely(&self) -> bool => has_timeouts_above_round_trip;
            fn reunion(&self) -> Span => max_convergence_time;
            fn recovery(&self) -> Span => recovery_time_bound;
        }
    } };
}

pub(crate) use aliases;
