//! The lab's settings and potholes, and the values derived from them.

use super::Invariant::*;
use sim::lab::relation::Relation;
use sim::{ActorId, Span};

/// How the workers' gradients are summed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, sim::Choice)]
pub enum GradientExchange {
    /// Ring all-reduce: each worker passes one chunk at a time to the next (Patarasuk and Yuan 2009).
    Ring,
    /// Every worker sends its gradient to the parameter server, which returns the sum (Li and others 2014).
    Server,
}

#[derive(Clone, Debug, sim::Settings)]
pub struct Settings {
    /// The number of workers that compute gradients.
    #[count(4, 1..=8, "workers")]
    pub workers: u16,
    /// The number of clients that request training steps.
    #[count(2, 0..=12, "clients")]
    pub clients: u16,
    /// How gradients are summed: “ring” passes partial sums from worker to worker, and “server” sends whole gradients
    /// to one node.
    #[choice]
    pub exchange: GradientExchange,
    /// The size of a gradient on the wire. At 0, only latency matters and the server's two hops beat the ring. With large
    /// gradients, such as 100 MB, the server's bandwidth is the bottleneck and the ring wins.
    #[count(0, 0..=10_000, "MB")]
    pub gradient_size: u64,
    /// How fast each node can send, and how fast it can receive. All of a node's links share this bandwidth.
    #[count(1_000, 1..=100_000, "MB/s")]
    pub bandwidth: u64,
    /// How many steps a worker may run ahead of the last aggregated step. 0 is synchronous training. Above 0, the model differs
    /// from the one that a single machine learns, and can diverge.
    #[count(0, 0..=4, "steps")]
    pub staleness: u64,
    /// The learning rate in hundredths, so 50 means 0.5.
    #[count(50, 1..=400, "hundredths")]
    pub learning_rate: u32,
    /// The number of samples per step, which are divided among the workers.
    #[count(30, 1..=64, "samples")]
    pub batch: u32,
    /// The size of the training set. If the last batch of an epoch is small, some workers may get no samples.
    #[count(122, 1..=10_000, "samples")]
    pub samples: u64,
    /// How long a worker takes to process one sample.
    #[span(1ms, 0s..=1s)]
    pub sample_time: Span,
    /// The number of steps between checkpoints. The model is also saved whenever all requested steps are finished.
    #[count(5, 1..=100, "steps")]
    pub checkpoint_every: u64,
    /// How long it takes to write a checkpoint.
    #[span(60ms, 0s..=60s)]
    pub save_time: Span,
    /// How often a worker sends a heartbeat to the server. It sends none while it computes.
    #[span(150ms, 5ms..=60s)]
    pub heartbeat: Span,
    /// How long the server waits for a worker's next heartbeat before it removes that worker. Other messages do not count.
    #[span(600ms, 10ms..=600s)]
    pub worker_timeout: Span,
    /// How long a node waits for a missing message before it asks again. The time needed to transmit gradients is added to
    /// this.
    #[span(100ms, 5ms..=60s)]
    pub resend_timeout: Span,
    #[common]
    pub latency_min: Span,
    #[common]
    pub latency_max: Span,
    #[common]
    pub sync_min: Span,
    #[common]
    pub sync_max: Span,
    #[common]
    pub processing_time: Span,
    #[common]
    pub load: bool,
    #[common(200ms)]
    pub think_time: Span,
    #[common]
    pub reads_share: u64,
    #[common(300ms)]
    pub timeout: Span,
    #[common(10s)]
    pub client_deadline: Span,
    #[potholes]
    pub potholes: Potholes,
}

/// The bugs that can be injected.
#[derive(Clone, Copy, Debug, sim::Potholes)]
pub struct Potholes {
    /// A worker that has no samples in a step skips the gradient exchange, so the other workers wait for it forever.
    #[breaks("Skip the exchange on an empty batch", "progress")]
    pub uneven_batches: bool,
    /// The workers' average gradients are averaged without weights, so samples on workers with smaller shares count for
    /// more.
    #[breaks("Unweighted average of averages", SingleMachineEquivalence, DelayedGradientEquivalence)]
    pub mean_of_means: bool,
    /// All workers sample the data with the same seed, so they process the same samples.
    #[breaks(
        "Same seed on every worker",
        NoDuplicateSamples,
        SingleMachineEquivalence,
        DelayedGradientEquivalence
    )]
    pub same_seed: bool,
    /// Each checkpoint overwrites the previous one, so a crash during the write leaves no valid checkpoint.
    #[breaks("Overwrite the only checkpoint", "interval-counter", CheckpointDurability)]
    pub overwrite_checkpoint: bool,
    /// Nodes do not verify gradient checksums, so silent data corruption reaches the model.
    #[breaks("Gradient checksums not verified", SingleMachineEquivalence, DelayedGradientEquivalence)]
    pub no_checksum: bool,
}

