//! The data that a timeline draws: lanes, state bands, message arrows, operation intervals and command marks. It can come
//! from a run, an imported history or external logs, and does not depend on its source.

use crate::collections::paged_vec::{List, PagedVec, list};
use crate::command::Command;
use crate::environment::sites::Sites;
use crate::ids::{ActorId, EventId, MessageId, OperationId, narrow_id_to_u32, widen_id_to_u64};
use crate::names::DisplayNames;
use crate::time::Time;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use std::fmt;
use std::sync::Arc;

/// A dynamically typed value, such as an argument or result of a client operation, or a field of an event that a protocol
/// reports.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Value {
    /// An absent key or an unknown result.
    Nil,
    /// A number.
    Int(i64),
    /// A string.
    Text(Arc<str>),
    /// A node or client.
    Actor(ActorId),
    /// A list.
    List(Arc<[Value]>),
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Value::Text(text.into())
    }
}

impl From<u64> for Value {
    fn from(n: u64) -> Self {
        Value::Int(i64::try_from(n).unwrap_or(i64::MAX))
    }
}

impl From<ActorId> for Value {
    fn from(id: ActorId) -> Self {
        Value::Actor(id)
    }
}

/// Converts a type into a [`Value`], so that it can be a field of a [`Fact`](crate::protocol::Fact) (an event that a protocol
/// reports).
pub trait ToValue {
    /// Converts `self` into a [`Value`].
    fn to_value(&self) -> Value;
}

macro_rules! whole_numbers {
    ($($kind:ty),*) => {$(
        impl ToValue for $kind {
            fn to_value(&self) -> Value {
                Value::Int(i64::try_from(*self).unwrap_or(i64::MAX))
            }
        }
    )*};
}

whole_numbers!(u8, u16, u32, u64, i32, i64);

macro_rules! texts {
    ($($kind:ty),*) => {$(
        impl ToValue for $kind {
            fn to_value(&self) -> Value {
                Value::from(&self[..])
            }
        }
    )*};
}

texts!(String, str);

impl ToValue for Arc<str> {
    fn to_value(&self) -> Value {
        Value::Text(Arc::clone(self))
    }
}

impl ToValue for ActorId {
    fn to_value(&self) -> Value {
        Value::Actor(*self)
    }
}

impl ToValue for Value {
    fn to_value(&self) -> Value {
        self.clone()
    }
}

impl<T: ToValue> ToValue for [T] {
    fn to_value(&self) -> Value {
        Value::List(self.iter().map(ToValue::to_value).collect())
    }
}

impl<T: ToValue> ToValue for Option<T> {
    fn to_value(&self) -> Value {
        self.as_ref().map_or(Value::Nil, ToValue::to_value)
    }
}

impl<T: ToValue + ?Sized> ToValue for &T {
    fn to_value(&self) -> Value {
        (**self).to_value()
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nothing"),
            Value::Int(n) => write!(f, "{n}"),
            Value::Text(text) => f.write_str(text),
            Value::Actor(id) => write!(f, "{id}"),
            Value::List(items) => {
                f.write_str("[")?;
                for (i, item) in items.iter().enumerate() {
                    if i > 0 {
                        f.write_str(" ")?;
                    }
                    write!(f, "{item}")?;
                }
                f.write_str("]")
            }
        }
    }
}

/// The drawing style for a role. Each protocol names its own roles and maps them to these few categories, so that, for example, a
/// primary is drawn like a leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RoleCategory {
    /// A leader, coordinator or primary, drawn with a crown and a thick ring.
    Leader,
    /// A candidate, or another transitional role.
    Candidate,
    /// A follower or another ordinary replica.
    Follower,
    /// A non-voting member.
    Learner,
    /// A client.
    Client,
}

/// An actor's role in the protocol, such as leader of term 3.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Role {
    /// The visual category that determines how the role is drawn.
    pub rank: RoleCategory,
    /// The role's name, such as `leader`.
    pub label: &'static str,
    /// The term, view or epoch in which the actor has this role.
    pub version: u64,
}

