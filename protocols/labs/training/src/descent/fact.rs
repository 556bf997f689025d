//! The facts that this lab's actors report to monitors, timeline bands, measures and lesson conditions.

use super::Model;
use super::message::format_step_count;
use sim::prelude::*;

pub(super) const SERVER_ROLE: Role = Role::new(RoleCategory::Leader, "server", 0);
pub(super) const WORKER_ROLE: Role = Role::new(RoleCategory::Follower, "worker", 0);
pub(super) const JOINING_WORKER_ROLE: Role = Role::new(RoleCategory::Candidate, "standby", 0);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// The parameter server has started or restarted. The checkpoint on its disk holds the model after `step` training steps.
    #[says("{me} starts as the parameter server, with {} saved", format_step_count(*step))]
    #[role(SERVER_ROLE)]
    ServerStarts { step: u64 },
    #[says("{me} starts generation {generation} with {}, from step {}", pluralize(*workers, "worker"), step + 1)]
    #[matters]
    Begins { workers: u64, step: u64, generation: u32 },
    /// The server has removed worker `node` from training, because it sent no heartbeat in time or restarted.
    #[says("{me} removes worker {node}, because it has timed out or restarted")]
    #[matters]
    RemovesWorker { node: ActorId },
    /// The server has excluded worker `node` from training for a while (quarantine), because its gradient was corrupt.
    #[says("{me} quarantines worker {node}, because it sent a corrupt gradient")]
    #[matters]
    Quarantines { node: ActorId },
    #[says("{me} starts writing a checkpoint after {}", format_step_count(*step))]
    Writes { step: u64 },
    #[says("{me} saves a checkpoint after {}, with a loss of {}", format_step_count(model.step), model.loss())]
    #[values(model.step, model.loss())]
    #[matters]
    Saves { model: Arc<Model> },
    #[says("{me} accepts a request to train for {}, which raises the target to step {goal}", pluralize(*steps, "more step"))]
    Goal { steps: u64, goal: u64 },

    #[says("{me} starts and waits to receive the model")]
    #[role(JOINING_WORKER_ROLE)]
    #[minor]
    Starts { life: u32 },
    #[says("{me} starts training from step {}", step + 1)]
    #[role(WORKER_ROLE)]
    #[minor]
    Joins { step: u64, generation: u32 },
    /// A worker computed its gradient for training step `step`.
    ///
    /// `share` is a bitmask of the batch's samples that the worker used, with bit i for sample i. `seen` is the number of updates
    /// that had been applied to its weights, which is less than `step` if they were stale. `generation` identifies the set of
    /// workers that train together.
    #[says("{me} computes its gradient for step {} from {}{}", step + 1, describe_sample_count(share.count_ones()), describe_weight_staleness(*step, *seen))]
    #[values(step + 1, share.count_ones(), step - seen)]
    Computes { step: u64, generation: u32, share: u64, seen: u64 },
    /// A worker has updated its model, and has now finished `step` training steps. `off` is the model's loss: how far
    /// off its predictions are ([`Model::loss`]).
    #[says("{me} finishes step {step} with a loss of {off}")]
    Learns { step: u64, off: u64 },
    #[says("{me} is still waiting for {node} in step {}", step + 1)]
    #[values(node, step + 1)]
    #[matters]
    Waits { node: ActorId, step: u64 },
    /// The reporting node discarded the gradient that worker `node` sent for `step`, because it failed its checksum.
    #[says("{me} detects a checksum mismatch in the gradient from {node} in step {}", step + 1)]
    #[values(node, step + 1)]
    #[matters]
    DetectsCorruption { node: ActorId, step: u64 },

    #[says("{me} sends the request “{text}”")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} retries the request “{text}”")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} responds to {me}'s request “{text}” with “{}”", answer)]
    #[values(text, answer, step)]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId, step: u64 },
    #[says("{me} gives up on the request “{text}” without knowing whether it took effect")]
    #[matters]
    GaveUp { text: Arc<str> },
}

fn describe_sample_count(count: u32) -> String {
    if count == 0 { "an empty batch".to_owned() } else { pluralize(count.into(), "sample") }
}

fn describe_weight_staleness(step: u64, weights_step: u64) -> String {
    match step - weights_step {
        0 => String::new(),
        late => format!(", using weights that are {} stale", format_step_count(late)),
    }
}
