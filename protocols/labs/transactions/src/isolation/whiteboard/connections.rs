//! The statements so far, in a column for each connection, with what each can send next.

use super::colour_of;
use crate::isolation::wording::describe_error;
use crate::isolation::{Actor, Connection, Fact, Isolation, Settings, Store, connection_of, scan};
use sim::EventId;
use sim::prelude::drawing::*;

pub(super) const ID: &str = "connections";

const MAX_ENTRIES: usize = 24;
/// A lesson's scene shows this many of a connection's remaining lines, so that the learner can predict their effect.
const MAX_LINES_AHEAD: usize = 3;

/// A statement and what has become of it.
struct Entry {
    client: ActorId,
    /// `None` for an event that is not about a statement.
    number: Option<u32>,
    event: EventId,
    text: Arc<str>,
    outcome: Outcome,
    /// What the server has responded, whether or not that has arrived.
    response: Option<Arc<str>>,
    reason: Arc<str>,
    /// Whether it shows the end of a wait.
    is_resumed: bool,
    takes_snapshot: bool,
}

enum Outcome {
    Pending,
    Waits(ActorId),
    Result(Arc<str>),
    Error(String),
    Unknown,
    Remark(String),
}

pub(super) fn draw(cluster: &Cluster<'_, Isolation>, store: &Store, past: &TraceSoFar<'_>) -> Panel {
    let settings = cluster.settings;
    let has_controls = !past.is_requested(ID);
    let shown =
        past.subject("last").and_then(|count| count.parse().ok()).unwrap_or(MAX_ENTRIES).min(MAX_ENTRIES);

    let entries = read_entries(past);
    let hidden = entries.len().saturating_sub(shown);
    let place = |entry: &Entry| (Some(usize::from(connection_of(entry.client)) - 1), entry.to_item());

    let column = |(client, connection)| TranscriptColumn {
        heading: heading(client, store),
        prompts: prompts(client, connection, settings, has_controls),
    };
    let mut transcript = Transcript {
        columns: cluster.running(Actor::connection).map(column).collect(),
        entries: entries[hidden..].iter().map(place).collect(),
        buttons: if has_controls { buttons(settings) } else { Vec::new() },
    };
    if scan::has_settled(cluster, store) {
        transcript.entries.extend(invariant_entry(settings, store).map(|item| (None, item)));
    }

    let mut panel =
        Panel::new("Connections", Diagram::Transcript(transcript)).with_id(ID).with_subject("last", &shown);
    if hidden > 0 {
        panel
            .add_note(&format!("Not shown: {}.", pluralize(hidden as u64, "earlier line")), ItemStyle::Plain);
    }
    if let Some(tally) = settings.chosen_interleaving().and_then(|_| settings.tally(settings.level).ok()) {
        let (number, count) = (settings.interleaving, tally.interleavings.len());
        panel.add_note(
            &format!("Interleaving {number} of {count} at {}.", settings.level.in_sql()),
            ItemStyle::Plain,
        );
    }
    panel
}

fn read_entries(past: &TraceSoFar<'_>) -> Vec<Entry> {
    let mut entries: Vec<Entry> = Vec::new();
    for (_, actor, event, fact) in past.facts_with_events((Time::ZERO, past.now())) {
        let new = |client, number, text: &str, outcome| Entry {
            client,
            number,
            event,
            text: text.into(),
            outcome,
            response: None,
            reason: Arc::default(),
            is_resumed: false,
            takes_snapshot: false,
        };
        let remark =
            |client, text: &str, remark: &str| new(client, None, text, Outcome::Remark(remark.to_owned()));

        match fact {
            Fact::Sends { text, number } => entries.push(new(actor, Some(*number), text, Outcome::Pending)),
            Fact::TakesSnapshot { client, number } => {
                find(&mut entries, *client, *number).into_iter().for_each(|entry| entry.takes_snapshot = true)
            }
            Fact::Waits { client, holder, number } => {
                set_outcome(&mut entries, *client, *number, Outcome::Waits(*holder))
            }
            Fact::Responds { client, result, reason, number, .. } => {
                let Some(entry) = find(&mut entries, *client, *number) else { continue };
                let response = Some(result.clone());
                if matches!(entry.outcome, Outcome::Waits(_)) {
                    let resumed = new(*client, Some(*number), &entry.text, Outcome::Pending);
                    entries.push(Entry { response, reason: reason.clone(), is_resumed: true, ..resumed });
                } else {
                    entry.response = response;
                    entry.reason = reason.clone();
                }
            }
            Fact::Receives { result, number } => {
                set_outcome(&mut entries, actor, *number, Outcome::Result(result.clone()))
            }
            Fact::ReceivesError { code, message, number } => {
                set_outcome(&mut entries, actor, *number, Outcome::Error(describe_error(code, message)))
            }
            Fact::LosesConnection => {
                let pending = entries
                    .iter_mut()
                    .filter(|entry| entry.client == actor && matches!(entry.outcome, Outcome::Pending));
                pending.for_each(|entry| entry.outcome = Outcome::Unknown);
                entries.push(remark(actor, "connection lost", ""));
            }
            Fact::RollsBack { client } => entries.push(remark(*client, "rolled back by the database", "")),
            Fact::ScriptFails { line, message } => {
                entries.push(remark(actor, &format!("error in line {line}"), message))
            }
            Fact::Finishes => {}
        }
    }
    entries
}

fn find(entries: &mut [Entry], client: ActorId, number: u32) -> Option<&mut Entry> {
    entries.iter_mut().rfind(|entry| entry.client == client && entry.number == Some(number))
}

fn set_outcome(entries: &mut [Entry], client: ActorId, number: u32, outcome: Outcome) {
    if let Some(entry) = find(entries, client, number) {
        entry.outcome = outcome;
    }
}

