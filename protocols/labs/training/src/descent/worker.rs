//! A worker, which computes the gradient of its share of each batch, sums it with the other workers' and updates its model. It
//! has no durable state: if it crashes, the others resume from the last checkpoint.
//!
//! # Ring all-reduce (Patarasuk and Yuan 2009; Horovod)
//! Each of n workers splits its gradient into n chunks. In the first n − 1 hops (reduce-scatter), each worker adds its own chunk
//! to the one that it receives, and ends up with one fully summed chunk. In the next n − 1 hops (all-gather), those chunks
//! circulate to all workers. Each worker sends 2(n − 1)/n times its gradient's size in total.

use super::gradient_sum::{GradientSum, weight_range_of_chunk};
use super::model::{Model, WEIGHT_COUNT, gradient};
use super::monitor::StepNumber;
use super::network_interface::NetworkInterface;
use super::{Context, Event, Fact, GradientExchange, Message, Settings, Timer};
use sim::prelude::*;

/// A worker's progress in summing one training step's gradient with those of the other workers.
#[derive(Clone, Debug, Default, Serialize)]
pub struct GradientSumProgress {
    /// The running sum of the workers' gradients, split into one chunk per worker in the ring. With a parameter server, the only
    /// entry is this worker's own whole gradient. It is empty until the worker has computed its gradient.
    pub parts: Vec<Arc<GradientSum>>,
    /// How many gradient chunks from the previous worker in the ring have been merged in this training step. Chunks are numbered
    /// from 0, so this is also the number of the next one needed. With n workers, each receives 2(n − 1) chunks.
    pub(super) merged_chunk_count: u16,
    /// Gradient chunks that cannot be merged yet, because an earlier one or this worker's own gradient is missing. The
    /// key is the hop number: the chunk's position in the order of sending.
    unmerged_chunks_by_hop: SortedMap<u16, Arc<GradientSum>>,
    /// The gradient chunks sent to the next worker in the ring, kept in case it asks for one again. A chunk's index is
    /// its hop number: its position in the order of sending.
    pub(super) sent_chunks: Vec<Arc<GradientSum>>,
    /// The sum of all workers' gradients for this step, or `None` until the exchange has finished.
    pub(super) complete_sum: Option<Arc<GradientSum>>,
}

/// Identifies the gradient chunk that a worker needs next. With a parameter server there are no chunks, so this identifies the
/// step's whole gradient sum, and `hop_number` is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct AwaitedChunk {
    step: u64,
    /// How many chunks the previous worker in the ring sends before this one in the same training step.
    hop_number: u16,
}

/// The messages that a worker is waiting for, recorded at each resend timeout. If it is still waiting for the same one at the
/// next timeout, it repeats its request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
struct AwaitedMessages {
    /// The gradient chunk that the worker needs next for its oldest unfinished training step. `None` if it has not computed its
    /// own gradient for that step.
    awaited_chunk: Option<AwaitedChunk>,
    /// The step number ([`Model::step`]) of the model that the worker has asked the server to save. `None` if the worker is not
    /// waiting for the server to acknowledge a save.
    unacked_checkpoint_step: Option<u64>,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Worker {
    /// How many times this worker has started, counting this time. It lets the server detect a restart.
    incarnation: u32,
    /// The number of the worker set (generation) that this worker last joined, or 0 if it has joined none. The server
    /// starts a new generation whenever the set changes.
    pub(super) membership_generation: u32,
    /// The workers of the generation that this worker last joined, itself included, in ring order.
    pub(super) ring_members: Arc<[ActorId]>,
    pub model: Model,
    /// The total number of steps that the server has told the workers to finish.
    target_step_count: u64,
    /// The next step whose gradient the worker will compute.
    next_step_to_compute: u64,
    /// The state of the gradient exchange, by training step. Recently finished steps are kept for retransmission.
    pub steps: SortedMap<u64, GradientSumProgress>,
    /// The model that this worker has asked the server to save, kept to repeat the request until it is acknowledged.
    unacked_checkpoint: Option<Arc<Model>>,
    /// What the worker was waiting for at its last resend timeout, so that the next one can detect a lack of progress.
    previously_awaited_messages: AwaitedMessages,
    network_interface: NetworkInterface,
}

impl Worker {
    pub fn start(recovery: RecoveryInfo, context: &mut Context<'_>) -> Self {
        let incarnation = recovery.starts + 1;
        context.report_fact(Fact::Starts { life: incarnation });
        let worker = Self { incarnation, ..Self::default() };
        worker.send_heartbeat(context);
        worker
    }

