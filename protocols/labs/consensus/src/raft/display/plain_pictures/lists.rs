//! Each server's log as a plain list of the values written, beside the replies that the clients have received.
//!
//! An actor's first row is its list. A second row has one cell, and says what has just happened to the actor: a broken disk, a crash,
//! a vote or a read.
//!
//! | word for marks | cells |
//! |-|-|
//! | `stored` | a value on a server's list |
//! | `counted` | such a value, if the server already had it when the write was acknowledged |
//! | `missing` | the gap where a server lacks a value that the client has written |
//! | `deleted` | the ghost of a value that a server once had |
//! | `reply` | a client's write, with its outcome |
//! | `broken`, `crashed`, `vote`, `read` | the cell of a second row |

use crate::raft::{Actor, Entry, EntryId, EntryPayload, Fact, Log, RaftNode, RaftStore};
use sim::EventId;
use sim::command::{Command, DiskFaultOrRepair};
use sim::prelude::drawing::*;
use sim::trace::timeline_data::TimelineActorState;

pub(super) const ID: &str = "lists";
/// The most items that a list shows. They are the newest.
const MAX_SHOWN_ITEMS: usize = 3;
/// The most of the newest entries, and of the newest writes, that are looked at.
const MAX_SCANNED_ITEMS: usize = 64;
/// The most of the newest appends that are looked at.
const MAX_SCANNED_APPENDS: usize = 512;

/// The moment at which a server appended a range of entries.
struct Append {
    server: ActorId,
    event: EventId,
    first: EntryId,
    last: EntryId,
}

impl Append {
    fn includes(&self, id: EntryId) -> bool {
        (self.first.index..=self.last.index).contains(&id.index)
            && (self.first.term..=self.last.term).contains(&id.term)
    }
}

struct Write {
    request: OperationRecord,
    value: String,
    /// The entries that leaders have made of the request and its retries.
    entries: Vec<EntryId>,
    /// The event in which a leader acknowledged it.
    acknowledged_in: Option<EventId>,
}

struct Lists<'a> {
    past: &'a TraceSoFar<'a>,
    logs: Vec<(ActorId, &'a Log)>,
    appends: Vec<Append>,
    writes: Vec<Write>,
    /// The value that is drawn in colour.
    subject: &'a str,
    has_sessions: bool,
}

pub(super) fn panel(cluster: &Cluster<'_, RaftStore>, past: &TraceSoFar<'_>) -> Panel {
    let subject = past.subject("item").unwrap_or("none");
    let is_about_disks = past.subject("on") == Some("disk");
    let shows_votes = past.subject("votes") == Some("on");
    let requests = past.operations((Time::ZERO, past.now()));

    let mut logs = Vec::new();
    let mut headings = Vec::new();
    for (id, live_node, durable) in cluster.nodes_with_disks(Actor::server) {
        let log = &live_node.map_or(durable, RaftNode::durable_state).log;
        if live_node.is_some() || id.number() <= cluster.settings.nodes || !log.is_empty() {
            logs.push((id, log));
            headings.push(server_heading(past, id, live_node.is_some(), is_about_disks));
        }
    }
    let appends = recent_appends(past);
    let writes = recent_writes(past, &requests, &appends);
    let has_sessions = !cluster.settings.potholes.no_sessions;
    let lists = Lists { past, logs, appends, writes, subject, has_sessions };

    let mut rows = Vec::new();
    let mut notes = Vec::new();
    for client in (1..=cluster.settings.clients).map(ActorId::client) {
        let is_alone = cluster.settings.clients == 1;
        let title = if is_alone { "your writes".to_owned() } else { format!("{client}'s writes") };
        let heading = DiagramItem::new(&title, ItemStyle::Plain).selecting(client);
        rows.push(row(heading, lists.replies(client)));
        notes.extend(read_note(&requests, client, is_alone));
    }
    for ((server, log), heading) in lists.logs.iter().zip(headings) {
        rows.push(row(heading, lists.items(*server, log)));
        let vote = shows_votes.then(|| vote_note(past, *server)).flatten();
        notes.extend(vote.or_else(|| lists.broken_disk_note(*server)).or_else(|| crash_note(past, *server)));
    }

    let length = rows.iter().map(|row| row.cells.len()).max().unwrap_or(0).max(1);
    let skipped = length.saturating_sub(MAX_SHOWN_ITEMS);
    for row in &mut rows {
        row.cells.drain(..skipped.min(row.cells.len()));
    }
    rows.extend(notes);

    let column_headings = (skipped + 1..=length).map(|position| position.to_string()).collect();
    let grid = Grid { corner_label: "item".to_owned(), column_headings, rows, ..Grid::default() };
    Panel::new("The servers' lists", Diagram::Grid(grid))
        .with_id(ID)
        .with_subject("item", &subject)
        .with_subject("on", &if is_about_disks { "disk" } else { "list" })
        .with_subject("votes", &if shows_votes { "on" } else { "off" })
}

