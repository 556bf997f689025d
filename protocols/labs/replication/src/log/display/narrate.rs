//! The sentences in which the app explains a node's decisions. Nothing here is part of the algorithm.
//!
//! A sentence is returned as a closure, which runs only when an event is being explained. The `Tell` and
//! `Blame` lines of `card.md` match these sentences literally.

use crate::log::coordinator_state::{
    COORDINATOR_PARTITION, CoordinatorSnapshot, Transaction, TransactionMarker,
};
use crate::log::metadata::PartitionMetadata;
use crate::log::{Acks, Broker, Context, PartitionLog, ProducerSequence, Record};
use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

/// Says where an unsynced record is and what puts it at risk.
fn describe_page_cache(node: &Broker) -> String {
    format!("page cache, without an fsync (a crash of {} can erase it)", node.id)
}

// --- leader ---

/// If the record at `offset` is a duplicate, or follows a later record from its producer, says so in a clause to append.
fn describe_unchecked_append(
    log: &PartitionLog,
    offset: u64,
    (producer, request_id): (ActorId, u64),
) -> Option<String> {
    let previous = log.range(0, offset).rfind(|it| it.by.0 == producer && it.by.1 >= request_id)?;
    Some(match previous.by.1 == request_id {
        true => ", although it already has that record".to_owned(),
        false => format!(", although it already has {producer}'s later record “{}”", previous.display_text()),
    })
}

pub(crate) fn returns_record(client: ActorId, at: u64, stable: u64) -> impl FnOnce() -> String {
    move || format!("returns offset {at} to {client}, because it is below the last stable offset, {stable}")
}

pub(crate) fn no_record(client: ActorId, offset: u64, stable: u64) -> impl FnOnce() -> String {
    move || {
        format!(
            "has no record for {client} from offset {offset}, because the last stable offset is \
             {stable}"
        )
    }
}

pub(crate) fn too_few_in_sync(value: &str, in_sync: u64, needed: u64) -> impl FnOnce() -> String {
    move || format!("rejects {value}, because the ISR's size ({in_sync}) is below min_insync ({needed})")
}

pub(crate) fn appends<'a>(
    node: &'a Broker,
    partition: u16,
    offset: u64,
    value: &'a str,
    acks: Acks,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let syncs = context.settings().syncs_each_record();
    move || {
        let log = node.partition_log(partition);
        let record = log.get(offset);
        let check = match record.and_then(|it| it.sequence) {
            Some(it) if it.in_transaction => format!(
                ", because producer epoch {} is still valid and its sequence number, {}, is the next one",
                it.epoch, it.number
            ),
            Some(it) => format!(", because its sequence number, {}, is the next one", it.number),
            None => record.and_then(|it| describe_unchecked_append(&log, offset, it.by)).unwrap_or_default(),
        };
        let cache = if syncs { "" } else { &format!(" to the {},", describe_page_cache(node)) };
        let waits = acks != Acks::Leader;
        let reply = if waits { "" } else { ", and acknowledges it without waiting for a follower (acks=1)" };
        let place = format!("at offset {offset} of partition p{partition} in epoch {}", log.last_epoch());
        format!("appends {value}{cache} {place}{check}{reply}")
    }
}

pub(crate) fn duplicate_record(value: &str, offset: u64) -> impl FnOnce() -> String {
    move || {
        format!("does not append {value} again, because its sequence number is already at offset {offset}")
    }
}

pub(crate) fn out_of_order(client: ActorId) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects a record from {client}, because its sequence number or producer epoch is out \
             of order"
        )
    }
}

pub(crate) fn commits(
    records: &PartitionLog,
    partition: u16,
    offset: u64,
    members: &SortedSet<ActorId>,
    end: impl Fn(&ActorId) -> u64,
) -> impl FnOnce() -> String {
    move || {
        let record = records.get(offset).map(|it| format!("“{}” from epoch {}", it.display_text(), it.epoch));
        let record = record.unwrap_or_else(|| "the record".to_owned());
        let ends = join_as_prose_list(members.iter().map(|it| format!("{} on {it}", end(it))));
        let reason = format!("the ISR's logs end at {ends}");
        format!("commits {record} at offset {offset} of partition p{partition}, because {reason}")
    }
}

