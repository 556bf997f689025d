//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (calls) => { sim::renamed! {
        use Calls => OverloadLab;
        use guard => overload_protection;
        impl Actor { fn caller(&self) -> &OutboundCallManager => outbound_calls; }
        impl Timer { Next => WorkSliceDone; Calm => SurgeEnd; }
    } };
    (calls::cache) => { sim::renamed! {
        impl Cache {
            fn has(&mut self, key: ItemKey, now: Time) -> bool => is_fresh;
            fn keep(&mut self, key: ItemKey, expires_at: Time) => insert;
            fn kept(&self) -> u32 => cached_key_count;
            fn waiting(&self) -> u32 => waiter_count;
            fn joined(&mut self, job: ReceivedRequest) -> bool => coalesce_store_read;
            fn turn(&mut self) -> Option<ItemKey> => pop_key_awaiting_store_read;
            fn waiters(&mut self, key: ItemKey) -> Vec<ReceivedRequest> => take_waiters;
        }
    } };
    (calls::caller) => { sim::renamed! {
        use Cause => CallPurpose;
        struct Call => OutboundCall;
        struct Done => FinishedCall;
        struct Caller => OutboundCallManager;
        impl CallPurpose { Cache => CacheFill; }
        impl OutboundCallManager {
            fn open(&self) -> u32 => open_call_count;
            fn oldest(&self) -> Option<(ItemKey, u32)> => oldest_call_key_with_attempts;
            fn keys(&self) -> impl Iterator<Item = ItemKey> => open_call_keys;
            fn budget(&self) -> &RetryBudget => retry_budget;
            fn gates(&self) -> impl Iterator<Item = (ActorId, &CalleeOverloadGuard)> => callee_overload_guards;
            fn begin(&mut self, origin: CallPurpose, key: ItemKey, time_limit: Span, context: &mut Context<'_>) -> Option<FinishedCall> => start_call;
            fn on_attempt_over(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> => on_attempt_timeout;
            fn on_retry(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> => on_backoff_elapsed;
            fn on_hedge(&mut self, call_id: u64, context: &mut Context<'_>) => on_hedge_timer;
            fn on_due(&mut self, call_id: u64, context: &mut Context<'_>) -> Option<FinishedCall> => on_deadline;
            fn state(&self, callee: ActorId) -> BreakerState => breaker_state;
        }
    } };
    (calls::client) => { sim::renamed! {
        struct Recent => RecentCallOutcomes;
        use Verb => UserCommand;
        fn read_verb(verb: &str, args: &[std::sync::Arc<str>]) -> Result<UserCommand, String> => parse_command;
        impl RecentCallOutcomes { fn good(&self) -> (u32, u32) => success_and_total_counts; }
        impl Client {
            fn caller(&self) -> &OutboundCallManager => outbound_calls;
            fn recent(&self) -> RecentCallOutcomes => recent_outcomes;
            fn surge(&self) -> u32 => load_surge_factor;
            fn ask(&mut self, key: ItemKey, context: &mut Context<'_>) => start_call;
        }
        impl UserCommand { Flush => FlushCache; }
    } };
    (calls::fact) => { sim::renamed! {
        use Part => Tier;
        impl Tier { Front => FrontEnd; }
        impl Fact {
            Cold => CacheEmptied;
            Expired => ExpiredRequestDropped;
            Hedges => HedgedRequestSent;
            Unaffordable => RetryBudgetExhausted;
            Reconnects => DevicesReconnecting;
        }
    } };
    (calls::invariants) => { sim::renamed! {
        impl Invariant {
            Goodput => GoodputRecovers;
            Queue => QueueBounded;
            Single => SingleFlightPerKey;
            Bulkhead => BulkheadRespected;
            Budget => RetriesWithinBudget;
            Gone => NoExpiredRequestServed;
            Open => BreakerHonoursCooldown;
            Returns => SometimesGoodputRecovery;
            TurnedAway => SometimesLoadShedding;
            Expired => SometimesExpiredRequestDrop;
            Retried => SometimesSuccessfulRetry;
            Hedged => SometimesHedgedRequestWins;
            Unaffordable => SometimesRetryBudgetExhausted;
            Opens => SometimesBreakerOpens;
            Closes => SometimesBreakerCloses;
            Shared => SometimesCacheMissCoalescing;
            Lost => SometimesCacheLoss;
            Reconnects => SometimesDeviceReconnection;
        }
    } };
    (calls::message) => { sim::renamed! {
        use Key => ItemKey;
        fn read_key(text: &str) -> Result<ItemKey, String> => parse_item_key;
        use Answer => ResponseStatus;
        impl ResponseStatus {
            Busy => Overloaded;
            Late => DeadlineExceeded;
            Failed => DownstreamFailed;
            fn word(self) -> &'static str => label;
        }
        impl Message { Hello => ReconnectRequired; }
    } };
    (calls::node) => { sim::renamed! {
        use Part => Tier;
        impl Tier {
            fn of(node: ActorId, settings: &Settings) -> Self => of_node;
            fn manners(self, settings: &Settings) -> RequestProcessingConfig => request_processing_config;
        }
        impl Node {
            fn part(&self) -> Tier => tier;
            fn server(&self) -> &RequestProcessor => request_processor;
            fn caller(&self) -> &OutboundCallManager => outbound_calls;
            fn bulkhead(&self) -> u32 => bulkhead_limit;
            fn held(&self) -> u32 => requests_awaiting_callee_count;
            fn flush(&mut self, context: &mut Context<'_>) => flush_cache;
        }
    } };
    (calls::overload_protection) => { sim::renamed! {
        struct Budget => RetryBudget;
        use State => BreakerState;
        struct Gate => CalleeOverloadGuard;
        use Turn => BreakerTransition;
        impl RetryBudget {
            fn earn(&mut self, settings: &Settings) => earn_credit_for_call;
            fn spend(&mut self, settings: &Settings) -> bool => try_spend_retry;
            fn give_back(&mut self) => refund_retry;
            fn left(&self) -> u64 => retries_left;
            fn retries(&self) -> u64 => retry_count;
            fn kept(&self) -> bool => is_within_budget;
        }
        impl BreakerState { fn word(self) -> &'static str => label; }
        impl BreakerTransition { Stays => Unchanged; }
        impl CalleeOverloadGuard {
            fn state(&self) -> BreakerState => breaker_state;
            fn throttled(&self) -> u32 => throttle_basis_points;
            fn admits(&mut self, now: Time, settings: &Settings, draw: &mut KeyedRng) -> Option<u32> => try_admit;
            fn outcome(&mut self, generation: Option<u32>, is_success: bool, now: Time, settings: &Settings) -> BreakerTransition => record_outcome;
        }
    } };
    (calls::server) => { sim::renamed! {
        struct Job => ReceivedRequest;
        struct Manners => RequestProcessingConfig;
        const SLICE: Span => WORK_SLICE_DURATION;
        struct Server => RequestProcessor;
        fn job(from: ActorId, call: u64, attempt: u32, key: ItemKey, left: Option<Span>, context: &Context<'_>) -> ReceivedRequest => build_received_request;
        impl ReceivedRequest {
            fn answer(&self, answer: ResponseStatus, context: &mut Context<'_>) => reply;
            fn left(&self, context: &Context<'_>) -> Span => time_left;
        }
        impl RequestProcessor {
            fn waiting(&self) -> u32 => queue_len;
            fn busy(&self) -> bool => is_busy;
            fn arrive(&mut self, job: ReceivedRequest, awaiting_downstream: u32, policy: &RequestProcessingConfig, context: &mut Context<'_>) => enqueue_or_shed;
            fn begin(&mut self, policy: &RequestProcessingConfig, context: &mut Context<'_>) => serve_next_if_idle;
            fn on_slice(&mut self, context: &mut Context<'_>) -> Option<ReceivedRequest> => on_work_slice_done;
            fn tell(&mut self, awaiting_downstream: u32, context: &mut Context<'_>) => report_backlog_if_changed;
            fn tell_work(&mut self, context: &mut Context<'_>) => report_busy_state;
        }
    } };
    (calls::settings) => { sim::renamed! {
        use Retrying => RetryingLayers;
        use Guard => OverloadGuardKind;
        use Order => QueueDiscipline;
        const FRONT: ActorId => FRONT_END_NODE;
        const UNTOLD: Span => DEFAULT_DEADLINE;
        const BURST: u64 => INITIAL_RETRIES_IN_BUDGET;
        fn left(now: Time, deadline: Time) -> Span => time_until;
        impl RetryingLayers { Devices => DevicesOnly; Everywhere => AllLayers; }
        impl OverloadGuardKind { Breaker => CircuitBreaker; Throttle => AdaptiveThrottle; Off => Unguarded; }
        impl Settings {
            fn services(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> => service_ids;
            fn store(&self) -> ActorId => store_node;
            fn targets(&self, caller: ActorId) -> (u16, u16) => first_callee_number_with_count;
            fn attempts(&self, caller: ActorId) -> u32 => max_attempts_for;
            fn attempt(&self, caller: ActorId) -> Span => attempt_timeout;
            fn guards(&self) -> OverloadGuardKind => effective_overload_guard;
            fn around(&self, wait: Span, draw: &mut KeyedRng) -> Span => apply_jitter;
            fn back_off(&self, attempts: u32, draw: &mut KeyedRng) -> Span => jittered_backoff;
            fn reconnect(&self, draw: &mut KeyedRng) -> Span => reconnect_delay;
            fn asked(&self) -> u64 => offered_requests_per_kilosecond;
            fn suffices(&self) -> bool => can_handle_normal_load;
            fn recovery(&self) -> Span => goodput_recovery_time;
            fn recovery_of_each(&self) -> Span => max_response_time_after_healing;
        }
    } };
    (functions) => { sim::renamed! {
        use Functions => ServerlessLab;
        use scaler => autoscaler;
        impl Timer {
            Ask => NextRequest;
            Calm => SurgeEnd;
            Poll => PollQueue;
            Sample => TakeAutoscalerSample;
            Start => ColdStartDone;
            Limit => FunctionTimeout;
        }
    } };
    (functions::autoscaler) => { sim::renamed! {
        struct Scaler => Autoscaler;
        fn wish(current_instances: u64, ready_instances: u64, total_utilisation_percent: u64, target_percent: u64) -> u64 => desired_instance_count;
        impl Autoscaler {
            fn note(&mut self, count: u64, now: Time) => record_concurrency;
            fn computed(&mut self, span: Span) => add_cpu_time;
            fn sample(&mut self, ready: u32, starting: u32, now: Time, settings: &Settings) -> Fact => recompute_desired_instances;
        }
    } };
    (functions::client) => { sim::renamed! {
        use Verb => UserCommand;
        impl Client {
            fn open(&self) -> (u32, Option<(String, ActorId)>) => unanswered_request_summary;
            fn surge(&self) -> u32 => load_surge_factor;
        }
        impl UserCommand {
            Count => CountOrders;
            fn read(verb: &str, args: &[Arc<str>]) -> Result<Self, String> => parse;
        }
    } };
    (functions::database) => { sim::renamed! {
        impl Database {
            fn store(&self) -> &DurableOrderStore => order_store;
            fn held(&self, actor: ActorId) -> u32 => connections_held_by;
            fn taken(&self) -> (u32, u32) => connection_counts;
            fn waiting(&self) -> u32 => waiting_query_count;
        }
    } };
    (functions::fact) => { sim::renamed! {
        use Life => InstanceState;
        impl InstanceState {
            Gone => NotRunning;
            Starting => ColdStarting;
            Frozen => IdleAndWarm;
            fn word(self) -> &'static str => label;
        }
    } };
    (functions::instance) => { sim::renamed! {
        struct Instance => FunctionInstance;
        impl FunctionInstance {
            fn life(&self) -> InstanceState => state;
            fn task(&self) -> Option<&InvocationTask> => current_task;
        }
    } };
    (functions::invariants) => { sim::renamed! {
        impl Invariant {
            SlotLeft => ConnectionsNeverExhausted;
            GoodOnes => NoValidOrderDeadLettered;
            OnlyAfterRun => TriedBeforeDeadLetter;
            FollowsLoad => InstanceCountTracksLoad;
            Cold => SometimesColdStart;
            TurnedAway => SometimesThrottling;
            Twice => SometimesOrderRetried;
            Aside => SometimesDeadLetter;
            Waits => SometimesConnectionWait;
            Silent => SometimesHungInstance;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (functions::message) => { sim::renamed! {
        use Word => OrderPayload;
        const BAD: &str => MALFORMED_PAYLOAD_PREFIX;
        fn is_good(payload: &str) -> bool => is_payload_well_formed;
        use Task => InvocationTask;
        use Outcome => InvocationResult;
        use Ask => DatabaseQuery;
        use Answer => DatabaseResponse;
        impl InvocationTask { Start => WarmUp; }
        impl InvocationResult { Ready => WarmedUp; Error => FunctionFailed; }
        impl DatabaseQuery { Count => CountOrders; }
        impl DatabaseResponse { Added => OrderStored; Refused => ConnectionRefused; }
    } };
    (functions::platform) => { sim::renamed! {
        use Seat => InstanceSlotState;
        struct Platform => FaasPlatform;
        impl InstanceSlotState { Gone => NotRunning; Free => Idle; Lost => Unresponsive; }
        impl FaasPlatform {
            fn store(&self) -> &DurableOrderStore => order_store;
            fn seats(&self) -> &[InstanceSlotState] => instance_slots;
            fn task(&self, slot: InstanceSlotState) -> Option<&InvocationTask> => in_flight_task;
            fn holder(&self, order: OrderId) -> Option<ActorId> => instance_assigned_to_order;
            fn instances(&self) -> u32 => running_instance_count;
            fn waiting(&self) -> u32 => waiting_task_count;
        }
    } };
    (functions::settings) => { sim::renamed! {
        use Scaling => ScalingMode;
        const PLATFORM: ActorId => PLATFORM_NODE;
        const DATABASE: ActorId => DATABASE_NODE;
        const OWN: u32 => INSTANCE_POOL_SIZE;
        fn instance(slot_index: u16) -> ActorId => instance_node;
        impl ScalingMode { Requests => OnDemand; }
        impl Settings {
            fn seats(&self) -> impl Iterator<Item = ActorId> + use<> => instance_nodes;
            fn office(&self) -> ActorId => direct_database_client;
            fn is_scaled(&self) -> bool => uses_autoscaler;
            fn handling(&self) -> Span => query_cpu_time;
            fn silence(&self) -> Span => invocation_result_timeout;
            fn suffices(&self) -> bool => has_capacity_for_peak_load;
            fn is_patient(&self) -> bool => client_timing_permits_liveness;
            fn recovery(&self) -> Span => max_client_recovery_time;
        }
    } };
    (functions::store) => { sim::renamed! {
        struct Letter => QueuedOrder;
        struct Store => DurableOrderStore;
        use Write => OrderStoreDiskWrite;
        struct Disk => InMemoryOrderStore;
        impl InMemoryOrderStore {
            fn send(&self, to: ActorId, message: Message, context: &mut Context<'_>) => send_when_durable;
        }
    } };
    (jobs) => { sim::renamed! {
        use Jobs => JobsLab;
        use program => workflow;
        use tool => external_service;
        impl Timer {
            Beat => Heartbeat;
            Rise => WorkerRestart;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (jobs::client) => { sim::renamed! {
        impl JobsClientRequest { Order => PlaceOrder; }
        impl ClientState { fn label(&self, request: JobsClientRequest) -> String => request_label; }
    } };
    (jobs::external_service) => { sim::renamed! {
        struct Tool => ExternalService;
        impl ExternalService { fn pays(&self) -> bool => is_payment_service; }
    } };
    (jobs::invariants) => { sim::renamed! {
        impl Invariant {
            PaidOnce => PaidAtMostOnce;
            Ends => EveryWorkflowEnds;
            OthersGoOn => PoisonJobIsolated;
            Replay => ReplayMatchesHistory;
            NoRepeat => NoDuplicateEmailIfNoFault;
            Mailed => EmailedAtLeastOnce;
            Known => SometimesPaymentDedup;
            Two => SometimesTaskOnTwoWorkers;
            Late => SometimesLateResultIgnored;
            Twice => SometimesDuplicateEmail;
            Overdue => SometimesOverdueTimer;
            Dies => SometimesPoisonJobCrash;
            Aside => SometimesDeadLetter;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (jobs::job) => { sim::renamed! {
        use Page => LedgerPage;
        use Call => Activity;
        use Answer => ActivityResult;
        use Recorded => RecordedActivity;
        use End => WorkflowOutcome;
        use Entry => HistoryEvent;
        use Pending => PendingTask;
        struct Key => IdempotencyKey;
        fn listed(steps: &Arc<[RecordedActivity]>) -> String => format_activities;
        impl JobId {
            fn blank(index: u64) -> Self => nth_poison_job;
            fn is_blank(self) -> bool => is_poison;
            fn page(self) -> LedgerPage => ledger_page;
        }
        impl LedgerPage { fn read(text: &str) -> Result<Self, String> => parse; }
        impl Activity { Ask => AskAiModel; Wait => Sleep; }
        impl ActivityResult { Now => BuyNow; Later => BuyLater; Done => Succeeded; }
        impl WorkflowOutcome { Done => Completed; Silent => TaskTimedOut; Misfit => ReplayMismatch; }
        impl HistoryEvent {
            CodeQueued => WorkflowTaskScheduled;
            CodeTaken => WorkflowTaskStarted;
            CodeRun => WorkflowTaskCompleted;
            StepTaken => ActivityStarted;
        }
        impl PendingTask { Code => ReplayWorkflow; Timer => WaitForTimer; Nothing => NoTask; }
        impl Job {
            fn pending(&self) -> PendingTask => pending_task;
            fn steps(&self) -> impl Iterator<Item = RecordedActivity> => completed_activities;
            fn done(&self) -> u32 => completed_activity_count;
            fn end(&self) -> Option<WorkflowOutcome> => outcome;
            fn paid(&self) -> Option<bool> => is_scheduled_payment_completed;
        }
    } };
    (jobs::message) => { sim::renamed! {
        fn short(call: Activity) -> &'static str => activity_label;
        fn brief(task: PendingTask) -> &'static str => task_label;
        fn told(end: WorkflowOutcome, paid: Option<bool>) -> String => describe_outcome;
        fn names(jobs: &[JobId]) -> String => format_job_names;
        fn paid_for(jobs: &[JobId]) -> String => describe_payments;
    } };
    (jobs::service) => { sim::renamed! {
        use Place => TaskState;
        struct Service => WorkflowService;
        impl TaskState { Rests => BackingOff; Waits => Sleeping; }
        impl WorkflowService { fn place(&self, job: JobId) -> Option<TaskState> => task_state; }
    } };
    (jobs::settings) => { sim::renamed! {
        const SERVICE: ActorId => WORKFLOW_SERVICE_NODE;
        impl Settings {
            fn nodes(&self) -> u16 => node_count;
            fn workers(&self) -> impl DoubleEndedIterator<Item = ActorId> + use<> => worker_ids;
            fn tool(&self, is_payment: bool) -> ActorId => external_service_node;
            fn hidden(&self) -> Span => effective_visibility_timeout;
            fn beat(&self) -> Span => heartbeat_interval;
            fn rest(&self, delivery_count: u32) -> Span => redelivery_backoff;
            fn recovery(&self) -> Span => max_client_recovery_time;
            fn is_timely(&self) -> bool => can_guarantee_completion;
        }
    } };
    (jobs::store) => { sim::renamed! {
        use Write => DiskWrite;
        struct Booked => LedgerEntry;
        struct Store => DurableJobStore;
        impl DurableJobStore {
            fn version(&self) -> u32 => workflow_code_version;
            fn is_old(&self, client: ActorId, job: JobId) -> bool => has_client_started_later_job;
            fn next_blank(&self) -> JobId => next_poison_job_id;
            fn page(&self, page: LedgerPage) -> &[LedgerEntry] => ledger_page;
            fn pages(&self) -> impl Iterator<Item = (LedgerPage, &[LedgerEntry])> => ledger_pages;
            fn times(&self, job: JobId, call: Activity) -> u32 => activity_execution_count;
        }
    } };
    (jobs::worker) => { sim::renamed! {
        struct Task => RunningActivity;
        impl Worker {
            fn is_up(&self) -> bool => is_process_running;
            fn tasks(&self) -> impl ExactSizeIterator<Item = (JobId, RunningActivity)> => running_activities;
        }
    } };
    (jobs::workflow) => { sim::renamed! {
        use Next => ReplayOutcome;
        fn run(recorded: &[RecordedActivity], version: u32, recipients: &[u8]) -> ReplayOutcome => replay_workflow;
        impl ReplayOutcome { End => Completed; }
    } };
    (scale) => { sim::renamed! {
        use Scale => ScalingLab;
        use books => shop_state;
        use front => front_end;
        use meter => utilisation;
        impl Actor {
            fn meter(&self) -> Option<&UtilisationMeter> => utilisation_meter;
            fn books(&self) -> Option<&ShopState> => shop_state;
        }
        impl Timer {
            Go => FlushPendingLogWork;
            Beat => Heartbeat;
            Second => UtilisationTick;
            Think => ClientNextRequest;
            Retry => ClientRetry;
            GiveUp => ClientGiveUp;
        }
    } };
    (scale::fact) => { sim::renamed! { impl NodeRole { Front => FrontEnd; fn role(self) -> Role => to_display_role; } } };
    (scale::front_end) => { sim::renamed! {
        struct Front => FrontEnd;
        use Case => OrderRecord;
        use Stage => OrderStage;
        impl FrontEnd {
            fn meter(&self) -> &UtilisationMeter => utilisation_meter;
            fn open(&self) -> (usize, usize) => running_and_queued_counts;
            fn cases(&self) -> impl Iterator<Item = (ActorId, &OrderRecord)> => latest_orders;
        }
    } };
    (scale::invariants) => { sim::renamed! {
        impl Invariant {
            Once => ChargedExactlyOnce;
            Whole => OrderIsAtomic;
            Agree => ReplicasAgree;
            Forward => MonotonicReads;
            Timely => LatencyTargetMet;
            Grows => ScaleOutDropsNoOrders;
            Slower => SometimesScaleOutSlowdown;
            Shares => SometimesGroupCommit;
            Parks => SometimesReadWaitsForCatchUp;
            Returns => SometimesLeaderLogRecovery;
            Drops => SometimesLogTruncation;
            GaveUp => SometimesClientGivesUp;
        }
    } };
    (scale::journal) => { sim::renamed! {
        struct Journal => GroupCommitJournal;
        impl GroupCommitJournal {
            fn durable(&self) -> u64 => durable_log_length;
            fn sync(&mut self, context: &mut Context<'_>) => start_sync_if_idle;
            fn send(&mut self, to: ActorId, message: Message, context: &mut Context<'_>) => send_when_durable;
        }
    } };
    (scale::log) => { sim::renamed! {
        use What => EntryPayload;
        struct Entry => LogEntry;
        use Servers => ServerSet;
        use Write => DiskWrite;
        struct Disk => DurableState;
        impl ServerSet {
            fn first(count: u16) -> Self => first_n_nodes;
            fn with(self, server: ActorId) -> Self => with_server;
            fn has(self, server: ActorId) -> bool => contains;
        }
        impl Log {
            fn last(&self) -> u64 => last_index;
            fn life(&self, index: u64) -> u32 => leader_incarnation_at;
            fn after(&self, index: u64, count: u64) -> impl Iterator<Item = &LogEntry> => entries_after;
            fn cut(&mut self, len: u64) => truncate;
        }
    } };
    (scale::message) => { sim::renamed! {
        use Answer => ClientResponse;
        impl ClientResponse { Done => OrderCompleted; Undone => OrderRolledBack; }
    } };
    (scale::order) => { sim::renamed! {
        const GOODS: u16 => CATALOGUE_ITEM_COUNT;
        const PARTNERS: ItemKey => EXTERNALLY_SUPPLIED_ITEM;
        const MOST_PIECES: u32 => MAX_QUANTITY;
        struct Id => OrderId;
        use Stage => OrderStage;
        struct Case => OrderRecord;
        use Step => OrderStep;
        const STEPS: [OrderStep; 4] => ORDER_STEPS;
        impl Order {
            fn price(&self) -> u64 => unit_price;
            fn plain(&self) -> String => label_without_sequence_number;
            fn read(args: &[Arc<str>]) -> Result<Self, String> => parse;
        }
        impl OrderStage {
            Doing => InProgress;
            Undoing => RollingBack;
            Done => Completed;
            Undone => RolledBack;
        }
        impl OrderRecord { fn is_over(&self) -> bool => is_finished; }
        impl OrderStep {
            Price => LookUpPrice;
            Reserve => ReserveItems;
            Charge => ChargeClient;
            Record => RecordOrder;
            fn verb(self, is_compensation: bool) -> &'static str => action_name;
        }
    } };
    (scale::server) => { sim::renamed! {
        use AT_ONCE => MAX_ENTRIES_APPLIED_PER_BATCH;
        impl Server {
            fn meter(&self) -> &UtilisationMeter => utilisation_meter;
            fn books(&self) -> &ShopState => shop_state;
            fn leads(&self) -> bool => is_leader;
            fn progress(&self) -> (u64, u64) => log_length_and_commit_index;
        }
    } };
    (scale::service) => { sim::renamed! {
        struct Service => Microservice;
        impl Microservice {
            fn meter(&self) -> &UtilisationMeter => utilisation_meter;
            fn books(&self) -> &ShopState => shop_state;
        }
    } };
    (scale::settings) => { sim::renamed! {
        const AT_ONCE: u64 => MAX_ENTRIES_APPLIED_PER_BATCH;
        use Shape => Architecture;
        use Reads => ReadPolicy;
        impl Architecture { One => Monolith; Five => Microservices; }
        impl ReadPolicy { Leader => LeaderOnly; Any => AnyServer; }
        impl Settings {
            const FIRST: ActorId => ORDER_ENTRY_NODE;
            const fn service(step: OrderStep) -> ActorId => service_node;
            fn population(&self) -> (u16, u16) => node_and_spare_counts;
            fn order(&self) -> Span => order_processing_time;
            fn shipping(&self) -> (u64, u64, Span) => batch_window_timeout;
            fn portion(&self, handled_items: u32, total_items: u32) -> u32 => handled_item_target_for_call;
            fn misreads(&self, shape: Architecture, node: ActorId) -> bool => runs_old_code_version;
            fn limit(&self) -> Span => latency_target;
            fn recovery(&self) -> Span => max_client_recovery_time;
            fn answers_all(&self) -> bool => can_answer_every_order;
            fn is_timely(&self) -> bool => can_meet_latency_target;
        }
    } };
    (scale::shop_state) => { sim::renamed! {
        struct Mark => OrderStepProgress;
        struct Change => OrderStepChange;
        use Found => OrderStepDecision;
        struct Books => ShopState;
        impl OrderStepDecision { Known => Duplicate; Over => Superseded; }
        impl ShopState {
            fn step(&self, step: OrderStep, id: OrderId, order: &Order, item_count: u32, price: u64, misreads_gift_flag: bool) -> OrderStepDecision => evaluate_step;
            fn undo(&self, step: OrderStep, id: OrderId, order: &Order) -> OrderStepDecision => evaluate_compensation;
            fn carry_out(&mut self, id: OrderId, order: &Order, misreads_gift_flag: bool) => apply_all_order_steps;
            fn mark(&self, client: ActorId, step: OrderStep) -> Option<OrderStepProgress> => progress_of;
            fn newest(&self, client: ActorId) -> Option<&Order> => latest_order;
            fn recorded(&self, client: ActorId) -> u64 => latest_recorded_request_id;
            fn sum(&self) -> u32 => checksum;
            fn overcharged(&self, id: OrderId, order: &Order) -> Option<(u64, u64)> => charged_vs_owed_if_different;
        }
    } };
    (scale::utilisation) => { sim::renamed! {
        struct Done => CpuTimeTotals;
        struct Meter => UtilisationMeter;
        impl CpuTimeTotals { fn percent(&self) -> (u64, u64) => client_vs_coordination_percent; }
        impl UtilisationMeter {
            fn last(&self) -> CpuTimeTotals => last_second_cpu_totals;
            fn own(&mut self, span: Span, context: &mut Context<'_>) => spend_cpu_on_client_work;
            fn messages(&mut self, count: u64, context: &mut Context<'_>) => spend_cpu_on_peer_messages;
            fn order(&mut self) => record_order;
            fn read(&mut self) => record_read;
            fn on_second(&mut self, context: &mut Context<'_>) => on_second_elapsed;
        }
    } };
}

pub(crate) use aliases;
