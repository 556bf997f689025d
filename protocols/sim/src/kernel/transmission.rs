//! Message transmission: sending, sampling latency and loss, and delivery.

use super::in_flight::{DeliveryStage, InFlightMessage, PlannedDeliveryOutcome, SubtypeHash};
use super::links::PendingMessageDrops;
use super::queue::ScheduledEvent;
use super::state::QueuedActorInput;
use super::step::{ActorInputAdmission, KernelStep};
use super::{ActorIndex, Kernel};
use crate::environment::random::{RandomPurpose, mix_u64};
use crate::ids::{ActorId, EventId, MessageId, SyncId};
use crate::time::{Span, Time};
use crate::trace::coverage::FaultKind;
use crate::trace::timeline_data::{MessageArrow, MessageOutcome, RoleCategory};
use crate::trace::{EventKind, TraceRecorder};
use crate::view::ActorStatus;
use smallvec::SmallVec;

/// A message to be sent.
pub(crate) struct OutgoingMessage {
    pub from: ActorIndex,
    pub to: ActorIndex,
    pub kind: &'static str,
    pub subtype: Option<SubtypeHash>,
    pub is_request: bool,
    pub is_routine: bool,
    pub size_bytes: u32,
    pub heap_bytes: u32,
    pub awaited_sync: Option<SyncId>,
    pub processing_time: Span,
    pub send_event: EventId,
}

/// The IDs of a message's two ends, as `(sender, receiver)`.
type SenderAndReceiver = (ActorId, ActorId);

/// The randomly sampled result of sending a message: when it arrives, whether it is delivered or lost, and when its duplicate
/// arrives if there is one.
struct TransmissionPlan {
    arrives_at: Time,
    outcome: PlannedDeliveryOutcome,
    duplicate_arrives_at: Option<Time>,
}

impl Kernel {
    /// Sends a message. Returns its handle, and the handle of its duplicate if the link made one.
    pub(crate) fn send(
        &mut self,
        out: &OutgoingMessage,
        trace: &mut TraceRecorder<'_>,
    ) -> (u32, Option<u32>) {
        if out.to < self.node_count {
            self.actor_mut(out.from).bytes_sent += u64::from(out.size_bytes);
        }
        let mut flight = InFlightMessage {
            id: MessageId(u64::MAX),
            from: out.from,
            to: out.to,
            kind: out.kind,
            subtype: out.subtype,
            is_request: out.is_request,
            is_background_traffic: out.is_routine,
            size_bytes: out.size_bytes,
            heap_bytes: out.heap_bytes,
            send_event: out.send_event,
            sent_at: self.now(),
            arrives_at: Time::MAX,
            planned_outcome: PlannedDeliveryOutcome::Deliver,
            stage: DeliveryStage::AwaitingSync,
            may_cross_held_link: false,
            arrival_generation: 0,
            send_order_within_instant: self.allocate_tie_break_sequence(out.from),
        };
        if let Some(sync) = out.awaited_sync
            && sync.0 >= self.actor(out.from).disk.completed_sync_count
        {
            let handle = self.in_flight_messages.insert(flight);
            self.actor_mut(out.from).disk.messages_awaiting_sync.push_back((sync, handle));
            return (handle, None);
        }
        let ends = self.sender_and_receiver(&flight);
        let second = self.transmit(&mut flight, ends, out.processing_time, trace);
        let handle = self.in_flight_messages.insert(flight);
        self.enqueue_arrival(handle, &flight, ends);
        (handle, second.map(|arrives| self.duplicate_message(handle, arrives, trace)))
    }

