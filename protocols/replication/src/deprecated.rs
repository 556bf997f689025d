//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (chain) => { sim::renamed! {
        use history => write_log;
        use Chain => ChainLab;
        impl Timer {
            Beat => Heartbeat;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (chain::config) => { sim::renamed! {
        struct Config => ChainConfig;
        use Post => ReplicaRole;
        use Copies => Topology;
        impl ChainConfig {
            fn has(&self, node: ActorId) -> bool => has_member;
            fn first(&self) -> Option<ActorId> => head_or_primary;
            fn judge(&self, topology: Topology) -> Option<ActorId> => tail_or_primary;
            fn followers(&self, node: ActorId, topology: Topology) -> &[ActorId] => downstream_of;
            fn source(&self, node: ActorId, topology: Topology) -> Option<ActorId> => upstream_of;
            fn post(&self, node: ActorId, topology: Topology) -> ReplicaRole => role_of;
        }
        impl ReplicaRole {
            Alone => OnlyReplica;
            fn name(self) -> &'static str => id;
            fn leads(self) -> bool => is_leader;
            fn role(self, config_number: u64) -> Role => display_role;
        }
        impl Topology { Primary => PrimaryBackup; }
    } };
    (chain::durable) => { sim::renamed! { use Write => DiskRecord; } };
    (chain::fact) => { sim::renamed! { impl Fact { NoLease => LeaseExpired; } } };
    (chain::invariants) => { sim::renamed! {
        impl Invariant {
            Survives => AckedWriteSurvives;
            Once => ExactlyOnceInOrder;
            Head => SometimesHeadRemoval;
            Middle => SometimesMiddleRemoval;
            Tail => SometimesTailRemoval;
            Returned => SometimesServerRejoin;
            Asks => SometimesVersionQuery;
            NoLease => SometimesReadLeaseExpiry;
            Recognised => SometimesDuplicateRequest;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (chain::manager) => { sim::renamed! {
        struct Manager => ConfigManager;
        impl ConfigManager { fn told(&self) -> impl Iterator<Item = (ActorId, u64)> => reported_log_positions; }
    } };
    (chain::message) => { sim::renamed! {
        use Ask => ClientOperation;
        use Answer => ClientResponse;
    } };
    (chain::reads) => { sim::renamed! { struct Reading => PendingRead; } };
    (chain::server) => { sim::renamed! {
        impl Server {
            fn history(&self) -> &WriteLog => log;
            fn post(&self) -> ReplicaRole => role;
            fn committed(&self) -> u64 => commit_position;
            fn is_whole(&self) -> bool => is_caught_up;
        }
    } };
    (chain::settings) => { sim::renamed! {
        use Reads => ReadPolicy;
        use Wait => StandbyAckPolicy;
        use Promote => PromotionPolicy;
        use Copies => Topology;
        impl ReadPolicy { Any => AnyReplica; One => TailOrPrimary; }
        impl StandbyAckPolicy { All => AllStandbys; One => AnyStandby; None => NoStandby; }
        impl PromotionPolicy { Newest => LongestLog; Next => NextInConfig; }
        impl Settings {
            fn servers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => server_ids;
            fn manager(&self) -> ActorId => manager_id;
            fn first_config(&self) -> ChainConfig => initial_config;
            fn waits_for_all(&self) -> bool => waits_for_all_replicas;
            fn lease(&self) -> Span => read_lease_duration;
            fn one_answer(&self) -> Span => max_response_time;
            fn is_timely(&self) -> bool => can_guarantee_progress;
            fn recovery(&self) -> Span => max_recovery_time;
            fn key(&self, index: u64) -> &'static str => workload_key;
        }
    } };
    (chain::write_log) => { sim::renamed! {
        struct Id => WriteId;
        struct Update => LogEntry;
        struct History => WriteLog;
        impl WriteLog {
            fn last(&self) -> WriteId => last_write_id;
            fn folded(&self) -> WriteId => last_compacted;
            fn updates(&self) -> impl DoubleEndedIterator<Item = &LogEntry> + ExactSizeIterator => entries;
            fn at(&self, position: u64) -> Option<WriteId> => write_id_at;
            fn surplus(&self, other: &WriteLog) -> u64 => count_writes_not_in;
            fn take(&mut self, update: LogEntry) => append;
            fn fold(&mut self, max_position: u64) => compact_through;
            fn is_long(&self, max_position: u64) -> bool => has_enough_entries_to_compact;
            fn after(&self, position: u64) -> Option<Arc<[LogEntry]>> => entries_after;
            fn value(&self, key: &str, max_position: u64) -> Option<&Arc<str>> => value_as_of;
            fn newest(&self, key: &str) -> u64 => last_write_position;
            fn row(&self, actor: ActorId, commit_position: u64, durable_log: &WriteLog) -> LogRow => to_view_row;
            fn request(&self, client: ActorId) -> Option<(u64, u64)> => last_request_id_with_position;
        }
    } };
    (derived) => { sim::renamed! {
        use Derived => DerivedDataLab;
        impl Timer {
            Poll => PollStoreForChanges;
            Embed => EmbedNextDocument;
            Again => RetryCacheLookup;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (derived::assistant) => { sim::renamed! {
        struct Vectors => EmbeddingIndex;
        struct Given => CachedAnswer;
        struct Assistant => RetrievalAugmentedAssistant;
    } };
    (derived::cache) => { sim::renamed! {
        impl Cache {
            fn row(&self, document: DocumentId) -> Option<&VersionedRow> => cached_row;
            fn is_fetched(&self, document: DocumentId) -> bool => has_outstanding_lease;
        }
    } };
    (derived::client) => { sim::renamed! { impl DocumentRequest { fn label(&self) -> String => short_label; } } };
    (derived::document) => { sim::renamed! {
        const SUBJECTS: [&str; 4] => DOCUMENT_TITLES;
        struct Document => DocumentId;
        fn subject(subject: u8) -> &'static str => document_title;
        fn read_subject(name: &str) -> Result<u8, String> => parse_title_index;
        fn embed(model: u64, subject: u8) -> u8 => toy_title_embedding;
        struct Row => VersionedRow;
        impl DocumentId {
            fn customer(self) -> &'static str => tenant_name;
            fn subject(self) -> &'static str => title;
        }
        impl VersionedRow { fn is_none(&self) -> bool => is_absent_or_deleted; }
    } };
    (derived::fact) => { sim::renamed! {
        use Kind => ServiceKind;
        use Why => StoreReadReason;
        fn node_of(kind: ServiceKind) -> ActorId => node_id_of;
        impl ServiceKind {
            Store => PrimaryStore;
            Index => SearchIndex;
            Assistant => AiAssistant;
            fn of(node: ActorId) -> Option<ServiceKind> => of_node;
            fn name(self) -> &'static str => role_name;
            fn role(self) -> Role => display_role;
        }
        impl StoreReadReason {
            Missing => CacheMiss;
            Behind => DerivedCopyTooStale;
            Older => ClientSawNewerVersion;
            Waited => FillWaitTimedOut;
        }
    } };
    (derived::follower) => { sim::renamed! {
        struct Follower => ChangeLogFollower;
        impl ChangeLogFollower {
            fn place(self) -> u64 => applied_change_log_position;
            fn age(self, now: Time, settings: &Settings) -> Option<Span> => estimated_staleness;
            fn ask(self, context: &mut Context<'_>) => poll_store_for_changes;
            fn hears(&mut self, poll_sent_at: Time, after_position: u64, end_position: u64, context: &mut Context<'_>) -> bool => advance_position_unless_gap;
            fn may_answer(self, client: ActorId, request_id: u64, context: &mut Context<'_>) -> bool => admit_read;
        }
    } };
    (derived::index) => { sim::renamed! {
        struct Index => SearchIndex;
        impl SearchIndex {
            fn row(&self, document: DocumentId) -> VersionedRow => row_or_default;
            fn documents(&self) -> impl Iterator<Item = DocumentId> => document_ids;
        }
    } };
    (derived::invariants) => { sim::renamed! {
        impl Invariant {
            Own => TenantIsolation;
            Asked => RequestedDocumentReturned;
            Behind => SometimesReadRejectedAsStale;
            Refused => SometimesStaleFillRejected;
            Waited => SometimesCacheFillWaitTimesOut;
            Late => SometimesOutdatedUpdateIgnored;
            Reused => SometimesCachedAnswerReuse;
            Switched => SometimesEmbeddingModelSwitch;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (derived::message) => { sim::renamed! { impl Message { fn answers(&self) -> Option<u64> => answered_request_id; } } };
    (derived::settings) => { sim::renamed! {
        use Fresh => FreshnessPolicy;
        const LOOKS: u32 => MAX_LOOKUP_RETRIES;
        const LOOK_AGAIN: Span => CACHE_RETRY_INTERVAL;
        use node_of => node_id_of;
        impl FreshnessPolicy {
            Bounded => BoundedStaleness;
            Session => BoundedStalenessWithSessionGuarantees;
            Any => UnboundedStaleness;
        }
        impl Settings {
            fn customer_of(&self, client: ActorId) -> u8 => tenant_index_of;
            fn oldest(&self) -> Span => real_time_staleness_bound;
            fn recovery(&self) -> Span => max_recovery_time;
            fn is_timely(&self) -> bool => can_guarantee_progress;
        }
    } };
    (derived::store) => { sim::renamed! {
        struct Stored => DurableState;
        use Write => DiskRecord;
        struct Store => PrimaryStore;
        impl DurableState {
            fn head(&self) -> u64 => last_position;
            fn row(&self, document: DocumentId) -> VersionedRow => row_or_default;
        }
        impl PrimaryStore { fn stored(&self) -> &DurableState => in_memory_state; }
    } };
    (documents) => { sim::renamed! {
        use Documents => DocumentsLab;
        impl Timer {
            Beat => AntiEntropy;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (documents::change) => { sim::renamed! {
        const MOST_DEVICES: usize => MAX_DEVICES;
        struct Id => ChangeId;
        use Version => VersionVector;
        use Side => ChildSide;
        struct Spot => TreePosition;
        impl ChangeId { fn before(self) -> Self => previous; }
        impl VersionVector {
            fn of(&self, device: ActorId) -> u64 => sequence_of;
            fn has(&self, id: ChangeId) -> bool => contains;
            fn covers(&self, other: &Self) -> bool => dominates;
            fn add(&mut self, id: ChangeId) => mark_included;
            fn joined(self, other: &Self) -> Self => union;
            fn common(self, other: &Self) -> Self => intersection;
            fn beyond(&self, other: &Self) -> u64 => count_changes_not_in;
            fn count(&self) -> u64 => change_count;
        }
        impl Edit { fn told(&self) -> String => to_trace_text; }
    } };
    (documents::device) => { sim::renamed! {
        const BATCH: usize => MAX_CHANGES_PER_BATCH;
        impl Device {
            fn only_here(&self) -> u64 => unreplicated_change_count;
            fn waiting(&self) -> u64 => buffered_change_count;
        }
    } };
    (documents::document) => { sim::renamed! {
        struct Entry => RegisterEntry;
        fn said(texts: &[Arc<str>]) -> String => format_list;
        impl Document {
            fn marks(&self, tag: &str) -> &[ChangeId] => tag_addition_ids;
            fn count(&self) -> u64 => counter_value;
            fn texts(&self) -> Arc<[Arc<str>]> => visible_list_item_texts;
            fn told(&self) -> String => format_contents;
        }
    } };
    (documents::invariants) => { sim::renamed! {
        impl Invariant {
            Convergent => StrongConvergence;
            Causal => CausalDelivery;
            NothingLost => NoLostEdits;
            LaterWins => LaterWriteWins;
            Whole => NoInterleaving;
            Deleted => DeletedStaysDeleted;
            Arrives => EventualDelivery;
            AtOnce => SometimesConcurrentEdits;
            Waits => SometimesBufferedChange;
            Outlives => SometimesConcurrentAddWins;
            Forgotten => SometimesTombstoneCollection;
            Recognised => SometimesDuplicateRequest;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (documents::list) => { sim::renamed! {
        struct Item => ListItem;
        struct List => ListCrdt;
        impl ListItem {
            fn shows(&self) -> Option<&Arc<str>> => visible_text;
            fn deleted(&self) -> Option<ChangeId> => first_deleting_change;
        }
        impl ListCrdt {
            fn all(&self) -> impl Iterator<Item = (ChangeId, &ListItem)> => in_list_order;
            fn by_name(&self) -> impl Iterator<Item = (ChangeId, &ListItem)> => in_id_order;
            fn shown(&self) -> Vec<(ChangeId, &ListItem)> => visible_items;
            fn spot(&self, predecessor: Option<ChangeId>, stable: &VersionVector) -> TreePosition => position_after;
            fn loose(&self, version: &VersionVector) -> Vec<ChangeId> => removable_tombstones;
            fn drop_deleted(&mut self, version: &VersionVector) => remove_tombstones;
            fn torn(&self) -> Option<[&Arc<str>; 3]> => find_interleaved_insertions;
        }
    } };
    (documents::message) => { sim::renamed! {
        use At => InsertPosition;
        use Ask => UserRequest;
        use Answer => DeviceResponse;
        impl InsertPosition { Top => Start; }
        impl UserRequest { Look => ReadList; }
        impl DeviceResponse { fn list(&self) -> &Arc<[Arc<str>]> => list_items; }
    } };
    (documents::replica) => { sim::renamed! {
        struct File => DocumentSnapshot;
        use Merging => MergeStrategy;
        use Write => DiskRecord;
        impl MergeStrategy {
            Known => UnionRespectingDeletes;
            Anything => UnionIgnoringDeletes;
            Newest => LastModifiedWins;
        }
        impl Replica {
            fn file(&self) -> DocumentSnapshot => snapshot;
            fn after(&self, peer_version: &VersionVector, limit: usize) -> Option<Arc<[Arc<Change>]>> => changes_missing_from;
            fn last(&self) -> Option<&Arc<Change>> => latest_change;
        }
    } };
    (documents::settings) => { sim::renamed! {
        impl Settings {
            fn devices(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => device_ids;
            fn is_timely(&self) -> bool => can_guarantee_progress;
            fn arrival(&self, missing_change_count: u64) -> Span => max_convergence_time;
            fn recovery(&self) -> Span => max_recovery_time;
        }
    } };
    (dynamo) => { sim::renamed! {
        use coordinate => coordinator;
        use pbs => staleness_model;
        use tree => merkle_tree;
        use Dynamo => DynamoLab;
        impl Timer {
            Compare => AntiEntropy;
            Lag => ReadBackOwnWrite;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (dynamo::client) => { sim::renamed! {
        use What => ClientOperation;
        struct Customer => ClientState;
        use KEY => DEFAULT_KEY;
        struct Request => ClientRequest;
    } };
    (dynamo::clock) => { sim::renamed! {
        struct Clock => VectorClock;
        impl VectorClock {
            fn claim_before(&mut self, dot: Dot) => fill_gaps_before;
            fn covers(&self, other: &VectorClock) -> bool => dominates;
            fn missing_from<'a>(&'a self, other: &'a VectorClock) -> impl Iterator<Item = Dot> + 'a => dots_missing_from;
            fn total(&self) -> u64 => write_count;
            fn join(&mut self, other: &VectorClock) => merge;
        }
    } };
    (dynamo::coordinator) => { sim::renamed! {
        use Kind => QuorumOperation;
        use Leg => ReplicaRequest;
        use Pending => CoordinatedRequest;
        use Recent => RequestDeduplicationEntry;
    } };
    (dynamo::fact) => { sim::renamed! {
        use Learned => ResponseVersionInfo;
        struct Promised => QuorumGuarantees;
        impl QuorumGuarantees { fn narrow(&mut self, other: QuorumGuarantees) => intersect_with; }
        impl Fact { Serves => InRing; Retired => NotInRing; }
    } };
    (dynamo::invariants) => { sim::renamed! {
        impl Invariant {
            Survives => AckedWriteSurvives;
            Gone => NoResurrectedVersion;
            Alike => ReplicasConverge;
            Calm => FaultFreeReadsFresh;
            Fresh => FreshReadsDespiteFaults;
            Forward => MonotonicReads;
            Undone => NoReadOfOverwrittenValue;
            Siblings => SometimesSiblings;
            Reconciled => SometimesSiblingsReconciled;
            Fallback => SometimesFallbackInQuorum;
            Delivered => SometimesHintDelivery;
            Repaired => SometimesReadRepair;
            Differs => SometimesMerkleMismatch;
            Joined => SometimesNodeJoin;
            Left => SometimesNodeLeave;
            HandedOver => SometimesKeyHandoff;
            Unavailable => SometimesQuorumUnavailable;
            Stale => SometimesStaleRead;
            Trusted => SometimesSuspectedNodeRecovers;
            Twice => SometimesDuplicatePut;
            Lost => SometimesUnsyncedWriteLoss;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (dynamo::members) => { sim::renamed! {
        struct Standing => MembershipStatus;
        use Members => MembershipView;
        impl MembershipView {
            fn first(node_count: u16) -> Self => initial;
            fn count(&self) -> u16 => member_count;
            fn known(&self) -> impl Iterator<Item = ActorId> + '_ => all_known_nodes;
            fn order(&mut self, node: ActorId, is_join: bool) -> bool => try_change_membership;
        }
    } };
    (dynamo::merkle_tree) => { sim::renamed! {
        const LEVELS: u8 => TREE_DEPTH;
        struct Branch => MerkleNode;
        use Tree => MerkleTree;
        impl MerkleTree {
            fn of(entries: &SortedMap<Key, Arc<VersionSet>>) -> Self => from_entries;
            fn branch(&self, range: RingRange, level: u8) -> MerkleNode => node_for_range;
            fn compare(&self, peer_nodes: &[MerkleNode]) -> (Vec<MerkleNode>, Vec<RingRange>) => find_differences;
        }
    } };
    (dynamo::message) => { sim::renamed! {
        use Ask => KeyOperation;
        fn label(key: &str, is_read: bool, value: Option<&Arc<str>>) -> String => request_label;
        use Answer => ClientResponse;
        use Why => StoreReason;
        fn told(values: &[Arc<str>]) -> String => format_read_values;
        fn detailed(entry: &VersionSet) -> String => format_versions;
        struct Request => KeyRequest;
        impl StoreReason { Write => ClientWrite; Repair => ReadRepair; }
    } };
    (dynamo::node) => { sim::renamed! {
        impl Node {
            fn suspects(&self) -> &SortedSet<ActorId> => suspected_peers;
            fn coordinates(&self) -> u64 => in_flight_count;
        }
    } };
    (dynamo::repair) => { sim::renamed! { use Transfer => Handoff; } };
    (dynamo::ring) => { sim::renamed! {
        struct Arc32 => RingRange;
        fn place(key: &str) -> u32 => key_ring_position;
        impl RingRange { fn halves(self) -> Option<[RingRange; 2]> => split_in_half; }
        impl Ring {
            fn of(nodes: impl IntoIterator<Item = ActorId>, tokens_per_node: u16) -> Self => new;
            fn points(&self) -> &[(u32, ActorId)] => tokens;
            fn nodes(&self) -> u16 => node_count;
            fn walk(&self, position: u32) -> Vec<ActorId> => preference_list;
            fn owners(&self, position: u32, replica_count: u16) -> Vec<ActorId> => replicas_at;
            fn arcs(&self) -> impl Iterator<Item = RingRange> + '_ => token_ranges;
        }
    } };
    (dynamo::settings) => { sim::renamed! {
        use Quorum => QuorumMode;
        use Coordinator => CoordinatorSelection;
        use Links => LatencyDistribution;
        use Load => Workload;
        impl CoordinatorSelection { Owner => KeyReplica; Asked => ContactedNode; }
        impl ReadRepair { After => AfterResponse; Before => BeforeResponse; Off => Disabled; }
        impl LatencyDistribution { LnkdSsd => LinkedInSsd; }
        impl Workload { Probe => WriteThenReadBack; Off => ManualOnly; }
        impl Settings {
            fn network(&self) -> Network => network_model;
            fn counts_fallbacks(&self) -> bool => counts_fallbacks_in_quorum;
            fn overlaps(&self) -> bool => advertises_quorum_overlap;
            fn promises_fresh(&self) -> bool => guarantees_fresh_reads;
            fn promises_monotonic(&self) -> bool => guarantees_monotonic_reads;
            fn promises_siblings(&self) -> bool => keeps_concurrent_writes;
            fn promises_deletions(&self) -> bool => guarantees_no_resurrection;
            fn promises_convergence(&self) -> bool => guarantees_convergence;
            fn hands_over(&self) -> Option<Span> => handoff_interval;
            fn compares(&self) -> Option<Span> => anti_entropy_interval;
            fn latency(&self) -> Span => max_message_latency;
            fn is_timely(&self) -> bool => timeouts_exceed_rtt;
            fn round_trip(&self) -> Span => max_replica_round_trip;
            fn converges_within(&self) -> Span => max_convergence_time;
            fn key(&self, index: u64) -> &'static str => workload_key;
        }
        impl QuorumGuarantees { fn of(settings: &Settings) -> Self => from_settings; }
    } };
    (dynamo::staleness_model) => { sim::renamed! {
        const COPIES: usize => DEFAULT_REPLICA_COUNT;
        struct Fit => LatencyModel;
        const FITS: [LatencyModel; 4] => LATENCY_MODELS;
        struct Trials => StalenessResults;
        fn trials(model_index: usize, quorums: &[(usize, usize)], trial_count: u64) -> Vec<StalenessResults> => simulate_staleness;
        fn trials_among(model_index: usize, replica_count: usize, trial_count: u64) -> StalenessResults => simulate_staleness_with_replicas;
        fn within_versions(n: u64, r: u64, w: u64, versions: u64, trials: u64) -> f64 => k_staleness_probability;
        impl StalenessResults { fn fresh_at(&self, delay_ms: f64) -> f64 => fresh_fraction_after; }
    } };
    (dynamo::store) => { sim::renamed! {
        use Write => DiskRecord;
        const KEY: &str => DEFAULT_KEY;
        impl Durable {
            fn known(&self, key: &Key, conflicts: super::version::ConflictResolution) -> VersionSet => versions_including_hints;
            fn hints_of<'a>(&'a self, key: &'a Key) -> impl Iterator<Item = (ActorId, &'a Arc<VersionSet>)> + 'a => hints_for_key;
        }
    } };
    (dynamo::version) => { sim::renamed! {
        use Conflicts => ConflictResolution;
        const DELETED: &str => TOMBSTONE_TEXT;
        struct Entry => VersionSet;
        impl ConflictResolution {
            Siblings => KeepSiblings;
            Newest => ReadNewestSibling;
            Cassandra => LastWriteWins;
        }
        impl Version { fn clock(&self) -> VectorClock => vector_clock; }
        impl VersionSet {
            fn newest(&self) -> Option<&Arc<Version>> => newest_version;
            fn values(&self, conflicts: ConflictResolution) -> Vec<Arc<str>> => visible_values;
            fn seen(&self) -> VectorClock => combined_clock;
            fn same(&self, other: &VersionSet) -> bool => has_same_versions;
            fn lacks(&self, other: &VersionSet, conflicts: ConflictResolution) -> bool => would_change_by_merging;
        }
    } };
    (log) => { sim::renamed! {
        use InSync => KafkaLogLab;
        use map => metadata;
        impl Timer {
            Session => CheckBrokerSessions;
            Late => CheckLagAndTimeouts;
            Checkpoint => CheckpointWatermarks;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (log::broker) => { sim::renamed! {
        use Role => PartitionRole;
        struct Replica => PartitionReplica;
        impl Broker {
            fn records(&self, partition: u16) -> PartitionLog => partition_log;
            fn leads(&self) -> Option<u64> => highest_epoch_as_leader;
            fn coordinates(&self) -> bool => is_coordinator;
            fn role(&self) -> sim::timeline_data::Role => display_role;
        }
    } };
    (log::client) => { sim::renamed! {
        use What => ClientOperation;
        struct Memory => ClientState;
        struct Request => PartitionRequest;
    } };
    (log::consumer) => { sim::renamed! { struct Task => ConsumerPartitionProgress; } };
    (log::controller) => { sim::renamed! { impl Controller { fn map(&self) -> &ClusterMetadata => metadata; } } };
    (log::coordinator) => { sim::renamed! {
        use Coordinator => VolatileCoordinatorState;
        use LOG => COORDINATOR_PARTITION;
        use State => CoordinatorSnapshot;
        impl CoordinatorSnapshot {
            fn of(records: &PartitionLog, end_offset: u64) -> Arc<Self> => latest_before_offset;
            fn text(&self) -> String => summary;
        }
    } };
    (log::durable) => { sim::renamed! {
        struct Kept => StoredPartition;
        use Write => DiskRecord;
        impl Durable { fn records(&self, partition: u16) -> PartitionLog => partition_log; }
    } };
    (log::fact) => { sim::renamed! { impl Fact { Decides => ControllerStarted; Consumes => ConsumerStarted; } } };
    (log::group) => { sim::renamed! {
        use Group => ConsumerGroup;
        use Members => MemberSessions;
        impl ConsumerGroup { fn owner(&self, partition: u16) -> Option<ActorId> => partition_owner; }
    } };
    (log::invariants) => { sim::renamed! {
        impl Invariant {
            Survives => AckedRecordSurvives;
            Agree => CommittedLogsAgree;
            Once => RecordsAppendedOnce;
            Whole => TransactionsAtomic;
            Skipped => NoRecordSkipped;
            Replicated => ReplicatedBeforeAck;
            OneInSync => SometimesSingleMemberIsr;
            Cut => SometimesLogTruncation;
            Again => SometimesFollowerRejoinsIsr;
            Known => SometimesDuplicateRecordDetected;
            Lags => SometimesWatermarkLag;
            Leaderless => SometimesLeaderlessPartition;
            TooFew => SometimesMinInsyncRejection;
            Aborted => SometimesTransactionAbort;
            GoesOn => SometimesPartitionReassigned;
            Outdated => SometimesStaleGenerationRejected;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (log::leader) => { sim::renamed! {
        use Leader => LeaderState;
        use Progress => FollowerProgress;
        use Waiting => DeferredRequest;
        use Wants => DeferredResponseCondition;
    } };
    (log::message) => { sim::renamed! {
        use Ask => BrokerRequest;
        use Answer => BrokerResponse;
        impl BrokerRequest { Join => JoinGroup; Begin => BeginTransaction; }
        impl BrokerResponse {
            Nothing => NoVisibleRecord;
            TooFew => NotEnoughReplicas;
            OutOfOrder => OutOfOrderSequence;
            Fine => NoChanges;
            Committed => OffsetCommitted;
            NotYet => TransactionPending;
            fn found(argument1: (u64, &Record)) -> Self => from_polled_record;
        }
    } };
    (log::metadata) => { sim::renamed! {
        struct Registration => BrokerRegistration;
        struct Partition => PartitionMetadata;
        struct Map => ClusterMetadata;
        fn preferred(partition: u16, broker_count: u16) -> ActorId => preferred_leader;
        impl ClusterMetadata {
            fn first(settings: &Settings) -> Self => initial;
            fn topic(&self) -> impl Iterator<Item = (u16, &PartitionMetadata)> + Clone => topic_partitions;
            fn fence(&mut self, broker: ActorId) => fence_broker;
            fn elect(&mut self, allow_unclean: bool) => elect_missing_leaders;
            fn with_lives<'a>(&self, brokers: impl Iterator<Item = &'a ActorId>) -> SortedMap<ActorId, u32> => incarnations_of;
            fn propose(&mut self, leader: ActorId, partition_number: u16, version: u64, in_sync: &SortedMap<ActorId, u32>) -> bool => apply_isr_proposal;
            fn prefer(&mut self, broker: ActorId) => elect_preferred_leader;
        }
    } };
    (log::records) => { sim::renamed! {
        struct Sequence => ProducerSequence;
        use Content => RecordContent;
        use Admission => SequenceCheckResult;
        use Records => PartitionLog;
        impl Record {
            fn text(&self) -> Arc<str> => display_text;
            fn transaction(&self) -> Option<ActorId> => transactional_producer;
        }
        impl SequenceCheckResult { Next => InOrder; Refused => OutOfOrder; }
        impl PartitionLog {
            fn end(&self) -> u64 => end_offset;
            fn cut(&mut self, end_offset: u64) => truncate;
            fn end_of(&self, epoch: u64) -> (u64, u64) => end_offset_for_epoch;
            fn admits(&self, producer: ActorId, sequence: ProducerSequence) -> SequenceCheckResult => check_sequence;
            fn newest_in_transaction(&self, producer: ActorId) -> Option<&Record> => latest_transactional_record;
            fn readable(&self, from: u64, last_stable_offset: u64) -> Option<(u64, &Record)> => first_readable_record;
        }
    } };
    (log::settings) => { sim::renamed! {
        impl Settings {
            fn brokers(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => broker_ids;
            fn controller(&self) -> ActorId => controller_id;
            fn group(&self) -> impl Iterator<Item = ActorId> + Clone + use<> => consumer_ids;
            fn logs(&self) -> impl Iterator<Item = u16> + Clone + use<> => all_partition_numbers;
            fn looks(&self) -> Span => lag_check_interval;
            fn counts(&self, acks: Acks) -> bool => uses_sequence_numbers;
            fn is_timely(&self) -> bool => can_guarantee_progress;
            fn recovery(&self) -> Span => max_recovery_time;
        }
    } };
    (log::transaction) => { sim::renamed! {
        use Marker => TransactionMarker;
        use Marking => TransactionMarkerProgress;
    } };
    (regions) => { sim::renamed! {
        use Regions => MultiRegionLab;
        impl Timer {
            Beat => Heartbeat;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (regions::durable) => { sim::renamed! {
        use Write => DiskRecord;
        use Change => RangeDiskRecord;
        struct Log => RangeDurableState;
        impl RangeDiskRecord { Fits => LogMatchesLeader; }
    } };
    (regions::fact) => { sim::renamed! {
        impl ReplicaRole {
            Reader => NonVoter;
            fn name(self) -> &'static str => id;
            fn role(self, range: RangeId, epoch: u64) -> Option<Role> => display_role;
        }
    } };
    (regions::invariants) => { sim::renamed! {
        impl Invariant {
            OneLeader => DeposedLeaderNeverAcks;
            Survives => AckedWriteSurvives;
            AtHome => DataResidency;
            TakenOver => SometimesCrossRegionFailover;
            BackHome => SometimesLeaderFailback;
            Stops => SometimesLeaderLeaseExpiry;
            Refused => SometimesStaleReadRejection;
            ThrownAway => SometimesDivergentWritesDiscarded;
            Recognised => SometimesDuplicateRequestDetected;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (regions::leader) => { sim::renamed! {
        struct Leading => LeaderState;
        impl Replica {
            fn may_answer(&self, context: &Context<'_>) -> bool => can_serve_requests;
            fn is_past(&self, context: &Context<'_>) -> bool => has_lease_expired;
            fn on_ask(&mut self, origin: RequestOrigin, ask: &ClientOperation, context: &mut Context<'_>) => on_client_request;
            fn on_has(&mut self, from: ActorId, epoch: u64, last_write: WriteId, is_log_matched: bool, requests_missing: bool, can_reach_majority: bool, echoed_sent_at: Time, ack_sent_at: Time, context: &mut Context<'_>) => on_follower_ack;
        }
    } };
    (regions::message) => { sim::renamed! {
        use Answer => ClientResponse;
        struct Asker => RequestOrigin;
        struct Closed => ClosedTimestamp;
        impl ClientResponse { TooOld => ReplicaTooStale; }
        impl Message { fn rows(&self) -> Option<RangeId> => range_id; }
    } };
    (regions::prevote) => { sim::renamed! {
        impl Replica {
            fn on_poll(&self, from: ActorId, requested_at: Time, context: &mut Context<'_>) => on_pre_vote_request;
            fn on_polled(&mut self, from: ActorId, epoch: u64, requested_at: Time, is_granted: bool, context: &mut Context<'_>) => on_pre_vote_response;
        }
    } };
    (regions::region) => { sim::renamed! {
        const NODES: u16 => NODE_COUNT;
        use Rows => RangeId;
        use Copies => VoterPlacement;
        impl Region {
            fn of(actor: ActorId) -> Self => of_actor;
            fn name(self) -> &'static str => short_id;
            fn doors(self) -> [ActorId; 7] => gateway_preference_order;
        }
        impl RangeId {
            Open => AnyRegion;
            Bound => EuOnly;
            fn of(key: &str) -> Self => of_key;
            fn home(self) -> Region => home_region;
            fn may_be_at(self, node: ActorId) -> bool => may_be_stored_on;
            fn voters(self, placement: VoterPlacement) -> &'static [ActorId] => voter_nodes;
            fn readers(self, placement: VoterPlacement) -> &'static [ActorId] => non_voter_nodes;
            fn leader(self, placement: VoterPlacement, epoch: u64) -> ActorId => leader_of_epoch;
        }
        impl VoterPlacement { Regions => AcrossRegions; Zones => AcrossHomeZones; Standby => AsyncStandby; }
    } };
    (regions::replica) => { sim::renamed! {
        impl Replica {
            fn history(&self) -> &WriteLog => log;
            fn committed(&self) -> u64 => commit_position;
            fn leads(&self) -> bool => is_leader;
            fn closed(&self) -> Option<ClosedTimestamp> => closed_timestamp;
            fn post(&self) -> ReplicaRole => current_role;
            fn leader(&self, context: &Context<'_>) -> Option<ActorId> => recently_heard_leader;
            fn on_beat(&mut self, context: &mut Context<'_>) => on_heartbeat_timer;
            fn on_bid(&mut self, from: ActorId, epoch: u64, released_epoch: u64, context: &mut Context<'_>) => on_vote_request;
            fn on_promise(&mut self, from: ActorId, epoch: u64, last_matched_epoch: u64, history: Arc<WriteLog>, context: &mut Context<'_>) => on_vote;
            fn on_outdated(&mut self, epoch: u64, context: &mut Context<'_>) => on_stale_epoch_rejection;
            fn on_take_over(&mut self, epoch: u64, context: &mut Context<'_>) => on_leadership_transfer;
            fn on_updates(&mut self, from: ActorId, epoch: u64, previous_write: WriteId, updates: &[LogEntry], commit_position: u64, sent_at: Time, closed_timestamp: Option<ClosedTimestamp>, context: &mut Context<'_>) => on_log_entries;
            fn on_copy(&mut self, from: ActorId, epoch: u64, history: Arc<WriteLog>, commit_position: u64, sent_at: Time, context: &mut Context<'_>) => on_snapshot;
            fn near(&self, client: ActorId, key: &str, context: &mut Context<'_>) -> Option<ClientResponse> => try_follower_read;
            fn is_at_home(&self, me: ActorId) -> bool => respects_residency;
        }
    } };
    (regions::settings) => { sim::renamed! {
        use Reads => ReadPolicy;
        use Copies => VoterPlacement;
        impl ReadPolicy { Near => NearestReplica; Home => LeaderOnly; }
        impl Settings {
            fn voters(&self, range: RangeId) -> &'static [ActorId] => voter_nodes;
            fn majority(&self, range: RangeId) -> usize => majority_size;
            fn keepers(&self, range: RangeId) -> Vec<ActorId> => replica_nodes;
            fn says_ok_alone(&self, range: RangeId) -> bool => acks_without_replication;
            fn reads_near(&self) -> bool => allows_follower_reads;
            fn lease(&self) -> Span => lease_duration;
            fn max_age_shown(&self) -> Span => drift_adjusted_staleness_limit;
            fn is_timely(&self) -> bool => can_guarantee_progress;
            fn recovery(&self) -> Span => max_latency_after_healing;
        }
    } };
}

pub(crate) use aliases;