    pub fn has_joined_training(&self) -> bool {
        !self.ring_members.is_empty()
    }

    pub fn is_idle(&self) -> bool {
        self.model.step >= self.target_step_count
    }

    /// Returns true if steps remain to be trained, or a checkpoint to be acknowledged.
    fn has_unfinished_work(&self) -> bool {
        !self.is_idle() || self.unacked_checkpoint.is_some()
    }

    /// Returns the worker reached by moving `positions` forward from `me` in the ring, or `me` if the ring is empty.
    fn ring_member_after(&self, me: ActorId, positions: usize) -> ActorId {
        let index = self.position_in_ring(me) + positions;
        self.ring_members.get(index % self.ring_members.len().max(1)).copied().unwrap_or(me)
    }

    /// The previous worker in the ring, from which this one receives chunks.
    pub fn previous_in_ring(&self, me: ActorId) -> ActorId {
        self.ring_member_after(me, self.ring_members.len().saturating_sub(1))
    }

    fn position_in_ring(&self, me: ActorId) -> usize {
        self.ring_members.iter().position(|node| *node == me).unwrap_or_default()
    }

    fn send_heartbeat(&self, context: &mut Context<'_>) {
        let (life, generation, goal) = (self.incarnation, self.membership_generation, self.target_step_count);
        context.send(
            Settings::SERVER_NODE,
            Message::Heartbeat { life, generation, step: self.model.step, goal },
        );
        context.set_timer(Timer::Heartbeat, context.settings().heartbeat);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let Some(event) = self.network_interface.queue_or_deliver_event(event, context) else { return };
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Timer(Timer::Heartbeat) => self.send_heartbeat(context),
            Event::Timer(Timer::Resend) => self.on_resend_timeout(context),
            Event::Timer(Timer::Next) => self.compute_pending_gradients(context),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        let current = self.membership_generation;
        match message {
            Message::Begin { generation, workers, model, goal } if generation > current => {
                context.report_fact(Fact::Joins { step: model.step, generation });
                self.network_interface.reset_for_generation(generation, workers.len() as u64, context);
                (self.membership_generation, self.ring_members) = (generation, workers);
                self.target_step_count = goal;
                (self.next_step_to_compute, self.model) = (model.step, (*model).clone());
                self.steps.clear();
                self.unacked_checkpoint = None;
                self.previously_awaited_messages = AwaitedMessages::default();
                self.compute_pending_gradients(context);
            }
            Message::Goal { generation, goal } if generation == current => {
                self.target_step_count = self.target_step_count.max(goal);
                self.compute_pending_gradients(context);
            }
            Message::Chunk { generation, step, hop, sum } if generation == current => {
                self.on_gradient_chunk(from, step, hop, sum, context);
            }
            Message::Missing { generation, step, hop } if generation == current => {
                let sent = self.steps.get(&step).and_then(|step| step.sent_chunks.get(usize::from(hop)));
                let Some(sum) = sent.cloned() else { return };
                self.network_interface.send(from, Message::Chunk { generation, step, hop, sum }, context);
            }
            Message::Total { generation, step, sum } if generation == current && step >= self.model.step => {
                self.steps.entry(step).or_default().complete_sum = Some(sum);
                self.apply_summed_gradients(context);
            }
            Message::Saved { step } => drop(self.unacked_checkpoint.take_if(|model| model.step <= step)),
            _ => {}
        }
    }

    // --- a step ---