fn row(heading: DiagramItem, cells: Vec<DiagramItem>) -> GridRow {
    GridRow { cells: cells.into_iter().map(Some).collect(), ..GridRow::new(heading) }
}

fn server_heading(past: &TraceSoFar<'_>, server: ActorId, is_up: bool, is_about_disks: bool) -> DiagramItem {
    let style = if is_up { ItemStyle::Plain } else { ItemStyle::Down };
    let heading = match is_about_disks {
        true => {
            let noun = if last_wipe(past, server).is_some() { "new disk" } else { "disk" };
            DiagramItem::new(&format!("{server}'s {noun}"), style).with_icon(ItemIcon::Disk)
        }
        false => DiagramItem::new(&format!("{server}'s list"), style),
    };
    heading.selecting(server)
}

/// The event in which the server's disk was last replaced by an empty one.
fn last_wipe(past: &TraceSoFar<'_>, server: ActorId) -> Option<EventId> {
    let recent = super::recent_commands(past, MAX_SCANNED_ITEMS);
    let wipe = recent.filter(|command| matches!(command.command, Some(Command::Disk { .. }))).find(|command| {
        matches!(
            command.command.as_ref(),
            Some(Command::Disk { who, change: DiskFaultOrRepair::Wipe, .. }) if who.actor() == Some(server)
        )
    });
    wipe.map(|command| command.event)
}

/// The newest appends, oldest first.
fn recent_appends(past: &TraceSoFar<'_>) -> Vec<Append> {
    let facts = past.facts_with_events::<Fact>((Time::ZERO, past.now())).rev();
    let appends = facts.filter_map(|(_, server, event, fact)| match *fact {
        Fact::Appended { from, last, oldest } => {
            Some(Append { server, event, first: EntryId { term: oldest, index: from }, last })
        }
        _ => None,
    });

    let mut appends = Vec::from_iter(appends.take(MAX_SCANNED_APPENDS));
    appends.reverse();
    appends
}

/// The newest writes among `requests`, oldest first.
fn recent_writes(past: &TraceSoFar<'_>, requests: &[OperationRecord], appends: &[Append]) -> Vec<Write> {
    let mut writes = Vec::new();
    for request in &requests[requests.len().saturating_sub(MAX_SCANNED_ITEMS)..] {
        let Some(value) = request.input.last() else { continue };
        // An item that is added to a list begins with its separator.
        let value = value.to_string().trim_start().to_owned();
        writes.push(Write { request: request.clone(), value, entries: Vec::new(), acknowledged_in: None });
    }

    // A leader appends an entry while it handles a message from the client, which has one request at a time.
    for append in appends {
        let Some(message) = past.message_handled_in(append.event).and_then(|id| past.message(id)) else {
            continue;
        };
        let write = writes.iter_mut().rfind(|write| {
            write.request.client == message.from && write.request.invoked_by <= message.sent_by
        });
        if let Some(write) = write {
            write.entries.push(append.last);
        }
    }

    for (_, _, event, fact) in past.facts_with_events::<Fact>((Time::ZERO, past.now())) {
        if let Fact::Acknowledged { entry, .. } = fact
            && let Some(write) = writes.iter_mut().rfind(|write| write.entries.contains(entry))
        {
            write.acknowledged_in.get_or_insert(event);
        }
    }
    writes
}

