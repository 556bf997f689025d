//! Messages between clients and brokers, between followers and leaders, and between brokers and the controller.

use super::coordinator_state::{COORDINATOR_PARTITION, TransactionMarker};
use super::fact::join_node_ids;
use super::{Acks, ClusterMetadata, ProducerSequence, Record};
use sim::kit::strip_incarnation_bits;
use sim::prelude::*;

// Kafka's names for these messages, which the brokers and the controller use.
pub(super) use self::BrokerRequest::{
    ConsumerHeartbeat as Heartbeat, EndTxn, OffsetCommit, Produce, WriteTxnMarkers,
};
pub(super) use self::Message::{AlterPartition, BrokerHeartbeat, DivergingEpoch, FetchResponse};

/// A request to a partition's leader. Requests about the consumer group or a transaction's start and end go to the coordinator,
/// which is the leader of the internal partition 0.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum BrokerRequest {
    #[says("send {value}")]
    Produce { value: Arc<str>, sequence: Option<ProducerSequence>, acks: Acks },
    /// Reads the first record at or after `offset` that consumers may see, skipping transaction markers and aborted records. If
    /// `waits` is set, this is a long poll, which waits for such a record.
    #[says("poll offset {offset}")]
    #[routine(*waits)]
    Poll { offset: u64, waits: bool },
    /// Asks to join the next generation of the consumer group.
    #[says("JoinGroup")]
    JoinGroup,
    #[says("Heartbeat")]
    #[routine]
    ConsumerHeartbeat { generation: u64 },
    #[says("commit {offset} (p{partition})")]
    OffsetCommit { generation: u64, partition: u16, offset: u64 },
    #[says("begin")]
    Begin,
    #[says("{}", if *commit { "commit" } else { "abort" })]
    EndTxn { epoch: u64, commit: bool },
    /// The coordinator asks a partition's leader to append a transaction marker.
    #[says("{} marker ({})", if it.committed { "commit" } else { "abort" }, it.producer)]
    WriteTxnMarkers(TransactionMarker),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum BrokerResponse {
    #[says("ack, offset {offset}")]
    Stored { offset: u64 },
    /// A poll found the record `value` at `offset`. `by` identifies it by its producer and the ID of the request that sent it.
    #[says("{value}")]
    Found { offset: u64, value: Arc<str>, by: (ActorId, u64) },
    /// A poll found no record that consumers may read yet. A record may exist that the leader does not yet know to be committed.
    #[says("no new records")]
    #[named("nothing")]
    NoVisibleRecord,
    #[says("p{partition} does not exist{}", if *partition == COORDINATOR_PARTITION { "; set transactions above 0" } else { "" })]
    NoSuch { partition: u16 },
    #[says("{}", leader.map_or_else(|| "no leader".to_owned(), |leader| format!("redirect to {leader}")))]
    NotLeader { leader: Option<ActorId> },
    #[says("too few replicas")]
    #[named("too-few")]
    NotEnoughReplicas,
    #[says("out of order")]
    #[named("out-of-order")]
    OutOfOrderSequence,
    /// The response to JoinGroup: the consumer is now a member of the group's `generation`. `share` lists its assigned
    /// partitions, each with the offset at which to resume.
    #[says("{}", format_assignment(share))]
    Joined { generation: u64, share: Arc<[(u16, u64)]> },
    /// A heartbeat or long poll succeeded, with nothing new to report.
    #[says("ok")]
    #[routine]
    #[named("fine")]
    NoChanges,
    #[says("ok")]
    #[named("committed")]
    OffsetCommitted,
    #[says("rejoin group")]
    Over { generation: u64 },
    #[says("begun, epoch {epoch}")]
    Begun { epoch: u64 },
    /// The markers of the producer's previous transaction have not yet reached every partition.
    #[says("retry later")]
    #[named("not-yet")]
    TransactionPending,
    #[says("{}", if *committed { "committed" } else { "aborted" })]
    Ended { committed: bool },
    #[says("marker written")]
    Marked { partition: u16, marker: TransactionMarker },
}

