//! The parameter server, which stores checkpoints, manages the set of workers and, with `exchange=server`, sums their gradients.
//!
//! When a worker times out, the others resume from the last checkpoint as a new generation. A returning worker is admitted only
//! after the next checkpoint, so that the restart loses only the steps finished while that checkpoint was being written.

use super::message::{ClientRequest, ServerResponse};
use super::network_interface::NetworkInterface;
use super::settings::{MAX_STEPS_PER_REQUEST, QUARANTINE_DURATION};
use super::store::{PARTS_PER_CHECKPOINT, ServerDiskRecord, ServerDurableState};
use super::worker::reject_if_corrupt;
use super::{Context, Event, Fact, GradientSum, Message, Model, Timer};
use sim::prelude::*;

/// When the server last heard a worker's heartbeat, and how many times that worker had started (its incarnation).
#[derive(Clone, Copy, Debug, Serialize)]
struct WorkerHeartbeat {
    received_at: Time,
    incarnation: u32,
}

/// The server's running total of the workers' gradients for one training step, and which workers it includes so far.
#[derive(Clone, Debug, Serialize)]
struct PartialGradientSum {
    included_workers: SortedSet<ActorId>,
    sum: Arc<GradientSum>,
}

/// A model that the server is writing to disk, and how many of its [`PARTS_PER_CHECKPOINT`] parts are written so far.
#[derive(Clone, Debug, Serialize)]
struct CheckpointWrite {
    model: Arc<Model>,
    parts_written: u8,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct ParameterServer {
    /// The in-memory copy of the server's disk state, including writes that are not durable yet.
    stored_state: ServerDurableState,
    unsynced_writes: UnsyncedWrites,
    started_at: Time,
    last_heartbeat_by_worker: SortedMap<ActorId, WorkerHeartbeat>,
    /// The workers that are training now, each with its incarnation number when it was admitted. That number counts the worker's
    /// starts, so a heartbeat with a higher one reveals a restart.
    active_incarnations: SortedMap<ActorId, u32>,
    /// The checkpoint from which the current set of workers started. The server keeps it after saving newer ones, so that a
    /// worker that missed the start message still begins from the same model as the others.
    starting_checkpoint: Arc<Model>,
    /// The workers that are quarantined for corrupt gradients, and when each quarantine ends.
    quarantine_end_by_worker: SortedMap<ActorId, Time>,
    checkpoint_in_progress: Option<CheckpointWrite>,
    /// A newer model to save once the checkpoint in progress is written. A later request replaces it.
    queued_checkpoint: Option<Arc<Model>>,
    /// The clients that get their response only once a checkpoint includes the training steps that they requested.
    clients_awaiting_response: SortedSet<ActorId>,
    partial_sums_by_step: SortedMap<u64, PartialGradientSum>,
    network_interface: NetworkInterface,
}

impl ParameterServer {
    pub fn start(store: &ServerDurableState, context: &mut Context<'_>) -> Self {
        context.report_fact(Fact::ServerStarts { step: store.checkpoint_step() });
        context.set_timer(Timer::CheckWorkers, context.settings().heartbeat);
        Self { stored_state: store.clone(), started_at: context.monotonic_time(), ..Self::default() }
    }

    pub fn stored_state(&self) -> &ServerDurableState {
        &self.stored_state
    }

    pub fn active_workers(&self) -> impl ExactSizeIterator<Item = ActorId> {
        self.active_incarnations.keys().copied()
    }

    /// Returns how many training steps the checkpoint being written includes, or `None` if none is being written.
    pub fn pending_checkpoint_step(&self) -> Option<u64> {
        self.checkpoint_in_progress.as_ref().map(|write| write.model.step)
    }

    fn persist(&mut self, record: ServerDiskRecord, context: &mut Context<'_>) {
        self.stored_state.apply(&record);
        self.unsynced_writes.write_and_sync(record, context);
    }

    /// Sends a message once everything written so far is durable.
    fn send_after_sync(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        self.unsynced_writes.send_after_sync(to, message, context);
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        let Some(event) = self.network_interface.queue_or_deliver_event(event, context) else { return };
        match event {
            Event::Message { from, message } => self.on_message(from, message, context),
            Event::Synced(sync) => self.unsynced_writes.on_synced(sync),
            Event::Timer(Timer::CheckWorkers) => {
                context.set_timer(Timer::CheckWorkers, context.settings().heartbeat);
                self.restart_on_membership_change(false, context);
            }
            Event::Timer(Timer::CheckpointWrite) => self.write_next_checkpoint_part(context),
            _ => {}
        }
    }