    /// Computes and sends the gradients of the training steps that this worker may start now. It may run at most
    /// `Settings::staleness` steps ahead of its model, and sets the resend timer if work remains. A worker that trains alone
    /// takes only one step per call, so that it can still send heartbeats.
    fn compute_pending_gradients(&mut self, context: &mut Context<'_>) {
        while self.next_step_to_compute < self.target_step_count
            && self.next_step_to_compute <= self.model.step + context.settings().staleness
        {
            self.next_step_to_compute += 1;
            self.compute_and_send_gradient(self.next_step_to_compute - 1, context);
            // A sole worker never waits, so yield between steps to let its heartbeats and incoming messages through.
            if self.ring_members.len() == 1 {
                context.set_timer(Timer::Next, Span::micros(1));
                break;
            }
        }
        if self.has_unfinished_work() && !context.is_timer_set(Timer::Resend) {
            context.set_timer(Timer::Resend, context.settings().resend_interval());
        }
    }

    /// Computes the gradient of this worker's share of the batch of training step `step`, and starts summing it with
    /// the other workers' gradients, in the ring or at the server.
    fn compute_and_send_gradient(&mut self, step: u64, context: &mut Context<'_>) {
        let settings = context.settings().clone();
        let (potholes, workers) = (settings.potholes, self.ring_members.len() as u64);
        let index = if potholes.same_seed { 0 } else { self.position_in_ring(context.me()) as u64 };
        let all = settings.sample_range_for_step(step);
        let (first, count) = (all.start, all.end - all.start);
        let own = all.filter(|sample| (sample - first) % workers == index);
        let share = own.clone().fold(0, |share, sample| share | 1 << (sample - first));
        let seen = step.saturating_sub(settings.staleness);
        context.report_fact(Fact::Computes { step, generation: self.membership_generation, share, seen });
        if share == 0 && potholes.uneven_batches {
            context.rule("compute", || {
                let (step, samples) = (step + 1, pluralize(count, "sample"));
                format!(
                    "skips step {step} without sending a gradient, because the batch has only {samples} for \
                     {workers} workers and it gets none"
                )
            });
            context.concerns(&StepNumber { step });
            return;
        }
        let Some(weights) = self.model.weights_for_step(step, &settings) else { return };
        let samples = u64::from(share.count_ones());
        context.simulate_processing_time(settings.sample_time * samples);
        let mut own = gradient(weights, own);
        if potholes.mean_of_means && samples > 0 {
            // Scale the sum as if all workers had equally many samples.
            let (even, mine) = (count.cast_signed(), (workers * samples).cast_signed());
            own.iter_mut().for_each(|sum| *sum = *sum * even / mine);
        }
        let me = context.me();
        context.rule("compute", || {
            let position = self.position_in_ring(me) as u64;
            let lapse = if position != index {
                format!(", although its own share is number {}", position + 1)
            } else if potholes.mean_of_means && samples > 0 && workers * samples != count {
                let divisor = workers * samples;
                let scales = if divisor < count { "scales it up" } else { "scales it down" };
                format!(", but {scales} by a factor of {count}/{divisor} as if all shares were equal")
            } else {
                String::new()
            };
            format!("computes the gradient for step {} from share {} of {workers} ({samples} of {}), with the weights after step {seen}{lapse}", step + 1, index + 1, pluralize(count, "sample"))
        });
        context.concerns(&StepNumber { step });
        if settings.exchange == GradientExchange::Server && workers > 1 {
            let sum = Arc::new(GradientSum::new(&own));
            self.steps.entry(step).or_default().parts = vec![Arc::clone(&sum)];
            return self.send_gradient_to_server(step, sum, context);
        }
        // A sole worker has nothing to exchange, so it is treated as a ring of one.
        let parts = self.ring_members.len();
        let chunks = (0..parts).map(|it| Arc::new(GradientSum::new(&own[weight_range_of_chunk(it, parts)])));
        self.steps.entry(step).or_default().parts = chunks.collect();
        self.send_gradient_chunk(step, self.position_in_ring(context.me()), context);
        self.merge_and_forward_chunks(step, context);
    }

    fn send_gradient_to_server(&mut self, step: u64, sum: Arc<GradientSum>, context: &mut Context<'_>) {
        let push = Message::Push { generation: self.membership_generation, step, sum };
        self.network_interface.send(Settings::SERVER_NODE, push, context);
    }

    // --- the ring ---

