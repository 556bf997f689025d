//! The interface between an event handler and the simulator. It is a protocol's only access to time, randomness, disk and
//! network.

use crate::command::GoalOutcome;
use crate::environment::budget::{BudgetBalance, ResourceBudget};
use crate::environment::random::{KeyedRng, RandomPurpose};
use crate::ids::{ActorId, EventId, OperationId, SyncId};
use crate::kernel::transmission::OutgoingMessage;
use crate::kernel::{ActorIndex, Kernel};
use crate::lab::code::{ProgramError, files};
use crate::protocol::storage::ProtocolTypedStorage;
use crate::protocol::{DecisionNote, Fact, Message, Protocol, Timer};
use crate::rules::RuleFiring;
use crate::time::{Span, Time};
use crate::trace::TraceRecorder;
use crate::trace::coverage::Coverage;
use crate::trace::timeline_data::{OperationOutcome, Value};
use crate::view::AbortReason;
use smallvec::SmallVec;
use std::panic::Location;
use std::sync::Arc;

/// A handler's view of the simulator: the actor's identity and all the side effects it can perform.
pub struct Context<'a, P: Protocol> {
    kernel: &'a mut Kernel,
    payload_and_disk_store: &'a mut ProtocolTypedStorage<P>,
    settings: &'a P::Settings,
    recorder: TraceRecorder<'a>,
    actor_index: ActorIndex,
    current_event: EventId,
    /// The simulated processing time of this handler so far.
    handler_processing_time: Span,
    reported_facts: &'a mut SmallVec<P::Fact, 4>,
    abort_reason: Option<AbortReason>,
}

impl<'a, P: Protocol> Context<'a, P> {
    /// Like [`Context::settings`], but leaves the context free for other calls.
    pub fn event_settings(&self) -> &'a P::Settings {
        self.settings
    }

    #[inline]
    pub(crate) fn new(
        kernel: &'a mut Kernel,
        payload_and_disk_store: &'a mut ProtocolTypedStorage<P>,
        settings: &'a P::Settings,
        recorder: TraceRecorder<'a>,
        actor_index: ActorIndex,
        current_event: EventId,
        reported_facts: &'a mut SmallVec<P::Fact, 4>,
    ) -> Self {
        Self {
            kernel,
            payload_and_disk_store,
            settings,
            recorder,
            actor_index,
            current_event,
            handler_processing_time: Span::ZERO,
            reported_facts,
            abort_reason: None,
        }
    }

    /// Consumes the context when its handler returns. Returns the handler's simulated processing time and, if the handler aborted
    /// the node, the reason.
    #[inline]
    pub(crate) fn into_handler_outcome(self) -> (Span, Option<AbortReason>) {
        (self.handler_processing_time, self.abort_reason)
    }
}