    fn on_message(&mut self, from: ActorId, message: Message, context: &mut Context<'_>) {
        use ClientRequest::{Read, Train};
        use Message::{Corrupt, Heartbeat, Push, Request, Save};
        let current = self.stored_state.generation;
        match message {
            Request { number, ask: Read } => self.reply_with_checkpoint_status(from, number, context),
            Request { number, ask: Train { steps } } => self.on_train_request(from, number, steps, context),
            Heartbeat { life: incarnation, generation, goal, .. } => {
                // Ignore a delayed heartbeat from before the worker's restart.
                if self.last_heartbeat_by_worker.get(&from).is_some_and(|last| incarnation < last.incarnation)
                {
                    return;
                }
                let heartbeat = WorkerHeartbeat { received_at: context.monotonic_time(), incarnation };
                self.last_heartbeat_by_worker.insert(from, heartbeat);
                if self.active_incarnations.get(&from) != Some(&incarnation) {
                    self.restart_on_membership_change(false, context);
                } else if generation < current {
                    self.send_starting_model(from, context);
                } else if goal < self.stored_state.goal {
                    let goal = Message::Goal { generation: current, goal: self.stored_state.goal };
                    self.send_after_sync(from, goal, context);
                }
            }
            Push { generation, .. } | Corrupt { generation, .. } | Save { generation, .. }
                if generation != current => {}
            Push { step, sum, .. } => self.add_gradient(from, step, &sum, context),
            Corrupt { node, .. } => self.quarantine_worker(node, context),
            Save { model, .. } => self.on_checkpoint_request(from, model, context),
            _ => {}
        }
    }

    // --- clients ---

    fn reply_with_checkpoint_status(&self, client: ActorId, request_id: u64, context: &mut Context<'_>) {
        let store = &self.stored_state;
        let answer = ServerResponse::Saved { step: store.checkpoint_step(), off: store.checkpoint_loss() };
        self.send_after_sync(client, Message::Reply { number: request_id, answer }, context);
    }

    fn on_train_request(&mut self, client: ActorId, number: u64, steps: u64, context: &mut Context<'_>) {
        let (saved, generation) = (self.stored_state.checkpoint_step(), self.stored_state.generation);
        if self.stored_state.asked.get(&client).is_none_or(|(newest, _)| *newest < number) {
            let goal = self.stored_state.goal.max(saved);
            let unsaved = goal - saved;
            let until = (unsaved < MAX_STEPS_PER_REQUEST).then_some(goal + steps);
            context.rule("target", || match until {
                Some(until) => format!("raises the target from step {goal} to step {until} for {client}"),
                None => {
                    format!("rejects the request from {client}, because {unsaved} steps are not saved yet")
                }
            });
            self.persist(ServerDiskRecord::Asked { client, number, until }, context);
            if let Some(goal) = until {
                context.report_fact(Fact::Goal { steps, goal });
                for worker in self.active_workers() {
                    self.send_after_sync(worker, Message::Goal { generation, goal }, context);
                }
            }
        }
        match self.stored_state.asked.get(&client).filter(|(newest, _)| *newest == number) {
            Some((_, Some(until))) if *until <= saved => {
                self.reply_with_checkpoint_status(client, number, context)
            }
            Some((_, Some(_))) => drop(self.clients_awaiting_response.insert(client)),
            Some((_, None)) => {
                let answer = ServerResponse::TooManyPendingSteps;
                self.send_after_sync(client, Message::Reply { number, answer }, context);
            }
            None => {}
        }
    }

    // --- membership ---