impl BrokerRequest {
    /// Returns the text that the cluster diagram shows for this request. `label` names the client's call instead, as in
    /// `send milk`.
    fn short_label(&self) -> String {
        match self {
            Self::Produce { value, .. } => format!("Produce {value}"),
            Self::OffsetCommit { partition, offset, .. } => format!("OffsetCommit {offset} (p{partition})"),
            Self::EndTxn { .. } => format!("EndTxn {}", self.label()),
            _ => self.label(),
        }
    }

    /// Describes the request in full, for the inspector.
    fn describe(&self, partition: u16) -> String {
        match self {
            Self::Produce { value, .. } => format!("append {value} to partition p{partition}"),
            Self::Poll { offset, .. } => format!("read partition p{partition} from offset {offset}"),
            Self::JoinGroup => "join the consumer group".to_owned(),
            Self::ConsumerHeartbeat { generation } => {
                format!("consumer heartbeat in generation {generation}")
            }
            Self::OffsetCommit { partition: of, offset, .. } => {
                format!("commit offset {offset} for partition p{of}")
            }
            Self::Begin | Self::EndTxn { .. } => format!("{} the transaction", self.label()),
            Self::WriteTxnMarkers(TransactionMarker { committed, producer, .. }) => {
                let kind = if *committed { "a commit" } else { "an abort" };
                format!("write {kind} marker for {producer}'s transaction to partition p{partition}")
            }
        }
    }
}

impl BrokerResponse {
    /// Returns the text that the cluster diagram shows for this response.
    fn short_label(&self) -> String {
        match self {
            Self::Joined { share, .. } if !share.is_empty() => {
                let partitions = share.iter().map(|(partition, _)| format!("p{partition}"));
                format!("assigned {}", join_with(partitions, " "))
            }
            _ => self.label(),
        }
    }

    /// Describes the response in full, for the inspector.
    fn describe(&self) -> String {
        match self {
            Self::Stored { offset } => format!("the record is stored at offset {offset}"),
            Self::Found { offset, value, .. } => format!("offset {offset} holds {value}"),
            Self::NotEnoughReplicas => "too few replicas are in sync".to_owned(),
            Self::Joined { generation, share } => {
                let assigned = join_as_prose_list(format_assignment(share).split(", "));
                format!("the consumer is assigned {assigned} in generation {generation}")
            }
            Self::OffsetCommitted => "the offset is committed".to_owned(),
            Self::Over { generation } => {
                format!("generation {generation} has ended, so the consumer must rejoin the group")
            }
            Self::Begun { epoch } => format!("the transaction has begun with producer epoch {epoch}"),
            Self::TransactionPending => {
                "the producer's previous transaction is still being completed".to_owned()
            }
            Self::Ended { .. } => format!("the transaction is {}", self.label()),
            _ => self.short_label(),
        }
    }

    /// Returns true if this response tells its receiver that a write is stored.
    pub fn confirms_write(&self) -> bool {
        use BrokerResponse::*;
        matches!(
            self,
            Stored { .. } | Joined { .. } | OffsetCommitted | Begun { .. } | Ended { .. } | Marked { .. }
        )
    }

