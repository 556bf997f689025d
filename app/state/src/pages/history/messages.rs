//! Converts the messages of an imported history to arrows on the timeline.

use run::sorting::SharedSort;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use check::read::{ImportedHistory, NetworkMessage};
use sim::trace::timeline_data::{
    ActorStatePeriod, MessageArrow, MessageOutcome, RoleCategory, TimelineActorState, TimelineLane,
};
use sim::{ActorId, EventId, Time, TimelineData};

/// The limit on distinct message kinds. Any further kinds are all named "message".
const MAX_MESSAGE_KINDS: usize = 1_000;

/// Adds an arrow for each of the imported history's messages, and a lane for each server, to `timeline`, which so far
/// has only client lanes. `to_timeline_time` converts a timestamp in the file to timeline time.
pub(super) fn add_message_arrows(
    timeline: &mut TimelineData,
    imported: &ImportedHistory,
    to_timeline_time: &dyn Fn(i64) -> Time,
) {
    let mut actors: BTreeMap<Arc<str>, ActorId> =
        timeline.lanes.iter().map(|lane| (Arc::clone(&lane.name), lane.actor)).collect();
    let ends = imported.messages.iter().flat_map(|message| [&message.from, &message.to]);
    // The endpoints that are not clients are nodes and the services that they call. Nodes are sorted by number.
    let others: BTreeSet<(Option<u16>, &Arc<str>)> = ends
        .filter(|name| !actors.contains_key(*name) && !name.starts_with('c'))
        .map(|name| (name.strip_prefix('n').and_then(|number| number.parse().ok()), name))
        .collect();
    let mut free = others.iter().filter_map(|(number, _)| *number).max().map_or(0, |last| last + 1);
    let (numbered, named): (Vec<_>, Vec<_>) = others.into_iter().partition(|(number, _)| number.is_some());
    let mut lanes = Vec::new();
    for (number, name) in numbered.into_iter().chain(named) {
        let number = number.unwrap_or_else(|| {
            free += 1;
            free - 1
        });
        let actor = ActorId::node(number);
        actors.insert(Arc::clone(name), actor);
        let bands =
            vec![ActorStatePeriod { from: Time::ZERO, event: EventId(0), state: TimelineActorState::Up }];
        lanes.push(TimelineLane { actor, name: Arc::clone(name), bands });
    }
    lanes.append(&mut timeline.lanes);
    timeline.lanes = lanes;

    let between = |message: &NetworkMessage| Some((*actors.get(&message.from)?, *actors.get(&message.to)?));
    let mut sent: Vec<(&NetworkMessage, ActorId, ActorId)> = imported
        .messages
        .iter()
        .filter_map(|message| between(message).map(|(from, to)| (message, from, to)))
        .collect();
    sent.order_by(|(message, ..)| message.sent);
    let causes = infer_message_causes(&sent);
    let mut kinds: BTreeMap<&str, u16> = BTreeMap::new();
    for (index, ((message, from, to), sent_by)) in (1..).zip(sent.iter().zip(causes)) {
        let kind = *kinds.entry(&message.name).or_insert_with(|| {
            timeline.kinds.push(intern_message_kind(&message.name));
            timeline.kinds.len() as u16 - 1
        });
        let end = match (message.lost.as_deref(), message.ended) {
            (Some("cut"), _) => MessageOutcome::LostToPartition,
            (Some("down"), _) => MessageOutcome::ReceiverDown,
            (Some(_), _) => MessageOutcome::LostOnLink,
            (None, Some(_)) => MessageOutcome::Delivered,
            (None, None) => MessageOutcome::InFlight,
        };
        let (left, ended) =
            (to_timeline_time(message.sent), message.ended.map_or(Time::MAX, to_timeline_time));
        if ended != Time::MAX {
            timeline.longest_flight = timeline.longest_flight.max(ended.0.saturating_sub(left.0));
            timeline.end = timeline.end.max(ended);
        }
        timeline.arrows.push(MessageArrow {
            sent: left,
            ended,
            sent_by,
            end_event: EventId(index),
            from: *from,
            to: *to,
            kind,
            end,
            is_request: !message.name.ends_with("_ok"),
            routine: false,
            rank: if from.is_client() { RoleCategory::Client } else { RoleCategory::Follower },
        });
    }
}

/// Guesses the event that caused each `(message, sender, receiver)` in `sent`: the latest delivery to its sender before it was
/// sent, or event 0 if there was none. The delivery of `sent[i]` is event `i + 1`.
fn infer_message_causes(sent: &[(&NetworkMessage, ActorId, ActorId)]) -> Vec<EventId> {
    let mut arrivals: Vec<(i64, u64, ActorId)> = (1..)
        .zip(sent)
        .filter(|(_, (message, ..))| message.lost.is_none())
        .filter_map(|(index, (message, _, to))| Some((message.ended?, index, *to)))
        .collect();
    arrivals.order_with(Ord::cmp);
    let mut arrivals = arrivals.into_iter().peekable();
    let mut last: BTreeMap<ActorId, u64> = BTreeMap::new();
    let cause = |(message, from, _): &(&NetworkMessage, ActorId, ActorId)| {
        while let Some((_, index, to)) = arrivals.next_if(|(at, ..)| *at <= message.sent) {
            last.insert(to, index);
        }
        EventId(last.get(from).copied().unwrap_or(0))
    };
    sent.iter().map(cause).collect()
}

/// Interns the name of a message kind, because the timeline needs `'static` names.
fn intern_message_kind(name: &str) -> &'static str {
    static INTERNED_NAMES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut names = INTERNED_NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = names.get(name) {
        return known;
    }
    if names.len() >= MAX_MESSAGE_KINDS || name.len() > 100 {
        return "message";
    }
    let new: &'static str = String::leak(name.to_owned());
    names.insert(new);
    new
}