pub(crate) fn expands_isr(
    follower: ActorId,
    partition: u16,
    end: Option<u64>,
    watermark: u64,
    start: u64,
) -> impl FnOnce() -> String {
    move || {
        let end = end.unwrap_or_default();
        let epoch = if end < start { "although it lacks records from before" } else { "and" };
        let reason = format!("its log end, {end}, has reached the high watermark, {watermark}, {epoch}");
        format!(
            "finds that {follower} can rejoin the ISR of p{partition}, because {reason} this \
             epoch's start, {start}"
        )
    }
}

pub(crate) fn shrinks_isr(
    partition: u16,
    in_sync: &SortedSet<ActorId>,
    stay: &SortedSet<ActorId>,
    lag: Span,
) -> impl FnOnce() -> String {
    move || {
        let late = join_as_prose_list(in_sync.iter().filter(|id| !stay.contains(id)));
        format!("wants {late} out of the ISR of p{partition}, for not catching up within {lag}")
    }
}

pub(crate) fn proposes_isr(partition: u16, in_sync: &SortedMap<ActorId, u32>) -> impl FnOnce() -> String {
    move || {
        let replicas = join_as_prose_list(in_sync.keys());
        format!("asks the controller to set the in-sync replicas of partition p{partition} to {replicas}")
    }
}

// --- follower ---

pub(crate) fn late_fetch_response(id: u64) -> impl FnOnce() -> String {
    move || format!("ignores a late response to fetch {}", strip_incarnation_bits(id))
}

pub(crate) fn confirms_unsynced(
    node: &Broker,
    partition: u16,
    offset: u64,
    record: &Record,
) -> impl FnOnce() -> String {
    move || {
        let record = format!("“{}” at offset {offset} of p{partition}", record.display_text());
        format!("confirms {record} to the leader from its {}", describe_page_cache(node))
    }
}

pub(crate) fn truncates(
    node: &Broker,
    partition: u16,
    epoch: u64,
    end: u64,
    own: u64,
    alone: bool,
) -> impl FnOnce() -> String {
    move || {
        let news =
            format!("learns that epoch {epoch} ends at offset {end} in the leader's log of p{partition}");
        let log = node.partition_log(partition);
        let kept = if alone { end.min(log.end_offset()) } else { end.min(own) };
        // The first record from a later epoch or, failing that, the last record that stays.
        let offset = own.min(kept.saturating_sub(1));
        match log.get(offset).filter(|it| alone && offset < kept && it.epoch != epoch) {
            Some(record) => {
                let record =
                    format!("“{}” from epoch {} at offset {offset}", record.display_text(), record.epoch);
                format!("{news}, but keeps its own {record}, and never compares the logs again")
            }
            None => {
                format!("{news} and at {own} in its own, so it keeps the records below offset {kept}")
            }
        }
    }
}

// --- controller ---

pub(crate) fn stale_proposal(from: ActorId, version: u64) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects {from}'s change to the in-sync replicas, which is based on the outdated \
             version {version}"
        )
    }
}

pub(crate) fn stale_heartbeat(from: ActorId) -> impl FnOnce() -> String {
    move || format!("ignores a heartbeat that {from} sent before it restarted")
}

pub(crate) fn fences(expired: &[ActorId], session: Span) -> impl FnOnce() -> String {
    move || {
        let subject = if expired.len() == 1 { "it has" } else { "they have" };
        let reason = format!("{subject} been silent for longer than the session timeout of {session}");
        format!("treats {} as failed, because {reason}", join_as_prose_list(expired.iter()))
    }
}

pub(crate) fn elects(
    leader: ActorId,
    partition: u16,
    old: &PartitionMetadata,
    new: &PartitionMetadata,
    clean: bool,
) -> impl FnOnce() -> String {
    move || {
        let reason = if clean { "because it is in" } else { "although it is not in" };
        let isr = join_as_prose_list(old.in_sync.iter());
        let cause = if clean { "" } else { ", which has no live member left" };
        format!(
            "elects {leader} to lead p{partition} in epoch {}, {reason} the ISR ({isr}){cause}",
            new.epoch
        )
    }
}