    /// Builds the response to a poll that found `record` at `offset`.
    pub fn from_polled_record((offset, record): (u64, &Record)) -> Self {
        Self::Found { offset, value: record.display_text(), by: record.by }
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.short_label())]
    #[detail("request {}: {}", strip_incarnation_bits(*number), ask.describe(*partition))]
    #[asks]
    #[routine(ask.routine())]
    Request { number: u64, partition: u16, ask: BrokerRequest },
    #[says("{}", answer.short_label())]
    #[detail("response to request {}: {}", strip_incarnation_bits(*number), answer.describe())]
    #[routine(answer.routine())]
    Reply { number: u64, answer: BrokerResponse },
    /// A follower requests the records from offset `end`, and thereby confirms that all earlier ones are on its disk. `last` is
    /// the epoch of its last record, which the leader uses to detect divergence. It also sends the leader `epoch` that it knows,
    /// the fetch's ID (`number`), its incarnation (`life`) and its high `watermark`.
    #[says("Fetch {end}")]
    #[detail(
        "fetch {} in epoch {epoch}, for partition p{partition} from offset {end}{}",
        strip_incarnation_bits(*number), describe_last_epoch(*last)
    )]
    #[asks]
    #[routine]
    Fetch { partition: u16, epoch: u64, number: u64, life: u32, end: u64, last: Option<u64>, watermark: u64 },
    #[says("{}", if *partition == COORDINATOR_PARTITION && !records.is_empty() { "coordinator state".to_owned() } else { summarize_records(records) })]
    #[detail(
        "response to fetch {} for partition p{partition}, with {} and high watermark {watermark}",
        strip_incarnation_bits(*number), describe_records(records, *partition)
    )]
    #[routine(records.is_empty() || *partition == COORDINATOR_PARTITION)]
    #[bytes(60 + 40 * records.len() as u32)]
    FetchResponse { partition: u16, epoch: u64, number: u64, records: Arc<[Record]>, watermark: u64 },
    /// The leader's response to fetch `number` when the follower's log has diverged from its own. In the leader's log, the
    /// records of epoch `last` and earlier end at offset `end`. `epoch` is the current leader epoch.
    #[says("truncate to {end}")]
    #[detail(
        "response to fetch {} for partition p{partition}: the logs diverge, and the leader's epoch {last} \
         ends at offset {end}",
        strip_incarnation_bits(*number)
    )]
    DivergingEpoch { partition: u16, epoch: u64, number: u64, last: u64, end: u64 },
    /// A broker's heartbeat, with its incarnation (`life`) and the version of its metadata.
    #[says("BrokerHeartbeat")]
    #[detail("broker heartbeat (incarnation {life}, metadata version {version})")]
    #[asks]
    #[routine]
    BrokerHeartbeat { life: u32, version: u64 },
    /// A leader asks the controller to make `in_sync` the partition's in-sync replicas (ISR), giving each member's incarnation
    /// number. `version` is the version of the partition's metadata on which the proposal is based.
    #[says("AlterPartition {}", join_node_ids(in_sync.keys()))]
    #[detail("asks to set the in-sync replicas of partition p{partition} to {}, based on version {version}", sim::kit::join_as_prose_list(in_sync.keys()))]
    #[asks]
    AlterPartition { partition: u16, version: u64, in_sync: Arc<SortedMap<ActorId, u32>> },
    #[says("metadata v{}", it.version)]
    #[detail("metadata version {}: {}", it.version, describe_metadata(it))]
    Metadata(Arc<ClusterMetadata>),
}

fn describe_last_epoch(epoch: Option<u64>) -> String {
    epoch.map_or_else(String::new, |epoch| format!("; the follower's last record is from epoch {epoch}"))
}

fn summarize_records(records: &[Record]) -> String {
    match records {
        [] => "no new records".to_owned(),
        [one] => one.display_text().to_string(),
        [first, ..] => format!("{} and {} more", first.display_text(), records.len() - 1),
    }
}

pub(super) fn format_assignment(assignment: &[(u16, u64)]) -> String {
    let partitions =
        assignment.iter().map(|(partition, offset)| format!("p{partition} from offset {offset}"));
    join_or_fallback(partitions, ", ", "no partitions")
}

fn describe_metadata(metadata: &ClusterMetadata) -> String {
    let partitions = metadata.partitions.iter().map(|(number, it)| {
        let (epoch, in_sync) = (it.epoch, pluralize(it.in_sync.len() as u64, "in-sync replica"));
        let leader = it.leader.map_or_else(|| "no leader".to_owned(), |leader| format!("leader {leader}"));
        format!("p{number} has {leader} in epoch {epoch} and {in_sync} ({})", join_node_ids(&it.in_sync))
    });
    join_with(partitions, "; ")
}

fn describe_records(records: &[Record], partition: u16) -> String {
    let count = |noun| pluralize(records.len() as u64, noun);
    match records {
        [] => summarize_records(records),
        _ if partition == COORDINATOR_PARTITION => format!("{} to the coordinator's state", count("update")),
        _ => format!("{} ({})", count("record"), summarize_records(records)),
    }
}