    /// Buffers a gradient chunk from the previous worker in the ring, and merges it once all earlier ones are merged.
    /// `hop_number` numbers the sender's chunks in `step` from 0. A chunk found corrupt is reported to the server instead.
    fn on_gradient_chunk(
        &mut self,
        from: ActorId,
        step: u64,
        hop_number: u16,
        chunk: Arc<GradientSum>,
        context: &mut Context<'_>,
    ) {
        if step < self.model.step || usize::from(hop_number) >= 2 * self.ring_members.len() {
            return;
        }
        if reject_if_corrupt(&chunk, from, step, context) {
            let wrong = Message::Corrupt { generation: self.membership_generation, node: from };
            return context.send(Settings::SERVER_NODE, wrong);
        }
        let known = self.steps.entry(step).or_default();
        if hop_number >= known.merged_chunk_count {
            known.unmerged_chunks_by_hop.insert(hop_number, chunk);
            self.merge_and_forward_chunks(step, context);
        }
    }

    /// Merges the gradient chunks received for training step `step_number` into this worker's sum, in the order in
    /// which they were sent, and forwards the results round the ring. It stops at the first missing chunk. After the
    /// last chunk, it applies the complete sum to the model.
    fn merge_and_forward_chunks(&mut self, step_number: u64, context: &mut Context<'_>) {
        let (me, workers) = (self.position_in_ring(context.me()), self.ring_members.len());
        while let Some(step) = self.steps.get_mut(&step_number).filter(|step| !step.parts.is_empty()) {
            let hop = usize::from(step.merged_chunk_count);
            if hop == 2 * (workers - 1) {
                if step.complete_sum.is_none() {
                    let values: Vec<i64> = step.parts.iter().flat_map(|it| &it.values).copied().collect();
                    let sum = GradientSum { of: workers as u16, ..GradientSum::new(&values) };
                    step.complete_sum = Some(Arc::new(sum));
                    self.apply_summed_gradients(context);
                }
                return;
            }
            let Some(got) = step.unmerged_chunks_by_hop.remove(&step.merged_chunk_count) else { return };
            step.merged_chunk_count += 1;
            // Each hop brings the preceding chunk, which is added to during reduce-scatter and stored during all-gather.
            let index = (me + 2 * workers - hop - 1) % workers;
            let Some(part) = step.parts.get_mut(index) else { return };
            let chunk = || format!("chunk {} of step {}", index + 1, step_number + 1);
            if hop < workers - 1 {
                Arc::make_mut(part).add(&got);
                context.rule("reduce", || {
                    let (chunk, count) = (chunk(), part.of);
                    format!("adds its gradient to {chunk}, which then covers {count} of {workers} workers")
                });
            } else {
                *part = got;
                context.rule("gather", || format!("replaces {} with the finished sum", chunk()));
            }
            if hop + 1 < 2 * (workers - 1) {
                self.send_gradient_chunk(step_number, index, context);
            }
        }
    }

    /// Sends one chunk of the gradient sum of training step `step_number` to the next worker in the ring, and keeps it
    /// for retransmission. A worker that trains alone sends nothing.
    fn send_gradient_chunk(&mut self, step_number: u64, chunk_index: usize, context: &mut Context<'_>) {
        let to = self.ring_member_after(context.me(), 1);
        let Some(step) = self.steps.get_mut(&step_number).filter(|_| to != context.me()) else { return };
        let Some(sum) = step.parts.get(chunk_index).cloned() else { return };
        let hop = step.sent_chunks.len() as u16;
        step.sent_chunks.push(Arc::clone(&sum));
        let chunk = Message::Chunk { generation: self.membership_generation, step: step_number, hop, sum };
        self.network_interface.send(to, chunk, context);
    }

    // --- updating the model ---

