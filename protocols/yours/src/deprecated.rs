//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (client) => { sim::renamed! {
        use Wish => PlannedRequest;
        struct Asker => WorkloadClient;
    } };
    (crate) => { sim::renamed! {
        use Written => UserProgramProtocol;
        use Disk => JsonDisk;
        struct Write => JsonDiskWrite;
        use turn => host_api;
        impl Timer { Think => ClientNextRequest; Retry => ClientRetry; GiveUp => ClientGiveUp; }
    } };
    (host_api) => { sim::renamed! {
        use Deed => SideEffect;
        struct Done => SideEffectWithLine;
        struct Turn => HandlerContext;
        use Tag => RhaiContextTag;
        const WORDS: &[(&str, &str)] => API_REFERENCE;
        fn no_such_function(signature: &str) -> String => unknown_function_message;
        fn register(engine: &mut Engine) => register_host_functions;
    } };
    (invariants) => { sim::renamed! {
        impl Invariant {
            NoMistake => NoProgramError;
            AnswersFit => ValidResponses;
            NoIdTwice => UniqueIds;
            NothingMadeUp => NoFabricatedValues;
            NothingLost => NoLostWrites;
            SumIsRight => CounterMatchesAdditions;
            OneHolder => MutualExclusion;
            OneLeader => OneLeaderPerTerm;
            OnePlace => OneMessagePerOffset;
            NothingSkipped => NoSkippedMessages;
            Served => RequestsServedAfterHealing;
            StartsAgain => SometimesNodeRestarts;
            GivesUp => SometimesClientTimesOut;
        }
    } };
    (message) => { sim::renamed! {
        impl Message {
            fn of(body: Map<String, Json>, program: &Program) -> Self => from_body;
            fn answers(&self) -> Option<u64> => in_reply_to;
            fn request(function: &'static str, body: &Json, msg_id: u64) -> Self => client_request;
        }
    } };
    (program) => { sim::renamed! {
        const STEPS: u64 => STEP_LIMIT_AT_RUN_START;
        impl Program {
            fn read(text: &str) -> Result<Self, ProgramError> => parse;
            fn check(text: &str) -> Result<(), ProgramError> => validate;
            fn run(&self, handler: &'static str, argument: Dynamic, state: &mut Dynamic, turn: HandlerContext) -> (Vec<SideEffectWithLine>, Result<(), ProgramError>) => run_handler_outside_simulation;
            fn steps(&self) -> u64 => last_standalone_call_steps;
            fn word(&self, word: &str) -> Option<&'static str> => find_interned_source_word;
        }
    } };
    (settings) => { sim::renamed! {
        use Task => WorkloadKind;
        use Ready => ParsedProgram;
        fn with_mistakes(program: &str, potholes: &Potholes) -> String => inject_enabled_bugs;
        impl WorkloadKind {
            fn is_set(self) -> bool => is_set_workload;
            fn is_sum(self) -> bool => is_counter_workload;
            fn look(self) -> &'static [&'static str] => read_only_command_words;
            fn program(self) -> &'static str => built_in_source;
        }
        impl Settings {
            fn is_patient(&self) -> bool => is_client_timeout_sufficient;
            fn settles(&self) -> bool => is_convergence_time_sufficient;
            fn recovery(&self) -> Span => max_recovery_time;
        }
    } };
}

pub(crate) use aliases;
