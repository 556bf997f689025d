//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (api) => { sim::renamed! {
        struct Request => RunRequest;
        use BadRequest => ApiRequestError;
        fn request(text: &str) -> Result<RunRequest, ApiRequestError> => parse_request;
        fn run_json(request_json: &str, labs: &LabList) -> String => run_json_request;
        fn labs(labs: &LabList) -> Value => labs_to_json;
        fn lab(lab: &dyn Lab) -> Value => lab_to_json;
        fn fault(fault: &FaultClass) -> String => fault_class_name;
        impl ApiRequestError { TooLong => RequestTooLarge; }
        impl RunRequest {
            fn run(&self, labs: &LabList) -> Result<Run, ApiRequestError> => build_run;
            fn onto(&self, run: Run) -> Result<Run, ApiRequestError> => apply_to;
        }
    } };
    (blame) => { sim::renamed! {
        impl ViolationCause {
            Held => NoViolation;
            Program => UserProgramBug;
            Bug => SimulatorBug;
            fn sentence(&self) -> String => describe;
        }
        impl InvariantGuaranteeStatus {
            Now => AppliesNow;
            Later => SuspendedUntilFaultsHeal;
            Never => NotGuaranteed;
        }
    } };
    (causal_cone) => { sim::renamed! {
        struct Events => EventSet;
        fn causes(trace: &Trace, event: EventId, record: EventRecord) -> [Option<EventId>; 3] => direct_causes;
        fn past(trace: &Trace, event: EventId) -> EventSet => compute_causal_past;
        use Side => CausalRelation;
        struct Cone => CausalCone;
        impl EventSet { fn has(&self, event: EventId) -> bool => contains; }
        impl CausalRelation { Itself => SelectedEvent; Beside => Concurrent; }
        impl CausalCone {
            fn of(trace: &Trace, event: EventId) -> Self => of_event;
            fn between(trace: &Trace, send_event: EventId, delivery_event: EventId) -> Self => of_message;
            fn grow(&mut self, trace: &Trace) => extend_causal_future;
            fn past(&self) -> &EventSet => causal_past;
            fn future(&self) -> &EventSet => causal_future;
            fn side(&self, event: EventId) -> CausalRelation => classify_event;
            fn arrow(&self, arrow: &MessageArrow) -> CausalRelation => classify_arrow;
            fn operation(&self, operation: &OperationRecord) -> CausalRelation => classify_operation;
            fn of_actor(&self, actor: ActorId) -> (Option<Time>, Option<Time>) => concurrent_interval;
            fn without_future(trace: &Trace, event: EventId) -> Self => with_causal_past_only;
        }
    } };
    (compare) => { sim::renamed! {
        struct Difference => TraceDivergence;
        fn first_difference(here: &Trace, there: &Trace, from: EventId) -> Option<TraceDivergence> => first_divergence;
        struct Other => RunComparison;
        impl RunComparison {
            fn difference(&self) -> Option<&TraceDivergence> => divergence;
            fn work(&mut self, shown_trace: &Trace, max_events: u64) -> bool => advance_comparison;
        }
    } };
    (counterfactual) => { sim::renamed! { struct Decisive => CounterfactualCauses; } };
    (crate) => { sim::renamed! {
        use cone => causal_cone;
        use decisive => counterfactual;
        use fate => failure_forecast;
        use hunt => failure_search;
        use idle => ineffective_commands;
        use judge => live_checker;
        use promises => guarantee_status;
        use served => outage;
        use text => text_format;
        use vary => randomize;
        use why => explanation;
        use run_json => run_json_request;
        use Evidence => Counterexample;
        use BadLink => DecodeLinkError;
        use Acted => IssuedCommand;
        use Progress => PlaybackProgress;
        use Blame => ViolationCause;
        use Report => RunReport;
        use execute => execute_run;
        use Opened => ParsedRun;
        use BadRun => ParseRunError;
        use Step => ExplanationStep;
        use Branch => TimelineBranch;
    } };
    (explanation) => { sim::renamed! { struct Step => ExplanationStep; } };
    (export) => { sim::renamed! {
        use Format => ExportFormat;
        use NoFormat => UnknownFormatError;
        use BadExport => ExportError;
        use Source => ExportSource;
        struct Part => ExportSelection;
        struct Window => TimeRange;
        use NotAWindow => ParseTimeRangeError;
        impl ExportFormat {
            const fn ending(self) -> &'static str => file_extension;
            const fn name(self) -> &'static str => display_name;
            fn of_file(name: &str) -> Result<ExportFormat, UnknownFormatError> => from_file_name;
        }
        impl ExportSelection {
            fn whole(trace: &Trace) -> Self => whole_trace;
            fn between(from: Time, to: Time) -> Self => time_range;
        }
    } };
    (export::mermaid) => { sim::renamed! {
        const LONGEST: u64 => MAX_DIAGRAM_BYTES;
        fn write(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> => export_mermaid;
    } };
    (export::perfetto) => { sim::renamed! {
        const SLICE: u64 => MAX_SLICE_DURATION_NANOS;
        const MOST_EVENTS: u64 => MAX_EXPORTED_EVENTS;
        use Records => ChromeTraceWriter;
        fn quoted(text: &str) -> String => to_json_string;
        fn micros(nanos: u64) -> String => format_as_micros;
        fn write(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> => export_perfetto;
        fn apart<'a>(events: impl Iterator<Item = (u64, &'a mut u64)>) -> Vec<u64> => resolve_slice_overlaps;
        impl ChromeTraceWriter {
            fn end(self) -> String => finish;
            fn add(&mut self, phase: &str, fields: std::fmt::Arguments<'_>) => add_record;
            fn name(&mut self, process: u64, name: &str) => name_process;
            fn thread(&mut self, process: u64, thread: u64, name: &str) => name_thread;
        }
    } };
    (export::shiviz) => { sim::renamed! {
        const EXPRESSION: &str => LOG_PARSER_REGEX;
        const HAND: &str => SHIVIZ_HOST_FOR_COMMANDS;
        const MOST_EVENTS: u64 => MAX_EXPORTED_EVENTS;
        fn write(source: &ExportSource<'_>, part: &ExportSelection) -> Result<String, ExportError> => export_shiviz;
    } };
    (export::svg) => { sim::renamed! {
        const MOST_ARROWS: u64 => MAX_MESSAGE_ARROWS;
        struct Look => DiagramStyle;
        fn write(source: &ExportSource<'_>, selection: &ExportSelection, style: &DiagramStyle) -> Result<String, ExportError> => export_svg;
    } };
    (failure_forecast) => { sim::renamed! {
        const MOST_STEPS: usize => MAX_FORK_POINTS;
        const FUTURES: u32 => DEFAULT_CONTINUATIONS_PER_FORK;
        struct Step => ForkPoint;
        struct Plan => ForecastSamplingPlan;
        struct Point => FailureProbabilityEstimate;
        struct Jump => FailureProbabilityJump;
        use Decided => ViolationOnsetEstimate;
        fn broken(playback: &Playback) -> Option<(SearchGoal, Time, EventId)> => first_violation;
        struct Fate => FailureForecaster;
        impl FailureProbabilityEstimate {
            fn share(&self) -> Option<f64> => failure_fraction;
            fn doubt(&self) -> (f64, f64) => confidence_interval;
        }
        impl ViolationOnsetEstimate {
            Unknown => TooFewSamples;
            Before => LikelyFromTheStart;
            AtTheEnd => StayedAvoidable;
            Slowly => ProbabilityRisesGradually;
        }
        impl ForecastSamplingPlan {
            fn broken(&self) -> Time => base_run_violation_time;
            fn base(&self) -> &Run => base_run;
            fn steps(&self) -> &[ForkPoint] => fork_points;
            fn len(&self) -> u64 => continuation_count;
            fn future(&self, fork_index: usize, future_index: u32) -> Option<Run> => build_continuation_run;
            fn attempt(&self, future_number: u64) -> Option<bool> => simulate_continuation;
            fn goal(&self) -> SearchGoal => violated_property;
        }
        impl FailureForecaster {
            fn points(&self) -> &[FailureProbabilityEstimate] => estimates;
            fn done(&self) -> u64 => finished_continuation_count;
            fn tell(&mut self, future_number: u64, violated: Option<bool>) => record_result;
            fn work(&mut self, max_events: u64) -> bool => advance_and_check_done;
            fn jump(&self) -> Option<FailureProbabilityJump> => largest_probability_jump;
            fn decided(&self) -> ViolationOnsetEstimate => estimate_violation_onset;
        }
    } };
    (failure_search) => { sim::renamed! {
        use Goal => SearchGoal;
        struct NoSuchGoal => UnknownGoalError;
        struct Broken => FoundViolation;
        struct Attempt => SearchAttemptResult;
        struct Hunt => CandidateRunGenerator;
        fn look(run: &Run, goal: SearchGoal) -> (Option<FoundViolation>, u64) => run_until_violation;
        struct Look => ExecutionUntilViolation;
        use mistakes => relevant_potholes;
        use Chase => FailureSearch;
        use Progress => SearchProgress;
        use Made => ShrinkStats;
        use Shrink => Shrinker;
        impl SearchGoal {
            Anything => AnyViolation;
            fn name(self, lab: &'static dyn Lab) -> &'static str => guarantee_id;
        }
        impl CandidateRunGenerator {
            fn candidate(&self, number: u64) -> Run => candidate_run;
            fn attempt(&self, number: u64) -> SearchAttemptResult => run_candidate;
        }
        impl ExecutionUntilViolation {
            fn advance(&mut self, events: u64) -> bool => advance_and_check_done;
            fn events(&self) -> u64 => event_count;
            fn holds(&self) -> bool => has_passed_conclusively;
            fn found(&self) -> Option<&FoundViolation> => violation;
            fn end(self) -> (Run, Option<FoundViolation>) => into_run_and_violation;
        }
    } };
    (failure_search::driver) => { sim::renamed! {
        impl FailureSearch {
            fn hunt(&self) -> &CandidateRunGenerator => candidate_generator;
            fn take(&mut self) -> Option<u64> => claim_attempt_number;
            fn tell(&mut self, attempt: SearchAttemptResult) => record_attempt;
            fn stop_hunting(&mut self) -> bool => try_start_shrinking;
            fn work(&mut self, max_events: u64) -> bool => advance_and_check_done;
            fn tried(&self) -> (u64, u64) => total_runs_and_events;
            fn best(&self) -> Option<(Run, FoundViolation, ShrinkStats)> => smallest_failure;
        }
    } };
    (failure_search::relevant_potholes) => { sim::renamed! {
        fn is_on(run: &Run, pothole: &Pothole) -> bool => is_pothole_enabled;
        fn that_break(run: &Run, goal: SearchGoal) -> impl Iterator<Item = &'static Pothole> + use<> => potholes_able_to_violate;
    } };
    (failure_search::shrink) => { sim::renamed! {
        impl Shrinker {
            fn shallow(run: &Run, violation: FoundViolation) -> Self => without_reseeding;
            fn deepen(&mut self) => continue_with_other_seeds;
            fn is_deep(&self) -> bool => is_reseeding_enabled;
            fn best(&self) -> &Run => smallest_run;
            fn broken(&self) -> &FoundViolation => violation;
            fn made(&self) -> ShrinkStats => stats;
            fn events(&self) -> u64 => simulated_event_count;
            fn advance(&mut self, attempts: u64) -> bool => advance_by_attempts;
            fn work(&mut self, events: u64) -> bool => advance_and_check_done;
        }
    } };
    (figure) => { sim::renamed! {
        const MOST_RUNS: u64 => MAX_RUNS_PER_FIGURE;
        const MOST_VALUES: usize => MAX_SWEPT_VALUES;
        use BadPlan => FigurePlanError;
        use Place => SweptValue;
        struct Plan => FigurePlan;
        fn places(values: &[&str]) -> (Vec<f64>, &'static str) => axis_positions_and_unit;
        fn words(summary: Statistic) -> String => statistic_label;
        fn suggested_values(run: &Run, parameter: &str) -> Vec<String> => suggested_sweep_values;
        struct Piece => FigureTask;
        use Made => FigureTaskResult;
        struct Curve => SimulatedCurve;
        struct Making => FigureComputation;
        use spread => distribution;
        impl FigurePlan {
            fn figure(lab: &'static dyn Lab, figure: &Figure, runs: Option<u64>) -> Result<Self, FigurePlanError> => for_figure;
            fn distribution(run: &Run, measure: &str, seeds: u64) -> Result<Self, FigurePlanError> => for_distribution_over_seeds;
            fn along(run: &Run, measure: &str, parameter: &str, values: &[String], summaries: &[Statistic], seeds: u64) -> Result<Self, FigurePlanError> => for_parameter_sweep;
            fn names(&self) -> &[String] => curve_names;
            fn pieces(&self) -> u64 => task_count;
            fn places(&self) -> &[SweptValue] => swept_values;
            fn unit(&self) -> &'static str => x_unit;
            fn runs(&self) -> u64 => runs_per_point;
            fn piece(&self, piece: u64) -> FigureTask => start_task;
        }
        impl FigureTask { fn make(self) -> FigureTaskResult => run_to_completion; }
        impl FigureComputation {
            fn advance(&mut self, max_events: u64) -> bool => advance_and_check_done;
            fn claim(&mut self) -> Option<u64> => claim_next_task;
            fn take(&mut self, piece: u64, result: FigureTaskResult) => record_task_result;
            fn done(&self) -> u64 => finished_task_count;
            fn share(&self) -> f32 => fraction_done;
        }
    } };
    (figure::compare) => { sim::renamed! {
        const QUANTILES: &[(f64, &str)] => COMPARED_QUANTILES;
        struct Pair => ReferenceComparison;
        fn pairs(figure: &Figure, simulated: &[SimulatedCurve]) -> Vec<ReferenceComparison> => pair_with_reference;
        fn names(figure: &Figure, simulated: &[SimulatedCurve]) -> Vec<String> => curve_names;
        fn at_share(curve: &figure::ReferenceCurve, probability: f64) -> Option<f64> => quantile_of_cdf;
        impl ReferenceComparison { fn difference(&self) -> Option<f64> => relative_difference; }
    } };
    (figure::distribution) => { sim::renamed! {
        struct Spread => EmpiricalDistribution;
        struct Bin => HistogramBin;
        fn summary(values: &[f64], summary: Statistic) -> Option<f64> => compute_statistic;
        fn round_step(min_step: f64) -> f64 => round_up_to_nice_step;
        impl EmpiricalDistribution {
            fn runs(&self) -> u64 => run_count;
            fn beyond(&self) -> u64 => runs_without_value_count;
            fn steps(&self) -> Vec<(f64, f64)> => cdf_points;
            fn bins(&self, target_bin_count: usize) -> Vec<HistogramBin> => histogram;
        }
    } };
    (guarantee_status) => { sim::renamed! {
        struct Promise => GuaranteeStatus;
        use Promised => GuaranteeOfferStatus;
        fn counts(run: &Run, trace: &Trace, invariant: &str, event: EventId) -> bool => is_violation_a_failure;
        use Blame => ViolationCause;
        use Due => InvariantGuaranteeStatus;
        use blame => attribute_violation;
        use Breach => GuaranteeViolation;
        impl GuaranteeOfferStatus {
            Yes => Offered;
            Later => OfferedOnceFaultsHeal;
            fn why_not(&self) -> Option<&str> => not_offered_reason;
        }
        impl GuaranteeStatus {
            fn is_promised(&self) -> bool => is_offered;
            fn counts(&self) -> bool => counts_toward_run_failure;
        }
    } };
    (history) => { sim::renamed! {
        fn value(value: &timeline_data::Value) -> check::Value => to_checker_value;
        fn values(values: &[timeline_data::Value]) -> check::Values => to_checker_values;
        fn outcome(outcome: timeline_data::OperationOutcome) -> check::Outcome => to_checker_outcome;
        fn invocation(operation: &timeline_data::OperationRecord) -> check::Invocation => to_checker_invocation;
        fn operation(trace: &Trace, id: OperationId) -> Option<&timeline_data::OperationRecord> => find_operation;
        fn feed(checkers: &mut check::LiveCheckers, trace: &Trace, step_index: usize) -> Result<(), check::RejectedEventError> => feed_step_to_checkers;
        fn recorded(trace: &Trace, model: &str) -> Result<ImportedHistory, HistoryError> => export_history;
        fn recorded_until(trace: &Trace, model: &str, event_count: EventId) -> Result<ImportedHistory, HistoryError> => export_history_until;
        fn lines(trace: &Trace, model: &str) -> Result<String, HistoryError> => to_json_lines;
    } };
    (ineffective_commands) => { sim::renamed! { struct Idle => IneffectiveCommand; } };
    (link) => { sim::renamed! {
        const LONGEST_LINK: usize => MAX_LINK_CHARS;
        use BadLink => DecodeLinkError;
        fn words(link: &str) -> &str => url_payload;
        fn unpack(link: &str) -> Result<String, DecodeLinkError> => decode_run_text;
        impl DecodeLinkError {
            Letters => InvalidBase64;
            Packed => DecompressionFailed;
            NotText => InvalidUtf8;
        }
    } };
    (live_checker) => { sim::renamed! {
        struct Proof => CounterexampleOperation;
        struct Evidence => Counterexample;
        struct Live => LiveChecker;
        fn setting(lab: &dyn Lab, parameters: &Parameters) -> ConsistencyOptions => checker_time_bounds;
        impl LiveChecker {
            fn is_promised(&self) -> bool => is_main_guarantee_claimed;
            fn feed(&mut self, trace: &Trace) => feed_new_history_steps;
            fn rewind(&mut self, trace: &Trace, parameters: &Parameters) => rebuild_after_truncation;
            fn decide(&mut self, max_steps: u64) -> (u64, bool) => run_checkers_within_budget;
            fn work(&mut self, max_steps: u64) -> bool => poll_for_new_result;
            fn idle(&self) -> bool => is_finished;
            fn knows_the_model(&self) -> bool => is_verdict_overall_result;
            fn undecidable(&self) -> Option<String> => uncheckable_reason;
            fn verdict(&self, trace: &Trace, event_count: EventId) -> LiveVerdict => main_guarantee_verdict;
            fn evidence(&self, trace: &Trace) -> Option<Counterexample> => first_checked_guarantee_counterexample;
        }
    } };
    (outage) => { sim::renamed! { struct Unserved => Outage; } };
    (playback) => { sim::renamed! {
        struct Memory => MemoryUsage;
        use MOST_EVENTS => DEFAULT_MAX_EVENTS;
        use Acted => IssuedCommand;
        use BadAct => RunEditError;
        use MEMORY_BUDGET => DEFAULT_MEMORY_BUDGET_BYTES;
        use Matters => SignificantEventKind;
        use Progress => PlaybackProgress;
        use Branch => TimelineBranch;
        impl Playback {
            fn warning(&self) -> Option<&str> => replay_mismatch_warning;
            fn shown(&self) -> RunPosition => shown_moment;
            fn events(&self) -> EventId => shown_event_count;
            fn rewritten(&self) -> u64 => trace_version;
            fn story(&self) -> &TimelineData => timeline;
            fn frontier(&self) -> RunPosition => latest_simulated_moment;
            fn in_past(&self) -> bool => is_showing_past;
            fn stopped(&self) -> Option<&str> => stop_reason;
            fn note_survived(&mut self, parameters: &Parameters, runs: u64) => record_violation_free_runs;
            fn survived(&self) -> u64 => violation_free_search_run_count;
            fn digest(&self) -> u64 => trace_digest;
            fn chaos(&self) -> &[TimedCommand] => chaos_generated_commands;
            fn standings(&self) -> Vec<(&'static Invariant, InvariantStatus)> => invariant_statuses;
            fn scan(&self) -> Vec<(&'static str, String)> => scan_for_violations;
            fn link(&self) -> String => shareable_link;
            fn measures(&self) -> Vec<(&'static MeasureSpec, f64)> => measure_values;
            fn memory(&self) -> MemoryUsage => memory_usage;
            fn set_most_events(&mut self, events: u64) => set_max_events;
            fn judged(&self) -> (check::names::Guarantee, bool) => first_checked_guarantee_claim_status;
            fn judges_the_history(&self) -> bool => is_checker_verdict_overall_result;
            fn undecidable(&self) -> Option<String> => uncheckable_history_reason;
            fn verdict(&self) -> &LiveVerdict => first_checked_guarantee_verdict;
            fn promises(&self) -> &[GuaranteeStatus] => guarantee_statuses;
            fn broken_promise(&self) -> Option<(&GuaranteeStatus, &GuaranteeViolation)> => first_violated_guarantee;
            fn idle(&self) -> Vec<IneffectiveCommand> => ineffective_commands;
            fn unserved(&self) -> Option<&Outage> => current_outage;
            fn counts(&self, invariant: &str, event: EventId) -> bool => violation_counts_as_failure;
            fn due(&self, invariant: &str) -> InvariantGuaranteeStatus => invariant_guarantee_status;
            fn evidence(&self) -> Option<&Counterexample> => counterexample;
            fn blame(&self, guarantee: &str) -> ViolationCause => attribute_violation;
            fn decide(&mut self, max_events: u64) -> bool => advance_counterfactual_searches;
            fn decided(&self) -> usize => finished_counterfactual_search_count;
            fn decisive(&self, matches: impl Fn(&CounterfactualCauses) -> bool) -> Option<&CounterfactualCauses> => find_counterfactual_causes;
            fn why(&self, event: EventId) -> Vec<ExplanationStep> => explain_event;
            fn how(&self, operations: &[OperationId], decisive: Option<&CounterfactualCauses>) -> Vec<ExplanationStep> => explain_operations;
            fn why_role(&self, actor: ActorId, since: EventId) -> Vec<ExplanationStep> => explain_role;
            fn since(&self, actor: ActorId, fact: &str) -> Option<(Time, EventId)> => when_actor_last_recorded_fact;
            fn notes(&mut self, from: RunPosition, to: RunPosition) -> Vec<DecisionNote> => decision_notes_between;
            fn preview(&self, command: &Command) -> String => describe_command_effect;
        }
    } };
    (playback::edit) => { sim::renamed! {
        impl RunEditError { TooMany => TooManyCommands; TooLong => RunTooLong; }
        impl Playback {
            fn check(&self, command: &Command) -> Result<(), CommandError> => validate_command;
            fn act(&mut self, command: Command) -> Result<IssuedCommand, RunEditError> => issue_command;
            fn forget_undo(&mut self) => clear_undo_history;
            fn can_undo(&self) -> Option<String> => next_undo_label;
            fn can_redo(&self) -> Option<String> => next_redo_label;
            fn current_branch(&self) -> usize => current_branch_index;
            fn switch_to(&mut self, branch_index: usize) => switch_to_branch;
            fn set_code(&mut self, code: Option<ProgramSource>) => set_program;
            fn set_end(&mut self, end: Time) => set_end_time;
        }
    } };
    (playback::lesson_support) => { sim::renamed! {
        impl Playback {
            fn branch_to(&mut self, run: Run, shown: RunPosition) => switch_run_keeping_old_branch;
            fn open_beside(&mut self, run: Run, to: RunPosition, name: &str) => open_on_new_branch;
            fn broken_at(&self, guarantee: &str) -> Option<(Time, EventId)> => violation_time_and_event;
        }
    } };
    (playback::seek) => { sim::renamed! {
        impl Playback {
            fn seeking(&self) -> Option<RunPosition> => seek_target;
            fn work(&mut self, max_events: u64) -> PlaybackProgress => advance_seek_and_checks;
            fn show(&mut self, to: RunPosition) => jump_to;
            fn moment_of(&self, event: EventId) -> Option<RunPosition> => position_after_event;
            fn just_before(&self, event: EventId) -> RunPosition => position_before_event;
            fn next_that_matters(&mut self) -> Option<SignificantEventKind> => seek_next_significant_event;
            fn step_to_next_that_matters(&mut self) -> bool => try_seek_next_significant_event;
            fn back_to_previous_that_matters(&mut self) -> bool => try_seek_previous_significant_event;
            fn step(&mut self) -> bool => try_step_one_event;
        }
    } };
    (plot) => { sim::renamed! {
        const PARTS: u64 => POINTS_PER_SLIDING_WINDOW;
        fn window(end: Time) -> Span => sliding_window_length;
        use Source => PlotLineSource;
        use Line => PlotLine;
        fn of_lab(lab: &dyn Lab) -> Vec<Plot> => default_plots;
        fn all(lab: &dyn Lab, trace: &Trace) -> Vec<Plot> => available_plots;
        fn named(lab: &dyn Lab, trace: &Trace, id: &str) -> Option<Plot> => find_plot_by_id;
        struct Plots => PlotDataCache;
        use thin => time_series;
        impl Plot {
            fn fact(name: &'static str, field_index: u8) -> Self => for_fact_field;
            fn measure(lab: &dyn Lab, measure_index: usize) -> Option<Self> => for_measure;
        }
        impl PlotDataCache {
            fn keep_up(&mut self, playback: &Playback, selected_plots: &[Plot], max_events: u64) -> bool => update_incrementally;
        }
    } };
    (plot::time_series) => { sim::renamed! {
        struct Series => TimeSeries;
        impl TimeSeries {
            fn sloping() -> Self => new_linearly_interpolated;
            fn steps() -> Self => step_function;
            fn is_steps(&self) -> bool => is_step_function;
            fn value(&self, at: f64) -> Option<f64> => value_at;
            fn range(&self, from: f64, to: f64) -> Option<(f64, f64)> => value_range;
            fn thinned(&self, from: f64, to: f64, columns: usize) -> Vec<(f64, f64)> => downsampled;
        }
    } };
    (randomize) => { sim::renamed! { fn varied(run: &Run, seed: u64) -> Run => randomized_run; } };
    (report) => { sim::renamed! {
        const SCHEMA: u32 => JSON_SCHEMA_VERSION;
        const JUDGE_STEPS: u64 => DEFAULT_CHECKER_STEP_BUDGET;
        struct Execution => RunExecution;
        fn execute(run: &Run) -> RunReport => execute_run;
        struct Report => RunReport;
        struct AtEnd => FinalClusterState;
        struct Leads => SelfDeclaredLeader;
        struct Told => LastClientResponse;
        struct Operations => OperationCounts;
        use Measures => MeasureValues;
        struct ClaimReport => GuaranteeVerdictReport;
        struct EvidenceReport => ViolationEvidenceReport;
        impl RunExecution {
            fn set_most_events(&mut self, events: u64) => set_max_events;
            fn advance(&mut self, max_events: u64) -> bool => poll_run_ended;
            fn share(&self) -> f32 => fraction_of_virtual_time_elapsed;
            fn undecidable(&self) -> Option<String> => uncheckable_reason;
            fn judge(&mut self, max_steps: u64) -> bool => poll_checkers_done;
            fn events(&self) -> EventId => event_count;
            fn digest(&self) -> u64 => trace_digest;
            fn stopped(&self) -> Option<&str> => stop_reason;
            fn standings(&self) -> &[InvariantStatus] => invariant_statuses;
            fn verdict(&self) -> LiveVerdict => main_guarantee_verdict;
            fn promises(&self) -> Vec<GuaranteeStatus> => guarantee_statuses;
            fn evidence(&self) -> Option<crate::live_checker::Counterexample> => counterexample;
            fn measures(&self) -> Vec<f64> => measure_values;
            fn blame(&self, guarantee: &str, event: EventId) -> ViolationCause => attribute_violation;
            fn counts(&self, invariant: &str, event: EventId) -> bool => violation_counts_as_failure;
        }
        impl RunReport { fn broken(&self) -> bool => has_violation; }
        impl OperationCounts {
            fn of(trace: &Trace) -> Self => from_trace;
            fn beside(&self, measure: &str) -> Option<String> => unanswered_requests_caveat;
        }
    } };
    (run) => { sim::renamed! {
        const SEED_LIMIT: u64 => SEED_UPPER_BOUND;
        const LONGEST: Time => MAX_RUN_LENGTH;
        const MOST_EVENTS: u64 => DEFAULT_MAX_EVENTS;
        const MOST_COMMANDS: usize => MAX_COMMANDS;
        struct Opened => ParsedRun;
        impl Run { fn setup(&self) -> RunSetup => simulator_setup; fn sort(&mut self) => sort_commands; }
    } };
    (sweep) => { sim::renamed! {
        struct Seeds => SeedRange;
        use NotSeeds => ParseSeedRangeError;
        struct Violation => SweepViolationRecord;
        fn one(run: &Run, seed: u64) -> SeedResult => execute_with_seed;
        fn whole(run: &Run) -> SeedResult => execute_run_for_sweep;
        fn replay(run: &Run) -> String => replay_command_line;
        struct Difference => NondeterminismError;
        fn twice(run: &Run, seed: u64) -> Result<(), NondeterminismError> => check_seed_determinism;
        fn whole_twice(run: &Run) -> Result<(), NondeterminismError> => check_run_determinism;
        struct Summary => SweepSummary;
        struct Spread => MeasureDistribution;
        impl SeedRange { fn shard(self, shard: u64, shard_count: u64) -> impl Iterator<Item = u64> => seeds_for_shard; }
        impl SweepSummary {
            fn add(&mut self, result: &SeedResult) => add_result;
            fn sometimes(&self) -> Vec<(&'static str, u64)> => coverage_goal_counts;
            fn unreached(&self) -> Vec<&'static str> => unreached_coverage_goals;
            fn measures(&self) -> Vec<(&'static MeasureSpec, Option<MeasureDistribution>)> => measure_distributions;
            fn json(&self, wall_ms: u64) -> Value => to_json;
        }
        impl MeasureDistribution {
            fn tail(&self) -> Option<f64> => worst_one_percent_threshold;
            fn worst(&self) -> f64 => worst_value;
        }
    } };
    (text_format) => { sim::renamed! {
        const FORMAT: u32 => FORMAT_VERSION;
        const LONGEST_TEXT: usize => MAX_RUN_TEXT_BYTES;
        const LONGEST_LINE: usize => MAX_LINE_BYTES;
        struct BadRun => ParseRunError;
        use Cause => ParseRunErrorKind;
        fn first_word(text: &str) -> (&str, &str) => split_first_word;
        fn chaos_level(text: &str) -> Option<sim::chaos::ChaosLevel> => parse_chaos_level;
        fn seed(text: &str) -> Result<u64, ParseRunErrorKind> => parse_seed;
        fn length(text: &str) -> Result<Time, ParseRunErrorKind> => parse_run_length;
        fn timed(text: &str) -> Result<TimedCommand, ParseRunErrorKind> => parse_timed_command;
        fn lab(id: &str, labs: &LabList) -> Result<&'static dyn Lab, ParseRunErrorKind> => find_lab;
        impl ParseRunErrorKind {
            NoLab => MissingLab;
            Several => MultipleCommands;
            TooMany => TooManyCommands;
            CodeTooLong => ProgramTooLong;
            TooLong => TextTooLong;
        }
        impl Run {
            fn fits(&self, extra_bytes: usize) -> bool => has_room_for_command;
            fn write(&self, shown: Option<RunPosition>, digest: Option<u64>) -> String => to_text;
        }
    } };
}

pub(crate) use aliases;