impl<P: Protocol> Context<'_, P> {
    /// The ID of this actor.
    pub fn me(&self) -> ActorId {
        self.kernel.actor_id(self.actor_index)
    }

    /// The lab's current settings.
    pub fn settings(&self) -> &P::Settings {
        self.settings
    }

    /// Reads this actor's monotonic clock. It may drift but never steps, and is not comparable between actors.
    pub fn monotonic_time(&self) -> Time {
        self.kernel.monotonic_time(self.actor_index)
    }

    /// Reads this actor's wall clock, in nanoseconds since a shared epoch long before the run. It may drift, and step in either
    /// direction.
    pub fn wall_clock(&self) -> Time {
        self.kernel.wall_clock(self.actor_index)
    }

    /// The run's coverage, in which an interpreter records what the program does.
    pub fn coverage_mut(&mut self) -> &mut Coverage {
        &mut self.kernel.coverage
    }

    /// The ID of the event that is being handled. A real node could not know it.
    pub fn current_event(&self) -> EventId {
        self.current_event
    }

    /// Takes the debugger's probe, if this is a replay that has one. The handler must [put it back](Self::restore_probe), and
    /// nothing that affects the run may depend on it.
    #[inline]
    pub fn take_probe(&mut self) -> Option<Box<crate::debug::Probe>> {
        self.kernel.probe.get().take()
    }

    pub fn restore_probe(&mut self, probe: Box<crate::debug::Probe>) {
        *self.kernel.probe.get() = Some(probe);
    }

    /// Whether the run is in [move mode](crate::command::moves).
    pub fn is_taking_moves(&self) -> bool {
        self.kernel.move_mode.is_some()
    }

    /// Whether the move is made [in isolation](crate::world::isolation), where clocks and random numbers mean nothing.
    pub fn is_isolated(&self) -> bool {
        self.kernel.move_mode.as_ref().is_some_and(|mode| mode.is_isolated)
    }

    /// Returns a new, independent random number generator.
    pub fn new_rng(&mut self) -> KeyedRng {
        self.kernel.actor_rng(self.actor_index, RandomPurpose::ProtocolChoice)
    }

    /// Sends a message. A message to this actor itself has no latency.
    pub fn send(&mut self, to: ActorId, message: P::Message) {
        self.send_now_or_after_sync(to, message, None);
    }

    /// Sends a message when `sync` completes. The message is never sent if the node crashes first.
    pub fn send_after_sync(&mut self, sync: SyncId, to: ActorId, message: P::Message) {
        self.send_now_or_after_sync(to, message, Some(sync));
    }

    fn send_now_or_after_sync(&mut self, to: ActorId, message: P::Message, awaited_sync: Option<SyncId>) {
        let Some(target) = self.kernel.actor_index_of(to) else { return };
        let message = match self.kernel.byzantine_behaviour_towards(self.actor_index, target) {
            None => message,
            Some(how) => {
                let draw =
                    self.kernel.actor_rng(self.actor_index, RandomPurpose::MessageTampering).random_u64();
                if P::withholds(&message, &how, to, draw) {
                    return;
                }
                P::bend(&message, &how, to, draw).unwrap_or(message)
            }
        };
        let outgoing = OutgoingMessage {
            from: self.actor_index,
            to: target,
            kind: message.kind(),
            subtype: message.subtype().map(crate::kernel::in_flight::SubtypeHash::of),
            is_request: message.asks(),
            is_routine: message.routine(),
            size_bytes: message.bytes(),
            heap_bytes: message.heap_bytes(),
            awaited_sync,
            processing_time: self.handler_processing_time,
            send_event: self.current_event,
        };
        let (first, second) = self.kernel.send(&outgoing, &mut self.recorder);
        if let Some(copy) = second {
            self.payload_and_disk_store.store_message_at_handle(copy, message.clone());
        }
        self.payload_and_disk_store.store_message_at_handle(first, message);
    }

    /// Sets a timer to fire when `after` has elapsed on this actor's monotonic clock. A pending timer is rescheduled.
    pub fn set_timer(&mut self, timer: P::Timer, after: Span) {
        self.kernel.set_timer(
            self.actor_index,
            timer.pack(),
            timer.shown(),
            after,
            self.handler_processing_time,
            self.current_event,
        );
    }

    /// Cancels a timer, if it is set.
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.kernel.cancel_timer(self.actor_index, timer.pack());
    }

    /// Whether a timer is set.
    pub fn is_timer_set(&self, timer: P::Timer) -> bool {
        self.kernel.is_timer_set(self.actor_index, timer.pack())
    }

    /// Writes to the disk. The write is guaranteed to survive a crash only once a later sync has completed.
    pub fn write(&mut self, write: P::Write) {
        if self.kernel.try_accept_disk_write(self.actor_index) {
            self.payload_and_disk_store.disk_mut(self.actor_index).write(write);
        }
    }

    /// Starts an fsync of all writes so far. [`crate::Event::Synced`] reports its completion.
    pub fn sync(&mut self) -> SyncId {
        let written = self.payload_and_disk_store.disk_mut(self.actor_index).total_write_count();
        self.kernel.start_sync(self.actor_index, written, self.handler_processing_time, self.current_event)
    }

    /// Returns the disk's current contents, including unsynced writes.
    pub fn disk_contents(&mut self) -> &P::Durable {
        self.payload_and_disk_store.disk_mut(self.actor_index).contents_with_unsynced()
    }

    /// Simulates `span` of processing time, multiplied by any slowdown. The handler's later effects are delayed by it, and
    /// incoming events are queued meanwhile.
    pub fn simulate_processing_time(&mut self, span: Span) {
        self.handler_processing_time =
            self.handler_processing_time + self.kernel.scale_by_slowdown(self.actor_index, span);
    }

    /// Reports that this handler used as much real CPU time as `event_equivalents` typical events. A caller that simulates a
    /// limited number of events at a time can then stop earlier and stay responsive. The run's outcome is not affected.
    pub fn report_real_cpu_cost(&mut self, event_equivalents: u64) {
        self.kernel.extra_cpu_event_equivalents =
            self.kernel.extra_cpu_event_equivalents.saturating_add(event_equivalents);
    }

    /// Deducts `amount` from a resource budget that all nodes share, and returns the remaining balance. Spend 0 to read the
    /// balance. The budget is not enforced: the caller decides what happens when nothing is left.
    pub fn spend_shared_resource_budget(&mut self, budget: &ResourceBudget, amount: u64) -> BudgetBalance {
        let now = self.kernel.now();
        self.kernel.remaining_program_budgets.spend(budget, amount, now)
    }

    /// The [heap memory](Message::heap_bytes) of all undelivered messages in the cluster. This is for enforcing resource
    /// limits; a real node could not know it.
    pub fn bytes_in_flight(&self) -> u64 {
        self.kernel.in_flight_messages.heap_bytes()
    }

    /// Reports something that happened in the protocol, such as a state change. The fact is recorded in the trace and passed to
    /// the monitor that checks the lab's guarantees.
    pub fn report_fact(&mut self, fact: P::Fact) {
        if let Some(role) = fact.role() {
            self.kernel.record_role_change(self.actor_index, role, self.current_event, &mut self.recorder);
        }
        let (at, me) = (self.kernel.now(), self.me());
        if let Some(trace) = self.recorder.trace.as_deref_mut() {
            trace.facts.push_protocol_fact(at, self.current_event, me, fact.clone());
        }
        self.reported_facts.push(fact);
    }

    /// Attaches typed data to this event, outside the trace hash. Use it for large data, or where no fact is reported.
    pub fn annotate(&mut self, value: impl std::any::Any + Send + Sync) {
        if let Some(trace) = self.recorder.trace.as_deref_mut() {
            trace.facts.annotations.push((self.current_event, std::sync::Arc::new(value)));
        }
    }

    /// Records, outside the trace hash, what the response that this client is handling says about `operation`. Use it where the
    /// operation's output does not tell: for an empty result, the reason for a failure, or a refusal that the client will retry.
    pub fn describe_response(&mut self, operation: OperationId, text: impl std::fmt::Display) {
        if self.recorder.trace.is_some() {
            self.annotate(crate::client::ResponseNote { operation, text: text.to_string() });
        }
    }

    /// Records that the user's command, which this handler accepts, is incomplete until `goal` is [settled](Self::settle_goals).
    /// `missing` says what is true until then, such as `n2 has not become the leader`.
    pub fn await_goal(&mut self, goal: impl std::any::Any + Send + Sync, missing: String) {
        let me = self.me();
        if let Some(trace) = self.recorder.trace.as_deref_mut() {
            trace.add_goal(self.current_event, me, Arc::new(goal), missing);
        }
    }

    /// Ends each open goal of type `G`, whichever actor set it, for which `judge` returns an outcome. It is given the newest goal
    /// first. It is not called in a replay, so it must not change the actor.
    pub fn settle_goals<G: std::any::Any>(&mut self, judge: impl FnMut(&G) -> Option<GoalOutcome>) {
        if let Some(trace) = self.recorder.trace.as_deref_mut() {
            trace.facts.goals.settle(self.current_event, self.kernel.now(), judge);
        }
    }

    /// Reports that the user's command has no effect. Unlike a `declined` fact, this is outside the trace hash.
    pub fn refuse_command(&mut self, reason: &str) {
        struct Acceptance;
        self.await_goal(Acceptance, String::new());
        self.settle_goals(|_: &Acceptance| Some(GoalOutcome::Refused(reason.to_owned())));
    }

    /// Records a note for the user that explains a decision of this handler, such as the rule it applied and the values it
    /// compared. `text` is called only when notes are being collected. Notes affect neither the state nor the trace hash.
    pub fn note_decision(&mut self, text: impl FnOnce() -> String) {
        let (at, actor) = (self.kernel.now(), self.me());
        if let Some(notes) = self.recorder.notes.as_deref_mut() {
            notes.push(DecisionNote { event: self.current_event, at, actor, text: text() });
        }
    }

    /// Records that this actor applied the protocol rule `id` from the lab's [list of rules](crate::rules). `explain` returns
    /// what the actor decided and which values it compared. It is called only when notes are being collected, and its text is
    /// also recorded as a [note](Self::note_decision).
    #[inline]
    #[track_caller]
    pub fn rule(&mut self, id: &'static str, explain: impl FnOnce() -> String) {
        if self.recorder.notes.is_some() {
            let (actor, text) = (self.me(), explain());
            push_rule_firing(self.kernel, &mut self.recorder, (self.current_event, actor), id, text);
        }
    }

    /// Whether the simulator is replaying this event to record which rules fired, so that it can explain them to the user.
    /// Nothing that affects the run may depend on the result.
    pub fn is_replaying_for_explanation(&self) -> bool {
        self.kernel.rule_firings.is_some()
    }

    /// Records the numbers of the lines of a learner's program that ran. They are attached to the record of the latest call to
    /// [`Self::rule`] in the current event. Does nothing if there is no such record.
    pub fn record_executed_program_lines(&mut self, lines: Vec<u32>) {
        if let Some(firing) = self.latest_firing() {
            firing.executed_program_line_numbers = lines;
        }
    }

    /// Records the whole of what a line of a learner's program printed. `text` is called only if the debugger has asked for it.
    pub fn record_output(&mut self, line: u32, text: impl FnOnce() -> String) {
        let (actor, event) = (self.me(), self.current_event);
        if let Some(output) = &mut self.kernel.output {
            output.push(crate::debug::Printed { actor, event, line, text: text() });
        }
    }

    /// Says what the latest [rule](Self::rule) was applied to, such as a partition or an order. A failure's story uses this to tell
    /// the application that did the damage from the others. It does nothing unless the event is being explained.
    #[inline]
    pub fn concerns(&mut self, subjects: &(impl serde::Serialize + ?Sized)) {
        if let Some(firing) = self.latest_firing() {
            firing.subjects.extend(crate::trace::subject::subjects_of(subjects));
        }
    }

    #[inline]
    fn latest_firing(&mut self) -> Option<&mut RuleFiring> {
        let event = self.current_event;
        self.kernel.rule_firings.as_mut()?.last_mut().filter(|firing| firing.event == event)
    }

    /// Asserts a condition that only disk damage, a tampered message or a deliberately injected bug (a pothole) can violate. If
    /// `holds` is false, the node aborts after this handler, as a real process would, and the run continues. Returns `holds`, so
    /// that the handler can return early.
    pub fn assert_or_abort(&mut self, holds: bool, reason: impl FnOnce() -> String) -> bool {
        if !holds && self.abort_reason.is_none() {
            self.abort_reason = Some(AbortReason { reason: reason().into(), mistake: None });
        }
        holds
    }

    /// Aborts the node after this handler because of an error in the learner's program, at `location`.
    pub fn abort_at(&mut self, location: files::Location<'_>, error: ProgramError) {
        if self.abort_reason.is_none() {
            let reason = format!("{location}: {}", error.text).into();
            self.abort_reason = Some(AbortReason { reason, mistake: Some(Arc::new(error)) });
        }
    }

    /// Stops the whole simulation after this event because it cannot continue, for example because the external program that the
    /// nodes run is unavailable. This does not count as a violation of any guarantee.
    pub fn halt_run(&mut self, reason: &str) {
        self.kernel.halt_reason.get_or_insert_with(|| reason.into());
    }

    /// Like [`Context::halt_run`], for an error in the lab's own code.
    pub fn halt_for(&mut self, error: crate::lab::LabError) {
        self.kernel.halt_for(error, self.current_event, &mut self.recorder);
    }

    /// Records the invocation of a client operation in the history, and returns its ID. `function` names the operation, such as
    /// `put`, and `label` is its display text. Any other operations of this client stay pending. After an operation ends with an
    /// unknown outcome, the client's later ones are recorded under a new process ID.
    pub fn invoke_operation(
        &mut self,
        function: &'static str,
        key: &str,
        input: impl IntoIterator<Item = Value>,
        label: String,
    ) -> OperationId {
        let operation = self.kernel.record_operation_invocation(self.actor_index);
        let event = self.current_event;
        if let Some(trace) = self.recorder.trace.as_deref_mut() {
            let process = self.kernel.history_process_id(self.actor_index);
            let key: Arc<str> = key.into();
            trace.timeline.operations.push(crate::trace::timeline_data::OperationRecord {
                id: operation,
                client: self.kernel.actor_id(self.actor_index),
                process,
                function,
                key,
                input: input.into_iter().collect(),
                output: SmallVec::new(),
                invoked: self.kernel.now(),
                invoked_by: self.current_event,
                completed: None,
                completed_by: None,
                outcome: OperationOutcome::Pending,
                answered_by: None,
                label: label.into(),
            });
            trace.history.push((event, crate::trace::HistoryStep::Invoked(operation)));
        }
        operation
    }

    /// Records an operation's completion: it succeeded, definitely failed, or has an unknown outcome because the client gave
    /// up.
    pub fn complete_operation(
        &mut self,
        operation: OperationId,
        outcome: OperationOutcome,
        output: impl IntoIterator<Item = Value>,
        answered_by: Option<ActorId>,
    ) {
        let output: SmallVec<Value, 1> = output.into_iter().collect();
        self.kernel.record_operation_completion(
            self.actor_index,
            operation,
            outcome,
            &output,
            answered_by,
            self.current_event,
            &mut self.recorder,
        );
    }

    /// Returns the ID of this node's Byzantine behaviour, or `None` if it is honest. To implement a behaviour that only tampers
    /// with outgoing messages, a lab can define [`Protocol::bend`] instead of calling this in its handlers.
    pub fn byzantine_behaviour(&self) -> Option<&str> {
        self.kernel.byzantine_behaviour_of(self.actor_index)
    }

    /// Whether this node currently has a Byzantine behaviour that applies to `target`. A behaviour can be limited to some actors.
    pub fn is_byzantine_towards(&self, target: ActorId) -> bool {
        self.kernel
            .actor_index_of(target)
            .is_some_and(|target| self.kernel.byzantine_behaviour_towards(self.actor_index, target).is_some())
    }

    /// The number of nodes, including spare nodes, which are switched off when the run begins.
    pub fn node_count(&self) -> u16 {
        self.kernel.node_count()
    }

    /// How often `actor` has started. No real node knows this about another, so it is only for modelling the layers beneath a
    /// protocol, such as connections.
    pub fn start_count(&self, actor: ActorId) -> u32 {
        self.kernel.actor_index_of(actor).map_or(0, |index| self.kernel.actor(index).boot_count)
    }
}

/// Does the work of [`Context::rule`]: records that an actor applied a protocol rule, with the explanation `text`. It is a
/// separate, non-generic function so that it is compiled once rather than for every lab and call site.
#[cold]
#[inline(never)]
#[track_caller]
fn push_rule_firing(
    kernel: &mut Kernel,
    recorder: &mut TraceRecorder<'_>,
    (event, actor): (EventId, ActorId),
    rule_id: &'static str,
    text: String,
) {
    let (at, source_location) = (kernel.now(), Location::caller());
    if let Some(firings) = &mut kernel.rule_firings {
        let explanation = text.clone();
        firings.push(RuleFiring {
            event,
            at,
            actor,
            rule_id,
            explanation,
            source_location,
            executed_program_line_numbers: Vec::new(),
            subjects: Vec::new(),
        });
    }
    if let Some(notes) = recorder.notes.as_deref_mut() {
        notes.push(DecisionNote { event, at, actor, text });
    }
}