    /// Sends the actor's messages that were waiting for syncs with IDs below `completed_sync_count`. Returns an `(original,
    /// duplicate)` pair of handles for each message that its link duplicated.
    pub(crate) fn send_messages_awaiting_sync(
        &mut self,
        actor_index: ActorIndex,
        completed_sync_count: u64,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) -> SmallVec<(u32, u32), 2> {
        let mut copies = SmallVec::new();
        self.actor_mut(actor_index).disk.completed_sync_count = completed_sync_count;
        while let Some((sync, handle)) = self.actor(actor_index).disk.messages_awaiting_sync.front().copied()
        {
            if sync.0 >= completed_sync_count {
                break;
            }
            self.actor_mut(actor_index).disk.messages_awaiting_sync.pop_front();
            let mut flight = *self.in_flight_messages.get(handle);
            (flight.sent_at, flight.send_event, flight.send_order_within_instant) =
                (self.now(), event, self.allocate_tie_break_sequence(actor_index));
            let ends = self.sender_and_receiver(&flight);
            let second = self.transmit(&mut flight, ends, Span::ZERO, trace);
            *self.in_flight_messages.get_mut(handle) = flight;
            self.enqueue_arrival(handle, &flight, ends);
            if let Some(arrives) = second {
                copies.push((handle, self.duplicate_message(handle, arrives, trace)));
            }
        }
        copies
    }

    /// Puts a message on its link: assigns its ID, samples its arrival time and whether it is lost, and records the send. Returns
    /// the arrival time of the duplicate if the link duplicates the message.
    #[inline(always)]
    fn transmit(
        &mut self,
        flight: &mut InFlightMessage,
        endpoints: SenderAndReceiver,
        processing_time: Span,
        trace: &mut TraceRecorder<'_>,
    ) -> Option<Time> {
        let TransmissionPlan { arrives_at, outcome, duplicate_arrives_at } =
            self.sample_transmission(flight, endpoints, processing_time);
        (flight.arrives_at, flight.planned_outcome, flight.stage) =
            (arrives_at, outcome, DeliveryStage::InFlight);
        flight.arrival_generation = self.allocate_schedule_generation();
        flight.id = self.allocate_message_id();
        self.record_message_send(flight, endpoints, trace);
        duplicate_arrives_at
    }

    #[inline(always)]
    fn sample_transmission(
        &mut self,
        flight: &InFlightMessage,
        (from, to): SenderAndReceiver,
        processing_time: Span,
    ) -> TransmissionPlan {
        let depart = self.now() + processing_time;
        let (sender, receiver) = (flight.from, flight.to);
        if sender == receiver {
            return TransmissionPlan {
                arrives_at: depart,
                outcome: PlannedDeliveryOutcome::Deliver,
                duplicate_arrives_at: None,
            };
        }
        let link_key = u64::from(from.raw()) << 16 | u64::from(to.raw());
        let profile = self.network.link_profile(from, to);
        let draw = self.rng_key_prefixes.rng_for(
            RandomPurpose::MessageLatency,
            link_key,
            self.now().0,
            flight.send_order_within_instant.into(),
        );
        let latency = profile.latency.sample(draw);
        let plain = profile.only_delays_messages()
            && self.links.inter_site_latencies.is_empty()
            && self.links.pending_message_drops.is_empty()
            && !self.links.get(sender, receiver).has_quality_override;
        if plain {
            return TransmissionPlan {
                arrives_at: depart + latency,
                outcome: PlannedDeliveryOutcome::Deliver,
                duplicate_arrives_at: None,
            };
        }
        self.sample_impaired_transmission(*flight, link_key, latency, depart)
    }

