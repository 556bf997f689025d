//! Recognises the moments at which a fault is most likely to expose a bug, knowing nothing about the protocol.

use crate::report::RunExecution;
use sim::collections::ordered::SortedMap;
use sim::environment::random::mix_u64;
use sim::ids::ActorId;
use sim::names::{DisplayNames, NameKind};
use sim::time::{Span, Time};
use sim::trace::timeline_data::TimelineActorState;

/// An action, such as sending a heartbeat, counts as routine if the same actor last performed it less than this long ago. The
/// adversary rarely reacts to routine actions.
const RECENT_REPEAT_WINDOW: Span = Span::millis(250);

/// Something that a node or client has just done, such as becoming leader, to which the adversary may react with a fault.
#[derive(Clone, Copy, Debug)]
pub(super) struct FaultTrigger {
    /// Identifies what the actor did, such as "becomes a leader" or "sends a vote", so that the adversary can react consistently
    /// to it. The hash also covers `is_routine`, but not the actor.
    pub activity_kind_hash: u64,
    pub actor: ActorId,
    /// Whether the actor performed the same activity within [`RECENT_REPEAT_WINDOW`], as it does with heartbeats.
    pub is_routine: bool,
    pub is_role_change: bool,
    /// The index in the trace of the message, if this trigger is the sending of one.
    pub sent_message: Option<usize>,
    /// How many unsynced disk writes the actor has added in the same event.
    pub new_writes: u32,
}

/// A kind of node or client action after which the adversary may inject a fault. A specific action, such as "becomes a leader",
/// is identified by hashing its kind with the name of the role, message type or logged event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum TriggeringActivityKind {
    ChangesRole,
    RecordsTraceFact,
    SendsToNode,
    RepliesToClient,
    SendsRequest,
    StartsDiskSync,
}

impl TriggeringActivityKind {
    /// The random stream for a trigger on the given role, fact or message. It seeds the adversary's choices, so it must stay
    /// the same after a renaming.
    fn stream(self, name: &str, names: DisplayNames) -> u64 {
        let kind = match self {
            Self::ChangesRole => NameKind::Role,
            Self::RecordsTraceFact => NameKind::Fact,
            _ => NameKind::Message,
        };
        mix_u64(self as u64, sim::trace::digest::hash_of(names.original_id(kind, name)))
    }
}

/// Watches a run one event at a time, and reports the activities that may trigger a fault.
pub(super) struct TriggerWatcher {
    /// The number of the trace's messages that have been examined.
    processed_message_count: usize,
    /// The number of entries of `trace.facts`, the protocol events that the lab logs, that have been examined.
    processed_trace_fact_count: usize,
    /// When each actor last performed each activity, keyed by the actor and a hash of the activity.
    last_trigger_times: SortedMap<(ActorId, u64), Time>,
    /// The number of disk writes that each node had not yet synced after its previous event.
    unsynced_write_counts: SortedMap<ActorId, u32>,
    /// A cache of [`TriggeringActivityKind::stream`].
    streams: SortedMap<(TriggeringActivityKind, &'static str), u64>,
}

impl TriggerWatcher {
    /// Creates a watcher for an execution in progress. It scans the last [`RECENT_REPEAT_WINDOW`] of the trace, so that
    /// repeated activities such as heartbeats are recognised from the start.
    pub fn new(execution: &RunExecution) -> Self {
        let trace = execution.trace();
        let recent = |at: Time| at + RECENT_REPEAT_WINDOW < execution.now();
        let mut watcher = Self {
            processed_message_count: trace.timeline.arrows.partition_point(|arrow| recent(arrow.sent)),
            processed_trace_fact_count: trace.facts.partition_point(|fact| recent(fact.at)),
            last_trigger_times: SortedMap::new(),
            unsynced_write_counts: SortedMap::new(),
            streams: SortedMap::new(),
        };
        watcher.poll_triggers(execution);
        watcher
    }

    /// Returns what the nodes and clients have done since the previous call, such as changing role or sending a message. Each is
    /// an opportunity to inject a fault.
    pub fn poll_triggers(&mut self, execution: &RunExecution) -> Vec<FaultTrigger> {
        let (trace, now, mut triggers) = (execution.trace(), execution.now(), Vec::new());
        let event = execution.event_count().0.checked_sub(1).map(sim::EventId);
        let node = event.and_then(|event| trace.event(event)?.actor).filter(|actor| actor.is_node());
        let new_writes = node.map_or(0, |node| {
            let unsynced = execution.simulation().unsynced_writes(node);
            unsynced.saturating_sub(self.unsynced_write_counts.insert(node, unsynced).unwrap_or(0))
        });
        let mut add = |activity: TriggeringActivityKind, name: &'static str, actor: ActorId, sent_message| {
            let kind =
                *self.streams.entry((activity, name)).or_insert_with(|| activity.stream(name, trace.names()));
            let previous = self.last_trigger_times.insert((actor, kind), now);
            let is_routine = previous.is_some_and(|previous| now < previous + RECENT_REPEAT_WINDOW);
            triggers.push(FaultTrigger {
                activity_kind_hash: mix_u64(kind, is_routine.into()),
                actor,
                is_routine,
                is_role_change: matches!(activity, TriggeringActivityKind::ChangesRole),
                sent_message,
                new_writes,
            });
        };
        if let Some(node) = node {
            let band = trace
                .timeline
                .lanes
                .iter()
                .find(|lane| lane.actor == node)
                .and_then(|lane| lane.bands.last());
            if let Some(TimelineActorState::Role(role)) =
                band.filter(|band| Some(band.event) == event).map(|band| band.state)
            {
                add(TriggeringActivityKind::ChangesRole, role.label, node, None);
            }
            if new_writes > 0 {
                add(TriggeringActivityKind::StartsDiskSync, "", node, None);
            }
        }
        for fact in trace.facts.range(self.processed_trace_fact_count..).filter(|fact| fact.actor.is_node()) {
            add(TriggeringActivityKind::RecordsTraceFact, fact.name, fact.actor, None);
        }
        for (index, arrow) in
            (self.processed_message_count..).zip(trace.timeline.arrows.range(self.processed_message_count..))
        {
            let kind = trace.timeline.kinds.get(usize::from(arrow.kind)).copied().unwrap_or_default();
            let activity = match (arrow.from.is_node(), arrow.to.is_node()) {
                (true, true) => TriggeringActivityKind::SendsToNode,
                (true, false) => TriggeringActivityKind::RepliesToClient,
                (false, _) => TriggeringActivityKind::SendsRequest,
            };
            add(activity, kind, arrow.from, Some(index));
        }
        (self.processed_message_count, self.processed_trace_fact_count) =
            (trace.timeline.arrows.len(), trace.facts.len());
        triggers
    }
}
