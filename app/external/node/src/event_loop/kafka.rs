//! What only Kafka clients do: restart now and then, and have each response checked against the earlier ones.

use std::time::Duration;

use rand::RngExt;
use serde_json::Value;
use workload::SuccessfulResponse;

use super::clients::PendingRequest;
use super::{EventLoop, RunPhase, ScheduledAction, truncated_body};
use crate::network::ParticipantIndex;

/// How often each Kafka client is restarted on average, in seconds, as in Jepsen. With `n` clients, some client restarts `n`
/// times as often.
const CLIENT_RESTART_INTERVAL_SECONDS: f64 = 30.0;

impl EventLoop<'_> {
    pub(super) fn schedule_client_restart(&mut self) {
        let mean_seconds = CLIENT_RESTART_INTERVAL_SECONDS / f64::from(self.config.clients.max(1));
        let delay = Duration::from_secs_f64(mean_seconds * self.rng.random_range(0.0..2.0));
        self.schedule(delay, ScheduledAction::RestartClient);
    }

    /// Restarts a random idle client, and schedules the next restart.
    pub(super) fn restart_random_client(&mut self) {
        if self.phase != RunPhase::RunningWorkload {
            return;
        }
        if let Some(client_index) = self.pick_idle_client() {
            self.restart_client(client_index);
        }
        self.schedule_client_restart();
    }

    pub(super) fn check_kafka_response(
        &mut self,
        (client, node): (ParticipantIndex, ParticipantIndex),
        pending: &PendingRequest,
        output: &[Value],
        body: &Value,
    ) {
        let Some(fields) = body.as_object() else { return };
        let response = SuccessfulResponse {
            client: &self.participant_names[client as usize],
            node: &self.participant_names[node as usize],
            request: &pending.request,
            output,
            body: fields,
            invoked_at: pending.invoked_at,
            completed_at: self.elapsed_ns(),
        };
        // An empty poll may be stale. Lost messages are found in the history, after the final reads.
        for (rule, reason) in self.kafka_log_checker.check_response(&response, &|_| false) {
            if self.reported_kafka_anomalies.insert(rule) {
                self.record_finding(
                    "answer",
                    Some(node),
                    format!("sent an incorrect response: {reason}"),
                    Some(truncated_body(body)),
                );
            }
        }
    }
}