    /// Samples a message's arrival time and outcome on a link with loss, duplication, reordering, extra delay, limited bandwidth
    /// or in-order delivery (the slow path). The message leaves at `departs_at`, `latency` is its base latency, and `link_key`
    /// identifies the link in random draws.
    #[inline(never)]
    fn sample_impaired_transmission(
        &mut self,
        flight: InFlightMessage,
        link_key: u64,
        latency: Span,
        mut departs_at: Time,
    ) -> TransmissionPlan {
        let (sender, receiver) = (flight.from, flight.to);
        let (keys, now, ordinal) =
            (&self.rng_key_prefixes, self.now.0, u64::from(flight.send_order_within_instant));
        let draw = |purpose| keys.rng_for(purpose, link_key, now, ordinal);
        let profile = self.network.link_profile(self.actor_id(sender), self.actor_id(receiver));
        let quality = self.links.quality(sender, receiver);
        let added = quality.delay.unwrap_or(Span::ZERO) + self.links.inter_site_latency(sender, receiver);
        let mut latency = latency + added;
        let mut faults = self.coverage.faults;
        if quality.delay > Some(Span::ZERO) {
            faults.insert(FaultKind::Delay);
        }
        let stream = profile.stream;
        // In move mode, only a move loses or duplicates a message.
        let is_random = self.move_mode.is_none();
        let loss = if is_random { quality.loss.unwrap_or(profile.loss) } else { 0 };
        let lost = loss > 0 && draw(RandomPurpose::MessageLoss).chance_in_basis_points(loss);
        let reorder = quality.reorder.unwrap_or(profile.reorder);
        if reorder > 0 && !stream {
            let mut draw = draw(RandomPurpose::MessageReordering);
            if draw.chance_in_basis_points(reorder) {
                faults.insert(FaultKind::Reordering);
                latency = latency + Span(draw.random_below(latency.0.saturating_mul(5)));
            }
        }
        let doubled = if is_random { quality.duplicate.unwrap_or(profile.duplicate) } else { 0 };
        let twice =
            doubled > 0 && !stream && draw(RandomPurpose::MessageDuplication).chance_in_basis_points(doubled);
        let second = if twice {
            profile.latency.sample(draw(RandomPurpose::DuplicateCopyLatency))
        } else {
            Span::ZERO
        };
        self.coverage.faults = faults;
        if let Some(bandwidth) = self.link_bytes_per_second(sender, receiver) {
            let wire = Span(u64::from(flight.size_bytes).saturating_mul(1_000_000_000) / bandwidth);
            let ends = self.links.queue_state_mut(sender, receiver);
            departs_at = departs_at.max(ends.busy_until) + wire;
            ends.busy_until = departs_at;
        }
        let outcome = self.decide_delivery_outcome(&flight, lost && !stream);
        let arrives_at = match (stream, outcome) {
            (true, _) => {
                let latency = if lost { latency * 3 } else { latency };
                let ends = self.links.queue_state_mut(sender, receiver);
                ends.latest_scheduled_arrival =
                    (departs_at + latency).max(ends.latest_scheduled_arrival + Span(1));
                ends.latest_scheduled_arrival
            }
            (false, PlannedDeliveryOutcome::Deliver) => departs_at + latency,
            // A lost message ends halfway, which is where the timeline draws its cross.
            (false, _) => departs_at + Span(latency.0 / 2),
        };
        TransmissionPlan {
            arrives_at,
            outcome,
            duplicate_arrives_at: twice.then_some(departs_at + second + latency),
        }
    }

    /// A link's bandwidth in bytes per second, or `None` if it is unlimited.
    pub(crate) fn link_bytes_per_second(&self, from: ActorIndex, to: ActorIndex) -> Option<u64> {
        let profile = self.network.link_profile(self.actor_id(from), self.actor_id(to));
        self.links.quality(from, to).bandwidth.or(profile.bandwidth).filter(|bytes| *bytes > 0)
    }

    /// Returns the sender, the receiver and the untransmitted bytes of each link with a backlog.
    pub(crate) fn backlog_bytes_per_link(&self) -> Vec<(ActorId, ActorId, u64)> {
        let waits = |(from, to, busy): (ActorIndex, ActorIndex, Span)| {
            let bytes =
                u128::from(busy.0) * u128::from(self.link_bytes_per_second(from, to)?) / 1_000_000_000;
            Some((self.actor_id(from), self.actor_id(to), u64::try_from(bytes).unwrap_or(u64::MAX)))
        };
        self.links.backlogged_links(self.now()).filter_map(waits).collect()
    }