/// The timeline row of one node, client or process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineLane {
    /// The actor that the lane shows.
    pub actor: ActorId,
    /// The lane's label.
    pub name: Arc<str>,
    /// The actor's successive states. Each lasts until the next begins.
    pub bands: Vec<ActorStatePeriod>,
}

/// A period on the timeline in which an actor stays in one [`TimelineActorState`], such as down, paused or running as leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActorStatePeriod {
    /// When the period starts.
    pub from: Time,
    /// The event that started the period.
    pub event: EventId,
    /// The actor's state during the period.
    pub state: TimelineActorState,
}

/// An actor's state on the timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimelineActorState {
    /// The actor is running in this role.
    Role(Role),
    /// The actor is running, but has not reported a role yet.
    Up,
    /// Down, drawn as a gap in the lane.
    Down,
    /// The actor is frozen until it is resumed.
    Paused,
}

/// The outcome of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum MessageOutcome {
    /// Still in flight.
    #[serde(rename = "Flying")]
    InFlight,
    /// Delivered in the event [`MessageArrow::end_event`].
    Delivered,
    /// Lost at random on the link.
    LostOnLink,
    /// Blocked by a network partition.
    #[serde(rename = "Cut")]
    LostToPartition,
    /// Dropped by a command.
    #[serde(rename = "Dropped")]
    DroppedByCommand,
    /// The receiver was down.
    ReceiverDown,
    /// The receiver's queue was full.
    QueueFull,
    /// The message was never sent. It was waiting for a disk sync (fsync), and the sender crashed before that completed.
    NeverSent,
}

impl MessageOutcome {
    /// Whether the message was lost, for any reason.
    pub fn is_lost(self) -> bool {
        !matches!(self, MessageOutcome::InFlight | MessageOutcome::Delivered)
    }

    /// Describes the outcome for the user.
    pub fn description(self) -> &'static str {
        match self {
            MessageOutcome::InFlight => "in flight",
            MessageOutcome::Delivered => "delivered",
            MessageOutcome::LostOnLink => "lost by the network",
            MessageOutcome::LostToPartition => "blocked by a partition",
            MessageOutcome::DroppedByCommand => "dropped by fault injection",
            MessageOutcome::ReceiverDown => "the receiver was down",
            MessageOutcome::QueueFull => "the receiver's queue was full",
            MessageOutcome::NeverSent => "never sent, because the sender crashed first",
        }
    }
}

/// A message on the timeline. Its [`MessageId`] is its index in [`TimelineData::arrows`], which is sorted by `sent`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageArrow {
    /// When the message was sent.
    pub sent: Time,
    /// When the message was delivered or lost, or [`Time::MAX`] while it is in flight.
    pub ended: Time,
    /// The event that sent it.
    pub sent_by: EventId,
    /// The event in which the message was delivered or lost. It is a placeholder while the message is in flight.
    pub end_event: EventId,
    /// The actor that sent the message.
    pub from: ActorId,
    /// The actor that the message is addressed to.
    pub to: ActorId,
    /// The message's type, as an index into [`TimelineData::kinds`].
    pub kind: u16,
    /// Whether the message is still in flight, was delivered, or was lost and why.
    pub end: MessageOutcome,
    /// Whether it is a request rather than a response.
    pub is_request: bool,
    /// Whether it is background traffic such as a heartbeat, which is drawn fainter.
    pub routine: bool,
    /// The category of the sender's role when it sent the message, such as leader or follower. It determines the arrow's colour.
    pub rank: RoleCategory,
}

/// The compact, 32-byte form in which a [`MessageArrow`] is stored. Two fit in a cache line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PackedMessageArrow {
    sent_at: Time,
    ended_at: Time,
    send_event: u32,
    end_event: u32,
    from: ActorId,
    to: ActorId,
    message_kind_index: u16,
    /// Four fields of [`MessageArrow`] in one byte. From the lowest bit: 3 bits for the outcome (`end`), 3 for the sender's role
    /// category (`rank`), 1 for whether it is a request (`asks`) and 1 for whether it is background traffic (`routine`).
    bit_packed_fields: u8,
}

