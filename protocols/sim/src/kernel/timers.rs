//! Schedules an actor's timers and disk syncs.

use super::pending_timers::{PendingTimer, TimerQueueEntry};
use super::queue::{EventQueueKey, ScheduledEvent};
use super::state::{ActorState, PendingSync, QueuedActorInput};
use super::{ActorIndex, Kernel};
use crate::environment::random::RandomPurpose;
use crate::ids::{EventId, SyncId};
use crate::time::{Span, Time};
use crate::trace::{EventKind, TraceRecorder};

impl Kernel {
    pub(crate) fn set_timer(
        &mut self,
        actor_index: ActorIndex,
        packed_id: u64,
        is_shown_in_ui: bool,
        after: Span,
        processing_time: Span,
        set_by_event: EventId,
    ) {
        let from = self.now + processing_time;
        let (generation, ordinal) =
            (self.allocate_schedule_generation(), self.allocate_tie_break_sequence(actor_index));
        let raw = self.actor_id(actor_index).raw();
        let (now, actor) = (self.now, self.actor_mut(actor_index));
        let deadline = actor.clock.monotonic_time(from) + after;
        let time = actor.clock.simulated_time_of_monotonic_deadline(deadline).max(now);
        let event_queue_key = EventQueueKey::new(time, raw, raw, ordinal, now);
        let at = actor.timers.set(PendingTimer {
            packed_timer_id: packed_id,
            generation,
            deadline,
            duration: after,
            is_shown_in_ui,
            event_queue_key,
            set_by_event,
        });
        self.ensure_timer_queued(actor_index, at);
    }

    /// Ensures that the event queue has an entry for a timer. Timers are usually postponed rather than fired (every heartbeat
    /// resets an election timer), so an earlier entry is left in place and requeued when it is popped.
    fn ensure_timer_queued(&mut self, actor_index: ActorIndex, timer_index: usize) {
        let (timer, entry) = self.actor_mut(actor_index).timers.timer_mut_with_queue_entry(timer_index);
        let due = timer.event_queue_key;
        if entry.is_none_or(|entry| due < entry.queue_key) {
            let entry_generation = self.allocate_schedule_generation();
            self.actor_mut(actor_index)
                .timers
                .set_queue_entry(timer_index, Some(TimerQueueEntry { entry_generation, queue_key: due }));
            self.enqueue(due, ScheduledEvent::Timer { actor_index, schedule_generation: entry_generation });
        }
    }

    /// Reschedules all of an actor's timers after its clock rate has changed.
    pub(crate) fn reschedule_timers_after_drift(&mut self, actor_index: ActorIndex) {
        for at in 0..self.actor(actor_index).timers.len() {
            let (now, generation) = (self.now, self.allocate_schedule_generation());
            let actor = self.actor_mut(actor_index);
            let (timer, _) = actor.timers.timer_mut_with_queue_entry(at);
            timer.generation = generation;
            timer.event_queue_key = timer
                .event_queue_key
                .with_time(actor.clock.simulated_time_of_monotonic_deadline(timer.deadline).max(now));
            self.ensure_timer_queued(actor_index, at);
        }
    }

    /// Queues an actor's timers again after move mode, which began at `waiting_since`. A timer that is overdue gets back the time
    /// that it had left when it began to wait.
    pub(super) fn postpone_overdue_timers(&mut self, actor_index: ActorIndex, waiting_since: Time) {
        for index in 0..self.actor(actor_index).timers.len() {
            let now = self.now;
            let actor = self.actor_mut(actor_index);
            let (timer, _) = actor.timers.timer_mut_with_queue_entry(index);
            let due = timer.event_queue_key.due_time();
            if due < now {
                let postponed = now + due.since(waiting_since).min(timer.duration);
                timer.deadline = actor.clock.monotonic_time(postponed);
                timer.event_queue_key = timer.event_queue_key.with_time(postponed);
            }

            actor.timers.set_queue_entry(index, None);
            self.ensure_timer_queued(actor_index, index);
        }
    }