    /// Puts a copy of the message `handle` in flight, to arrive at time `arrives`, and returns the copy's handle.
    pub(crate) fn duplicate_message(
        &mut self,
        handle: u32,
        arrives: Time,
        trace: &mut TraceRecorder<'_>,
    ) -> u32 {
        self.coverage.faults.insert(FaultKind::Duplication);
        let mut copy = *self.in_flight_messages.get(handle);
        copy.send_order_within_instant = self.allocate_tie_break_sequence(copy.from);
        copy.id = self.allocate_message_id();
        self.record_message_send(&copy, self.sender_and_receiver(&copy), trace);
        let handle = self.in_flight_messages.insert(copy);
        self.reschedule_arrival(handle, arrives, PlannedDeliveryOutcome::Deliver);
        handle
    }

    /// Puts a copy of the message `handle` in flight just behind it, and returns the copy's handle. On a FIFO link, no other
    /// message comes between the two.
    pub(super) fn duplicate_by_command(&mut self, handle: u32, trace: &mut TraceRecorder<'_>) -> u32 {
        let original = *self.in_flight_messages.get(handle);
        let earliest = original.arrives_at.max(self.now());
        let mut arrives = earliest + Span::millis(1);
        if !self.is_on_fifo_link(&original) {
            return self.duplicate_message(handle, arrives, trace);
        }

        if self.move_mode.is_none() {
            let flights = &self.in_flight_messages;
            let is_later = |other: &InFlightMessage| {
                (other.from, other.to) == (original.from, original.to) && other.arrives_at > earliest
            };
            for later in flights.matching_handles(is_later) {
                arrives = arrives.min(Time(flights.get(later).arrives_at.0 - 1));
            }
            let link = self.links.queue_state_mut(original.from, original.to);
            link.latest_scheduled_arrival = link.latest_scheduled_arrival.max(arrives);
        }

        let copy = self.duplicate_message(handle, arrives, trace);
        self.in_flight_messages.place_beside(copy, handle);
        copy
    }

    /// Decides whether a message will be dropped, lost on the link or delivered. It is dropped if it matches an earlier `drop
    /// next` command, which uses up one of that command's drops.
    fn decide_delivery_outcome(
        &mut self,
        flight: &InFlightMessage,
        is_lost_on_link: bool,
    ) -> PlannedDeliveryOutcome {
        let matches = |drop: &PendingMessageDrops| {
            drop.from.is_none_or(|from| from == flight.from)
                && drop.to.is_none_or(|to| to == flight.to)
                && drop.message_kind.as_deref().is_none_or(|kind| flight.is_named(kind))
        };
        if let Some(handle) = self.links.pending_message_drops.iter().position(matches) {
            self.links.pending_message_drops[handle].drops_remaining -= 1;
            if self.links.pending_message_drops[handle].drops_remaining == 0 {
                self.links.pending_message_drops.remove(handle);
                self.links.has_spent_drop = true;
            }
            return PlannedDeliveryOutcome::DroppedByCommand;
        }
        if is_lost_on_link { PlannedDeliveryOutcome::LostOnLink } else { PlannedDeliveryOutcome::Deliver }
    }

    /// Sets when a message arrives and whether it is then delivered, lost or dropped. Any arrival scheduled earlier is
    /// superseded.
    pub(crate) fn reschedule_arrival(&mut self, handle: u32, arrives: Time, outcome: PlannedDeliveryOutcome) {
        let stamp = self.allocate_schedule_generation();
        let flight = self.in_flight_messages.get_mut(handle);
        (flight.arrives_at, flight.planned_outcome, flight.stage, flight.arrival_generation) =
            (arrives, outcome, DeliveryStage::InFlight, stamp);
        let flight = *flight;
        self.enqueue_arrival(handle, &flight, self.sender_and_receiver(&flight));
    }