const MESSAGE_OUTCOMES_BY_DISCRIMINANT: [MessageOutcome; 8] = [
    MessageOutcome::InFlight,
    MessageOutcome::Delivered,
    MessageOutcome::LostOnLink,
    MessageOutcome::LostToPartition,
    MessageOutcome::DroppedByCommand,
    MessageOutcome::ReceiverDown,
    MessageOutcome::QueueFull,
    MessageOutcome::NeverSent,
];
const ROLE_CATEGORIES_BY_DISCRIMINANT: [RoleCategory; 5] = [
    RoleCategory::Leader,
    RoleCategory::Candidate,
    RoleCategory::Follower,
    RoleCategory::Learner,
    RoleCategory::Client,
];

impl From<MessageArrow> for PackedMessageArrow {
    #[inline]
    fn from(arrow: MessageArrow) -> Self {
        let asks = u8::from(arrow.is_request) << 6 | u8::from(arrow.routine) << 7;
        Self {
            sent_at: arrow.sent,
            ended_at: arrow.ended,
            send_event: narrow_id_to_u32(arrow.sent_by.0),
            end_event: narrow_id_to_u32(arrow.end_event.0),
            from: arrow.from,
            to: arrow.to,
            message_kind_index: arrow.kind,
            bit_packed_fields: arrow.end as u8 | (arrow.rank as u8) << 3 | asks,
        }
    }
}

impl From<PackedMessageArrow> for MessageArrow {
    #[inline]
    fn from(packed: PackedMessageArrow) -> Self {
        let flags = usize::from(packed.bit_packed_fields);
        Self {
            sent: packed.sent_at,
            ended: packed.ended_at,
            sent_by: EventId(widen_id_to_u64(packed.send_event)),
            end_event: EventId(widen_id_to_u64(packed.end_event)),
            from: packed.from,
            to: packed.to,
            kind: packed.message_kind_index,
            end: MESSAGE_OUTCOMES_BY_DISCRIMINANT[flags & 7],
            is_request: flags & 1 << 6 != 0,
            routine: flags & 1 << 7 != 0,
            rank: ROLE_CATEGORIES_BY_DISCRIMINANT
                .get(flags >> 3 & 7)
                .copied()
                .unwrap_or(RoleCategory::Follower),
        }
    }
}

/// The timeline's message arrows, indexed by [`MessageId`]. They are stored in a compact form and returned by value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageArrows {
    packed_arrows: PagedVec<PackedMessageArrow>,
    /// The index of the first arrow of each kind.
    first_arrow_by_message_kind: Vec<u32>,
}

list!(MessageArrows, MessageArrow);

impl List for MessageArrows {
    type Item<'a> = MessageArrow;

    fn count(&self) -> usize {
        self.packed_arrows.len()
    }

    #[inline]
    fn at(&self, index: usize) -> MessageArrow {
        self.packed_arrows.at(index).into()
    }
}

impl MessageArrows {
    /// Appends an arrow.
    #[inline(always)]
    pub fn push(&mut self, arrow: MessageArrow) {
        if usize::from(arrow.kind) >= self.first_arrow_by_message_kind.len() {
            self.register_message_kind(arrow.kind);
        }
        self.packed_arrows.push(arrow.into());
    }

    #[cold]
    fn register_message_kind(&mut self, kind: u16) {
        self.first_arrow_by_message_kind.resize(usize::from(kind) + 1, self.packed_arrows.len() as u32);
    }

    /// Records a message's outcome. Returns the time it was sent, or `None` if there is no such arrow.
    #[inline]
    pub(crate) fn record_outcome(
        &mut self,
        id: MessageId,
        outcome: MessageOutcome,
        at: Time,
        event: EventId,
    ) -> Option<Time> {
        let arrow = self.packed_arrows.get_mut(usize::try_from(id.0).ok()?)?;
        (arrow.ended_at, arrow.end_event) = (at, narrow_id_to_u32(event.0));
        arrow.bit_packed_fields = arrow.bit_packed_fields & !7 | outcome as u8;
        Some(arrow.sent_at)
    }

