//! A node's network interface: it sends one gradient at a time and receives one at a time, whichever nodes they are for or from.
//!
//! A message enters the network when its turn to be sent begins, and is handed over when its turn to be received ends. With no
//! queue at either end, it therefore takes the latency plus its transmission time. Other messages are small and bypass the queues.

use super::message::Message;
use super::{Context, Event, Timer};
use serde::Serialize;
use sim::{ActorId, Span};
use std::collections::VecDeque;

/// A gradient, or a part of one, in a queue.
#[derive(Clone, Debug, Serialize)]
struct Transfer {
    peer: ActorId,
    message: Message,
    takes: Span,
}

/// In each queue, the first transfer is in progress.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct Interface {
    outgoing: VecDeque<Transfer>,
    incoming: VecDeque<Transfer>,
    /// The generation that the node trains in, and the number of its workers.
    generation: u32,
    workers: u64,
}

/// The generation, step and hop of a message that carries a gradient.
fn identity(message: &Message) -> Option<(u32, u64, u16)> {
    match *message {
        Message::Part { generation, step, hop, .. } => Some((generation, step, hop)),
        Message::Push { generation, step, .. } | Message::Total { generation, step, .. } => {
            Some((generation, step, 0))
        }
        _ => None,
    }
}

/// Appends a transfer unless the queue already holds it. Returns true if the queue was idle.
fn enqueue(queue: &mut VecDeque<Transfer>, transfer: Transfer) -> bool {
    let was_idle = queue.is_empty();
    let key = |transfer: &Transfer| (transfer.peer, identity(&transfer.message));
    if queue.iter().all(|queued| key(queued) != key(&transfer)) {
        queue.push_back(transfer);
    }
    was_idle
}

impl Interface {
    /// Begins a generation, and abandons the transfers of the previous one.
    pub(super) fn reset(&mut self, generation: u32, workers: u64, context: &mut Context<'_>) {
        *self = Self { generation, workers, ..Self::default() };
        context.cancel_timer(Timer::Sent);
        context.cancel_timer(Timer::Received);
    }

    /// How long a message occupies the interface, or `None` if it bypasses the queues.
    fn transmission(&self, message: &Message, context: &Context<'_>) -> Option<Span> {
        identity(message).filter(|(generation, ..)| *generation == self.generation)?;
        let parts = if matches!(message, Message::Part { .. }) { self.workers.max(1) } else { 1 };
        Some(Span(context.settings().transmission().0 / parts)).filter(|takes| *takes > Span::ZERO)
    }

    pub(super) fn send(&mut self, to: ActorId, message: Message, context: &mut Context<'_>) {
        let Some(takes) = self.transmission(&message, context) else { return context.send(to, message) };
        if enqueue(&mut self.outgoing, Transfer { peer: to, message, takes }) {
            self.begin_sending(context);
        }
    }

    fn begin_sending(&self, context: &mut Context<'_>) {
        if let Some(transfer) = self.outgoing.front() {
            context.send(transfer.peer, transfer.message.clone());
            context.set_timer(Timer::Sent, transfer.takes);
        }
    }

    /// Sees each event before the node does, and returns the event that the node should handle, if any.
    pub(super) fn filter(&mut self, event: Event, context: &mut Context<'_>) -> Option<Event> {
        match event {
            Event::Message { from, message } => {
                let Some(takes) = self.transmission(&message, context) else {
                    return Some(Event::Message { from, message });
                };
                if enqueue(&mut self.incoming, Transfer { peer: from, message, takes }) {
                    context.set_timer(Timer::Received, takes);
                }
                None
            }
            Event::Timer(Timer::Sent) => {
                self.outgoing.pop_front();
                self.begin_sending(context);
                None
            }
            Event::Timer(Timer::Received) => {
                let Transfer { peer, message, .. } = self.incoming.pop_front()?;
                if let Some(next) = self.incoming.front() {
                    context.set_timer(Timer::Received, next.takes);
                }
                Some(Event::Message { from: peer, message })
            }
            other => Some(other),
        }
    }
}
