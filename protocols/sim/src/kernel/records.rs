//! Records an actor's operations, facts and roles in the trace.

use super::{ActorIndex, Kernel};
use crate::environment::random::mix_u64;
use crate::ids::{ActorId, EventId, OperationId};
use crate::trace::timeline_data::{ActorStatePeriod, OperationOutcome, Role, TimelineActorState, Value};
use crate::trace::{HistoryStep, TraceRecorder};
use smallvec::SmallVec;

impl Kernel {
    pub(crate) fn history_process_id(&self, actor_index: ActorIndex) -> u64 {
        self.actor(actor_index).history_process_id
    }

    pub(crate) fn record_operation_invocation(&mut self, actor_index: ActorIndex) -> OperationId {
        let id = OperationId(self.invoked_operation_count);
        self.invoked_operation_count += 1;
        let who = u64::from(self.actor_id(actor_index).raw());
        self.trace_hash = mix_u64(self.trace_hash, who << 16 | 0xa);
        id
    }

    #[expect(
        clippy::too_many_arguments,
        reason = "one call, from the context, that passes on all it was given"
    )]
    pub(crate) fn record_operation_completion(
        &mut self,
        actor_index: ActorIndex,
        operation: OperationId,
        outcome: OperationOutcome,
        output: &SmallVec<Value, 1>,
        answered_by: Option<ActorId>,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        self.trace_hash = mix_u64(self.trace_hash, (outcome as u64) << 8 | 0xb);
        // The output of any other operation is an explanation in the lab's words.
        if outcome == OperationOutcome::Ok {
            crate::trace::digest::mix_into_hash(&mut self.trace_hash, output);
        }
        if outcome == OperationOutcome::Unknown {
            self.actor_mut(actor_index).history_process_id = self.next_history_process_id;
            self.next_history_process_id += 1;
        }
        let now = self.now;
        let Some(trace) = trace.trace.as_deref_mut() else { return };
        let Some(record) = trace.timeline.operations.get_mut(operation.0 as usize) else { return };
        if record.outcome != OperationOutcome::Pending {
            return;
        }
        record.completed = Some(now);
        record.completed_by = Some(event);
        record.outcome = outcome;
        record.output = output.clone();
        record.answered_by = answered_by;
        trace.history.push((event, HistoryStep::Completed(operation)));
    }

    /// Records in the trace something that the simulator observed about an actor, such as a crash. `name` is the kind of fact,
    /// such as `crashed`, and `description` is the sentence shown to the user.
    pub(crate) fn record_kernel_fact(
        &mut self,
        actor_index: ActorIndex,
        event: EventId,
        name: &'static str,
        description: String,
        trace: &mut TraceRecorder<'_>,
    ) {
        if let Some(trace) = trace.trace.as_deref_mut() {
            trace.facts.push_kernel_fact(
                self.now,
                event,
                self.actor_id(actor_index),
                name,
                description.into(),
            );
        }
    }

    pub(crate) fn record_role_change(
        &mut self,
        actor_index: ActorIndex,
        role: Role,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        self.actor_mut(actor_index).role = Some(role);
        self.record_actor_state_change(actor_index, TimelineActorState::Role(role), event, trace);
    }

    pub(crate) fn record_actor_state_change(
        &self,
        actor_index: ActorIndex,
        state: TimelineActorState,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        let trace = trace.trace.as_deref_mut();
        if let Some(lane) = trace.and_then(|trace| trace.timeline.lanes.get_mut(usize::from(actor_index))) {
            lane.bands.push(ActorStatePeriod { from: self.now, event, state });
        }
    }
}
