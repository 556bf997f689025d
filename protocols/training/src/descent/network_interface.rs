//! A node's network interface: it sends one gradient at a time and receives one at a time, whichever nodes they are for or from.
//!
//! A message enters the network when its turn to be sent begins, and is handed over when its turn to be received ends. With no
//! queue at either end, it therefore takes the latency plus its transmission time. Other messages are small and bypass the queues.

use super::{Context, Event, Message, Timer};
use sim::prelude::*;
use std::collections::VecDeque;

/// A gradient, or a part of one, in a queue.
#[derive(Clone, Debug, Serialize)]
struct GradientTransfer {
    peer: ActorId,
    message: Message,
    transmission_time: Span,
}

/// In each queue, the first transfer is in progress.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct NetworkInterface {
    outgoing_transfers: VecDeque<GradientTransfer>,
    incoming_transfers: VecDeque<GradientTransfer>,
    /// The generation that the node trains in, and the number of its workers.
    membership_generation: u32,
    worker_count: u64,
}

/// The generation, step and hop of a message that carries a gradient.
fn generation_step_and_hop(message: &Message) -> Option<(u32, u64, u16)> {
    use Message::{Part, Push, Total};
    match *message {
        Part { generation, step, hop, .. } => Some((generation, step, hop)),
        Push { generation, step, .. } | Total { generation, step, .. } => Some((generation, step, 0)),
        _ => None,
    }
}

/// Appends a transfer unless the queue already holds it. Returns true if the queue was idle.
fn enqueue_deduplicated(queue: &mut VecDeque<GradientTransfer>, transfer: GradientTransfer) -> bool {
    let was_idle = queue.is_empty();
    let key = |transfer: &GradientTransfer| (transfer.peer, generation_step_and_hop(&transfer.message));
    if queue.iter().all(|queued| key(queued) != key(&transfer)) {
        queue.push_back(transfer);
    }
    was_idle
}

impl NetworkInterface {
    /// Begins a generation, and abandons the transfers of the previous one.
    pub(super) fn reset_for_generation(&mut self, generation: u32, workers: u64, context: &mut Context<'_>) {
        *self = Self { membership_generation: generation, worker_count: workers, ..Self::default() };
        context.cancel_timer(Timer::GradientSendFinished);
        context.cancel_timer(Timer::GradientReceiveFinished);
    }

    /// How long a message occupies the interface, or `None` if it bypasses the queues.
    fn transmission_time(&self, message: &Message, context: &Context<'_>) -> Option<Span> {
        generation_step_and_hop(message).filter(|key| key.0 == self.membership_generation)?;
        let parts = if matches!(message, Message::Part { .. }) { self.worker_count.max(1) } else { 1 };
        let time = Span(context.settings().gradient_transmission_time().0 / parts);
        (time > Span::ZERO).then_some(time)
    }

    pub(super) fn send(&mut self, to: ActorId, message: Message, context: &mut Context<'_>) {
        let Some(transmission_time) = self.transmission_time(&message, context) else {
            return context.send(to, message);
        };
        let transfer = GradientTransfer { peer: to, message, transmission_time };
        if enqueue_deduplicated(&mut self.outgoing_transfers, transfer) {
            self.start_next_send(context);
        }
    }

    fn start_next_send(&self, context: &mut Context<'_>) {
        let Some(transfer) = self.outgoing_transfers.front() else { return };
        context.send(transfer.peer, transfer.message.clone());
        context.set_timer(Timer::GradientSendFinished, transfer.transmission_time);
    }

    /// Sees each event before the node does, and returns the event that the node should handle, if any.
    pub(super) fn intercept_event(&mut self, event: Event, context: &mut Context<'_>) -> Option<Event> {
        match event {
            Event::Message { from, message } => {
                let Some(transmission_time) = self.transmission_time(&message, context) else {
                    return Some(Event::Message { from, message });
                };
                let transfer = GradientTransfer { peer: from, message, transmission_time };
                if enqueue_deduplicated(&mut self.incoming_transfers, transfer) {
                    context.set_timer(Timer::GradientReceiveFinished, transmission_time);
                }
            }
            Event::Timer(Timer::GradientSendFinished) => {
                self.outgoing_transfers.pop_front();
                self.start_next_send(context);
            }
            Event::Timer(Timer::GradientReceiveFinished) => {
                let GradientTransfer { peer, message, .. } = self.incoming_transfers.pop_front()?;
                if let Some(next) = self.incoming_transfers.front() {
                    context.set_timer(Timer::GradientReceiveFinished, next.transmission_time);
                }
                return Some(Event::Message { from: peer, message });
            }
            other => return Some(other),
        }
        None
    }
}