    /// Keeps the first `len` arrows and discards the rest.
    pub fn truncate(&mut self, len: usize) {
        self.packed_arrows.truncate(len);
        let kinds = self.first_arrow_by_message_kind.partition_point(|first| (*first as usize) < len);
        self.first_arrow_by_message_kind.truncate(kinds);
    }

    pub(crate) fn size_bytes(&self) -> u64 {
        self.packed_arrows.size_bytes()
    }
}

impl FromIterator<MessageArrow> for MessageArrows {
    fn from_iter<I: IntoIterator<Item = MessageArrow>>(arrows: I) -> Self {
        let mut all = Self::default();
        arrows.into_iter().for_each(|arrow| all.push(arrow));
        all
    }
}

/// An operation's outcome, as seen by its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OperationOutcome {
    /// No response yet.
    #[serde(rename = "Open")]
    Pending,
    /// The operation succeeded.
    Ok,
    /// The operation definitely took no effect. A failed compare-and-set still returns the value it read.
    Failed,
    /// The client gave up. The operation may have taken effect, may do so later, or may never do so.
    Unknown,
}

/// A client operation: an interval on the timeline, and an entry in the history for the consistency checkers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperationRecord {
    /// The operation's ID.
    pub id: OperationId,
    /// The client that invoked the operation.
    pub client: ActorId,
    /// The process ID in the history. After an unknown outcome, a client continues as a new process.
    pub process: u64,
    /// The kind of operation: `read`, `write`, `cas`, `append`.
    pub function: &'static str,
    /// The key that the operation accesses. Empty if the data has no keys, as with a single register.
    pub key: Arc<str>,
    /// The arguments: a write's value, or the old and new values of a compare-and-set.
    pub input: SmallVec<Value, 1>,
    /// The returned values.
    pub output: SmallVec<Value, 1>,
    /// When the client invoked the operation.
    pub invoked: Time,
    /// The event in which the client invoked the operation.
    pub invoked_by: EventId,
    /// When the client got a response or gave up.
    pub completed: Option<Time>,
    /// The event in which the client got a response or gave up, or `None` while the operation is pending.
    pub completed_by: Option<EventId>,
    /// The operation's outcome so far.
    pub outcome: OperationOutcome,
    /// The node that responded, if any.
    pub answered_by: Option<ActorId>,
    /// The operation's label on the timeline, such as `write milk` or `read`.
    pub label: Arc<str>,
}

impl OperationRecord {
    /// Returns the operation's `label` followed by its result, as in `read: milk`, or the label alone if there is no successful
    /// result. A read-only transaction shows the values that it read; other transactions show no result.
    pub fn result_label(&self) -> String {
        self.result_text()
            .map_or_else(|| self.label.to_string(), |result| format!("{}: {result}", self.label))
    }

    /// The result in [`Self::result_label`], if it has one.
    pub fn result_text(&self) -> Option<String> {
        let first = self.output.first().filter(|_| self.outcome == OperationOutcome::Ok)?;
        if self.function == "txn" {
            // The last element identifies the version of an append-only list.
            let seen = |step: &Value| match step {
                Value::List(parts) if parts.first() == Some(&"r".into()) => match parts.get(2)? {
                    Value::List(items) if items.len() > 2 => items.last().map(|last| format!("[… {last}]")),
                    value => Some(value.to_string()),
                },
                _ => None,
            };
            return Some(self.output.iter().map(seen).collect::<Option<Vec<_>>>()?.join(", "));
        }
        Some(match first {
            // A list encoded as words that each follow a space.
            Value::Text(text) if text.starts_with(' ') => text.trim_start().replace(' ', ", "),
            value => value.to_string(),
        })
    }
}