    /// Applies each finished gradient sum to the model, in the order of the training steps. When a checkpoint is due, the first
    /// worker in the ring also asks the server to save the model.
    fn apply_summed_gradients(&mut self, context: &mut Context<'_>) {
        while let Some(sum) = self.steps.get(&self.model.step).and_then(|step| step.complete_sum.clone()) {
            let settings = context.settings();
            let (staleness, every) = (settings.staleness, settings.checkpoint_every);
            self.model.apply_gradient(&sum.to_gradient_array(), settings);
            let (step, off) = (self.model.step, self.model.loss());
            context.report_fact(Fact::Learns { step, off });
            context.rule("update", || {
                format!("applies the summed gradient of step {step}, which gives a loss of {off}")
            });
            let is_due = step % every == 0 || step == self.target_step_count;
            if is_due && self.ring_members.first() == Some(&context.me()) {
                self.unacked_checkpoint = Some(Arc::new(self.model.clone()));
                self.ask_server_to_checkpoint(context);
            }
            // Keep recent steps, because the next worker in the ring may still ask for their chunks.
            self.steps.retain(|number, _| number + staleness + 2 >= step);
        }
        if self.ring_members.len() > 1 {
            self.compute_pending_gradients(context);
        }
    }

    fn ask_server_to_checkpoint(&self, context: &mut Context<'_>) {
        let Some(model) = self.unacked_checkpoint.clone() else { return };
        context.send(Settings::SERVER_NODE, Message::Save { generation: self.membership_generation, model });
    }

    /// Retries whatever has made no progress since the last timeout: asks for the missing ring chunk, pushes the
    /// gradient to the server again, or repeats the checkpoint request.
    fn on_resend_timeout(&mut self, context: &mut Context<'_>) {
        let (number, me) = (self.model.step, context.me());
        let step = self.steps.get(&number).filter(|step| !step.parts.is_empty());
        let awaits = AwaitedMessages {
            awaited_chunk: step.map(|it| AwaitedChunk { step: number, hop_number: it.merged_chunk_count }),
            unacked_checkpoint_step: self.unacked_checkpoint.as_ref().map(|model| model.step),
        };
        let before = std::mem::replace(&mut self.previously_awaited_messages, awaits);
        if awaits.unacked_checkpoint_step == before.unacked_checkpoint_step {
            self.ask_server_to_checkpoint(context);
        }
        if let Some(step) = step.filter(|_| awaits.awaited_chunk == before.awaited_chunk) {
            let is_ring = context.settings().exchange == GradientExchange::Ring;
            let node = if is_ring { self.previous_in_ring(me) } else { Settings::SERVER_NODE };
            if is_ring {
                let (generation, hop) = (self.membership_generation, step.merged_chunk_count);
                context.send(node, Message::Missing { generation, step: number, hop });
            } else if let Some(sum) = step.parts.first() {
                self.send_gradient_to_server(number, Arc::clone(sum), context);
            }
            context.report_fact(Fact::Waits { node, step: number });
            context.rule("resend", || {
                let step = number + 1;
                format!("asks {node} again, because step {step} has made no progress since the last timeout")
            });
        }
        if self.has_unfinished_work() {
            context.set_timer(Timer::Resend, context.settings().resend_interval());
        }
    }

    /// Returns, for each chunk of the gradient that this worker will apply next, how many workers' gradients have been added into
    /// it. Returns no counts until the worker has computed its own gradient.
    pub fn workers_summed_per_chunk(&self) -> impl Iterator<Item = u16> {
        self.steps.get(&self.model.step).into_iter().flat_map(|step| step.parts.iter().map(|part| part.of))
    }
}

/// Verifies the checksum of a gradient that `from` sent for training step `step`. Returns true, and reports the
/// mismatch, if the caller must discard it. The `no_checksum` pothole (an injected bug) makes it always return false.
pub(super) fn reject_if_corrupt(
    sum: &GradientSum,
    from: ActorId,
    step: u64,
    context: &mut Context<'_>,
) -> bool {
    if sum.has_valid_checksum() {
        return false;
    }
    let verifies = !context.settings().potholes.no_checksum;
    context.rule("verify", || {
        let gradient = format!("gradient from {from} for step {}", step + 1);
        match verifies {
            true => format!("discards the {gradient}, because its values do not add up to its checksum"),
            false => format!("accepts a corrupt {gradient} without verifying its checksum"),
        }
    });
    context.concerns(&from);
    if verifies {
        context.report_fact(Fact::DetectsCorruption { node: from, step });
    }
    verifies
}

// A ring splits the gradient into one chunk per worker, so the model needs a weight for each of up to eight workers.
const _: () = assert!(WEIGHT_COUNT == 8, "each of up to eight workers has a part");
