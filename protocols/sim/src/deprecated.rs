//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (chaos) => { derive::renamed! {
        use Level => ChaosLevel;
        const LEVELS: [(ChaosLevel, &str); 4] => LEVEL_NAMES;
        use NotALevel => ParseChaosLevelError;
        struct Stage => ChaosTargets;
        fn plan(seed: u64, level: ChaosLevel, faults: &[FaultClass], targets: &ChaosTargets, end: Time) -> Vec<TimedCommand> => plan_faults;
    } };
    (chunked_vec) => { derive::renamed! { use Chunks => ChunkedVec; } };
    (client) => { derive::renamed! {
        use Timers => ClientTimers;
        struct Pace => RequestPacing;
        use Open => OutstandingRequest;
        fn piece(word: &str) -> String => excerpt;
        fn node(word: &str) -> Result<ActorId, String> => parse_node;
        fn addressee(args: &[Arc<str>]) -> Result<(&[Arc<str>], Option<ActorId>), String> => strip_target_node_argument;
        fn can_be_asked(node: Option<ActorId>, accepting_nodes: RangeInclusive<u16>) -> Result<(), String> => check_target_node;
        fn unique(number: u64) -> Arc<str> => unique_value;
        impl<M: Requests> Client<M> {
            fn open(&self) -> Option<&OutstandingRequest<M::Request>> => outstanding_request;
            fn next(&self) -> Option<&M::Request> => next_queued_request;
            fn queued(&self) -> u64 => queued_count;
            fn number(&self) -> u64 => last_request_number;
            fn show(&self, view: &mut ActorView, format_request: impl Fn(&M::Request) -> String) => fill_view;
            fn handle(&mut self, event: Event<M::Protocol>, context: &mut Context<'_, M::Protocol>) => handle_event;
            fn first(&mut self, request: M::Request) => push_request_to_front;
            fn ask(&mut self, request: M::Request, context: &mut Context<'_, M::Protocol>) => start_request;
            fn send(&mut self, is_retry: bool, context: &mut Context<'_, M::Protocol>) => send_outstanding_request;
            fn asked(&mut self, number: u64, context: &mut Context<'_, M::Protocol>) -> Option<&mut OutstandingRequest<M::Request>> => outstanding_request_for_response;
            fn take(&mut self, number: u64, context: &mut Context<'_, M::Protocol>) -> Option<OutstandingRequest<M::Request>> => take_request_for_response;
            fn complete(&mut self, id: OperationId, outcome: OperationOutcome, output: impl IntoIterator<Item = Value>, responder: ActorId, context: &mut Context<'_, M::Protocol>) => complete_request;
        }
    } };
    (clock) => { derive::renamed! {
        const MAX_DRIFT: i64 => MAX_DRIFT_PPB;
        struct Crystal => InherentClockError;
        impl Clock {
            fn on(error: InherentClockError) -> Self => with_inherent_error;
            fn monotonic(&self, now: Time) -> Time => monotonic_time;
            fn wall(&self, now: Time) -> Time => wall_time;
            fn error(&self, now: Time) -> i64 => wall_error_nanos;
            const fn drift(&self) -> i64 => drift_ppb;
            fn step(&mut self, nanos: i64) => step_wall_clock;
            fn true_at(&self, deadline: Time) -> Time => simulated_time_of_monotonic_deadline;
        }
    } };
    (code) => { derive::renamed! {
        const LONGEST: usize => MAX_PROGRAM_BYTES;
        use Code => ProgramSource;
        struct BadCode => ProgramError;
        use Piece => TokenKind;
        fn pieces(text: &str) -> impl Iterator<Item = (Range<usize>, TokenKind)> => tokenize;
        fn names(text: &str) -> impl Iterator<Item = &str> => identifier_like_words;
        impl ProgramSource {
            fn file(&self) -> Option<&str> => file_name;
            fn read<T: Send + Sync + 'static>(&self, parse: impl Fn(&str) -> T) -> Arc<T> => parse_cached;
        }
        impl TokenKind { Name => Identifier; Text => StringLiteral; Mark => Punctuation; }
    } };
    (command) => { derive::renamed! {
        use check => validate_command;
        use check_in => validate_command_in_run;
        use BadCommand => CommandError;
        use MAX_BANDWIDTH => MAX_LINK_BYTES_PER_SECOND;
        use MAX_COUNT => MAX_COUNT_ARGUMENT;
        use MAX_FACTOR => MAX_SLOWDOWN_FACTOR;
        use MAX_GROUPS => MAX_PARTITION_GROUPS;
        use MAX_NAMES => MAX_ACTORS_PER_COMMAND;
        use MAX_TEXT => MAX_COMMAND_BYTES;
        use MAX_WORD => MAX_ARG_CHARS;
        use MAX_WORDS => MAX_LAB_COMMAND_ARGS;
        use parse => parse_command;
        use parse_timed => parse_timed_command;
        use KERNEL_WORDS => KERNEL_COMMAND_IDS;
        use Quality => LinkQualityOverrides;
        use Who => ActorSelector;
        use tell => describe_command;
        use DiskChange => DiskFaultOrRepair;
    } };
    (command::syntax) => { derive::renamed! {
        impl DiskFaultOrRepair {
            Ok => Healthy;
            Fail => FailWritesAndSyncs;
            Corrupt => CorruptLatestDurableWrite;
        }
        impl Command { fn disturbs(&self) -> bool => is_fault; }
    } };
    (context) => { derive::renamed! {
        impl<P: Protocol> Context<'_, P> {
            fn monotonic(&self) -> Time => monotonic_time;
            fn wall(&self) -> Time => wall_time;
            fn draw(&mut self) -> KeyedRng => new_rng;
            fn send_after(&mut self, sync: SyncId, to: ActorId, message: P::Message) => send_after_sync;
            fn timer_is_set(&self, timer: P::Timer) -> bool => is_timer_set;
            fn stored(&mut self) -> &P::Durable => disk_contents;
            fn work(&mut self, span: Span) => simulate_processing_time;
            fn took(&mut self, event_equivalents: u64) => report_real_cpu_cost;
            fn fact(&mut self, fact: P::Fact) => report_fact;
            fn note(&mut self, text: impl FnOnce() -> String) => note_decision;
            fn require(&mut self, holds: bool, reason: impl FnOnce() -> String) -> bool => assert_or_abort;
            fn fail(&mut self, error: ProgramError) => abort_with_program_error;
            fn invoke(&mut self, function: &'static str, key: &str, input: impl IntoIterator<Item = Value>, label: String) -> OperationId => invoke_operation;
            fn complete(&mut self, operation: OperationId, outcome: OperationOutcome, output: impl IntoIterator<Item = Value>, answered_by: Option<ActorId>) => complete_operation;
            fn lie(&self) -> Option<&str> => byzantine_behaviour;
            fn lies_to(&self, target: ActorId) -> bool => is_byzantine_towards;
            fn nodes(&self) -> u16 => node_count;
        }
    } };
    (crate) => { derive::renamed! {
        use chunks => chunked_vec;
        use pages => paged_vec;
        use story => timeline_data;
        use Chunks => ChunkedVec;
        use BadCode => ProgramError;
        use Code => ProgramSource;
        use LabOf => ProtocolLab;
        use Labs => LabList;
        use Recovery => RecoveryInfo;
        use Story => TimelineData;
        use Moment => RunPosition;
        use Recorder => TraceRecorder;
        use View => ClusterView;
    } };
    (digest) => { derive::renamed! {
        fn of<T: Serialize + ?Sized>(value: &T) -> u64 => hash_of;
        fn absorb<T: Serialize + ?Sized>(hash: &mut u64, value: &T) => mix_into_hash;
        struct Digester => HashingSerializer;
        use Refused => SerializeError;
        use Sequence => SequenceHashingSerializer;
    } };
    (facts) => { derive::renamed! {
        use Values => LazyFactValues;
        use Sentence => LazyFactDescription;
        struct Facts => FactLog;
        impl FactLog {
            fn from(&self, event: EventId) -> usize => first_fact_index_from_event;
            fn of(&self, event: EventId) -> crate::paged_vec::Iter<'_, FactLog> => iter_for_event;
            fn next_that_matters(&self, from: usize) -> Option<usize> => next_significant_fact_index;
            fn last_that_matters(&self, before: usize) -> Option<usize> => previous_significant_fact_index;
            fn weight(&self) -> u64 => size_bytes;
        }
    } };
    (figure) => { derive::renamed! {
        struct Line => PlotSeries;
        use Quantity => PlottedQuantity;
        struct Curve => ReferenceCurve;
        use Ours => FigureReproductionMethod;
        struct Setting => CurveScenario;
        use Summary => Statistic;
        impl PlottedQuantity {
            Answered => SuccessRate;
            Unanswered => FailureRate;
            Asked => RequestRate;
            Version => TermOrViewNumber;
        }
    } };
    (ids) => { derive::renamed! { use NotAnActor => ParseActorIdError; } };
    (kit) => { derive::renamed! {
        const fn joined<const N: usize>(first: &[Parameter], second: &[Parameter]) -> [Parameter; N] => concat_parameters;
        use Unsynced => UnsyncedWrites;
        fn disk_failed<P: Protocol>(is_disk_full: bool, context: &mut Context<'_, P>) => abort_on_disk_failure;
        fn facts(trace: &Trace, name: &str) -> f64 => count_facts_named;
        struct Answers => ResponseStats;
        fn percentile(sorted_nanos: &[u64], thousandths: usize) -> f64 => percentile_ms;
        use counted => pluralize;
        impl UnsyncedWrites {
            fn write<P: Protocol>(&mut self, write: P::Write, context: &mut Context<'_, P>) => write_and_sync;
            fn pending(self) -> Option<SyncId> => pending_sync;
            fn send<P: Protocol>(self, to: ActorId, message: P::Message, context: &mut Context<'_, P>) => send_after_sync;
        }
        impl ResponseStats {
            fn of(trace: &Trace, end: Time, is_success: impl Fn(&OperationRecord) -> bool) -> Self => from_trace;
            fn count(&self) -> f64 => success_count;
            fn each_second(&self) -> f64 => successes_per_second;
            fn percent(&self) -> f64 => success_percent;
            fn latency(&self, percent: usize) -> f64 => latency_percentile_ms;
            fn messages(&self) -> f64 => messages_per_success;
        }
    } };
    (lab) => { derive::renamed! {
        struct Setup => RunSetup;
        use Stop => StopReason;
        struct Standing => InvariantStatus;
        struct Next => NextEvent;
        use Labs => LabList;
        use LabOf => ProtocolLab;
        use About => LabDescription;
        use Arrangement => ClusterLayout;
        use Claim => GuaranteeClaim;
        use Measure => MeasureSpec;
        use Mode => InvariantMode;
        use Verb => CommandSpec;
        impl StopReason { Reached => ReachedTargetTime; Budget => EventLimitReached; Quiet => NoMoreEvents; }
    } };
    (lab::info) => { derive::renamed! {
        impl LabDescription { const NONE: LabDescription => EMPTY; }
        impl LabInfo { const fn of(about: LabDescription) -> Self => from_description; }
        impl CommandSpec { const fn order(name: &'static str, usage: &'static str, doc: &'static str) -> Self => operator; }
        impl FaultClass { OneWay => OneWayPartition; Slow => SlowNode; }
        impl GuaranteeClaim {
            fn within(guarantee: &'static str, time_bound: Span, tolerated_faults: &[FaultClass]) -> Self => time_bounded;
            fn progress(recovery_time: Span, partial_heal: bool, tolerated_faults: &[FaultClass]) -> Self => liveness;
        }
    } };
    (names::name) => { derive::renamed! {
        impl NameKind {
            Strip => StatePanel;
            Lie => ByzantineBehaviour;
            Verb => LabCommand;
            Text => RewordedText;
        }
    } };
    (network) => { derive::renamed! {
        use Latency => LatencyModel;
        struct Profile => LinkProfile;
        impl LatencyModel { fn draw(&self, draw: KeyedRng) -> Span => sample; }
        impl LinkProfile { const fn clean(latency: LatencyModel) -> Self => lossless; }
        impl Network {
            fn even(latency: (Span, Span)) -> Self => with_uniform_latency;
            fn flat(nodes: LinkProfile, clients: LinkProfile) -> Self => full_mesh;
            fn profile(&self, from: ActorId, to: ActorId) -> &LinkProfile => link_profile;
        }
    } };
    (parameter) => { derive::renamed! {
        use Kind => ParameterKind;
        use Value => ParameterValue;
        use BadParameter => ParameterError;
        impl Parameter {
            const fn count(id: &'static str, default: i64, min: i64, max: i64, unit: &'static str, doc: &'static str) -> Self => integer;
            const fn starting(self, default: ParameterValue) -> Self => with_default;
            const fn live(self) -> Self => changeable_during_run;
            const fn once(self, earlier: &'static [(u32, ParameterValue)]) -> Self => with_earlier_defaults;
            fn default_at(&self, revision: u32) -> ParameterValue => default_at_revision;
            fn read(&self, text: &str) -> Result<ParameterValue, ParameterError> => parse_value;
            fn write(&self, value: ParameterValue) -> String => format_value;
            fn range(&self) -> String => describe_range;
        }
        impl Parameters {
            fn defaults_at(specs: &'static [Parameter], revision: u32) -> Self => defaults_at_revision;
            fn read(&self, spec: &Parameter, text: &str) -> Result<ParameterValue, ParameterError> => parse_value;
            fn range(&self, spec: &Parameter) -> String => describe_range;
            fn value(&self, index: usize) -> Option<ParameterValue> => value_at;
            fn switch(&self, id: &str) -> bool => get_switch;
            fn count(&self, id: &str) -> i64 => get_integer;
            fn span(&self, id: &str) -> Span => get_span;
            fn choice(&self, id: &str) -> &'static str => get_choice;
            fn changed(&self) -> Vec<String> => non_default_assignments;
        }
    } };
    (protocol) => { derive::renamed! {
        struct Recovery => RecoveryInfo;
        use Seen => ActorSnapshot;
        use Population => ActorCounts;
        use Note => DecisionNote;
        use Values => FactValues;
        use Happening => MonitorEvent;
        use Report => MonitorReport;
        impl RecoveryInfo { fn first_number(&self) -> u64 => first_request_number; }
        impl<'a, P: Protocol> Cluster<'a, P> {
            fn state(&self, id: ActorId) -> Option<&P::Actor> => actor_state;
            fn clocks(&self, id: ActorId) -> Option<(Time, Time)> => clock_readings;
        }
    } };
    (protocol::monitor) => { derive::renamed! {
        impl MonitorReport {
            fn at(actor_clock: Time, reference_clock: Option<Time>) -> Self => with_clocks;
            fn clock(&self) -> Time => actor_monotonic_time;
            fn reference(&self) -> Option<Time> => reference_actor_time;
            fn in_a_whole(self, is_cluster_fault_free: bool) -> Self => with_cluster_healthy;
            fn whole(&self) -> bool => is_cluster_healthy;
            fn broken(&mut self, invariant: impl Place, sentence: String) => violation;
            fn all_broken(&self) -> impl Iterator<Item = (usize, &str)> => all_violations;
            fn reached(&mut self, invariant: impl Place) => goal_reached;
        }
    } };
    (protocol::storage) => { derive::renamed! {
        impl<P: Protocol> Disk<P> {
            fn written(&self) -> u64 => total_write_count;
            fn unsynced(&self) -> u32 => unsynced_write_count;
            fn latest(&mut self) -> &P::Durable => contents_with_unsynced;
        }
    } };
    (random) => { derive::renamed! {
        const fn mix(hash: u64, word: u64) -> u64 => mix_u64;
        const fn finish(hash: u64) -> u64 => finalize_hash;
        use Purpose => RandomPurpose;
        struct Draw => KeyedRng;
        impl RandomPurpose {
            SecondLatency => DuplicateCopyLatency;
            Bend => MessageTampering;
            Handler => ProtocolChoice;
            Latency => MessageLatency;
            Loss => MessageLoss;
            Duplicate => MessageDuplication;
            Reorder => MessageReordering;
            Sync => DiskSyncLatency;
            Chaos => RandomFaultInjection;
            Clock => ClockError;
        }
        impl KeyedRng {
            fn word(&mut self) -> u64 => random_u64;
            fn below(&mut self, bound: u64) -> u64 => random_below;
            fn between(&mut self, low: u64, high: u64) -> u64 => random_between;
            fn chance(&mut self, basis_points: u32) -> bool => chance_in_basis_points;
            fn unit(&mut self) -> f64 => random_fraction;
        }
    } };
    (sites) => { derive::renamed! {
        fn given<'a>(initial_sites: &Sites, marks: impl IntoIterator<Item = &'a ExecutedCommand>) -> Vec<(Command, &'a ExecutedCommand)> => expand_sites_in_recorded_commands;
        impl Sites {
            fn at(&self, name: &str) -> &[ActorId] => members_of;
            fn of(&self, actor: ActorId) -> Option<&Arc<str>> => site_of;
            fn called(&self, members: &[ActorId]) -> Option<&Arc<str>> => site_with_members;
            fn between(&self, from: &str, to: &str) -> Span => latency_between;
            fn place(&mut self, name: &Arc<str>, members: &[ActorId]) -> bool => set_members;
            fn part(&mut self, names: &[Arc<str>], latency: Span) -> bool => set_latency_between;
            fn spell_out(&self, command: &Command, all_actors: &[ActorId], resolve_role: &dyn Fn(&ActorSelector) -> Option<ActorId>) -> Vec<Command> => expand_command;
        }
    } };
    (time) => { derive::renamed! {
        struct Moment => RunPosition;
        use NotASpan => ParseSpanError;
        impl Span { fn written(self) -> String => to_command_syntax; }
    } };
    (timeline_data) => { derive::renamed! {
        use Rank => RoleCategory;
        struct Lane => TimelineLane;
        struct Band => ActorStatePeriod;
        use BandState => TimelineActorState;
        use ArrowEnd => MessageOutcome;
        struct Arrow => MessageArrow;
        struct Arrows => MessageArrows;
        use Outcome => OperationOutcome;
        struct Operation => OperationRecord;
        struct Mark => ExecutedCommand;
        struct Story => TimelineData;
        impl MessageOutcome {
            Flying => InFlight;
            Cut => LostToPartition;
            Dropped => DroppedByCommand;
            fn lost(self) -> bool => is_lost;
            fn words(self) -> &'static str => description;
        }
        impl OperationOutcome { Open => Pending; }
        impl OperationRecord { fn told(&self) -> String => result_label; }
        impl ExecutedCommand { fn is_request(&self) -> bool => is_client_request; }
        impl TimelineData {
            fn band_at(&self, actor: ActorId, at: Time) -> Option<&ActorStatePeriod> => state_period_at;
            fn arrows_between(&self, from: Time, to: Time) -> std::ops::Range<usize> => arrow_indices_between;
        }
    } };
    (trace) => { derive::renamed! {
        struct Links => CausalLinks;
        use LinksOf => CausalLinksBlock;
        struct Actors => ActorSet;
        struct Events => EventLog;
        struct Note => DecisionNote;
        use Recorder => TraceRecorder;
        use Facts => FactLog;
        impl EventKind { Start => ActorStarted; Synced => DiskSynced; Verb => LabCommand; }
        impl CausalLinksBlock<'_> {
            fn all_that_is_of(&self, actors: &ActorSet) -> Option<u64> => internally_caused_event_mask;
        }
        impl ActorSet {
            fn none_of(all_actors: impl IntoIterator<Item = ActorId>) -> Self => empty_subset_of;
            fn has(&self, actor: Option<ActorId>) -> bool => is_member;
            fn add(&mut self, actor: ActorId) => insert;
        }
        impl EventLog {
            fn links(&self, index: usize) -> Option<CausalLinks> => causal_links;
            fn links_of_64(&self, block_index: usize) -> CausalLinksBlock<'_> => causal_links_block;
        }
        impl Trace {
            fn weight(&self) -> u64 => size_bytes;
            fn facts_before<'a>(&'a self, event: EventId, name: &'a str) -> impl Iterator<Item = FactRecord<'a>> => facts_by_name_up_to;
        }
        impl<'a> TraceRecorder<'a> {
            fn silent() -> Self => discarding;
            fn into(trace: &'a mut Trace) -> Self => for_trace;
            fn notes(notes: &'a mut Vec<DecisionNote>) -> Self => for_decision_notes;
        }
    } };
    (view) => { derive::renamed! {
        use Status => ActorStatus;
        struct Field => InspectorField;
        struct Site => SiteView;
        struct Aborted => AbortReason;
        struct Flight => InFlightMessageView;
        struct Broken => ActiveFault;
        use CellState => LogCellState;
        struct Cell => LogCell;
        struct Row => LogRow;
        use Body => StatePanelBody;
        use Tone => Emphasis;
        struct Entry => TableEntry;
        struct Ring => HashRingView;
        struct RingPoint => HashRingToken;
        struct Bars => BarChart;
        struct Scale => ClockOffsetChart;
        struct ScaleRow => ClockOffsetRow;
        struct ScaleMark => ClockReading;
        struct Pending => PendingOperation;
        struct View => ClusterView;
        struct Strip => StatePanel;
        struct RingKey => HashRingKey;
        impl ActorStatus { Off => NotStarted; }
        impl ActorView {
            fn field(&mut self, id: &'static str, name: &'static str, value: impl ToString, changed_by_fact: &'static str) => add_field;
        }
        impl StatePanel { fn entry(&self, actor: ActorId, column: &str) -> Option<&TableEntry> => table_entry; }
        impl Emphasis { Leading => Leader; Changing => InTransition; Odd => Divergent; }
        impl TableEntry {
            fn tone(self, tone: Emphasis) -> Self => emphasised;
            fn version(self, version: u64) -> Self => with_version;
            fn detail(self, detail: impl Into<Arc<str>>) -> Self => with_tooltip;
        }
    } };
    (world) => { derive::renamed! { use Stores => ProtocolTypedStorage; } };
}

pub(crate) use aliases;