pub(crate) fn leaves_offline(partition: u16, new: &PartitionMetadata) -> impl FnOnce() -> String {
    move || {
        let isr = join_as_prose_list(new.in_sync.iter());
        let reason = format!("the last remaining member of its ISR, {isr}, is not live");
        format!("leaves p{partition} offline, because {reason}")
    }
}

// --- broker ---

pub(crate) fn recovers(partition: u16, durable: u64, watermark: u64) -> impl FnOnce() -> String {
    move || {
        let records = pluralize(durable, "record");
        format!("finds {records} of p{partition} on its disk, and the saved high watermark {watermark}")
    }
}

pub(crate) fn wrong_epoch(
    node: &Broker,
    from: ActorId,
    partition: u16,
    epoch: u64,
) -> impl FnOnce() -> String {
    move || {
        format!(
            "ignores a message from {from} for leader epoch {epoch}, because it is in epoch {}",
            node.leader_epoch(partition)
        )
    }
}

pub(crate) fn stale_metadata(version: u64, own: u64) -> impl FnOnce() -> String {
    move || format!("ignores outdated metadata (version {version}); it has version {own}")
}

pub(crate) fn uses_checkpoint(partition: u16, checkpoint: u64) -> impl FnOnce() -> String {
    move || format!("takes p{partition}'s high watermark, {checkpoint}, from its last checkpoint")
}

pub(crate) fn truncates_blindly(
    node: &Broker,
    partition: u16,
    watermark: u64,
    leader: ActorId,
) -> impl FnOnce() -> String {
    move || {
        let lost = node.partition_log(partition).quote_from(watermark);
        let action = format!("truncates p{partition} to its own high watermark, {watermark}");
        format!("{action}, discarding {lost} without asking the leader, {leader}")
    }
}

// --- coordinator ---

pub(crate) fn cannot_persist() -> impl FnOnce() -> String {
    || "cannot persist the coordinator's state, because too few replicas are in sync".to_owned()
}

pub(crate) fn appends_state<'a>(
    node: &'a Broker,
    state: &'a CoordinatorSnapshot,
    offset: u64,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let syncs = context.settings().syncs_each_record();
    move || {
        let cache = if syncs { "" } else { &format!(" to the {},", describe_page_cache(node)) };
        let (state, epoch) = (state.summary(), node.leader_epoch(COORDINATOR_PARTITION));
        format!("appends the state “{state}”{cache} at offset {offset} of partition p0 in epoch {epoch}")
    }
}

// --- group ---

pub(crate) fn accepts_commit(from: ActorId, generation: u64) -> impl FnOnce() -> String {
    move || {
        format!(
            "accepts {from}'s commit, because {from} is a member of the current generation, \
             {generation}"
        )
    }
}

pub(crate) fn rejects_commit(from: ActorId, generation: u64, current: u64) -> impl FnOnce() -> String {
    move || {
        format!(
            "rejects {from}'s commit from generation {generation}, because the group is in \
             generation {current}"
        )
    }
}

pub(crate) fn completes_rebalance(members: &SortedMap<ActorId, u64>, all: bool) -> impl FnOnce() -> String {
    move || {
        let reason =
            if all { "every live member has joined" } else { "the other members did not rejoin in time" };
        format!("completes the rebalance with {}, because {reason}", join_as_prose_list(members.keys()))
    }
}

pub(crate) fn starts_rebalance(member: ActorId, session: Span) -> impl FnOnce() -> String {
    move || {
        format!(
            "starts a rebalance, because {member} has been silent for longer than the session \
             timeout of {session}"
        )
    }
}

// --- transaction ---

pub(crate) fn ends_wrong_transaction(from: ActorId, epoch: u64, commit: bool) -> impl FnOnce() -> String {
    move || {
        let kind = if commit { "commit" } else { "abort" };
        format!(
            "applies {from}'s {kind} request to the open transaction, \
             although it was for an earlier one in epoch {epoch}"
        )
    }
}

pub(crate) fn stale_transaction_request(from: ActorId) -> impl FnOnce() -> String {
    move || format!("ignores a request from {from} that belongs to an earlier transaction")
}