/// The most training steps that a client may request at once. The server also rejects new requests while at least this many
/// requested steps are not yet in a checkpoint.
pub const MAX_STEPS_PER_REQUEST: u64 = 5;
/// How long the server excludes a worker from training after that worker has sent a corrupt gradient.
pub const QUARANTINE_DURATION: Span = Span::secs(1);

impl Settings {
    /// The parameter server's node.
    pub const SERVER_NODE: ActorId = ActorId::node(1);

    pub fn worker_ids(&self) -> impl Iterator<Item = ActorId> + Clone + use<> {
        (2..2 + self.workers).map(ActorId::node)
    }

    /// Returns the indices of the training samples in the batch of step `step`, counting from 0. Batches cycle through
    /// the training set, and the last one of each pass (epoch) may be smaller.
    pub fn sample_range_for_step(&self, step: u64) -> std::ops::Range<u64> {
        let batch = u64::from(self.batch);
        let first = step % self.samples.div_ceil(batch) * batch;
        first..(first + batch).min(self.samples)
    }

    /// How long it takes to send or receive one whole gradient: its size divided by the bandwidth, without latency.
    pub(super) fn gradient_transmission_time(&self) -> Span {
        Span(self.gradient_size * 1_000_000_000 / self.bandwidth.max(1))
    }

    /// An upper bound on the time spent transmitting gradients in one training step. It depends on the bandwidth, and excludes
    /// latency.
    fn max_gradient_exchange_time(&self) -> Span {
        let is_ring = self.exchange == GradientExchange::Ring;
        self.gradient_transmission_time() * if is_ring { 2 } else { 2 * u64::from(self.workers) }
    }

    /// How long a worker waits for a missing message before it asks again: the `resend_timeout` setting plus the longest
    /// transmission time, so that gradients still being sent do not count as lost.
    pub(super) fn resend_interval(&self) -> Span {
        self.resend_timeout + self.max_gradient_exchange_time() * (self.staleness + 1)
    }

    /// An upper bound on the duration of one training step without faults: computing a whole batch, plus the latency of
    /// every hop around the ring. It excludes transmission time.
    fn max_step_time(&self) -> Span {
        let hops = u64::from(self.workers) * 2;
        self.sample_time * u64::from(self.batch) + (self.latency_max + self.processing_time * 4) * hops
    }

    /// The time within which a client must get a response after all faults heal. It covers removing or readmitting a missing
    /// worker, redoing all requested steps from the last checkpoint, and an fsync that started on a disk slowed 100 times.
    pub fn recovery_time_bound(&self) -> Span {
        let steps = MAX_STEPS_PER_REQUEST * 2 + self.checkpoint_every;
        let saves = MAX_STEPS_PER_REQUEST * 2 / self.checkpoint_every + 3;
        let resends = 4 + 2 * (self.staleness + 1) * u64::from(self.workers);
        let disks = Span::millis(500).max(self.sync_max * 100);
        let membership_change = self.worker_timeout + self.heartbeat * 2 + QUARANTINE_DURATION;
        let exchange = self.max_gradient_exchange_time();
        let retries = self.resend_timeout * 4 + exchange * (self.staleness + 1) * resends;
        let training =
            (self.max_step_time() + exchange) * steps + (self.save_time + self.sync_max * 5) * saves;
        membership_change + retries + training + disks + self.timeout * 2 + self.think_time * 2
    }

    /// Returns true if the timeouts are long enough for the lab to guarantee progress.
    ///
    /// Three conditions must hold. Clients must wait at least [`Self::recovery_time_bound`] before they give up. The server must
    /// not time out a worker that is merely busy. The resend timeout must be at least 64 times the `processing_time` setting, the time to
    /// process one event.
    pub fn timeouts_allow_progress(&self) -> bool {
        self.progress_relations().iter().all(Relation::holds)
    }

    pub(super) fn progress_relations(&self) -> [Relation; 3] {
        let max_silence =
            self.heartbeat * 2 + self.latency_max * 2 + self.max_step_time() * (self.staleness + 1);
        [
            Relation::at_least(
                "client_deadline",
                self.client_deadline,
                "the longest recovery time",
                self.recovery_time_bound(),
            ),
            Relation::at_least(
                "worker_timeout",
                self.worker_timeout,
                "a healthy worker's longest silence",
                max_silence,
            ),
            Relation::at_least(
                "resend_timeout",
                self.resend_timeout,
                "64 × processing_time",
                self.processing_time * 64,
            ),
        ]
    }
}
