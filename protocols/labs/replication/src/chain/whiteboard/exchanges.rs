//! Chooses the messages that the picture of the replicas shows: those of the latest write, and of each client's latest read.

use crate::chain::settings::Settings;
use crate::chain::{Fact, Topology};
use ItemStyle::{Down, InTransition, Pending, Plain, Violation};
use sim::ids::{EventId, MessageId};
use sim::prelude::drawing::*;
use sim::trace::EventKind;
use sim::trace::timeline_data::{MessageArrow, MessageOutcome};

/// How long a message stays in the picture, outside a scene.
const VISIBLE_DURATION: Span = Span::secs(10);
/// The most recent messages are enough, because later ones replace earlier ones.
const MAX_MESSAGES: usize = 300;

/// What a message is for. Arrows between the same two actors are in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Purpose {
    Write,
    WriteResponse,
    Replication,
    Acknowledgement,
    Read,
    ReadResponse,
    VersionQuery,
    VersionResponse,
    Promotion,
}

struct Exchange {
    purpose: Purpose,
    message: MessageArrow,
    item: DiagramItem,
}

/// The facts that say what a message carried, which the trace does not record.
struct Labeller<'a> {
    settings: &'a Settings,
    past: TraceSoFar<'a>,
    facts: Vec<(ActorId, EventId, &'a Fact)>,
    /// The event in which the read that proves a violation returned.
    wrong_read: Option<EventId>,
}

/// The colour of the write at a log position. A chain keeps colour for what is dirty.
pub(super) fn write_style(settings: &Settings, position: u64) -> ItemStyle {
    match settings.topology {
        Topology::Primary if position > 1 && !settings.load => ItemStyle::series_colour_for(position - 2),
        _ => Plain,
    }
}

pub(super) fn card_of(graph: &Graph, actor: ActorId) -> Option<usize> {
    graph.cards.iter().position(|card| card.heading.actor() == Some(actor))
}

/// A scene can leave out the replication messages that have arrived, because the replicas' cards show their effect.
pub(super) fn shows_delivered_writes(past: &TraceSoFar<'_>) -> bool {
    past.subject("writes") != Some("off")
}

pub(super) fn add_edges(graph: &mut Graph, settings: &Settings, past: &TraceSoFar<'_>, shows_acks: bool) {
    let now = past.now();
    let recently = Time(now.0.saturating_sub(VISIBLE_DURATION.0));
    let start = past.scene_start().unwrap_or(recently);
    let labeller = Labeller::new(settings, past, (start.min(recently), now));

    // Outside a scene, the picture starts afresh with each configuration.
    let configured = labeller.facts.iter().rfind(|(.., fact)| matches!(fact, Fact::Configures { .. }));
    let first_event =
        configured.filter(|_| past.scene_start().is_none()).map_or(EventId(0), |(_, event, _)| *event);
    let mut messages = past.messages_with_ids((start, now));
    messages.retain(|(_, message, _)| !message.routine && message.sent_by >= first_event);

    let mut shown: Vec<Exchange> = Vec::new();
    for (id, message, kind) in messages.into_iter().rev().take(MAX_MESSAGES).rev() {
        if let Some(exchange) = labeller.describe(id, message, kind, &shown) {
            add_exchange(&mut shown, exchange, settings.load);
        }
    }

    // Replicas also send acknowledgements when they compare logs, but those are about no write in the picture.
    let replications = shown.iter().filter(|exchange| exchange.purpose == Purpose::Replication);
    let links = Vec::from_iter(replications.map(|exchange| (exchange.message.from, exchange.message.to)));
    shown.retain(|Exchange { purpose, message, .. }| {
        *purpose != Purpose::Acknowledgement || shows_acks && links.contains(&(message.to, message.from))
    });

    if !shows_delivered_writes(past) {
        shown.retain(|Exchange { purpose, message, .. }| {
            *purpose != Purpose::Replication || message.end != MessageOutcome::Delivered
        });
    }

    shown.sort_by_key(|exchange| (exchange.purpose, exchange.message.from, exchange.message.to));
    for Exchange { message, mut item, .. } in shown {
        if item.style == Down {
            item.text.push_str(" (lost)");
        }
        if let Some((from, to)) = card_of(graph, message.from).zip(card_of(graph, message.to)) {
            graph.add_edge(from, to, item);
        }
    }
}

