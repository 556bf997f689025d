//! The lab's metadata: its description, commands, cast and claimed guarantees.

use super::settings::FsyncPolicy;
use super::{Acks, Invariant, Settings};
use crate::notes::{SettingNotes, differs_from_default};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "log",
    title: "Kafka-style log",
    subtitle: "in-sync replicas and consumer groups",
    family: "replication",
    source: "Kafka 3.5, as Vanlightly describes its replication (github.com/Vanlightly/kafka-tlaplus); KIP-101, 279, 360, 966",
    summary: "Producers append records to a partitioned log that brokers replicate, as in Apache Kafka. With \
         acks=all, the leader acknowledges a record once every in-sync replica has it, and a follower that falls \
         behind is dropped from the in-sync set (the ISR). The lab also covers idempotent producers, \
         transactions and consumer groups.",
    revision: 3,
    lesson: "in-sync-until-not",
    model: "kafka",
    version: "epoch",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("send", "send c1 milk [to p1]", "The client sends a record to a partition."),
    CommandSpec::request(
        "poll",
        "poll c1 [3] [of p1]",
        "The client reads the record at the given offset or, by default, the next record that it has not read.",
    ),
    CommandSpec::request(
        "transact",
        "transact c1 milk tea [to p1]",
        "The client sends several records in one transaction, spreading them across the partitions in turn.",
    ),
    CommandSpec::operator(
        "elect",
        "elect n2",
        "The controller makes this broker the leader of every partition for which it is an in-sync replica.",
    ),
];

/// Returns the faults that the lab tolerates and that random fault injection (chaos) may use. Losing synced data is excluded,
/// because a broker would remain an in-sync replica without its records.
fn base_tolerated_faults() -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(100_000_000).with(&[
        FaultClass::Verb { text: "elect {node}", stream: 0x0f50_a56b_51ed_eada },
        FaultClass::Verb { text: "partition @leader for 1s", stream: 0x25e0_d203_9b8b_e88f },
    ])
}

/// Returns the faults under which the safety guarantees must hold. If brokers fsync only at checkpoints, crashes and failing or
/// full disks are not among them. Each of those stops a broker and loses its page cache, which can lose records if it is the last
/// in-sync replica (KIP-966).
pub(super) fn fault_model(settings: &Settings) -> ToleratedFaults {
    let loses_cache = [FaultClass::Crash, FaultClass::FailingDisk, FaultClass::FullDisk];
    let relies_on_cache = settings.fsync == FsyncPolicy::Checkpoint;
    base_tolerated_faults().without(if relies_on_cache { &loses_cache } else { &[] })
}

pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let (brokers, controller) = (node_ids(1, settings.brokers), [settings.controller_id()]);
    let clients = client_ids(settings.clients);
    let consumers = node_ids(settings.brokers + 2, settings.consumers);
    let cast = Roster::default()
        .with_kind("client", ActorIcon::Client, &clients)
        .with_kind("broker", ActorIcon::Log, &brokers)
        .with_kind("controller", ActorIcon::Controller, &controller)
        .with_kind("consumer", ActorIcon::Worker, &consumers)
        .with_connections(&brokers, &[&brokers[..], &clients, &controller, &consumers].concat());
    if consumers.is_empty() { cast } else { cast.with_group("consumer group", &consumers) }
}

pub(super) fn setting_warnings(parameters: &Parameters) -> Vec<String> {
    let settings = Settings::read(parameters);
    let mut notes = SettingNotes::new(parameters);
    if settings.min_insync > settings.brokers {
        notes.add_note(
            "{min_insync} exceeds {brokers}, so records with acks=all, transactions and offset commits are \
             always rejected.",
        );
    }
    if settings.session_timeout <= settings.heartbeat_interval {
        notes.add_note(
            "{session_timeout} is not longer than {heartbeat_interval}, so the controller may fence healthy brokers between \
             two heartbeats.",
        );
    }
    if settings.acks != Acks::All && settings.min_insync > 1 && differs_from_default(parameters, "min_insync")
    {
        notes.add_note(
            "{min_insync} does not apply to records sent with {acks}, which are acknowledged however few \
             replicas are in sync.",
        );
    }
    if settings.acks != Acks::All && settings.transactions > 0 {
        let behaviour = "the background load includes transactions only with acks=all";
        notes.note_if_overridden("transactions", "acks", behaviour);
    }
    // Only the potholes named below make the effective settings differ from those that the user chose.
    let effective = Settings::of(parameters);
    if effective.batch != settings.batch {
        notes.note_if_overridden("batch", "join_at_watermark", "followers fetch one record at a time");
    }
    if effective.transactions != settings.transactions {
        notes.note_if_overridden("transactions", "one_epoch", "clients send only transactions");
    }
    if effective.think_time != settings.think_time {
        notes.note_if_overridden("think_time", "one_epoch", "clients use think_time=10ms");
    }
    notes.into_notes()
}

/// Returns the guarantees that must hold under `settings`. Durability, linearizability and the absence of duplicates require
/// acks=all. With acks=1 or acks=0, acknowledged records may be lost, and retries may create duplicates because producers use no
/// sequence numbers.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let tolerated = fault_model(settings);
    let always = |invariant: Invariant| GuaranteeClaim::always(invariant.name(), &tolerated);
    let mut claims = Vec::new();
    if settings.acks == Acks::All {
        claims.extend([Durability, IdempotentWrites].map(always));
        claims.extend([Linearizable, MinimumReplication].map(always));
    }
    claims.extend([LogMatching, TransactionAtomicity, AtLeastOnce].map(always));
    if settings.potholes.commit_before_processing {
        claims.push(always(AtMostOnce));
    }
    if in_sync_relation(settings).iter().all(Relation::holds) && settings.can_guarantee_progress() {
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, &base_tolerated_faults()));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        in_sync_relation(settings).into_iter().chain(settings.progress_relations()).collect()
    } else {
        Vec::new()
    }
}

fn in_sync_relation(settings: &Settings) -> Option<Relation> {
    (settings.acks == Acks::All)
        .then(|| Relation::at_least("brokers", settings.brokers, "min_insync", settings.min_insync))
}

/// Arranges the actors on the canvas in three columns, in the order in which records flow: producers, brokers and consumers. The
/// controller shares the consumers' column.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let last = [settings.controller_id()].into_iter().chain(settings.consumer_ids()).collect();
    let mut columns = vec![client_ids(settings.clients), node_ids(1, settings.brokers), last];
    columns.retain(|column| !column.is_empty());
    ClusterLayout::Columns(columns)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn claims_follow_from_the_settings() {
        let claimed = |set: &[&str]| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.iter().for_each(|assignment| parameters.assign(assignment).unwrap());
            let claims = claimed_guarantees(&Settings::of(&parameters));
            claims.iter().map(|claim| claim.guarantee).collect::<Vec<_>>()
        };
        let all = [
            "durability",
            "idempotent-writes",
            "linearizable",
            "minimum-replication",
            "log-matching",
            "transaction-atomicity",
            "at-least-once",
            "progress",
        ];
        assert_eq!(claimed(&[]), all);
        assert_eq!(claimed(&["acks=1"]), all[4..]);
        assert_eq!(claimed(&["acks=0"]), all[4..]);
        assert_eq!(claimed(&["min_insync=4"]), all[..7]);
        assert_eq!(claimed(&["session_timeout=50ms"]), all[..7], "who works is taken for dead");
    }
}
