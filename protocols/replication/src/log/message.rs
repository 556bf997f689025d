//! What travels: between clients and brokers, followers and leaders, brokers and the controller.

use super::coordinator::LOG;
use super::map::Map;
use super::records::{Record, Sequence};
use super::settings::Acks;
use super::transaction::Marker;
use serde::Serialize;
use sim::ActorId;
use sim::ordered::SortedMap;
use std::sync::Arc;

/// What a partition's leader is asked; of p0, the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Ask {
    #[says("send {value}")]
    Send { value: Arc<str>, sequence: Option<Sequence>, acks: Acks },
    /// `waits`: until there is a record.
    #[says("poll {offset}")]
    #[routine(*waits)]
    Poll { offset: u64, waits: bool },
    /// To be in the next generation of the group.
    #[says("join")]
    Join,
    #[says("alive")]
    #[routine]
    Alive { generation: u64 },
    #[says("commit p{partition} {offset}")]
    Commit { generation: u64, partition: u16, offset: u64 },
    #[says("begin")]
    Begin,
    #[says("{}", if *commit { "commit" } else { "abort" })]
    End { epoch: u64, commit: bool },
    /// From the coordinator.
    #[says("{} of {}", if it.committed { "commit" } else { "abort" }, it.producer)]
    Mark(Marker),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Message)]
pub enum Answer {
    #[says("ok, at {offset}")]
    Stored { offset: u64 },
    /// The next record that may be read, and the request that sent it.
    #[says("{value}")]
    Found { offset: u64, value: Arc<str>, by: (ActorId, u64) },
    /// There may be something that this leader does not know to be committed yet.
    #[says("nothing yet")]
    Nothing,
    #[says("there is no p{partition}{}", if *partition == LOG { ": set transactions above 0" } else { "" })]
    NoSuch { partition: u16 },
    #[says("{}", leader.map_or_else(|| "no leader".to_owned(), |leader| format!("ask {leader}")))]
    NotLeader { leader: Option<ActorId> },
    #[says("too few in sync")]
    TooFew,
    #[says("out of order")]
    OutOfOrder,
    /// Of each of the consumer's partitions, where it goes on.
    #[says("{}", shared(share))]
    Joined { generation: u64, share: Arc<[(u16, u64)]> },
    /// Nothing has changed.
    #[says("ok")]
    #[routine]
    Fine,
    #[says("ok")]
    Committed,
    #[says("generation {generation} is over")]
    Over { generation: u64 },
    #[says("in epoch {epoch}")]
    Begun { epoch: u64 },
    /// The producer's last transaction is not marked in every partition.
    #[says("not yet")]
    NotYet,
    #[says("{}", if *committed { "committed" } else { "aborted" })]
    Ended { committed: bool },
    #[says("marked")]
    Marked { partition: u16, marker: Marker },
}

impl Answer {
    /// Whether this answer from a coordinator or leader tells its receiver that a write is stored.
    pub fn confirms_write(&self) -> bool {
        matches!(
            self,
            Self::Stored { .. }
                | Self::Joined { .. }
                | Self::Committed
                | Self::Begun { .. }
                | Self::Ended { .. }
                | Self::Marked { .. }
        )
    }

    /// What a poll brings.
    pub fn found((offset, record): (u64, &Record)) -> Self {
        Self::Found { offset, value: record.text(), by: record.by }
    }
}

#[derive(Clone, Debug, Serialize, sim::Message)]
pub enum Message {
    #[named(ask.kind())]
    #[says("{}", ask.label())]
    #[detail("request {number}, to p{partition}: {}", ask.label())]
    #[asks]
    #[routine(ask.routine())]
    Request { number: u64, partition: u16, ask: Ask },
    #[says("{}", answer.label())]
    #[detail("reply to {number}: {}", answer.label())]
    #[routine(answer.routine())]
    Reply { number: u64, answer: Answer },
    /// A follower has all up to `end`, durably, and asks for more. `last` is the epoch of its last record, by which the leader
    /// compares logs; `watermark` what it knows of; `life` tells a restart.
    #[says("fetch {end}")]
    #[detail("fetch {number} of p{partition} in epoch {epoch}: from {end}, last epoch {}", told(*last))]
    #[asks]
    #[routine]
    Fetch { partition: u16, epoch: u64, number: u64, life: u32, end: u64, last: Option<u64>, watermark: u64 },
    #[says("{}", listed(records))]
    #[detail("to fetch {number} of p{partition}: {}; watermark {watermark}", listed(records))]
    #[routine(records.is_empty() || *partition == LOG)]
    #[bytes(60 + 40 * records.len() as u32)]
    Records { partition: u16, epoch: u64, number: u64, records: Arc<[Record]>, watermark: u64 },
    /// The follower's log is not the start of the leader's: here the leader's records up to that epoch end.
    #[says("cut to {end}")]
    #[detail("to fetch {number} of p{partition}: mine of epoch {last} end at {end}")]
    Differs { partition: u16, epoch: u64, number: u64, last: u64, end: u64 },
    /// A broker is there; `life` tells a restart, `version` the map that it has.
    #[says("alive")]
    #[detail("alive, start {life}, has map {version}")]
    #[asks]
    #[routine]
    Heartbeat { life: u32, version: u64 },
    /// A leader wants another in-sync set. Each member with its life.
    #[says("in sync {}", names(in_sync.keys()))]
    #[detail("p{partition} of version {version}: in sync {}", names(in_sync.keys()))]
    #[asks]
    Propose { partition: u16, version: u64, in_sync: Arc<SortedMap<ActorId, u32>> },
    #[says("map {}", it.version)]
    #[detail("map {}: {}", it.version, mapped(it))]
    Map(Arc<Map>),
}

pub(super) fn names<'a>(nodes: impl IntoIterator<Item = &'a ActorId>) -> String {
    nodes.into_iter().map(ActorId::to_string).collect::<Vec<_>>().join(" ")
}

fn told(epoch: Option<u64>) -> String {
    epoch.map_or_else(|| "not told".to_owned(), |epoch| epoch.to_string())
}

fn listed(records: &[Record]) -> String {
    match records {
        [] => "nothing new".to_owned(),
        [one] => one.text().to_string(),
        [first, ..] => format!("{} and {} more", first.text(), records.len() - 1),
    }
}

pub(super) fn shared(share: &[(u16, u64)]) -> String {
    match share {
        [] => "no partition is free".to_owned(),
        some => some
            .iter()
            .map(|(partition, offset)| format!("p{partition} from {offset}"))
            .collect::<Vec<_>>()
            .join(", "),
    }
}

fn mapped(map: &Map) -> String {
    let partitions = map.partitions.iter().map(|(number, partition)| {
        let leader = partition.leader.map_or_else(|| "nobody".to_owned(), |leader| leader.to_string());
        format!(
            "{leader} leads p{number} in epoch {}, in sync {}",
            partition.epoch,
            names(&partition.in_sync)
        )
    });
    partitions.collect::<Vec<_>>().join("; ")
}