/// Adds a message, and removes those that it supersedes.
fn add_exchange(shown: &mut Vec<Exchange>, new: Exchange, is_under_load: bool) {
    use Purpose::*;
    let (from, to) = (new.message.from, new.message.to);
    let is_same_link = |old: &Exchange| (old.message.from, old.message.to) == (from, to);
    let is_replaced = |old: &Exchange| old.purpose == new.purpose && is_same_link(old);

    // A retransmission adds nothing to a message that has arrived.
    let is_repeat = |old: &Exchange| is_replaced(old) && old.item.text == new.item.text;
    let has_arrived = |old: &Exchange| old.message.end == MessageOutcome::Delivered;
    let is_retransmitted = matches!(new.purpose, Replication | Acknowledgement) && !is_under_load;
    if is_retransmitted && shown.iter().any(|old| is_repeat(old) && has_arrived(old)) {
        return;
    }

    let involves = |old: &Exchange, actor: ActorId| old.message.from == actor || old.message.to == actor;
    shown.retain(|old| match (new.purpose, old.purpose) {
        (Write, Write | WriteResponse) | (Read, Read | ReadResponse) => !involves(old, from),
        (Read | VersionQuery, VersionQuery | VersionResponse) => false,
        (Replication, Acknowledgement) => is_under_load || (old.message.from, old.message.to) != (to, from),
        (Promotion, Promotion) => false,
        _ => !is_replaced(old),
    });
    shown.push(new);
}

impl<'a> Labeller<'a> {
    fn new(settings: &'a Settings, past: &TraceSoFar<'a>, period: (Time, Time)) -> Self {
        let facts =
            past.facts_with_events::<Fact>(period).map(|(_, actor, event, fact)| (actor, event, fact));
        let reads =
            past.counterexample_operations().into_iter().filter(|operation| operation.function == "read");
        Self {
            settings,
            past: *past,
            facts: facts.collect(),
            wrong_read: reads.filter_map(|read| read.completed_by).max(),
        }
    }

    /// The event in which the sender decided to send a message, even if it then waited for its disk.
    fn cause_of(&self, message: &MessageArrow) -> EventId {
        let sync =
            self.past.trace().event(message.sent_by).filter(|event| event.kind == EventKind::DiskSynced);
        sync.map_or(message.sent_by, |sync| sync.trigger)
    }

    /// An actor's facts up to and including an event, newest first.
    fn facts_of(&self, actor: ActorId, until: EventId) -> impl Iterator<Item = (EventId, &'a Fact)> {
        let end = self.facts.partition_point(|(_, event, _)| *event <= until);
        let own = self.facts[..end].iter().rev().filter(move |(author, ..)| *author == actor);
        own.map(|(_, event, fact)| (*event, *fact))
    }

    fn describe(
        &self,
        id: MessageId,
        message: MessageArrow,
        kind: &str,
        shown: &[Exchange],
    ) -> Option<Exchange> {
        let (purpose, mut item) = match kind {
            "updates" => (Purpose::Replication, self.replicated_write(&message)),
            "ack" => (Purpose::Acknowledgement, DiagramItem::new("ack", Plain)),
            _ if self.settings.load => return None,
            "snapshot" if message.end == MessageOutcome::Delivered => {
                (Purpose::Replication, DiagramItem::new("whole log", Plain))
            }
            "put" => (Purpose::Write, self.request(&message, "write")),
            "get" => (Purpose::Read, self.request(&message, "read")),
            "reply" => (response_purpose(message.to, shown)?, self.response(&message)),
            "version-query" => (Purpose::VersionQuery, DiagramItem::new("version query", InTransition)),
            "committed" => (Purpose::VersionResponse, self.committed_version(&message)),
            "members" => (Purpose::Promotion, self.promotion(&message)?),
            _ => return None,
        };

        item.message = Some(id);
        if message.end != MessageOutcome::Delivered {
            let (style, fate) =
                if message.end == MessageOutcome::InFlight { (Pending, "in flight") } else { (Down, "lost") };
            item.style = style;
            item = item.tooltip(&sim::kit::capitalized(fate)).with_words(fate);
        }
        Some(Exchange { purpose, message, item })
    }