    /// Restarts training from the last checkpoint if the set of usable workers has changed and is not empty. A worker is usable
    /// if it has sent a recent heartbeat and is not quarantined.
    ///
    /// Losing a worker causes a restart at once. A restart discards unsaved steps, so a new worker is admitted only when all
    /// requested steps are saved or `just_checkpointed` is true.
    fn restart_on_membership_change(&mut self, just_checkpointed: bool, context: &mut Context<'_>) {
        let (now, timeout) = (context.monotonic_time(), context.settings().worker_timeout);
        self.quarantine_end_by_worker.retain(|_, until| *until > now);
        let heartbeats = self.last_heartbeat_by_worker.iter();
        let recent = heartbeats.filter(|(_, heard)| now.since(heard.received_at) < timeout);
        let mut alive: SortedMap<_, _> = recent.map(|(worker, heard)| (*worker, heard.incarnation)).collect();
        alive.retain(|worker, _| !self.quarantine_end_by_worker.contains_key(worker));
        // If no worker is alive, keep the generation: a worker that was only silent can then simply continue.
        if alive.is_empty() {
            return;
        }
        let has_left = |id: &ActorId| alive.get(id) != self.active_incarnations.get(id);
        let lost: Vec<ActorId> = self.active_workers().filter(has_left).collect();
        for node in lost.iter().filter(|node| !self.quarantine_end_by_worker.contains_key(*node)) {
            context.report_fact(Fact::RemovesWorker { node: *node });
            context.rule("members", || {
                format!("removes {node}, which has restarted or has sent no heartbeat for {timeout}")
            });
        }
        let begins = if self.active_incarnations.is_empty() {
            // After the server starts, it waits for all workers, but no longer than the worker timeout.
            alive.len() == usize::from(context.settings().workers) || now.since(self.started_at) >= timeout
        } else {
            let is_idle = self.stored_state.checkpoint_step() >= self.stored_state.goal;
            !lost.is_empty() || alive.len() > self.active_incarnations.len() && (is_idle || just_checkpointed)
        };
        if begins {
            self.restart_with_workers(alive, context);
        }
    }

    /// Restarts training from the last checkpoint with the given workers. They get a new generation number, so that messages from
    /// the previous set of workers are ignored. `incarnations` maps each worker to its incarnation number, which rises whenever
    /// its process restarts.
    fn restart_with_workers(&mut self, incarnations: SortedMap<ActorId, u32>, context: &mut Context<'_>) {
        self.active_incarnations = incarnations;
        self.starting_checkpoint = self.stored_state.saved.clone().unwrap_or_default();
        self.partial_sums_by_step.clear();
        let generation = self.stored_state.generation + 1;
        self.persist(ServerDiskRecord::Generation(generation), context);
        let (workers, step) = (self.active_incarnations.len() as u64, self.stored_state.checkpoint_step());
        self.network_interface.reset_for_generation(generation, workers, context);
        context.report_fact(Fact::Begins { workers, step, generation });
        context.rule("members", || {
            let workers = join_as_prose_list(self.active_workers());
            format!("starts generation {generation} with {workers}, from the checkpoint at step {step}")
        });
        self.active_workers().for_each(|worker| self.send_starting_model(worker, context));
    }

    fn send_starting_model(&self, worker: ActorId, context: &mut Context<'_>) {
        let (generation, goal) = (self.stored_state.generation, self.stored_state.goal);
        let (workers, model) = (self.active_workers().collect(), Arc::clone(&self.starting_checkpoint));
        self.send_after_sync(worker, Message::Begin { generation, workers, model, goal }, context);
    }

    /// Excludes a worker from training for [`QUARANTINE_DURATION`], because its gradient was corrupt. A sole worker is
    /// kept, because it exchanges no gradients.
    fn quarantine_worker(&mut self, node: ActorId, context: &mut Context<'_>) {
        if self.active_incarnations.len() > 1 && self.active_incarnations.contains_key(&node) {
            context.report_fact(Fact::Quarantines { node });
            context.rule("members", || {
                format!("excludes {node} for {QUARANTINE_DURATION}, because its gradient failed the checksum")
            });
            self.quarantine_end_by_worker.insert(node, context.monotonic_time() + QUARANTINE_DURATION);
            self.restart_on_membership_change(false, context);
        }
    }

    // --- checkpoints ---

    fn on_checkpoint_request(&mut self, worker: ActorId, model: Arc<Model>, context: &mut Context<'_>) {
        let saved = self.stored_state.checkpoint_step();
        if model.step <= saved {
            self.send_after_sync(worker, Message::Saved { step: saved }, context);
        } else if self.checkpoint_in_progress.is_none() {
            self.start_writing_checkpoint(model, context);
        } else if self.pending_checkpoint_step().is_some_and(|step| step < model.step) {
            self.queued_checkpoint = Some(model);
        }
    }