    #[inline]
    fn sender_and_receiver(&self, flight: &InFlightMessage) -> SenderAndReceiver {
        (self.actor_id(flight.from), self.actor_id(flight.to))
    }

    #[inline(always)]
    fn enqueue_arrival(&mut self, handle: u32, flight: &InFlightMessage, (from, to): SenderAndReceiver) {
        let key = flight.arrival_queue_key(from.raw(), to.raw());
        self.enqueue(
            key,
            ScheduledEvent::MessageArrival {
                message_handle: handle,
                arrival_generation: flight.arrival_generation,
            },
        );
    }

    #[inline(always)]
    fn record_message_send(
        &self,
        flight: &InFlightMessage,
        (from, to): SenderAndReceiver,
        trace: &mut TraceRecorder<'_>,
    ) {
        let Some(trace) = trace.trace.as_deref_mut() else { return };
        let story = &mut trace.timeline;
        let kind = intern_message_kind(flight.kind, &mut story.kinds);
        let rank = if from.is_client() {
            RoleCategory::Client
        } else {
            self.actor(flight.from).role.map_or(RoleCategory::Follower, |role| role.rank)
        };
        story.arrows.push(MessageArrow {
            sent: self.now(),
            ended: Time::MAX,
            sent_by: flight.send_event,
            end_event: EventId(u64::MAX),
            from,
            to,
            kind,
            end: MessageOutcome::InFlight,
            is_request: flight.is_request,
            routine: flight.is_background_traffic,
            rank,
        });
    }

    #[inline]
    pub(crate) fn record_message_outcome(
        &self,
        id: MessageId,
        outcome: MessageOutcome,
        event: EventId,
        trace: &mut TraceRecorder<'_>,
    ) {
        let Some(trace) = trace.trace.as_deref_mut() else { return };
        let now = self.now();
        let story = &mut trace.timeline;
        if let Some(sent) = story.arrows.record_outcome(id, outcome, now, event) {
            story.longest_flight = story.longest_flight.max(now.since(sent).0);
        }
    }

    // --- arrival ---

    /// Handles a message at its arrival time. The message is delivered at once, queued at a busy receiver, kept on a link that is
    /// holding messages, or lost.
    #[inline]
    pub(crate) fn on_message_arrival(
        &mut self,
        message_handle: u32,
        trace: &mut TraceRecorder<'_>,
    ) -> KernelStep {
        let flight = self.in_flight_messages.get(message_handle);
        let (sender, receiver) = (flight.from, flight.to);
        let open = flight.planned_outcome == PlannedDeliveryOutcome::Deliver
            && self.links.get(sender, receiver).is_open();
        if open && self.is_idle(receiver) {
            return KernelStep::DeliverMessage { actor_index: receiver, message_handle };
        }
        self.on_message_arrival_slow_path(message_handle, trace)
    }

    fn on_message_arrival_slow_path(
        &mut self,
        message_handle: u32,
        trace: &mut TraceRecorder<'_>,
    ) -> KernelStep {
        let flight = *self.in_flight_messages.get(message_handle);
        match flight.planned_outcome {
            PlannedDeliveryOutcome::LostOnLink => {
                return self.lose_message(message_handle, MessageOutcome::LostOnLink, trace);
            }
            PlannedDeliveryOutcome::DroppedByCommand => {
                return self.lose_message(message_handle, MessageOutcome::DroppedByCommand, trace);
            }
            PlannedDeliveryOutcome::Deliver => {}
        }
        let link = self.links.get(flight.from, flight.to);
        if link.is_holding_messages && !flight.may_cross_held_link {
            self.in_flight_messages.get_mut(message_handle).stage = DeliveryStage::HeldOnLink;
            self.coverage.faults.insert(FaultKind::Delay);
            return KernelStep::HandledByKernel;
        }
        if link.blocking_partition_count > 0 {
            return self.lose_message(message_handle, MessageOutcome::LostToPartition, trace);
        }
        if !self.is_running(flight.to) {
            return self.lose_message(message_handle, MessageOutcome::ReceiverDown, trace);
        }
        match self.queue_input_unless_idle(flight.to, QueuedActorInput::Message(message_handle)) {
            ActorInputAdmission::HandleNow => {
                KernelStep::DeliverMessage { actor_index: flight.to, message_handle }
            }
            ActorInputAdmission::Queued => KernelStep::HandledByKernel,
            ActorInputAdmission::ActorQueueFull => {
                self.lose_message(message_handle, MessageOutcome::QueueFull, trace)
            }
        }
    }