    /// A replication message ends with the last write that its sender had appended.
    fn replicated_write(&self, message: &MessageArrow) -> DiagramItem {
        let generic = DiagramItem::new("writes", Plain);
        if self.settings.load {
            return generic;
        }

        let mut facts = self.facts_of(message.from, self.cause_of(message));
        match facts.find(|(_, fact)| matches!(fact, Fact::Appended { .. } | Fact::Copied { .. })) {
            Some((_, Fact::Appended { id, text, .. })) => {
                DiagramItem::new(text, write_style(self.settings, id.place))
            }
            _ => generic,
        }
    }

    fn request(&self, message: &MessageArrow, fallback: &str) -> DiagramItem {
        let text = self.facts_of(message.from, self.cause_of(message)).find_map(|(_, fact)| match fact {
            Fact::RequestSent { text, .. } | Fact::Retried { text, .. } => Some(&**text),
            _ => None,
        });
        DiagramItem::new(text.unwrap_or(fallback), Plain)
    }

    fn response(&self, message: &MessageArrow) -> DiagramItem {
        let is_delivered = message.end == MessageOutcome::Delivered;
        let facts = self.facts_of(message.to, message.end_event);
        let mut on_arrival = facts.take_while(|(event, _)| is_delivered && *event == message.end_event);
        let answered = on_arrival.find_map(|(event, fact)| match fact {
            Fact::ResponseReceived { answer, .. } => {
                let style = if self.wrong_read == Some(event) { Violation } else { Plain };
                Some(DiagramItem::new(answer, style).for_event(event))
            }
            _ => None,
        });
        answered.unwrap_or_else(|| DiagramItem::new("response", Plain))
    }

    /// The response to a version query carries a log position, which is labelled with the value that was written there.
    fn committed_version(&self, message: &MessageArrow) -> DiagramItem {
        let facts = self.facts_of(message.from, self.cause_of(message)).map(|(_, fact)| fact);
        let mut since_snapshot = facts.take_while(|fact| !matches!(fact, Fact::Copied { .. }));
        let position = since_snapshot.find_map(|fact| match fact {
            Fact::Committed { place } => Some(*place),
            _ => None,
        });

        let text = since_snapshot.find_map(|fact| match fact {
            Fact::Appended { id, text, .. } if Some(id.place) == position => {
                Some(format!("{text} is committed"))
            }
            _ => None,
        });
        DiagramItem::new(text.as_deref().unwrap_or("committed version"), InTransition)
    }

    /// The label of a configuration update, if it tells its receiver that it has been promoted.
    fn promotion(&self, message: &MessageArrow) -> Option<DiagramItem> {
        let facts = self.facts_of(message.from, self.cause_of(message));
        let mut on_sending = facts.take_while(|(event, _)| *event == self.cause_of(message));
        let (event, _) = on_sending
            .find(|(_, fact)| matches!(fact, Fact::Promotes { node, .. } if *node == message.to))?;
        Some(DiagramItem::new("promote", Plain).for_event(event))
    }
}

/// A response is for the client's latest request.
fn response_purpose(client: ActorId, shown: &[Exchange]) -> Option<Purpose> {
    let request = shown.iter().rfind(|exchange| exchange.message.from == client)?;
    Some(if request.purpose == Purpose::Write { Purpose::WriteResponse } else { Purpose::ReadResponse })
}
