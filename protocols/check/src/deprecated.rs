//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (append_rewrite) => { derive::renamed! {
        struct Unfolded => RewrittenAppendHistory;
        fn unfold(history: &History) -> Result<Option<RewrittenAppendHistory>, HistoryError> => rewrite_appends_as_cas;
    } };
    (check) => { derive::renamed! {
        struct Request => HistoryCheckOptions;
        const MEMORY: u64 => DEFAULT_MEMORY_LIMIT_BYTES;
        const STEPS: u64 => DEFAULT_STEP_BUDGET;
        use CheckError => HistoryCheckError;
        struct Claim => GuaranteeResult;
        struct Witness => GuaranteeWitness;
        struct Evidence => Counterexample;
        struct Shown => CounterexampleOperation;
        struct Checking => HistoryCheck;
        const OF_TRANSACTIONS: [Guarantee; 10] => TRANSACTION_GUARANTEES;
        use map => model_map;
        impl GuaranteeResult {
            fn numbered_as_in_file(self, synthetic_count: u32) -> Self => renumbered_to_match_file;
        }
        impl HistoryCheck {
            fn imported(&self) -> &ImportedHistory => imported_history;
            fn share(&self) -> f32 => progress_fraction;
            fn claims(&self) -> Vec<GuaranteeResult> => guarantee_results;
            fn map(&self) -> ModelStatusMap => consistency_model_statuses;
        }
    } };
    (check::model_map) => { derive::renamed! {
        struct Known => CheckedModelResult;
        struct Node => ConsistencyModelWithStatus;
        struct ModelMap => ModelStatusMap;
        use Standing => ModelStatus;
        impl ModelStatusMap {
            fn of_promises<'a>(guarantees: impl IntoIterator<Item = (&'a str, Option<bool>)>, scope: OperationGranularity) -> Self => from_guarantees;
            fn node(&self, model: Model) -> &ConsistencyModelWithStatus => entry;
            fn strongest_held(&self) -> Vec<Model> => strongest_satisfied;
            fn weakest_broken(&self) -> Vec<Model> => weakest_violated;
        }
    } };
    (consistency) => { derive::renamed! {
        struct Setting => ConsistencyOptions;
        struct Bound => StalenessBound;
        struct Times => EventTimestampsByPosition;
        use Examination => ConsistencyCheck;
        use Finding => ConsistencyResult;
        use Witness => ConsistencyWitness;
        use known => supported_guarantees;
        use Explain => CounterexampleSearch;
        use Standing => GuaranteeStatus;
        use Watch => IncrementalConsistencyChecker;
        impl EventTimestampsByPosition {
            fn of_clock(clock: impl IntoIterator<Item = (u64, u64)>) -> Self => from_timestamps;
            fn is_clock(&self) -> bool => has_timestamps;
        }
    } };
    (consistency::full_check) => { derive::renamed! {
        impl ConsistencyCheck {
            fn without_proofs(self) -> Self => without_counterexamples;
            fn finding(&self, guarantee: Guarantee) -> ConsistencyResult => result_for;
        }
    } };
    (consistency::incremental) => { derive::renamed! {
        impl IncrementalConsistencyChecker {
            fn tell_time(&mut self, position: u64, nanos: u64) => record_timestamp;
            fn invoke(&mut self, history: &History, op_index: u32) => on_invoke;
            fn complete(&mut self, history: &History, op_index: u32) => on_complete;
            fn standing_at(&self, guarantee: Guarantee, position: u64) -> GuaranteeStatus => status_at;
            fn explain(&self, history: &History, guarantee: Guarantee, position: u64) -> Option<CounterexampleSearch> => start_counterexample_search;
            fn staleness(&self) -> Option<(Staleness, Staleness)> => stalest_read_per_metric;
        }
    } };
    (crate) => { derive::renamed! {
        use judge => linearizability_monitor;
        use story => explanation;
        use unfold => append_rewrite;
        use Judge => LinearizabilityMonitor;
        use JudgeError => RejectedEventError;
        use Verdict => LinearizabilityVerdict;
        use Judges => LiveCheckers;
        use Cell => SingleValueModel;
        use CellCall => RegisterCall;
        use Because => OrderingConstraintReason;
        use Proof => ViolationProof;
        use Why => ProofOrderingConstraint;
        use Story => ViolationExplanation;
    } };
    (explanation) => { derive::renamed! {
        struct Part => ProofOperation;
        struct Story => ViolationExplanation;
        impl ViolationProof {
            fn story(&self) -> ViolationExplanation => explain;
            fn story_with(&self, client_name: &dyn Fn(u32) -> String) -> ViolationExplanation => explain_with_client_names;
        }
    } };
    (history) => { derive::renamed! {
        impl Outcome { Open => Pending; }
        impl Invocation { fn begun(self, position: u64) -> Operation => into_pending_operation; }
        impl Operation {
            fn precedes(&self, other: &Operation) -> bool => precedes_in_real_time;
            fn as_of(&self, position: u64) -> Option<Operation> => as_of_position;
        }
        impl History {
            fn as_of(&self, position: u64) -> History => as_of_position;
            fn with_refusals_as_reads(self) -> History => with_rejected_txns_as_reads;
            fn end(&self) -> Option<u64> => last_event_position;
            fn invoke(&mut self, position: u64, call: Invocation) -> Result<u32, HistoryError> => record_invocation;
            fn complete(&mut self, position: u64, id: u64, outcome: Outcome, output: Values) -> Result<u32, HistoryError> => record_completion;
        }
    } };
    (isolation) => { derive::renamed! {
        use Shape => CycleShape;
        use Because => DependencyReason;
        use Cases => VersionOrderCaseAnalysis;
        use Expected => ExpectedInternalRead;
        use Finding => AnomalyFinding;
        use Link => Dependency;
        use Proof => AnomalyProof;
        use Answer => ModelVerdict;
        use Examination => IsolationCheck;
        use Goal => RequestedModels;
        use Reason => UndecidedReason;
        use Report => IsolationReport;
        use Witness => WitnessOrder;
        use Builder => TransactionHistoryBuilder;
        use Conventions => HistoryFormatAssumptions;
        use Draft => TransactionInput;
        use Initial => InitialValue;
        use List => ObservedListHandle;
        use Moment => EventPositionAndTimestamp;
        use Mop => MicroOp;
        use Objects => KeyDataType;
        use Seen => ReadResult;
        use Sessions => LevelsRequiringSessionOrder;
        use Step => MicroOpInput;
        use Transactions => TransactionHistory;
        use TransactionsError => TransactionHistoryError;
        use Models => ModelSet;
        use Order => ExtraOrderingEdges;
        use Standing => ModelStatus;
        use Statuses => ModelStatuses;
        use story => explain_finding;
    } };
    (isolation::evidence) => { derive::renamed! {
        use Because => DependencyReason;
        struct Link => Dependency;
        use Expected => ExpectedInternalRead;
        use Cases => VersionOrderCaseAnalysis;
        use Proof => AnomalyProof;
        struct Finding => AnomalyFinding;
        impl DependencyReason {
            Process => SessionOrder;
            Time => RealTimeOrder;
            Supposed => AssumedWriteOrder;
        }
        impl VersionOrderCaseAnalysis { fn circles(&self) -> u32 => cycle_count; }
    } };
    (isolation::full_check) => { derive::renamed! {
        impl UndecidedReason {
            Budget => BudgetExhausted;
            NoTimes => NoTimingInformation;
            NotShown => NotDecidableFromReadsAndWrites;
        }
        impl IsolationReport {
            fn shown_by(&self, model: Model) -> Option<(Model, &WitnessOrder)> => witness_for;
            fn answer(&self, model: Model) -> ModelVerdict => verdict_for;
        }
        impl IsolationCheck {
            fn within(self, bytes: u64) -> Self => with_memory_limit;
            fn run(history: Arc<TransactionHistory>, goal: RequestedModels, step_budget: u64) -> IsolationReport => run_to_completion;
        }
    } };
    (isolation::history) => { derive::renamed! {
        struct List => ObservedListHandle;
        use Seen => ReadResult;
        use Mop => MicroOp;
        struct Transactions => TransactionHistory;
        use Builder => TransactionHistoryBuilder;
        use Conventions => HistoryFormatAssumptions;
        use Draft => TransactionInput;
        use Initial => InitialValue;
        use Moment => EventPositionAndTimestamp;
        use Objects => KeyDataType;
        use Sessions => LevelsRequiringSessionOrder;
        use Step => MicroOpInput;
        use TransactionsError => TransactionHistoryError;
        impl ObservedListHandle { fn spine_length(self) -> Option<u32> => len_if_prefix_of_longest; }
        impl MicroOp { fn writes(self) -> Option<u32> => written_version; }
        impl TransactionHistory {
            fn objects(&self) -> KeyDataType => data_type;
            fn keys(&self) -> u32 => key_count;
            fn versions(&self) -> u32 => version_count;
            fn processes(&self) -> u32 => process_count;
            fn steps_total(&self) -> u32 => total_micro_op_count;
            fn outcome(&self, txn: u32) -> Outcome => outcome_of;
            fn process(&self, txn: u32) -> u32 => process_of;
            fn step_range(&self, txn: u32) -> std::ops::Range<u32> => micro_op_range;
            fn steps(&self, txn: u32) -> impl DoubleEndedIterator<Item = MicroOp> + ExactSizeIterator + Clone + '_ => micro_ops;
            fn step(&self, step_index: u32) -> MicroOp => micro_op;
            fn list(&self, list: ObservedListHandle) -> &[u32] => list_elements;
            fn spine(&self, key: u32) -> &[u32] => longest_read_list;
            fn initial(&self, key: u32) -> u32 => initial_version;
            fn key_of(&self, version: u32) -> u32 => key_of_version;
            fn value(&self, version: u32) -> &Value => version_value;
            fn process_name(&self, process: u32) -> u64 => original_process_id;
            fn process_words(&self, process: u32) -> String => process_display_name;
            fn words(&self, txn: u32) -> String => describe_transaction;
        }
    } };
    (isolation::history::draft) => { derive::renamed! {
        impl InitialValue { Nothing => Empty; Unstated => InferredFromReads; }
        impl LevelsRequiringSessionOrder {
            WhereNamed => OnlyStrongSessionLevels;
            Always => RequiredAtAllIsolationLevels;
        }
        impl EventPositionAndTimestamp { fn at(position: u64) -> Self => at_position; }
        impl HistoryFormatAssumptions {
            fn awdit() -> Self => for_awdit_format;
            fn plume() -> Self => for_plume_format;
        }
    } };
    (isolation::lattice) => { derive::renamed! {
        use Shape => CycleShape;
        use Models => ModelSet;
        use Standing => ModelStatus;
        struct Statuses => ModelStatuses;
        use map => diagram;
        use Order => ExtraOrderingEdges;
        use Line => ImplicationEdge;
        use Map => ModelHierarchyDiagram;
        use Placed => PositionedModel;
        use Availability => PartitionAvailability;
        use Scope => OperationGranularity;
        impl Anomaly {
            fn implies(self) -> Vec<Anomaly> => directly_implied_anomalies;
            fn named(name: &str) -> Option<Anomaly> => from_name;
            fn words(self) -> String => description;
            fn all_implied(self) -> Vec<Anomaly> => all_implied_anomalies;
            fn rules_out(self) -> ModelSet => ruled_out_models;
            fn rules_out_by_elle(self) -> ModelSet => models_ruled_out_per_elle;
        }
        impl ModelSet {
            const NONE: ModelSet => EMPTY;
            fn and(self, other: ModelSet) -> ModelSet => union;
            fn all_above(self) -> ModelSet => with_stronger_models;
            fn weakest(self) -> ModelSet => weakest_models;
            fn strongest(self) -> ModelSet => strongest_models;
        }
        impl Model {
            fn all_implied(self) -> ModelSet => all_implied_models;
            fn is_above(self, other: Model) -> bool => is_at_least_as_strong_as;
            fn promised_by(name: &str, conventions: &HistoryFormatAssumptions) -> Option<Model> => from_guarantee_name;
        }
        impl ModelStatus { Broken => Violated; NotDecided => Undecided; }
        impl ModelStatuses {
            fn of(anomalies: impl IntoIterator<Item = Anomaly>, satisfied: impl IntoIterator<Item = Model>) -> Self => from_results;
        }
    } };
    (isolation::lattice::anomalies) => { derive::renamed! {
        use Shape => CycleShape;
        use Order => ExtraOrderingEdges;
        impl ExtraOrderingEdges { Data => DataDependenciesOnly; Process => SessionOrder; }
    } };
    (isolation::lattice::diagram) => { derive::renamed! {
        struct Placed => PositionedModel;
        struct Line => ImplicationEdge;
        struct Map => ModelHierarchyDiagram;
        impl ModelHierarchyDiagram {
            fn of(models: ModelSet) -> ModelHierarchyDiagram => from_models;
            fn whole() -> ModelHierarchyDiagram => of_all_models;
            fn crossings(&self) -> u32 => crossing_count;
        }
    } };
    (isolation::lattice::models) => { derive::renamed! {
        use Availability => PartitionAvailability;
        use Scope => OperationGranularity;
        impl PartitionAvailability {
            Total => TotallyAvailable;
            Sticky => StickyAvailable;
            NotStated => NotStatedInLiterature;
        }
        impl Model {
            fn number(self) -> u32 => index;
            fn is_of_elle(self) -> bool => is_defined_by_elle;
            fn named(name: &str) -> Option<Model> => from_name;
            fn scope(self) -> OperationGranularity => operation_granularity;
            fn implies(self) -> &'static [Model] => directly_implied_models;
            fn forbids(self) -> Vec<Anomaly> => anomalies_forbidden_by_elle;
            fn forbids_also(self) -> Vec<Anomaly> => forbidden_anomalies_elle_omits;
            fn availability(self) -> PartitionAvailability => availability_under_partition;
        }
        impl OperationGranularity { Operations => SingleObjectOperations; }
    } };
    (linearizability_monitor) => { derive::renamed! {
        use Verdict => LinearizabilityVerdict;
        use JudgeError => RejectedEventError;
        struct Judge => LinearizabilityMonitor;
        impl LinearizabilityMonitor {
            fn invoke(&mut self, position: u64, invocation: Invocation) -> Result<u32, RejectedEventError> => record_invocation;
            fn complete(&mut self, position: u64, id: u64, outcome: Outcome, output: Values) -> Result<u32, RejectedEventError> => record_completion;
            fn work(&mut self, steps: u64) -> u64 => advance_searches;
            fn witness(&self) -> Option<Vec<u64>> => linearization;
            fn explain(&self) -> Option<Box<dyn Explains>> => start_counterexample_search;
        }
    } };
    (linearizable) => { derive::renamed! {
        use Undecidable => ZoneCheckUnsupported;
        struct Breach => LinearizabilityViolation;
    } };
    (linearizable::search) => { derive::renamed! {
        use Progress => LinearizabilitySearchStatus;
        use Search => LinearizabilitySearch;
        impl<M: Model> LinearizabilitySearch<M> {
            fn whole(model: M) -> Self => new_offline;
            fn within(self, bytes: u64) -> Self => with_memory_limit;
            fn allow(&mut self, bytes: u64) => set_memory_limit;
            fn is_full(&self) -> bool => is_over_memory_limit;
            fn after(self, states: Vec<M::State>) -> Self => with_initial_states;
            fn invoke(&mut self, call: Option<M::Call>) -> u32 => record_invocation;
            fn complete(&mut self, op_number: u32, position: u64, outcome: Outcome, call: Option<M::Call>) => record_completion;
            fn progress(&self) -> LinearizabilitySearchStatus => status;
            fn decided_before(&self) -> u64 => end_of_known_linearizable_prefix;
            fn kept(&self) -> u64 => used_bytes;
            fn work(&mut self, budget: &mut u64) => advance_with_budget;
            fn order(&self) -> Vec<u32> => last_found_linearization;
        }
    } };
    (linearizable::zones) => { derive::renamed! {
        struct Zones => RegisterZoneChecker;
        impl RegisterZoneChecker {
            fn breach(&self) -> Option<&LinearizabilityViolation> => violation;
            fn invoke(&mut self, position: u64, call: &RegisterCall) -> Result<u32, ZoneCheckUnsupported> => record_invocation;
            fn complete(&mut self, op_number: u32, position: u64, outcome: Outcome, call: Option<&RegisterCall>) -> Result<(), ZoneCheckUnsupported> => record_completion;
            fn order(&self) -> Vec<u32> => linearization;
        }
    } };
    (live) => { derive::renamed! {
        fn knows(model: DataModelName, guarantee: Guarantee) -> bool => can_check_incrementally;
        struct Judges => LiveCheckers;
        struct Explaining => LiveCounterexampleSearch;
        impl LiveCheckers {
            fn with(model: DataModelName, requested: &[Guarantee], options: &ConsistencyOptions) -> Option<Self> => with_options;
            fn keeps_time(&self) -> bool => needs_event_timestamps;
            fn tell_time(&mut self, position: u64, nanos: u64) => record_timestamp;
            fn invoke(&mut self, position: u64, invocation: Invocation) -> Result<(), RejectedEventError> => record_invocation;
            fn complete(&mut self, position: u64, id: u64, outcome: Outcome, output: Values) -> Result<(), RejectedEventError> => record_completion;
            fn work(&mut self, steps: u64) -> u64 => advance;
            fn doubt(&self, guarantee: Guarantee) -> Option<String> => undecided_reason;
            fn explain(&self, guarantee: Guarantee) -> Option<LiveCounterexampleSearch> => start_counterexample_search;
        }
        impl LiveCounterexampleSearch {
            fn story(&self, checkers: &LiveCheckers) -> Option<ViolationExplanation> => explanation;
        }
    } };
    (models) => { derive::renamed! {
        use Offer => CallsMadeLegal;
        use Cell => SingleValueModel;
        use CellCall => RegisterCall;
        use IdCall => GenerateIdCall;
        use UniqueIds => UniqueIdsModel;
        use Held => LockState;
        use Waiting => QueueState;
        use Registers => MultiRegisterModel;
        use RegistersCall => MultiRegisterCall;
        use Row => PersistentSeq;
        use Known => WriteCausalContext;
        use Siblings => MultiValueRegisterModel;
        use SiblingsCall => MultiValueCall;
        use Bank => BankModel;
        use Counter => CounterModel;
        use Lock => LockModel;
        use Log => LogModel;
        use Queue => QueueModel;
        use Set => SetModel;
        impl ModelError { fn kind(operation: &Operation, value: &Value, expected: &'static str) -> Self => wrong_type; }
        impl CallsMadeLegal { Nothing => MakesNoCallLegal; Anything => MayMakeAnyCallLegal; }
    } };
    (models::any) => { derive::renamed! {
        impl Any { fn of(name: DataModelName, initial_balances: Option<Value>) -> Option<Self> => from_name; }
    } };
    (models::persistent_seq) => { derive::renamed! {
        impl<T: Clone + Ord + Hash> PersistentSeq<T> {
            fn size(&self) -> u64 => bytes_per_modified_copy;
            fn with(&self, index: usize, value: T) -> Self => with_inserted;
            fn without(&self, index: usize) -> Self => with_removed;
            fn find(&self, value: &T) -> Result<usize, usize> => binary_search;
        }
    } };
    (models::queue) => { derive::renamed! { impl QueueCall { Empty => DequeueEmpty; } } };
    (models::single_value) => { derive::renamed! {
        impl RegisterCall {
            fn sees(&self) -> Option<&Value> => observed_value;
            fn leaves(&self) -> Option<&Value> => written_value;
        }
    } };
    (names) => { derive::renamed! {
        use ModelName => DataModelName;
        struct NoSuchName => UnknownNameError;
        impl DataModelName { fn is_cell(self) -> bool => is_register_like; }
        impl Guarantee {
            Regular => RegularRegister;
            Atomic => AtomicTransactions;
            Conservation => BalanceConservation;
            NoLostOrStale => NoLostOrStaleElement;
            IntervalCounter => CounterWithinBounds;
            NoUnseen => NoUnpolledMessage;
            NoDuplicate => NoDuplicateMessage;
            NoIntPollSkip => NoInternalPollSkip;
            NoIntNonmonotonicPoll => NoInternalNonmonotonicPoll;
            NoIntNonmonotonicSend => NoInternalNonmonotonicSend;
            fn is_of_sessions(self) -> bool => depends_on_session_order;
        }
    } };
    (proof) => { derive::renamed! {
        use Because => OrderingConstraintReason;
        struct Why => ProofOrderingConstraint;
        struct Proof => ViolationProof;
        impl OrderingConstraintReason {
            Answered => RealTimeOrder;
            Saw => ReadsFrom;
            Replaced => CasReplacedValue;
            FoundNothing => LaterOpReadInitialValue;
            NeverWritten => ValueNeverWritten;
            DidNotHappen => OperationFailed;
        }
        impl ViolationProof { fn needed(&self) -> impl Iterator<Item = &Operation> => necessary_operations; }
    } };
    (read) => { derive::renamed! {
        const DEPTH_MOST: u32 => MAX_NESTING_DEPTH;
        const TOKEN_MOST: usize => MAX_TOKEN_BYTES;
        const LINE_MOST: usize => MAX_LINE_BYTES;
        const VALUES_MOST: usize => MAX_VALUES_PER_EVENT;
        const OPERATIONS_MOST: u64 => MAX_OPERATIONS;
        struct Options => HistoryReadOptions;
        use Independent => IndependentKeysMode;
        use NilReads => NilReadMeaning;
        fn read(file_name: &str, file: &mut dyn Read, options: &HistoryReadOptions) -> Result<ImportedHistory, ReadError> => read_history;
        fn import(file_name: &str, bytes: &[u8], options: &HistoryReadOptions) -> Result<ImportedHistory, ReadError> => read_history_from_bytes;
        use Cause => ReadErrorCause;
        use Imported => ImportedHistory;
        use Mark => NemesisEvent;
        use Message => NetworkMessage;
        use Subject => HistoryContents;
        use Origin => OperationFileMetadata;
        impl Format {
            Lines => JsonLines;
            Etcd => JepsenTextLog;
            Porcupine => PorcupineEdn;
            Operations => PorcupineOperations;
            Bincode => DbcopBincode;
        }
        impl IndependentKeysMode { IfPlain => AutoDetect; Yes => AlwaysSplitKeys; No => NeverSplitKeys; }
        impl NilReadMeaning { Unknown => UnknownResult; }
    } };
    (read::error) => { derive::renamed! {
        impl ReadError { fn place(&self) -> String => location_text; }
        impl ReadErrorCause {
            Empty => NoOperations;
            Binary => BinaryFile;
            NotText => InvalidUtf8;
            OddMap => MapKeyWithoutValue;
            NoType => MissingEventType;
            NoFunction => MissingFunction;
        }
    } };
    (read::imported) => { derive::renamed! {
        impl ImportedHistory {
            fn made(model: Option<DataModelName>, history: History, lane_names: Vec<Arc<str>>, timestamp_at: &dyn Fn(u64) -> Option<i64>) -> Self => from_history;
            fn is_asked(&self, guarantee: Guarantee) -> bool => is_expected_to_hold;
        }
    } };
    (read::origin) => { derive::renamed! {
        impl OperationFileMetadata {
            fn line(&self) -> u64 => invocation_line;
            fn completed_line(&self) -> Option<u64> => completion_line;
            fn index(&self) -> Option<i64> => jepsen_index;
            fn invoked(&self) -> Option<i64> => invoked_nanos;
            fn completed(&self) -> Option<i64> => completed_nanos;
        }
    } };
    (value) => { derive::renamed! { impl Value { fn size(&self) -> u64 => shallow_size_bytes; } } };
    (write) => { derive::renamed! {
        use Form => OutputFormat;
        fn write(history: &ImportedHistory, format: OutputFormat, writer: &mut dyn Write) -> io::Result<()> => write_history;
        impl OutputFormat { Lines => JsonLines; }
    } };
}

pub(crate) use aliases;
