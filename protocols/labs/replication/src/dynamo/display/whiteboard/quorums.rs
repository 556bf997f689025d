//! The write quorum and the read quorum as brackets round a key's replicas, with the latest read and the write before it.

use super::alarm_style;
use crate::dynamo::display::view;
use crate::dynamo::{ConflictResolution, DynamoLab, Fact, Invariant, Key, ResponseVersionInfo};
use sim::prelude::drawing::*;
use sim::whiteboard::ItemStyle::{Down, Faint, Plain, SeriesColour};

const WRITE_STYLE: ItemStyle = SeriesColour(1);
const READ_STYLE: ItemStyle = SeriesColour(0);

type TimedFact<'a> = (Time, ActorId, &'a Fact);

/// A request that has had a successful response.
struct Request<'a> {
    /// Where its client's first fact about it is in the list that was searched.
    first_fact: usize,
    started: Time,
    duration: Span,
    answer: &'a str,
    learned: &'a ResponseVersionInfo,
    /// The nodes whose responses made up its quorum.
    responders: &'a [ActorId],
}

impl<'a> Request<'a> {
    /// Finds the latest read or write of `key` that `facts` has from start to finish.
    fn latest(facts: &[TimedFact<'a>], key: &Key, is_read: bool) -> Option<Self> {
        let mut earlier = facts.iter().copied().enumerate().rev();
        let (ended, client, answer, learned) = earlier.find_map(|(_, (at, client, fact))| match fact {
            Fact::ResponseReceived { key: other, answer, learned, .. }
                if other == key && matches!(learned, ResponseVersionInfo::Saw(..)) == is_read =>
            {
                Some((at, client, &**answer, learned))
            }
            _ => None,
        })?;
        let responders = earlier.find_map(|(_, (.., fact))| match fact {
            Fact::Read { client: other, by, .. } | Fact::Acknowledged { client: other, by, .. } => {
                (*other == client).then_some(&by[..])
            }
            _ => None,
        })?;
        let (first_fact, (started, ..)) = earlier
            .find(|(_, (_, actor, fact))| *actor == client && matches!(fact, Fact::RequestSent { .. }))?;
        Some(Self { first_fact, started, duration: ended.since(started), answer, learned, responders })
    }

    fn has_missed(&self, write: &Self) -> bool {
        !self.learned.to_clock().dominates(&write.learned.to_clock())
    }
}

pub(super) fn panel(
    cluster: &Cluster<'_, DynamoLab>,
    past: &TraceSoFar<'_>,
    owners: &[ActorId],
    key: &Key,
) -> Panel {
    let settings = cluster.settings;
    let facts = Vec::from_iter(past.facts::<Fact>((Time::ZERO, past.now())));
    let in_view = &facts[..facts.partition_point(|(at, ..)| *at <= past.time_in_view())];
    let read = Request::latest(in_view, key, true);
    // A read need only reflect the writes that were acknowledged before it began.
    let write =
        Request::latest(&in_view[..read.as_ref().map_or(in_view.len(), |read| read.first_fact)], key, false);

    let mut replicas = owners.to_vec();
    replicas.sort_unstable();
    let read_start = read.as_ref().map(|read| read.started);
    let values =
        Vec::from_iter(replicas.iter().map(|replica| held_value(cluster, &facts, *replica, key, read_start)));
    let cells = replica_cells(cluster, &replicas, &values, write.as_ref());

    let bracket =
        |id: &'static str, name: &str, size: u16, request: Option<&Request<'_>>, tag: &str, style| {
            let length = usize::from(size).min(replicas.len());
            let took =
                request.map_or(String::new(), |request| format!(", took {}", request.duration.rounded()));
            let mut item = DiagramItem::new(&format!("{name} = {size}{took}"), style);
            // This pothole overrides both settings.
            if !settings.potholes.weak_quorum {
                item = item.with_handle(Handle {
                    id: id.to_owned(),
                    name: name.to_owned(),
                    unit: HandleUnit::Count,
                    value: length as i64,
                    range: 1..=replicas.len() as i64,
                    step: 1,
                    edit: HandleEdit::Setting(id),
                });
            }

            let responders = request.map_or(&[][..], |request| request.responders);
            let tagged = replicas.iter().enumerate().filter(|(_, replica)| responders.contains(replica));
            Bracket {
                item,
                length,
                tags: tagged.map(|(index, _)| (index, DiagramItem::new(tag, style))).collect(),
            }
        };
    let mut brackets = Brackets {
        cells,
        upper: bracket("w", "Write quorum W", settings.w, write.as_ref(), "stored", WRITE_STYLE),
        lower: bracket("r", "Read quorum R", settings.r, read.as_ref(), "read", READ_STYLE),
    };

    let count = replicas.len();
    let sum = brackets.upper.length + brackets.lower.length;
    for cell in brackets.cells.iter_mut().skip(count - brackets.lower.length).take(sum.saturating_sub(count))
    {
        cell.words.push("overlap".to_owned());
    }
    let overlap = match sum.saturating_sub(count) {
        0 => format!("R + W = {sum} ≤ N = {count}, so quorums need not overlap."),
        _ if settings.counts_fallbacks_in_quorum() => {
            format!(
                "R + W = {sum} > N = {count}, but sloppy quorums may use other nodes and fail to overlap."
            )
        }
        shared => {
            let shared = pluralize(shared as u64, "replica");
            format!("R + W = {sum} > N = {count}, so quorums share at least {shared}.")
        }
    };

    let mut panel = Panel::new(&format!("Quorums for key “{key}”"), Diagram::Brackets(Box::new(brackets)))
        .with_id("quorums")
        .with_subject("key", key)
        .with_note(&overlap, Plain);
    // Where timestamps pick a winner, a read may rightly leave out an acknowledged write.
    let is_judged = settings.conflicts == ConflictResolution::Siblings;
    if let Some((read, write)) = read.zip(write).filter(|_| is_judged) {
        let answer = read.answer;
        panel.notes.push(if read.has_missed(&write) {
            let text = format!("Stale read: it returned “{answer}”, and missed an acknowledged write.");
            let style = alarm_style(past, &[Invariant::FreshReads, Invariant::FreshReadsWithoutFaults]);
            DiagramItem::new(&text, style).with_words("verdict stale")
        } else {
            let text = format!("Fresh read: it returned “{answer}”.");
            DiagramItem::new(&text, Plain).with_words("verdict fresh")
        });
    }
    let key = "The brackets are as far apart as quorums can be. Each replica shows what it held when the read began.";
    panel.with_note(key, Faint)
}

/// A cell for each replica. Those that hold the same value as the write's first responder have the write's colour.
fn replica_cells(
    cluster: &Cluster<'_, DynamoLab>,
    replicas: &[ActorId],
    values: &[Option<String>],
    write: Option<&Request<'_>>,
) -> Vec<DiagramItem> {
    let rows = replicas.iter().zip(values);
    let has_stored = |replica| write.is_some_and(|write| write.responders.contains(replica));
    let written = rows.clone().find(|(replica, _)| has_stored(*replica)).map(|(_, value)| value);

    let cell = |(replica, value): (&ActorId, &Option<String>)| {
        let (text, style) = match value.as_deref() {
            _ if cluster.actor_state(*replica).is_none() => ("down", Down),
            None => ("–", Plain),
            Some(text) => (text, if written == Some(value) { WRITE_STYLE } else { Plain }),
        };
        DiagramItem::new(&format!("{replica}\n{text}"), style).selecting(*replica)
    };
    rows.map(cell).collect()
}

/// The value that a replica held at `time`, or else its present value.
fn held_value(
    cluster: &Cluster<'_, DynamoLab>,
    facts: &[TimedFact<'_>],
    replica: ActorId,
    key: &Key,
    time: Option<Time>,
) -> Option<String> {
    let stored = facts.iter().filter_map(|(at, actor, fact)| match fact {
        Fact::Stored { key: other, text } if *actor == replica && other == key => Some((*at, text)),
        _ => None,
    });
    let is_later = |at: Time| time.is_some_and(|time| at > time);

    if stored.clone().any(|(at, _)| is_later(at)) {
        stored.rev().find(|(at, _)| !is_later(*at)).map(|(_, text)| text.to_string())
    } else {
        let stores = view::node_storage_views(cluster);
        let store = stores.iter().find(|store| store.id == replica);
        store.and_then(|store| store.durable.entries.get(key)).map(ToString::to_string)
    }
}
