//! A node's network interface: it sends one gradient at a time and receives one at a time, whichever nodes they are for or from.
//!
//! A message enters the network when its turn to be sent begins, and is handed over when its turn to be received ends. With no
//! queue at either end, it therefore takes the latency plus its transmission time. Other messages are small and bypass the queues.

use super::{Context, Event, Message, Timer};
use sim::prelude::*;

/// A message with a gradient or a chunk of one, queued to be sent to or received from `peer`.
#[derive(Clone, Debug, Serialize)]
struct GradientTransfer {
    peer: ActorId,
    message: Message,
    transmission_time: Span,
}

/// Models a node's limited bandwidth: it sends one gradient at a time and receives one at a time, and queues the rest.
/// The first transfer in each queue is in progress.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct NetworkInterface {
    outgoing_transfers: VecDeque<GradientTransfer>,
    incoming_transfers: VecDeque<GradientTransfer>,
    /// The number (generation) of the set of workers that this node trains with. Gradients from any other generation skip the
    /// queues and are passed on without delay.
    membership_generation: u32,
    /// The number of workers that train together. A ring splits a gradient into this many chunks, so each chunk takes
    /// that fraction of the gradient's transmission time.
    worker_count: u64,
}

/// Identifies a gradient message among those to or from one peer. A resent message has the same ID as the original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct GradientMessageId {
    generation: u32,
    step: u64,
    /// The chunk's sequence number among those that its sender sends around the ring in one training step, counting from 0. A
    /// message to or from the server holds a whole gradient and always has 0.
    hop: u16,
}

/// Returns the generation, step and chunk number that identify a gradient message, or `None` if the message carries no gradient.
fn gradient_message_id(message: &Message) -> Option<GradientMessageId> {
    use Message::{Chunk, Push, Total};
    match *message {
        Chunk { generation, step, hop, .. } => Some(GradientMessageId { generation, step, hop }),
        Push { generation, step, .. } | Total { generation, step, .. } => {
            Some(GradientMessageId { generation, step, hop: 0 })
        }
        _ => None,
    }
}

/// Says so if this node corrupts the gradient in `message`, or passes on a sum that is corrupt already.
fn explain_corruption(receiver: ActorId, message: &Message, context: &mut Context<'_>) {
    let (Message::Chunk { step, sum, .. }
    | Message::Push { step, sum, .. }
    | Message::Total { step, sum, .. }) = message
    else {
        return;
    };
    let step = step + 1;
    if context.is_byzantine_towards(receiver) && !matches!(message, Message::Total { .. }) {
        context.rule("corrupt", || {
            format!("flips a bit in the gradient that it sends to {receiver} for step {step}")
        });
    } else if !sum.has_valid_checksum() {
        context.rule("corrupt", || {
            format!("unknowingly passes the corrupt sum for step {step} on to {receiver}")
        });
    }
}

/// Appends a transfer unless the queue already holds it. Returns true if the queue was empty, in which case the caller
/// must start the transfer.
fn enqueue_unless_duplicate(queue: &mut VecDeque<GradientTransfer>, transfer: GradientTransfer) -> bool {
    let was_idle = queue.is_empty();
    let key = |transfer: &GradientTransfer| (transfer.peer, gradient_message_id(&transfer.message));
    if queue.iter().all(|queued| key(queued) != key(&transfer)) {
        queue.push_back(transfer);
    }
    was_idle
}

impl NetworkInterface {
    /// Drops all queued transfers and cancels their timers, because training restarts with a new set of workers.
    /// `generation` is the number of that set, and `workers` is its size.
    pub(super) fn reset_for_generation(&mut self, generation: u32, workers: u64, context: &mut Context<'_>) {
        *self = Self { membership_generation: generation, worker_count: workers, ..Self::default() };
        context.cancel_timer(Timer::Sent);
        context.cancel_timer(Timer::Received);
    }

    /// Returns how long it takes to send or receive `message` at the node's bandwidth, or `None` if it takes no time. Only
    /// gradients take time, and only if they belong to the set of workers that the node currently trains with.
    fn transmission_time(&self, message: &Message, context: &Context<'_>) -> Option<Span> {
        gradient_message_id(message).filter(|id| id.generation == self.membership_generation)?;
        let parts = if matches!(message, Message::Chunk { .. }) { self.worker_count.max(1) } else { 1 };
        let time = Span(context.settings().gradient_transmission_time().0 / parts);
        (time > Span::ZERO).then_some(time)
    }

    pub(super) fn send(&mut self, receiver: ActorId, message: Message, context: &mut Context<'_>) {
        if context.is_replaying_for_explanation() {
            explain_corruption(receiver, &message, context);
        }
        let Some(transmission_time) = self.transmission_time(&message, context) else {
            return context.send(receiver, message);
        };
        let transfer = GradientTransfer { peer: receiver, message, transmission_time };
        if enqueue_unless_duplicate(&mut self.outgoing_transfers, transfer) {
            self.send_next_queued_gradient(context);
        }
    }

    fn send_next_queued_gradient(&self, context: &mut Context<'_>) {
        let Some(transfer) = self.outgoing_transfers.front() else { return };
        context.send(transfer.peer, transfer.message.clone());
        context.set_timer(Timer::Sent, transfer.transmission_time);
    }

    /// Passes an event through the network interface, which delays incoming gradients by their transmission time. Returns the
    /// event that the node should handle now: a fully received gradient, or any unrelated event. Returns `None` if there is
    /// nothing to handle, as when a gradient was queued or a send finished.
    pub(super) fn queue_or_deliver_event(
        &mut self,
        event: Event,
        context: &mut Context<'_>,
    ) -> Option<Event> {
        match event {
            Event::Message { from, message } => {
                let Some(transmission_time) = self.transmission_time(&message, context) else {
                    return Some(Event::Message { from, message });
                };
                let transfer = GradientTransfer { peer: from, message, transmission_time };
                if enqueue_unless_duplicate(&mut self.incoming_transfers, transfer) {
                    context.set_timer(Timer::Received, transmission_time);
                }
            }
            Event::Timer(Timer::Sent) => {
                self.outgoing_transfers.pop_front();
                self.send_next_queued_gradient(context);
            }
            Event::Timer(Timer::Received) => {
                let GradientTransfer { peer, message, .. } = self.incoming_transfers.pop_front()?;
                if let Some(next) = self.incoming_transfers.front() {
                    context.set_timer(Timer::Received, next.transmission_time);
                }
                return Some(Event::Message { from: peer, message });
            }
            other => return Some(other),
        }
        None
    }
}
