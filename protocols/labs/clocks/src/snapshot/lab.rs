//! The lab's metadata: its description, commands, fault model and guarantees.

use super::{BankClient, Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "snapshot",
    title: "Chandy-Lamport snapshots",
    subtitle: "counting money while it is in flight",
    family: "clocks",
    source: "Chandy and Lamport, ACM TOCS 3(1), 1985",
    summary: "Bank branches transfer money to each other while a client asks for the total. The Chandy-Lamport \
         algorithm sends a marker along every channel to record a consistent global state without stopping the \
         system. Apache Flink's checkpoints use a variant of it.",
    revision: 3,
    lesson: "moving-picture",
    model: "money",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "send",
        "send c1 20 from n1 to n2",
        "The client asks one node to transfer money to another.",
    ),
    CommandSpec::request("snapshot", "snapshot c1 at n1", "The client asks a node to initiate a snapshot."),
    CommandSpec::operator(
        "sample",
        "sample n2",
        "Moves the node's point of the cut in the lab's picture to this moment. The snapshot itself is unaffected.",
    ),
];

/// Validates the arguments that follow the actor's name in a user command.
pub(super) fn validate_command_arguments(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
    match (verb, arguments) {
        ("sample", []) => Ok(()),
        ("sample", _) => Err("use “sample n2”".to_owned()),
        _ => BankClient::read(verb, arguments).map(|_| ()),
    }
}

/// The faults that the algorithm tolerates, and that chaos mode injects. Chandy and Lamport assume that processes do not crash.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().without(&[FaultClass::Crash]).without_disk_faults()
}

/// Returns the guarantees that should hold with these settings. A consistent cut and conservation of money are always included.
/// Liveness is included only if clients do not give up too early and nodes are not overloaded.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let mut claims = vec![always(Invariant::ConsistentCut), always(Invariant::Conservation)];
    if settings.timeouts_allow_progress() && settings.nodes_can_keep_up() {
        claims.push(GuaranteeClaim::liveness(settings.recovery_time_bound(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        [&settings.progress_relations()[..], &settings.load_relations()[..]].concat()
    } else {
        Vec::new()
    }
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    Roster::default().with_kind("bank branch", ActorIcon::Bank, &node_ids(1, settings.nodes))
}