pub(crate) fn logs_outcome(producer: ActorId, ended: Transaction) -> impl FnOnce() -> String {
    move || {
        let next_producer_epoch = ended.next_producer_epoch;
        let verb = if next_producer_epoch == ended.epoch { "reuse" } else { "use" };
        let transaction = format!("{producer}'s transaction in producer epoch {}", ended.epoch);
        let next = format!("the next one will {verb} epoch {next_producer_epoch}");
        format!("logs the outcome of {transaction}; {next}")
    }
}

pub(crate) fn resends_marker(partition: u16, producer: ActorId) -> impl FnOnce() -> String {
    move || {
        format!(
            "resends to p{partition} the marker of the last transaction that it saw {producer} end, \
             having no confirmation of it"
        )
    }
}

pub(crate) fn appends_marker(
    from: ActorId,
    partition: u16,
    offset: u64,
    marker: TransactionMarker,
    newest: Option<&Record>,
) -> impl FnOnce() -> String {
    move || {
        let TransactionMarker { producer, epoch, committed, .. } = marker;
        let kind = if committed { "commit" } else { "abort" };
        let next_offset = offset + 1;
        let open = newest.filter(|it| it.transactional_producer().is_some());
        let effect = open.map_or(String::new(), |it| {
            format!(
                ", which ends {producer}'s open transaction after “{}” and before offset {next_offset}",
                it.display_text()
            )
        });
        let place = format!("at offset {offset} of partition p{partition}");
        format!("appends {from}'s {kind} marker for producer epoch {epoch} {place}{effect}")
    }
}

// --- consumer ---

pub(crate) fn commits_early(partition: u16, offset: u64) -> impl FnOnce() -> String {
    move || {
        let next = offset + 1;
        format!("commits offset {next} before processing the record at offset {offset} of p{partition}")
    }
}

pub(crate) fn will_retry(number: u64) -> impl FnOnce() -> String {
    move || {
        let number = strip_incarnation_bits(number);
        format!("will retry request {number}, because too few replicas are in sync")
    }
}

pub(crate) fn late_response(number: u64) -> impl FnOnce() -> String {
    move || format!("ignores a late response to request {}", strip_incarnation_bits(number))
}

pub(crate) fn resumes(partition: u16, offset: u64) -> impl FnOnce() -> String {
    move || format!("resumes p{partition} at offset {offset}, the group's committed offset")
}

pub(crate) fn releases<'a>(
    partition: u16,
    offset: u64,
    value: &'a str,
    context: &Context<'_>,
) -> impl FnOnce() -> String + use<'a> {
    let commits_first = context.settings().potholes.commit_before_processing;
    move || {
        let record = format!("“{value}” at offset {offset} of p{partition}");
        match commits_first {
            true => format!("abandons {record} unprocessed, because its generation has ended"),
            false => format!("has processed {record}, and learns that its generation has ended"),
        }
    }
}

pub(crate) fn rejoins(generation: u64) -> impl FnOnce() -> String {
    move || {
        format!(
            "asks to rejoin the group, because generation {generation} is ending and it has no \
             record in progress"
        )
    }
}

pub(crate) fn processed_after_commit(offset: u64) -> impl FnOnce() -> String {
    move || format!("has processed offset {offset}, which it committed in advance")
}

pub(crate) fn processed(offset: u64) -> impl FnOnce() -> String {
    move || format!("has processed offset {offset}, so it asks to commit offset {}", offset + 1)
}

// --- client ---

pub(crate) fn sends(
    value: &str,
    to: ActorId,
    acks: Acks,
    sequence: Option<ProducerSequence>,
    is_retry: bool,
) -> impl FnOnce() -> String {
    move || {
        let verb = if is_retry { "resends" } else { "sends" };
        let options = match (acks, sequence) {
            (Acks::None, _) => "acks=0",
            (Acks::Leader, _) => "acks=1",
            (_, Some(it)) => &format!("acks=all and sequence number {}", it.number),
            (_, None) => "no sequence number",
        };
        let reason = if is_retry { ", because it has no acknowledgement" } else { "" };
        format!("{verb} {value} to {to} with {options}{reason}")
    }
}

pub(crate) fn late_client_response(number: u64) -> impl FnOnce() -> String {
    move || format!("ignores a late response to request {number}")
}