impl Lists<'_> {
    fn style_of(&self, value: &str) -> ItemStyle {
        if value == self.subject { ItemStyle::SeriesColour(0) } else { ItemStyle::Plain }
    }

    /// Whether the client has been told that the write succeeded, although no server has it now.
    fn is_lost(&self, write: &Write) -> bool {
        write.request.outcome == OperationOutcome::Ok
            && !write.entries.is_empty()
            && !self.logs.iter().any(|(_, log)| has_write(log, write))
    }

    /// The events in which `server` appended the write.
    fn appends_of(&self, server: ActorId, write: &Write) -> Vec<EventId> {
        let own = self.appends.iter().filter(|append| append.server == server);
        let matching = own.filter(|append| write.entries.iter().any(|id| append.includes(*id)));
        matching.map(|append| append.event).collect()
    }

    fn replies(&self, client: ActorId) -> Vec<DiagramItem> {
        let reply = |write: &Write| {
            let (outcome, style) = match write.request.outcome {
                OperationOutcome::Ok if self.is_lost(write) => ("OK", ItemStyle::Violation),
                OperationOutcome::Ok => ("OK", self.style_of(&write.value)),
                OperationOutcome::Failed => ("error", self.style_of(&write.value)),
                OperationOutcome::Pending => ("waiting", ItemStyle::Pending),
                OperationOutcome::Unknown => ("no reply", ItemStyle::Pending),
            };
            DiagramItem::new(&format!("{}\n{outcome}", write.value), style).with_words("reply")
        };
        self.writes.iter().filter(|write| write.request.client == client).map(reply).collect()
    }

    /// A server's values, then the ghosts of those that it has deleted, and then gaps for those that it lacks.
    fn items(&self, server: ActorId, log: &Log) -> Vec<DiagramItem> {
        let newest = Vec::from_iter(log.iter().rev().take(MAX_SCANNED_ITEMS));
        let mut requests = Vec::new();
        let mut items = Vec::new();
        for (id, entry) in newest.into_iter().rev() {
            let EntryPayload::Command(command) = &entry.payload else { continue };
            // A retry makes a second entry, which client sessions keep from taking effect.
            let request = (command.client, command.sequence);
            if !(self.has_sessions && requests.contains(&request)) {
                requests.push(request);
                items.push(self.stored_item(server, id, entry));
            }
        }

        let wipe = last_wipe(self.past, server);
        let mut gaps = Vec::new();
        for write in self.writes.iter().filter(|write| !has_write(log, write)) {
            if self.appends_of(server, write).into_iter().any(|event| Some(event) > wipe) {
                items.push(ghost(&write.value, self.is_lost(write)).with_words("deleted"));
            } else {
                let text =
                    if write.value == self.subject { format!("no {}", write.value) } else { String::new() };
                let gap = DiagramItem::new(&text, ItemStyle::Pending).with_words("missing");
                gaps.push(
                    gap.with_words(&write.value).tooltip(&format!("{server} does not have {}.", write.value)),
                );
            }
        }
        items.extend(gaps);
        items
    }

    fn stored_item(&self, server: ActorId, id: EntryId, entry: &Entry) -> DiagramItem {
        let value = entry.payload.short_label();
        let write = self.writes.iter().rfind(|write| write.entries.contains(&id));

        let differs = |log: &Log| log.contains(id) && log.get(id.index).is_some_and(|other| other != entry);
        let is_forged =
            self.logs.iter().any(|(_, log)| differs(log)) && write.is_none_or(|write| write.value != *value);
        let style = if is_forged { ItemStyle::Violation } else { self.style_of(&value) };

        let is_counted = write.is_some_and(|write| {
            self.appends_of(server, write).into_iter().any(|event| Some(event) <= write.acknowledged_in)
        });
        DiagramItem::new(&value, style).with_words(if is_counted { "stored counted" } else { "stored" })
    }

    /// What was on the server's previous disk, if it has had one.
    fn broken_disk_note(&self, server: ActorId) -> Option<GridRow> {
        let wipe = last_wipe(self.past, server)?;
        let was_on_disk =
            |write: &&Write| self.appends_of(server, write).into_iter().any(|event| event < wipe);
        let mut writes = Vec::from_iter(self.writes.iter().rev().filter(was_on_disk));

        // Red is only for what has been lost.
        let has_loss = writes.iter().any(|write| self.is_lost(write));
        writes.retain(|write| !has_loss || self.is_lost(write));
        writes.truncate(MAX_SHOWN_ITEMS);

        let values = join_or_fallback(writes.iter().rev().map(|write| &write.value), ", ", "nothing");
        let cell = ghost(&values, has_loss);
        let heading = DiagramItem::new("broken disk", ItemStyle::Down).with_icon(ItemIcon::Disk);
        Some(row(heading.struck_out().selecting(server), vec![cell]))
    }
}

