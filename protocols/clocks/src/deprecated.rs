//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (board) => { sim::renamed! {
        use Board => MessageBoard;
        use log => durable;
        use master => time_server;
        use tenure => lease;
        impl Timer {
            Poll => PollTimeServer;
            Release => CommitWaitEnd;
            Ask => RequestLease;
            Lapse => LeaseExpiry;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (board::client) => { sim::renamed! {
        impl BoardClient { fn told(&self) -> Option<&MaxSeenTimestamps> => seen_timestamps; }
    } };
    (board::durable) => { sim::renamed! {
        use Entry => LogEntry;
        struct Request => PostRequestOutcome;
        struct Log => DurableState;
        impl PostRequestOutcome { fn taken(post: &Arc<Post>) -> Self => accepted; }
    } };
    (board::fact) => { sim::renamed! {
        impl ClockCorrection { Stands => FrozenUntilCaughtUp; Back => SteppedBackwards; }
        impl Fact { Keeps => TimeServerStarted; }
    } };
    (board::invariants) => { sim::renamed! {
        impl Invariant {
            Causal => CausalOrderRespected;
            Lamport => LamportClockRespectsCausality;
            Vector => VectorClockMatchesCausalPast;
            Hybrid => HybridClockRespectsCausality;
            Bounded => HybridClockLeadIsBounded;
            NeverBack => WallClockMonotonic;
            Interval => TrueTimeBoundsRealTime;
            External => ExternalConsistency;
            OneHolder => AtMostOneLeaseholder;
            Inverted => SometimesWallClockInversion;
            Spurious => SometimesLamportOrdersConcurrentPosts;
            Neither => SometimesConcurrentPosts;
            Counts => SometimesHybridCounterIncrements;
            Missed => SometimesHybridRealTimeInversion;
            Apart => SometimesDisjointTrueTimeIntervals;
            Overlap => SometimesTrueTimeOverlap;
            Refused => SometimesFutureTimestampRejected;
            Declined => SometimesClientPostRejected;
            Carried => SometimesRelayedTimestamp;
            Slewed => SometimesClockSlew;
            Stepped => SometimesClockStep;
            Stands => SometimesFrozenClock;
            Changes => SometimesLeaseholderChange;
            RunsOut => SometimesLeaseExpiry;
            Survives => SometimesPostRecovery;
            Lost => SometimesUnsyncedPostLoss;
            Known => SometimesDuplicateRequest;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (board::lease) => { sim::renamed! {
        struct Held => HeldLease;
        struct Tenure => LeaseState;
        impl LeaseState {
            fn held(&self) -> Option<&HeldLease> => held_lease;
            fn hint(&self) -> Option<ActorId> => known_leaseholder;
            fn valid(&self, wall: Time, context: &Context<'_>) -> Option<u64> => unexpired_lease_epoch;
            fn ask(&mut self, context: &mut Context<'_>) => request_lease;
            fn on_lease(&mut self, request_number: u64, epoch: u64, until_wall: Time, context: &mut Context<'_>) => on_lease_granted;
            fn on_taken(&mut self, holder: ActorId) => on_lease_refused;
            fn lapse(&mut self, wall: Time, context: &mut Context<'_>) => on_expiry_timer;
        }
    } };
    (board::message) => { sim::renamed! {
        use Ask => ClientRequest;
        use Answer => Response;
        impl Response { TooFarAhead => TimestampTooFarAhead; }
    } };
    (board::post) => { sim::renamed! {
        struct Stamps => Timestamps;
        struct Told => MaxSeenTimestamps;
        use Order => PostSortOrder;
        struct Key => SortKey;
        const SHELF: usize => POST_BUFFER_CAPACITY;
        struct Shelf => PostBuffer;
        impl MaxSeenTimestamps {
            fn of(stamps: &Timestamps) -> Self => from_timestamps;
            fn hear(&mut self, stamps: &Timestamps) => merge;
        }
        impl PostSortOrder {
            Hybrid => HybridTimestamp;
            Lamport => LamportTimestamp;
            Commit => CommitTimestamp;
            Wall => WallClockTime;
        }
        impl PostBuffer {
            fn last(&self) -> u32 => last_post_number;
            fn first(&self) -> u32 => oldest_buffered_post_number;
            fn after(&self, number: u32) -> impl Iterator<Item = &Arc<Post>> => posts_after;
        }
    } };
    (board::server) => { sim::renamed! {
        struct Pending => UnpublishedPost;
        impl Server {
            fn clocks(&self) -> (LamportClock, &VectorClock, HybridClock) => logical_clocks;
            fn clock(&self) -> &CorrectedWallClock => wall_clock;
            fn shelves(&self) -> &[PostBuffer] => posts_by_origin;
            fn pending(&self) -> impl Iterator<Item = &UnpublishedPost> => unpublished_posts;
            fn stamped(&self) -> u32 => last_own_post_number;
            fn tenure(&self) -> &LeaseState => lease_state;
            fn pinned(&self) -> Option<&(u64, Arc<str>)> => last_pinned_post;
            fn newest(&self, settings: &Settings) -> Option<&Arc<Post>> => last_post_in_sort_order;
        }
    } };
    (board::settings) => { sim::renamed! {
        use Adjust => ClockCorrectionPolicy;
        use Order => PostSortOrder;
        impl Settings {
            const MASTER: ActorId => TIME_SERVER;
            fn boards(&self) -> impl DoubleEndedIterator<Item = ActorId> + Clone => server_ids;
            fn server(index: u16) -> ActorId => server_id;
            fn place(node: ActorId) -> u16 => server_index;
            fn keeps_board(&self, node: ActorId) -> bool => is_board_server;
            fn crystal(&self, actor: ActorId, draw: &mut KeyedRng) -> InherentClockError => random_clock_error;
            fn key(&self, post: &Post) -> SortKey => sort_key;
            fn key_by(order: PostSortOrder, post: &Post) -> SortKey => sort_key_for_order;
            fn is_patient(&self) -> bool => timeouts_allow_progress;
            fn recovery(&self) -> Span => recovery_time_bound;
        }
    } };
    (board::time_server) => { sim::renamed! {
        struct Grant => LeaseGrant;
        struct Master => TimeServer;
        impl TimeServer { fn granted(&self) -> Option<&LeaseGrant> => latest_lease_grant; }
    } };
    (lock) => { sim::renamed! {
        use Locking => DistributedLock;
        use list => shopping_list;
        use voter => redlock;
        impl Timer {
            Expire => ServiceLeaseExpiry;
            Edit => EditFinished;
            Lease => ClientLeaseExpiry;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (lock::client) => { sim::renamed! {
        struct Wish => ListOperation;
        use Step => ClientPhase;
        struct Holder => LockClient;
        impl ClientPhase {
            Resting => Idle;
            Asking => AcquiringLock;
            Reading => ReadingList;
            Changing => EditingList;
            Writing => WritingList;
        }
    } };
    (lock::fact) => { sim::renamed! { impl Fact { GaveBack => LockReleased; RanOut => LeaseExpiryNoticed; } } };
    (lock::invariants) => { sim::renamed! {
        impl Invariant {
            NewestWins => StaleHolderAlwaysFenced;
            GrantsLive => NoExpiredLeaseGranted;
            HolderFrees => OnlyHolderReleases;
            LeaseLasts => MutualExclusion;
            WithinToken => TokenPermissionsEnforced;
            TwoBelieve => SometimesOverlappingHolders;
            TurnedAway => SometimesStaleTokenRejection;
            RanOut => SometimesLeaseExpiry;
            Waits => SometimesClientQueuesForLock;
            Forgotten => SometimesQueuedClientDropped;
            Known => SometimesDuplicateWriteDetected;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (lock::message) => { sim::renamed! {
        use Pass => LockCredential;
        use Ask => StoreRequest;
        use Refusal => RejectionReason;
        use Answer => StoreResponse;
        impl LockCredential { fn lock(&self) -> u64 => fencing_token; }
        impl RejectionReason { Forged => ForgedToken; ReadOnly => ReadOnlyToken; }
    } };
    (lock::redlock) => { sim::renamed! {
        struct Key => RedlockGrant;
        struct Voter => RedlockNode;
        impl RedlockNode { fn key(&self) -> Option<&RedlockGrant> => held_lock; }
    } };
    (lock::service) => { sim::renamed! {
        struct Given => LockGrant;
        struct Service => LockService;
        fn clock(context: &Context<'_>) -> Time => read_lease_clock;
        impl LockService {
            fn given(&self) -> Option<&LockGrant> => current_grant;
            fn shut(&self) -> Time => grants_blocked_until;
            fn waiting(&self) -> impl Iterator<Item = ActorId> => queued_clients;
        }
    } };
    (lock::settings) => { sim::renamed! {
        use Locks => LockAlgorithm;
        use Checks => StoreTokenCheck;
        impl LockAlgorithm { Service => LockService; }
        impl StoreTokenCheck { Numbers => FencingToken; Token => SignedToken; Blind => Unchecked; }
        impl Settings {
            const STORE: ActorId => STORE_NODE;
            fn lockers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => lock_nodes;
            fn needed(&self) -> usize => lock_quorum_size;
            fn guest(&self) -> Option<ActorId> => read_only_client;
            fn believed(&self) -> Span => client_lease_duration;
            fn way(&self) -> Span => max_store_request_delay;
            fn relies_on_time(&self) -> bool => safety_relies_on_timing;
            fn is_patient(&self) -> bool => timeouts_allow_progress;
            fn expires_by_wall(&self) -> bool => leases_use_wall_clock;
            fn closed(&self) -> Span => max_lock_downtime;
            fn recovery(&self) -> Span => recovery_time_bound;
        }
    } };
    (lock::shopping_list) => { sim::renamed! {
        const DAYS: [&str; 3] => SHOPPING_LIST_DAYS;
        use Day => DayIndex;
        use List => ShoppingList;
        fn name(day: DayIndex) -> &'static str => day_name;
        impl ShoppingList {
            fn with(&self, day: DayIndex, value: &Arc<str>) -> Self => with_entry;
            fn undoes(&self, stored: &Self, day: DayIndex) -> String => describe_erased_entries;
            fn told(&self) -> String => format_entries;
        }
    } };
    (lock::store) => { sim::renamed! {
        use Write => DiskRecord;
        struct Book => StoreState;
        use Verdict => FencingDecision;
        impl FencingDecision { Known => DuplicateWrite; Late => SupersededRequest; }
        impl StoreState {
            fn judge(&self, client: ActorId, request_number: u64, credential: &LockCredential, request: &StoreRequest, settings: &Settings) -> FencingDecision => fencing_decision;
            fn serve(&self, client: ActorId, request_number: u64, credential: &LockCredential, request: &StoreRequest, settings: &Settings) -> DiskRecord => disk_record_for;
        }
        impl Store { fn book(&self) -> &StoreState => state; }
    } };
    (lock::token) => { sim::renamed! {
        struct Token => Macaroon;
        impl Macaroon {
            fn with(self, caveat: Caveat) -> Self => with_caveat;
            fn bent(&self, id: u64) -> Self => forged_with_id;
            fn is_genuine(&self) -> bool => has_valid_signature;
            fn told(&self) -> String => to_text;
        }
    } };
    (logical) => { sim::renamed! {
        use Lamport => LamportClock;
        use Vector => VectorClock;
        struct Hybrid => HybridClock;
        impl LamportClock { fn hear(&mut self, timestamp: Self) => merge; }
        impl VectorClock {
            fn of(&self, index: u16) -> u32 => counter_at_index;
            fn hear(&mut self, timestamp: &Self) => merge;
        }
        impl HybridClock { fn hear(&mut self, timestamp: Self, wall_time: Time) => merge; }
    } };
    (snapshot) => { sim::renamed! {
        use Moving => ChandyLamport;
        impl Timer {
            Resend => Retransmit;
            Late => SendPostponedMarkers;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (snapshot::branch) => { sim::renamed! {
        struct Recording => LocalSnapshotRecording;
        struct Snapshot => GlobalSnapshot;
        struct Branch => BankBranch;
        impl GlobalSnapshot { fn sums(&self) -> (u64, u64) => balance_and_in_flight_totals; }
        impl BankBranch { fn unknown(&self) -> u64 => unacknowledged_money; }
    } };
    (snapshot::channel) => { sim::renamed! {
        struct Outward => ChannelSender;
        struct Inward => ChannelReceiver;
        impl ChannelSender {
            fn put(&mut self, payload: ChannelPayload) -> u64 => enqueue;
            fn arrived(&mut self, sequence_number: u64) => acknowledge_up_to;
            fn again(&self) -> impl Iterator<Item = &(u64, ChannelPayload)> => messages_to_retransmit;
            fn unknown(&self) -> impl Iterator<Item = &ChannelPayload> => unacknowledged_payloads;
        }
        impl ChannelReceiver {
            fn take(&mut self, sequence_number: u64, unordered: bool) -> bool => accept_for_delivery;
            fn taken(&self) -> u64 => delivered_up_to;
        }
    } };
    (snapshot::invariants) => { sim::renamed! {
        impl Invariant {
            Conservation => MoneyConserved;
            Taken => SometimesSnapshotCompletion;
            OnItsWay => SometimesInFlightMoney;
            TwoAtOnce => SometimesConcurrentSnapshots;
            NeverWas => SometimesSnapshotOfUnvisitedState;
            Late => SometimesOutOfOrderArrival;
            TooLittle => SometimesInsufficientBalance;
            Known => SometimesDuplicateRequest;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (snapshot::message) => { sim::renamed! {
        use Cargo => ChannelPayload;
        use Ask => ClientRequest;
        use Answer => Response;
        impl Response { Sent => MoneySent; TooLittle => InsufficientBalance; Nobody => UnknownRecipient; }
    } };
    (snapshot::settings) => { sim::renamed! {
        impl Settings {
            fn all(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => node_ids;
            fn total(&self) -> u64 => total_money;
            fn late(&self) -> Span => late_markers_bug_delay;
            fn is_patient(&self) -> bool => timeouts_allow_progress;
            fn keeps_up(&self) -> bool => nodes_can_keep_up;
            fn recovery(&self) -> Span => recovery_time_bound;
        }
    } };
    (sync) => { sim::renamed! {
        fn difference(a: Time, b: Time) -> i64 => signed_difference_nanos;
        fn moved(time: Time, nanos: i64) -> Time => add_signed_nanos;
        fn part(nanos: u64, rate_ppb: i64) -> i64 => scale_by_ppb;
        fn apart(drift_ppb: i64) -> i64 => max_relative_drift_ppb;
        fn drifted(nanos: u64, rate_ppb: i64) -> i64 => max_drift_nanos;
        struct Exchange => NtpExchange;
        struct Bounds => ClockOffsetBounds;
        fn marzullo(sources: impl IntoIterator<Item = ClockOffsetBounds>) -> Option<(ClockOffsetBounds, u32)> => marzullo_intersection;
        struct Filter => ClockOffsetFilter;
        use Manner => ClockCorrectionMethod;
        struct NodeClock => CorrectedWallClock;
        impl NtpExchange {
            fn offset(&self) -> i64 => offset_nanos;
            fn delay(&self) -> i64 => round_trip_nanos;
            fn bounds(&self, rate_ppb: i64) -> ClockOffsetBounds => offset_bounds;
        }
        impl ClockOffsetBounds {
            fn middle(&self) -> i64 => midpoint;
            fn aged(&self, elapsed: Span, rate_ppb: i64) -> Self => widened_by_drift;
        }
        impl ClockOffsetFilter {
            fn add(&mut self, exchange: &NtpExchange, rate_ppb: i64) => add_sample;
            fn bounds(&self, now: Time, rate_ppb: i64) -> Option<ClockOffsetBounds> => offset_bounds;
        }
        impl CorrectedWallClock {
            fn bare(&self, wall: Time, monotonic: Time) -> Time => non_monotonic_reading;
            fn seen(&self, wall: Time, monotonic: Time, may_go_back: bool) -> Time => peek_reading;
            fn shown(&self) -> Time => last_reading;
            fn adjust(&mut self, nanos_behind: i64, monotonic: Time, method: ClockCorrectionMethod) => apply_correction;
        }
    } };
    (truetime) => { sim::renamed! {
        struct Interval => TimeInterval;
        impl TimeInterval {
            fn doubt(&self) -> Span => uncertainty;
            fn is_after(&self, time: Time) -> bool => is_definitely_after;
            fn before(&self, other: &Self) -> bool => ends_before;
        }
        impl TrueTime {
            fn hear(&mut self, exchange: &NtpExchange, drift_ppb: i64) => add_exchange;
            fn is_known(&self) -> bool => is_synchronised;
            fn likely(&self, monotonic: Time, drift_ppb: i64) -> Option<Time> => estimated_current_time;
            fn wait(now: TimeInterval, time: Time, drift_ppb: i64) -> Option<Span> => remaining_commit_wait;
        }
    } };
}

pub(crate) use aliases;