impl Entry {
    fn to_item(&self) -> DiagramItem {
        let connection = connection_of(self.client);
        let colour = colour_of(connection);

        let (outcome, style) = match (&self.outcome, &self.response) {
            (Outcome::Pending, _) => ("…".to_owned(), ItemStyle::PendingSeriesColour(colour)),
            (Outcome::Waits(holder), _) => {
                (format!("waits for T{}", connection_of(*holder)), ItemStyle::PendingSeriesColour(colour))
            }
            (Outcome::Result(result), _) => {
                (format!("{result}{}", self.reason), ItemStyle::SeriesColour(colour))
            }
            (Outcome::Error(error), _) => (error.clone(), ItemStyle::HollowSeriesColour(colour)),
            (Outcome::Unknown, Some(response)) => (
                format!("no response, although the database sent “{response}”"),
                ItemStyle::HollowSeriesColour(colour),
            ),
            (Outcome::Unknown, None) => ("no response".to_owned(), ItemStyle::HollowSeriesColour(colour)),
            (Outcome::Remark(remark), _) => (remark.clone(), ItemStyle::Outlined),
        };

        let before = if self.is_resumed { "after the wait: " } else { "" };
        let after = if self.takes_snapshot { " (snapshot taken here)" } else { "" };
        let outcome = format!("{before}{outcome}{after}");

        let item = DiagramItem::new(&format!("{}\n{outcome}", self.text), style)
            .for_event(self.event)
            .selecting(self.client);
        let words = self.number.map(|number| format!("s{number} t{connection}s{number}")).unwrap_or_default();
        item.tooltip(&format!("T{connection}: {} → {outcome}", self.text)).with_words(&words)
    }
}

/// The connection's name, and the level of its open transaction or else of its latest.
fn heading(client: ActorId, store: &Store) -> DiagramItem {
    let connection = connection_of(client);
    let database = &store.database;
    let level = database
        .latest_transaction(connection)
        .map_or(database.default_level, |id| database.transaction(id).level);

    let item =
        DiagramItem::new(&format!("T{connection}\n{level}"), ItemStyle::SeriesColour(colour_of(connection)));
    item.selecting(client).with_words("heading")
}

fn prompts(
    client: ActorId,
    connection: &Connection,
    settings: &Settings,
    has_controls: bool,
) -> Vec<DiagramItem> {
    let number = connection_of(client);
    let caption = if has_controls { "click to send" } else { "not sent yet" };
    let next = connection.upcoming(client, settings).map(|outgoing| {
        DiagramItem::new(&format!("{}\n{caption}", outgoing.text), ItemStyle::Pending)
            .tooltip(&format!("Send T{number}'s next statement: {}", outgoing.text))
            .with_click_action(ClickAction::RunCommand(format!("next {client}")))
            .with_words(&format!("T{number}"))
    });

    let mut prompts = Vec::from_iter(next.filter(|_| !settings.load));

    if has_controls {
        let typed = DiagramItem::new("Type SQL", ItemStyle::Pending)
            .tooltip(&format!("Type a statement for T{number}"));
        prompts.push(typed.with_click_action(ClickAction::PromptForCommand(format!("sql {client} {{}}"))));
    } else if let Some(cursor) = connection.cursor.as_ref().filter(|_| !settings.load) {
        let later = cursor.later_steps(settings.workload().program(number)).iter().take(MAX_LINES_AHEAD - 1);
        prompts.extend(later.map(|step| {
            DiagramItem::new(&format!("{}\nlater", step.text), ItemStyle::Pending)
                .with_words(&format!("T{number}"))
        }));
    }
    prompts
}

fn buttons(settings: &Settings) -> Vec<DiagramItem> {
    let button = |text: &str, action| DiagramItem::new(text, ItemStyle::Plain).with_click_action(action);
    let restart = |text: &str, assignment: String| button(text, ClickAction::RestartWith(vec![assignment]));
    let mut buttons = Vec::new();

    if settings.workload().connection_count() > 0 {
        buttons.push(match settings.load {
            true => restart("Step through it", "load=off".to_owned()),
            false => restart("Play it all", "load=on".to_owned()),
        });
    }

    // An interleaving's number means another order at another level, or in another script.
    if let Some(tally) = settings.chosen_interleaving().and_then(|_| settings.tally(settings.level).ok()) {
        let open = |text: &str, number: u32| restart(text, format!("interleaving={number}"));
        let is_later = |number: &u32| *number > settings.interleaving;
        buttons
            .extend(tally.numbers(|_| true).find(is_later).map(|number| open("Next interleaving", number)));
        buttons.extend(
            tally.numbers(|one| one.is_broken).find(is_later).map(|number| open("Next unsafe one", number)),
        );
        buttons.push(open("As written", 0));
        return buttons;
    }

    let level = settings.level.next();
    buttons.push(button(&format!("Try {}", level.in_sql()), ClickAction::ChangeSetting(level.assignment())));
    if !settings.has_own_script() {
        buttons.push(restart("Next script", settings.script.next().assignment()));
    }
    buttons
}

fn invariant_entry(settings: &Settings, store: &Store) -> Option<DiagramItem> {
    let workload = settings.workload();
    let last = workload.invariants.last()?;
    let (text, style) = match workload.broken_invariant(&store.database) {
        Ok(None) => (format!("{}\nthe invariant is true", last.text), ItemStyle::Plain),
        Ok(Some(broken)) => (format!("{}\nthe invariant is false", broken.text), ItemStyle::Violation),
        Err(error) => (format!("error in line {}\n{}", error.line, error.error.message), ItemStyle::Outlined),
    };
    Some(DiagramItem::new(&text, style))
}
