//! Facts that devices and users report. They feed monitors, measures and lesson conditions.

use super::Change;
use sim::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, sim::Fact)]
pub enum Fact {
    /// A device made a local change. `has` is the number of changes that it has now applied.
    #[says("{me} {}", change.edit.describe_action())]
    #[values(change.id.device(), change.id.number, change.edit.to_trace_text(), has)]
    #[named("applied")]
    Makes { change: Arc<Change>, has: u64 },
    #[says("{me} applies {}'s change “{}”", change.id.device(), change.edit.label())]
    #[values(change.id.device(), change.id.number, change.edit.to_trace_text(), has)]
    #[named("applied")]
    Takes { change: Arc<Change>, has: u64 },
    /// A device buffered a change whose causal dependencies have not arrived.
    #[says("{me} buffers a change from {} until the changes that it depends on arrive", change.id.device())]
    #[values(change.id.device(), change.id.number)]
    Buffered { change: Arc<Change> },
    #[says("{}", describe_snapshot_merge(me, *from, *replaced))]
    #[values(from, if *replaced { 1u64 } else { 0 })]
    #[matters]
    Copied { from: ActorId, replaced: bool },
    /// A device garbage-collected `count` tombstones. `early` is true if it did so only because of their age, without waiting for
    /// every device to confirm the deletions.
    #[says("{}", describe_tombstone_gc(me, *count, *early))]
    #[values(count)]
    Collected { count: u64, early: bool },
    #[says("{me} recognises request {number} as a duplicate")]
    DuplicateDetected { number: u64 },

    #[says("{me} sends the request “{text}” to {node}")]
    RequestSent { text: Arc<str>, node: ActorId },
    #[says("{me} resends the request “{text}” to {node}")]
    Retried { text: Arc<str>, node: ActorId },
    #[says("{me} receives {} from {node} in response to “{}”", quote_client_result(answer), text)]
    #[matters]
    ResponseReceived { text: Arc<str>, answer: Arc<str>, node: ActorId },
    #[says("{me} gives up on the request “{text}” without learning its outcome")]
    #[matters]
    GaveUp { text: Arc<str> },
}

fn describe_snapshot_merge(me: ActorId, from: ActorId, replaces_own_copy: bool) -> String {
    let verb = if replaces_own_copy { "replaces" } else { "merges" };
    format!("{me} {verb} its copy of the document with {from}'s copy")
}

fn describe_tombstone_gc(me: ActorId, count: u64, by_age_alone: bool) -> String {
    let reason = if by_age_alone { "based on age alone" } else { "that every device has received" };
    format!("{me} garbage-collects {} {reason}", pluralize(count, "tombstone"))
}
