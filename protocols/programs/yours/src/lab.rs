//! The lab's metadata: its description, client commands, glossary terms and guarantees.

use super::checks::invariants::Invariant;
use super::checks::requirements::Requirement;
use super::external::connections::Transport;
use super::settings::{ConsistencyModel, FaultModel, Settings, WorkloadKind};
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "yours",
    title: "Your own protocol",
    subtitle: "write and test your own algorithm",
    family: "yours",
    source: "Workloads based on Maelstrom, github.com/jepsen-io/maelstrom",
    summary: "Write a distributed algorithm in Python or Rhai, and run it on every node of a \
         simulated cluster. Clients send requests from a Maelstrom-style workload, such as broadcast, a counter or \
         a key-value store. Potholes injects faults and checks the responses against that workload's guarantees.",
    revision: 7,
    lesson: "first-program",
    model: "kv",
    version: "",
};

/// Returns the classes of fault that the program must tolerate under the `fault_model` setting.
pub(super) fn fault_model(settings: &Settings) -> Vec<FaultClass> {
    use FaultClass::{Crash, Duplication, FailingDisk, FullDisk, SlowDisk};
    if let Some(algorithm) = settings.algorithm() {
        return algorithm.assumptions().faults.clone();
    }
    let model = settings.fault_model;
    let is_included = |fault: &&FaultClass| match fault {
        Duplication => matches!(model, FaultModel::All | FaultModel::FrequentDuplicates),
        Crash | SlowDisk | FailingDisk | FullDisk => model != FaultModel::NoCrashesOrDuplicates,
        _ => true,
    };
    ToleratedFaults::standard().iter().filter(is_included).cloned().collect()
}

/// Returns the labels and icons with which the read-only clients and the services, such as `lin-kv`, are drawn. It also
/// lists the connections: each node to its peers and all services, and each client to one node.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let readers = Vec::from_iter((settings.clients + 1..=settings.total_clients()).map(ActorId::client));
    let mut cast = Roster::default().with_kind("reader", ActorIcon::Observer, &readers);
    let nodes = node_ids(1, settings.nodes);
    let services: Vec<ActorId> = settings.service_actors().map(|(actor, _)| actor).collect();
    if settings.groups().is_empty() {
        cast = cast.with_connections(&nodes, &nodes);
    }
    cast = super::actors::groups::with_groups(cast, settings).with_connections(&nodes, &services);
    for (client, node) in client_ids(settings.total_clients()).into_iter().zip(nodes.iter().cycle()) {
        cast = cast.with_connections(&[client], &[*node]);
    }
    settings.service_actors().fold(cast, |cast, (actor, name)| {
        cast.with_kind(name, if name == "lin-tso" { ActorIcon::Clock } else { ActorIcon::Database }, &[actor])
    })
}

/// Returns a warning for each requirement that is not checked, and one if some nodes are not checked because they have no client.
pub(super) fn setting_warnings(settings: &Settings) -> Vec<String> {
    let (nodes, clients) = (settings.nodes, settings.total_clients());
    let or_readers =
        if settings.workload.workload().has_final_reads() { " or read_all_nodes=on" } else { "" };
    let note = format!(
        "With clients={clients} and nodes={nodes}, no client talks to the nodes after n{clients}, so their \
         state is not checked. Set clients={nodes}{or_readers} to check every node."
    );
    let unchecked = Requirement::BOTH.iter().filter_map(|requirement| requirement.warning(settings));
    let drawing = settings.program.get().ok().and_then(|program| program.drawing.as_ref()?.warning());
    let unused = (settings.time_limit > Span::ZERO && settings.program.external.is_none()).then(|| {
        "time_limit has no effect, because it applies only to a program that you run with --bin.".to_owned()
    });
    let unconnected = (settings.transport == Transport::Tcp && !settings.has_connections()).then(|| {
        "transport=tcp has no effect, because it applies only to a program that you run with --bin."
            .to_owned()
    });
    let printed = settings.program.get().is_ok_and(|program| program.prints_messages).then(|| {
        "This program seems to print its messages as JSON, as a Maelstrom node does. In this lab, printed text is only logged. \
         Call send() or reply(), or run the file as an external program with --bin."
            .to_owned()
    });
    let overload = settings.may_overload_built_in_program().then(|| {
        format!("With nodes={nodes} and this latency, the built-in program may have too many bytes in flight and stop. Lower nodes or latency_max.")
    });
    // In a system with groups, most nodes are not meant to have a client.
    ((1..nodes).contains(&clients) && settings.groups().is_empty())
        .then_some(note)
        .into_iter()
        .chain(unchecked)
        .chain(unused)
        .chain(unconnected)
        .chain(printed)
        .chain(overload)
        .chain(drawing)
        .chain(super::actors::groups::warning(settings))
        .collect()
}