    /// Decides whether a timer fires, now that its entry has been popped from the event queue. `generation` identifies that
    /// entry. Returns `None` if the timer was cancelled, has a newer entry, or was postponed, in which case the entry is
    /// requeued.
    #[inline]
    pub(super) fn resolve_due_timer(
        &mut self,
        actor_index: ActorIndex,
        generation: u32,
    ) -> Option<QueuedActorInput> {
        let timers = &mut self.actor_mut(actor_index).timers;
        let at = timers.index_for_queue_generation(generation)?;
        let (timer, entry) = timers.timer_mut_with_queue_entry(at);
        let (timer, entry) = (*timer, entry?);
        if timer.event_queue_key > entry.queue_key {
            timers.set_queue_entry(at, Some(TimerQueueEntry { queue_key: timer.event_queue_key, ..entry }));
            self.enqueue(
                timer.event_queue_key,
                ScheduledEvent::Timer { actor_index, schedule_generation: generation },
            );
            return None;
        }
        timers.set_queue_entry(at, None);
        Some(QueuedActorInput::TimerFired {
            packed_timer_id: timer.packed_timer_id,
            generation: timer.generation,
        })
    }

    pub(crate) fn cancel_timer(&mut self, actor_index: ActorIndex, packed_id: u64) {
        self.actor_mut(actor_index).timers.remove(packed_id);
    }

    /// Whether a timer's entry in the event queue is up to date. `generation` identifies the entry. It is up to date if its timer
    /// is still pending and is due at the time for which the entry was queued.
    pub(super) fn is_queued_timer_current(&self, actor_index: ActorIndex, generation: u32) -> bool {
        self.actor(actor_index).timers.is_queue_entry_current(generation)
    }

    pub(crate) fn is_timer_set(&self, actor_index: ActorIndex, packed_id: u64) -> bool {
        self.actor(actor_index).timers.get(packed_id).is_some()
    }

    /// Removes an expired timer, records its firing as an event, and returns that event's ID. `packed_id` is the timer as encoded
    /// by [`Timer::pack`](crate::protocol::Timer::pack).
    pub(crate) fn fire_timer(
        &mut self,
        actor_index: ActorIndex,
        packed_id: u64,
        trace: &mut TraceRecorder<'_>,
    ) -> EventId {
        let trigger = self.actor_mut(actor_index).timers.remove(packed_id).map(|timer| timer.set_by_event);
        self.begin_event_inlined(Some(actor_index), EventKind::Timer(packed_id), trigger, packed_id, trace)
    }

    // --- disks ---

    /// Returns whether the disk accepts a write, and schedules a failure notification if not. All writes are rejected until
    /// the node is notified, so that a later write cannot survive without an earlier one.
    pub(crate) fn try_accept_disk_write(&mut self, actor_index: ActorIndex) -> bool {
        let ActorState { disk, faults, .. } = self.actor(actor_index);
        if !faults.disk_failing.is_active() && !faults.disk_full.is_active() {
            return !disk.has_unreported_failure;
        }
        self.queue_disk_failure(actor_index);
        false
    }

    /// Records that the node has been notified of its disk failure.
    pub(crate) fn mark_disk_failure_reported(&mut self, actor_index: ActorIndex) {
        self.actor_mut(actor_index).disk.has_unreported_failure = false;
    }

    fn queue_disk_failure(&mut self, actor_index: ActorIndex) {
        let actor = self.actor_mut(actor_index);
        if !actor.disk.has_unreported_failure {
            actor.disk.has_unreported_failure = true;
            let incarnation = actor.incarnation;
            self.schedule_event(
                self.now,
                actor_index,
                actor_index,
                ScheduledEvent::DiskFailed { actor_index, incarnation },
            );
        }
    }

    pub(crate) fn start_sync(
        &mut self,
        actor_index: ActorIndex,
        cumulative_writes_covered: u64,
        processing_time: Span,
        triggering_event: EventId,
    ) -> SyncId {
        let (low, high) = self.disk_sync_latency_range;
        let latency = self
            .actor_rng(actor_index, RandomPurpose::DiskSyncLatency)
            .random_between(low.0, high.0.max(low.0 + 1));
        let start = self.now + processing_time;
        let actor = self.actor_mut(actor_index);
        let disk = &mut actor.disk;
        let id = SyncId(disk.next_sync_id);
        disk.next_sync_id += 1;
        let done = (start + Span(latency) * u64::from(actor.faults.disk_slowdown_factor()))
            .max(disk.last_sync_completes_at);
        disk.last_sync_completes_at = done;
        disk.pending_syncs.push_back(PendingSync { id, cumulative_writes_covered, triggering_event });
        let incarnation = actor.incarnation;
        self.schedule_event(
            done,
            actor_index,
            actor_index,
            ScheduledEvent::SyncCompletion { actor_index, incarnation },
        );
        id
    }