/// A command that ran, drawn as a flag on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutedCommand {
    /// When the command ran.
    pub at: Time,
    /// The event in which the command ran.
    pub event: EventId,
    /// `None` for a fault in an imported history, which may have any name.
    pub command: Option<Command>,
    /// The command's first word, such as `partition`, which labels its flag.
    pub word: Arc<str>,
    /// The whole command.
    pub text: Arc<str>,
    /// Whether the command had no effect.
    pub nothing_to_do: bool,
    /// Why the command had no effect, such as `n1 was running`. Empty if it had an effect.
    pub why: Arc<str>,
    /// Whether the command came from random fault injection ("chaos") rather than from the user.
    pub by_chaos: bool,
}

impl ExecutedCommand {
    /// A command of the user's that had an effect.
    pub fn new(at: Time, event: EventId, command: Command) -> Self {
        Self {
            at,
            event,
            word: command.keyword().into(),
            text: command.to_string().into(),
            command: Some(command),
            nothing_to_do: false,
            why: Arc::default(),
            by_chaos: false,
        }
    }

    /// Describes the command as a clause, such as "n2 crashes".
    pub fn describe(&self, names: DisplayNames) -> String {
        self.command.as_ref().map_or_else(|| self.text.to_string(), |command| names.describe_command(command))
    }

    /// Whether the command makes a client send a request, as `put c1 list=milk` does. The timeline already shows such a command
    /// as an operation in that client's row.
    pub fn is_client_request(&self) -> bool {
        matches!(&self.command, Some(Command::LabCommand { who, .. }) if who.actor().is_some_and(ActorId::is_client))
    }
}

/// Everything that a timeline draws.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimelineData {
    /// The lanes, from top to bottom.
    pub lanes: Vec<TimelineLane>,
    /// One arrow for each message, sorted by the time at which it was sent.
    pub arrows: MessageArrows,
    /// The longest time from sending to delivery or loss of any message so far, in nanoseconds. It limits how far back a search
    /// for the arrows in a time window must look.
    pub longest_flight: u64,
    /// The message kinds, in order of first use.
    pub kinds: Vec<&'static str>,
    /// Operations in the order they were invoked.
    pub operations: Vec<OperationRecord>,
    /// The commands that ran, in order.
    pub marks: Vec<ExecutedCommand>,
    /// The sites (regions or data centres) and their members at the start of the run.
    pub sites: Sites,
    /// The moments at which the cluster became free of faults without a `heal` command, as (event, time). This happens when the
    /// last fault expires or is repaired individually.
    pub whole: Vec<(EventId, Time)>,
    /// The virtual time up to which the timeline has been recorded.
    pub end: Time,
}

impl TimelineData {
    /// Returns an actor's lane (its row on the timeline), or `None` if the timeline has no such actor.
    pub fn lane(&self, actor: ActorId) -> Option<&TimelineLane> {
        self.lanes.iter().find(|lane| lane.actor == actor)
    }

    /// Returns the period in an actor's lane that includes time `at`, or `None` if the actor has no lane or no recorded state by
    /// then.
    pub fn state_period_at(&self, actor: ActorId, at: Time) -> Option<&ActorStatePeriod> {
        let bands = &self.lane(actor)?.bands;
        bands[..bands.partition_point(|band| band.from <= at)].last()
    }

    /// Returns the timeline arrow for the message with this ID.
    pub fn arrow(&self, id: MessageId) -> Option<MessageArrow> {
        self.arrows.get(usize::try_from(id.0).ok()?)
    }

    /// Returns an index range that includes every arrow overlapping the period from `from` to `to`, and possibly others.
    pub fn arrow_indices_between(&self, from: Time, to: Time) -> std::ops::Range<usize> {
        let earliest = Time(from.0.saturating_sub(self.longest_flight));
        let low = self.arrows.partition_point(|arrow| arrow.sent < earliest);
        let high = self.arrows.partition_point(|arrow| arrow.sent <= to);
        low..high.max(low)
    }