    pub(crate) fn handle_of_message(&self, id: MessageId) -> Option<u32> {
        self.in_flight_messages.matching_handles(|flight| flight.id == id).first().copied()
    }

    /// Frees a delivered message's handle. Returns its ID, its sender and the event that sent it.
    pub(crate) fn remove_delivered_message(&mut self, handle: u32) -> (MessageId, ActorIndex, EventId) {
        let flight = self.in_flight_messages.get(handle);
        let landed = (flight.id, flight.from, flight.send_event);
        self.in_flight_messages.remove(handle);
        landed
    }

    /// Records the delivery of message `id`, which the event `sent_by` sent, and returns the ID of the delivery event.
    pub(crate) fn record_delivery(
        &mut self,
        actor_index: ActorIndex,
        (id, sent_by): (MessageId, EventId),
        content_hash: u64,
        trace: &mut TraceRecorder<'_>,
    ) -> EventId {
        let event = self.begin_event_inlined(
            Some(actor_index),
            EventKind::Deliver(id),
            Some(sent_by),
            content_hash,
            trace,
        );
        self.record_message_outcome(id, MessageOutcome::Delivered, event, trace);
        event
    }

    /// Records the loss of a message as an event, with `outcome` as the reason, and frees its handle. Always returns
    /// [`KernelStep::HandledByKernel`].
    #[cold]
    pub(crate) fn lose_message(
        &mut self,
        handle: u32,
        outcome: MessageOutcome,
        trace: &mut TraceRecorder<'_>,
    ) -> KernelStep {
        let flight = *self.in_flight_messages.get(handle);
        if matches!(outcome, MessageOutcome::LostOnLink | MessageOutcome::DroppedByCommand) {
            self.coverage.faults.insert(FaultKind::Loss);
        }
        let content = mix_u64(u64::from(flight.from) << 32 | u64::from(flight.to), outcome as u64);
        let event =
            self.begin_event(None, EventKind::Lost(flight.id), Some(flight.send_event), content, trace);
        self.record_message_outcome(flight.id, outcome, event, trace);
        self.in_flight_messages.remove(handle);
        KernelStep::HandledByKernel
    }

    /// Whether `to` is up and no partition separates it from `from`. An actor always reaches itself.
    pub(crate) fn can_reach(&self, from: ActorIndex, to: ActorIndex) -> bool {
        from == to
            || (self.links.get(from, to).blocking_partition_count == 0
                && self.actor(to).status == ActorStatus::Up)
    }
}

/// Returns the index of a message kind in `kinds`, adding the kind if it is new.
#[inline]
fn intern_message_kind(kind: &'static str, kinds: &mut Vec<&'static str>) -> u16 {
    // Fast path: the kind is almost always the same static string, so compare addresses first.
    let place = kinds.iter().position(|known| std::ptr::eq(*known, kind));
    place.unwrap_or_else(|| intern_message_kind_slow(kind, kinds)) as u16
}

#[cold]
fn intern_message_kind_slow(kind: &'static str, kinds: &mut Vec<&'static str>) -> usize {
    kinds.iter().position(|known| *known == kind).unwrap_or_else(|| {
        kinds.push(kind);
        kinds.len() - 1
    })
}
