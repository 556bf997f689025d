//! The lab's metadata: its description, commands, tolerated faults, guarantees and layout.

use super::GradientExchange::Ring;
use super::{Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

/// The ID of the fault in which a worker silently corrupts the gradients that it sends.
pub(super) const CORRUPT_GRADIENT_FAULT_ID: &str = "corrupt";

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "training",
    title: "Distributed training",
    subtitle: "all-reduce and parameter servers",
    family: "training",
    source: "Patarasuk and Yuan, “Bandwidth Optimal All-reduce Algorithms for Clusters of Workstations”, JPDC 69(2), 2009; \
             Ho and others, “More Effective Distributed ML via a Stale Synchronous Parallel Parameter Server”, NIPS 2013",
    summary: "In data-parallel training, as in PyTorch DDP and Horovod, each worker computes a gradient on its share of \
         the batch, and a ring all-reduce or a parameter server sums the gradients. Synchronous training learns the \
         same model as a single machine but runs at the pace of the slowest worker, while stale gradients trade \
         accuracy for speed. Bandwidth matters only if you set gradient_size.",
    revision: 2,
    lesson: "all-wait-for-one",
    model: "counter",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "train",
        "train c1 5",
        "The client requests this many more training steps and waits until they are saved.",
    ),
    CommandSpec::request("read", "read c1", "The client asks how many training steps have been saved."),
];

/// Returns the kinds of fault that the lab tolerates, which are also those that chaos mode injects at random. Besides the
/// standard ones, at most one worker may silently corrupt the gradients that it sends.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with(&[FaultClass::Lies { limit: 1 }])
}

/// Returns the guarantees that the lab claims under these settings. The safety guarantees are always included, but progress is
/// included only if the timeouts are long enough ([`Settings::timeouts_allow_progress`]).
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let faults = &fault_model(settings);
    let model = if settings.staleness == 0 { SingleMachineEquivalence } else { DelayedGradientEquivalence };
    let invariants = [model, NoDuplicateSamples, CheckpointDurability].map(Invariant::name);
    let always = invariants.into_iter().chain(["interval-counter"]);
    let mut claims: Vec<_> = always.map(|guarantee| GuaranteeClaim::always(guarantee, faults)).collect();
    if settings.timeouts_allow_progress() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" { settings.progress_relations().to_vec() } else { Vec::new() }
}

/// Places the actors on the canvas: in a circle for a ring all-reduce, and otherwise in columns of clients, server and
/// workers.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    if settings.exchange == Ring {
        return ClusterLayout::Circle;
    }
    let (clients, workers) = (client_ids(settings.clients), settings.worker_ids().collect());
    ClusterLayout::Columns(vec![clients, vec![Settings::SERVER_NODE], workers])
}

/// Returns how the cluster diagram presents the actors: each node's label and icon, and the connections to draw. The server is
/// connected to every client and worker. In a ring all-reduce, each worker is also connected to its neighbours.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (server, workers) = ([Settings::SERVER_NODE], node_ids(2, settings.workers));
    let mut cast = Roster::default()
        .with_kind("parameter server", ActorIcon::Database, &server)
        .with_kind("worker", ActorIcon::Accelerator, &workers)
        .with_connections(&server, &client_ids(settings.clients))
        .with_connections(&server, &workers);
    if settings.exchange == Ring {
        for (worker, next) in workers.iter().zip(workers.iter().cycle().skip(1)) {
            cast = cast.with_connections(&[*worker], &[*next]);
        }
    }
    cast
}
