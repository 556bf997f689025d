//! The messages between clients, the parameter server and workers.

use super::{GradientSum, Model};
use sim::prelude::*;

/// What a client asks of the parameter server: to train for more steps, or to report how many steps are saved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ClientRequest {
    #[says("train {steps}")]
    #[detail("train for {}", pluralize(*steps, "more step"))]
    Train { steps: u64 },
    #[says("get progress")]
    Read,
}

/// The server's response: the step and loss of the latest checkpoint, or a rejection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum ServerResponse {
    #[says("{}", format_step_count(*step))]
    #[detail("{} saved, loss {off}", format_step_count(*step))]
    Saved { step: u64, off: u64 },
    #[says("try again later")]
    #[detail("rejected, too many steps are pending")]
    #[named("busy")]
    TooManyPendingSteps,
}

impl ClientRequest {
    /// The request as the timeline and the facts name it.
    pub(super) fn operation_label(&self) -> String {
        match self {
            Self::Train { steps } => format!("train for {}", pluralize(*steps, "step")),
            Self::Read => self.label(),
        }
    }
}

/// A message in the training lab. Steps are numbered from 0 and displayed from 1. A generation identifies one set of workers that
/// train together, and messages from another generation are ignored.
#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}: {}", ask.detail())]
    #[asks]
    Request { number: u64, ask: ClientRequest },
    #[says("{}", answer.label())]
    #[detail("response to request {number}: {}", answer.detail())]
    Reply { number: u64, answer: ServerResponse },

    /// A worker's heartbeat to the server. If its `generation` or `goal` is out of date, the server replies with the current one.
    ///
    /// `life` is the worker's incarnation number, which rises with each restart. `generation` identifies the set of workers that
    /// it trains with. `step` is how many training steps it has finished, and `goal` is the step that it has been told to train
    /// up to.
    #[says("heartbeat")]
    #[detail("heartbeat from a worker in generation {generation} that has finished {}", format_step_count(*step))]
    #[routine]
    Heartbeat { life: u32, generation: u32, step: u64, goal: u64 },
    /// Tells a worker to start training from `model` up to step `goal`. `workers` lists the workers that train together, in ring
    /// order. `generation` is the number of that set of workers, which rises each time that training restarts.
    #[says("start at step {}", model.step + 1)]
    #[detail(
        "generation {generation} starts at step {} with {}; the target is step {goal}",
        model.step + 1, join_as_prose_list(workers.iter())
    )]
    #[asks]
    Begin { generation: u32, workers: Arc<[ActorId]>, model: Arc<Model>, goal: u64 },
    #[says("target {goal}")]
    #[detail("train up to step {goal}")]
    #[asks]
    Goal { generation: u32, goal: u64 },

    /// Sends one chunk of the partial gradient sum for training step `step` to the next worker in the ring. `hop` is the chunk's
    /// sequence number among those that the sender sends in that step, counting from 0. `generation` identifies the set of
    /// workers that train together.
    #[says("step {}", step + 1)]
    #[detail("a gradient chunk for step {}, hop {}, summed over {}", step + 1, hop + 1, pluralize(sum.of.into(), "worker"))]
    #[bytes(wire_size_bytes(sum))]
    Chunk { generation: u32, step: u64, hop: u16, sum: Arc<GradientSum> },
    /// Asks the previous worker in the ring to resend a gradient chunk of training step `step`. Each worker numbers the chunks
    /// that it sends in a step from 0, and `hop` is the missing chunk's number.
    #[says("resend step {}", step + 1)]
    #[detail("request to resend the gradient chunk for step {}, hop {}", step + 1, hop + 1)]
    #[asks]
    Missing { generation: u32, step: u64, hop: u16 },
    /// Sends a worker's gradient for training step `step` to the parameter server, which adds it to those of the other workers.
    /// `generation` identifies the set of workers that train together, so that the server can ignore gradients from an earlier
    /// set.
    #[says("push step {}", step + 1)]
    #[detail("one worker's gradient for step {}", step + 1)]
    #[bytes(wire_size_bytes(sum))]
    #[asks]
    Push { generation: u32, step: u64, sum: Arc<GradientSum> },
    #[says("sum for step {}", step + 1)]
    #[detail("the sum of all workers' gradients for step {}", step + 1)]
    #[bytes(wire_size_bytes(sum))]
    Total { generation: u32, step: u64, sum: Arc<GradientSum> },
    /// Tells the server that a gradient from worker `node` failed its checksum, so that it quarantines that worker.
    #[says("bad gradient: {node}")]
    #[detail("reports that a gradient from {node} failed its checksum")]
    #[asks]
    Corrupt { generation: u32, node: ActorId },

    /// Asks the server to write `model` to disk as a checkpoint. `generation` identifies the set of workers that trained it. The
    /// server ignores the request if another set has since taken over.
    #[says("save {}", model.step)]
    #[detail("request to save a checkpoint after {}", format_step_count(model.step))]
    #[asks]
    Save { generation: u32, model: Arc<Model> },
    #[says("saved {step}")]
    #[detail("confirms that the checkpoint after {} is saved", format_step_count(*step))]
    Saved { step: u64 },
}

/// Formats a number of steps, such as `1 step` or `5 steps`.
pub(super) fn format_step_count(count: u64) -> String {
    pluralize(count, "step")
}

fn wire_size_bytes(sum: &GradientSum) -> u32 {
    40 + 8 * u32::try_from(sum.values.len()).unwrap_or_default()
}