    /// Completes the oldest sync. If the disk is failing, schedules a failure notification and returns `None`.
    pub(crate) fn finish_sync(&mut self, actor_index: ActorIndex) -> Option<PendingSync> {
        let actor = self.actor_mut(actor_index);
        let sync = actor.disk.pending_syncs.pop_front();
        if actor.faults.disk_failing.is_active() {
            self.queue_disk_failure(actor_index);
            return None;
        }
        sync
    }
}

#[cfg(test)]
mod tests {
    use super::super::step::KernelStep;
    use super::*;
    use crate::environment::network::{LatencyModel, LinkProfile, Network};
    use crate::protocol::ActorCounts;
    use crate::time::RunPosition;
    use proptest::prelude::*;
    use std::collections::BTreeMap;
    use std::sync::Arc;

    /// A kernel with one running node.
    fn kernel() -> Kernel {
        let population = ActorCounts { nodes: 1, spares: 0, clients: 0 };
        let profile = LinkProfile::lossless(LatencyModel::Fixed(Span::ZERO));
        let network = Network::full_mesh(profile.clone(), profile);
        let none = || Arc::from([]);
        let mut kernel = Kernel::new(1, population, network, (Span::ZERO, Span::ZERO), 10, none(), none());
        assert!(matches!(
            kernel.step(RunPosition::START, &mut TraceRecorder::discarding()),
            KernelStep::ReachedTargetTime
        ));
        let step = kernel.step(RunPosition::end_of(Time::ZERO), &mut TraceRecorder::discarding());
        assert!(matches!(step, KernelStep::BootActor { actor_index: 0 }));
        let node = kernel.actor_mut(0);
        (node.status, node.boot_count) = (crate::view::ActorStatus::Up, 1);
        kernel
    }

    /// Returns the pending timers by queue key.
    fn due(kernel: &Kernel) -> BTreeMap<EventQueueKey, u64> {
        kernel.actor(0).timers.iter().map(|timer| (timer.event_queue_key, timer.packed_timer_id)).collect()
    }

    proptest! {
        /// Each timer fires once, on time and in order, under random sets, reschedules, cancellations and clock rate changes.
        #[test]
        fn timers_fire_on_time(
            steps in prop::collection::vec((0u8..8, 0u64..200, 0u64..50, -300_000_000i64..300_000_000), 1..300),
        ) {
            let mut kernel = kernel();
            for (what, packed, span, drift) in steps {
                match what {
                    0..=3 => kernel.set_timer(0, packed, false, Span(span), Span::ZERO, EventId(0)),
                    4 => kernel.cancel_timer(0, packed),
                    5 => {
                        let now = kernel.now();
                        kernel.actor_mut(0).clock.set_drift(now, drift);
                        kernel.reschedule_timers_after_drift(0);
                    }
                    _ => {
                        let expected = due(&kernel).pop_first();
                        prop_assert_eq!(
                            kernel.clone().peek_next_time_and_actor().map(|(at, _)| at),
                            expected.map(|(key, _)| key.due_time())
                        );
                        match kernel.step(RunPosition::end_of(Time::MAX), &mut TraceRecorder::discarding()) {
                            KernelStep::HandleInput { actor_index: 0 } => {
                                let (key, packed) = expected.unwrap();
                                let QueuedActorInput::TimerFired { packed_timer_id: told, .. } = kernel.input_awaiting_dispatch else { panic!() };
                                prop_assert_eq!((kernel.now(), told), (key.due_time(), packed));
                                kernel.fire_timer(0, packed, &mut TraceRecorder::discarding());
                            }
                            _ => prop_assert_eq!(expected, None),
                        }
                    }
                }
            }
        }
    }
}
