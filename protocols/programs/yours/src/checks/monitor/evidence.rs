//! Notices a run that is too short for a guarantee with a deadline: clients have seen something wrong, but the deadline never passed.

use super::{CompletedRequest, Monitor, SetElement};
use crate::actors::fact::SharedRequest;
use crate::checks::invariants::Invariant;
use serde_json::Value as Json;
use sim::prelude::*;
use sim::protocol::Doubt;

#[derive(Clone, Debug, Default)]
pub(super) struct Evidence {
    has_success: bool,
    /// Whether a request failed before any fault was injected.
    has_unprovoked_failure: bool,
    first_write_acknowledged_at: Option<Time>,
    /// Whether a read came so long after a write that it had to see it.
    has_due_read: bool,
    /// Until then, the nodes whose latest read missed an acknowledged write.
    stale_nodes: SortedSet<ActorId>,
}

impl Monitor {
    pub(super) fn weigh_failure(&mut self) {
        self.evidence.has_unprovoked_failure |= self.health.healthy_since() == Some(Time::ZERO);
    }

    pub(super) fn weigh_success(
        &mut self,
        completed: CompletedRequest,
        request: &SharedRequest,
        output: &[Json],
    ) {
        self.evidence.has_success = true;
        if self.evidence.has_due_read || self.final_reads_start.is_some() {
            return;
        }

        if let Some(written_at) = self.evidence.first_write_acknowledged_at
            && let Some(is_stale) = self.is_stale_read(completed.sent_at, request, output)
        {
            self.evidence.has_due_read =
                self.convergence(completed.client).must_see(written_at, completed.sent_at);
            if is_stale {
                self.evidence.stale_nodes.insert(completed.node);
            } else {
                self.evidence.stale_nodes.remove(&completed.node);
            }
        }

        let is_write = match request.function {
            "txn" => output.iter().any(|step| step[0] != "r"),
            function => matches!(function, "add" | "send"),
        };
        if is_write {
            self.evidence.first_write_acknowledged_at.get_or_insert(completed.response_received_at);
        }
    }

    /// Whether a response lacks a write that was acknowledged by `sent_at`. Returns `None` unless it reads data that must converge.
    fn is_stale_read(&self, sent_at: Time, request: &SharedRequest, output: &[Json]) -> Option<bool> {
        match request.function {
            "read" if self.workload.is_set_workload() => {
                let seen = output.first()?.as_array().into_iter().flatten();
                let seen: SortedSet<SetElement> = seen.map(SetElement::from_json).collect();
                let mut earlier = self
                    .set_adds
                    .iter()
                    .filter(|(_, add)| add.acknowledged_at.is_some_and(|at| at <= sent_at));
                Some(earlier.any(|(value, _)| !seen.contains(value)))
            }
            "read" if self.workload.is_counter_workload() => {
                let (min, max) = self.counter.additions.bounds(|at| at <= sent_at.0);
                Some(!(min..=max).contains(&output.first()?.as_i64().unwrap_or_default().into()))
            }
            "poll" => {
                let logs = &output.first()?[0][1];
                let is_behind = |(log, from): (&String, &Json)| {
                    let is_empty = logs[log].as_array().is_none_or(Vec::is_empty);
                    let sends = self.acknowledged_sends.0.get(log).filter(|_| is_empty);
                    let from = from.as_i64().unwrap_or_default();
                    sends.is_some_and(|sends| sends.range(from..).any(|(_, send)| send.at <= sent_at))
                };
                Some(request.body["offsets"].as_object()?.iter().any(is_behind))
            }
            "txn" => {
                let keys = self.written_keys.as_ref()?;
                let reads = output.iter().filter(|step| step[0] == "r");
                let missed = reads.map(|step| keys.write_missed_by(&step[1], &step[2]));
                missed.map(|write| write.is_some_and(|(at, _)| at <= sent_at)).reduce(|a, b| a || b)
            }
            _ => None,
        }
    }

    pub(super) fn convergence_doubt(&self) -> Option<Doubt> {
        let node = self.evidence.stale_nodes.iter().next().filter(|_| !self.evidence.has_due_read)?;
        let invariant = match self.workload.is_counter_workload() {
            true => Invariant::CounterAccuracy,
            false => Invariant::NoLostValues,
        };
        let reason = format!(
            "{node}'s latest read did not match the acknowledged writes. Nodes have {} without faults to converge (convergence_time), and no \
             read has come after that. Run for longer, with a later read.",
            self.allowed_convergence_time
        );
        Some(Doubt::premature(invariant, reason))
    }

    pub(super) fn availability_doubt(&self) -> Option<Doubt> {
        let reason = "No request has succeeded, but too few have failed to count as a violation. Run for longer, with more requests.";
        (self.evidence.has_unprovoked_failure && !self.evidence.has_success)
            .then(|| Doubt::premature(Invariant::Availability, reason.to_owned()))
    }
}
