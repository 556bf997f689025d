//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (config) => { derive::renamed! {
        impl RunConfig { fn on(self, node_count: u16) -> Self => with_node_count; }
        impl ClientConcurrency { fn of(self, node_count: usize) -> Result<u32, String> => client_count; }
    } };
    (crate) => { derive::renamed! {
        use BadPlan => StartError;
        fn run(plan: &RunConfig, interrupted: &AtomicBool, on_progress: &mut dyn FnMut(RunProgressEvent<'_>)) -> Result<FinishedRun, StartError> => run_cluster;
        use end_all => kill_all_daemons;
        use Finding => MisbehaviourFinding;
        use Sign => RunProgressEvent;
        use Counts => MessageCounts;
        use Net => NetworkStats;
        use Availability => RequiredAvailability;
        use CLIENTS_MOST => MAX_CLIENTS;
        use Concurrency => ClientConcurrency;
        use Latency => LatencyDistribution;
        use Limits => ResourceLimits;
        use NODES_MOST => MAX_NODES;
        use Overhears => MessageTracingOptions;
        use Plan => RunConfig;
        use Spread => LatencyDistributionKind;
        use Asked => RequestRecord;
        use Outcomes => OutcomeCounts;
        use Ran => FinishedRun;
        use Report => ClusterRunReport;
        use Standing => OverallVerdict;
        use latencies => format_latencies;
        use Elements => SetElementStats;
        use Function => RequestStats;
        use Quantiles => LatencyQuantiles;
        use Fault => FaultKind;
    } };
    (export) => { derive::renamed! {
        impl FinishedRun {
            fn write_run(&self, writer: &mut dyn Write) -> io::Result<()> => write_run_as_json_lines;
            fn names(&self) -> &[String] => participant_names;
        }
    } };
    (report) => { derive::renamed! {
        impl OverallVerdict { Held => GuaranteesHeld; Broken => Violated; Open => Undecided; }
        impl ClusterRunReport { fn standing(&self) -> OverallVerdict => overall_verdict; }
    } };
    (results_edn) => { derive::renamed! { impl ClusterRunReport { fn results(&self) -> String => to_results_edn; } } };
}

pub(crate) use aliases;
