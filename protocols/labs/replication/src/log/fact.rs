//! Facts that brokers, the controller and clients report. They feed monitors, timeline bands, measures and lesson conditions.

use sim::prelude::*;

pub(super) const CONTROLLER_ROLE: Role = Role::new(RoleCategory::Learner, "controller", 0);
pub(super) const CONSUMER_ROLE: Role = Role::new(RoleCategory::Learner, "consumer", 0);

/// A record's identity and its place in the log, as a client learned them from a produce acknowledgement or a poll result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct ObservedRecord {
    pub partition: u16,
    /// The offset that the poll asked for. It is below `offset` if the broker skipped entries that consumers do not see, such as
    /// aborted records. For a produce acknowledgement, it equals `offset`.
    pub poll_start_offset: u64,
    pub offset: u64,
    /// The producer of the record, and the ID of the request that sent it.
    pub producer_and_request: (ActorId, u64),
    /// True if the response acknowledges the record, and false if it is a poll result.
    pub is_produce_ack: bool,
}

/// Identifies a record that a client is sending. `request_id` is the ID of the send request, and `transaction` is the ID of the
/// request that began the record's transaction, if it is in one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct SentRecord {
    pub request_id: u64,
    pub transaction: Option<u64>,
}

/// An event that an actor in the Kafka lab reports, for monitors, timelines and lessons to use. Where a variant has a `role`
/// field, it is the broker's displayed role across all partitions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    #[says("{me} is the controller, which elects partition leaders")]
    #[role(CONTROLLER_ROLE)]
    #[minor]
    ControllerStarted,
    #[says("{me} is a consumer in the consumer group")]
    #[role(CONSUMER_ROLE)]
    #[minor]
    ConsumerStarted,
    #[says("{me} becomes the leader of partition p{partition} in epoch {epoch}, with {} and high watermark {watermark}", pluralize(*end, "record"))]
    #[values(partition, epoch, end, watermark)]
    #[role(*role)]
    Leads { partition: u16, epoch: u64, end: u64, watermark: u64, role: Role },
    #[says("{me} follows {leader}, the leader of partition p{partition} in epoch {epoch}")]
    #[values(partition, epoch, leader)]
    #[role(*role)]
    Follows { partition: u16, epoch: u64, leader: ActorId, role: Role },
    #[says("{me} learns that partition p{partition} has no leader")]
    #[values(partition, epoch)]
    #[role(*role)]
    Idle { partition: u16, epoch: u64, role: Role },
    /// A leader appended a record.
    #[says("{me} appends {} at offset {offset} of partition p{partition}", describe_record(value, *partition))]
    Appended { value: Arc<str>, offset: u64, partition: u16 },
    #[says("{me} replicates partition p{partition} up to log end offset {end}")]
    Replicated { partition: u16, end: u64 },
    #[says("{me} advances its high watermark for partition p{partition} to {offset}")]
    Watermark { partition: u16, offset: u64 },
    #[says("{me} truncates partition p{partition} to offset {end}, discarding {}", pluralize(*lost, "record"))]
    #[matters]
    Truncated { partition: u16, end: u64, lost: u64 },
    /// A leader recognised a retried record and did not append it again.
    #[says("{me} recognises {client}'s record {value} as a duplicate of the record at offset {offset}")]
    DuplicateDetected { client: ActorId, value: Arc<str>, offset: u64 },
    #[says("{me} rejects a record, because it has {} and needs {needed}", pluralize(*in_sync, "in-sync replica"))]
    NotEnoughReplicas { in_sync: u64, needed: u64 },
    #[says("{leader} is elected leader of partition p{partition} in epoch {epoch}{}", if *clean { "" } else { ", although it was not in sync (an unclean election)" })]
    #[values(partition, leader, epoch)]
    #[matters]
    Elected { partition: u16, leader: ActorId, epoch: u64, clean: bool },
    #[says("partition p{partition} has no leader, because none of its in-sync replicas is available")]
    #[matters]
    Leaderless { partition: u16 },
    #[says("{me} sets the in-sync replicas of partition p{partition} to {}", join_as_prose_list(in_sync.iter()))]
    #[values(partition, in_sync.len() as u64, join_node_ids(&**in_sync), (*partition == 1).then_some(in_sync.len() as u64))]
    #[matters]
    InSync { partition: u16, in_sync: Arc<SortedSet<ActorId>> },
    #[says("{me} fences broker {node} and treats it as failed")]
    #[matters]
    Fenced { node: ActorId },
    #[says("{me} receives a heartbeat from broker {node} and unfences it")]
    Registered { node: ActorId },
    #[says("{me} sends the request “{text}” to {node}")]
    #[values(text, node)]
    RequestSent {
        text: Arc<str>,
        node: ActorId,
        /// The IDs that identify the record being produced, or `None` if the request does not send a record.
        sends: Option<SentRecord>,
    },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{node} rejects {me}'s request “{text}” with the error “{}”", answer)]
    Refused { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("{me} {}", describe_response(text, answer, *node, learned.as_ref()))]
    #[values(text, answer, node)]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId, learned: Option<ObservedRecord> },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
    /// The coordinator completed a rebalance, which started the consumer group's generation number `generation` with these
    /// `members`.
    #[says("{me} starts generation {generation} of the consumer group with {}", if members.is_empty() { "no members".to_owned() } else { join_as_prose_list(members.iter()) })]
    #[values(generation, members.len() as u64, join_node_ids(&**members))]
    #[matters]
    Generation { generation: u64, members: Arc<SortedSet<ActorId>> },
    #[says("{me} removes consumer {node} from the group, because its session has timed out")]
    #[matters]
    SessionExpired { node: ActorId },
    #[says("{me} records consumer {node}'s commit of offset {offset} for partition p{partition}")]
    Committed { partition: u16, offset: u64, node: ActorId },
    #[says("{me} rejects an offset commit from consumer {node}, because generation {generation} has ended")]
    #[matters]
    Outdated { node: ActorId, partition: u16, generation: u64 },
    #[says(
        "{me} joins generation {generation} of the consumer group and is assigned {}",
        describe_assignment(share)
    )]
    #[matters]
    Joined { generation: u64, share: Arc<str> },
    /// A consumer finished processing the record `value` at `offset`. `from` is the offset at which the poll that found the
    /// record began, which may be lower than `offset`.
    #[says("{me} finishes processing {value}, at offset {offset} of partition p{partition}")]
    #[values(value, partition, offset)]
    Processed { value: Arc<str>, partition: u16, offset: u64, from: u64 },
    /// A producer learned from the coordinator, `node`, whether its transaction committed. `text` and `answer` are the labels of
    /// the operation and the response, and `began` is the ID of the request that began the transaction.
    #[says("{me} learns from the coordinator, {node}, that its transaction ({}) is {answer}", text.trim_start_matches("send "))]
    #[values(text, answer, node)]
    #[matters]
    Transacted { text: Arc<str>, answer: Arc<str>, node: ActorId, began: u64, committed: bool },
    /// The coordinator logged a transaction's outcome.
    #[values(producer, if *committed { "committed" } else { "aborted" })]
    #[says("{me} decides to {} {producer}'s transaction", if *committed { "commit" } else { "abort" })]
    Decided { producer: ActorId, committed: bool },
    /// The controller rejected a user's `elect` command. `reason` tells the user why it would have had no effect.
    #[says("{me} rejects the command: {reason}")]
    #[matters]
    Declined { reason: Arc<str> },
}

