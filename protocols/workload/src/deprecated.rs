//! The released names of public items that have since been renamed. Do not use them in new code.
//!
//! Each module expands its own entry, so that the aliases have their released paths and see that module's imports.

macro_rules! aliases {
    (client) => { derive::renamed! {
        impl WorkloadOptions { fn of(workload: Workload) -> Self => default_for; }
        impl LogEndOffsets {
            fn hear(&mut self, request: &WorkloadRequest, answer: &RequestOutcome) => record_offset_from_send;
        }
        impl WorkloadClient {
            fn with(workload: Workload, client_index: u16, client_count: u16, options: WorkloadOptions) -> Self => with_options;
            fn without_zero(self) -> Self => never_writing_value_zero;
            fn ask<R: Rng>(&mut self, rng: &mut R) -> WorkloadRequest => next_request;
            fn last(&mut self) -> Option<WorkloadRequest> => next_final_read;
            fn is_behind(&self, log_ends: &LogEndOffsets) -> bool => has_unpolled_messages;
            fn look_again(&mut self) => restart_final_reads;
            fn answer(&mut self, request: &WorkloadRequest, body: &Value) -> Result<RequestOutcome, String> => handle_response;
        }
    } };
    (crate) => { derive::renamed! {
        use Answer => RequestOutcome;
        use Ends => LogEndOffsets;
        use Options => WorkloadOptions;
        use Service => MaelstromService;
        use Client => WorkloadClient;
        use Request => WorkloadRequest;
        impl Workload {
            fn model(self) -> &'static str => checker_model_name;
            fn has_last_reads(self) -> bool => has_final_reads;
            fn counts_last_reads_alone(self) -> bool => checks_only_final_reads;
            fn guarantees(self) -> &'static [&'static str] => guarantee_ids_to_check;
        }
    } };
    (request) => { derive::renamed! {
        impl WorkloadRequest {
            fn read(workload: Workload, function: &str, arguments: &[&str]) -> Result<WorkloadRequest, String> => parse;
            fn changes_nothing(&self) -> bool => is_read_only;
            fn unanswered(&self) -> RequestOutcome => timeout_outcome;
        }
    } };
    (service) => { derive::renamed! {
        impl MaelstromService {
            fn all() -> [MaelstromService; 4] => all_services;
            fn answer<R: Rng>(&mut self, caller: &str, body: &Value, rng: &mut R) -> Value => handle_request;
        }
    } };
    (topology) => { derive::renamed! {
        impl Topology { Total => FullMesh; fn body(self, names: &[String]) -> Value => topology_message_body; }
    } };
}

pub(crate) use aliases;