/// The guarantees that the selected workload should provide.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use {Invariant::*, WorkloadKind::*};
    let faults = fault_model(settings);
    let own: &[Invariant] = match settings.workload {
        Broadcast | GSet => &[NoFabricatedValues, NoLostValues],
        WorkloadKind::UniqueIds => &[Invariant::UniqueIds],
        PnCounter | GCounter => &[CounterAccuracy, NoFabricatedValues],
        Kafka => &[ConsistentOffsets, NoSkippedMessages, NoLostValues, NoFabricatedValues],
        TxnListAppend | TxnRwRegister if settings.replicate_writes => &[NoLostValues],
        Echo | LinKv | TxnListAppend | TxnRwRegister => &[],
        Lock => &[MutualExclusion],
        Election => &[ElectionSafety],
    };
    let consistency = match settings.workload {
        LinKv => Some("linearizable"),
        TxnListAppend | TxnRwRegister => Some(ConsistencyModel::WORDS[settings.consistency as usize]),
        _ => None,
    };
    let mut claims = Vec::from_iter(consistency.map(|name| GuaranteeClaim::always(name, &faults)));
    // Claim eventual guarantees only if the settings give the nodes time to converge.
    let is_due = |invariant: &&Invariant| {
        settings.is_convergence_time_sufficient() || !Invariant::AFTER_HEALING.contains(&invariant.name())
    };
    // Maelstrom lets any request fail, and its clients fall silent before the run ends.
    let must_serve =
        settings.is_client_timeout_sufficient() && !super::checks::maelstrom::is_selected(settings);
    let served = must_serve.then_some(&Availability);
    let no_errors = (!settings.may_overload_built_in_program()).then_some(&NoProgramErrors);
    let own = own.iter().chain(served).filter(is_due).chain(&[ValidResponses]).chain(no_errors);
    claims.extend(own.map(|invariant| GuaranteeClaim::always(invariant.name(), &faults)));
    // Every stronger level forbids reading a value that was never written.
    if consistency == Some("read-uncommitted") {
        claims.push(GuaranteeClaim::always(NoFabricatedValues.name(), &faults));
    }
    if settings.election_safety && settings.workload != Election {
        claims.push(GuaranteeClaim::always(ElectionSafety.name(), &faults));
    }
    let required = Requirement::BOTH
        .into_iter()
        .filter(|requirement| requirement.applies(settings) || requirement.doubt(settings).is_some());
    claims
        .extend(required.map(|requirement| GuaranteeClaim::always(requirement.invariant().name(), &faults)));
    if settings.program.external.is_some() || settings.program.get().is_ok_and(super::Program::has_invariants)
    {
        claims.push(GuaranteeClaim::always(Invariant::OwnInvariants.name(), &faults));
    }
    if must_serve {
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, &faults));
    }
    claims
}

/// The guarantees of `potholes check` that the workload's invariants imply. A set or a counter has none: it need only converge,
/// which a history can show only if it ends with final reads. Nor has a lock, whose holder may acquire it again.
pub(super) fn history_guarantees(settings: &Settings) -> Vec<&'static str> {
    match settings.workload {
        WorkloadKind::UniqueIds => vec!["linearizable"],
        WorkloadKind::Kafka => {
            vec!["no-lost-write", "no-inconsistent-offsets", "no-poll-skip", "no-nonmonotonic-poll"]
        }
        _ => Vec::new(),
    }
}