    /// Rewinds the message arrows to just before `first_undone_event`, which happened at `rewind_time`. Only the first
    /// `arrow_count` arrows and their message kinds are kept. Messages that were delivered or lost in that event or a later one
    /// are in flight again.
    pub(crate) fn rewind_arrows(
        &mut self,
        arrow_count: usize,
        first_undone_event: EventId,
        rewind_time: Time,
    ) {
        self.arrows.truncate(arrow_count);
        self.kinds.truncate(self.arrows.first_arrow_by_message_kind.len());
        let first_undone_event = narrow_id_to_u32(first_undone_event.0);
        for index in self.arrow_indices_between(rewind_time, Time::MAX) {
            let Some(arrow) = self.arrows.packed_arrows.get_mut(index) else { break };
            if arrow.bit_packed_fields & 7 != MessageOutcome::InFlight as u8
                && arrow.end_event >= first_undone_event
            {
                (arrow.ended_at, arrow.end_event) = (Time::MAX, u32::MAX);
                arrow.bit_packed_fields &= !7;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_transaction_label_shows_its_reads() {
        let step = |parts: &[Value]| Value::List(parts.into());
        let read = |items: &[&str]| {
            let items = items.iter().map(|item| Value::from(*item)).collect();
            step(&["r".into(), "x".into(), Value::List(items)])
        };
        let mut operation = OperationRecord {
            id: OperationId(0),
            client: ActorId::client(1),
            process: 0,
            function: "txn",
            key: "".into(),
            input: SmallVec::new(),
            output: [read(&["a"]), read(&["a", "b", "c"])].into_iter().collect(),
            invoked: Time::ZERO,
            invoked_by: EventId(0),
            completed: None,
            completed_by: None,
            outcome: OperationOutcome::Ok,
            answered_by: None,
            label: "x and y".into(),
        };
        assert_eq!(operation.result_label(), "x and y: [a], [… c]");
        operation.output.push(step(&["append".into(), "x".into(), "d".into()]));
        assert_eq!(operation.result_label(), "x and y");
    }

    #[test]
    fn arrows_come_back_as_they_were_put_in() {
        assert_eq!(size_of::<PackedMessageArrow>(), 32);
        let mut all = Vec::new();
        for (at, end) in (0u64..).zip(MESSAGE_OUTCOMES_BY_DISCRIMINANT) {
            for (kind, rank) in (0u16..).zip(ROLE_CATEGORIES_BY_DISCRIMINANT) {
                all.push(MessageArrow {
                    sent: Time(at),
                    ended: if end == MessageOutcome::InFlight { Time::MAX } else { Time(at + 5) },
                    sent_by: EventId(at),
                    end_event: if end == MessageOutcome::InFlight {
                        EventId(u64::MAX)
                    } else {
                        EventId(at + 1)
                    },
                    from: ActorId::client(7),
                    to: ActorId::node(kind + 1),
                    kind,
                    end,
                    is_request: at % 2 == 0,
                    routine: kind % 2 == 0,
                    rank,
                });
            }
        }
        let arrows: MessageArrows = all.iter().copied().collect();
        assert!(arrows.iter().eq(all.iter().copied()));
        let kinds = vec!["a", "b", "c", "d", "e"];
        let mut story = TimelineData { arrows, kinds, ..TimelineData::default() };
        story.arrows.record_outcome(MessageId(0), MessageOutcome::Delivered, Time(9), EventId(3));
        story.longest_flight = 9;
        story.rewind_arrows(13, EventId(3), Time(7));
        assert_eq!((story.arrows.len(), story.kinds.len()), (13, 5));
        assert_eq!(story.arrow(MessageId(0)), Some(all[0]), "it flies again");
        assert_eq!(story.arrow(MessageId(9)), Some(all[9]), "it had ended before");
        assert_eq!(story.arrow(MessageId(12)).unwrap().end, MessageOutcome::InFlight, "it ended as event 3");
        story.rewind_arrows(2, EventId(0), Time(0));
        assert_eq!(story.kinds, ["a", "b"]);
    }
}