fn describe_record(value: &str, partition: u16) -> String {
    let is_state = partition == super::coordinator_state::COORDINATOR_PARTITION;
    if is_state { format!("the coordinator's state ({value})") } else { value.to_owned() }
}

fn describe_response(request: &str, answer: &str, node: ActorId, record: Option<&ObservedRecord>) -> String {
    match record {
        Some(ObservedRecord { is_produce_ack: true, offset, .. }) => {
            format!("receives {node}'s acknowledgement of “{request}”, stored at offset {offset}")
        }
        Some(ObservedRecord { partition, offset, .. }) => {
            format!("polls {node} and receives {answer}, at offset {offset} of partition p{partition}")
        }
        None if answer == ACKS_ZERO_RESPONSE => {
            format!("treats “{request}” as complete without waiting for {node} (acks=0)")
        }
        None => {
            format!("receives “{answer}” from {node} in response to “{request}”")
        }
    }
}

/// Converts a consumer's partition assignment from the text of [`super::message::format_assignment`] to a prose list for users.
fn describe_assignment(assignment: &str) -> String {
    join_as_prose_list(assignment.split(", "))
}

/// The response text that is recorded in the trace for a send with `acks=0`, which never gets a real response.
pub(super) const ACKS_ZERO_RESPONSE: &str = "sent";

pub(super) fn join_node_ids<'a>(nodes: impl IntoIterator<Item = &'a ActorId>) -> String {
    join_with(nodes, " ")
}