    fn start_writing_checkpoint(&mut self, model: Arc<Model>, context: &mut Context<'_>) {
        context.report_fact(Fact::Writes { step: model.step });
        let over = context.settings().potholes.overwrite_checkpoint;
        context.rule("checkpoint", || {
            let place = if over { "over the previous checkpoint" } else { "to a new file" };
            format!("starts writing the checkpoint for step {} {place}", model.step)
        });
        self.checkpoint_in_progress = Some(CheckpointWrite { model, parts_written: 0 });
        self.write_next_checkpoint_part(context);
    }

    /// Writes the next part of the checkpoint in progress to disk. After the last part, it notifies the workers and waiting
    /// clients once the checkpoint is durable.
    fn write_next_checkpoint_part(&mut self, context: &mut Context<'_>) {
        let Some(write) = self.checkpoint_in_progress.take() else { return };
        let CheckpointWrite { model, parts_written: piece } = write;
        let over = context.settings().potholes.overwrite_checkpoint;
        self.persist(ServerDiskRecord::Piece { model: Arc::clone(&model), piece, over }, context);
        if piece + 1 < PARTS_PER_CHECKPOINT {
            self.checkpoint_in_progress = Some(CheckpointWrite { model, parts_written: piece + 1 });
            let pause = Span(context.settings().save_time.0 / u64::from(PARTS_PER_CHECKPOINT - 1));
            return context.set_timer(Timer::CheckpointWrite, pause.max(Span::micros(1)));
        }
        let step = model.step;
        context.report_fact(Fact::Saves { model });
        context.rule("checkpoint", || format!("has written all {PARTS_PER_CHECKPOINT} pieces of the checkpoint for step {step}, and reports it once they are durable"));
        for worker in self.active_workers() {
            self.send_after_sync(worker, Message::Saved { step }, context);
        }
        for client in std::mem::take(&mut self.clients_awaiting_response) {
            match self.stored_state.asked.get(&client) {
                Some(&(id, Some(until))) if until <= step => {
                    self.reply_with_checkpoint_status(client, id, context)
                }
                _ => drop(self.clients_awaiting_response.insert(client)),
            }
        }
        if let Some(next) = self.queued_checkpoint.take() {
            self.start_writing_checkpoint(next, context);
        }
        self.restart_on_membership_change(true, context);
    }

    // --- summing gradients ---

    /// Adds a worker's gradient to its step's sum, and sends the sum to all workers once each has contributed. If the
    /// gradient is found to be corrupt, its sender is quarantined instead.
    fn add_gradient(&mut self, from: ActorId, step: u64, sum: &Arc<GradientSum>, context: &mut Context<'_>) {
        if reject_if_corrupt(sum, from, step, context) {
            return self.quarantine_worker(from, context);
        }
        if !self.active_incarnations.contains_key(&from) {
            return;
        }
        let (members, generation) = (self.active_incarnations.len(), self.stored_state.generation);
        let new = || PartialGradientSum { included_workers: SortedSet::new(), sum: Arc::clone(sum) };
        let adding = self.partial_sums_by_step.entry(step).or_insert_with(new);
        let is_new = adding.included_workers.insert(from);
        if is_new && adding.included_workers.len() > 1 {
            Arc::make_mut(&mut adding.sum).add(sum);
        }
        let count = adding.included_workers.len();
        context.rule("aggregate", || {
            let next = if count < members { "waits" } else { "sends the sum" };
            format!("has {count} of {members} gradients for step {}, so it {next}", step + 1)
        });
        if count < members {
            return;
        }
        let total = Message::Total { generation, step, sum: Arc::clone(&adding.sum) };
        // A sum reveals nothing about the disk, so it need not wait for an fsync.
        if !is_new {
            return self.network_interface.send(from, total, context);
        }
        for worker in self.active_incarnations.keys() {
            self.network_interface.send(*worker, total.clone(), context);
        }
        // No worker can lag by more than the staleness bound, so older sums are no longer needed.
        let oldest = step.saturating_sub(context.settings().staleness + 2);
        self.partial_sums_by_step.retain(|step, _| *step >= oldest);
    }
}
