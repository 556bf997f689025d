//! Checks the saved checkpoint against a single machine's model, independently of the monitor.

use super::{Actor, DistributedTraining, Invariant, Model, Settings};
use sim::protocol::Cluster;

/// Checks the server's checkpoint against a model trained for as many steps on a single machine. If their weights differ, it
/// returns the violated invariant and an explanation. Returns `None` if they match, the server is down or there is no checkpoint.
pub(super) fn find_violations(cluster: &Cluster<'_, DistributedTraining>) -> Option<(Invariant, String)> {
    let saved = cluster.running(Actor::server).find_map(|(_, server)| server.stored_state().saved.clone())?;
    let synchronous = Settings { staleness: 0, ..cluster.settings.clone() };
    let mut alone = Model::default();
    (0..saved.step).for_each(|_| alone.train_single_machine_step(&synchronous));
    let (step, differs) = (saved.step, saved.weights() != alone.weights());
    let sentence =
        || format!("the checkpoint at step {step} differs from the model that a single machine would learn");
    differs.then(|| (Invariant::SingleMachineEquivalence, sentence()))
}
