//! The lab's metadata: its description, commands, fault model, guarantees and layout.

use super::{Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "2pc",
    title: "Two-phase commit (2PC)",
    subtitle: "atomic transfers across shards",
    family: "transactions",
    source: "Gray, “Notes on Data Base Operating Systems”, 1978; Mohan, Lindsay and Obermarck, “Transaction Management \
             in the R* Distributed Database Management System”, ACM TODS 11(4), 1986; Bernstein, Hadzilacos and Goodman, \
             “Concurrency Control and Recovery in Database Systems”, 1987, chapter 7",
    summary: "In two-phase commit, a coordinator asks every participant to prepare and commits only if all \
         of them vote yes. A participant that has voted yes is in doubt, and must hold its locks until \
         it learns the decision. This lab uses presumed abort, as IBM's R* and XA transactions do.",
    revision: 4,
    lesson: "coordinator-gone",
    model: "bank",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "transfer",
        "transfer c1 rent→food 20 [to n1]",
        "The client transfers money between two accounts. Add “to n1” to choose the coordinator.",
    ),
    CommandSpec::request("audit", "audit c1 [to n1]", "The client reads every account in one transaction."),
];

/// The faults that two-phase commit tolerates, and that chaos mode injects. It tolerates them by blocking:
/// see [`claimed_guarantees`].
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with(&[
        // The classic blocking case: the coordinator is unreachable while participants are in doubt.
        FaultClass::Verb { text: "partition @coordinator for 700ms", stream: 0x070f_5d0c_3542_b915 },
        FaultClass::Verb { text: "pause @coordinator for 1s", stream: 0xbb83_bb71_91d4_2b17 },
    ])
}

/// The guarantees that the lab claims with these settings.
///
/// Safety holds under any fault that preserves disk contents. Progress holds only once all faults have
/// healed, especially the coordinator's, because healing some nodes does not help a transaction that waits
/// for others. The response may be a rejection, because a transaction gives up waiting for a lock. A separate
/// invariant ([`Invariant::Termination`]) checks that no participant stays in doubt.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    let faults = &fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), faults);
    let safe = [Invariant::Atomic, Invariant::Conservation, Invariant::StrictSerializable];
    let mut claims = Vec::from(safe.map(always));
    if settings.nodes_can_keep_up() {
        claims.push(always(Invariant::Termination));
    }
    // Allow for one retry, the execution timeout and the vote timeout. A client that gives up sooner may
    // never get a response.
    let within = max_response_time(settings);
    // Likewise, a coordinator whose timeout is shorter than voting takes aborts every transaction.
    if progress_relations(settings).iter().all(Relation::holds) {
        claims.push(GuaranteeClaim::liveness(within, false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        progress_relations(settings).to_vec()
    } else if guarantee == Invariant::Termination.name() {
        settings.load_relations().to_vec()
    } else {
        Vec::new()
    }
}

fn progress_relations(settings: &Settings) -> [Relation; 2] {
    [
        Relation::at_least(
            "client_deadline",
            settings.client_deadline,
            "the longest response time",
            max_response_time(settings),
        ),
        Relation::at_least(
            "vote_timeout",
            settings.vote_timeout,
            "20 × processing_time",
            settings.processing_time * 20,
        ),
    ]
}

fn max_response_time(settings: &Settings) -> Span {
    settings.timeout + settings.vote_timeout * 2 + settings.max_message_exchange_time()
}

/// Lays out clients, coordinators and participants in columns, in the order that requests flow.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let shards = settings.account_placement().shards().collect();
    ClusterLayout::Columns(vec![client_ids(settings.clients), settings.coordinators().collect(), shards])
}

/// Describes each node's role (coordinator or participant) and which actors exchange messages. Participants talk to each other
/// only if cooperative termination is enabled.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let coordinators: Vec<ActorId> = settings.coordinators().collect();
    let participants: Vec<ActorId> = settings.account_placement().shards().collect();
    Roster::default()
        .with_kind("coordinator", ActorIcon::Controller, &coordinators)
        .with_kind("participant", ActorIcon::Database, &participants)
        .with_connections(&client_ids(settings.clients), &coordinators)
        .with_connections(&coordinators, &participants)
        .with_connections(&participants, if settings.cooperative { &participants } else { &[] })
}