fn ghost(text: &str, is_lost: bool) -> DiagramItem {
    DiagramItem::new(text, if is_lost { ItemStyle::Violation } else { ItemStyle::Faint }).struck_out()
}

fn has_write(log: &Log, write: &Write) -> bool {
    let compacted = log.last_compacted().index;
    write.entries.iter().any(|id| id.index <= compacted || log.contains(*id))
}

/// How long the server was down, if it has crashed and restarted in the scene's period.
fn crash_note(past: &TraceSoFar<'_>, server: ActorId) -> Option<GridRow> {
    let states = past.actor_states(server, (past.scene_start()?, past.now()));
    let (_, ended) = states.split_last()?;
    let (from, to, _) =
        ended.iter().rfind(|(from, to, state)| *state == TimelineActorState::Down && to > from)?;

    let cell = DiagramItem::new(&format!("down {:.1} s", to.since(*from).seconds()), ItemStyle::Faint);
    Some(row(DiagramItem::new("crashed", ItemStyle::Down).selecting(server), vec![cell]))
}

/// The server's latest vote in the scene's period, and the latest other candidate that it has refused.
fn vote_note(past: &TraceSoFar<'_>, server: ActorId) -> Option<GridRow> {
    let mut chosen = None;
    let mut refused = None;
    for (_, voter, _, fact) in past.facts_with_events::<Fact>((past.scene_start()?, past.now())) {
        match *fact {
            Fact::Voted { candidate, .. } if voter == server => chosen = Some(candidate),
            Fact::Denied { candidate, .. } if voter == server => refused = Some(candidate),
            _ => {}
        }
    }

    let text = match (chosen, refused) {
        (Some(chosen), Some(refused)) if chosen != refused => format!("for {chosen},\nnot {refused}"),
        (Some(chosen), _) => format!("for {chosen}"),
        (None, refused) => format!("not {}", refused?),
    };
    let heading = DiagramItem::new(&format!("{server}'s vote"), ItemStyle::Plain).selecting(server);
    Some(row(heading, vec![DiagramItem::new(&text, ItemStyle::Plain)]))
}

/// What the client's latest request has returned, if it is a read.
fn read_note(requests: &[OperationRecord], client: ActorId, is_alone: bool) -> Option<GridRow> {
    let latest = requests.iter().rfind(|request| request.client == client)?;
    let result = latest.result_text().filter(|_| latest.input.is_empty())?;

    let title = if is_alone { "you read".to_owned() } else { format!("{client} read") };
    let heading = DiagramItem::new(&title, ItemStyle::Plain).selecting(client);
    Some(row(heading, vec![DiagramItem::new(&result, ItemStyle::Plain)]))
}
